"""Ties on any plan of any small problem: they hold as the independent checker judges, and block only what would break.

The checker sees a plan once, a tie sees every change on the way; what was taken back leaves nothing behind.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver.arrays import NOWHERE, Bools, tabulate
from descheduler.solver.checker.assignment import ViolationKind
from descheduler.solver.checker.plan import check
from descheduler.solver.constraints.all import build_trackers
from descheduler.solver.constraints.common import ConstraintTracker
from descheduler.solver.heuristic.state import WorkingPlan
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options
from tests.descheduler.solver.scattered import scattered_problems
from tests.descheduler.solver.strategies import problems

EXACT = {
    "budgets": ViolationKind.BUDGET,
    "exclusives": ViolationKind.EXCLUSIVE,
    "separations": ViolationKind.SEPARATION,
    "spreads": ViolationKind.SPREAD,
}
KINDS = (*EXACT, "attractions")
CASES = problems() | scattered_problems()
Moves = Sequence[tuple[int, int]]


def only(problem: Problem, kind: str) -> Problem:
    """Return the problem with one kind of constraint, and no limit on disruptions."""
    nothing: dict[str, Any] = {other: () for other in KINDS if other != kind}
    return replace(problem, max_disruptions=None, **nothing)


def moves(problem: Problem) -> st.SearchStrategy[Moves]:
    """Any changes of any pods, one after the other."""
    if not problem.items:
        return st.just(())
    return st.lists(
        st.tuples(
            st.integers(0, len(problem.items) - 1),
            st.integers(NOWHERE, len(problem.sites) - 1),
        ),
        max_size=12,
    )


class Played:
    """A problem's ties after some moves, as a state makes them."""

    def __init__(self, problem: Problem, changes: Moves) -> None:
        self.problem, self.tables = problem, tabulate(problem)
        self.ties = build_trackers(problem, self.tables)
        self.state = WorkingPlan(self.tables, self.ties, None)
        for pod, place in changes:
            # A victim that stands on its node is without a place.
            self.state.move(pod, NOWHERE if place == self.tables.left[pod] else place)

    def lifted(self) -> Iterator[int]:
        """Yield each pod that has a tie while it has no place, and put it back."""
        for pod in self.ties:
            mark = self.state.mark()
            self.state.move(pod, NOWHERE)
            yield pod
            self.state.undo(mark)

    @property
    def each(self) -> list[ConstraintTracker]:
        """Every tie once."""
        return list({id(tie): tie for tied in self.ties.values() for tie in tied}.values())

    def elsewhere(self, pod: int, nodes: Bools) -> list[int]:
        """Return nodes other than a pod's own, where it is never new."""
        return [node for node in np.flatnonzero(nodes).tolist() if node != self.tables.home[pod]]

    def holds(self) -> bool:
        """Whether all ties hold, also those of pods that did not move."""
        return all(tie.holds() for tie in self.each)

    def rules(self) -> set[ViolationKind]:
        """Return which rules the checker sees broken."""
        plan = tuple(None if place < 0 else place for place in self.state.where.tolist())
        return {violation.rule for violation in check(self.problem, plan, Options())}


def drawn(data: st.DataObject, kind: str) -> Played:
    """Return a drawn problem with one kind of constraint, after drawn moves."""
    problem = only(data.draw(CASES), kind)
    return Played(problem, data.draw(moves(problem)))


def assert_same(played: Played, other: Played) -> None:
    """Both states say the same of room and ties."""
    assert (played.state.where == other.state.where).all()
    assert (played.state.free == other.state.free).all()
    assert played.holds() == other.holds()
    for pod in other.ties:
        assert played.state.blocked(pod).tolist() == other.state.blocked(pod).tolist(), f"pod {pod}"


@pytest.mark.slow
@pytest.mark.parametrize("kind", EXACT)
@given(st.data())
def test_a_tie_holds_where_the_checker_finds_nothing(kind: str, data: st.DataObject) -> None:
    played = drawn(data, kind)

    assert played.holds() == (EXACT[kind] not in played.rules())


@given(st.data())
def test_attractions_that_hold_pass_the_checker(data: st.DataObject) -> None:
    played = drawn(data, "attractions")

    # Some plans that pass are refused: those where two wait for each other, or where it depends on who is first.
    assert not played.holds() or ViolationKind.ATTRACTION not in played.rules()


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
@given(st.data())
def test_where_a_pod_is_blocked_nothing_would_hold(kind: str, data: st.DataObject) -> None:
    played = drawn(data, kind)
    state = played.state

    for pod in played.lifted():
        for node in played.elsewhere(pod, state.blocked(pod)):
            before = state.mark()
            state.move(pod, node)
            assert not state.holds(before), f"pod {pod} on node {node}"
            state.undo(before)


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["exclusives", "separations"])
@given(st.data())
def test_who_is_alone_may_go_wherever_he_is_not_blocked(kind: str, data: st.DataObject) -> None:
    played = drawn(data, kind)
    state = played.state

    for pod in played.lifted():
        held, blocked = played.holds(), state.blocked(pod)
        for node in played.elsewhere(pod, ~blocked):
            state.move(pod, node)
            assert played.holds() or not held, f"pod {pod} on node {node}"
            state.move(pod, NOWHERE)


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
@given(st.data())
def test_what_is_taken_back_leaves_nothing_behind(kind: str, data: st.DataObject) -> None:
    played = drawn(data, kind)

    played.state.undo(0)

    assert_same(played, Played(played.problem, ()))


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
@given(st.data())
def test_a_plan_that_is_adopted_leaves_nothing_of_the_one_before(kind: str, data: st.DataObject) -> None:
    played = drawn(data, kind)
    wanted = Played(played.problem, data.draw(moves(played.problem)))

    played.state.adopt(wanted.state.where)

    assert_same(played, wanted)
    assert played.state.changed(0) == []
