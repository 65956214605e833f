"""The audit of a soak: each rule both respected and violated."""

import pytest

from controlplane.soak.leftovers import CLOSED_TAINT
from controlplane.soak.moves import CONSOLIDATION, Limit
from tests.controlplane.soak_cluster import Cluster, either_way

CLOSED = {"taints": [{"key": CLOSED_TAINT, "effect": "NoSchedule"}]}


@pytest.fixture
def cluster():
    return Cluster()


def test_eviction_of_the_only_ready_pod_is_a_gap(cluster):
    cluster.deploy("web", "n1")
    cluster.move("web-0", "n2")

    assert cluster.findings() == ("web-0 was evicted with 0 Ready pods of Deployment web left; the floor is 1",)


def test_eviction_of_a_pod_that_is_not_ready_is_no_gap(cluster):
    cluster.deploy("web", "n1")
    cluster.tell("Pod", cluster.pods["web-0"] | {"status": {"phase": "Running"}})
    cluster.move("web-0", "n2")

    assert cluster.findings() == ()


def test_pod_that_the_kubelet_evicts_after_a_surge_is_no_gap(cluster):
    cluster.deploy("web", "n1")
    cluster.move("web-0", "n2", surge=True)
    cluster.tell("Pod", cluster.pods["web-0+"] | {"status": {"phase": "Failed", "reason": "Evicted"}})
    cluster.start("web-1", "n3")

    assert cluster.findings() == ()


@either_way
@pytest.mark.parametrize(
    ("scope", "place"),
    [("workload", "workload t/web"), ("namespace", "namespace t"), ("node", "node n1"), ("cluster", "cluster")],
)
def test_move_beyond_a_limit_is_found(cluster, surge, scope, place):
    cluster.deploy("web", "n1", "n1", "n1")
    cluster.move("web-0", "n2", surge=surge)
    cluster.move("web-1", "n2", surge=surge, after=600)
    cluster.move("web-2", "n2", surge=surge, after=590)

    assert cluster.findings(single=[Limit(scope, 1, 600)]) == (
        f"some rule moved web-2 from n1 to n2 at 00:19:50: 2 moves within 600 s in the {place}; the limit is 1",
    )


def test_plans_have_limits_of_their_own(cluster):
    cluster.deploy("web", "n1", "n1")
    cluster.move("web-0", "n2")
    cluster.plan("Evicting", entries=[cluster.uid("web-1")])
    cluster.move("web-1", "n2")
    cluster.plan("Completed")

    assert len(cluster.findings(single=[Limit("node", 1, 180)])) == 0
    assert len(cluster.findings(plan=[Limit("node", 1, 180)])) == 1


def test_rules_own_limit_counts_its_moves_and_its_relief_plans(cluster):
    cluster.deploy("web", "n1", "n1", "n1")
    cluster.move("web-0", "n2", rule="buoyancy")
    cluster.move("web-1", "n2", rule="memory")
    cluster.move("web-2", "n2", rule="relief", evidence={"forRule.buoyancy": 1})

    assert cluster.findings({"buoyancy": [Limit("cluster", 1, 600)]}) == (
        "relief moved web-2 from n1 to n2 at 00:00:00: 2 moves within 600 s in the cluster; the limit of buoyancy is 1",
    )


def test_rule_that_is_counted_apart_has_only_its_own_limit_which_may_grow_with_the_replicas(cluster):
    cluster.deploy("web", "n1", "n1")
    for name, to in (("web-0", "n2"), ("web-1", "n2"), ("web-0+", "n3")):
        cluster.move(name, to, rule="plan")
    cluster.move("web-1+", "n3", rule="memory")
    apart = {"plan": [Limit("workload", 1, 600, or_replicas=True)]}

    (found,) = cluster.findings(apart=apart, single=[Limit("workload", 1, 600)])

    assert found.endswith("3 moves within 600 s in the workload t/web; the limit of plan is 2")


