"""A pause, a rejected policy and a dead extender each stop the next eviction, single or of a plan."""

import pytest

from descheduler.plans.requests import FAILURE, PlanRequest
from policies.values.plans import PlanPhase
from sources.kube import leases
from tests.descheduler.calls import at_call, calls_of_a_cycle, scene
from tests.descheduler.cycles import refusals, saturated_site
from tests.descheduler.plans.site import paper
from tests.descheduler.plans.under_way import attempts, released, started, two_victims
from tests.descheduler.site import OWN
from tests.descheduler.stops import BUSY, forbid_leases, heartbeat, kill_extender, pause, reject
from tests.simulator.kube.faults import After

HALTS = {"paused": pause, "policy-rejected": reject, "no-extender": kill_extender, "unreadable": forbid_leases}


@pytest.mark.parametrize("check", HALTS)
@pytest.mark.expects_blind("leases could not be read")
def test_a_halt_refuses_every_candidate_and_writes_no_record(check):
    site = saturated_site()
    HALTS[check](site)

    assert refusals(site.process()) == {"web-0": check, "api-0": check}
    assert site.records() == {}


@pytest.mark.parametrize("halt", [pause, reject, kill_extender])
def test_a_halt_holds_up_to_the_last_read_before_the_call(halt):
    site = scene()
    process = site.process("a")
    calls = calls_of_a_cycle()
    eviction = next(at for at, name in enumerate(calls) if name.endswith("create pods/eviction"))
    assert [name.partition(": ")[2] for name in calls[eviction - 2 : eviction]] == ["get pods", "list leases"]
    at_call(site, calls[eviction - 2], After(lambda: halt(site)))

    result = process.run()

    assert site.evictions() == []
    assert [status["state"] for status in site.records().values()] == ["Refused"]
    assert not result.status.state.healthy


@pytest.mark.parametrize("check", HALTS)
@pytest.mark.expects_blind("leases could not be read")
def test_a_halt_ends_the_retries_after_a_429(check):
    site = saturated_site(retryFor="10m")
    site.server.faults.add(BUSY, path="*/eviction")
    site.clock.call_after(0.5, lambda: HALTS[check](site))

    (line,) = site.process().run().decisions

    assert (line.check, site.witness.evicted) == (check, {})


def test_evictions_go_on_after_the_pause_is_deleted():
    site = saturated_site()
    process = site.process()
    pause(site)
    process.run()

    site.server.remove("leases", leases.PAUSE, OWN)
    process.run(after=15)

    assert site.evictions() == ["web-0"]


@pytest.mark.parametrize(
    ("lease", "evicted"),
    [
        ({"age": 5, "schedulers": "other,bayplan-scheduler"}, ["web-0"]),
        ({}, ["web-0"]),
        ({"schedulers": "other"}, []),
        ({"schedulers": ""}, []),
        ({"age": -3600}, []),
    ],
    ids=["live", "of an older release", "of another scheduler", "not synced", "renewed in the future"],
)
def test_one_read_of_a_lease_tells_whether_a_replica_would_steer(lease, evicted):
    site = saturated_site()
    site.server.skew = 300
    heartbeat(site, **lease)

    site.process().run()

    assert site.evictions() == evicted


@pytest.mark.parametrize("check", ["no-extender", "unreadable"])
def test_an_observing_run_decides_without_an_extender_and_remarks_on_it(check):
    site = saturated_site(enforce=[])
    HALTS[check](site)

    result = site.process().run()

    assert result.evictable == 1
    expected = f"observing: enforce is empty; when enforcing, evictions would be blocked by {check}: "
    assert str(result.status).startswith(expected)


@pytest.mark.slow
@pytest.mark.parametrize("check", ["paused", "policy-rejected", "unreadable"])
def test_a_halt_aborts_a_plan_between_two_evictions(check):
    site = two_victims()
    process = started(site)
    site.server.faults.add(After(lambda: HALTS[check](site)), path="*/eviction")

    process.attempt()

    assert (len(site.evictions()), site.plan().phase) == (1, PlanPhase.ABORTED)
    assert check == "unreadable" or process.count("plan_ends_total", reason=check) == 1
    released(site)


def test_a_pause_stops_a_plan_after_its_pod_was_read():
    site = paper(grace=2)
    process = started(site)
    site.server.faults.add(After(lambda: pause(site)), user="a", method="GET", path="*/pods/pod3-0")

    result = process.attempt()

    assert site.evictions() == []
    assert "paused by oncall" in result.detail


def test_no_plan_is_made_during_a_pause_and_the_request_is_served_after_it():
    site = paper(grace=2)
    site.policy = site.policy.model_copy(update={"plan": site.policy.plan.model_copy(update={"blocking": True})})
    process = started(site)
    loop = attempts(site, process)
    process.queue.ask(PlanRequest(trigger=FAILURE))
    pause(site)

    paused = loop.step(process.stop, timeout=0.0)
    assert (paused.outcome, site.plans()) == ("paused", [])
    site.server.remove("leases", leases.PAUSE, OWN)
    site.wait(2)

    assert loop.step(process.stop, timeout=0.0).outcome == "Completed"
