"""Nodes that no autoscaler would remove stay, and every node that stays is given its true cause."""

from dataclasses import replace

import pytest

from descheduler.consolidation import causes
from descheduler.plans.measurements import LoadMeasurements
from policies.values.cluster import Taint
from policies.values.handover import DELETION_CANDIDATE
from policies.values.pods import Constraints, Toleration
from policies.values.signals import Confidence, NodeStanding
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot
from tests.builders import make_pod
from tests.descheduler.consolidation.clusters import ZONE, cluster_of, find, pins_of, under_karpenter
from tests.descheduler.site import CPU

ONLY_N1 = {"only": frozenset({"n1"})}
THREE = {"n1": "web", "n2": "api", "n3": "web db"}
NONE_ALLOWED = {"disruptions_allowed": 0, "desired_healthy": 4}
UNWANTED = Taint(DELETION_CANDIDATE, "1", "PreferNoSchedule")


@pytest.mark.parametrize(
    ("node", "stays"),
    [
        *(
            ({"labels": {f"node-role.kubernetes.io/{one}": "true"}}, True)
            for one in ("etcd", "controlplane", "arbiter")
        ),
        ({"taints": (Taint("node-role.kubernetes.io/etcd", "true", "NoExecute"),)}, True),
        ({"labels": {"node.kubernetes.io/microk8s-controlplane": "microk8s-controlplane"}}, True),
        ({"labels": {"node.k0sproject.io/role": "control-plane"}}, True),
        ({"labels": {"kubernetes.io/role": "master"}}, True),
        ({"labels": {"kubernetes.io/role": "agent", "node-role.kubernetes.io/worker": "true"}}, False),
    ],
)
def test_each_distributions_control_plane_stays_even_in_a_masked_snapshot(node, stays):
    cluster = cluster_of({"n1": ""}, nodes={"n1": node})

    for one in (cluster, mask(Snapshot(cluster=cluster), salt="s").cluster):
        assert [stay.reason for stay in find(one).stays.values()] == ["control-plane"] * stays


@pytest.mark.parametrize(("name", "goes"), [("etcd", False), ("kube-apiserver", False), ("kube-apiserver-proxy", True)])
def test_an_unmarked_control_plane_is_known_by_its_static_pods(name, goes):
    cluster = cluster_of(more=[make_pod(f"{name}-n1", workload=name, static=True, owner=None)])

    assert bool(find(cluster, ask=ONLY_N1).nodes) == goes


@pytest.mark.parametrize(
    ("pdbs", "daemon", "lasting"),
    [
        ([NONE_ALLOWED], {}, True),
        ([NONE_ALLOWED | {"desired_healthy": 3, "healthy": 3}], {"ready": False}, False),
        ([{"disruptions_allowed": None}], {}, False),
        ([{"disruptions_allowed": None, "failure": "no scale subresource"}], {}, True),
        ([{"disruptions_allowed": 3}] * 2, {}, True),
    ],
)
def test_a_daemon_sets_pdb_that_stops_karpenter_pins_the_node(pdbs, daemon, lasting):
    assert pins_of(find(under_karpenter(*pdbs, **daemon)), "n1") == [("logs-n1", "pdb", lasting)]


@pytest.mark.parametrize(
    "cluster",
    [
        under_karpenter({"disruptions_allowed": 2}),
        under_karpenter(NONE_ALLOWED, static=True),
        under_karpenter(NONE_ALLOWED, constraints=Constraints(tolerations=(Toleration(operator="Exists"),))),
        under_karpenter(NONE_ALLOWED | {"always_allows_unhealthy": True}, ready=False),
        replace(under_karpenter(NONE_ALLOWED), nodes=cluster_of().nodes),
    ],
)
def test_a_pdb_that_stops_no_autoscaler_pins_nothing(cluster):
    assert len(find(cluster).nodes) == 2


def test_no_more_nodes_go_than_a_daemon_sets_pdb_can_lose():
    answer = find(under_karpenter({"disruptions_allowed": 1, "desired_healthy": 3}))

    assert len(answer.nodes) == 1
    assert any("PDB default/b0 lets only 1 pod go" in stay.message for stay in answer.stays.values())


