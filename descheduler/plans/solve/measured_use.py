"""Measures the pods of a solution by name, and solves again if they do not fit where the estimates put them.

It also does so if the estimates may have cost a workload a node or a zone.
Asking for every pod's use in every cycle would cost far more.

A plan that the workloads' means rule out is therefore never found. Each solve goes by the load of that moment, so one
that falls into a dip finds too much room.
"""

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace
from itertools import islice
from typing import Final

from descheduler.plans.problem.by_purpose import ComputedPlan, SolveInput, given_moves
from descheduler.plans.solve.preferred_targets import PAPER_SOLVERS
from descheduler.plans.solve.replicas_apart import severity
from descheduler.solver.solution import Stop, smaller
from policies.eviction.context import EvictionContext
from policies.eviction.known_load import KnownLoad
from policies.eviction.verdict.intents import NO_HEADROOM
from policies.plans.lifecycle import SolvedStates
from policies.plans.purposes.consolidation import EmptyNodes
from policies.plans.relief_gain import RELIEF_GAIN, check_relief_pays
from policies.plans.relief_spread import RELIEF_SPREAD, check_relief_spread
from policies.plans.spread_losses import find_spread_losses, nodes_that_avoid, settled_occupancy
from policies.plans.surges import order_surges
from policies.plans.targets import PlanTargets
from policies.values.evictions import Refusal
from policies.values.plans import Plan
from policies.values.pods import Pod

_MOST_SOLVES: Final = 3
_MOST_OTHERS: Final = 80  # of each kind; few enough to be queried by name


def solve_with_own_use(
    question: SolveInput,
    solve: Callable[[SolveInput], ComputedPlan],
    *,
    measure: Callable[[Collection[Pod]], KnownLoad],
    stop: Stop,
) -> ComputedPlan:
    """Return a plan whose moves pass the verdict with their pods' own use, or why there is none."""
    pods = question.context.cluster.pods
    if isinstance(given := given_moves(question), EmptyNodes):
        return solve(
            replace(question, context=question.context.with_load(measure([pods[uid] for uid in given.targets])))
        )
    first = computed = solve(question)
    asked = question
    solves = 1
    while computed.plan is not None and computed.built is not None and computed.plan.disruptions:
        moved = [pods[step.uid] for step in computed.plan.disruptions]
        context = computed.built.context.with_load(measure(moved))
        answer = _judge(computed.plan, context, question, surge_only=computed.built.surge_only)
        if isinstance(answer, Plan):
            return _with_less_loss(replace(computed, plan=answer), asked, solve, measure=measure, stop=stop)
        if answer.check != NO_HEADROOM or solves == _MOST_SOLVES or stop.is_set():
            # Without a state, the cluster does not count as solved.
            state = first.state if answer.check in {NO_HEADROOM, RELIEF_GAIN, RELIEF_SPREAD} else ""
            return replace(computed, plan=None, why_none=answer.check, refusal=answer, state=state, question=question)
        load = measure(pods_concerned(moved, (step.target for step in computed.plan.disruptions), context))
        asked = _knowing(asked, load)
        computed = solve(asked)
        solves = solves + 1
    if computed is not first:
        computed = replace(computed, state=first.state, question=asked)
    return _with_less_loss(computed, asked, solve, measure=measure, stop=stop)


def _knowing(question: SolveInput, load: KnownLoad) -> SolveInput:
    """Return the question for another solve, which has the use of more pods and half the time."""
    measured = replace(question.measured.with_use(load.samples.use), standings=load.standings)
    named = question.named.union(*load.samples.use.values())
    return replace(question, measured=measured, named=named, solved=SolvedStates(), time_limit=question.time_limit / 2)


