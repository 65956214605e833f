"""The account counts each entry once, on its day, whatever it has to forget."""

from dataclasses import replace

from hypothesis import given
from hypothesis import strategies as st

from policies.totals.adding import add_entries, open_account, with_fewer_marks, with_fewer_names, without_expired
from policies.values.totals import DAY, Entry, Figure
from sources.kube.report.totals import decode_account, encode_account

EMPTY = open_account(DAY)


def move(key, at, **fields):
    return Entry(key=str(key), at=at, **{"amounts": {Figure.MOVES: 1}, "namespace": "shop"} | fields)


def after_cycle(account, entries, *, now):
    return without_expired(add_entries(account, entries, now=now), now=now)


def test_midnight_divides_the_days_whenever_they_are_counted():
    totals = add_entries(EMPTY, [move("a", 2 * DAY - 1), move("b", 2 * DAY)], now=3 * DAY).totals

    assert totals.by_day(observed=False) == {1: {"moves": 1}, 2: {"moves": 1}}
    assert totals.in_all(observed=False, start=totals.start_of(DAY, now=3.5 * DAY)) == {"moves": 1}


def test_a_day_is_kept_for_90_days_and_its_record_does_not_count_again():
    kept = after_cycle(EMPTY, [move("a", DAY)], now=91.5 * DAY)
    expired = after_cycle(kept, [move("a", DAY)], now=92 * DAY)

    assert kept.totals.in_all(observed=False) == {"moves": 1}
    assert (expired.totals.rows, expired.marks, expired.totals.since) == ({}, {}, 2 * DAY)


def test_a_trouble_that_is_observed_for_a_month_counts_once_and_again_after_a_long_pause():
    account = EMPTY
    for day in range(1, 50):
        seen = [move("a", day * DAY, observed=True)] if day in {*range(1, 30, 2), 45} else []
        account = after_cycle(account, seen, now=day * DAY)

    assert account.totals.by_day(observed=True) == {1: {"moves": 1}, 45: {"moves": 1}}


def test_a_correction_follows_its_namespace_into_the_rest():
    account = add_entries(EMPTY, [move("a", DAY, amounts={Figure.MOVES: 1, Figure.MOVES_IN_VAIN: 1})], now=DAY)
    account = replace(account, totals=with_fewer_names(account.totals, 0))

    assert add_entries(account, [move("a", DAY)], now=DAY).totals.by_namespace(observed=False) == {"*": {"moves": 1}}


def test_observed_troubles_do_not_crowd_out_real_moves():
    entries = [move("a", DAY), move("b", DAY, observed=True)]
    account = with_fewer_marks(add_entries(EMPTY, entries, now=DAY), 1)

    assert add_entries(account, [move("c", DAY)], now=DAY).totals.in_all(observed=False) == {"moves": 2}


@given(st.lists(st.sets(st.integers(0, 9))), st.integers(0, 12))
def test_nothing_counts_twice_and_only_a_full_account_misses_anything(offers, room):
    account = EMPTY
    for keys in offers:
        account = add_entries(account, [move(key, DAY + 40 * key) for key in keys], now=2 * DAY)
        account = decode_account(encode_account(with_fewer_marks(account, room)))

    counted, true = account.totals.in_all(observed=False)["moves"], len(set().union(*offers))
    assert counted == true if true <= room else counted <= true
