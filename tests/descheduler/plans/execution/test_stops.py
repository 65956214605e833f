"""What stops a plan between its evictions: people, refusals, budgets, replicas, answers that got lost."""

from collections.abc import Callable

import pytest

from policies.values.plans import PlanPhase
from tests.descheduler.plans.execution.ways import BUDGET
from tests.descheduler.plans.site import OWN, Site, paper
from tests.descheduler.plans.under_way import MERGE, abort, in_phase, other, released, started, two_victims
from tests.raw import raw_pdb, raw_pod
from tests.simulator.kube.faults import After, Before, Delayed, LostAnswer


def test_person_stops_a_plan_before_its_next_eviction() -> None:
    site = paper()
    process = started(site)
    in_phase(site, PlanPhase.INSTALLING, lambda: abort(site))

    result = process.attempt()

    assert (result.outcome, result.detail) == ("Aborted", "abort requested: maintenance")
    assert site.evictions() == []
    released(site)


@pytest.mark.slow
def test_person_stops_a_plan_that_waits() -> None:
    site = paper()
    process = started(site)
    site.scheduler.paused = True
    in_phase(site, PlanPhase.REALISING, lambda: abort(site, ""))

    result = process.attempt()

    assert (result.outcome, result.detail) == ("Aborted", "abort requested: no reason given")
    released(site)


def test_deleted_plan_is_over() -> None:
    site = paper()
    process = started(site)
    in_phase(site, PlanPhase.INSTALLING, lambda: site.server.remove("placementplans", site.plan().name, OWN))

    result = process.attempt()

    assert (result.outcome, site.evictions()) == ("Aborted", [])
    released(site)


@pytest.mark.slow
def test_second_eviction_that_is_refused_ends_the_plan_half_way() -> None:
    site = two_victims()
    process = started(site)
    site.server.faults.add(Before(lambda: None), path="*/eviction")
    site.server.faults.add(BUDGET, path="*/eviction", times=99)

    result = process.attempt()

    assert result.outcome == "Aborted"
    assert "not evicted: given up: timeout: 3 attempts" in result.detail
    assert "429 disruption budget" in result.detail
    assert len(site.witness.evicted) == 1
    released(site)
    site.wait(40)
    assert "-" not in "".join(place for name, place in site.places().items() if name != "big" and place is not None)


@pytest.mark.slow
def test_eviction_that_a_budget_refuses_once_is_asked_for_again() -> None:
    site = two_victims()
    process = started(site)
    site.server.faults.add(BUDGET, path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.witness.evicted)) == ("Completed", 2)


def test_budget_that_closes_after_the_first_eviction_ends_the_plan() -> None:
    site = two_victims()
    process = started(site)
    second: list[str] = []

    def close() -> None:
        (first,) = site.evictions()
        second.append("two" if first == "one-0" else "one")
        site.server.put(raw_pdb(second[0], app=second[0], spec={"minAvailable": 1}))

    site.server.faults.add(After(close), path="*/eviction")

    result = process.attempt()

    assert result.outcome == "Aborted"
    assert f"PDB default/{second[0]} allows 0" in result.detail
    assert len(site.evictions()) == 1
    released(site)


def test_pod_bound_past_the_extender_ends_the_plan_before_the_next_eviction() -> None:
    site = two_victims()
    process = started(site)
    intruder = raw_pod("intruder", node="n1", cpu=300, workload="intruder", owner=None)
    site.server.faults.add(After(lambda: site.server.put(intruder)), path="*/eviction")

    result = process.attempt()

    assert result.outcome == "Aborted"
    assert "default/intruder" in result.detail
    assert len(site.evictions()) == 1
    released(site)


def test_pod_whose_place_was_taken_by_a_new_sibling_stays() -> None:
    site = two_victims()
    process = started(site)

    def grow() -> None:
        path = f"/apis/apps/v1/namespaces/default/deployments/{other(site)}"
        site.server.request("PATCH", path, body={"spec": {"replicas": 2}}, content_type=MERGE)
        site.wait(5)

    site.server.faults.add(After(grow), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.evictions())) == ("Aborted", 1)
    assert "has 1 pod still to move, but 0 places left" in result.detail
    assert site.places()[other(site)] == "n1,n2"
    released(site)


