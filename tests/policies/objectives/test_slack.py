"""Slack, its moving average and soft limits."""

import math
from typing import Any

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st
from hypothesis.extra.numpy import arrays

from policies.buoyancy.contention import Trigger
from policies.model.signals import samples_wanted
from policies.objectives.slack import (
    IndicatorSamples,
    SoftLimit,
    SoftLimitResults,
    average_slack,
    evaluate_soft_limit,
    samples_kept,
    slacks_of,
)
from policies.values.signals import Floats
from tests.policies.buoyancy.histories import NOW, STEP, make_times

FINITE = st.floats(allow_nan=False, allow_infinity=False)
POSITIVE = st.floats(min_value=1e-6, max_value=1e9)
ANY_TRIGGER = Trigger(below=0.0, clear_above=0.0, needed=1)


def slack_at_most(measured: Floats, objective: float) -> Floats:
    return slacks_of(measured, SoftLimit(objective=objective, more_is_better=False, window=0.0, trigger=ANY_TRIGGER))


def slack_at_least(measured: Floats, objective: float) -> Floats:
    return slacks_of(measured, SoftLimit(objective=objective, more_is_better=True, window=0.0, trigger=ANY_TRIGGER))


def test_less_is_better() -> None:
    assert slack_at_most(np.array([0.1, 0.2, 0.5]), 0.2).tolist() == pytest.approx([0.5, 0.0, -1.5])


def test_more_is_better() -> None:
    assert slack_at_least(np.array([0.0, 900.0, 1000.0]), 1000.0).tolist() == pytest.approx([-1.0, -0.1, 0.0])


def test_more_than_twice_the_objective_is_clipped() -> None:
    assert slack_at_least(np.array([2500.0]), 1000.0).tolist() == [1.0]


def test_at_the_knee_of_the_paper_a_third_is_left() -> None:
    assert slack_at_most(np.array([100.0]), 150.0).tolist() == pytest.approx([1 / 3])


@pytest.mark.parametrize("objective", [0.0, -0.2, math.nan, math.inf, -math.inf])
def test_without_a_positive_objective_there_is_no_slack(objective: float) -> None:
    assert np.isnan(slack_at_most(np.array([0.1, 0.3]), objective)).all()
    assert np.isnan(slack_at_least(np.array([0.1, 0.3]), objective)).all()


@pytest.mark.parametrize("measured", [math.nan, math.inf, -math.inf, 1.7e308])
def test_what_is_no_number_is_no_sample(measured: float) -> None:
    assert np.isnan(slack_at_most(np.array([measured]), 0.1)[0])
    assert np.isnan(slack_at_least(np.array([measured]), 0.1)[0])


def test_a_difference_that_overflows_is_no_sample() -> None:
    assert np.isnan(slack_at_most(np.array([-1.7e308]), 1.7e308)[0])
    assert np.isnan(slack_at_least(np.array([-1.7e308]), 1.7e308)[0])


@given(st.lists(FINITE, max_size=20), FINITE)
def test_slack_is_at_most_1_and_never_infinite(measured: list[float], objective: float) -> None:
    for formula in (slack_at_most, slack_at_least):
        slack = formula(np.array(measured), objective)

        assert not np.isinf(slack).any()
        assert (slack[np.isfinite(slack)] <= 1).all()


@given(POSITIVE, POSITIVE, POSITIVE)
def test_a_worse_sample_never_has_more_slack(objective: float, better: float, worse_by: float) -> None:
    latency = slack_at_most(np.array([better, better + worse_by]), objective)
    throughput = slack_at_least(np.array([better + worse_by, better]), objective)

    assert latency[1] <= latency[0]
    assert throughput[1] <= throughput[0]


NAN = math.nan
SERIES = arrays(np.float64, st.tuples(st.integers(0, 4), st.integers(0, 12)), elements=st.floats(-5, 1) | st.just(NAN))


@pytest.mark.parametrize(
    ("window", "step", "wanted"),
    [(60, 15, 4), (30, 15, 2), (0, 15, 1), (15, 15, 1), (30, 12, 2), (42, 12, 4), (7, 15, 1)],
)
def test_window_to_samples_rounds_half_to_even(window: float, step: float, wanted: int) -> None:
    assert samples_wanted(window, step) == wanted


@pytest.mark.parametrize(("window", "kept"), [(60, 9), (0, 1), (50, 7), (5, 1)])
def test_samples_up_to_twice_the_window_old_are_kept(window: float, kept: int) -> None:
    assert samples_kept(window, 15) == kept


def test_every_evaluation_has_its_own_average() -> None:
    averages = average_slack(np.array([[1.0, 0.0, -1.0, 0.5]]), wanted=2, kept=5)

    assert averages[0].tolist() == pytest.approx([NAN, 0.5, -0.5, -0.25], nan_ok=True)


def test_a_gap_is_bridged_by_an_older_sample() -> None:
    assert average_slack(np.array([[0.3, 0.1, NAN, -0.4]]), wanted=3, kept=7)[0, -1] == pytest.approx(0.0)


def test_a_sample_older_than_twice_the_window_is_forgotten() -> None:
    series = np.array([[0.3, NAN, NAN, NAN, 0.1]])

    assert average_slack(series, wanted=2, kept=5)[0, -1] == pytest.approx(0.2)
    assert np.isnan(average_slack(series, wanted=2, kept=4)[0, -1])


