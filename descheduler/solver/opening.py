"""Creates the solver that a policy selects and wraps it in validation, gang handling and the checker.

A rejected answer is counted, saved for `replay` and replaced by the empty plan. Solvers are imported on demand, because
OR-Tools costs half a second and 200 MB.
"""

import hashlib
import importlib.util
import logging
import time
from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Final

from descheduler.solver import protocol, validation
from descheduler.solver.checker.assignment import Violation
from descheduler.solver.checker.plan import check
from descheduler.solver.problem import Gang, Problem
from descheduler.solver.protocol import Rejected
from descheduler.solver.solution import (
    LARGEST,
    PROVEN,
    UNPROVEN,
    Assignment,
    Options,
    Proof,
    Solution,
    Solver,
    SolverReport,
    Stop,
    conclude,
    doing_nothing,
)
from policies.model.plan import Plan
from policies.values.formatting import INSTALL_OPTIMISER

_LOG = logging.getLogger("descheduler.optimiser.guarding")

_GANG_ROUNDS: Final = 5  # arbitrary; each round drops half of the incomplete gangs and gets half of the remaining time

_MOST_SAVED: Final = 20  # arbitrary; the first few files are enough to diagnose a recurring bug
_MOST_BYTES: Final = 8 * 2**20  # the pod keeps these files in memory; a large problem takes several megabytes
_MAX_REPORTED: Final = 20  # violations reported for one plan


