"""Indexes that are passed on say the same as those built afresh, and cost only what has changed."""

import pickle
from operator import itemgetter

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.values.indexer import Indexer, index_by, select, summarise

CHANGES = st.dictionaries(st.sampled_from("abcdefgh"), st.none() | st.integers(0, 9), max_size=5)
SUMMED = []


def remainder(number):
    return None if number == 9 else number % 3


def is_odd(number):
    return number % 2 == 1


def total(numbers):
    SUMMED.append(sorted(numbers))
    return sum(numbers)


def answers(objects):
    return index_by(objects, remainder), summarise(objects, remainder, total), sorted(select(objects, is_odd))


@given(st.lists(st.tuples(st.integers(0, 9), CHANGES, st.booleans()), max_size=12))
def test_every_version_answers_like_a_plain_mapping(steps):
    versions = [(Indexer({}), {})]
    for parent, changes, asked in steps:
        indexer, plain = versions[parent % len(versions)]
        merged = {name: value for name, value in (plain | changes).items() if value is not None}
        versions.append((indexer.updated(changes), merged))
        if asked:
            answers(versions[-1][0])

    for indexer, plain in versions:
        assert indexer == plain
        assert answers(indexer) == answers(plain)


def test_only_changed_groups_are_summed_again():
    first = Indexer({"a": 0, "b": 3, "c": 1, "d": 2})
    summarise(first, remainder, total)
    SUMMED.clear()

    assert summarise(first.updated({"c": 4, "d": None}), remainder, total) == {0: 3, 1: 4}
    assert SUMMED == [[4]]


@pytest.mark.parametrize("key", [lambda number: number, itemgetter(0)])
def test_a_key_that_is_made_for_each_call_is_refused(key):
    with pytest.raises(TypeError, match="expected a function of a module"):
        index_by({}, key)


def test_a_copy_for_another_process_has_the_objects():
    indexer = Indexer({"a": 1})
    answers(indexer)

    assert answers(pickle.loads(pickle.dumps(indexer))) == answers({"a": 1})  # noqa: S301
