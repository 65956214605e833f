"""Scenarios run the shipped services together in a simulated cluster. Each folder has those of one feature."""

from tests.simulator.quick_solver import solver_in_process

__all__ = ["solver_in_process"]
