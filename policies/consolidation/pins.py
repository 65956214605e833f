"""Finds the pods that keep their node from being emptied, and whether waiting would help."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, replace
from functools import cached_property
from operator import attrgetter
from typing import Final

from policies.consolidation.daemons import pin_by_pdb
from policies.consolidation.immovable import goes_with_node
from policies.consolidation.last_pods import IGNORED_BY_DRAINS, NOT_DRAINED, find_drain_obstacles
from policies.eviction.checks import history, order, workload
from policies.eviction.checks.evicts_first import EVICTS_FIRST
from policies.eviction.checks.failed_starts import PODS_NOT_STARTING, stopped_namespaces
from policies.eviction.checks.order import RefusalDuration
from policies.eviction.checks.pod import VETOES
from policies.eviction.checks.work_in_progress import may_be_worker
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.surge_or_evict import find_protections
from policies.model.plan import DAY
from policies.values.cluster import WorkloadRef
from policies.values.consolidation import Pin
from policies.values.evictions import Candidate, ObstacleKind, Refusal
from policies.values.formatting import format_duration
from policies.values.plans import CONSOLIDATION
from policies.values.pods import DO_NOT_DISRUPT, Owner, Pod

NOMINATED: Final = "nominated"
"""A pod is about to be scheduled on the node.

What to do: Wait.
"""
UNMEASURED: Final = "unmeasured"
"""A pod has no requests, and its usage is not measured.

What to do: Give it requests.
"""
# Nodes are judged as a whole, before their pods, and the pace is checked with each move.
_ASKED: Final = tuple(check for check in order.PLAN_CHECKS if check.duration is not RefusalDuration.PACE)
_NEVER_WAITED_FOR: Final = frozenset(
    {UNMEASURED, PODS_NOT_STARTING, *(check.name for check in _ASKED if check.duration > RefusalDuration.BRIEF)}
)
_VETOES: Final = [check for check in _ASKED if check.name == VETOES]
_OF_DRAINS: Final = [check for check in _ASKED if check.name in IGNORED_BY_DRAINS]
# `find_drain_obstacles` looks for downtime in their place.
_ABOUT_DOWNTIME: Final = frozenset({workload.READY_FLOOR, order.NEEDS_SURGE, EVICTS_FIRST})
_OWN_FIELDS: Final = frozenset({"name", "uid", "node", "created_at", "bound_at", "started_at", "ready_since"})
_shared_fields: Final = attrgetter(*(pod_field.name for pod_field in fields(Pod) if pod_field.name not in _OWN_FIELDS))


def is_leaving(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod is on its way off its node already, so that it needs no move."""
    if pod.terminating or pod.detached is not None:
        return True
    return bool(context.records) and any(record.counts for record in context.view.pod_records(pod.uid))


def can_wait_for(pin: Pin) -> bool:
    """Return whether a pin passes soon enough to keep a closed node closed."""
    return not pin.lasting and pin.check not in _NEVER_WAITED_FOR


def pin_by(pod: Pod, refusal: Refusal, *, lasting: bool = True) -> Pin:
    return Pin(uid=pod.uid, pod=str(pod), check=refusal.check, message=refusal.message, lasting=lasting)


def as_candidate(pod: Pod) -> Candidate:
    """Return a pod as the safety checks are asked about it."""
    return Candidate(pod=pod, node=pod.node or "", rule=CONSOLIDATION, reason="")


def _gravest(pins: Iterable[Pin]) -> Pin | None:
    first = None
    for pin in pins:
        if not can_wait_for(pin):
            return pin
        first = first or pin
    return first


