"""Plays a scene on the simulated cluster, with kube-scheduler alone or with the shipped services. It judges nothing."""

from collections import defaultdict
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from typing import Final

from evaluation.recorded.services import Pace
from evaluation.spread import manifests
from evaluation.spread.decisions import DecisionRecorder, Move, Placement
from evaluation.spread.demand import DAY, DailyDemand
from evaluation.spread.figures import Figures, measure
from evaluation.spread.risks import Risks, count_overloaded_nodes
from evaluation.spread.scenes import Scene, node_name
from evaluation.spread.users import Users
from policies.buoyancy.expected_use import HISTORY_STEP
from policies.values.workload_kinds import find_mark
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.clock import START
from simulator.cluster import SimulatedCluster
from simulator.memory import MemoryModel, MemoryProfile
from simulator.scheduling.scheduler import KubeScheduler

_HOUR: Final = 3600
_PAST_SECONDS: Final = DAY + _HOUR
_RECENT_SECONDS: Final = 900  # the end of the past, which Prometheus scrapes at its usual interval
_MEMORY_PER_CORE: Final = 0.5 * 2**30  # half of the request, so that memory is never a risk
_SCALE_DOWN_SECONDS: Final = 300.0  # half of Cluster Autoscaler's defaults, so that nodes can go within a run


@dataclass(frozen=True, slots=True, kw_only=True)
class BayplanRun:
    """The figures of a run with Bayplan, and the decisions that led to them."""

    figures: Figures
    placements: list[Placement]
    moves: list[Move]
    was_any_node_at_risk: bool


def play_stock(scene: Scene, *, variant: int) -> Figures:
    """Play a scene with kube-scheduler alone. Each `variant` breaks ties in another way."""
    demand = _demand(scene)
    with closing(_starting_cluster(scene, demand)) as cluster:
        cluster.scraper.interval = 2 * _PAST_SECONDS  # nobody reads the samples
        cluster.clock.advance(_PAST_SECONDS)
        # Installing Bayplan restarts kube-scheduler too.
        cluster.server.leave(cluster.kube_scheduler)
        cluster.kube_scheduler = KubeScheduler(cluster.server, seed=scene.seed + variant, packs=scene.most_allocated)
        # A ReplicaSet that scales down breaks its ties by UID, and a simulated UID depends on how many objects came
        # before it. Bayplan's own objects change that number, so the variants must too.
        for index in range(variant):
            cluster.server.put({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": f"unused-{index}"}})
        return _play(cluster, scene, demand)


def play_bayplan(scene: Scene) -> BayplanRun:
    """Play a scene with the extender and the descheduler. kube-scheduler breaks its ties by the scene's seed."""
    demand = _demand(scene)
    with closing(_starting_cluster(scene, demand)) as cluster:
        _scrape_the_past(cluster)
        risks = Risks(cluster.server, demand)
        recorder = DecisionRecorder(cluster.server, scene, risks)
        cluster.install(manifests.policy_text(scene), drained=scene.has_drain_webhook)
        figures = _play(cluster, scene, demand)
    return BayplanRun(
        figures=figures,
        placements=recorder.placements,
        moves=recorder.moves(),
        was_any_node_at_risk=risks.was_any_node_at_risk,
    )


def _demand(scene: Scene) -> DailyDemand:
    workloads = {workload.name: workload for workload in scene.workloads}
    return DailyDemand(workloads=workloads, peak_at=START + _PAST_SECONDS + scene.hours_before_peak * _HOUR)


def _starting_cluster(scene: Scene, demand: DailyDemand) -> SimulatedCluster:
    """Return the cluster as kube-scheduler alone has filled it. It is the same in every run of the scene."""
    sizes = {workload.name: MemoryProfile(size=workload.request * _MEMORY_PER_CORE) for workload in scene.workloads}
    memory = MemoryModel(profiles=sizes)
    cluster = SimulatedCluster(seed=scene.seed, loads=demand, memory=memory, packs=scene.most_allocated)
    server = cluster.server
    server.put(*(manifests.node(scene, node_name(number)) for number in range(1, scene.nodes + 1)))
    server.put(*(manifests.deployment(workload) for workload in scene.workloads if not workload.is_new))
    server.put(*map(manifests.service, scene.workloads))
    for pod in server.all("pods"):
        workload = demand.workloads[pod["metadata"]["labels"]["app"]]
        if workload.first_node is not None:
            server.bind(pod["metadata"]["name"], workload.first_node, manifests.NAMESPACE)
    cluster.step()
    return cluster


def _scrape_the_past(cluster: SimulatedCluster) -> None:
    """Give Prometheus a day of history. Of its older part, Bayplan reads only one sample for each `HISTORY_STEP`."""
    scraper = cluster.scraper
    usual_interval = scraper.interval
    # A new interval applies after the scrape that is already due, so each change comes a second before a step.
    cluster.clock.advance(HISTORY_STEP - 1)
    scraper.interval = HISTORY_STEP
    cluster.clock.advance(_PAST_SECONDS - _RECENT_SECONDS - HISTORY_STEP)
    scraper.interval = usual_interval
    cluster.clock.advance(_RECENT_SECONDS + 1)


def _play(cluster: SimulatedCluster, scene: Scene, demand: DailyDemand) -> Figures:
    server = cluster.server
    if scene.min_nodes is not None:
        group = NodeGroup(
            template=partial(manifests.node, scene),
            min_size=scene.min_nodes,
            unneeded_time=_SCALE_DOWN_SECONDS,
            delay_after_add=_SCALE_DOWN_SECONDS,
        )
        ClusterAutoscaler(server, group)
    Users(server, scene, demand).start()
    pace = Pace()
    server.join(pace)

    node_seconds = 0
    overloaded_minutes = 0
    for second in range(60 * scene.minutes):
        # The services rest between steps, which saves time. New pods must not wait for that, or the runs would differ.
        has_pending_pods = any("nodeName" not in pod["spec"] for pod in server.peek("pods"))
        if has_pending_pods or pace.is_due(second, cluster.clock.monotonic()):
            cluster.step()
        cluster.clock.advance(1)
        node_seconds += sum(1 for _ in server.peek("nodes"))
        if second % 60 == 0:
            overloaded_minutes += count_overloaded_nodes(server, demand)
        server.calls.clear()  # nothing reads this log, which would fill the memory
    return _final_figures(cluster, scene, node_hours=node_seconds / _HOUR, overloaded_minutes=overloaded_minutes)


def _final_figures(cluster: SimulatedCluster, scene: Scene, *, node_hours: float, overloaded_minutes: int) -> Figures:
    nodes_by_workload = defaultdict(list)
    pending = 0
    for pod in cluster.server.all("pods", manifests.NAMESPACE):
        metadata = pod["metadata"]
        # A detached pod's replacement counts in its place.
        if "deletionTimestamp" in metadata or find_mark(metadata["labels"]):
            continue
        if node := pod["spec"].get("nodeName"):
            nodes_by_workload[metadata["labels"]["app"]].append(node)
        else:
            pending += 1
    return measure(
        scene, nodes_by_workload, pending=pending, node_hours=node_hours, overloaded_minutes=overloaded_minutes
    )
