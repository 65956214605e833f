"""Which changes on its two nodes an old decision survives."""

from dataclasses import replace

import pytest

from policies.rules.load import saturated_nodes
from policies.rules.registry import rules_for
from policies.rules.unchanged_load import LoadSinceDecision, can_confirm
from policies.values.evictions import Victim
from policies.values.tolerances import NO_TOLERANCES
from tests.builders import make_pod
from tests.latency_objectives import policy_with
from tests.policies.rules.worlds import Given, steady

RULES = {rule.name: rule for rule in rules_for(policy_with())}
WEB, NEIGHBOUR, SMALL, UNMEASURED = PODS = [*map(make_pod, ("web", "neighbour", "small", "unmeasured"))]


def refusal(*, source=1.2, destination=0.2, headroom=0.5, rule="expectedOverload", pods=PODS, then=None):
    """Check the move of `web` from n1 at 120% to n2 at 20%, under which n2 keeps `headroom`."""
    before = {"n1": steady(1.2), "n2": steady(0.2)}
    cores = {"web": 1.2, "neighbour": 0.6, "small": 0.2}
    decided = Given(scores={"cpu": before}, use={"cpu": cores}, pods=PODS).world()
    victim = Victim(
        candidate=saturated_nodes.propose(decided)[0].candidates[0], destination="n2", destination_headroom=headroom
    )
    now = Given(scores={"cpu": {"n1": [source], "n2": [destination]}}, pods=pods).world()
    change = LoadSinceDecision(then=replace(decided, **then or {}), present=now.saturation, cluster=now.cluster)
    return change.check(victim, RULES[rule])


@pytest.mark.parametrize(
    "change",
    [
        {},
        {"source": 1.6},
        {"source": 1.1},
        {"destination": 0.0},
        {"destination": 0.4},
        {"destination": 0.23, "headroom": 0.13},
        {"source": None, "rule": "nodeTaints"},
        {"pods": [WEB, NEIGHBOUR]},
    ],
)
def test_a_move_goes_on_while_its_nodes_are_much_the_same(change):
    assert refusal(**change) is None


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"source": 1.09}, "n1 has fallen from 120% to 109% of cpu"),
        ({"destination": 0.41}, "n2 has risen from 20% to 41% of cpu"),
        ({"destination": 0.24, "headroom": 0.13}, "n2 has risen from 20% to 24% of cpu"),
        ({"destination": 0.26, "headroom": None, "rule": "nodeTaints"}, "n2 has risen from 20% to 26% of cpu"),
        ({"pods": [WEB, SMALL]}, "pods that used 15% of its cpu have left n1"),
        ({"pods": [WEB, NEIGHBOUR], "source": 1.14}, "pods that used 5% of its cpu have left n1"),
        ({"pods": [WEB, replace(NEIGHBOUR, terminating=True)]}, "pods that used 20% of its cpu have left n1"),
    ],
)
def test_a_move_is_called_off_when_a_node_has_changed(change, words):
    expected = f"no-longer-proposed: since the decision, {words}; the next cycle will decide again"

    assert str(refusal(**change)) == expected


@pytest.mark.parametrize(("change", "node"), [({"source": None}, "n1"), ({"destination": None}, "n2")])
def test_a_move_is_called_off_when_a_node_cannot_be_read(change, node):
    assert str(refusal(**change)) == f"unknown-load: the cpu of {node} could not be read again before the move"


@pytest.mark.parametrize(("destination", "goes_on"), [(0.25, True), (0.26, False)])
def test_only_a_slight_rise_is_allowed_where_services_have_objectives(destination, goes_on):
    tolerances = replace(NO_TOLERANCES, services={"default/web": None})

    assert (refusal(destination=destination, then={"tolerances": tolerances}) is None) == goes_on


def test_a_move_for_an_objective_is_never_confirmed_by_load_alone():
    assert {name for name, rule in RULES.items() if not can_confirm(rule)} == {"objectives", "soft-slo"}
