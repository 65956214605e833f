"""Plays workloads on a simulated cluster with autoscalers, and optionally with the shipped services."""

import math
from collections import Counter
from collections.abc import Sequence
from contextlib import closing
from dataclasses import replace
from functools import partial
from typing import Final

from evaluation.autoscaled.meter import ServiceMeter
from evaluation.autoscaled.workloads import LIMIT, TARGET, RecordedWorkload
from evaluation.experiments import Figures
from evaluation.recorded.clusters import CORES, NAMESPACES
from evaluation.recorded.services import START_UP, Pace, RecordedDemand
from evaluation.recorded.traces import STEP
from evaluation.replica_autoscaler import ReplicaAutoscaler
from policies.model.loading import dump
from policies.model.policy import Policy
from policies.values.gains import HOT
from policies.values.pods import SAFE_TO_EVICT
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup, ScalingLog
from simulator.cluster import SimulatedCluster, budget, daemon_set, deployment, node, service
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.kube.objects import Raw
from simulator.loads import Profile
from simulator.samples import RunningPods

_SCRAPE_INTERVAL: Final = 30.0  # as in kube-prometheus-stack
_AGENT: Final = "agent"
_AGENT_REQUEST, _AGENT_USE = 0.4, 0.2  # cores of the DaemonSet's pods
_HOUR: Final = 3600.0
_SYNC_PERIOD: Final = 15  # of the HorizontalPodAutoscalers
_SAMPLE_EVERY, _SAMPLE_AT = 60, 25
_SCRAPED_SLOTS: Final = 4


class AutoscaledCluster:
    """A cluster of one node group. It starts with the fewest nodes that the requests could fit on."""

    def __init__(self, workloads: Sequence[RecordedWorkload], *, seed: int, packs: bool = False) -> None:
        self.slot = 0
        self.samples: Counter[str] = Counter()
        self._workloads, self._loads, self._running = workloads, RecordedDemand(), RunningPods()
        self._loads.profiles = self._profiles = {_AGENT: Profile(cores=_AGENT_USE, cache=0, bandwidth=0)}
        self._replicas = {one.name: one.replicas for one in workloads}
        self._scalers = {
            one.name: ReplicaAutoscaler(target=TARGET * one.request, min_replicas=2, max_replicas=one.max_replicas)
            for one in workloads
            if one.max_replicas is not None
        }
        self._namespaces = {one.name: f"team-{at % NAMESPACES}" for at, one in enumerate(workloads)}
        self._pace = Pace()
        self.cluster = SimulatedCluster(seed=seed, loads=self._loads, packs=packs)
        server, template = self.cluster.server, partial(node, cores=CORES)
        server.put(*(template(f"node-{at + 1}") for at in range(self._count_fewest_nodes())))
        server.put(daemon_set(_AGENT, namespace="kube-system", cores=_AGENT_REQUEST))
        self.autoscaler = ClusterAutoscaler(server, NodeGroup(template=template))
        self.meter = ServiceMeter(self.autoscaler.log)
        server.join(self.meter)
        server.join(self._pace)
        server.put(*(raw for one in workloads for raw in _manifests(one, self._namespaces[one.name])))

    def play(self, slots: int, *, scrape_interval: float = STEP, sampled: bool = True) -> None:
        """Play the next slots of the trace. The scrape interval changes with the scrape at the first slot's end."""
        cluster, clock = self.cluster, self.cluster.clock
        clock.call_after(STEP - 1, lambda: setattr(cluster.scraper, "interval", scrape_interval))
        for _ in range(slots):
            self._begin_slot()
            for second in range(round(STEP)):
                if second % _SYNC_PERIOD == 0:
                    self._scale_replicas()
                if self._pace.is_due(second, clock.monotonic()):
                    cluster.step()
                if sampled and second % _SAMPLE_EVERY == _SAMPLE_AT:
                    self._sample()
                clock.advance(1)
            cluster.server.calls.clear()  # a day of calls would take hundreds of megabytes
            self.slot += 1

    def _begin_slot(self) -> None:
        for workload in self._workloads:
            if self.slot in workload.rollouts:
                self._patch(workload, {"template": {"metadata": {"annotations": {"version": str(self.slot)}}}})
            self._share_demand(workload)

    def _share_demand(self, workload: RecordedWorkload) -> float:
        """Divide a workload's demand among its Ready pods, and return what they use together.

        Pods that start or end use as much as the others.
        """
        serving = max(1, min(len(self.meter.ready[workload.name]), self._replicas[workload.name]))
        cores = min(float(workload.demand[self.slot]) / serving, LIMIT * workload.request)
        if workload.name not in self._profiles or self._profiles[workload.name].cores != cores:
            self._profiles[workload.name] = Profile(cores=cores, cache=0, bandwidth=0)
        return cores * serving

    def _scale_replicas(self) -> None:
        now = self.cluster.clock.monotonic()
        for workload in self._workloads:
            if (scaler := self._scalers.get(workload.name)) is not None:
                replicas = self._replicas[workload.name]
                wanted = scaler.decide(replicas=replicas, cores=self._share_demand(workload), now=now)
                if wanted != replicas:
                    self._replicas[workload.name] = wanted
                    self._patch(workload, {"replicas": wanted})

    def _patch(self, workload: RecordedWorkload, spec: Raw) -> None:
        with self.cluster.server.writing() as writer:
            writer.patch(DEPLOYMENTS, (self._namespaces[workload.name], workload.name), {"spec": spec})

    def _sample(self) -> None:
        """Sample the true demand, and the fewest nodes that the requests would fit on."""
        pods = [pod for pod in self._running.of(self.cluster.server.peek("pods")) if pod.app]
        cores: dict[str, float] = {}
        for pod in pods:
            cores[pod.node] = cores.get(pod.node, 0.0) + self._profiles[pod.app].cores
        hot = sum(cores[pod.node] > HOT * CORES for pod in pods)
        self.samples.update(pods=len(pods), hot_pods=hot, fewest_nodes=self._count_fewest_nodes())

    def _count_fewest_nodes(self) -> int:
        requested = sum(one.request * self._replicas[one.name] for one in self._workloads)
        return math.ceil(requested / (CORES - _AGENT_REQUEST))


