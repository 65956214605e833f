"""A pod that warms up teaches nothing, and nothing moves for it."""

import math

import pytest

from policies.model.scope import Selector
from policies.rules.objectives import soft_slo
from tests.builders import NOW
from tests.policies.rules.objectives.looks import learned, look, proposed
from tests.policies.rules.worlds import COLUMNS, checks, make_policy, make_record, make_slo, steady, victims

USE = [0.66, 0.4]
WARM = [look(USE, web=[0.09, 0.65])] * 5  # load is shown to matter, and the limit is 68%
STEP = 15


def cold(age, *, fades=400):
    """Return the slacks of a pod that began six times as slow as it will be."""
    ages = [age - STEP * (COLUMNS - 1 - column) for column in range(COLUMNS)]
    return [1 - 0.8 * (1 + 5 * math.exp(-max(0, then) / fades)) for then in ages]


def young(slack, *, age, use=USE, **more):
    return look(use, web=[slack, 0.65], batch=[0.3], changed={"web-0": {"ready_since": NOW - age}}, **more)


@pytest.mark.parametrize(
    "seen",
    [
        pytest.param(young(-0.4, age=200), id="younger than minPodAge"),
        pytest.param(young(-2.0, age=200, use=[0.8, 0.4]), id="the same on a busy node"),
        pytest.param(young(-0.15, age=540), id="always slow, where its service is not"),
        pytest.param(young(cold(900), age=900), id="still getting faster"),
    ],
)
def test_a_cold_pod_changes_no_limit_and_moves_nothing(seen):
    before = learned(*WARM).services["default/web"]

    after = learned(*WARM, seen).services["default/web"]

    assert proposed(*WARM, seen) == []
    assert after.tolerates == pytest.approx(before.tolerates, abs=0.005)
    assert (after.missing, after.crowded) == (1, 0)
    assert after.worst.endswith("in a new pod, which may still be warming up")
    assert not learned(*WARM, seen).slow_for_one


@pytest.mark.parametrize(("age", "moves"), [(900, False), (1900, True)])
def test_a_long_warm_up_on_a_busy_node_is_no_evidence_against_it(age, moves):
    on_quiet_nodes = [look([0.3, 0.4], web=[0.5, 0.5])] * 5

    proposals = proposed(*on_quiet_nodes, young(-1.0, age=age, use=[0.75, 0.4]))

    assert victims(proposals) == [["web-0", "batch-0"]] * moves


def test_a_fast_sibling_of_the_same_age_shows_that_it_is_no_warm_up():
    both_young = {name: {"ready_since": NOW - 420} for name in ("web-0", "web-1")}
    seen = look([0.75, 0.3], web=[-1.0, 0.5], batch=[0.3], changed=both_young)

    assert victims(proposed(look([0.3, 0.3], web=[0.5, 0.5]), seen)) == [["web-0", "batch-0"]]


def test_a_cold_pod_that_meets_its_objective_does_not_lower_the_limit():
    before, after = learned(*WARM), learned(*WARM, young(0.01, age=100))

    assert after.own_limit("default/web") == pytest.approx(before.own_limit("default/web"), abs=0.005)


def test_a_cold_pod_that_meets_it_shows_that_a_quieter_node_helps():
    busy = look([0.78, 0.2], web=[-1.0], batch=[0.3])
    moved = look([0.78, 0.2], web=[-1.0, 0.5], batch=[0.3], changed={"web-1": {"ready_since": NOW - 100}})

    assert victims(proposed(busy)) == [["web-0"]]
    assert victims(proposed(busy, moved)) == [["web-0", "batch-0"]]


@pytest.mark.parametrize(
    "seen",
    [
        pytest.param(young(-1.0, age=400, use=[0.81, 0.4]), id="over its service's limit"),
        pytest.param(young([*steady(0.2, 24), *steady(-1.0, 16)], age=540, use=[0.81, 0.4]), id="it was well before"),
        pytest.param(
            young([*steady(-3.0, 14), *steady(0.4, 19), *steady(-1.0, 7)], age=900, use=[0.81, 0.4]),
            id="it swings with its node's load",
        ),
        pytest.param(young(cold(1900, fades=1200), age=1900, use=[0.81, 0.4]), id="older than half an hour"),
        pytest.param(
            young(cold(900), age=900, use=[0.81, 0.4], records=[make_record(node="n0", ago=400)]),
            id="faster because a neighbour has left",
        ),
    ],
)
def test_a_young_pod_is_helped_if_load_explains_its_miss(seen):
    assert victims(proposed(*WARM, seen)) == [["web-0", "batch-0"]]


@pytest.mark.parametrize(("slack", "moves"), [(cold(900), False), (-0.3, True)], ids=["getting faster", "steady"])
def test_the_older_rule_waits_for_a_warm_up_too(slack, moves):
    policy = make_policy("cpu", slos=[make_slo(selector=Selector())])

    proposals = soft_slo.propose(young(slack, age=900, use=[0.85, 0.4], policy=policy))

    assert victims(proposals) == [["web-0"]] * moves
    assert checks(proposals) == ["not-a-placement-problem"] * (not moves)
