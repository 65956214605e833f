"""Fixtures of the tests of plans."""

import pytest

from descheduler.plans.extender_leases import Replicas
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from tests.descheduler.plans.site import OWN


@pytest.fixture
def replicas(server: ApiServer, clock: ManualClock) -> Replicas:
    """The replicas of the extender as process `a` sees them."""
    return Replicas(server.connect("a"), namespace=OWN, clock=clock)
