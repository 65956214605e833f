"""A plan that only load stood in the way of is found once the load has fallen, although no object has changed."""

import re
from dataclasses import replace

import pytest

from simulator.kube.objects import merged
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow


def block_by_load(shop, need, *, cores):
    """The pod of web on n1 fits only on n2, only after small has gone to n3, and only if busy uses fewer cores."""
    shop.deploy("web", "n1", "n4", "n4", uses=3, requests=4)
    shop.deploy("busy", "n2", uses=cores, requests=3.5)
    shop.deploy("small", "n2", "n4", "n4", uses=0.1, requests=1.5)
    shop.deploy("wall", "n3", uses=0.1, requests=6)
    need(shop)
    shop.run(120)
    assert shop.evicted() == []


def run_busy(shop, *, cores, seconds):
    shop.use["busy"] = replace(shop.use["busy"], cores=cores)
    shop.run(seconds)


def hot_node(shop):
    shop.deploy("hog", "n1", uses=5.5, requests=3)
    shop.install(plan={"relief": True})


def pending_pod(shop, requests=7):
    shop.install(plan={"trigger": "stable-queue"})
    shop.run(20)
    shop.deploy("large", None, uses=1, requests=requests)


def missing_room(shop):
    shop.install(plan={"keepRoom": [{"requests": {"cpu": 7}}]})


@pytest.mark.parametrize(
    ("need", "cores_before", "cores_after", "seconds"),
    [
        (hot_node, 5.5, 1, 360),
        (pending_pod, 5.5, 1, 360),
        (missing_room, 5.5, 1, 360),
        pytest.param(pending_pod, 4.35, 4.1, 660, id="barely"),
    ],
)
def test_plan_follows_when_its_destination_cools(need, cores_before, cores_after, seconds):
    with Shop(nodes=4) as shop:
        block_by_load(shop, need, cores=cores_before)

        run_busy(shop, cores=cores_after, seconds=seconds)

        assert sorted(shop.evicted()) == ["small", "web"]


def test_no_plan_follows_from_short_dips_in_load():
    with Shop(nodes=4) as shop:
        block_by_load(shop, pending_pod, cores=5.5)

        for _ in range(2):
            run_busy(shop, cores=1, seconds=45)
            run_busy(shop, cores=5.5, seconds=135)

        assert shop.evicted() == []


def test_plan_does_not_wait_for_the_signal_of_a_cordoned_node():
    with Shop(nodes=5) as shop:
        shop.server.put(merged(shop.server.find("nodes", "n5"), {"spec": {"unschedulable": True}}))
        block_by_load(shop, pending_pod, cores=5.5)
        shop.cluster.scraper.silence("n5", 3600)

        run_busy(shop, cores=1, seconds=360)

        assert sorted(shop.evicted()) == ["small", "web"]


@pytest.mark.parametrize(("cores_after", "seconds"), [(0.1, 300), (1, 540)], ids=["another node cools", "time passes"])
def test_no_plan_follows_from_losing_the_use_of_pods(monkeypatch, cores_after, seconds):
    with Shop(nodes=5) as shop:
        # By its request, the pod of web on n1 would fit on n2. By its use it does not.
        shop.deploy("web", "n1", "n4", "n5", uses=5.5, requests=4)
        shop.deploy("filler", "n4", "n5", uses=0.1, requests=3.9)
        shop.deploy("busy", "n2", uses=2.8, requests=3.5)
        shop.deploy("small", "n2", "n3", "n3", uses=0.1, requests=1.5)
        shop.deploy("wall", "n3", uses=1, requests=3)
        pending_pod(shop, requests=5)
        shop.run(100)

        lose_use_of_pods(shop, monkeypatch)
        shop.run(120)
        shop.use["wall"] = replace(shop.use["wall"], cores=cores_after)
        shop.run(seconds)

        assert shop.evicted() == []


def lose_use_of_pods(shop, monkeypatch):
    """Keep only the nodes' series, as when cAdvisor is no longer scraped."""
    measure = type(shop.cluster.scraper).measure

    def measure_nodes(scraper, now):
        scrape = measure(scraper, now)
        kept = {name: samples for name, samples in scrape.values.items() if not re.search("pod|workload|history", name)}
        return replace(scrape, values=kept)

    monkeypatch.setattr(type(shop.cluster.scraper), "measure", measure_nodes)
