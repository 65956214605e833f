"""A whole day of messy metrics in a real Prometheus. The slow tests play three hours of it."""

import pytest

from tests.scenarios.objectives.requests.without_cause import assert_that_hardly_anything_moves


@pytest.mark.promtool
@pytest.mark.timeout(3600)  # about seven minutes
def test_in_a_day_at_most_one_pod_of_a_service_moves_and_no_neighbour_if_load_does_not_matter():
    assert_that_hardly_anything_moves(hours=24, seed=1)
