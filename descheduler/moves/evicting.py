"""Eviction of the chosen victims, with retries, and the lock that keeps single evictions and plans apart.

Each attempt revalidates the victim, writes its record, checks the lease, evicts and records the answer. This order
makes the ledger safe: no eviction is requested before its record counts against the limits.
"""

import logging
import math
import random
import threading
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Final, Protocol

from descheduler.evictor import AnswerKind, EvictionAnswer, Evictor
from descheduler.ledger.keeper import Ledger, LedgerKeeper, LedgerUnreadable, name_for
from descheduler.moves.surging import Mover
from policies.eviction import moves
from policies.eviction.rails.limits import PDB
from policies.eviction.rails.surge import NO_SURGE
from policies.eviction.reservations import RESERVED_FOR
from policies.eviction.rules.departures import DESTINATION, GRACE, requests_of
from policies.values.cluster import WorkloadRef
from policies.values.evictions import (
    ACTION_KEYS,
    UNREADY,
    EvictionRecord,
    Landing,
    RecordState,
    Refusal,
    Scope,
    Verification,
    Victim,
)
from policies.values.surges import SurgePhase
from sources.kube import api
from sources.kube.api import KubeApi
from sources.kube.leases import replicas_without_reservation
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.acting")
_RESERVING_LOG: Final = logging.getLogger("descheduler.reserving")
_ACKNOWLEDGED_WITHIN: Final = 2.0  # seconds; as long as a replica takes to retry a failed write of its Lease
_POLL_SECONDS: Final = 0.1

LEASE: Final = "lease"
LEDGER: Final = "ledger"
STOPPING: Final = "stopping"
STALE: Final = "stale-decision"
POLICY: Final = "policy-changed"
# The values that a move should improve; verification measures them again afterwards.
_BEFORE: Final = ("headroom", "slack")

PLAN_ACTIVE: Final = moves.PLAN_ACTIVE


