"""A database that may not move has always missed. Without its wait for a CPU, neighbours move only above 80% CPU."""

from dataclasses import replace

import pytest

from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.scenarios.slo.services import deploy_database

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("has_metric", "use", "evicted"), [(True, 0.76, ["video"]), (False, 0.76, []), (False, 0.83, ["video"])]
)
def test_a_neighbour_moves_as_a_trial(has_metric, use, evicted):
    with RecommendedShop(nodes=2) as shop:
        shop.cluster.scraper.has_pod_pressure = has_metric
        deploy_database(shop)
        shop.deploy("video", "n1", uses=2, spec=pod_spec())
        shop.deploy("base", "n1", uses=8 * use - 4, annotations=PINNED)
        shop.enforce()
        shop.wait(300)

        assert shop.evicted() == evicted
        for record in shop.records():
            assert record.is_trial
            assert ("where it waits for a CPU" in record.reason) == has_metric


def test_no_second_neighbour_moves_if_the_trial_left_the_database_as_slow():
    with RecommendedShop(nodes=4) as shop:
        deploy_database(shop)
        truth = shop.cluster.loads.together
        shop.cluster.loads.together = lambda *at: [replace(pod, latency=pod.latency and 0.2) for pod in truth(*at)]
        for app in ("video", "index", "batch"):
            shop.deploy(app, "n1", uses=0.5, spec=pod_spec())
        shop.deploy("base", "n1", uses=3.3, annotations=PINNED)
        shop.enforce()
        shop.wait(5400)

        assert len(shop.evicted()) == 1
        assert "was moved away as a trial already" in shop.refusals["moved-in-vain"]
