"""The effect of a move, and its agreement with a model in plain numbers."""

import math
from typing import Any

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.buoyancy.headroom import BatchMoveScores, move_effects
from tests.policies.buoyancy.single_moves import MoveScores, modelled_effect, shipped_effects

SHARES = st.floats(0, 2)


def make_move(**changes: Any) -> MoveScores:
    """Return the move of a quarter of a saturated node to an equal one that is half used."""
    defaults: dict[str, Any] = {
        "source": {"cpu": 1.1},
        "destination": {"cpu": 0.5},
        "pod": {"cpu": 0.25},
        "additive": {"cpu"},
        "contested": "cpu",
    }
    return MoveScores(**(defaults | changes))


def test_a_move_that_turns_the_pair_over_gains_nothing() -> None:
    found = shipped_effects(make_move(source={"cpu": 0.5}, destination={"cpu": 0.45}), keep=0.1)

    assert found.fits
    assert not found.gains


def test_a_move_that_only_swaps_the_roles_gains_nothing() -> None:
    found = shipped_effects(make_move(source={"cpu": 0.75}, destination={"cpu": 0.5}), keep=0.1)

    assert found.headroom == pytest.approx([0.25])
    assert not found.gains


def test_exactly_the_headroom_asked_for_is_enough() -> None:
    assert shipped_effects(make_move(destination={"cpu": 0.65}), keep=0.1).fits


@pytest.mark.parametrize(("pressure", "fits"), [(0.8, True), (0.81, False)])
def test_what_does_not_add_up_needs_a_tenth_more_beforehand(pressure: float, fits: bool) -> None:  # noqa: FBT001  # a table's column
    move = make_move(source={"cpu": 1.1, "llc": 0.4}, destination={"cpu": 0.5, "llc": pressure}, pod={"cpu": 0.25})

    assert shipped_effects(move, keep=0.1).fits.tolist() == [fits]


def test_an_additive_resource_without_the_pods_part_counts_as_not_additive() -> None:
    move = make_move(destination={"cpu": 0.85}, pod={})

    found = shipped_effects(move, keep=0.1)

    assert found.headroom == pytest.approx([0.15])
    assert not found.fits
    assert found.gains


def test_a_contested_resource_that_does_not_add_up_must_be_lower_over_there() -> None:
    lower = make_move(source={"psi": 1.2}, destination={"psi": 0.3}, contested="psi", pod={}, additive=())
    equal = make_move(source={"psi": 0.3}, destination={"psi": 0.3}, contested="psi", pod={}, additive=())

    assert shipped_effects(lower, keep=0.1).gains
    assert not shipped_effects(equal, keep=0.1).gains


def test_another_resource_that_the_move_would_fill_refuses_it() -> None:
    move = make_move(
        source={"cpu": 1.1, "memory": 0.5},
        destination={"cpu": 0.2, "memory": 0.7},
        pod={"cpu": 0.25, "memory": 0.3},
        additive={"cpu", "memory"},
    )

    found = shipped_effects(move, keep=0.1)

    assert found.headroom == pytest.approx([0.0])
    assert not found.fits


@pytest.mark.parametrize("destination", [{}, {"llc": 0.1}, {"cpu": math.nan}], ids=["nothing", "other", "nan"])
def test_a_destination_not_measured_on_the_contested_resource_never_serves(destination: dict[str, float]) -> None:
    found = shipped_effects(make_move(destination=destination), keep=0.1)

    assert not (found.fits and found.gains)


def test_a_source_that_is_not_measured_gains_nothing() -> None:
    assert not shipped_effects(make_move(source={}), keep=0.1).gains


@given(SHARES, SHARES, st.floats(0, 1), st.floats(0.1, 4))
def test_more_room_at_the_destination_never_makes_it_worse(
    source: float, destination: float, pod: float, ratio: float
) -> None:
    tight = shipped_effects(
        make_move(source={"cpu": source}, destination={"cpu": destination}, pod={"cpu": pod}, ratios={"cpu": ratio}),
        keep=0.1,
    )
    roomy = shipped_effects(
        make_move(
            source={"cpu": source}, destination={"cpu": destination / 2}, pod={"cpu": pod}, ratios={"cpu": ratio}
        ),
        keep=0.1,
    )

    assert roomy.headroom >= tight.headroom - 1e-9
    assert roomy.fits or not tight.fits


RESOURCES = ("cpu", "llc", "mbw")
SCORES = st.floats(0, 2).map(lambda score: round(score, 3))
NODES = st.lists(st.dictionaries(st.sampled_from(RESOURCES), SCORES), min_size=1, max_size=5)
PODS = st.dictionaries(st.sampled_from(("cpu", "mbw")), st.floats(0, 1).map(lambda score: round(score, 3)))


@given(
    source=st.dictionaries(st.sampled_from(RESOURCES), SCORES),
    nodes=NODES,
    pod=PODS,
    contested=st.sampled_from(RESOURCES),
    ratio=st.sampled_from((0.5, 1.0, 2.0)),
    keep=st.sampled_from((0.0, 0.1, 0.3)),
)
def test_many_moves_at_once_are_as_each_by_itself(
    source: dict[str, float],
    nodes: list[dict[str, float]],
    pod: dict[str, float],
    contested: str,
    ratio: float,
    keep: float,
) -> None:
    moves = BatchMoveScores(
        source=source,
        pod=pod,
        contested=contested,
        destinations={name: np.array([node.get(name, np.nan) for node in nodes]) for name in RESOURCES},
        ratios={name: np.full(len(nodes), ratio) for name in pod},
    )

    found = move_effects(moves, keep=keep)

    for at, node in enumerate(nodes):
        move = MoveScores(
            source=source,
            destination=node,
            pod=pod,
            additive={"cpu", "mbw"},
            contested=contested,
            ratios=dict.fromkeys(pod, ratio),
        )
        expected = modelled_effect(move, keep=keep)
        assert math.isclose(found.headroom[at], expected.headroom, abs_tol=1e-9)
        assert bool(found.fits[at]) is expected.fits
        assert bool(found.gains[at]) is expected.gains


def test_contested_resource_that_no_node_measures_neither_fits_nor_gains() -> None:
    for pod in ({}, {"cpu": 0.2}):
        moves = BatchMoveScores(
            source={"cpu": 1.2},
            pod=pod,
            contested="cpu",
            destinations={"llc": np.array([0.1])},
            ratios={name: np.array([1.0]) for name in pod},
        )

        found = move_effects(moves, keep=0.1)

        assert not found.fits.any()
        assert not found.gains.any()


def test_without_any_resource_there_is_nothing_to_say() -> None:
    found = move_effects(BatchMoveScores(source={}, pod={}, contested="cpu", destinations={}, ratios={}), keep=0.1)

    assert len(found.headroom) == len(found.fits) == len(found.gains) == 0
