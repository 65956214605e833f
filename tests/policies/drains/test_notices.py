"""Which nodes are being drained, how long their notice lets a pod wait, and whether another node may come."""

import math

import pytest

from policies.drains.new_nodes import may_grow, why_no_node_comes, why_room_stays_short
from policies.drains.notices import is_draining, shutdown_time, spare_time
from policies.model.drains import Drains
from policies.values.drains import Drainer
from policies.values.pods import Constraints, Owner, Phase, Toleration
from policies.values.resources import NodeSelectorTerm, Operator, Requirement
from tests.builders import NOW, make_node, make_pod, make_workload
from tests.policies.drains.cases import tainted

SPOT = {"karpenter.sh/capacity-type": "spot"}
NOTICE = tainted("aws-node-termination-handler/spot-itn")


@pytest.mark.parametrize(
    ("node", "draining"),
    [
        (make_node(labels=SPOT), False),
        (tainted("DeletionCandidateOfClusterAutoscaler"), False),
        (make_node(cordoned=True), True),
        (make_node(terminating=True), True),
        (tainted("karpenter.sh/disrupted"), True),
        (tainted("aws-node-termination-handler/scheduled-maintenance"), True),
    ],
)
def test_is_draining(node, draining):
    assert is_draining(node) == draining


@pytest.mark.parametrize(
    ("node", "drainer", "shutdown", "seconds"),
    [
        (make_node(), Drainer.UNKNOWN, 30, math.inf),
        (None, Drainer.UNKNOWN, 30, math.inf),
        (make_node(labels=SPOT), Drainer.KARPENTER, 85, 20),
        (make_node(labels=SPOT), Drainer.KARPENTER, 86, 0),
        (make_node(labels=SPOT), Drainer.PATIENT, 30, 25),
        (make_node(labels=SPOT), Drainer.UNKNOWN, 30, 0),
        (make_node(labels=SPOT), Drainer.CLUSTER_AUTOSCALER, 30, math.inf),
        (make_node(labels=SPOT | {"karpenter.azure.com/sku-cpu": "2"}), Drainer.KARPENTER, 0, 0),
        (make_node(labels={"cloud.google.com/gke-spot": "true"}), Drainer.KUBECTL, 0, 0),
        (tainted("remediator.kubernetes.azure.com/unschedulable"), Drainer.KUBECTL, 0, 0),
        (NOTICE, Drainer.CLUSTER_AUTOSCALER, 30, 75),
        (NOTICE, Drainer.UNKNOWN, 30, 75),
    ],
)
def test_spare_time(node, drainer, shutdown, seconds):
    assert spare_time(node, drainer, shutdown=shutdown) == seconds


@pytest.mark.parametrize(("drainer", "seconds"), [(Drainer.KUBECTL, 1), (Drainer.PATIENT, 8), (Drainer.KARPENTER, 19)])
def test_pods_that_are_evicted_later_keep_their_time(drainer, seconds):
    daemon, tolerant = Owner("DaemonSet", "agent"), Constraints(tolerations=(Toleration(operator="Exists"),))
    neighbours = [
        make_pod(grace_seconds=2, priority_class="system-cluster-critical"),
        make_pod(grace_seconds=8),
        make_pod(grace_seconds=16, owner=daemon),
        make_pod(grace_seconds=4, owner=daemon),
        make_pod(grace_seconds=32, owner=daemon, constraints=tolerant),
        make_pod(grace_seconds=64, terminating=True),
        make_pod(grace_seconds=128, static=True),
        make_pod(grace_seconds=256, phase=Phase.FAILED),
    ]
    assert shutdown_time(1, neighbours, tainted("karpenter.sh/disrupted"), drainer) == seconds


@pytest.mark.parametrize(
    ("node", "autoscalers", "grows"),
    [
        ({"created_at": NOW}, 0, False),
        ({}, 1, True),
        ({"labels": {"node.kubernetes.io/instance-type": "m5.large"}}, 0, True),
        ({"labels": {"node.kubernetes.io/instance-type": "k3s"}}, 0, False),
        ({"ready": False, "created_at": NOW - 299}, 0, True),
        ({"ready": False, "created_at": NOW - 300}, 0, False),
        ({"taints": tainted("node.cilium.io/agent-not-ready").taints, "created_at": NOW}, 0, True),
    ],
)
def test_may_grow(node, autoscalers, grows):
    workloads = [make_workload(), make_workload("aws-cluster-autoscaler", wanted=autoscalers)]
    assert may_grow([make_node(**node)], workloads, now=NOW) == grows


@pytest.mark.parametrize(
    ("keys", "comes"), [(["kubernetes.io/hostname"], False), (["kubernetes.io/hostname", "a"], True)]
)
def test_no_new_node_helps_a_pod_that_names_its_nodes(keys, comes):
    terms = tuple(NodeSelectorTerm((Requirement(key, Operator.IN, ("n1",)),)) for key in keys)
    pod = make_pod(constraints=Constraints(node_terms=terms))
    assert (why_no_node_comes(pod, Drainer.KARPENTER, Drains(), is_growing=lambda: False) is None) == comes


@pytest.mark.parametrize(
    ("drainer", "noticed", "waits", "stays"),
    [
        (Drainer.KUBECTL, False, None, False),
        (Drainer.KUBECTL, True, None, True),
        (Drainer.KARPENTER, False, None, False),
        (Drainer.KARPENTER, True, None, True),
        (Drainer.CLUSTER_AUTOSCALER, False, None, True),
        (Drainer.UNKNOWN, False, None, True),
        (Drainer.UNKNOWN, False, True, False),
        (Drainer.KARPENTER, False, False, True),
    ],
)
def test_a_new_node_comes_too_late_for_a_brief_drain(drainer, noticed, waits, stays):
    settings = Drains.model_validate({"waitForNodes": waits})
    assert bool(why_room_stays_short(drainer, settings, noticed=noticed, is_growing=lambda: True)) == stays


@pytest.mark.parametrize(("key", "comes"), [("kubernetes.io/hostname", False), ("pool", True)])
def test_a_node_selector_may_name_a_node_too(key, comes):
    pod = make_pod(constraints=Constraints(node_selector=((key, "n1"),)))
    assert (why_no_node_comes(pod, Drainer.KUBECTL, Drains(), is_growing=lambda: True) is None) == comes
