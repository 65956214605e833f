"""A server on a clock of its own and a solver that starts at once, for every test of the simulator."""

import pytest

from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from tests.simulator.quick_solver import solver_in_process

__all__ = ["solver_in_process"]


@pytest.fixture
def clock() -> ManualClock:
    return ManualClock()


@pytest.fixture
def api(clock: ManualClock) -> ApiServer:
    return ApiServer(clock)
