"""Measures usage, latency, deletions and plans during a trace, using only the API server's writes."""

import math
from collections import Counter
from dataclasses import dataclass
from statistics import fmean

from simulator.kube.objects import Raw
from simulator.kube.store import StoreChange
from simulator.kube.writes import PODS, Writer
from simulator.scheduling.preemption import PREEMPTED
from simulator.traces.files import TraceWorkload, WorkloadTrace
from sources.kube.custom_resources import decode_plan


@dataclass(slots=True, kw_only=True)
class PodHistory:
    """A pod's creation, start and deletion times in seconds. `disruption` is its DisruptionTarget reason."""

    workload: TraceWorkload
    created: float
    started: float = math.inf
    deleted: float = math.inf
    node: str | None = None
    disruption: str | None = None

    @property
    def sampled(self) -> bool:
        """Whether a monitor that samples once per second would see the pod running."""
        return self.node is not None and math.ceil(self.started) < self.deleted


@dataclass(frozen=True, slots=True, kw_only=True)
class TraceMetrics:
    """The metrics of a run, as defined in docs/reference/formats.md#traces. A mean is None if there are no pods."""

    usage: float
    usage_bound: float
    pods: int
    never_ran: int
    latency: float | None
    wait_per_replica: float | None
    sampled_latency: float | None
    natural_ends: int
    preemptions: int
    evictions: int
    sampled_deletions: int
    placed_by_plans: int
    plans: int
    plans_completed: int
    plans_repaired: int
    solves: int


class TraceMonitor:
    """A read-only controller that records the history of each pod and the final state of each plan."""

    def __init__(self, trace: WorkloadTrace) -> None:
        self.trace = trace
        self.pods: dict[str, PodHistory] = {}
        self._plans: dict[str, Raw] = {}
        self._workloads = {workload.name: workload for workload in trace.workloads}

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Record a change."""
        raw = change.now
        now = writer.clock.monotonic()
        meta = raw["metadata"]
        if change.kind.plural == "placementplans":
            self._plans[meta["uid"]] = raw
        if change.kind is not PODS or meta["namespace"] != "default":
            return
        if change.type == "ADDED":
            self.pods[meta["uid"]] = PodHistory(workload=self._workloads[meta["labels"]["app"]], created=now)
        pod = self.pods[meta["uid"]]
        if pod.node is None and raw["status"]["phase"] == "Running":
            pod.started = now
            pod.node = raw["spec"]["nodeName"]
        if change.type == "DELETED":
            conditions = raw["status"].get("conditions", ())
            pod.deleted = now
            reasons = (condition["reason"] for condition in conditions if condition["type"] == "DisruptionTarget")
            pod.disruption = next(reasons, None)

    def metrics(self, *, solves: int = 0) -> TraceMetrics:
        """Return the metrics of the whole trace."""
        pods = [*self.pods.values()]
        end = self.trace.seconds
        waited = math.fsum(min(pod.started, pod.deleted, end) - pod.created for pod in pods)
        replicas = sum(workload.replicas for workload in self.trace.workloads if workload.arrival <= end)
        seen = [int(pod.started) - int(pod.created) for pod in pods if pod.sampled and pod.workload.arrival > 0]
        ends = Counter(pod.disruption for pod in pods if pod.node is not None and pod.deleted <= end)
        plans = [plan for plan in map(decode_plan, self._plans.values()) if plan.entries and not plan.observing]
        return TraceMetrics(
            usage=self._mean_share([(pod.started, pod.deleted, pod.workload) for pod in pods]),
            usage_bound=self._mean_share([(pod.created, pod.deleted, pod.workload) for pod in pods]),
            pods=len(pods),
            never_ran=sum(pod.node is None for pod in pods),
            latency=waited / len(pods) if pods else None,
            wait_per_replica=waited / replicas if replicas else None,
            sampled_latency=fmean(seen) if seen else None,
            natural_ends=ends[None],
            preemptions=ends[PREEMPTED],
            evictions=ends.total() - ends[None] - ends[PREEMPTED],
            sampled_deletions=sum(pod.sampled and pod.deleted <= end for pod in pods),
            placed_by_plans=sum(plan.progress.placed for plan in plans),
            plans=len(plans),
            plans_completed=sum(plan.phase == "Completed" for plan in plans),
            plans_repaired=sum(plan.revision > 1 for plan in plans),
            solves=solves,
        )

    def usage_if_started_within(self, seconds: float) -> float:
        """Return what the usage would be if every pod had started within `seconds`, regardless of free capacity."""
        pods = self.pods.values()
        return self._mean_share([(min(pod.started, pod.created + seconds), pod.deleted, pod.workload) for pod in pods])

    def _mean_share(self, spans: list[tuple[float, float, TraceWorkload]]) -> float:
        """Return the average share of the cluster's CPU or memory that pods request, capped at 1.

        At each moment the larger of the two shares counts. `spans` has the start, end and workload of each pod.
        """
        end = self.trace.seconds
        changes = sorted(
            (min(at, end), sign * workload.milli_cpu, sign * workload.memory_bytes)
            for since, until, workload in spans
            if since < until
            for at, sign in ((since, 1), (until, -1))
        )
        area = 0.0
        last = 0.0
        cpu = 0
        memory = 0
        for at, more_cpu, more_memory in changes:
            area += (at - last) * min(1.0, self.trace.share(cpu, memory))
            last = at
            cpu += more_cpu
            memory += more_memory
        return area / end
