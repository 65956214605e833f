"""The result of a cycle, one decision per candidate, and the events and log lines that report it."""

import logging
import math
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Any, Final

from descheduler.evictor import AnswerKind
from descheduler.moves.evicting import EvictionAttempt
from descheduler.reporting import event_reasons, events
from descheduler.reporting.events import Notice
from policies.eviction.benefit import describe_effect
from policies.eviction.checks.limits import LIMITS
from policies.explain.situation import NodeOverload, OpenMiss
from policies.rules.analysis import SignalAnalysis
from policies.surge.last_check import EVICTION_API
from policies.surge.transitions import surge_of
from policies.values.cluster import Cluster, Workload, WorkloadRef
from policies.values.evictions import (
    Benefit,
    Candidate,
    EvictionRecord,
    Landing,
    Outcome,
    Proposal,
    RecordState,
    Refusal,
    Scope,
    Verdict,
    Verification,
)
from policies.values.formatting import format_count
from policies.values.pods import Pod
from policies.values.status import CauseKind, State, Status
from policies.values.surges import SurgePhase

_LOG: Final = logging.getLogger("descheduler.telling")

_LANDING_REASONS: Final = {
    Landing.MOVED: event_reasons.EVICTION_MOVED,
    Landing.RETURNED: event_reasons.EVICTION_RETURNED,
    Landing.SCALED_DOWN: event_reasons.EVICTION_SCALED_DOWN,
    Landing.TIMED_OUT: event_reasons.EVICTION_TIMED_OUT,
}
_VERDICT_REASONS: Final = {
    Verdict.HELPED: event_reasons.EVICTION_HELPED,
    Verdict.IN_VAIN: event_reasons.EVICTION_IN_VAIN,
}


class DecisionKind(StrEnum):
    """The outcome for one candidate or proposal."""

    EVICTED = "evicted"
    OBSERVED = "observed"
    SURGING = "surging"
    UNKNOWN = "unknown"
    REFUSED = "refused"


_KINDS: Final = {
    RecordState.ACCEPTED: DecisionKind.EVICTED,
    RecordState.INTENT: DecisionKind.SURGING,
    RecordState.OBSERVED: DecisionKind.OBSERVED,
    RecordState.UNKNOWN: DecisionKind.UNKNOWN,
    RecordState.DENIED: DecisionKind.UNKNOWN,
}


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionDecision:
    """The outcome for one eviction candidate, or for a proposal that has no candidates.

    For a proposal, `pod` is None, and `workload` and `node` come from the proposal. `reason` says why the eviction was
    proposed. `check` and `message` say why it was refused. `answer` is the Eviction API's response.
    """

    kind: DecisionKind
    rule: str
    trouble: str
    node: str | None
    pod: Pod | None = None
    workload: WorkloadRef | None = None
    destination: str | None = None
    reason: str = ""
    check: str = ""
    message: str = ""
    answer: str = ""
    answer_kind: AnswerKind | None = None
    evidence: Mapping[str, float] = field(default_factory=dict)
    surge: bool = False
    sufferers: tuple[str, ...] = ()  # the UIDs of the pods for whose objective this neighbour would move
    holds_node: bool = False  # the refusal is by a limit that every pod of the node shares
    until: float | None = None  # when the refusal ends, if a clock decides that

    def texts(self) -> dict[str, str | None]:
        """Return the fields that the report and the JSON output share."""
        return {
            "decision": self.kind.value,
            "rule": self.rule,
            "trouble": self.trouble,
            "node": self.node,
            "pod": None if self.pod is None else str(self.pod),
            "workload": None if self.workload is None else str(self.workload),
            "destination": self.destination,
            "reason": self.reason,
            "rail": self.check or None,
            "message": self.message or None,
            "answer": self.answer or None,
        }


