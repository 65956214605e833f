"""A hog has made way for a service, and a drain then brings the two together again."""

from contextlib import closing

import pytest

from policies.values.pods import LATENCY
from tests.scenarios.steering.site import SteeredSite

pytestmark = pytest.mark.slow


@pytest.fixture
def site():
    """`web` may not move, so the hog has gone from n1 to n2."""
    with closing(SteeredSite(("n1", "n2"))) as made:
        made.deploy("hog", ["n1"], cores=1, uses=0.1)
        made.deploy("web", ["n1"], pinned=True)
        made.set_load("web", 0.7, latency=0.03)
        made.patch("deployments", "web", {"metadata": {"annotations": {LATENCY: "p99 <= 150ms"}}}, "shop")
        made.start().run(400)
        made.set_load("hog", 5.5)
        made.run_until(lambda: made.nodes_of("hog") == ["n2"], within=600)
        made.run(300)
        yield made


def drain_web(site):
    (node,) = site.nodes_of("web")
    site.patch("nodes", node, {"spec": {"unschedulable": True}})
    site.roll_out("web")
    site.run(30)
    site.patch("nodes", node, {"spec": {"unschedulable": False}})
    assert site.nodes_of("web") == site.nodes_of("hog")


def are_apart(site):
    return {*site.nodes_of("web")}.isdisjoint(site.nodes_of("hog"))


def test_hog_returns_to_the_emptied_node_after_each_drain_and_then_stays(site):
    for _ in range(3):
        drain_web(site)
        site.run_until(lambda: are_apart(site), within=600)
        site.run(300)
    site.run(1200)

    moves = sorted(site.records(), key=lambda record: record.at)
    assert [move.node for move in moves] == ["n1", "n2", "n1", "n2"]


def test_hog_stays_off_the_node_while_its_service_is_there(site):
    site.deploy("api", ["n2"], pinned=True)
    site.set_load("api", 0.7, latency=0.03)
    site.patch("deployments", "api", {"metadata": {"annotations": {LATENCY: "p99 <= 150ms"}}}, "shop")

    site.run_until(lambda: "no-useful-move" in site.refusals(), within=1200)

    assert site.refusals()["no-useful-move"].startswith(
        "the node with the most room, n1, is one that the pod was moved off within the hour; "
    )
    assert len(site.records()) == 1
