"""The daily totals outlast processes, records and failed writes, and stay bounded."""

import hashlib
from contextlib import suppress
from dataclasses import replace
from functools import partial

import pytest

from descheduler.cycle.totals import TotalsCounter
from descheduler.reporting.totals import _MOST_BYTES, with_totals
from policies.totals.adding import add_entries, open_account
from policies.totals.following import MOST_FOLLOWED
from policies.values.gains import Followed, FollowedMove, Miss
from policies.values.totals import DAY, Entry, Figure
from simulator.kube.objects import merged
from sources.kube.report.clock_leap import CLOCK_LEAP
from sources.kube.report.totals import DAILY_TOTALS, decode_account, decode_daily_totals
from tests.descheduler.cycles import saturated_site
from tests.descheduler.site import OWN
from tests.simulator.kube.faults import After, Before, LostAnswer, LostRequest
from tests.totals import totals_in

REPORTS = "*/deschedulerreports*"


class Killed(BaseException):
    """Ends a process at once."""


def stored(site):
    return decode_daily_totals(site.server.find("deschedulerreports", "descheduler", OWN))


def annotations(site):
    return site.server.find("deschedulerreports", "descheduler", OWN)["metadata"]["annotations"]


def run_anew(site, *names, every=120):
    """Run each cycle in a new process, as a CronJob does."""
    for name in names:
        site.clock.advance(every)
        process = site.process(name)
        process.run(after=0 if process.elector.leads() else 90)
        process.elector.release()


def moves_after_a_kill(writes):
    """Return the counted and the true moves, or None if the process makes fewer writes."""
    site = saturated_site()
    process = site.process()
    site.server.calls.clear()

    def kill():
        if sum(call.method != "GET" and call.resource != "leases" for call in site.server.calls) == writes:
            raise Killed

    site.server.faults.add(After(kill), user="a", times=float("inf"))
    with suppress(Killed):
        process.run()
        process.run(after=60)
        return None
    run_anew(site, "b", "c")
    return totals_in(site.server)["moves"], len(site.witness.evicted)


@pytest.mark.slow
def test_a_kill_after_any_write_neither_loses_nor_doubles_a_move():
    found = []
    while (pair := moves_after_a_kill(len(found) + 1)) is not None:
        found.append(pair)

    assert len(found) >= 6
    assert [counted for counted, _ in found] == [true for _, true in found]


@pytest.mark.parametrize("fault", [LostAnswer(), LostRequest()])
def test_a_write_without_an_answer_is_made_up_for_once(fault):
    site = saturated_site()
    site.server.faults.add(fault, method="POST", path=REPORTS)
    process = site.process()

    process.run()
    process.run(after=120)

    assert totals_in(site.server)["moves"] == 1


def test_a_leader_that_is_overtaken_during_its_write_adds_nothing():
    site = saturated_site()
    site.server.faults.add(Before(lambda: run_anew(site, "b")), method="POST", path=REPORTS, user="a")

    site.process().run()

    assert totals_in(site.server)["moves"] == 1


def test_totals_outlast_the_records():
    site = saturated_site()

    run_anew(site, *"abcde", every=2 * DAY)

    assert not site.records()
    assert stored(site).by_namespace(observed=False)["default"]["moves"] == 1


def test_a_node_that_is_observed_to_be_saturated_for_two_weeks_costs_one_move():
    site = saturated_site(enforce=[])

    run_anew(site, *"abcdefg", every=2 * DAY)

    assert len(site.server.calls.of("create", "evictionrecords")) > 2
    assert (totals_in(site.server, observed=True)["moves"], totals_in(site.server)) == (1, {})


@pytest.mark.parametrize("lands_on", ["n1", "n2"])
def test_the_eviction_of_a_last_ready_pod_is_a_gap_until_its_replacement_is_ready(lands_on):
    site = saturated_site(minReadyReplicas=0, limits=[{"scope": "cluster", "max": 1, "window": "1h"}])
    site.place, site.demands = lambda _: lands_on, {"web": 0.01, "api": 0.01, "solo": 2.4}
    site.add("solo", "n1")
    process = site.process()

    for after in (0, 1, 60):
        process.run(after=after)

    totals = totals_in(site.server)
    assert (site.evictions(), totals["gaps"], totals["gapSeconds"]) == (["solo-0"], 1, site.start_after)


@pytest.mark.parametrize("damage", [lambda text: text[:-8], lambda _: "ü", lambda _: "eJyLjgUAARUAuQ=="])
def test_damaged_totals_are_unknown_and_then_begin_anew(damage, caplog):
    site = saturated_site()
    run_anew(site, "a")
    report = site.server.find("deschedulerreports", "descheduler", OWN)
    text = damage(report["metadata"]["annotations"][DAILY_TOTALS])
    site.server.put(merged(report, {"metadata": {"annotations": {DAILY_TOTALS: text}}}))
    assert stored(site) is None

    run_anew(site, "b", every=DAY)

    assert site.clock.now() - stored(site).since < 3600
    assert "is damaged, so the totals begin anew" in caplog.text


