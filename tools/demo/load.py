"""The demo's eight workloads, a model of their CPU load, and the thread that exports it as metrics.

A node shares its CPUs in proportion to demand. Pressure begins before all CPUs are busy, and latency rises with
utilisation. Surges are sized from the actual placement so that one move is enough; Bayplan has to find that move.
"""

import math
import threading
import time
import zlib
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any, Final, Self

from controlplane import objects
from controlplane.api import Api, ApiRefusedError
from controlplane.exporter import NodeUse, PodLocation, PodUse, SyntheticNodeMetrics, SyntheticSeries
from controlplane.objects import Object, PodShape

NAMESPACE: Final = "shop"
SCHEDULER: Final = "bayplan-scheduler"
# Cluster Autoscaler's opt-out from eviction, which most clusters already use.
VETO: Final = "cluster-autoscaler.kubernetes.io/safe-to-evict"
_HOST: Final = "kubernetes.io/hostname"


@dataclass(frozen=True, slots=True, kw_only=True)
class DemoWorkload:
    """A Deployment whose pods each request `request` CPUs and normally use `cores`.

    `apart` allows one pod per node. `never_with` names a workload for required anti-affinity, `rather_with` one for
    preferred affinity.
    """

    name: str
    replicas: int
    cores: float
    request: str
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
FRONTEND: Final = DemoWorkload(name="frontend", replicas=6, cores=0.8, request="800m", apart=True)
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
# p99 latency on an idle node.
SERVICE_SECONDS: Final = 0.03
# Mean latency grows as 1 / (1 - utilisation), p99 latency as this power of it.
_P99_EXPONENT: Final = 1.5
# Cap on utilisation, which keeps the latency finite under overload.
_BUSIEST: Final = 0.97
# Above this demand, CPU pressure is twice the excess. The numbers are invented, the shape is realistic.
_WAITING_FROM: Final = 0.85
_WAITING_SLOPE: Final = 2.0
# Demand oscillates by this fraction, with a period and phase that differ by pod.
_SWAY: Final = 0.04


@dataclass(frozen=True, slots=True)
class DemoPod:
    """A running pod: its name, the workload it belongs to, and its node."""

    name: str
    workload: str
    node: str


@dataclass(frozen=True, slots=True)
class NodeLoad:
    """The load of a node whose pods demand `wanted` cores."""

    wanted: float

    @property
    def ratio(self) -> float:
        """Demand divided by capacity; above 1 when oversubscribed."""
        return self.wanted / CPUS

    @property
    def use(self) -> float:
        """Share of time in which a CPU is busy."""
        return min(1.0, self.ratio)

    @property
    def pressure(self) -> float:
        """Share of time in which some task waits for a CPU (PSI `some`)."""
        return min(1.0, max(0.0, _WAITING_SLOPE * (self.ratio - _WAITING_FROM)))

    @property
    def latency(self) -> float:
        """The p99 latency of a service on this node, in seconds."""
        return float(SERVICE_SECONDS / (1.0 - min(_BUSIEST, self.ratio)) ** _P99_EXPONENT)

    def granted(self, cores: float) -> float:
        """Return the cores that a pod gets for a demand of `cores`."""
        return cores / max(1.0, self.ratio)


def sway(pod: str, moment: float) -> float:
    """Return the factor on a pod's demand at a moment (Unix seconds), close to 1."""
    seed = zlib.crc32(pod.encode())
    period = 20.0 + seed % 20
    return 1.0 + _SWAY * math.sin(2 * math.pi * (moment / period + seed / 1000 % 1))


def by_node(demand: Mapping[DemoPod, float]) -> dict[str, NodeLoad]:
    """Return the load of every node that has pods, from the cores that each pod wants."""
    wanted: dict[str, float] = {}
    for pod, cores in demand.items():
        wanted[pod.node] = wanted.get(pod.node, 0.0) + cores
    return {node: NodeLoad(cores) for node, cores in wanted.items()}


# Demand / capacity of the hot node once its second largest consumer is evicted.
_RELIEVED: Final = 0.8
# The least demand on the hot node: all busy, and tasks waiting.
_HOT: Final = 1.03
# Full enough for a slow service, and not oversubscribed.
_SLOW: Final = 0.84
CORES: Final[Mapping[str, float]] = {workload.name: workload.cores for workload in WORKLOADS}
_KEPT: Final = frozenset(workload.name for workload in WORKLOADS if workload.vetoed)


class NoSuitableNodeError(RuntimeError):
    """No node has the mix of pods that a surge needs."""


@dataclass(frozen=True, slots=True)
class CpuSurge:
    """An increase of a pod's demand by `cores`, which brings its node's demand / capacity to `ratio`."""

    pod: DemoPod
    cores: float
    ratio: float


def hot_node_surge(pods: Iterable[DemoPod]) -> CpuSurge:
    """Choose a surge of a pod with an eviction veto that oversubscribes its node.

    Raises:
        NoStageError: there is no such node.
    """
    nodes = _by_node(pods)
    surges = filter(None, map(_heating, nodes.values()))
    chosen = max(surges, key=lambda surge: surge.ratio, default=None)
    if chosen is None:
        raise NoSuitableNodeError(
            f"no node has a pod of {ENCODER.name}, none of {FRONTEND.name}, and one that takes enough for its going "
            f"to relieve the node: {_summary(nodes)}"
        )
    return chosen


