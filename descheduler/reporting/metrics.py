"""The descheduler's Prometheus metrics.

Any pod can read them, so no label names a namespace, a workload or a pod.
"""

from collections.abc import Mapping, Sequence
from typing import Final

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram
from prometheus_client.exposition import generate_latest

from policies.values.drains import EvictionHold, HoldPhase
from policies.values.evictions import EvictionRecord
from policies.values.handover import ClosedNode
from policies.values.service_states import ServiceState, state_of
from policies.values.signals import Freshness
from policies.values.status import State
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from sources.prometheus.health_metric import CrashCollector, GuardedCollector
from sources.prometheus.open_moves_metric import oldest_open_move
from sources.prometheus.totals_metric import TotalsCollector
from sources.prometheus.usage_metric import UsageCollector
from sources.runtime import Health

_CYCLE_BUCKETS: Final = (0.05, 0.1, 0.2, 0.35, 0.5, 1.0, 2.0, 5.0, 10.0, 30.0, 60.0)


class Metrics:
    """The Prometheus metrics of one descheduler process."""

    def __init__(self, health: Health | None = None) -> None:
        health = health or Health()
        self.registry = CollectorRegistry()
        self.totals = TotalsCollector()
        self.open_moves: Sequence[EvictionRecord] = ()
        groups = UsageCollector("descheduler").collect, self.totals.collect, lambda: [oldest_open_move(self.open_moves)]
        self.registry.register(GuardedCollector(health, *groups))
        self.registry.register(CrashCollector("descheduler", health))
        self._counters()
        self._gauges()

    def _counters(self) -> None:
        def counter(name: str, words: str, *labels: str) -> Counter:
            return Counter(f"bayplan_descheduler_{name}", words, labels, registry=self.registry)

        self.cycles = counter(
            "cycles", "Cycles by result: done, failed (a crash) or standby (another replica leads).", "result"
        )
        self.decisions = counter(
            "decisions",
            "Proposed moves by decision: evicted, surging, observed, unknown or refused.",
            "rule",
            "decision",
        )
        self.refusals = counter(
            "refusals",
            "Blocked moves, counted again in every cycle. The label rail is the safety check or other reason.",
            "rail",
            "rule",
        )
        self.evictions = counter(
            "evictions",
            "Eviction requests, by the API server's answer. The mode is observe or enforce.",
            "rule",
            "answer",
            "mode",
        )
        self.outcomes = counter(
            "outcomes",
            "Accepted evictions, by what became of the replacement: Moved, Returned, ScaledDown or TimedOut.",
            "rule",
            "outcome",
        )
        self.landings = counter(
            "landings",
            "Replacements, by their node: destination (chosen), alternative (checked) or other.",
            "rule",
            "on",
        )
        self.verdicts = counter("verdicts", "Moves for load, by result: Helped, InVain or Unknown.", "rule", "verdict")
        self.overload_removed = counter(
            "overload_removed_seconds", "Node-seconds of overload that moves removed.", "rule", "resource"
        )
        self.overload_added = counter(
            "overload_added_seconds", "Node-seconds of overload that moves added.", "rule", "resource"
        )
        self.surges = counter(
            "surges",
            "Moves that started the replacement first. The outcome is done, or why the move was rolled back.",
            "rule",
            "outcome",
        )
        self.strays = counter("stray_pods", "Detached pods that were re-attached because no move was tracking them.")
        self.ended_holds = counter(
            "ended_holds",
            "Delayed evictions that have ended. The outcome is replaced, cancelled, or why the eviction passed early.",
            "drainer",
            "outcome",
        )
        self.drain_gaps = counter(
            "drain_gap_seconds",
            "Downtime after a drain's evictions, by the same outcomes as the ended holds.",
            "outcome",
        )
        self.removal_steps = counter(
            "consolidation_nodes", "Nodes by step of their removal: closed (tainted), emptied or removed.", "step"
        )
        self.openings = counter("consolidation_openings", "Nodes whose taint was removed again, by cause.", "cause")
        self.errors = counter(
            "errors", "Inputs that could not be read. The step is list/KIND, signal/QUERY or signals.", "step"
        )
        self.events_failed = counter("events_failed", "Events that could not be written.")

    def _gauges(self) -> None:
        def gauge(name: str, words: str, *labels: str) -> Gauge:
            return Gauge(f"bayplan_descheduler_{name}", words, labels, registry=self.registry)

        self.leader = gauge("leader", "1 while this replica is the leader.")
        self.enforcing = gauge("enforcing", "1 while `enforce` lists a namespace and Bayplan is not paused.")
        self.state = gauge(
            "state", "1 for the descheduler's state, 0 for the others. All are 0 on a standby replica.", "state"
        )
        self.evictable = gauge("candidates_evictable", "Pods of the last cycle that passed every safety check.")
        self.candidates = gauge("candidates", "Pods that the rules proposed to move in the last cycle.")
        self.signal_age = gauge("signal_age_seconds", "Age of the latest sample of the stalest node or pod.", "signal")
        self.signal_state = gauge(
            "signal_objects",
            "Nodes or pods by the state of their metric: fresh, stale, missing or nan.",
            "signal",
            "state",
        )
        self.signal_failed = gauge("signal_failed", "1 for a query that returned no usable data.", "signal")
        self.budget_used = gauge(
            "budget_used",
            "Evictions that count against a rate limit, for the node, namespace or workload with the most.",
            "scope",
            "window",
        )
        self.budget_max = gauge("budget_max", "Evictions that the rate limit allows in its window.", "scope", "window")
        self.task_restarts = gauge("task_restarts", "Restarts of a background task.", "task")
        self.detached = gauge("detached_pods", "Pods that are detached from their ReplicaSet.")
        self.holds = gauge("holds", "EvictionHolds, by phase.", "phase")
        self.closed = gauge(
            "consolidation_closed_nodes",
            "Nodes that are tainted for removal, by state: emptying, empty or overdue.",
            "state",
        )
        self.services = gauge(
            "services", "Workloads by the state of their objective: met, missed, unmeasured or disabled.", "state"
        )
        self.suspects = gauge("suspect_nodes", "Nodes on which services miss their objectives at low load.")
        self.records = gauge("records", "EvictionRecords, by state.", "state")
        self.unreadable = gauge("unreadable", "1 for each resource kind that could not be listed.", "kind")
        self.namespace_stopped = gauge(
            "namespace_stopped", "1 while evictions have stopped in a namespace, because its pods do not start."
        )
        self.policy_changes = gauge(
            "policy_changes", "Changes of the policy since the process started: taken or refused.", "result"
        )
        self.policy = gauge("policy_info", "Always 1. The label is the content hash of the active policy.", "hash")
        self.cycle_seconds = Histogram(
            "bayplan_descheduler_cycle_seconds",
            "Duration of a cycle's steps: ledger, snapshot, signals, evaluate, verify, decide, act, plans, "
            "unlisted and tell.",
            ("step",),
            buckets=_CYCLE_BUCKETS,
            registry=self.registry,
        )

    def show_state(self, current: State | None) -> None:
        """Set the gauge of the descheduler's state. `current` is None for a standby replica."""
        for state in State:
            self.state.labels(state).set(float(state is current))
        if current is None:  # or a former leader's counts would add to the leader's
            self.show_services(NO_TOLERANCES, now=0.0)
            self.totals.show(None, now=0.0)
            for by_label in (self.signal_age, self.signal_state, self.signal_failed, self.unreadable, self.budget_used):
                by_label.clear()
            self.open_moves = ()
            self.namespace_stopped.set(0)
            self.candidates.set(0)
            self.evictable.set(0)

    def show_closed(self, nodes: Sequence[ClosedNode], *, overdue: int) -> None:
        """Set the gauge of closed nodes. `overdue` counts those that should be open by now, whoever closed them."""
        emptying = sum(node.pods > 0 for node in nodes)
        for state, count in (("emptying", emptying), ("empty", len(nodes) - emptying), ("overdue", overdue)):
            self.closed.labels(state).set(count)

    def show_services(self, known: Tolerances, *, now: float) -> None:
        states = [*map(state_of, known.services.values())]
        for state in ServiceState:
            self.services.labels(state).set(states.count(state))
        self.suspects.set(sum(until > now for until in known.suspects.values()))

    def show_holds(self, counts: Mapping[HoldPhase, int]) -> None:
        for phase in HoldPhase:
            self.holds.labels(phase).set(counts.get(phase, 0))

    def hold_ended(self, hold: EvictionHold) -> None:
        """Count a hold that has ended, and its downtime if that is known."""
        self.ended_holds.labels(hold.drainer, hold.outcome).inc()
        if hold.gap is not None:
            self.drain_gaps.labels(hold.outcome).inc(hold.gap)

    def saw_signal(self, signal: str, states: Mapping[Freshness, int], age: float | None) -> None:
        """Set one signal's gauges: objects by state, and the largest sample age (None if unknown)."""
        for state in Freshness:
            self.signal_state.labels(signal, state.name.lower()).set(states.get(state, 0))
        self.signal_age.labels(signal).set(float("nan") if age is None else age)

    def text(self) -> bytes:
        return generate_latest(self.registry)
