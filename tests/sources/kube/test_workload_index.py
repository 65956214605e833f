"""The narrow cut of a workload leaves out only what cannot concern its pod."""

import math
import threading
from contextlib import closing

import pytest

from simulator.cluster import SimulatedCluster, deployment, node
from simulator.kube.server import NonBlockingApi
from sources.kube.informers import ClusterWatch, WatchSettings
from sources.kube.workload_index import INDEXED_KINDS, WorkloadIndex


class Indexed:
    """Three replicas of `web`, and the index of a watch on them."""

    def __init__(self, cluster):
        self.server = cluster.server
        self.server.put(node("n1"), deployment("web", namespace="default", replicas=3, cores=0.1))
        cluster.run(30)
        settings = WatchSettings(kinds=INDEXED_KINDS, clock=self.server.clock)
        self.watch = ClusterWatch(NonBlockingApi(self.server, "reader"), settings=settings, on_change=self._heard)
        self.index = WorkloadIndex(self.watch)
        self.watch.step(threading.Event())
        self.pod, self.sibling, _ = self.watch.values("pods").values()

    def _heard(self, change):
        self.index.heard(change)

    def is_cut(self, selector):
        """Give the only PDB a selector, and return whether the pod's cut has it."""
        head = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget"}
        spec = {"maxUnavailable": 1, "selector": selector}
        self.server.put(head | {"metadata": {"name": "one", "namespace": "default"}, "spec": spec})
        self.watch.step(threading.Event())
        return bool(self.index.cut_pod(self.pod, ()).pdbs)


@pytest.fixture
def indexed():
    with closing(SimulatedCluster(start_after=1)) as cluster:
        yield Indexed(cluster)


@pytest.mark.parametrize(
    "selector",
    [
        {},
        {"matchLabels": {"app": "web"}},
        {"matchLabels": {"app": "web", "bayplan.dev/detached": "once it is"}},
        {"matchExpressions": [{"key": "app", "operator": "In", "values": ["api", "web"]}]},
        {"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["api"]}]},
    ],
)
def test_cut_has_a_pdb_only_while_it_may_select_the_pod(indexed, selector):
    assert indexed.is_cut(selector)
    assert not indexed.is_cut({"matchLabels": {"app": "web", "tier": "another"}})


def test_siblings_are_counted_without_being_cut(indexed):
    index, pod = indexed.index, indexed.pod

    assert index.cut_pod(pod, [indexed.sibling.uid, "gone"]).pods.keys() == {pod.uid, indexed.sibling.uid}
    assert len(index.cut_pod(pod, None).pods) == index.count_ready("default", "web", before=math.inf) == 3
    assert index.count_ready("default", "web", before=pod.ready_since - 10) == 0
