"""Blocking attempts: everybody is held while a plan is computed, for two seconds at most, and nobody afterwards."""

from typing import Any

import pytest

from descheduler.solver.solution import Proof
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from tests.descheduler.plans.site import Site, paper, plan_policy
from tests.descheduler.plans.under_way import abort, released, started
from tests.raw import raw_pod
from tests.simulator.kube.faults import Before


def blocking(**plan: Any) -> Site:
    return paper(policy=plan_policy(blocking=True, **plan))


@pytest.mark.slow
def test_blocking_run_holds_everybody_until_the_plan_is_there() -> None:
    site = blocking()
    held: list[bool] = []
    site.solver.meanwhile = lambda _: held.append(site.extenders["one"].holding)

    result = started(site).attempt()

    assert (result.outcome, held) == ("Completed", [True])
    uid = site.plan().uid
    site.wait(1)
    assert [shown for _, shown in site.extenders["one"].history] == [f"{uid}/0", f"{uid}/1", ""]
    released(site)


@pytest.mark.slow
def test_blocking_run_solves_on_what_it_sees_after_the_acknowledgement_for_two_seconds_at_most() -> None:
    site = blocking()
    site.server.faults.add(
        Before(lambda: site.server.put(raw_pod("late", node="n1", cpu=10, workload="late", owner=None))),
        method="POST",
        path="*/placementplans",
    )

    started(site).attempt()

    (problem,) = site.solver.asked
    room = {one.name: dict(zip(problem.resources, one.room, strict=True))["cpu"] for one in problem.sites}
    assert room == {"n1": 990, "n2": 1000}
    assert site.solver.options[0].time_limit <= 2


@pytest.mark.slow
def test_whoever_lets_it_block_for_longer_gets_the_whole_solve() -> None:
    site = blocking(blockFor="12s", timeLimit="10s")
    held: list[bool] = []

    def solve(_: object) -> None:
        site.wait(10)
        held.append(site.extenders["one"].holding)

    site.solver.meanwhile = solve

    assert started(site).attempt().outcome == "Completed"
    assert (site.solver.options[0].time_limit, held) == (10, [True])
    assert site.plan().block_for == 12


def test_person_who_aborts_a_plan_ends_the_solve_that_holds_everybody() -> None:
    site = blocking(blockFor="1m", timeLimit="1m")
    ended: list[float] = []

    def solve(stop: Any) -> None:
        begun = site.clock.monotonic()
        abort(site)
        while not stop.is_set():
            site.wait(0.1)
        ended.append(site.clock.monotonic() - begun)

    site.solver.meanwhile = solve

    result = started(site).attempt()

    assert (result.outcome, result.detail) == ("Aborted", "abort requested: maintenance")
    assert ended[0] < 1
    released(site)


def test_blocking_run_without_a_better_plan_leaves_nothing_behind() -> None:
    site = blocking()
    site.solver.goes = {}
    site.solver.proof = Proof.NOTHING_BETTER

    result = started(site).attempt()

    assert (result.outcome, site.plans()) == ("nothing-better", [])
    released(site)


def test_blocking_run_that_nobody_acknowledges_is_shown_and_solves_nothing() -> None:
    site = blocking()
    site.extenders["one"].deaf = True

    result = started(site).attempt()

    assert result.outcome == "Aborted"
    assert site.plan().reason == "not acknowledged within 5 s: replica one has not acknowledged the plan"
    assert site.solver.asked == []
    released(site)


def test_blocking_run_that_fails_half_way_frees_everything() -> None:
    site = blocking()

    def fail(_: object) -> None:
        raise LookupError("no such berth")

    site.solver.meanwhile = fail
    process = started(site)

    with pytest.raises(LookupError):
        process.attempt()

    assert site.slot().plan is None
    with process.gate.single() as refusal:
        assert refusal is None
    assert process.planner.ready()
    released(site)


def test_plan_whose_entries_cannot_be_written_is_closed() -> None:
    site = blocking()
    process = started(site)
    site.solver.meanwhile = lambda _: site.server.faults.add(
        Fail(Failure(500, "InternalError", "no")), method="PATCH", path="*/placementplans/*"
    )

    result = process.attempt()

    assert result.outcome == "Aborted"
    assert "the plan could not be written" in result.detail
    assert site.evictions() == []
    released(site)


def test_nobody_is_held_where_nothing_waits() -> None:
    site = Site(policy=plan_policy(blocking=True))
    site.node("n1")
    site.workload("web", "n1")

    assert started(site).attempt().outcome == "nothing-pending"
    assert site.extenders["one"].history == []
    assert site.server.calls.of("create", "placementplans") == []


def test_nobody_is_held_for_a_state_that_is_solved_already() -> None:
    site = blocking()
    site.solver.goes = {}
    site.solver.proof = Proof.NOTHING_BETTER
    process = started(site)
    assert process.attempt().outcome == "nothing-better"
    site.wait(8)
    held = len(site.extenders["one"].history)

    assert process.attempt().outcome == "same-state"
    assert len(site.extenders["one"].history) == held
    assert [options.price for options in site.solver.options] == [8, None]  # the second one asks what forbids a plan


def test_cluster_that_cannot_be_read_holds_nobody() -> None:
    site = blocking()
    process = started(site)
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no")), method="GET", path="*/nodes")

    assert process.attempt().outcome == "unreadable"
    assert site.extenders["one"].history == []
