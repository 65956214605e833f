"""Most readers of the records skip most of them. They must find what they would if they read every one."""

import random
from dataclasses import replace

import pytest

from descheduler.records import store, verifying
from policies.buoyancy.departed_load import long_ago, read_records
from policies.eviction import benefit
from policies.eviction.checks import failed_starts
from policies.eviction.checks.failed_starts import LandingTimes
from policies.eviction.checks.limits import evictions_in_window
from policies.eviction.context import preview_context
from policies.eviction.forecast import awaiting_replacement, forecast_of
from policies.totals.adding import add_entries, counts_after, open_account, with_fewer_marks, with_first_moves
from policies.totals.following import recent_moves
from policies.totals.moves import count_aftermath, count_moves
from policies.values.evictions import Candidate
from policies.values.records import Records, is_observed
from tests.builders import NOW, make_pod
from tests.descheduler.builders import make_policy
from tests.eviction_records import AGES, random_cluster, versions_of_records

POLICY = make_policy()
SEEDS = range(25)


def found_by_readers(records, cluster, *, observing):
    context = preview_context(cluster, POLICY, observing=observing, records=records)
    candidate = Candidate(pod=make_pod(), node="n1", rule="buoyancy", reason="", workload=records[0].workload)
    return {
        "verify": verifying.verify(records, cluster, LandingTimes.of(POLICY)),
        "unmeasured": verifying.unmeasured(records, now=NOW, settled_after=60),
        "in flight": [*awaiting_replacement(context)],
        "departing": forecast_of(context).departing,
        "limits": [evictions_in_window(candidate, limit, context) for limit in POLICY.eviction.limits],
        "recent moves": recent_moves(records, POLICY, now=NOW),
        "aftermath": [*count_aftermath(records, cluster, POLICY)],
        "expired": [record.name for record in store.expired_records(records, POLICY, now=NOW)],
    }


def skip_nothing(monkeypatch):
    """Have the readers that check each record again be offered all of them."""
    after = Records.after
    monkeypatch.setattr(Records, "recent", lambda records, **_: records.where())
    monkeypatch.setattr(Records, "after", lambda records, time, **_: after(records, time))
    monkeypatch.setattr(verifying, "_has_more_to_show", is_not_surging)
    monkeypatch.setattr("policies.totals.moves._has_aftermath", bool)


def is_not_surging(record):
    return not record.surging


@pytest.mark.parametrize("seed", SEEDS)
def test_readers_find_the_same_if_nothing_is_skipped_or_taken_over(seed, monkeypatch):
    chance = random.Random(seed)
    cluster = random_cluster(chance)
    observing = seed % 2 == 0
    for version in (version for version, _ in versions_of_records(chance) if version):
        found = found_by_readers(version, cluster, observing=observing)

        with monkeypatch.context() as patch:
            skip_nothing(patch)
            assert found == found_by_readers(tuple(version), cluster, observing=observing)


@pytest.mark.parametrize("seed", SEEDS)
def test_failed_and_unjudged_moves_equal_plain_scans(seed):
    chance = random.Random(seed)
    cluster = random_cluster(chance)
    times = LandingTimes.of(POLICY)
    for version, plain in versions_of_records(chance):
        context = preview_context(cluster, POLICY, observing=False, records=version)
        never_ready = filter(failed_starts.never_ready, plain)
        overdue = {record.name for record in never_ready if failed_starts.is_overdue(record, NOW, times, cluster)}
        alone = {record.name for record in plain if benefit.unjudged([record], now=NOW, settled_after=60)}
        unjudged = benefit.unjudged(version, now=NOW, settled_after=60)

        assert {record.name for record in failed_starts.overdue_records(context)} == overdue
        assert {record.name for record in unjudged} == alone
        assert [record.at for record in unjudged] == sorted((record.at for record in unjudged), reverse=True)


@pytest.mark.parametrize("seed", SEEDS)
def test_departures_are_the_same_if_every_eviction_is_examined(seed, monkeypatch):
    chance = random.Random(seed)
    cluster = random_cluster(chance)
    since = long_ago(cluster, POLICY)

    def read(records):
        past = read_records(records, cluster, policy=POLICY)
        return replace(past, left_at={pod: at for pod, at in past.left_at.items() if at > since})

    for version, _ in versions_of_records(chance):
        found = read(version)

        with monkeypatch.context() as patch:
            evictions = [record for record in version.where() if record.counts]
            patch.setattr("policies.buoyancy.departed_load._felt_since", lambda *_, all_=evictions: all_)
            assert found == read(tuple(version))


@pytest.mark.parametrize("seed", SEEDS)
def test_totals_are_the_same_if_every_move_is_offered(seed):
    chance = random.Random(seed)
    account = open_account(NOW - chance.choice(AGES))

    def counted(records):
        begun = with_first_moves(account, (record.at for record in records))
        return add_entries(begun, count_moves(records), now=NOW)

    for version, _ in versions_of_records(chance):
        offered = version.recent(after=counts_after(account), besides=is_observed)

        assert counted(offered) == counted(version.where())
        account = with_fewer_marks(counted(offered), chance.choice((2, 100)))
