"""When a service's samples show that load slows it down."""

import math
import random

import pytest

from policies.buoyancy.latency_curve import with_samples
from policies.values.load_evidence import is_load_likely, is_load_shown
from policies.values.tolerances import CurvePoint


def curve(times_objective, samples=1):
    return [CurvePoint(use, math.log(ratio), samples) for use, ratio in times_objective.items()]


@pytest.mark.parametrize(
    ("points", "likely", "shown"),
    [
        pytest.param([], False, False, id="no sample"),
        pytest.param(curve({0.8: 2}), False, False, id="only a miss"),
        pytest.param(curve({0.5: 1.2, 0.85: 5}), False, False, id="never met"),
        pytest.param(curve({0.2: 0.25, 0.6: 0.7}), False, False, id="never near the objective"),
        pytest.param(curve({0.3: 0.85, 0.38: 1.01}), False, False, id="252 ms against 250"),
        pytest.param(curve({0.3: 0.5, 0.8: 1.5}), True, True, id="three times as slow"),
        pytest.param(curve({0.5: 0.75, 0.7: 1.25}), True, False, id="a smaller rise, seen once"),
        pytest.param(curve({0.5: 0.75, 0.7: 1.25}, samples=15), True, True, id="the same for a quarter of an hour"),
        pytest.param(curve({0.5: 0.85, 0.7: 1.15}, samples=30), True, False, id="replicas that differ a little"),
        pytest.param(curve({0.64: 0.5, 0.66: 2}), False, False, id="at the same load"),
        pytest.param(curve({0.3: 1.5, 0.8: 0.5}), False, False, id="slower on the quiet node"),
        pytest.param([*curve({0.3: 0.5}), *curve({0.8: 3}, samples=0.2)], False, False, id="a doubtful miss"),
    ],
)
def test_a_rise_must_be_larger_than_noise(points, likely, shown):
    assert (is_load_likely(points), is_load_shown(points)) == (likely, shown)


def test_a_miss_on_a_full_node_does_not_explain_one_at_a_usual_load():
    points = curve({0.3: 0.95, 0.55: 1.05, 0.9: 4}, samples=30)

    assert is_load_shown(points, up_to=0.88)
    assert not is_load_shown(points, up_to=0.55)


@pytest.mark.parametrize("times_objective", [0.85, 1.0, 1.3])
def test_noise_hardly_ever_shows_it(times_objective):
    """Each of 100 services has three replicas for two hours. Their noise of 15% is drawn anew every five minutes."""
    rng = random.Random(1)
    fooled = set()
    for service in range(100):
        points = ()
        uses = [rng.uniform(0.2, 0.8) for _ in range(3)]
        for _ in range(24):
            samples = [CurvePoint(use, rng.gauss(math.log(times_objective), 0.15), 5) for use in uses]
            points = with_samples(points, samples)
            if is_load_shown(points):
                fooled.add(service)

    assert len(fooled) <= 1
