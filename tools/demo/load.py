"""The demo's eight workloads and their surges, and the thread that exports the simulator's load model as metrics.

Surges are sized from the actual placement so that one move is enough; Bayplan has to find that move.
"""

import threading
import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from types import TracebackType
from typing import Any, Final, Self

from controlplane import objects
from controlplane.api import Api, ApiRefusedError
from controlplane.exporter import NodeUse, PodLocation, PodUse, SyntheticNodeMetrics, SyntheticSeries
from controlplane.objects import Object, PodShape
from simulator import prometheus
from simulator.loads import DemandModel, Machine, NodeDemand, Profile
from simulator.prometheus import RunningPod
from simulator.story.scenario import NAMESPACE, VETO
from simulator.story.surges import PodSurge, size_surge

SCHEDULER: Final = "bayplan-scheduler"
_HOST: Final = "kubernetes.io/hostname"


@dataclass(frozen=True, slots=True, kw_only=True)
class DemoWorkload:
    """A Deployment whose pods each request `request` CPUs and normally use `cores`.

    `latency` is the p99 latency on an idle node, for a workload that serves requests.
    `apart` allows one pod per node. `never_with` names a workload for required anti-affinity, `rather_with` one for
    preferred affinity.
    """

    name: str
    replicas: int
    cores: float
    request: str
    latency: float | None = None
    vetoed: bool = False
    apart: bool = False
    never_with: str = ""
    rather_with: str = ""

    def deployment(self) -> Object:
        """Return the Deployment."""
        annotations = {VETO: "false"} if self.vetoed else {}
        shape = PodShape(cpu=self.request, scheduler=SCHEDULER, annotations=annotations, spec=self._spread())
        return objects.deployment(self.name, self.replicas, shape)

    def budget(self) -> Object:
        """Return its PodDisruptionBudget."""
        return objects.pdb(self.name, app=self.name, maxUnavailable=1)

    def _spread(self) -> dict[str, Any]:
        """Return the affinity and topology spread fields of the pod spec."""
        apart = [_near(self.name)] if self.apart else []
        never = [_near(self.never_with)] if self.never_with else []
        affinity: dict[str, Any] = {
            "podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": apart + never}
        }
        if self.rather_with:
            wish = {"weight": 100, "podAffinityTerm": _near(self.rather_with)}
            affinity["podAffinity"] = {"preferredDuringSchedulingIgnoredDuringExecution": [wish]}
        even = {"topologyKey": _HOST, "maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway"}
        selector = {"labelSelector": {"matchLabels": {"app": self.name}}}
        return {"affinity": affinity, "topologySpreadConstraints": [even | selector]}


def _near(app: str) -> Object:
    return {"topologyKey": _HOST, "labelSelector": {"matchLabels": {"app": app}}}


# In creation order: a workload comes after those that its affinity terms refer to.
FRONTEND: Final = DemoWorkload(name="frontend", replicas=6, cores=0.8, request="800m", latency=0.03, apart=True)
SEARCH: Final = DemoWorkload(name="search", replicas=8, cores=2.0, request="2", apart=True)
ENCODER: Final = DemoWorkload(
    name="encoder",
    replicas=3,
    cores=1.0,
    request="1",
    vetoed=True,
    apart=True,
    never_with="frontend",
    rather_with="search",
)
REPORTS: Final = DemoWorkload(name="reports", replicas=11, cores=0.4, request="400m")
WORKLOADS: Final = (
    FRONTEND,
    SEARCH,
    ENCODER,
    REPORTS,
    DemoWorkload(name="cart", replicas=8, cores=0.4, request="400m"),
    DemoWorkload(name="catalogue", replicas=10, cores=0.5, request="500m"),
    DemoWorkload(name="checkout", replicas=6, cores=0.5, request="500m"),
    DemoWorkload(name="recommender", replicas=8, cores=0.7, request="700m"),
)
PODS: Final = sum(workload.replicas for workload in WORKLOADS)


def workload_objects() -> Iterator[Object]:
    """Yield all objects in the order in which they are to be created."""
    for workload in WORKLOADS:
        yield workload.budget()
        yield workload.deployment()


