"""The input and result of a solve, and the problem that is posed for each purpose of a plan."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from operator import add
from typing import Final

import numpy as np

from descheduler.plans.measurements import NOTHING_MEASURED, LoadMeasurements
from descheduler.plans.problem.builder import BuiltProblem, build
from descheduler.plans.problem.kept_room import build_for_room
from descheduler.plans.problem.objective_limits import limit_steps
from descheduler.plans.problem.partition import PodsToJudge
from descheduler.plans.problem.relief import for_relief
from descheduler.plans.problem.shortlist import shortlisted_pods
from descheduler.solver.solution import PROVEN, Solution
from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.context import EvictionContext
from policies.eviction.kept_room import kept_room
from policies.eviction.verdict.judging import GONE
from policies.plans.kept_room import moves_left, why_not_quiet
from policies.plans.lifecycle import SolveConditions, SolvedStates, SolveLoad, state_hash
from policies.plans.purposes.base import PlanPurpose, RelieveNodes
from policies.plans.purposes.consolidation import EmptyNodes
from policies.plans.purposes.kept_room import ROOM_LIMITS
from policies.plans.purposes.registry import PENDING_PODS
from policies.plans.purposes.violations import MendViolations
from policies.values.cluster import newly_ready
from policies.values.evictions import Refusal
from policies.values.plans import KEEP_ROOM, RELIEF, RULE, VIOLATIONS, Plan
from policies.values.pods import Pod

NOTHING_PENDING: Final = "nothing-pending"
"""No pod needs a plan.

What to do: No action is needed.
"""
SAME_STATE: Final = "same-state"
"""The cluster has not changed since the last search.

What to do: Read that search's result in the pod's Event `NoPlan`.
"""
ROOM_KEPT: Final = "room-kept"
"""All the capacity that `plan.keepRoom` asks for is free.

What to do: No action is needed.
"""
NOT_QUIET: Final = "not-quiet"
"""The nodes have not been quiet for `plan.room.quietFor`.

What to do: Wait.
"""
NO_SUITABLE_NODE: Final = "no-suitable-node"
"""No node could offer the capacity that `plan.keepRoom` asks for.

