"""Helpers of `PlanTracker`.

They track the active plan, the claims of pods, and filter calls in which kube-scheduler left out a pod's planned node.
None of these classes is thread-safe. Times are monotonic seconds.
"""

import logging
import math
import threading
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Final

from extender.caches import PodAndNodeCache
from extender.waiting.pods import PlanWaitList
from policies.plans.active_plan import SILENT_FOR, ObeyedPlan, SlotObservation, obey
from policies.plans.claims import Claims, PlacementClaim
from policies.plans.reservations import NodeReservations
from policies.values.plans import Plan, PlanSlot
from policies.values.pods import Pod
from sources.kube.leases import DROPPED, LEFT_OUT, PLAN

_LOG = logging.getLogger("extender.orders")
# Older dropped plans can be forgotten, as no slot names them any more.
_MOST_DROPPED: Final = 50

# A plan ends within a minute or two, but an operator investigates it later.
_REPORT_OMISSION_FOR: Final = 3600.0


class ActivePlan:
    """Tracks the plan that this replica enforces (`obeyed`) and the plans that it has dropped.

    A plan is dropped if the descheduler does not renew the PlanSlot in time, and stays dropped even if it is revised
    later. `dropped` maps the UID of each such plan to its version.
    """

    def __init__(self) -> None:
        self.obeyed: ObeyedPlan | None = None
        self.dropped: dict[str, str] = {}
        self.drops = 0
        self._heard: SlotObservation | None = None
        self._plans: dict[str, Plan] = {}

    @property
    def version(self) -> str | None:
        return None if self.obeyed is None else self.obeyed.plan.version

    def slot(self, slot: PlanSlot | None, *, now: float) -> None:
        """Record the PlanSlot object, which names the active plan. `slot` is None if the object does not exist.

        If the descheduler renewed the slot too late, the plan is still dropped.
        """
        self._drop_silent(now)
        if slot is None:
            self._heard = None
        else:
            self._heard = SlotObservation(slot, now) if self._heard is None else self._heard.again(slot, now=now)

    def plan(self, before: Plan | None, after: Plan | None) -> None:
        """Record a new, changed or deleted plan."""
        if before is not None:
            self._plans.pop(before.uid, None)
        if after is not None:
            self._plans[after.uid] = after

    def known(self) -> tuple[Plan, ...]:
        """Return all plans in the cluster, including plans that have ended."""
        return tuple(self._plans.values())

    def due(self, now: float) -> ObeyedPlan | None:
        """Return the plan that should be in force now. Drop the current plan if the slot was not renewed in time."""
        self._drop_silent(now)
        plan = None if self._heard is None else self._plans.get(self._heard.slot.plan_uid)
        return obey(self.obeyed, self._heard, plan, dropped=self.dropped, now=now)

    def holds_everybody(self, now: float) -> bool:
        """Return whether a blocking plan currently keeps every pod in scope from being scheduled."""
        return self.obeyed is not None and self.obeyed.holds_everybody(now)

    def in_force(self, now: float) -> bool:
        """Return whether the active plan still applies at `now`, without waiting for `PlanTracker.review` to run.

        A plan ends as soon as the slot stops naming it, even if the next plan cannot be activated.
        """
        obeyed = self.obeyed
        heard = self._heard
        named = obeyed is not None and heard is not None and heard.slot.plan_uid == obeyed.plan.uid
        return named and obeyed is not None and obeyed.plan.uid not in self.dropped and not self._silent(obeyed, now)

    def remarks(self) -> Iterator[str]:
        """Yield a warning for `/readyz` if the PlanSlot still names a plan that this replica has dropped."""
        heard = self._heard
        if heard is not None and heard.slot.plan is not None and heard.slot.plan_uid in self.dropped:
            yield f"plan {heard.slot.plan} was dropped: the PlanSlot was not renewed for over {SILENT_FOR:.0f} s"

    def lease_annotations(self, *, synced: bool, now: float) -> Mapping[str, str | None]:
        """Return the plan annotations for this replica's Lease.

        The replica acknowledges a plan only if its caches are synced and the slot was renewed recently. Otherwise it
        might drop the plan in the middle of an eviction. The annotation that names the last dropped plan is never
        removed, so that the replica finds it after a restart.
        """
        sure = self._heard is not None and self._heard.sure(now)
        words = {PLAN: self.version if synced and sure and self.in_force(now) else None}
        return words | {DROPPED: [*self.dropped.values()][-1]} if self.dropped else words

    def record_lease_write(self, words: Mapping[str, str | None], lease: Mapping[str, str], *, now: float) -> None:
        """Record the annotations that were sent to the Lease at `now`.

        If the Lease names a plan that this replica dropped before a restart, that plan is marked as dropped again.
        """
        if self.obeyed is not None and words.get(PLAN) == self.version:
            self.obeyed = self.obeyed.told(now)
        before = lease.get(DROPPED) or ""
        uid = before.partition("/")[0]
        if uid and uid not in self.dropped:
            self.dropped = {uid: before, **self.dropped}

    def _silent(self, obeyed: ObeyedPlan, now: float) -> bool:
        heard = self._heard
        return heard is not None and heard.slot.plan_uid == obeyed.plan.uid and heard.silent(now)

    def _drop_silent(self, now: float) -> None:
        """Drop the active plan if its slot has not been renewed for too long."""
        if self.obeyed is None or not self._silent(self.obeyed, now):
            return
        plan = self.obeyed.plan
        if plan.uid in self.dropped:
            return
        _LOG.warning("dropping plan %s: the descheduler did not renew the PlanSlot in time", plan.name)
        self.dropped = dict([*self.dropped.items(), (plan.uid, plan.version)][-_MOST_DROPPED:])
        self.drops += 1


