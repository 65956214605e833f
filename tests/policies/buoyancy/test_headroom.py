"""The one test of headroom, with a limit of 90%."""

import math

import numpy as np
import pytest

from policies.buoyancy.headroom import BatchMoveScores, lacks_headroom, load_moved_to, move_effects
from tests.builders import make_node
from tests.policies.drains.cases import table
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


def test_freeing_one_resource_frees_no_other():
    assert lacks_headroom({"cpu": 0.5, "io": 0.91}, {}, make_policy(), freed={"cpu": 0.3})


def test_load_is_a_larger_share_of_a_smaller_node():
    record, small = make_record().noting(pod_scores={"cpu": 0.2, "cache": 0.1}), make_node("n2", cpu=2000)

    assert load_moved_to(small, record, {"n1": make_node("n1")}) == {"cpu": 0.4, "cache": 0.1}
    assert load_moved_to(small, record, {}) == record.pod_scores


# The scores of the source, the pod and a destination of the same size.
GAINS = {
    "lower peak": ({"cpu": 1.0}, {"cpu": 0.25}, {"cpu": 0.74}, True),
    "the same peak": ({"cpu": 1.0}, {"cpu": 0.25}, {"cpu": 0.75}, False),
    "idle pod": ({"cpu": 1.0}, {"cpu": 0.0}, {"cpu": 0.5}, False),
    "no more than a rounding error": ({"cpu": 2e-9}, {"cpu": 1e-9}, {"cpu": 0.0}, False),
    "another resource peaks": ({"cpu": 1.0, "io": 0.5}, {"cpu": 0.2, "io": 0.5}, {"cpu": 0.1, "io": 0.5}, False),
    "which is not measured there": ({"cpu": 1.0, "io": 1.0}, {"cpu": 0.2, "io": 0}, {"cpu": 0.1, "io": math.nan}, True),
    "or anywhere": ({"cpu": 1.0, "io": 1.0}, {"cpu": 0.2, "io": 0}, {"cpu": 0.1}, True),
    "or for the pod": ({"cpu": 1.0, "io": 1.0}, {"cpu": 0.2}, {"cpu": 0.1, "io": 1.0}, True),
    "unmeasured pod, quieter node": ({"cpu": 1.0}, {}, {"cpu": 0.99}, True),
    "unmeasured pod, equal node": ({"cpu": 1.0}, {}, {"cpu": 1.0}, False),
    "unmeasured destination": ({"cpu": 1.0, "io": 1.0}, {"cpu": 0.2, "io": 0.2}, {"cpu": math.nan, "io": 0.1}, False),
    "unmeasured source": ({"io": 1.0}, {"cpu": 0.2, "io": 0.2}, {"cpu": 0.1, "io": 0.1}, False),
}


@table(("source", "pod", "destination", "gains"), GAINS)
def test_move_gains_if_it_lowers_the_peak_of_both_nodes(source, pod, destination, gains):
    columns, ratios = {name: np.array([one]) for name, one in destination.items()}, dict.fromkeys(pod, np.ones(1))
    moves = BatchMoveScores(source=source, pod=pod, contested="cpu", destinations=columns, ratios=ratios)

    assert list(move_effects(moves, keep=0.1).gains) == [gains]
