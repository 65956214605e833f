"""Thresholds, capacities, normalisation, history trimming, saturation and coverage."""

import math

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.buoyancy.saturation import (
    Anchors,
    above,
    amount,
    below,
    capacity,
    capacity_ratio,
    compute_saturation,
    coverage,
    fresh_values,
    gated,
    normalise,
    pressure_lacking,
    round_to_tolerance,
    shares_of,
    trim_history,
)
from policies.values.signals import Floats, Freshness, Grid, ResourceReadings, SignalHistory
from tests.builders import make_resources
from tests.policies.buoyancy.histories import NOW, STEP, make_grid, make_history, make_saturation, make_signals


def test_what_arithmetic_leaves_of_a_tenth_is_not_below_a_tenth() -> None:
    assert not below(1 - 0.9, 0.1)
    assert not above(1 - 0.7, 0.3)


def test_what_is_clearly_beyond_counts() -> None:
    assert below(0.1 - 2e-9, 0.1)
    assert above(0.1 + 2e-9, 0.1)


@pytest.mark.parametrize("value", [math.nan])
def test_nan_is_on_no_side(value: float) -> None:
    assert not below(value, 0.0)
    assert not above(value, 0.0)


def test_infinities_are_on_their_side() -> None:
    assert below(-math.inf, -1e300)
    assert above(math.inf, 1e300)


def test_arrays_compare_like_numbers() -> None:
    values = np.array([1 - 0.9, 0.0, math.nan, -math.inf])

    assert below(values, 0.1).tolist() == [below(float(value), 0.1) for value in values]
    assert above(values, -1.0).tolist() == [above(float(value), -1.0) for value in values]


def test_sums_that_differ_by_rounding_sort_as_equals() -> None:
    assert round_to_tolerance(0.1 + 0.2) == round_to_tolerance(0.3)
    assert round_to_tolerance(1e308) == 1e308


def test_cpu_is_counted_in_cores_and_memory_in_bytes() -> None:
    room = make_resources(cpu=1500, memory=1024)

    assert amount(room, "cpu") == 1.5
    assert amount(room, "memory") == 1024
    assert amount(room, "memory-bandwidth") == 0


def test_a_node_that_declares_nothing_has_no_capacity() -> None:
    assert math.isnan(capacity(make_resources(cpu=0), "cpu"))


def test_ratio_of_capacities() -> None:
    assert capacity_ratio(make_resources(cpu=8000), make_resources(cpu=16000), "cpu") == pytest.approx(0.5)


def test_undeclared_resources_are_anchored_alike_everywhere() -> None:
    assert capacity_ratio(make_resources(cpu=1), make_resources(cpu=1), "memory-bandwidth") == 1.0


ANY = st.floats()
NAN = math.nan


def of(*values: float) -> Floats:
    return np.array(values)


def test_below_zero_there_is_no_contention() -> None:
    assert normalise(of(0.1, 0.2, 0.7, 1.2, 2.2), Anchors(0.2, 1.2)).tolist() == pytest.approx([0, 0, 0.5, 1.0, 2.0])


def test_anchors_may_run_downwards_where_less_is_worse() -> None:
    assert normalise(of(1.0, 0.5, 0.0), Anchors(1.0, 0.0)).tolist() == pytest.approx([0.0, 0.5, 1.0])


@pytest.mark.parametrize("anchors", [Anchors(1, 1), Anchors(NAN, 1), Anchors(0, math.inf), Anchors(-math.inf, 0)])
def test_anchors_without_a_span_score_nothing(anchors: Anchors) -> None:
    assert np.isnan(normalise(of(0.0, 1.0, 5.0), anchors)).all()


@given(ANY, ANY, ANY)
def test_a_score_is_finite_and_at_least_0_or_missing(raw: float, zero: float, full: float) -> None:
    score = normalise(of(raw), Anchors(zero, full))[0]

    assert np.isnan(score) or (score >= 0 and np.isfinite(score))


@given(st.floats(-1e6, 1e6), st.floats(0, 1e6))
def test_more_use_never_scores_less(raw: float, more: float) -> None:
    low, high = normalise(of(raw, raw + more), Anchors(0.2, 1.2))

    assert high >= low


@pytest.mark.parametrize(
    ("use", "pressure", "score"),
    [(0.69, 0.9, 0.69), (0.7, 0.2, 0.9), (1 - 0.3, 0.2, 0.9), (0.9, NAN, 0.9), (0.9, -0.5, 0.9), (0.9, math.inf, 0.9)],
    ids=["below gate", "at the gate", "at the gate but for rounding", "missing", "negative", "infinite"],
)
def test_pressure_counts_only_above_the_gate(use: float, pressure: float, score: float) -> None:
    assert gated(of(use), of(pressure), 0.7)[0] == pytest.approx(score)


