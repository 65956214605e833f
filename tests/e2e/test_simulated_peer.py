"""The real kubernetes-sigs/descheduler acts on a simulated cluster, as in the evaluation. No control plane runs."""

from contextlib import closing
from dataclasses import replace

import numpy as np
import pytest

from evaluation.peer.program import PeerSettings
from evaluation.peer.server import PeerError
from evaluation.recorded import services
from simulator.cluster import SimulatedCluster, budget, deployment, node
from tests.evaluation.recorded_load import hot_node

pytestmark = pytest.mark.evictors

SETTINGS = PeerSettings(low=50, high=90)


@pytest.fixture
def cluster():
    """Three pods use all the CPU of n0, and n1 is empty."""
    loads = services.RecordedDemand()
    loads.play([6.0])
    with closing(SimulatedCluster(loads=loads)) as made:
        made.server.put(node("n0"), deployment("w0", namespace="shop", replicas=3, cores=1))
        made.run(10)
        made.server.put(node("n1"))
        yield made


def test_one_eviction_relieves_an_overloaded_node_and_counts_as_a_move():
    history = hot_node(2)  # ten pods for ten minutes
    history = replace(history, movable=history.workload == 0)

    figures = services.play(history, SETTINGS, seed=0)

    assert figures["moves"] == pytest.approx(100 * 1 / (10 * 600 / 86400))
    assert figures["hot_pod_time"] < services.play(history, None, seed=0)["hot_pod_time"] / 4


def test_with_only_protected_pods_the_run_equals_that_of_kube_scheduler_alone():
    history = replace(hot_node(2), movable=np.zeros(10, bool))

    assert services.play(history, SETTINGS, seed=0) == services.play(history, None, seed=0)


@pytest.mark.parametrize(("unavailable", "evictions"), [(0, 0), (1, 1), (3, 2)])
def test_a_cycle_evicts_what_its_limit_and_the_pdb_allow(cluster, unavailable, evictions):
    cluster.server.put(budget("w0", namespace="shop", unavailable=unavailable))

    with replace(SETTINGS, per_node=2).running(cluster) as server:
        cluster.run(61)

    assert server.evictions == evictions


def test_a_node_without_usage_fails_the_run(cluster):
    cluster.lose_scrapes("n1", 600)

    with SETTINGS.running(cluster), pytest.raises(PeerError, match="unable to find metric entry for n1"):
        cluster.run(61)


def test_a_policy_that_the_program_rejects_fails_the_run(cluster):
    with PeerSettings(low=90, high=50).running(cluster), pytest.raises(PeerError, match=r"(?s)has ended.*thresholds"):
        cluster.run(61)
