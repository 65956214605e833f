"""Bayplan's own solver: the stages of a solve and each one's share of the time.

It holds a complete plan from the start and returns the incumbent when cancelled. Callers verify the result with the
`checker` package. docs/design/plans.md lists the stages.

Each stage gets a share of the time, so a longer run without a proof is not sure to beat a shorter one. Moves are tried
before preemption, and can use up the limit on disruptions although evictions would have placed more important pods.
Cancelling usually takes hundredths of a second, but several tenths with thousands of nodes and budgets.
"""

import itertools
import math
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Final

import numpy as np

from descheduler.solver import solution
from descheduler.solver.arrays import Ints, classify, least_unplaced, least_without_eviction, tabulate
from descheduler.solver.clock import SolveClock
from descheduler.solver.columns.generation import GapCloser
from descheduler.solver.constraints.affinity_order import has_affinity_cycle
from descheduler.solver.constraints.all import build_trackers
from descheduler.solver.cpsat.model import Model
from descheduler.solver.cpsat.variables import PreparedProblem, full_subproblem
from descheduler.solver.exact import LowerBounds, Prover, TargetLadder
from descheduler.solver.heuristic.placing import HeuristicContext, fill, preempt, resume, undo_unneeded_moves
from descheduler.solver.heuristic.rework import rework
from descheduler.solver.heuristic.state import WorkingPlan
from descheduler.solver.limits import DisruptionLimits, least_within_limits
from descheduler.solver.neighbourhoods import NeighbourhoodSearch
from descheduler.solver.problem import Problem
from descheduler.solver.search import CpSatRunner, IncumbentSearch
from descheduler.solver.sizes.engine import SizeSearch
from descheduler.solver.solution import Assignment, Options, Solution, SolverReport, Stop, doing_nothing

MAX_FULL_MODEL_VARIABLES: Final = 12_000  # variables up to which the whole problem is one model
# (Variables, share of the time) for the full model: small models are solved to optimality, large ones leave a gap.
_SHARES: Final = ((1_000, 0.95), (4_000, 0.45), (MAX_FULL_MODEL_VARIABLES, 0.1))
_GREEDY: Final = 0.15  # share of the time for the heuristic before the size-based model
_MIN_GREEDY_SECONDS: Final = 0.25  # the least time for that heuristic
_SIZES: Final = 0.5  # largest share of the remaining time for the size-based model
_BEFORE: Final = 0.1  # share of the time for reworking before column generation
# Share of the remaining time for column generation, without and with constraints that it ignores.
_GENERATE = 0.7
_GENERATE_TIED = 0.3
_CELLS: Final = 600  # most (pod, node) pairs per remaining second for which column generation is tried
_OFFERED: Final = 4  # greedy placements between incumbent updates, which take 1 ms each at 1,000 nodes
_DONE: Final = 10  # failed polish rounds in a row before stopping, if there is a proof to try
_NEVER: Final = 1_000_000  # the same, if there is none
_GROW: Final = 0.8  # share of the time after which grow rounds stop
_REWORK: Final = 0.5  # share of the remaining time for reworking
_REWORK_FULL: Final = 0.85  # the same once every tier has reached its target
_TRIAL: Final = 0.002  # deterministic time charged for a rework trial


