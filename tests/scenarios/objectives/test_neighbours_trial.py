"""A database that may not move has always missed. Without its wait for a CPU, neighbours move only above 80% CPU."""

from dataclasses import replace

import pytest

from policies.values.pods import LATENCY
from tests.scenarios.objectives.services import deploy_database
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow


def fix_latency(shop, seconds):
    """Make every service equally slow on any node."""
    truth = shop.cluster.loads.together
    shop.cluster.loads.together = lambda *at: [replace(pod, latency=pod.latency and seconds) for pod in truth(*at)]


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
        fix_latency(shop, 0.2)
        for app in ("video", "index", "batch"):
            shop.deploy(app, "n1", uses=0.5, spec=pod_spec())
        shop.deploy("base", "n1", uses=3.3, annotations=PINNED)
        shop.enforce()
        shop.wait(5400)

        assert len(shop.evicted()) == 1
        assert shop.refusals["moved-in-vain"].startswith("a neighbour was moved away as a trial already")


def test_a_neighbour_moves_for_a_database_that_is_many_times_too_slow():
    with RecommendedShop(nodes=2) as shop:
        deploy_database(shop)
        shop.deploy("video", "n1", uses=3, spec=pod_spec())
        shop.deploy("base", "n1", uses=1.8, annotations=PINNED)
        fix_latency(shop, 3.0)
        shop.enforce()
        shop.wait(300)

        assert shop.evicted() == ["video"]


def test_a_neighbour_moves_if_no_node_would_help_the_pod_itself():
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("web", "n1", uses=2.5, spec=pod_spec(), annotations={LATENCY: "p99 <= 150ms"})
        shop.use["web"] = replace(shop.use["web"], latency=0.03)
        shop.deploy("video", "n1", uses=2, spec=pod_spec())
        shop.deploy("base", "n1", uses=2.2, annotations=PINNED)
        shop.deploy("other", "n2", uses=3.4, annotations=PINNED)
        shop.enforce()
        shop.wait(300)

        assert shop.evicted() == ["video"]


def test_a_service_that_is_always_far_too_slow_does_not_block_the_relief_of_another_node():
    with RecommendedShop(nodes=2) as shop:
        deploy_database(shop)
        fix_latency(shop, 1.1)
        shop.deploy("other", "n1", uses=2, annotations=PINNED)
        shop.deploy("video", "n2", uses=1.6, spec=pod_spec())
        shop.deploy("base", "n2", uses=3, annotations=PINNED)
        shop.enforce()
        shop.wait(120)
        shop.uses("base", 6.7)
        shop.wait(330)

        assert shop.places("video") == {"n1": 1}
