"""Validate a plan against fresh state: as a whole before its first eviction, then before each step.

A plan is one joint decision, so it is refused as a whole. A repair is a new revision that is validated again.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Final

from policies.eviction.checks.order import WorkloadOnNode, first_plan_refusal, refusal_in_turn
from policies.eviction.context import EvictionContext
from policies.eviction.placeholders import only_placeholders_up_to
from policies.feasibility.replacement import Replacements
from policies.plans.end_state import check_end_state
from policies.plans.failures import without_steps
from policies.plans.node_bound_pods import needs_room, why_lost
from policies.plans.purposes.base import PlanPurpose
from policies.plans.purposes.registry import purpose_of
from policies.plans.reservations import (
    KindOnNode,
    PlanKinds,
    PodKind,
    kind,
    kinds_of,
    place_for,
    plan_victim_uids,
    remaining_counts,
    wanted_counts,
)
from policies.plans.surges import check_target_is_free, why_order_fails
from policies.plans.targets import PlanTargets
from policies.plans.trimming import at_stake, left_by_itself, still_wanted, victim_is_running, why_step_is_needless
from policies.values import cluster
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal, Scope, Victim
from policies.values.formatting import format_count
from policies.values.plans import Plan, PlanEntry
from policies.values.resources import as_declared

DRIFT: Final = "plan-drift"
"""The planned pods changed faster than Bayplan could revise the plan.

What to do: If this recurs, set `plan.blocking: true`, which makes new pods wait during the search.
"""
NO_GAIN: Final = "no-gain"
"""An eviction is no longer needed, so Bayplan skips that step.

What to do: No action is needed.
"""
WORTH: Final = "plan-worth"
"""The pod that justified the plan is gone.

What to do: No action is needed.
"""
DOOMED: Final = "plan-doomed"
"""A safety check now blocks a later step.

