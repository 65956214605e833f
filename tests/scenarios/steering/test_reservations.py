"""Replacements land on the node that was checked, with the shipped services in the simulated cluster."""

import pytest

from tests.scenarios.shop import Shop


@pytest.mark.slow
@pytest.mark.parametrize(
    ("reserve", "surge", "node", "landed"),
    [(False, False, "n3", "alternative"), (True, False, "n2", "destination"), (True, True, "n2", "destination")],
)
def test_replacement_lands_where_the_scheduler_alone_would_not_put_it(reserve, surge, node, landed):
    with Shop() as shop:
        shop.deploy("hog", "n1", uses=7.4)
        shop.deploy("web", "n1", uses=1, requests=1)
        shop.deploy("idle", "n2", uses=0.5, requests=6)
        shop.deploy("busy", "n3", uses=0.8, requests=0.1)
        eviction = {"minReadyReplicas": 0, "readyFor": "1s", "surge": {"enabled": surge, "withoutProbe": True}}
        shop.install(eviction=eviction, steering={"reserveDestination": reserve})
        shop.run(50)

        registry = shop.cluster.descheduler.process.metrics.registry
        assert shop.places("web") == {node: 1}
        assert registry.get_sample_value("bayplan_descheduler_landings_total", {"rule": "buoyancy", "on": landed}) == 1
