"""Puts the pods that wait for one particular node into a placement problem.

Each becomes a pending item that cannot preempt, so its neighbours are only ever moved. For a resize, the item is
the growth alone, and the pod itself stays where it is.
"""

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from descheduler.plans.problem.partition import NOT_PLACED, PodPartition
from descheduler.solver.problem import Problem
from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.checks.storage import why_devices_uncounted
from policies.eviction.context import EvictionContext
from policies.plans.node_bound_pods import granted, room_at_kubelet, tie_of, tied_node, why_tie_is_ignored
from policies.plans.unreserved import left_out_of_turn
from policies.values.cluster import why_unusable
from policies.values.evictions import Refusal
from policies.values.grouping import grouped
from policies.values.pods import Pod
from policies.values.resources import total

_GROWING: Final = "growing"
"""The pod waits to be resized in place, so the plan moves its neighbours instead.

What to do: No action is needed.
"""
# A new DaemonSet may wait on thousands of nodes, and no plan may move pods on more than a few of them.
_MOST_TIED: Final = 100
_TURN: Final = 60.0  # seconds; the trigger asks again that often
# Seconds of grace. VPA evicts a pod whose resize has been deferred for five minutes, and a surge takes some of them.
_IN_TIME: Final = 180.0
_STUCK_AFTER: Final = 60.0  # seconds past its grace period, after which a pod's room is no longer counted on


