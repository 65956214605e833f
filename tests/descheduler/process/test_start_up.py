"""What both services say while the kubelets' first samples come in, and when they stop coming."""

import logging
from contextlib import closing
from threading import Event

import pytest

from descheduler.process.config import DeschedulerConfig
from descheduler.process.service import Process
from extender.scores.polling import Sources
from extender.service import ExtenderDependencies, ExtenderService
from simulator.clock import ManualClock
from simulator.cluster import node
from simulator.kube.server import ApiServer, NonBlockingApi
from simulator.services import OWN, own_pod, policy_file
from tests.sources.kubelet.fake import SHORT_POLICY, FakeKubelet, FakeKubelets

RESOURCES = ("cpu", "io", "memory")


class Start:
    """Both services on two nodes, before their first step."""

    def __init__(self, text=SHORT_POLICY):
        self.kubelets = FakeKubelets(FakeKubelet("n1", system=0.1), FakeKubelet("n2", system=0.1))
        self.clock, policy = ManualClock(), policy_file(text)
        server = ApiServer(self.clock)
        server.put(node("n1"), node("n2"), own_pod("extender"))

        def open_sources(config):
            reader = self.kubelets.reader(config.inventory, config.policy)
            return Sources(signals=reader, close=reader.close)

        shared = {"api": NonBlockingApi(server, "bayplan"), "namespace": OWN, "clock": self.clock}
        self.extender = ExtenderService(
            ExtenderDependencies(
                policy_file=policy, open_sources=open_sources, identity="extender", close=str, admin_port=None, **shared
            )
        )
        opening = lambda opened, inventory: self.kubelets.reader(inventory, opened)  # noqa: E731
        self.process = Process(DeschedulerConfig(policy=policy, open_signals=opening, holder="a", **shared))
        self.parts = self.process.assemble()

    def run(self, cycles, *, sampled=True):
        """Let both services work, 15 s apart."""
        for _ in range(cycles):
            self.clock.advance(15)
            self.kubelets.run(15 if sampled else 0)
            self.extender.step()
            self.parts.watch.step(Event())
            self.process.elector.step()
            self.parts.runner.step(self.process.setting.policy.current)

    def readyz(self):
        """Return the body of `/readyz` of the extender and of the descheduler."""
        ready, details = self.process.readiness()
        return self.extender.readiness.report(), {"ready": ready, **details}

    def close(self):
        """Stop the extender."""
        self.extender.stop()


@pytest.fixture
def start():
    with closing(Start()) as start:
        yield start


@pytest.mark.slow
@pytest.mark.expects_blind("kubelets cannot be read")
def test_readyz_says_what_is_not_measured_and_stays_ready(start):
    before = start.readyz()
    start.kubelets["n1"].error = start.kubelets["n2"].error = "connection refused"
    start.run(1)
    first = start.readyz()
    start.kubelets["n1"].error = start.kubelets["n2"].error = ""
    start.run(2)
    later = start.readyz()
    start.run(6, sampled=False)
    lost = start.readyz()

    for body in before:
        assert {f"signals: {name} has not been measured on any node yet" for name in RESOURCES} <= {*body["remarks"]}
    for body in first:
        assert (body["ready"], body["resources"]["cpu"]) == (True, {"fresh": 0, "nodes": 2})
        assert "signals: cpu has not been measured on any node yet" in body["remarks"]
    for body in later:
        assert (body["resources"], body["remarks"]) == ({name: {"fresh": 2, "nodes": 2} for name in RESOURCES}, [])
    for body in lost:
        assert (body["ready"], "signals: cpu is no longer measured on any node" in body["remarks"]) == (True, True)


def test_a_standby_says_that_it_measures_nothing():
    with closing(Start(f"{SHORT_POLICY}enforce: ['*']\n")) as start:
        assert start.readyz()[1]["remarks"] == ["signals: nothing is measured until this process leads"]


@pytest.mark.slow
@pytest.mark.parametrize(("sampled", "warnings"), [(True, []), (False, ["state: blind"])])
@pytest.mark.expects_blind("only 0% of 2 Ready nodes")
def test_a_start_logs_a_warning_only_if_the_samples_never_come(start, caplog, sampled, warnings):
    caplog.set_level(logging.WARNING)

    start.run(14, sampled=sampled)
    start.clock.advance(0 if sampled else 90)
    start.run(2, sampled=sampled)

    assert [text[: len("state: blind")] for text in caplog.messages] == warnings
