"""What all search stages share: a cancellable CP-SAT runner and the incumbent."""

import threading
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from enum import StrEnum
from typing import Final, Protocol

from ortools.sat.python import cp_model

from descheduler.solver.arrays import Ints, PlanScore, assign_within_classes, hopeless, ordering, score
from descheduler.solver.clock import MIN_SOLVE_SECONDS, SolveClock
from descheduler.solver.cpsat.variables import ModelBuilder, PreparedProblem, Sum, Values
from descheduler.solver.solution import Options, ProgressPoint, Stop

_POLL: Final = 0.01  # seconds between checks for cancellation
_FEW_PODS: Final = 3  # plans for more waiting pods still improve late in a search

Limits = Sequence[tuple[Sum, int]]


class Status(StrEnum):
    """How a solve ended."""

    OPTIMAL = "optimal"
    FEASIBLE = "feasible"
    INFEASIBLE = "infeasible"
    UNKNOWN = "unknown"
    MODEL_INVALID = "model-invalid"


@dataclass(frozen=True, slots=True, kw_only=True)
class CpSatResult:
    """The status of a CP-SAT call, its solution if any, the objective's proven bound, and the time used."""

    status: Status
    values: Values | None
    bound: float
    effort: float


@dataclass(frozen=True, slots=True, kw_only=True)
class CpSatSettings:
    """Parameters of one CP-SAT call. `limit` is in wall-clock or deterministic seconds."""

    limit: float
    workers: int
    seed: int
    deterministic: bool
    first: bool = False


class CpSatRunner:
    """Solves one model at a time; a watcher thread interrupts the solve on cancellation."""

    def __init__(self, stop: Stop) -> None:
        self._stop = stop
        self._solver: cp_model.CpSolver | None = None
        self._over = threading.Event()

    @contextmanager
    def watched(self) -> Iterator[None]:
        """Watch for cancellation in a background thread while the `with` block runs."""
        watcher = threading.Thread(target=self._watch, name="optimiser-stop", daemon=True)
        watcher.start()
        try:
            yield
        finally:
            self._over.set()
            watcher.join()

    def solve(
        self, model: cp_model.CpModel, effort: CpSatSettings, found: Callable[[Values], object] | None = None
    ) -> CpSatResult:
        """Search until solved, out of time or cancelled, passing each solution to `found`."""
        solver = cp_model.CpSolver()
        self._solver = solver
        _configure(solver, effort)
        if self._stop.is_set():
            return CpSatResult(status=Status.UNKNOWN, values=None, bound=float("-inf"), effort=0.0)
        status = _STATUSES[solver.solve(model, None if found is None else _SolutionCallback(found))]
        self._solver = None
        response = solver.response_proto
        solved = status in {Status.OPTIMAL, Status.FEASIBLE}
        return CpSatResult(
            status=status,
            values=list(response.solution) if solved else None,
            bound=response.best_objective_bound,
            effort=response.deterministic_time if effort.deterministic else response.wall_time,
        )

    def _watch(self) -> None:
        while not self._over.wait(_POLL):
            solver = self._solver
            if solver is not None and self._stop.is_set():
                solver.stop_search()  # repeated, as a call before the search starts is lost


class _SolutionCallback(cp_model.CpSolverSolutionCallback):
    """Passes each intermediate solution to a function."""

    def __init__(self, found: Callable[[Values], object]) -> None:
        super().__init__()
        self._found = found

    def on_solution_callback(self) -> None:
        self._found(list(self.response_proto.solution))


_STATUSES: Final = {
    cp_model.OPTIMAL: Status.OPTIMAL,
    cp_model.FEASIBLE: Status.FEASIBLE,
    cp_model.INFEASIBLE: Status.INFEASIBLE,
    cp_model.UNKNOWN: Status.UNKNOWN,
    cp_model.MODEL_INVALID: Status.MODEL_INVALID,
}


def _configure(solver: cp_model.CpSolver, effort: CpSatSettings) -> None:
    parameters = solver.parameters
    parameters.num_workers = effort.workers
    parameters.random_seed = effort.seed
    # Symmetry breaking may make a complete hint infeasible.
    parameters.symmetry_level = 0
    parameters.stop_after_first_solution = effort.first
    if effort.workers == 1:
        parameters.linearization_level = 2  # up to ten times faster with one worker on a dozen nodes
    if effort.deterministic:
        # Deterministic parallel search occasionally aborts the process (OR-Tools 9.15, when a worker proves
        # infeasibility while loading). A single worker is deterministic too.
        parameters.num_workers = 1
        parameters.max_deterministic_time = effort.limit
    else:
        parameters.max_time_in_seconds = effort.limit


