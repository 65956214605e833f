"""Checks that a plan and each of its steps must both pass, and what dooms a later step."""

from dataclasses import replace

import pytest

from policies.plans.purposes.base import PlacePendingPods
from policies.plans.validation import validate_later_steps, validate_plan, validate_step
from policies.values.evictions import Refusal
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.policies.drains.cases import table
from tests.policies.eviction.scenes import ENDED, SURGES, assert_says, scene
from tests.policies.plans.plan_builders import make_plan, the_paper, the_papers_plan, with_node, with_pods
from tests.policies.plans.plan_policy import make_plan_policy
from tests.policies.plans.under_way import GONE, scaled
from tests.policies.plans.validity import BARE, BOTH, changed, overloaded, said, situation_of, step, two_moves


class Refusing(PlacePendingPods):
    """A purpose with a check and a floor of its own."""

    def check_step(self, *_):
        """Refuse."""
        return Refusal("own", "no")

    def with_limits(self, context):
        """Keep more replicas than any workload has."""
        return super().with_limits(replace(context, policy=make_plan_policy(eviction={"min_ready_replicas": 9})))


def young(node):
    return with_node(the_paper(), make_node(node, cpu=1000, ready_since=NOW))


def test_given_purpose_is_asked_instead_of_the_triggers():
    plan, context = make_plan(two_moves(), move=BOTH), situation_of(two_moves())

    assert validate_plan(plan, context, purpose=Refusing()).check == "own"
    assert validate_step(plan, plan.entries[0], context, purpose=Refusing()).check == "own"
    assert "ready-floor" in validate_later_steps(plan, plan.entries[0], context, purpose=Refusing()).message


@table(
    ("fields", "cluster", "expected"),
    {
        "young target of a move": ({}, young("n1"), "plan-node"),
        "young target of a pending pod": ({}, young("n2"), None),
        "nothing else to preempt": ({"preempts_up_to": -10}, the_paper(), None),
        "ordinary pod to preempt": ({"preempts_up_to": -10}, changed("api-0", priority=-10), "no longer placeholders"),
        "no room": ({}, with_node(the_paper(), make_node("n1", cpu=600)), "plan-room"),
        "ended sibling": ({}, with_pods(the_paper(), make_pod("web-3", cpu=400, **ENDED)), None),
        "unread is not gone": ({}, replace(GONE, unreadable={"pods": "403"}), "pods could not be read"),
    },
)
def test_plan_and_step_agree(fields, cluster, expected):
    assert_says(said(the_papers_plan(**fields), cluster), expected)
    assert_says(step(the_papers_plan(**fields), cluster), expected)


def test_surge_needs_room_before_a_later_step_frees_it():
    _, context = scene(
        SURGES | {"nodes": {"n2": {"cpu": 100}}, "others": [make_pod("api-0", workload="api", node="n2")]}
    )
    plan = make_plan(context.cluster, move=BOTH)
    plan = replace(plan, entries=(replace(plan.entries[0], surge=True), plan.entries[1]))

    assert_says(validate_plan(plan, context), "cannot start its replacement first")
    assert_says(validate_step(plan, plan.entries[0], context), "cannot start its replacement first")


def test_plan_may_be_as_large_as_allowed():
    assert said(the_papers_plan(), the_paper(), make_plan_policy(max_disruptions=1)) is None


def test_victim_that_was_scaled_away_is_skipped():
    assert step(the_papers_plan(), scaled(GONE, "web", 2)) == "no-gain: default/web-2 on n2 was scaled away"


def test_additional_pod_has_taken_the_place_of_a_move():
    plan, cluster = make_plan(two_moves(), move=BOTH), with_pods(two_moves(), make_pod("web-3", node="n2"))

    assert_says(said(plan, cluster), "the plan expected 1 bound pod fewer")
    assert_says(step(plan, cluster), "1 pod still to move, but 0 places left")


def test_pods_are_counted_over_all_entries_and_nodes():
    waiting = [make_pod(f"new-{at}", workload="new", node=None) for at in range(2)]
    cluster = with_pods(two_moves(), BARE, *waiting)
    plan = make_plan(cluster, place={"bare": "n1", "new-0": "n1", "new-1": "n2"})

    assert said(plan, with_pods(cluster, replace(waiting[0], node="n1"))) is None


def test_load_of_a_target_matters_only_while_room_is_made_for_a_waiting_pod():
    cluster = with_pods(two_moves(), BARE)
    placing, moving = (make_plan(cluster, place={"bare": "n3"}, move=move) for move in ({}, {"web-0": "n2"}))

    assert validate_plan(placing, overloaded(cluster, "n3")) is None
    assert validate_plan(moving, overloaded(with_pods(cluster, replace(BARE, node="n3")), "n3")) is None


@pytest.mark.parametrize(("gone", "expected"), [((), "evicting default/api-1, would be refused"), (("api-0",), None)])
def test_later_steps_count_against_each_other_while_their_pods_run(gone, expected):
    plan = make_plan(two_moves(), move=BOTH | {"api-1": "n3"})
    context = situation_of(with_pods(two_moves(), without=gone))

    assert_says(validate_later_steps(plan, plan.entries[0], context), expected)


def test_move_that_is_done_needs_no_place():
    plan = make_plan(two_moves(), move={"web-0": "n3", "web-1": "n3"})
    cluster = with_pods(two_moves(), make_pod("web-3", node="n3"), without=("web-0",))

    assert step(plan, cluster, 1) is None
    assert_says(step(plan, with_pods(cluster, make_pod("web-4", node="n3")), 1), "1 pod still to move")


def test_stateful_pod_is_checked_against_the_plans_other_victims():
    pods = [make_pod(f"web-{at}", labels={"controller-revision-hash": "a"}) for at in range(3)]
    cluster = make_cluster(
        [make_node("n1"), make_node("n2")], pods, [make_workload(kind="StatefulSet", update_revision="a")]
    )

    assert_says(said(make_plan(cluster, move={"web-0": "n2", "web-1": "n2"}), cluster), "must be evicted before web-0")
