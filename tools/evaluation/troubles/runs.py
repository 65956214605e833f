"""Plays a scene on the simulated cluster, with kube-scheduler alone or with the shipped services. It judges nothing."""

from collections import defaultdict
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

import yaml

from evaluation.recorded.services import Pace
from evaluation.spread import manifests
from evaluation.spread.decisions import Move
from evaluation.spread.demand import DAY
from evaluation.spread.figures import Figures, measure
from evaluation.spread.losses import Loss, find_losses
from evaluation.spread.scenes import NODE_CORES, Workload, node_name
from evaluation.spread.users import Users
from evaluation.troubles.scenes import TroubledScene
from evaluation.troubles.truth import HungryDemand, TroubledRisks, UnsteeredRecorder, cores_got_and_wanted
from policies.buoyancy.expected_use import HISTORY_STEP
from policies.values.workload_kinds import find_mark
from simulator.clock import START
from simulator.cluster import SimulatedCluster, as_job
from simulator.cpu import CpuModel
from simulator.kube.objects import Raw
from simulator.memory import MemoryProfile
from simulator.scheduling.scheduler import KubeScheduler

_GIB: Final = 2**30
_RECENT_SECONDS: Final = 900  # the end of the past, which Prometheus scrapes at its usual interval
_PAST_SECONDS: Final = DAY + 3600
_SAMPLE_SECONDS: Final = 10
_LAST_SAMPLES: Final = 300 // _SAMPLE_SECONDS
_BURST_LIMIT: Final = 3  # times a bursting pod's mean use
_LAYOUTS: Final[dict[str, Raw]] = {  # what the chart writes
    "extender": {"scope": {"schedulerNames": ["default-scheduler"], "enrolment": False}},
    "webhook": {
        "scope": {"schedulerNames": ["default-scheduler"]},
        "steering": {"by": "webhook", "reserveDestination": True},
    },
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Run:
    """The percentage of their CPU that the Deployments got, and their spread. Only Bayplan has moves and losses."""

    got: float
    got_at_end: float
    spread: Figures
    moves: Sequence[Move] = ()
    losses: Sequence[Loss] = ()
    was_any_node_at_risk: bool = False


def play_stock(scene: TroubledScene, *, variant: int) -> Run:
    """Play a scene with kube-scheduler alone. Each `variant` breaks ties in another way, as in `evaluation.spread`."""
    demand = _demand(scene)
    with closing(_starting_cluster(scene, demand)) as cluster:
        cluster.scraper.interval = 2 * _PAST_SECONDS  # nobody reads the samples
        cluster.clock.advance(_PAST_SECONDS)
        cluster.server.leave(cluster.kube_scheduler)
        cluster.kube_scheduler = KubeScheduler(cluster.server, seed=scene.ordinary.seed + variant)
        for index in range(variant):
            cluster.server.put({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": f"unused-{index}"}})
        return _play(cluster, scene, demand)


def play_bayplan(scene: TroubledScene) -> Run:
    """Play a scene with the shipped preset, enforced, after a day of history."""
    demand = _demand(scene)
    with closing(_starting_cluster(scene, demand)) as cluster:
        usual_interval = cluster.scraper.interval
        # A new interval applies after the scrape that is already due, so each change comes a second before a step.
        cluster.clock.advance(HISTORY_STEP - 1)
        cluster.scraper.interval = HISTORY_STEP
        cluster.clock.advance(_PAST_SECONDS - _RECENT_SECONDS - HISTORY_STEP)
        cluster.scraper.interval = usual_interval
        cluster.clock.advance(_RECENT_SECONDS + 1)

        risks = TroubledRisks(cluster.server, demand, scene)
        recorder = UnsteeredRecorder(cluster.server, scene.ordinary, risks)
        cluster.install(_policy_text(scene), drained=False)
        run = _play(cluster, scene, demand)
    moves = recorder.moves()
    losses = [*find_losses(recorder.placements, moves)]
    return replace(run, moves=moves, losses=losses, was_any_node_at_risk=risks.was_any_node_at_risk)


def _policy_text(scene: TroubledScene) -> str:
    source = scene.ordinary.source
    prometheus = {"url": "http://127.0.0.1:9"} if source == "prometheus" else None  # simulated, and never dialled
    signals = {"source": source, "prometheus": prometheus}
    shipped = {"preset": "recommended-v2", "enforce": [manifests.NAMESPACE], "signals": signals}
    return yaml.safe_dump(shipped | _LAYOUTS[scene.layout])


def _demand(scene: TroubledScene) -> HungryDemand:
    workloads = {workload.name: workload for workload in scene.ordinary.workloads}
    wants = {**scene.capped, **{job.workload.name: NODE_CORES for job in scene.jobs}}
    return HungryDemand(workloads=workloads, peak_at=START + _PAST_SECONDS, wants=wants)


def _starting_cluster(scene: TroubledScene, demand: HungryDemand) -> SimulatedCluster:
    """Return the cluster as kube-scheduler alone has filled it. It is the same in every run of the scene."""
    ordinary = scene.ordinary
    cluster = SimulatedCluster(seed=ordinary.seed, loads=demand)
    cluster.scraper.has_pod_pressure = scene.has_pod_pressure
    cluster.scraper.cpu = CpuModel(
        stolen=dict(scene.stolen), steal_is_usage=scene.steal_is_usage, throttled=dict(scene.bursting)
    )
    if scene.is_long_broken:
        cluster.kubelets.broken |= scene.broken
    server = cluster.server
    server.put(*(manifests.node(ordinary, node_name(number)) for number in range(1, ordinary.nodes + 1)))
    for workload in ordinary.workloads:
        if not workload.is_new:
            server.put(_deployment(scene, workload), manifests.service(workload))
    for pod in server.all("pods"):
        if node := demand.workloads[pod["metadata"]["labels"]["app"]].first_node:
            server.bind(pod["metadata"]["name"], node, manifests.NAMESPACE)
    cluster.step()
    cluster.scraper.memory.profiles = _memory_profiles(cluster, scene)
    return cluster


def _deployment(scene: TroubledScene, workload: Workload) -> Raw:
    manifest = manifests.deployment(workload)
    if workload.name in scene.capped or workload.name in scene.bursting:
        limit = workload.usage * (1 if workload.name in scene.capped else _BURST_LIMIT)
        resources = manifest["spec"]["template"]["spec"]["containers"][0]["resources"]
        resources["requests"]["cpu"] = f"{1000 * min(workload.request, limit):.0f}m"
        resources["limits"] = {"cpu": f"{1000 * limit:.0f}m"}
    return manifest


def _job(workload: Workload) -> Raw:
    manifest = manifests.deployment(workload)
    container = manifest["spec"]["template"]["spec"]["containers"][0]
    del container["readinessProbe"]
    if not workload.request:
        del container["resources"]
    return as_job(manifest)


def _memory_profiles(cluster: SimulatedCluster, scene: TroubledScene) -> dict[str, MemoryProfile]:
    """Give each pod half of the memory that it requests, and let page cache fill its node to the scene's level."""
    sizes = {workload.name: workload.request * _GIB / 2 for workload in scene.ordinary.workloads}
    places = _nodes_by_workload(cluster)
    profiles = {app: MemoryProfile(size=size) for app, size in sizes.items()}
    for app, level in scene.cached.items():
        used = sum(sizes[other] * nodes.count(places[app][0]) for other, nodes in places.items())
        profiles[app] = MemoryProfile(size=sizes[app], cache=level * NODE_CORES * _GIB - used)
    return profiles


def _play(cluster: SimulatedCluster, scene: TroubledScene, demand: HungryDemand) -> Run:
    server = cluster.server
    cluster.kubelets.broken |= scene.broken
    Users(server, scene.ordinary, demand).start()
    for job in scene.jobs:
        cluster.clock.call_after(job.begins, partial(server.put, _job(job.workload)))
        cluster.clock.call_after(job.ends, partial(server.remove, "jobs", job.workload.name, manifests.NAMESPACE))
    pace = Pace()
    server.join(pace)

    samples = []
    for second in range(60 * scene.ordinary.minutes):
        # The services rest between steps, which saves time. New pods must not wait for that, or the runs would differ.
        has_pending_pods = any("nodeName" not in pod["spec"] for pod in server.peek("pods"))
        if has_pending_pods or pace.is_due(second, cluster.clock.monotonic()):
            cluster.step()
        cluster.clock.advance(1)
        if second % _SAMPLE_SECONDS == 0:
            samples.append(cores_got_and_wanted(cluster, demand))
        server.calls.clear()  # nothing reads this log, which would fill the memory
    spread = measure(scene.ordinary, _nodes_by_workload(cluster), pending=0, node_hours=0)
    return Run(got=_percentage(samples), got_at_end=_percentage(samples[-_LAST_SAMPLES:]), spread=spread)


def _percentage(samples: Sequence[tuple[float, float]]) -> float:
    return 100 * sum(got for got, _ in samples) / sum(wanted for _, wanted in samples)


def _nodes_by_workload(cluster: SimulatedCluster) -> dict[str, list[str]]:
    """Return where each workload's pods are bound. A detached pod's replacement counts in its place."""
    nodes = defaultdict(list)
    for pod in cluster.server.all("pods", manifests.NAMESPACE):
        metadata = pod["metadata"]
        if "nodeName" in pod["spec"] and "deletionTimestamp" not in metadata and not find_mark(metadata["labels"]):
            nodes[metadata["labels"]["app"]].append(pod["spec"]["nodeName"])
    return nodes
