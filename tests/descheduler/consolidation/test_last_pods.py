"""Pods that are left to the autoscaler's drain, and what lifting pins would gain."""

import re
import threading
from dataclasses import replace
from functools import reduce

import pytest

from bayplan.fewer_nodes.wording import describe_gain
from descheduler.consolidation.gains import find_gains
from descheduler.consolidation.survey import ConsolidationInput
from policies.consolidation.immovable import ImmovablePods
from policies.consolidation.limits import under_consolidation
from policies.consolidation.remedies import Remedies
from policies.values.cluster import Pdb
from policies.values.handover import NODE_POOL
from policies.values.pods import DO_NOT_DISRUPT, NO_EVICT, SAFE_TO_EVICT, SAFE_VOLUMES, NodeVolume
from tests.descheduler.consolidation.clusters import (
    ZONE,
    cluster_of,
    context_of,
    find,
    pins_of,
    selector,
    term,
    under_karpenter,
)
from tests.descheduler.consolidation.surroundings import ONLY_N1, preferring, zones

LEAVE = {"consolidation": {"lastPods": "leave", "margin": 0}}
LAYOUT = {"n1": "dns web", "n2": "dns web", "n3": "web"}
CRITICAL = {"priority_class": "system-cluster-critical"}
SLOW = {"grace_seconds": 300}
SCRATCH = {"local_storage": ("x",), "node_volumes": (NodeVolume(name="x", mounts=("/x",)),)}
PDB = Pdb(
    namespace="default", name="dns", selector=selector("dns"), disruptions_allowed=1, healthy=2, desired_healthy=1
)


def drained(answer):
    return [move.pod for move in answer.moves if move.by_drain]


@pytest.mark.parametrize("dns", [CRITICAL, SLOW, {"scheduler_name": "other"}])
def test_a_replicated_add_on_with_a_pdb_pins_its_node_only_by_default(dns):
    cluster = cluster_of(LAYOUT, pods={"dns": dns}, pdbs=(PDB,))

    answer = find(cluster, ask=ONLY_N1, **LEAVE)

    assert (answer.names, len(answer.moves), drained(answer)) == (("n1",), 2, ["default/dns-0"])
    assert find(cluster, ask=ONLY_N1).stays["n1"].reason == "pinned"


@pytest.mark.parametrize(
    ("layout", "dns", "pdbs", "why"),
    [
        (LAYOUT, {}, (), "no PDB keeps drains from taking all replicas of Deployment default/dns"),
        (LAYOUT | {"n2": "web"}, {}, (), "a drain would take down the only replica"),
        (LAYOUT, {"annotations": {NO_EVICT: "true"}}, (PDB,), "veto"),
        (LAYOUT, {"grace_seconds": 7200}, (PDB,), "Cluster Autoscaler cuts grace periods"),
        (LAYOUT, {}, (replace(PDB, desired_healthy=0, disruptions_allowed=2),), "lets drains take all replicas"),
        (LAYOUT, SCRATCH, (PDB,), "local-storage"),
        (LAYOUT, {"cpu": 2100}, (PDB,), "the last pods request 55% of the node's cpu"),
    ],
)
def test_a_pod_that_a_drain_would_harm_or_spare_still_pins(layout, dns, pdbs, why):
    assert why in find(cluster_of(layout, pods={"dns": CRITICAL | dns}, pdbs=pdbs), **LEAVE).stays["n1"].message


@pytest.mark.parametrize(("labels", "going"), [({}, ()), ({NODE_POOL: "general"}, ("n1",))])
def test_scratch_space_stops_only_cluster_autoscaler(labels, going):
    cluster = cluster_of(LAYOUT, pods={"dns": CRITICAL | SCRATCH}, nodes={"n1": {"labels": labels}}, pdbs=(PDB,))

    assert find(cluster, ask=ONLY_N1, eviction={"discardEmptyDirs": {"all": True}}, **LEAVE).names == going


@pytest.mark.parametrize(
    ("settings", "pins"),
    [
        ({"enforce": ["shop"]}, True),
        ({"enforce": ["default"]}, False),
        ({"enforce": ["shop"], "eviction": {"protectedNamespaces": ["default"]}}, False),
    ],
    ids=["observed", "listed", "protected"],
)
def test_a_pod_that_is_only_observed_is_not_left_to_a_drain(settings, pins):
    cluster = cluster_of({"n1": "dns", "n2": "dns", "n3": "web"}, pods={"dns": CRITICAL}, pdbs=(PDB,))
    immovable = ImmovablePods(context_of(cluster, **settings, **LEAVE).policy, "bayplan-system")

    answer = find(cluster, ask=ONLY_N1, **settings, **LEAVE)

    assert drained(answer) == ([] if pins else ["default/dns-0"])
    assert ("default is not in enforce" in str(answer.stays.get("n1"))) == pins
    assert any(map(immovable.check_of, cluster.pods.values())) == pins


def test_a_single_replica_is_not_left_to_a_held_drain_which_may_time_out():
    cluster = cluster_of({"n1": "slow", "n2": ""}, pods={"slow": SLOW})

    assert pins_of(find(cluster, drains={"enabled": True}, **LEAVE), "n1") == [("slow-0", "not-drained", True)]


