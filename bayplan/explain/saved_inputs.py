"""The inputs of an explanation, read from a saved snapshot. Those that it lacks are recorded as missing."""

import threading
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, Final

import click
import numpy as np

from bayplan.cluster.held_evictions import HELD_EVICTIONS
from bayplan.cluster.live_sources import Json
from bayplan.cluster.policy_choice import as_if_installed, given_policy
from bayplan.exits import NotInstalled
from bayplan.explain.live_drains import ROOM
from bayplan.explain.live_inputs import eviction_context
from policies.drains.preview import DrainPreviewer, Outcome, PodPreview
from policies.eviction.context import EvictionContext
from policies.explain.evaluation import EvictionCase
from policies.feasibility.node_filters import ignored_resources
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import run_predicates
from policies.feasibility.replacement import Replacements
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET
from policies.placement.explanation import ask_filter, describe_nodes, describe_placement, view_of_snapshot
from policies.placement.saved_ranking import rank_snapshot
from policies.scope import next_scheduler
from policies.values.cluster import NODES, Cluster
from policies.values.controls import Controls
from policies.values.drains import EvictionHold
from policies.values.formatting import format_count
from policies.values.index import ClusterIndex
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.recent_cpu import assume_steady
from policies.values.resources import CPU
from policies.values.signals import Traces
from policies.values.tolerances import NO_TOLERANCES
from sources.kube.decode.fields import describe_fault
from sources.runtime import SystemClock
from sources.snapshots.snapshot import Snapshot

_NOT_JUDGED: Final = "not judged, because the files lack some of the cluster's pods"
# The rules whose findings rest on pods' being absent from somewhere.
_NEED_ALL_PODS: Final = frozenset(
    {
        "duplicates",
        "evenOut",
        "lowNodeUtilization",
        "podAffinity",
        "preferNoSchedule",
        "preferredNodeAffinity",
        "softTopologySpread",
        "topologySpread",
    }
)


