"""Determines the descheduler's state after each cycle, and the cluster-wide rails that stop it."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from descheduler.observing import CycleState
from policies.eviction.context import EvictionContext
from policies.eviction.rails.cluster import PAUSED, POLICY_REJECTED, READABLE, UNUSABLE_NODES
from policies.eviction.rails.limits import LIMITS
from policies.eviction.rails.order import CLUSTER_RAILS
from policies.eviction.rails.resting import resting_rules
from policies.eviction.rules import buoyancy, soft_slo
from policies.eviction.rules.analysis import SignalAnalysis
from policies.scope import PodScope
from policies.scoring.contention import evaluations_over
from policies.values.evictions import Candidate, Outcome, Refusal, Scope
from policies.values.handover import is_being_removed, is_closed
from policies.values.pods import Pod
from policies.values.status import State, Status
from sources.kube import reviews
from sources.kube.api import KubeApi
from sources.runtime import Clock

_STATE_OF_RAIL: Final = {PAUSED: State.PAUSED, POLICY_REJECTED: State.POLICY_REJECTED, READABLE: State.BLIND}
_GRANT_HOLDS: Final = 60.0  # seconds for which a granted permission is cached per namespace


def status_of(
    state: CycleState, context: EvictionContext, outcomes: Iterable[Outcome], *, denied: str | None = None
) -> Status:
    """Return the status after a cycle. `denied` describes the missing eviction permission, if any."""
    causes: dict[State, str] = {}
    if denied is not None:
        causes[State.NO_RIGHT_TO_EVICT] = denied
    if (blind := next(_blind_spots(state), None)) is not None:
        causes[State.BLIND] = blind
    pace = ""
    for refusal in (*cluster_halts(context), *_cluster_refusals(outcomes)):
        if refusal.rail in _STATE_OF_RAIL:
            causes.setdefault(_STATE_OF_RAIL[refusal.rail], refusal.message)
        elif refusal.rail == LIMITS:  # an exhausted limit is the configured pace, not a fault
            pace = f"; {refusal}"
        elif not context.observing:
            causes.setdefault(State.STOPPED, str(refusal))
    if context.observing:
        halt = next(cluster_halts(replace(context, observing=False)), None)
        remark = "" if halt is None else f"; in enforce mode, evictions would be refused by {halt}"
        return Status(causes | {State.OBSERVING: f"eviction.mode is observe{remark}"})
    if rests := [refusal.message for refusal in resting_rules(context)]:
        causes[State.RESTING] = "; ".join(rests)
    return Status(causes or {State.ACTING: f"eviction.mode is enforce{pace}"})


def cluster_halts(context: EvictionContext) -> Iterator[Refusal]:
    """Check the cluster-wide rails with a dummy pod that has only a scheduler name."""
    for scheduler in context.policy.scope.scheduler_names:
        pod = Pod(namespace="", name="", uid="", scheduler_name=scheduler)
        candidate = Candidate(pod=pod, node="", rule="", reason="", needs_extender=context.policy.needs_extender)
        yield from filter(None, (rail.check(candidate, context) for rail in CLUSTER_RAILS))


def automatic_stops(context: EvictionContext) -> Iterator[Refusal]:
    """Yield the cluster-wide stops that no operator has asked for.

    Too many unusable nodes are no sign of an outage while an autoscaler removes one that consolidation has handed over.
    """
    expected = {PAUSED, POLICY_REJECTED}
    if any(is_closed(node) and is_being_removed(node) for node in context.cluster.nodes.values()):
        expected.add(UNUSABLE_NODES)
    return (stop for stop in cluster_halts(context) if stop.rail not in expected)


def _cluster_refusals(outcomes: Iterable[Outcome]) -> Iterator[Refusal]:
    return (refusal for outcome in outcomes for _, refusal in outcome.refused if refusal.scope is Scope.CLUSTER)


def _blind_spots(state: CycleState) -> Iterator[str]:
    """Yield a message for each input that the cycle lacked, most serious first."""
    policy, analysis = state.policy, state.analysis
    if (policy.signals.resources or policy.slos) and "signals" in state.troubles:
        yield state.troubles["signals"]
    yield from (f"{kind} could not be read: {cause}" for kind, cause in state.cluster.unreadable.items())
    if state.mixed is not None:
        yield state.mixed
    # Requests substitute for missing workload usage; every other query is required.
    failed = (step for step in state.troubles if step.startswith("signal/") and not step.endswith(".workload"))
    yield from (f"{step}: {state.troubles[step]}" for step in failed)
    if analysis is not None:
        yield from map(str, filter(None, (buoyancy.blind_spot(analysis), soft_slo.blind_spot(analysis))))
        yield from _history_gaps(analysis)


def _history_gaps(analysis: SignalAnalysis) -> Iterator[str]:
    """Yield a message if none of the currently overloaded nodes has samples for all of `buoyancy.descheduleAfter`.

    Other nodes are not checked, because their history is not read.
    """
    contention, saturation, debounce = (
        analysis.contention,
        analysis.saturation,
        analysis.policy.buoyancy.deschedule_after,
    )
    if not contention.hot or contention.oversubscribed:
        return
    rows = [saturation.row[node] for node in contention.hot]
    window = saturation.whole[saturation.verified][:, rows, -evaluations_over(debounce, saturation.step) :]
    if not window.all(axis=(0, 2)).any():
        yield f"no-history: {contention.hot[0]} is hot, but was not measured throughout the last {debounce:g} s"


class EvictionRight:
    """Detects a missing eviction permission before an eviction fails."""

    def __init__(self, api: KubeApi, clock: Clock) -> None:
        self._api = api
        self._clock = clock
        self._granted: dict[str, float] = {}

    def check(self, context: EvictionContext) -> str | None:
        """Describe the missing permission. Return None if none is missing, if that is unknown, or in observe mode."""
        if context.observing or reviews.may_evict(self._api, "") is not False:
            return None
        now = self._clock.monotonic()
        self._granted = {name: at for name, at in self._granted.items() if now - at < _GRANT_HOLDS}
        namespaces = _namespaces_in_scope(context)
        for namespace in sorted(namespaces - self._granted.keys()):
            allowed = reviews.may_evict(self._api, namespace)
            if allowed is None:
                return None
            if not allowed:
                return f"the descheduler lacks permission to create pods/eviction in the namespace {namespace}"
            self._granted[namespace] = now
        return None if namespaces else "the descheduler lacks permission to create pods/eviction cluster-wide"


def _namespaces_in_scope(context: EvictionContext) -> set[str]:
    """Return the namespaces in which pods may be evicted.

    These are the namespaces that the policy includes or, if it lists none, those with pods in scope. Protected
    namespaces are left out.
    """
    policy = context.policy
    scope = PodScope.of(policy.scope, context.own_namespace, context.cluster)
    named = policy.scope.namespaces.include
    every = bool(policy.unsteered_rules)
    pods = context.cluster.pods.values()
    namespaces = named or (pod.namespace for pod in pods if scope.exemption(pod, any_scheduler=every) is None)
    return set(namespaces) - set(policy.eviction.protected_namespaces)
