"""The demo's workloads and their load surges, and the thread that exports the simulator's load model as metrics.

Surges are sized from the actual placement so that one move is enough; Bayplan has to find that move.
"""

import threading
import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from types import TracebackType
from typing import Final, Self

from controlplane import objects
from controlplane.api import Api, ApiRefusedError
from controlplane.exporter import NodeUse, PodLocation, PodUse, SyntheticNodeMetrics, SyntheticSeries
from controlplane.objects import Object, PodShape
from simulator import prometheus, samples
from simulator.cluster import service
from simulator.controllers.workloads import IMAGE
from simulator.loads import DemandModel, Machine, NodeDemand, Profile
from simulator.samples import RunningPod
from simulator.story.scenario import NAMESPACE, VETO
from simulator.story.surges import PodSurge, size_surge

SCHEDULER: Final = "bayplan-scheduler"
_APART: Final = {"placement": "apart"}
_APART_TERM: Final = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": _APART}}
_REPELS: Final = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [_APART_TERM]}}
_CONTAINER: Final = {
    "image": IMAGE,
    "readinessProbe": {"httpGet": {"path": "/ready", "port": 8080}},
    "volumeMounts": [{"name": "tmp", "mountPath": "/tmp"}],  # noqa: S108  # a path in a container that never runs
}


