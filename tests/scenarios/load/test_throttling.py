"""A pod at its CPU limit explains only as much pressure as it can have caused."""

from contextlib import closing, nullcontext
from types import SimpleNamespace

import numpy as np
import pytest

from bayplan.cluster.live_sources import LiveSources
from simulator.prometheus import SimulatedPrometheus, series_of
from simulator.services import policy_file
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.reader import Inventory, TraceScope
from tests.builders import make_node
from tests.scenarios.drains.views import Desk
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec


def export_waits(monkeypatch, own, others):
    evaluate = SimulatedPrometheus._evaluate

    def answer(self, query, times):
        if "container_pressure_cpu_waiting_seconds_total" not in query:
            return evaluate(self, query, times)
        pods = [one.labels for one in evaluate(self, self.policy.signals.queries("cpu")["pod"], times)]
        waits = [own if one["pod"].startswith("limited") else others for one in pods]
        return series_of(pods, times, np.tile(waits, (len(times), 1)))

    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", answer)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("limit", "uses", "waits", "moved"),
    [
        ("100m", 0.01, None, ["web"]),
        ("500m", 0.25, None, []),
        ("2", 2, None, []),
        ("100m", 0.1, None, []),
        ("100m", 0.08, (0.4, 0.02), []),
        ("2", 2, (0.9, 0.35), ["web"]),
    ],
)
def test_sixteen_cores_are_relieved_unless_a_limit_explains_the_pressure(monkeypatch, limit, uses, waits, moved):
    if waits:
        export_waits(monkeypatch, *waits)
    monkeypatch.setattr("simulator.cpu.cpu_pressure", lambda use: np.where(use > 0.75, 0.4, 0.0))
    with RecommendedShop(cores=16) as shop:
        shop.cluster.scraper.has_pod_pressure = False
        shop.deploy("base", "n1", uses=9 - uses, annotations=PINNED)
        shop.deploy("limited", "n1", uses=uses, spec=pod_spec(limits={"cpu": limit}))
        shop.deploy("web", "n1", uses=4, spec=pod_spec())

        shop.enforce()
        shop.wait(90)

        assert (shop.evicted(), "own-limit" in shop.refusals) == (moved, not moved)


@pytest.mark.slow
def test_explain_reads_the_pods_pressure_too(monkeypatch):
    export_waits(monkeypatch, 0.4, 0.02)
    monkeypatch.setattr("simulator.cpu.cpu_pressure", lambda use: np.where(use > 0.75, 0.4, 0.0))
    with RecommendedShop(cores=16) as shop:
        shop.deploy("limited", "n1", uses=0.08, spec=pod_spec(limits={"cpu": "100m"}))
        shop.deploy("web", "n1", uses=13, spec=pod_spec())
        shop.wait(420)
        policy = policy_file("preset: recommended-v2")
        desk = Desk(SimpleNamespace(server=shop.server, policy=policy))
        source = SimulatedPrometheus(policy.current.policy, shop.cluster.scraper)
        monkeypatch.setattr("bayplan.explain.command.cluster_connection", lambda _: nullcontext(desk))
        monkeypatch.setattr(LiveSources, "prometheus", lambda *_: source)
        monkeypatch.setattr(
            "sources.signals.prometheus.narrowing.narrow", lambda query, *_: query
        )  # no PromQL is evaluated

        assert "n1 uses only 82%" in desk(f"explain pod shop/{shop.pods('web')[0]['metadata']['name']}")


@pytest.mark.slow
def test_a_large_cluster_is_asked_only_for_the_pods_in_question():
    asked, nodes = [], {f"n{at}": make_node(f"n{at}") for at in range(50)}
    source = SimpleNamespace(range=lambda query, _: asked.append(query) or [], close=lambda: None)
    inventory = Inventory(nodes=nodes, traces=TraceScope(nodes={"n1"}, pods={"shop/web"}))

    with closing(
        NarrowingReader(policy_file("preset: recommended-v2").current.policy, source, lambda: inventory)
    ) as reader:
        reader.pod_pressure(900.0, span=300.0)

    (query,) = asked
    assert 'container_pressure_cpu_waiting_seconds_total{pod=~"web"' in query