class SolveState:
    """The state of one solve: arrays, bounds, incumbent and, if the problem is small enough, the full `model`.

    `proven` means that the incumbent is optimal, which may only be claimed if `exact` is true.
    """

    def __init__(self, problem: Problem, options: Options, stop: Stop, engine: CpSatRunner) -> None:
        self.problem = problem
        self.options = options
        self.clock = SolveClock(options, stop, pods=len(problem.items))
        self.tables = tabulate(problem)
        self.prepared = PreparedProblem(problem, self.tables, classify(problem, self.tables))
        self.search = IncumbentSearch(self.prepared, options, self.clock, engine)
        self.hopeless = self.search.hopeless
        self.rules = HeuristicContext(
            classes=self.prepared.classes,
            options=options,
            hopeless=self.hopeless,
            random=np.random.default_rng(options.seed),
        )
        self.limits = DisruptionLimits(problem, self.tables)
        limited = least_within_limits(self.tables, self.limits, self.hopeless)
        self.known = LowerBounds(
            least=tuple(map(max, limited, least_unplaced(self.tables, self.hopeless), strict=False)),
            without_eviction=tuple(map(max, limited, least_without_eviction(self.tables, self.hopeless), strict=False)),
        )
        # Built once: creating trackers for thousands of constraints takes as long as a stage.
        self._state = WorkingPlan(
            self.tables, build_trackers(problem, self.tables), problem.max_disruptions, over=self.clock.over
        )
        # Rounding and affinity cycles exclude some feasible plans, so nothing can be proven with them.
        self.exact = self.tables.exact and not has_affinity_cycle(problem.attractions)
        self.proven = False
        self.model: Model | None = None
        self._timings = {"arrays": self.clock.wall()}

    @contextmanager
    def timed(self, stage: str) -> Iterator[None]:
        """Record how long a stage takes."""
        began = self.clock.wall()
        yield
        self._timings[stage] = self._timings.get(stage, 0.0) + self.clock.wall() - began

    def standing(self) -> WorkingPlan:
        """Return a mutable copy of the incumbent, valid until the next call."""
        self._state.adopt(self.search.where)
        return self._state

    @property
    def full(self) -> bool:
        """Whether no tier could place more pods without evictions."""
        return self.known.are_met_by(self.search.score)

    @property
    def evident(self) -> bool:
        """Whether the best plan is clearly optimal: it disrupts nothing and every tier meets its lower bound."""
        score = self.search.score
        return self.exact and not score.weight and np.cumsum(score.unplaced).tolist() == list(self.known.least)

    @property
    def tied(self) -> bool:
        """Whether there are budgets or inter-pod constraints, which column generation ignores."""
        return self.problem.max_disruptions is not None or self._state.tied

    def answer(self, solver: str) -> Solution:
        """Return the incumbent as a solution, with its bounds and timings."""
        search = self.search
        found = solution.conclude(
            self.problem,
            _assignment(search.where),
            self.options,
            SolverReport(solver=solver, proven=self.proven, path=tuple(search.path), counts=dict(search.counts)),
        )
        return replace(
            found,
            bounds=_by_tier(self.known.least),
            disruptions_bound=self._disruptions_bound(),
            timings={**self._timings, "all": self.clock.wall()},
        )

    def _disruptions_bound(self) -> float | None:
        """Return the disruption bound if it still applies: later stages may have placed or evicted pods."""
        known = self.known
        score = self.search.score
        same = score.unplaced == known.beside and not any(score.evicted)
        return known.weight if same and self.tables.exact else None


def _assignment(where: Ints) -> Assignment:
    return tuple(None if node < 0 else node for node in where.tolist())


def _by_tier(least: tuple[int, ...]) -> tuple[int, ...]:
    """Convert cumulative lower bounds into one bound per tier, assuming that higher tiers reach their bounds."""
    return tuple(here - before for before, here in zip((0, *least), least, strict=False))


