"""A plan is refused at every stage once a target has become overloaded or sick."""

from dataclasses import replace

import pytest

from policies.plans.purposes.registry import purpose_of
from policies.plans.validation import check_awaited_room, validate_later_steps, validate_plan, validate_step
from policies.values.cluster import NodeCondition
from tests.policies.plans.plan_builders import make_plan, the_paper, the_papers_plan, with_node
from tests.policies.plans.validity import BOTH, overloaded, situation_of, two_moves
from tests.policies.rules.repair.repairs import policy_with


def sick(cluster, node):
    changed = replace(cluster.nodes[node], conditions=(NodeCondition("KernelDeadlock", "True"),))
    policy = policy_with("{nodeConditions: {conditions: [{type: KernelDeadlock}]}}")
    return situation_of(with_node(cluster, changed), policy)


pytestmark = pytest.mark.parametrize("spoil", [overloaded, sick])


@pytest.mark.parametrize(("node", "pod"), [("n1", "web-2"), ("n2", "big-0")], ids=["moved", "pending"])
def test_spoiled_target_stops_the_plan_and_its_step(spoil, node, pod):
    plan, context = the_papers_plan(), spoil(the_paper(), node)
    expected = f"{node}, the target of default/{pod}, is ruled out"

    assert expected in str(validate_plan(plan, context))
    assert expected in str(validate_step(plan, plan.disruptions[0], context))


def test_other_nodes_do_not_matter(spoil):
    plan, context = the_papers_plan(), spoil(the_paper(), "n3")

    assert validate_plan(plan, context) is None
    assert validate_step(plan, plan.disruptions[0], context) is None


def test_spoiled_target_of_a_later_step_dooms_the_first(spoil):
    plan = make_plan(two_moves(), move=BOTH)

    refusal = validate_later_steps(plan, plan.disruptions[0], spoil(two_moves(), "n3"))

    assert "n3, the target of default/api-0, is ruled out" in str(refusal)


def test_no_room_is_made_on_a_spoiled_node(spoil):
    plan, context = the_papers_plan(), spoil(the_paper(), "n2")

    assert "is ruled out" in str(check_awaited_room(plan, "n2", context, purpose_of(plan.trigger)))
    assert check_awaited_room(plan, "n1", context, purpose_of(plan.trigger)) is None
