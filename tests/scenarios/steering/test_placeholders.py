"""Pods of negative priority, with the shipped services in the simulated cluster."""

import pytest

from simulator.cluster import budget
from tests.scenarios.shop import Shop

SPARE = {"priorityClassName": "spare", "terminationGracePeriodSeconds": 0}
ROOM = {"placeholderRoom": True}
PLANS = {"trigger": "stable-queue"}


@pytest.fixture
def shop():
    with Shop() as shop:
        meta = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "spare"}}
        shop.server.put(meta | {"value": -10})
        yield shop


def phases(shop):
    return [plan["status"]["phase"] for plan in shop.server.all("placementplans")]


@pytest.mark.slow
@pytest.mark.parametrize(("allowed", "evicted"), [(False, []), (True, ["web"])])
def test_pod_is_moved_for_one_of_negative_priority_only_by_a_setting(shop, allowed, evicted):
    shop.deploy("web", "n1", "n2", "n3", uses=1, requests=3)
    shop.install(plan=PLANS | {"forNegativePriority": allowed})
    shop.deploy("spare", None, uses=0, requests=6, spec=SPARE)
    shop.run(30)

    assert shop.evicted() == evicted


def hot_beside_placeholders(shop, *, uses=0):
    shop.deploy("hog", "n1", uses=7.4)
    shop.deploy("web", "n1", "n2", "n3", uses=1, requests=1)
    shop.deploy("spare", "n2", "n3", uses=uses, requests=6.5, spec=SPARE)


@pytest.mark.slow
def test_replacement_preempts_a_placeholder_and_does_not_return(shop):
    hot_beside_placeholders(shop)
    shop.install(eviction=ROOM)
    shop.run(60)

    assert shop.evicted() == ["web"]
    assert set(shop.places("web")) == {"n2", "n3"}


@pytest.mark.slow
def test_pod_of_negative_priority_that_works_holds_its_room(shop):
    hot_beside_placeholders(shop, uses=0.5)
    shop.install(eviction=ROOM)
    shop.run(35)

    assert shop.evicted() == []
    assert "not enough cpu" in shop.refusals["no-destination"]


def test_replacement_whose_preemption_fails_gets_a_node_within_seconds(shop):
    hot_beside_placeholders(shop)
    shop.install(eviction=ROOM)
    shop.cluster.descheduler.on_cycle(lambda _: shop.server.put(budget("spare", namespace="shop", unavailable=0)))
    shop.run(35)

    assert shop.evicted() == ["web"]
    assert None not in shop.places("web")


@pytest.mark.slow
def test_plan_moves_a_pod_into_the_room_of_a_placeholder(shop):
    shop.deploy("fixed", "n2", uses=1, requests=3)
    shop.deploy("wall", "n3", uses=1, requests=4.5)
    shop.deploy("web", "n1", "n3", uses=1, requests=3)
    shop.deploy("spare", "n2", uses=0, requests=5, spec=SPARE)
    shop.install(eviction=ROOM, plan=PLANS)
    shop.run(20)
    shop.deploy("large", None, uses=1, requests=7)
    shop.run(90)

    assert (shop.evicted(), phases(shop)) == (["web"], ["Completed"])
    assert (shop.places("large"), shop.places("web")) == ({"n1": 1}, {"n2": 1, "n3": 1})


@pytest.mark.slow
def test_no_room_is_made_where_placeholders_hold_it(shop):
    shop.deploy("web", "n1", "n2", uses=1, requests=3)
    shop.deploy("spare", "n3", uses=0, requests=7, spec=SPARE)
    shop.install(eviction=ROOM, plan={"keepRoom": [{"requests": {"cpu": 7}}]})
    shop.run(90)

    labels = {"entry": "0", "requests": "cpu=7", "state": "kept"}
    registry = shop.cluster.extender.service.memory.metrics.registry
    assert (shop.evicted(), registry.get_sample_value("bayplan_extender_room_places", labels)) == ([], 1)


@pytest.mark.slow
@pytest.mark.parametrize(("eviction", "evicted"), [(ROOM, ["web"]), ({}, ["spare", "web"])])
def test_plan_for_room_moves_a_placeholder_unless_its_room_counts_as_free(shop, eviction, evicted):
    shop.deploy("web", "n1", "n3", uses=0.2, requests=2)
    shop.deploy("api", "n2", "n3", uses=0.2, requests=1.2)
    shop.deploy("cart", "n2", "n3", uses=0.2, requests=1.2)
    shop.deploy("spare", "n1", "n2", uses=0, requests=2, spec=SPARE)
    shop.install(eviction=eviction, plan={"keepRoom": [{"requests": {"cpu": 7}}]})
    shop.run(120)

    assert (sorted(shop.evicted()), phases(shop)) == (evicted, ["Completed"])


@pytest.mark.slow
def test_pending_placeholder_does_not_delay_a_plan_for_room(shop):
    shop.deploy("web", "n1", "n2", "n3", uses=1, requests=3)
    shop.deploy("spare", None, uses=0, requests=9, spec=SPARE)
    shop.install(eviction=ROOM, plan={"keepRoom": [{"requests": {"cpu": 7}}]})
    shop.run(90)

    assert shop.evicted() == ["web"]
