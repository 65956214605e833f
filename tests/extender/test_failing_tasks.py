"""A running extender, with a fault planted in a task or a metric."""

import pytest

from extender.gauges import Gauges
from extender.scores.polling import Sources
from extender.service import ExtenderDependencies, ExtenderService
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.policy_file import PolicyFile
from tests.crashing import PRIVATE_POD, probe
from tests.manifests import rights
from tests.policies.placement.measured import make_history
from tests.raw import raw_node, raw_pod
from tests.sources.waiting import eventually

POLICY = "{apiVersion: bayplan.dev/v1alpha1, kind: Policy, signals: {resources: {cpu: {node: q, age: q}}}}"


class BreakableSignals:
    """Signals that raise an unexpected error while they are `broken`."""

    broken = False

    def latest(self, at):
        """Return a node's load."""
        if self.broken:
            raise TypeError(PRIVATE_POD)
        return make_history({"n1": {"cpu": 0.2}}, at=at)


@pytest.fixture
def start(tmp_path, monkeypatch):
    monkeypatch.setattr("sources.runtime._LONGEST_PAUSE", 0.01)
    clock, started = ManualClock(), []
    api = ApiServer(clock)
    api.put(raw_node("n1"))
    (tmp_path / "policy.yaml").write_text(POLICY)

    def start_with(signals):
        dependencies = ExtenderDependencies(
            api=api.connect("extender-0", rights("extender")),
            policy_file=PolicyFile(tmp_path / "policy.yaml", clock=clock),
            open_sources=lambda _: Sources(signals=signals),
            namespace="bayplan-system",
            identity="extender-0",
            close=api.close,
            clock=clock,
            private_diagnostics=True,
        )
        service = ExtenderService(dependencies)
        started.append(service)
        service.start()
        return service

    yield start_with
    for service in started:
        service.stop()


def crash_once_more(health):
    health.clock.advance(15)
    before = health.crash_counts().get("poll", 0)
    eventually(lambda: health.crash_counts().get("poll", 0) > before)


@pytest.mark.slow
@pytest.mark.expects_traceback("TypeError: shop/web-0")
def test_liveness_fails_while_polls_keep_crashing_and_scheduling_goes_on(start):
    signals = BreakableSignals()
    signals.broken = True
    service = start(signals)
    port = service.admin.port
    crash_once_more(service.health)
    assert probe(port) == (200, {"ok": True})

    for _ in range(4):
        crash_once_more(service.health)

    status, body = probe(port)
    (task,) = body["failingTasks"]
    assert (status, task["task"], task["message"]) == (503, "poll", PRIVATE_POD)
    assert task["error"].startswith("TypeError in extender/scores/polling.py:")
    public = {"task": "poll", "error": task["error"]}
    assert probe(port, host="10.0.0.1") == (503, {"ok": False, "failingTasks": [public]})
    call = {"Pod": raw_pod("web-0", node=None), "NodeNames": ["n1"]}
    assert service.app.test_client().post("/v1/filter", json=call).get_json()["NodeNames"] == ["n1"]

    signals.broken = False
    eventually(lambda: service.memory.scores.readings.history.resources)
    service.health.clock.advance(120)

    assert probe(port) == (200, {"ok": True})


@pytest.mark.slow
@pytest.mark.expects_traceback("lacks some metrics: ZeroDivisionError")
def test_metrics_answer_without_the_group_that_fails(start, monkeypatch):
    monkeypatch.setattr(Gauges, "_signals", lambda _: 1 / 0)
    service = start(BreakableSignals())

    status, text = probe(service.admin.port, "/metrics")

    assert status == 200
    assert "bayplan_extender_signal_nodes" not in text
    assert "bayplan_extender_policy{" in text
    assert 'bayplan_extender_task_crashes_total{task="metrics"} 1.0' in text