def with_tied_pods(
    partition: PodPartition, context: EvictionContext, resting: Mapping[WorkloadOnNode, float]
) -> PodPartition:
    """Return the partition with an item for each tied pod that moves could help."""
    daemons = {pod.uid: pod for pod in partition.pending if tie_of(pod, context.policy)}
    bound = (pod for pod in (*partition.movable, *partition.standing) if pod.deferred is not None)
    growing = [pod for pod in bound if pod.uid in context.cluster.pods and not pod.terminating]
    if not daemons and not growing:
        return partition
    found = sorted((*growing, *daemons.values()), key=str)
    reasons = {pod.uid: why for pod in found if (why := _why_left_out(pod, context))}
    yielding = dict(_giving_way([pod for pod in growing if pod.uid not in reasons], partition, context))
    growing = [pod for pod in growing if pod.uid not in yielding]
    reasons = reasons | yielding
    later = dict(left_out_of_turn([pod for pod in growing if pod.uid not in reasons], context, resting))
    waiting = [pod for pod in found if pod.uid not in reasons and pod.uid not in later]
    staying = {*partition.fixed, *(pod.uid for pod in growing)}
    hopeful = {pod.uid for pod in waiting if _fits_beside(staying, pod, context)}
    if len(waiting) > _MOST_TIED:
        start = int(context.now // _TURN) * _MOST_TIED % len(waiting)
        waiting = sorted(waiting[start:] + waiting[:start], key=lambda pod: (pod.uid not in hopeful, pod.node is None))
        reasons |= {pod.uid: f"waits its turn behind {_MOST_TIED} such pods" for pod in waiting[_MOST_TIED:]}
        waiting = waiting[:_MOST_TIED]
    items = [*map(_item, waiting)]
    nodes = {pod.node for pod in waiting}
    fixed = {pod.uid: Refusal(_GROWING, f"{pod} waits to be resized in place") for pod in growing if pod.node in nodes}
    left_out = {pod.uid: Refusal(NOT_PLACED, f"{pod}: {reasons[pod.uid]}") for pod in found if pod.uid in reasons}
    resizing = frozenset(pod.node for pod in waiting if pod.node and pod.uid in hopeful)
    standing = (*partition.standing, *(pod for pod in partition.movable if pod.uid in fixed))
    return replace(
        partition,
        movable=tuple(pod for pod in partition.movable if pod.uid not in fixed),
        pending=(*(pod for pod in partition.pending if pod.uid not in daemons), *items),
        standing=tuple(replace(pod, requests=granted(pod)) if pod.node in resizing else pod for pod in standing),
        fixed={**partition.fixed, **fixed},
        left_out={**partition.left_out, **later, **left_out},
        surge_only=partition.surge_only.difference(fixed),
        tied={item.uid: pod for item, pod in zip(items, waiting, strict=True)},
        resizing=resizing,
    )


def _giving_way(growing: Sequence[Pod], partition: PodPartition, context: EvictionContext) -> Iterator[tuple[str, str]]:
    """Yield by UID why some growing pods count as neighbours: while all stay, none on their node can grow."""
    staying = {*partition.fixed, *(pod.uid for pod in growing)}
    for numbers in grouped((pod.node, at) for at, pod in enumerate(growing)).values():
        pods = [growing[at] for at in numbers]
        if any(_fits_beside(staying, pod, context) for pod in pods):
            continue
        if able := [pod for pod in pods if _fits_beside(partition.fixed, pod, context)]:
            first = max(able, key=lambda pod: (pod.uid in partition.fixed, pod.priority))
            others = (pod.uid for pod in pods if pod is not first and pod.uid not in partition.fixed)
            yield from ((uid, f"it cannot grow beside {first}, whose resize comes first") for uid in others)


def reserve_tied_sites(problem: Problem, partition: PodPartition) -> Problem:
    """Return the problem with the nodes that can take only their tied pods open to these, and closed to others.

    A neighbour that may end too late for a resize costs double.
    """
    awaited = {*map(tied_node, partition.tied.values())}
    sites = [*enumerate(problem.sites)]
    only = {at for at, site in sites if site.name in awaited and (site.name in partition.resizing or not site.accepts)}
    if not only:
        return problem
    sets = [tuple(at for at in eligible if at not in only) for eligible in problem.eligibility]
    items = [*problem.items]
    slow = {pod.uid for pod in partition.movable if pod.node in partition.resizing and pod.grace_seconds > _IN_TIME}
    for at, item in enumerate(problem.items):
        if item.key in slow:
            items[at] = replace(item, weight=2 * item.weight)
        pod = partition.tied.get(item.key)
        # kube-scheduler counts every resize, so a DaemonSet's pod comes after them.
        if pod is not None and (pod.node or tied_node(pod) not in partition.resizing):
            items[at] = replace(item, eligible=len(sets))
            sets.append(problem.eligibility[item.eligible])
    opened = tuple(replace(site, accepts=True) if at in only else site for at, site in sites)
    return replace(problem, sites=opened, items=tuple(items), eligibility=tuple(sets))


def _item(pod: Pod) -> Pod:
    if pod.deferred is None:
        return replace(pod, owner=None, preempts=False)  # no sibling can take its place
    return Pod(
        namespace=pod.namespace,
        name=pod.name,
        uid=f"{pod.uid}/resize",
        priority=pod.priority,
        preempts=False,
        requests=pod.deferred,
    )


def _why_left_out(pod: Pod, context: EvictionContext) -> str | None:
    name = tied_node(pod)
    policy = context.policy
    if why := why_tie_is_ignored(pod, policy) or (None if pod.node else why_devices_uncounted(pod, policy)):
        return why
    if not policy.plan.serves(pod.priority):
        return f"priority {pod.priority} is negative and plan.forNegativePriority is off"
    if pod.node is None and pod.unschedulable_since is None:
        return "its scheduler has not tried it yet"
    node = context.cluster.nodes.get(name)
    if why := "gone" if node is None else why_unusable(node):
        return f"its node {name} is {why}"
    if why := context.view.left_out.get(name):
        return f"its node {name} is left out ({why})"
    return _why_no_move_is_needed(pod, context)


def _why_no_move_is_needed(pod: Pod, context: EvictionContext) -> str | None:
    there = _beside(pod, context)
    staying = [other for other in there if other is pod or not _is_leaving(other, context.now)]
    if not _fits(pod, staying, context):
        return None
    when = "" if _fits(pod, there, context) else " once the pods that are leaving it have gone"
    return f"{tied_node(pod)} has room for {'its resize' if pod.node else 'its requests'}{when}"


def _is_leaving(pod: Pod, now: float) -> bool:
    return now < (pod.grace_ends_at or now) + _STUCK_AFTER if pod.terminating else pod.detached is not None


def _beside(pod: Pod, context: EvictionContext) -> Sequence[Pod]:
    return context.view.pods_on.get(tied_node(pod), ())


def _fits_beside(staying: Container[str], pod: Pod, context: EvictionContext) -> bool:
    remaining = [other for other in _beside(pod, context) if other.uid in staying or other.uid == pod.uid]
    return _fits(pod, remaining, context)


def _fits(pod: Pod, there: Sequence[Pod], context: EvictionContext) -> bool:
    node = context.cluster.nodes[tied_node(pod)]
    if pod.deferred is not None:
        return not pod.deferred.lacking(room_at_kubelet(node, there))
    requested = total(neighbour.requests for neighbour in there if not neighbour.ended)
    return not pod.requests.lacking(node.allocatable - requested)