What to do: Look up the check that the message names.
"""
PLAN_SIZE: Final = "plan-size"
UNREADABLE: Final = "unreadable"
_NEEDED: Final = (cluster.NODES, cluster.PODS)


def validate_plan(
    plan: Plan,
    context: EvictionContext,
    *,
    resting: Mapping[WorkloadOnNode, float] | None = None,
    purpose: PlanPurpose | None = None,
) -> Refusal | None:
    """Return the first reason why a plan must not be carried out, or None if it may be.

    `context` is read after every extender replica has acknowledged the plan. Changes in the cluster since the plan was
    solved are checked first, as they cause other failures. Next comes the predicted end state. The checks come last,
    and check each disruption as if the earlier ones had already happened. `purpose` defaults to that of the plan's
    trigger, here and in the other checks.
    """
    purpose = purpose or purpose_of(plan.trigger)
    context = purpose.with_limits(context)
    return (
        _unreadable(context.cluster)
        or _drifted(plan, context.cluster)
        or _pointless(plan, context)
        or _placeholders_changed(plan, context)
        or check_end_state(plan, context.cluster, scheduler=context.policy.scheduler)
        or _order_overtaken(plan, context)
        or purpose.check_plan(plan, context)
        or _check_targets(plan, None, context, purpose)
        or _refused(plan, context, resting or {}, purpose)
    )


def validate_step(
    plan: Plan, entry: PlanEntry, context: EvictionContext, *, purpose: PlanPurpose | None = None
) -> Refusal | None:
    """Return why a disruption must no longer be carried out, or None if it still may be.

    `context` is read after the previous step, so its records, pods and PDBs reflect the plan's evictions so far. A
    NO_GAIN refusal means that the plan continues without this step.
    """
    purpose = purpose or purpose_of(plan.trigger)
    context = purpose.with_limits(context)
    return (
        _unreadable(context.cluster)
        or _scaled_away(plan, entry, context.cluster)
        or _moved_on(entry, context.cluster)
        or _placeholders_changed(plan, context)
        or _still_possible(plan, entry, context)
        or purpose.check_step(plan, context)
        or _check_targets(plan, entry, context, purpose)
        or _still_worth(plan, entry, context)
        or first_plan_refusal(purpose.candidate(entry, context.cluster.pods[entry.uid]), context)
        or check_target_is_free(plan, entry, context)
    )


def validate_later_steps(
    plan: Plan, entry: PlanEntry, context: EvictionContext, *, purpose: PlanPurpose | None = None
) -> Refusal | None:
    """Return a refusal if a later step would be refused, which makes this step pointless; otherwise None.

    This is a prediction: the obstacle may be gone by the time the later step is due.
    """
    purpose = purpose or purpose_of(plan.trigger)
    context = purpose.with_limits(context)
    cluster = context.cluster
    # A pod whose eviction proceeds in the background (a virtual machine's) is still running.
    taken = {entry.uid, *(victim.candidate.pod.uid for victim in context.victims)}
    left = still_wanted(plan, cluster)
    targets = PlanTargets(left, context, purpose)
    begun = bool(context.victims)
    later = [step for step in left.disruptions if step.uid not in taken and victim_is_running(step, cluster)]
    context = context.plus(
        Victim(candidate=purpose.candidate(entry, cluster.pods[entry.uid]), destination=entry.target)
    )
    for step in later:
        candidate = purpose.candidate(step, cluster.pods[step.uid])
        refusal = refusal_in_turn(candidate, context)
        if refusal is None and (spoiled := targets.check(step)) is not None:
            # A plan that has not begun is better solved again.
            refusal = None if begun and entry in without_steps(plan, [step], evicted=()).entries else spoiled
        if refusal is not None:
            return Refusal(DOOMED, f"a later step, evicting {step}, would be refused: {refusal}", refusal.scope)
        context = context.plus(Victim(candidate=candidate, destination=step.target))
    return None


def check_awaited_room(plan: Plan, node: str, context: EvictionContext, purpose: PlanPurpose) -> Refusal | None:
    """Refuse to make room on a node that the pod which waits for it may no longer go to.

    Of the running pods, only the other half of an exchange counts: its first half alone would overload a node.
    """
    waiting = tuple(entry for entry in _waiting(plan, context.cluster) if entry.target == node)
    if not waiting and not purpose.is_indivisible(plan):
        return None
    targets = PlanTargets(plan, context, purpose)
    return targets.check_open(waiting) if waiting else targets.first_refusal(targets.due)


def _waiting(plan: Plan, cluster: Cluster) -> Iterator[PlanEntry]:
    """Yield the entries of the pending pods that are still to be placed, if the plan disrupts pods for them."""
    pending = (entry for entry in plan.entries if entry.source is None and not entry.tie) if plan.disruptions else ()
    return (entry for entry in pending if (pod := cluster.pods.get(entry.uid)) and pod.node is None)


def _check_targets(
    plan: Plan, step: PlanEntry | None, context: EvictionContext, purpose: PlanPurpose
) -> Refusal | None:
    """Judge the target of the step that is about to start, or of every step, and those of the pending pods."""
    targets = PlanTargets(still_wanted(plan, context.cluster) if step else plan, context, purpose)
    refusal = targets.check(step, at_once=True) if step else targets.first_refusal(plan.disruptions)
    return refusal or targets.check_open(_waiting(plan, context.cluster)) or targets.check_placements()


def _unreadable(cluster: Cluster) -> Refusal | None:
    for name in _NEEDED:
        if name in cluster.unreadable:
            message = f"{name} could not be read: {cluster.unreadable[name]}"
            return Refusal(UNREADABLE, message, Scope.CLUSTER)
    return None


# ---------------------------------------------------------------------- drift


def _drifted(plan: Plan, cluster: Cluster) -> Refusal | None:
    steps = (_moved_on(entry, cluster) for entry in plan.disruptions)
    pins = (_settled(entry, plan, cluster) for entry in plan.pins.values())
    found = next((refusal for refusal in (*steps, *pins) if refusal is not None), None)
    return found or next(_miscounted(plan, cluster), None)


def _order_overtaken(plan: Plan, context: EvictionContext) -> Refusal | None:
    why = why_order_fails(plan, context)
    return None if why is None else Refusal(DRIFT, why, Scope.NODE)


def _placeholders_changed(plan: Plan, context: EvictionContext) -> Refusal | None:
    if plan.preempts_up_to is None or only_placeholders_up_to(plan.preempts_up_to, context):
        return None
    message = f"the plan may preempt pods up to priority {plan.preempts_up_to}, but some are no longer placeholders"
    return Refusal(DRIFT, message, Scope.CLUSTER)


def _moved_on(entry: PlanEntry, cluster: Cluster) -> Refusal | None:
    """Refuse if a victim is gone, on another node, terminating, or would be recreated with unplanned requests."""
    pod = cluster.pods.get(entry.uid)
    if pod is None or pod.ended:
        return Refusal(DRIFT, f"{entry} on {entry.source} is gone")
    if pod.node != entry.source:
        return Refusal(DRIFT, f"{entry} is on {pod.node}, but the plan expected it on {entry.source}")
    if pod.terminating:
        return Refusal(DRIFT, f"{entry} on {entry.source} is already terminating")
    if as_declared(Replacements(cluster).of(pod).requests) != as_declared(entry.requests):
        return Refusal(DRIFT, f"{entry} on {entry.source} has different requests than the plan expected")
    return None


def _settled(entry: PlanEntry, plan: Plan, cluster: Cluster) -> Refusal | None:
    """Refuse if a planned bare pod is gone, or bound or nominated to another node, or if a tied pod needs no move."""
    if entry.tie and not needs_room(entry, plan, cluster):
        return Refusal(DRIFT, why_lost(entry, cluster) or f"{entry} no longer lacks room on {entry.target}")
    pod = cluster.pods.get(entry.uid)
    if pod is None or pod.ended or pod.terminating:
        return Refusal(DRIFT, f"{entry}, to be placed on {entry.target}, is gone")
    place = pod.node or pod.nominated_node
    if place is not None and place != entry.target:
        how = "bound" if pod.node is not None else "nominated"
        return Refusal(DRIFT, f"{entry}, to be placed on {entry.target}, is {how} to {place}")
    return None


def _miscounted(plan: Plan, cluster: Cluster) -> Iterator[Refusal]:
    """Yield a refusal wherever the number of bound or pending pods differs from what the plan expects.

    Pods that need no eviction may have arrived already: the extender admits them before the plan is validated.
    """
    standing, waiting = _actual_counts(plan, cluster)
    expected, awaited = _expected_counts(plan)
    places = wanted_counts(plan)
    arrived = Counter[PodKind]()
    for place in {**expected, **standing}:
        if not expected[place] <= standing[place] <= max(expected[place], places.get(place, 0)):
            found = f"{place.node} has {format_count(standing[place], 'pod')} of {place.kind.controller}"
            yield Refusal(DRIFT, f"{found}; the plan expected {expected[place]}", Scope.WORKLOAD)
        arrived[place.kind] += standing[place] - expected[place]
    for of, count in awaited.items():
        if waiting[of] + arrived[of] != count:
            found = f"{of.controller} has {format_count(waiting[of], 'pending pod')}"
            left = count - arrived[of]
            wanted = f"{left}" if left >= 0 else f"{format_count(-left, 'bound pod')} fewer"
            yield Refusal(DRIFT, f"{found}; the plan expected {wanted}", Scope.WORKLOAD)


def _actual_counts(plan: Plan, cluster: Cluster) -> tuple[Counter[KindOnNode], Counter[PodKind]]:
    """Count the pods of each planned `PodKind`: bound or nominated pods by node, and pending pods in total."""
    known = kinds_of(plan)
    gone = plan_victim_uids(plan)
    standing = Counter[KindOnNode]()
    waiting = Counter[PodKind]()
    for pod, of in PlanKinds.of_plan(plan).among(cluster.pods.values()):
        if pod.ended or pod.terminating or pod.uid in gone or of not in known:
            continue
        node = pod.node or pod.nominated_node
        if node is None:
            waiting[of] += 1
        else:
            standing[KindOnNode(of, node)] += 1
    return standing, waiting


def _expected_counts(plan: Plan) -> tuple[Counter[KindOnNode], Counter[PodKind]]:
    """Return the bound and pending counts that the plan was made for, to compare with `_actual_counts`.

    `Headcount.unplaced` includes the victims that have no target node. They are not pending yet, so they are
    subtracted.
    """
    standing = Counter(wanted_counts(plan))
    waiting = Counter(
        {kind(headcount.controller, headcount.requests): headcount.unplaced for headcount in plan.headcounts}
    )
    for entry in plan.entries:
        if entry.controller is None:
            continue
        of = kind(entry.controller, entry.requests)
        if entry.target is None:
            waiting[of] -= 1
            continue
        standing[KindOnNode(of, entry.target)] -= 1
        waiting[of] += entry.source is None
    return standing, waiting


# ---------------------------------------------------------------------- worth and safety checks


def _pointless(plan: Plan, context: EvictionContext) -> Refusal | None:
    """Refuse a plan whose evictions outweigh its placements, or that exceeds `plan.maxDisruptions`."""
    policy = context.policy.plan
    if len(plan.disruptions) > policy.max_disruptions:
        disruptions = format_count(len(plan.disruptions), "disruption")
        message = f"the plan has {disruptions}, plan.maxDisruptions is {policy.max_disruptions}"
        return Refusal(PLAN_SIZE, message, Scope.CLUSTER)
    return _lossy(plan, evict_for_count=policy.evict_for_count)


def _lossy(plan: Plan, *, evict_for_count: bool) -> Refusal | None:
    """Refuse a plan whose evictions are not justified by placing a pod of higher priority.

    With `evict_for_count`, placing more pods of the same priority is also a justification.
    """
    gained = Counter(entry.priority for entry in plan.entries if entry.source is None)
    lost = Counter(entry.priority for entry in plan.entries if entry.target is None)
    for priority in sorted({*gained, *lost}, reverse=True):
        spare = gained[priority] if evict_for_count else 0
        if lost[priority] > spare:
            message = (
                f"the plan would evict {format_count(lost[priority], 'pod')} of priority {priority} "
                "without placing more pods of a higher priority"
            )
            return Refusal(NO_GAIN, message, Scope.CLUSTER)
        if gained[priority] > lost[priority]:
            return None
    message = f"the plan would evict {format_count(lost.total(), 'pod')} and place only as many"
    return Refusal(NO_GAIN, message, Scope.CLUSTER) if lost else None


def _scaled_away(plan: Plan, entry: PlanEntry, cluster: Cluster) -> Refusal | None:
    if not left_by_itself(plan, entry, cluster):
        return None
    return Refusal(NO_GAIN, f"{entry} on {entry.source} was scaled away", Scope.WORKLOAD)


def _still_possible(plan: Plan, entry: PlanEntry, context: EvictionContext) -> Refusal | None:
    """Check the end state of the remaining plan, and that it still needs this step."""
    cluster = context.cluster
    left = still_wanted(plan, cluster)
    refusal = check_end_state(left, cluster, scheduler=context.policy.scheduler)
    if refusal is not None:
        return refusal
    why = why_step_is_needless(plan, entry, cluster, left=left)
    return _taken(left, entry, cluster) if why is None else Refusal(NO_GAIN, why, Scope.WORKLOAD)


def _taken(left: Plan, entry: PlanEntry, cluster: Cluster) -> Refusal | None:
    """Refuse a move whose place has been taken by an additional pod of the same `PodKind`."""
    if entry.controller is None or entry.target is None:
        return None
    of = kind(entry.controller, entry.requests)
    places = sum(count for place, count in remaining_counts(left, cluster.pods.values()).items() if place.kind == of)
    moves = (place.kind for step in left.disruptions if victim_is_running(step, cluster) and (place := place_for(step)))
    needed = sum(moved_kind == of for moved_kind in moves)
    if places >= needed:
        return None
    text = (
        f"{entry.controller} has {format_count(needed, 'pod')} still to move, but {format_count(places, 'place')} left"
    )
    return Refusal(DRIFT, text, Scope.WORKLOAD)


def _still_worth(plan: Plan, entry: PlanEntry, context: EvictionContext) -> Refusal | None:
    """Check again that an eviction without a target is justified: the pod it made room for may be gone."""
    if entry.target is not None:
        return None
    left = replace(plan, entries=at_stake(plan, entry, context.cluster))
    refusal = _lossy(left, evict_for_count=context.policy.plan.evict_for_count)
    return None if refusal is None else replace(refusal, check=WORTH)


def _refused(
    plan: Plan, context: EvictionContext, resting: Mapping[WorkloadOnNode, float], purpose: PlanPurpose
) -> Refusal | None:
    """Check each disruption against every safety check, in order, as if the earlier ones had already happened."""
    proposed = frozenset(entry.uid for entry in plan.disruptions)
    context = replace(context, proposed=proposed)
    for entry in plan.disruptions:
        candidate = purpose.candidate(entry, context.cluster.pods[entry.uid])
        refusal = refusal_in_turn(candidate, context, resting=resting)
        if refusal is not None:
            # The teams of the plan's other pods are told too, but only up to this name.
            is_named = refusal.message.startswith(str(entry))
            return refusal if is_named else replace(refusal, message=f"{entry}: {refusal.message}")
        context = context.plus(Victim(candidate=candidate, destination=entry.target))
    return None
