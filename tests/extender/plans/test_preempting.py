"""Nobody is deleted for a pod that a plan has just left no node, where that is over or ends within moments."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from extender.handler import ExtenderHandler
from extender.http.codec import Victims
from policies.placement.preempt import PASSING
from policies.values.plans import PlanPhase, PlanSlot
from simulator.clock import ManualClock
from tests.builders import make_pod
from tests.extender.fakes import judge_of, make_state
from tests.extender.plans.planned import BIG, NAMES, Scene
from tests.policies.plans.making import make_plan, make_quota, moving_off, pending

VICTIMS = {"n3": Victims(("v",), 0, {})}
POD = pending("b", "api", cpu=200)


def crowded(clock: ManualClock | None = None) -> tuple[Scene, ExtenderHandler]:
    """Let one pod claim what a plan leaves of both nodes, of which it will take one."""
    scene = Scene()
    scene.begin(make_plan(make_quota(requests=BIG), make_quota(node="n2", requests=BIG)))
    judge = judge_of(make_state(clock=clock).changed(plans=scene.plans))
    assert judge.filter(pending("a", "api", cpu=200), NAMES).passed == NAMES
    assert judge.filter(POD, NAMES).passed == []
    return scene, judge


def test_a_pod_that_only_claims_keep_from_its_node_preempts_nobody() -> None:
    scene, judge = crowded()

    assert judge.preempt(POD, VICTIMS).veto == PASSING
    scene.put(make_pod("a", node="n2", workload="api", cpu=200))

    assert judge.filter(POD, NAMES).passed == ["n1"]


def test_nor_if_the_claims_have_ended_since_the_filter_refused_it() -> None:
    scene, judge = crowded()
    scene.put(make_pod("a", node="n2", workload="api", cpu=200))

    assert judge.preempt(POD, VICTIMS).veto == PASSING


def test_nor_if_it_is_kept_from_more_nodes_than_can_be_remembered() -> None:
    scene, judge = crowded()
    wait = scene.plans.waiting.of(POD.uid)
    assert wait is not None
    scene.plans.waiting.put(POD.uid, replace(wait, claimed=None))

    assert judge.preempt(POD, VICTIMS).veto == PASSING


def test_nor_does_a_planned_one_whose_place_was_taken_since_the_filter_refused_it() -> None:
    scene = Scene()
    scene.begin(moving_off("n2", make_plan(make_quota())))
    judge, pod = judge_of(make_state().changed(plans=scene.plans)), pending("b")
    assert judge.filter(pod, ["n2"]).passed == []

    scene.put(make_pod("a", node="n1", workload="web", cpu=100))

    assert judge.preempt(pod, VICTIMS).veto == PASSING
    assert judge.filter(pod, ["n2"]).passed == ["n2"]


@pytest.mark.parametrize(
    "ends",
    [
        pytest.param(lambda scene: scene.plans.slot(PlanSlot(), now=1.0), id="released"),
        pytest.param(lambda scene: scene.begin(make_plan(uid="v")), id="next-plan"),
    ],
)
def test_nor_does_one_that_a_plan_kept_waiting_which_ended_in_between(ends: Callable[[Scene], None]) -> None:
    scene = Scene()
    scene.begin(make_plan(make_quota(), hold="all"))
    judge = judge_of(make_state().changed(plans=scene.plans))
    assert judge.filter(POD, NAMES).passed == []

    ends(scene)

    assert judge.preempt(POD, VICTIMS).veto == PASSING
    assert judge.preempt(POD, VICTIMS).kept == ["n3"]


def test_nor_does_one_that_a_plan_keeps_waiting_which_is_not_validated_yet() -> None:
    scene, large = Scene(), pending("c", "api", cpu=300)
    installing = make_plan(make_quota(requests=BIG), make_quota(node="n2", requests=BIG), phase=PlanPhase.INSTALLING)
    scene.begin(installing)
    judge = judge_of(make_state().changed(plans=scene.plans))
    assert judge.filter(large, NAMES).passed == []
    assert judge.preempt(large, VICTIMS).veto == PASSING
    assert not scene.was_nudged()

    scene.plans.plan(installing, replace(installing, phase=PlanPhase.EVICTING), now=0.0)

    assert scene.was_nudged()
    assert judge.filter(large, NAMES).passed == []
    assert judge.preempt(large, VICTIMS).kept == ["n3"]


def test_nor_does_one_that_was_held_for_a_blocking_run_until_just_now(clock: ManualClock) -> None:
    scene = Scene()
    scene.begin(make_plan(revision=0, phase=PlanPhase.COMPUTING))
    judge = judge_of(make_state(clock=clock).changed(plans=scene.plans))
    clock.advance(4.9)
    assert judge.filter(POD, NAMES).passed == []

    clock.advance(0.1)

    assert judge.preempt(POD, VICTIMS).veto == PASSING


def test_a_pod_that_the_filter_was_not_just_asked_about_may_preempt(clock: ManualClock) -> None:
    # No node had room for it this time, so no change of a pod of ours would wake it.
    _, judge = crowded()
    judge.preempt(POD, VICTIMS)
    assert judge.preempt(POD, VICTIMS).kept == ["n3"]

    _, judge = crowded()
    judge.filter(pending("c", "api", cpu=200), NAMES)
    assert judge.preempt(POD, VICTIMS).kept == ["n3"]

    _, judge = crowded(clock)
    clock.advance(2.1)
    assert judge.preempt(POD, VICTIMS).kept == ["n3"]


def test_a_pod_that_promises_keep_from_its_nodes_may_preempt() -> None:
    _, judge = crowded()
    large = pending("c", "api", cpu=300)
    judge.filter(large, NAMES)

    assert judge.preempt(large, VICTIMS).kept == ["n3"]


def test_a_node_that_is_full_for_kube_scheduler_is_no_room_to_wait_for() -> None:
    _, judge = crowded()

    assert judge.preempt(POD, {name: Victims(("v",), 0, {}) for name in NAMES}).veto is None