@dataclass(frozen=True, slots=True, kw_only=True)
class CycleResult:
    """Everything that one cycle did. `troubles` has a message for each input that could not be read."""

    at: float
    mode: str
    policy_hash: str
    leading: bool
    duration: float = 0.0
    decisions: tuple[EvictionDecision, ...] = ()
    landed: tuple[tuple[EvictionRecord, Verification], ...] = ()
    troubles: Mapping[str, str] = field(default_factory=dict)
    status: Status | None = None
    moves: tuple[EvictionRecord, ...] = ()  # the surges that have ended since the last cycle
    judged: tuple[tuple[EvictionRecord, Verification], ...] = ()  # each record as it was, and with one more sample
    top_users: tuple[Mapping[str, Any], ...] = ()  # of the busiest nodes
    overloads: Mapping[str, NodeOverload] = field(default_factory=dict)
    overload_wait: float | None = None  # `buoyancy.descheduleAfter`, as adapted to the scrape interval
    misses: Mapping[str, OpenMiss] = field(default_factory=dict)
    interval: float | None = None  # seconds between cycles; a single run does not know them

    def verdicts(self) -> Iterator[tuple[EvictionRecord, Benefit]]:
        return ((record, seen.benefit) for record, seen in self.judged if seen.benefit and seen.benefit.final)

    def overload_removed(self) -> Iterator[tuple[str, str, float]]:
        """Yield the rule, the resource and the node-seconds of each new sample; negative if overload was added."""
        for record, seen in self.judged:
            known = (record.verification.benefit or Benefit()).removed
            for resource, total in (seen.benefit or Benefit()).removed.items():
                yield record.rule, resource, total - known.get(resource, 0.0)

    def refusals(self) -> Counter[str]:
        return Counter(decision.check for decision in self.decisions if decision.kind is DecisionKind.REFUSED)

    def counted(self, *kinds: DecisionKind) -> int:
        """Count the decisions that have one of the given `DecisionKind` values."""
        return sum(decision.kind in kinds for decision in self.decisions)

    @property
    def candidates(self) -> int:
        return sum(decision.pod is not None for decision in self.decisions)

    @property
    def evictable(self) -> int:
        """The number of candidates that passed every safety check."""
        return self.counted(DecisionKind.EVICTED, DecisionKind.OBSERVED, DecisionKind.SURGING, DecisionKind.UNKNOWN)

    def summary(self) -> str:
        """Return one line that says how many pods may move, and what blocks most of the others."""
        main = self.refusals().most_common(1)
        if self.candidates:
            words = f"{self.evictable} of {format_count(self.candidates, 'pod')} may move"
        else:
            # A cycle that was blocked, or that lacked data, cannot tell whether a move is needed.
            words = "no pod chosen" if main or self.troubles else "nothing to move"
        if main and self.evictable < len(self.decisions):
            check, times = main[0]
            example = next(line for line in self.decisions if line.kind is DecisionKind.REFUSED and line.check == check)
            words += f"; blocked mainly by {check} ({times}): {example.message}"
        return words


def decisions_of(outcomes: Iterable[Outcome], attempts: Iterable[EvictionAttempt]) -> tuple[EvictionDecision, ...]:
    """Return a decision for every candidate, in the order of the proposals.

    Within a proposal, the refused candidates come before the victim.
    """
    by_pod = {attempt.victim.candidate.pod.uid: attempt for attempt in attempts}
    found: list[EvictionDecision] = []
    for outcome in outcomes:
        proposal = outcome.proposal
        if proposal.refusal is not None:
            found.append(_refused(proposal, proposal.refusal))
        found += [_refused(proposal, refusal, candidate) for candidate, refusal in outcome.refused]
        if outcome.victim is not None:
            uid = outcome.victim.candidate.pod.uid
            found += [_attempted(proposal, by_pod[uid])] if uid in by_pod else []
    return tuple(found)


def _refused(proposal: Proposal, refusal: Refusal, candidate: Candidate | None = None) -> EvictionDecision:
    return EvictionDecision(
        kind=DecisionKind.REFUSED,
        rule=proposal.rule,
        trouble=proposal.trouble,
        node=proposal.node if candidate is None else candidate.node,
        pod=None if candidate is None else candidate.pod,
        workload=proposal.workload if candidate is None else candidate.workload,
        reason="" if candidate is None else candidate.reason,
        check=refusal.check,
        message=refusal.message,
        evidence={} if candidate is None else candidate.evidence,
        sufferers=() if candidate is None else tuple(candidate.sufferers),
        holds_node=refusal.check == LIMITS and refusal.scope in {Scope.NODE, Scope.CLUSTER},
        until=refusal.until,
    )


