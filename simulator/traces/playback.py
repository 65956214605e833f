"""Plays a trace on the simulated cluster, with or without Bayplan.

As under KWOK, a pod runs as soon as it is bound and is gone as soon as it is deleted.
"""

import gc
import math
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from typing import Final

from policies.values.pods import MOVE_FOR_LOAD
from simulator.cluster import SimulatedCluster, deployment, node
from simulator.kube.encoding import manifest
from simulator.kube.objects import Raw, merged
from simulator.loads import DemandModel, Machine, Profile
from simulator.services import SolvePace, policy_file
from simulator.traces.files import TraceWorkload, WorkloadTrace
from simulator.traces.monitor import TraceMetrics, TraceMonitor

TRACE_PACE: Final = SolvePace(seconds=0.5, effort=0.02, resident=False)
_USED: Final = 0.7  # the share of its CPU request that a pod uses; only a policy with signals sees it
_TIDY_EVERY: Final = 60.0


class TracePlayback:
    """One run of a trace; without a `policy` (YAML text), kube-scheduler works alone."""

    def __init__(
        self, trace: WorkloadTrace, policy: str | None = None, *, preemption: bool = True, pace: SolvePace = TRACE_PACE
    ) -> None:
        self.monitor = TraceMonitor(trace)
        machine = Machine(cores=trace.node_milli_cpu / 1000)
        profiles = {workload.name: Profile(cores=_USED * workload.milli_cpu / 1000) for workload in trace.workloads}
        loads = DemandModel(profiles=profiles)
        self.cluster = SimulatedCluster(
            machine=machine, loads=loads, start_after=0.0, preemption=preemption, solve_pace=pace
        )
        server = self.cluster.server
        clock = self.cluster.clock
        server.join(self.monitor)
        room = _amounts(trace.node_milli_cpu, trace.node_memory_bytes)
        status = {"status": {"allocatable": room, "capacity": room}}
        server.put(*(merged(node(f"node-{at}"), status) for at in range(trace.nodes)))
        priorities = sorted({workload.priority for workload in trace.workloads})
        server.put(*(manifest("priorityclasses", name=f"p{value}") | {"value": value} for value in priorities))
        for workload in trace.workloads:
            clock.call_after(workload.arrival, partial(self._arrive, workload))
            clock.call_after(workload.departure, partial(server.remove, "replicasets", workload.name))
        if policy is not None:
            self.cluster.install(policy)
        if policy is None or not policy_file(policy).current.policy.signals.resources:
            self.cluster.scraper.interval = math.inf  # nothing reads the samples

    def run(self) -> TraceMetrics:
        """Play the whole trace and stop the services."""
        with _rare_collections(), closing(self.cluster) as cluster:
            while (left := self.monitor.trace.seconds - cluster.clock.monotonic()) > 0:
                version = cluster.server.version
                cluster.run(min(left, _TIDY_EVERY))
                # Hours of history would take hundreds of megabytes.
                cluster.server.calls.clear()
                with cluster.server.writing() as writer:
                    writer.store.compact(version)
            return self.monitor.metrics(solves=self._solves())

    def _arrive(self, workload: TraceWorkload) -> None:
        spec = {"priorityClassName": f"p{workload.priority}", "terminationGracePeriodSeconds": 0}
        raw = deployment(
            workload.name,
            namespace="default",
            replicas=workload.replicas,
            cores=0,
            annotations={MOVE_FOR_LOAD: "true"},  # a bare ReplicaSet cannot surge, so `onlySafeMoves` would pin it
            spec=spec,
        )
        container = raw["spec"]["template"]["spec"]["containers"][0]
        container["resources"]["requests"] = _amounts(workload.milli_cpu, workload.memory_bytes)
        self.cluster.server.put(raw | {"kind": "ReplicaSet"})

    def _solves(self) -> int:
        if self.cluster.descheduler is None:
            return 0
        (family,) = self.cluster.descheduler.plans.deps.metrics.solves.collect()
        return int(sum(sample.value for sample in family.samples if sample.name.endswith("_total")))


@contextmanager
def _rare_collections() -> Iterator[None]:
    """Make Python's garbage collector run less often, because each list call allocates thousands of acyclic objects."""
    thresholds = gc.get_threshold()
    gc.set_threshold(100_000)
    try:
        yield
    finally:
        gc.set_threshold(*thresholds)


def _amounts(milli_cpu: int, memory_bytes: int) -> Raw:
    return {"cpu": f"{milli_cpu}m", "memory": str(memory_bytes)}
