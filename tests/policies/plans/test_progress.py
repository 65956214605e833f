"""A plan's progress, completion and deadline, and the causes of broken reservations."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.plans.progress import Progress, broken_reservation, deadline, progress
from policies.values.cluster import Cluster
from policies.values.plans import PlanProgress
from policies.values.pods import Constraints, HostPort, Owner, Phase, Pod
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.policies.plans.plan_builders import make_plan, the_paper, the_papers_plan, with_node, with_pods
from tests.policies.plans.under_way import (
    ALL_BOUND,
    BEFORE,
    BIG,
    BIG_BOUND,
    ENDING,
    GONE,
    VICTIM,
    bare,
    pinned,
    scaled,
    seen,
)


def said(now: Cluster, before: Cluster | None = None) -> str | None:
    """Return what is said of the paper's plan on a cluster."""
    return broken_reservation(the_papers_plan(), before or the_paper(), now)


def late(**changes: Any) -> Pod:
    """Return a pod that came to n2 meanwhile."""
    defaults: dict[str, Any] = {"name": "late", "workload": "late", "node": "n2", "cpu": 100}
    return make_pod(**(defaults | changes))


def test_the_plans_own_pods_are_explained() -> None:
    big = replace(the_paper().pods["uid-big-0"], node="n2")

    assert said(the_paper()) is None
    assert said(GONE) is None
    assert said(with_pods(GONE, big)) is None
    assert said(with_pods(GONE, big, make_pod("web-x", node="n1", cpu=400))) is None


def test_a_pod_that_stands_beside_what_is_reserved_is_explained() -> None:
    roomy = with_node(GONE, make_node("n2", cpu=1100))

    assert said(with_pods(roomy, late()), roomy) is None


@pytest.mark.parametrize(
    ("changes", "who"),
    [
        ({}, "priority 0, scheduler bayplan-scheduler"),
        ({"scheduler_name": "other", "priority": 7}, "priority 7, scheduler other"),
        ({"static": True}, "a static pod"),
        ({"owner": Owner("DaemonSet", "agents")}, "a DaemonSet pod"),
    ],
)
def test_whoever_took_what_is_reserved_is_named(changes: Mapping[str, Any], who: str) -> None:
    assert said(with_pods(GONE, late(**changes))) == f"default/late ({who}) took cpu that the plan reserves on n2"


def test_a_pod_that_kube_scheduler_makes_room_for_takes_it() -> None:
    nominated = late(node=None, nominated_node="n2", priority=9)

    assert said(with_pods(GONE, nominated)) == (
        "default/late (priority 9, scheduler bayplan-scheduler) is nominated there and takes cpu that the plan "
        "reserves on n2"
    )


def test_of_several_the_one_that_took_most_is_named() -> None:
    now = with_pods(GONE, late(), late(name="later", cpu=300))

    assert str(said(now)).startswith("default/later (")


def test_a_pod_that_moved_there_is_a_newcomer() -> None:
    before = with_pods(GONE, late(node="n3", cpu=1))

    assert str(said(with_pods(before, late()), before)).startswith("default/late (")


def test_a_pod_that_grew_is_named() -> None:
    resized = make_pod("api-1", node="n2", workload="api", cpu=501)

    assert (
        said(with_pods(GONE, resized)) == "default/api-1 was resized on n2 and takes cpu that the plan reserves there"
    )


def test_a_node_that_shrank_is_named() -> None:
    assert said(with_node(GONE, make_node("n2", cpu=999))) == ("node n2 shrank: allocatable cpu fell from 1 to 999m")


def test_a_node_that_is_gone_has_nothing() -> None:
    rest = replace(GONE, nodes={name: node for name, node in GONE.nodes.items() if name != "n2"})

    assert said(rest) == "node n2 is gone"


def test_what_was_missing_before_has_no_culprit() -> None:
    short = with_node(GONE, make_node("n2", cpu=999))

    assert said(short, short) == "node n2 has too little cpu left for its planned pods"
    unknown = replace(GONE, nodes={name: node for name, node in GONE.nodes.items() if name != "n2"})
    assert said(short, unknown) == "node n2 has too little cpu left for its planned pods"


