"""A service that must move avoids a node that slows others down, and leaves it again if it lands there."""

from dataclasses import replace

import pytest

from policies.values.pods import LATENCY
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
OBJECTIVE = {LATENCY: "p99 <= 180ms"}


def lay_out(shop):
    """`web` runs on n1. The emptiest node is n2, where memory bandwidth, which is not measured, is used up."""
    shop.deploy("web", "n1", uses=1, spec=pod_spec(), annotations=OBJECTIVE)
    shop.use["web"] = replace(shop.use["web"], latency=0.03)
    shop.deploy("batch", "n1", uses=0.5, annotations=PINNED)
    shop.deploy("hog", "n2", uses=0.2, annotations=PINNED)
    shop.use["hog"] = replace(shop.use["hog"], bandwidth=0.88 * shop.cluster.scraper.machine.bandwidth)
    shop.deploy("base", "n3", uses=3.8, annotations=PINNED)


def deploy_witness(shop):
    shop.deploy("api", "n2", uses=0.2, annotations=PINNED | OBJECTIVE)
    shop.use["api"] = replace(shop.use["api"], latency=0.03)


def crowd_n1(shop):
    shop.enforce()
    shop.wait(120)
    shop.uses("batch", 5.5)


def test_a_node_on_which_another_service_is_slow_is_chosen_last():
    with RecommendedShop() as shop:
        lay_out(shop)
        deploy_witness(shop)
        crowd_n1(shop)

        shop.wait(420)

        assert [record.destination for record in shop.records()] == ["n3"]
        assert shop.places("web") == {"n3": 1}


def test_it_is_still_chosen_if_no_other_node_is_left():
    with RecommendedShop(nodes=2) as shop:
        lay_out(shop)
        deploy_witness(shop)
        crowd_n1(shop)

        shop.wait(420)

        assert [record.destination for record in shop.records()] == ["n2"]


def test_a_move_that_made_a_pod_slower_gets_one_more_try():
    with RecommendedShop() as shop:
        lay_out(shop)
        crowd_n1(shop)

        shop.wait(1320)

        first, second = shop.records()
        assert (first.destination, second.destination) == ("n2", "n3")
        assert "since its move to n2, it is far slower than usual" in second.reason
        assert shop.places("web") == {"n3": 1}