@pytest.mark.parametrize(("replicas", "found"), [(4, True), (5, False)])
def test_more_surges_at_once_than_a_rollout_has_are_found(cluster, replicas, found):
    cluster.deploy("web", *["n1"] * replicas)
    cluster.detach("web-0")
    cluster.detach("web-1")

    assert any("surge at once, expected at most 1" in one for one in cluster.findings()) == found


@pytest.mark.parametrize(("node", "found"), [("n1", 0), ("n2", 1)])
def test_only_its_own_node_is_room_for_a_tied_pod(cluster, node, found):
    terms = [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}]
    tie = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}
    cluster.deploy("web", "n1", cpu="4")
    cluster.deploy("agent", "", affinity=tie)

    assert len(cluster.waits()) == found


def test_consolidation_is_counted_apart(cluster):
    cluster.deploy("web", "n1", "n1", "n1")
    for name, rule in (("web-0", CONSOLIDATION), ("web-1", CONSOLIDATION), ("web-2", "memory")):
        cluster.move(name, "n2", rule=rule)

    (found,) = cluster.findings(single=[Limit("node", 1, 180)], consolidation=[Limit("node", 1, 180)])

    assert found.startswith("consolidation moved web-1")


@either_way
@pytest.mark.parametrize(("after", "found"), [(1790, True), (1810, False)])
def test_pod_that_is_sent_back_within_the_hour_is_found(cluster, surge, after, found):
    cluster.deploy("web", "n1", "n3")
    cluster.move("web-0", "n2", rule="first", surge=surge)
    cluster.move("web-0+", "n3", after=after, surge=surge)
    cluster.move("web-0++", "n1", after=after, rule="last", surge=surge)

    told = "last moved web-0++ from n3 to n1 at 00:59:40, although first moved web-0 from n1 to n2 at 00:00:00"
    assert cluster.findings() == (told,) * found


@either_way
@pytest.mark.parametrize("why", [{"rule": "memory"}, {"rule": "relief", "evidence": {"forRule.memory": 1}}])
def test_pod_may_go_back_for_lack_of_memory(cluster, surge, why):
    cluster.deploy("web", "n1", "n3")
    cluster.move("web-0", "n2", surge=surge)
    cluster.move("web-0+", "n1", after=600, surge=surge, **why)

    assert cluster.findings() == ()


@pytest.mark.parametrize(
    ("deadline", "lasts", "limit"),
    [
        ("1970-01-01T00:23:40.000000Z", 1560, None),
        ("1970-01-01T00:23:40.000000Z", 1561, 1560),
        ("1970-01-01T00:03:40.000000Z", 360, None),
        ("1970-01-01T00:03:40.000000Z", 361, 360),
        (None, 241, 240),
    ],
)
def test_pod_may_stay_detached_until_its_own_deadline_and_for_a_rollback(cluster, deadline, lasts, limit):
    cluster.deploy("web", "n1")
    cluster.at = 100
    cluster.tell("EvictionRecord", {"metadata": {"name": "move"}, "spec": {"pod": cluster.uid("web-0"), "rule": "any"}})
    cluster.detach("web-0", deadline=deadline)
    cluster.start("web-1", "n2")
    cluster.at += lasts
    cluster.evict("web-0")

    assert cluster.findings() == ((f"web-0 was detached for {lasts} s; the limit is {limit} s",) if limit else ())


def test_replacement_that_lands_where_its_predecessor_was_is_found(cluster):
    cluster.deploy("web", "n1", "n3")
    cluster.move("web-0", "n1")

    assert cluster.findings() == ("some rule moved web-0 from n1 to n1 at 00:00:00, where it was",)


def test_sibling_may_go_where_a_pod_has_left_and_a_drained_pod_may_return(cluster):
    cluster.deploy("web", "n1", "n3")
    cluster.move("web-0", "n2")
    cluster.move("web-1", "n1")
    cluster.move("web-0+", "n3", user="drain")
    cluster.move("web-0++", "n2")

    assert cluster.findings() == ()


@pytest.fixture
def crowded(cluster):
    """Only n3, in zone b, has room: for one core."""
    cluster.deploy("big", "n1", "n2", cpu="4")
    cluster.deploy("other", "n3", cpu="3000m")
    return cluster


