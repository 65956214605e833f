"""Usage that is no suffering moves nothing and costs no spread, and a node that only looks idle gets no pods."""

import pytest
import yaml

from simulator.cluster import as_job, deployment
from simulator.loads import Profile
from simulator.memory import MemoryProfile
from sources.kube.custom_resources import decode_record
from tests.builders import GIB
from tests.scenarios.consolidation.closing import PINNED
from tests.scenarios.load.installing import wait
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow
SOURCES = {
    "prometheus": {"prometheus": {"url": "http://127.0.0.1:9"}},
    "metrics-server": {"source": "metrics-server", "prometheus": None},
}
each_source = pytest.mark.parametrize("source", SOURCES)


def install(shop, source):
    wait(shop, 330)
    policy = {
        "preset": "recommended-v2",
        "scope": {"schedulerNames": ["default-scheduler"], "enrolment": False},
        "signals": SOURCES[source],
        "enforce": ["*"],
        "eviction": {"surge": {"withoutProbe": True}},
    }
    shop.cluster.install(yaml.safe_dump(policy))
    shop.cluster.descheduler.on_cycle(
        lambda result: shop.refusals.update({one.check: one.message for one in result.decisions if one.check})
    )


def moves(shop):
    records = sorted(map(decode_record, shop.server.all("evictionrecords")), key=lambda record: record.at)
    return [(record.node, record.destination) for record in records]


def verdicts(shop):
    records = sorted(map(decode_record, shop.server.all("evictionrecords")), key=lambda record: record.at)
    return [record.verification.benefit.verdict for record in records]


def fix(shop, node, cores):
    shop.deploy(f"fixed{node}", node, uses=cores, requests=cores / 2, annotations=PINNED)


def start_greedy_job(shop, node, *, requests):
    shop.use[name := f"report{node}"] = Profile(cores=8, cache=0, bandwidth=0, sways=0)
    shop.server.put(as_job(deployment(name, namespace="shop", replicas=1, cores=requests, spec={"nodeName": node})))


@each_source
def test_page_cache_costs_no_spread_and_moves_nothing(source):
    with Shop() as shop:
        shop.cluster.scraper.memory.profiles = {"files": MemoryProfile(size=GIB, cache=30 * GIB)}
        shop.deploy("files", "n1", "n2", uses=0.5)
        install(shop, source)
        wait(shop, 240)

        shop.deploy("web", None, None, None, uses=0.1)
        wait(shop, 15)

        assert (shop.places("web"), moves(shop)) == ({"n1": 1, "n2": 1, "n3": 1}, [])


@each_source
@pytest.mark.parametrize("requests", [0, 0.1])
def test_a_greedy_job_costs_no_spread_and_moves_nothing(source, requests):
    with Shop() as shop:
        shop.deploy("api", "n1", "n2", "n3", uses=1.6, requests=1.6)
        start_greedy_job(shop, "n1", requests=requests)
        start_greedy_job(shop, "n2", requests=requests)
        install(shop, source)
        wait(shop, 300)

        shop.deploy("web", None, None, None, uses=0.1)
        wait(shop, 15)

        assert (shop.places("web"), moves(shop)) == ({"n1": 1, "n2": 1, "n3": 1}, [])
        assert "takes what is free" in shop.refusals["nobody-waits"]


@pytest.mark.parametrize("has_pod_pressure", [True, False])
def test_a_pod_that_is_throttled_in_bursts_moves_no_neighbour(has_pod_pressure):
    limited = {"containers": [{"name": "main", "resources": {"requests": {"cpu": "1"}, "limits": {"cpu": "2"}}}]}
    with Shop() as shop:
        shop.cluster.scraper.has_pod_pressure = has_pod_pressure
        shop.cluster.scraper.cpu.throttled["bursty"] = 0.4
        shop.deploy("bursty", "n1", uses=0.9, spec=limited)
        shop.deploy("web", "n1", uses=2, requests=1)
        fix(shop, "n1", 3.2)
        install(shop, "prometheus")
        wait(shop, 120)

        assert moves(shop) == []
        assert "may be throttled in bursts at a CPU limit of 2" in shop.refusals["own-limit"]


