"""Slow services on real nodes, under the shipped chart and preset. Each latency is measured at the client.

The stories share a cluster. The first has a new pod, and while that reaches `minPodAge`, so do those of the others.
CI runs only the first, which therefore bounds no time and no latency. Each story prints its figures.
"""

import os
import re
import time
from dataclasses import replace

import pytest

from controlplane import objects
from policies.values.pods import NO_EVICT
from sources.kube.decode.fields import unix_seconds
from tests.nodes.latency.client import OBJECTIVE, between, p99
from tests.nodes.latency.shop import BUSY, HOG, QUIET, SERVER, opened_shop, wait

pytestmark = [
    pytest.mark.timeout(1800),
    pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="the busy node needs a CPU of its own"),
]

CORES = 0.58  # of a hog; with a server, its node is at about 65%
MIN_POD_AGE = 300
CURED_WITHIN = 240  # seconds from the first slow request to the eviction
MEASURED_FOR = 60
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
    """The shop with Bayplan, once its pods may move."""
    shop.install()
    created = max(unix_seconds(pod["metadata"]["creationTimestamp"]) for pod in shop.pods("batch"))
    time.sleep(max(0, created + MIN_POD_AGE - time.time()))
    return shop


class Story:
    """One service's requests, from the time at which a hog begins."""

    def __init__(self, shop, log, hog, *, cores=CORES, calm_for=MEASURED_FOR):
        self._shop, self._log, self._earlier = shop, log, len(shop.evictions())
        time.sleep(calm_for)
        self.began = shop.hog(hog, cores) if calm_for else 0.0
        self.figures = {"before": p99(log())} if calm_for else {}

    def evictions(self):
        """Return the evictions since the story began."""
        return self._shop.evictions()[self._earlier :]

    def wait_for_move(self):
        """Return the first eviction and its record."""
        eviction, *_ = wait(self.evictions, "an eviction")
        first_slow = next(response for response in self._log() if response.at > self.began and response.is_slow)
        self.figures["seconds to eviction"] = round(eviction.at - first_slow.at)
        self.measure("during", until=eviction.at)
        return eviction, self._shop.record_of(eviction.name)

    def measure(self, name, *, until=None):
        """Note the p99 of all requests from the hog's start `until` then, or else of those in the next minute."""
        start = self.began if until else time.time()
        time.sleep(0 if until else MEASURED_FOR + 1)
        self.figures[name] = p99(between(self._log(), start, until or start + MEASURED_FOR))

    def conclude(self):
        """Print the figures, and return the failed requests."""
        responses = self._log()
        failed = [response for response in responses if response.pod is None]
        figures = {name: round(value, 3) for name, value in self.figures.items()}
        print("FIGURES", figures, f"{len(failed)} of {len(responses)} requests failed")  # noqa: T201
        return failed


def is_gone(shop, app, pod):
    return all(its["metadata"]["name"] != pod for its in shop.pods(app))


def test_a_single_replica_that_is_slow_from_its_start_tries_a_quiet_node(shop):
    shop.hog("batch", CORES)
    with shop.serving("single") as log:
        story = Story(shop, log, "batch", calm_for=0)
        shop.install()
        eviction, record = story.wait_for_move()
        wait(lambda: is_gone(shop, "single", eviction.name), "the old pod to end")
        story.measure("after")
        failed, (replacement,) = story.conclude(), shop.pods("single")
        answered = [response.at for response in log() if response.pod == replacement["metadata"]["name"]]

    assert [moved.namespace for moved in story.evictions()] == ["single"]
    assert (record["spec"]["rule"], record["spec"]["node"]) == ("objectives", BUSY)
    assert replacement["spec"]["nodeName"] in QUIET
    assert answered[0] < eviction.at, "the new pod serves before the old one is evicted"
    assert story.figures["after"] < story.figures["during"]
    assert failed == []


def test_one_of_three_replicas_leaves_a_hog_and_a_rollout_brings_none_back(aged_shop, subtests):
    shop = aged_shop
    with shop.serving("web") as log:
        story = Story(shop, log, "batch")
        eviction, record = story.wait_for_move()
        wait(lambda: is_gone(shop, "web", eviction.name), "the old pod to end")
        story.measure("after")
        with subtests.test("the replica beside the hog moves in time"):
            assert (record["spec"]["rule"], record["spec"]["node"]) == ("objectives", BUSY)
            assert max(story.figures["before"], story.figures["after"]) < OBJECTIVE < story.figures["during"]
            assert story.figures["seconds to eviction"] <= CURED_WITHIN
        with subtests.test("the report agrees with the client's log"):
            check_report(shop, "web", log, cured_at=eviction.at)

        shop.checkout.run("kubectl -n web rollout restart deployment web", "kubectl -n web rollout status deployment")
        story.measure("after a rollout")
        failed = story.conclude()
        with subtests.test("the rollout avoids the hog, and uses both other nodes"):
            assert {*shop.nodes_of("web")} == {*QUIET}
            assert story.figures["after a rollout"] < OBJECTIVE

    assert [moved.namespace for moved in story.evictions()] == ["web"]
    assert failed == []


def test_a_hog_leaves_a_service_that_may_not_move(aged_shop):
    shop = aged_shop
    with shop.serving("database") as log:
        story = Story(shop, log, "encoder")
        eviction, record = story.wait_for_move()
        wait(lambda: is_gone(shop, "encoder", eviction.name), "the old hog to end")
        story.measure("after")
        failed = story.conclude()
        check_report(shop, "database", log, cured_at=eviction.at)

    assert [moved.namespace for moved in story.evictions()] == ["encoder"]
    assert (record["spec"]["rule"], record["spec"]["node"]) == ("objectives", BUSY)
    assert max(story.figures["before"], story.figures["after"]) < OBJECTIVE < story.figures["during"]
    assert story.figures["seconds to eviction"] <= CURED_WITHIN
    assert failed == []


def test_the_advised_request_helps_where_nothing_may_move(aged_shop):
    shop = aged_shop

    def advice():
        return re.search(r"request\D+(\d+)m\b", shop.checkout.attempt("bayplan status")[1])

    with shop.serving("search") as log:
        story = Story(shop, log, "batch")
        request = wait(advice, "`status` to name a request", interval=15)[1]
        story.measure("during", until=time.time())
        story.figures |= {"millicores": int(request), "seconds to advice": round(time.time() - story.began)}
        shop.checkout.run(f"kubectl -n search set resources deployment search --requests=cpu={request}m")
        shop.checkout.run("kubectl -n search rollout status deployment")
        wait(lambda: len(shop.pods("search")) == 1, "the old pod to end")
        story.measure("after")
        failed = story.conclude()
        assert shop.nodes_of("search") == [BUSY]

    assert story.evictions() == []
    assert story.figures["before"] < OBJECTIVE < story.figures["during"]
    assert story.figures["after"] < story.figures["during"] / 2
    assert failed == []


def check_report(shop, app, log, *, cured_at):
    """The hog still works, so one pod would have missed ever since its cure."""

    def counted():
        rows = shop.ask("report")["done"]["namespaces"]
        return next((row for row in rows if row["namespace"] == app and row["objectiveSeconds"]), None)

    figures = wait(counted, "the report to count a time", interval=15)
    saved = time.time() - cured_at
    print(f"FIGURES the report says that {figures['objectiveSeconds']} s were saved, the log {saved:.0f} s")  # noqa: T201
    assert p99(between(log(), cured_at + 15, time.time())) < OBJECTIVE
    assert figures["objectivesRestored"] == 1
    assert 0 < figures["objectiveSeconds"] <= saved
