"""Measures the pods of a solution by name, and solves again if they do not fit where the estimates put them.

Asking for every pod's use in every cycle would cost far more.
"""

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace
from itertools import islice
from typing import Final

from descheduler.plans.posing import ComputedPlan, GivenMoves, SolveInput, given_moves
from descheduler.solver.solution import Stop
from policies.eviction.context import EvictionContext
from policies.eviction.known_load import KnownLoad
from policies.eviction.verdict.intents import NO_HEADROOM
from policies.plans.lifecycle import SolvedStates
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
    if isinstance(given := given_moves(question), GivenMoves):
        return solve(
            replace(question, context=question.context.with_load(measure([pods[uid] for uid in given.targets])))
        )
    first = computed = solve(question)
    asked, solves = question, 1
    while computed.plan is not None and computed.built is not None and computed.plan.disruptions:
        moved = [pods[step.uid] for step in computed.plan.disruptions]
        context = computed.built.context.with_load(measure(moved))
        answer = _judge(computed.plan, context, question, surge_only=computed.built.surge_only)
        if isinstance(answer, Plan):
            return replace(computed, plan=answer)
        if answer.rail != NO_HEADROOM or solves == _MOST_SOLVES or stop.is_set():
            # Without a state, the cluster does not count as solved.
            state = first.state if answer.rail == NO_HEADROOM else ""
            return replace(computed, plan=None, why_none=answer.rail, refusal=answer, state=state, question=question)
        load = measure(pods_concerned(moved, (step.target for step in computed.plan.disruptions), context))
        measured = replace(asked.measured.with_use(load.samples.use), standings=load.standings)
        named = asked.named.union(*load.samples.use.values())
        asked = replace(asked, measured=measured, named=named, solved=SolvedStates(), time_limit=asked.time_limit / 2)
        computed, solves = solve(asked), solves + 1
    return computed if computed is first else replace(computed, state=first.state, question=asked)


def pods_concerned(moved: Collection[Pod], targets: Iterable[str | None], context: EvictionContext) -> list[Pod]:
    """Return the pods of refused moves, their siblings, whose mean is as wrong, and those that could make way."""
    refs = dict.fromkeys(context.cluster.workload_of.get(pod.uid) for pod in moved)
    siblings = (one for ref in refs if ref for one in context.view.pods_in(ref) if one.node)
    residents = (one for node in dict.fromkeys(targets) if node for one in context.view.pods_on.get(node, ()))
    pods = (*moved, *islice(siblings, _MOST_OTHERS), *islice(residents, _MOST_OTHERS))
    return [*{pod.uid: pod for pod in pods}.values()]


def _judge(plan: Plan, context: EvictionContext, question: SolveInput, *, surge_only: frozenset[str]) -> Plan | Refusal:
    """Return the plan in an order in which pods leave before their load is needed, or the verdict's refusal."""
    targets = PlanTargets(plan, context, question.purpose)
    if tight := targets.tight_nodes():
        ordered, stuck = order_surges(plan, context, surge_only=surge_only, tight=tight)
        plan = plan if stuck else ordered
        targets = PlanTargets(plan, context, question.purpose)
    return targets.first_refusal(plan.disruptions) or targets.check_placements() or plan
