"""Compares two trials: which settings differ, and which pods were treated differently and why."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from policies.model.policy import Policy
from policies.plans.purposes.registry import PURPOSES
from policies.values.evictions import Action, EvictionRecord, RecordState
from simulator.trials.outcome import PodWait, TrialOutcome

_SAME_TIME = 5.0  # seconds within which two events count as the same


@dataclass(frozen=True, slots=True)
class PodDifference:
    """A pod that two trials treated differently.

    `kind` is `eviction` or `waiting`. `sides` describes what happened to the pod in each trial.
    """

    at: float
    pod: str
    kind: str
    sides: tuple[str, ...]


def format_elapsed(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


def pod_differences(outcomes: Sequence[TrialOutcome]) -> list[PodDifference]:
    """Return the pods that two trials evicted or kept waiting differently, earliest first."""
    return sorted([*_evictions(outcomes), *_waits(outcomes)], key=lambda difference: (difference.at, difference.pod))


def landing_node(record: EvictionRecord) -> str | None:
    """Return the node of an evicted pod's replacement. If the move was only observed, return the expected node."""
    return record.destination if record.state is RecordState.OBSERVED else record.verification.node


def eviction_text(record: EvictionRecord, outcome: TrialOutcome) -> str:
    """Describe an eviction in one sentence."""
    verb = "would be evicted" if record.state is RecordState.OBSERVED else "evicted"
    way = f"from {record.node}"
    if (landed := landing_node(record)) or record.action is Action.MOVE:
        way += f" to {landed or 'no node yet'}"
    return f"{verb} at {format_elapsed(outcome.elapsed(record.at))} {way} ({record.rule}): {record.reason}"


def _evictions(outcomes: Sequence[TrialOutcome]) -> Iterator[PodDifference]:
    by_pod: dict[str, tuple[list[EvictionRecord], list[EvictionRecord]]] = {}
    for side, outcome in enumerate(outcomes):
        for record in outcome.evictions:
            by_pod.setdefault(f"{record.namespace}/{record.pod}", ([], []))[side].append(record)
    for pod, (first, second) in by_pod.items():
        while first and second and _same_eviction(first[0], second[0]):
            del first[0], second[0]
        if first or second:
            earliest = min(first + second, key=lambda record: record.at)
            sides = (
                _side(outcome, records, earliest) for outcome, records in zip(outcomes, (first, second), strict=True)
            )
            yield PodDifference(outcomes[0].elapsed(earliest.at), pod, "eviction", tuple(sides))


def _same_eviction(first: EvictionRecord, second: EvictionRecord) -> bool:
    same_way = (first.state, landing_node(first)) == (second.state, landing_node(second))
    return same_way and abs(first.at - second.at) <= _SAME_TIME


def _side(outcome: TrialOutcome, records: Sequence[EvictionRecord], earliest: EvictionRecord) -> str:
    if not records:
        return f"stays: {_why_not(outcome, earliest)}"
    text = eviction_text(records[0], outcome)
    return text if records[0].at - earliest.at <= _SAME_TIME else f"{text}. Not sooner: {_why_not(outcome, earliest)}"


def _why_not(outcome: TrialOutcome, record: EvictionRecord) -> str:
    """Explain why a trial did not make an eviction that the other one made."""
    if outcome.policy is None:
        return "no descheduler is running"
    if any(record.rule == purpose.name for purpose in PURPOSES):
        return _why_no_plan(outcome, outcome.policy)
    at = outcome.elapsed(record.at)
    step = outcome.policy.signals.step
    for subject in (f"{record.namespace}/{record.pod}", str(record.workload), record.node):
        spans = [span for span in outcome.refusals.values() if span.subject == subject]
        if near := [span for span in spans if span.first - step <= at <= span.last + step]:
            span = max(near, key=lambda span: (span.first <= at <= span.last, span.first))
            return f"blocked by {span.rail}: {span.message}"
    for other in reversed(outcome.evictions):
        if (
            other.node == record.node
            and other.pod != record.pod
            and -step <= record.at - other.at <= outcome.policy.debounce
        ):
            return f"{other.namespace}/{other.pod} was chosen on {record.node} instead"
    missing = f"; no data for {', '.join(outcome.missing_queries)}" if outcome.missing_queries else ""
    return f"no rule proposed this eviction at {format_elapsed(at)}{missing}"


def _why_no_plan(outcome: TrialOutcome, policy: Policy) -> str:
    if not policy.plan.active:
        return "plans are off (plan.trigger)"
    if not policy.carries_out_plans:
        why = "plan.mode" if policy.moves_pods else policy.why_observing()
        return f"plans are only observed ({why})"
    return (
        "no plan moved this pod at that time"
        if outcome.plans
        else f"no plan: {outcome.no_plan or 'none was triggered'}"
    )


def wait_text(wait: PodWait | None) -> str:
    if wait is None:
        return "was scheduled at once, or did not exist in this run"
    end = "still pending" if wait.pending else f"bound to {wait.node}" if wait.node else "deleted"
    return f"{end} after {format_elapsed(wait.seconds)}: {wait.message.partition(' preemption:')[0]}"


def _waits(outcomes: Sequence[TrialOutcome]) -> Iterator[PodDifference]:
    first, second = ({wait.pod: wait for wait in outcome.waits.values()} for outcome in outcomes)
    for pod, wait in (first | second).items():
        both = first.get(pod), second.get(pod)
        seconds = [wait.seconds if wait else 0.0 for wait in both]
        if abs(seconds[0] - seconds[1]) > _SAME_TIME or sum(wait.pending for wait in both if wait) == 1:
            yield PodDifference(wait.since, pod, "waiting", tuple(map(wait_text, both)))
