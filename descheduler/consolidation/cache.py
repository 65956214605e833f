"""Caches the latest answer to "which nodes could go", and solves again only when that may give another one."""

import logging
import math
from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from descheduler.consolidation.load import fully_measured
from descheduler.consolidation.search import find_checking_surges_last, find_consolidation
from descheduler.consolidation.survey import ConsolidationInput
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.problem.by_purpose import SolveInput
from descheduler.plans.problem.objective_limits import limit_steps
from descheduler.plans.requests import StopOnRequest
from descheduler.plans.solve.request_solver import RequestSolver
from descheduler.solver.consolidation.problem import Consolidation as Solved
from descheduler.solver.consolidation.problem import ConsolidationProblem
from descheduler.solver.consolidation.solving import consolidate
from descheduler.solver.solution import Options, Solver, Stop
from policies.consolidation.peaks import RequestPeaks, explain_dip, with_wider_margin
from policies.model.policy import Policy
from policies.plans.lifecycle import SolveConditions, state_hash
from policies.values.cluster import Node, newly_ready
from policies.values.consolidation import Consolidation, Stay, StayReason
from policies.values.formatting import format_count
from policies.values.handover import ConsolidationReport, StayingNode
from policies.values.plans import CONSOLIDATION
from policies.values.pods import Pod
from policies.values.signals import NodeStanding

_LOG: Final = logging.getLogger("descheduler.plans.consolidation.answers")
_SOLVE_EVERY: Final = 300.0  # seconds; in a cluster that changes all the time, solving takes 3% of a core
_SOLVE_ANYWAY: Final = 3600.0  # seconds; load and rests change while pods and nodes do not
_MORE_MEASURED: Final = 1.25  # as after a start or an outage of the signals; a new node among many is no reason
_REPAIR_SECONDS: Final = 2.0  # for the pods of a few nodes

_Search = tuple[ConsolidationProblem, Solved]


class CancelledError(Exception):
    """Another plan was requested during a solve."""


@dataclass(slots=True)
class Answers:
    """The latest whole answer, if there is one. A solve that gives way to another plan raises `CancelledError`."""

    latest: Consolidation | None = None
    _state: str = ""
    _policy_hash: str = ""
    _solved_at: float = -math.inf
    _due_at: float = -math.inf
    _dip: float = 0.0
    _measured: int = field(default=0, init=False)  # nodes whose load was known when a solve was last due
    _single: Consolidation | None = None
    _searched: _Search | None = None
    _peaks: RequestPeaks = field(default_factory=RequestPeaks)

    def expire(self) -> None:
        """Solve at the next opportunity, if the cluster has changed."""
        self._due_at = -math.inf

    def refresh(self, request_solver: RequestSolver, question: SolveInput, closed: Collection[str]) -> Consolidation:
        """Return the latest answer, after solving again if that is due."""
        at = request_solver.deps.clock.monotonic()
        latest = self.latest
        dip = self._peaks.record(question.context, at=at)
        measured = len(fully_measured(question.measured))
        due = at >= self._due_at or measured > _MORE_MEASURED * self._measured
        if latest is not None and question.policy_hash == self._policy_hash and not due:
            return latest
        state = f"{_state_of(question)} {dip}"
        if latest is None or state != self._state or _may_pass(latest) or at - self._solved_at >= _SOLVE_ANYWAY:
            widened = replace(question, context=with_wider_margin(question.context, dip))
            answer = explain_dip(self._find(request_solver, _input_of(widened, closed)), dip)
            if dip and not {*closed} <= {*answer.names}:  # closed nodes need only the plain margin
                answer = self._find(request_solver, replace(_input_of(question, closed), only=frozenset(closed)))
            if latest is None or answer.names != latest.names:
                _LOG.info("consolidation: %s", summarize(answer))
            self.latest = latest = answer
            self._dip = dip
            self._single = None
            self._state = state
            self._policy_hash = question.policy_hash
            self._solved_at = at
        self._due_at = at + _SOLVE_EVERY
        self._measured = measured
        return latest

    def find_single(
        self, request_solver: RequestSolver, question: SolveInput, closed: Collection[str]
    ) -> Consolidation:
        """Return an answer with one node besides the closed ones. It is solved once for each whole answer."""
        if self._single is None:
            whole = _input_of(replace(question, context=with_wider_margin(question.context, self._dip)), closed)
            limit = min(question.time_limit, _REPAIR_SECONDS)
            self._single = self._find(request_solver, replace(whole, most_nodes=len(closed) + 1, time_limit=limit))
        return self._single

    def repair(self, request_solver: RequestSolver, question: SolveInput, closed: Collection[str]) -> Consolidation:
        """Find new moves for the closed nodes alone, sparing the other nodes of the whole answer if possible."""
        small = replace(
            _input_of(question, closed), only=frozenset(closed), time_limit=min(question.time_limit, _REPAIR_SECONDS)
        )
        spared = frozenset(() if self.latest is None else self.latest.names).difference(closed)
        answer = self._find(request_solver, replace(small, avoid=spared))
        if spared and len(answer.nodes) < len(closed):
            self.expire()
            answer = self._find(request_solver, small)
        return answer

    def _find(self, request_solver: RequestSolver, question: ConsolidationInput) -> Consolidation:
        queue = request_solver.queue
        stop = StopOnRequest(request_solver.queue)
        solver = _RememberingSolver(request_solver.solver.solver(), request_solver.deps, self._searched)
        queue.computing = CONSOLIDATION
        try:
            answer = find_checking_surges_last(question, partial(find_consolidation, stop=stop, solver=solver))
        finally:
            queue.computing = ""
        if stop.is_set():
            raise CancelledError
        self._searched = solver.searched
        return answer