def _attempted(proposal: Proposal, attempt: EvictionAttempt) -> EvictionDecision:
    victim = attempt.victim
    answer = attempt.answer
    refusal = attempt.refusal
    candidate = victim.candidate
    if refusal is None and answer is not None and answer.state is RecordState.REFUSED:
        refusal = Refusal(EVICTION_API, str(answer))
    kind = DecisionKind.REFUSED if answer is None else _KINDS.get(answer.state, DecisionKind.REFUSED)
    return EvictionDecision(
        kind=kind,
        rule=candidate.rule,
        trouble=proposal.trouble,
        node=candidate.node,
        pod=candidate.pod,
        workload=candidate.workload,
        destination=victim.destination,
        reason=candidate.reason,
        check="" if refusal is None else refusal.check,
        message="" if refusal is None else refusal.message,
        answer="" if answer is None else str(answer),
        answer_kind=None if answer is None else answer.kind,
        evidence=candidate.evidence,
        surge=candidate.surge,
        sufferers=tuple(candidate.sufferers),
    )


_EVENT_REASONS: Final = {
    DecisionKind.EVICTED: event_reasons.EVICTED,
    DecisionKind.OBSERVED: event_reasons.WOULD_EVICT,
    DecisionKind.SURGING: event_reasons.SURGE_STARTED,
    DecisionKind.UNKNOWN: event_reasons.EVICTION_UNKNOWN,
    DecisionKind.REFUSED: event_reasons.EVICTION_REFUSED,
}
_VERBS: Final = {
    DecisionKind.EVICTED: "evicted",
    DecisionKind.OBSERVED: "would be evicted",
    DecisionKind.SURGING: "is moving",
}


def notices(result: CycleResult, cluster: Cluster) -> Iterator[Notice]:
    """Yield a cycle's Kubernetes events: evictions first, then their outcomes, observed moves, and refusals.

    This is their order of importance, because `EventWriter` drops the events that exceed its limit.
    """
    yield from _move_events(result, cluster, observed=False)
    for record in result.moves:
        yield from _surge_events(record, cluster.workloads)
    for record, seen in result.landed:
        yield from _landing_events(record, seen, cluster.workloads)
    for record, benefit in result.verdicts():
        if reason := _VERDICT_REASONS.get(benefit.verdict):
            message = _describe_verdict(record, benefit)
            yield from _to_workload(record.workload, cluster.workloads, reason, message, record.name)
    yield from _move_events(result, cluster, observed=True)
    helped = {uid for line in result.decisions if line.kind is not DecisionKind.REFUSED for uid in line.sufferers}
    for line in result.decisions:
        # A neighbour's team has nothing to do about a move that was only considered.
        if line.kind is DecisionKind.REFUSED and not line.sufferers and not (line.pod and line.pod.uid in helped):
            yield from _refusal_events(line, result.policy_hash, cluster)


def _move_events(result: CycleResult, cluster: Cluster, *, observed: bool) -> Iterator[Notice]:
    for line in result.decisions:
        if line.kind is not DecisionKind.REFUSED and (line.kind is DecisionKind.OBSERVED) == observed:
            yield from _eviction_events(line, result.policy_hash, cluster.workloads)
            yield from _sufferer_events(line, result.policy_hash, cluster)


def objective_notices(seen: SignalAnalysis | None) -> Iterator[Notice]:
    """Yield a warning for each workload whose objective in one line has no effect."""
    if seen is None:
        return
    for name, objective in seen.workload_objectives.items():
        if objective.pods and (problem := objective.problem or seen.unmeasured.get(name)):
            reason = event_reasons.OBJECTIVE_IGNORED if objective.problem else event_reasons.OBJECTIVE_NOT_MEASURED
            message = (
                problem
                if objective.latency is None
                else f"the objective '{objective.latency}' has no effect: {problem}"
            )
            pod = next(iter(objective.pods.values()))
            key = f"{objective.latency}/{objective.problem}"
            told = _to_workload(seen.bound_pods.workload(pod), seen.cluster.workloads, reason, message, key)
            yield replace(next(told, events.about_pod(pod, reason=reason, message=message, key=key)), type="Warning")