def slow_service_surge(pods: Iterable[DemoPod], *, besides: Collection[str]) -> CpuSurge:
    """Choose a surge that slows a frontend without oversubscribing its node, on a node not in `besides`.

    Raises:
        NoStageError: there is no such node.
    """
    nodes = _by_node(pod for pod in pods if pod.node not in besides)
    surges = filter(None, map(_slowing, nodes.values()))
    chosen = min(surges, key=lambda surge: surge.cores, default=None)
    if chosen is None:
        raise NoSuitableNodeError(
            f"no node has a pod of {FRONTEND.name} beside one of {REPORTS.name}: {_summary(nodes)}"
        )
    return chosen


def _by_node(pods: Iterable[DemoPod]) -> dict[str, list[DemoPod]]:
    nodes: dict[str, list[DemoPod]] = {}
    for pod in pods:
        nodes.setdefault(pod.node, []).append(pod)
    return nodes


def _heating(here: list[DemoPod]) -> CpuSurge | None:
    """Return a surge of the vetoed pod, sized so that evicting the largest other pod relieves the node."""
    vetoed = next((pod for pod in here if pod.workload == ENCODER.name), None)
    free = [CORES[pod.workload] for pod in here if pod.workload not in _KEPT]
    if vetoed is None or not free or any(pod.workload == FRONTEND.name for pod in here):
        return None
    goal = _RELIEVED * CPUS + max(free)
    cores = goal - _wanted(here)
    largest = CORES[vetoed.workload] + cores > max(free)
    return CpuSurge(vetoed, cores, goal / CPUS) if largest and goal >= _HOT * CPUS else None


def _slowing(here: list[DemoPod]) -> CpuSurge | None:
    """Return the surge of a batch pod that makes the service beside it slow."""
    batch = next((pod for pod in here if pod.workload == REPORTS.name), None)
    cores = _SLOW * CPUS - _wanted(here)
    if batch is None or cores <= 0 or not any(pod.workload == FRONTEND.name for pod in here):
        return None
    return CpuSurge(batch, cores, _SLOW)


def _wanted(pods: list[DemoPod]) -> float:
    return sum(CORES[pod.workload] for pod in pods)


def _summary(nodes: Mapping[str, list[DemoPod]]) -> str:
    return "; ".join(f"{node}: {', '.join(sorted(p.workload for p in here))}" for node, here in sorted(nodes.items()))


PODS_PATH: Final = f"/api/v1/namespaces/{NAMESPACE}/pods"
LATENCY: Final = "http_request_duration_seconds"
_EVERY_SECONDS: Final = 0.5
_IDLE: Final = NodeLoad(0.0)


@dataclass
class CpuDemand:
    """The CPU demand of pods, including surges; written by the scenario and read by the feeder thread."""

    _extra: dict[str, float] = field(default_factory=dict)

    def raise_by(self, surge: CpuSurge) -> None:
        """Apply a surge for the rest of the pod's life."""
        self._extra = self._extra | {surge.pod.name: surge.cores}  # replaced whole: the feeder may be reading

    def of(self, pod: DemoPod, moment: float) -> float:
        """Return the cores that a pod wants at a moment (Unix seconds)."""
        return (CORES[pod.workload] + self._extra.get(pod.name, 0.0)) * sway(pod.name, moment)


class Feeder:
    """A context manager whose thread updates the metrics of all nodes and running pods twice a second."""

    def __init__(self, api: Api, nodes: list[str]) -> None:
        self.figures = SyntheticSeries()
        self.demand = CpuDemand()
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

    def feed(self, pods: list[DemoPod], moment: float) -> None:
        """Set the metrics of these pods and of all nodes from their demand at `moment`."""
        wanted = {pod: self.demand.of(pod, moment) for pod in pods}
        nodes = by_node(wanted)
        for node in self._nodes:
            here = nodes.get(node, _IDLE)
            self._measured.node(node, NodeUse(cpus=CPUS, cpu=here.use, cpu_pressure=here.pressure))
        for pod in pods:
            self._feed_pod(pod, wanted, nodes[pod.node])
        for gone in self._known - {pod.name for pod in pods}:
            self._measured.silence_pod(NAMESPACE, gone)
        self._known = frozenset(pod.name for pod in pods)

    def _feed_pod(self, pod: DemoPod, wanted: Mapping[DemoPod, float], here: NodeLoad) -> None:
        use = PodUse(cpu=here.granted(wanted[pod]), cpu_pressure=here.pressure)
        self._measured.pod(PodLocation(NAMESPACE, pod.name, pod.node), use)
        if pod.workload == FRONTEND.name:
            labels = {"namespace": NAMESPACE, "pod": pod.name, "quantile": "0.99"}
            self.figures.gauge(LATENCY, here.latency, labels)

    def _run(self) -> None:
        while not self._stop.wait(_EVERY_SECONDS):
            try:
                found = self._api.items(PODS_PATH)
            except (ApiRefusedError, OSError):
                continue  # the API server is not available: keep the last metrics
            self.feed(running(found), time.time())


def running(found: list[Object]) -> list[DemoPod]:
    """Return the pods of an API list that are running and not terminating."""
    return [
        DemoPod(raw["metadata"]["name"], raw["metadata"]["labels"]["app"], raw["spec"]["nodeName"])
        for raw in found
        if raw["status"].get("phase") == "Running" and "deletionTimestamp" not in raw["metadata"]
    ]
