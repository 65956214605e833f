"""Evict the pods of a running plan one by one, and track the plan's progress."""

import logging
import math
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from descheduler.plans.dependencies import ReadCluster
from descheduler.plans.execution.guard import (
    EVICTION_REFUSED,
    YIELDED,
    AbortWatcher,
    PlanEvictions,
    PlanGuard,
    retry_transient,
)
from descheduler.plans.execution.surges import PlanSurges
from descheduler.plans.outcome import FAILED, PlanEnd, PlanStatusWriter, StopReason, aborted, overtaken
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.eviction.rails.history import IN_FLIGHT
from policies.eviction.rails.limits import PDB
from policies.eviction.rails.order import Trait, rails_with
from policies.eviction.slow_starts import extra_wait, time_to_start
from policies.eviction.verdict.intents import NO_HEADROOM
from policies.model.loading import LoadedPolicy
from policies.plans import progress
from policies.plans.autoscalers import AUTOSCALER
from policies.plans.end_state import NO_NODE
from policies.plans.failures import overtaken_steps, without_steps
from policies.plans.progress import Progress, deadline
from policies.plans.trimming import left_by_itself
from policies.plans.validation import NO_GAIN
from policies.values.cluster import Cluster
from policies.values.plans import UNHELD, Plan, PlanEntry, PlanPhase
from policies.values.surges import NOT_STARTING, Surge
from sources.kube import api

_LOG: Final = logging.getLogger("descheduler.planning.stepping")
_SPOILED: Final = frozenset({NO_HEADROOM, NO_NODE})
_STEP_POLL: Final = 0.25
_TURN_POLL: Final = 5.0  # each attempt reads the workload anew
_MEASURED_WITHIN: Final = 120.0  # seconds; several cycles, and two new measurements of a single run
_SEEN_WITHIN: Final = 2.0
_CONTROLS_EVERY: Final = 2.0
_NEWCOMERS: Final = 5.0  # a replica renews its Lease every 2 s, or every 4 s if it acknowledges nothing


@dataclass(slots=True)
class PlanProgressMonitor:
    """Tracks a running plan's progress, its deadline and the reasons to abort it.

    `surroundings` returns the part of the cluster that concerns the plan. `validated` is the snapshot that the plan was
    validated against. `since` is when validation ended or the Realising phase began. `evicted_at` maps each pod's UID
    to the time when its eviction was accepted. All times are monotonic seconds. `plan` is the part of the plan that is
    still pursued, and `failure` is why the first of the other steps ended.
    """

    guard: PlanGuard
    loaded: LoadedPolicy
    surroundings: ReadCluster
    validated: Cluster | None = None
    since: float = 0.0
    evicted_at: dict[str, float] = field(default_factory=dict)
    plan: Plan = field(init=False)
    failure: StopReason | None = field(default=None, init=False)
    _abort_watcher: AbortWatcher = field(init=False)
    _seen: tuple[Cluster, Cluster | None, Progress] | None = None

    def __post_init__(self) -> None:
        """Create the abort watcher."""
        self.plan = self.guard.plan
        self._abort_watcher = AbortWatcher(self.guard)

    def drop(self, steps: Iterable[PlanEntry], why: StopReason) -> None:
        """Stop pursuing these steps and what depends on them."""
        self.plan = without_steps(self.plan, steps, evicted=self.evicted_at)
        self._seen = None
        self.failure = self.failure or replace(why, overtaken=False)

    def progress(self, cluster: Cluster) -> Progress:
        """Return the plan's progress."""
        return progress.progress(self.plan, cluster, before=self.validated)

    def look(self) -> tuple[Cluster, Progress]:
        """Return the plan's view of the cluster and its progress, recomputed only if the view changed."""
        cluster = self.surroundings()
        seen = self._seen
        if seen is None or seen[0] is not cluster or seen[1] is not self.validated:
            found = self.progress(cluster)
            abort = found.abort or self.guard.purpose.why_needless(self.guard.plan, cluster)
            seen = self._seen = cluster, self.validated, replace(found, abort=abort)
        return cluster, seen[2]

    def end(self, progress: Progress, late: str) -> PlanEnd | None:
        """Return the plan's final phase and reason, or None to keep waiting. `late` is the timeout message."""
        stop_reason = self.check(progress)
        if stop_reason is not None:
            return aborted(stop_reason)
        within = self.loaded.policy.plan.realise_within
        if progress.awaits_job and self.evicted_at and not progress.ending:
            # A Job's back-off cannot be foreseen: failures that its status leaves out lengthen it too.
            latest = max(self.evicted_at.values()) + self.loaded.policy.plan.wait_for_jobs
            self.since = max(self.since, min(latest, self.guard.deps.clock.monotonic()))
        ends = deadline(self.guard.plan, self.evicted_at, since=self.since, realise_within=within)
        if self.guard.deps.clock.monotonic() < ends:
            return None
        sampled = self.guard.deps.replicas.sampled(self.guard.plan.version)
        return PlanEnd(phase=PlanPhase.TIMED_OUT, word="timed-out", reason="; ".join(filter(None, (late, sampled))))

    def check(self, progress: Progress) -> StopReason | None:
        """Return why a waiting plan must stop before its deadline, or None."""
        return overtaken(progress) or self._stop_reason() or self.check_autoscalers()

    def check_autoscalers(self) -> StopReason | None:
        """Stop a plan that can still be undone if a node is being bought for its pod."""
        deps = self.guard.deps
        policy = self.loaded.policy
        if self.evicted_at or not (self.plan.disruptions and policy.plan.asks_autoscalers):
            return None
        refusal = deps.autoscalers.check(self.plan, self.look()[0], policy)
        return None if refusal is None else StopReason(word=AUTOSCALER, reason=refusal.message, overtaken=True)

    def _stop_reason(self) -> StopReason | None:
        """Return why a waiting plan must stop. Policy changes are ignored, as all evictions are done."""
        guard = self.guard
        if (trigger := guard.find_rival(guard, evicted=bool(self.evicted_at))) is not None:
            guard.deps.gate.ask_to_end(guard.plan.name, f"a more urgent plan (trigger {trigger})")
        if (stop_reason := guard.check_may_wait() or self._abort_watcher.poll()) is not None:
            return stop_reason
        lost = guard.deps.replicas.lost(guard.plan.version)
        return None if lost is None else StopReason(word="replicas", reason=lost)


