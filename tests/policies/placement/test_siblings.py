"""The spread of a new pod, as found among ranked nodes."""

from dataclasses import replace

import pytest

from policies.feasibility.preferences import ZONE
from policies.feasibility.scheduler_scores import HOSTNAME
from policies.placement.siblings import Siblings, sibling_nodes, siblings_among, siblings_to_avoid, spread_among
from policies.values.cluster import Taint
from policies.values.pods import Owner
from sources.kube.decode.fields import pod_constraints
from tests.builders import NOW, make_node, make_pod
from tests.extender.scores.ranked import Extender
from tests.policies.preferring import prefers_spot

NODES = ["n1", "n2", "n3", "n4", "unknown"]
OWN = {"matchLabels": {"app": "shop"}}
OTHER = {"matchLabels": {"app": "cache"}}


def spread_of(siblings=(), **spec):
    extender = Extender(dict.fromkeys(NODES[:-1], 0.1))
    extender.cache.nodes["n1"] = make_node("n1", labels={ZONE: "a"})
    extender.cache.nodes["n2"] = make_node("n2", labels={ZONE: "a", "spot": "true"})
    extender.cache.nodes["n3"] = make_node("n3", labels={ZONE: "b"}, taints=(Taint("dear", "", "PreferNoSchedule"),))
    extender.cache.nodes["n4"] = replace(make_node("n4"), labels={})
    extender.board.age(now=NOW)
    labels = {"app": "shop"}
    pod = make_pod("new", labels=labels)
    pod = replace(pod, constraints=pod_constraints({"containers": [], **spec}, namespace=pod.namespace, labels=labels))
    ranking = extender.board.ratings.ranking
    return spread_among(pod, Siblings(nodes=siblings), ranking, ranking.rows_of(NODES))


def preferred(kind, selector, key=HOSTNAME):
    term = {"weight": 1, "podAffinityTerm": {"topologyKey": key, "labelSelector": selector}}
    return {"affinity": {kind: {"preferredDuringSchedulingIgnoredDuringExecution": [term]}}}


def soft_spread(key):
    rule = {"maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway", "topologyKey": key, "labelSelector": OWN}
    return {"topologySpreadConstraints": [rule]}


def test_siblings_count_by_node_and_zone_and_an_unknown_node_has_none():
    spread = spread_of(["n1", "n1", "n4", "gone"])

    assert spread.on_node.tolist() == [2, 0, 0, 1, 0]
    assert spread.in_zone.tolist() == [2, 2, 0, 0, 0]
    assert spread.bound == 4


@pytest.mark.parametrize(
    ("kind", "spec", "is_spread"),
    [
        ("ReplicaSet", {}, True),
        ("Job", {}, False),
        ("Job", soft_spread(ZONE), True),
        ("Job", preferred("podAntiAffinity", OWN), True),
    ],
)
def test_a_jobs_pod_avoids_its_siblings_only_if_it_asks_to(kind, spec, is_spread):
    constraints = pod_constraints({"containers": [], **spec}, namespace="default", labels={"app": "shop"})
    pod = make_pod("new", owner=Owner(kind, "shop"), constraints=constraints)

    siblings = siblings_to_avoid(pod, lambda _pod: Siblings(nodes=["n1"]))

    assert [*siblings.nodes] == (["n1"] if is_spread else [])


def test_soft_taint_is_avoided_unless_it_is_tolerated():
    assert spread_of().avoided.tolist() == [False, False, True, False, False]
    assert not spread_of(tolerations=[{"key": "dear", "operator": "Exists"}]).avoided.any()


@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({}, False),
        (preferred("podAntiAffinity", OWN), False),
        (soft_spread(ZONE), False),
        (soft_spread("rack"), True),
        (preferred("podAntiAffinity", OTHER), True),
        (preferred("podAffinity", OWN), True),
        (prefers_spot(), False),
    ],
)
def test_only_the_wish_to_keep_replicas_apart_is_no_preference_about_pods(spec, expected):
    assert spread_of(**spec).has_pod_preferences is expected


def test_node_affinity_is_weighed_by_node():
    assert spread_of(**prefers_spot()).node_preference.tolist() == [0, 1, 0, 0, 0]


def test_siblings_are_the_staying_pods_of_the_same_controller():
    owner = Owner("ReplicaSet", "shop-2")
    new = make_pod("new", node=None, owner=owner)
    others = [
        new,
        make_pod("sibling", node="n1", owner=owner),
        make_pod("pending", node=None, owner=owner),
        make_pod("leaving", node="n2", owner=owner, terminating=True),
        make_pod("older", node="n3", owner=Owner("ReplicaSet", "shop-1")),
        make_pod("stranger", node="n4", owner=owner, namespace="other"),
    ]

    assert sibling_nodes(new, others) == ["n1"]
    assert sibling_nodes(replace(new, owner=None), others) == []


def test_staying_pods_of_other_revisions_are_counted_apart():
    owner, older = Owner("ReplicaSet", "shop-2"), Owner("ReplicaSet", "shop-1")
    replicas = [
        make_pod("sibling", node="n1", owner=owner),
        make_pod("older", node="n2", owner=older),
        make_pod("leaving", node="n3", owner=older, terminating=True),
    ]

    assert siblings_among(make_pod("new", node=None, owner=owner), replicas) == Siblings(nodes=["n1"], older=1)
