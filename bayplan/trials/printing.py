"""The report of `bayplan simulate` and `bayplan replay`, as text or as JSON."""

import math
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any, Final

from rich.box import SIMPLE_HEAD
from rich.console import Console
from rich.table import Column, Table
from rich.text import Text

from descheduler.plans.printing import plan_as_dict
from policies.model.differences import changed_settings
from policies.model.fields import duration_text
from policies.model.loading import content_hash
from policies.model.schema import default_text
from policies.values.drains import EvictionHold
from policies.values.evictions import EvictionRecord
from policies.values.formatting import format_count, format_duration, format_number, format_share
from policies.values.plans import Plan, PlanPhase
from simulator.kube.objects import timestamp
from simulator.replay.overload import OVERLOADED_ABOVE
from simulator.trials.comparison import eviction_text, format_elapsed, landing_node, pod_differences, wait_text
from simulator.trials.outcome import TrialOutcome
from sources.kube.decode.fields import rfc3339

_MAX_ITEMS: Final = 20  # per section of the text output; the JSON output is complete
_NOTABLE_CHANGE: Final = 0.05  # of the recorded overload
_LIMIT: Final = format_share(OVERLOADED_ABOVE)
_TOTALS: Final = {
    "overloadedNodeSecondsBefore": f"node-minutes above {_LIMIT}, as recorded",
    "overloadedNodeSecondsAfter": f"node-minutes above {_LIMIT}, with the policy",
    "evictions": "evictions",
    "observedEvictions": "evictions only observed",
    "plans": "plans",
    "completedPlans": "plans completed",
    "preemptions": "pods preempted",
    "waitingPods": "pods that waited for a node",
    "pendingAtEnd": "pods pending at the end",
    "waitingPodSeconds": "pod-minutes of waiting",
    "oversubscribedNodeSeconds": "node-minutes above 100%",
    "missedObjectivePodSeconds": "pod-minutes with a missed objective",
    "kubeletEvictions": "pods evicted by the kubelet",
    "oomKills": "containers killed for lack of memory",
    "misplacedPodSeconds": "pod-minutes on an unsuitable node",
    "deferredResizePodSeconds": "pod-minutes waiting to be resized",
    "nodeSeconds": "node-hours",
    "nodesAdded": "nodes added by the autoscaler",
    "nodesRemoved": "nodes removed by the autoscaler",
    "autoscalerEvictions": "pods evicted by the autoscaler",
    "belowWantedWorkloadSeconds": "workload-seconds short of Ready pods",
    "noReadyPodWorkloadSeconds": "workload-seconds without a Ready pod",
    "drainSeconds": "minutes of draining",
    "unfinishedDrains": "drains that did not finish",
}


@dataclass(frozen=True, kw_only=True)
class TrialReport:
    """The outcomes of one or two simulated runs (trials) of the same scenario or recording.

    `start` is the start time of the recording, if there is one. `notes` describe what is simulated.
    """

    source: str
    seed: int
    duration: float
    notes: Sequence[str]
    start: float | None = None
    description: str = ""
    outcomes: list[TrialOutcome] = field(default_factory=list)

    @property
    def compares(self) -> bool:
        """Whether there are two outcomes."""
        return len(self.outcomes) > 1

    def settings(self) -> dict[str, tuple[object, object]]:
        policies = [outcome.policy for outcome in self.outcomes if outcome.policy is not None]
        return changed_settings(*policies) if len(policies) > 1 else {}

    def warnings(self) -> Iterator[str]:
        """Yield the warnings of all outcomes, each labelled with the outcome's name."""
        for outcome in self.outcomes:
            yield from (f"{outcome.name}: {warning}" for warning in _warnings(outcome))

    def conclusions(self) -> Iterator[str]:
        """Yield, for each replay of a recording, a sentence that says whether its policy helped."""
        if self.start is not None:
            yield from (f"{outcome.name} {_conclusion(outcome)}." for outcome in self.outcomes)


def _verdict(outcome: TrialOutcome) -> str:
    """Return in one word what a replay's moves did to the load above the limit."""
    if outcome.overload is None:
        return "unknown"
    before = outcome.overload.before.excess
    after = outcome.overload.after.excess
    if abs(after - before) > _NOTABLE_CHANGE * before:
        return "helped" if after < before else "harmed"
    return "unchanged" if before else "no-overload"


def _conclusion(outcome: TrialOutcome) -> str:
    if outcome.overload is None:
        return "has an unknown effect on overload: the recording has no node usage for this policy's metrics"
    before = outcome.overload.before
    after = outcome.overload.after
    verdict = _verdict(outcome)
    moves = format_count(sum(eviction.happened for eviction in outcome.evictions), "eviction")
    was, now = (format_number(round(overload.seconds / 60, 1)) for overload in (before, after))
    if verdict == "no-overload":
        return f"had no overload to remove: no node was above {_LIMIT} ({moves})"
    if verdict == "unchanged":
        if outcome.policy is not None and not outcome.policy.moves_pods:
            return f"only observes; use --enforce to see whether it helps with {was} node-minutes above {_LIMIT}"
        return f"did not help: {was} node-minutes above {_LIMIT} became {now} ({moves})"
    change = f"{was} node-minutes above {_LIMIT} became {now}"
    if before.excess:
        share = format_share(abs(after.excess / before.excess - 1))
        change += f", and the excess load {'fell' if verdict == 'helped' else 'rose'} by {share}"
    return f"{'helped' if verdict == 'helped' else 'made it worse'}: {change} ({moves})"


