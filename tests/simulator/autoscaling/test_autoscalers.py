"""The models of Cluster Autoscaler and the HorizontalPodAutoscaler follow the originals' defaults."""

from functools import partial

import pytest

from evaluation.autoscaled.playing import count_bought_again
from evaluation.replica_autoscaler import ReplicaAutoscaler
from policies.values.cluster import CLOSED_TAINT
from policies.values.handover import DELETION_CANDIDATE
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup, ScalingLog
from simulator.cluster import SimulatedCluster, budget, daemon_set, deployment, node
from simulator.kube.objects import merged

small_node = partial(node, cores=4)
app = partial(deployment, namespace="default", replicas=1)
CLOSED = {"spec": {"taints": [{"key": CLOSED_TAINT.key, "effect": "NoSchedule"}]}}


def start(*nodes, extra=(), **group):
    """Each argument lists the Deployments of one node."""
    cluster = SimulatedCluster()
    cluster.scraper.interval = 1e9
    for number, deployments in enumerate(nodes, start=1):
        cluster.server.put(small_node(f"node-{number}"), *deployments)
        for pod in cluster.server.all("pods"):
            if "nodeName" not in pod["spec"]:
                cluster.server.bind(pod["metadata"]["name"], f"node-{number}", pod["metadata"]["namespace"])
    autoscaler = ClusterAutoscaler(cluster.server, NodeGroup(template=small_node, **group))
    cluster.server.put(*extra)
    return cluster, autoscaler.log


def run(cluster, seconds):
    for _ in range(seconds // 10):
        cluster.step()
        cluster.clock.advance(10)
    cluster.step()


def places(cluster):
    return sorted(pod["spec"].get("nodeName", "") for pod in cluster.server.all("pods"))


def taints(cluster, name):
    return [one["key"] for one in cluster.server.find("nodes", name).get("spec", {}).get("taints", ())]


def test_nodes_are_ordered_once_and_have_room_for_their_daemon_set_pods():
    agent = daemon_set("agent", namespace="kube-system", cores=1)
    cluster, log = start([], extra=[agent, app("web", replicas=3, cores=2), app("huge", cores=3.5)])

    run(cluster, 120)
    assert (log.ordered, len(cluster.server.all("nodes"))) == ([10, 10], 1)
    run(cluster, 20)

    assert places(cluster) == ["", "node-1", "node-1", "node-2", "node-2", "node-3", "node-3"]
    assert (len(log.ordered), log.node_seconds) == (2, 140 + 2 * 130)


@pytest.mark.parametrize(("most", "ordered"), [(10, 2), (2, 1)])
def test_ordering_respects_anti_affinity_and_the_maximum(most, ordered):
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}
    spec = {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}
    cluster, log = start([], extra=[app("web", replicas=3, cores=1, spec=spec)], max_size=most)

    run(cluster, 200)

    assert len(log.ordered) == ordered


def test_a_node_that_is_half_requested_is_drained_after_ten_minutes():
    cluster, log = start([app("big", cores=2.1)], [app("small", cores=1.5)])

    run(cluster, 600)
    assert (taints(cluster, "node-1"), taints(cluster, "node-2"), log.evicted) == ([], [DELETION_CANDIDATE], set())
    run(cluster, 60)

    assert (places(cluster), len(log.evicted), len(log.deleted)) == (["node-1", "node-1"], 1, 1)


@pytest.mark.parametrize(
    ("pod", "extra"),
    [
        (app("x", cores=2), []),  # fits nowhere else
        (app("x", cores=1), [daemon_set("agent", namespace="kube-system", cores=1.1)]),
        (app("x", cores=1), [budget("x", namespace="default", unavailable=0)]),
        (app("x", cores=1, annotations={"cluster-autoscaler.kubernetes.io/safe-to-evict": "false"}), []),
        (app("x", cores=1, spec={"volumes": [{"name": "scratch", "emptyDir": {}}]}), []),
        (app("x", cores=1, namespace="kube-system"), []),
    ],
)
def test_what_keeps_a_node(pod, extra):
    pinned = app("big", cores=1.5 if extra else 2.1, spec={"nodeSelector": {"kubernetes.io/hostname": "node-1"}})
    cluster, log = start([pinned], [pod], extra=extra)

    run(cluster, 700)

    assert (log.deleted, log.evicted, taints(cluster, "node-2")) == ([], set(), [])


def test_empty_nodes_go_together_with_their_daemon_set_pods_but_not_below_the_minimum():
    cluster, log = start([], [], [], [], extra=[daemon_set("agent", namespace="kube-system", cores=1)], min_size=2)

    run(cluster, 700)

    assert (log.deleted, len(places(cluster))) == ([620, 620], 2)


def test_a_closed_node_takes_no_pod_and_outlives_a_scale_up_by_ten_minutes():
    cluster, log = start([app("big", cores=3)], [], extra=[merged(small_node("node-2"), CLOSED)])
    run(cluster, 300)
    cluster.server.put(app("web", cores=3))

    run(cluster, 700)

    assert (log.ordered, log.deleted, places(cluster)) == ([310], [920], ["node-1", "node-3"])
    assert count_bought_again(log, within=3600) == 0


def test_a_drain_waits_for_the_disruption_budget():
    web = app("web", replicas=2, cores=0.5)
    cluster, log = start([app("big", cores=2.1)], [web], extra=[budget("web", namespace="default")])

    run(cluster, 620)
    assert len(log.evicted) == 1
    run(cluster, 60)

    assert (len(log.evicted), len(log.deleted)) == (2, 1)


def test_a_node_that_somebody_deletes_during_its_drain_is_forgotten():
    web = app("web", replicas=2, cores=0.5)
    cluster, log = start([app("big", cores=2.1)], [web], extra=[budget("web", namespace="default")])
    run(cluster, 620)

    cluster.server.remove("nodes", "node-2")
    run(cluster, 120)

    assert (len(log.evicted), log.deleted) == (1, [])


def test_each_order_makes_up_for_one_deletion():
    log = ScalingLog(ordered=[5, 100, 9000], deleted=[10, 20, 4000, 8000])

    assert count_bought_again(log, within=3600) == 2


def test_replicas_rise_at_once_and_fall_after_five_minutes():
    autoscaler, replicas, seen = ReplicaAutoscaler(target=1, min_replicas=2, max_replicas=9), 2, []
    for minute, cores in enumerate([2.1, 20, 7, 0, 0, 0, 0, 0]):
        seen.append(replicas := autoscaler.decide(replicas=replicas, cores=cores, now=60 * minute))

    assert seen == [2, 6, 7, 7, 7, 7, 7, 2]
