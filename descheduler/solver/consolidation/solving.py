"""Solves a consolidation problem, in this process or in a solver's worker, and has the checker judge the answer."""

import logging
import time
from collections.abc import Iterator
from dataclasses import replace
from typing import Final, Protocol, runtime_checkable

from descheduler.solver import validation
from descheduler.solver.checker.consolidation import check_consolidation
from descheduler.solver.consolidation.problem import Consolidation, ConsolidationProblem
from descheduler.solver.opening import GuardedSolver
from descheduler.solver.solution import Options, Solver, Stop

_LOG = logging.getLogger("descheduler.optimiser.guarding")
_MAX_REPORTED: Final = 20
_HEAVIEST: Final = 2**31  # keeps sums over all nodes exact, also with the bonus for closed nodes


@runtime_checkable
class Consolidating(Protocol):
    """A solver that runs the search for a consolidation itself, as a resident worker does."""

    def consolidate(self, consolidation: ConsolidationProblem, options: Options, stop: Stop, /) -> Consolidation:
        """Return the best consolidation found, unchecked."""
        ...


def consolidate(
    consolidation: ConsolidationProblem, options: Options, stop: Stop, *, solver: Solver | Consolidating | None = None
) -> Consolidation:
    """Return the best consolidation found. If anything fails, the answer empties no node and says why.

    If `solver` has a resident worker, the search runs there. It is Bayplan's own search in either case.
    """
    faults = (
        *validation.all_faults(consolidation.problem, options),
        *_faults(consolidation),
        *_limit_faults(consolidation),
    )
    if faults:
        return _failed("invalid consolidation problem", faults)
    inner = solver.unchecked if isinstance(solver, GuardedSolver) else solver
    if isinstance(inner, Consolidating):
        answer = inner.consolidate(consolidation, options, stop)
    else:
        from descheduler.solver.consolidation.stages import search  # noqa: PLC0415 - a worker may do the search

        answer = search(consolidation, options, stop)
    began = time.monotonic()
    violations = check_consolidation(consolidation, answer.nodes, answer.moves)
    if violations:
        return _failed("rejected a consolidation", tuple(map(str, violations)))
    return replace(answer, timings={**answer.timings, "check": time.monotonic() - began})


def _failed(what: str, errors: tuple[str, ...]) -> Consolidation:
    _LOG.error("%s: %s", what, "; ".join(errors[:_MAX_REPORTED]))
    return Consolidation(troubles=errors[:_MAX_REPORTED])


def _faults(consolidation: ConsolidationProblem) -> Iterator[str]:
    problem = consolidation.problem
    sites = range(len(problem.sites))
    for item in problem.items:
        if item.node is None or item.must_leave:
            yield f"pod {item.key}: expected a running pod that may stay on its node"
    for site, weight in consolidation.weights.items():
        if site not in sites:
            yield f"weights: expected node indices below {len(sites)}, got {site}"
        if not 1 <= weight <= _HEAVIEST:
            yield f"weights[{site}]: expected 1 to {_HEAVIEST}, got {weight}"
    for site in sorted(consolidation.closed - consolidation.weights.keys()):
        yield f"closed: expected nodes that have a weight, got {site}"


def _limit_faults(consolidation: ConsolidationProblem) -> Iterator[str]:
    problem = consolidation.problem
    sites = range(len(problem.sites))
    for at, margin in enumerate(consolidation.margins):
        if not 0 <= margin.share <= 1:
            yield f"margins[{at}].share: expected 0 to 1, got {margin.share}"
        if margin.resource not in range(len(problem.resources)) or any(site not in sites for site in margin.sites):
            yield f"margins[{at}]: expected a resource and nodes of the problem"
    for name, limit in (("max_nodes", consolidation.max_nodes), ("max_departures", consolidation.max_departures)):
        if limit is not None and limit < 0:
            yield f"{name}: expected 0 or more, got {limit}"
