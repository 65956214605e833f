"""Pods that can never move gather on few nodes, with the shipped extender in the simulated cluster."""

from collections import Counter
from contextlib import closing

import pytest
import yaml

from simulator.cluster import SimulatedCluster, deployment, node
from simulator.services import policy_file

VETO = {"karpenter.sh/do-not-disrupt": "true"}


def policy(mode):
    settings = {
        "apiVersion": "bayplan.dev/v1alpha1",
        "kind": "Policy",
        "signals": {"source": "none"},
        "scope": {"schedulerNames": ["default-scheduler"]},
        "enforce": ["*"],
        "plan": {"consolidation": {"mode": mode}},
    }
    return policy_file(yaml.safe_dump(settings))


def cluster_under(mode):
    cluster = SimulatedCluster()
    cluster.server.put(*(node(f"n{at}", cores=8) for at in range(8)))
    cluster.install_extender(policy(mode))
    cluster.run(2)
    return closing(cluster)


def start(cluster, name, *, replicas=1, cores=1, annotations=VETO, spec=None):
    """Start a Deployment, and return how many of its pods each node has."""
    fields = {"replicas": replicas, "cores": cores, "annotations": annotations, "spec": spec}
    cluster.server.put(deployment(name, namespace="shop", **fields))
    cluster.run(2)
    pods = (raw for raw in cluster.server.peek("pods") if raw["metadata"].get("labels", {}).get("app") == name)
    return Counter(raw["spec"].get("nodeName") for raw in pods)


def pinned_by_ten_workloads(cluster):
    return sum((start(cluster, f"app{at}") for at in range(10)), Counter())


@pytest.mark.slow
def test_far_fewer_nodes_are_pinned_and_a_full_one_keeps_no_pod_pending():
    with cluster_under("observe") as cluster:
        assert len(pinned_by_ten_workloads(cluster)) == 8
    with cluster_under("enforce") as cluster:
        assert sorted(pinned_by_ten_workloads(cluster).values()) == [2, 8]

        metrics = cluster.extender.service.memory.metrics.registry
        assert metrics.get_sample_value("bayplan_extender_pinned_nodes") == 2
        assert metrics.get_sample_value("bayplan_extender_immovable_pods_total", {"result": "gathered"}) == 8


def test_replicas_movable_pods_and_preferences_are_left_to_kube_scheduler():
    with cluster_under("enforce") as cluster:
        (first,) = start(cluster, "first")
        assert first not in start(cluster, "movable", annotations={})

        other = min({f"n{at}" for at in range(8)} - {first})
        term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [other]}]}
        preferred = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1, "preference": term}]}
        assert start(cluster, "choosy", spec={"affinity": {"nodeAffinity": preferred}}) == {other: 1}

        burst = start(cluster, "burst", replicas=4)
        assert (len(burst), burst[first], burst[other]) == (4, 1, 1)


def test_a_reloaded_policy_finds_the_pins_that_were_there_before():
    with cluster_under("off") as cluster:
        (first,) = start(cluster, "first")
        cluster.extender.service.use_policy(policy("enforce").current)
        start(cluster, "movable", annotations={})

        assert start(cluster, "second") == {first: 1}
        pod = next(raw for raw in cluster.server.peek("pods") if raw["metadata"]["name"].startswith("first"))
        assert cluster.extender.service.explain("shop", pod["metadata"]["name"])["immovable"]["rail"] == "veto"
