"""Eviction of the chosen victims, with retries, and the lock under which single moves and plans claim.

Each attempt revalidates the victim, writes its record, checks the lease, evicts and records the answer. In this
order, no eviction is requested before its record counts against the limits.
"""

import logging
import math
import random
import threading
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass, replace
from typing import Final, Protocol

from descheduler.evictor import AnswerKind, EvictionAnswer, Evictor
from descheduler.moves.surge.runner import SurgeRunner
from descheduler.records.store import RecordList, RecordStore, RecordsUnreadable, name_for
from policies.eviction.checks.order import Trait, checks_with
from policies.eviction.checks.surge import NO_SURGE
from policies.eviction.checks.work import moves_only_while_idle
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import time_to_start
from policies.plans.purposes.base import PlanPurpose
from policies.surge import transitions
from policies.surge.last_check import PLAN_ACTIVE
from policies.values.cluster import WorkloadRef
from policies.values.evictions import (
    Action,
    EvictionRecord,
    Landing,
    RecordState,
    Refusal,
    Scope,
    Verification,
    Victim,
    as_evidence,
)
from policies.values.plans import Plan
from policies.values.surges import SurgePhase
from sources.kube import api
from sources.kube.api import KubeApi
from sources.kube.leases import replicas_without_reservation
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.acting")
_RESERVING_LOG: Final = logging.getLogger("descheduler.reserving")
_ACKNOWLEDGED_WITHIN: Final = 2.0  # seconds; as long as a replica takes to retry a failed write of its Lease
_POLL_SECONDS: Final = 0.1
_LONGEST_PAUSE: Final = 30.0  # seconds between retries
_JITTER: Final = 0.5

LEASE: Final = "lease"
"""This descheduler is no longer the leader.

What to do: Wait.
"""
RECORD_KEEPING: Final = "ledger"
STOPPING: Final = "stopping"
"""The descheduler is shutting down.

What to do: Wait.
"""
STALE: Final = "stale-decision"
"""The decision is older than `signals.staleAfter`.

What to do: If this keeps ending plans, shorten `plan.timeLimit`.
"""
POLICY: Final = "policy-changed"
"""The policy changed after the decision.

What to do: Wait.
"""
_SHUTTING_DOWN: Final = Refusal(STOPPING, "the process is shutting down", Scope.CLUSTER)


def retry_pause(failures: int, *, retry_after: float | None, rng: random.Random) -> float:
    """Return the seconds to wait after one or more failures. Jitter only lengthens them, so Retry-After is honoured."""
    # The exponent is capped: 2.0**1100 would overflow long after the pause stopped growing.
    doubled = min(_LONGEST_PAUSE, 2.0 ** min(failures - 1, 64))
    return max(doubled, retry_after or 0.0) * (1.0 + _JITTER * rng.random())


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionAttempt:
    """The result for one victim: its record and the API's response, or the refusal that prevented the call."""

    victim: Victim
    record: EvictionRecord | None = None
    answer: EvictionAnswer | None = None
    refusal: Refusal | None = None

    @property
    def happened(self) -> bool:
        """Whether this eviction counts towards the limits. It does unless it was definitely refused."""
        return self.answer is not None and self.answer.state is not RecordState.REFUSED


