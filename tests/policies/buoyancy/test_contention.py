"""Headroom, debounce and hysteresis, saturated nodes, and corrections for departed pods."""

import math
from dataclasses import replace

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st
from hypothesis.extra.numpy import arrays

from policies.buoyancy.contention import (
    DepartedLoad,
    Departure,
    Trigger,
    breaches_now,
    contested,
    detect_contention,
    evaluations_over,
    headroom,
    in_trouble,
    largest_score,
    without_departed,
)
from policies.buoyancy.saturation import Saturation, compute_saturation
from policies.model.signals import Signals
from policies.values.signals import Floats, ResourceReadings
from tests.policies.buoyancy.histories import NOW, make_grid, make_history, make_saturation, make_signals

THREE = Trigger(below=0.0, clear_above=0.05, needed=3)


def test_a_node_is_saturated_after_the_whole_debounce() -> None:
    found = detect_contention(make_saturation({"cpu": {"long": [1.1, 1.1, 1.1], "new": [0.5, 1.1, 1.1]}}), THREE)

    assert found.saturated == ("long",)
    assert found.saturated_now == ("long", "new")
    assert found.recovering == {"long"}


def test_a_node_that_has_cooled_a_little_is_in_trouble_but_not_saturated() -> None:
    found = detect_contention(make_saturation({"cpu": {"n": [1.1, 1.1, 1.1, 0.97]}}), THREE)

    assert found.saturated == ()
    assert found.recovering == {"n"}


def test_resources_that_take_turns_do_not_add_up_to_one_trouble() -> None:
    found = detect_contention(make_saturation({"cpu": {"n": [1.2, 0.5, 1.2]}, "llc": {"n": [0.5, 1.2, 0.5]}}), THREE)

    assert found.saturated_now == ("n",)
    assert found.saturated == ()


def test_a_resource_contested_only_now_is_not_the_one_that_has_been_in_trouble() -> None:
    found = detect_contention(make_saturation({"cpu": {"n": [1.1, 1.1, 1.1]}, "llc": {"n": [0.5, 0.5, 1.3]}}), THREE)

    assert found.contested_on("n") == "llc"
    assert found.saturated == ()
    assert found.recovering == {"n"}


def test_two_resources_in_lasting_trouble_may_take_turns_in_being_the_most_contested() -> None:
    found = detect_contention(make_saturation({"cpu": {"n": [1.1, 1.2, 1.1]}, "llc": {"n": [1.2, 1.1, 1.2]}}), THREE)

    assert found.saturated == ("n",)


@pytest.mark.parametrize("grid", [{"verified": False}, {"stale": ("n",)}], ids=["unverified", "stale"])
def test_nothing_rests_on_values_that_are_not_fresh_and_verified(grid: dict[str, object]) -> None:
    found = detect_contention(make_saturation({"cpu": {"n": [1.5, 1.5, 1.5, 1.5]}}, **grid), THREE)

    assert found.saturated == ()
    assert found.headroom_of("n") is None
    assert found.contested_on("n") is None
    assert found.scores_on("n") == {}


def test_what_is_not_a_node_is_unknown() -> None:
    found = detect_contention(make_saturation({"cpu": {"n": [0.4]}}), THREE)

    assert found.headroom_of("ghost") is None
    assert found.contested_on("ghost") is None
    assert found.scores_on("ghost") == {}
    assert found.headroom_of("n") == pytest.approx(0.6)
    assert not found.remembers


def test_sample_times_are_known_where_ages_are() -> None:
    found = detect_contention(make_saturation({"cpu": {"n": [0.4], "m": [None]}}, age=5.0), THREE)

    assert found.sampled_at("n", "cpu") == NOW - 5
    assert found.sampled_at("m", "cpu") is None


def test_without_resources_nobody_is_saturated() -> None:
    found = detect_contention(compute_saturation(make_history({}, columns=3), make_signals(), nodes=("n",)), THREE)

    assert found.saturated == ()
    assert found.recovering == frozenset()
    assert math.isnan(found.headroom[0])
    assert np.shape(found.is_recovering) == (0, 1)


