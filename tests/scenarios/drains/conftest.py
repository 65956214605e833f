"""Closes the simulated clusters of a test."""

import pytest

from tests.scenarios.drains.site import DrainSite


@pytest.fixture
def new_site():
    sites = []

    def make(**settings):
        sites.append(DrainSite(**settings))
        return sites[-1]

    yield make
    for site in sites:
        site.cluster.close()
