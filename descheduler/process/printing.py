"""A cycle's result as a terminal table or as JSON."""

import json
from typing import TYPE_CHECKING, Any, Final

from rich.console import Console
from rich.table import Column, Table
from rich.text import Text

from descheduler.reporting.decisions import CycleResult, DecisionKind, EvictionDecision, describe_surge
from policies.surge.transitions import surge_of
from sources.kube.decode.fields import rfc3339

if TYPE_CHECKING:
    from descheduler.plans.solve.request_solver import PlanningResult
    from policies.values.evictions import EvictionRecord

_STYLES: Final = {
    DecisionKind.EVICTED: "bold red",
    DecisionKind.OBSERVED: "bold yellow",
    DecisionKind.SURGING: "bold green",
    DecisionKind.UNKNOWN: "magenta",
    DecisionKind.REFUSED: "dim",
}


def as_json(result: CycleResult, planned: PlanningResult | None = None) -> str:
    """Return a cycle's result as one JSON object, including the plan if planning was attempted."""
    whole: dict[str, Any] = {
        "at": rfc3339(result.at),
        "mode": result.mode,
        "leading": result.leading,
        "policyHash": result.policy_hash,
        "duration": round(result.duration, 3),
        "summary": result.summary(),
        "decisions": [_row(line) for line in result.decisions],
        "landings": [
            {
                "record": record.name,
                "pod": f"{record.namespace}/{record.pod}",
                "landing": seen.landing,
                "node": seen.node,
            }
            for record, seen in result.landed
        ],
        "surges": [_surge(record) for record in result.moves],
        "troubles": dict(result.troubles),
    }
    if result.status is not None:
        whole |= {"state": result.status.state, "cause": result.status.cause}
    if planned is not None:
        from descheduler.plans import printing  # noqa: PLC0415  # a run without plans does not load the planner

        plan = None if planned.plan is None else printing.plan_as_dict(planned.plan)
        whole["plan"] = {"outcome": planned.outcome, "detail": planned.detail, "plan": plan}
    return json.dumps(whole, indent=2)


def _row(line: EvictionDecision) -> dict[str, Any]:
    return line.texts() | {"evidence": dict(line.evidence), "surge": line.surge}


def _surge(record: EvictionRecord) -> dict[str, Any]:
    surge = surge_of(record)
    return {
        "record": record.name,
        "pod": f"{record.namespace}/{record.pod}",
        "phase": surge.phase,
        "cause": surge.cause,
        "message": surge.message or None,
    }


def print_table(result: CycleResult, console: Console) -> None:
    """Print a cycle's victims and refusals with their reasons, then landings, errors and the summary."""
    if result.decisions:
        console.print(_decisions(result))
    for record in result.moves:
        console.print(Text(describe_surge(record)))
    for record, seen in result.landed:
        where = f" ({seen.node})" if seen.node else ""
        console.print(Text(f"{record.namespace}/{record.pod} from {record.node}: {seen.landing.in_words}{where}"))
    for step, text in result.troubles.items():
        if step.startswith("signal/") and "signals" in result.troubles:
            continue  # nothing was measured, so one line covers all signals
        console.print(Text(f"no eviction ({step}): {text}", style="bold red"))
    if (status := result.status) is not None:
        shown = status.state if status.cause in result.troubles.values() else status
        console.print(Text(f"state: {shown}", style="" if status.state.healthy else "bold red"))
    console.print(Text(f"{result.mode}: {result.summary()} ({result.duration:.2f} s)"))


def print_planned(planned: PlanningResult, console: Console) -> None:
    if planned.plan is not None:
        from descheduler.plans import printing  # noqa: PLC0415  # a run without plans does not load the planner

        printing.print_plan(planned.plan, console)
    console.print(Text(f"plan: {planned.outcome}" + (f": {planned.detail}" if planned.detail else "")))


def _decisions(result: CycleResult) -> Table:
    table = Table(
        "decision",
        "rule",
        *(Column(name, overflow="fold") for name in ("pod", "from", "to", "why")),
        show_edge=False,
        pad_edge=False,
    )
    for line in result.decisions:
        why = f"{line.message} ({line.check})" if line.check else line.reason
        why += " (replacement first)" if line.surge and not line.check else ""
        kind = "blocked" if line.kind is DecisionKind.REFUSED else line.kind
        cells = (kind, line.rule, str(line.pod or "-"), line.node or "-", line.destination or "-", why)
        table.add_row(*(Text(cell) for cell in cells), style=_STYLES[line.kind])
    return table
