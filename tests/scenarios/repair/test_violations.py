"""Misplaced pods in the simulated cluster, whose scheduler shares no code with the rules."""

from contextlib import closing

import pytest

from simulator.cluster import SimulatedCluster, deployment, node, spread_over_nodes
from simulator.controllers.standard import NODES
from simulator.controllers.workloads import active
from simulator.services import SimulatedDescheduler, policy_file
from sources.kube.custom_resources import decode_plan
from tests.depth import depth

HOST = "kubernetes.io/hostname"
POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
rules: {nodeTaints: {}, nodeAffinity: {}, topologySpread: {}, nodeConditions: {conditions: [{type: Hung, for: 0s}]}}
enforce: ["*"]
eviction: {minPodAge: 0s, readyFor: 0s, surge: {enabled: true, withoutProbe: true}}
"""
STEERED = "scope: {schedulerNames: [default-scheduler]}\nsteering: {reserveDestination: true}\n"
PLANS = "plan: {violations: true, eviction: {minPodAge: 0s, minReadyReplicas: 0}}"
TAINT = {"spec": {"taints": [{"key": "repair", "effect": "NoSchedule"}]}}
HUNG = {"status": {"conditions": [{"type": "Ready", "status": "True"}, {"type": "Hung", "status": "True"}]}}


def grow(cluster, name, *workloads, cores=4):
    """Add a node, and workloads that can only start there or on earlier nodes."""
    cluster.server.put(node(name, cores=cores), *workloads)
    cluster.run(5.0)


def app(name, *, replicas=1, cores=1, **spec):
    return deployment(name, namespace="shop", replicas=replicas, cores=cores, spec=spec)


def change(cluster, name, patch):
    with cluster.server.writing() as writer:
        writer.patch(NODES, ("", name), patch, subresource="status" if "status" in patch else "")


def placement(cluster):
    running = (raw for raw in active(cluster.server.peek("pods")) if raw["metadata"]["namespace"] == "shop")
    return sorted((raw["metadata"]["labels"]["app"], raw["spec"].get("nodeName")) for raw in running)


def rules(cluster):
    return sorted(raw["spec"]["rule"] for raw in cluster.server.peek("evictionrecords"))


@pytest.fixture
def cluster():
    with closing(SimulatedCluster()) as made:
        yield made


def test_the_descheduler_alone_mends_a_taint_and_a_spread_and_then_rests(cluster):
    grow(cluster, "a", app("blog"))
    change(cluster, "a", TAINT)
    spread = spread_over_nodes("web")
    spread["topologySpreadConstraints"][0]["nodeTaintsPolicy"] = "Honor"
    grow(cluster, "b", app("web", replicas=2, **spread))
    grow(cluster, "c")
    cluster.descheduler = SimulatedDescheduler(cluster.server, cluster.scraper, policy_file(POLICY))

    cluster.run(50.0)

    assert placement(cluster)[0][1] != "a"
    assert placement(cluster)[1:] == [("web", "b"), ("web", "c")]
    assert rules(cluster) == ["nodeTaints", "topologySpread"]


def test_the_extender_keeps_a_replacement_off_emptier_nodes_with_the_condition(cluster):
    grow(cluster, "a", app("blog"), cores=16)
    grow(cluster, "b", cores=64)
    grow(cluster, "c", cores=2)
    change(cluster, "a", HUNG)
    change(cluster, "b", HUNG)
    cluster.install(POLICY + STEERED)

    cluster.run(35.0)

    assert (placement(cluster), rules(cluster)) == ([("blog", "c")], ["nodeConditions"])


def swap(cluster):
    """Both nodes are full, and the label that `db` requires passes from its node to the other."""
    grow(cluster, "a", app("db", cores=3, nodeSelector={"disk": "ssd"}))
    change(cluster, "a", {"metadata": {"labels": {"disk": "ssd"}}})
    cluster.run(15.0)
    grow(cluster, "b", app("web", cores=3))
    change(cluster, "a", {"metadata": {"labels": {"disk": None}}})
    change(cluster, "b", {"metadata": {"labels": {"disk": "ssd"}}})
    return [("db", "b"), ("web", "a")], ["nodeAffinity", "violations"]


def make_room(cluster):
    grow(cluster, "a", app("large", cores=3))
    change(cluster, "a", TAINT)
    grow(cluster, "b", app("small", cores=2))
    grow(cluster, "c", cores=2)
    return [("large", "b"), ("small", "c")], ["nodeTaints", "violations"]


def move_together(cluster):
    term = {"topologyKey": HOST, "labelSelector": {"matchLabels": {"app": "cache"}}}
    near = {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    grow(cluster, "a", app("cache"), app("web", affinity=near))
    grow(cluster, "b")
    change(cluster, "a", TAINT)
    return [("cache", "b"), ("web", "b")], ["nodeTaints", "nodeTaints"]


@pytest.mark.slow
@pytest.mark.parametrize("arrange", [swap, make_room, move_together][: depth(1, 3)])
def test_a_plan_mends_what_no_single_move_can(cluster, arrange):
    expected = arrange(cluster)
    cluster.install(POLICY + STEERED + PLANS)

    cluster.run(90.0)

    assert (placement(cluster), rules(cluster)) == expected
    (plan,) = map(decode_plan, cluster.server.peek("placementplans"))
    assert (plan.trigger, plan.phase) == ("violations", "Completed")
    assert not any("congested" in entry.reason for entry in plan.entries)
