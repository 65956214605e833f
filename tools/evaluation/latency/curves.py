"""The latency and CPU pressure of nginx and Redis, while more and more neighbours on their node begin to work.

Each node has both servers. On one they request what they need, and on the other too little; the seed decides where.
"""

import os
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import product
from pathlib import Path
from statistics import fmean
from typing import Final

from controlplane.nodes import weights
from controlplane.nodes.cluster import RealCluster, real_cluster
from controlplane.nodes.namespaced import NamespacedShape
from controlplane.objects import Object
from controlplane.observer import is_healthy
from controlplane.waiting import wait_until
from evaluation import pages
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultsError, ResultSet
from evaluation.latency import servers
from evaluation.latency.clients import call, figures_of, send_at_random, timed_get
from evaluation.latency.priority import in_real_time

_PATHS: Final = {"nginx": "/file", "redis": "/GET/page.txt"}
_MILLICORES: Final = {"honest": {"nginx": 130, "redis": 50}, "low": {"nginx": 30, "redis": 10}}
_NEIGHBOUR_MILLICORES: Final = 90  # requested, and used once it works
_LEVELS: Final = (0, 2, 4, 6, 7, 8, 9)  # working neighbours
_VALUE_BYTES: Final = 2_000
_RATE: Final = 36
_SECONDS: Final = 33
_PODS: Final = "/api/v1/namespaces/default/pods"
_WITNESS_MILLICORES: Final = 10
_LEAST_RATIO: Final = 3  # of CPU time, for nine times the request; cgroup v2 rounds small weights coarsely


def _measure(run: ExperimentRun) -> Figures:
    servers.prepare_machine()
    with real_cluster(2, shape=NamespacedShape(pinned=True)) as cluster:
        pods = _lay_out(cluster, run.seed)
        for program in cluster.plane.programs.values():
            program.pause()  # running pods need neither kubelets nor a control plane
        with in_real_time():
            figures: dict[str, float | None] = {"weight_ratio": _weight_ratio(cluster, pods)}
            for level in _LEVELS:
                figures |= _measure_level(cluster, pods, level, seed=run.seed)
    return figures


def _bodies(requests: str, node: str) -> Iterator[Object]:
    web, store, *_ = servers.web_objects()
    wanted = {
        "nginx": (web, _MILLICORES[requests]["nginx"]),
        "redis": (store, _MILLICORES[requests]["redis"]),
        "witness": (servers.neighbour(0), _WITNESS_MILLICORES),
        **{str(number): (servers.neighbour(number), _NEIGHBOUR_MILLICORES) for number in range(max(_LEVELS))},
    }
    for name, (deployment, millicores) in wanted.items():
        spec = servers.requesting(deployment, millicores)["spec"]["template"]["spec"] | {"nodeName": node}
        for container in spec["containers"]:
            container["startupProbe"] = container.pop("readinessProbe", None)  # no probes while measuring
        yield {"metadata": {"name": f"{requests}-{name}"}, "spec": spec}


def _lay_out(cluster: RealCluster, seed: int) -> dict[str, Object]:
    admin, nodes = cluster.plane.admin, [*cluster.nodes]
    servers.import_images(cluster)
    for turn, requests in enumerate(_MILLICORES, start=seed):
        for body in _bodies(requests, nodes[turn % len(nodes)]):
            admin.create(_PODS, body)
    wait_until(lambda: all(map(is_healthy, admin.items(_PODS))), "the pods to be Ready", timeout=120, interval=1)
    pods = {pod["metadata"]["name"]: pod for pod in admin.items(_PODS)}
    for requests in _MILLICORES:
        _tell(pods[f"{requests}-redis"], "/SET/page", servers.page()[:_VALUE_BYTES])
    weighing = weights.PodWeights(cluster)
    for pod in pods.values():
        weighing.apply(pod)
    return pods


def _tell(pod: Object, path: str, body: bytes | None = None) -> None:
    wait_until(lambda: call(pod["status"]["podIP"], path, body=body) is not None, f"{pod['metadata']['name']}{path}")


