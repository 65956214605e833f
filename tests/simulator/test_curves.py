"""The measured latency curves."""

import pytest

from simulator.curves import CURVES, slowdown


@pytest.mark.parametrize("name", CURVES)
def test_a_curve_meets_its_points_and_never_falls(name):
    points, factors = CURVES[name], [slowdown(name, percent / 100) for percent in range(150)]

    assert {use: factors[use] * min(points.values()) for use in points} == pytest.approx(points)
    assert factors == sorted(factors)
    assert factors[100] < factors[110] < factors[-1] == slowdown(name, 1e9)
