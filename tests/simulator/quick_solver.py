"""A fixture that lets simulated clusters solve their plans in the test's own process."""

import pytest

from descheduler.solver.opening import open_solver


@pytest.fixture(autouse=True)
def solver_in_process(monkeypatch):
    """Save the second that a worker process needs to import OR-Tools. The demo's test uses a real one."""
    monkeypatch.setattr("simulator.services.open_solver", lambda plan, **_: open_solver(plan, resident=False))
