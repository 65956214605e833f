"""Does to a cluster what its users and their HorizontalPodAutoscaler do in a scene."""

from functools import partial
from typing import Final

from evaluation.replica_autoscaler import ReplicaAutoscaler
from evaluation.spread import manifests
from evaluation.spread.demand import DailyDemand
from evaluation.spread.drawing import TRAFFIC_FACTOR
from evaluation.spread.scenes import Event, EventKind, Scene, Workload, node_name
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer

_HPA_SECONDS: Final = 15  # --horizontal-pod-autoscaler-sync-period
# Cluster Autoscaler numbers its nodes upwards from the cluster's size, and never gets this far. As a multiple of six,
# it changes neither a node's zone nor its capacity type.
_JOINING_OFFSET: Final = 600


class Users:
    """Plays a scene's events on the cluster's clock, counting from `start`."""

    def __init__(self, server: ApiServer, scene: Scene, demand: DailyDemand) -> None:
        self._server = server
        self._scene = scene
        self._demand = demand
        self._traffic = 1.0

    def start(self) -> None:
        """Schedule the events, and start the HPAs."""
        for event in self._scene.events:
            self._server.clock.call_after(event.second, partial(self._play, event))
        for workload in self._scene.workloads:
            if workload.has_hpa:
                target = workload.usage * self._demand.share_of_peak(self._server.clock.now())
                hpa = ReplicaAutoscaler(target=target, min_replicas=workload.replicas, max_replicas=100)
                self._autoscale(workload, hpa, replicas=workload.replicas)

    def _play(self, event: Event) -> None:
        match event.kind:
            case EventKind.ROLL_OUT:
                self._patch(event.workload, {"template": {"metadata": {"annotations": {"release": "2"}}}})
            case EventKind.CREATE:
                self._server.put(manifests.deployment(self._demand.workloads[event.workload]))
            case EventKind.SCALE_UP:
                self._patch(event.workload, {"replicas": event.replicas})
            case EventKind.TRAFFIC_RISES:
                self._traffic = TRAFFIC_FACTOR
            case EventKind.TRAFFIC_FALLS:
                self._traffic = 1.0
            case EventKind.NODE_JOINS:
                name = node_name(_JOINING_OFFSET + self._scene.nodes + 1)
                self._server.put(manifests.node(self._scene, name))

    def _autoscale(self, workload: Workload, hpa: ReplicaAutoscaler, *, replicas: int) -> None:
        """Share the traffic among the replicas, then let the HPA react. Each pod is busier until the next round."""
        clock = self._server.clock
        cores_at_peak = workload.usage * workload.replicas * self._traffic
        self._demand.peak_usage[workload.name] = cores_at_peak / replicas

        cores = cores_at_peak * self._demand.share_of_peak(clock.now())
        wanted = hpa.decide(replicas=replicas, cores=cores, now=clock.now())
        if wanted != replicas:
            self._patch(workload.name, {"replicas": wanted})
        clock.call_after(_HPA_SECONDS, partial(self._autoscale, workload, hpa, replicas=wanted))

    def _patch(self, workload: str, spec: Raw) -> None:
        with self._server.writing() as writer:
            writer.patch(DEPLOYMENTS, (manifests.NAMESPACE, workload), {"spec": spec})
