"""Each check of a plan's guard by itself. In a whole run they overlap, so that one hides the loss of another."""

from dataclasses import replace
from threading import Event

import pytest

from descheduler.evictor import AnswerKind
from descheduler.moves.evicting import STALE
from descheduler.plans.execution.guard import (
    GuardedEvictor,
    SolveStop,
    retry_transient,
)
from descheduler.plans.outcome import StopReason
from policies.plans.trimming import ABSENT
from policies.values.controls import Pause
from policies.values.plans import PlanPhase
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from sources.kube.leases import encode_pause
from tests.descheduler.plans.execution.guarded import VICTIM, evict, word
from tests.descheduler.plans.site import OWN
from tests.descheduler.plans.under_way import abort
from tests.simulator.kube.faults import After, LostAnswer, LostRequest, Unconnected


def test_state_of_the_process_stops_the_plan_and_its_solver(site, guard):
    guards = {
        None: replace(guard, good_until=site.clock.monotonic()),
        "stopping": replace(guard, deps=replace(guard.deps, stopping=lambda: True)),
        "lease": replace(guard, deps=replace(guard.deps, leads=lambda: False)),
        "policy-rejected": replace(guard, deps=replace(guard.deps, rejection=lambda: "bad")),
        "policy-changed": replace(guard, policy_hash="other"),
        STALE: replace(guard, good_until=site.clock.monotonic() - 1),
    }

    for expected, one in guards.items():
        assert word(one.check_all()) == expected
        assert SolveStop(one).is_set() is bool(expected)
        assert SolveStop(one, cancelled=Event()).is_set() is bool(expected)


def test_plan_makes_way_when_asked(guard):
    guard.deps.gate.ask_to_end(guard.plan.name, "a relief")

    assert guard.check_all() == StopReason(word="yielded", reason="it made way for a relief", overtaken=True)


def test_stored_plan_must_be_the_one_that_runs(guard):
    for change in ({"name": "other"}, {"uid": "other"}, {"revision": 9}, {"entries": ()}, {"quotas": ()}):
        assert word(replace(guard, plan=replace(guard.plan, **change)).check_still_active()) == "plan"

    guard.deps.store.close(replace(guard.plan, phase=PlanPhase.ABORTED))
    assert "closed the plan" in guard.check_all().reason


def test_lost_slot_stops_the_plan(site, guard):
    site.server.remove("planslots", "active", OWN)

    assert [word(check()) for check in (guard.check_still_active, guard.check_cached, guard.check_all)] == ["slot"] * 3


def test_failed_requests_are_worth_another_try(site, guard):
    for path, expected in (("*/planslots/*", "slot"), ("*/leases", "replicas"), ("*/placementplans/*", "unreadable")):
        site.server.faults.add(Unconnected(), path=path, user="a")
        assert word(guard.check_all()) == f"{expected} for now"


def test_passing_reasons_are_retried_for_five_seconds(site, guard):
    for passing, tries in ((False, 1), (True, 6)):
        reasons = (StopReason(word=str(count), reason="", passing=passing) for count in range(1, 9))
        deps = replace(guard.deps, pause=site.clock.advance)
        assert retry_transient(deps, reasons.__next__).word == str(tries)


def test_eviction_is_put_off_if_reading_the_pod_outlasts_the_slot(site, guard):
    site.server.faults.add(After(lambda: site.clock.advance(2)), method="GET", path="*/pods/pod3-0", user="a")

    assert (GuardedEvictor(guard).evict(VICTIM).kind, site.evictions()) == (AnswerKind.NOT_REACHED, [])


@pytest.mark.parametrize("stop", [abort, lambda site: site.server.put(encode_pause(Pause(by="ops"), OWN))])
def test_operator_stops_an_eviction_at_the_last_moment(site, guard, stop):
    stop(site)
    evictor = GuardedEvictor(guard)

    assert (evictor.evict(VICTIM).kind, evictor.stop_reason.passing) == (AnswerKind.NOT_CALLED, False)
    assert site.evictions() == []


@pytest.mark.parametrize(
    ("fault", "expected"),
    [
        (LostAnswer(), None),
        (LostRequest(), "eviction-unknown"),
        (Fail(Failure(403, "Forbidden", "no")), "eviction-refused"),
        (Fail(Failure(400, "BadRequest", "admission webhook x denied the request")), "eviction-refused"),
    ],
)
def test_plan_goes_on_only_if_its_victim_has_left(site, guard, fault, expected):
    site.server.faults.add(fault, path="*/eviction")

    assert word(evict(site, guard)) == expected


def test_nothing_is_evicted_for_a_pod_that_is_missing(site, guard):
    headcounts = tuple(replace(one, unplaced=one.unplaced + 1) for one in guard.plan.headcounts)

    stop_reason = evict(site, replace(guard, plan=replace(guard.plan, headcounts=headcounts)))

    assert (word(stop_reason), site.evictions()) == (f"{ABSENT} for now", [])
