"""The times that `status`, `explain` and the page state are those at which the shipped services then act."""

import json
import re
from contextlib import nullcontext

import pytest
import yaml

from extender.page.frames import FrameReader
from simulator.cluster import deployment
from tests.bayplan.explain.commands import Api, explain
from tests.bayplan.status.installation import DEPLOYMENT, listed, status
from tests.scenarios.combinations.installation import Installation
from tests.scenarios.combinations.setups import Setup

pytestmark = pytest.mark.slow
CYCLE = 15  # seconds
COUNTDOWN = (
    r"n2 has been overloaded for .+\. "
    r"A pod in shop can move (in about (?P<minutes>\d) min|within a minute)(?P<why>.*)\."
)
LOOK_EVERY = 20  # seconds; so that looks fall at different moments of a cycle


@pytest.fixture
def install(monkeypatch, tmp_path):
    """Return a function that starts Bayplan, and points the commands at its cluster."""

    def start(source, objective="none", **settings):
        shop = Installation(Setup(source, "service", "Deployment", objective, "overload"), monkeypatch, tmp_path)
        shop.policy = yaml.safe_dump(yaml.safe_load(shop.policy) | settings)
        shop.start()
        api = Api()
        api.server = shop.server
        api.answers |= {
            "/version": {},
            "bayplan-system/deployments": listed(DEPLOYMENT),
            "cronjobs": listed(),
            "configmaps": {"data": {"policy.yaml": shop.policy}},
        }
        monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
        for command in ("status", "explain"):
            monkeypatch.setattr(f"bayplan.{command}.command.cluster_connection", lambda _: nullcontext(api))
        shop.wait(60)
        return shop

    return start


def on_the_page(shop, name):
    frame = FrameReader(shop.cluster.extender.service.memory).frame(now=shop.now)
    return entry_for(name, frame)


def entry_for(name, answer):
    return next((entry for entry in answer["waiting"] if entry["name"] == name), None)


def first_move_at(shop):
    return next((cycle.at for cycle in shop.cycles if cycle.evictable), None)


def watch(shop, name, read):
    """Return each line about a subject, with its time, until a move starts."""
    seen = []
    deadline = shop.now + 900
    while first_move_at(shop) is None:
        assert shop.now < deadline, seen
        if entry := read(name):
            seen.append((shop.now, entry))
        shop.wait(LOOK_EVERY)
    return seen


@pytest.mark.parametrize(
    ("source", "why"),
    [
        ("prometheus-15s", ""),
        ("prometheus-60s", " (the wait is 3 min longer because Prometheus scrapes about once a minute)"),
    ],
)
def test_a_move_off_an_overloaded_node_starts_at_the_stated_time(install, source, why):
    def read(name):
        entry = entry_for(name, status("-ojson"))
        if entry and entry["inSeconds"] is not None:
            assert on_the_page(shop, name)["message"] == entry["message"]
            assert entry_for(name, json.loads(explain("node", name, "-ojson"))) == entry
        return entry

    with install(source) as shop:
        shop.overload_search()

        seen = watch(shop, "n2", read)
        under_way = on_the_page(shop, "n2")

    assert len(seen) >= 8
    for at, entry in seen:
        found = re.fullmatch(COUNTDOWN, entry["message"])
        assert found, entry
        assert found["why"] == why
        left = first_move_at(shop) - at
        assert abs(entry["inSeconds"] - left) <= CYCLE, entry
        assert abs(int(found["minutes"] or 0) * 60 - left) <= 30 + CYCLE, entry
    assert re.search(r"shop/search-\S+ is moving", under_way["message"])


def test_a_move_that_waits_for_a_rate_limit_starts_at_the_stated_time(install):
    with install("prometheus-15s", eviction={"limits": [{"scope": "cluster", "max": 1, "window": "12m"}]}) as shop:
        shop.overload_search()
        watch(shop, "n2", lambda _: None)
        shop.wait(60)
        shop.cycles.clear()
        shop.uses("reports", 7.5)

        seen = watch(shop, "n1", lambda name: entry_for(name, status("-ojson")))

    # The first lines come while the overload is too young, and the last ones once the limit has blocked the move.
    assert seen[0][1]["message"].endswith("(a rate limit is used up until then).")
    assert "A rate limit is used up, and allows the next move" in seen[-1][1]["message"]
    for at, entry in seen:
        assert abs(entry["inSeconds"] - (first_move_at(shop) - at)) <= CYCLE, entry


def test_a_missed_objective_has_a_line_with_a_time_until_its_move_ends(install):
    with install("prometheus-15s", objective="missed") as shop:
        shop.wait(300)
        shop.crowd_web()

        seen = watch(shop, "shop/web", lambda name: entry_for(name, status("-ojson")))
        under_way = entry_for("shop/web", json.loads(explain("workload", "shop/web", "-ojson")))

    assert seen
    assert all(entry["message"].startswith("shop/web misses its objective (p99 ") for _, entry in seen)
    assert all(entry["inSeconds"] is not None for _, entry in seen)
    assert all(at + entry["inSeconds"] <= first_move_at(shop) + CYCLE for at, entry in seen)
    assert re.fullmatch(r"shop/web misse[sd] its objective.*\. shop/web-\S+ is moving: .+", under_way["message"])


def test_a_pod_that_fits_on_no_node_is_told_so_without_a_time(install):
    with install("prometheus-15s") as shop:
        shop.server.put(deployment("huge", namespace="shop", replicas=1, cores=64))
        shop.wait(30)

        (entry,) = status("-ojson")["waiting"]
        explained = json.loads(explain("pod", entry["name"], "-ojson"))["waiting"]
        shown = on_the_page(shop, entry["name"])

    assert re.fullmatch(
        r"shop/huge-\S+ is Pending\. It is too large for every node that it may run on, .+", entry["message"]
    )
    assert (entry["kind"], entry["inSeconds"]) == ("pod", None)
    assert explained == [entry] == [shown]