class SavedInputs:
    """The same inputs as `LiveInputs`, read from a snapshot. It has no history, and may be partial."""

    def __init__(
        self, snapshot: Snapshot, *, namespace: str, policy: Path | None, pod_metrics: Sequence[Mapping[str, Any]] = ()
    ) -> None:
        self.namespace = namespace
        self.records = snapshot.records
        self.chosen = as_if_installed(given_policy(policy))
        self.loaded = self.chosen.loaded
        self.missing = {**snapshot.cluster.unreadable, **snapshot.lacks}
        self.traces: Mapping[str, Traces | None] = {}
        self.report: Json = {}
        self.controls = Controls()
        self.snapshot = snapshot
        self.tolerances = snapshot.tolerances if self.loaded.policy.learns_tolerances else NO_TOLERANCES
        self._context = eviction_context(
            snapshot.cluster,
            self._policy_to_judge_by(),
            self.records,
            namespace,
            measured=snapshot.standings,
            tolerances=self.tolerances,
        ).with_recent_cpu(assume_steady(snapshot.use or self._read_cpu_use(pod_metrics)))
        if policy is None:
            self.missing["policy"] = f"a snapshot has no policy, so {DEFAULT_PRESET} is used; pass yours with --policy"

    def _read_cpu_use(self, pod_metrics: Sequence[Mapping[str, Any]]) -> dict[str, dict[str, float]]:
        """Read the pods' usage from saved PodMetrics, so that a worker counts as idle just as in `assess`."""
        if not pod_metrics:
            return {}
        from sources.signals.past_use import PresentUse  # noqa: PLC0415  # not needed for a live cluster

        cluster = self.snapshot.cluster
        try:
            saved = PresentUse.from_metrics(cluster, nodes=(), pods=pod_metrics)
        except (KeyError, TypeError, ValueError, AttributeError, OverflowError) as error:
            self.missing["whether workers are idle"] = f"the saved metrics are malformed: {describe_fault(error)}"
            return {}
        cores = {use.pod: float(use.values[0]) for use in saved.of_pods(CPU, np.array([cluster.now]))}
        return {CPU: {pod.uid: cores[str(pod)] for pod in cluster.pods.values() if cores.get(str(pod), -1) >= 0}}

    def _policy_to_judge_by(self) -> Policy:
        """Return the policy without the rules that a partial snapshot would mislead, and note what is not judged."""
        policy = self.loaded.policy
        if not self.snapshot.partial:
            return policy
        rules = {name: rule for name, rule in policy.rules.items() if rule.type not in _NEED_ALL_PODS}
        withheld = ", ".join(("destinations", *(name for name in policy.rules if name not in rules)))
        self.missing = {"other pods": self.snapshot.partial, withheld: _NOT_JUDGED, **self.missing}
        return policy.model_copy(update={"rules": rules})

    def _short_of_siblings(self) -> frozenset[str]:
        """Return the UIDs of the pods whose workloads want more replicas than were saved."""
        cluster = self.snapshot.cluster
        found = Counter(cluster.workload_of.values())
        short = {ref for ref, workload in cluster.workloads.items() if found[ref] < (workload.wanted or 0)}
        return frozenset(uid for uid, ref in cluster.workload_of.items() if ref in short)

    def find(self, _kind: str, _namespace: str, _name: str) -> Cluster:
        return self.snapshot.cluster

    def placement(self, pod: Pod | None) -> Json | None:
        """Run the extender's filter and scoring on the saved node scores. Return None if the policy needs neither."""
        if not self.loaded.policy.needs_steering:
            return None
        if self.loaded.policy.steers_by_webhook:
            pod = None
        else:
            self.missing["extender state"] = "a snapshot has no active plan and no reservations"
        standings = self.snapshot.standings
        nodes = self.snapshot.cluster.nodes
        if not standings:
            self.missing["node scores"] = (
                "none were saved, so destinations are not evaluated; save the snapshot with --policy"
            )
        if pod is not None:
            pod = replace(pod, scheduler_name=next_scheduler(pod, self.snapshot.cluster))
        view = view_of_snapshot(pod, self._context, standings)
        ranking = rank_snapshot(self._context, standings, use=self.snapshot.use, deviations=self.snapshot.deviations)
        view = replace(view, ratings=replace(view.ratings, ranking=ranking))
        if pod is None:
            return {"nodes": describe_nodes(nodes, view.ratings, standings.get)}
        return describe_placement(ask_filter(pod, nodes, view, standings.get), nodes, standings.get)

    def case(self, _pods: Sequence[Pod], _nodes: Sequence[str], _placement: Json | None) -> EvictionCase:
        """Return the whole snapshot as an `EvictionCase`."""
        if self.snapshot.partial:
            return EvictionCase(context=self._context, siblings_unknown=self._short_of_siblings())
        if not self.loaded.policy.needs_steering:
            self.missing["history"] = "a snapshot has no events or descheduler report"
            return EvictionCase(context=self._context, standings={})
        self.missing["rules and history"] = "a snapshot has no signal history, events or descheduler report"
        return EvictionCase(context=self._context, standings=self.snapshot.standings or None, use=self.snapshot.use)

    def pod_use(self, _case: EvictionCase, _pods: Sequence[Pod], resource: str) -> Mapping[str, float]:
        """Return the saved usage of a resource by pod UID."""
        return self.snapshot.use.get(resource, {})

    def read_whole(self, context: EvictionContext, _purpose: str) -> EvictionContext | None:
        """Return the context, unless the files lack nodes or pods."""
        return None if NODES in self.missing or self.snapshot.partial else context

    def preview_drain(self, case: EvictionCase, pods: Sequence[Pod]) -> list[PodPreview]:
        occupancy = case.context.new_occupancy() if self.read_whole(case.context, ROOM) else None
        if occupancy is None:
            self.missing[ROOM] = "not checked, because the files lack nodes or pods"
        if self.snapshot.partial and (short := self._short_of_siblings().intersection(pod.uid for pod in pods)):
            self.missing["the drain of pods whose replicas are missing"] = _NOT_JUDGED
            pods = [pod for pod in pods if pod.uid not in short]
        found = [*map(DrainPreviewer(case.context, occupancy=occupancy).preview, pods)]
        if any(preview.held.outcome is Outcome.SURGES for preview in found):
            self.missing["drain"] = "not checked in a snapshot: Services, NetworkPolicies and quotas"
        return found

    def why_nothing_holds(self) -> str | None:
        """Return None: a snapshot is judged by the policy alone."""
        return None

    def holds(self, _only: Callable[[EvictionHold], bool]) -> Json | None:
        """Return None: a snapshot has no held evictions."""
        if self.loaded.policy.drains.enabled:
            self.missing[HELD_EVICTIONS] = "they are not saved in a snapshot"
        return None

    def events(self, _pod: Pod) -> list[Json]:
        """Return nothing: a snapshot has no events."""
        return []

    def scheduling(self, pod: Pod) -> str:
        """Run kube-scheduler's filters for a pending pod, or repeat its own answer if the nodes' room is not known."""
        if self.snapshot.partial:
            return pod.unscheduled or _NOT_JUDGED
        cluster = self.snapshot.cluster
        view = ClusterIndex(cluster, ())  # kube-scheduler leaves no node out
        occupancy = Occupancy(view, ignored=ignored_resources(cluster, self.loaded.policy.scheduler))
        pod = Replacements(cluster, self.loaded.policy.scheduler).of(pod)
        left = run_predicates(pod, occupancy, among=occupancy.rows.named(cluster.nodes))
        reasons = "".join(f"; {count} {why}" for why, count in left.reasons.most_common())
        return f"{left.open.sum()}/{len(cluster.nodes)} nodes are available{reasons}"

    def planning(self, pod: Pod) -> list[str]:
        """Compute a plan for the snapshot, and say where it would place a pending pod or why it would not."""
        if self.snapshot.partial:
            return [_NOT_JUDGED]
        from bayplan.solver import require_solver  # noqa: PLC0415  # slow to import, and needed only here
        from descheduler.plans.dry_run import DryRunner  # noqa: PLC0415

        policy = self.loaded.policy
        stop = threading.Event()
        try:
            solver = require_solver(policy)
        except NotInstalled as error:
            self.missing["plan"] = error.message
            return []
        runner = DryRunner(
            snapshot=self.snapshot, policy=policy, own_namespace=self.namespace, solver=solver, clock=SystemClock()
        )
        computed = runner.attempt(stop)
        entries = () if computed.plan is None else computed.plan.entries
        if target := next((entry.target for entry in entries if entry.uid == pod.uid and not entry.disrupts), None):
            does = "place it" if pod.node is None else "let it grow"
            moves = format_count(sum(entry.disrupts for entry in entries), "disruption")
            found = f"a plan with {moves} would {does} on {target}"
            return [", but ".join(filter(None, (found, runner.why_observed(computed))))]
        why = runner.explain(computed, stop) or computed.refusal or computed.why_none
        does = "places it" if pod.node is None else "lets it grow"
        return [f"no plan {does}: {why or 'the best plan found places other pods'}"]

    def active_plan(self) -> Plan | None:
        """Return None: a snapshot has no plans."""
        return None

    def plan(self, _name: str) -> Plan | None:
        """Raise an error, because a snapshot has no plans."""
        raise click.UsageError("a snapshot has no plans; `bayplan plan solve SNAPSHOT` computes one")
