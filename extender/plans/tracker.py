"""A replica's plan state: the plan in force, its reservations and claims, and the pods it keeps waiting.

Watch events, answered requests and a timer update it by the rules in `policies.plans`. Times are monotonic seconds.

The old revision stays in force until the watches of both slot and plan show the new one, so that no pod slips through.
A plan is dropped by UID, since later revisions come from the same silent leader. A blocking run is timed from the
attempt to acknowledge it, because others may read a Lease whose write seemed to fail.
"""

import math
import threading
from collections.abc import Collection, Container, Iterable, Mapping
from dataclasses import dataclass, replace
from itertools import chain
from typing import Final, NamedTuple

from extender.caches import PodAndNodeCache
from extender.plans.active_plan import ActivePlan, ClaimTracker, OmissionTracker
from extender.waiting.pods import FORGOTTEN_AFTER, PlanWait, PlanWaitList, named_if_few
from policies.placement.filter import FilterDecision
from policies.placement.filter_reasons import Reason
from policies.plans.active_plan import ObeyedPlan, PlanInForce
from policies.plans.claims import Claims
from policies.plans.pod_view import PodPlanView, is_held, pod_plan_view
from policies.values.cluster import Node
from policies.values.plans import Plan, PlanPhase, PlanSlot
from policies.values.pods import Pod

# The longest gap between a filter refusal and the same attempt's preempt call, while kube-scheduler seeks victims.
_SAME_ATTEMPT: Final = 2.0


@dataclass(frozen=True, slots=True, kw_only=True)
class ActivePlanStats:
    """The active plan and its counts: reserved nodes, expected pods, claims, waiting and held pods, dropped plans.

    `omissions` counts the filter calls in which kube-scheduler did not offer a pod its planned node.
    """

    plan: Plan | None
    nodes: int
    awaited: int
    claims: int
    waiting: int
    held: int
    dropped: int
    omissions: int


class _Refusal(NamedTuple):
    """The pod for which the last filter call rejected every node, with the plan version and the time."""

    uid: str
    version: str
    at: float
    planned: bool


