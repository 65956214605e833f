"""Dry runs and stored plans as terminal tables or as JSON."""

import json
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any, Final

from rich.console import Console
from rich.table import Column, Table
from rich.text import Text

from descheduler.plans.dry_run import PricePoint, RoomDryRun, price_point
from descheduler.plans.problem.builder import BuiltProblem
from descheduler.plans.problem.by_purpose import NOTHING_PENDING, ComputedPlan
from descheduler.plans.problem.partition import NOT_PLACED
from descheduler.plans.solve.request_solver import PendingExplanation
from descheduler.plans.solve.why_not import as_fields, waiting
from descheduler.solver.solution import PROVEN, Proof, Solution
from policies.plans.purposes.registry import purpose_of
from policies.values.formatting import format_count
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase
from sources.kube.custom_resources import encode_plan_status

PROOFS: Final[Mapping[Proof, str]] = {
    Proof.IMPROVED_PROVEN: "improved, proven optimal",
    Proof.IMPROVED: "improved, not proven optimal",
    Proof.NOTHING_BETTER: "proven that no plan improves on the current placement",
    Proof.NOTHING_FOUND: "nothing better found within the time limit",
}


_TERMINAL_WIDTH: Final = 80  # the default terminal width
_STYLES: Final = {PlanPhase.COMPLETED: "green", PlanPhase.ABORTED: "red", PlanPhase.TIMED_OUT: "red"}
ACTIONS: Final = {PlanAction.PLACE: "green", PlanAction.MOVE: "yellow", PlanAction.EVICT: "bold red"}


@dataclass(frozen=True, slots=True, kw_only=True)
class ObjectiveRow:
    """One component of the objective: its value with the plan and without, and its lower bound if known."""

    name: str
    meaning: str
    plan: int
    nothing: int
    bound: float | None = None

    @property
    def gap(self) -> float | None:
        """The difference between the plan's value and the lower bound."""
        return None if self.bound is None else max(0.0, self.plan - self.bound)


def rows(built: BuiltProblem, solution: Solution) -> Iterator[ObjectiveRow]:
    """Yield the components of the objective, most important first."""
    for name, reached in solution.vector.items():
        yield ObjectiveRow(
            name=name,
            meaning=_meaning(name, built.priorities),
            plan=reached,
            nothing=solution.baseline.get(name, 0),
            bound=_bound(name, solution),
        )


def _tier(name: str) -> int | None:
    number = name.partition("[")[2].rstrip("]")
    return int(number) if number else None


def _meaning(name: str, priorities: Sequence[int]) -> str:
    what = {"V": "evicted pods", "U": "pods without a place", "D": "weight of disruptions"}[name[0]]
    tier = _tier(name)
    return what if tier is None else f"{what} of priority {priorities[tier]}"


def _bound(name: str, solution: Solution) -> float | None:
    """Return the lower bound of one objective component, with the more important ones fixed; None if it is unknown."""
    tier = _tier(name)
    if solution.proof in PROVEN:
        return solution.vector[name]  # optimality is proven for every component
    if name[0] == "U" and tier is not None and tier < len(solution.bounds):
        return solution.bounds[tier]
    return solution.disruptions_bound if name == "D" else None


# ---------------------------------------------------------------------- for programs


def as_json(
    computed: ComputedPlan,
    curve: Sequence[PricePoint],
    verdict: PendingExplanation | None = None,
    *,
    room: RoomDryRun | None = None,
) -> str:
    """Return the full result of a planning attempt as one JSON object."""
    built = computed.built
    solution = computed.solution
    whole: dict[str, Any] = {
        "plan": [_entry(entry) for entry in computed.plan.entries] if computed.plan else [],
        "why": _why(computed),
        "proof": solution.proof if solution else None,
        "solver": solution.solver if solution else None,
        "seconds": round(computed.seconds, 3),
        "vector": [asdict(row) | {"gap": row.gap} for row in rows(built, solution)] if built and solution else [],
        "timings": dict(solution.timings) if solution else {},
        "counts": dict(solution.counts) if solution else {},
        "troubles": list(solution.troubles) if solution else [],
        "curve": [_point(point) for point in curve],
        "waiting": list(map(str, waiting(computed))),
        "forbidden": None if verdict is None else as_fields(verdict),
        "leftOut": list(map(str, built.left_out.values())) if built else [],
        "fixed": dict(_checks(built)) if built else {},
        "fixedExample": _examples(built) if built else {},
    }
    if room is not None:
        whole["room"] = _room(room)
    return json.dumps(whole, indent=2)


