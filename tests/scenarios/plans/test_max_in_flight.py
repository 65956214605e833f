"""Under `recommended-v2`, plans move several pods of a Deployment at the pace of its rolling update."""

import pytest

from policies.values.workload_kinds import DEPLOYMENT
from simulator.cluster import budget, node
from simulator.kube.objects import merged
from simulator.kube.writes import is_ready
from simulator.services import OWN
from sources.kube.custom_resources import decode_plan, decode_slot
from tests.scenarios.plans.outcomes import said
from tests.scenarios.recommended import EVICTED_FIRST, PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
ALL_FIVE_STAY_READY = {"minAvailable": 5, "selector": {"matchLabels": {"app": "web"}}}


def crowd(shop, *, strategy=None, limit=None, surges=True):
    """Run four replicas on n1. Three must leave for the pod `large`, each to a node of its own."""
    annotations = {} if surges else EVICTED_FIRST
    shop.deploy("web", *["n1"] * 4, uses=0.2, spec=pod_spec(requests={"cpu": "1500m"}), annotations=annotations)
    shop.deploy("stays", "n2", "n3", "n4", uses=0.2, requests=6, annotations=PINNED)
    if strategy:
        shop.server.put(merged(shop.server.find("deployments", "web", "shop"), {"spec": {"strategy": strategy}}))
    limits = {} if limit is None else {"limits": [{"scope": "cluster", "max": limit, "window": "10m"}]}
    shop.enforce(eviction=limits)
    shop.wait(30)
    shop.deploy("large", None, uses=0.2, requests=6)


def rolling(surge, unavailable=0):
    return {"rollingUpdate": {"maxSurge": surge, "maxUnavailable": unavailable}}


def detached(shop):
    return sum(DEPLOYMENT.mark in pod["metadata"]["labels"] for pod in shop.pods("web"))


def watch(shop, seconds):
    """Return whether `large` is seated in time, the most pods that `web` had, and the fewest Ready ones."""
    most, fewest = 0, 4
    for _ in range(seconds):
        shop.run(1)
        most, fewest = max(most, len(shop.pods("web"))), min(fewest, sum(map(is_ready, shop.pods("web"))))
        if None not in shop.places("large"):
            break
    return None not in shop.places("large"), most, fewest


def reasons(shop):
    return [(one.phase, one.reason) for one in map(decode_plan, shop.server.all("placementplans"))]


@pytest.mark.parametrize(("surge", "within"), [(1, 200), (2, 150), (3, 100)])
def test_surges_go_in_waves_of_max_surge(surge, within):
    with RecommendedShop(nodes=4) as shop:
        crowd(shop, strategy=rolling(surge))

        assert watch(shop, within) == (True, 4 + surge, 4), reasons(shop)
        assert len(reasons(shop)) == 1
        assert [one.verification.node for one in shop.records()] == [one.destination for one in shop.records()]


@pytest.mark.parametrize("unavailable", [0, 2])
def test_outright_evictions_go_in_waves_of_max_unavailable(unavailable):
    with RecommendedShop(nodes=4) as shop:
        crowd(shop, strategy=rolling(1, unavailable), surges=False)

        assert watch(shop, 200) == (True, 4, 4 - max(1, unavailable)), reasons(shop)


def test_recreate_stays_at_one_pod():
    with RecommendedShop(nodes=4) as shop:
        crowd(shop, strategy={"type": "Recreate"}, surges=False)

        assert watch(shop, 40) == (False, 4, 4)


def test_a_wave_is_undone_without_losing_an_old_pod():
    with RecommendedShop(nodes=4) as shop:
        crowd(shop, strategy=rolling(3))
        before = {pod["metadata"]["name"] for pod in shop.pods("web")}
        assert shop.until(lambda: sum(map(is_ready, shop.pods("web"))) == 7, 60)

        shop.server.put(merged(shop.server.all("placementplans")[0], {"spec": {"abort": "by hand"}}))
        shop.wait(15)

        assert ({pod["metadata"]["name"] for pod in shop.pods("web")}, detached(shop)) == (before, 0)


def test_a_budget_that_allows_one_disruption_lets_three_pods_surge_together_or_be_evicted_in_turn():
    for surges in (True, False):
        with RecommendedShop(nodes=4) as shop:
            shop.server.put(budget("web", namespace="shop", unavailable=1))
            crowd(shop, strategy=rolling(3, 3), surges=surges)

            assert watch(shop, 100) == ((True, 7, 4) if surges else (True, 4, 3)), reasons(shop)


@pytest.mark.parametrize(("other", "moved"), [({}, "quick"), (PINNED, "slow")])
def test_a_pod_that_is_slow_to_end_moves_only_if_no_other_will_do(other, moved):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("slow", "n1", uses=0.2, spec=pod_spec(grace=300, requests={"cpu": "3"}))
        shop.deploy("quick", "n2", "n2", uses=0.2, spec=pod_spec(requests={"cpu": "2"}), annotations=other)
        shop.enforce()
        shop.deploy("large", None, uses=0.2, requests=7)

        assert shop.until(shop.evicted, 120)
        assert shop.evicted() == [moved]


def test_a_wave_is_no_larger_than_the_quota_allows():
    with RecommendedShop(nodes=4) as shop:
        named = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "few", "namespace": "shop"}}
        shop.server.put(named | {"spec": {"hard": {"pods": "10"}}})
        crowd(shop, strategy=rolling(3))

        assert watch(shop, 200) == (True, 6, 4), reasons(shop)