class DisruptionRunner:
    """Executes a plan's disruptions in order. Surges run concurrently, each with its own deadline."""

    def __init__(self, watch: PlanProgressMonitor, status: PlanStatusWriter) -> None:
        self._watch = watch
        self._status = status
        self._deps = watch.guard.deps
        self._evictions = PlanEvictions(
            self._deps,
            watch.guard.plan,
            watch.loaded,
            guard=watch.guard,
            overtaken=lambda: overtaken(watch.look()[1]),
        )
        self._surges = PlanSurges(watch.guard, evicted=self._count, failed=self._surge_failed)

    def take(self) -> StopReason | None:
        """Evict the pods one by one and return why the plan must stop. Steps that are no longer useful are skipped."""
        why = FAILED.reason
        try:
            stop_reason = self._take_steps() or self._await_surges()
            if stop_reason is None:
                return None
            why = stop_reason.reason
            # A surge that is undone has still cost a start, so the plan must not be tried again at once.
            failed = self._surges.begun and stop_reason.word not in {YIELDED, AUTOSCALER}
            return replace(stop_reason, overtaken=False) if failed else stop_reason
        finally:
            self._surges.give_back(why)

    def _take_steps(self) -> StopReason | None:
        steps = self._watch.guard.plan.disruptions
        for step in steps:
            # A plain eviction cannot be undone, so it waits until the surges before it have succeeded.
            stop_reason = self._begin_surge(step) if step.surge else self._await_surges() or self._evict_outright(step)
            if stop_reason is not None and self._ends_only_its_step(stop_reason):
                if self._drop([step], stop_reason) is None:
                    continue
                return stop_reason
            if stop_reason is not None and stop_reason.word == NO_GAIN:
                _LOG.info("plan %s skips a step: %s", self._watch.guard.plan.name, stop_reason.reason)
                continue
            if stop_reason is None and not step.surge:
                progress = self._until_seen(step)
                self._status.show(progress)
                unseen = step in progress.standing and step is not steps[-1]
                stop_reason = retry_transient(self._deps, partial(self._stale_watch, step)) if unseen else None
            if stop_reason is not None:
                return stop_reason
        return None

    def _ends_only_its_step(self, why: StopReason) -> bool:
        """Return whether the rest of a plan goes on. One that has not begun is better solved again."""
        if why.word == EVICTION_REFUSED or (self._is_unheld and why.word != NO_GAIN and self._surges.open):
            return bool(self._surges.open)
        return why.word in _SPOILED and self._has_begun

    def _evict_outright(self, step: PlanEntry) -> StopReason | None:
        """Evict a step's pod. Its target may have headroom only once the earlier victims have gone."""
        stop_reason = self._evict_in_turn(step)
        if stop_reason is not None and stop_reason.word == NO_HEADROOM and self._watch.evicted_at:
            return self._await_victims() or self._persist(step)
        return stop_reason

    def _evict_in_turn(self, step: PlanEntry) -> StopReason | None:
        """Evict a step's pod once enough replacements of its workload's earlier steps are available."""
        eviction = self._watch.loaded.policy.eviction
        pod = self._watch.look()[0].pods.get(step.uid)
        slow_start = 0.0 if pod is None else extra_wait(time_to_start(pod), eviction.landing_timeout)
        ends = self._deps.clock.monotonic() + eviction.landing_timeout + slow_start + eviction.ready_for
        while (why := self._persist(step)) is not None and why.word in {IN_FLIGHT, PDB} and self._follows_sibling(step):
            if self._deps.clock.monotonic() >= ends or self._deps.pause(_TURN_POLL):
                break
            if (stop_reason := self._watch.check(self._watch.look()[1])) is not None:
                return stop_reason
        return why

    def _follows_sibling(self, step: PlanEntry) -> bool:
        """Return whether a paced plan has begun to move another pod of a step's workload."""
        watch = self._watch
        begun = (
            other for other in watch.plan.disruptions if other.uid in watch.evicted_at or other in self._surges.open
        )
        paced = watch.loaded.policy.plan.eviction.follows_rolling_update
        return paced and any(other.workload == step.workload for other in begun)

    def _await_measurement(self) -> StopReason | None:
        """Measure the pods that are yet to move. A plan that has begun waits a while for a query that fails."""
        ends = self._deps.clock.monotonic() + _MEASURED_WITHIN
        while True:
            cluster, progress = self._watch.look()
            if self._evictions.measure(cluster) or not self._has_begun or self._deps.clock.monotonic() >= ends:
                return None  # the step's own check refuses it if it is not measured
            if (stop_reason := self._watch.check(progress) or self._surges.advance(cluster)) is not None:
                return stop_reason
            self._deps.pause(_CONTROLS_EVERY)

    @property
    def _is_unheld(self) -> bool:
        return self._watch.plan.trigger == UNHELD

    @property
    def _has_begun(self) -> bool:
        return self._surges.begun or bool(self._watch.evicted_at)

    def _persist(self, step: PlanEntry) -> StopReason | None:
        return retry_transient(self._deps, partial(self._evict, step))

    def _begin_surge(self, step: PlanEntry) -> StopReason | None:
        """Start a step's surge by detaching its pod.

        If that is refused, wait for the earlier steps and try again, since they may free capacity or quota.
        """
        if self._surges.open or self._watch.evicted_at:
            in_wave = self._follows_sibling(step)  # then the last replacement may be a moment away
            stop_reason = self._persist(step) if in_wave else self._evict(step)
            if in_wave and self._surges.open and stop_reason and stop_reason.word in rails_with(Trait.BEHIND_A_SURGE):
                return self._await_surges() or self._begin_surge(step)  # the next wave need not await the old pods' end
            if stop_reason is None or stop_reason.word in {NO_GAIN, EVICTION_REFUSED, UNKNOWN_LOAD}:
                return stop_reason
            if self._is_unheld and self._surges.open:  # awaiting them would free only a part of the room
                return self._persist(step) if self._watch.plan.entries else stop_reason
            if stop_reason.word in _SPOILED and self._watch.guard.purpose.indivisible:
                return stop_reason
            if (stop_reason := self._await_surges() or self._await_victims()) is not None:
                return stop_reason
        return self._persist(step)

    def _await_surges(self) -> StopReason | None:
        """Wait until the old pod of every open surge is evicted."""
        while self._surges.open:
            cluster, progress = self._watch.look()
            self._status.show(progress)
            self._surges.spare(progress.needless)
            if progress.abort is not None:
                stop_reason = self._drop_overtaken()
            else:
                stop_reason = self._watch.check(progress) or self._surges.advance(cluster)
            if stop_reason is not None:
                return stop_reason
            self._deps.pause(_STEP_POLL)
        return None

    def _drop_overtaken(self) -> StopReason | None:
        """End the steps that changes in the cluster have overtaken. Return why the whole plan must stop, if it must."""
        cluster, progress = self._watch.look()
        if (why := overtaken(progress)) is None:
            return None
        steps = overtaken_steps(self._watch.plan, cluster, before=self._watch.validated)
        return self._drop(steps, why) if steps else why

    def _surge_failed(self, step: PlanEntry, surge: Surge, why: StopReason) -> StopReason | None:
        # The cause may be shared, so no pod goes before its replacement has started.
        waiting = (step for step in self._watch.plan.disruptions if step.uid not in self._watch.evicted_at)
        plain = (step for step in waiting if not step.surge and surge.cause in NOT_STARTING)
        return self._drop([step, *plain], why)

    def _drop(self, steps: Iterable[PlanEntry], why: StopReason) -> StopReason | None:
        """End these steps and what depends on them. Return `why` if the rest of the plan cannot go on."""
        self._watch.drop(steps, why)
        plan = self._evictions.plan = self._watch.plan
        if not plan.entries or not self._surges.give_back(why.reason, keep=plan.entries):
            return why
        _LOG.info("plan %s goes on without some steps: %s", plan.name, why.reason)
        return None

    def _await_victims(self) -> StopReason | None:
        """Wait until the pods evicted so far are gone. More evictions would follow, so a halt ends the wait."""
        guard = replace(self._watch.guard, good_until=math.inf)
        reads_at = -math.inf
        while True:
            _, progress = self._watch.look()
            left = [str(step) for step in (*progress.standing, *progress.ending) if step.uid in self._watch.evicted_at]
            if not left:
                return None
            if (end := self._watch.end(progress, f"still terminating: {', '.join(left)}")) is not None:
                return StopReason(word=end.word, reason=end.reason, overtaken=end.overtaken)
            if (now := self._deps.clock.monotonic()) >= reads_at:
                reads_at = now + _CONTROLS_EVERY
                if (stop_reason := guard.check_process() or guard.check_not_halted()) is not None:
                    return stop_reason
            self._deps.pause(_STEP_POLL)

    def _evict(self, step: PlanEntry) -> StopReason | None:
        if self._is_unheld and self._has_begun and (stop_reason := self._drop_overtaken()) is not None:
            return stop_reason
        if step in self._watch.plan.entries and (stop_reason := self._await_measurement()) is not None:
            return stop_reason
        if step not in self._watch.plan.entries:
            return StopReason(word=NO_GAIN, reason=f"{step} depends on a step that failed")
        self._let_newcomers_renew()
        cluster, progress = self._watch.look()
        # Checked before anything is written for the step, and again right before the eviction call.
        stop_reason = (
            overtaken(progress)
            or self._watch.check_autoscalers()
            or self._watch.guard.check_all()
            or self._scaled_away(step, cluster)
            or self._evictions.evict(step, cluster.pods.get(step.uid))
        )
        if stop_reason is None and step.surge:
            self._surges.follow(step, self._evictions.detached[step.uid])
        elif stop_reason is None:
            self._count(step)
        return stop_reason

    def _count(self, step: PlanEntry) -> None:
        self._watch.evicted_at[step.uid] = self._deps.clock.monotonic()
        self._deps.metrics.evicted(step.action)

    def _scaled_away(self, step: PlanEntry, cluster: Cluster) -> StopReason | None:
        if not left_by_itself(self._watch.plan, step, cluster):
            return None
        return StopReason(word=NO_GAIN, reason=f"{step} was scaled away")

    def _let_newcomers_renew(self) -> None:
        """Wait for newly started replicas to renew their Leases, which proves that they are alive."""
        ends = self._deps.clock.monotonic() + _NEWCOMERS
        while self._deps.replicas.unsure() and self._deps.clock.monotonic() < ends:
            if self._deps.pause(_STEP_POLL):
                return
            self._deps.replicas.look()

    def _until_seen(self, step: PlanEntry) -> Progress:
        """Wait until the eviction is visible, so that the next step does not count its pod as still running."""
        ends = self._deps.clock.monotonic() + _SEEN_WITHIN
        while True:
            _, progress = self._watch.look()
            late = self._deps.clock.monotonic() >= ends
            if late or step not in progress.standing or self._deps.pause(_STEP_POLL / 5):
                return progress

    def _stale_watch(self, step: PlanEntry) -> StopReason | None:
        """Return a stop reason if the watch is stale: a list shows the last eviction and the watch does not.

        An eviction that completes in the background, such as a virtual machine's migration, is not yet visible in the
        list either, so it does not stop the plan.
        """
        if step not in self._watch.look()[1].standing:
            return None
        try:
            happened = step not in self._watch.progress(self._deps.reader.consistent()).standing
        except api.ApiError as error:
            return StopReason(word="unreadable", reason=f"the cluster could not be read again: {error}", passing=True)
        text = f"the pod watch still does not show the eviction of {step} after {_SEEN_WITHIN:.0f} s"
        return StopReason(word="unreadable", reason=text, passing=True) if happened else None
