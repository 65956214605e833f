"""Whether a drained pod gets a second copy. Each row ends with a part of the objection, or None."""

from dataclasses import replace

import pytest

from policies.drains import eligibility
from policies.scope import SYSTEM_PRIORITY
from policies.values.cluster import WorkloadRef
from policies.values.pods import Constraints, Group, HostPort, NodeVolume, Owner, Phase, SpreadConstraint, Toleration
from policies.values.surges import SURGE, Autoscaler, Strategy
from policies.values.volumes import Attachment, Claim
from simulator.kube.objects import merged
from tests.builders import NOW
from tests.policies.drains.cases import (
    EXCLUDED,
    MARKS,
    OBSERVING,
    PAUSED,
    POD,
    RECREATE,
    REFUSING,
    SHORT,
    SIBLING,
    TWO,
    add_on,
    apart,
    make_context,
    make_pdb,
    table,
)
from tests.policies.feasibility.places import HOST, ZONE, labelled

OPTED_IN = {"workload": {"annotations": {SURGE: "true"}}}
UNREAD = {"cluster": {"workloads": {}}}
SELECTIVE = {"policy": {"drains": {"namespaceSelector": {"matchLabels": {"team": "a"}}}}}
ROLLOUT = {
    "workload": {"ref": WorkloadRef("Rollout", "default", "web"), "strategy": None},
    "pod": {"labels": {"rollouts-pod-template-hash": "abc"}},
}
ZONAL = TWO | {"pod": apart(ZONE)}


def claiming(mode, *, owners=(), **pod):
    claim = Claim(namespace="default", name="data", access_modes=frozenset({mode}), owners=frozenset(owners))
    return {"pod": {"claims": ("data",), **pod}, "cluster": {"claims": {"default/data": claim}}}


def on_host(*tolerated, host_path=True):
    constraints = Constraints(tolerations=tuple(Toleration(key=key, operator="Exists") for key in tolerated))
    return {
        "node": {"cordoned": False},
        "pod": {"node_volumes": (NodeVolume(name="data", host_path=host_path),), "constraints": constraints},
    }


def spread(selector):
    return TWO | {"pod": {"constraints": Constraints(spread=(SpreadConstraint(ZONE, 1, selector),))}}


def assert_objection(check, given, expected, **more):
    context = make_context(given)
    why = check(context.cluster.pods[POD.uid], context, **more)
    assert why is None if expected is None else expected in (why or "")


PROTECTED = {"policy": {"eviction": {"protectedNamespaces": ["default"]}}}
ON_PORT = Constraints(host_ports=(HostPort(port=53),))


def selecting(app):
    return {"policy": {"scope": {"podSelector": {"matchLabels": {"app": app}}}}}


