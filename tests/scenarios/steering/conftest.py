"""The simulated cluster of these tests."""

from contextlib import closing

import pytest

from tests.scenarios.steering.site import SteeredSite


@pytest.fixture
def site():
    with closing(SteeredSite()) as made:
        yield made
