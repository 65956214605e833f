"""Decide which moves of a plan use a surge, and in which order.

A move can surge once its target node has room for the replacement while the old pod is still running.

Without `victimsPerWorkload: rolling-update`, pods that could each be evicted alone still share their Ready floor and
PDB in a plan, even if they then surge. No surge preempts a placeholder. In a CronJob, a plan's surges must end within
the Job's `activeDeadlineSeconds`. A relief that needs two in a row stops after the first, and the next run continues
it.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from policies.eviction.checks import max_in_flight
from policies.eviction.checks.surge import NO_SURGE, ask_for_obstacle, why_evict_instead, why_no_surge
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.surge_or_evict import release_for_plan
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import why_infeasible
from policies.feasibility.replacement import beside_original
from policies.plans.reservations import place_for, place_of, remaining_counts, scale_requests, unbound_pins
from policies.plans.trimming import victim_is_running
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate, Refusal, Scope, Victim
from policies.values.plans import RULE, Plan, PlanEntry
from policies.values.pods import Pod
from policies.values.resources import Resources


class TargetRoom:
    """Simulates the free capacity of a plan's nodes step by step. Pods that are about to be bound already count."""

    def __init__(self, plan: Plan, context: EvictionContext) -> None:
        self._pods = context.cluster.pods
        self._frees = not context.unreserved  # no replacement may count on room that a rival could take first
        self._replacements = context.replacements
        self._occupancy = Occupancy(context.view, ignored=plan.ignored_resources)
        for node, requests in _on_their_way(plan, context):
            self._occupancy.place(Pod(namespace="", name="", uid=node, requests=requests), node)

    def why_not_free(self, step: PlanEntry) -> str | None:
        """Return why a move's replacement could not start on its target now, while the old pod runs."""
        replacement = beside_original(self._replacements.of(self._pods[step.uid]))
        refusal = why_infeasible(replacement, step.target or "", self._occupancy)
        return None if refusal is None else f"{step} cannot start its replacement first: {refusal.message}"

    def take(self, step: PlanEntry) -> None:
        """Update the free capacity as if a step had completed and its pod were gone."""
        pod = self._pods[step.uid]
        self._occupancy.leave(pod)
        if self._frees:
            self._occupancy = self._occupancy.vacated_by((pod,))
        if step.target is not None:
            self._occupancy.place(self._replacements.of(pod), step.target)


def _on_their_way(plan: Plan, context: EvictionContext) -> Iterator[tuple[str, Resources]]:
    """Yield the node and requests of pods that may be bound at any moment.

    These are the plan's pending pods and the replacements of the pods that it has already evicted.
    """
    cluster = context.cluster
    taken = {victim.candidate.pod.uid for victim in context.victims}
    later = (step for step in plan.disruptions if step.uid not in taken and victim_is_running(step, cluster))
    awaited = Counter(remaining_counts(plan, cluster.pods.values()))
    awaited -= Counter(place for step in later if (place := place_for(step)) is not None)
    requests = {place_of(quota): quota.requests for quota in plan.quotas}
    yield from ((place.node, scale_requests(requests[place], count)) for place, count in awaited.items())
    yield from ((pin.target or "", pin.requests) for pin in unbound_pins(plan, cluster.pods.values()).values())


def order_surges(
    plan: Plan, context: EvictionContext, *, surge_only: Collection[str], tight: Collection[str | None] = ()
) -> tuple[Plan, tuple[PlanEntry, ...]]:
    """Order a plan's steps so that many of its moves can surge, and mark those moves.

    `surge_only` holds the UIDs of pods that may move only by a surge. The result is the reordered plan, together with
    the steps of any such pods that cannot surge. A plan with such steps must not be carried out. Where possible,
    pods leave the `tight` nodes before others come.
    """
    able = {
        step.uid
        for step in plan.disruptions
        if can_surge(step, context)
        if step.uid in surge_only or not why_evict_instead(_candidate_of(step, context), context)
    }
    evictable = {step.uid for step in plan.disruptions if step.uid not in able and _may_go_first(step, context)}
    surge_only = {*surge_only} - evictable
    if not able and not tight:
        return plan, tuple(step for step in plan.disruptions if step.uid in surge_only)
    order = _Order(plan, context, able=able, surge_only=surge_only)
    while order.waiting:
        if stuck := order.advance(tight):
            return plan, stuck
    steps = order.steps
    placements = (entry for entry in plan.entries if not entry.disrupts)
    if not any(step.surge for step in steps):
        return replace(plan, entries=(*steps, *placements)) if tight else plan, ()
    # A replacement may take minutes to start, which is too long to hold every other pod.
    return replace(plan, entries=(*steps, *placements), hold="reservations"), ()


