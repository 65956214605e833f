"""Drains under `enforce` and `drains.enforce`, also those of add-ons."""

import pytest

from policies.values.drains import HoldPhase
from simulator.cluster import node
from simulator.services import OWN
from tests.scenarios.drains.site import ROLES

SYSTEM = "kube-system"
ADD_ONS = {"enforce": [], "drains": {"enforce": [SYSTEM]}}
DNS = {
    "priorityClassName": "system-cluster-critical",
    "tolerations": [{"key": "CriticalAddonsOnly", "operator": "Exists"}],
}
BY_NODE = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "dns"}}}
BY_ZONE = BY_NODE | {"topologyKey": "zone"}
HARD = {"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}
SOFT = {"maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway"}
ON_HOST = {"name": "main", "ports": [{"containerPort": 53, "hostPort": 53}]}


def with_dns(site, pod=(), **more):
    site.edit("nodes", "n1", {"metadata": {"labels": {"zone": "a"}}})
    return site.add("dns", pod=DNS | dict(pod), **{"namespace": SYSTEM} | more)


def apart(term):
    return {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}


def is_held(site, user="admin", namespace=SYSTEM):
    site.cordon(by="kubectl")
    site.run(1)
    return "only a delay" in site.refusal(site.names(on="n1")[0], user, namespace, deleteOptions={})


@pytest.mark.slow
def test_listed_namespaces_are_held_and_the_others_observed(new_site):
    site = with_dns(new_site(enforce=["shop"], drains={"enforce": ["search"]}))
    for name in ("shop", "search", "other"):
        site.add(name, namespace=name)
    drain = site.start().drain()
    site.run(50)

    assert drain.took
    assert set(site.gaps) == {"other", "dns"}
    assert {one.namespace: one.message for one in site.holds()} == {
        "shop": "its replacement was Ready first",
        "search": "its replacement was Ready first",
        "other": "it would have been held, but other is in neither enforce nor drains.enforce",
    }


@pytest.mark.slow
@pytest.mark.parametrize(
    "shape",
    [
        {"replicas": 2},
        {"replicas": 2, "pdb": {"maxUnavailable": 1}},
        {"pdb": {"minAvailable": "50%"}},
        {"pod": {"topologySpreadConstraints": [BY_NODE | HARD]}},
        pytest.param({"pod": {"topologySpreadConstraints": [BY_NODE | HARD, BY_ZONE | SOFT]}}, id="k3s"),
        {"pod": apart(BY_NODE)},
    ],
)
def test_dns_is_drained_without_a_gap(new_site, shape):
    site = with_dns(new_site(**ADD_ONS), **shape).start()
    drain = site.drain()
    site.run(50)

    assert drain.took
    assert not site.gaps
    assert site.holds()


@pytest.mark.parametrize(
    ("namespace", "listed", "held"),
    [(SYSTEM, SYSTEM, True), (SYSTEM, "*", False), ("net", "net", True), ("net", "*", False), (OWN, "*", False)],
)
def test_a_critical_pod_is_held_only_in_a_named_namespace(new_site, namespace, listed, held):
    site = with_dns(new_site(enforce=[], drains={"enforce": [listed]}), namespace=namespace).start()

    assert is_held(site, namespace=namespace) == held


@pytest.mark.parametrize(
    ("pod", "held"),
    [
        ({"tolerations": [{"operator": "Exists"}]}, False),
        ({"tolerations": [{"operator": "Exists", "effect": "NoSchedule"}]}, False),
        ({"tolerations": [{"operator": "Exists", "effect": "NoExecute"}]}, True),
        ({"containers": [ON_HOST]}, False),
        ({"topologySpreadConstraints": [BY_ZONE | HARD]}, False),
        (apart(BY_ZONE), False),
    ],
)
def test_a_doubt_lets_an_add_on_pass(new_site, pod, held):
    assert is_held(with_dns(new_site(**ADD_ONS), pod).start()) == held


@pytest.mark.parametrize(("account", "held"), [("dns", False), ("kured", True)])
def test_the_drainers_own_pod_passes(new_site, account, held):
    assert is_held(with_dns(new_site(**ADD_ONS)).start(), f"system:serviceaccount:{SYSTEM}:{account}") == held


@pytest.mark.parametrize(("cores", "held"), [(1.95, False), (1, True)])
def test_no_surge_preempts_even_if_a_node_may_come(new_site, cores, held):
    site = new_site(enforce=[], drains={"enforce": [SYSTEM], "waitForNodes": True})
    with_dns(site, pdb={"minAvailable": 1}).start(spare=())
    site.server.put(node("n2", cores=2))
    site.add(cores=cores, pod={"nodeName": "n2"}).run(2)

    assert is_held(site) == held


@pytest.mark.slow
def test_nothing_but_a_drain_moves_an_add_on(new_site):
    drains = {"enforce": [SYSTEM], "heldCallers": ["tuner"]}
    site = new_site(enforce=["*"], drains=drains, eviction={"misplacedFor": "0s", "surge": {"enabled": True}})
    with_dns(site).add("metrics", namespace=SYSTEM).add().start()
    site.edit("nodes", "n1", {"spec": {"taints": [{"key": "old", "effect": "NoSchedule"}]}})
    site.run(120)

    assert [name.partition("-")[0] for name in site.names(on="n1")] == ["dns", "metrics"]
    assert not site.refusal(site.names(on="n1")[0], "tuner", SYSTEM)


@pytest.mark.slow
@pytest.mark.parametrize("retries", [True, False])
@pytest.mark.parametrize("namespace", ["shop", SYSTEM])
def test_a_hold_ends_when_its_namespace_leaves_the_list(new_site, namespace, retries):
    site = new_site(start_after=200, enforce=["other"], drains={"enforce": [namespace]})
    site.may_evict = False
    before = site.add(namespace=namespace).start().names()
    drain = site.drain()
    site.run(3)
    assert site.detached()

    site.set_policy(enforce=["other"])
    if not retries:
        drain.cancel()
    site.run(6 if retries else 60)

    assert not site.detached()
    assert len(site.names()) == 1
    assert (site.names() != before, site.hold().phase) == (
        retries,
        HoldPhase.EVICTED if retries else HoldPhase.CANCELLED,
    )
    assert "leader-1" not in site.evictors()


@pytest.mark.slow
def test_a_cancelled_drain_is_undone_without_the_right_to_evict(new_site):
    site = with_dns(new_site(**ADD_ONS), replicas=2)
    site.may_evict = False
    before, drain = site.start().names(), site.drain()
    site.run(3)
    assert site.detached()

    drain.uncordon()
    site.run(70)

    assert (site.names(), site.detached()) == (before, [])
    assert "leader-1" not in site.evictors()


@pytest.mark.slow
def test_moves_go_on_without_the_component(new_site, monkeypatch, caplog):
    monkeypatch.setattr(
        "tests.scenarios.drains.site.ROLES", [one for one in ROLES if one["metadata"]["name"] != "bayplan-drains"]
    )
    site = new_site(eviction={"misplacedFor": "0s", "surge": {"enabled": True}}).add().start()
    site.kill_webhooks()
    site.edit("nodes", "n1", {"spec": {"taints": [{"key": "old", "effect": "NoSchedule"}]}})
    site.run(120)

    assert (site.names(on="n1"), site.gaps) == ([], {})
    assert sum("evictionholds" in one for one in caplog.messages) == 1
