"""Plays one episode on two real nodes, each with one CPU of this machine."""

import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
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
from policies.model.rules.load import SOFT_SLO
from policies.values.signals import Floats
from sources.kube.custom_resources import records_path

SLOT_SECONDS: Final = 15
NAMESPACE: Final = "shop"
PODS: Final = f"/api/v1/namespaces/{NAMESPACE}/pods"
_QUIET_SECONDS: Final = 40  # before the neighbours begin, for the rates to fill
_PHASES: Final = (0.0, 7.5, 15.0, 22.5)  # more seconds, so that the load begins at another point of the peer's interval
_SHAPE: Final = NamespacedShape(pinned=True, kubelet_flags=("--housekeeping-interval=2s",))


def play(arm: str, episode: Floats, *, seed: int, keep: bool = False) -> Figures:
    """Return the requests' figures and the number of moves. `episode` has each neighbour's cores in each slot."""
    generator = RequestGenerator(NAMESPACE)
    places = {servers.WEB: [0, 1] * (servers.WEB_REPLICAS // 2), servers.STORE: [0]}
    places |= {f"neighbour-{number}": [number % 2] for number in range(len(episode))}
    with monitored_cluster(generator, keep=keep) as (cluster, prometheus):
        numbers = range(len(episode))
        bodies = [*servers.web_objects(), *map(servers.neighbour, numbers), *map(servers.neighbour_service, numbers)]
        lay_out(cluster, bodies, places, servers.page())
        with arms.running(arm, cluster.plane, prometheus), Observer(cluster.plane.admin, PODS) as pods, favoured():
            quiet = figures_of(generator.send(_QUIET_SECONDS + _PHASES[seed % len(_PHASES)], seed=seed))
            with ThreadPoolExecutor(1) as pool:
                following = pool.submit(follow, episode, pods)
                responses = generator.send(episode.shape[1] * SLOT_SECONDS, seed=seed)
                unserved = following.result()
            moves = len(pods.bound()) - sum(map(len, places.values()))
            rules = [one["spec"]["rule"] for one in cluster.plane.admin.items(records_path(cluster_objects.OWN))]
    others = {"moves": moves, "unserved": unserved, "quiet_slow": quiet["slow"], "quiet_p50": quiet["p50"]}
    return {**figures_of(responses), **others, "moves_for_objective": rules.count(SOFT_SLO)}


@contextmanager
def monitored_cluster(generator: RequestGenerator, *, keep: bool) -> Iterator[tuple[RealCluster, str]]:
    """Yield two nodes without a scheduler, and the URL of a Prometheus that scrapes them and the requests."""
    options = ControlPlaneOptions(kwok=False, scheduler=None, keep=keep)
    with (
        real_cluster(2, shape=_SHAPE, options=options) as cluster,
        Exporter() as exporter,
        cluster.prometheus(interval="3s", jobs=[scrape("requests", exporter.address)]) as prometheus,
    ):
        exporter.put("requests", generator.exposition)
        yield cluster, prometheus.url


def lay_out(cluster: RealCluster, bodies: Sequence[Object], places: Mapping[str, Sequence[int]], page: bytes) -> None:
    """Create the objects, and bind each app's pods to the nodes with these indexes, so that all arms begin alike."""
    plane, nodes = cluster.plane, [*cluster.nodes]
    cluster_objects.install(plane)
    servers.import_images(cluster)
    plane.admin.create("/api/v1/namespaces", {"metadata": {"name": NAMESPACE}})
    for body in bodies:
        plane.admin.create(objects.collection(body, NAMESPACE), body)
    wait_until(lambda: len(plane.admin.items(PODS)) == sum(map(len, places.values())), "all pods")
    left = {app: iter(indexes) for app, indexes in places.items()}
    for pod in plane.admin.items(PODS):
        _bind(plane, pod, nodes[next(left[_app(pod)])])
    wait_until(lambda: all(map(is_healthy, plane.admin.items(PODS))), "the pods to be Ready", timeout=120, interval=1)
    wait_until(lambda: call(servers.STORE_ADDRESS, "/SET/page", body=page) is not None, "Redis", interval=1)
    wait_until(lambda: call(servers.WEB_ADDRESS, "/page"), "nginx", interval=1)


def _app(pod: Object) -> str:
    return str(pod["metadata"]["labels"]["app"])


def _bind(plane: ControlPlane, pod: Object, node: str) -> None:
    name = pod["metadata"]["name"]
    body = {"kind": "Binding", "metadata": {"name": name}, "target": {"kind": "Node", "name": node}}
    plane.admin.create(f"{PODS}/{name}/binding", body)


def follow(episode: Floats, pods: Observer) -> float:
    """Give each neighbour its load, shared among its Ready pods as a Service would.

    Return the percentage of all that load for which there was no Ready pod.
    """
    demanded = served = 0.0
    began, given = time.monotonic(), dict[str, float]()
    while (slot := int((time.monotonic() - began) / SLOT_SECONDS)) < episode.shape[1]:
        healthy = [*filter(is_healthy, pods.newest().values())]
        ready = [pod for pod in healthy if _app(pod).startswith("neighbour-")]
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
