"""What a cycle says about the descheduler: its state, the cluster-wide safety checks that stop it, and its metrics."""

import collections
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from descheduler.cycle.state import CycleState
from descheduler.evictor import AnswerKind
from descheduler.reporting.decisions import CycleResult, DecisionKind
from descheduler.reporting.metrics import Metrics
from policies.buoyancy.contention import evaluations_over
from policies.eviction.checks.cluster import NO_EXTENDER, UNUSABLE_NODES, find_lagging_replica, is_paused
from policies.eviction.checks.failed_starts import stopped_namespaces
from policies.eviction.checks.history import resting_rules
from policies.eviction.checks.limits import LIMITS, limit_usage, sized_for_key
from policies.eviction.checks.order import cluster_halts, state_under
from policies.eviction.context import EvictionContext
from policies.eviction.reservations import landed_on
from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from policies.rules.analysis import SignalAnalysis
from policies.rules.load import saturated_nodes
from policies.rules.objectives import soft_slo
from policies.scope import opted_in_namespaces
from policies.surge.transitions import surge_of
from policies.values.cluster import ready_for
from policies.values.evictions import EvictionRecord, Outcome, RecordState, Refusal, Scope
from policies.values.formatting import first_and_count
from policies.values.handover import is_being_removed
from policies.values.messages import cause_of, with_cause
from policies.values.records import lacks_outcome, may_count
from policies.values.signals import Freshness, Grid, SignalHistory
from policies.values.status import WAITS_FOR_REPLICA, CauseKind, State, Status
from sources.kube.api import KubeApi, may_evict
from sources.runtime import Clock

_KINDS: Final = {NO_EXTENDER: CauseKind.NO_EXTENDER, saturated_nodes.NO_HISTORY: CauseKind.NO_HISTORY}  # by check
_ANSWER_LABELS: Final = {AnswerKind.GIVEN_UP: "given up"}  # where the metric's label differs
_MOST_NAMED: Final = 10
_FIRST_SAMPLES: Final = 180.0  # seconds until a new node's exporters run and have been scraped twice
_GRANT_HOLDS: Final = 60.0  # seconds for which a granted permission is cached per namespace


def status_of(
    state: CycleState, context: EvictionContext, outcomes: Iterable[Outcome], *, denied: str | None = None
) -> Status:
    """Return the status after a cycle. `denied` describes the missing eviction permission, if any."""
    causes: dict[State, str | Refusal] = {}
    if denied is not None:
        causes[State.NO_RIGHT_TO_EVICT] = denied
    if (blind := next(_blind_spots(state), None)) is not None:
        causes[State.BLIND] = blind
    pace = ""
    for refusal in (*cluster_halts(context), *_cluster_refusals(outcomes)):
        if (shown := state_under(refusal)) is not State.STOPPED:
            causes.setdefault(shown, refusal.message)
        elif refusal.check == LIMITS:  # an exhausted limit is the configured pace, not a fault
            pace = f"; {refusal}"
        elif not context.observing:
            causes.setdefault(State.STOPPED, refusal)
    if context.observing:
        halt = next(cluster_halts(replace(context, observing=False)), None)
        remark = "" if halt is None else f"; when enforcing, evictions would be blocked by {halt}"
        causes[State.OBSERVING] = _describe_observing(state.policy) + remark
    elif rests := [refusal.message for refusal in resting_rules(context)]:
        causes[State.RESTING] = "; ".join(rests)
    kinds = {key: kind for key, cause in causes.items() if (kind := _kind_of(cause))}
    if pause := context.controls.pause:
        kinds[State.PAUSED] = CauseKind.PAUSE_COMMAND
    acting = _describe_acting(state.policy) + pace + _describe_borne_failures(state.history)
    texts = {key: str(cause) for key, cause in causes.items()} or {State.ACTING: acting}
    return _with_stopped_namespaces(Status(_with_lag(texts, context), kinds, pause.checksum if pause else ""), context)


def _with_lag(texts: dict[State, str], context: EvictionContext) -> dict[State, str]:
    lag = find_lagging_replica(context.policy, context.controls)
    states = texts.keys() & {State.ACTING, State.RESTING, State.STOPPED} if lag else ()
    return texts | {state: f"{texts[state]}; {lag}, {WAITS_FOR_REPLICA}" for state in states}


