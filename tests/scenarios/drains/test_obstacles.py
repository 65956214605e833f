"""What only the leader sees: pods that are let through after their first refusal, and obstacles that go away."""

import math

import pytest

from simulator.cluster import node
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure

RELEASE = {"spec": {"template": {"metadata": {"labels": {"release": "shop"}}}}}
HOST_PATH = {"volumes": [{"name": "data", "hostPath": {"path": "/data"}}]}


def share_budget(site, minimum):
    recreated = {"spec": RELEASE["spec"] | {"strategy": {"type": "Recreate"}}}
    site.add("web", patch=RELEASE, pdb={"minAvailable": minimum}).add("db", patch=recreated)
    site.edit("poddisruptionbudgets", "web", {"spec": {"selector": {"matchLabels": {"app": None, "release": "shop"}}}})
    return site.start()


@pytest.mark.slow
def test_a_surge_frees_no_pod_of_another_workload_from_a_shared_budget(new_site):
    site = share_budget(new_site(), 2)
    before = site.names()
    site.drain()
    site.run(50)
    assert (site.names(), site.gaps) == (before, {})
    assert "also protects other workloads" in site.hold().message


@pytest.mark.slow
def test_a_workload_that_meets_a_shared_budget_alone_surges(new_site):
    site = share_budget(new_site(), 1)
    drain = site.drain()
    site.run(50)
    assert drain.took
    assert set(site.gaps) == {"db"}


@pytest.mark.slow
@pytest.mark.parametrize("code", [400, 403, 422])
def test_a_patch_that_admission_denies_lets_the_eviction_pass(new_site, code):
    site = new_site().add().start()
    site.server.faults.add(
        Fail(Failure(code, "Denied", "labels are fixed")), method="PATCH", path="*/pods/*", times=math.inf
    )
    drain = site.drain()
    site.run(6)
    assert drain.took == 5
    assert "labels are fixed" in site.hold().message


@pytest.mark.slow
def test_a_surge_is_tried_again_while_a_pdb_keeps_the_pod_anyway(new_site):
    site = new_site().add(pdb={"minAvailable": 1}).start()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "not now")), method="PATCH", path="*/pods/*", times=2)
    drain = site.drain()
    site.run(70)
    assert drain.took >= 30
    assert not site.gaps


@pytest.mark.slow
def test_a_replica_for_each_node_does_not_cost_the_whole_deadline(new_site):
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}
    apart = {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}
    site = new_site(drains={"fullCapacity": True, "waitForNodes": True})
    site.server.put(node("n2"))
    site.add(replicas=2, pod=apart, pdb={"maxUnavailable": 1}).start(spare=())
    drain = site.drain()
    site.run(45)
    assert 30 <= drain.took <= 40
    assert not site.gaps


@pytest.mark.parametrize(
    ("cordoned", "tolerations", "surges"),
    [(True, [], True), (False, [], False), (True, [{"operator": "Exists"}], False)],
)
def test_two_copies_of_a_single_replica_share_no_host_path(new_site, cordoned, tolerations, surges):
    site = new_site().add(pod=HOST_PATH | {"tolerations": tolerations}).start()
    site.drain(manager="kured", user="system:serviceaccount:ops:kured")
    site.edit("nodes", "n1", {"spec": {"unschedulable": cordoned}})
    site.run(2)
    assert len(site.detached()) == surges


def test_scaling_to_zero_is_named_as_such(new_site):
    site = new_site().add().start()
    site.drain()
    site.run(1)
    site.edit("deployments", "web", {"spec": {"replicas": 0}})
    site.run(10)
    assert not site.pods()
    assert site.hold().message.endswith("is scaled to zero")