class PlanTracker:
    """Tracks the active plan and the pods that it keeps waiting.

    The `nudged` event is set when waiting pods should be retried. The `released` event is set when a plan ends, to have
    pending pods retried even if this replica knows of none. Another replica may have refused them and then exited.
    """

    def __init__(self, cache: PodAndNodeCache, *, nudged: threading.Event) -> None:
        self.active_plan = ActivePlan()
        self.waiting = PlanWaitList()
        self.preempting: dict[str, float] = {}  # by UID, the time of each pod's first preempt call
        self.sampling = OmissionTracker()
        self.released = threading.Event()
        self._cache = cache
        self._nudged = nudged
        self._force: PlanInForce | None = None
        self._claiming = ClaimTracker(self._cache, self.waiting, nudged=self._nudged)
        self._refused: _Refusal | None = None
        self._everybody = False
        self._leader_at = -math.inf
        # Guards the state that requests read and change. Hold it from `plan_view` until the decision is recorded.
        self.lock = threading.RLock()
        self._reviewing = threading.Lock()  # serialises plan activation without blocking requests

    # ------------------------------------------------------------------ watch events

    def slot(self, slot: PlanSlot | None, *, now: float) -> None:
        """Record the PlanSlot object, which names the active plan. `slot` is None if the object does not exist."""
        with self.lock:
            self.active_plan.slot(slot, now=now)
        self.review(now)

    def plan(self, before: Plan | None, after: Plan | None, *, now: float) -> None:
        """Record a new, changed or deleted plan."""
        with self.lock:
            self.active_plan.plan(before, after)
        self.review(now)

    def pod(self, before: Pod | None, after: Pod | None) -> None:
        """Apply a pod event; call this after updating the pod cache."""
        if self._force is None and not self.waiting and not self.preempting:
            return
        with self.lock:
            if self._force is not None and self._force.change(before, after):
                self._eased()
            pod = before if after is None else after
            if pod is not None:
                self._settle(pod, gone=after is None)

    def node(self, name: str, node: Node | None) -> None:
        """Apply a node event; call this after updating the node cache."""
        with self.lock:
            if self._force is not None and self._force.node(name, node):
                self._eased()

    def leader(self, lease: tuple[str, str] | None, *, now: float) -> None:
        """Record a heartbeat of the descheduler's leader, given the holder and version of its Lease.

        Every update of the Lease counts as a heartbeat, as long as it has a holder. Seeing the Lease for the first time
        counts too, because a new leader has not renewed it yet.
        """
        self._leader_at = now if lease is not None and lease[0] else -math.inf

    def leader_silent_for(self, now: float) -> float:
        """Return the seconds since the descheduler leader's last heartbeat."""
        return now - self._leader_at

    # ------------------------------------------------------------------ requests

    def plan_view(self, pod: Pod, *, most_held: int, now: float) -> PodPlanView | None:
        force = self._force
        if force is None or not self.active_plan.in_force(now):
            return None
        uid = pod.uid
        free_places = most_held - self.waiting.held(beside=uid)
        # A pod in kube-scheduler's back-off could otherwise miss every pause between two blocking runs.
        blocked = self.active_plan.holds_everybody(now) and not self.waiting.waited_before(uid, force.plan.uid)
        held = is_held(force.plan, everybody=blocked, already=self.waiting.is_held(uid), free_places=free_places)
        plan_view = pod_plan_view(pod, force, self._claiming.claims, nodes=self._cache.nodes, held=held)
        kind = plan_view.kind
        return plan_view if held or kind is None else replace(plan_view, rivals=self.waiting.alike(kind, beside=uid))

    def preempting_for(self, pod: Pod, *, now: float) -> float:
        """Return the seconds since the pod's first preempt call, recording this call if it is the first."""
        with self.lock:
            return now - self.preempting.setdefault(pod.uid, now)

    def answered(self, plan_view: PodPlanView | None, pod: Pod, decision: FilterDecision, *, now: float) -> None:
        """Record the result of a filter call: the pod's claim, and whether the pod has to wait.

        If the pod is already bound, the result is ignored, because kube-scheduler has stopped waiting for that call.
        """
        self._refused = None
        if self._cache.pod(pod.uid) is not None:
            return
        if plan_view is not None:
            self._claiming.put(pod.uid, plan_view.claim({*decision.passed}, now=now))
        # A planned pod that was refused the other nodes for their load still waits for its planned one.
        if plan_view is not None and (decision.kept_waiting or (plan_view.planned and not decision.passed)):
            kept = named_if_few(plan_view.kept_by_claims(decision.refused.get(Reason.RESERVED, ())))
            held = Reason.HELD in decision.refused
            wait = PlanWait(at=now, held=held, claimed=kept, pod=pod, kind=plan_view.kind, plan_uid=plan_view.plan.uid)
            self.waiting.put(pod.uid, wait)
            self._refused = _Refusal(pod.uid, plan_view.plan.version, now, plan_view.planned)
            self._retry_if_omitted(plan_view, pod, offered=len(decision.refused.get(Reason.PLANNED, ())), now=now)
        else:
            self.waiting.forget(pod.uid)

    def passes(self, plan_view: PodPlanView | None, pod: Pod, candidates: Container[str], *, now: float) -> bool:
        """Return whether a preempting pod is only temporarily blocked, by a plan, a hold or other pods' claims.

        A plan that is still being installed counts as temporary, because many such plans fail validation. Claims on
        `candidates` are ignored, because those nodes have no room anyway unless pods are preempted.

        The result is True only if the filter has just refused this pod, in the same scheduling attempt (kube-scheduler
        handles one pod at a time). The extender cannot trigger a retry of a pod that the filter did not refuse.
        """
        refused = self._refused
        if refused is None or refused.uid != pod.uid or now > refused.at + _SAME_ATTEMPT:
            return False
        wait = self.waiting.of(pod.uid)
        if refused.planned or self._is_installing:  # a pod that is still planned is vetoed anyway
            return True
        if plan_view is None or wait is None or plan_view.plan.version != refused.version or wait.held:
            return True
        promised = plan_view.force.promised
        claimed = promised if wait.claimed is None else wait.claimed & promised.keys()
        return any(name not in candidates for name in plan_view.kept_by_claims(claimed))

    def preempts(self, plan_view: PodPlanView | None, pod: Pod, kept: Collection[str], *, now: float) -> None:
        """Record the nodes on which a pod may preempt.

        The pod claims capacity there until the watch shows its nominated node.
        """
        self._refused = None
        if plan_view is not None and kept:
            self._claiming.put(pod.uid, plan_view.claim(kept, now=now))

    def figures(self) -> ActivePlanStats:
        with self.lock:
            promised = {} if self._force is None else self._force.promised
            return ActivePlanStats(
                plan=None if self.active_plan.obeyed is None else self.active_plan.obeyed.plan,
                nodes=len(promised),
                awaited=sum(promise.count for reserve in promised.values() for promise in reserve.promises),
                claims=len(self._claiming.claims),
                waiting=len(self.waiting),
                held=self.waiting.held(),
                dropped=self.active_plan.drops,
                omissions=self.sampling.calls,
            )

    # ------------------------------------------------------------------ timer and Lease

    def step(self, now: float) -> None:
        """Expire plans, holds and claims."""
        self.review(now)
        with self.lock:
            everybody = self._everybody
            self._everybody = self.active_plan.holds_everybody(now)
            if everybody and not self._everybody:
                self._nudged.set()
            self._claiming.expire(now)
            self.waiting.sweep(now, known=self._cache.waits)
            self.preempting = {uid: at for uid, at in self.preempting.items() if now <= at + FORGOTTEN_AFTER}

    def review(self, now: float) -> None:
        """Determine which plan should be in force and activate it. Until then, the previous plan still applies."""
        with self._reviewing:
            with self.lock:
                obeyed = self.active_plan.due(now)
            if obeyed is None or obeyed.plan.version != self.active_plan.version:
                self._activate(obeyed)
                return
            installing = self._is_installing
            self.active_plan.obeyed = obeyed
            if installing and not self._is_installing:
                self._nudged.set()

    @property
    def _is_installing(self) -> bool:
        return self.active_plan.obeyed is not None and self.active_plan.obeyed.plan.phase is PlanPhase.INSTALLING

    def _activate(self, obeyed: ObeyedPlan | None) -> None:
        # Only a watch event activates a plan, and events are delivered serially, so no pod changes meanwhile.
        force = None if obeyed is None else PlanInForce(obeyed.plan, self._cache.nodes, self._all_pods())
        with self.lock:
            if force is None and self._force is None:
                return
            over = self._force is not None and (force is None or force.plan.uid != self._force.plan.uid)
            no_claims = Claims()  # built first, so that nothing runs between the three writes
            self.active_plan.obeyed = obeyed
            self._force = force
            self._claiming.claims = no_claims
            # Ignore the clock here: `step` must notice the hold's end even if it expires before the next step.
            self._everybody = obeyed is not None and obeyed.plan.revision == 0
            self.waiting.release()
        if over:
            self.released.set()
        self._nudged.set()

    def _all_pods(self) -> Iterable[Pod]:
        return chain(self._cache.pods(), self._cache.pending())

    def lease_annotations(self, *, synced: bool, now: float) -> Mapping[str, str | None]:
        """Return the annotations for this replica's Lease."""
        with self.lock:
            plan = None if self.active_plan.obeyed is None else self.active_plan.obeyed.plan.name
            return {
                **self.active_plan.lease_annotations(synced=synced, now=now),
                **self.sampling.lease_annotations(plan),
            }

    def record_lease_write(self, words: Mapping[str, str | None], lease: Mapping[str, str], *, now: float) -> None:
        """Record the annotations sent to the Lease at `now` (`words`) and those that it now has (`lease`)."""
        with self._reviewing, self.lock:
            self.active_plan.record_lease_write(words, lease, now=now)

    def _settle(self, pod: Pod, *, gone: bool) -> None:
        """End a pod's wait and its claim if the pod is bound or gone."""
        if gone or pod.node is not None:
            self.waiting.forget(pod.uid)
            self.preempting.pop(pod.uid, None)
        promised = {} if self._force is None else self._force.promised
        self._claiming.see(pod, gone=gone, reserve=promised.get(pod.nominated_node or ""))

    def _retry_if_omitted(self, plan_view: PodPlanView, pod: Pod, *, offered: int, now: float) -> None:
        """Trigger a retry of a pod if kube-scheduler did not offer its planned node.

        A retry helps because kube-scheduler's next sample of nodes starts where this one ended.
        """
        node = plan_view.left_out(offered)
        if node is not None:
            self.sampling.note(pod, node, plan=plan_view.plan.name, now=now)
            self._nudged.set()

    def _eased(self) -> None:
        """Trigger a retry of waiting pods after a pod or node change that may let them be scheduled.

        kube-scheduler may have retried them already, but before this replica saw the change.
        """
        if self.waiting:
            self._nudged.set()