What to do: Check the entry's requests, selector and tolerations.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class SolveInput:
    """The input of one solver run. `time_limit` is in seconds.

    `relief` has the pods that must leave their nodes, and `resting` the (workload, node) pairs in cool-down. `solved`
    tracks the cluster states that need not be solved again. With `only_if_quiet`, a plan for kept room waits while
    there is recent scheduling activity. `start` is a plan to repair.
    """

    context: EvictionContext
    time_limit: float
    policy_hash: str = ""
    solved: SolvedStates = field(default_factory=SolvedStates)
    relief: frozenset[str] = frozenset()
    measured: LoadMeasurements = NOTHING_MEASURED
    resting: Mapping[WorkloadOnNode, float] = field(default_factory=dict)
    purpose: PlanPurpose = PENDING_PODS
    only_if_quiet: bool = True
    start: Plan | None = None
    named: frozenset[str] = frozenset()  # the UIDs of pods that were measured for this solve alone
    give_way: Callable[[], None] | None = None  # waits for more urgent work; such a search also skips what it can
    to_judge: PodsToJudge | None = None

    def summarize_load(self) -> SolveLoad:
        """Return what is known of the additive resources, with nodes ordered by name and pods by UID.

        A node that is cordoned or not Ready takes no pod, so neither its load nor the loss of its signal matters.
        """
        cluster = self.context.cluster
        measured = self.measured
        resources = sorted(name for name, signal in self.context.policy.signals.resources.items() if signal.additive)
        nodes = sorted(node.name for node in cluster.nodes.values() if node.ready and not node.cordoned)
        scores = (measured.load_of(node, name) for node in nodes for name in resources)
        pods = (pod for _, pod in sorted(cluster.pods.items()) if not pod.ended)
        uses = [(pod.uid, measured.knows_use_of(pod, name)) for pod in pods for name in resources]
        return SolveLoad(
            at=cluster.now,
            node_scores=np.array([np.nan if score is None else score for score in scores]),
            measured_pods=np.array([known and uid not in self.named for uid, known in uses], bool),
            unknown_uses=sum(not known for _, known in uses),
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class ComputedPlan:
    """The result of a solve: a plan with entries, or the reason why there is none.

    `solution` and `question` are None if there was nothing to solve. `skipped_load` is the load under which a state
    that was solved before was not solved again.
    """

    plan: Plan | None = None
    why_none: str = ""
    refusal: Refusal | None = None
    built: BuiltProblem | None = None
    solution: Solution | None = None
    state: str = ""
    seconds: float = 0.0
    question: SolveInput | None = None
    skipped_load: SolveLoad | None = None

    @property
    def proven(self) -> bool:
        """Whether solving the same state again could not give anything better."""
        if self.solution is None:
            return self.built is not None
        return self.solution.proof in PROVEN


def given_moves(question: SolveInput) -> EmptyNodes | ComputedPlan | None:
    """Return the purpose if it has already decided its moves, or a result if they are outdated. Otherwise None."""
    purpose = question.purpose
    if not isinstance(purpose, EmptyNodes):
        return None
    for pod in map(question.context.cluster.pods.get, purpose.targets):
        if pod is None or pod.terminating or pod.ended:
            return ComputedPlan(
                why_none=GONE, refusal=Refusal(GONE, f"a pod that moves to empty {purpose.node} is gone")
            )
    return purpose


type Posed = BuiltProblem | ComputedPlan
"""A problem, or a result that says why there is nothing to solve."""


def problem_to_solve(question: SolveInput) -> tuple[BuiltProblem, str] | ComputedPlan:
    """Return the problem and its state hash, or a result that says why there is nothing to solve."""
    built = _PROBLEMS[question.purpose.name](question)
    if isinstance(built, ComputedPlan):
        return built
    if built.shortlist:  # the next search has another, and a hash of all pods would take longer than the rest
        return built, ""
    state = f"{question.purpose.name} {_state(built, question)}"
    load = question.summarize_load()
    if question.solved.due(state, load=load, cooler_for=question.context.policy.debounce):
        return built, state
    return ComputedPlan(built=built, why_none=SAME_STATE, state=state, skipped_load=load)


def _placement_problem(question: SolveInput) -> Posed:
    """Return the problem of finding nodes for the pending pods."""
    built = build(
        question.purpose.with_limits(question.context),
        measured=question.measured,
        resting=question.resting,
        to_judge=partial(_pods_to_judge, question),
    )
    settled = all(item.node is not None for item in built.problem.items)
    return ComputedPlan(built=built, why_none=NOTHING_PENDING) if settled else built


def _pods_to_judge(
    question: SolveInput, bound: Sequence[Pod], pending: Sequence[Pod], context: EvictionContext
) -> Iterable[Pod]:
    keep = [step.source for step in question.start.disruptions] if question.start else []
    if question.relief:
        pending = [pod for pod in bound if pod.uid in question.relief]
        keep += [pod.node for pod in pending]
    if question.relief or context.policy.paces_plans:
        bound = shortlisted_pods(bound, pending, context, resting=question.resting, keep=keep)
    return bound if question.to_judge is None else question.to_judge(bound, pending, context)


def _relief_problem(question: SolveInput) -> Posed:
    purpose = question.purpose
    exchange = purpose.exchange if isinstance(purpose, RelieveNodes) else None
    built = build(
        purpose.with_limits(question.context),
        measured=question.measured,
        relief=question.relief,
        resting=question.resting,
        to_judge=partial(_pods_to_judge, question),
        exchange_on=None if exchange is None else exchange.node,
    )
    if not any(item.must_leave for item in built.problem.items):
        return ComputedPlan(built=built, why_none=NOTHING_PENDING)
    return for_relief(built, exchange)


def _room_problem(question: SolveInput) -> Posed:
    context = question.context
    room = kept_room(context)
    if room.complete:
        return ComputedPlan(why_none=ROOM_KEPT)
    if not moves_left(context):
        return ComputedPlan(why_none=ROOM_LIMITS)
    if question.only_if_quiet and why_not_quiet(context, room) is not None:
        return ComputedPlan(why_none=NOT_QUIET)
    built = build_for_room(context, room, measured=question.measured, resting=question.resting)
    settled = all(item.node is not None for item in built.problem.items)
    return ComputedPlan(built=built, why_none=NO_SUITABLE_NODE) if settled else built


def _violations_problem(question: SolveInput) -> Posed:
    purpose = question.purpose
    known = purpose.misplaced if isinstance(purpose, MendViolations) else {}
    reasons = {uid: misplaced.candidate.reason for uid, misplaced in known.items() if uid in question.relief}
    if not reasons:
        return ComputedPlan(why_none=NOTHING_PENDING)
    context = purpose.with_limits(question.context)
    built = build(context, measured=question.measured, resting=question.resting, misplaced=reasons)
    if not any(item.must_leave for item in built.problem.items):
        return ComputedPlan(built=built, why_none=NOTHING_PENDING)
    # The solver keeps the room of a pod that must leave. Here it is free, so two pods can trade places.
    sites = list(built.problem.sites)
    for item in built.problem.items:
        if item.must_leave and item.node is not None:
            site = sites[item.node]
            sites[item.node] = replace(site, room=tuple(map(add, site.room, item.requests, strict=False)))
    return replace(built, problem=replace(built.problem, sites=tuple(sites)))


# By `PlanPurpose.name`.
_PROBLEMS: Final[Mapping[str, Callable[[SolveInput], Posed]]] = {
    RULE: _placement_problem,
    RELIEF: _relief_problem,
    KEEP_ROOM: _room_problem,
    VIOLATIONS: _violations_problem,
}


def _state(built: BuiltProblem, question: SolveInput) -> str:
    problem = built.problem
    allowed = {budget.name: budget.allowed for budget in problem.budgets}
    allowed |= {gang.name: gang.least for gang in problem.gangs}
    allowed |= limit_steps(built.context.tolerances)
    closed = (site.name for site in problem.sites if not site.accepts)
    # These change with time alone: a node comes of age, or a pod may go back to one.
    allowed["sites"] = sum(len(problem.eligibility[item.eligible]) for item in problem.items)
    return state_hash(
        built.context.cluster,
        SolveConditions(
            policy_hash=question.policy_hash,
            closed={*question.relief, *closed, *built.context.view.left_out},
            fixed={*built.fixed, *built.left_out},
            young=newly_ready(built.context.cluster, built.context.policy.eviction.min_pod_age),
            allowed=allowed | {"max": -1 if problem.max_disruptions is None else problem.max_disruptions},
        ),
    )