def _warnings(outcome: TrialOutcome) -> Iterator[str]:
    yield from outcome.warnings
    if outcome.policy is not None and not outcome.policy.moves_pods:
        yield f"{outcome.policy.why_observing()}, so no pod moves; --enforce shows what enforcing would do"
    elif outcome.policy is not None and outcome.policy.observes_others:
        yield f"pods move only in {', '.join(outcome.policy.enforce)}; --enforce takes in every namespace"
    by_count: dict[int, list[str]] = {}
    for name, count in outcome.troubles.items():
        if name != "signals" and name.removeprefix("signal/") not in outcome.missing_queries:
            by_count.setdefault(count, []).append(name)
    for count, names in by_count.items():
        yield f"no data in {count} of {outcome.cycles} cycles: {', '.join(names)}"


def _totals(outcome: TrialOutcome) -> dict[str, float]:
    waits = outcome.waits.values()
    plans = outcome.plans.values()
    totals: dict[str, float] = {
        "evictions": sum(eviction.happened for eviction in outcome.evictions),
        "observedEvictions": sum(not eviction.happened for eviction in outcome.evictions),
        "plans": len(plans),
        "completedPlans": sum(plan.phase is PlanPhase.COMPLETED and not plan.observing for plan in plans),
        "preemptions": len(outcome.preempted),
        "waitingPods": len(waits),
        "pendingAtEnd": sum(wait.pending for wait in waits),
        "waitingPodSeconds": sum(wait.seconds for wait in waits),
        **outcome.measures,
    }
    if outcome.overload is not None:
        totals["overloadedNodeSecondsBefore"] = outcome.overload.before.seconds
        totals["overloadedNodeSecondsAfter"] = outcome.overload.after.seconds
    return totals


def total_rows(outcomes: Sequence[TrialOutcome]) -> Iterator[tuple[str, ...]]:
    """Yield the label of each total, followed by its value in each run."""
    totals = [*map(_totals, outcomes)]
    for key in dict.fromkeys(key for run_totals in totals for key in run_totals):
        yield _TOTALS[key], *(_total_text(key, run_totals.get(key)) for run_totals in totals)


def _total_text(key: str, value: float | None) -> str:
    if value is None:
        return "unknown"
    if "hours" in _TOTALS[key]:
        return f"{value / 3600:.2f}"
    return f"{value / 60:.1f}" if "minutes" in _TOTALS[key] else str(math.ceil(value))


def _refusals_by_check(outcome: TrialOutcome) -> Counter[str]:
    return Counter(refusal.rail for refusal in outcome.refusals.values())


def report_as_dict(report: TrialReport) -> dict[str, Any]:
    """Return the whole report as a JSON object. Times within a run are in seconds from its start."""
    return {
        "source": report.source,
        "start": None if report.start is None else rfc3339(report.start),
        "duration": report.duration,
        "seed": report.seed,
        "runs": [*map(_outcome_as_dict, report.outcomes)],
        "changedSettings": report.settings(),
        "differences": [*map(asdict, pod_differences(report.outcomes))] if report.compares else [],
        "modelled": report.notes,
    }


def _outcome_as_dict(outcome: TrialOutcome) -> dict[str, Any]:
    return {
        "name": outcome.name,
        "policyHash": None if outcome.policy is None else content_hash(outcome.policy),
        "totals": _totals(outcome),
        "overload": outcome.overload
        and {
            "verdict": _verdict(outcome),
            "above": OVERLOADED_ABOVE,
            "before": asdict(outcome.overload.before),
            "after": asdict(outcome.overload.after),
        },
        "evictions": [_eviction_as_dict(eviction, outcome) for eviction in outcome.evictions],
        "heldEvictions": [_hold_as_dict(hold, outcome) for hold in outcome.holds.values()],
        "refusalsByRail": _refusals_by_check(outcome),
        "refusals": [*map(asdict, outcome.refusals.values())],
        "plans": [{"at": outcome.elapsed(plan.started_at), **plan_as_dict(plan)} for plan in outcome.plans.values()],
        "whyNoPlan": outcome.no_plan or None,
        "waiting": [*map(asdict, outcome.waits.values())],
        "preempted": [*outcome.preempted.values()],
        "missingQueries": outcome.missing_queries,
        "warnings": [*_warnings(outcome)],
    }


def _eviction_as_dict(record: EvictionRecord, outcome: TrialOutcome) -> dict[str, Any]:
    return {
        "at": outcome.elapsed(record.at),
        "pod": f"{record.namespace}/{record.pod}",
        "workload": None if record.workload is None else str(record.workload),
        "state": record.state,
        "rule": record.rule,
        "node": record.node,
        "destination": landing_node(record),
        "reason": record.reason,
        "evidence": dict(record.evidence),
    }