def solve_with_gangs(solver: Solver, problem: Problem, options: Options, stop: Stop) -> Solution:
    """Run a solver that ignores gangs, ensuring that each gang gets at least its minimum of pods or none.

    If the solver leaves gangs incomplete, it is run again without them, so that no pod is moved for a gang that cannot
    start. Each round drops only half of the incomplete gangs. If two gangs compete for the same room, one of them thus
    gets another chance.
    """
    if not problem.gangs:
        return solver.solve(problem, options, stop)
    ends = time.monotonic() + options.time_limit
    closed: set[Gang] = set()
    answers: list[Solution] = []
    for turn in range(1, _GANG_ROUNDS + 1):
        answers.append(solver.solve(_without_gangs(problem, closed), _limited(options, ends, turn), stop))
        incomplete = _incomplete(problem, answers[-1].assignment)
        if not incomplete:
            return _merge_rounds(answers)
        closed.update(incomplete[: (len(incomplete) + 1) // 2])
    answers.append(solver.solve(_without_gangs(problem, problem.gangs), _limited(options, ends, _GANG_ROUNDS), stop))
    return _merge_rounds(answers)


def _limited(options: Options, ends: float, turn: int) -> Options:
    """Return the options with half of the remaining wall-clock and deterministic time."""
    measure = None if options.deterministic is None else options.deterministic / 2**turn
    return replace(options, time_limit=max(0.0, ends - time.monotonic()) / 2, deterministic=measure)


def _without_gangs(problem: Problem, closed: Collection[Gang]) -> Problem:
    """Return the problem with the members of the `closed` gangs made ineligible for every node."""
    if not closed:
        return problem
    items = list(problem.items)
    nowhere = len(problem.eligibility)
    for at in {at for gang in closed for at in gang.members}:
        items[at] = replace(items[at], eligible=nowhere)
    return replace(problem, items=tuple(items), eligibility=(*problem.eligibility, ()))


def _incomplete(problem: Problem, assignment: Assignment) -> list[Gang]:
    """Return the partly placed gangs, lowest priority and least complete first."""
    if len(assignment) != len(problem.items):
        return []  # malformed; the checker reports it
    placed = {gang: sum(assignment[at] is not None for at in gang.members) for gang in problem.gangs}
    found = [gang for gang, count in placed.items() if 0 < count < gang.least]
    return sorted(found, key=lambda gang: (-problem.items[gang.members[0]].tier, placed[gang] / gang.least))


def _merge_rounds(answers: list[Solution]) -> Solution:
    """Return the last answer, with the event counts of all rounds added up.

    If a round dropped a gang, the answer no longer counts as proven optimal.
    """
    first = answers[0]
    last = answers[-1]
    if first is last:
        return last
    counts = sum((Counter(dict(answer.counts)) for answer in answers), Counter[str]())
    return replace(
        last,
        proof=UNPROVEN.get(last.proof, last.proof),
        bounds=first.bounds,
        disruptions_bound=None,
        counts={**counts, "gangs-incomplete": len(answers) - 1},
    )


class GuardedSolver:
    """A solver whose answers are checked. Rejected answers and failed problems are saved in `folder`, if given."""

    def __init__(self, solver: Solver, *, folder: Path | None = None) -> None:
        self.name = solver.name
        self.unchecked = solver
        self._folder = folder

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Return the solver's plan if it passes the checker, otherwise the empty plan."""
        unsound = validation.all_faults(problem, options)
        if unsound:
            _LOG.error("invalid placement problem: %s", "; ".join(unsound[:_MAX_REPORTED]))
            return _unsound(problem, self.name, unsound)
        solution = solve_with_gangs(self.unchecked, problem, options, stop)
        began = time.monotonic()
        violations = check(problem, solution.assignment, options)
        took = time.monotonic() - began
        if violations:
            return self._reject(problem, options, solution, violations)
        if has_failed(solution):
            saved = self._save("failed", problem, options, solution, solution.troubles)
            _LOG.error("solver %s failed (input: %s): %s", self.name, saved or "not saved", dict(solution.counts))
        timings = {**solution.timings, "check": took}
        return _recomputed(problem, options, replace(solution, timings=timings))

    def close(self) -> None:
        close = getattr(self.unchecked, "close", None)
        if close is not None:
            close()

    def _reject(
        self, problem: Problem, options: Options, solution: Solution, violations: tuple[Violation, ...]
    ) -> Solution:
        errors = tuple(str(violation) for violation in violations[:_MAX_REPORTED])
        saved = self._save("rejected", problem, options, solution, errors)
        _LOG.error("rejected a plan from solver %s (%s): %s", self.name, saved or "not saved", "; ".join(errors))
        findings = SolverReport(
            solver=solution.solver,
            timings=solution.timings,
            counts=_added(solution.counts, "rejected"),
            troubles=(*solution.troubles, *errors),
        )
        return conclude(problem, doing_nothing(problem), options, findings)

    def _save(
        self, what: str, problem: Problem, options: Options, solution: Solution, errors: tuple[str, ...]
    ) -> Path | None:
        if self._folder is None:
            return None
        document = Rejected(
            solver=self.name,
            problem=problem,
            options=options,
            assignment=tuple(map(_saveable, solution.assignment)),
            violations=errors,
        )
        content = protocol.encode(document)
        path = self._folder / f"{what}-{hashlib.sha256(content).hexdigest()[:16]}.json"
        try:
            self._folder.mkdir(parents=True, exist_ok=True)
            if len(list(self._folder.glob(f"{what}-*.json"))) >= _MOST_SAVED:
                return None
            if len(content) + sum(file.stat().st_size for file in self._folder.iterdir()) > _MOST_BYTES:
                return None
            path.write_bytes(content)
        except OSError as failed:
            _LOG.warning("could not save the problem for replay: %s", failed)
            return None
        return path


def has_failed(solution: Solution) -> bool:
    """Whether the solution reports a solver bug, such as a crashed worker or an invalid model."""
    return any(name == "crashed" or name.startswith("failed-") for name in solution.counts)


def _unsound(problem: Problem, name: str, unsound: tuple[str, ...]) -> Solution:
    # The vector is omitted, because a malformed problem may refer to tiers that do not exist.
    return Solution(
        assignment=doing_nothing(problem),
        proof=Proof.NOTHING_FOUND,
        solver=name,
        counts={"unsound": 1},
        troubles=unsound[:_MAX_REPORTED],
    )


def _recomputed(problem: Problem, options: Options, solution: Solution) -> Solution:
    """Recompute `vector`, `baseline` and `proof` from the assignment instead of trusting the solver's values."""
    findings = SolverReport(solver=solution.solver, proven=solution.proof in PROVEN)
    verified = conclude(problem, solution.assignment, options, findings)
    return replace(
        solution,
        assignment=verified.assignment,
        proof=verified.proof,
        vector=verified.vector,
        baseline=verified.baseline,
    )


def _saveable(node: object) -> int | str | None:
    """Return a node index in a form that JSON can hold. Any value but an integer or None becomes its `repr`."""
    return node if node is None or type(node) is int else repr(node)


def _added(counts: Mapping[str, int], name: str) -> dict[str, int]:
    return {**counts, name: counts.get(name, 0) + 1}


def why_no_solver(plan: Plan) -> str | None:
    """Return what to install if the policy's solver cannot run."""
    if plan.solver != "command" and importlib.util.find_spec("ortools") is None:
        return f"plans need OR-Tools: {INSTALL_OPTIMISER}"
    return None


def open_solver(plan: Plan, *, resident: bool, folder: Path | None = None) -> GuardedSolver:
    """Return the policy's solver. Every answer is checked, and rejected answers are saved in `folder`.

    With `resident`, the solver runs in a worker process, which can be cancelled promptly and whose crash does not
    affect the caller. An external command always runs in its own process.
    """
    return GuardedSolver(_solver(plan, resident=resident), folder=folder)


def options_of(plan: Plan, *, seed: int = 1, workers: int = 2, deterministic: float | None = None) -> Options:
    return Options(
        time_limit=plan.time_limit,
        order=plan.order,
        evict_for_count=plan.evict_for_count,
        price=None if plan.price == "any" else min(plan.price, LARGEST),
        seed=seed,
        workers=workers,
        deterministic=deterministic,
    )


def _solver(plan: Plan, *, resident: bool) -> Solver:
    if plan.solver == "command":
        from descheduler.solver.command import CommandSolver  # noqa: PLC0415 - only where it is chosen

        return CommandSolver(plan.command)
    if resident:
        from descheduler.solver.worker import ResidentSolver  # noqa: PLC0415 - only where it is chosen

        return ResidentSolver(plan.solver)
    return in_process(plan.solver)


def in_process(name: str) -> Solver:
    """Return the built-in solver with this name. It runs in this process, and its answers are not checked."""
    if name == "released":
        from descheduler.solver.baselines.released import ReleasedSolver  # noqa: PLC0415 - it imports OR-Tools

        return ReleasedSolver()
    if name == "repaired":
        from descheduler.solver.baselines.repaired import RepairedSolver  # noqa: PLC0415 - it imports OR-Tools

        return RepairedSolver()
    if name == "bayplan":
        from descheduler.solver.stages import BayplanSolver  # noqa: PLC0415 - it imports OR-Tools

        return BayplanSolver()
    raise ValueError(f"unknown solver {name!r}: expected bayplan, released or repaired")


def replay(saved: Rejected, solver: GuardedSolver, stop: Stop) -> Iterator[str]:
    """Check and solve a saved problem again, and yield the lines of a report.

    The report starts with the errors that were saved with the problem.
    """
    problem = saved.problem
    yield f"solver {saved.solver}, {len(problem.items)} pods on {len(problem.sites)} nodes; original errors:"
    yield from _indented(saved.violations)
    still = tuple(map(str, check(problem, saved.assignment, saved.options)))  # type: ignore[arg-type]  # checks the type
    yield "the current checker " + ("rejects the saved answer:" if still else "accepts the saved answer")
    yield from _indented(still)
    began = time.monotonic()
    solution = solver.solve(problem, saved.options, stop)
    took = time.monotonic() - began
    if has_failed(solution):
        yield f"solver {solver.name} failed on replay after {took:.2f} s"
    else:
        refused = solution.counts.get("rejected") or solution.counts.get("unsound")
        verdict = "rejects" if refused else "accepts"
        yield f"solver {solver.name} answered in {took:.2f} s; the checker {verdict} the new answer: {solution.proof}"
    yield from _indented(solution.troubles)


def _indented(lines: tuple[str, ...]) -> Iterator[str]:
    return (f"  {line}" for line in lines)