def test_a_lower_bound_is_no_score_to_evict_by() -> None:
    history = make_history({"cpu": make_grid({"n": [1.2, 1.2, 1.2]})})

    found = detect_contention(compute_saturation(history, make_signals("cpu", pressure="p"), nodes=("n",)), THREE)

    assert found.saturated == ()
    assert found.headroom_of("n") is None


NAN = math.nan
SCORES = arrays(np.float64, (3, 5), elements=st.floats(0, 3) | st.just(NAN))


def test_headroom_is_what_the_most_contested_resource_leaves() -> None:
    assert headroom(np.array([[0.45, NAN], [0.3, 1.2]])).tolist() == pytest.approx([0.55, -0.2])


def test_missing_is_never_read_as_0() -> None:
    assert np.isnan(headroom(np.array([[NAN], [NAN]]))[0])


def test_ties_go_to_the_first_resource_even_but_for_rounding() -> None:
    scores = np.array([[0.3, 0.5, NAN], [0.1 + 0.2, 0.6, NAN]])

    assert contested(scores).tolist() == [0, 1, -1]


def test_without_resources_nothing_is_known() -> None:
    nothing = np.empty((0, 2))

    assert np.isnan(largest_score(nothing)).all()
    assert contested(nothing).tolist() == [-1, -1]


@given(SCORES)
def test_contested_resource_has_the_largest_score(scores: Floats) -> None:
    for column, at in enumerate(contested(scores)):
        known = scores[:, column][~np.isnan(scores[:, column])]
        assert (at == -1) == (known.size == 0)
        if known.size:
            assert scores[at, column] == pytest.approx(known.max(), abs=2e-9)


VALUES = st.lists(st.floats(-1, 1) | st.just(NAN), max_size=15)


def ends_in_trouble(*values: float, trigger: Trigger = THREE) -> bool:
    return bool(in_trouble(np.array([values]), trigger)[0])


@pytest.mark.parametrize(
    ("values", "trouble"),
    [
        ((), False),
        ((-1, -1), False),
        ((-1, -1, -1), True),
        ((-1, -1, 0, -1), False),
        ((-1, -1, NAN, -1), False),
        ((-1, -1, -1, 0.04), True),
        ((-1, -1, -1, 0.05), True),
        ((-1, -1, -1, 0.06), False),
        ((-1, -1, -1, NAN, NAN), True),
        ((-1, -1, -1, 0.06, -1), False),
        ((-1, -1, -1, 0.04, -1), True),
    ],
)
def test_trouble_begins_after_a_run_and_ends_above_the_clearing_threshold(
    values: tuple[float, ...],
    trouble: bool,  # noqa: FBT001  # a table's column
) -> None:
    assert ends_in_trouble(*values) is trouble


def test_a_clearing_threshold_below_the_other_does_not_end_what_has_just_begun() -> None:
    assert ends_in_trouble(-0.1, trigger=Trigger(below=0.0, clear_above=-0.5, needed=1))


@pytest.mark.parametrize(("duration", "count"), [(180, 13), (0, 1), (15, 2), (40, 4), (0.001, 2), (45, 4)])
def test_evaluations_span_at_least_the_duration(duration: float, count: int) -> None:
    assert evaluations_over(duration, 15) == count


def test_only_the_newest_evaluation_says_yes_for_now() -> None:
    answers = breaches_now(np.array([[-1, 0.1], [0.1, -1], [-1, NAN]]), THREE)

    assert answers.tolist() == [False, True, False]
    assert breaches_now(np.empty((2, 0)), THREE).tolist() == [False, False]


