"""Gauges of the extender's state, computed at scrape time. The number of series is bounded for any cluster size."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import Final

import numpy as np
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily
from prometheus_client.metrics_core import Metric
from prometheus_client.registry import Collector

from extender.replica_state import ReplicaState
from policies.values.signals import Freshness
from policies.values.status import STALE, CauseKind, State
from sources.policy_file import PolicyFile
from sources.prometheus.open_moves_metric import oldest_open_move
from sources.prometheus.totals_metric import TotalsCollector
from sources.prometheus.usage_metric import UsageCollector
from sources.runtime import Clock

MOST_NODES: Final = 100  # arbitrary: every node of most clusters, and the least buoyant of larger ones


class Gauges(Collector):
    """A Prometheus collector over the replica's state."""

    def __init__(
        self,
        memory: ReplicaState,
        policy_file: PolicyFile,
        *,
        clock: Clock,
        standby: Callable[[], bool] = lambda: False,
    ) -> None:
        self._standby = standby
        self._memory = memory
        self._policy_file = policy_file
        self._clock = clock
        self._totals = TotalsCollector()

    def collect(self) -> Iterator[Metric]:
        for group in self.groups():
            yield from group()

    def groups(self) -> list[Callable[[], Iterable[Metric]]]:
        """Return the functions that compute the metrics. If one fails, the others still work."""
        of_scores = (self._signals, self._nodes, self._standings, self._objectives)
        return [
            self._standby_state,
            *(partial(self._unless_on_standby, group) for group in of_scores),
            self._pods,
            UsageCollector("extender").collect,
            self._plans,
            self._room,
            self._pinned_nodes,
            self._records_and_totals,
            self._daily_totals,
            self._descheduler,
            self._policy,
        ]

    def _standby_state(self) -> Iterator[Metric]:
        yield GaugeMetricFamily(
            "bayplan_extender_standby",
            "1 while no scheduler needs this replica's scores. It then exports no metrics of nodes or objectives.",
            value=self._standby(),
        )

    def _unless_on_standby(self, group: Callable[[], Iterable[Metric]]) -> Iterable[Metric]:
        """Leave out a group on standby, because its stale values would raise alerts."""
        return () if self._standby() else group()

    def _daily_totals(self) -> Iterator[Metric]:
        self._totals.show(self._memory.reports.status.daily, now=self._clock.now())
        yield from self._totals.collect()

    def _descheduler(self) -> Iterator[Metric]:
        states = GaugeMetricFamily(
            "bayplan_descheduler_state",
            "State reported by the descheduler: 1 for the current state, 0 for the others.",
            labels=["state"],
        )
        current = self._memory.reports.status.state_at(self._clock.now())
        if current is not None:
            for state in (*State, STALE):
                states.add_metric([str(state)], float(state == current))
        yield states
        yield GaugeMetricFamily(
            "bayplan_descheduler_namespace_stopped",
            "1 while the descheduler reports a namespace whose pods do not start.",
            value=self._memory.reports.status.cause_kind == CauseKind.NAMESPACE_STOPPED,
        )

    def _policy(self) -> Iterator[Metric]:
        changes = CounterMetricFamily(
            "bayplan_extender_policies", "Changes of the policy: taken or rejected.", labels=["result"]
        )
        changes.add_metric(["taken"], self._policy_file.reloaded)
        changes.add_metric(["rejected"], self._policy_file.rejected)
        yield changes
        policy = GaugeMetricFamily("bayplan_extender_policy", "1 for the active policy.", labels=["hash"])
        policy.add_metric([self._memory.compiled_policies.current.digest], 1)
        yield policy

    def _counted_nodes(self) -> set[str]:
        return self._memory.cache.nodes.copy().keys() - self._memory.scores.ratings.left_out.keys()

    def _signals(self) -> Iterator[Metric]:
        states = GaugeMetricFamily(
            "bayplan_extender_signal_nodes",
            "Nodes by the state of a resource's metric: fresh, stale, missing or nan.",
            labels=["resource", "state"],
        )
        ages = GaugeMetricFamily(
            "bayplan_extender_signal_age_seconds",
            "Age of the oldest sample that is not yet stale.",
            labels=["resource"],
        )
        history = self._memory.scores.current_history(now=self._clock.now())
        counted = self._counted_nodes()
        for name in self._memory.compiled_policies.current.policy.signals.resources:
            readings = history.resources.get(name)
            known = counted - readings.unsupported if readings and readings.unsupported else counted
            counts: Counter[int] = Counter()
            if readings is not None:
                rows = [row for node, row in readings.node.row.items() if node in known]
                counts.update(readings.node.states[rows, -1].tolist())
                fresh = readings.node.ages[rows][readings.node.states[rows] == Freshness.FRESH]
                if np.isfinite(fresh).any():
                    ages.add_metric([name], float(np.nanmax(fresh)))
            counts[Freshness.MISSING] += max(0, len(known) - sum(counts.values()))
            for state in Freshness:
                states.add_metric([name, state.name.lower()], counts[state])
        yield states
        yield ages

    def _nodes(self) -> Iterator[Metric]:
        memory = self._memory
        ratings = self._memory.scores.ratings
        nodes = GaugeMetricFamily(
            "bayplan_extender_nodes",
            "Nodes by how completely they are measured: full, partial or unknown.",
            labels=["confidence"],
        )
        nodes.add_metric(["full"], len(ratings.scores))
        nodes.add_metric(["partial"], len(ratings.capped))
        nodes.add_metric(["unknown"], max(0, len(self._counted_nodes()) - len(ratings.scores) - len(ratings.capped)))
        yield nodes
        yield GaugeMetricFamily(
            "bayplan_extender_left_out_nodes", "Nodes left out of scoring.", value=len(ratings.left_out)
        )
        yield GaugeMetricFamily(
            "bayplan_extender_refusable_nodes", "Nodes that the filter treats as overloaded.", value=len(ratings.below)
        )
        assumed = GaugeMetricFamily(
            "bayplan_extender_assumed_load",
            "The highest load that is expected, but not yet measured, from any node's new pods.",
            labels=["resource"],
        )
        for resource, most in memory.scores.largest_loads().items():
            assumed.add_metric([resource], most)
        yield assumed

    def _pods(self) -> Iterator[Metric]:
        memory = self._memory
        yield GaugeMetricFamily("bayplan_extender_pods", "Bound pods in the cache.", value=len(memory.cache))
        yield GaugeMetricFamily(
            "bayplan_extender_sleeping_pods",
            "Pending pods for which Bayplan filtered out every node.",
            value=len(memory.waiting_pods.sleepers()),
        )

    def _standings(self) -> Iterator[Metric]:
        """Yield per-node metrics for the nodes with the lowest buoyancy.

        Exporting all nodes would take seven series for each of up to 5,000 nodes.
        """
        standings = self._memory.scores.least_buoyant(MOST_NODES)
        buoyancy = GaugeMetricFamily(
            "bayplan_extender_node_buoyancy",
            "A node's spare capacity as the verbs filter and prioritize use it. It is negative above 100% load.",
            labels=["node", "verb"],
        )
        headroom = GaugeMetricFamily("bayplan_extender_node_headroom", "1 minus a node's load.", labels=["node"])
        score = GaugeMetricFamily("bayplan_extender_node_score", "Prioritize score of a node.", labels=["node"])
        contention = GaugeMetricFamily(
            "bayplan_extender_node_contention",
            "The load of a node's resource, including that expected from new pods. 1 is saturated.",
            labels=["node", "resource"],
        )
        ratings = self._memory.scores.ratings
        for standing in standings:
            _add(buoyancy, [standing.node, "filter"], standing.filter_buoyancy)
            _add(buoyancy, [standing.node, "prioritize"], standing.score_buoyancy)
            _add(headroom, [standing.node], standing.headroom)
            _add(score, [standing.node], ratings.scores.get(standing.node))
            for resource, value in standing.scores.items():
                _add(contention, [standing.node, resource], value)
        yield from (buoyancy, headroom, score, contention)

    def _objectives(self) -> Iterator[Metric]:
        slack = GaugeMetricFamily(
            "bayplan_extender_slo_slack",
            "The margin by which an SLO's worst pod meets it. It is negative if the pod misses it.",
            labels=["slo"],
        )
        compliance = GaugeMetricFamily(
            "bayplan_extender_slo_compliance",
            "Fraction of the pods covered by an SLO whose average value meets the objective.",
            labels=["slo"],
        )
        for name, objective in self._memory.scores.readings.slacks.objectives.items():
            slack.add_metric([name], objective.slack)
            compliance.add_metric([name], objective.compliance)
        yield from (slack, compliance)

    def _plans(self) -> Iterator[Metric]:
        figures = self._memory.plans.figures()
        labels = ["plan", "revision", "phase"]
        obeyed = GaugeMetricFamily("bayplan_extender_plan", "1 for the active plan.", labels=labels)
        if figures.plan is not None:
            obeyed.add_metric([figures.plan.name, str(figures.plan.revision), figures.plan.phase.value], 1)
        yield obeyed
        for name, text, value in (
            ("promised_nodes", "Nodes with capacity reserved by the active plan.", figures.nodes),
            ("awaited_pods", "Pods that the active plan still has to place.", figures.awaited),
            ("claims", "Pods approved under the plan and not yet seen bound.", figures.claims),
            (
                "waiting_pods",
                "Pods for which the active plan ruled out every node in their last scheduling attempt.",
                figures.waiting,
            ),
            ("held_pods", "Pods that the active plan deliberately keeps Pending.", figures.held),
        ):
            yield GaugeMetricFamily(f"bayplan_extender_{name}", text, value=value)
        yield CounterMetricFamily(
            "bayplan_extender_dropped_plans",
            "Plans dropped because the PlanSlot was not renewed.",
            value=figures.dropped,
        )
        yield CounterMetricFamily(
            "bayplan_extender_left_out",
            "Filter calls in which kube-scheduler's node sample omitted the pod's planned node.",
            value=figures.omissions,
        )

    def _room(self) -> Iterator[Metric]:
        room = self._memory.room.kept
        places = GaugeMetricFamily(
            "bayplan_extender_room_places",
            "Pods to keep room for, by plan.keepRoom entry: configured (state=wanted) and reserved (state=kept).",
            labels=["entry", "requests", "state"],
        )
        for index, (entry, count) in enumerate(zip(room.entries, room.counts, strict=True)):
            places.add_metric([str(index), entry.size, "wanted"], entry.count)
            places.add_metric([str(index), entry.size, "kept"], count)
        yield places

    def _pinned_nodes(self) -> Iterator[Metric]:
        index = self._memory.pins.index
        text = "Nodes that cannot be emptied anyway, and are preferred for pods that can never move."
        count = None if index is None else len(index.weights)
        yield GaugeMetricFamily("bayplan_extender_pinned_nodes", text, value=count)

    def _records_and_totals(self) -> Iterator[Metric]:
        """Export the eviction records and the descheduler's totals.

        The extender exports them because a descheduler run may end before Prometheus can scrape it.
        """
        records = Counter((r.rule, r.state.value, r.verification.landing.value) for r in self._memory.records.all())
        evictions = GaugeMetricFamily(
            "bayplan_eviction_records",
            "EvictionRecords by rule, state and outcome (landing).",
            labels=["rule", "state", "landing"],
        )
        for labels, count in sorted(records.items()):
            evictions.add_metric(labels, count)
        yield evictions
        yield oldest_open_move(self._memory.records.all())
        totals = CounterMetricFamily(
            "bayplan_descheduler",
            "The descheduler's counters, which also cover CronJob runs. For example, what=refusals and of=pdb "
            "counts the moves that PDBs blocked.",
            labels=["what", "of", "result"],
        )
        for name, count in sorted(self._memory.reports.status.totals.items()):
            what, of, result = (*name.split("/"), "", "")[:3]
            totals.add_metric([what, of, result], count)
        yield totals


def _add(family: GaugeMetricFamily, labels: list[str], value: float | None) -> None:
    """Add a sample to a gauge unless its value is unknown, which must not be exported as zero."""
    if value is not None:
        family.add_metric(labels, value)
