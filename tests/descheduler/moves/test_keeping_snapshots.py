"""A last check sees what has changed, and repeats no work for what has not."""

from dataclasses import replace

import pytest

from descheduler.moves import rereading
from descheduler.moves.rereading import ListedClusters
from policies.values.cluster import NAMESPACES
from policies.values.evictions import Candidate, Victim
from sources.kube import listing
from sources.kube.refreshing import with_changes
from tests.builders import make_pod
from tests.descheduler.cycles import saturated_site
from tests.descheduler.site import Site

LABELLED = {"metadata": {"labels": {"new": "label"}}}


@pytest.fixture
def large(monkeypatch) -> Site:
    """Return a cluster that counts as large, and takes 10 s to list."""
    site, list_kinds = saturated_site(), listing.list_kinds

    def slowly(*arguments):
        site.clock.advance(10)
        return list_kinds(*arguments)

    monkeypatch.setattr(rereading, "LONG_LIST", 1)
    monkeypatch.setattr(rereading, "catch_up", lambda *_: None)
    monkeypatch.setattr(listing, "list_kinds", slowly)
    return site


def test_a_change_that_equality_ignores_is_taken_over():
    pod = make_pod()
    known = with_changes({}, {pod.uid: pod})

    assert with_changes(known, {pod.uid: replace(pod), "gone": None}) is known
    assert with_changes(known, {pod.uid: replace(pod, grace_ends_at=5.0)})[pod.uid].grace_ends_at == 5.0


def test_a_new_list_keeps_what_has_not_changed(large):
    clusters = ListedClusters(large.server, large.clock)
    before = clusters.snapshot()
    large.edit("pods", "web-0", LABELLED)
    large.server.request("DELETE", "/api/v1/namespaces/default/pods/api-0", body={"gracePeriodSeconds": 0})

    after = clusters.snapshot()

    assert after.nodes is before.nodes
    assert after == replace(listing.list_kinds(large.server, listing.DESCHEDULER_KINDS).cluster(), now=after.now)


@pytest.mark.parametrize(("later", "seen"), [(1, {"web-0"}), (10, {"web-0", "api-0"})])
def test_a_slow_list_serves_as_long_again_with_the_victim_read_anew(large, later, seen):
    clusters = ListedClusters(large.server, large.clock)
    pod = next(one for one in clusters.snapshot().pods.values() if one.name == "web-0")
    victim = Victim(candidate=Candidate(pod=pod, node="n1", rule="", reason=""), destination="n2")
    clusters.fresh(victim)
    for name in ("web-0", "api-0"):
        large.edit("pods", name, LABELLED)
    large.clock.advance(later)

    assert {one.name for one in clusters.fresh(victim).pods.values() if "new" in one.labels} == seen


def test_a_kind_that_a_later_snapshot_could_not_list_is_not_taken_for_empty(large, monkeypatch):
    clusters, lists = (
        ListedClusters(large.server, large.clock),
        listing.list_kinds(large.server, listing.DESCHEDULER_KINDS),
    )
    pod = next(iter(clusters.snapshot().pods.values()))
    victim = Victim(candidate=Candidate(pod=pod, node="n1", rule="", reason=""), destination="n2")
    clusters.fresh(victim)
    others = {kind: one for kind, one in lists.listed.items() if kind != NAMESPACES}
    monkeypatch.setattr(listing, "list_kinds", lambda *_: replace(lists, listed=others, unreadable={NAMESPACES: "429"}))
    clusters.snapshot()

    assert NAMESPACES in clusters.fresh(victim).unreadable


def test_signals_that_were_read_again_serve_the_next_victim():
    site = saturated_site(enforce=[])
    site.add("shop", "n2", "rest", "rest")
    site.demands["shop"], site.others["n2"] = 1.0, 3.5
    site.settle("n3")
    signals, site.demands = site.measured(), {}
    process, read = site.process(), signals.history

    def slowly_at_first(at, *, span):
        process.pause(0 if signals.asked else 70)
        return read(at, span=span)

    signals.history = slowly_at_first

    assert process.run().evictable == 2
    assert signals.asked.count("history") == 2
