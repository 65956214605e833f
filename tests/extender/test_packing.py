"""With `plan.consolidation.pack`, the extender prefers the fullest node that a pod's expected peak allows."""

from dataclasses import replace

import pytest

from policies.placement.filter import PlacementView
from policies.placement.prioritize import fullest_node_for
from policies.placement.requested_shares import RequestedShares
from policies.values.cluster import CLOSED_TAINT
from policies.values.pods import Owner
from tests.builders import make_node, make_pod
from tests.extender.scores.ranked import POLICY, Extender

ZONE = "topology.kubernetes.io/zone"

REQUESTED = {"silent": 3500, "n1": 3000, "n2": 2500, "n3": 500, "n4": 100}
CPU = {"n1": 0.25, "n2": 0.25, "n3": 0.1, "n4": 0.1}


def replica(name="new", node=None, *, workload="shop", revision="1"):
    return make_pod(name, node=node, owner=Owner("StatefulSet", workload, revision))


def shares(*, nodes=None, pods=()):
    fillers = [make_pod(name, node=name, cpu=cpu) for name, cpu in REQUESTED.items()]
    made = [make_node(name, **(nodes or {}).get(name, {})) for name in REQUESTED]
    return RequestedShares(POLICY, made, (*fillers, *pods))


def chosen(*, pod=None, llc=None, coming=(), kept_room=(), **cluster):
    extender, pod = Extender(CPU, llc=llc), pod or replica()
    view = PlacementView(scope=extender.policy.scope, buoyancy=POLICY.buoyancy, ratings=extender.board.ratings)
    packing = shares(**cluster).packing(pod, coming=coming)
    return fullest_node_for(pod, [*REQUESTED], replace(view, packing=packing, kept_room=kept_room))


def test_a_pod_skips_the_fuller_nodes_that_are_unmeasured_or_peak_when_it_does():
    assert chosen() == "n2"


@pytest.mark.parametrize(
    "changes",
    [
        pytest.param({"llc": {"n2": 0.8}}, id="contended otherwise"),
        pytest.param({"kept_room": ["n2"]}, id="kept room"),
        pytest.param({"nodes": {"n2": {"taints": (CLOSED_TAINT,)}}}, id="closed"),
        pytest.param({"nodes": {"n2": {"extended": {"nvidia.com/gpu": 1}}}}, id="accelerators"),
        pytest.param({"pods": [replica("old", "n2")]}, id="its only other replica"),
        pytest.param({"coming": [(replica("other"), "n2")]}, id="a replica about to be bound"),
        pytest.param({"coming": [(replica("x", workload="night", revision="x"), "n2")]}, id="load about to be bound"),
        pytest.param({"pods": [replica("old", "n4")], "nodes": {"n3": {"labels": {ZONE: "b"}}}}, id="a fuller zone"),
    ],
)
def test_a_node_is_passed_over(changes):
    assert chosen(**changes) == "n3"


def test_a_rollout_may_replace_a_pod_on_its_own_node():
    assert chosen(pods=[replica("old", "n2", revision="0")]) == "n2"


def test_a_pod_without_history_is_not_packed():
    assert chosen(pod=replica(workload="unknown")) is None


def test_deleted_pods_and_nodes_are_forgotten():
    index = shares(pods=[replica("old", "n2")])

    index.set_pod("uid-old", None)
    index.set_node("n1", None)

    packing = index.packing(replica())
    assert (packing.replicas, packing.requested["n2"], "n1" in packing.requested) == ({}, 0.625, False)