@given(VALUES, st.integers(1, 4))
def test_no_value_that_is_not_below_begins_trouble(values: list[float], needed: int) -> None:
    trigger = Trigger(below=0.0, clear_above=0.05, needed=needed)
    runs = "".join("y" if value < 0 else "n" for value in values)

    if ends_in_trouble(*values, trigger=trigger):
        assert "y" * needed in runs


@given(VALUES, VALUES)
def test_nothing_before_a_clear_value_matters(before: list[float], after: list[float]) -> None:
    assert ends_in_trouble(*before, 0.5, *after) == ends_in_trouble(*after)


SIGNALS = Signals(
    resources={
        **make_signals("cpu", rate_window=30.0).resources,
        **make_signals("psi", rate_window=30.0, additive=False).resources,
    }
)


def make_saturated(**grids: object) -> Saturation:
    return make_saturation({"cpu": {"n": [1.1] * 5, "m": [0.4] * 5}, "psi": {"n": [0.9] * 5, "m": [0.1] * 5}}, **grids)


def scores_after(departure: Departure, **grids: object) -> dict[str, list[float]]:
    found = without_departed(make_saturated(**grids), [departure], signals=SIGNALS)
    return {name: found.scores[k, 1].tolist() for k, name in enumerate(found.resources)}


def make_gated(*, use: list[float], pressure: list[float], signals: Signals | None = None) -> Saturation:
    """Return the saturation of one node by its use, and pressure from a gate of 0.7 on."""
    readings = ResourceReadings(node=make_grid({"n": use}), pressure=make_grid({"n": pressure}))
    return compute_saturation(
        make_history({"cpu": readings}), signals or make_signals("cpu", pressure="q", gate=0.7), nodes=("n",)
    )


def test_older_evaluations_are_taken_without_the_pod_and_younger_ones_fade() -> None:
    left = Departure(node="n", at=NOW - 30, scores={"cpu": 0.2})

    assert scores_after(left)["cpu"] == pytest.approx([0.9, 0.9, 0.9, 1.0, 1.1])


def test_what_does_not_add_up_is_dropped_for_a_whole_rate_window() -> None:
    left = Departure(node="n", at=NOW - 30, scores={"psi": 0.2})

    assert scores_after(left)["psi"] == pytest.approx([math.nan] * 4 + [0.9], nan_ok=True)


@pytest.mark.parametrize("scores", [{}, {"cpu": math.nan}], ids=["unknown", "nan"])
def test_a_pod_whose_part_nobody_knows_drops_the_evaluations(scores: dict[str, float]) -> None:
    left = Departure(node="n", at=NOW - 30, scores=scores)

    assert np.isnan(scores_after(left)["cpu"]).tolist() == [True, True, True, True, False]


def test_a_pod_that_is_still_ending_is_taken_off_every_evaluation() -> None:
    assert scores_after(Departure(node="n", at=math.inf, scores={"cpu": 0.2}))["cpu"] == pytest.approx([0.9] * 5)


def test_an_evaluation_is_as_old_as_its_sample() -> None:
    left = Departure(node="n", at=NOW - 30, scores={"cpu": 0.2})

    assert scores_after(left, age=15.0)["cpu"] == pytest.approx([0.9, 0.9, 0.9, 0.9, 1.0])


def test_a_gauge_shows_the_departure_at_once() -> None:
    gauge = make_signals("cpu", rate_window=0.0)

    found = without_departed(
        make_saturation({"cpu": {"n": [1.1] * 3}}),
        [Departure(node="n", at=NOW - 15, scores={"cpu": 0.2})],
        signals=gauge,
    )

    assert found.scores[0, 0].tolist() == pytest.approx([0.9, 1.1, 1.1])


@pytest.mark.parametrize("lag", [0, 50])
@pytest.mark.parametrize("ago", range(0, 300, 20))
def test_an_eviction_is_left_out_only_once_it_changes_nothing(ago: int, lag: int, monkeypatch) -> None:
    busy, left = make_saturated(), [Departure(node="n", at=NOW - ago, scores={"cpu": 0.2})]
    busy = replace(busy, newest_sample=np.full_like(busy.newest_sample, NOW - lag))

    found = without_departed(busy, left, signals=SIGNALS)
    monkeypatch.setattr("policies.buoyancy.contention._seen_before", lambda *_: -math.inf)

    assert np.array_equal(found.scores, without_departed(busy, left, signals=SIGNALS).scores, equal_nan=True)


