"""The experiment in which a good placement exists: servers that cannot move, beside a neighbour that can."""

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from statistics import fmean
from typing import Final

import numpy as np

from controlplane.evictors import software
from controlplane.nodes.cluster import RealCluster
from controlplane.nodes.weights import PodWeights
from controlplane.objects import Object
from controlplane.observer import Observer
from evaluation import pages
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultSet
from evaluation.latency import arms, playing, priority, servers
from evaluation.latency.clients import OBJECTIVE, RequestGenerator, figures_of

_ARMS: Final = {
    "stock": "stock",
    "hand": "placed by hand",
    "peer": arms.ARMS["peer"],
    "v2": "`recommended-v2`",
    "annotated": "`recommended-v2` with the annotation",
}
_GOAL: Final = f"p90 <= {1000 * OBJECTIVE:g}ms"
# Each neighbour's use in cores, request in millicores, and node. With the servers', the nodes' requests are even.
_NEIGHBOURS: Final = ((0.28, 280, 0),) * 2 + ((0.07, 140, 1),) * 5
_SECONDS: Final = dict.fromkeys(_ARMS, 240) | {"stock": 120, "hand": 120}  # nothing changes in these two


def _measure(run: ExperimentRun) -> Figures:
    servers.prepare_machine()
    software.ensure()
    arm = str(run.settings["arm"])
    return _play(arm, _SECONDS[arm], seed=run.seed)


def _play(arm: str, seconds: int, *, seed: int, keep: bool = False) -> Figures:
    """Begin load, requests and the arm's programs at once, so that the figures include the wait for a move."""
    generator, places = RequestGenerator(playing.NAMESPACE), _places(arm)
    page = servers.page()[: servers.SHORT_PAGE_BYTES]
    episode = np.tile([[cores] for cores, _, _ in _NEIGHBOURS], seconds // playing.SLOT_SECONDS)
    with playing.monitored_cluster(generator, keep=keep) as (cluster, prometheus):
        playing.lay_out(cluster, _bodies(cluster, annotated=arm == "annotated"), places, page)
        with Observer(cluster.plane.admin, playing.PODS) as pods, priority.in_real_time(), ThreadPoolExecutor() as pool:
            following = pool.submit(playing.follow, episode, pods, PodWeights(cluster))
            sending = pool.submit(generator.send, seconds, seed=seed)
            priority.keep_real_time_from_children()
            with arms.running(arm, cluster.plane, prometheus):
                responses, unserved = sending.result(), following.result()
                bound = sorted(at for _, at in pods.bound().values())
    moves = [at - bound[0] for at in bound[len(places) :]]
    late = {f"late_{name}": value for name, value in figures_of(responses[len(responses) // 2 :]).items()}
    others = {"moves": len(moves), "first_move": min(moves, default=None), "unserved": unserved}
    return {"requests": len(responses), **figures_of(responses), **late, **others}


def _places(arm: str) -> dict[str, list[int]]:
    places = {f"neighbour-{number}": [node] for number, (_, _, node) in enumerate(_NEIGHBOURS)}
    return places | {servers.WEB: [0], servers.STORE: [0]} | ({"neighbour-0": [1]} if arm == "hand" else {})


def _bodies(cluster: RealCluster, *, annotated: bool) -> list[Object]:
    web, store, *others = servers.web_objects()
    web["spec"]["replicas"] = 1
    web["spec"]["template"]["spec"]["nodeSelector"] = {"kubernetes.io/hostname": next(iter(cluster.nodes))}
    if annotated:
        web["metadata"]["annotations"] = {"bayplan.dev/latency": _GOAL}
    requests = [(web, 100), (store, 40)]
    requests += [(servers.neighbour(number), request) for number, (_, request, _) in enumerate(_NEIGHBOURS)]
    others += map(servers.neighbour_service, range(len(_NEIGHBOURS)))
    return [*(servers.requesting(*one) for one in requests), *others]


EXPERIMENT: Final = Experiment(
    name="latency-roomy",
    runs=[ExperimentRun(settings={"arm": arm}, seed=0, cost=seconds + 30) for arm, seconds in _SECONDS.items()],
    measure=_measure,
    optional=True,  # it needs root, and an idle machine
)


def blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    """Return the table, once all arms have run."""
    found = results[EXPERIMENT.name].whole()
    head = ["", "requests", "slow, %", "against stock", "slow in the second half, %", "p99, ms", "failed", "moves"]
    rows = [[label, *_cells(found.where(arm=arm), found.where(arm="stock"))] for arm, label in _ARMS.items() if found]
    return {EXPERIMENT.name: pages.table(head, rows)}


def _cells(runs: ResultSet, stock: ResultSet) -> list[str]:
    def mean(figure: str, digits: int = 0) -> str:
        return f"{fmean(runs.values(figure)):,.{digits}f}"

    ratio = "" if runs == stock else f"{fmean(runs.values('slow')) / fmean(stock.values('slow')):.2f}"
    return [mean("requests"), mean("slow", 1), ratio, mean("late_slow", 1), *map(mean, ("p99", "failed", "moves"))]
