"""Each version of the records takes over the indexes of an earlier one, and still answers as a plain scan does."""

import pickle
import random

import pytest

from policies.values.cluster import Cluster
from policies.values.index import ClusterIndex
from policies.values.records import Records, as_records, is_observed, is_surging, may_count
from tests.builders import NOW
from tests.descheduler.builders import make_record
from tests.eviction_records import AGES, versions_of_records


def oldest_first(records):
    return tuple(sorted(records, key=lambda record: (record.at, record.name)))


def in_groups(records, key):
    return {name: oldest_first(record for record in records if key(record) == name) for name in map(key, records)}


@pytest.mark.parametrize("seed", range(30))
def test_lookups_by_test_and_time_equal_plain_scans(seed):
    chance = random.Random(seed)
    for version, plain in versions_of_records(chance):
        test = chance.choice((is_surging, is_observed, may_count))  # so that some versions skip an index
        time = NOW - chance.choice(AGES)
        passing = oldest_first(filter(test, plain))

        assert oldest_first(version) == version.where() == oldest_first(plain)
        assert version.where(test) == passing
        assert version.after(time, among=test) == tuple(record for record in passing if record.at > time)
        assert version.until(time, among=test) == tuple(record for record in passing if record.at <= time)
        assert version.recent(after=time, besides=test) == oldest_first(
            record for record in plain if record.at > time or test(record)
        )


@pytest.mark.parametrize("seed", range(30))
def test_groups_equal_plain_scans(seed):
    chance = random.Random(seed)
    for version, plain in versions_of_records(chance):
        if chance.random() < 0.3:
            continue
        view = ClusterIndex(Cluster(now=NOW), version)
        origins = {record.verification.replacement_uid: record for record in oldest_first(plain)}
        origins.pop(None, None)

        assert view.records_of == in_groups(plain, lambda record: record.workload)
        assert view.records_on == in_groups(plain, lambda record: record.node)
        assert view.records_by_rule == in_groups(plain, lambda record: record.rule)
        assert view.records_of_pod == in_groups(plain, lambda record: record.pod_uid)
        assert {uid: view.origin_of(uid) for uid in origins} == origins
        assert (view.origin_of("unknown"), view.pod_records("unknown")) == (None, ())


TESTED = []


def noting_test(record):
    TESTED.append(record.name)
    return True


def noting_key(record):
    TESTED.append(record.name)
    return record.node


@pytest.mark.parametrize("look_up", [lambda one: one.where(noting_test), lambda one: one.grouped(noting_key)])
def test_a_lookup_examines_only_what_has_changed_even_if_a_side_branch_asked_first(look_up):
    read = Records(make_record(f"old-{number}") for number in range(10))
    look_up(read.updated([make_record("written")]))
    TESTED.clear()

    look_up(read.replaced_by([*read, make_record("new")]))

    assert TESTED == ["new"]


def test_an_unchanged_records_stays_the_same_version():
    read = Records([make_record("a"), make_record("b")])

    assert read.replaced_by([*read]) is read.updated([read[0]]) is read.without({"c"}) is as_records(read) is read


def test_an_update_keeps_the_order_and_adds_new_records_last():
    first, second, added = map(make_record, "bca")
    changed = make_record("b", node="n2")

    assert Records([first, second]).updated([added, changed]) == (changed, second, added)


def test_records_of_one_name_are_all_kept():
    old, new = make_record("a", at=1.0), make_record("a", at=2.0)
    both = Records([new, old])

    assert both.where() == (old, new)
    assert both.replaced_by([old]).where() == (old,)


def test_a_test_that_may_depend_on_the_time_is_refused():
    with pytest.raises(TypeError, match="expected a function of a module"):
        Records([make_record()]).where(lambda record: record.at > NOW)


def test_records_are_sent_to_a_worker_without_their_indexes():
    records = Records([make_record()])
    records.where()

    copy = pickle.loads(pickle.dumps(records))  # noqa: S301  # our own bytes

    assert (copy, vars(copy)) == (records, {})