def test_no_pod_of_a_wave_goes_while_one_replacement_is_unready():
    with RecommendedShop(nodes=4) as shop:
        crowd(shop, strategy=rolling(3))
        assert shop.until(lambda: sum(map(is_ready, shop.pods("web"))) == 7, 60)
        (new,) = (pod for pod in shop.pods("web") if pod["spec"]["nodeName"] == "n3")

        shop.server.put(merged(new, {"status": {"conditions": [{"type": "Ready", "status": "False"}]}}))
        shop.wait(60)

        assert (shop.evicted(), detached(shop)) == ([], 3)


def test_large_pods_in_a_row_do_not_wait_for_a_limit_or_a_cool_down():
    with RecommendedShop(nodes=6) as shop:
        shop.deploy("web", *[f"n{at % 6 + 1}" for at in range(18)], uses=0.2, spec=pod_spec(requests={"cpu": "1"}))
        shop.enforce()
        for name in ("first", "second", "third"):
            shop.deploy(name, None, uses=0.2, requests=7.5)

            assert shop.until(lambda: None not in shop.places(name), 150), name  # noqa: B023  # asked in this turn


def edit(shop, app, **spec):
    found = shop.server.find("deployments", app, "shop")
    shop.server.put(
        merged(found, {"metadata": {"generation": found["metadata"].get("generation", 1) + 1}, "spec": spec})
    )


@pytest.mark.parametrize("surge", [1, 3])
def test_a_wave_is_undone_if_its_pod_is_scaled_away(surge):
    with RecommendedShop(nodes=4) as shop:
        crowd(shop, strategy=rolling(surge))
        assert shop.until(lambda: sum(map(is_ready, shop.pods("web"))) == 4 + surge, 60)

        edit(shop, "large", replicas=0)
        shop.wait(45)

        assert (shop.evicted(), shop.places("web"), detached(shop)) == ([], {"n1": 4}, 0)
        edit(shop, "large", replicas=1)
        assert watch(shop, 200)[0], (reasons(shop), said(shop))


@pytest.mark.parametrize("limit", [0, 2, 3])
def test_a_tightened_limit_binds_a_plan_and_is_named(limit):
    with RecommendedShop(nodes=4) as shop:
        crowd(shop, strategy=rolling(3), limit=limit)

        assert watch(shop, 100 if limit == 3 else 20)[0] == bool(shop.records()) == (limit == 3)
        assert (f"but eviction.limits allow {limit} evictions in total" in said(shop)) == (limit < 3), said(shop)


def fill(shop):
    """A third pod of `large` fits only if a pod of `web` is evicted."""
    shop.deploy("web", "n1", "n2", uses=0.2, spec=pod_spec(requests={"cpu": "3"}), annotations=EVICTED_FIRST)
    shop.deploy("large", "n3", "n4", uses=0.2, spec=pod_spec(requests={"cpu": "6"}))
    shop.enforce()
    shop.wait(30)


@pytest.mark.parametrize(("unavailable", "evicted"), [(1, []), (0, ["web"])])
def test_room_is_made_only_for_a_rollout_that_is_stuck(unavailable, evicted):
    with RecommendedShop(nodes=4) as shop:
        fill(shop)

        edit(shop, "large", strategy=rolling(1, unavailable), template={"metadata": {"labels": {"new": "yes"}}})
        shop.wait(150)

        assert [is_ready(pod) and "new" in pod["metadata"]["labels"] for pod in shop.pods("large")] == [True, True]
        assert shop.evicted() == evicted


@pytest.mark.parametrize(("replicas", "evicted"), [(2, []), (3, ["web"])])
def test_the_room_of_a_pod_that_is_ending_is_counted_once(replicas, evicted):
    with RecommendedShop(nodes=4) as shop:
        fill(shop)

        edit(shop, "large", replicas=1)
        shop.wait(3)
        edit(shop, "large", replicas=replicas)
        shop.wait(90)

        assert (None in shop.places("large"), shop.evicted()) == (False, evicted), reasons(shop)


def test_three_of_five_replicas_surge_two_at_a_time_for_a_pod_that_fills_their_node():
    with RecommendedShop(nodes=1, cores=10) as shop:
        shop.server.put(node("n2", cores=9), node("n3", cores=9))
        # The default maxSurge is 25% of 5, rounded up.
        shop.deploy("web", "n1", "n1", "n1", "n2", "n3", uses=0.2, spec=pod_spec(requests={"cpu": "3"}))
        shop.server.put(budget("web", namespace="shop") | {"spec": ALL_FIVE_STAY_READY})
        shop.enforce()
        shop.deploy("large", None, uses=0.2, requests=9.6)

        detached_counts, ready_counts = set(), set()
        for _ in range(180):
            shop.run(1)
            detached_counts.add(detached(shop))
            ready_counts.add(sum(map(is_ready, shop.pods("web"))))

        assert [phase for phase, _ in reasons(shop)] == ["Completed"]
        assert shop.places("large") == {"n1": 1}
        assert [record.surge.phase for record in shop.records()] == ["Done"] * 3
        assert shop.evicted() == ["web"] * 3
        assert (max(detached_counts), min(ready_counts), detached(shop)) == (2, 5, 0)
        assert decode_slot(shop.server.find("planslots", "active", OWN)).plan is None
        assert shop.cluster.extender.service.memory.plans.active_plan.obeyed is None
