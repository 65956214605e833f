"""A plan places whatever the extender would admit after its moves, and says when load forbids one."""

import pytest

from tests.scenarios.plans.outcomes import said
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
SMALL = pod_spec(requests={"cpu": "1", "memory": "4Gi"})
SENSITIVE = {"bayplan.dev/latency": "sensitive"}


def seats(shop, seconds=120, *, rules=None, **requests):
    shop.enforce(rules=rules or {})
    shop.wait(30)
    shop.deploy("large", None, uses=0.2, spec=pod_spec(requests=requests))
    return shop.until(lambda: None not in shop.places("large"), seconds)


@pytest.mark.parametrize("requests", [{"cpu": "7700m"}, {"cpu": "1", "memory": "31Gi"}])
def test_a_pod_that_nearly_fills_a_node_is_seated(requests):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("agent", "n1", "n2", uses=0.1, annotations=PINNED)
        shop.deploy("small", "n1", "n2", uses=0.2, spec=SMALL)

        assert seats(shop, **requests), said(shop)
        assert shop.evicted() == ["small"]


def test_an_overloaded_node_takes_the_pod_once_the_moves_have_cooled_it():
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("stays", "n1", uses=4.3, annotations=PINNED)
        shop.deploy("small", "n1", uses=3, spec=pod_spec(requests={"cpu": "3"}))
        shop.deploy("other", "n2", uses=0.1, requests=4, annotations=PINNED)

        assert seats(shop, rules={"buoyancy": {"enabled": False}, "expectedOverload": {"enabled": False}}, cpu="6"), (
            said(shop)
        )
        assert [one.rule for one in shop.records()] == ["plan"]


def test_no_target_is_overloaded_and_the_reason_says_so():
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("small", "n1", "n2", uses=4, spec=SMALL)

        assert not seats(shop, 21, cpu="7700m")
        assert "measured load forbids the plan" in said(shop)
        assert "would be over 90% load" in said(shop)


@pytest.mark.parametrize("movable", [True, False])
def test_a_service_does_not_stay_beside_a_pod_that_fills_its_node(movable):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("api", "n1", uses=0.1, spec=pod_spec(), annotations=SENSITIVE | ({} if movable else PINNED))
        shop.deploy("small", "n1", uses=0.2, spec=SMALL)
        shop.deploy("other", "n2", uses=0.1, requests=4, annotations=PINNED)

        assert seats(shop, 120 if movable else 21, cpu="7700m") == movable, said(shop)
        assert shop.places("api") == {"n2" if movable else "n1": 1}
        assert ("shop/api tolerates" in said(shop)) != movable


def test_a_pod_that_is_too_large_for_every_node_is_told_so():
    with RecommendedShop(nodes=2) as shop:
        assert not seats(shop, 21, cpu="9")
        assert "larger than each of the 2 eligible nodes" in said(shop)


def test_many_pods_that_wait_for_good_do_not_hide_one_that_fills_a_node():
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("agent", "n1", "n2", uses=0.1, annotations=PINNED)
        shop.deploy("small", "n1", "n2", uses=0.2, spec=SMALL)
        shop.enforce()
        shop.wait(30)
        shop.deploy("batch", *[None] * 101, uses=0.1, requests=8)
        shop.deploy("large", None, uses=0.2, requests=7.7)

        assert shop.until(lambda: None not in shop.places("large"), 120)
