"""The predicted scores, against the simulator's separate implementation of kube-scheduler."""

import random
from dataclasses import replace

import numpy as np
import pytest

from policies.feasibility.occupancy import Occupancy
from policies.feasibility.preferences import spread_excess
from policies.feasibility.replacement import Replacements
from policies.feasibility.scheduler_scores import PodToPlace, score_nodes, scored_share
from policies.values.index import ClusterIndex
from policies.values.pods import SpreadConstraint
from simulator.kube.encoding import encode_pod
from simulator.scheduling.cache import SchedulerOccupancy
from simulator.scheduling.pods import read_pod
from simulator.scheduling.scores import score
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.depth import depth
from tests.policies.feasibility.places import occupied
from tests.policies.preferring import HOST, ZONE, of_app, preferring, random_nodes, random_pods


def simulated_scores(pod, nodes, pods, feasible):
    occupancy = SchedulerOccupancy(make_cluster(nodes))
    for one in pods:
        occupancy.enter(read_pod(encode_pod(one, now=NOW)))
    info = read_pod(encode_pod(replace(pod, uid="new", node=None), now=NOW))
    return score(info, occupancy, np.flatnonzero(feasible), of_app(pod.labels["app"])).tolist()


@pytest.mark.slow
@pytest.mark.hypothesis  # selects it for `make test-deep`
@pytest.mark.parametrize("original", ["gone", "terminating", "running"])
def test_scores_are_those_of_the_simulated_scheduler(original):
    for seed in range(depth(25, 1000)):
        rng = random.Random(seed)
        nodes = random_nodes(rng, 6)
        nodes[0] = replace(nodes[0], labels={key: value for key, value in nodes[0].labels.items() if key != ZONE})
        pods = random_pods(rng, nodes)
        cluster, pod = make_cluster(nodes, pods), rng.choice(pods)
        seen = {"gone": None, "terminating": replace(pod, terminating=True), "running": pod}[original]
        feasible = np.array([rng.random() < 0.8 for _ in nodes[1:]] + [True])
        spread, built_in = Replacements(cluster).default_spread(pod, pod.scheduler_name)
        placing = PodToPlace(pod=pod, original=seen, default_spread=spread, built_in=built_in)

        scores = score_nodes(placing, Occupancy(ClusterIndex(cluster, ())), feasible)

        others = [one for one in pods if one is not pod] + ([seen] if seen else [])
        assert scores[feasible].tolist() == simulated_scores(pod, nodes, others, feasible), seed
        assert (scores[~feasible] == -1).all()


@pytest.mark.parametrize(
    ("nodes", "feasible", "share"),
    [(100, 100, 1), (200, 200, 0.5), (1000, 1000, 0.42), (1000, 300, 1), (9000, 900, 0.5)],
)
def test_scheduler_scores_only_a_sample_of_a_large_cluster(nodes, feasible, share):
    assert scored_share(nodes, feasible) == share


@pytest.mark.parametrize(("namespace", "excess"), [("default", [1, 0]), ("other", [0, 0])])
def test_a_soft_spread_counts_only_pods_of_its_namespace(namespace, excess):
    carrier = make_pod(**preferring(spread=[SpreadConstraint(HOST, 1, of_app("web"))]))
    occupancy = occupied([make_node("n1"), make_node("n2")], [carrier])

    assert spread_excess(make_pod("new", node=None, namespace=namespace), occupancy).tolist() == excess
