"""Plans that fewer pods wait for than before: nobody is evicted for those who come no more; the rest completes."""

import pytest

from policies.values.plans import PlanPhase
from tests.descheduler.plans.site import Site
from tests.descheduler.plans.under_way import MERGE, in_phase, released, started
from tests.raw import raw_pod
from tests.simulator.kube.faults import After

NAMES = ("a", "b", "c")


def crowd() -> Site:
    """Return a cluster in which three replicas of `late` each get the place of a pod that goes to `spare`."""
    site = Site()
    site.node(*(f"full-{name}" for name in NAMES))
    site.node(*(f"spare-{name}" for name in NAMES), cpu=600)
    for name in NAMES:
        site.workload(f"moved-{name}", f"full-{name}", cpu=400)
    site.workload("late", *(None for _ in NAMES), cpu=700)
    site.solver.goes = {f"moved-{name}-0": f"spare-{name}" for name in NAMES}
    site.solver.goes |= {f"late-{at}": f"full-{name}" for at, name in enumerate(NAMES)}
    return site


def scale(site: Site, name: str, replicas: int) -> None:
    path = f"/apis/apps/v1/namespaces/default/deployments/{name}"
    site.server.request("PATCH", path, body={"spec": {"replicas": replicas}}, content_type=MERGE)


@pytest.mark.slow
@pytest.mark.parametrize("left", [0, 1, 2, 3])
@pytest.mark.parametrize("begun", [1, 2])
def test_scaled_down_between_evictions_it_takes_the_steps_that_are_for_somebody(left: int, begun: int) -> None:
    site = crowd()
    process = started(site)

    def happen() -> None:
        if len(site.evictions()) == begun:
            scale(site, "late", left)

    site.server.faults.add(After(happen), path="*/eviction", times=3)

    result = process.attempt()

    assert (result.outcome, result.detail) == ("Completed", "every wanted pod is bound")
    assert len(site.evictions()) == len(site.records()) == max(begun, left)
    assert site.plan().progress.placed == left
    released(site)
    assert (site.places().get("late") or "").count("full-") == left


@pytest.mark.slow
def test_scaled_down_before_the_first_eviction() -> None:
    site = crowd()
    process = started(site)
    in_phase(site, PlanPhase.EVICTING, lambda: scale(site, "late", 1))

    assert process.attempt().outcome == "Completed"
    assert len(site.evictions()) <= 2  # one call may have been on its way
    released(site)


@pytest.mark.slow
def test_scaled_up_again_it_does_not_say_that_it_is_complete() -> None:
    site = crowd()
    process = started(site)
    site.server.faults.add(After(lambda: scale(site, "late", 1)), path="*/eviction")
    site.scheduler.paused = True

    def wait_for_nobody() -> None:
        scale(site, "late", 3)
        site.scheduler.paused = False

    in_phase(site, PlanPhase.REALISING, wait_for_nobody)

    result = process.attempt()

    assert result.outcome == "TimedOut"
    assert result.detail.startswith("timed out: default/moved-")
    assert len(site.evictions()) == 1
    released(site)


@pytest.mark.slow
def test_victim_that_is_scaled_away_itself_needs_no_eviction() -> None:
    site = crowd()
    process = started(site)

    def happen() -> None:
        for name in NAMES:
            if f"moved-{name}-0" not in site.evictions():
                scale(site, f"moved-{name}", 0)

    site.server.faults.add(After(happen), path="*/eviction")

    assert process.attempt().outcome == "Completed"
    assert len(site.evictions()) == 1
    assert site.places()["late"] == "full-a,full-b,full-c"
    released(site)


def roomy() -> Site:
    """Return a cluster in which two pods must leave n2 for one that waits, unless a bare one there ends by itself."""
    site = Site()
    site.node("n1", cpu=850)
    site.node("n2", cpu=1500)
    site.workload("one", "n2", cpu=400, grace_seconds=1)
    site.workload("two", "n2", cpu=400)
    site.workload("big", None, cpu=900)
    site.server.put(raw_pod("other", node="n2", cpu=500, workload="other", owner=None))
    site.solver.goes = {"one-0": "n1", "two-0": "n1", "big-0": "n2"}
    return site


def test_nobody_gives_way_for_who_has_found_room_meanwhile() -> None:
    site = roomy()
    process = started(site)

    def room() -> None:
        site.server.remove("pods", "other")
        site.wait(3)

    site.server.faults.add(After(room), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, result.detail) == ("Completed", "every wanted pod is bound")
    assert len(site.evictions()) == 1
    assert site.places()["big"] == "n2"
    released(site)


def tiers() -> Site:
    """Return a cluster in which one pod gives its place to an important one, and an unimportant one comes with it."""
    site = Site(preemption=False)  # or kube-scheduler would be there before the plan
    site.node("n1")
    site.workload("middle", "n1", cpu=900, priority=50)
    site.workload("high", None, cpu=600, priority=100)
    site.workload("low", None, cpu=300, priority=10)
    site.solver.goes = {"middle-0": None, "high-0": "n1", "low-0": "n1"}
    return site


@pytest.mark.parametrize("elsewhere", [False, True])
def test_nobody_gives_his_place_to_a_less_important_one(*, elsewhere: bool) -> None:
    site = tiers()
    if elsewhere:  # another important one still gets the place of another
        site.scheduler.paused = True
        site.node("n2")
        site.workload("second", "n2", cpu=900, priority=50)
        site.workload("urgent", None, cpu=600, priority=100)
        site.scheduler.paused = False
        site.solver.goes = {**site.solver.goes, "second-0": None, "urgent-0": "n2"}
    process = started(site)
    evicting = After(lambda: scale(site, "high", 0))
    site.server.faults.add(evicting, method="PATCH", path="*/placementplans/*")

    result = process.attempt()

    assert "middle-0" not in site.evictions()
    assert result.outcome == "Aborted"
    assert "middle-0 not evicted: plan-worth: the plan would evict 1 pod of priority 50" in result.detail
    released(site)


@pytest.mark.slow
def test_important_one_gets_the_place_of_another() -> None:
    site = tiers()

    assert started(site).attempt().outcome == "Completed"
    assert site.evictions() == ["middle-0"]
