"""The fuzzer's checks hold for its seeds, which include everything that it has found."""

import pytest

from extender.http.packed_names import IndexedNames
from tests.fuzz import TARGETS


@pytest.mark.parametrize("target", TARGETS)
def test_the_seeds_pass_each_check(target):
    check, seeds = TARGETS[target]
    for seed in seeds:
        check(seed)


def test_more_names_than_any_cluster_has_nodes_are_left_to_the_plain_parser():
    names = [b"%d" % number for number in range(50_001)]

    assert IndexedNames.read(b'","'.join(names[1:])) is not None
    assert IndexedNames.read(b'","'.join(names)) is None
