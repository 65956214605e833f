"""Scenarios run the shipped services together in a simulated cluster. Each folder has those of one feature."""

from tests.leaks import no_leak
from tests.simulator.quick_solver import solver_in_process

__all__ = ["no_leak", "solver_in_process"]
