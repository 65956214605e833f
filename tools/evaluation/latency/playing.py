"""Plays one episode on two real nodes, each with one CPU of this machine."""

import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import Final

from controlplane import objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import Exporter
from controlplane.nodes.cluster import RealCluster, real_cluster
from controlplane.nodes.namespaced import NamespacedShape
from controlplane.objects import Object
from controlplane.observer import Observer, is_healthy
from controlplane.programs.prometheus import scrape
from controlplane.waiting import wait_until
from evaluation.experiments import Figures
from evaluation.latency import arms, servers
from evaluation.latency.clients import RequestGenerator, call, figures_of
from evaluation.latency.priority import favoured
from launching import cluster_objects
from policies.eviction.rules import soft_slo
from policies.values.signals import Floats
from sources.kube.custom_resources import records_path

SLOT_SECONDS: Final = 15
_NAMESPACE: Final = "shop"
_PODS: Final = f"/api/v1/namespaces/{_NAMESPACE}/pods"
_QUIET_SECONDS: Final = 40  # before the neighbours begin, for the rates to fill
_PHASES: Final = (0.0, 7.5, 15.0, 22.5)  # more seconds, so that the load begins at another point of the peer's interval
_SHAPE: Final = NamespacedShape(pinned=True, kubelet_flags=("--housekeeping-interval=2s",))


def play(arm: str, episode: Floats, *, seed: int, keep: bool = False) -> Figures:
    """Return the requests' figures and the number of moves. `episode` has each neighbour's cores in each slot."""
    options, generator = ControlPlaneOptions(kwok=False, scheduler=None, keep=keep), RequestGenerator(_NAMESPACE)
    with (
        real_cluster(2, shape=_SHAPE, options=options) as cluster,
        Exporter() as exporter,
        cluster.prometheus(interval="3s", jobs=[scrape("requests", exporter.address)]) as prometheus,
    ):
        exporter.put("requests", generator.exposition)
        _lay_out(cluster, neighbours=len(episode))
        with (
            arms.running(arm, cluster.plane, prometheus.url),
            Observer(cluster.plane.admin, _PODS) as pods,
            favoured(),
        ):
            quiet = figures_of(generator.send(_QUIET_SECONDS + _PHASES[seed % len(_PHASES)], seed=seed))
            with ThreadPoolExecutor(1) as pool:
                following = pool.submit(_follow, episode, pods)
                responses = generator.send(episode.shape[1] * SLOT_SECONDS, seed=seed)
                unserved = following.result()
            moves = len(pods.bound()) - _pod_count(len(episode))
            rules = [one["spec"]["rule"] for one in cluster.plane.admin.items(records_path(cluster_objects.OWN))]
    others = {"moves": moves, "unserved": unserved, "quiet_slow": quiet["slow"], "quiet_p50": quiet["p50"]}
    return {**figures_of(responses), **others, "moves_for_objective": rules.count(soft_slo.NAME)}


def _pod_count(neighbours: int) -> int:
    return servers.WEB_REPLICAS + 1 + neighbours


def _lay_out(cluster: RealCluster, *, neighbours: int) -> None:
    """Spread the pods evenly, as kube-scheduler does with equal requests, but alike in every arm."""
    plane, nodes = cluster.plane, [*cluster.nodes]
    cluster_objects.install(plane)
    servers.import_images(cluster)
    plane.admin.create("/api/v1/namespaces", {"metadata": {"name": _NAMESPACE}})
    for body in (*servers.web_objects(), *map(servers.neighbour, range(neighbours))):
        plane.admin.create(objects.collection(body, _NAMESPACE), body)
    wait_until(lambda: len(plane.admin.items(_PODS)) == _pod_count(neighbours), "all pods")
    seen = Counter[str]()
    for pod in plane.admin.items(_PODS):
        number = _app(pod).partition("-")[2]
        _bind(plane, pod, nodes[int(number or seen[_app(pod)]) % len(nodes)])
        seen[_app(pod)] += 1
    wait_until(lambda: all(map(is_healthy, plane.admin.items(_PODS))), "the pods to be Ready", timeout=120, interval=1)
    wait_until(lambda: call(servers.STORE_ADDRESS, "/SET/page", body=servers.page()) is not None, "Redis", interval=1)
    wait_until(lambda: call(servers.WEB_ADDRESS, "/page"), "nginx", interval=1)


def _app(pod: Object) -> str:
    return str(pod["metadata"]["labels"]["app"])


def _bind(plane: ControlPlane, pod: Object, node: str) -> None:
    name = pod["metadata"]["name"]
    body = {"kind": "Binding", "metadata": {"name": name}, "target": {"kind": "Node", "name": node}}
    plane.admin.create(f"{_PODS}/{name}/binding", body)


def _follow(episode: Floats, pods: Observer) -> float:
    """Give each neighbour its load, shared among its Ready pods as a Service would.

    Return the percentage of all that load for which there was no Ready pod.
    """
    demanded = served = 0.0
    began, given = time.monotonic(), dict[str, float]()
    while (slot := int((time.monotonic() - began) / SLOT_SECONDS)) < episode.shape[1]:
        ready = [pod for pod in pods.newest().values() if is_healthy(pod) and _app(pod).startswith("neighbour-")]
        replicas = Counter(map(_app, ready))
        demanded += episode[:, slot].sum()
        served += sum(episode.item(int(app.partition("-")[2]), slot) for app in replicas)
        for pod in ready:
            uid, cores = (
                pod["metadata"]["uid"],
                episode.item(int(_app(pod).partition("-")[2]), slot) / replicas[_app(pod)],
            )
            if given.get(uid) != cores and call(pod["status"]["podIP"], f"/load?jobs={cores}") is not None:
                given[uid] = cores
        time.sleep(1)
    return max(0.0, 100 * (1 - served / demanded))