NOT_HELD = {
    "ordinary": ({}, None),
    "another scheduler": ({"pod": {"scheduler_name": "other"}}, None),
    "protected namespace": ({"policy": {"eviction": {"protectedNamespaces": ["default"]}}}, "protectedNamespaces"),
    "excluded namespace": (EXCLUDED, "scope.namespaces"),
    "unselected namespace": (SELECTIVE, "drains.namespaceSelector"),
    "selected namespace": (SELECTIVE | {"cluster": {"namespace_labels": {"default": {"team": "a"}}}}, None),
    "unready": ({"pod": {"ready": False}}, "the pod is not Ready"),
    "terminating": ({"pod": {"terminating": True}}, "the pod is not Ready"),
    "ended": ({"pod": {"phase": Phase.FAILED}}, "the pod is not Ready"),
    "unready node": ({"node": {"ready": False}}, "node n1 is not Ready"),
    "deleted node": ({"pod": {"node": "n9"}}, "node n9 is not Ready"),
    "bare pod": ({"pod": {"owner": None}}, "default/web-0 is not a Deployment"),
    "StatefulSet": ({"workload": {"ref": WorkloadRef("StatefulSet", "default", "web")}}, "web is not a Deployment"),
    "Rollout": (ROLLOUT, "argoRollouts is false"),
    "enabled Rollout": (ROLLOUT | {"policy": {"eviction": {"surge": {"argoRollouts": True}}}}, None),
    "unread workload": (UNREAD, "was not read"),
    "no template hash": ({"pod": {"labels": {}}}, "ReplicaSet is not known"),
    "scaled to zero": ({"workload": {"wanted": 0}}, "scaled to zero"),
    "pod opts out": ({"pod": {"annotations": {SURGE: "false"}}}, "on the pod"),
    "Recreate": (RECREATE, "Recreate"),
    "maxSurge 0": ({"workload": {"strategy": Strategy(max_surge=0)}}, "maxSurge 0"),
    "paused Deployment": ({"workload": {"strategy": Strategy(paused=True)}}, None),
    "gang": ({"pod": {"groups": (Group(kind="PodGroup", namespace="default", name="all"),)}}, "belongs to"),
    "inline disk": ({"pod": {"disks": (Attachment(driver="ebs", volume="data"),)}}, "one node"),
    "single-node claim": (claiming("ReadWriteOnce") | OPTED_IN, "cannot be used on two nodes"),
    "unknown claim": ({"pod": {"claims": ("data",)}}, "cannot be used on two nodes"),
    "ephemeral claim": (claiming("ReadWriteOnce", owners=[POD.uid]), None),
    "second writer of a claim": (claiming("ReadWriteMany"), "can write to PVC data"),
    "second writer of a share": ({"pod": {"writable_shares": ("nfs",)}}, "can write to the network volume nfs"),
    "writer opts in": (claiming("ReadWriteMany") | OPTED_IN, None),
    "several writers already": (claiming("ReadWriteMany") | TWO, None),
    "read-only claim": (claiming("ReadOnlyMany"), None),
    "read-only mount": (claiming("ReadWriteMany", read_only_claims=("data",)), None),
    "PDB without allowance": (REFUSING, None),
    "PDB is short": (SHORT, "requires 2 healthy pods"),
    "PDB never allows": ({"pdbs": [make_pdb(never_allows=True)]}, "never allows"),
    "two PDBs": ({"pdbs": [make_pdb(1), make_pdb(1, name="all")]}, "default/all, default/web"),
    "PDB on the hash": ({"pdbs": [make_pdb(1, selector=labelled(**POD.labels))]}, "selects on pod-template-hash"),
    "one per zone": ({"pod": apart(ZONE)}, None),
    "add-on": (add_on(), None),
    "add-on by its priority": (add_on(priority_class="", priority=SYSTEM_PRIORITY), None),
    "add-on by its namespace": (merged(add_on(priority_class=""), PROTECTED), None),
    "application in a named namespace": (add_on(priority_class="", **apart(ZONE)), None),
    "add-on that is not named": (add_on() | {"policy": {}}, "critical"),
    "add-on that is selected": (merged(add_on(), selecting("web")), None),
    "add-on that is not selected": (merged(add_on(), selecting("db")), "scope.podSelector"),
    "add-on on every node": (add_on(owner=Owner("DaemonSet", "web", "uid")), "DaemonSet"),
    "static add-on": (add_on(static=True), "system-critical pod"),
    "add-on with Recreate": (add_on() | RECREATE, "Recreate"),
    "add-on, one per zone": (add_on(**apart(ZONE)), f"out of its {ZONE}"),
    "add-on tolerates the cordon": (add_on(**on_host("node.kubernetes.io/unschedulable")["pod"]), "a drain's taint"),
    "add-on on a host port": (add_on(constraints=ON_PORT), "for a host port"),
    "add-on on a host port never preempts": (add_on(constraints=ON_PORT, preempts=False), None),
    "add-on spread over zones": (add_on(**spread(None)["pod"]), f"hard spread over {ZONE}"),
    "add-on spread over nodes": (add_on(constraints=Constraints(spread=(SpreadConstraint(HOST, 1, None),))), None),
}
NEEDS_TWO = {"pdbs": [make_pdb(healthy=3, desired_healthy=2)]}
SHARED_BUDGET = {
    "needs another workload": (NEEDS_TWO, "also protects other workloads"),
    "met alone": (NEEDS_TWO | TWO, None),
    "sibling is unready": (NEEDS_TWO | {"others": [replace(SIBLING, ready=False)]}, "also protects"),
    "sibling is terminating": (NEEDS_TWO | {"others": [replace(SIBLING, terminating=True)]}, "also protects"),
    "short, but not shared": (SHORT, None),
}
HOST_PATH = {
    "open node": (on_host(), False, "share the hostPath data"),
    "closed by its drainer": (on_host("other"), True, None),
    "cordoned": (on_host() | {"node": {"cordoned": True}}, False, None),
    "tolerates everything": (on_host(""), True, "hostPath"),
    "tolerates the cordon": (on_host("node.kubernetes.io/unschedulable"), True, "hostPath"),
    "emptyDir": (on_host(host_path=False), False, None),
    "several replicas": (on_host() | TWO, False, None),
    "opts in": (on_host() | OPTED_IN, False, None),
    "unread workload": (on_host() | UNREAD, False, None),
}
HPA = Autoscaler(name="web", max_replicas=9, memory_ratio=0.9)
NOT_NEEDED = {
    "costs nothing": (TWO, None),
    "one per zone": (ZONAL, f"out of its {ZONE}"),
    "one per node": (TWO | {"pod": apart(HOST)}, None),
    "avoids another app": (TWO | {"pod": apart(ZONE, "db")}, None),
    "avoids nobody": (TWO | {"pod": apart(ZONE, None)}, None),
    "spread": (spread(labelled(app="web")), "might break its spread"),
    "spread by revision": (spread(labelled(**POD.labels)), None),
    "spread of nobody": (spread(None), None),
    "HPA on memory": (TWO | {"context": {"autoscaler_of": lambda _: HPA}}, "add a replica for good"),
    "PDB refuses": (ZONAL | REFUSING, None),
    "sibling is unready": (ZONAL | {"others": [replace(SIBLING, ready=False)]}, None),
    "sibling is terminating": (ZONAL | {"others": [replace(SIBLING, terminating=True)]}, None),
    "sibling is detached": (ZONAL | {"others": [replace(SIBLING, **MARKS)]}, None),
    "sibling is asked for": (ZONAL | {"others": [replace(SIBLING, uid="leaving")]}, None),
    "sibling is cordoned": (ZONAL | {"others": [replace(SIBLING, node="n1")], "node": {"cordoned": True}}, None),
    "sibling has just become Ready": (ZONAL | {"others": [replace(SIBLING, ready_since=NOW)]}, "other replicas serve"),
}


