"""A drain is not held while it keeps another workload down. `web` fits on the spare node, and `db` does not."""

import pytest

from simulator.cluster import deployment, node
from sources.kube.listing import list_cluster
from tests.scenarios.drains.views import preview, told

RECREATE = {"spec": {"strategy": {"type": "Recreate"}}}

pytestmark = pytest.mark.slow
WHY = "fits on no other node, and may be down until the drain ends"
LOW = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "low"}, "value": -5}
SLOW_TO_STOP = {"terminationGracePeriodSeconds": 60}
AVOIDING = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "other"}}}
APART = {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [AVOIDING]}}}


def start(site):
    site.start(spare=()).server.put(node("n2", cores=2))
    site.add("other", pod={"nodeSelector": {"kubernetes.io/hostname": "n2"}}).run(1)
    site.cordon(by="kubectl")
    site.run(1)
    return site


def hold_of_web(site):
    return next(one for one in site.holds() if one.workload.name == "web")


def test_a_foreseen_gap_lets_the_neighbours_go_at_once_and_tells_them_why(new_site):
    site = start(new_site().add("db", cores=3, patch=RECREATE).add())
    assert any(f"default/db {WHY}" in one.held.message for one in preview(list_cluster(site.server)))
    drain = site.drain()
    site.run(15)
    assert (drain.took, site.hold().outcome) == (0, "stranded")
    assert f"default/db {WHY}" in site.hold().message
    assert site.hold().stranded.endswith("default/db")
    assert f"another workload of the node {WHY}" in told(site)["Drained"]
    assert "/db" not in str(told(site))


def test_it_is_foreseen_after_the_pod_has_left(new_site):
    site = start(new_site().add("db", cores=3, patch=RECREATE).add())
    for name in site.names(on="n1"):
        assert not site.refusal(name, "admin")
        site.run(1)


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet"])
def test_a_gap_that_only_the_scheduler_sees_ends_the_holds_at_the_next_retry(new_site, kind):
    site, pod = new_site().add(), APART | {"terminationGracePeriodSeconds": 1}
    site = start(site.add("db", pod=pod, patch=RECREATE if kind == "Deployment" else {"kind": kind}))
    drain = site.drain()
    site.run(15)
    assert (drain.took, site.hold().outcome) == (5, "stranded")
    assert WHY in told(site)["Drained"]


CASES = {
    "it could surge, but no node comes": ({"patch": None}, {}, {}, False),
    "a new node may come later than the old": ({}, {"waitForNodes": True}, {}, False),
    "it is held for a new node": ({"patch": None}, {"waitForNodes": True}, {}, True),
    "it fits": ({"cores": 1}, {}, {}, True),
    "it tolerates the cordon": ({"pod": {"tolerations": [{"operator": "Exists"}]}}, {}, {}, True),
    "its PDB keeps a replica": ({"replicas": 2, "pdb": {"minAvailable": 1}}, {}, {}, True),
    "Karpenter": ({}, {}, {"taint": "karpenter.sh/disrupted"}, True),
    "Cluster Autoscaler": ({}, {}, {"taint": "ToBeDeletedByClusterAutoscaler"}, True),
}


@pytest.mark.parametrize(("db", "drains", "how", "held"), CASES.values(), ids=CASES)
def test_a_hold_stays_where_it_lengthens_no_gap(new_site, db, drains, how, held):
    site = start(new_site(drains=drains).add("db", **{"cores": 3, "patch": RECREATE} | db).add())
    if how:
        site.edit("nodes", "n1", {"spec": {"taints": [{"key": how["taint"], "effect": "NoSchedule"}]}})
        site.run(1)
    site.drain(**how)
    site.run(7 if held else 1)
    assert hold_of_web(site).holding == held


def test_a_pod_that_can_preempt_is_not_stranded(new_site):
    site = new_site().add("db", cores=1, patch=RECREATE).add()
    start(site).server.put(LOW)
    site.add("low", cores=1.5, pod={"priorityClassName": "low", "nodeSelector": {"kubernetes.io/hostname": "n2"}}).run(
        2
    )
    site.drain()
    site.run(7)
    assert hold_of_web(site).holding


def test_the_holds_end_while_the_stranded_pod_is_terminating_so_that_no_grace_periods_add_up(new_site):
    own_zone = {"topologyKey": "zone", "labelSelector": {"matchLabels": {"app": "db"}}}
    apart = {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [AVOIDING, own_zone]}}}
    site = start(new_site().add("db", pod=apart | SLOW_TO_STOP, patch=RECREATE).add())
    drain = site.drain()
    site.run(15)
    assert (drain.took, site.hold().outcome) == (5, "stranded")