@pytest.mark.expects_traceback("daily totals: ZeroDivisionError")
def test_an_error_in_counting_stops_neither_the_move_nor_the_report(monkeypatch):
    monkeypatch.setattr(TotalsCounter, "count", lambda *_, **__: 1 / 0)
    site = saturated_site()

    site.process().run()

    assert site.evictions() == ["web-0"]
    assert site.server.find("deschedulerreports", "descheduler", OWN)["status"]["state"] == "acting"


@pytest.mark.slow
def test_5000_namespaces_fit_with_exact_sums_and_the_busiest_by_name():
    names = [hashlib.sha256(bytes(at)).hexdigest()[:63] for at in range(5000)] + ["busy"] * 500
    entries = [
        Entry(key=str(at), at=(1 + at % 90) * DAY, amounts=dict.fromkeys(Figure, 1), namespace=name)
        for at, name in enumerate(names)
    ]

    report = with_totals({"metadata": {}}, count=partial(add_entries, entries=entries, now=90 * DAY), now=DAY)

    totals = decode_daily_totals(report)
    assert len(report["metadata"]["annotations"][DAILY_TOTALS]) <= _MOST_BYTES
    assert totals.in_all(observed=False) == dict.fromkeys(Figure, 5500)
    assert totals.by_namespace(observed=False)["busy"]["moves"] == 500


def test_moves_for_many_long_names_crowd_out_neither_the_report_nor_the_namespaces():
    def move(at):
        misses = {hashlib.sha512(bytes([at, one])).hexdigest(): Miss("cpu", 0.9) for one in range(8)}
        return FollowedMove(at=at, observed=False, source="n1", misses=misses)

    entry = Entry(key="a", at=DAY, amounts={Figure.MOVES: 1}, namespace="shop")
    followed = Followed(moves={str(at): move(at) for at in range(MOST_FOLLOWED)})
    account = replace(add_entries(open_account(DAY), [entry], now=DAY), followed=followed)

    text = with_totals({"metadata": {}}, count=lambda _: account, now=DAY)["metadata"]["annotations"][DAILY_TOTALS]

    assert len(text) <= _MOST_BYTES
    assert decode_account(text).totals == account.totals
    assert str(MOST_FOLLOWED - 1) in decode_account(text).followed.moves


@pytest.mark.parametrize("wrong_by", [400 * DAY, 3 * DAY, -400 * DAY])
@pytest.mark.parametrize("restarts", [False, True], ids=["one process", "a CronJob"])
def test_a_few_minutes_with_a_wrong_date_erase_nothing(wrong_by, restarts):
    site = saturated_site()
    process = site.process()
    process.run()
    process.run(after=300)
    before = stored(site), site.records().keys()

    def run_three_times():
        if restarts:
            process.elector.release()
            run_anew(site, *"bcd", every=60)
        for _ in range(0 if restarts else 3):
            process.run(after=20)

    site.clock.jump(wrong_by)
    run_three_times()
    site.clock.jump(-wrong_by)
    run_three_times()

    assert stored(site).since == before[0].since
    assert CLOCK_LEAP not in annotations(site) or wrong_by < 0
    assert totals_in(site.server)["moves"] == 1
    assert site.records().keys() == before[1] != set()


def test_a_date_that_stays_lets_old_days_and_records_expire():
    site = saturated_site()
    process = site.process()
    process.run()
    process.run(after=300)

    site.clock.jump(400 * DAY)
    for _ in range(4):
        process.run(after=400)

    assert (site.records(), stored(site).rows) == ({}, {})


def test_a_wrong_date_ends_the_following_of_no_move():
    site = saturated_site()
    process = site.process()
    process.run()
    process.run(after=300)
    followed = decode_account(annotations(site)[DAILY_TOTALS]).followed

    site.clock.jump(400 * DAY)
    process.run(after=20)

    assert followed.moves
    assert decode_account(annotations(site)[DAILY_TOTALS]).followed == followed


def test_totals_that_began_at_a_wrong_date_begin_again():
    report = with_totals({"metadata": {}}, count=lambda account: account, now=400 * DAY)
    moved = Entry(key="a", at=2 * DAY, amounts={Figure.MOVES: 1})

    report = with_totals(report, count=lambda account: add_entries(account, [moved], now=2 * DAY), now=2 * DAY)

    assert decode_daily_totals(report).in_all(observed=False) == {"moves": 1}
