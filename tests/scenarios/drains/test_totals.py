"""What the totals say about a drain, against the same drain without Bayplan."""

import pytest

from simulator.cluster import node
from tests.totals import totals_in

pytestmark = pytest.mark.slow
QUICK = {"eviction": {"readyFor": "5s"}}


def drained(site, *, installed=True, **how):
    site.start(leader=installed)
    if not installed:
        site.kill_webhooks()
    drain = site.drain(**how)
    site.run(65)
    return drain.took


def mixed(site):
    site.add("single").add("pair", replicas=2).add("in-turns", replicas=2, pdb={"maxUnavailable": 1})
    return site.add("recreated", patch={"spec": {"strategy": {"type": "Recreate"}}})


def test_outages_avoided_are_those_of_the_drain_without_bayplan(new_site):
    alone, ours = mixed(new_site()), mixed(new_site(**QUICK))
    observing = mixed(new_site(enforce=[], eviction={"readyFor": "5s"}))

    before, after, _ = drained(alone, installed=False), drained(ours), drained(observing)

    assert alone.gaps.keys() - ours.gaps.keys() == {"single", "pair"}
    for totals in (totals_in(ours.server), totals_in(observing.server, observed=True)):
        assert totals.keys() == {"outagesAvoided", "drainSeconds"}
        assert totals["outagesAvoided"] == 2
        assert after - before <= totals["drainSeconds"] <= 1.2 * after


@pytest.mark.parametrize("mode", ["enforce", "observe"])
def test_a_drain_that_would_hang_is_no_outage(new_site, mode):
    site = new_site(enforce=["*"] if mode == "enforce" else []).add(replicas=2, pdb={"minAvailable": 2})

    took = drained(site)

    totals = totals_in(site.server, observed=mode == "observe")
    assert (bool(took), totals["drainsUnblocked"], totals["outagesAvoided"]) == (mode == "enforce", 1, 0)


def test_a_held_pod_whose_sibling_serves_only_costs_time(new_site):
    site = new_site(drains={"fullCapacity": True})
    site.server.put(node("n3"))

    drained(site.add(replicas=2))

    assert site.hold().outcome == "replaced"
    assert totals_in(site.server).keys() == {"drainSeconds"}


def test_a_hold_that_times_out_only_costs_time(new_site):
    site = new_site(start_after=40, drains={"deadline": "20s", "longDeadline": "20s"}).add()

    drained(site)

    assert site.gaps
    assert totals_in(site.server) == {"drainSeconds": pytest.approx(20, abs=5)}
