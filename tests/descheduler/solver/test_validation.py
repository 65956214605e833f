"""A problem that makes no sense is told by path, all faults at once; a sound one has none."""

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given

from descheduler.solver import validation
from descheduler.solver.problem import Budget, HostPortConflict, PodAffinity, PodAntiAffinity, Problem, Site, Spread
from tests.descheduler.solver.builders import make_item, make_problem, make_site
from tests.descheduler.solver.strategies import problems

ITEM = make_item("only", node=0)
SPREAD = Spread(name="s", carriers=(0,), counted=(0,), domains=(0, 1), least_over=(0, 1), max_skew=1)


def with_item(**changes: Any) -> Problem:
    """Return a problem whose only pod has these fields."""
    return make_problem([replace(ITEM, **changes)], tiers=1)


def with_spread(**changes: Any) -> Problem:
    """Return a problem with a spread of these fields."""
    return make_problem([ITEM], spreads=(replace(SPREAD, **changes),))


@pytest.mark.slow
@given(problems())
def test_sound_problem_has_no_fault(problem: Problem) -> None:
    assert validation.faults(problem) == ()


@pytest.mark.parametrize(
    ("problem", "fault"),
    [
        (with_item(requests=(1, 1)), "items[0].requests: expected one amount per resource (3), got 2"),
        (with_item(requests=(-1, 1, 1)), "items[0].requests[0]: expected 0 to 9223372036854775807, got -1"),
        (
            with_item(requests=(2**63, 1, 1)),
            "items[0].requests[0]: expected 0 to 9223372036854775807, got 9223372036854775808",
        ),
        (with_item(tier=1), "items[0].tier: expected 0 to 0, got 1"),
        (with_item(tier=-1), "items[0].tier: expected 0 to 0, got -1"),
        (with_item(eligible=1), "items[0].eligible: expected 0 to 0, got 1"),
        (with_item(node=2), "items[0].node: expected null or 0 to 1, got 2"),
        (with_item(weight=0), "items[0].weight: expected 1 to 1099511627776, got 0"),
        (with_item(keep_first=float("nan")), "items[0].keep_first: expected a finite number, got nan"),
        (make_problem([ITEM, ITEM]), "items[1].key: expected a unique value, got 'only' again"),
        (make_problem([], [make_site("a"), make_site("a")]), "sites[1].name: expected a unique value, got 'a' again"),
        (
            make_problem([], [Site(name="a", room=(1,), allocatable=(1, 1, 1))]),
            "sites[0].room: expected one amount per resource (3), got 1",
        ),
        (
            make_problem([], [make_site(room=(2**70, 1, 1), allocatable=(1, 1, 1))]),
            "sites[0].room[0]: expected -9223372036854775807 to 9223372036854775807, got 1180591620717411303424",
        ),
        (make_problem(primary=(3,)), "primary[0]: expected 0 to 2, got 3"),
        (make_problem(tiers=-1), "tiers: expected 0 or more, got -1"),
        (make_problem(eligibility=((1, 0),)), "eligibility[0]: expected unique node indices in ascending order"),
        (make_problem(eligibility=((0, 2),)), "eligibility[0][1]: expected 0 to 1, got 2"),
        (
            make_problem(budgets=(Budget(name="b", members=(0,), allowed=1),)),
            "budgets[0].members[0]: expected no index (the list is empty), got 0",
        ),
        (
            make_problem([ITEM], exclusives=(HostPortConflict(name="e", members=(-1,)),)),
            "exclusives[0].members[0]: expected 0 to 0, got -1",
        ),
        (
            make_problem([ITEM], separations=(PodAntiAffinity(name="s", carriers=(0,), others=(1,), domains=(0, 1)),)),
            "separations[0].others[0]: expected 0 to 0, got 1",
        ),
        (
            make_problem([ITEM], separations=(PodAntiAffinity(name="s", carriers=(0,), others=(0,), domains=(0,)),)),
            "separations[0].domains: expected one domain per node (2), got 1",
        ),
        (
            make_problem([ITEM], attractions=(PodAffinity(name="a", carriers=(3,), matching=(), domains=(0, 1)),)),
            "attractions[0].carriers[0]: expected 0 to 0, got 3",
        ),
        (with_spread(max_skew=0), "spreads[0].max_skew: expected 1 to 2147483647, got 0"),
        (with_spread(max_skew=2**31), "spreads[0].max_skew: expected 1 to 2147483647, got 2147483648"),
        (
            with_spread(fixed=((-1, 1),)),
            "spreads[0].fixed[0]: expected a non-negative domain index and 0 to 2147483647 pods, got [-1, 1]",
        ),
        (
            with_spread(fixed=((0, -1),)),
            "spreads[0].fixed[0]: expected a non-negative domain index and 0 to 2147483647 pods, got [0, -1]",
        ),
        (
            with_spread(fixed=((0, 2**31),)),
            "spreads[0].fixed[0]: expected a non-negative domain index and 0 to 2147483647 pods, got [0, 2147483648]",
        ),
        (with_spread(counted=(7,)), "spreads[0].counted[0]: expected 0 to 0, got 7"),
    ],
)
def test_fault_is_told_by_path(problem: Problem, fault: str) -> None:
    (told,) = validation.faults(problem)

    assert told.startswith(f"problem.{fault}")


def test_all_faults_are_told() -> None:
    assert len(validation.faults(with_item(tier=5, weight=-1, requests=(1,), node=9))) == 4