def _room(room: RoomDryRun) -> dict[str, Any]:
    plan = room.computed.plan
    built = room.computed.built
    return {
        "entries": [
            {"requests": entry.requests, "count": entry.count, "nodes": now, "nodesAfter": after}
            for entry, now, after in zip(room.now.entries, room.now.places, room.after.places, strict=True)
        ],
        "plan": [_entry(entry) for entry in plan.entries] if plan else [],
        "why": _room_answer(room),
        "waits": room.waits,
        "movesLeft": room.moves_left,
        "leftOut": _unsuitable(built),
    }


def _unsuitable(built: BuiltProblem | None) -> list[str]:
    return [*dict.fromkeys(refusal.message for refusal in built.left_out.values())] if built else []


def _room_answer(room: RoomDryRun) -> str:
    computed = room.computed
    if computed.plan is not None:
        return f"plan for room: {len(computed.plan.entries)} moved"
    if room.now.complete:
        return "no plan for room: the room is already available"
    if not room.moves_left:
        return "no plan for room: plan.room.maxMoves and maxMovesPerDay allow no more moves"
    if computed.solution is None:
        return "no plan for room: no node is suitable; check requests, nodeSelector and tolerations in plan.keepRoom"
    return f"no plan for room: {_why(computed)}, within plan.eviction and plan.room (moves left: {room.moves_left})"


def _entry(entry: PlanEntry) -> dict[str, Any]:
    return {
        "action": entry.action,
        "surge": entry.surge,
        "pod": str(entry),
        "from": entry.source,
        "to": entry.target,
        "priority": entry.priority,
        "reason": entry.reason,
    } | ({"tie": entry.tie} if entry.tie else {})


def _point(point: PricePoint) -> dict[str, Any]:
    return {
        "price": point.price,
        "placed": point.placed,
        "disruptions": point.disruptions,
        "moved": point.moved,
        "evicted": point.evicted,
        "proof": point.proof,
        "seconds": round(point.seconds, 3),
    }


def _checks(built: BuiltProblem) -> Counter[str]:
    return Counter(refusal.check for refusal in built.fixed.values())


def _examples(built: BuiltProblem) -> dict[str, str]:
    """Return one example refusal message for each safety check."""
    return {refusal.check: refusal.message for refusal in reversed(tuple(built.fixed.values()))}


def _why(computed: ComputedPlan) -> str:
    """Describe the outcome of the attempt."""
    if computed.refusal is not None:
        return computed.refusal.message
    if computed.why_none == NOTHING_PENDING:
        return "there is no pending pod that a plan could place"
    return "" if computed.solution is None else PROOFS[computed.solution.proof]


# ---------------------------------------------------------------------- for people


def print_tables(
    computed: ComputedPlan,
    curve: Sequence[PricePoint],
    console: Console,
    verdict: PendingExplanation | None = None,
    *,
    wide: bool = False,
) -> None:
    """Print a dry run: the summary, the plan and the pods left out. `wide` adds the solver's numbers."""
    for line in _answer(computed, verdict):
        console.print(Text(f"{line}\n"))
    if computed.plan is not None:
        console.print(_plan(computed.plan.entries), "")
    if wide and computed.built is not None and computed.solution is not None and computed.solution.vector:
        console.print(_vector(computed.built, computed.solution), "")
    if curve:
        console.print(_curve(curve), "")
    for line in _lines(computed):
        console.print(Text(line))
    if wide:
        for line in _solver_lines(computed, verdict):
            console.print(Text(line))
    elif computed.plan is not None and computed.solution is not None and computed.solution.proof not in PROVEN:
        console.print("A better plan may exist.")


