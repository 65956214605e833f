"""Builds the placement problem that restores the spare capacity of `plan.keepRoom`.

Missing capacity is modelled as pending placeholder pods. Running pods may be moved, but never left without a node.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.builder import BuiltProblem, build
from descheduler.solver.problem import Budget
from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.context import EvictionContext
from policies.eviction.kept_room import KeptRoom, placeholder
from policies.eviction.placeholders import find_placeholders, looks_like_placeholder
from policies.plans.kept_room import moved_lately, moves_left
from policies.plans.purposes.registry import KEPT_ROOM
from policies.values.pods import Pod
from policies.values.resources import NOTHING, Resources


def build_for_room(
    context: EvictionContext, room: KeptRoom, *, measured: LoadMeasurements, resting: Mapping[WorkloadOnNode, float]
) -> BuiltProblem:
    """Build the placement problem for `plan.keepRoom`.

    Running pods form the highest tier, so none can be left without a node. Each `keepRoom` entry gets a lower tier.
    """
    placeholders = tuple(_placeholders(room, _held_by_lookalikes(context, measured)))
    # Places are counted by requests, so a placeholder adds no load.
    idle = {pod.uid: 0.0 for pod in placeholders}
    use = {name: {**measured.use.get(name, {}), **idle} for name in context.policy.signals.resources}
    built = build(
        _under_room_limits(context), measured=replace(measured, use=use), resting=resting, placeholders=placeholders
    )
    priorities = (0, *sorted({pod.priority for pod in built.pods if pod.node is None}, reverse=True))
    items = tuple(
        replace(item, tier=priorities.index(pod.priority) if pod.node is None else 0)
        for pod, item in zip(built.pods, built.problem.items, strict=True)
    )
    budgets = built.problem.budgets
    if moved := tuple(at for at, pod in enumerate(built.pods) if pod.node is not None and moved_lately(pod, context)):
        budgets += (Budget(name=f"{len(moved)} pods moved in the last day", members=moved, allowed=0),)
    problem = replace(built.problem, items=items, tiers=len(priorities), budgets=budgets)
    return replace(built, problem=problem, priorities=priorities)


def _held_by_lookalikes(context: EvictionContext, measured: LoadMeasurements) -> dict[str, Resources]:
    """Return, by node, the requests of placeholder pods that hold spare capacity but cannot be preempted."""
    held: dict[str, Resources] = {}
    if context.policy.eviction.placeholder_room:
        free = {pod.uid for pod in find_placeholders(context, is_idle=measured.is_idle)}
        for pod in filter(looks_like_placeholder, context.cluster.pods.values()):
            if pod.node is not None and not pod.ended and pod.uid not in free:
                held[pod.node] = held.get(pod.node, NOTHING) + pod.requests
    return held


def _placeholders(room: KeptRoom, held: dict[str, Resources]) -> Iterator[Pod]:
    """Yield a placeholder pod for each unit of spare capacity that `plan.keepRoom` asks for.

    Where the capacity already exists, the placeholder is bound to that node so that no pod is moved into it.

    `held` is the capacity that real placeholder pods already occupy on each node. It is subtracted from the requests of
    the placeholders bound to that node, so that it is not counted twice.
    """
    for index, (entry, nodes) in enumerate(zip(room.entries, room.places, strict=True)):
        pod = placeholder(entry, room.node_terms)
        for number in range(entry.count):
            node = nodes[number] if number < len(nodes) else None
            requests = pod.requests
            if node in held:
                requests = (pod.requests - held[node]).largest_with(NOTHING)
                held[node] = (held[node] - pod.requests).largest_with(NOTHING)
            yield replace(pod, uid=f"keepRoom/{index}/{number}", node=node, priority=-1 - index, requests=requests)


def _under_room_limits(context: EvictionContext) -> EvictionContext:
    policy = context.policy
    changes = {
        "max_disruptions": min(policy.plan.max_disruptions, moves_left(context)),
        "order": "placement-first",  # `frozen` would move no running pod for a lower tier
        "evict_for_count": False,
        "price": "any",
    }
    plan = policy.plan.model_copy(update=changes)
    return KEPT_ROOM.with_limits(replace(context, policy=policy.model_copy(update={"plan": plan})))
