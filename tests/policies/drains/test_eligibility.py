"""Whether a drained pod gets a second copy. Each row ends with a part of the objection, or None."""

from dataclasses import replace

from policies.drains import eligibility
from policies.values.cluster import WorkloadRef
from policies.values.pods import Constraints, Group, NodeVolume, Phase, SpreadConstraint, Toleration
from policies.values.surges import SURGE, Autoscaler, Strategy
from policies.values.volumes import Attachment, Claim
from tests.policies.drains.cases import (
    EXCLUDED,
    MARKS,
    POD,
    RECREATE,
    REFUSING,
    SHORT,
    SIBLING,
    TWO,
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
