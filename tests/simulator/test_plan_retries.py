"""A plan that only load stood in the way of is found once the load has fallen, although no object has changed."""

from dataclasses import replace

import pytest

from tests.simulator.shop import Shop


def hot_node(shop):
    shop.deploy("hog", "n1", uses=5.5, requests=3)
    shop.install(plan={"mode": "enforce", "relief": True})


def pending_pod(shop):
    shop.install(plan={"mode": "enforce", "trigger": "stable-queue"})
    shop.run(20)
    shop.deploy("large", None, uses=1, requests=7)


def missing_room(shop):
    shop.install(plan={"mode": "enforce", "keepRoom": [{"requests": {"cpu": 7}}]})


@pytest.mark.parametrize(
    ("need", "cores_before", "cores_after", "seconds"),
    [
        (hot_node, 5.5, 1, 180),
        (pending_pod, 5.5, 1, 180),
        (missing_room, 5.5, 1, 180),
        pytest.param(pending_pod, 4.35, 4.1, 660, id="barely"),
    ],
)
def test_plan_follows_when_its_destination_cools(need, cores_before, cores_after, seconds):
    with Shop(nodes=4) as shop:
        # The pod of web on n1 fits only on n2, and only after small has gone to n3.
        shop.deploy("web", "n1", "n4", "n4", uses=3, requests=4)
        shop.deploy("busy", "n2", uses=cores_before, requests=3.5)
        shop.deploy("small", "n2", "n3", "n3", uses=0.1, requests=1.5)
        shop.deploy("wall", "n3", uses=0.1, requests=3)
        need(shop)
        shop.run(120)
        assert shop.evicted() == []

        shop.use["busy"] = replace(shop.use["busy"], cores=cores_after)
        shop.run(seconds)

        assert sorted(shop.evicted()) == ["small", "web"]
