"""A running extender, with a fault planted in a task or a metric."""

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from extender.gauges import Gauges
from extender.handler import ExtenderHandler
from extender.http.open_calls import AT_ONCE, HANGS_AFTER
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
def test_liveness_fails_while_calls_hang_and_only_a_few_are_decoded_at_once(start, monkeypatch):
    entered, released, decide = [], threading.Event(), ExtenderHandler.filter

    def hang(*arguments):
        entered.append(arguments)
        released.wait(30)
        return decide(*arguments)

    service = start(BreakableSignals())
    monkeypatch.setattr(ExtenderHandler, "filter", hang)
    call = {"Pod": raw_pod("web-0", node=None), "NodeNames": ["n1"]}
    with ThreadPoolExecutor(2 * AT_ONCE) as pool:
        replies = [pool.submit(service.app.test_client().post, "/v1/filter", json=call) for _ in range(2 * AT_ONCE)]
        eventually(lambda: len(entered) >= AT_ONCE)
        at_first = probe(service.admin.port)
        service.health.clock.advance(HANGS_AFTER + 1)
        status, body = probe(service.admin.port)
        at_once = len(entered)
        released.set()

    assert (at_first, at_once) == ((200, {"ok": True}), AT_ONCE)
    assert (status, body["failingTasks"][0]["error"]) == (503, "no answer to kube-scheduler within 5 s")
    assert [reply.result().get_json()["NodeNames"] for reply in replies] == [["n1"]] * 2 * AT_ONCE
    assert probe(service.admin.port) == (200, {"ok": True})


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
