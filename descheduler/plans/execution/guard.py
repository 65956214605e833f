"""A plan's evictions and the checks that precede each of them.

The timeouts ensure that no eviction happens after an extender replica has dropped the plan, regardless of clock skew or
process pauses. A replica drops the plan 10 s after the slot's last renewal. An eviction requires that every replica was
seen to follow the plan less than 6 s ago and that the slot was renewed less than 2 s ago, and the call ends within 2 s.
Any change to these timeouts must preserve 6 + 2 + 2 <= 10.
"""

import math
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from descheduler.evictor import AnswerKind, ApiEvictor, EvictionAnswer, RecordingEvictor, still_runs
from descheduler.moves import evicting
from descheduler.moves.evicting import STALE, EvictionAttempt, EvictionDependencies, EvictionOptions, await_reservation
from descheduler.plans import end_reasons
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.outcome import ABORT_REQUESTED, OVERTAKEN, StopReason
from descheduler.records.store import RecordList
from descheduler.solver.solution import Stop
from policies.eviction.checks.cluster import POLICY_REJECTED, READABLE
from policies.eviction.checks.order import Trait, checks_with
from policies.eviction.halting import find_halt, find_standstill
from policies.eviction.known_load import KnownLoad
from policies.eviction.reservations import with_reservation
from policies.eviction.verdict.intents import NO_HEADROOM
from policies.model.loading import LoadedPolicy
from policies.plans import end_state, trimming, validation
from policies.plans.purposes.base import PlanPurpose
from policies.plans.purposes.registry import purpose_of
from policies.plans.targets import with_own_use
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Scope, Victim
from policies.values.plans import Plan, PlanEntry
from policies.values.pods import Pod
from sources.kube import api
from sources.kube.decode.fields import MalformedObject

RENEWED_WITHIN: Final = 2.0
_READ_EVERY: Final = 0.5
_TRANSIENT_TIMEOUT: Final = 5.0  # a restarting API server is back within seconds; reservations stay meanwhile
_TRANSIENT_PAUSE: Final = 1.0

_RETRY_FOR: Final = 5.0  # short, because the plan's reservations keep other pods waiting
_GONE: Final = "gone"
EVICTION_REFUSED: Final = "eviction-refused"
"""The API server rejected an eviction.

What to do: Look in the message for the PDB, webhook or missing permission.
"""
YIELDED: Final = "yielded"
"""The plan made way for a more urgent move or plan.

What to do: No action is needed.
"""
_OVERTAKEN: Final = frozenset({OVERTAKEN, validation.DRIFT, end_state.NO_ROOM, end_state.NO_NODE, NO_HEADROOM})
_TRANSIENT: Final = checks_with(Trait.PLAN_WAITS) | {trimming.ABSENT, validation.DOOMED}