@dataclass(frozen=True, slots=True, kw_only=True)
class RetryBackoff:
    """Exponential backoff in seconds, from `first` up to `longest`, plus a random fraction of up to `jitter`.

    Jitter only lengthens a pause, so the server's Retry-After is always honoured.
    """

    first: float = 1.0
    factor: float = 2.0
    longest: float = 30.0
    jitter: float = 0.5

    def after(self, failures: int, *, retry_after: float | None, rng: random.Random) -> float:
        """Return the delay after `failures` failures (1 or more). It is never shorter than `retry_after`."""
        # The exponent is capped: 2.0**1100 would overflow long after the pause stopped growing.
        grown = min(self.longest, self.first * self.factor ** min(failures - 1, 64))
        return max(grown, retry_after or 0.0) * (1.0 + self.jitter * rng.random())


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

    def __call__(self, victim: Victim, *, ledger: Ledger, done: tuple[Victim, ...]) -> Victim | Refusal:
        """Return the victim, possibly with a new destination, or a refusal if it may no longer be evicted."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionOptions:
    """The policy's settings for a batch of evictions. In observe mode `evictor` is a `RecordingEvictor`.

    `draft` builds a victim's record except for its name and state. `good_for` is how many seconds the decision stays
    valid. A victim that has not been tried by then is refused. `waited_for` names the rails whose refusals are
    temporary and are retried. `mover` starts surges, and `plan` names the plan that they belong to, if any.
    `announce` waits until the extender knows a new record, and returns whether that took time.
    """

    observing: bool
    evictor: Evictor
    retry_for: float
    good_for: float
    draft: Callable[[Victim], EvictionRecord]
    waited_for: Collection[str] = frozenset({PDB})
    mover: Mover | None = None
    plan: str = ""
    announce: Callable[[EvictionRecord], bool] = lambda _: False


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionDependencies:
    """The collaborators of an eviction attempt.

    `pause` sleeps and returns True if the process is stopping. `outdated` returns whether the policy has changed since
    the decision; the new one may forbid evictions.
    """

    keeper: LedgerKeeper
    leads: Callable[[], bool]
    stopping: Callable[[], bool]
    outdated: Callable[[], bool]
    pause: Callable[[float], bool]
    clock: Clock
    rng: random.Random
    pauses: RetryBackoff = field(default_factory=RetryBackoff)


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
        trial = min(waiting, key=lambda each: each.due)
        pause = trial.due - deps.clock.monotonic()
        if pause > 0:
            deps.pause(pause)
        done = tuple(each.attempt.victim for each in trials if each.attempt is not None and each.attempt.happened)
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
        if self._began is None and now > self._good_until:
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
        pause = self._deps.pauses.after(self._failures, retry_after=answer.retry_after, rng=self._deps.rng)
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
            waits = self._record is not None and checked.rail in self._options.waited_for
            return EvictionAnswer(AnswerKind.BARRED, str(checked)) if waits else checked
        self._victim = checked
        return self._call()

    def _barred(self) -> Refusal | None:
        if self._deps.stopping():
            return Refusal(STOPPING, "the process is shutting down", Scope.CLUSTER)
        if not self._options.observing and not self._deps.leads():
            return Refusal(LEASE, "this process does not hold the lease", Scope.CLUSTER)
        if self._deps.outdated():
            return Refusal(POLICY, "the policy has changed since the decision", Scope.CLUSTER)
        return None

    def _check(self, done: tuple[Victim, ...]) -> Victim | Refusal:
        """Revalidate against the latest ledger and cluster, then write the record if there is none yet."""
        try:
            ledger = self._deps.keeper.read_again()
        except LedgerUnreadable as error:
            return Refusal(LEDGER, str(error), Scope.CLUSTER)
        others = ledger if self._record is None else ledger.without(self._record.name)
        checked = self._revalidate(self._victim, ledger=others, done=done)
        if isinstance(checked, Refusal) or self._record is not None or not self._writes():
            return checked
        written = self._write(checked, ledger)
        if isinstance(written, Refusal):
            return written
        self._record = written
        # A surge is checked again before its eviction anyway.
        return self._check(done) if self._options.announce(written) and not self._surges() else checked

    def _surges(self) -> bool:
        return self._victim.candidate.surge and not self._options.observing

    def _writes(self) -> bool:
        """Return whether this run writes eviction records. In observe mode, only the leader does."""
        return not self._options.observing or self._deps.leads()

    def _write(self, victim: Victim, ledger: Ledger) -> EvictionRecord | Refusal:
        observing = self._options.observing
        name = name_for(victim.candidate.pod.uid, ledger.records, observing=observing)
        if isinstance(name, Refusal):
            return name
        state = RecordState.OBSERVED if observing else RecordState.INTENT
        draft = self._draft(victim)
        if isinstance(draft, Refusal):
            return draft
        try:
            return self._deps.keeper.write(draft, name=name, state=state)
        except api.AlreadyExists:
            return Refusal(LEDGER, f"another process already wrote record {name}; a pod is never evicted twice")
        except api.ApiError as error:
            return Refusal(LEDGER, f"failed to write record {name}, so the pod is not evicted: {error}")

    def _draft(self, victim: Victim) -> EvictionRecord | Refusal:
        draft, mover = self._options.draft(victim), self._options.mover
        if not victim.candidate.surge:
            return draft
        # The rails that a surge waives must never be waived for a plain eviction.
        if mover is None:
            return Refusal(NO_SURGE, "this run cannot detach pods")
        prepared = mover.prepare(draft, victim.candidate, plan=self._options.plan)
        # A plan may be observed while single evictions are enforced.
        if self._options.observing and not isinstance(prepared, Refusal):
            return moves.in_phase(prepared, SurgePhase.OBSERVED)
        return prepared

    def _call(self) -> EvictionAnswer | Refusal:
        if self._surges() and self._options.mover is not None and self._record is not None:
            self._record, answer = self._options.mover.start(self._record, self._victim.candidate, barred=self._barred)
            return answer
        barred = self._barred()
        if barred is not None:
            return replace(barred, message=f"{barred.message}; detected after the record was written")
        if self._record is not None:
            self._deps.keeper.calling(self._record)
        return self._options.evictor.evict(self._victim.candidate.pod)

    def _refused(self, refusal: Refusal) -> EvictionAttempt:
        if self._record is None:
            return EvictionAttempt(victim=self._victim, refusal=refusal)
        answer = EvictionAnswer(AnswerKind.NOT_CALLED, str(refusal))
        record = self._deps.keeper.conclude(self._record, answer)
        return EvictionAttempt(victim=self._victim, record=record, answer=answer, refusal=refusal)

    def _concluded(self, answer: EvictionAnswer) -> EvictionAttempt:
        record = self._record
        if record is not None and not self._surges():
            record = self._deps.keeper.conclude(record, answer)
        return EvictionAttempt(victim=self._victim, record=record, answer=answer)


def draft_record(victim: Victim, *, policy_hash: str) -> EvictionRecord:
    """Return a draft record with the fields that depend only on the victim."""
    candidate = victim.candidate
    pod, owner = candidate.pod, candidate.pod.owner
    headroom = {} if victim.destination_headroom is None else {DESTINATION: victim.destination_headroom}
    marks = {ACTION_KEYS[candidate.action]: 1.0} if candidate.action in ACTION_KEYS else {}
    if not pod.ready and not pod.ended and not candidate.needs_extender:
        marks[UNREADY] = 1.0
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
        evidence={**candidate.evidence, GRACE: pod.grace_seconds, **requests_of(pod.requests), **headroom, **marks},
        verification=Verification(
            landing=Landing.SCALED_DOWN if pod.ended else Landing.PENDING,  # nothing replaces a pod that has ended
            before={name: candidate.evidence[name] for name in _BEFORE if name in candidate.evidence},
        ),
    )


class EvictionGate:
    """Mutual exclusion, within the process, between a cycle's single evictions and a plan's execution."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._plan = ""
        self._wanted = False  # true while a cycle is waiting

    @property
    def plan(self) -> str:
        """The name of the plan that holds the eviction lock; empty if none does."""
        return self._plan

    @contextmanager
    def single(self, *, wait: Callable[[], bool] = lambda: False) -> Iterator[Refusal | None]:
        """Hold the eviction lock for single evictions. Yield a refusal if it cannot be acquired.

        `wait` sleeps briefly and returns False to give up. No plan can take the lock while a cycle is waiting for it,
        so back-to-back plans cannot starve cycles.
        """
        if not self._wait_with(wait):
            name = f"the plan {self._plan}" if self._plan else "another cycle"
            yield Refusal(PLAN_ACTIVE, f"{name} is running; single evictions wait until it ends", Scope.CLUSTER)
            return
        try:
            yield None
        finally:
            self._lock.release()

    def _wait_with(self, wait: Callable[[], bool]) -> bool:
        try:
            while not self._lock.acquire(blocking=False):
                self._wanted = True
                if not wait():
                    return False
            return True
        finally:
            self._wanted = False

    def enter(self, plan: str) -> bool:
        """Acquire the eviction lock for a plan. Return False while a cycle is evicting or waiting to evict."""
        if self._wanted or not self._lock.acquire(blocking=False):
            return False
        self._plan = plan
        return True

    def leave(self) -> None:
        """Release a plan's eviction lock, so that single evictions can resume."""
        self._plan = ""
        self._lock.release()


@dataclass(frozen=True, slots=True, kw_only=True)
class ReservationWaiter:
    """Waits until the extender's replicas know a reservation, so that the replacement cannot get there first.

    It polls their Leases in `namespace`. `pause` sleeps, and returns True if the process is stopping.
    """

    api: KubeApi
    namespace: str
    clock: Clock
    pause: Callable[[float], bool]

    def wait(self, record: EvictionRecord) -> bool:
        """Wait briefly until every live replica has acknowledged a record's reservation. Return whether it had to wait.

        A missing acknowledgement does not stop the move, which is then as safe as one without a reservation.
        """
        if RESERVED_FOR not in record.evidence:
            return False
        ends, waited = self.clock.monotonic() + _ACKNOWLEDGED_WITHIN, False
        while behind := replicas_without_reservation(self.api, self.namespace, record.name, now=self.clock.now()):
            waited = True
            if self.clock.monotonic() >= ends or self.pause(_POLL_SECONDS):
                text = "%s has not acknowledged the reservation of %s; the replacement of %s/%s may land elsewhere"
                _RESERVING_LOG.warning(text, behind[0], record.destination, record.namespace, record.pod)
                break
        return waited