def _describe_observing(policy: Policy) -> str:
    held = policy.drains.enforce if policy.drains.enabled else ()
    return policy.why_observing() + (f"; drains are protected in {_describe_list(held)}" if held else "")


def _describe_acting(policy: Policy) -> str:
    others = "; other namespaces are observed" if policy.observes_others else ""
    return f"enforce has {_describe_list(policy.enforce)}{others}"


def _describe_borne_failures(history: SignalHistory) -> str:
    if not (queries := sorted(history.borne & history.failures.keys())):
        return ""
    return f"; moves go on without what {first_and_count(queries)} could not read: {history.failures[queries[0]]}"


def _describe_list(names: Sequence[str]) -> str:
    named = sorted({*names} - {EVERYWHERE})
    shown = named[:_MOST_NAMED]
    if EVERYWHERE in names:
        shown.insert(0, "every namespace in scope")
    return ", ".join(shown) + (f" and {len(named) - _MOST_NAMED} more" if len(named) > _MOST_NAMED else "")


def _with_stopped_namespaces(status: Status, context: EvictionContext) -> Status:
    if status.state not in {State.ACTING, State.RESTING} or not (stopped := stopped_namespaces(context)):
        return status
    cause = f"{status.cause}; moves are stopped in {first_and_count([*stopped])} by {stopped[min(stopped)]}"
    return Status({status.state: cause}, {status.state: CauseKind.NAMESPACE_STOPPED})


def _kind_of(cause: str | Refusal) -> CauseKind | None:
    kind = _KINDS.get(cause.check) if isinstance(cause, Refusal) else cause_of(cause)
    return kind if isinstance(kind, CauseKind) else None


def automatic_stops(context: EvictionContext) -> Iterator[Refusal]:
    """Yield the cluster-wide stops that no operator has asked for.

    Too many unusable nodes are no sign of an outage while an autoscaler removes one that consolidation has closed.
    """
    stops = (stop for stop in cluster_halts(context) if state_under(stop) not in {State.PAUSED, State.POLICY_REJECTED})
    removing = any(is_being_removed(context.cluster.nodes[name]) for name in context.view.closed)
    return (stop for stop in stops if not (removing and stop.check == UNUSABLE_NODES))


def _cluster_refusals(outcomes: Iterable[Outcome]) -> Iterator[Refusal]:
    for outcome in outcomes:
        yield from (refusal for _, refusal in outcome.refused if refusal.scope is Scope.CLUSTER)
        if (whole := outcome.proposal.refusal) and whole.check == LIMITS and whole.scope is Scope.CLUSTER:
            yield whole


def _blind_spots(state: CycleState) -> Iterator[str | Refusal]:
    """Yield a message for each input that the cycle lacked, most serious first."""
    policy = state.policy
    analysis = state.analysis
    if (policy.signals.resources or policy.slos) and "signals" in state.troubles:
        yield with_cause(state.troubles["signals"], CauseKind.RUN_ERROR)
    yield from (f"{kind} could not be read: {cause}" for kind, cause in state.cluster.unreadable.items())
    if state.mixed is not None:
        yield state.mixed
    # Requests substitute for missing workload usage; every other query is required.
    failed = (step for step in state.troubles if step.startswith("signal/") and not step.endswith(".workload"))
    # Where only some nodes or only IO are missing, the share of measured nodes decides below.
    failed = (step for step in failed if step.removeprefix("signal/") not in state.history.borne)
    if policy.signals.source != "prometheus":  # only objectives are lost, and moves for load go on
        failed = (step for step in failed if not step.startswith("signal/slo/"))
    yield from (with_cause(f"{step}: {state.troubles[step]}", CauseKind.RUN_ERROR) for step in failed)
    if analysis is not None:
        yield from filter(None, (_unmeasured_nodes(analysis), soft_slo.blind_spot(analysis)))
        yield from _history_gaps(analysis)


