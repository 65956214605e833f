"""Later cycles, each in a process of its own, judge a move and report what they find."""

import pytest

from tests.descheduler.site import OWN, Site, policy
from tests.totals import totals_in


def moved(**eviction):
    """Return a cluster in which web-0 has just moved from n1, where it used 30% beside 80% of other load."""
    site = Site(policy=policy(**eviction), demands={"web": 1.2}, others={"n1": 3.2})
    site.add("web", "n1", "rest", "rest")
    site.process().run()
    return site


def run_once(site, *, after):
    site.clock.advance(after)
    process = site.process()
    return process, process.run()


def test_the_overload_removed_is_summed_across_restarts():
    site = moved()

    processes = [run_once(site, after=900)[0] for _ in range(5)]

    benefit = site.records()["web-0"]["benefit"]
    assert (benefit["verdict"], benefit["final"]) == ("Helped", True)
    assert benefit["seconds"] == pytest.approx(75 * 60, abs=30)
    assert benefit["removed"]["cpu"] == pytest.approx(0.2 * benefit["seconds"])
    counted = sum(one.count("overload_removed_seconds_total", rule="buoyancy", resource="cpu") for one in processes)
    assert counted == pytest.approx(benefit["removed"]["cpu"])
    totals = site.server.find("deschedulerreports", "descheduler", OWN)["status"]["totals"]
    assert (totals["verdicts/buoyancy/Helped"], totals["overload-seconds/cpu/removed"]) == (1, round(counted))
    assert "Helped; n1's highest load went from 110% to 80%" in site.events("EvictionHelped")[0][1]


def test_the_overload_ended_is_counted_across_restarts_and_after_the_verdict():
    site = moved()

    results = [run_once(site, after=900)[1] for _ in range(7)]

    totals = totals_in(site.server)
    assert not results[-1].judged
    assert (totals["overloadsEnded"], totals["overloadSeconds"]) == (1, 6 * 900)  # from the first sample on


def test_a_rule_rests_after_a_move_in_vain_says_so_and_tries_again():
    site = moved(restAfter=1)
    site.others = {}
    run_once(site, after=1900)
    process, _ = run_once(site, after=1900)
    site.others = {"n2": 3.2}
    site.place = lambda _: "n3"

    _, resting = run_once(site, after=60)
    _, rested = run_once(site, after=1800)

    assert process.count("verdicts_total", rule="buoyancy", verdict="InVain") == 1
    assert "InVain; removed no overload" in site.events("EvictionInVain")[0][1]
    assert str(resting.status).startswith("resting: rule buoyancy pauses for another 29 min, because 1 move in a row")
    assert "not evicted (resting)" in site.events("EvictionRefused")[0][1]
    assert (rested.status.state, rested.evictable) == ("acting", 1)


def test_a_move_costs_one_write_in_five_minutes():
    site = moved()
    process, _ = run_once(site, after=310)

    written = [len(process.run(after=60).judged) for _ in range(5)]

    assert sum(written) == 1
