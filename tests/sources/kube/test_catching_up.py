"""A list that a watch has brought up to date is the list of now, or there is none."""

from dataclasses import replace

import pytest

from descheduler.moves import rereading
from simulator.clock import ManualClock
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.kube.server import ApiServer, NonBlockingApi
from sources.kube.catching_up import catch_up
from sources.kube.listing import PODS, list_kind
from tests.raw import raw_node, raw_pod


class WithoutBookmarks(NonBlockingApi):
    """A server that sends no bookmark before a watch ends."""

    def stream(self, path, *, query, timeout):
        """Yield only the changes."""
        return (one for one in super().stream(path, query=query, timeout=timeout) if one["type"] != "BOOKMARK")


@pytest.fixture
def server():
    made = ApiServer(ManualClock(), controllers=())
    made.put(raw_node(), raw_pod("stays"), raw_pod("changes"), raw_pod("goes"))
    return made


def change(server):
    server.put(raw_pod("comes"), raw_pod("changes", labels={"new": "label"}))
    server.remove("pods", "goes")
    server.put(raw_node("n2"))  # so that no event of a pod has the present version


def test_it_has_every_change_up_to_the_present_version(server):
    known = list_kind(server, PODS)
    change(server)

    assert catch_up(NonBlockingApi(server, "test"), PODS, known) == list_kind(server, PODS) != known


def test_a_watch_that_ends_before_the_present_version_proves_nothing(server):
    known = list_kind(server, PODS)
    change(server)

    assert catch_up(WithoutBookmarks(server, "test"), PODS, known) is None


def test_an_expired_version_needs_a_list(server):
    known = list_kind(server, PODS)
    change(server)
    with server.writing() as writer:
        writer.store.compact(server.version)

    assert catch_up(NonBlockingApi(server, "test"), PODS, known) is None


@pytest.mark.parametrize("version", ["999999", "", "opaque"], ids=["restored", "none", "no number"])
def test_a_version_that_does_not_lead_to_the_present_needs_a_list(server, version):
    known = replace(list_kind(server, PODS), resource_version=version)

    assert catch_up(NonBlockingApi(server, "test"), PODS, known) is None


def test_a_refused_request_needs_a_list(server):
    known = list_kind(server, PODS)
    server.faults.add(Fail(Failure(403, "Forbidden", "pods")), path="*/pods")

    assert catch_up(NonBlockingApi(server, "test"), PODS, known) is None


@pytest.mark.parametrize(("api", "relisted"), [(NonBlockingApi, False), (WithoutBookmarks, True)])
def test_a_single_run_sees_the_same_with_a_watch_as_with_a_second_list(server, monkeypatch, api, relisted):
    monkeypatch.setattr(rereading, "LONG_LIST", 3)
    clusters = rereading.ListedClusters(api(server, "test"), server.clock)
    clusters.snapshot()
    change(server)
    server.calls.clear()

    fresh = clusters.fresh(None)

    assert len(server.calls.of("list", "pods")) == 1 + relisted  # the first only asks for the version
    assert replace(fresh, now=0) == replace(clusters.snapshot(), now=0)
    assert fresh.nodes.keys() == {"n1", "n2"}


def test_a_single_run_that_waits_reads_only_the_changes_of_pods(server, monkeypatch):
    monkeypatch.setattr(rereading.listing, "PODS", replace(PODS, page=3))
    clusters, other = (rereading.ListedClusters(NonBlockingApi(server, "test"), server.clock) for _ in range(2))
    clusters.snapshot()
    change(server)
    server.calls.clear()

    later = clusters.snapshot()

    assert [call.query["limit"] for call in server.calls.of("list", "pods")] == ["1"]
    assert replace(later, now=0) == replace(other.snapshot(), now=0)
