"""Who drains a node, and for how long its evictions may be held."""

import math

import pytest

from policies.drains.deadlines import deadline_of, end_by_notice, identify_drainer, longest_hold, slowdown_of
from policies.model.drains import Drains
from policies.values.drains import Drainer
from tests.builders import NOW, make_node
from tests.policies.drains.cases import POD, REFUSING, make_context, make_hold, table, tainted


@pytest.mark.parametrize(
    ("caller", "taints", "cordoned_by", "expected"),
    [
        ("ops", [], "kubectl", Drainer.KUBECTL),
        ("ops", ["other"], "kubectl-cordon", Drainer.KUBECTL),
        ("ops", [], "", Drainer.UNKNOWN),
        ("system:serviceaccount:ops:script", [], "kubectl", Drainer.UNKNOWN),
        ("aksService", [], "kubectl", Drainer.PATIENT),
        ("service-1@container-engine-robot.iam.gserviceaccount.com", [], "", Drainer.PATIENT),
        ("aksService", ["ToBeDeletedByClusterAutoscaler"], "", Drainer.CLUSTER_AUTOSCALER),
        ("aksService", ["karpenter.sh/disrupted"], "", Drainer.KARPENTER),
        ("ops", ["karpenter.sh/disruption"], "kubectl", Drainer.KARPENTER),
    ],
)
def test_drainer(caller, taints, cordoned_by, expected):
    assert identify_drainer(caller, tainted(*taints), Drains(), cordoned_by=cordoned_by) is expected


@pytest.mark.parametrize(
    ("drainer", "node", "seconds"),
    [
        (Drainer.UNKNOWN, make_node(), 90),
        (Drainer.CLUSTER_AUTOSCALER, make_node(), 90),
        (Drainer.PATIENT, make_node(), 300),
        (Drainer.KUBECTL, tainted("other"), 300),
        (Drainer.KUBECTL, tainted("aws-node-termination-handler/spot-itn"), 90),
        (Drainer.KUBECTL, None, 90),
        (Drainer.KARPENTER, make_node(labels={"karpenter.sh/capacity-type": "on-demand"}), 300),
        (Drainer.KARPENTER, make_node(labels={"karpenter.sh/capacity-type": "spot"}), 90),
    ],
)
def test_longest_hold(drainer, node, seconds):
    assert longest_hold(drainer, node, Drains()) == seconds


@pytest.mark.parametrize(
    ("stored", "settings", "seconds"),
    [(0, {}, 90), (NOW + 200, {}, 200), (NOW + 900, {}, 300), (NOW + 900, {"deadline": 600}, 600)],
)
def test_stored_deadline_is_capped_by_the_policy(stored, settings, seconds):
    assert deadline_of(make_hold(age=0, deadline=stored), Drains(**settings)) == NOW + seconds


@pytest.mark.parametrize(("pods", "factor"), [(1, 1), (99, 1), (100, 2), (399, 4), (5000, 5)])
def test_slowdown(pods, factor):
    assert slowdown_of(pods) == factor


SPOT = {"labels": {"karpenter.sh/capacity-type": "spot"}}
DISRUPTED = {"node": SPOT | {"taints": tainted("karpenter.sh/disrupted").taints}}
NOTICES = {
    "none": ({}, {}, math.inf),
    "known from the start": (DISRUPTED, {"release_by": NOW + 7}, 7),
    "a PDB refuses": (DISRUPTED | REFUSING, {"release_by": NOW + 7}, math.inf),
    "deleted node": (DISRUPTED, {"node": "n9"}, math.inf),
    "open node": ({"node": SPOT | {"cordoned": False}}, {}, math.inf),
    "unknown drainer": ({"node": SPOT}, {}, 0),
    "the node tells who drains": (DISRUPTED, {}, 75),
    "the leader has told": ({"node": SPOT}, {"drainer": Drainer.KUBECTL, "changed_at": NOW}, 75),
}


@table(("given", "hold", "seconds"), NOTICES)
def test_end_by_notice(given, hold, seconds):
    assert end_by_notice(make_hold(age=0, **hold), POD, make_context(given)) == NOW + seconds