def _refusal_events(line: EvictionDecision, policy_hash: str, cluster: Cluster) -> Iterator[Notice]:
    """Yield a refusal's event: on the pod if there is one, else on the workload, else on the node."""
    reason = _EVENT_REASONS[line.kind]
    if line.holds_node:
        line = replace(line, pod=None, workload=None, reason="")
    if line.pod is not None:
        message = f"not evicted ({line.check}): {line.message}. {_why(line, policy_hash)}"
        yield events.about_pod(line.pod, reason=reason, message=message, key=line.check)
        return
    message = f"no pod evicted ({line.check}): {line.message}. {_why(line, policy_hash)}"
    if line.workload is not None:
        # One event per missed objective: `trouble` names both the objective and the workload.
        yield from _to_workload(line.workload, cluster.workloads, reason, message, f"{line.check}/{line.trouble}")
    elif line.node is not None:
        uid = cluster.nodes[line.node].uid if line.node in cluster.nodes else ""
        yield events.about_node(line.node, uid, reason=reason, message=message, key=f"{line.check}/{line.rule}")


def _eviction_events(
    line: EvictionDecision, policy_hash: str, workloads: Mapping[WorkloadRef, Workload]
) -> Iterator[Notice]:
    if line.pod is None:
        return
    verb = _VERBS.get(line.kind, f"may have been evicted ({line.answer})")
    route = _route(line)
    route += ", replacement first" if line.surge else ""
    message = f"{line.pod} {verb} {route}. {_why(line, policy_hash)}"
    yield events.about_pod(line.pod, reason=_EVENT_REASONS[line.kind], message=message)
    yield from _to_workload(line.workload, workloads, _EVENT_REASONS[line.kind], message, line.pod.uid)


def _sufferer_events(line: EvictionDecision, policy_hash: str, cluster: Cluster) -> Iterator[Notice]:
    if line.kind is DecisionKind.UNKNOWN:  # the eviction was denied or not answered
        return
    reason = (
        event_reasons.WOULD_MOVE_NEIGHBOUR if line.kind is DecisionKind.OBSERVED else event_reasons.MOVING_NEIGHBOUR
    )
    for ref in map(cluster.workload_of.get, line.sufferers):
        yield from _to_workload(ref, cluster.workloads, reason, _why(line, policy_hash), str(line.pod))


def _route(line: EvictionDecision) -> str:
    if line.pod is not None and line.pod.ended:
        return f"from {line.node}"
    return f"from {line.node} to {line.destination or 'wherever it fits'}"


def describe_surge(record: EvictionRecord) -> str:
    """Return a message that describes how a surge ended."""
    pod = f"{record.namespace}/{record.pod}"
    surge = surge_of(record)
    seen = record.verification
    if surge.phase is SurgePhase.DONE:
        return f"{pod} evicted from {record.node} after its replacement {seen.replacement} was Ready on {seen.node}"
    verb = f"left {record.node} early" if surge.phase is SurgePhase.ABANDONED else f"stays on {record.node}"
    return f"{pod} {verb} ({surge.cause}): {surge.message}"


def _surge_events(record: EvictionRecord, workloads: Mapping[WorkloadRef, Workload]) -> Iterator[Notice]:
    reason = event_reasons.EVICTED if record.counts else event_reasons.SURGE_UNDONE
    message = describe_surge(record)
    pod = Pod(namespace=record.namespace, name=record.pod, uid=record.pod_uid)
    yield events.about_pod(pod, reason=reason, message=message)
    yield from _to_workload(record.workload, workloads, reason, message, record.name)


def _why(line: EvictionDecision, policy_hash: str) -> str:
    return f"Rule {line.rule}: {line.reason or line.trouble} (policy {policy_hash})"


def _landing_events(
    record: EvictionRecord, seen: Verification, workloads: Mapping[WorkloadRef, Workload]
) -> Iterator[Notice]:
    where = f"; the replacement {seen.replacement} is on {seen.node or 'no node'}" if seen.replacement else ""
    message = (
        f"eviction of {record.namespace}/{record.pod} from {record.node} (rule {record.rule}): {seen.landing}{where}"
    )
    yield from _to_workload(
        record.workload or record.controller, workloads, _LANDING_REASONS[seen.landing], message, record.name
    )


def _describe_verdict(record: EvictionRecord, benefit: Benefit) -> str:
    move = f"eviction of {record.namespace}/{record.pod} from {record.node} (rule {record.rule})"
    return f"{move}: {benefit.verdict}; {describe_effect(record, benefit)}"


