"""Finds the pods that keep their node from being emptied, and whether waiting would help."""

import inspect
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import fields, replace
from functools import cached_property
from operator import attrgetter
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails import history, order, workload
from policies.eviction.rails.cluster import READABLE
from policies.eviction.rails.failed_starts import FAILED_REPLACEMENT, FAILED_SURGE
from policies.eviction.rails.history import BACK_OFF, RESTING
from policies.eviction.rails.limits import LIMITS, PDB, PER_CYCLE, WINDOW, budgets_of
from policies.eviction.rails.pod import DETACHED, JOB, PENDING, VETOES, check_vetoes
from policies.eviction.rails.surge import NO_SURGE, explain_no_surge, why_never_surges, why_no_surge
from policies.model.plan import DAY
from policies.plans.consolidation.immovable import goes_with_node
from policies.values.cluster import WorkloadRef
from policies.values.consolidation import Pin
from policies.values.evictions import Candidate, Refusal
from policies.values.formatting import format_duration
from policies.values.plans import CONSOLIDATION
from policies.values.pods import DO_NOT_DISRUPT, Owner, Pod

NOMINATED: Final = "nominated"
UNMEASURED: Final = "unmeasured"
# These rails decide when a pod moves, not whether. Nodes are judged as a whole, before their pods.
_NOT_ASKED: Final = frozenset(
    {rail.name for rail in order.CLUSTER_RAILS if rail.name != READABLE}
    | {WINDOW, PER_CYCLE, LIMITS, RESTING, BACK_OFF, history.IN_FLIGHT, history.STARTING}
    | {NO_SURGE, workload.SOURCE_NODE}
)
_CHECKS: Final = (
    *(rail.check for rail in order.RAILS if rail.name not in _NOT_ASKED),
    inspect.unwrap(order.check_max_grace),
)
_PASSING: Final = frozenset(
    {READABLE, JOB, PENDING, DETACHED, FAILED_SURGE, FAILED_REPLACEMENT}
    | {workload.MIN_AGE, workload.STATEFUL_SET_ORDER}
    | {history.RECORDED, history.REFUSED_LATELY, history.COOL_DOWN, history.JUST_MOVED, order.FAILED_PLAN}
)
# These pass too, but they may take days, or they hide what else is wrong with a move.
_NEVER_WAITED_FOR: Final = frozenset({JOB, VETOES, READABLE, UNMEASURED})
_FAR_AHEAD: Final = 365 * DAY
_OWN_FIELDS: Final = frozenset({"name", "uid", "node", "created_at", "bound_at", "started_at", "ready_since"})
_shared_fields: Final = attrgetter(*(one.name for one in fields(Pod) if one.name not in _OWN_FIELDS))