class ClaimTracker:
    """Tracks the capacity claimed under the active plan by pods that are not yet bound.

    When a claim ends and other pods were waiting for that capacity, the `nudged` event is set to have them retried.
    """

    def __init__(self, cache: PodAndNodeCache, waiting: PlanWaitList, *, nudged: threading.Event) -> None:
        self.claims = Claims()
        self._cache = cache
        self._waiting = waiting
        self._nudged = nudged

    def put(self, uid: str, claim: PlacementClaim | None) -> None:
        """Replace a pod's claim. If that frees any nodes, trigger a retry of the pods that are waiting for them."""
        before = self.claims.drop(uid)
        if claim is not None:
            self.claims.put(replace(claim, behind=self._is_behind(claim)))
        if before is not None:
            self._free(before.spots if claim is None else before.spots - claim.spots)

    def see(self, pod: Pod, *, gone: bool, reserve: NodeReservations | None) -> None:
        """End a pod's claim if the pod is bound or gone, or its scheduling attempt failed.

        `reserve` holds the plan's reservations on the pod's nominated node.
        """
        claim = self.claims.of(pod.uid)
        if claim is None:
            return
        waits = not gone and pod.node is None
        if waits and (claim.awaits(pod) or not claim.failed(pod)):
            self.claims.see(pod)
            return
        self.claims.drop(pod.uid)
        # Binding uses up the claim on the pod's own node.
        kept = {None if gone else pod.node}
        # A reservation may restrict higher-priority pods, which ignore this pod's nomination.
        outranked = reserve is not None and reserve.outranks(pod.priority)
        if waits and outranked and pod.nominated_node in claim.nodes:
            kept = {pod.nominated_node}
            self.claims.put(claim.narrowed(pod))
        self._free(claim.spots - kept)

    def expire(self, now: float) -> None:
        """Drop expired claims and wake the pods they kept waiting."""
        for claim in self.claims.expire(now):
            self._free(claim.spots)

    def _free(self, nodes: frozenset[str]) -> None:
        if nodes and self._waiting.kept_by_claims(nodes):
            self._nudged.set()

    def _is_behind(self, claim: PlacementClaim) -> bool:
        """Return whether the pod watch may still deliver events from the pod's earlier scheduling attempts.

        That happens if the watch lags, or if the extender has only just refused the pod in an earlier attempt.
        """
        last = self._waiting.of(claim.pod.uid)
        return claim.differs(self._cache.waiter(claim.pod.uid)) or (last is not None and not claim.differs(last.pod))


class OmissionTracker:
    """Counts the filter calls in which kube-scheduler's node sampling skipped a pod's planned node."""

    def __init__(self) -> None:
        self.calls = 0
        # Of the most recent such call:
        self._plan = ""
        self._node = ""
        self._remark = ""
        self._remark_until = -math.inf

    def note(self, pod: Pod, node: str, *, plan: str, now: float) -> None:
        """Record that kube-scheduler did not offer a pod its planned node."""
        self.calls += 1
        self._plan = plan
        self._node = node
        self._remark = (
            f"kube-scheduler did not offer {node} to {pod}, the pod's target node in plan {plan}; "
            "if kube-scheduler samples nodes, set percentageOfNodesToScore: 100 in its configuration "
            "or enable plan.nominate in the policy"
        )
        self._remark_until = now + _REPORT_OMISSION_FOR

    def lease_annotations(self, plan: str | None) -> Mapping[str, str | None]:
        """Return a Lease annotation naming the last planned node that kube-scheduler did not offer, if any."""
        return {LEFT_OUT: self._node if self._plan == plan else None}

    def remarks(self, now: float) -> Iterator[str]:
        """Yield configuration advice if kube-scheduler recently failed to offer a pod its planned node."""
        if now < self._remark_until:
            yield self._remark
