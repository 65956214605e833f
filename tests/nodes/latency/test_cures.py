"""Slow services on real nodes, under the shipped chart and preset. Each latency is measured at the client.

The stories share a cluster. The first has a new pod, and while that reaches `minPodAge`, so do those of the others.
CI runs only the first, which therefore bounds no time and no latency. Each story prints its figures.
"""

import os
import time
from contextlib import contextmanager
from dataclasses import replace

import pytest

from controlplane import objects
from policies.values.pods import NO_EVICT
from tests.nodes.latency.client import OBJECTIVE, between, p99
from tests.nodes.latency.shop import BUSY, HOG, QUIET, SERVER, opened_shop, wait
from tests.nodes.latency.story import MEASURED_FOR, Story

pytestmark = [
    pytest.mark.timeout(1800),
    pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="the busy node needs a CPU of its own"),
]

MIN_POD_AGE = 300
CURED_WITHIN = 240  # seconds from the first slow request to the eviction
REPORT_LAG = 300  # until a move shows in the signals, the report counts nothing
OLD_POD_ENDS = 10
PINNED = replace(SERVER, annotations={NO_EVICT: "true"})


@pytest.fixture(scope="module")
def shop(start_shared_cluster, tmp_path_factory):
    with opened_shop(start_shared_cluster, tmp_path_factory.mktemp("checkout")) as opened:
        opened.deploy("batch", [BUSY], HOG, make=objects.job)  # a Job's pod does not move
        opened.deploy("single", [BUSY], SERVER)
        opened.deploy("web", [BUSY, *QUIET], SERVER)
        opened.deploy("database", [BUSY], PINNED)
        opened.deploy("encoder", [BUSY], HOG)
        opened.deploy("search", [BUSY], replace(PINNED, node_selector={"kubernetes.io/hostname": BUSY}))
        opened.open()
        yield opened


@pytest.fixture
def aged_shop(shop):
    """The shop with Bayplan, in which pods may move by the time that a hog wakes."""
    shop.install()
    time.sleep(max(0, shop.opened_at + MIN_POD_AGE - MEASURED_FOR - time.time()))
    return shop


@pytest.fixture
def play(shop, capsys):
    """Returns a context manager that sends requests to an app. None of them may fail."""

    @contextmanager
    def playing(app):
        with shop.serving(app) as read_log:
            story = Story(shop, read_log)
            try:
                yield story
            finally:
                with capsys.disabled():
                    print(f"\n{app}: {story}")  # noqa: T201
        assert story.failed() == []

    return playing


def test_a_single_replica_that_is_slow_from_its_start_tries_a_quiet_node(shop, play):
    shop.hog("batch")
    with play("single") as story:
        shop.install()
        eviction = story.await_move()

        check_cause(shop, story, moved="single")
        (replacement,) = shop.pods("single")
        assert replacement["spec"]["nodeName"] in QUIET
        answered = (response for response in story.responses() if response.pod == replacement["metadata"]["name"])
        assert next(answered).at < eviction.at, "the new pod serves before the old one is evicted"
        assert story.p99["after"] < story.p99["during"]


def test_one_of_three_replicas_leaves_a_hog_and_a_rollout_brings_none_back(aged_shop, play, subtests):
    with play("web") as story:
        story.wake_hog("batch")
        eviction = story.await_move()
        with subtests.test("the replica beside the hog moves in time"):
            check_cure(story)
        with subtests.test("the report agrees with the client's log"):
            check_report(aged_shop, story, "web", cured_at=eviction.at)

        aged_shop.roll_out("web", "rollout restart")
        story.measure("after a rollout")

        with subtests.test("the rollout avoids the hog, and uses both other nodes"):
            assert {*aged_shop.nodes_of("web")} == {*QUIET}
            assert story.p99["after a rollout"] < OBJECTIVE
        check_cause(aged_shop, story, moved="web")


def test_the_advised_request_helps_where_nothing_may_move(aged_shop, play):
    def advice():
        services = aged_shop.ask("status")["objectives"]["services"]
        return next((service["request"] for service in services if service["name"] == "search/search"), None)

    with play("search") as story:
        story.wake_hog("batch")
        request = wait(advice, "`status` to name a request", interval=15)["cpu"]
        story.end_trouble("advice", time.time())
        story.figures["advised request"] = request

        aged_shop.roll_out("search", f"set resources --requests=cpu={request}")
        story.measure("after")

        assert (aged_shop.nodes_of("search"), story.evictions()) == ([BUSY], [])
        assert story.p99["before"] < OBJECTIVE < story.p99["during"]
        assert story.p99["after"] < story.p99["during"] / 2


def test_a_hog_leaves_a_service_that_may_not_move(aged_shop, play):
    with play("database") as story:
        story.wake_hog("encoder")
        eviction = story.await_move()

        check_report(aged_shop, story, "database", cured_at=eviction.at)
        check_cause(aged_shop, story, moved="encoder")
        check_cure(story)


def check_cause(shop, story, *, moved):
    """One pod has moved: off the busy node, and for an objective."""
    (eviction,) = story.evictions()
    record = shop.record_of(eviction.name)["spec"]

    assert (eviction.namespace, record["node"], record["rule"]) == (moved, BUSY, "objectives")


def check_cure(story):
    assert max(story.p99["before"], story.p99["after"]) < OBJECTIVE < story.p99["during"]
    assert story.figures["seconds to eviction"] <= CURED_WITHIN


def check_report(shop, story, app, *, cured_at):
    """The hog still works, so without the move one pod would have missed ever since."""

    def counted():
        rows = shop.ask("report")["done"]["namespaces"]
        return next((row for row in rows if row["namespace"] == app and row["objectiveSeconds"]), None)

    row = wait(counted, "the report to count a time", interval=15)
    now = time.time()
    story.figures["seconds saved"] = f"{now - cured_at:.0f}, of which the report has {row['objectiveSeconds']}"

    assert p99(between(story.responses(), cured_at + OLD_POD_ENDS, now)) < OBJECTIVE
    assert row["objectivesRestored"] == 1
    assert max(0, now - cured_at - REPORT_LAG) < row["objectiveSeconds"] <= now - cured_at
