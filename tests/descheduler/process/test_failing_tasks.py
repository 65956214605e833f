"""A descheduler with a fault planted in its cycles, its plans or its probes."""

from contextlib import closing
from itertools import cycle
from types import SimpleNamespace

import pytest

from descheduler.cycle.cycle import Cycle
from descheduler.plans.planner import Planner
from descheduler.plans.requests import PlanRequest
from descheduler.process.config import DeschedulerConfig
from descheduler.process.probes import ProbeCallbacks, ProbeServer
from descheduler.process.service import Process
from policies.model.loading import LoadedPolicy
from sources.kube.api import Unreachable
from sources.liveness import Liveness
from sources.runtime import supervise
from tests.admin_servers import running
from tests.crashing import PRIVATE_POD, probe
from tests.descheduler.cycles import saturated_site
from tests.descheduler.site import OWN
from tests.manifests import rights
from tests.stepping import SteppingEvent


@pytest.fixture
def site():
    site = saturated_site(enforce=[])
    with closing(site.server):
        yield site


@pytest.fixture
def process(site):
    loaded = LoadedPolicy(policy=site.policy, hash="abc")
    config = DeschedulerConfig(
        api=site.server.connect("a", rights("descheduler")),
        policy=SimpleNamespace(current=loaded, trouble=None, reloaded=0, rejected=0),
        open_signals=None,
        namespace=OWN,
        holder="a",
        clock=site.clock,
    )
    return Process(config)


def serving(**callbacks):
    return running(ProbeServer(ProbeCallbacks(**callbacks), host="127.0.0.1", port=0, private_diagnostics=True))


def run_cycles(runner, outcomes, *, count):
    """Run cycles that raise the errors in `outcomes` in turn, and succeed where it has None."""
    upcoming = cycle(outcomes)

    def run(*_, **__):
        if error := next(upcoming):
            raise error

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Cycle, "run", run)
        for _ in range(count):
            runner.elector.take(lambda _: False)
            runner.step(runner.policy())
            runner.clock.advance(15)


@pytest.mark.slow
@pytest.mark.expects_traceback("ValueError: shop/web-0")
def test_liveness_fails_while_three_cycles_in_four_crash(process):
    runner = process.assemble().runner
    fault, liveness = ValueError(PRIVATE_POD), Liveness(process.health)
    with serving(metrics=process.exposition, readiness=process.readiness, liveness=liveness.check) as port:
        run_cycles(runner, [fault, None, None, None], count=4)
        assert probe(port) == (200, "ok\n")

        run_cycles(runner, [fault, fault, fault, None], count=8)
        status, body = probe(port)
        assert (status, [task["task"] for task in body["failingTasks"]]) == (503, ["cycles"])
        assert PRIVATE_POD in str(body)
        assert PRIVATE_POD not in str(probe(port, host="10.0.0.1"))
        assert 'bayplan_descheduler_task_crashes_total{task="cycles"} 7.0' in probe(port, "/metrics")[1]

        run_cycles(runner, [None], count=8)
        assert probe(port) == (200, "ok\n")


@pytest.mark.parametrize(
    ("error", "kind", "status"), [(ValueError("shapes"), "crash", 503), (Unreachable("no route"), "other", 200)]
)
@pytest.mark.expects_traceback("ValueError: shapes", "Unreachable: no route")
def test_only_its_own_fault_is_reported_as_a_crash(site, process, error, kind, status):
    run_cycles(process.assemble().runner, [error], count=6)

    assert site.server.find("deschedulerreports", "descheduler", OWN)["status"]["causeKind"] == kind
    assert Liveness(process.health).check().status == status


@pytest.mark.expects_traceback("ZeroDivisionError")
def test_plan_attempts_that_crash_minutes_apart_keep_failing(site, process, monkeypatch):
    monkeypatch.setattr(Planner, "attempt", lambda *_: 1 / 0)
    plans = process.assemble().plans
    stop = SteppingEvent(site.clock, stop_at=site.clock.monotonic() + 1600)

    def attempt_after_five_minutes():
        if not stop.wait(300):
            plans.queue.ask(PlanRequest(trigger="periodic"))
            plans.attempts.step(stop, timeout=0)

    failing = []
    site.clock.call_after(1590, lambda: failing.extend(process.health.failing()))
    supervise("plans", attempt_after_five_minutes, stop=stop, health=process.health)

    (crash,) = failing
    assert crash.error.startswith("ZeroDivisionError in descheduler/plans/service.py")


@pytest.mark.slow
@pytest.mark.expects_traceback("admin port: ZeroDivisionError")
def test_a_page_that_fails_is_answered_with_500():
    with serving(metrics=bytes, readiness=lambda: 1 / 0) as port:
        assert probe(port, "/readyz") == (500, {"error": "500 Internal Server Error"})