class PinFinder:
    """Asks the safety checks about pods. The context comes from `under_consolidation`, and their nodes have no veto.

    `surge_only` collects the UIDs of the pods that were found to need a surge, and `by_drain` of those that are left to
    the autoscaler.
    """

    def __init__(self, context: EvictionContext, *, resting: Mapping[order.WorkloadOnNode, float]) -> None:
        self._context = context
        self._resting = resting
        self._cleared: dict[Owner | None, tuple[object, str]] = {}  # by controller: a pod that no safety check refused
        self._stopped = stopped_namespaces(context)
        self.surge_only: set[str] = set()
        self.by_drain: set[str] = set()

    def pin_of(self, pod: Pod) -> Pin | None:
        """Return why a pod that occupies a node keeps it from being emptied, or None. Lasting reasons come first."""
        if pod.terminating:
            return None
        candidate = as_candidate(pod)
        if goes_with_node(pod):
            return _gravest(filter(None, (self.veto_of_daemon(candidate), pin_by_pdb(candidate, self._context))))
        if self._context.cluster.pods[pod.uid].node is None:
            return pin_by(pod, Refusal(NOMINATED, f"{pod} is about to be placed there"), lasting=False)
        likeness = self._likeness(pod)
        like, sibling = self._cleared.get(pod.owner, (None, ""))
        if likeness is not None and likeness == like and workload.check_min_age(candidate, self._context) is None:
            if sibling in self.surge_only:
                self.surge_only.add(pod.uid)
            return None
        if self._is_for_drain(candidate):
            self.by_drain.add(pod.uid)
            return _gravest(self.pins_of_drain(pod))
        if (pin := _gravest(self.pins_of_move(pod))) is None:
            self._cleared[pod.owner] = likeness, pod.uid
        return pin

    def _is_for_drain(self, candidate: Candidate) -> bool:
        leaves = self._context.policy.plan.consolidation.last_pods == "leave"
        return leaves and any(check.run(candidate, self._context) for check in _OF_DRAINS)

    def pins_of_drain(self, pod: Pod) -> Iterator[Pin]:
        """Yield all that keeps a pod from being left to a drain. No autoscaler starts one against a PDB."""
        context = self._context
        candidate = as_candidate(pod)
        for check in _ASKED:
            if check.name not in IGNORED_BY_DRAINS | _ABOUT_DOWNTIME and (refusal := check.run(candidate, context)):
                yield pin_by(pod, refusal, lasting=check.duration_for(candidate, context) is RefusalDuration.LASTING)
        for obstacle in find_drain_obstacles(pod, context):
            yield pin_by(pod, Refusal(NOT_DRAINED, obstacle.message))
        yield from self._pins_of_namespace(pod)

    def _pins_of_namespace(self, pod: Pod) -> Iterator[Pin]:
        """Keep a stopped namespace's nodes open, so that consolidation goes on with others."""
        if (refusal := self._stopped.get(pod.namespace)) is not None:
            yield pin_by(pod, refusal, lasting=False)

    def _likeness(self, pod: Pod) -> object:
        """Return what the checks other than `min-age` see of a pod, or None if they may tell it from its siblings.

        Asking them about one pod for many makes a large cluster several times faster.
        """
        context = self._context
        ref = context.cluster.workload_of.get(pod.uid)
        if pod.claims or DO_NOT_DISRUPT in pod.annotations or ref in self._with_history:
            return None
        if may_be_worker(pod, context.cluster, context.policy):  # one replica may be busy while the others are idle
            return None
        return ref, _shared_fields(pod)

    @cached_property
    def _with_history(self) -> set[WorkloadRef | None]:
        return {*self._context.view.records_of, *(ref for ref, _ in self._resting)}

    def veto_of_daemon(self, candidate: Candidate) -> Pin | None:
        """Karpenter heeds its annotation on DaemonSet and static pods too. Cluster Autoscaler ignores its own there."""
        value = candidate.pod.annotations.get(DO_NOT_DISRUPT)
        if value is None:
            return None
        candidate = replace(candidate, pod=replace(candidate.pod, annotations={DO_NOT_DISRUPT: value}))
        return next(self._pins_by(_VETOES, candidate), None)

    def _pins_by(self, checks: Iterable[order.SafetyCheck], candidate: Candidate) -> Iterator[Pin]:
        for refusal, duration in find_protections(candidate, self._context, checks, surge_first=False):
            if duration is None or (refusal.no_surge is not None and refusal.no_surge.kind is ObstacleKind.BUSY):
                self.surge_only.add(candidate.pod.uid)
            if duration is not None:
                yield pin_by(candidate.pod, refusal, lasting=duration is RefusalDuration.LASTING)

    def pins_of_move(self, pod: Pod) -> Iterator[Pin]:
        """Yield all that keeps Bayplan from moving a pod."""
        context = self._context
        candidate = as_candidate(pod)
        yield from self._pins_by(_ASKED, candidate)
        yield from self._pins_of_namespace(pod)
        if context.records or self._resting:
            waits = (order.check_failed_plan(candidate, context, self._resting), self._check_moved_today(pod))
            yield from (pin_by(pod, refusal, lasting=False) for refusal in waits if refusal is not None)

    def _check_moved_today(self, pod: Pod) -> Refusal | None:
        record = self._context.view.origin_of(pod.uid)
        if record is None or record.rule != CONSOLIDATION or (left := record.at + DAY - self._context.now) <= 0:
            return None
        return Refusal(history.JUST_MOVED, f"moved here to empty {record.node}; it stays for {format_duration(left)}")