class BayplanSolver:
    """Bayplan's `Solver`, run in this process."""

    name = "bayplan"

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Return the best plan found within the options, or the empty plan if none is better."""
        if not problem.items or not problem.sites:
            findings = SolverReport(solver=self.name, proven=True)  # the empty plan is the only one
            nothing = solution.conclude(problem, doing_nothing(problem), options, findings)
            return replace(nothing, bounds=(0,) * problem.tiers)
        engine = CpSatRunner(stop)
        with engine.watched():
            run = SolveState(problem, options, stop, engine)
            _Stages(run).go()
            return run.answer(self.name)


class _Stages:
    """Runs the stages that suit the problem's size; each one may improve the incumbent."""

    def __init__(self, run: SolveState) -> None:
        self._run = run
        self._search = run.search
        self._clock = run.clock

    def go(self) -> None:
        """Run the stages until the plan is proven optimal or time runs out, which is early for a few waiting pods."""
        run = self._run
        if run.options.start is not None:
            self._resume(run.options.start)
        if run.limits.binding:
            self._within_limits()
        else:
            self._greedy(self._search.where, run.options)
        run.proven = run.evident
        if not run.proven and self._clock.allows_model():
            with run.timed("model"):
                self._model()
        if not run.proven and self._closable():
            with run.timed("columns"):
                self._close()
        if not run.proven:
            with run.timed("neighbourhoods"):
                self._around()
            with run.timed("model"):
                self._prove()

    def _resume(self, start: Assignment) -> None:
        with self._run.timed("heuristic"):
            state = self._run.standing()
            resume(state, start, self._run.rules)
            self._search.offer(state.where)

    def _greedy(self, start: Ints, options: Options, *, until: float = math.inf) -> None:
        run = self._run
        state = self._run.standing()
        asked = itertools.count()

        def after() -> bool:
            if next(asked) % _OFFERED == 0:
                self._search.offer(state.where)
            return not self._clock.over() and self._clock.used() < until

        with run.timed("heuristic"):
            state.adopt(start)
            fill(state, replace(run.rules, options=options), after=after)
            self._search.offer(state.where)
            undo_unneeded_moves(state, over=self._clock.over)
            self._search.offer(state.where)

    def _within_limits(self) -> None:
        """Place as many pods as the disruption limits allow.

        Pods that need the fewest moves are placed first. `SizeSearch` then improves the plan, and a greedy pass uses
        any moves that remain.
        """
        run = self._run
        search = self._search
        clock = self._clock
        options = self._run.options
        if options.price is None:
            options = replace(options, price=run.limits.total * int(run.tables.weight.max(initial=0)))
        until = clock.used() + max(clock.left() * _GREEDY, _MIN_GREEDY_SECONDS)
        self._greedy(search.where, options, until=until)
        finished = search.score if clock.used() < until else None
        if not run.evident and not clock.over() and not self._tiny():
            with run.timed("sizes"):
                SizeSearch(search, run.limits, run.standing(), run.rules).improve(clock.used() + clock.left() * _SIZES)
        if search.score is not finished and not run.full and not clock.over():
            self._greedy(search.where, options)
        spare = search.score.disruptions < run.limits.total
        if run.options.price is None and spare and not run.full and not clock.over():
            # Room is scarcer than moves here, so starting with the largest pods may place more.
            self._greedy(run.tables.origin, run.options)

    def _tiny(self) -> bool:
        """Whether the full model is small enough to be solved to optimality."""
        return self._small() and full_subproblem(self._run.prepared, self._search.where).variables() <= _SHARES[0][0]

    def _model(self) -> None:
        """Solve the whole problem as one model, if it is small enough."""
        run = self._run
        if not self._small():
            return
        frame = full_subproblem(run.prepared, self._search.where)
        if frame.variables() > MAX_FULL_MODEL_VARIABLES:
            return
        run.model = Model(frame, evict_for_count=run.options.evict_for_count, exact=True)
        if self._closable():
            return
        share = next(share for most, share in _SHARES if frame.variables() <= most)
        until = self._clock.used() + self._clock.left() * share
        TargetLadder(self._search, run.model, run.known).climb(until - self._clock.used())
        self._prove(until)

    def _small(self) -> bool:
        """Whether there are few enough (class, node) pairs to consider the full model."""
        tables = self._run.tables
        wide = tables.masks.sum(axis=1)[tables.mask_of[self._run.prepared.classes.sample]]
        return int(wide.sum()) <= 2 * MAX_FULL_MODEL_VARIABLES

    def _closable(self) -> bool:
        """Whether to use column generation: the problem's size is suitable and only disruptions can still improve."""
        run = self._run
        options = self._run.options
        score = self._search.score
        cells = len(run.tables.room) * len(run.tables.requests)
        return (
            run.model is not None
            and run.model.builder.size > _SHARES[0][0]
            and run.full
            and cells <= _CELLS * self._clock.left()
            and options.order == "placement-first"
            and not any(score.evicted)
            and not (options.evict_for_count and any(score.unplaced))
        )

    def _close(self) -> None:
        """Narrow the gap between the incumbent's disruptions and their lower bound by column generation."""
        run = self._run
        self._rework(_BEFORE)
        closer = GapCloser(self._search, full_subproblem(run.prepared, self._search.where))
        share = _GENERATE_TIED if run.tied else _GENERATE
        closer.generate(until=self._clock.used() + self._clock.left() * share)
        if not run.tied:
            closer.choose(until=self._clock.limit)
        run.known.weight = closer.bound
        run.known.beside = self._search.score.unplaced
        if closer.proven:
            self._prove()  # otherwise the remaining time is better spent on reducing disruptions

    def _prove(self, until: float | None = None) -> None:
        """Try to prove the incumbent optimal in the remaining time."""
        run = self._run
        if run.model is not None:
            prover = Prover(self._search, run.model, run.known)
            run.proven = prover.prove(self._clock.limit if until is None else until) and run.exact

    def _around(self) -> None:
        self._rework(self._share())
        reworked = self._search.score
        around = NeighbourhoodSearch(self._search, hopeless=self._run.hopeless)
        around.grow(self._clock.limit * _GROW, self._run.known.targets())
        for stage in (self._preempt, self._undo_unneeded_moves):
            if not self._clock.over():
                stage()
        if self._search.score is not reworked:
            self._rework(self._share())
        around.polish(self._clock.limit, failures=_DONE if self._run.model is not None else _NEVER)

    def _share(self) -> float:
        return _REWORK_FULL if self._run.full else _REWORK

    def _rework(self, share: float) -> None:
        """Run ruin-and-recreate trials for a share of the remaining time.

        Trials cannot change which pods are evicted, so they are skipped if the plan evicts pods and the full model is
        available.
        """
        if self._clock.over() or (self._run.model is not None and any(self._search.score.evicted)):
            return
        state = self._run.standing()
        until = self._clock.used() + self._clock.left() * share

        def over() -> bool:
            self._clock.charge(_TRIAL)
            return self._clock.used() >= until or self._clock.over()

        rework(state, self._run.rules, over=over, better=lambda: self._search.offer(state.where))

    def _preempt(self) -> None:
        state = self._run.standing()
        preempt(state, self._run.rules)
        self._search.offer(state.where)

    def _undo_unneeded_moves(self) -> None:
        state = self._run.standing()
        undo_unneeded_moves(state, over=self._clock.over)
        self._search.offer(state.where)