def print_room(room: RoomDryRun, console: Console) -> None:
    """Print the spare capacity available for each `plan.keepRoom` entry, and the plan to free what is missing."""
    console.print()
    for entry, now, after in zip(room.now.entries, room.now.places, room.after.places, strict=True):
        where = f" on {', '.join(dict.fromkeys(now))}" if now else ""
        then = f"; {len(after)} once the plan has made room" if len(after) != len(now) else ""
        console.print(Text(f"room for {entry.size}: {len(now)} of {entry.count}{where}{then}"))
    for line in (_room_answer(room), *_unsuitable(room.computed.built)):
        console.print(Text(line))
    if room.waits is not None:
        console.print(Text(f"the plan would wait: {room.waits}"))
    if room.computed.plan is not None:
        console.print(_plan(room.computed.plan.entries))


def _answer(computed: ComputedPlan, verdict: PendingExplanation | None) -> Iterator[str]:
    """Yield the summary line: the plan's totals, or why there is no plan."""
    left = sum(1 for _ in waiting(computed))
    if computed.plan is not None:
        counted = price_point(computed, "any")
        done = f"plan: {counted.placed} placed, {counted.moved} moved, {counted.evicted} evicted"
        pending = f"; {left} left pending" if left else ""
        yield f"{done}{pending}{f': {verdict}' if verdict else ''}"
    elif verdict or _why(computed):
        unasked = (
            "; the time limit was reached before the cause was found"
            if left and not (verdict or computed.refusal)
            else ""
        )
        yield f"no plan: {verdict or _why(computed)}{unasked}"


def _table(*columns: Column | str, title: str | None = None) -> Table:
    return Table(*columns, title=title, show_edge=False, pad_edge=False)


def _plan(entries: Sequence[PlanEntry]) -> Table:
    table = _table("step", "what", *map(wrapping_column, ("pod", "from", "to", "why")), title="Plan")
    for number, entry in enumerate(entries, start=1):
        cells = (str(number), entry.verb, str(entry), entry.source or "-", entry.target or "-", entry.reason)
        table.add_row(*map(Text, cells), style=ACTIONS[entry.action])
    return table


def _vector(built: BuiltProblem, solution: Solution) -> Table:
    table = _table("", "compared, most important first", "plan", "doing nothing", "bound", "gap")
    for row in rows(built, solution):
        cells = (row.name, row.meaning, str(row.plan), str(row.nothing), _number(row.bound), _number(row.gap))
        table.add_row(*map(Text, cells))
    return table


def _curve(curve: Sequence[PricePoint]) -> Table:
    table = _table("price", "placed", "disruptions", "moved", "evicted", "proof", "seconds")
    table.title = "Placed pods against disruptions"
    for point in curve:
        counts = (point.placed, point.disruptions, point.moved, point.evicted)
        table.add_row(str(point.price), *map(str, counts), str(point.proof), f"{point.seconds:.2f}")
    return table


def _number(value: float | None) -> str:
    return "-" if value is None else f"{value:g}"


def _stay(built: BuiltProblem) -> Iterator[str]:
    """Yield a line for each safety check that keeps bound pods in place, with an example refusal."""
    if built.fixed:
        yield f"Safety checks keep {format_count(len(built.fixed), 'pod')} in place:"
    examples = _examples(built)
    for check, count in _checks(built).most_common():
        yield f"  {format_count(count, 'pod')}{', for example' if count > 1 else ''}: {examples[check]} ({check})"


