"""Execution of a plan: install it, validate it, evict, wait for the victims to terminate and the pods to be bound.

The checks come from `policies.plans` and the `PlanGuard`; evictions go through `descheduler.evicting`. However
execution ends, the plan is closed and the slot freed.
"""

import logging
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final, TypeAlias

from descheduler.evictor import pod_path
from descheduler.ledger import LedgerUnreadable
from descheduler.plans.context import PlanDependencies, ReadCluster
from descheduler.plans.guard import AbortWatcher, PlanEvictions, PlanGuard, RepairStop, retry_transient
from descheduler.plans.outcome import (
    FAILED,
    ExecutionResult,
    PlanEnd,
    PlanStatusWriter,
    StopReason,
    aborted,
    overtaken,
    report_repair,
)
from descheduler.plans.store import SlotTaken
from descheduler.solver.solution import Stop
from policies.eviction.context import EvictionContext
from policies.eviction.rails.cluster import READABLE
from policies.eviction.rails.order import WorkloadOnNode
from policies.model.loading import LoadedPolicy
from policies.plans import end_state, progress, validation
from policies.plans.gains import left_by_itself
from policies.plans.lifecycle import VALIDATED
from policies.plans.progress import Progress, deadline
from policies.plans.reservations import PodKind, kind_of, remaining_counts
from policies.plans.validation import NO_GAIN
from policies.values.cluster import Cluster
from policies.values.evictions import EvictionRecord
from policies.values.plans import Plan, PlanEntry, PlanPhase
from policies.values.pods import Pod
from sources.kube import api
from sources.kube.api import KubeApi
from sources.kube.decode_fields import MalformedObject

_LOG: Final = logging.getLogger("descheduler.planning.stepping")

_NOMINATING_LOG: Final = logging.getLogger("descheduler.planning.nominating")

_STEP_POLL: Final = 0.25
_SEEN_WITHIN: Final = 2.0
_NEWCOMERS: Final = 3.0  # a replica renews its Lease every 2 s

ACKNOWLEDGED_WITHIN: Final = 5.0
_GATE_WITHIN: Final = 5.0
_SHOWN_WITHIN: Final = 8.0  # a replica is dead once its Lease is unchanged for 6 s
_ACKNOWLEDGEMENT_POLL: Final = 0.125
_INSTALL_TRIES: Final = 3
_INSTALL_RETRY_SECONDS: Final = 0.5
_INSTALL_POLL: Final = 0.25

POLL: Final = 0.25
APPROVALS_IN_FLIGHT: Final = 1.0
_PHASE_WRITE_TRIES: Final = 4
_PHASE_UNWRITTEN: Final = StopReason(
    word="plan", reason="the phase could not be written, so nobody would know of the evictions"
)
_BOUND: Final = "every wanted pod is bound"

_CALL_SECONDS: Final = 2.0

Repair: TypeAlias = Callable[[Plan, EvictionContext, Stop], Plan | None]


@dataclass(slots=True)
class PlanProgressMonitor:
    """Tracks a running plan's progress, its deadline and the reasons to abort it.

    `surroundings` returns the part of the cluster that concerns the plan, and `validated` is the cluster it was
    validated on. `since` is when validation ended or realising began, and `evicted_at` when each eviction was accepted,
    by UID; both are monotonic seconds.
    """

    guard: PlanGuard
    loaded: LoadedPolicy
    surroundings: ReadCluster
    validated: Cluster | None = None
    since: float = 0.0
    evicted_at: dict[str, float] = field(default_factory=dict)
    _abort_watcher: AbortWatcher = field(init=False)
    _seen: tuple[Cluster, Cluster | None, Progress] | None = None

    def __post_init__(self) -> None:
        """Create the abort watcher."""
        self._abort_watcher = AbortWatcher(self.guard)

    def progress(self, cluster: Cluster) -> Progress:
        """Return how far the plan got."""
        return progress.progress(self.guard.plan, cluster, before=self.validated)

    def look(self) -> tuple[Cluster, Progress]:
        """Return the plan's view of the cluster and its progress, recomputed only if the view changed."""
        cluster, seen = self.surroundings(), self._seen
        if seen is None or seen[0] is not cluster or seen[1] is not self.validated:
            seen = self._seen = cluster, self.validated, self.progress(cluster)
        return cluster, seen[2]

    def end(self, progress: Progress, late: str) -> PlanEnd | None:
        """Return how a waiting plan must end, or None to keep waiting. `late` is the message for a timeout."""
        stay = overtaken(progress) or self._stop_reason()
        if stay is not None:
            return aborted(stay)
        within = self.loaded.policy.plan.realise_within
        ends = deadline(self.guard.plan, self.evicted_at, since=self.since, realise_within=within)
        if self.guard.tools.clock.monotonic() < ends:
            return None
        sampled = self.guard.tools.replicas.sampled(self.guard.plan.version)
        return PlanEnd(phase=PlanPhase.TIMED_OUT, word="timed-out", reason="; ".join(filter(None, (late, sampled))))

    def _stop_reason(self) -> StopReason | None:
        """Return why a waiting plan must stop. A policy change is no reason: all evictions are done."""
        tools = self.guard.tools
        if tools.stopping():
            return StopReason(word="stopping", reason="the descheduler is ending")
        if not tools.leads():
            return StopReason(word="lease", reason="this process does not hold the lease")
        stay = self._abort_watcher.stay()
        if stay is not None:
            return stay
        lost = tools.replicas.lost(self.guard.plan.version)
        return None if lost is None else StopReason(word="replicas", reason=lost)


