"""The controller of consolidation: it closes the cheapest nodes and submits their moves as plans.

`cache.py` says which nodes could go, and `closed_nodes.py` opens closed nodes again.
"""

import logging
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import filterfalse
from typing import Final

from descheduler.consolidation.cache import Answers, CancelledError, summarize, to_report
from descheduler.consolidation.closed_nodes import ClosedNodeController
from descheduler.consolidation.recheck import check_moves
from descheduler.plans.plan_run import PlanRun
from descheduler.plans.problem.by_purpose import SolveInput
from descheduler.plans.solve.measured_use import pods_concerned
from descheduler.plans.solve.request_solver import CANCELLED, OBSERVED, STANDBY, PlanningResult, RequestSolver
from policies.consolidation.batches import group_by_node, next_moves, outstanding, own_moves, seconds_needed
from policies.consolidation.objective_misses import pod_that_needs
from policies.consolidation.pins import UNMEASURED
from policies.consolidation.quiet import unquiet_nodes
from policies.consolidation.spare_room import FreeRoom, free_room
from policies.eviction.checks.order import cluster_halts
from policies.eviction.context import EvictionContext
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.eviction.steering import why_plans_would_miss
from policies.eviction.verdict.intents import NO_DESTINATION
from policies.model.fields import duration_text
from policies.plans.observed import for_consolidation
from policies.plans.purposes.consolidation import EmptyNodes
from policies.values.cluster import is_closed
from policies.values.consolidation import Consolidation, Move
from policies.values.evictions import Refusal
from policies.values.formatting import format_count, format_duration
from policies.values.handover import closed_until, rests_until
from policies.values.plans import PlanPhase
from sources.kube import api

_LOG: Final = logging.getLogger("descheduler.plans.consolidation.emptying")
WAITING: Final = "consolidation-waits"
"""Consolidation waits before it empties another node.

What to do: Run `bayplan status` to see what it waits for.
"""
NODE_CLOSED: Final = "node-closed"
"""Bayplan has tainted a node for removal instead of making a plan.

What to do: No action is needed.
"""
SINGLE_RUN: Final = "a single run closes no node, because it could not open it again in time; run a Deployment"
NO_RIGHT: Final = "the descheduler may not taint nodes: write `enabled: true` under `consolidation` into values.yaml"

_CHECK_EVERY: Final = 60.0  # seconds, while the same safety checks hold the moves back, or none is left
_RETRY_FORBIDDEN: Final = 300.0
_MOST_TRIED: Final = 10  # nodes of an answer; each costs a check of the whole cluster
_MOST_NAMED: Final = 200  # pods; few enough to be queried by name
_MOST_FAILURES: Final = 3  # plans in a row
_DEPEND_ON_LOAD: Final = frozenset({NO_DESTINATION, UNMEASURED})
_EMPTYING_SHARE: Final = 0.5  # of `removeWithin`; the rest is the autoscaler's