def is_leaving(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod is on its way off its node already, so that it needs no move."""
    if pod.terminating or pod.detached is not None:
        return True
    return bool(context.records) and any(record.counts for record in context.view.pod_records(pod.uid))


def can_wait_for(pin: Pin) -> bool:
    """Return whether a pin passes soon enough to keep a closed node closed."""
    return not pin.lasting and pin.rail not in _NEVER_WAITED_FOR


def pin_by(pod: Pod, refusal: Refusal, *, lasting: bool = True) -> Pin:
    """Return a pod's refusal as a pin."""
    return Pin(uid=pod.uid, pod=str(pod), rail=refusal.rail, message=refusal.message, lasting=lasting)


class PinFinder:
    """Asks the rails about pods. The context comes from `under_consolidation`, and their nodes have no veto.

    `surge_only` collects the UIDs of the pods that were found to need a surge.
    """

    def __init__(self, context: EvictionContext, *, resting: Mapping[order.WorkloadOnNode, float]) -> None:
        self._context = context
        self._resting = resting
        self._cleared: dict[Owner | None, tuple[object, str]] = {}  # by controller: a pod that no rail refused
        self.surge_only: set[str] = set()

    def pin_of(self, pod: Pod) -> Pin | None:
        """Return why a pod that occupies a node keeps it from being emptied, or None. Lasting reasons come first."""
        if pod.terminating:
            return None
        candidate = Candidate(pod=pod, node=pod.node or "", rule=CONSOLIDATION, reason="")
        if goes_with_node(pod):
            return self._veto_of_daemon(candidate)
        if self._context.cluster.pods[pod.uid].node is None:
            return pin_by(pod, Refusal(NOMINATED, f"{pod} is about to be placed there"), lasting=False)
        likeness = self._likeness(pod)
        like, sibling = self._cleared.get(pod.owner, (None, ""))
        if likeness is not None and likeness == like and workload.check_min_age(candidate, self._context) is None:
            if sibling in self.surge_only:
                self.surge_only.add(pod.uid)
            return None
        first = None
        for pin in self._pins(candidate):
            if not can_wait_for(pin):
                return pin
            first = first or pin
        if first is None:
            self._cleared[pod.owner] = likeness, pod.uid
        return first

    def _likeness(self, pod: Pod) -> object:
        """Return what the rails other than `min-age` see of a pod, or None if they may tell it from its siblings.

        Asking them about one pod for many makes a large cluster several times faster.
        """
        context = self._context
        ref = context.cluster.workload_of.get(pod.uid)
        if pod.claims or DO_NOT_DISRUPT in pod.annotations or ref in self._with_history:
            return None
        return ref, _shared_fields(pod)

    @cached_property
    def _with_history(self) -> set[WorkloadRef | None]:
        return {*self._context.view.records_of, *(ref for ref, _ in self._resting)}

    def _veto_of_daemon(self, candidate: Candidate) -> Pin | None:
        """Karpenter heeds its annotation on DaemonSet and static pods too. Cluster Autoscaler ignores its own there."""
        value = candidate.pod.annotations.get(DO_NOT_DISRUPT)
        if value is None:
            return None
        candidate = replace(candidate, pod=replace(candidate.pod, annotations={DO_NOT_DISRUPT: value}))
        refusal = check_vetoes(candidate, self._context)
        return None if refusal is None else pin_by(candidate.pod, refusal, lasting=self._lasts(refusal, candidate))

    def _pins(self, candidate: Candidate) -> Iterator[Pin]:
        context, pod = self._context, candidate.pod
        for check in _CHECKS:
            if (refusal := check(candidate, context)) is None:
                continue
            lasting = self._lasts(refusal, candidate)
            if refusal.rail in {workload.READY_FLOOR, PDB} and context.policy.eviction.surge.enabled:
                surging = replace(candidate, surge=True)
                if check(surging, context) is None:
                    yield from self._unless_surging(refusal, candidate, lasting=lasting)
                    continue
            yield pin_by(pod, refusal, lasting=lasting)
        if context.records or self._resting:
            waits = (order.check_failed_plan(candidate, context, self._resting), self._check_moved_today(pod))
            yield from (pin_by(pod, refusal, lasting=False) for refusal in waits if refusal is not None)

    def _unless_surging(self, refusal: Refusal, candidate: Candidate, *, lasting: bool) -> Iterator[Pin]:
        context = self._context
        never = why_never_surges(candidate, context) or context.surge_obstacle(candidate.pod)
        if never is None:
            self.surge_only.add(candidate.pod.uid)
        if (why := never or why_no_surge(candidate, context)) is not None:
            yield pin_by(candidate.pod, explain_no_surge(refusal, why), lasting=lasting and never is not None)

    def _check_moved_today(self, pod: Pod) -> Refusal | None:
        record = self._context.view.origin_of(pod.uid)
        if record is None or record.rule != CONSOLIDATION or (left := record.at + DAY - self._context.now) <= 0:
            return None
        return Refusal(history.JUST_MOVED, f"moved here to empty {record.node}; it stays for {format_duration(left)}")

    def _lasts(self, refusal: Refusal, candidate: Candidate) -> bool:
        context = self._context
        match refusal.rail:
            case workload.ROLLOUT:
                return context.workload(candidate) is None
            case workload.READY_FLOOR:
                owner = context.workload(candidate)
                return owner is None or (owner.wanted or 0) <= context.policy.eviction.min_ready_replicas
            case rail if rail == PDB:
                return self._budget_never_allows(candidate.pod)
            case rail if rail == VETOES:
                return check_vetoes(candidate, self._far_ahead) is not None
        return refusal.rail not in _PASSING

    def _budget_never_allows(self, pod: Pod) -> bool:
        """Return whether a pod's PDB would refuse an eviction even if all of its pods were healthy."""
        pdb, *others = budgets_of(pod, self._context)
        return bool(others or pdb.failure) or pdb.never_allows or pdb.desired_healthy >= self._covered[str(pdb)]

    @cached_property
    def _covered(self) -> Counter[str]:
        """The number of live pods that each PDB selects."""
        pods = (pod for pod in self._context.cluster.pods.values() if not pod.ended)
        return Counter(str(pdb) for pod in pods for pdb in budgets_of(pod, self._context))

    @cached_property
    def _far_ahead(self) -> EvictionContext:
        """The context at a time when every veto with a duration has expired."""
        return replace(self._context, cluster=replace(self._context.cluster, now=self._context.now + _FAR_AHEAD))
