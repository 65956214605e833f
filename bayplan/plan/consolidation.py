"""Prints the answer of `bayplan plan solve --consolidate`."""

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Final

from bayplan.fewer_nodes.wording import describe_gain, headline, pins_by_check
from bayplan.terminal import columns
from descheduler.consolidation.dry_run import consolidation_as_dict
from policies.eviction.checks.storage import LOCAL_STORAGE
from policies.eviction.checks.workload import READY_FLOOR
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET
from policies.values.cluster import Cluster
from policies.values.consolidation import Consolidation, Move, Pin, StayReason
from policies.values.formatting import format_count, format_duration, format_number, format_share
from policies.values.messages import without_pod_name
from policies.values.plans import PlanAction
from policies.values.pods import SAFE_VOLUMES

_MOST_ROWS: Final = 30  # of each table; with more nodes than this, the answer is summed up to fit a screen
_SAMPLE_ROWS: Final = 5
_MOST_CHANGES = 8
_RESOURCES: Final = {"cpu": "CPU"}


def as_json(answer: Consolidation, cluster: Cluster) -> str:
    """Return the whole answer as one JSON object. `plan` lists the moves in order, as it does for other plans."""
    steps = [
        {
            "action": PlanAction.MOVE,
            "surge": move.surge_only,
            "byDrain": move.by_drain,
            "pod": move.pod,
            "from": move.source,
            "to": move.target,
            "priority": cluster.pods[move.uid].priority,
            "reason": _reason(move),
        }
        for move in answer.moves
    ]
    return json.dumps(
        {"plan": steps, "why": headline(answer), "consolidation": consolidation_as_dict(answer)}, indent=2
    )


def _reason(move: Move) -> str:
    return f"empties {move.source}" if move.serves == move.source else f"makes room for a pod of {move.serves}"


def answer_lines(answer: Consolidation, policy: Policy) -> Iterator[str]:
    """Yield the answer, the nodes that could go, the moves, why the other nodes stay, and what to try next."""
    priced = bool(policy.plan.consolidation.prices)
    large = len(answer.nodes) + len(answer.stays) > _MOST_ROWS
    most = _SAMPLE_ROWS if large else _MOST_ROWS
    yield headline(answer)
    yield from (f"  {line}" for line in (*_summary(answer, priced=priced), *answer.notes))
    nodes = [(node.name, str(node.moves), format_number(node.price) if priced else "") for node in answer.nodes]
    yield from _table("Nodes that could go, cheapest to empty first", ("node", "moves", "price"), nodes, most)
    yield from _table("Moves, in order", ("pod", "from", "to", "note"), [*map(_move_row, answer.moves)], most)
    if large:
        checks = [
            (check, str(len(pins)), str(sum(alone for *_, alone in pins)), _describe_pin(pins[0][1]))
            for check, pins in pins_by_check(answer).items()
        ]
        yield from _table("Safety checks that keep nodes", ("check", "nodes", "by it alone", "such as"), checks)
    else:
        yield from _table("Pods that keep their nodes", ("node", "pod", "check", "why"), [*_pin_rows(answer)])
    head = ("nodes", "reason", "such as" if large else "why")
    yield from _table("Other nodes that stay", head, [*_stay_rows(answer, grouped=large)])
    if answer.gains:
        yield from ("", "If more pods could move")
    for gain in answer.gains:
        yield f"  {describe_gain(gain, answer, priced=priced)}"
        yield from (f"    {change}" for change in gain.changes[:_MOST_CHANGES])
        if len(gain.changes) > _MOST_CHANGES:
            yield f"    and {len(gain.changes) - _MOST_CHANGES} more (-o json)"
    if advice := [f"  {line}" for line in _advice(answer, policy)]:
        yield from ("", "What to try", *advice)