def test_a_node_over_its_capacity_where_nobody_is_awaited_is_no_concern() -> None:
    assert said(with_node(GONE, make_node("n3", cpu=1))) is None


def test_one_pod_of_a_kind_more_than_wanted_is_a_newcomer() -> None:
    nodes = [make_node("n1", cpu=300), make_node("n2")]
    before = make_cluster(nodes, [make_pod("web-0", node=None), make_pod("api-0", node=None, workload="api", cpu=200)])
    plan = make_plan(before, place={"web-0": "n1", "api-0": "n1"})
    first, second = (make_pod(f"web-{at}", node="n1", bound_at=NOW + at) for at in range(2))

    assert broken_reservation(plan, before, with_pods(before, first)) is None
    assert broken_reservation(plan, before, with_pods(before, first, second)) == (
        "default/web-1 (priority 0, scheduler bayplan-scheduler) took cpu that the plan reserves on n1"
    )


def test_a_bare_pod_on_its_node_is_explained() -> None:
    bare = make_pod("bare", node=None, owner=None)
    other = make_pod("web-0", node=None)
    before = make_cluster([make_node("n1", cpu=200)], [bare, other])
    plan = make_plan(before, place={"bare": "n1", "web-0": "n1"})
    late_one = make_pod("late", node="n1", owner=None)

    assert broken_reservation(plan, before, with_pods(before, replace(bare, node="n1"))) is None
    taken = broken_reservation(plan, before, with_pods(before, replace(bare, node="n1"), late_one))
    assert str(taken).startswith("default/late (")


def test_a_planned_pod_that_ends_again_takes_nothing_from_the_next_one() -> None:
    ending = with_pods(GONE, make_pod("web-x", node="n1", cpu=400, terminating=True))
    tight = with_node(ending, make_node("n1", cpu=900))

    assert said(tight, with_node(the_paper(), make_node("n1", cpu=900))) is None
    taken = with_pods(tight, late(node="n1", cpu=1))
    assert str(said(taken)).startswith("default/late (")


def test_a_host_port_can_be_taken_as_well() -> None:
    port = Constraints(host_ports=(HostPort(80),))
    before = make_cluster([make_node("n1")], [make_pod("web-0", node=None, constraints=port)])
    plan = make_plan(before, place={"web-0": "n1"})
    thief = make_pod("thief", node="n1", workload="thief", constraints=port)

    assert broken_reservation(plan, before, before) is None
    assert broken_reservation(plan, before, with_pods(before, thief)) == (
        "default/thief (priority 0, scheduler bayplan-scheduler) took a host port that the plan reserves on n1"
    )


@given(cpu=st.integers(0, 1200), taken=st.integers(0, 1200))
def test_a_plan_loses_nothing_exactly_while_its_pods_still_fit(cpu: int, taken: int) -> None:
    nodes = [make_node("n1", cpu=1000)]
    before = make_cluster(nodes, [make_pod("web-0", node=None, cpu=cpu)])
    plan = make_plan(before, place={"web-0": "n1"})
    now = with_pods(before, make_pod("late", workload="late", node="n1", cpu=taken))

    fits = cpu == 0 or cpu + taken <= 1000
    assert (broken_reservation(plan, before, now) is None) == fits


@pytest.mark.parametrize(
    ("now", "counts", "waiting"),
    [
        (
            BEFORE,
            PlanProgress(),
            (
                "default/web-2 still runs on n2",
                "n1 has 0 of 1 pod of ReplicaSet default/web-rs",
                "n2 has 0 of 1 pod of ReplicaSet default/big-rs",
            ),
        ),
        (
            ENDING,
            PlanProgress(),
            (
                "n1 has 0 of 1 pod of ReplicaSet default/web-rs",
                "n2 has 0 of 1 pod of ReplicaSet default/big-rs",
            ),
        ),
        (
            GONE,  # nobody of web waits yet: its replacement is to be created
            PlanProgress(),
            (
                "n1 has 0 of 1 pod of ReplicaSet default/web-rs",
                "n2 has 0 of 1 pod of ReplicaSet default/big-rs",
            ),
        ),
        (
            BIG_BOUND,
            PlanProgress(placed=1),
            ("n1 has 0 of 1 pod of ReplicaSet default/web-rs",),
        ),
        (ALL_BOUND, PlanProgress(placed=1, moved=1), ()),
    ],
    ids=["before", "ending", "gone", "one bound", "all bound"],
)
def test_the_papers_plan_from_its_beginning_to_its_end(
    now: Cluster, counts: PlanProgress, waiting: tuple[str, ...]
) -> None:
    found = seen(now)

    assert (found.counts, found.waiting, found.done, found.abort) == (counts, waiting, not waiting, None)


