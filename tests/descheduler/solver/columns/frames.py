"""Frames of whole problems, for the tests of columns."""

import threading

from descheduler.solver.arrays import classify, tabulate
from descheduler.solver.clock import SolveClock
from descheduler.solver.columns.generation import UnplacedAllowance
from descheduler.solver.columns.pricing import Knapsacks, build_knapsacks
from descheduler.solver.cpsat.variables import PreparedProblem, Subproblem, full_subproblem
from descheduler.solver.problem import Problem
from descheduler.solver.search import CpSatRunner, IncumbentSearch
from descheduler.solver.solution import Options

QUICK = Options(deterministic=5.0, workers=1)


def frame_of(problem: Problem) -> Subproblem:
    """Return the frame of all pods and nodes, as they are."""
    tables = tabulate(problem)
    return full_subproblem(PreparedProblem(problem, tables, classify(problem, tables)), tables.origin)


def loads_of(problem: Problem) -> Knapsacks:
    """Return what its nodes may hold."""
    return build_knapsacks(frame_of(problem))


def allowance_of(frame: Subproblem, unplaced: tuple[int, ...]) -> UnplacedAllowance:
    """Return that so many pods by tier may have no place."""
    tables, classes = frame.prepared.tables, frame.prepared.classes
    return UnplacedAllowance(
        tier=tables.tier[frame.sample], pending=(classes.size - classes.run)[frame.kinds], unplaced=unplaced
    )


def search_of(frame: Subproblem, options: Options = QUICK) -> IncumbentSearch:
    """Return a search that has found nothing yet."""
    stop = threading.Event()
    clock = SolveClock(options, stop, pods=len(frame.where))
    return IncumbentSearch(frame.prepared, options, clock, CpSatRunner(stop))
