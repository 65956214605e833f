"""Solves small CP-SAT models with a fixed effort, so that the result does not depend on the machine."""

import math
from typing import Final

from descheduler.solver.clock import SolveClock
from descheduler.solver.cpsat.variables import LEAST, MOST, ModelBuilder, Sum, Values
from descheduler.solver.search import CpSatRunner, CpSatSettings, Status

_EFFORT: Final = 0.1  # deterministic seconds for one model
_ROUNDING: Final = 1e-6


class SmallSolver:
    """Minimises a sum over a model. It gives up early if the solve's time runs out."""

    def __init__(self, clock: SolveClock, seed: int) -> None:
        self._clock = clock
        self._settings = CpSatSettings(limit=_EFFORT, workers=1, seed=seed, deterministic=True)

    def is_set(self) -> bool:
        """Whether to stop."""
        return self._clock.over()

    def __call__(self, builder: ModelBuilder, objective: Sum) -> tuple[Values | None, int]:
        """Return the best solution found, if any, and a lower bound on the objective."""
        builder.minimise(objective)
        runner = CpSatRunner(self)
        with runner.watched():
            result = runner.solve(builder.model, self._settings)
        self._clock.charge(result.effort)
        if result.values is None:
            return None, MOST if result.status is Status.INFEASIBLE else LEAST
        return result.values, math.ceil(result.bound - _ROUNDING)
