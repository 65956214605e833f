"""The descheduler's Prometheus metrics and their update after each cycle.

Cardinality is bounded. The labels for rails, rules, Eviction API responses and landings have fixed sets of values, and
workloads beyond the first thousand are counted as `other`.
"""

import collections
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

import numpy as np
from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram
from prometheus_client.exposition import generate_latest

from descheduler.decisions import CycleResult, DecisionKind
from descheduler.evictor import AnswerKind
from descheduler.observing import CycleState
from policies.eviction.context import EvictionContext
from policies.eviction.limit_usage import limit_usage
from policies.eviction.moves import surge_of
from policies.eviction.rails.cluster import is_paused
from policies.eviction.rails.limits import sized_for_key
from policies.eviction.reservations import landed_on
from policies.values.cluster import WorkloadRef
from policies.values.evictions import RecordState
from policies.values.handover import ClosedNode
from policies.values.plans import CONSOLIDATION
from policies.values.signals import Freshness, Grid, SignalHistory
from policies.values.status import State

_MOST_WORKLOADS: Final = 1000
OTHER: Final = "other"
_CYCLE_BUCKETS: Final = (0.05, 0.1, 0.2, 0.35, 0.5, 1.0, 2.0, 5.0, 10.0, 30.0, 60.0)

_EVICTIONS: Final = (DecisionKind.EVICTED, DecisionKind.UNKNOWN)


class Metrics:
    """The Prometheus metrics of one descheduler process."""

    def __init__(self) -> None:
        self.registry = CollectorRegistry()
        self._workloads: set[str] = set()
        self._counters()
        self._gauges()

    def _counters(self) -> None:
        def counter(name: str, words: str, *labels: str) -> Counter:
            return Counter(f"bayplan_descheduler_{name}", words, labels, registry=self.registry)

        self.cycles = counter("cycles", "Cycles by result.", "result")
        self.decisions = counter("decisions", "Proposals by rule and decision.", "rule", "decision")
        self.refusals = counter("refusals", "Candidates and proposals refused, by rail.", "rail", "rule")
        self.evictions = counter("evictions", "Eviction requests, by the API's response.", "rule", "answer", "mode")
        self.outcomes = counter(
            "outcomes", "Accepted evictions, by what happened to the replacement pod.", "rule", "outcome"
        )
        self.landings = counter("landings", "Replacements, by whether their node was checked for them.", "rule", "on")
        self.verdicts = counter("verdicts", "Moves for load, by whether they helped.", "rule", "verdict")
        self.overload_removed = counter(
            "overload_removed_seconds", "Node-seconds of overload that moves removed.", "rule", "resource"
        )
        self.overload_added = counter(
            "overload_added_seconds", "Node-seconds of overload that moves added.", "rule", "resource"
        )
        self.workload_evictions = counter("workload_evictions", "Evictions by workload.", "namespace", "workload")
        self.surges = counter("surges", "Finished surges, by rule and outcome.", "rule", "outcome")
        self.strays = counter("stray_pods", "Detached pods that were reattached because no surge was tracking them.")
        self.handovers = counter("consolidation_nodes", "Nodes that were closed, emptied and removed.", "step")
        self.openings = counter("consolidation_openings", "Closed nodes that were opened again, by cause.", "cause")
        self.errors = counter("errors", "Errors that prevented evictions, by step.", "step")
        self.events_failed = counter("events_failed", "Events that could not be written.")

    def _gauges(self) -> None:
        def gauge(name: str, words: str, *labels: str) -> Gauge:
            return Gauge(f"bayplan_descheduler_{name}", words, labels, registry=self.registry)

        self.leader = gauge("leader", "1 while this process holds the Lease.")
        self.enforcing = gauge("enforcing", "1 while the policy is in enforce mode and not paused.")
        self.state = gauge("state", "1 for the descheduler's state, 0 for the others.", "state")
        self.evictable = gauge("candidates_evictable", "Candidates of the last cycle that passed every rail.")
        self.candidates = gauge("candidates", "Candidates that the rules proposed in the last cycle.")
        self.signal_age = gauge("signal_age_seconds", "Age of the latest sample of the stalest node or pod.", "signal")
        self.signal_state = gauge(
            "signal_objects", "Number of measured objects, by signal and state.", "signal", "state"
        )
        self.signal_failed = gauge("signal_failed", "1 for a query that returned no usable data.", "signal")
        self.budget_used = gauge(
            "budget_used",
            "Highest number of evictions counted against each limit, such as for the busiest node.",
            "scope",
            "window",
        )
        self.budget_max = gauge("budget_max", "Evictions that the limit allows per window.", "scope", "window")
        self.task_restarts = gauge("task_restarts", "Restarts of a background task.", "task")
        self.detached = gauge("detached_pods", "Pods that are detached from their ReplicaSet.")
        self.closed = gauge("consolidation_closed_nodes", "Nodes that are closed, by state.", "state")
        self.records = gauge("records", "Eviction records in the ledger, by state.", "state")
        self.unreadable = gauge("unreadable", "1 for each resource kind that could not be listed.", "kind")
        self.policy_changes = gauge("policy_changes", "Policy file changes since the process started.", "result")
        self.policy = gauge("policy_info", "Always 1. The label is the content hash of the active policy.", "hash")
        self.cycle_seconds = Histogram(
            "bayplan_descheduler_cycle_seconds",
            "Duration of a cycle, by step.",
            ("step",),
            buckets=_CYCLE_BUCKETS,
            registry=self.registry,
        )

    def show_state(self, current: State | None) -> None:
        """Set the gauge of the descheduler's state. `current` is None for a standby replica."""
        for state in State:
            self.state.labels(state).set(float(state is current))

    def show_closed(self, nodes: Sequence[ClosedNode], *, overdue: int) -> None:
        """Set the gauge of closed nodes. `overdue` counts those that should be open by now, whoever closed them."""
        emptying = sum(node.pods > 0 for node in nodes)
        for state, count in (("emptying", emptying), ("empty", len(nodes) - emptying), ("overdue", overdue)):
            self.closed.labels(state).set(count)

    def workload_evicted(self, ref: WorkloadRef | None) -> None:
        """Count an eviction for a workload. Workloads beyond the first thousand are counted as `other`."""
        name = "" if ref is None else str(ref)
        if ref is None or (name not in self._workloads and len(self._workloads) >= _MOST_WORKLOADS):
            self.workload_evictions.labels(OTHER, OTHER).inc()
            return
        self._workloads.add(name)
        self.workload_evictions.labels(ref.namespace, f"{ref.kind}/{ref.name}").inc()

    def saw_signal(self, signal: str, states: Mapping[Freshness, int], age: float | None) -> None:
        """Set one signal's gauges: objects by state, and the largest sample age (None if unknown)."""
        for state in Freshness:
            self.signal_state.labels(signal, state.name.lower()).set(states.get(state, 0))
        self.signal_age.labels(signal).set(float("nan") if age is None else age)

    def text(self) -> bytes:
        """Return the metrics in Prometheus text format."""
        return generate_latest(self.registry)


