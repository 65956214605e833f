"""The one test of headroom, with a limit of 90%."""

import math

import pytest

from policies.eviction.verdict.headroom import lacks_headroom, load_moved_to
from tests.builders import make_node
from tests.policies.situations import make_policy, make_record


@pytest.mark.parametrize(
    ("resource", "score", "added", "freed", "only_rising", "lacks"),
    [
        ("cpu", 0.6, 0.3, 0, False, False),
        ("cpu", 0.6, 0.31, 0, False, True),
        ("memory", 0.6, 0.31, 0, False, True),
        ("cpu", math.nan, 2, 0, False, False),
        ("cpu", 0.8, 0.4, 0.3, False, False),
        ("cpu", 0.8, 0.4, 0.29, False, True),
        ("memory", 0.75, 0.25, 0.3, False, False),
        ("memory", 0.75, 0.26, 0.3, False, True),
        ("cpu", 1.2, 0.1, 0.1, False, True),
        ("cpu", 1.2, 0.1, 0.1, True, False),
        ("cpu", 1.2, 0.11, 0.1, True, True),
        ("cpu", 0.5, 0.2, 0.1, True, False),
    ],
)
def test_headroom_with_a_pod(resource, score, added, freed, only_rising, lacks):
    scores = {resource: score, "io": 0.5}

    found = lacks_headroom(scores, {resource: added}, make_policy(), freed={resource: freed}, only_rising=only_rising)

    assert bool(found) is lacks


def test_load_is_a_larger_share_of_a_smaller_node():
    record, small = make_record().noting(pod_scores={"cpu": 0.2, "cache": 0.1}), make_node("n2", cpu=2000)

    assert load_moved_to(small, record, {"n1": make_node("n1")}) == {"cpu": 0.4, "cache": 0.1}
    assert load_moved_to(small, record, {}) == record.pod_scores