@pytest.mark.parametrize(("pool", "held"), [("old", False), (None, True)])
def test_only_a_workload_that_the_node_would_take_back_is_stranded(new_site, pool, held):
    site = new_site()
    site.edit("nodes", "n1", {"metadata": {"labels": {"pool": "old"}}})
    site.add("db", pod={"nodeSelector": {"pool": "old"}}, patch=RECREATE).add().start()
    site.edit("nodes", "n1", {"metadata": {"labels": {"pool": pool}}})
    site.cordon(by="kubectl")
    site.run(1)
    assert any(WHY in one.held.message for one in preview(list_cluster(site.server))) != held
    site.drain()
    site.run(9)
    assert hold_of_web(site).holding == held


def test_a_placeholder_is_not_stranded(new_site):
    site = new_site().add()
    raw = deployment("spare", namespace="default", replicas=1, cores=3, spec={"priorityClassName": "low"})
    raw["spec"]["template"]["spec"]["containers"][0]["image"] = "registry.k8s.io/pause:3.10"
    site.server.put(LOW, raw)
    start(site).drain()
    site.run(9)
    assert hold_of_web(site).holding


def test_holds_last_while_a_pdb_blocks_the_drain_anyway(new_site):
    site = start(new_site().add("db", cores=3, patch=RECREATE).add("kept", pdb={"minAvailable": 1}).add())
    drain = site.drain()
    site.run(16)
    assert drain.took
    assert not {"kept", "web"} & set(site.gaps)


def is_web_held(site):
    return "only a delay" in site.refusal(site.names(on="n1")[-1], "admin", deleteOptions={})


@pytest.mark.parametrize("deleted", [False, True])
def test_a_workload_that_was_stopped_for_the_drain_is_not_stranded(new_site, deleted):
    site = start(new_site().add("db", cores=3, patch=RECREATE, pod=SLOW_TO_STOP).add())
    if deleted:
        site.server.connect("admin").request("DELETE", "/apis/apps/v1/namespaces/default/deployments/db")
    else:
        site.edit("deployments", "db", {"spec": {"replicas": 0}})
    site.run(2)
    assert (len(site.names(on="n1")), len(site.server.all("pods"))) == (1, 3)
    assert is_web_held(site)


def test_a_pod_that_nothing_may_replace_is_not_stranded(new_site):
    site = new_site().add()
    owner = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Workflow", "name": "build", "uid": "w", "controller": True}
    raw = deployment("build", namespace="default", replicas=1, cores=3)["spec"]["template"]
    raw["metadata"] |= {"name": "build", "namespace": "default", "ownerReferences": [owner]}
    site.server.put({"apiVersion": "v1", "kind": "Pod"} | raw)
    assert "build" in start(site).names(on="n1")
    assert not any(WHY in one.held.message for one in preview(list_cluster(site.server)))
    assert is_web_held(site)


@pytest.mark.parametrize(("minutes", "held"), [(10, False), (20, True)])
def test_a_workload_that_left_long_ago_hurries_no_later_drain(new_site, minutes, held):
    site = start(new_site().add("db", cores=3, patch=RECREATE).add())
    assert not site.refusal(site.names(on="n1")[0], "admin")
    site.run(2)
    site.cluster.clock.advance(minutes * 60)
    site.run(5)
    assert is_web_held(site) == held


def test_a_node_that_is_being_deleted_does_not_come_back(new_site):
    site = start(new_site().add("db", cores=3, patch=RECREATE).add())
    site.edit("nodes", "n1", {"metadata": {"finalizers": ["example.com/drain"]}})
    site.server.connect("admin").request("DELETE", "/api/v1/nodes/n1")
    site.run(1)
    assert is_web_held(site)


def test_holds_last_while_a_stateful_set_blocks_the_drain_as_the_preview_says(new_site):
    site = new_site().add("db", cores=3, patch=RECREATE).add()
    start(site.add("kept", patch={"kind": "StatefulSet"}, pdb={"minAvailable": 1}))
    assert not any(WHY in one.held.message for one in preview(list_cluster(site.server)))
    assert is_web_held(site)


def test_a_time_out_does_not_name_the_workload_to_its_neighbours(new_site):
    site = start(new_site(drains={"deadline": "10s", "longDeadline": "10s"}).add().add("db", cores=3, patch=RECREATE))
    name = site.names(on="n1")[-1]
    # The webhook lets the pod go, but the API server does not.
    assert site.refusal(name, "admin", deleteOptions={"preconditions": {"resourceVersion": "1"}})
    site.run(12)
    assert not site.refusal(name, "admin")
    site.run(2)
    assert "timed out" in told(site)["Drained"]
    assert "default/db" not in told(site)["Drained"]