class DisruptionRunner:
    """Executes a plan's disruptions in order."""

    def __init__(self, watch: PlanProgressMonitor, journal: PlanStatusWriter) -> None:
        self._watch = watch
        self._journal = journal
        self._tools = watch.guard.tools
        self._evictions = PlanEvictions(
            self._tools,
            watch.guard.plan,
            watch.loaded,
            guard=watch.guard,
            overtaken=lambda: overtaken(watch.look()[1]),
        )

    def take(self) -> StopReason | None:
        """Evict the pods one by one and return the first failure; steps that no longer gain anything are skipped."""
        steps = self._watch.guard.plan.disruptions
        for step in steps:
            stay = retry_transient(self._tools, partial(self._evict, step))
            if stay is not None and stay.word == NO_GAIN:
                _LOG.info("plan %s goes on without a step: %s", self._watch.guard.plan.name, stay.reason)
                continue
            if stay is None:
                progress = self._until_seen(step)
                self._journal.show(progress)
                unseen = step in progress.standing and step is not steps[-1]
                stay = retry_transient(self._tools, partial(self._stale_watch, step)) if unseen else None
            if stay is not None:
                return stay
        return None

    def _evict(self, step: PlanEntry) -> StopReason | None:
        self._let_newcomers_renew()
        cluster, progress = self._watch.look()
        # Asked before anything is written for the step, and once more right before the call.
        stay = (
            overtaken(progress)
            or self._watch.guard.asked()
            or self._scaled_away(step, cluster)
            or self._evictions.evict(step, cluster.pods.get(step.uid))
        )
        if stay is None:
            self._watch.evicted_at[step.uid] = self._tools.clock.monotonic()
            self._tools.metrics.evicted(step.action)
        return stay

    def _scaled_away(self, step: PlanEntry, cluster: Cluster) -> StopReason | None:
        if not left_by_itself(self._watch.guard.plan, step, cluster):
            return None
        return StopReason(word=NO_GAIN, reason=f"{step} was scaled away")

    def _let_newcomers_renew(self) -> None:
        """Wait for newly started replicas to renew their Leases, which proves that they are alive."""
        ends = self._tools.clock.monotonic() + _NEWCOMERS
        while self._tools.replicas.unsure() and self._tools.clock.monotonic() < ends:
            if self._tools.pause(_STEP_POLL):
                return
            self._tools.replicas.look()

    def _until_seen(self, step: PlanEntry) -> Progress:
        """Wait until the eviction shows, so that the next step does not count its pod as standing."""
        ends = self._tools.clock.monotonic() + _SEEN_WITHIN
        while True:
            _, progress = self._watch.look()
            late = self._tools.clock.monotonic() >= ends
            if late or step not in progress.standing or self._tools.pause(_STEP_POLL / 5):
                return progress

    def _stale_watch(self, step: PlanEntry) -> StopReason | None:
        """Return a stop reason if the watch is stale: a list shows the last eviction and the watch does not.

        A background eviction (a virtual machine's migration) shows in neither and does not stop the plan.
        """
        if step not in self._watch.look()[1].standing:
            return None
        try:
            happened = step not in self._watch.progress(self._tools.sight.consistent()).standing
        except api.ApiError as error:
            return StopReason(word="unreadable", reason=f"the cluster could not be read again: {error}", passing=True)
        text = f"the watch of pods does not show the eviction of {step} after {_SEEN_WITHIN:.0f} s"
        return StopReason(word="unreadable", reason=text, passing=True) if happened else None