def _to_workload(
    ref: WorkloadRef | None, workloads: Mapping[WorkloadRef, Workload], reason: str, message: str, key: str
) -> Iterator[Notice]:
    if ref is not None:
        uid = workloads[ref].uid if ref in workloads else ""
        yield events.about_workload(ref, uid, reason=reason, message=message, key=key)


class DecisionLogger:
    """Logs decisions. A refusal that repeats from the previous cycle is logged at debug level.

    `warm_up` is for how many seconds after the first cycle of a policy it is normal to lack samples or an extender.
    """

    def __init__(self, *, warm_up: float = 0.0) -> None:
        self._said: frozenset[tuple[str, str]] = frozenset()
        self._state: tuple[State, int, str, str] | None = None
        self._warm_up = warm_up
        self._warm_at = math.inf
        self._policy_hash: str | None = None

    def log(self, result: CycleResult) -> None:
        said = {(_subject_key(line), line.check) for line in result.decisions if line.kind is DecisionKind.REFUSED}
        for line in result.decisions:
            known = (_subject_key(line), line.check) in self._said
            _LOG.log(_level(line, known=known), "%s", _log_message(line), extra=_log_fields(line))
        for record in result.moves:
            _LOG.info("%s", describe_surge(record))
        for record, seen in result.landed:
            _LOG.info("eviction %s of %s/%s: %s", record.name, record.namespace, record.pod, seen.landing)
        for record, benefit in result.verdicts():
            _LOG.info("%s", _describe_verdict(record, benefit))
        for step, text in result.troubles.items():
            # Signal errors were already logged by the signal reader.
            known = step.startswith("signal") or ("", f"{step}{text}") in self._said
            level = logging.DEBUG if known else logging.WARNING
            _LOG.log(level, "input unavailable, skipping the evictions that depend on it: %s: %s", step, text)
        self._said = frozenset(said | {("", f"{step}{text}") for step, text in result.troubles.items()})
        if result.status is not None:
            self._log_state(result.status, result)
        level = logging.INFO if result.decisions else logging.DEBUG
        _LOG.log(level, "cycle: %s, %s, %.2f s", result.mode, result.summary(), result.duration)

    def _log_state(self, status: Status, result: CycleResult) -> None:
        """Log a new state. One that is normal just after the start becomes a warning only if it lasts."""
        if result.policy_hash != self._policy_hash:  # a new source of load begins without a history
            self._policy_hash = result.policy_hash
            self._warm_at = result.at + self._warm_up
        waits = status.state is State.BLIND or status.kind is CauseKind.NO_EXTENDER
        starting = waits and not result.troubles and result.at < self._warm_at
        level = logging.INFO if status.state.healthy or starting else logging.WARNING
        # A new reason to be blind is news, but a new count of nodes or seconds is not.
        reason = re.sub(r"\d[\w.]*", "", status.cause) if status.state is State.BLIND else ""
        state = status.state, level, result.policy_hash, reason  # a new policy may have a new list
        if state != self._state:
            self._state = state
            # A single run, which has no warm-up, prints its troubles in its result.
            is_printed = not self._warm_up and result.troubles and status.state is State.BLIND
            _LOG.log(level, "state: %s", status.state if is_printed else status)


def _level(line: EvictionDecision, *, known: bool) -> int:
    if line.kind is DecisionKind.REFUSED:
        return logging.DEBUG if known else logging.INFO
    return logging.WARNING if line.kind is DecisionKind.UNKNOWN else logging.INFO


def _subject_key(line: EvictionDecision) -> str:
    """Return a key for a decision's pod, node or problem that stays the same across cycles.

    A node's `trouble` text is not used, because the numbers in it change every cycle.
    """
    return str(line.pod or line.node or line.trouble)


def _log_message(line: EvictionDecision) -> str:
    who = str(line.pod or line.trouble)
    if line.kind is DecisionKind.REFUSED:
        return f"{who} refused by {line.check}: {line.message} [{line.rule}]"
    return f"{who} {line.kind} {_route(line)}: {line.reason} [{line.rule}] ({line.answer})"


def _log_fields(line: EvictionDecision) -> dict[str, object]:
    return {
        "decision": line.kind.value,
        "rule": line.rule,
        "rail": line.check,
        "pod": None if line.pod is None else str(line.pod),
        "node": line.node,
        "destination": line.destination,
        "evidence": dict(line.evidence),
    }