@pytest.mark.parametrize(
    ("other", "share", "stays", "warns"),
    [
        ("cluster-autoscaler", None, True, False),
        ("cluster-autoscaler", "100%", False, False),
        ("api", None, False, True),
        ("api", "50%", True, False),
    ],
)
def test_daemons_above_cluster_autoscalers_threshold_keep_their_node(other, share, stays, warns):
    cluster = cluster_of({"n1": "", "n2": other}, nodes={"n1": {"cpu": 150}})

    answer = find(cluster, ask=ONLY_N1, consolidation={"maxDaemonShare": share} if share else {})

    assert ("daemons" in {stay.reason for stay in answer.stays.values()}) == stays
    assert any(note.startswith("n1 might not be removed") for note in answer.notes) == warns


def with_one_destination(layout=THREE, *, nodes=None, **changes):
    """Return a cluster whose n3 has the other replicas, and is full."""
    return cluster_of(layout, nodes={"n3": {"cpu": 1000}, **(nodes or {})}, **changes)


def busy(**scores):
    standings = {
        node: NodeStanding(node=node, confidence=Confidence.FULL, filter_buoyancy=1 - score, scores={"cpu": score})
        for node, score in scores.items()
    }
    return {"measured": LoadMeasurements(standings=standings), "signals": {"resources": {"cpu": CPU}}}


def stay_of_n1(cluster, **settings):
    return find(cluster, ask=ONLY_N1, **{"consolidation": {"margin": 0}, **settings}).stays["n1"]


@pytest.mark.parametrize(
    ("cluster", "settings", "reason", "words"),
    [
        (cluster_of({"n1": "web web", "n2": "web"}), {}, "constraint", "at most 2 of 3 replicas on a node"),
        (
            cluster_of({"n1": "web", "n2": "web", "n3": ""}, nodes={"n1": {"labels": {ZONE: "b"}}}),
            {},
            "constraint",
            "keepZones",
        ),
        (
            with_one_destination(nodes={"n2": {"extended": {"nvidia.com/gpu": 1}}}),
            {},
            "constraint",
            "idle accelerators",
        ),
        (
            with_one_destination(nodes={"n2": {"taints": (UNWANTED,)}}),
            {},
            "constraint",
            "an autoscaler wants to remove it",
        ),
        (with_one_destination(), busy(n1=0.6, n2=0.6), "headroom", "buoyancy.filterBelow"),
        (with_one_destination(), busy(n1=0.1, n2=0.99), "headroom", "buoyancy.filterBelow"),
        (with_one_destination(), busy(n1=0.1), "headroom", "its load is not measured"),
        (
            with_one_destination(nodes={"n1": {"cpu": 1000}}),
            {"plan": {"keepRoom": [{"requests": {"cpu": "3200m"}}]}},
            "kept-room",
            "plan.keepRoom",
        ),
        (
            with_one_destination(more=[make_pod("new", node=None, workload="new", cpu=3200)]),
            {},
            "needed",
            "needs a node",
        ),
        (
            with_one_destination(pods={"api": {"cpu": 1800}}),
            {"consolidation": {"margin": "1%"}},
            "margin",
            "a rollout's extra pod",
        ),
        (
            with_one_destination(pods={"api": {"cpu": 3600}}),
            busy(n1=0.6, n2=0.6),
            "no-room",
            "no room for default/web-0",
        ),
        (
            with_one_destination(THREE | {"n1": "web db"}, pods={"api": {"cpu": 3200}}),
            {},
            "no-room",
            "all of this node's",
        ),
    ],
)
def test_no_room_is_said_only_where_requests_do_not_fit(cluster, settings, reason, words):
    stay = stay_of_n1(cluster, **settings)

    assert (stay.reason, words in stay.message) == (reason, True), stay.message


def test_a_node_that_was_not_examined_is_given_no_cause(monkeypatch):
    monkeypatch.setattr(causes, "_MOST_PODS", 1)

    assert stay_of_n1(cluster_of({"n1": "web web", "n2": "web"})).reason == "no-plan"
