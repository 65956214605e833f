"""Pods that are not held, or only briefly: a sibling serves, the node will not wait, or waiting cannot help."""

import pytest

from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import node
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from sources.kube.listing import list_cluster
from tests.scenarios.drains.views import preview

AWS = {"eks.amazonaws.com/capacityType": "SPOT"}
AZURE = {"kubernetes.azure.com/priority": "spot"}
HANDLER = {"user": "system:serviceaccount:kube-system:aws-node-termination-handler", "manager": "handler"}


def on_two_nodes(site, *, leader=False, **workload):
    site.server.put(node("n0"))
    return site.add(replicas=2, **workload).start(leader=leader)


@pytest.mark.parametrize(
    ("drains", "pdb", "took"),
    [
        ({}, None, 0),
        ({}, {"minAvailable": 1}, 0),
        ({}, {"minAvailable": 2}, None),
        ({"fullCapacity": True}, None, None),
    ],
)
def test_a_pod_that_can_be_spared_goes_at_once(new_site, drains, pdb, took):
    site = on_two_nodes(new_site(drains=drains), pdb=pdb)
    drain = site.drain()
    site.run(1)
    assert (drain.took, len(site.holds())) == (took, int(took is None))


@pytest.mark.slow
def test_two_drains_at_once_take_one_replica_and_wait_for_the_other(new_site):
    site = on_two_nodes(new_site(), leader=True)
    drains = [site.drain("n0"), site.drain("n1")]  # each replica of the webhook is asked once, and has seen neither
    site.run(50)
    assert drains[0].took == 0 < drains[1].took
    assert not site.gaps


def test_a_listed_caller_cannot_take_both_replicas_from_open_nodes(new_site):
    site = on_two_nodes(new_site(drains={"heldCallers": ["tool"]}))
    assert [bool(site.refusal(name, "tool")) for name in site.names()] == [False, True]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("labels", "how", "start", "grace", "took"),
    [
        (AWS, HANDLER, 8, 60, 10),  # without readyFor
        (AWS, HANDLER, 70, 60, 45),
        ({}, HANDLER, 70, 60, 45),
        (AWS, HANDLER, 8, 110, 0),
        (AWS, {"user": "tool", "manager": "tool"}, 8, 30, 0),
        (AZURE, {"user": "aksService"}, 2, 5, 0),
    ],
)
def test_a_notice_leaves_the_pod_its_grace_period(new_site, labels, how, start, grace, took):
    site = new_site(start_after=start).add(pod={"terminationGracePeriodSeconds": grace})
    site.edit("nodes", "n1", {"metadata": {"labels": labels}})
    drain = site.start().drain(**how)
    site.run(took + 1)
    assert drain.took == took
    assert bool(site.gaps) == (took < start)


def test_a_notice_that_comes_during_a_hold_ends_it(new_site):
    site = new_site().add().start()
    drain = site.drain()
    site.run(2)
    taint = {"key": "cloud.google.com/impending-node-termination", "effect": "NoSchedule"}
    site.edit("nodes", "n1", {"spec": {"taints": [taint]}})
    site.run(4)
    assert drain.took == 5


@pytest.mark.slow
def test_a_pod_that_its_pdb_keeps_surges_under_any_notice(new_site):
    site = new_site(start_after=8).add(pdb={"minAvailable": 1})
    site.edit("nodes", "n1", {"metadata": {"labels": AZURE}})
    drain = site.start().drain()
    site.run(15)
    assert (drain.took, site.hold().outcome) == (10, "replaced")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("labels", "drains", "selector", "took"),
    [
        ({}, {}, {"pool": "a"}, 5),
        ({"karpenter.sh/nodepool": "a"}, {}, {"pool": "a"}, None),
        ({"karpenter.sh/nodepool": "a"}, {"waitForNodes": False}, {"pool": "a"}, 5),
        ({"karpenter.sh/nodepool": "a"}, {}, {"kubernetes.io/hostname": "n1"}, 5),
    ],
)
def test_a_replacement_that_fits_nowhere_is_awaited_only_if_a_node_may_come(new_site, labels, drains, selector, took):
    site = new_site(drains=drains)
    site.edit("nodes", "n1", {"metadata": {"labels": labels | {"pool": "a"}}})
    drain = site.add(pod={"nodeSelector": selector}).start().drain()
    site.run(11)
    assert drain.took == took


@pytest.mark.slow
def test_the_last_node_waits_for_the_autoscaler(new_site):
    site = new_site().add().start(spare=())
    ClusterAutoscaler(site.server, NodeGroup(template=node, boot_time=20))
    drain = site.drain()
    site.run(85)
    assert drain.took
    assert not site.gaps


@pytest.mark.parametrize(("seen_for", "took"), [(0, 5), (1, 0)])
def test_the_last_node_is_drained_without_a_leader(new_site, seen_for, took):
    site = new_site().add().start(spare=(), leader=False)
    site.cordon(by="kubectl")
    site.run(seen_for)
    drain = site.drain()
    site.run(6)
    assert drain.took == took


def test_a_pod_passes_if_its_cordon_can_neither_be_seen_nor_read(new_site):
    site = new_site().add().start(leader=False)
    site.server.faults.add(Fail(Failure(500, "InternalError", "etcd is down")), path="/api/v1/nodes")
    assert site.drain().took == 0


@pytest.mark.parametrize(
    ("cores", "drains", "held"),
    [((2, 2), {}, 2), ((2, 3), {}, 0), ((2, 5), {}, 2), ((2, 3), {"waitForNodes": True}, 2)],
    ids=["both fit", "either fits", "only one ever fits", "a node may come"],
)
def test_no_hold_decides_which_workload_gets_the_last_room(new_site, cores, drains, held):
    site = new_site(drains=drains).add("a", cores=cores[0], pdb={"minAvailable": 1}).add("b", cores=cores[1])
    site.start(spare=(), leader=False).server.put(node("n2", cores=4))
    site.run(1)
    foreseen = preview(list_cluster(site.server))
    site.drain()
    site.run(1)
    assert len(site.holds()) == held
    assert any("room for only some" in one.held.message for one in foreseen) == (cores == (2, 3))
