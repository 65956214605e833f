"""A pod at its CPU limit explains only as much pressure as it can have caused."""

import numpy as np
import pytest

from tests.simulator.recommended import PINNED, RecommendedShop, pod_spec


@pytest.mark.slow
@pytest.mark.parametrize(("limit", "uses", "moved"), [("100m", 0.08, ["web"]), ("2", 2, [])])
def test_sixteen_cores_under_pressure_are_relieved_beside_a_small_limit(monkeypatch, limit, uses, moved):
    monkeypatch.setattr("simulator.prometheus.cpu_pressure", lambda use: np.where(use > 0.75, 0.4, 0.0))
    with RecommendedShop(cores=16) as shop:
        shop.deploy("base", "n1", uses=9 - uses, annotations=PINNED)
        shop.deploy("limited", "n1", uses=uses, spec=pod_spec(limits={"cpu": limit}))
        shop.deploy("web", "n1", uses=4, spec=pod_spec())

        shop.enforce()
        shop.wait(90)

        assert (shop.evicted(), "own-limit" in shop.refusals) == (moved, not moved)