@given(ANY, ANY)
def test_whatever_is_measured_a_gated_score_is_finite_or_missing(use: float, pressure: float) -> None:
    score = normalise(gated(of(use), of(pressure), 0.7), Anchors())[0]

    assert np.isnan(score) or (score >= 0 and np.isfinite(score))


def test_pressure_without_use_is_missing() -> None:
    assert np.isnan(gated(of(NAN), of(0.9), 0.7)[0])


def test_pressure_is_lacking_only_where_the_gate_is_reached() -> None:
    lacking = pressure_lacking(of(0.9, 0.9, 0.5, NAN), of(NAN, 0.1, NAN, NAN), 0.7)

    assert lacking.tolist() == [True, False, False, False]


def test_pods_share_the_capacity_of_their_node() -> None:
    assert shares_of(of(2.0, 1.0), of(8.0, 4.0), Anchors()).tolist() == pytest.approx([0.25, 0.25])


def test_a_pods_share_is_on_the_scale_of_its_nodes_score() -> None:
    node = normalise(of(0.85), Anchors(0.0, 0.85))[0]
    pods = shares_of(of(3.4, 3.4), of(8.0, 8.0), Anchors(0.0, 0.85))

    assert pods.sum() == pytest.approx(node)


@pytest.mark.parametrize("capacity", [0.0, -4.0, NAN])
def test_nothing_is_a_share_of_nothing(capacity: float) -> None:
    assert np.isnan(shares_of(of(2.0), of(capacity), Anchors())[0])


def make_long() -> SignalHistory:
    grid = make_grid({"n": [0.1, 0.2, 0.3, 0.4]})
    readings = ResourceReadings(node=grid, pressure=grid)
    return make_history({"cpu": readings, "llc": Grid.empty(4)}, slos={"p99": grid})


def test_older_evaluations_are_cut_off_everywhere() -> None:
    cut = trim_history(make_long(), span=2 * STEP)

    pressure = cut.resources["cpu"].pressure
    assert len(cut.times) == 3
    assert cut.resources["cpu"].node.values.tolist() == [[0.2, 0.3, 0.4]]
    assert pressure is not None
    assert pressure.states.shape == pressure.ages.shape == (1, 3)
    assert cut.slos["p99"].values.tolist() == [[0.2, 0.3, 0.4]]
    assert cut.resources["llc"].pressure is None


def test_a_short_or_empty_history_is_left_as_it_is() -> None:
    long, empty = make_long(), SignalHistory(times=np.empty(0), step=STEP)

    assert trim_history(long, span=10 * STEP) is long
    assert trim_history(empty, span=10 * STEP) is empty


def test_rows_follow_the_nodes_and_a_node_without_a_series_is_missing() -> None:
    history = make_history({"cpu": make_grid({"n2": [0.2, 0.3], "ghost": [0.9, 0.9], "n1": [0.5, 0.6]})})

    found = compute_saturation(history, make_signals("cpu"), nodes=("n1", "n2", "n3"))

    assert found.scores[0].tolist() == pytest.approx(np.array([[0.5, 0.6], [0.2, 0.3], [NAN, NAN]]), nan_ok=True)
    assert found.states[0, 2].tolist() == [Freshness.MISSING, Freshness.MISSING]
    assert found.whole[0].all(axis=1).tolist() == [True, True, False]


def test_resources_are_in_alphabetical_order() -> None:
    found = make_saturation({"memory": {"n": [0.1]}, "cpu": {"n": [0.2]}})

    assert found.resources == ("cpu", "memory")
    assert found.scores[:, 0, 0].tolist() == [0.2, 0.1]


def test_newest_sample_is_as_old_as_its_age_says() -> None:
    found = make_saturation({"cpu": {"n1": [0.5], "n2": [None]}}, age=20.0)

    assert found.newest_sample[0].tolist() == pytest.approx([NOW - 20, NAN], nan_ok=True)
    assert found.now == NOW


def test_a_resource_whose_query_gave_nothing_is_missing_on_every_node() -> None:
    history = make_history({"cpu": make_grid({"n": [0.5, 0.5]}), "llc": Grid.empty()})

    found = compute_saturation(history, make_signals("cpu", "llc", "mbw"), nodes=("n",))

    assert found.whole[:, 0, -1].tolist() == [True, False, False]
    assert found.states[1:, 0, -1].tolist() == [Freshness.MISSING, Freshness.MISSING]


def test_without_resources_or_nodes_the_arrays_still_have_their_shape() -> None:
    empty = compute_saturation(make_history({}, columns=3), make_signals(), nodes=("n",))
    nobody = compute_saturation(make_history({"cpu": make_grid({"n": [0.5]})}), make_signals("cpu"), nodes=())

    assert empty.scores.shape == (0, 1, 3)
    assert nobody.scores.shape == (1, 0, 1)


def test_without_evaluations_nothing_is_known() -> None:
    history = SignalHistory(times=np.empty(0), step=STEP)

    assert compute_saturation(history, make_signals("cpu"), nodes=("n",)).scores.shape == (1, 1, 0)