@dataclass(slots=True)
class Consolidator:
    """Takes consolidation's steps. It is called only from the planner's thread.

    `_moves` has the moves for each closed node. They are lost with the process, whose successor opens the nodes
    or finds new moves. `_when_found` is the free room that they began with. `_named` has the UIDs of the pods that
    searches must measure by name.
    """

    closed_nodes: ClosedNodeController
    answers: Answers = field(default_factory=Answers)
    _moves: dict[str, tuple[Move, ...]] = field(default_factory=dict)
    _doubted_at: dict[str, float] = field(default_factory=dict)
    _planned: str = ""  # the node that the last plan was for
    _waits_for: tuple[str, ...] = ()  # the safety checks that hold the next moves back
    _failures: int = 0
    _checked_at: float = -math.inf
    _forbidden_until: float = -math.inf
    _named: list[str] = field(default_factory=list, init=False)
    _when_found: FreeRoom | None = field(default=None, init=False)

    def serve(self, solver: RequestSolver) -> PlanningResult:
        """Take the next step, which is a plan only while a closed node has pods that may move."""
        decided = self.decide(solver)
        if isinstance(decided, PlanningResult):
            return decided
        result = PlanRun(replace(solver, request=replace(solver.request, purpose=decided))).plain()
        self.learn(result, by_hand=solver.memory.recovery.stopped_by_hand(solver.deps.reader.now()))
        return result

    def decide(self, solver: RequestSolver) -> EmptyNodes | PlanningResult:
        """Return the moves of the next plan, or else what was done or is awaited."""
        deps = solver.deps
        if self.closed_nodes.can_close and not deps.leads():
            return PlanningResult(outcome=STANDBY)
        question = solver.question(solver.loaded.policy.plan.time_limit, observing=False)
        if isinstance(question, PlanningResult):
            return question
        question = replace(question, context=for_consolidation(question.context))
        held = self.closed_nodes.held() & question.context.cluster.nodes.keys()
        names = (name for name in (*self._moves, *sorted(held)) if name in held)  # in the order of their closing
        self._moves = {name: outstanding(self._moves.get(name, ()), question.context) for name in names}
        try:
            decided = self._decide(solver, self._with_named_pods(solver, question))
        except CancelledError:
            return PlanningResult(outcome=CANCELLED)
        self.closed_nodes.last_pods = frozenset(
            move.uid for moves in self._moves.values() for move in moves if move.by_drain
        )
        self._publish(solver, decided)
        return decided

    def learn(self, result: PlanningResult, *, by_hand: bool) -> None:
        """Take the result of a plan, and give its node up if an operator aborted it or plans keep failing."""
        if result.outcome == PlanPhase.COMPLETED:
            self._failures = 0
        elif result.plan is not None and not result.for_nothing:
            self._failures += 1
        if by_hand or self._failures >= _MOST_FAILURES:
            why = "an operator aborted its plan" if by_hand else f"{self._failures} plans in a row failed"
            self._failures = 0
            self._give_up(self._planned, f"{why}: {result.detail}")

    def _decide(self, solver: RequestSolver, question: SolveInput) -> EmptyNodes | PlanningResult:
        policy = question.context.policy
        if not policy.consolidates or not self.closed_nodes.can_close:
            found = summarize(self.answers.refresh(solver, question, ()))
            if policy.consolidates:
                _LOG.warning("%s", SINGLE_RUN)
            return PlanningResult(outcome=OBSERVED, detail=f"{found}; {SINGLE_RUN}" if policy.consolidates else found)
        context = replace(question.context, controls=solver.deps.controls.read(policy))
        if self._moves and (decided := self._empty_closed(solver, question, context)) is not None:
            return decided
        answer = self.answers.refresh(solver, question, self._moves)
        why = self._why_not_close(solver, context) if answer.nodes else ""
        return self._close_any(solver, question, context, answer) if why is None else _waiting(why)

    # ------------------------------------------------------------------ emptying the closed nodes

    def _empty_closed(
        self, solver: RequestSolver, question: SolveInput, context: EvictionContext
    ) -> EmptyNodes | PlanningResult | None:
        """Return the next plan for the closed nodes, or why it must wait. Return None if they are all empty."""
        at = solver.deps.clock.monotonic()
        waited_for = self._waits_for
        decided = self._next_plan(context)
        if isinstance(decided, EmptyNodes) or self._waits_for != waited_for or at - self._checked_at >= _CHECK_EVERY:
            self._checked_at = at
            refusal = self._check(solver, question, self._moves, self._when_found)
            if refusal is not None and refusal.check == UNKNOWN_LOAD:
                return _waiting(f"a closed node waits: {refusal.message}")
            if refusal is not None:
                repaired = self._repair(solver, self._with_named_pods(solver, question))
                return self._next_plan(context) if repaired else _waiting("no safe moves were found for a closed node")
            self._doubted_at.clear()
        return decided

    def _next_plan(self, context: EvictionContext) -> EmptyNodes | PlanningResult | None:
        """Return the next moves of one node. The nodes take turns only while one has to wait."""
        waiting = None
        self._waits_for = ()
        for name in list(self._moves):
            if not (moves := own_moves(self._moves[name])):
                continue
            if not is_closed(context.cluster.nodes[name]):
                return _waiting(f"the watch does not show the taint of {name} yet")
            found = next_moves(moves, context)
            left = (closed_until(context.cluster.nodes[name]) or 0.0) - context.now
            if found.failure is not None:
                self._give_up(name, found.failure.message)
            elif seconds_needed(moves, context) > left:
                self._give_up(name, f"its {format_count(len(moves), 'move')} would not end before its deadline")
            elif (pod := pod_that_needs(name, self.closed_nodes.misses.counted, context)) is not None:
                waiting = waiting or _waiting(f"{name} is not emptied while {pod} misses its objective on {pod.node}")
            elif found.moves:
                self._planned = name
                return EmptyNodes(
                    targets={move.uid: move.target for move in found.moves},
                    surge_only=frozenset(move.uid for move in found.moves if move.surge_only),
                    node=name,
                )
            elif found.refusal is not None:
                self._waits_for += (found.refusal.check,)
                waiting = waiting or _waiting(f"{name} is not empty yet: {found.refusal}")
        return waiting

    def _check(
        self,
        solver: RequestSolver,
        question: SolveInput,
        moves: dict[str, tuple[Move, ...]],
        when_found: FreeRoom | None = None,
    ) -> Refusal | None:
        """Return why these moves no longer empty their nodes safely, by their pods' own use, or None."""
        context = question.context
        every = [move for node_moves in moves.values() for move in node_moves]
        pods = [context.cluster.pods[move.uid] for move in every if move.uid in context.cluster.pods]
        samples = solver.deps.measure(pods).samples
        if samples.failure is not None:
            return Refusal(UNKNOWN_LOAD, f"the use of its pods could not be read: {samples.failure}")
        measured = question.measured.with_use(samples.use)
        refusal = check_moves(context, every, moves.keys(), measured=measured, when_found=when_found)
        if refusal is not None:
            _LOG.debug("the moves that empty %s are outdated: %s", ", ".join(moves), refusal)
            named = (pod.uid for pod in pods_concerned(pods, (move.target for move in every), context))
            self._named = [*dict.fromkeys((*named, *self._named))][:_MOST_NAMED]
        return refusal

    def _with_named_pods(self, solver: RequestSolver, question: SolveInput) -> SolveInput:
        """Add the own use of the pods whose moves were refused, or a search would propose them again."""
        pods = question.context.cluster.pods
        self._named = [uid for uid in self._named if uid in pods]
        if not self._named:
            return question
        use = solver.deps.measure([pods[uid] for uid in self._named]).samples.use
        return replace(question, measured=question.measured.with_use(use))

    def _repair(self, solver: RequestSolver, question: SolveInput) -> bool:
        """Find new moves for the closed nodes. Return False if one of them cannot be emptied.

        Such a node is given up at once if a pod pins it for good. Otherwise it gets a second chance a minute later,
        since a pod's start or a gap in the metrics may be the cause.
        """
        at = solver.deps.clock.monotonic()
        closed = list(self._moves)
        answer = self.answers.repair(solver, question, closed)
        if answer.failure:
            return False
        self._moves |= group_by_node(answer)
        self._doubted_at = {name: self._doubted_at.get(name, at) for name in closed if name not in answer.names}
        # A doubted node keeps its old moves, which the state that refused them must not excuse later.
        self._when_found = None if self._doubted_at else free_room(question.context)
        for name, since in self._doubted_at.items():
            stay = answer.stays.get(name)
            pins = () if stay is None else stay.pins
            if at - since >= _CHECK_EVERY or any(pin.lasting and pin.check not in _DEPEND_ON_LOAD for pin in pins):
                self._give_up(name, "no moves were found" if stay is None else stay.message)
        return not self._doubted_at

    def _give_up(self, name: str, why: str) -> None:
        self._moves.pop(name, None)
        self.answers.expire()
        self.closed_nodes.give_up(name, f"it can no longer be emptied: {why}")

    # ------------------------------------------------------------------ closing another node

    def _why_not_close(self, solver: RequestSolver, context: EvictionContext) -> str | None:
        if solver.deps.clock.monotonic() < self._forbidden_until:
            return NO_RIGHT
        closed = [node.name for node in context.cluster.nodes.values() if is_closed(node)]
        if len(closed) >= (most := context.policy.plan.consolidation.max_nodes):
            return f"{format_count(len(closed), 'node')} closed, plan.consolidation.maxNodes is {most}"
        if leaving := sorted({*closed} - self._moves.keys()):
            return f"{leaving[0]} is about to be removed or opened"
        if why := solver.deps.replicas.absent() or why_plans_would_miss(context):
            return why
        halt = next(cluster_halts(context), None)
        return None if halt is None else str(halt)

    def _close_any(
        self, solver: RequestSolver, question: SolveInput, context: EvictionContext, answer: Consolidation
    ) -> PlanningResult:
        """Close a node of the answer or, if none can go first, the best node that can be emptied on its own.

        With pod affinity, the moves of each node in an answer may depend on those of another.
        """
        closed = {*self._moves}
        unquiet = unquiet_nodes(context, self.closed_nodes.troubles())
        result = self._close_next(solver, question, context, answer, unquiet)
        others = (context.cluster.nodes.keys() & answer.names) - closed
        if self._moves.keys() != closed or len(others) <= 1 or others <= unquiet.keys():
            return result
        single = self.answers.find_single(solver, question, closed)
        second = self._close_next(solver, question, context, single, unquiet) if single.nodes else result
        return result if self._moves.keys() == closed else second

    def _close_next(
        self,
        solver: RequestSolver,
        question: SolveInput,
        context: EvictionContext,
        answer: Consolidation,
        unquiet: Mapping[str, str],
    ) -> PlanningResult:
        """Close the cheapest quiet node of the answer whose moves still hold and fit the limits."""
        nodes = context.cluster.nodes
        reasons = []
        grouped = group_by_node(answer)
        names = [name for name in answer.names if name in nodes and name not in self._moves]
        if nodes.keys().isdisjoint(answer.names):  # all have been removed
            self.answers.expire()
        tried = 0
        for name in filterfalse(unquiet.__contains__, names):
            if solver.queue.waits:  # in a large cluster, each check takes seconds
                raise CancelledError
            moves = outstanding(grouped[name], context)
            if (why := _why_too_slow(name, own_moves(moves), context)) is not None:
                reasons.append(f"{name} stays open: {why}")
            elif (refusal := self._check(solver, question, self._moves | {name: moves})) is None:
                return self._close(solver, context, name, moves)
            elif refusal.check == UNKNOWN_LOAD:
                return _waiting(f"{name} stays open: {refusal.message}")
            else:
                reasons.append(f"the moves that empty {name} are outdated")
                self.answers.expire()
                if (tried := tried + 1) >= _MOST_TRIED:
                    break
        return _waiting(next(filter(None, (*reasons, *map(unquiet.get, names))), ""))

    def _close(
        self, solver: RequestSolver, context: EvictionContext, name: str, moves: tuple[Move, ...]
    ) -> PlanningResult:
        self._moves[name] = moves  # first, as a call that gets no answer may close the node all the same
        self._when_found = free_room(context)
        self._failures = 0
        self._doubted_at = {}
        try:
            closed = self.closed_nodes.close(name, context.cluster, moves=len(own_moves(moves)))
        except api.ApiError as error:
            if not isinstance(error, api.Forbidden):
                _LOG.warning("failed to close node %s: %s", name, error)
                return _waiting(f"{name} could not be closed: {error}")
            _LOG.warning("%s (%s)", NO_RIGHT, error)
            self._forbidden_until = solver.deps.clock.monotonic() + _RETRY_FORBIDDEN
            return _waiting(NO_RIGHT)
        return PlanningResult(outcome=NODE_CLOSED, detail=name) if closed else _waiting(f"{name} has just changed")

    # ------------------------------------------------------------------ publishing

    def _publish(self, solver: RequestSolver, decided: EmptyNodes | PlanningResult) -> None:
        deps = solver.deps
        policy = solver.loaded.policy
        answer = self.answers.latest
        if answer is None or not deps.leads():
            return
        waiting = decided.detail if isinstance(decided, PlanningResult) and decided.outcome == WAITING else ""
        if policy.consolidates and not self.closed_nodes.can_close:
            waiting = SINGLE_RUN
        report = replace(to_report(answer, policy), closed=self.closed_nodes.closed, waiting=waiting)
        deps.metrics.removable.set(report.node_count)
        deps.reporter.write_consolidation(report)


def _why_too_slow(name: str, moves: Sequence[Move], context: EvictionContext) -> str | None:
    """Return why a node could not be emptied in time if it were closed now, or None."""
    if (until := rests_until(context.cluster.nodes[name]) or 0.0) > context.now:
        return f"it is backing off for another {format_duration(until - context.now)}"
    if not moves:
        return None
    within = context.policy.plan.consolidation.remove_within
    needed = seconds_needed(moves, context)
    if needed > _EMPTYING_SHARE * within:
        if math.isinf(needed):
            return "a limit of 0 forbids its moves"
        limit = f"more than half of plan.consolidation.removeWithin ({duration_text(within)})"
        return f"its {format_count(len(moves), 'move')} would take {format_duration(needed)}, {limit}"
    found = next_moves(moves, context)
    return None if found.moves else str(found.refusal)


def _waiting(why: str) -> PlanningResult:
    return PlanningResult(outcome=WAITING, detail=why)