@dataclass(frozen=True, slots=True)
class PlanGuard:
    """The preconditions for continuing a plan. Each method returns a `StopReason`, or None to go on.

    `policy_hash` identifies the policy the plan was made under. `good_until` (monotonic seconds) is when the
    measurements behind the plan become stale. `confirmed_until` returns a later deadline if newer measurements call for
    the same relief. `requested_for` is the purpose of the plan's request, which may know more than its trigger says.
    `find_rival` is `RivalSearch.find`; it may solve, and so take seconds.
    """

    deps: PlanDependencies
    plan: Plan
    policy_hash: str
    good_until: float = math.inf
    confirmed_until: Callable[[], float] = lambda: -math.inf
    requested_for: PlanPurpose | None = None
    find_rival: Callable[..., str | None] = lambda *_, **__: None

    @property
    def is_indivisible(self) -> bool:
        """Whether half of the plan would do harm."""
        return self.purpose.is_indivisible(self.plan)

    @property
    def purpose(self) -> PlanPurpose:
        return self.requested_for or purpose_of(self.plan.trigger)

    def check_all(self) -> StopReason | None:
        """Run all checks, after renewing the slot and rereading the replicas' Leases and the plan."""
        if not self.deps.slot.renew():
            return self.check_slot_held() or StopReason(
                word=end_reasons.SLOT, reason="the slot could not be renewed", passing=True
            )
        problem = self.deps.replicas.look()
        if problem is not None:
            return StopReason(word=end_reasons.REPLICAS, reason=problem, passing=True)
        return self.check_not_aborted() or self.check_cached()

    def check_cached(self) -> StopReason | None:
        """Check this process, the plan slot and the extender replicas from cached state, without API calls."""
        stop_reason = self.check_process() or self.check_slot_held()
        if stop_reason is not None:
            return stop_reason
        age = self.deps.slot.renewed_for()
        if age >= RENEWED_WITHIN:
            text = f"the slot was renewed {age:.1f} s ago, expected less than {RENEWED_WITHIN:.0f} s"
            return StopReason(word=end_reasons.SLOT, reason=text, passing=True)
        silent = self.deps.replicas.silent(self.plan.version)
        return None if silent is None else StopReason(word=end_reasons.REPLICAS, reason=silent)

    def check_process(self) -> StopReason | None:
        """Check for shutdown, a lost lease, a more urgent move, a changed or rejected policy and stale signals."""
        if (stop_reason := self.check_may_wait()) is not None:
            return stop_reason
        if self.deps.policy().hash != self.policy_hash:
            return StopReason(word="policy-changed", reason="the policy has changed")
        if (rejection := self.deps.rejection()) is not None:
            return StopReason(word=POLICY_REJECTED, reason=f"the newest policy was rejected: {rejection}")
        if self.deps.clock.monotonic() > max(self.good_until, self.confirmed_until()):
            old = self.deps.policy().policy.signals.stale_after
            return StopReason(
                word=STALE, reason=f"the measurements of the overloaded nodes are more than {old:.0f} s old"
            )
        return None

    def check_may_wait(self) -> StopReason | None:
        """Check for shutdown, a lost lease and a more urgent move, which also end a plan that evicts no more."""
        if self.deps.stopping():
            return StopReason(word="stopping", reason="the descheduler is shutting down")
        if not self.deps.leads():
            return StopReason(word="lease", reason="this process does not hold the lease")
        why = self.deps.gate.ending
        return StopReason(word=YIELDED, reason=f"it made way for {why}", overtaken=True) if why else None

    def check_not_halted(self) -> StopReason | None:
        """Reread the controls, and check for a halt or a lasting stop."""
        policy = self.deps.policy().policy
        controls = self.deps.controls.read(policy)
        halt = find_halt(policy, controls) or find_standstill(controls)
        return None if halt is None else StopReason(word=str(halt.state), reason=halt.message)

    def check_slot_held(self) -> StopReason | None:
        """Check that the slot, as last seen, still names the plan."""
        slot = self.deps.slot
        return (
            None
            if slot.held is not None
            else StopReason(word=end_reasons.SLOT, reason=slot.lost or "the slot was freed")
        )

    def check_still_active(self) -> StopReason | None:
        """Reread the slot and the plan, and check that the plan is still in force."""
        self.deps.slot.look()
        return self.check_slot_held() or self.check_not_aborted()

    def check_not_aborted(self) -> StopReason | None:
        """Reread the plan and check that it was not aborted, closed, deleted or edited."""
        try:
            seen = self.deps.store.read(self.plan.name)
        except (api.ApiError, MalformedObject) as error:
            return StopReason(word="unreadable", reason=f"the plan cannot be read: {error}", passing=True)
        if seen is None or seen.uid != self.plan.uid:
            return StopReason(word=end_reasons.PLAN, reason="the plan was deleted")
        if seen.phase.ended:
            return StopReason(word=end_reasons.PLAN, reason=f"another client closed the plan: {seen.phase}")
        if seen.abort is not None:
            return StopReason(word=ABORT_REQUESTED, reason=f"abort requested: {seen.abort or 'no reason given'}")
        if _decided(seen) != _decided(self.plan):
            return StopReason(word=end_reasons.PLAN, reason="another client edited the plan's pods or nodes")
        return None


def _decided(plan: Plan) -> tuple[object, ...]:
    """Return the fields of a plan that the extender's replicas read."""
    return (
        plan.revision,
        plan.hold,
        plan.entries,
        plan.quotas,
        plan.headcounts,
        plan.ignored_resources,
        plan.preempts_up_to,
    )


@dataclass(slots=True)
class AbortWatcher:
    """Polls the slot and the plan every half second for an abort while the plan waits.

    Transient API errors are ignored; the plan's deadline still applies.
    """

    guard: PlanGuard
    _read_at: float = -math.inf

    def poll(self) -> StopReason | None:
        """Return why the plan must stop, or None."""
        now = self.guard.deps.clock.monotonic()
        if now - self._read_at < _READ_EVERY:
            return self.guard.check_slot_held()
        self._read_at = now
        stop_reason = self.guard.check_still_active()
        return None if stop_reason is None or stop_reason.passing else stop_reason


class SolveStop:
    """The stop signal for a solve while a plan is in force. Once the plan must stop, it stays set."""

    def __init__(self, guard: PlanGuard, *, cancelled: Stop | None = None) -> None:
        self.reason: StopReason | None = None
        self._watcher = AbortWatcher(guard)
        self._cancelled = cancelled

    def is_set(self) -> bool:
        if self._cancelled is not None and self._cancelled.is_set():
            return True
        self.reason = self.reason or self._watcher.guard.check_process() or self._watcher.poll()
        return self.reason is not None