def enter_gate(tools: PlanDependencies, name: str) -> bool:
    """Enter the gate, waiting a little for a cycle that is evicting."""
    ends = tools.clock.monotonic() + _GATE_WITHIN
    while not tools.gate.enter(name):
        if tools.clock.monotonic() >= ends or tools.pause(_INSTALL_POLL):
            return False
    return True


def await_replica_liveness(tools: PlanDependencies) -> None:
    """Wait, for at most 8 s, until every extender replica is known to be either alive or dead."""
    ends = tools.clock.monotonic() + _SHOWN_WITHIN
    while tools.replicas.look() is None and tools.replicas.unsure() and tools.clock.monotonic() < ends:
        if tools.pause(_INSTALL_POLL):
            return


def install(guard: PlanGuard) -> StopReason | None:
    """Take the slot and wait for every live replica to acknowledge the plan; return the reason on failure."""
    return guard.going() or take_slot(guard.tools, guard.plan) or await_acknowledgement(guard)


def take_slot(tools: PlanDependencies, plan: Plan) -> StopReason | None:
    """Put a plan into the slot, retrying API errors; return the reason on failure."""
    for left in reversed(range(_INSTALL_TRIES)):
        try:
            tools.slot.take(plan)
        except SlotTaken as taken:
            return StopReason(word="slot", reason=str(taken))
        except api.ApiError as error:
            if not left or tools.pause(_INSTALL_RETRY_SECONDS):
                return StopReason(word="slot", reason=f"the slot could not be taken: {error}")
        else:
            break
    return None


def await_acknowledgement(guard: PlanGuard) -> StopReason | None:
    """Wait up to 5 s for every live replica to acknowledge the plan; return the reason on failure."""
    tools, hearing = guard.tools, AbortWatcher(guard)
    ends = tools.clock.monotonic() + ACKNOWLEDGED_WITHIN
    while True:
        lacking = tools.replicas.look() or tools.replicas.lacking(guard.plan.version)
        stay = guard.going() or hearing.stay()
        if stay is not None or lacking is None:
            return stay
        if tools.clock.monotonic() >= ends:
            late = f"not acknowledged within {ACKNOWLEDGED_WITHIN:.0f} s: {lacking}"
            return StopReason(word="not-acknowledged", reason=late)
        tools.pause(_ACKNOWLEDGEMENT_POLL)