def test_a_grid_that_does_not_cover_the_evaluations_is_refused() -> None:
    history = make_history({"cpu": make_grid({"n": [0.5]})}, columns=3)

    with pytest.raises(ValueError, match=r"cpu\.node: expected 3 columns, one per evaluation time, got 1"):
        compute_saturation(history, make_signals("cpu"), nodes=("n",))


def readings(use: float | None, pressure: float | None, *, pressure_verified: bool = True) -> SignalHistory:
    grids = ResourceReadings(
        node=make_grid({"n": [use]}), pressure=make_grid({"n": [pressure]}, verified=pressure_verified)
    )
    return make_history({"cpu": grids})


@pytest.mark.parametrize(
    ("use", "pressure", "score", "whole"),
    [(0.85, 0.3, 1.15, True), (0.5, 0.6, 0.5, True), (0.5, None, 0.5, True), (0.85, None, 0.85, False)],
    ids=["N13", "N12", "below the gate", "a lower bound"],
)
def test_cpu_is_gated(use: float, pressure: float | None, score: float, whole: bool) -> None:  # noqa: FBT001  # a table's column
    found = compute_saturation(readings(use, pressure), make_signals("cpu", pressure="p"), nodes=("n",))

    assert found.scores[0, 0, 0] == pytest.approx(score)
    assert bool(found.whole[0, 0, 0]) is whole
    assert found.states[0, 0, 0] == (Freshness.FRESH if whole else Freshness.MISSING)


def test_a_pressure_query_that_gave_nothing_leaves_lower_bounds() -> None:
    history = make_history({"cpu": make_grid({"busy": [0.9], "idle": [0.1]})})

    found = compute_saturation(history, make_signals("cpu", pressure="p"), nodes=("busy", "idle"))

    assert found.whole[0, :, 0].tolist() == [False, True]
    assert found.verified.tolist() == [True]


def test_unverified_pressure_makes_the_score_unverified() -> None:
    history = readings(0.85, 0.3, pressure_verified=False)

    assert not compute_saturation(history, make_signals("cpu", pressure="p"), nodes=("n",)).verified[0]


def test_a_fresh_value_that_normalising_turns_into_no_number_counts_as_nan() -> None:
    found = compute_saturation(
        make_history({"cpu": make_grid({"n": [1e308]})}), make_signals("cpu", full=1e-9), nodes=("n",)
    )

    assert np.isnan(found.scores[0, 0, 0])
    assert found.states[0, 0, 0] == Freshness.NAN


@given(st.sampled_from(Freshness), st.floats())
def test_only_fresh_and_finite_values_enter(state: Freshness, value: float) -> None:
    grid = Grid(
        objects=("n",),
        values=np.array([[value]]),
        states=np.array([[state]], dtype=np.uint8),
        ages=np.zeros((1, 1)),
        row={"n": 0},
    )

    usable = state is Freshness.FRESH and math.isfinite(value)
    assert np.isnan(fresh_values(grid)[0, 0]) != usable
    assert (
        np.isnan(compute_saturation(make_history({"cpu": grid}), make_signals("cpu"), nodes=("n",)).scores[0, 0, 0])
        != usable
    )


TEN = tuple(f"n{number}" for number in range(1, 11))


def test_a_node_counts_when_every_resource_is_whole() -> None:
    found = make_saturation({"cpu": {"n1": [0.1], "n2": [0.1]}, "llc": {"n1": [0.1], "n2": [None]}})

    assert coverage(found, among=("n1", "n2")) == 0.5


def test_only_the_named_nodes_count() -> None:
    found = make_saturation({"cpu": {"n1": [0.1], "n2": [None]}})

    assert coverage(found, among=("n1",)) == 1.0
    assert coverage(found, among=("n1", "n2", "new")) == pytest.approx(1 / 3)
    assert coverage(found, among=()) == 0.0


def test_unverified_resources_are_left_out() -> None:
    grids = {"cpu": make_grid({"n1": [0.1]}), "llc": make_grid({"n1": [None]}, verified=False)}

    assert (
        coverage(compute_saturation(make_history(grids), make_signals("cpu", "llc"), nodes=("n1",)), among=("n1",))
        == 1.0
    )


def test_nobody_is_covered_by_unverified_resources_alone_or_without_evaluations() -> None:
    unverified = make_saturation({"cpu": {"n1": [0.1]}}, verified=False)
    empty = compute_saturation(make_history({}, columns=0), make_signals("cpu"), nodes=("n1",))

    assert coverage(unverified, among=("n1",)) == 0.0
    assert coverage(empty, among=("n1",)) == 0.0


@pytest.mark.parametrize(("missing", "share"), [(1, 0.9), (6, 0.4)])
def test_fc_048_nodes_without_samples(missing: int, share: float) -> None:
    series = {name: [None if at < missing else 0.2] for at, name in enumerate(TEN)}

    assert coverage(make_saturation({"cpu": series}), among=TEN) == pytest.approx(share)
