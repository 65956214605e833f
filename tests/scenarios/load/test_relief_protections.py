"""What keeps a pod from a single move also keeps it out of a relief plan."""

import pytest

from simulator.kube.objects import merged
from tests.scenarios.load.stuck_shop import crowd, run_until_a_plan_ends
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import EVICTED_FIRST, PINNED, RecommendedShop, pod_spec
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow
ONLY_BIG = {"rules": {"expectedOverload": {"scope": {"podSelector": {"matchLabels": {"app": "big"}}}}}}
ONE_AN_HOUR = {"eviction": {"limits": {"add": [{"scope": "cluster", "max": 1, "window": "1h"}]}}}


@pytest.mark.parametrize("changes", [ONLY_BIG, ONE_AN_HOUR], ids=["the rule's scope", "a stricter limit"])
def test_no_pods_trade_places_beyond(changes):
    with Shop(nodes=2) as shop:
        crowd(shop, **changes)

        run_until_a_plan_ends(shop, 40)

        assert (plans(shop), shop.evicted()) == ([], [])


@pytest.mark.parametrize(("least_age", "evicted"), [("5m", ["big", "small"]), ("8m", [])])
def test_a_pod_makes_way_only_once_it_is_as_old_as_a_single_move_requires(least_age, evicted):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("hog", "n1", uses=5.8, requests=4, annotations=PINNED)
        shop.deploy("base", "n2", uses=4.1, requests=4, annotations=PINNED)
        shop.deploy("big", "n1", uses=3, spec=pod_spec(grace=1))
        shop.wait(300)
        shop.deploy("small", "n2", uses=1, spec=pod_spec(grace=1))
        shop.enforce(eviction={"minPodAge": least_age})

        shop.wait(120)

        assert sorted(shop.evicted()) == evicted


@pytest.mark.parametrize(
    ("replicas", "annotations", "evicted"), [(2, EVICTED_FIRST, []), (3, EVICTED_FIRST, []), (2, {}, ["small", "web"])]
)
def test_as_shipped_no_pod_is_evicted_first_to_make_way(replicas, annotations, evicted):
    with RecommendedShop(nodes=4) as shop:
        shop.deploy("batch", "n1", uses=5.8, requests=2, annotations=PINNED)
        shop.deploy("web", "n1", uses=3, spec=pod_spec(grace=1, requests={"cpu": "6"}))
        small = pod_spec(grace=1, requests={"cpu": "3"})
        shop.deploy("small", *["n2", "n4", "n4"][:replicas], uses=0.2, annotations=annotations, spec=small)
        shop.deploy("other", "n3", uses=0.2, requests=3, annotations=PINNED)
        shop.server.put(merged(shop.server.find("nodes", "n4"), {"spec": {"unschedulable": True}}))
        shop.enforce()

        shop.wait(120)

        assert shop.evicted() == evicted