CPUS: Final = 8
MACHINE: Final = Machine(cores=CPUS)
PROFILES: Final[Mapping[str, Profile]] = {
    workload.name: Profile(cores=workload.cores, latency=workload.latency) for workload in WORKLOADS
}

# Demand / capacity of the hot node once its second largest consumer is evicted.
_RELIEVED: Final = 0.8
# The least demand on the hot node: all busy, and tasks waiting.
_HOT: Final = 1.03
# Full enough for a slow service, and not oversubscribed.
_SLOW: Final = 0.84
_KEPT: Final = frozenset(workload.name for workload in WORKLOADS if workload.vetoed)


class NoSuitableNodeError(RuntimeError):
    """No node has the mix of pods that a surge needs."""


def hot_node_surge(pods: Iterable[RunningPod]) -> PodSurge:
    """Choose a surge of a pod with an eviction veto that oversubscribes its node.

    Raises:
        NoSuitableNodeError: there is no such node.
    """
    nodes = _by_node(pods)
    surges = filter(None, map(_heating, nodes.values()))
    chosen = max(surges, key=lambda surge: surge.ratio, default=None)
    if chosen is None:
        raise NoSuitableNodeError(
            f"no node has an {ENCODER.name} pod, no {FRONTEND.name} pod, and a pod whose eviction "
            f"would relieve the node: {_summary(nodes)}"
        )
    return chosen


def slow_service_surge(pods: Iterable[RunningPod], *, besides: Collection[str]) -> PodSurge:
    """Choose a surge that slows a frontend without oversubscribing its node, on a node not in `besides`.

    Raises:
        NoSuitableNodeError: there is no such node.
    """
    nodes = _by_node(pod for pod in pods if pod.node not in besides)
    surges = filter(None, map(_slowing, nodes.values()))
    chosen = min(surges, key=lambda surge: surge.cores, default=None)
    if chosen is None:
        raise NoSuitableNodeError(f"no node has both a {FRONTEND.name} pod and a {REPORTS.name} pod: {_summary(nodes)}")
    return chosen


def _by_node(pods: Iterable[RunningPod]) -> dict[str, list[RunningPod]]:
    nodes: dict[str, list[RunningPod]] = {}
    for pod in pods:
        nodes.setdefault(pod.node, []).append(pod)
    return nodes


def _heating(pods: list[RunningPod]) -> PodSurge | None:
    """Return a surge of the vetoed pod, sized so that evicting the largest other pod relieves the node."""
    vetoed = next((pod for pod in pods if pod.app == ENCODER.name), None)
    movable = [PROFILES[pod.app].cores for pod in pods if pod.app not in _KEPT]
    if vetoed is None or not movable or any(pod.app == FRONTEND.name for pod in pods):
        return None
    surge = size_surge(vetoed, _RELIEVED + max(movable) / CPUS, pods=pods, profiles=PROFILES, machine=MACHINE)
    largest = ENCODER.cores + surge.cores > max(movable)
    return surge if largest and surge.ratio >= _HOT else None


def _slowing(pods: list[RunningPod]) -> PodSurge | None:
    """Return the surge of a batch pod that makes the service beside it slow."""
    batch = next((pod for pod in pods if pod.app == REPORTS.name), None)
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
        cores = demand.cores / max(1.0, node.cpu)  # an oversubscribed node shares its CPUs in proportion to demand
        use = PodUse(cpu=cores, cpu_pressure=node.pressure)
        self._measured.pod(PodLocation(NAMESPACE, pod.short_name, pod.node), use)
        if demand.latency is not None:
            labels = {"namespace": NAMESPACE, "pod": pod.short_name, "quantile": "0.99"}
            self.figures.gauge(LATENCY, node.latency(demand.latency), labels)

    def _run(self) -> None:
        while not self._stop.wait(_EVERY_SECONDS):
            try:
                found = self._api.items(PODS_PATH)
            except (ApiRefusedError, OSError):
                continue  # the API server is not available: keep the last metrics
            self.feed(running(found), time.time())


def running(found: list[Object]) -> list[RunningPod]:
    """Return the pods of an API list that are running and not terminating."""
    return prometheus.running(raw for raw in found if "deletionTimestamp" not in raw["metadata"])