def test_victims_are_told_apart_by_whether_they_end_already() -> None:
    assert [str(entry) for entry in seen(BEFORE).standing] == ["default/web-2"]
    assert [str(entry) for entry in seen(ENDING).ending] == ["default/web-2"]
    assert seen(GONE).standing == seen(GONE).ending == ()
    assert seen(with_pods(BEFORE, replace(VICTIM, phase=Phase.FAILED))).standing == ()


def test_a_victim_that_has_not_ended_holds_up_nothing_once_everybody_is_bound() -> None:
    slow = with_pods(ALL_BOUND, replace(VICTIM, terminating=True))

    assert seen(slow).done


def test_an_evicted_pod_counts_once_it_goes() -> None:
    pods = [make_pod("low-0", workload="low"), make_pod("high-0", workload="high", node=None, priority=9)]
    before = make_cluster([make_node("n1")], pods)
    plan = make_plan(before, evict=["low-0"], place={"high-0": "n1"})
    ended = with_pods(before, make_pod("low-x", node=None, workload="low"), without=("low-0",))

    assert progress(plan, before).counts == PlanProgress()
    assert progress(plan, ended).counts == PlanProgress(evicted=1)
    bound = with_pods(ended, make_pod("high-0", workload="high"))
    assert progress(plan, bound).counts == PlanProgress(placed=1, evicted=1)
    assert progress(plan, bound).done


def test_a_plan_that_only_takes_a_pod_away_is_done_once_it_goes() -> None:
    before = make_cluster([make_node("n1")], [make_pod("low-0", workload="low")])
    plan = make_plan(before, evict=["low-0"])

    assert progress(plan, before).waiting == ("default/low-0 still runs on n1",)
    assert progress(plan, with_pods(before, without=("low-0",))).done


def test_what_is_missing_of_a_kind_is_taken_off_its_moves() -> None:
    pods = [make_pod("web-0"), make_pod("web-1", node=None)]
    before = make_cluster([make_node("n1"), make_node("n2")], pods, [make_workload("web", wanted=2)])
    plan = make_plan(before, move={"web-0": "n2"}, place={"web-1": "n2"})

    one = with_pods(before, make_pod("web-1", node="n2"), without=("web-0",))
    assert progress(plan, one).counts == PlanProgress(placed=1)
    both = with_pods(one, make_pod("web-x", node="n2"))
    assert progress(plan, both).counts == PlanProgress(placed=1, moved=1)


def test_a_controller_scaled_below_its_quota_is_complete() -> None:
    now = scaled(with_pods(GONE, replace(BIG, node="n2")), "web", 2)

    assert seen(now).done


def test_a_controller_that_is_gone_is_complete() -> None:
    deleted = with_pods(GONE, replace(BIG, node="n2"), without=("web-0", "web-1"))

    assert seen(scaled(deleted, "web", None)).done
    assert not seen(replace(scaled(deleted, "web", None), unreadable={"deployments": "timeout"})).done


def test_scaling_down_by_fewer_than_are_missing_leaves_the_rest_wanted() -> None:
    pods = [make_pod(f"web-{at}", node=None) for at in range(3)]
    before = make_cluster([make_node("n1")], pods, [make_workload("web", wanted=3)])
    plan = make_plan(before, place={pod.name: "n1" for pod in pods})
    one = scaled(with_pods(before, make_pod("web-0"), without=("web-2",)), "web", 2)

    assert not progress(plan, one).done
    assert progress(plan, with_pods(one, make_pod("web-1"))).done