@table(("given", "expected"), NOT_HELD)
def test_why_not_held(given, expected):
    assert_objection(eligibility.why_not_held, given, expected)


@table(("given", "expected"), SHARED_BUDGET)
def test_why_budget_is_shared(given, expected):
    assert_objection(eligibility.why_budget_is_shared, given, expected)


@table(("given", "closed", "expected"), HOST_PATH)
def test_why_host_path_is_shared(given, closed, expected):
    assert_objection(eligibility.why_host_path_is_shared, given, expected, closed=closed)


@table(("given", "expected"), NOT_NEEDED)
def test_why_not_needed(given, expected):
    assert_objection(eligibility.why_not_needed, given, expected, leaving={"leaving"})


@pytest.mark.parametrize(
    ("given", "advised"),
    [
        ({}, True),
        ({"policy": {"enforce": ["shop"]}}, True),
        (add_on() | {"context": {"own_namespace": "default"}}, False),
    ],
)
def test_the_list_is_advised_only_where_it_would_help(given, advised):
    why = eligibility.why_out_of_scope(POD, make_context(merged(PROTECTED, given)))

    assert why.endswith("not named in drains.enforce") is advised


OTHERS_LISTED = {"policy": {"enforce": ["shop"]}}
HALTS = {
    "everywhere": ({}, "default", None),
    "listed": (OTHERS_LISTED, "shop", None),
    "listed for drains": (add_on(), "default", None),
    "not listed": (OTHERS_LISTED, "default", "default is in neither enforce nor drains.enforce"),
    "any namespace": (OTHERS_LISTED, None, None),
    "a pause comes first": (OTHERS_LISTED | PAUSED, "default", "paused by ops"),
    "observing": (OBSERVING, "default", "enforce is empty"),
}


@table(("given", "namespace", "expected"), HALTS)
def test_find_drain_halt(given, namespace, expected):
    context = make_context(given)

    halt = eligibility.find_drain_halt(context.policy, context.controls, namespace)

    assert halt is None if expected is None else expected in halt.message


@pytest.mark.parametrize(
    ("given", "observed"), [({}, False), (add_on(), False), (OTHERS_LISTED, True), (OBSERVING, True)]
)
def test_holds_are_only_observed_where_neither_list_names_the_namespace(given, observed):
    assert eligibility.is_observed(make_context(given).policy, "default") is observed