def overload_beside_burstable(shop, *, others, resident):
    """`api` gets about 2.4 of its 3.5 cores on n1. n3 delivers 1.6 of its 8, and looks idlest."""
    shop.cluster.scraper.cpu.stolen["n3"] = 0.8
    shop.cluster.scraper.cpu.steal_is_usage = False
    shop.deploy("api", "n1", uses=3.5, requests=2)
    shop.deploy("base", "n1", uses=5.5, requests=5, annotations=PINNED)
    fix(shop, "n2", others)
    fix(shop, "n3", resident)


def test_a_node_whose_pods_wait_at_low_usage_is_no_destination():
    with Shop() as shop:
        overload_beside_burstable(shop, others=3, resident=1.8)
        install(shop, "prometheus")
        wait(shop, 90)

        assert moves(shop) == [("n1", "n2")]


@each_source
@pytest.mark.parametrize(("others", "ends_on"), [(3, "n2"), (5.5, "n1")], ids=["on", "back"])
def test_a_pod_that_is_worse_off_moves_once_more_and_the_node_is_avoided(source, others, ends_on):
    with Shop() as shop:
        overload_beside_burstable(shop, others=others, resident=0.2)
        install(shop, source)
        wait(shop, 1200)

        assert moves(shop) == [("n1", "n3"), ("n3", ends_on)]
        assert verdicts(shop) == ["InVain", "Helped"]

        shop.deploy("other", "n2", uses=1, requests=0.5)
        shop.use["fixedn2"] = shop.use["base"] = Profile(cores=7.5, cache=0, bandwidth=0, sways=0)
        wait(shop, 600)

        assert len(moves(shop)) == 2
        assert "1 that delivers less CPU than it declares" in shop.refusals["no-useful-move"]


@pytest.mark.parametrize(("stolen", "ends_on"), [(0.8, "n1"), (0.0, "n3")], ids=["still slow", "credits are back"])
def test_a_pod_that_could_not_go_back_for_an_hour_does_so_only_if_it_still_suffers(stolen, ends_on):
    with Shop() as shop:
        overload_beside_burstable(shop, others=5.5, resident=0.2)
        install(shop, "metrics-server")
        wait(shop, 300)
        shop.server.put(shop.server.find("nodes", "n1") | {"spec": {"unschedulable": True}})
        wait(shop, 3900)
        assert shop.places("api") == {"n3": 1}

        shop.cluster.scraper.cpu.stolen["n3"] = stolen
        wait(shop, 120)
        shop.server.put(shop.server.find("nodes", "n1") | {"spec": {}})
        wait(shop, 120)

        assert shop.places("api") == {ends_on: 1}


@each_source
def test_a_node_that_starts_nothing_costs_one_try_for_all_workloads(source):
    with Shop(nodes=4) as shop:
        shop.deploy("old", "n4", uses=0.1)
        shop.deploy("api", "n1", uses=2, requests=1)
        shop.deploy("web", "n2", uses=2, requests=1)
        fix(shop, "n1", 6.5)
        fix(shop, "n3", 2)
        wait(shop, 15)
        shop.cluster.kubelets.broken.add("n4")
        install(shop, source)
        wait(shop, 600)

        fix(shop, "n2", 6.5)
        wait(shop, 900)

        assert shop.places("api") == shop.places("web") == {"n3": 1}
        assert sorted(moves(shop)) == [("n1", "n3"), ("n1", "n4"), ("n2", "n3")]


def test_an_empty_node_gets_one_pod_until_that_runs():
    with Shop() as shop:
        for node in ("n1", "n2"):
            shop.deploy(f"api{node}", node, uses=2, requests=1)
            fix(shop, node, 6.5)
        shop.cluster.kubelets.broken.add("n3")
        install(shop, "prometheus")
        wait(shop, 90)
        assert [destination for _, destination in moves(shop)] == ["n3"]

        shop.cluster.kubelets.broken.clear()
        wait(shop, 180)
        assert shop.places("apin1") == shop.places("apin2") == {"n3": 1}
