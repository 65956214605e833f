"""Only a kind that the pod's checks need stops its eviction."""

import pytest

from policies.eviction.checks.cluster import check_readable
from tests.policies.situations import make_calm_cluster, make_candidate, make_situation


@pytest.mark.parametrize(
    ("unreadable", "message"),
    [
        ({}, None),
        ({"persistentvolumes": "forbidden"}, None),
        ({"pods": "forbidden"}, "pods could not be read: forbidden"),
    ],
)
def test_only_a_needed_kind_has_to_be_readable(unreadable, message):
    refusal = check_readable(make_candidate(), make_situation(make_calm_cluster(unreadable=unreadable)))

    assert (refusal and refusal.message) == message
