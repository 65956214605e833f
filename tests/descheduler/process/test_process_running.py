"""Cycles one after the other: the loop survives a failing cycle, the single run ends with what it knows."""

import math
from dataclasses import replace

import pytest

from descheduler.process.cycle_runner import NotLeading
from descheduler.reporting.reporter import Reporter
from policies.model.loading import LoadedPolicy
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from sources.kube.api import Forbidden
from tests.builders import NOW
from tests.descheduler.cycles import saturated_site
from tests.descheduler.process.parts import runner
from tests.descheduler.site import Site, policy
from tests.simulator.kube.faults import LostAnswer, LostRequest
from tests.stepping import SteppingEvent


@pytest.mark.slow
def test_the_loop_follows_the_policys_step_unless_told_otherwise() -> None:
    site = saturated_site(enforce=[])
    process = site.process()

    runner(process, stop=SteppingEvent(site.clock, stop_at=60)).loop()
    by_step = process.count("cycles_total", result="done")
    runner(process, stop=SteppingEvent(site.clock, stop_at=120), interval=5.0).loop()

    assert (by_step, process.count("cycles_total", result="done")) == (4, 16)


@pytest.mark.slow
def test_fc_025_a_pod_that_is_refused_for_ever_keeps_the_loop_from_no_other_node() -> None:
    site = saturated_site(retryFor="10m")
    site.server.faults.add(Fail(Failure(429, "TooManyRequests", "no")), path="*/web-0/eviction", times=math.inf)
    site.add("late", "n3", "rest", "rest")
    site.demands["late"] = 1.5
    site.others["rest"] -= 3.0
    site.clock.call_after(20, lambda: site.others.update(n3=3.0))  # n3 turns saturated while web-0 is tried again
    process = site.process()

    class Renewing(SteppingEvent):
        def wait(self, timeout: float | None = None) -> bool:
            process.pause(timeout or 0.0)
            return super().wait(0.0)

    runner(process, stop=Renewing(site.clock, stop_at=120)).loop()

    assert site.witness.evicted["uid-late-0"] - NOW <= 60


@pytest.mark.expects_traceback("KeyError: 'api'")
def test_a_cycle_that_fails_ends_nothing_but_itself(caplog: pytest.LogCaptureFixture) -> None:
    site = saturated_site()
    process = site.process()
    site.demands = {"web": 1.5}  # the script of the signals now fails on the pods of `api`

    failed = runner(process).step(LoadedPolicy(policy=site.policy, hash="abc"))
    site.demands = {"web": 1.5, "api": 1.0}
    done = runner(process).step(LoadedPolicy(policy=site.policy, hash="abc"))

    assert (failed, done is not None) == (None, True)
    assert "the cycle failed; its remaining evictions are skipped" in caplog.text
    assert "KeyError: 'api'" in caplog.text
    assert process.count("cycles_total", result="failed") == 1


def test_a_process_that_does_not_lead_stands_by() -> None:
    site = saturated_site()
    site.process("leader")
    process = site.process("standby")

    result = runner(process).step(LoadedPolicy(policy=site.policy, hash="abc"))

    assert result is None
    assert (process.count("leader"), process.count("cycles_total", result="standby")) == (0, 1)


def test_a_new_leader_plans_nothing_before_its_first_cycle(monkeypatch: pytest.MonkeyPatch) -> None:
    site = saturated_site()
    site.process("leader")
    standby, loaded = runner(site.process("standby")), LoadedPolicy(policy=site.policy, hash="abc")
    standby.step(loaded)
    assert not standby.is_taking_over()

    monkeypatch.setattr(type(standby.elector), "leads", lambda _self: True)
    assert standby.is_taking_over()

    standby.step(loaded)
    assert not standby.is_taking_over()


def test_an_observing_process_decides_without_leading() -> None:
    site = saturated_site(enforce=[])
    site.process("leader")

    result = runner(site.process("dry")).step(LoadedPolicy(policy=site.policy, hash="abc"))

    assert result is not None
    assert [line.kind for line in result.decisions] == ["observed"]


def test_a_single_enforcing_run_without_the_lease_does_nothing() -> None:
    site = saturated_site()
    leader = site.process("leader")
    process = site.process("once")

    class Renewing(SteppingEvent):
        def wait(self, timeout: float | None = None) -> bool:
            leader.elector.step()
            return super().wait(timeout)

    with pytest.raises(NotLeading, match="the lease bayplan-descheduler is held by leader"):
        runner(process, stop=Renewing(site.clock)).once()

    assert site.evictions() == []


def test_a_single_enforcing_run_that_may_not_ask_for_the_lease_says_so() -> None:
    site = saturated_site()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no leases")), path="*/leases*", times=math.inf)
    process = site.process("once")

    with pytest.raises(Forbidden, match="no leases"):
        runner(process).once()

    assert site.evictions() == []


def test_a_single_run_takes_over_from_a_dead_one() -> None:
    site = saturated_site()
    site.process("killed")

    result = runner(site.process("once")).once()

    assert (site.evictions(), result.leading) == (["web-0"], True)


@pytest.mark.parametrize(("fault", "state", "seconds"), [(LostAnswer(), "Accepted", 10), (LostRequest(), "Denied", 75)])
def test_a_single_run_waits_for_what_its_unanswered_call_became(fault: LostAnswer, state: str, seconds: float) -> None:
    site = saturated_site()
    site.server.faults.add(fault, path="*/eviction")
    process = site.process()

    runner(process).once()

    assert site.records()["web-0"]["state"] == state
    assert site.clock.monotonic() <= seconds + 3


def test_a_single_run_that_is_told_to_end_leaves_the_call_open() -> None:
    site = saturated_site()
    site.server.faults.add(LostRequest(), path="*/eviction")

    runner(site.process(), stop=SteppingEvent(site.clock, stop_at=4)).once()

    assert site.records()["web-0"]["state"] == "Unknown"


def test_a_single_run_decides_as_the_loop_does_given_the_same_history() -> None:
    kinds = []
    for single in (True, False):
        site = Site(policy=policy(), demands={"web": 1.5}, others={"n1": 3.0, "rest": -2.0})
        site.add("web", "n1", "rest", "rest")
        each = runner(site.process())
        result = each.once() if single else each.step(LoadedPolicy(policy=site.policy, hash="abc"))
        assert result is not None
        kinds.append([(line.kind, line.pod and line.pod.name, line.reason) for line in result.decisions])

    assert kinds[0] == kinds[1] != []


@pytest.mark.parametrize(("digest", "later", "cycles"), [("abc", 0, False), ("new", 0, True), ("abc", 700, True)])
def test_a_second_observer_leaves_the_same_policy_to_a_leader_that_reports(digest, later, cycles):
    site = saturated_site(enforce=[])
    site.process("leader").run()
    reporter = Reporter(site.server, namespace="bayplan-system", clock=site.clock)
    second = replace(runner(site.process("second")), is_reported=reporter.is_current_for)
    site.clock.advance(later)

    assert (second.step(LoadedPolicy(policy=site.policy, hash=digest)) is not None) == cycles


def test_after_slow_reads_a_single_run_waits_less_for_its_surges(monkeypatch):
    site, waits = saturated_site(enforce=[]), []
    process, read = site.process(), type(site.signals).history
    monkeypatch.setattr(type(site.signals), "history", lambda *a, **k: (site.clock.advance(50), read(*a, **k))[1])
    monkeypatch.setattr(process.cycle.moves, "finish", waits.append)

    process.cycle.run(site.loaded, surge_wait=200)

    assert waits == [160]