def record_cycle(metrics: Metrics, state: CycleState, result: CycleResult, *, context: EvictionContext) -> None:
    """Bring every series up to date after a cycle."""
    _count(metrics, result)
    _count_benefits(metrics, result)
    _record_inputs(metrics, state)
    _budgets(metrics, context)
    paused = is_paused(state.policy, state.controls)
    metrics.enforcing.set(float(not state.observing and not paused))
    metrics.show_state(None if result.status is None else result.status.state)
    metrics.policy.clear()
    metrics.policy.labels(result.policy_hash).set(1)


def _count(metrics: Metrics, result: CycleResult) -> None:
    for line in result.decisions:
        metrics.decisions.labels(line.rule, line.kind).inc()
        if line.kind is DecisionKind.REFUSED:
            metrics.refusals.labels(line.rail, line.rule).inc()
        if line.answer and line.kind is not DecisionKind.SURGING:
            metrics.evictions.labels(line.rule, line.answer.split(":")[0], result.mode).inc()
        if line.kind in _EVICTIONS:
            metrics.workload_evicted(line.workload)
    for record in result.moves:
        metrics.surges.labels(record.rule, surge_of(record).cause or "done").inc()
        if record.counts:
            metrics.evictions.labels(record.rule, AnswerKind.ACCEPTED, "enforce").inc()
            metrics.workload_evicted(record.workload)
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


def _record_inputs(metrics: Metrics, cycle_state: CycleState) -> None:
    metrics.signal_failed.clear()
    for query in cycle_state.history.failures:
        metrics.signal_failed.labels(query).set(1)
    left_out = (
        set()
        if cycle_state.analysis is None
        else cycle_state.cluster.nodes.keys() - cycle_state.analysis.saturation.row.keys()
    )
    for name, grid in grids(cycle_state.history):
        rows = [row for one, row in grid.row.items() if one not in left_out] if left_out else slice(None)
        states, ages = grid.states[rows, -1:], grid.ages[rows, -1:]
        counted = {state: int(np.count_nonzero(states == state)) for state in Freshness}
        known = ages[np.isfinite(ages)]
        metrics.saw_signal(name, counted, float(known.max()) if known.size else None)
    metrics.unreadable.clear()
    for kind in cycle_state.cluster.unreadable:
        metrics.unreadable.labels(kind).set(1)
    states_seen = collections.Counter(record.state for record in cycle_state.ledger.records)
    for state in RecordState:
        metrics.records.labels(state).set(states_seen[state])


def grids(history: SignalHistory) -> Iterator[tuple[str, Grid]]:
    """Yield the query name and the samples (a `Grid`) of each node query and SLO query in a signal history."""
    for name, readings in history.resources.items():
        yield f"{name}.node", readings.node
        if readings.pressure is not None:
            yield f"{name}.pressure", readings.pressure
    yield from ((f"slo/{name}", grid) for name, grid in history.slos.items())


def _budgets(metrics: Metrics, context: EvictionContext) -> None:
    """Export one usage value per eviction limit, so that the number of series does not grow with the cluster.

    For a per-node limit, for example, this is the usage of the node with the fewest evictions left.
    """
    metrics.budget_used.clear()
    metrics.budget_max.clear()
    counted = [record for record in context.records if context.uses_limits(record) and record.rule != CONSOLIDATION]
    for limit in context.policy.eviction.limits:
        usage = limit_usage(limit, counted, now=context.now)
        window = f"{limit.window:g}s"
        pairs = [(len(usage.get(key, ())), sized_for_key(limit, key, context.view).max) for key in usage or (None,)]
        used, most = max(pairs, key=lambda pair: pair[0] - pair[1])
        metrics.budget_used.labels(limit.scope, window).set(used)
        metrics.budget_max.labels(limit.scope, window).set(most)