def _hold_as_dict(hold: EvictionHold, outcome: TrialOutcome) -> dict[str, Any]:
    return {
        "at": outcome.elapsed(hold.requested_at),
        "pod": str(hold),
        "node": hold.node,
        "drainer": hold.drainer,
        "phase": hold.phase,
        "outcome": hold.outcome if hold.ended else None,
        "message": hold.message,
        "gapSeconds": hold.gap,
    }


def print_report(report: TrialReport, out: Console) -> None:
    """Print the totals side by side, the differences, each policy's decisions, and notes on the simulation."""
    since = "" if report.start is None else f" from {timestamp(report.start)}"
    out.print(Text(f"{report.source}: {duration_text(report.duration)}{since}, seed {report.seed}"))
    for sentence in report.conclusions():
        out.print(Text(sentence, style="bold"), soft_wrap=True)
    out.print()
    out.print(_totals_table(report.outcomes))
    _section(out, "Warnings", [*report.warnings()])
    names = [outcome.name for outcome in report.outcomes]
    settings = [_both(path, names, [*map(default_text, values)]) for path, values in report.settings().items()]
    _section(out, "Settings that differ", settings)
    if report.compares:
        pods = [_both(difference.pod, names, difference.sides) for difference in pod_differences(report.outcomes)]
        held = any(outcome.holds for outcome in report.outcomes)
        _section(
            out, "Pods with different outcomes", pods or ["none, apart from delayed evictions" if held else "none"]
        )
    for outcome in report.outcomes:
        _print_decisions(outcome, out, brief=report.compares)
    _section(out, "Modelled", report.notes)


def _totals_table(outcomes: Sequence[TrialOutcome]) -> Table:
    columns = (Column(Text(outcome.name), justify="right", overflow="fold") for outcome in outcomes)
    table = Table("", *columns, box=SIMPLE_HEAD, pad_edge=False, show_edge=False)
    checks = [*map(_refusals_by_check, outcomes)]
    for row in total_rows(outcomes):
        table.add_row(*row)
    for check in sorted({check for refusals in checks for check in refusals}):
        table.add_row(f"blocked by {check}", *(str(refusals[check]) for refusals in checks))
    return table


def _both(subject: str, names: Sequence[str], sides: Sequence[str]) -> list[str]:
    return [subject, *(f"  {name}: {side}" for name, side in zip(names, sides, strict=True))]


def _print_decisions(outcome: TrialOutcome, out: Console, *, brief: bool) -> None:
    """Print plans and refusals and, unless `brief`, every eviction and waiting pod."""
    if not brief:
        evictions = [
            f"{eviction.namespace}/{eviction.pod} {eviction_text(eviction, outcome)}" for eviction in outcome.evictions
        ]
        _section(out, "Evictions", evictions)
        _section(out, "Waiting pods", [f"{wait.pod} {wait_text(wait)}" for wait in outcome.waits.values()])
    plans = [_plan_text(plan, outcome) for plan in outcome.plans.values()]
    _section(
        out,
        f"Plans of {outcome.name}",
        plans + ([f"last attempt that found no plan: {outcome.no_plan}"] if outcome.no_plan else []),
    )
    delayed = [_hold_text(hold, outcome) for hold in outcome.holds.values()]
    _section(out, f"Delayed evictions of {outcome.name}", delayed)
    first: dict[str, str] = {}
    for refusal in outcome.refusals.values():
        why = refusal.message.removeprefix(f"{refusal.subject}: ")
        line = f"{format_elapsed(refusal.first)} {refusal.rail}: {refusal.subject}: {why}"
        first.setdefault(refusal.rail, line)
    _section(out, f"Blocked moves of {outcome.name} (the first for each reason)", [*first.values()])


def _hold_text(hold: EvictionHold, outcome: TrialOutcome) -> str:
    downtime = f"; no Ready pod for {format_duration(hold.gap)}" if hold.gap else ""
    return f"{format_elapsed(outcome.elapsed(hold.requested_at))} {hold} on {hold.node}: {hold.message}{downtime}"


def _plan_text(plan: Plan, outcome: TrialOutcome) -> str:
    counts = Counter(entry.action for entry in plan.entries)
    actions = ", ".join(f"{action} {count}" for action, count in counts.items())
    end = f"{plan.phase}: {plan.reason}" if plan.reason else plan.phase
    return f"{format_elapsed(outcome.elapsed(plan.started_at))} {actions}; {end}"


def _section(out: Console, title: str, items: Sequence[str | list[str]]) -> None:
    """Print a titled list. An item is one line, or a list of lines."""
    if not items:
        return
    out.print(Text(f"\n{title}", style="bold"))
    for item in items[:_MAX_ITEMS]:
        for line in [item] if isinstance(item, str) else item:
            out.print(Text(f"  {line}"), soft_wrap=True)
    if len(items) > _MAX_ITEMS:
        out.print(f"  and {len(items) - _MAX_ITEMS} more; use --output json to see all")