def test_pods_that_the_plan_leaves_out_may_wait() -> None:
    pods = [make_pod(f"web-{at}", node=None) for at in range(3)]
    before = make_cluster([make_node("n1")], pods, [make_workload("web", wanted=3)])
    plan = make_plan(before, place={"web-0": "n1"})

    assert progress(plan, with_pods(before, make_pod("web-2"))).done
    assert progress(plan, with_pods(before, make_pod("web-2"), make_pod("web-1", node="n9"))).done


def test_a_pod_beyond_those_left_out_must_not_wait() -> None:
    extra = with_pods(ALL_BOUND, make_pod("web-extra", node=None, cpu=400))

    assert seen(extra).waiting == ("ReplicaSet default/web-rs has 1 pending pod, expected 0",)
    assert seen(extra).abort is None
    assert seen(scaled(extra, "web", 4)).done  # somebody scaled it up: the new pod is not the plan's


def job(name: str, node: str | None, **changes: Any) -> Pod:
    """Return a pod of a Job."""
    return make_pod(name, node=node, owner=Owner("Job", "sums"), workload="sums", **changes)


def test_pods_of_a_job_may_be_done_before_the_plan_is() -> None:
    before = replace(make_cluster([make_node("n1")], [job("sums-0", None), job("sums-1", None)]), workloads={})
    plan = make_plan(before, place={"sums-0": "n1", "sums-1": "n1"})
    one = with_pods(before, job("sums-0", "n1", phase=Phase.SUCCEEDED))
    both = with_pods(one, job("sums-1", "n1"))

    # whoever is done comes no more, so that one is awaited of what were two
    assert progress(plan, replace(one, workloads={})).waiting == ("n1 has 0 of 1 pod of Job default/sums",)
    assert progress(plan, replace(both, workloads={})).done


def test_a_bare_pod_is_placed_once_it_stands_on_its_node() -> None:
    plan, before = pinned()

    assert progress(plan, before).waiting == ("default/bare is not bound to n1",)
    for pod in (bare(), bare(phase=Phase.SUCCEEDED), bare(terminating=True)):
        found = progress(plan, with_pods(before, pod))
        assert (found.done, found.counts, found.abort) == (True, PlanProgress(placed=1), None)


def test_what_is_missing_is_said_briefly() -> None:
    assert Progress(counts=PlanProgress(), waiting=("a", "b", "c")).missing == "a; b; c"
    assert Progress(counts=PlanProgress(), waiting=("a", "b", "c", "d", "e")).missing == "a; b; c; and 2 more"


@given(
    at=st.floats(0, 100),
    since=st.floats(0, 200),
    grace=st.floats(0, 60),
    within=st.floats(1, 60),
    accepted=st.booleans(),
)
def test_time_runs_out_after_the_last_grace_period(
    at: float, since: float, grace: float, within: float, *, accepted: bool
) -> None:
    slow = with_pods(the_paper(), replace(VICTIM, grace_seconds=grace))
    evicted = {"uid-web-2": NOW + at, "uid-of-another-plan": NOW + 1e6} if accepted else {}

    end = deadline(the_papers_plan(slow), evicted, since=NOW + since, realise_within=within)

    assert end == max(NOW + since, NOW + at + grace if accepted else 0.0) + within


@given(arrived=st.integers(0, 4), waiting=st.integers(0, 4), wanted=st.integers(0, 6))
def test_a_plan_is_done_exactly_when_everybody_who_can_stands_there(arrived: int, waiting: int, wanted: int) -> None:
    pods = [make_pod(f"web-{at}", node=None) for at in range(4)]
    before = make_cluster([make_node("n1")], pods, [make_workload("web", wanted=4)])
    plan = make_plan(before, place={pod.name: "n1" for pod in pods[:3]})
    there = [make_pod(f"there-{at}", node="n1") for at in range(arrived)]
    still = [make_pod(f"still-{at}", node=None) for at in range(waiting)]
    now = scaled(with_pods(before, *there, *still, without=[pod.name for pod in pods]), "web", wanted)

    found = progress(plan, now)

    missing, reduced = max(0, 3 - arrived), max(0, 4 - wanted - 1)
    assert found.done == (missing <= reduced and waiting <= 1 + max(0, wanted - 4))
    assert found.counts.placed == min(3, arrived)
