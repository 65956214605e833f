"""A move keeps to the platforms that its workload runs on or names, and avoids a node where it failed to start."""

from dataclasses import replace

import pytest

from policies.eviction.forecast import forecast_of
from policies.eviction.verdict.judging import judge
from policies.eviction.verdict.platforms import other_platforms
from policies.model.policy import Policy
from policies.values.cluster import WorkloadRef
from policies.values.controls import Controls
from policies.values.evictions import Landing, RecordState, Victim
from policies.values.pods import Constraints, Preferences, Toleration
from policies.values.resources import NodeSelectorTerm, Operator, Requirement
from policies.values.surges import Cause, Surge, SurgePhase
from tests.builders import NOW, make_node, make_pod, residents
from tests.descheduler.plans.problem import paper
from tests.descheduler.verdict_scene import SETTINGS, SINGLE_MOVES, Scene
from tests.policies.situations import make_candidate, make_record

ARCH, OS = "kubernetes.io/arch", "kubernetes.io/os"
USUAL = {ARCH: "amd64", OS: "linux"}
BOTH = NodeSelectorTerm((Requirement(ARCH, Operator.IN, ("amd64", "arm64")),))
OWNER = make_pod().owner


def mixed(labels=None, **changes):
    """Return the scene in which n2, the cooler node, is of another platform."""
    scene, own = Scene(**changes), USUAL | {ARCH: "arm64"} if labels is None else labels
    cluster = scene.context.cluster
    nodes = {name: replace(one, labels=own if name == "n2" else USUAL) for name, one in cluster.nodes.items()}
    scene.context = replace(scene.context, cluster=replace(cluster, nodes=nodes))
    return scene


def surge(*, cause=Cause.NOT_READY, owner=OWNER.name, **changes):
    state = Surge(phase=SurgePhase.UNDONE, started_at=NOW - 4000, deadline=NOW, cause=cause)
    usual = {"ago": 3700, "landed_on": "n2", "state": RecordState.REFUSED, "surge": state}
    return make_record(controller=WorkloadRef("ReplicaSet", "default", owner), **usual | changes)


KNOWN = {
    "nothing": ({}, False),
    "another system": ({"labels": USUAL | {OS: "freebsd"}}, False),
    "no architecture, another system": ({"labels": {OS: "freebsd"}}, False),
    "no labels": ({"labels": {}}, True),
    "a sibling runs there": ({"pods": [make_pod("web-1", node="n2", ready_since=NOW - 300)]}, True),
    "it may be between crashes": ({"pods": [make_pod("web-1", node="n2", ready_since=NOW - 299)]}, False),
    "it is unready": ({"pods": [make_pod("web-1", node="n2", ready=False)]}, False),
    "another revision": ({"pods": [make_pod("web-1", node="n2", owner=replace(OWNER, uid="old"))]}, False),
    "another workload": ({"pods": [make_pod("api-0", node="n2", workload="api")]}, False),
    "a predecessor ran there": ({"records": [surge(node="n2", cause=None)]}, True),
    "of another revision": ({"records": [surge(node="n2", cause=None, owner="old")]}, False),
    "that was unready": ({"records": [surge(node="n2", cause=None).noting(was_unready=True)]}, False),
    "that was restarted": ({"records": [surge(node="n2", cause=None).noting(is_restart=True)]}, False),
    "required": ({"pod": {"constraints": Constraints(node_terms=(BOTH,))}}, True),
    "preferred": ({"pod": {"constraints": Constraints(preferences=Preferences(nodes=((1, BOTH),)))}}, True),
    "selected": ({"pod": {"constraints": Constraints(node_selector=((ARCH, "arm64"),))}}, True),
    "tolerated": ({"pod": {"constraints": Constraints(tolerations=(Toleration(key=ARCH, value="arm64"),))}}, True),
    "all taints tolerated": (
        {"pod": {"constraints": Constraints(tolerations=(Toleration(operator="Exists"),))}},
        False,
    ),
    "it has just become Ready": ({"pod": {"ready_since": NOW}}, False),
    "it runs nowhere": ({"pod": {"ready": False}}, True),
}


@pytest.mark.parametrize("case", KNOWN)
def test_another_platform_is_used_only_if_it_is_known_or_named(case):
    changes, used = KNOWN[case]

    assert ("n2" in mixed(**changes).ranked("repair")) is used


