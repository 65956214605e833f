"""How quickly misplaced pods move under the shipped preset, and which limits slow them down."""

import pytest

from tests.scenarios.recommended import EVICTED_FIRST, RecommendedShop, pod_spec

TAINTED = ("n1", "n2", "n3")
TWO_AN_HOUR = {"scope": "cluster", "max": 2, "window": "1h"}


@pytest.fixture
def shop():
    with RecommendedShop(nodes=6) as made:
        yield made


def deploy(shop, count, *, replicas=3, prefix="app", **more):
    """Start Deployments on the three nodes that will be tainted."""
    apps = [f"{prefix}{at}" for at in range(count)]
    for app in apps:
        shop.deploy(app, *TAINTED * (replicas // 3), uses=0.1, spec=pod_spec(), **more)
    return apps


def taint(shop, **settings):
    shop.enforce(**settings)
    for name in TAINTED:
        shop.edit(name, spec={"taints": [{"key": "repair", "effect": "NoSchedule"}]})


def misplaced(shop, apps):
    return sum(shop.places(app)[name] for app in apps for name in TAINTED)


def ready(shop, app):
    conditions = (one for pod in shop.pods(app) for one in pod["status"].get("conditions", ()))
    return sum((one["type"], one["status"]) == ("Ready", "True") for one in conditions)


@pytest.mark.parametrize(("count", "replicas"), [(10, 3), (2, 15)])
def test_30_misplaced_pods_move_in_eight_minutes_and_no_workload_lacks_a_replica(shop, count, replicas):
    apps = deploy(shop, count, replicas=replicas)
    taint(shop)

    for _ in range(8 * 60 // 2):
        shop.run(2)
        assert min(ready(shop, app) for app in apps) >= replicas

    assert misplaced(shop, apps) == 0
    assert [record.rule for record in shop.records()] == ["nodeTaints"] * 30


def test_fixes_that_evict_first_keep_their_pace_and_hold_up_no_surge(shop):
    evicted = deploy(shop, 3, prefix="evicted", annotations=EVICTED_FIRST)
    surged = deploy(shop, 3, prefix="surged")
    taint(shop)

    shop.run(350)

    assert misplaced(shop, surged) == 0
    assert misplaced(shop, evicted) == 9 - len(TAINTED)


@pytest.mark.parametrize(
    "written",
    [
        {"eviction": {"limits": {"add": [TWO_AN_HOUR]}}},
        {"eviction": {"limits": [TWO_AN_HOUR]}},
        {"rules": {"nodeTaints": {"limits": [TWO_AN_HOUR]}}},
    ],
)
def test_a_limit_that_the_user_wrote_binds_fixes(shop, written):
    apps = deploy(shop, 3)
    taint(shop, **written)

    shop.run(300)

    assert 9 - misplaced(shop, apps) == len(shop.records()) > 0
    assert len(shop.records()) <= TWO_AN_HOUR["max"]


def test_a_longer_cool_down_binds_fixes(shop):
    apps = deploy(shop, 1, replicas=6)
    taint(shop, eviction={"coolDown": {"initial": "1h"}})

    shop.run(360)

    assert misplaced(shop, apps) == 6 - len(TAINTED)