def test_several_departures_add_up_and_never_go_below_0() -> None:
    left = [Departure(node="n", at=NOW, scores={"cpu": share}) for share in (0.3, 0.4, 0.9)]

    found = without_departed(make_saturated(), left, signals=SIGNALS)

    assert found.scores[0, 1, 0] == 0.0
    assert found.scores[0, 0].tolist() == [0.4] * 5
    assert not found.whole[1, 1, 0]


@pytest.mark.parametrize(
    ("use", "taken", "expected"),
    [(0.9, 0.04, 0.86 + 0.4), (0.74, 0.04, 0.7 + 0.4), (0.73, 0.04, 0.69), (0.98, 0.1, 0.88)],
    ids=["above the gate", "at the gate", "below the gate", "above it, but much has gone"],
)
def test_pressure_counts_no_longer_where_the_use_without_the_pod_does_not_explain_it(
    use: float, taken: float, expected: float
) -> None:
    measured = make_gated(use=[use] * 3, pressure=[0.4] * 3)

    found = without_departed(measured, [Departure(node="n", at=math.inf, scores={"cpu": taken})], signals=SIGNALS)

    assert measured.scores[0, 0].tolist() == pytest.approx([use + 0.4] * 3)
    assert found.scores[0, 0].tolist() == pytest.approx([expected] * 3)
    assert found.whole.all()


def test_pressure_that_two_departures_made_pointless_does_not_come_back() -> None:
    left = [Departure(node="n", at=math.inf, scores={"cpu": 0.15}) for _ in range(2)]

    found = without_departed(make_gated(use=[0.9], pressure=[0.4]), left, signals=SIGNALS)

    assert found.scores[0, 0].tolist() == pytest.approx([0.6])


def test_gates_and_pressure_are_on_the_scale_of_the_score() -> None:
    signals = make_signals("cpu", pressure="q", gate=0.5, zero=0.1, full=0.6)

    found = make_gated(use=[0.55, 0.4], pressure=[0.25, 0.25], signals=signals)

    assert found.gates.tolist() == pytest.approx([0.8])
    assert found.scores[0, 0].tolist() == pytest.approx([1.4, 0.6])
    assert found.pressure[0, 0].tolist() == pytest.approx([0.5, 0.0])


def test_pods_that_left_on_their_own_are_taken_off_as_their_samples_fade() -> None:
    left = [
        DepartedLoad(node="n", resource="cpu", scores=np.array([0.2, 0.2, 0.1, math.nan])),
        DepartedLoad(node="m", resource="cpu", scores=np.array([0.3])),
        DepartedLoad(node="n", resource="psi", scores=np.array([0.5, 0.0])),
        DepartedLoad(node="ghost", resource="cpu", scores=np.array([0.3])),
    ]

    found = without_departed(make_saturated(), (), signals=SIGNALS, gone=left)

    assert found.scores[0, 1].tolist() == pytest.approx([0.9, 0.9, 0.9, 1.0, 1.1])
    assert found.scores[0, 0].tolist() == pytest.approx([0.1] * 5)
    assert found.scores[1, 1].tolist() == pytest.approx([0.4] * 4 + [0.9])


def test_without_departures_or_evaluations_nothing_changes() -> None:
    busy, empty = make_saturated(), compute_saturation(make_history({}, columns=0), make_signals("cpu"), nodes=("n",))

    assert without_departed(busy, [Departure(node="ghost", at=NOW)], signals=SIGNALS) is busy
    assert without_departed(empty, [Departure(node="n", at=NOW)], signals=SIGNALS) is empty
