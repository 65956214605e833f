"""`recommended-v2` as shipped moves a single replica that has scratch space and no probe."""

import pytest

from simulator.kube.writes import is_ready
from tests.bayplan.assess.saved_workload import app
from tests.scenarios.recommended import PINNED, RecommendedShop

pytestmark = pytest.mark.slow


def overload(shop, path, **policy):
    shop.deploy("hog", "n1", uses=5, annotations=PINNED)
    shop.deploy("web", "n1", uses=3.6, spec=app(path, resources={"requests": {"cpu": "100m"}}))
    shop.enforce(**policy)


def assert_two_minutes_of_overlap(shop):
    assert shop.until(lambda: sum(map(is_ready, shop.pods("web"))) == 2, 600), shop.refusals
    assert not shop.until(shop.evicted, 114)
    assert shop.until(shop.evicted, 45)
    assert (shop.evicted(), shop.places("web")) == (["web"], {"n2": 1})


def test_it_leaves_an_overloaded_node():
    with RecommendedShop(nodes=2) as shop:
        overload(shop, "/run")

        assert_two_minutes_of_overlap(shop)


def test_a_plan_outlasts_the_longer_wait():
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("web", "n1", uses=0.1, spec=app(resources={"requests": {"cpu": "3"}}))
        shop.deploy("other", "n2", uses=0.1, requests=4, annotations=PINNED)
        shop.enforce()
        shop.wait(30)
        shop.deploy("large", None, uses=0.1, requests=6)

        assert_two_minutes_of_overlap(shop)
        assert shop.until(lambda: shop.places("large") == {"n1": 1}, 90)


@pytest.mark.parametrize(
    ("enabled", "path", "check"), [(False, "/run", "ready-floor"), (True, "/drafts", "local-storage")]
)
def test_it_stays_without_the_setting_or_with_another_empty_dir(enabled, path, check):
    with RecommendedShop(nodes=2) as shop:
        overload(shop, path, eviction={"likeRollingUpdate": enabled})

        assert shop.until(lambda: check in shop.refusals, 600)
        assert shop.records() == []