def test_every_search_keeps_to_the_platform():
    scene = mixed()

    assert [scene.ranked(kind) for kind in SINGLE_MOVES] == [["n3"]] * 4
    assert paper.eligible(scene.relief(), "web-0") == scene.consolidation() == ["n3"]


@pytest.mark.parametrize(
    ("kind", "steered", "fuller", "moves"),
    [
        ("repair", True, "n3", True),
        ("repair", False, "n3", False),
        ("repair", False, "n2", True),
        ("restart", True, "n2", False),
    ],
)
def test_a_working_pod_stays_if_kube_scheduler_may_choose_another_platform(kind, steered, fuller, moves):
    scene = mixed(pods=[make_pod("db-0", workload="db", node=fuller, cpu=2000)])
    context = scene.context if steered else replace(scene.context, controls=Controls())

    answer = judge(make_candidate(scene.pod, needs_extender=False, **SINGLE_MOVES[kind]), forecast_of(context))

    assert isinstance(answer, Victim) is moves
    assert moves or "could put the replacement on n2, a node with a kubernetes.io/arch that" in answer.message


@pytest.mark.parametrize(
    ("labels", "shared"), [(USUAL, True), ({}, True), ({ARCH: "arm64"}, False), ({OS: "x"}, False)]
)
def test_nodes_share_a_platform_unless_a_label_differs(labels, shared):
    nodes = {"a": make_node("a", labels=labels), "b": make_node("b", labels=USUAL)}

    assert other_platforms(["a", "b", "gone"], nodes, checked=["b", "gone"]) == ([] if shared else ["a"])


OLD_POD = make_pod("web-1", node="n2", created_at=0, bound_at=0)
EVICTED = {"surge": None, "state": RecordState.ACCEPTED}
FAILURES = {
    "surge": ({"records": [surge()]}, True),
    "eviction": ({"records": [surge(**EVICTED, landing=Landing.TIMED_OUT)]}, True),
    "it started": ({"records": [surge(**EVICTED, landing=Landing.MOVED, ready_ago=3600)]}, False),
    "it is starting": ({"records": [surge(**EVICTED, ago=60)], "pods": residents("n2")}, False),
    "halted": ({"records": [surge(cause=Cause.HALTED)]}, False),
    "long ago": ({"records": [surge(ago=6 * 3600)]}, False),
    "of another controller": ({"records": [surge(owner="other")]}, True),
    "an older pod runs there": ({"records": [surge()], "pods": [OLD_POD]}, True),
    "a newer one does": ({"records": [surge()], "pods": [make_pod("web-1", node="n2", created_at=NOW - 900)]}, False),
}


@pytest.mark.parametrize("case", FAILURES)
def test_optional_moves_keep_off_a_node_where_a_replacement_failed(case):
    changes, avoided = FAILURES[case]

    assert ("n2" not in Scene(**changes).ranked("optional")) is avoided


@pytest.mark.parametrize(
    ("kind", "owner", "ranked"),
    [("repair", OWNER.name, ["n3", "n2"]), ("load", "other", ["n3", "n2"]), ("load", OWNER.name, ["n3"])],
)
def test_it_is_the_last_resort_of_repairs_and_of_other_workloads(kind, owner, ranked):
    assert Scene(records=[surge(owner=owner)]).ranked(kind) == ranked


@pytest.mark.parametrize(
    ("steered", "avoids", "moves"), [(True, "5m", True), (True, "0s", False), (False, "5m", False)]
)
def test_only_the_extender_keeps_a_replacement_off_a_platform_that_is_left_out(steered, avoids, moves):
    scene = mixed(
        {OS: "windows"}, demands={"n1": 4.6, "n3": 1.5}, pods=[make_pod("db-0", workload="db", node="n3", cpu=2000)]
    )
    policy = Policy.model_validate(SETTINGS | {"steering": {"avoidSource": avoids, "reserveDestination": False}})
    context = replace(scene.context, policy=policy, controls=scene.context.controls if steered else Controls())

    answer = judge(make_candidate(scene.pod, needs_extender=False, **SINGLE_MOVES["repair"]), forecast_of(context))

    assert isinstance(answer, Victim) is moves
    assert moves or "could put the replacement on n2" in answer.message