class Revalidate(Protocol):
    """Checks a victim again on fresh state."""

    def __call__(self, victim: Victim, *, record_list: RecordList, done: tuple[Victim, ...]) -> Victim | Refusal:
        """Return the victim, possibly with a new destination, or a refusal if it may no longer be evicted."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionOptions:
    """The policy's settings for a batch of evictions. While `observing`, `evictor` is a `RecordingEvictor`.

    `draft` builds a victim's record except for its name and state. `good_for` is how many seconds the decision stays
    valid. A victim that has not been tried by then is refused. `extra_time` adds the seconds that it took to renew the
    decision. `waited_for` names the safety checks whose refusals are temporary and are retried.
    `surge_runner` starts surges, and `plan` names the plan that they belong to, if any.
    `announce` waits until the extender knows a new record, and returns whether that took time. `confirm` may still
    refuse a plain eviction because nothing would follow its record.
    """

    observing: bool
    evictor: Evictor
    retry_for: float
    good_for: float
    draft: Callable[[Victim], EvictionRecord]
    waited_for: Collection[str] = checks_with(Trait.EVICTION_WAITS)
    surge_runner: SurgeRunner | None = None
    plan: str = ""
    announce: Callable[[EvictionRecord], bool] = lambda _: False
    confirm: Callable[[EvictionRecord], Refusal | None] = lambda _: None
    extra_time: Callable[[], float] = lambda: 0.0


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionDependencies:
    """The collaborators of an eviction attempt.

    `pause` sleeps and returns True if the process is stopping. `outdated` returns whether the policy has changed since
    the decision; the new one may forbid evictions. `lock` is held from the last check until the record is written.
    """

    record_store: RecordStore
    leads: Callable[[], bool]
    stopping: Callable[[], bool]
    outdated: Callable[[], bool]
    pause: Callable[[float], bool]
    clock: Clock
    rng: random.Random
    lock: Callable[[], AbstractContextManager[Refusal | None]] = nullcontext


def evict_victims(
    victims: Iterable[Victim], *, options: EvictionOptions, deps: EvictionDependencies, revalidate: Revalidate
) -> tuple[EvictionAttempt, ...]:
    """Try to evict every victim. Each eviction counts towards the limits for the remaining victims.

    Victims are first tried in order. One that is temporarily refused is retried after a backoff, without delaying the
    others.
    """
    ends = deps.clock.monotonic() + options.good_for
    trials = [
        _PendingEviction(victim, options=options, deps=deps, revalidate=revalidate, good_until=ends)
        for victim in victims
    ]
    while waiting := [trial for trial in trials if trial.attempt is None]:
        trial = min(waiting, key=lambda eviction: eviction.due)
        pause = trial.due - deps.clock.monotonic()
        if pause > 0:
            deps.pause(pause)
        done = tuple(trial.attempt.victim for trial in trials if trial.attempt is not None and trial.attempt.happened)
        trial.run(done)
    return tuple(trial.attempt for trial in trials if trial.attempt is not None)


class _PendingEviction:
    """The retry state of one victim's eviction.

    `attempt` is the final result. While it is None, the next try is at `due` (monotonic seconds).
    """

    def __init__(
        self,
        victim: Victim,
        *,
        options: EvictionOptions,
        deps: EvictionDependencies,
        revalidate: Revalidate,
        good_until: float,
    ) -> None:
        self.attempt: EvictionAttempt | None = None
        self.due = -math.inf
        self._victim = victim
        self._options = options
        self._deps = deps
        self._revalidate = revalidate
        self._good_until = good_until
        self._record: EvictionRecord | None = None
        self._began: float | None = None
        self._failures = 0

    def run(self, done: tuple[Victim, ...]) -> None:
        """Try once, then set the result or schedule a retry."""
        now = self._deps.clock.monotonic()
        if self._began is None and now > self._good_until + self._options.extra_time():
            text = f"the decision is more than {self._options.good_for:.0f} s old; the next cycle will decide again"
            self.attempt = EvictionAttempt(victim=self._victim, refusal=Refusal(STALE, text, Scope.CLUSTER))
            return
        self._began = now if self._began is None else self._began
        found = self._try(done)
        if isinstance(found, Refusal):
            self.attempt = self._refused(found)
            return
        answer = self._schedule_retry(found, since=self._began) if found.may_try_again else found
        if answer is not None:
            self.attempt = self._concluded(answer)

    def _schedule_retry(self, answer: EvictionAnswer, *, since: float) -> EvictionAnswer | None:
        """Schedule a retry, or return a GIVEN_UP answer if it would come after `retry_for`."""
        self._failures += 1
        pause = retry_pause(self._failures, retry_after=answer.retry_after, rng=self._deps.rng)
        now = self._deps.clock.monotonic()
        if now - since + pause > self._options.retry_for:
            text = f"{self._failures} attempts in {now - since:.0f} s; last response: {answer}"
            return EvictionAnswer(AnswerKind.GIVEN_UP, text)
        _LOG.info("retrying the eviction of %s in %.1f s: %s", self._victim.candidate.pod, pause, answer)
        self.due = now + pause
        return None

    def _try(self, done: tuple[Victim, ...]) -> EvictionAnswer | Refusal:
        checked = self._barred() or self._check(done)
        if isinstance(checked, Refusal):
            # A budget that dropped to 0 since the last attempt can recover, as after a 429, so keep retrying.
            waits = self._record is not None and checked.check in self._options.waited_for
            return EvictionAnswer(AnswerKind.BARRED, str(checked)) if waits else checked
        self._victim = checked
        return self._call()

    def _barred(self) -> Refusal | None:
        if self._deps.stopping():
            return _SHUTTING_DOWN
        if not self._options.observing and not self._deps.leads():
            return Refusal(LEASE, "this process does not hold the lease", Scope.CLUSTER)
        if self._deps.outdated():
            return Refusal(POLICY, "the policy has changed since the decision", Scope.CLUSTER)
        return None

    def _check(self, done: tuple[Victim, ...]) -> Victim | Refusal:
        """Check the victim and record its eviction. If the record is new, wait until the extender knows of it."""
        was_recorded_before = self._record is not None
        checked = self._claim_under_lock(done)
        if was_recorded_before or self._record is None:
            return checked

        # This waits on the network, so it happens outside the lock.
        waited_for_extender = self._options.announce(self._record)
        # The cluster may have changed during the wait. A surge is checked again before its eviction anyway.
        if waited_for_extender and not self._surges():
            return self._claim_under_lock(done)
        return checked

    def _claim_under_lock(self, done: tuple[Victim, ...]) -> Victim | Refusal:
        with self._deps.lock() as refusal:
            return refusal or self._claim(done)

    def _claim(self, done: tuple[Victim, ...]) -> Victim | Refusal:
        """Revalidate against the latest records and cluster, then write the record if there is none yet."""
        try:
            record_list = self._deps.record_store.read_again()
        except RecordsUnreadable as error:
            return Refusal(RECORD_KEEPING, str(error), Scope.CLUSTER)
        others = record_list if self._record is None else record_list.without(self._record.name)
        checked = self._revalidate(self._victim, record_list=others, done=done)
        if isinstance(checked, Refusal) or self._record is not None or not self._writes():
            return checked
        written = self._write(checked, record_list)
        if isinstance(written, Refusal):
            return written
        self._record = written
        return checked

    def _surges(self) -> bool:
        return self._victim.candidate.surge and not self._options.observing

    def _writes(self) -> bool:
        """Return whether this run writes eviction records. Of the observers, only the leader does."""
        return not self._options.observing or self._deps.leads()

    def _write(self, victim: Victim, record_list: RecordList) -> EvictionRecord | Refusal:
        observing = self._options.observing
        name = name_for(victim.candidate.pod.uid, record_list.records, observing=observing)
        if isinstance(name, Refusal):
            return name
        state = RecordState.OBSERVED if observing else RecordState.INTENT
        draft = self._draft(victim, record_list)
        if isinstance(draft, Refusal):
            return draft
        try:
            return self._deps.record_store.write(draft, name=name, state=state)
        except api.AlreadyExists:
            return Refusal(RECORD_KEEPING, f"another process already wrote record {name}; a pod is never evicted twice")
        except api.ApiError as error:
            return Refusal(RECORD_KEEPING, f"failed to write record {name}, so the pod is not evicted: {error}")

    def _draft(self, victim: Victim, record_list: RecordList) -> EvictionRecord | Refusal:
        draft = self._options.draft(victim)
        surge_runner = self._options.surge_runner
        if not victim.candidate.surge:
            return draft
        # The safety checks that a surge waives must never be waived for a plain eviction.
        if surge_runner is None:
            return Refusal(NO_SURGE, "this run cannot detach pods")
        prepared = surge_runner.prepare(draft, victim.candidate, plan=self._options.plan, records=record_list.records)
        # A plan may be observed while single evictions are enforced.
        if self._options.observing and not isinstance(prepared, Refusal):
            return transitions.in_phase(prepared, SurgePhase.OBSERVED)
        return prepared

    def _call(self) -> EvictionAnswer | Refusal:
        if self._surges() and self._options.surge_runner is not None and self._record is not None:
            self._record, answer = self._options.surge_runner.start(
                self._record, self._victim.candidate, barred=self._barred
            )
            return answer
        unconfirmed = None if self._record is None else self._options.confirm(self._record)
        barred = unconfirmed or self._barred()
        if barred is not None:
            return replace(barred, message=f"{barred.message}; detected after the record was written")
        if self._record is not None:
            self._deps.record_store.calling(self._record)
        return self._options.evictor.evict(self._victim.candidate.pod)

    def _refused(self, refusal: Refusal) -> EvictionAttempt:
        if self._record is None:
            return EvictionAttempt(victim=self._victim, refusal=refusal)
        answer = EvictionAnswer(AnswerKind.NOT_CALLED, str(refusal))
        record = self._deps.record_store.conclude(self._record, answer)
        return EvictionAttempt(victim=self._victim, record=record, answer=answer, refusal=refusal)

    def _concluded(self, answer: EvictionAnswer) -> EvictionAttempt:
        record = self._record
        if record is not None and not self._surges():
            record = self._deps.record_store.conclude(record, answer)
        return EvictionAttempt(victim=self._victim, record=record, answer=answer)


def noting_risks(victim: Victim, context: EvictionContext) -> Victim:
    """Note for the record what cannot be told afterwards: that a worker surges, or that the last Ready pod goes."""
    candidate = victim.candidate
    if candidate.surge:
        candidate = candidate.noting(is_worker=moves_only_while_idle(candidate, context))
    else:
        candidate = candidate.noting(has_gap=candidate.pod.ready and not context.ready_siblings(candidate))
    return replace(victim, candidate=candidate)


def draft_record(victim: Victim, *, policy_hash: str) -> EvictionRecord:
    """Return a draft record with the fields that depend only on the victim."""
    candidate = victim.candidate
    pod = candidate.pod
    owner = candidate.pod.owner
    facts = as_evidence(
        grace=pod.grace_seconds,
        start_seconds=time_to_start(pod),
        requests={name: float(amount) for name, amount in pod.requests.amounts.items()},
        destination_headroom=victim.destination_headroom,
        is_restart=candidate.action is Action.RESTART,
        is_clean_up=candidate.action is Action.CLEAN_UP,
        was_unready=not pod.ready and not pod.ended and not candidate.needs_extender,
    )
    return EvictionRecord(
        name=pod.uid,
        pod_uid=pod.uid,
        pod=pod.name,
        namespace=pod.namespace,
        node=candidate.node,
        rule=candidate.rule,
        reason=candidate.reason,
        at=0.0,
        workload=candidate.workload,
        controller=None if owner is None else WorkloadRef(owner.kind, pod.namespace, owner.name),
        destination=victim.destination,
        alternatives=victim.alternatives,
        policy_hash=policy_hash,
        evidence={**candidate.evidence, **facts, **as_evidence(is_hypothetical=candidate.hypothetical)},
        verification=Verification(
            landing=Landing.SCALED_DOWN if pod.ended else Landing.PENDING,  # nothing replaces a pod that has ended
            before=as_evidence(headroom=candidate.headroom, slack=candidate.slack),
        ),
    )


class EvictionGate:
    """Lets the cycle and the running plan claim in turn, so that each check sees the other's records.

    The lock covers a check and the write of its record, and no wait. A plan keeps single moves out only until it has
    said what it needs, or while it holds every pod. docs/design/moves.md argues the races.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self.plan = ""  # the name of the running plan, if there is one
        self._wanted = False  # true while a cycle is waiting
        self.running: tuple[Plan, PlanPurpose] | None = None  # set once the plan is validated, and no longer changes
        self._ending = "", ""  # a plan's name, and why it must end

    @property
    def ending(self) -> str:
        """Why the running plan must make way; empty if it need not."""
        plan, why = self._ending
        return why if plan == self.plan else ""

    @contextmanager
    def single(self, *, wait: Callable[[], bool] = lambda: False) -> Iterator[Refusal | None]:
        """Hold the lock for a single move's claim. Yield a refusal if it cannot be acquired.

        `wait` sleeps briefly and returns False to give up. No plan can enter while a cycle is waiting, so back-to-back
        plans cannot starve cycles.
        """
        try:
            while not (held := self._acquire_beside_plan()):
                self._wanted = True
                if not wait():
                    break
        finally:
            self._wanted = False
        name = f"the plan {self.plan}" if self.plan else "another cycle"
        text = f"{name} is running; single evictions wait until it ends"
        yield from self._holding(None if held else Refusal(PLAN_ACTIVE, text, Scope.CLUSTER))

    @contextmanager
    def step(self, pause: Callable[[float], bool]) -> Iterator[Refusal | None]:
        """Hold the lock for the claim of a plan's step. Yield a refusal if the process stops first."""
        while not (held := self._lock.acquire(blocking=False)) and not pause(_POLL_SECONDS):
            pass
        yield from self._holding(None if held else _SHUTTING_DOWN)

    def _holding(self, refusal: Refusal | None) -> Iterator[Refusal | None]:
        try:
            yield refusal
        finally:
            if refusal is None:
                self._lock.release()

    def _acquire_beside_plan(self) -> bool:
        if not self._lock.acquire(blocking=False):
            return False
        running = self.running
        if self.plan and (running is None or running[0].hold == "all" or self.ending):
            self._lock.release()
            return False
        return True

    def enter(self, plan: str) -> bool:
        """Make a plan the running one. Return False while another runs, or a cycle is claiming or waiting to."""
        if self._wanted or self.plan or not self._lock.acquire(blocking=False):
            return False
        self.plan = plan
        self._lock.release()
        return True

    def ask_to_end(self, plan: str, why: str) -> None:
        """Ask a plan to make way. This has no effect on a later plan."""
        self._ending = plan, why

    def leave(self) -> None:
        """Give up the running plan's claims."""
        self.plan = ""
        self.running = None


def await_reservation(
    record: EvictionRecord, *, api: KubeApi, namespace: str, clock: Clock, pause: Callable[[float], bool]
) -> bool:
    """Wait briefly until every live replica knows a record's reservation, so that the replacement is not there first.

    Return whether it had to wait. A missing acknowledgement does not stop the move here: the extender keeps any pod off
    overloaded nodes. `pause` sleeps, and returns True if the process is stopping.
    """
    if record.reserved_for is None:
        return False
    ends = clock.monotonic() + _ACKNOWLEDGED_WITHIN
    waited = False
    while behind := replicas_without_reservation(api, namespace, record.name, now=clock.now()):
        waited = True
        if clock.monotonic() >= ends or pause(_POLL_SECONDS):
            text = "%s has not acknowledged the reservation of %s; the replacement of %s/%s may land elsewhere"
            _RESERVING_LOG.warning(text, behind[0], record.destination, record.namespace, record.pod)
            break
    return waited