def test_fewer_samples_than_the_window_wants_are_no_average() -> None:
    assert np.isnan(average_slack(np.array([[-9.0, -9.0]]), wanted=3, kept=7)).all()


def test_an_average_that_overflows_is_unknown() -> None:
    assert np.isnan(average_slack(np.full((1, 4), -1.7e308), wanted=4, kept=9)[0, -1])


@pytest.mark.parametrize("shape", [(0, 5), (3, 0), (0, 0)])
def test_nobody_and_no_time_give_empty_answers(shape: tuple[int, int]) -> None:
    assert average_slack(np.empty(shape), wanted=2, kept=5).shape == shape


@given(SERIES, st.integers(1, 6), st.integers(1, 13))
def test_average_is_the_mean_of_the_last_usable_samples(series: Floats, wanted: int, kept: int) -> None:
    averages = average_slack(series, wanted=wanted, kept=kept)

    for row, answers in zip(series, averages, strict=True):
        for column, answer in enumerate(answers):
            usable = [value for value in row[max(0, column + 1 - kept) : column + 1] if not np.isnan(value)]
            expected = float(np.mean(usable[-wanted:])) if len(usable) >= wanted else NAN
            assert answer == pytest.approx(expected, nan_ok=True, abs=1e-9)


def judged(*slacks: float, consecutive: int = 3, window: float = 60.0, **changes: Any) -> SoftLimitResults:
    """Judge one pod whose samples have these slacks under a latency objective of 1 s."""
    defaults: dict[str, Any] = {
        "values": 1.0 - np.array([slacks]),
        "times": make_times(len(slacks)),
        "step": STEP,
        "since": np.array([-math.inf]),
        "judged_from": np.array([-math.inf]),
    }
    trigger = Trigger(below=0.0, clear_above=0.05, needed=consecutive)
    limit = SoftLimit(objective=1.0, more_is_better=False, window=window, trigger=trigger)
    return evaluate_soft_limit(IndicatorSamples(**(defaults | changes)), limit)


def evicts(*slacks: float, **changes: Any) -> bool:
    found = judged(*slacks, **changes)
    return bool(found.trouble[0] and found.breaching[0])


def over_time(*slacks: float, **changes: Any) -> list[bool]:
    """Return the answer of every evaluation of a series, as a loop at each step would have seen it."""
    return [evicts(*slacks[: end + 1], **changes) for end in range(len(slacks))]


WELL = [0.3] * 8


def test_a_small_breach_of_20_s_is_borne() -> None:
    assert not any(over_time(*WELL, -0.2, -0.2, *WELL))


def test_a_large_breach_of_20_s_blows_the_fuse() -> None:
    assert any(over_time(*WELL, -3.0, -3.0, *WELL))


def test_a_lasting_breach_ends_in_trouble() -> None:
    answers = over_time(*WELL, *[-0.2] * 8)

    assert answers == sorted(answers)
    assert answers[-1]


def test_a_window_of_one_step_is_a_hard_limit() -> None:
    assert over_time(0.3, 0.3, -0.01, 0.3, window=0.0, consecutive=1) == [False, False, True, False]


def test_a_breach_that_is_over_evicts_nobody() -> None:
    assert not evicts(*[-0.2] * 12, *[0.3] * 4)


def test_samples_before_the_pod_was_ready_are_not_usable() -> None:
    warming_up = judged(*[-0.5] * 6, since=np.array([NOW - 2 * STEP]), consecutive=1)
    warm = judged(*[-0.5] * 6, since=np.array([NOW - 3 * STEP]), consecutive=1)

    assert np.isnan(warming_up.average[0])
    assert not warming_up.breaching[0]
    assert warm.average[0] == pytest.approx(-0.5)
    assert warm.breaching[0]


def test_a_pod_that_was_never_ready_is_unknown() -> None:
    assert np.isnan(judged(*[-0.5] * 6, since=np.array([math.inf])).average[0])


def test_evaluations_before_the_nodes_last_eviction_say_nothing() -> None:
    assert not evicts(*[-0.5] * 12, judged_from=np.array([NOW - STEP]))
    assert evicts(*[-0.5] * 12, judged_from=np.array([NOW - 2 * STEP]))


def test_an_average_of_older_samples_is_no_proof_for_now() -> None:
    found = judged(*[-0.5] * 12, math.nan)

    assert found.average[0] == pytest.approx(-0.5)
    assert found.trouble[0]
    assert not found.breaching[0]


def test_a_gap_between_evaluations_does_not_break_the_run() -> None:
    assert evicts(*[-0.5] * 6, math.nan, -0.5)


def test_more_is_better_breaches_downwards() -> None:
    limit = SoftLimit(
        objective=1000.0, more_is_better=True, window=0.0, trigger=Trigger(below=0.0, clear_above=0.05, needed=1)
    )
    samples = IndicatorSamples(
        values=np.array([[900.0], [1100.0]]),
        times=make_times(1),
        step=STEP,
        since=np.full(2, -math.inf),
        judged_from=np.full(2, -math.inf),
    )

    assert evaluate_soft_limit(samples, limit).breaching.tolist() == [True, False]


def test_without_evaluations_or_pods_nobody_is_judged() -> None:
    nobody = np.empty(0)

    assert not judged().trouble[0]
    assert judged(values=np.empty((0, 3)), times=make_times(3), since=nobody, judged_from=nobody).average.size == 0
