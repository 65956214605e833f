"""Plans that are ended early by what cannot be mended."""

from dataclasses import replace

import pytest

from policies.plans.progress import progress
from policies.values.plans import PlanProgress
from policies.values.pods import Owner, Phase, Pod
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.plans.plan_builders import make_plan, the_papers_plan, with_node, with_pods
from tests.policies.plans.under_way import ALL_BOUND, BEFORE, BIG_BOUND, GONE, WAITING, bare, pinned, seen


def test_a_person_ends_it() -> None:
    assert seen(BEFORE, the_papers_plan(abort="release day")).abort == "abort requested: release day"
    assert seen(BEFORE, the_papers_plan(abort="")).abort == "abort requested: no reason given"


def test_a_rollout_ends_it_also_where_pods_are_missing_for_it() -> None:
    new = with_pods(GONE, make_pod("web-new", node=None, owner=Owner("ReplicaSet", "web-rs2")))
    now = replace(new, workload_of={**new.workload_of, "uid-web-new": VICTIM_WORKLOAD})

    assert seen(now).abort == (
        "Deployment default/web is being rolled out: default/web-new belongs to ReplicaSet web-rs2"
    )
    assert progress(the_papers_plan(), now).abort is None  # who knows no state before sees no rollout


VICTIM_WORKLOAD = BEFORE.workload_of["uid-web-2"]


def test_a_node_that_nobody_can_reach_any_more_ends_it() -> None:
    without_n1 = replace(WAITING, nodes={name: node for name, node in WAITING.nodes.items() if name != "n1"})

    assert seen(without_n1).abort == "node n1 is gone"
    assert seen(with_node(WAITING, make_node("n2", cpu=1000, cordoned=True))).abort == "node n2 is cordoned"


def test_a_node_that_has_its_pods_may_go() -> None:
    later = with_node(BIG_BOUND, make_node("n2", cpu=1000, ready=False))

    assert seen(later).abort is None
    assert seen(with_node(WAITING, make_node("n3", cpu=800, cordoned=True))).abort is None


def test_a_node_of_a_bare_pod_counts_too() -> None:
    plan, before = pinned()

    assert progress(plan, with_node(before, make_node("n1", ready=False))).abort == "node n1 is not Ready"
    assert progress(plan, with_node(before, make_node("n2", ready=False))).abort is None


@pytest.mark.parametrize("pod", [None, bare(node=None, terminating=True), bare(node=None, phase=Phase.FAILED)])
def test_a_bare_pod_that_was_deleted_ends_it(pod: Pod | None) -> None:
    plan, before = pinned()
    now = with_pods(before, *([] if pod is None else [pod]), without=("bare",))

    assert progress(plan, now).abort == "default/bare, to be placed on n1, was deleted"


def test_a_bare_pod_on_another_node_completes_it() -> None:
    plan, before = pinned()

    found = progress(plan, with_pods(before, bare(node="n2")))

    assert (found.done, found.abort) == (True, None)


def test_a_replacement_on_a_third_node_leaves_the_waiting_pod_its_room() -> None:
    found = seen(with_pods(GONE, make_pod("web-x", node="n3", cpu=400)))

    assert (found.waiting, found.abort) == (("n2 has 0 of 1 pod of ReplicaSet default/big-rs",), None)


@pytest.mark.parametrize("bare_pod", [False, True])
def test_only_the_steps_for_a_pod_that_found_room_elsewhere_are_dropped(bare_pod: bool) -> None:  # noqa: FBT001  # a case
    first = make_pod("first", node=None, workload="first", **({"owner": None} if bare_pod else {}))
    pods = [first, make_pod("second", node=None, workload="second")]
    pods += [make_pod(name, node=node, workload=name) for name, node in (("a", "n1"), ("b", "n2"))]
    before = make_cluster(map(make_node, ("n1", "n2", "n3", "new")), pods)
    plan = make_plan(before, move={"a": "n3", "b": "n3"}, place={"first": "n1", "second": "n2"})

    found = progress(plan, with_pods(before, replace(first, node="new")), before=before)

    assert ([step.pod for step in found.standing], found.abort) == (["b"], None)


@pytest.mark.parametrize(("landed", "left"), [(None, ["aside", "other"]), ("new", ["other"])])
def test_a_move_that_only_made_way_for_a_replacement_is_dropped(landed: str | None, left: list[str]) -> None:
    places = {"hot": "n1", "aside": "n2", "other": "n1"}
    pods = [make_pod(name, node=node, workload=name) for name, node in places.items()]
    before = make_cluster(map(make_node, ("n1", "n2", "n3", "new")), pods)
    plan = make_plan(before, move={"hot": "n2", "aside": "n3", "other": "n3"}, trigger="relief")

    found = progress(plan, with_pods(before, make_pod("hot-x", node=landed, workload="hot"), without=["hot"]))

    assert ([step.pod for step in found.standing], found.abort) == (left, None)


def test_a_replacement_on_its_source_ends_it() -> None:
    stray = with_pods(GONE, make_pod("web-x", node="n2", cpu=400))

    assert seen(stray).abort == "ReplicaSet default/web-rs has 1 pod on unplanned nodes"


def test_capacity_that_somebody_took_ends_it() -> None:
    thief = with_pods(GONE, make_pod("thief", node="n2", workload="thief"))

    assert str(seen(thief).abort).startswith("default/thief (priority 0, scheduler bayplan-scheduler) took cpu")
    assert progress(the_papers_plan(), thief).abort is None


@pytest.mark.parametrize("kind", ["pods", "nodes"])
def test_what_could_not_be_read_is_no_end_and_no_progress(kind: str) -> None:
    blind = replace(ALL_BOUND, pods={}, nodes={}, unreadable={kind: "timeout"})

    found = seen(blind, the_papers_plan(progress=PlanProgress(moved=1)))

    assert (found.waiting, found.abort) == ((f"could not be read: {kind}: timeout",), None)
    assert [str(entry) for entry in found.standing] == ["default/web-2"]
    assert found.counts == PlanProgress(moved=1)
    assert seen(blind, the_papers_plan(abort="enough")).abort == "abort requested: enough"
    assert seen(replace(ALL_BOUND, unreadable={"persistentvolumes": "403"})).done
