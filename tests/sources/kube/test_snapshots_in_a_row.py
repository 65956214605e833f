"""A watch builds each snapshot from the one before, and still shows what a list of the whole cluster shows."""

import random
import threading
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.objectives.evaluation import LiveBoundPods
from policies.values.index import ClusterIndex
from simulator.clock import ManualClock
from simulator.kube.objects import merged
from simulator.kube.server import ApiServer, NonBlockingApi
from sources.kube.informers import ClusterWatch, WatchSettings
from sources.kube.listing import list_cluster
from sources.kube.refreshing import RefreshTarget
from tests.raw import raw_node, raw_workload

NODES = ("n1", "n2", "n3")
KINDS = ("pods", "pods", "pods", "replicasets", "deployments")
PATCHES = {
    "pods": [
        {"status": {"phase": "Succeeded"}},
        {"status": {"conditions": [{"type": "Ready", "status": "False"}]}},
        {"status": {"nominatedNodeName": "n2"}},
        {"metadata": {"labels": {"app": "other"}}},
        {"metadata": {"ownerReferences": None}},
    ],
    "replicasets": [{"spec": {"replicas": 7}}, {"metadata": {"ownerReferences": None}}],
    "deployments": [{"spec": {"replicas": 1}}],
}


def change(server, chance):
    kind = chance.choice(KINDS)
    found = server.all(kind)
    if not found or chance.random() < 0.25:
        nodes = chance.choices((*NODES, None), k=3)
        name, namespace = chance.choice([("web", "a"), ("api", "a"), ("db", "b")])
        server.put(*raw_workload(name, nodes=nodes, namespace=namespace))
        return
    raw = chance.choice(found)
    if chance.random() < 0.3:
        server.remove(kind, raw["metadata"]["name"], raw["metadata"]["namespace"])
    else:
        server.put(merged(raw, chance.choice(PATCHES[kind])))


def lookups(cluster):
    view = ClusterIndex(cluster, ())
    groups = (view.pods_on, view.unready_of, {ref: view.pods_in(ref) for ref in cluster.workloads})
    unordered = [{key: {pod.uid: pod for pod in pods} for key, pods in one.items()} for one in groups]
    return replace(cluster, now=0), unordered, view.requested_on, LiveBoundPods.of(cluster).by_name


@pytest.mark.slow
@given(st.integers(0, 2**32))
def test_snapshots_equal_lists_whatever_changes_and_is_reread_in_between(seed):
    chance, clock = random.Random(seed), ManualClock()
    server = ApiServer(clock)
    server.put(*map(raw_node, NODES))
    watch = ClusterWatch(NonBlockingApi(server, "test"), settings=WatchSettings(clock=clock))
    for _ in range(8):
        for _ in range(chance.randrange(4)):
            change(server, chance)
        watch.step(threading.Event())
        listed = list_cluster(server)

        assert lookups(watch.snapshot()) == lookups(listed)
        for pod in [*listed.pods.values()][:1]:
            target = RefreshTarget(pod=pod, workload=listed.workload_of.get(pod.uid), destination="n2")
            assert lookups(watch.refreshed(target)) == lookups(listed)


class _LargeCluster:
    """A watched cluster whose three pods count as many, and the last check of the pod of `web`."""

    def __init__(self, monkeypatch):
        monkeypatch.setattr("sources.kube.informers.LONG_LIST", 3)
        self.clock = ManualClock()
        self.server = ApiServer(self.clock)
        self.server.put(*map(raw_node, NODES))
        for name, node in zip(("web", "at-destination", "elsewhere"), NODES, strict=True):
            self.server.put(*raw_workload(name, nodes=[node], namespace="a"))
        self.watch = ClusterWatch(NonBlockingApi(self.server, "test"), settings=WatchSettings(clock=self.clock))
        self.watch.step(threading.Event())
        cluster = self.watch.snapshot()
        pod = next(pod for pod in cluster.pods.values() if pod.node == "n1")
        self._target = RefreshTarget(pod=pod, workload=cluster.workload_of[pod.uid], destination="n2")

    def remove_pods(self):
        for raw in self.server.all("pods"):
            self.server.remove("pods", raw["metadata"]["name"], "a")
        self.watch.step(threading.Event())

    def nodes_with_pods(self):
        return {pod.node for pod in self.watch.refreshed(self._target).pods.values()}


def test_checks_within_a_second_share_only_the_pods_that_the_move_does_not_depend_on(monkeypatch):
    cluster = _LargeCluster(monkeypatch)
    assert cluster.nodes_with_pods() == {*NODES}
    cluster.remove_pods()

    assert cluster.nodes_with_pods() == {"n3"}
    cluster.clock.advance(1)
    assert cluster.nodes_with_pods() == set()


@pytest.mark.parametrize("read_for_decision", ["snapshot", "current_pods"])
def test_a_check_never_sees_older_pods_than_the_decision(monkeypatch, read_for_decision):
    cluster = _LargeCluster(monkeypatch)
    cluster.nodes_with_pods()
    cluster.remove_pods()
    getattr(cluster.watch, read_for_decision)()

    assert cluster.nodes_with_pods() == set()


def test_pods_of_a_stale_watch_are_not_shared_once_it_has_recovered(monkeypatch):
    cluster = _LargeCluster(monkeypatch)
    cluster.clock.advance(3600)
    assert "pods" in cluster.watch.troubles()
    cluster.nodes_with_pods()
    cluster.remove_pods()

    assert cluster.nodes_with_pods() == set()