@pytest.mark.parametrize(("seconds", "found"), [(59, False), (60, True)])
def test_pod_that_is_pending_for_a_minute_beside_room_is_found(crowded, seconds, found):
    crowded.deploy("web", None)
    crowded.at += seconds
    crowded.start("web-0", "n3")

    assert crowded.findings() == ("web-0 was Pending for 60 s from 00:00:00, although n3 had room",) * found


def test_wait_counts_from_when_there_is_room(crowded):
    crowded.deploy("web", None, cpu="2")
    assert crowded.waits(300) == []

    crowded.node("n4")

    assert crowded.waits() == ["web-0 was Pending for 60 s from 00:05:00, although n4 had room"]


@pytest.mark.parametrize(
    ("node", "room"),
    [
        ({"spec": CLOSED}, True),
        ({"spec": {"taints": [{"key": "spot", "effect": "PreferNoSchedule"}]}}, True),
        ({"spec": {"taints": [{"key": "tolerated", "effect": "NoSchedule"}]}}, True),
        ({"spec": {"taints": [{"key": "other", "effect": "NoSchedule"}]}}, False),
        ({"spec": {"unschedulable": True}}, False),
        ({"ready": "Unknown"}, False),
    ],
)
def test_closed_node_is_room_but_one_out_of_service_is_not(crowded, node, room):
    crowded.node("n3", **node)
    crowded.deploy("web", None, tolerations=[{"key": "tolerated", "operator": "Exists"}])

    assert len(crowded.waits()) == room


def term(app):
    return {"labelSelector": {"matchLabels": {"app": app}}, "topologyKey": "zone"}


def required(kind, app):
    return {"affinity": {kind: {"requiredDuringSchedulingIgnoredDuringExecution": [term(app)]}}}


def spread(app):
    return {"topologySpreadConstraints": [term(app) | {"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}]}


@pytest.mark.parametrize(
    ("spec", "room"),
    [
        ({"nodeSelector": {"zone": "b"}}, True),
        ({"nodeSelector": {"zone": "a"}}, False),
        (required("podAffinity", "other"), True),
        (required("podAffinity", "big"), False),
        (required("podAntiAffinity", "big"), True),
        (required("podAntiAffinity", "other"), False),
        (spread("big"), True),
        (spread("other"), False),
    ],
)
def test_room_must_suit_the_constraints_of_the_pod(crowded, spec, room):
    crowded.deploy("web", None, **spec)

    assert len(crowded.waits()) == room


@pytest.mark.parametrize(("owner", "room"), [("web-set", True), ("big-set", False)])
def test_what_a_plan_reserves_for_others_is_no_room(crowded, owner, room):
    quota = {"controller": {"name": owner}, "node": "n3", "wanted": 1, "requests": {"cpu": "1"}}
    crowded.plan("Evicting", quotas=[quota])
    crowded.deploy("web", None)

    assert len(crowded.waits()) == room


def test_replacement_has_no_room_beside_the_pod_that_it_replaces(crowded):
    crowded.detach("other-0")
    crowded.start("other-0+", None)

    assert crowded.waits() == []


def test_whatever_is_left_behind_is_found(cluster):
    cluster.deploy("web", "n1")
    cluster.detach("web-0")
    cluster.node("n2", CLOSED)
    cluster.plan("Evicting")
    spec = {"pod": cluster.uid("web-0"), "rule": "memory"}
    cluster.tell(
        "EvictionRecord", {"metadata": {"name": "r"}, "spec": spec, "status": {"surge": {"phase": "Detached"}}}
    )

    assert cluster.findings() == (
        "web-0 is still detached",
        "Node n2 is still closed",
        "PlacementPlan plan is still unfinished",
        "EvictionRecord r is still unfinished",
    )


@pytest.mark.parametrize(("seconds", "found"), [(2100, False), (2101, True)])
def test_node_that_stays_closed_too_long_is_found(cluster, seconds, found):
    cluster.node("n2", CLOSED)
    cluster.at += seconds
    cluster.node("n2")

    assert cluster.findings() == ("Node n2 was closed for 2101 s; the limit is 2100 s",) * found