def retry_transient(deps: PlanDependencies, attempt: Callable[[], StopReason | None]) -> StopReason | None:
    """Call `attempt`, retrying for up to 5 s while it returns a transient stop reason.

    At shutdown, it is retried only once more.
    """
    ends = deps.clock.monotonic() + _TRANSIENT_TIMEOUT
    while True:
        stop_reason = attempt()
        if stop_reason is None or not stop_reason.passing or deps.clock.monotonic() >= ends:
            return stop_reason
        if deps.pause(_TRANSIENT_PAUSE):  # shutting down: further pauses would return at once
            return attempt()


@dataclass(slots=True)
class GuardedEvictor:
    """An evictor that runs `PlanGuard.check_all` before it reads the pod, and `PlanGuard.check_cached` afterwards.

    `stop_reason` is why those checks stopped the last eviction, if they did.
    """

    guard: PlanGuard
    stop_reason: StopReason | None = None

    def evict(self, pod: Pod) -> EvictionAnswer:
        """Evict the pod if the `PlanGuard` checks pass; otherwise return an answer that says why it was not evicted."""
        self.stop_reason = self.guard.check_all()
        if self.stop_reason is not None:
            kind = AnswerKind.NOT_REACHED if self.stop_reason.passing else AnswerKind.NOT_CALLED
            return EvictionAnswer(kind, self.stop_reason.reason)
        return self._retryable(ApiEvictor(self.guard.deps.api, barred=self._barred, halted=self._halted).evict(pod))

    def _retryable(self, answer: EvictionAnswer) -> EvictionAnswer:
        """Mark the answer as retryable if the eviction was skipped only because reading the pod took too long."""
        slow = self.stop_reason is not None and self.stop_reason.passing
        return replace(answer, kind=AnswerKind.NOT_REACHED) if slow else answer

    def _halted(self, pod: Pod) -> Refusal | None:
        deps = self.guard.deps
        candidate = Candidate(pod=pod, node=pod.node or "", rule=purpose_of(self.guard.plan.trigger).name, reason="")
        refusal = deps.controls.check(candidate, deps.policy().policy)
        if refusal is not None:
            self.stop_reason = StopReason(
                word=refusal.check, reason=refusal.message, passing=refusal.check in _TRANSIENT
            )
        return refusal

    def _barred(self) -> str | None:
        self.stop_reason = self.guard.check_cached()
        return None if self.stop_reason is None else self.stop_reason.reason