def _unmeasured_nodes(analysis: SignalAnalysis) -> Refusal | None:
    """Return why too few nodes are measured, unless that is only because some have just joined.

    Moves for load still wait for their first samples. But nothing is wrong, so the state is not `blind`.
    """
    refusal = saturated_nodes.blind_spot(analysis)
    if refusal is None:
        return None
    cluster = analysis.cluster
    new_nodes = {name for name, node in cluster.nodes.items() if ready_for(node, cluster.now) <= _FIRST_SAMPLES}
    return refusal if saturated_nodes.blind_spot(analysis, ignoring=new_nodes) else None


def _history_gaps(analysis: SignalAnalysis) -> Iterator[str]:
    """Yield a message if the source lacks the past that any overloaded node needs before it can be relieved."""
    contention = analysis.contention
    if contention.saturated:
        return
    wait = analysis.policy.buoyancy.deschedule_after
    # A node that has just joined or come back cannot have a past. It waits like any other.
    cluster = analysis.cluster
    settled = [
        name for name in contention.saturated_now if ready_for(cluster.nodes[name], cluster.now) > wait + _FIRST_SAMPLES
    ]
    if settled and not any(_has_past(analysis, name) for name in settled):
        yield f"no-history: {settled[0]} is overloaded, but was not measured throughout the last {wait:g} s"


def _has_past(analysis: SignalAnalysis, node: str) -> bool:
    """Return whether a node's overloaded resource was measured during the wait. The past of the others is not read."""
    saturation = analysis.saturation
    row = saturation.row[node]
    layer = analysis.contention.contested[row]
    evaluations = evaluations_over(analysis.policy.buoyancy.deschedule_after, saturation.step)
    return bool(saturation.whole[layer, row, -evaluations:].all())


class EvictionRight:
    """Detects a missing eviction permission before an eviction fails."""

    def __init__(self, api: KubeApi, clock: Clock) -> None:
        self._api = api
        self._clock = clock
        self._granted: dict[str, float] = {}

    def check(self, context: EvictionContext) -> str | None:
        """Describe the missing permission. Return None if none is missing, if that is unknown, or in a dry run."""
        if context.observing or may_evict(self._api, "") is not False:
            return None
        now = self._clock.monotonic()
        self._granted = {name: at for name, at in self._granted.items() if now - at < _GRANT_HOLDS}
        namespaces = _namespaces_in_scope(context)
        for namespace in sorted(namespaces - self._granted.keys()):
            allowed = may_evict(self._api, namespace)
            if allowed is None:
                return None
            if not allowed:
                return f"the descheduler lacks permission to create pods/eviction in the namespace {namespace}"
            self._granted[namespace] = now
        return None if namespaces else "the descheduler lacks permission to create pods/eviction cluster-wide"


def _namespaces_in_scope(context: EvictionContext) -> set[str]:
    """Return the namespaces in which pods may be evicted.

    These are the namespaces that the policy names or, if it lists none, those with pods in scope. Protected
    namespaces are left out, and so are those of `enforce` that do not exist: they can have no Role.
    """
    policy = context.policy
    scope = context.scope
    if policy.observes_others:
        return set(opted_in_namespaces(context.cluster, policy) or policy.enforce)
    named = policy.scope.namespaces.include
    every = bool(policy.unsteered_rules)
    pods = context.cluster.pods.values()
    namespaces = named or (pod.namespace for pod in pods if scope.exemption(pod, any_scheduler=every) is None)
    return set(namespaces) - set(policy.eviction.protected_namespaces)


def record_cycle(metrics: Metrics, state: CycleState, result: CycleResult, *, context: EvictionContext) -> None:
    """Bring every series up to date after a cycle."""
    _count(metrics, result)
    _count_benefits(metrics, result)
    _record_inputs(metrics, state)
    _budgets(metrics, context)
    metrics.namespace_stopped.set(bool(stopped_namespaces(context)))
    paused = is_paused(state.policy, state.controls)
    metrics.enforcing.set(float(not state.observing and not paused))
    metrics.show_state(None if result.status is None else result.status.state)
    metrics.policy.clear()
    metrics.policy.labels(result.policy_hash).set(1)