@pytest.mark.parametrize(("dns", "going"), [({}, ()), (preferring(pods=((-1, term(ZONE, "dns")),)), ("n1",))])
def test_a_zone_is_left_to_the_scheduler_only_if_the_pod_asks_for_it(dns, going):
    cluster = cluster_of(LAYOUT, pods={"dns": CRITICAL | dns}, nodes=zones(n2="b"), pdbs=(PDB,))

    assert find(cluster, ask=ONLY_N1, **LEAVE).names == going


@pytest.mark.parametrize(("name", "going"), [("bayplan", ("n1",)), ("neighbour", ())])
def test_bayplans_own_pods_pin_nothing(name, going):
    own = {"namespace": "bayplan-system", "labels": {"app.kubernetes.io/name": name}}
    cluster = cluster_of({"n1": "own", "n2": ""}, pods={"own": own | CRITICAL})

    assert find(cluster, ask=ONLY_N1, **LEAVE).names == going


def test_a_last_pod_never_leaves_a_node_to_make_room():
    pods = {
        "big": {"cpu": 3000},
        "dns": CRITICAL | {"cpu": 1000},
        "x": {"cpu": 2000, "annotations": {NO_EVICT: "true"}},
    }
    cluster = cluster_of({"n1": "big", "n2": "dns", "n3": "x", "n4": "dns x"}, pods=pods, pdbs=(PDB,))

    answer = find(cluster, ask={"must_empty": frozenset({"n1"})}, plan={"eviction": {"minReadyReplicas": 0}}, **LEAVE)

    assert answer.names == ("n2",)


def gains_in(cluster, **settings):
    answer, question = (
        find(cluster, **settings),
        ConsolidationInput(context=context_of(cluster, **settings), time_limit=20),
    )
    return answer, find_gains(question, answer, threading.Event())


PINNED = {"n1": "dns", "n2": "dns", "n3": "fixed", "n4": "fixed", "n5": ""}
FIXED = {"fixed": {"devices": ("gpu",)}}


@pytest.mark.parametrize("dns", [CRITICAL, SLOW])
def test_the_line_of_a_gain_does_what_it_says(dns):
    cluster = cluster_of(PINNED, pods=FIXED | {"dns": dns}, pdbs=(PDB,))

    answer, (gain,) = gains_in(cluster)

    assert describe_gain(gain, answer, priced=False) == "1 node could go now; 3 if default/dns may move"
    path, value = re.match(r"set (\S+) to (\w+)", *gain.changes).groups()
    keys = path.replace("plan.consolidation", "consolidation").split(".")
    assert len(find(cluster, **reduce(lambda inner, key: {key: inner}, reversed(keys), value)).nodes) == 3


def test_each_kind_of_pin_has_its_gain_with_its_price_and_then_all_have():
    cluster = cluster_of(PINNED | {"n6": "tmp", "n7": "tmp"}, pods=FIXED | {"dns": CRITICAL, "tmp": SCRATCH})

    answer, gains = gains_in(cluster, consolidation={"prices": {"any": 0.5}})

    assert [describe_gain(gain, answer, priced=True) for gain in gains] == [
        "1 node could go now (cost 0.5); 3 (cost 1.5) if default/dns may move",
        "1 node could go now (cost 0.5); 3 (cost 1.5) if default/tmp may move",
        "1 node could go now (cost 0.5); 5 (cost 2.5) if default/dns, default/tmp may move",
    ]
    assert gains[0].changes[1] == "give Deployment default/dns a PDB with maxUnavailable: 1"
    assert gains[1].changes[0].endswith(f'template of Deployment default/tmp with {SAFE_VOLUMES}: "x"')


def test_a_gain_names_every_veto():
    vetoes = {DO_NOT_DISRUPT: "true", SAFE_TO_EVICT: "false"}

    _, (gain,) = gains_in(cluster_of(PINNED, pods=FIXED | {"dns": {"annotations": vetoes}}))

    assert [line.partition(" remove the ")[2] for line in gain.changes] == [
        f"annotation {key}={value!r} on its pod template" for key, value in vetoes.items()
    ]


@pytest.mark.parametrize(
    "dns",
    [CRITICAL | {"cpu": 2100}, SCRATCH | {"data_store": "postgres"}, SLOW | {"annotations": {DO_NOT_DISRUPT: "400h"}}],
)
def test_no_gain_is_promised_that_would_not_come_or_would_lose_a_database(dns):
    assert gains_in(cluster_of(PINNED, pods=FIXED | {"dns": dns}, pdbs=(PDB,)))[1] == ()


def test_a_pin_whose_lifting_gains_nothing_is_not_advised():
    assert gains_in(cluster_of({"n1": "dns", "n2": "dns"}, pods={"dns": SLOW}))[1] == ()


@pytest.mark.parametrize(
    ("cluster", "pod", "change"),
    [
        (under_karpenter({"disruptions_allowed": None}), "logs-n1", None),
        (
            under_karpenter(annotations={DO_NOT_DISRUPT: "true"}),
            "logs-n1",
            f"if DaemonSet default/logs can do without it, remove the annotation {DO_NOT_DISRUPT}",
        ),
        (
            cluster_of(LAYOUT, pods={"dns": CRITICAL}),
            "dns-0",
            "give Deployment default/dns a PDB with maxUnavailable: 1",
        ),
    ],
    ids=["a pin that passes", "a veto without a PDB", "last pods are left already"],
)
def test_a_remedy_names_only_what_must_change(cluster, pod, change):
    remedy = Remedies(under_consolidation(context_of(cluster, **LEAVE))).of(cluster.pods[f"uid-{pod}"])

    assert (remedy and remedy.changes) == (change and (change,))
