"""Every node that has lost points gets a reason."""

from policies.placement.filter import PlacementView
from policies.placement.score_reasons import explain_scores
from policies.placement.siblings import Siblings
from tests.extender.scores.ranked import POLICY, extender, pod


def reasons(cpu, limits, *, siblings=(), more=()):
    scene = extender(cpu, limits)
    view = PlacementView(
        scope=scene.policy.scope,
        buoyancy=POLICY.buoyancy,
        ratings=scene.board.ratings,
        siblings_of=lambda _pod: Siblings(nodes=siblings),
    )
    return explain_scores(pod("shop", "new"), [*cpu, *more], view)


def test_calm_nodes_need_no_reason():
    assert reasons({"n3": 0.1, "n4": 0.4}, {}, siblings=["n3"]) == {}


def test_each_kind_of_loss_has_its_reason():
    cpu = {"n1": 0.4, "n3": 0.0, "n4": 0.1, "n5": 0.55, "n6": 0.7, "n7": 0.95}

    assert reasons(cpu, {"day": 0.6, "shop": 0.75}, siblings=["n3"]) == {
        "n1": "it would be near overload, or near the load that a service tolerates",
        "n3": "other nodes keep the replicas further apart",
        "n5": "the pod would miss its objective here",
        "n6": "it would be overloaded with the pod",
        "n7": "it is overloaded",
    }


def test_unmeasured_node_is_not_called_overloaded():
    found = reasons({"n3": 0.1, "n4": 0.95, "n5": 0.95}, {}, more=["silent"])

    assert found["silent"] == "it is not fully measured, so it counts as no better than the median node"