class _Order:
    """Chooses one step after the other. `able` has the UIDs of the pods that could surge if their targets had room."""

    def __init__(self, plan: Plan, context: EvictionContext, *, able: set[str], surge_only: Collection[str]) -> None:
        self.waiting = sorted(_by_waves(plan, context), key=lambda step: step.uid not in surge_only)
        self.steps: list[PlanEntry] = []
        self._context = context
        self._able = able
        self._surge_only = surge_only
        self._room = TargetRoom(plan, context)
        self._awaited: set[str | None] = set()  # the targets that evicted pods wait for

    def advance(self, tight: Collection[str | None]) -> tuple[PlanEntry, ...]:
        """Take the next step, or return the steps that need a surge and cannot have one."""
        # A surge may take minutes or fail, so an evicted pod must not wait for one, unless that avoids downtime.
        if blocking := [step for step in self.waiting if step.source in self._awaited]:
            if stuck := tuple(step for step in blocking if step.uid in self._surge_only):
                return stuck
            first = min(blocking, key=self._serves_alone)
            self._take(first, surge=self._serves_alone(first) and self._may_surge(first))
            return ()
        occupied = {step.source for step in self.waiting if step.source in tight}
        unblocked = [step for step in self.waiting if step.target not in occupied] or self.waiting
        free = next(filter(self._may_surge, unblocked), None)
        plain = (step for step in unblocked if step.uid not in self._surge_only)
        chosen = free or min(plain, key=lambda step: (step.uid in self._able, self._must_wait(step)), default=None)
        if chosen is None:
            return tuple(self.waiting)
        self._take(chosen, surge=free is not None)
        return ()

    def _take(self, step: PlanEntry, *, surge: bool) -> None:
        if not surge:
            # A workload that has just lost a pod is not fully available.
            self._able -= {other.uid for other in self.waiting if other.workload == step.workload}
            if self._able and self._must_wait(step):
                self._awaited.add(step.target)
        self.waiting.remove(step)
        self._room.take(step)
        self.steps.append(replace(step, surge=surge))

    def _may_surge(self, step: PlanEntry) -> bool:
        return step.uid in self._able and self._room.why_not_free(step) is None

    def _must_wait(self, step: PlanEntry) -> bool:
        """Return whether a step's target has room only after a later step."""
        return any(other.source == step.target for other in self.waiting) and self._room.why_not_free(step) is not None

    def _serves_alone(self, step: PlanEntry) -> bool:
        return step.workload is None or len(self._context.view.ready_in(step.workload)) <= 1


def _by_waves(plan: Plan, context: EvictionContext) -> Sequence[PlanEntry]:
    """Return the steps with every workload's first wave first, so that a step that must wait holds up no other."""
    if not max_in_flight.is_paced_plan(context):
        return plan.disruptions
    earlier = Counter[WorkloadRef | None]()
    wave = dict[str, int]()
    for step in plan.disruptions:
        most = max_in_flight.most_at_once(replace(_candidate_of(step, context), surge=True), context)
        wave[step.uid] = earlier[step.workload] // most
        earlier[step.workload] += 1
    return sorted(plan.disruptions, key=lambda step: wave[step.uid])


def can_surge(step: PlanEntry, context: EvictionContext) -> bool:
    """Return whether a step could surge if its target had room."""
    candidate = _candidate_of(step, context)
    return step.target is not None and not (why_no_surge(candidate, context) or ask_for_obstacle(candidate, context))


def _may_go_first(step: PlanEntry, context: EvictionContext) -> bool:
    """Return whether the safety checks let a pod be evicted outright, once the API has shown why it cannot surge."""
    if not context.policy.eviction.only_safe_moves:  # then a pod surges only if they do not
        return False
    answer = release_for_plan(_candidate_of(step, context), context, asking=True)
    return isinstance(answer, Victim) and not answer.candidate.surge


def _candidate_of(step: PlanEntry, context: EvictionContext) -> Candidate:
    return Candidate(pod=context.cluster.pods[step.uid], node=step.source or "", rule=RULE, reason="")


def why_order_fails(plan: Plan, context: EvictionContext) -> str | None:
    """Return why one of a plan's surges would lack room if the steps ran in order, or None if all fit."""
    if not any(step.surge for step in plan.entries):
        return None
    room = TargetRoom(plan, context)
    for step in plan.disruptions:
        if step.surge and (why := room.why_not_free(step)) is not None:
            return why
        room.take(step)
    return None


def check_target_is_free(plan: Plan, step: PlanEntry, context: EvictionContext) -> Refusal | None:
    """Refuse a surge whose replacement would have to wait for room or preempt other pods."""
    why = TargetRoom(plan, context).why_not_free(step) if step.surge else None
    return None if why is None else Refusal(NO_SURGE, why, Scope.NODE)
