"""Where pressure saturates a node at a moderate usage, no move takes a node like it to that usage."""

import numpy as np
import pytest

from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec


@pytest.mark.slow
@pytest.mark.parametrize(("others", "moved"), [(0.58, []), (0.4, ["web"])])
def test_destination_ends_below_the_usage_that_saturated_the_source(monkeypatch, others, moved):
    monkeypatch.setattr("simulator.cpu.cpu_pressure", lambda use: np.where(use > 0.75, 0.4, 0.0))
    with RecommendedShop(cores=16) as shop:
        shop.cluster.scraper.has_pod_pressure = False
        shop.deploy("base", "n1", uses=8.5, annotations=PINNED)
        shop.deploy("web", "n1", uses=4, spec=pod_spec())
        for node in shop.server.all("nodes")[1:]:
            name = node["metadata"]["name"]
            shop.deploy(f"base-{name}", name, uses=16 * others, annotations=PINNED)

        shop.enforce()
        shop.wait(400)

        assert shop.evicted() == moved
