"""The use at which a service begins to miss, from samples of its latency."""

import math
import random

import pytest

from policies.buoyancy.latency_curve import faded, log_ratio, observed_limit, tolerated_use, with_samples
from policies.values.tolerances import CurvePoint, Service


def curve(times_objective):
    return with_samples((), [CurvePoint(use, log_ratio(1 - ratio), 1) for use, ratio in times_objective.items()])


@pytest.mark.parametrize("slope", [0.7, 1.4, 3])
@pytest.mark.parametrize("limit", [0.45, 0.7, 0.85])
def test_the_limit_is_found_in_noisy_samples(slope, limit):
    rng = random.Random(1)
    uses = [rng.uniform(0.1, 0.95) for _ in range(300)]

    found = tolerated_use(
        curve({use: ((1 - limit) / (1 - use)) ** slope * rng.lognormvariate(0, 0.15) for use in uses})
    )

    assert found == pytest.approx(limit, abs=0.03)


@pytest.mark.parametrize(
    ("samples", "limit"),
    [
        pytest.param({}, None, id="no sample"),
        pytest.param({0.25: 0.0}, 0.70, id="far within its objective on a quiet node"),
        pytest.param({0.25: 0.9}, 0.30, id="barely within it"),
        pytest.param({0.2: 0.5, 0.6: 0.5}, 0.75, id="flat so far"),
        pytest.param({0.2: 0.25, 0.4: 0.6}, 0.49, id="steep so far"),
        pytest.param({0.81: 2.0}, 0.70, id="only a miss"),
        pytest.param({0.75: 10}, None, id="only a bad miss, which closes no node to others"),
        pytest.param({0.05: 0.9, 0.65: 8}, 0.20, id="well only on an idle node"),
        pytest.param({0.4: 1.2, 0.8: 1.2}, None, id="misses alike everywhere"),
        pytest.param({0.3: 0.95, 0.5: 1.02, 0.75: 1.05}, 0.75, id="about at its objective everywhere"),
        pytest.param({0.4: 1.5, 0.8: 1.1}, None, id="slower on the quieter node"),
        pytest.param({0.5: 0.5, 1.3: math.inf}, 0.70, id="time-outs on a full node"),
    ],
)
def test_few_samples_give_a_cautious_limit(samples, limit):
    assert tolerated_use(curve(samples)) == pytest.approx(limit, abs=0.01)


def test_yesterdays_peak_is_remembered_and_last_weeks_is_not():
    peak = with_samples((), [CurvePoint(0.8, 0.3, 1)] * 100)

    assert tolerated_use(faded(peak, 86400)) == tolerated_use(peak)
    assert faded(peak, 7 * 86400) == ()


def after_hours(points, hours):
    """Let a service be well on a quiet node for some hours."""
    for _ in range(hours):
        points = with_samples(faded(points, 3600), curve({0.2: 0.3}))
    return points


def test_one_clear_miss_keeps_a_cured_service_off_busy_nodes_for_a_week():
    cured = curve({0.2: 0.3, 0.64: 4})

    assert observed_limit(Service(tolerates=0.4, curve=after_hours(cured, 6 * 24))) == 0.5
    assert observed_limit(Service(tolerates=0.4, curve=after_hours(cured, 8 * 24))) == math.inf


def test_a_miss_that_may_be_noise_is_forgotten_within_three_days():
    doubtful = curve({0.2: 0.3, 0.25: 4})

    assert all(point.log_ratio < 0 for point in after_hours(doubtful, 72))