def test_replica_that_falls_silent_stops_the_evictions() -> None:
    site = two_victims()
    process = started(site)

    def silence() -> None:
        site.extenders["one"].dead = True
        site.wait(7)

    site.server.faults.add(After(silence), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.evictions())) == ("Aborted", 1)
    assert "no extender replica is alive" in result.detail


def test_second_replica_that_starts_half_way_must_show_the_plan_first() -> None:
    site = two_victims()
    process = started(site)

    def start() -> None:
        site.replica("two", deaf=True)

    site.server.faults.add(After(start), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.evictions())) == ("Aborted", 1)
    assert "replica two has not acknowledged the plan" in result.detail


@pytest.mark.slow
def test_replica_that_starts_half_way_and_shows_the_plan_is_waited_for() -> None:
    site = two_victims()
    process = started(site)
    site.server.faults.add(After(lambda: site.replica("two")), path="*/eviction")

    assert process.attempt().outcome == "Completed"


@pytest.mark.slow
def test_eviction_without_an_answer_that_happened_goes_on() -> None:
    site = paper()
    process = started(site)
    site.server.faults.add(LostAnswer(), path="*/eviction")

    result = process.attempt()

    assert result.outcome == "Completed"
    assert site.evictions() == ["pod3-0"]
    assert process.planner.settle()
    assert site.records() == {"uid-pod3-0": "Accepted"}


def test_eviction_without_an_answer_that_nobody_saw_ends_the_plan() -> None:
    site = paper()
    process = started(site)
    site.server.faults.add(Delayed(20.0), path="*/eviction")

    result = process.attempt()

    assert result.outcome == "Aborted"
    assert "the eviction's outcome is unknown" in result.detail
    site.wait(60)
    assert site.evictions() == ["pod3-0"]
    released(site)


def test_reads_of_the_pod_that_stay_slow_let_no_call_through() -> None:
    site = paper()
    process = started(site)
    site.server.faults.add(Delayed(3.0), path="*/pods/pod3-0", method="GET", times=99)

    result = process.attempt()

    assert (result.outcome, site.evictions()) == ("Aborted", [])
    released(site)


@pytest.mark.slow
def test_nobody_is_evicted_for_a_plan_whose_later_step_is_barred_already() -> None:
    site = three_victims()
    process = started(site)
    protected: list[str] = []

    def protect() -> None:
        if not protected:
            protected.append(max({"one", "two", "three"} - {name.removesuffix("-0") for name in site.evictions()}))
            site.server.put(raw_pdb(protected[0], app=protected[0], spec={"minAvailable": 1}))

    site.server.faults.add(After(protect), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.evictions())) == ("Aborted", 1)
    assert f"default/{protected[0]}-0" in result.detail
    released(site)


@pytest.mark.slow
@pytest.mark.parametrize("turn", [min, max], ids=["one of those left", "the other one"])
def test_what_bars_a_step_for_a_moment_is_waited_for(turn: Callable[[set[str]], str]) -> None:
    site = three_victims()
    process = started(site)

    def protect() -> None:
        left = turn({"one", "two", "three"} - {name.removesuffix("-0") for name in site.evictions()})
        site.server.put(raw_pdb("guard", app=left, spec={"minAvailable": 1}))
        site.clock.call_after(2, lambda: site.server.remove("poddisruptionbudgets", "guard"))

    site.server.faults.add(After(protect), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, result.detail) == ("Completed", "every wanted pod is bound")
    assert len(site.evictions()) == 3


def three_victims() -> Site:
    """Return a cluster in which three pods of three workloads must leave n2 for one that waits."""
    site = Site()
    site.node("n1", cpu=850)
    site.node("n2")
    for name in ("one", "two", "three"):
        site.workload(name, "n2", cpu=280)
    site.workload("big", None, cpu=900)
    site.solver.goes = {"one-0": "n1", "two-0": "n1", "three-0": "n1", "big-0": "n2"}
    return site