def _with_less_loss(
    computed: ComputedPlan,
    question: SolveInput,
    solve: Callable[[SolveInput], ComputedPlan],
    *,
    measure: Callable[[Collection[Pod]], KnownLoad],
    stop: Stop,
) -> ComputedPlan:
    """If a plan loses spread, measure what may have kept replicas together, and solve once more.

    A pod without a measurement counts with its requests, so a node that has room can look full.
    """
    # A repair keeps to the plan that it mends, and the paper's algorithms are there to be compared as they are.
    stays_as_it_is = question.start is not None or question.context.policy.plan.solver in PAPER_SOLVERS
    if computed.plan is None or computed.built is None or stays_as_it_is or stop.is_set():
        return computed
    context = computed.built.context
    occupancy = settled_occupancy(context)
    losses = [*find_spread_losses(computed.plan.entries, occupancy)]
    nodes = [node for loss in losses for node in nodes_that_avoid(loss, occupancy)]
    if not nodes:
        return computed
    losing = {loss.lost.workload for loss in losses}
    moved = [context.cluster.pods[step.uid] for step in computed.plan.disruptions if step.workload in losing]
    load = measure(pods_concerned(moved, nodes, context))
    is_known = all(use.keys() <= question.measured.use.get(name, {}).keys() for name, use in load.samples.use.items())
    if is_known:
        return computed

    again = solve(_knowing(question, load))
    if again.plan is None or again.built is None or _is_worse(again, computed, relief=question.relief):
        return computed
    if severity([*find_spread_losses(again.plan.entries, occupancy)]) >= severity(losses):
        return computed
    answer: Plan | Refusal = again.plan
    if again.plan.disruptions:
        own_use = measure([context.cluster.pods[step.uid] for step in again.plan.disruptions])
        answer = _judge(again.plan, again.built.context.with_load(own_use), question, surge_only=again.built.surge_only)
    return replace(again, plan=answer, state=computed.state) if isinstance(answer, Plan) else computed


def _is_worse(second: ComputedPlan, first: ComputedPlan, *, relief: Collection[str]) -> bool:
    """Return whether the second answer achieves less than the first, or disrupts more."""
    if not (first.plan and first.built and first.solution and second.plan and second.solution):
        return True
    if not first.built.shortlist:
        return smaller(first.solution.vector, second.solution.vector)
    # Each search of a large cluster has its own shortlist of pods, so the solver's figures cannot be compared.
    placed = {step.uid for step in second.plan.entries if step.target is not None}
    needed = {step.uid for step in first.plan.entries if step.target and (step.source is None or step.uid in relief)}
    needed |= {step.uid for step in second.plan.disruptions}
    return not needed <= placed or len(second.plan.disruptions) > len(first.plan.disruptions)


def pods_concerned(moved: Collection[Pod], targets: Iterable[str | None], context: EvictionContext) -> list[Pod]:
    """Return the pods of refused moves, their siblings, whose mean is as wrong, and those that could make way."""
    refs = dict.fromkeys(context.cluster.workload_of.get(pod.uid) for pod in moved)
    siblings = (sibling for ref in refs if ref for sibling in context.view.pods_in(ref) if sibling.node)
    residents = (resident for node in dict.fromkeys(targets) if node for resident in context.view.pods_on.get(node, ()))
    pods = (*moved, *islice(siblings, _MOST_OTHERS), *islice(residents, _MOST_OTHERS))
    return [*{pod.uid: pod for pod in pods}.values()]


def _judge(plan: Plan, context: EvictionContext, question: SolveInput, *, surge_only: frozenset[str]) -> Plan | Refusal:
    """Return the plan in an order in which pods leave before their load is needed, or the verdict's refusal."""
    targets = PlanTargets(plan, context, question.purpose)
    if tight := targets.tight_nodes():
        ordered, stuck = order_surges(plan, context, surge_only=surge_only, tight=tight)
        plan = plan if stuck else ordered
        targets = PlanTargets(plan, context, question.purpose)
    refusal = targets.first_refusal(plan.disruptions) or targets.check_placements()
    refusal = refusal or check_relief_spread(plan, context, question.purpose, leaving=question.relief)
    return refusal or check_relief_pays(plan, context, question.purpose) or plan
