"""Expected use and expected overload, on small arrays."""

import numpy as np
import pytest

from policies.buoyancy.expected_overload import (
    NodeLoads,
    RiskModel,
    added_overload,
    best_choice,
    expected_overload,
    is_cluster_overloaded,
    move_gains,
    move_price,
)
from policies.buoyancy.expected_use import deviations, expected_use, history_times

NAN = float("nan")


def nodes(*rows, cores=10.0):
    return NodeLoads(use=np.array(rows, float), capacity=np.broadcast_to(np.array(cores), len(rows)))


def test_history_keeps_its_moments_as_time_passes():
    earlier, later = history_times(1_000_000), history_times(1_000_300)

    assert earlier[-1] <= 1_000_000
    assert len(set(later) - set(earlier)) == 1


def test_missing_history_repeats_the_present():
    deviation = deviations(np.array([2.0, NAN]), np.array([[NAN, 5.0], [1.0, 1.0]]))

    assert expected_use(np.array([3.0, 4.0]), deviation).tolist() == [[3, 3, 6], [4, 4, 4]]


def test_overload_is_the_load_above_the_limit_when_far_from_it():
    found = expected_overload(np.array([[0.2, 0.2], [1.5, 0.1], [1e6, 1e6]]), RiskModel(penalty=0, present=0.5))

    assert found == pytest.approx([0, 0.3, 1e6], abs=1e-2, rel=1e-5)


def test_pod_goes_where_the_others_peak_at_another_time():
    loads = nodes([10, 12, 8], [4, 8, 2], [4, 2, 8])

    choice = best_choice(move_gains(loads, 0, np.array([[2.0, 4.0, 0.0]])), prices=0.004)

    assert choice.target == 2


def test_no_pod_goes_to_its_source_an_unmeasured_node_or_one_that_it_would_overload():
    gains = move_gains(nodes([14, 14], [NAN, NAN], [8, 1], [3, 3]), 0, np.array([[2.0, 2.0]]))

    assert np.isfinite(gains[0]).tolist() == [False, False, False, True]


def test_pod_weighs_less_on_a_larger_node():
    added = added_overload(nodes([7, 7], [28, 28], cores=[10.0, 40.0]), np.array([2.0, 2.0]))

    assert added[0] > added[1]


def test_dear_pod_stays_if_a_cheap_one_gains_nearly_as_much():
    gains = np.array([[0.05], [0.045]])

    assert best_choice(gains, prices=np.array([[0.016], [0.004]])).pod == 1
    assert best_choice(gains, prices=0.05) is None
    assert best_choice(gains, prices=0.004, allowed=np.array([[False], [True]])).pod == 1


def test_price_rises_with_the_moves_per_pod():
    model = RiskModel(price=0.01, doubling=0.05)

    assert [move_price(model, recent_moves=moves, pods=200) for moves in (0, 10, 20)] == pytest.approx(
        [0.01, 0.02, 0.05]
    )


def test_cluster_is_overloaded_by_capacity_and_not_by_node_count():
    assert is_cluster_overloaded(nodes([39], [7], [NAN], cores=[40.0, 10.0, 100.0]))
    assert not is_cluster_overloaded(nodes([30], [10], cores=[40.0, 10.0]))