def play(  # noqa: PLR0913  # the settings of a run
    workloads: Sequence[RecordedWorkload],
    policy: Policy | None,
    *,
    past: int,
    slots: int,
    seed: int,
    packs: bool = False,
    drains: bool = True,
) -> Figures:
    """Play `past` slots with the autoscalers alone, then install `policy`, if any, and measure `slots` more.

    Without `drains`, the autoscaler then removes only nodes that run nothing but the DaemonSet.
    """
    played = AutoscaledCluster(workloads, seed=seed, packs=packs)
    with closing(played.cluster) as cluster:
        # Of the distant past, Bayplan reads one scrape per slot.
        interval = STEP if policy is None else _SCRAPE_INTERVAL
        played.play(past - _SCRAPED_SLOTS, sampled=False)
        played.play(_SCRAPED_SLOTS, scrape_interval=interval, sampled=False)
        start, log = cluster.clock.monotonic(), played.autoscaler.log
        before = played.meter.totals(start)
        if not drains:
            played.autoscaler.group = replace(played.autoscaler.group, threshold=_AGENT_REQUEST / CORES)
        if policy is not None:
            cluster.install(dump(policy))
        played.play(slots, scrape_interval=interval)
        totals = played.meter.totals(cluster.clock.monotonic())
    totals.subtract(before)
    since = ScalingLog(
        ordered=[at for at in log.ordered if at > start], deleted=[at for at in log.deleted if at > start]
    )
    return {
        "node_hours": totals.pop("node_seconds") / _HOUR,
        "fewest_node_hours": played.samples["fewest_nodes"] * _SAMPLE_EVERY / _HOUR,
        "nodes_removed": len(since.deleted),
        "bought_again": count_bought_again(since, within=_HOUR),
        "hot_pod_time": 100 * played.samples["hot_pods"] / played.samples["pods"],
        **totals,
    }


def _manifests(workload: RecordedWorkload, namespace: str) -> list[Raw]:
    raw = deployment(
        workload.name,
        namespace=namespace,
        replicas=workload.replicas,
        cores=workload.request,
        annotations={SAFE_TO_EVICT: "false"} if workload.protected else {},
    )
    probe = {"tcpSocket": {"port": 8080}, "initialDelaySeconds": START_UP}
    raw["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = probe
    objects = [service(workload.name, namespace=namespace), raw]
    return [*objects, budget(workload.name, namespace=namespace)] if workload.has_budget else objects


def count_bought_again(log: ScalingLog, *, within: float) -> int:
    """Count the deletions that were followed by an order within so many seconds. Each order counts once."""
    orders = iter(log.ordered)
    count = 0
    order = next(orders, math.inf)
    for deleted in log.deleted:
        while order < deleted:
            order = next(orders, math.inf)
        if order <= deleted + within:
            count += 1
            order = next(orders, math.inf)
    return count
