"""A server on a clock of its own and a solver that starts at once, for every test of the simulator."""

import pytest

from descheduler.solver.opening import open_solver
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer


@pytest.fixture
def clock() -> ManualClock:
    return ManualClock()


@pytest.fixture
def api(clock: ManualClock) -> ApiServer:
    return ApiServer(clock)


@pytest.fixture(autouse=True)
def _solver_in_process(monkeypatch):
    """Save the second that a worker process needs to import OR-Tools. The demo's test uses a real one."""
    monkeypatch.setattr("simulator.services.open_solver", lambda plan, **_: open_solver(plan, resident=False))