def _move_row(move: Move) -> tuple[str, ...]:
    notes = []
    if move.serves != move.source:
        notes.append(_reason(move))
    if move.surge_only:
        notes.append("replacement starts first")
    if move.by_drain:
        notes.append("by the autoscaler's drain, to any node")
    return move.pod, move.source, move.target, ", ".join(notes)


def _advice(answer: Consolidation, policy: Policy) -> Iterator[str]:
    """Yield the settings that lift the most common pins, and a way to count load if it was not measured."""
    checks = {pin.check for stay in answer.stays.values() for pin in stay.pins if pin.lasting and not answer.gains}
    if READY_FLOOR in checks and not policy.eviction.surge.enabled:
        yield f"eviction.surge lets the single replica of a Deployment move. The preset {DEFAULT_PRESET} enables it"
    if LOCAL_STORAGE in checks:
        yield f"The pod annotation {SAFE_VOLUMES} names the emptyDirs that may be lost"
    if answer.moves and not answer.by_load:
        yield "To count load, let Bayplan measure it, or save `nodemetrics,podmetrics` too. The policy needs signals"


def _summary(answer: Consolidation, *, priced: bool) -> Iterator[str]:
    if priced and answer.nodes:
        yield f"Their cost is {format_number(answer.saving)}"
    if answer.proven:
        if answer.nodes:
            yield "This is optimal"
    elif answer.bound <= answer.saving:
        if answer.nodes:
            yield "No more can be freed, but fewer moves might do"
    else:
        most = f"a cost of {format_number(answer.bound)}" if priced else format_count(answer.nodes_bound, "node")
        yield f"This may not be the best answer, but none frees more than {most}"
    if answer.free:
        free = " and ".join(
            f"{format_share(share)} of {_RESOURCES.get(name, name)}" for name, share in answer.free.items()
        )
        verb = "stay" if answer.nodes else "are"
        yield f"{free} {verb} unrequested; plan.consolidation.margin is {format_share(answer.margin)}"
    if answer.duration is None:
        yield "A limit of 0 in plan.consolidation.limits or plan.maxDisruptions forbids these moves"
    elif answer.duration:
        yield f"Under plan.consolidation.limits, the moves would take {format_duration(answer.duration)} or more"


def _pin_rows(answer: Consolidation) -> Iterator[tuple[str, ...]]:
    """Yield a row for each node and safety check."""
    for name, stay in answer.stays.items():
        counts = Counter(pin.check for pin in stay.pins)
        for pin in stay.pins:
            if count := counts.pop(pin.check, 0):
                more = f" and {count - 1} more" if count > 1 else ""
                yield name, pin.pod + more, pin.check + ("" if pin.lasting else " (for now)"), pin.message


def _stay_rows(answer: Consolidation, *, grouped: bool) -> Iterator[tuple[str, ...]]:
    """Yield a row for each node that no pod pins or, if `grouped`, for each reason."""
    stays = {name: stay for name, stay in answer.stays.items() if stay.reason is not StayReason.PINNED}
    counts = Counter(stay.reason for stay in stays.values())
    for name, stay in stays.items():
        if not grouped:
            yield name, stay.reason, stay.message
        elif count := counts.pop(stay.reason, 0):
            yield name + (f" and {count - 1} more" if count > 1 else ""), stay.reason, stay.message


def _table(title: str, head: Sequence[str], rows: Sequence[Sequence[str]], most: int = _MOST_ROWS) -> list[str]:
    """Return the first rows under a title. A column that is empty in all of them has no heading."""
    if not rows:
        return []
    head = [name if any(row[at] for row in rows[:most]) else "" for at, name in enumerate(head)]
    lines = [f"  {line}".rstrip() for line in columns([head, *rows[:most]])]
    more = [f"  and {len(rows) - most} more (-o json)"] if len(rows) > most else []
    return ["", title, *lines, *more]


def _describe_pin(pin: Pin) -> str:
    return f"{pin.pod}: {without_pod_name(pin.message, pin.pod)}"