def _record_inputs(metrics: Metrics, cycle_state: CycleState) -> None:
    metrics.signal_failed.clear()
    for query in cycle_state.history.failures:
        metrics.signal_failed.labels(query).set(1)
    left_out = (
        set()
        if cycle_state.analysis is None
        else cycle_state.cluster.nodes.keys() - cycle_state.analysis.saturation.row.keys()
    )
    # A new policy may have dropped a query.
    metrics.signal_state.clear()
    metrics.signal_age.clear()
    for name, grid in _grids(cycle_state.history):
        rows = [row for node_name, row in grid.row.items() if node_name not in left_out] if left_out else slice(None)
        states = grid.states[rows, -1:]
        ages = grid.ages[rows, -1:]
        counted = {state: int(np.count_nonzero(states == state)) for state in Freshness}
        known = ages[np.isfinite(ages)]
        metrics.saw_signal(name, counted, float(known.max()) if known.size else None)
    metrics.unreadable.clear()
    for kind in cycle_state.cluster.unreadable:
        metrics.unreadable.labels(kind).set(1)
    metrics.open_moves = cycle_state.record_list.records.where(lacks_outcome)
    states_seen = cycle_state.record_list.records.derive(_count_states)
    for state in RecordState:
        metrics.records.labels(state).set(states_seen[state])


def _count_states(records: Iterable[EvictionRecord]) -> collections.Counter[RecordState]:
    return collections.Counter(record.state for record in records)


def _grids(history: SignalHistory) -> Iterator[tuple[str, Grid]]:
    """Yield the query name and the samples (a `Grid`) of each node query and objective query in a signal history."""
    for name, readings in history.resources.items():
        yield f"{name}.node", readings.node
        if readings.pressure is not None:
            yield f"{name}.pressure", readings.pressure
    yield from ((f"slo/{name}", grid) for name, grid in history.slos.items())


def _count(metrics: Metrics, result: CycleResult) -> None:
    for line in result.decisions:
        metrics.decisions.labels(line.rule, line.kind).inc()
        if line.kind is DecisionKind.REFUSED:
            metrics.refusals.labels(line.check, line.rule).inc()
        if line.answer_kind and line.kind is not DecisionKind.SURGING:
            mode = "observe" if line.kind is DecisionKind.OBSERVED else result.mode
            metrics.evictions.labels(line.rule, _ANSWER_LABELS.get(line.answer_kind, line.answer_kind), mode).inc()
    for record in result.moves:
        metrics.surges.labels(record.rule, surge_of(record).cause or "done").inc()
        if record.counts:
            metrics.evictions.labels(record.rule, AnswerKind.ACCEPTED, "enforce").inc()
    for record, seen in result.landed:
        metrics.outcomes.labels(record.rule, seen.landing).inc()
        if (on := landed_on(record, seen)) is not None:
            metrics.landings.labels(record.rule, on).inc()
    for step in result.troubles:
        metrics.errors.labels(step).inc()
    metrics.candidates.set(result.candidates)
    metrics.evictable.set(result.evictable)


def _count_benefits(metrics: Metrics, result: CycleResult) -> None:
    for record, benefit in result.verdicts():
        metrics.verdicts.labels(record.rule, benefit.verdict).inc()
    for rule, resource, amount in result.overload_removed():
        metrics.overload_removed.labels(rule, resource).inc(max(0.0, amount))
        metrics.overload_added.labels(rule, resource).inc(max(0.0, -amount))


def _budgets(metrics: Metrics, context: EvictionContext) -> None:
    """Export one usage value per eviction limit, so that the number of series does not grow with the cluster.

    For a per-node limit, for example, this is the usage of the node with the fewest evictions left.
    """
    metrics.budget_used.clear()
    metrics.budget_max.clear()
    since = context.now - max((limit.window for limit in context.policy.eviction.limits), default=0.0)
    made = [*filter(context.uses_limits, context.view.records.after(since, among=may_count))]
    for limit in context.policy.eviction.limits:
        counted = (record for record in made if context.policy.counts_against(record, limit))
        usage = limit_usage(limit, counted, now=context.now)
        window = f"{limit.window:g}s"
        pairs = [(len(usage.get(key, ())), sized_for_key(limit, key, context.view).max) for key in usage or (None,)]
        used, most = max(pairs, key=lambda pair: pair[0] - pair[1])
        metrics.budget_used.labels(limit.scope, window).set(used)
        metrics.budget_max.labels(limit.scope, window).set(most)
