"""Runs the phases of Algorithm 8, each of which is one CP-SAT call, and keeps track of their time."""

import threading
import time
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from ortools.sat.python import cp_model

from descheduler.solver import solution
from descheduler.solver.baselines.search_space import build_search_space, oversized
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options, ProgressPoint, Solution, SolverReport, Stop, doing_nothing

_POLL_SECONDS: Final = 0.02  # a cancelled solve must end within 100 ms


def invalid_solution(problem: Problem, options: Options, *, solver: str) -> Solution | None:
    """Return the empty plan with error messages if the problem's amounts would overflow CP-SAT, otherwise None."""
    troubles = oversized(problem)
    if not troubles:
        return None
    findings = SolverReport(solver=solver, counts={cp_model.MODEL_INVALID.name: 1}, troubles=troubles)
    return solution.conclude(problem, doing_nothing(problem), options, findings)


@dataclass(slots=True)
class TimeBudget:
    """Spare time that any phase may use beyond its own share, in wall-clock or deterministic seconds."""

    unused: float

    def offer(self, share: float) -> float:
        """Return how long a phase may take: its own share of the time plus the spare time."""
        return max(0.0, share + self.unused)

    def pay(self, share: float, used: float) -> None:
        """Deduct the time that a phase used beyond its share."""
        self.unused -= max(0.0, used - share)


def total_solve_time(options: Options) -> float:
    """Return the time limit of a run, in wall-clock or deterministic seconds."""
    return options.time_limit if options.deterministic is None else options.deterministic


@dataclass(frozen=True, slots=True, kw_only=True)
class PhaseResult:
    """The result of one CP-SAT call and the time it took.

    If `solved` is true, the solution's values can be read from `solver`.
    """

    status: cp_model.CpSolverStatus
    solver: cp_model.CpSolver
    used: float

    @property
    def solved(self) -> bool:
        return self.status in {cp_model.OPTIMAL, cp_model.FEASIBLE}

    @property
    def optimal(self) -> bool:
        return self.status == cp_model.OPTIMAL

    @property
    def value(self) -> int:
        """The objective value, which is a count."""
        return round(self.solver.objective_value)

    def assignment(self, x: Iterable[Mapping[int, cp_model.IntVar]]) -> Assignment:
        """Decode the solution into a plan. `x` has each pod's booleans by node."""
        is_true = self.solver.boolean_value
        return tuple(next((node for node, there in places.items() if is_true(there)), None) for places in x)


class BaselineRun:
    """One run of an algorithm over all priority tiers, with the figures that it reports."""

    def __init__(self, problem: Problem, options: Options, stop: Stop) -> None:
        self.began = time.monotonic()
        self.problem = problem
        self.options = options
        self.stop = stop
        self.ground = build_search_space(problem)
        self.counts: Counter[str] = Counter()
        self.path: list[ProgressPoint] = []
        self.build = 0.0
        self.spent = 0.0  # time spent in CP-SAT, in wall-clock or deterministic seconds

    def solve_phase(
        self, model: cp_model.CpModel, share: float, spare_time: TimeBudget, *, symmetry: bool
    ) -> PhaseResult:
        """Solve one phase within its share of the time and the spare time."""
        found = _solve_within(model, spare_time.offer(share), self.options, self.stop, symmetry=symmetry)
        spare_time.pay(share, found.used)
        self.spent += found.used
        self.counts[found.status.name] += 1
        return found

    def note(self, plan: Assignment) -> None:
        """Add a phase's plan to the path."""
        self.path.append(solution.point(self.problem, plan, at=time.monotonic() - self.began))

    def conclude(self, plan: Assignment, *, solver: str, proven: bool) -> Solution:
        findings = SolverReport(
            solver=solver,
            proven=proven,
            path=tuple(self.path),
            timings={"build": self.build, "solve": time.monotonic() - self.began - self.build, "search": self.spent},
            counts=dict(self.counts),
        )
        return solution.conclude(self.problem, plan, self.options, findings)


def _solve_within(
    model: cp_model.CpModel, limit: float, options: Options, stop: Stop, *, symmetry: bool
) -> PhaseResult:
    """Solve one phase within `limit`, in wall-clock or deterministic seconds as `options` selects."""
    solver = cp_model.CpSolver()
    if stop.is_set():
        return PhaseResult(status=cp_model.UNKNOWN, solver=solver, used=0.0)
    parameters = solver.parameters
    parameters.num_workers = options.workers
    parameters.random_seed = options.seed
    if not symmetry:
        parameters.symmetry_level = 0  # otherwise presolve may break a complete hint
    if options.deterministic is None:
        parameters.max_time_in_seconds = limit
    else:
        parameters.interleave_search = True
        parameters.max_deterministic_time = limit
    began = time.monotonic()
    status = _solve(solver, model, stop)
    used = time.monotonic() - began if options.deterministic is None else solver.deterministic_time
    return PhaseResult(status=status, solver=solver, used=used)


def _solve(solver: cp_model.CpSolver, model: cp_model.CpModel, stop: Stop) -> cp_model.CpSolverStatus:
    done = threading.Event()
    watcher = threading.Thread(target=_watch, args=(solver, stop, done), name="solve-watcher", daemon=True)
    watcher.start()
    try:
        return solver.solve(model)
    finally:
        done.set()
        watcher.join()


def _watch(solver: cp_model.CpSolver, stop: Stop, done: threading.Event) -> None:
    """Stop the search when the solve is cancelled.

    `stop_search` is called repeatedly, because CP-SAT ignores a call made before the search starts.
    """
    while not done.wait(_POLL_SECONDS):
        if stop.is_set():
            solver.stop_search()
