"""Traces have the published sizes, are calibrated, and come out alike each time."""

import math

import numpy as np
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from simulator.traces.generator import SEEDS, Pareto, Shape, WorkloadLifetime, average_demand, pareto_with_mean, trace


def test_littles_law_gives_the_published_mean_lifetime() -> None:
    assert Shape(nodes=32, gap=8.0).mean_life == pytest.approx(995, abs=1)


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS[:2])
def test_a_trace_is_as_large_as_published_and_calibrated(seed: int) -> None:
    shape = Shape(nodes=32, tiers=4)

    stays = trace(shape, seed)
    present = [stay for stay in stays if stay.comes == 0]
    arriving = sum(stay.workload.replicas for stay in stays if stay.comes > 0)

    assert average_demand(stays, shape) == pytest.approx(0.9, rel=0.01)
    assert 90 < len(present) < 150
    assert 1_300 < arriving < 2_100
    assert all(stay.goes > stay.comes for stay in stays)
    assert [stay.comes for stay in stays] == sorted(stay.comes for stay in stays)
    assert trace(shape, seed) == stays


@pytest.mark.slow
def test_demand_is_averaged_over_time_and_nothing_counts_after_the_end() -> None:
    shape = Shape(nodes=1, lasts=100.0)
    workload = trace(Shape(nodes=16, tiers=1), SEEDS[0])[0].workload
    asked = max(workload.requests[0] / 1000, workload.requests[1] / 2**30) * workload.replicas

    stays = [WorkloadLifetime(workload=workload, comes=50.0, goes=1_000.0)]

    assert average_demand(stays, shape) == pytest.approx(asked / 2)


EXPONENTS = st.floats(-3, 6).filter(lambda value: min(abs(value), abs(value - 1), abs(value - 2)) > 1e-6)
BOUNDS = st.tuples(st.floats(0.001, 10), st.floats(1.1, 1000)).map(lambda pair: (pair[0], pair[0] * pair[1]))


@pytest.mark.parametrize(
    ("low", "high", "exponent", "mean"),
    [(0.05, 0.5, 1.057142, 0.125), (0.0001, 128.0, 0.020846, 8.0), (4.0, 86_400.0, 0.408256, 1028.0)],
    ids=["requests", "arrivals", "lifetimes"],
)
def test_published_exponents_give_the_published_means(low: float, high: float, exponent: float, mean: float) -> None:
    assert Pareto(low, high, exponent).mean == pytest.approx(mean, rel=2e-3)
    assert pareto_with_mean(low, high, mean).exponent == pytest.approx(exponent, rel=2e-2)


@given(bounds=BOUNDS, exponent=EXPONENTS, share=st.floats(0, 1))
@example(bounds=(1.0, 512.0), exponent=6.0, share=1.0)
def test_draws_stay_within_the_bounds_and_rise_with_the_share(
    bounds: tuple[float, float], exponent: float, share: float
) -> None:
    drawn = Pareto(*bounds, exponent)

    assert bounds[0] * (1 - 1e-9) <= float(drawn.at(share)) <= bounds[1] * (1 + 1e-6)
    assert float(drawn.at(share / 2)) <= float(drawn.at(share)) * (1 + 1e-6)


@given(bounds=BOUNDS, share=st.floats(0.05, 0.95))
def test_a_mean_is_met(bounds: tuple[float, float], share: float) -> None:
    middle = math.exp(math.log(bounds[0]) * (1 - share) + math.log(bounds[1]) * share)

    assert pareto_with_mean(*bounds, middle).mean == pytest.approx(middle, rel=1e-6)


def test_the_sample_mean_is_the_mean_and_the_length_biased_one_its_second_moment_over_it() -> None:
    drawn, chance = Pareto(1.0, 20.0, 1.3), np.random.default_rng(5)

    assert drawn.draw(chance, 200_000).mean() == pytest.approx(drawn.mean, rel=0.01)
    biased = drawn.length_biased().draw(chance, 200_000).mean()
    assert biased == pytest.approx((drawn.draw(chance, 200_000) ** 2).mean() / drawn.mean, rel=0.01)


@pytest.mark.parametrize("exponent", [0.0, 1.0, 2.0])
def test_the_exponents_at_which_the_formula_has_a_pole_are_no_exception(exponent: float) -> None:
    around = Pareto(1.0, 9.0, exponent + 1e-7)

    assert Pareto(1.0, 9.0, exponent).mean == pytest.approx(around.mean, rel=1e-5)
    assert float(Pareto(1.0, 9.0, exponent).at(0.3)) == pytest.approx(float(around.at(0.3)), rel=1e-5)


def test_bounds_and_means_out_of_reach_are_refused() -> None:
    with pytest.raises(ValueError, match=r"expected bounds with 0 < low < high, got 2 and 1"):
        Pareto(2.0, 1.0, 1.0)
    with pytest.raises(ValueError, match=r"expected a mean between 1 and 2 and not close to either, got 9"):
        pareto_with_mean(1.0, 2.0, 9.0)