class PlanExecutor:
    """Executes one plan. The caller has created its object and entered the eviction gate.

    With `repair`, a plan that fails validation because pods or nodes changed gets up to `plan.repairs` new revisions.
    """

    def __init__(
        self,
        guard: PlanGuard,
        loaded: LoadedPolicy,
        *,
        resting: Mapping[WorkloadOnNode, float] | None = None,
        repair: Repair | None = None,
    ) -> None:
        self._tools = guard.tools
        self._loaded = loaded
        self._resting = resting
        self._repair = repair
        self._begin_revision(guard)

    def _begin_revision(self, guard: PlanGuard) -> None:
        self._guard = guard
        self._outdated_by: EvictionContext | None = None
        self._journal = PlanStatusWriter(guard.tools, guard.plan)
        self._watch = PlanProgressMonitor(guard, self._loaded, guard.tools.sight.snapshot)
        self._nominator = Nominator(guard.tools.api, guard.plan)
        self._end = FAILED

    def run(self) -> ExecutionResult:
        """Carry the plan out and return how it ended; a plan that breaks down in between is closed as well."""
        try:
            self._run_revision()
            while self._revise():
                self._run_revision()
        finally:
            self._journal.close(self._end)
        return self.carried

    def _run_revision(self) -> None:
        with self._tools.sight.following(self._guard.plan) as self._watch.surroundings:
            self._end = self._stages()
            if self.carried.for_nothing:  # marked as not validated, so that no cool-down follows
                self._journal.unmet(VALIDATED, StopReason(word=self._end.word, reason=self._end.reason))
            if self._end.phase is not PlanPhase.COMPLETED:
                self._nominator.take_back(self._watch.look()[0])

    def _revise(self) -> bool:
        """Store a repaired revision of an outdated plan; False if the plan ends instead.

        Nothing was evicted yet, and the revision inherits no trust: it is acknowledged and validated like the first.
        """
        guard, tools = self._guard, self._tools
        if self._repair is None or self._outdated_by is None or guard.plan.revision > self._loaded.policy.plan.repairs:
            return False
        stop = RepairStop(AbortWatcher(guard))
        plan = self._repair(guard.plan, self._outdated_by, stop)
        stay = stop.reason or retry_transient(tools, lambda: guard.going() or guard.meant())
        if stay is not None:
            self._end = aborted(stay)
        if stay is not None or plan is None:
            return False
        try:
            stored = tools.store.fill(plan)
        except (api.ApiError, MalformedObject) as error:
            self._end = aborted(StopReason(word="plan", reason=f"the repaired plan could not be written: {error}"))
            return False
        report_repair(tools, guard.plan, stored, cause=self._end.reason)
        self._begin_revision(replace(guard, plan=stored))
        return True

    @property
    def carried(self) -> ExecutionResult:
        """Return how it ended."""
        journal = self._journal
        evicted = tuple(step for step in journal.plan.disruptions if step.uid in self._watch.evicted_at)
        return ExecutionResult(
            plan=journal.plan, end=self._end, evicted=evicted, written=journal.written, ours=journal.ours
        )

    def _stages(self) -> PlanEnd:
        stages: tuple[Callable[[], PlanEnd | None], ...] = (
            self._install,
            self._validate,
            self._evict,
            self._await_termination,
        )
        for stage in stages:
            end = stage()
            if end is not None:
                return end
        return self._realise()

    def _install(self) -> PlanEnd | None:
        stay = install(self._guard)
        if stay is not None:
            self._journal.unmet("Installed", stay)
            return aborted(stay)
        self._journal.met("Installed", "Acknowledged", "every live replica of the extender shows it")
        self._tools.pause(APPROVALS_IN_FLIGHT)  # for pods that were approved before the replicas knew of the plan
        return None

    def _validate(self) -> PlanEnd | None:
        """Look at the whole cluster as it is now, which is newer than every acknowledgement."""
        stay = retry_transient(self._tools, lambda: self._guard.going() or self._guard.meant() or self._invalid())
        self._watch.since = self._tools.clock.monotonic()
        if stay is not None:
            self._journal.unmet(VALIDATED, stay)
            return aborted(stay)
        self._journal.met(VALIDATED, "Valid", "it holds on the cluster as it is now")
        return None

    def _invalid(self) -> StopReason | None:
        try:
            cluster = self._tools.sight.consistent()
            ledger = self._tools.keeper.read()
        except (api.ApiError, LedgerUnreadable) as error:
            return StopReason(word="unreadable", reason=f"the cluster could not be read again: {error}", passing=True)
        self._watch.validated = cluster
        situation = self._situation(cluster, ledger.records)
        refusal = validation.validate_plan(self._guard.plan, situation, resting=self._resting)
        if refusal is None:
            return None
        unread = refusal.rail in {validation.UNREADABLE, READABLE}
        if not unread and (refusal.rail == validation.DRIFT or end_state.check_end_state(self._guard.plan, cluster)):
            self._outdated_by = situation
        reason = f"not valid any more: {refusal}"
        return StopReason(word=refusal.rail, reason=reason, passing=unread, overtaken=not unread)

    def _situation(self, cluster: Cluster, records: tuple[EvictionRecord, ...]) -> EvictionContext:
        return EvictionContext(
            cluster=cluster,
            policy=self._loaded.policy,
            observing=False,
            records=records,
            own_namespace=self._tools.namespace,
        )

    def _evict(self) -> PlanEnd | None:
        if not self._guard.plan.disruptions:
            return None
        seen = self._journal.enter(PlanPhase.EVICTING, tries=_PHASE_WRITE_TRIES)
        stay = DisruptionRunner(self._watch, self._journal).take() if seen else _PHASE_UNWRITTEN
        if stay is None:
            return None
        self._journal.unmet("Evicted", stay)
        return aborted(stay)

    def _await_termination(self) -> PlanEnd | None:
        """Wait until every victim is gone."""
        while self._watch.evicted_at:
            _, progress = self._watch.look()
            self._journal.show(progress)
            left = (*progress.standing, *progress.ending)
            if not left:
                self._journal.met("Evicted", "Gone", "every victim is gone")
                break
            end = self._watch.end(progress, f"still terminating: {', '.join(map(str, left))}")
            if end is not None:
                return end
            self._tools.pause(POLL)
        return None

    def _realise(self) -> PlanEnd:
        """Wait until all wanted pods are bound."""
        self._journal.enter(PlanPhase.REALISING)
        self._watch.since = self._tools.clock.monotonic()
        while True:
            cluster, progress = self._watch.look()
            self._journal.show(progress)
            if progress.done:
                self._journal.met("Realised", "Bound", _BOUND)
                return PlanEnd(phase=PlanPhase.COMPLETED, reason=_BOUND)
            end = self._watch.end(progress, f"not in time: {progress.missing}")
            if end is not None:
                return end
            if self._loaded.policy.plan.nominate:
                self._nominator.nominate(cluster)
            self._tools.pause(POLL)