@dataclass(slots=True)
class _RememberingSolver:
    """Does not repeat the last search, and counts the others. Time alone often changes nothing in a problem."""

    solver: Solver
    deps: PlanDependencies
    searched: _Search | None

    def consolidate(self, problem: ConsolidationProblem, options: Options, stop: Stop) -> Solved:
        timeless = _without_ages(problem)
        if self.searched is not None and self.searched[0] == timeless:
            return self.searched[1]
        began = self.deps.clock.monotonic()
        metrics = self.deps.metrics
        found = consolidate(problem, options, stop, solver=self.solver)
        metrics.solves.labels(CONSOLIDATION, "proven" if found.proven else "unproven").inc()
        metrics.solve_seconds.observe(self.deps.clock.monotonic() - began)
        self.searched = None if found.troubles else (timeless, found)
        return found


def _without_ages(consolidation: ConsolidationProblem) -> ConsolidationProblem:
    """Return a problem without the pods' ages, which only break ties."""
    items = tuple(replace(item, keep_first=0.0) for item in consolidation.problem.items)
    return replace(consolidation, problem=replace(consolidation.problem, items=items))


def _input_of(question: SolveInput, closed: Collection[str]) -> ConsolidationInput:
    return ConsolidationInput(
        context=question.context,
        time_limit=question.time_limit,
        measured=question.measured,
        must_empty=frozenset(closed),
        resting=question.resting,
        enforcing=question.context.policy.consolidates,
    )


def _state_of(question: SolveInput) -> str:
    context = question.context
    standings = question.measured.standings
    cluster = context.cluster
    known = fully_measured(question.measured)
    conditions = SolveConditions(
        policy_hash=question.policy_hash,
        closed=[
            name for name in cluster.nodes if not (name in known and _has_headroom(standings[name], context.policy))
        ],
        allowed=limit_steps(context.tolerances),
        young=newly_ready(cluster, context.policy.plan.eviction.min_pod_age),
        fixed=[f"{annotated.name} {sorted(annotated.annotations)}" for annotated in _annotated(question)],
    )
    named = frozenset(uid for use in question.measured.use.values() for uid in use)
    return f"{state_hash(cluster, conditions)} {hash(named)}"


def _has_headroom(standing: NodeStanding, policy: Policy) -> bool:
    return standing.filter_buoyancy is not None and standing.filter_buoyancy >= policy.buoyancy.filter_below


def _annotated(question: SolveInput) -> list[Node | Pod]:
    cluster = question.context.cluster
    everything: tuple[Node | Pod, ...] = (*cluster.nodes.values(), *cluster.pods.values())
    return [node_or_pod for node_or_pod in everything if node_or_pod.annotations]


def _may_pass(answer: Consolidation) -> bool:
    """Return whether the search failed, or a node is pinned only for the time being."""
    passing = (stay.pins and not stay.pins[0].lasting for stay in answer.stays.values())
    return bool(answer.failure) or any(passing)


def summarize(answer: Consolidation) -> str:
    if answer.failure:
        return f"the search for nodes to empty failed: {answer.failure}"
    if not answer.nodes:
        return "no node could be emptied"
    return f"{format_count(len(answer.nodes), 'node')} could be emptied in {format_count(len(answer.moves), 'move')}"


def to_report(answer: Consolidation, policy: Policy) -> ConsolidationReport:
    """Return an answer as it is published. The nodes that the fewest pods pin come first among those that stay."""
    staying = sorted(
        answer.stays.items(), key=lambda pair: (pair[1].reason is not StayReason.PINNED, len(pair[1].pins))
    )
    nodes = tuple(_staying_node(name, stay) for name, stay in staying)
    return ConsolidationReport(
        at=answer.at,
        mode="enforce" if policy.consolidates else "observe",
        node_count=len(answer.nodes),
        moves=len(answer.moves),
        bound=answer.nodes_bound,
        removable={node.name: node.moves for node in answer.nodes},
        staying=nodes,
        staying_by_reason=Counter(node.reason for node in nodes),
    )


def _staying_node(name: str, stay: Stay) -> StayingNode:
    if not stay.pins:
        return StayingNode(name=name, reason=str(stay.reason), message=stay.message)
    return StayingNode(name=name, reason=stay.pins[0].check, message=stay.pins[0].message, pod=stay.pins[0].pod)
