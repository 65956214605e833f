"""Attempts that change nothing: observed ones, and those that have nothing to solve or cannot be made."""

import pytest

from descheduler.solver.solution import Proof
from policies.values.plans import PlanPhase
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from tests.descheduler.plans.site import OWN, Site, paper, plan_policy
from tests.descheduler.plans.under_way import started

# ---------------------------------------------------------------------- observing


def test_observed_plan_is_shown_and_changes_nothing() -> None:
    site = paper(policy=plan_policy(mode="observe"))

    result = started(site).attempt()

    plan = site.plan()
    assert (result.outcome, plan.phase, plan.observing) == ("observed", PlanPhase.COMPLETED, True)
    assert [(entry.pod, entry.target) for entry in plan.entries] == [("pod3-0", "n1"), ("pod4-0", "n2")]
    assert (site.evictions(), site.slot().plan) == ([], None)
    assert site.records() == {"observed-uid-pod3-0": "Observed"}
    assert site.events("PlanObserved") == ["would place 1, move 1, evict 0 pods (trigger periodic)"]


def test_plans_are_only_shown_where_evictions_are() -> None:
    site = paper(policy=plan_policy(mode="enforce", enforce=[]))

    assert started(site).attempt().outcome == "observed"
    assert site.evictions() == []


def test_who_does_not_lead_shows_no_plans_where_evictions_are_enforced() -> None:
    site = paper(policy=plan_policy(mode="observe"))
    started(site)

    assert site.process("b").attempt().outcome == "standby"
    assert site.events("PlanObserved") == []


def test_observing_without_the_lease_writes_nothing_but_events() -> None:
    site = paper(policy=plan_policy(enforce=[]))
    started(site)
    second = site.process("b")
    before = len(site.server.calls)

    result = second.attempt()

    assert result.outcome == "observed"
    writes = {call.resource for call in list(site.server.calls)[before:] if call.method != "GET"}
    assert writes == {"events"}
    assert (site.plans(), site.records()) == ([], {})


def test_observed_state_is_solved_once() -> None:
    site = paper(policy=plan_policy(mode="observe", eviction={"minPodAge": "0s", "limits": []}))
    process = started(site)
    process.attempt()
    site.server.remove("evictionrecords", "observed-uid-pod3-0", OWN)

    assert process.attempt().outcome == "same-state"


# ---------------------------------------------------------------------- nothing to do


def test_nobody_pending_is_nothing_to_solve() -> None:
    site = Site()
    site.node("n1")
    site.workload("web", "n1")

    assert started(site).attempt().outcome == "nothing-pending"
    assert site.solver.asked == []


@pytest.mark.slow
@pytest.mark.parametrize(("proof", "times"), [(Proof.NOTHING_BETTER, 1), (Proof.NOTHING_FOUND, 3)])
def test_same_state_is_solved_once_if_proven_and_three_times_if_not(proof: Proof, times: int) -> None:
    site = paper()
    site.solver.goes, site.solver.proof = {}, proof
    process = started(site)

    outcomes = [process.attempt().outcome for _ in range(5)]

    assert outcomes == [str(proof)] * times + ["same-state"] * (5 - times)
    within_the_policy = [options for options in site.solver.options if options.price is not None]
    assert len(within_the_policy) == times  # each followed by the question what forbids a plan
    site.node("n3", cpu=100)
    site.wait(1)
    assert process.attempt().outcome == str(proof)


@pytest.mark.slow
def test_cancelled_solve_is_no_plan_and_proves_nothing() -> None:
    site = paper()
    process = started(site)
    site.solver.meanwhile = lambda _: process.queue.cancel()

    assert process.attempt().outcome == "cancelled"
    assert site.plans() == []

    site.solver.meanwhile = None
    process.queue = type(process.queue)()
    assert process.attempt().outcome == "Completed"


def test_pods_that_cannot_be_listed_are_no_state_to_solve() -> None:
    site = paper()
    process = started(site)
    process.planner.ready()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no")), method="GET", path="/api/v1/pods")

    result = process.attempt()

    assert result.outcome == "unreadable"
    assert result.detail.startswith("pods: ")


def test_records_that_cannot_be_read_stops_everything() -> None:
    site = paper()
    process = started(site)
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no")), method="GET", path="*/evictionrecords")

    assert process.attempt().outcome == "unreadable"


def test_plan_that_cannot_be_created_leaves_nothing() -> None:
    site = paper()
    process = started(site)
    site.server.faults.add(Fail(Failure(500, "InternalError", "no")), method="POST", path="*/placementplans")

    result = process.attempt()

    assert (result.outcome, site.plans()) == ("unreadable", [])
    with process.gate.single() as refusal:
        assert refusal is None
