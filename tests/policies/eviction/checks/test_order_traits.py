"""Which checks apply to which kind of move, and what a plan changes about them."""

import math

import pytest

from policies.eviction.checks import order
from policies.eviction.checks.order import RefusalDuration, Trait
from tests.builders import NOW
from tests.policies.drains.cases import WEB
from tests.policies.eviction.scenes import REPAIR, RESTART, SURGES, UNREAD, UNREADY, WEBHOOK, assert_says, cases, scene


def test_checks_are_found_by_all_given_traits():
    assert order.checks_with(Trait.OUTAGE | Trait.NOT_FOR_CLEAN_UPS) == {"pods-not-starting"}


@cases(
    {
        "move": ({"pod": UNREADY}, {"starting", "cool-down"}),
        "restart": (RESTART, {"starting"}),
        "restart of a stuck pod": (RESTART | {"pod": UNREADY}, set()),
        "by a surge": (RESTART | {"pod": UNREADY, "surge": True}, {"no-surge"}),
    }
)
def test_checks_that_apply(given, expected):
    assert_says(
        {check.name for check in order.checks_for(scene(given)[0])} & {"no-surge", "starting", "cool-down"}, expected
    )


@pytest.mark.parametrize("given", [UNREAD, {"workload": {"wanted": None}, "eviction": {"minReadyReplicas": 0}}])
def test_floor_lasts_for_a_workload_of_unknown_size(given):
    assert order.CHECK_NAMED["ready-floor"].duration_for(*scene(given)) is RefusalDuration.LASTING


def test_plan_remembers_the_limits_of_single_moves():
    _, single = scene({"policy": {"plan": {"eviction": {"limits": [], "victimsPerWorkload": "any"}}}})

    context = order.under_plan(order.under_plan(single))

    assert (context.single_limits, context.per_workload) == (single.policy.eviction.limits, math.inf)


@cases(
    {
        "eviction": (WEBHOOK | REPAIR | {"eviction": {"minReadyReplicas": 0}}, "needs-surge"),
        "surge": (WEBHOOK | REPAIR | SURGES | {"surge": True}, None),
    }
)
def test_webhook_lets_a_plan_only_surge(given, expected):
    assert_says(order.first_plan_refusal(*scene(given)), expected)


def test_failed_plan_rests_to_the_last_second():
    assert_says(order.check_failed_plan(*scene({}), {(WEB.ref, "n1"): NOW + 1}), "another 1 s")