def _lines(computed: ComputedPlan) -> Iterator[str]:
    built = computed.built
    solution = computed.solution
    yield from (
        f"left {'deferred' if pod.deferred else 'pending'}: {pod} of priority {pod.priority}"
        for pod in waiting(computed)
    )
    if built is not None:
        yield from (
            f"not placed: {refusal.message if refusal.check == NOT_PLACED else refusal}"
            for refusal in built.left_out.values()
        )
        yield from _stay(built)
    if solution is not None:
        yield from (f"warning: {trouble}" for trouble in solution.troubles)


def _solver_lines(computed: ComputedPlan, verdict: PendingExplanation | None) -> Iterator[str]:
    if (solution := computed.solution) is not None:
        counted = price_point(computed, "any")
        yield (
            f"{counted.placed} placed, {counted.moved} moved, {counted.evicted} evicted by solver {solution.solver} in "
            f"{computed.seconds:.2f} s"
        )
    forbidden = verdict is not None and verdict.barriers
    yield f"{_why(computed)}{', within limits, floors and budgets' if forbidden else ''}"


def plans_as_json(plans: Iterable[Plan]) -> str:
    return json.dumps([plan_as_dict(plan) for plan in plans], indent=2)


def print_plans(plans: Collection[Plan], console: Console) -> None:
    """Print one line per plan. If the terminal is wide enough, names are not wrapped, so that they can be copied."""
    name = wrapping_column("plan")
    if console.width >= _TERMINAL_WIDTH:
        name.width = max((len(plan.name) for plan in plans), default=None)
    table = _table(name, "phase", "placed", "moved", "evicted", wrapping_column("reason"))
    for plan in plans:
        status = encode_plan_status(plan)
        phase = "Observed" if plan.observing else str(plan.phase)
        setting = purpose_of(plan.trigger).setting
        reason = f"for {setting}: {plan.reason}".rstrip(": ") if setting else plan.reason
        cells = (plan.name, phase, status["placed"], status["moved"], status["evicted"], reason)
        table.add_row(*(Text(cell) for cell in cells), style=_STYLES.get(plan.phase, "bold"))
    if table.row_count:
        console.print(table)
    else:
        console.print("no plan")


def print_plan(plan: Plan, console: Console) -> None:
    print_plans((plan,), console)
    table = _table("action", *map(wrapping_column, ("pod", "from", "to", "why")))
    for entry in plan.entries:
        cells = (entry.verb, str(entry), entry.source or "-", entry.target or "-", entry.reason)
        table.add_row(*(Text(cell) for cell in cells), style=ACTIONS[entry.action])
    console.print(Text(f"trigger: {plan.cause}\n"))
    console.print(table)
    for condition in plan.conditions:
        met = "yes" if condition.met else "no"
        console.print(Text(f"{condition.kind}: {met} ({condition.reason}) {condition.message}".rstrip()))


def wrapping_column(header: str) -> Column:
    """Return a column that wraps instead of truncating, so that names can be copied."""
    return Column(header, overflow="fold")


def plan_as_dict(plan: Plan) -> dict[str, Any]:
    status = encode_plan_status(plan)
    return {
        "name": plan.name,
        "phase": plan.phase,
        "mode": "observe" if plan.observing else "enforce",
        "trigger": plan.trigger,
        "reason": plan.reason,
        "placed": status["placed"],
        "moved": status["moved"],
        "evicted": status["evicted"],
        "finishedAt": status["finishedAt"],
        "vector": dict(plan.vector),
        "policyHash": plan.policy_hash,
        "conditions": status["conditions"],
        "entries": [_stored_entry(entry) for entry in plan.entries],
    }


def _stored_entry(entry: PlanEntry) -> dict[str, Any]:
    return {
        "action": entry.action,
        "surge": entry.surge,
        "pod": str(entry),
        "uid": entry.uid,
        "from": entry.source,
        "to": entry.target,
        "workload": None if entry.workload is None else str(entry.workload),
        "reason": entry.reason,
    } | ({"tie": entry.tie} if entry.tie else {})