class Nominator:
    """Sets `status.nominatedNodeName` on planned pods, so that kube-scheduler tries their node first.

    This is off by default and matters only if kube-scheduler samples nodes: a pod without a nomination is still placed,
    but later. Each pod is nominated once, because kube-scheduler may clear a nomination on purpose.
    """

    def __init__(self, api: KubeApi, plan: Plan) -> None:
        self._api = api
        self._plan = plan
        self._tried: dict[str, str] = {}

    def nominate(self, cluster: Cluster) -> None:
        """Nominate the planned pods that wait now."""
        for pod, node in pending_nominations(self._plan, cluster):
            if pod.uid not in self._tried:
                self._tried[pod.uid] = node
                self._patch(pod, node)

    def take_back(self, cluster: Cluster) -> None:
        """Clear this plan's nominations from pods that are still pending.

        For a pod with `preemptionPolicy: Never`, kube-scheduler would keep the nomination and its capacity forever.
        """
        for uid, node in self._tried.items():
            pod = cluster.pods.get(uid)
            if pod is not None and _waits(pod) and pod.nominated_node == node:
                self._patch(pod, None)

    def _patch(self, pod: Pod, node: str | None) -> None:
        body = {"metadata": {"uid": pod.uid}, "status": {"nominatedNodeName": node}}
        try:
            self._api.request(
                "PATCH",
                f"{pod_path(pod)}/status",
                body=body,
                content_type="application/merge-patch+json",
                timeout=_CALL_SECONDS,
            )
        except api.ApiError as error:
            _NOMINATING_LOG.warning("%s was not nominated to %s: %s", pod, node or "no node any more", error)


def pending_nominations(plan: Plan, cluster: Cluster) -> Iterator[tuple[Pod, str]]:
    """Yield each planned pod that waits, with the node it is to go to: as many as are still wanted there."""
    left: dict[PodKind, Counter[str]] = {}
    for place, count in remaining_counts(plan, cluster.pods.values()).items():
        left.setdefault(place.kind, Counter())[place.node] = count
    waiting = sorted((pod for pod in cluster.pods.values() if _waits(pod)), key=lambda pod: pod.uid)
    for pod in waiting:
        kind = kind_of(pod)
        if pod.nominated_node is not None and kind in left:
            left[kind][pod.nominated_node] -= 1
    for pod in waiting:
        node = _place(pod, plan, left)
        if node is not None and pod.nominated_node is None:
            yield pod, node


def _place(pod: Pod, plan: Plan, left: dict[PodKind, Counter[str]]) -> str | None:
    if pod.uid in plan.pins:
        return plan.pins[pod.uid].target
    kind = kind_of(pod)
    if kind is None or kind not in left or pod.nominated_node is not None:
        return None
    node = min((name for name, count in left[kind].items() if count > 0), default=None)
    if node is not None:
        left[kind][node] -= 1
    return node


def _waits(pod: Pod) -> bool:
    return pod.node is None and not (pod.ended or pod.terminating or pod.gated)