class Formulation(Protocol):
    """A model with replaceable limits and objective whose solutions decode to plans."""

    @property
    def builder(self) -> ModelBuilder: ...

    def aim(self, limits: Limits, objective: Sum, where: Ints) -> None:
        """Set the upper limits, the objective to minimise and the starting plan."""
        ...

    def plan(self, values: Values) -> Ints:
        """Decode variable values into a plan."""
        ...


class IncumbentSearch:
    """Holds the incumbent (the best plan so far) and replaces it when a better plan is offered."""

    def __init__(self, prepared: PreparedProblem, options: Options, clock: SolveClock, engine: CpSatRunner) -> None:
        self.prepared = prepared
        self.options = options
        self.clock = clock
        self._engine = engine
        self.hopeless = hopeless(prepared.tables)
        self.key = ordering(options)
        self.where: Ints = prepared.tables.origin.copy()
        self.baseline = self.score = score(prepared.tables, self.where)
        self.counts: Counter[str] = Counter()
        self.path: list[ProgressPoint] = []

    def offer(self, where: Ints) -> bool:
        """Adopt a plan if it is better than the incumbent; return whether it was."""
        settled = assign_within_classes(self.prepared.tables, self.prepared.classes, where)
        found = score(self.prepared.tables, settled)
        if self.key(found) >= self.key(self.score):
            return False
        self.where = settled
        self.score = found
        self.path.append(ProgressPoint(at=self.clock.wall(), placed=self._placed(found), disruptions=found.disruptions))
        self.clock.settle(found.disruptions if self._would_do(found) else None)
        return True

    def _would_do(self, found: PlanScore) -> bool:
        """Return whether only a few pods wait, and a plan places them all without evicting any."""
        if self.prepared.tables.leaving.any():  # pods that must leave their node count as unplaced too
            return False
        lost = int(self.hopeless.sum())
        return sum(self.baseline.unplaced) - lost <= _FEW_PODS and sum(found.unplaced) == lost

    def attempt(
        self,
        model: Formulation,
        limits: Limits,
        objective: Sum,
        *,
        most: float,
        alone: bool = False,
        first: bool = False,
    ) -> CpSatResult:
        """Solve a model within limits, starting from the incumbent, and offer each solution found.

        `alone` uses a single worker, which halves the effort on small models. `first` stops at the first solution.
        """
        limit = min(most, self.clock.left())
        if limit < MIN_SOLVE_SECONDS:
            # Without a charge, a caller that retries until time runs out would loop forever in deterministic mode.
            self.clock.charge(0.0)
            return CpSatResult(status=Status.UNKNOWN, values=None, bound=float("-inf"), effort=0.0)
        model.aim(limits, objective, self.where)
        outcome = self._engine.solve(
            model.builder.model,
            CpSatSettings(
                limit=limit,
                workers=1 if alone else self.options.workers,
                seed=self.options.seed,
                deterministic=self.clock.deterministic,
                first=first,
            ),
            found=lambda values: self.offer(model.plan(values)),
        )
        self.clock.charge(outcome.effort)
        self.counts[outcome.status.value] += 1
        if outcome.status is Status.MODEL_INVALID:
            self.counts["failed-invalid"] += 1
        if outcome.values is not None:
            self.offer(model.plan(outcome.values))
        return outcome

    def solve_alone(self, builder: ModelBuilder, *, most: float) -> CpSatResult:
        """Solve a model with one worker, without offering its solutions as plans."""
        limit = max(0.0, min(most, self.clock.left()))
        settings = CpSatSettings(limit=limit, workers=1, seed=self.options.seed, deterministic=self.clock.deterministic)
        outcome = self._engine.solve(builder.model, settings)
        self.clock.charge(outcome.effort)
        self.counts[outcome.status.value] += 1
        return outcome

    def _placed(self, found: PlanScore) -> tuple[int, ...]:
        return tuple(
            int((self.prepared.tables.tier == tier).sum()) - unplaced for tier, unplaced in enumerate(found.unplaced)
        )