def _weight_ratio(cluster: RealCluster, pods: Mapping[str, Object]) -> float:
    """Let a large and a small pod compete for a CPU, and refuse to measure unless their requests decide."""
    rivals = [pods["honest-0"], pods["honest-witness"]]
    groups = [weights.pod_cgroup(cluster, pod) for pod in rivals]
    with ThreadPoolExecutor() as pool:
        before = [*map(weights.used_seconds, groups)]
        for pod in rivals:
            pool.submit(call, pod["status"]["podIP"], "/work?ms=1500")
        time.sleep(1.5)
        large, small = (weights.used_seconds(group) - used for group, used in zip(groups, before, strict=True))
    if large < _LEAST_RATIO * small:
        raise ResultsError(f"expected CPU time to follow the requests, got {large:.2f} s against {small:.2f} s")
    return large / small


def _measure_level(cluster: RealCluster, pods: Mapping[str, Object], level: int, *, seed: int) -> Figures:
    for requests, number in product(_MILLICORES, range(level)):
        _tell(pods[f"{requests}-{number}"], f"/load?jobs={_NEIGHBOUR_MILLICORES / 1000}")
    time.sleep(1)
    with ThreadPoolExecutor() as pool:
        points = {
            f"{requests}_{server}_{level}": pool.submit(
                _point, cluster, pods[f"{requests}-{server}"], _PATHS[server], seed=100 * seed + 10 * level + turn
            )
            for turn, (requests, server) in enumerate(product(_MILLICORES, _PATHS))
        }
    return {f"{point}_{name}": value for point, found in points.items() for name, value in found.result().items()}


def _point(cluster: RealCluster, pod: Object, path: str, *, seed: int) -> Figures:
    began, before = time.monotonic(), _counters(cluster, pod)
    responses = send_at_random(partial(timed_get, pod["status"]["podIP"], path), _SECONDS, rate=_RATE, seed=seed)
    after, seconds = _counters(cluster, pod), time.monotonic() - began
    return {**figures_of(responses), **{name: 100 * (after[name] - before[name]) / seconds for name in after}}


def _counters(cluster: RealCluster, pod: Object) -> dict[str, float]:
    """Return counters in seconds. The node's use is that of its CPU, so it includes the machine's other work."""
    node, group = weights.node_of(cluster, pod), weights.pod_cgroup(cluster, pod)
    ticks = {name: rest for name, *rest in map(str.split, Path("/proc/stat").read_text().splitlines())}
    idle = sum(map(int, ticks[f"cpu{node.cpus[0]}"][3:5])) / os.sysconf("SC_CLK_TCK")
    return {
        "node_use": time.monotonic() - idle,
        "pods_use": weights.used_seconds(node.cgroup / "kubepods"),
        "node_pressure": weights.waited_seconds(node.cgroup / "kubepods"),
        "use": weights.used_seconds(group),
        "pressure": weights.waited_seconds(group),
    }


EXPERIMENT: Final = Experiment(
    name="latency-curves",
    runs=[ExperimentRun(settings={}, seed=0, cost=270)],
    measure=_measure,
    optional=True,  # it needs root, and an idle machine
)


def blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    """Return the table of the rounds' means."""
    found = results[EXPERIMENT.name]
    head = ["servers' requests", "pods' use, %", "CPU's use, %"]
    head += [f"{server}: {what}" for server in ("nginx", "Redis") for what in ("p50, ms", "p99, ms", "pressure, %")]
    rows = [_row(found, requests, level) for requests, level in product(_MILLICORES, _LEVELS) if found]
    return {EXPERIMENT.name: pages.table(head, rows)}


def _row(found: ResultSet, requests: str, level: int) -> list[str]:
    def mean(server: str, figure: str) -> float:
        return fmean(found.values(f"{requests}_{server}_{level}_{figure}"))

    uses = (f"{mean('nginx', figure):.0f}" for figure in ("pods_use", "node_use"))
    return [requests, *uses, *(f"{mean(*cell):.1f}" for cell in product(_PATHS, ("p50", "p99", "pressure")))]
