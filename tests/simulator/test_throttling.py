"""A pod at its CPU limit explains only as much pressure as it can have caused."""

import numpy as np
import pytest

from simulator.prometheus import SimulatedPrometheus, series_of
from tests.simulator.recommended import PINNED, RecommendedShop, pod_spec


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
        ("100m", 0.08, None, ["web"]),
        ("500m", 0.4, None, ["web"]),
        ("2", 2, None, []),
        ("100m", 0.1, None, []),
        ("100m", 0.08, (0.4, 0.02), []),
        ("2", 2, (0.9, 0.35), ["web"]),
    ],
)
def test_sixteen_cores_are_relieved_unless_a_limit_explains_the_pressure(monkeypatch, limit, uses, waits, moved):
    if waits:
        export_waits(monkeypatch, *waits)
    monkeypatch.setattr("simulator.prometheus.cpu_pressure", lambda use: np.where(use > 0.75, 0.4, 0.0))
    with RecommendedShop(cores=16) as shop:
        shop.deploy("base", "n1", uses=9 - uses, annotations=PINNED)
        shop.deploy("limited", "n1", uses=uses, spec=pod_spec(limits={"cpu": limit}))
        shop.deploy("web", "n1", uses=4, spec=pod_spec())

        shop.enforce()
        shop.wait(90)

        assert (shop.evicted(), "own-limit" in shop.refusals) == (moved, not moved)
