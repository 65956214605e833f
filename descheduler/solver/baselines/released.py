"""Baseline B2: the paper's Algorithm 8, as its authors released it.

The module also holds the code that runs one phase, which the repaired version shares.

The algorithm's errors are kept on purpose: the second phase prefers an eviction to a move, a timeout in any tier
discards the whole plan, at least one pending pod must be placed, and hints name placed pods only. It ignores budgets,
so the checker rejects an answer that exceeds one.

Time is split as in the released plugin: 0.40 of the limit for placing and 0.30 for moves, both divided among the tiers.
Building the model is not counted.
"""

import threading
import time
from collections import Counter
from dataclasses import dataclass
from typing import Final

from ortools.sat.python import cp_model

from descheduler.solver import solution
from descheduler.solver.baselines import default_scheduler
from descheduler.solver.baselines.default_scheduler import SearchSpace, oversized
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options, ProgressPoint, Solution, SolverReport, Stop, doing_nothing

_POLL_SECONDS: Final = 0.02  # a cancelled solve must end within 100 ms
SOLVED: Final = frozenset([cp_model.OPTIMAL, cp_model.FEASIBLE])

_FOR_PLACING: Final = 0.40
_FOR_MOVES: Final = 0.30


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
        """Whether there is a solution."""
        return self.status in SOLVED

    @property
    def optimal(self) -> bool:
        """Whether the solution is proven optimal."""
        return self.status == cp_model.OPTIMAL

    @property
    def value(self) -> int:
        """The objective value, which is a count."""
        return round(self.solver.objective_value)


def solve_phase(model: cp_model.CpModel, limit: float, options: Options, stop: Stop, *, symmetry: bool) -> PhaseResult:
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


class ReleasedSolver:
    """A baseline solver that runs the paper's Algorithm 8 as its authors released it."""

    name = "released"

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Return the algorithm's plan, or the empty plan if any phase found no solution in time."""
        invalid = invalid_solution(problem, options, solver=self.name)
        if invalid is not None:
            return invalid
        run = _Run(problem, options, stop)
        assignment = run.through_the_tiers()
        findings = SolverReport(
            solver=self.name,
            proven=run.counts[cp_model.OPTIMAL.name] == 2 * problem.tiers > 0,
            path=tuple(run.path),
            timings={"build": run.build, "solve": time.monotonic() - run.began - run.build, "search": run.spent},
            counts=dict(run.counts),
        )
        return solution.conclude(problem, assignment or doing_nothing(problem), options, findings)


class _Model:
    """A model with one boolean per pod and node, built from OR-Tools' Python expressions."""

    def __init__(self, problem: Problem, ground: SearchSpace) -> None:
        self.cp = cp_model.CpModel()
        self.x = [
            {node: self.cp.new_bool_var(f"x_{index}_{node}") for node in nodes}
            for index, nodes in enumerate(ground.reach)
        ]
        for places in self.x:
            self.cp.add_at_most_one(places.values())
        for node, rooms in enumerate(ground.rooms):
            here = [(places[node], item) for places, item in zip(self.x, problem.items, strict=True) if node in places]
            for resource, room in enumerate(rooms):
                self.cp.add(sum(x * item.requests[resource] for x, item in here) <= room)
        pending = [
            x for places, home in zip(self.x, ground.homes, strict=True) if home is None for x in places.values()
        ]
        if any(home is None for home in ground.homes):
            self.cp.add(sum(pending) >= 1)
        self._hint({(index, home) for index, home in enumerate(ground.homes) if home is not None})

    def _hint(self, placed: set[tuple[int, int]]) -> None:
        self.cp.clear_hints()  # type: ignore[no-untyped-call]  # OR-Tools left this one untyped
        for index, node in sorted(placed):
            self.cp.add_hint(self.x[index][node], 1)

    def learn(self, assignment: Assignment) -> None:
        """Use the last solution as the hint. Like the released code, this hints only placed pods."""
        self._hint({(index, node) for index, node in enumerate(assignment) if node is not None})


class _Run:
    """One run of the released algorithm over all priority tiers."""

    def __init__(self, problem: Problem, options: Options, stop: Stop) -> None:
        self.began = time.monotonic()
        self.problem = problem
        self.options = options
        self.stop = stop
        self.ground = default_scheduler.build_search_space(problem, ties=True)
        self.model = _Model(problem, self.ground)
        self.build = time.monotonic() - self.began
        self.counts: Counter[str] = Counter()
        self.path: list[ProgressPoint] = []
        self.spent = 0.0  # time spent in CP-SAT, in wall-clock or deterministic seconds
        self.spare_time = TimeBudget((1 - _FOR_PLACING - _FOR_MOVES) * total_solve_time(options))

    def through_the_tiers(self) -> Assignment | None:
        """Run every phase and return the last solution, or None as soon as a phase finds no solution."""
        plan: Assignment | None = None
        for tier in range(self.problem.tiers):
            for minimise in (False, True):
                plan = self._phase(tier, minimise=minimise)
                if plan is None:
                    return None
        return plan

    def _phase(self, tier: int, *, minimise: bool) -> Assignment | None:
        cp = self.model.cp
        metric = self._disturbance(tier) if minimise else self._placed(tier)
        (cp.minimize if minimise else cp.maximize)(metric)
        share = (_FOR_MOVES if minimise else _FOR_PLACING) * total_solve_time(self.options) / self.problem.tiers
        found = solve_phase(cp, self.spare_time.offer(share), self.options, self.stop, symmetry=True)
        self.spare_time.pay(share, found.used)
        self.spent += found.used
        self.counts[found.status.name] += 1
        if not found.solved:
            return None
        if found.optimal:
            cp.add(metric == found.value)
        else:
            cp.add(metric <= found.value if minimise else metric >= found.value)
        plan = self._read(found.solver)
        self.model.learn(plan)
        self.path.append(solution.point(self.problem, plan, at=time.monotonic() - self.began))
        return plan

    def _placed(self, tier: int) -> cp_model.LinearExprT:
        """Return the number of placed pods in this tier and all higher ones."""
        return sum(
            x
            for places, item in zip(self.model.x, self.problem.items, strict=True)
            if item.tier <= tier
            for x in places.values()
        )

    def _disturbance(self, tier: int) -> cp_model.LinearExprT:
        """Return the paper's disruption metric: -1 for each pod that stays, 0 if it is evicted, 1 if it moves."""
        return sum(
            sum(places.values()) - 2 * places[home]
            for places, item, home in zip(self.model.x, self.problem.items, self.ground.homes, strict=True)
            if item.tier <= tier and home is not None
        )

    def _read(self, solver: cp_model.CpSolver) -> Assignment:
        return tuple(
            next((node for node, x in places.items() if solver.boolean_value(x)), None) for places in self.model.x
        )