@dataclass(frozen=True, slots=True, kw_only=True)
class DemoWorkload:
    """A workload that knows nothing of Bayplan. Its pods request and normally use `cores`, and have a `/tmp`.

    `latency` is the p99 latency on an idle node, for a workload that serves requests. Pods that are `apart` share no
    node with each other.
    """

    name: str
    replicas: int
    cores: float
    latency: float | None = None
    stateful: bool = False
    vetoed: bool = False
    apart: bool = False

    def objects(self) -> Iterator[Object]:
        """Yield the workload, its Service and PDB, and an autoscaler for a Deployment of several replicas."""
        shape = PodShape(
            cpu=f"{self.cores * 1000:.0f}m",
            labels=_APART if self.apart else {},
            annotations={VETO: "false"} if self.vetoed else {},
            spec={"volumes": [{"name": "tmp", "emptyDir": {}}], **({"affinity": _REPELS} if self.apart else {})},
        )
        body = (objects.stateful_set if self.stateful else objects.deployment)(self.name, self.replicas, shape)
        body["spec"]["template"]["spec"]["containers"][0].update(_CONTAINER)
        yield body
        yield service(self.name, namespace=NAMESPACE)
        yield objects.pdb(self.name, app=self.name, minAvailable=max(1, self.replicas - 1))
        if self.replicas > 1 and not self.stateful:
            target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": self.name}
            spec = {"scaleTargetRef": target, "minReplicas": self.replicas, "maxReplicas": 2 * self.replicas}
            kind = {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler"}
            yield kind | {"metadata": {"name": self.name}, "spec": spec}


def _services(names: str, *, replicas: int, cores: float) -> Iterator[DemoWorkload]:
    return (DemoWorkload(name=name, replicas=replicas, cores=cores) for name in names.split())


FRONTEND: Final = DemoWorkload(name="frontend", replicas=3, cores=0.8, latency=0.03, apart=True)
DATABASE: Final = DemoWorkload(name="database", replicas=1, cores=1.0, stateful=True, apart=True)
ENCODER: Final = DemoWorkload(name="encoder", replicas=1, cores=1.0, vetoed=True, apart=True)
# In the order of creation, so that each node gets one of the first eight.
WORKLOADS: Final = (
    *_services("search welcome chat mail forum billing analytics registry", replicas=1, cores=2.0),
    FRONTEND,
    DATABASE,
    ENCODER,
    DemoWorkload(name="queue", replicas=3, cores=0.3, stateful=True),
    *_services(
        "cart checkout catalogue accounts payments reviews pricing stock shipping reports", replicas=2, cores=0.25
    ),
    *_services("admin docs status blog invoices returns surveys exports", replicas=1, cores=0.2),
    *_services("webhooks maps feeds alerts notifier audit sitemap", replicas=1, cores=0.1),
)
# Created once the namespace is enrolled. It is never moved, so steering does not affect what the extender says of it.
NEWCOMER: Final = DemoWorkload(name="calendar", replicas=1, cores=0.1)
PODS: Final = sum(workload.replicas for workload in WORKLOADS)
DEPLOYMENTS: Final = sum(not workload.stateful for workload in (*WORKLOADS, NEWCOMER))

CPUS: Final = 8
MACHINE: Final = Machine(cores=CPUS)
PROFILES: Final[Mapping[str, Profile]] = {
    workload.name: Profile(cores=workload.cores, latency=workload.latency) for workload in (*WORKLOADS, NEWCOMER)
}

# Demand / capacity of the overloaded node once its second largest consumer is evicted.
_RELIEVED: Final = 0.8
# The least demand on the overloaded node: all busy, and tasks waiting.
_HOT: Final = 1.03
# Full enough for a slow service, and not saturated.
_SLOW: Final = 0.84
_KEPT: Final = frozenset(workload.name for workload in WORKLOADS if workload.vetoed or workload.stateful)


class NoSuitableNodeError(RuntimeError):
    """No node has the mix of pods that a surge needs."""


def hot_node_surge(pods: Iterable[RunningPod], *, app: str) -> PodSurge:
    """Choose a surge of a protected single replica, sized so that moving its largest neighbour relieves the node.

    Raises:
        NoSuitableNodeError: it has no neighbour that is large enough.
    """
    nodes = _by_node(pods)
    for here in nodes.values():
        largest = max((PROFILES[pod.app].cores for pod in here if pod.app not in _KEPT), default=0.0)
        ratio = _RELIEVED + largest / CPUS
        busy = next((pod for pod in here if pod.app == app), None)
        if busy is not None and ratio >= _HOT:
            return size_surge(busy, ratio, pods=here, profiles=PROFILES, machine=MACHINE)
    raise NoSuitableNodeError(f"{app} has no neighbour whose eviction would relieve its node: {_summary(nodes)}")


def slow_service_surge(pods: Iterable[RunningPod], *, besides: Collection[str]) -> PodSurge:
    """Choose a surge that slows a frontend without saturating its node, on a node not in `besides`.

    Raises:
        NoSuitableNodeError: there is no such node.
    """
    nodes = _by_node(pod for pod in pods if pod.node not in besides)
    surges = filter(None, map(_slowing, nodes.values()))
    chosen = min(surges, key=lambda surge: surge.cores, default=None)
    if chosen is None:
        raise NoSuitableNodeError(f"no node has a {FRONTEND.name} pod and room to get busy: {_summary(nodes)}")
    return chosen


def _by_node(pods: Iterable[RunningPod]) -> dict[str, list[RunningPod]]:
    nodes: dict[str, list[RunningPod]] = {}
    for pod in pods:
        nodes.setdefault(pod.node, []).append(pod)
    return nodes


def _slowing(pods: list[RunningPod]) -> PodSurge | None:
    """Return the surge of a neighbour that makes the service beside it slow."""
    batch = next((pod for pod in pods if pod.app != FRONTEND.name), None)
    if batch is None or not any(pod.app == FRONTEND.name for pod in pods):
        return None
    surge = size_surge(batch, _SLOW, pods=pods, profiles=PROFILES, machine=MACHINE)
    return surge if surge.cores > 0 else None


def _summary(nodes: Mapping[str, list[RunningPod]]) -> str:
    return "; ".join(f"{node}: {', '.join(sorted(p.app for p in here))}" for node, here in sorted(nodes.items()))


PODS_PATH: Final = f"/api/v1/namespaces/{NAMESPACE}/pods"
LATENCY: Final = "http_request_duration_seconds"
_EVERY_SECONDS: Final = 0.5
_SPEED_UP: Final = 6  # the model oscillates over minutes, and this demo lasts about one


class Feeder:
    """A context manager whose thread updates the metrics of all nodes and running pods twice a second."""

    def __init__(self, api: Api, nodes: list[str]) -> None:
        self.figures = SyntheticSeries()
        self.demand = DemandModel(profiles=PROFILES)
        self._measured = SyntheticNodeMetrics(self.figures)
        self._api = api.clone()
        self._nodes = nodes
        self._known: frozenset[str] = frozenset()
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, name="feeder")

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._stop.set()
        self._thread.join()
        self._api.close()

    def feed(self, pods: list[RunningPod], moment: float) -> None:
        """Set the metrics of these pods and of all nodes from their demand at `moment`."""
        demands = [self.demand.of(pod.name, pod.app, moment * _SPEED_UP) for pod in pods]
        nodes = prometheus.contentions(pods, demands, MACHINE)
        for name in self._nodes:
            node = nodes.get(name, NodeDemand())
            self._measured.node(name, NodeUse(cpus=CPUS, cpu=min(1.0, node.cpu), cpu_pressure=node.pressure))
        for pod, demand in zip(pods, demands, strict=True):
            self._feed_pod(pod, demand, nodes[pod.node])
        names = frozenset(pod.short_name for pod in pods)
        for gone in self._known - names:
            self._measured.silence_pod(NAMESPACE, gone)
        self._known = names

    def _feed_pod(self, pod: RunningPod, demand: Profile, node: NodeDemand) -> None:
        cores = demand.cores / max(1.0, node.cpu)  # a saturated node shares its CPUs in proportion to demand
        use = PodUse(cpu=cores, cpu_pressure=node.pressure)
        self._measured.pod(PodLocation(NAMESPACE, pod.short_name, pod.node), use)
        if demand.latency is not None:
            labels = {"namespace": NAMESPACE, "pod": pod.short_name, "quantile": "0.99"}
            self.figures.gauge(LATENCY, node.latency(demand.latency), labels)

    def _run(self) -> None:
        while not self._stop.wait(_EVERY_SECONDS):
            try:
                found = self._api.items(PODS_PATH)
            except ApiRefusedError, OSError:
                continue  # the API server is not available: keep the last metrics
            self.feed(running(found), time.time())


def running(found: list[Object]) -> list[RunningPod]:
    """Return the pods of an API list that are running and not terminating."""
    return samples.running(raw for raw in found if "deletionTimestamp" not in raw["metadata"])