class PlanEvictions:
    """Revalidates and evicts one plan's victims. Each eviction counts towards the limits when later steps are checked.

    `guard` is None if the plan is only observed. `overtaken` reports cluster changes that invalidate the plan; it is
    called before every try, because a step may have waited for a budget. This class starts a surge but does not finish
    it: the surge's record is stored in `detached` under the pod's UID. `plan` shrinks when steps fail.
    """

    def __init__(
        self,
        deps: PlanDependencies,
        plan: Plan,
        loaded: LoadedPolicy,
        *,
        guard: PlanGuard | None,
        overtaken: Callable[[], StopReason | None] = lambda: None,
        purpose: PlanPurpose | None = None,
    ) -> None:
        self._purpose = purpose or (purpose_of(plan.trigger) if guard is None else guard.purpose)
        self._deps = deps
        self.plan = plan
        self._loaded = loaded
        self._guard = guard
        self._guarded: GuardedEvictor | None = None
        self._overtaken = overtaken
        self._steps = {step.uid: step for step in plan.disruptions}
        self._done: list[Victim] = []
        self._load: KnownLoad | None = None
        self.detached: dict[str, EvictionRecord] = {}

    def measure(self, cluster: Cluster) -> bool:
        """Measure the pods that are yet to move, for the checks of the next steps. Return whether that worked."""
        self._load = self._deps.measure_plan(self.plan, cluster)
        return self._load.samples.failure is None

    def evict(self, step: PlanEntry, pod: Pod | None) -> StopReason | None:
        """Evict a step's pod. Return a stop reason if the eviction failed or its outcome is unknown."""
        deps = self._deps
        if pod is None:
            return StopReason(word=_GONE, reason=f"{step} not evicted: it is gone")
        victim = Victim(candidate=self._purpose.candidate(step, pod), destination=step.target)
        guarded = self._guarded = None if self._guard is None else GuardedEvictor(self._guard)
        options = EvictionOptions(
            observing=self._guard is None,
            evictor=guarded or RecordingEvictor(deps.api),
            retry_for=_RETRY_FOR,
            waited_for=_TRANSIENT,
            good_for=float("inf"),
            draft=self._draft,
            announce=partial(
                await_reservation, api=deps.api, namespace=deps.namespace, clock=deps.clock, pause=deps.pause
            ),
            surge_runner=deps.surge_runner() if step.surge else None,
            plan=self.plan.name,
        )
        eviction_deps = EvictionDependencies(
            record_store=deps.record_store,
            leads=deps.leads,
            stopping=deps.stopping,
            outdated=lambda: deps.policy().hash != self._loaded.hash,
            pause=deps.pause,
            clock=deps.clock,
            rng=deps.rng,
            lock=nullcontext if self._guard is None else partial(deps.gate.step, deps.pause),
        )
        (attempt,) = evicting.evict_victims([victim], options=options, deps=eviction_deps, revalidate=self._revalidate)
        stop_reason = None if guarded is None else guarded.stop_reason
        if stop_reason is not None:
            return StopReason(word=stop_reason.word, reason=f"{step} not evicted: {stop_reason.reason}")
        return self._judged(step, attempt)

    def _draft(self, victim: Victim) -> EvictionRecord:
        """Return a step's record. The extender reads the plan itself, whereas the webhook reads reservations."""
        record = evicting.draft_record(victim, policy_hash=self._loaded.hash)
        policy = self._loaded.policy
        reserves = policy.steers_by_webhook and self._guard is not None
        return with_reservation(record, victim.candidate.pod, policy) if reserves else record

    def _judged(self, step: PlanEntry, attempt: EvictionAttempt) -> StopReason | None:
        refusal = attempt.refusal
        answer = attempt.answer
        if refusal is not None:
            passing = refusal.check in _TRANSIENT and attempt.record is None
            reason = f"{step} not evicted: {refusal}"
            overtaken = refusal.check in _OVERTAKEN | self._purpose.overtaken_by
            return StopReason(word=refusal.check, reason=reason, passing=passing, overtaken=overtaken)
        if answer is not None and answer.kind is AnswerKind.DETACHED and attempt.record is not None:
            self.detached[step.uid] = attempt.record
        elif answer is None or not attempt.happened:
            return StopReason(word=EVICTION_REFUSED, reason=f"{step} not evicted: {answer}")
        if answer.kind is AnswerKind.DENIED:
            return StopReason(word=EVICTION_REFUSED, reason=f"{step}: {answer}")
        if answer.kind is AnswerKind.UNKNOWN and still_runs(self._deps.api, attempt.victim.candidate.pod) is not False:
            return StopReason(
                word=end_reasons.EVICTION_UNKNOWN, reason=f"{step}: the eviction's outcome is unknown: {answer}"
            )
        self._done.append(attempt.victim)
        return None

    def _revalidate(self, victim: Victim, *, record_list: RecordList, done: tuple[Victim, ...]) -> Victim | Refusal:  # noqa: ARG002  # the plan tracks its own evictions
        """Revalidate the step against the current cluster and records."""
        if self._guarded is not None:
            self._guarded.stop_reason = None  # clear the previous attempt's reason
        stop_reason = self._overtaken()
        if stop_reason is not None:
            return Refusal(stop_reason.word, stop_reason.reason, Scope.CLUSTER)
        context = self._deps.reread(
            victim, record_list, self._loaded.policy, observing=self._guard is None, load=self._load
        )
        if isinstance(context, Refusal):
            return context
        cluster = context.cluster
        context = replace(context, victims=tuple(self._done))
        step = self._steps[victim.candidate.pod.uid]
        plan = self._purpose.part_with(self.plan, step)
        refusal = (
            validation.validate_step(plan, step, context, purpose=self._purpose)
            or trimming.check_absent_pods(plan, cluster)
            or validation.validate_later_steps(plan, step, context, purpose=self._purpose)
        )
        pod = cluster.pods.get(victim.candidate.pod.uid)
        if refusal is not None or pod is None:
            return refusal or Refusal(_GONE, f"{victim.candidate.pod} is gone")
        if step.surge and (refusal := self._check_guard()) is not None:
            return refusal
        victim = replace(victim, candidate=with_own_use(replace(victim.candidate, pod=pod), context))
        return evicting.noting_risks(victim, context)

    def _check_guard(self) -> Refusal | None:
        """Run the `PlanGuard` checks before detaching a pod, since detaching bypasses `GuardedEvictor`."""
        stop_reason = None if self._guard is None else self._guard.check_all()
        if stop_reason is None:
            return None
        return Refusal(READABLE if stop_reason.passing else stop_reason.word, stop_reason.reason, Scope.CLUSTER)
