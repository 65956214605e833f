"""Runs solvers on instances, checks their answers and caches the outcomes.

Time limits are stated for the reference machine and scaled by this machine's speed factor.
"""

import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from enum import Enum
from fractions import Fraction
from functools import partial
from typing import Final

from bench.placements import cases
from bench.placements.datasets import Missing
from bench.placements.default_scheduler import least_allocated
from descheduler.solver import solution
from descheduler.solver.checker.plan import check
from descheduler.solver.opening import in_process
from descheduler.solver.problem import Problem
from descheduler.solver.solution import (
    Assignment,
    Options,
    ProgressPoint,
    Solution,
    Solver,
    SolverReport,
    Stop,
    doing_nothing,
    tally,
    usage,
)

_RULES: Final[Mapping[str, Callable[[Problem], Assignment]]] = {
    "nothing": doing_nothing,
    "default": partial(least_allocated, preempting=False),
    "preempting": partial(least_allocated, preempting=True),
}
WITHOUT_LIMIT: Final = frozenset({"nothing", "default", "preempting"})

_WORDS: Final = {
    "nothing": "B0",
    "default": "B1",
    "preempting": "B1, preempting",
    "released": "B2",
    "repaired": "B3",
    "bayplan": "Bayplan",
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Instance:
    """A problem, with the name and seed that reproduce it."""

    name: str
    seed: int
    problem: Problem

    @property
    def pending(self) -> int:
        """Return how many pods doing nothing leaves without a place."""
        return sum(place is None for place in doing_nothing(self.problem))

    def __str__(self) -> str:
        return f"{self.name} seed {self.seed}"


@dataclass(frozen=True, slots=True, kw_only=True)
class SolverTrial:
    """A solver's checked answer to an instance. `seconds` covers the whole call, including the model build.

    `gained` is the number of pods placed beyond doing nothing, and may be negative. `violations` come from the checker;
    a plan that has any is never `useful`.
    """

    instance: Instance
    solver: str
    seconds: float
    assignment: Assignment
    placed: tuple[int, ...]
    moved: tuple[int, ...]
    evicted: tuple[int, ...]
    gained: int
    usage: tuple[Fraction, Fraction]
    violations: tuple[str, ...] = ()
    proof: str = ""
    bounds: tuple[int, ...] = ()
    path: tuple[ProgressPoint, ...] = ()
    timings: Mapping[str, float] = field(default_factory=dict)
    counts: Mapping[str, int] = field(default_factory=dict)

    @property
    def disruptions(self) -> int:
        """Return how many pods are moved or evicted."""
        return sum(self.moved) + sum(self.evicted)

    @property
    def useful(self) -> bool:
        """Whether the plan is valid and places more than doing nothing does."""
        return not self.violations and self.gained > 0

    @property
    def proven(self) -> bool:
        """Whether nothing better is possible."""
        return self.proof in {"improved-proven", "nothing-better"}

    @property
    def plans(self) -> tuple[ProgressPoint, ...]:
        """Return the incumbents that place more pods than doing nothing, in the order found."""
        return tuple(point for point in self.path if self.gained_at(point) > 0)

    def gained_at(self, point: ProgressPoint) -> int:
        """Return how many more pods an incumbent places than doing nothing."""
        return sum(point.placed) - len(self.instance.problem.items) + self.instance.pending

    def at_count(self, gained: int) -> ProgressPoint | None:
        """Return the incumbent with the fewest disruptions that gains at least `gained` pods, if there is one."""
        enough = [point for point in self.path if self.gained_at(point) >= gained]
        return min(enough, key=lambda point: point.disruptions, default=None)


def answer(instance: Instance, solver: Solver, options: Options) -> SolverTrial:
    """Run a solver, time it and check its plan."""
    began = time.monotonic()
    solution = solver.solve(instance.problem, options, threading.Event())
    return judge(instance, solution, options, seconds=time.monotonic() - began)


def judge(instance: Instance, solution: Solution, options: Options, *, seconds: float) -> SolverTrial:
    """Check any solver's plan against the instance, and count its gains and disruptions."""
    problem, assignment = instance.problem, solution.assignment
    nothing = doing_nothing(problem)
    counted, before = tally(problem, assignment), tally(problem, nothing)
    return SolverTrial(
        instance=instance,
        solver=solution.solver,
        seconds=seconds,
        assignment=assignment,
        placed=counted.placed,
        moved=counted.moved,
        evicted=counted.evicted,
        gained=sum(counted.placed) - sum(before.placed),
        usage=(usage(problem, nothing), usage(problem, assignment)),
        violations=tuple(map(str, check(problem, assignment, options))),
        proof=str(solution.proof),
        bounds=solution.bounds,
        path=solution.path,
        timings=solution.timings,
        counts=solution.counts,
    )


def worse_than_nothing(outcome: SolverTrial, options: Options) -> bool:
    """Whether doing nothing compares better."""
    problem = outcome.instance.problem
    return solution.better(problem, doing_nothing(problem), outcome.assignment, options)


def solver(name: str) -> Solver:
    """Return one of the solvers in this process: `bayplan`, `released` (B2), `repaired` (B3), or a rule by its name."""
    return _Rule(name, _RULES[name]) if name in _RULES else in_process(name)


@dataclass(frozen=True, slots=True)
class _Rule:
    """A baseline without search: doing nothing (B0) or the default scheduler (B1)."""

    name: str
    place: Callable[[Problem], Assignment]

    def solve(self, problem: Problem, options: Options, _stop: Stop) -> Solution:
        """Return the rule's assignment as a solution."""
        began = time.monotonic()
        assignment = self.place(problem)
        point = solution.point(problem, assignment, at=time.monotonic() - began)
        found = solution.conclude(problem, assignment, options, SolverReport(solver=self.name, path=(point,)))
        return replace(found, assignment=assignment)


@dataclass(frozen=True, slots=True, kw_only=True)
class Setup:
    """A solver and its limits; `seconds` are those of the reference machine."""

    solver: str = "bayplan"
    seconds: float = 5.0
    price: int | None = 8
    deterministic: float | None = None

    def __str__(self) -> str:
        if self.solver in WITHOUT_LIMIT:
            return _WORDS[self.solver]
        limit = f"{self.seconds:g} s" if self.deterministic is None else f"{self.deterministic:g} units"
        price = "" if self.solver != "bayplan" else ", no price" if self.price is None else f", price {self.price}"
        return f"{_WORDS[self.solver]} {limit}{price}"


# The baselines, with the time limits used in every comparison.
NOTHING: Final = Setup(solver="nothing")
DEFAULT: Final = Setup(solver="default")
PREEMPTING: Final = Setup(solver="preempting")
RELEASED: Final = Setup(solver="released", seconds=10.0)
REPAIRED: Final = Setup(solver="repaired", seconds=10.0)


class Scale(Enum):
    """The size of a run: seeds for Bayplan, seeds for Algorithm 8 (10 s each), and clusters with constraints."""

    FULL = (5, 5, 500)
    SHORT = (5, 2, 500)
    QUICK = (1, 1, 60)


@dataclass(slots=True)
class Lab:
    """The instances and outcomes of a run. `factor` is how much slower this machine is than the reference."""

    factor: float = 1.0
    scale: Scale = Scale.FULL
    outcomes: dict[tuple[str, int, Setup], SolverTrial] = field(default_factory=dict)
    skipped: dict[str, str] = field(default_factory=dict)
    _instances: dict[tuple[str, int], Instance] = field(default_factory=dict)

    def seeds(self, wanted: int = 5) -> int:
        """Return the number of seeds to run Bayplan on, at most `wanted`."""
        return min(wanted, self.scale.value[0])

    def compared(self, wanted: int = 5) -> int:
        """Return the number of seeds to run Algorithm 8 on, at most `wanted`."""
        return min(wanted, self.scale.value[1])

    @property
    def mixed(self) -> int:
        """Return how many clusters with constraints are asked for."""
        return self.scale.value[2]

    def instances(self, name: str, seeds: Iterable[int]) -> Iterator[Instance]:
        """Yield the instances of a name; none where its data is missing, which is noted."""
        for seed in seeds:
            try:
                yield self.instance(name, seed)
            except Missing as missing:
                self.skipped[name] = str(missing)
                return

    def instance(self, name: str, seed: int) -> Instance:
        """Return one instance.

        Raises:
            Missing: its data set is not here.
        """
        if (name, seed) not in self._instances:
            self._instances[name, seed] = Instance(name=name, seed=seed, problem=cases.problem(name, seed))
        return self._instances[name, seed]

    def answer(self, instance: Instance, setup: Setup) -> SolverTrial:
        """Return the outcome of an instance under a setup, solving it on first use."""
        key = (instance.name, instance.seed, setup)
        if key not in self.outcomes:
            self.outcomes[key] = answer(instance, solver(setup.solver), self.options(setup))
        return self.outcomes[key]

    def options(self, setup: Setup) -> Options:
        """Return the solver options for this machine. Only Algorithm 8 as released may evict to raise the count."""
        return Options(
            time_limit=setup.seconds * self.factor,
            price=setup.price,
            deterministic=setup.deterministic,
            evict_for_count=setup.solver == "released",
        )

    def seconds(self, measured: float) -> float:
        """Return seconds measured here in those of the reference machine."""
        return measured / self.factor
