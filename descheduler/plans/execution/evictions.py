"""Evicts the pods of a running plan one by one, and tracks the plan's progress.

`DisruptionRunner` takes the plan's steps in order. A step moves one pod, in one of two ways:

* A plain eviction removes the pod at once. It cannot be undone, so it waits until the surges before it have ended.
* A surge detaches the pod from its workload, which then starts a replacement. The old pod is evicted once the
  replacement is Ready. Until then the surge is "open" and can be undone. Several surges may be open together.

A refused step is tried again, skipped or dropped, or it stops the whole plan. After the last step, the runner waits for
the open surges. If the plan stops early, they are undone.

Most methods return a `StopReason`, or None if all went well. So `first() or second()` runs `second` only if `first`
succeeded. A reason's `word` is a short code for its cause, such as the name of the safety check that refused.
"""

import logging
import math
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from descheduler.plans import end_reasons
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
from policies.eviction.checks.history import IN_FLIGHT
from policies.eviction.checks.limits import PDB
from policies.eviction.checks.order import Trait, checks_with
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.eviction.slow_starts import extra_wait, time_to_start
from policies.eviction.verdict.intents import NO_HEADROOM
from policies.eviction.verdict.working_nodes import runs_ordinary_pod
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
# The node that was chosen for a pod is now too busy, is gone, or no longer suits the pod.
_TARGET_UNUSABLE: Final = frozenset({NO_HEADROOM, NO_NODE})
# Waiting for earlier steps does not help against these refusals of a surge.
_NOT_WORTH_WAITING: Final = frozenset(
    {
        NO_GAIN,  # the step is no longer needed
        EVICTION_REFUSED,  # the safety checks passed, but the pod could not be detached
        UNKNOWN_LOAD,  # measurements are missing, and `_await_measurement` has already waited for them
    }
)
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
        self.plan = self.guard.plan
        self._abort_watcher = AbortWatcher(self.guard)

    def drop(self, steps: Iterable[PlanEntry], why: StopReason) -> None:
        """Stop pursuing these steps and what depends on them."""
        self.plan = without_steps(self.plan, steps, evicted=self.evicted_at)
        self._seen = None
        self.failure = self.failure or replace(why, overtaken=False)

    def progress(self, cluster: Cluster) -> Progress:
        return progress.progress(self.plan, cluster, before=self.validated)

    def look(self) -> tuple[Cluster, Progress]:
        """Return the plan's view of the cluster and its progress, recomputed only if the view changed."""
        cluster = self.surroundings()
        seen = self._seen
        if seen is None or seen[0] is not cluster or seen[1] is not self.validated:
            found = self.progress(cluster)
            seen = self._seen = cluster, self.validated, found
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
        return PlanEnd(
            phase=PlanPhase.TIMED_OUT, word=end_reasons.TIMED_OUT, reason="; ".join(filter(None, (late, sampled)))
        )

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
        """Return why a waiting plan must stop. This runs before, between and after the evictions.

        A policy change is not checked here. It only forbids further evictions, so it must not abort a plan that has
        evicted all its pods and waits for them to be bound. `PlanGuard.check_process` checks the policy instead: before
        each eviction (through `check_all`), in `PlanSurges.advance`, and in `DisruptionRunner._await_victims`.
        """
        guard = self.guard
        if (trigger := guard.find_rival(guard, evicted=bool(self.evicted_at))) is not None:
            guard.deps.gate.ask_to_end(guard.plan.name, f"a more urgent plan (trigger {trigger})")
        if (stop_reason := guard.check_may_wait() or self._abort_watcher.poll()) is not None:
            return stop_reason
        lost = guard.deps.replicas.lost(guard.plan.version)
        return None if lost is None else StopReason(word=end_reasons.REPLICAS, reason=lost)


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
        """Take each step in order, and decide what a refusal means for the rest of the plan."""
        for step in self._watch.guard.plan.disruptions:
            refusal = self._take_step(step)
            if refusal is None:
                if not step.surge and (stop_reason := self._confirm_eviction(step)) is not None:
                    return stop_reason
            elif self._ends_only_its_step(refusal):
                plan_goes_on = self._go_on_without([step], refusal)
                if not plan_goes_on:
                    return refusal
            elif refusal.word == NO_GAIN:
                _LOG.info("plan %s skips a step: %s", self._watch.guard.plan.name, refusal.reason)
            else:
                return refusal
        return None

    def _take_step(self, step: PlanEntry) -> StopReason | None:
        if (stop_reason := self._await_first_pod(step)) is not None:
            return stop_reason
        if step.surge:
            return self._begin_surge(step)
        # A plain eviction cannot be undone, so it waits until the surges before it have succeeded.
        return self._await_surges() or self._evict_outright(step)

    def _await_first_pod(self, step: PlanEntry) -> StopReason | None:
        """Wait until the first pod that the plan has moved to an empty node runs there, or has failed.

        After a failure, the step's own check refuses that node.
        """
        watch = self._watch
        eviction = watch.loaded.policy.eviction
        ends = self._deps.clock.monotonic() + eviction.landing_timeout
        while eviction.destination != "off":
            steps = (other for other in watch.plan.disruptions if step.target and other.target == step.target)
            if not any(other.uid in watch.evicted_at or other in self._surges.open for other in steps):
                return None
            cluster, progress = watch.look()
            there = [pod for pod in cluster.pods.values() if pod.node == step.target]
            if runs_ordinary_pod(there) or step.uid not in cluster.pods or progress.abort is not None:
                return None
            if (stop_reason := watch.check(progress) or self._surges.advance(cluster)) is not None:
                return stop_reason
            if self._deps.clock.monotonic() >= ends:
                return StopReason(word=NO_NODE, reason=f"the first pod that moved to {step.target} is not Ready there")
            if self._deps.pause(_STEP_POLL):
                return None
        return None

    def _confirm_eviction(self, step: PlanEntry) -> StopReason | None:
        """Wait until the pod watch shows an eviction. The next step must not be checked against a stale watch."""
        progress = self._until_seen(step)
        self._status.show(progress)
        is_last_step = step is self._watch.guard.plan.disruptions[-1]
        if step not in progress.standing or is_last_step:
            return None
        return retry_transient(self._deps, partial(self._stale_watch, step))

    def _ends_only_its_step(self, refusal: StopReason) -> bool:
        """Return whether the plan should drop a refused step and try to go on with the others."""
        has_open_surges = bool(self._surges.open)
        # The call for this one pod failed. Stopping would undo the open surges, whose replacements have already cost a
        # start. If none is open, stopping undoes nothing.
        if refusal.word == EVICTION_REFUSED:
            return has_open_surges
        # The open surges of an unreserved plan may still make room for its other pending pods, whatever refused this
        # step. A step that is merely no longer needed has not failed, and the caller skips it.
        if self._is_unreserved and has_open_surges and refusal.word != NO_GAIN:
            return True
        # An unusable target concerns only this step. But a plan that has not begun is better solved again.
        return refusal.word in _TARGET_UNUSABLE and self._has_begun

    def _evict_outright(self, step: PlanEntry) -> StopReason | None:
        """Evict a step's pod. Its target may have headroom only once the earlier victims have gone."""
        stop_reason = self._evict_in_turn(step)
        if stop_reason is not None and stop_reason.word == NO_HEADROOM and self._watch.evicted_at:
            return self._await_victims() or self._evict_with_retries(step)
        return stop_reason

    def _evict_in_turn(self, step: PlanEntry) -> StopReason | None:
        """Evict a step's pod once enough replacements of its workload's earlier steps are available."""
        eviction = self._watch.loaded.policy.eviction
        pod = self._watch.look()[0].pods.get(step.uid)
        slow_start = 0.0 if pod is None else extra_wait(time_to_start(pod), eviction.landing_timeout)
        ends = self._deps.clock.monotonic() + eviction.landing_timeout + slow_start + eviction.ready_for
        while (refusal := self._evict_with_retries(step)) is not None:
            awaits_replacement = refusal.word in {IN_FLIGHT, PDB} and self._follows_sibling(step)
            if not awaits_replacement or self._deps.clock.monotonic() >= ends or self._deps.pause(_TURN_POLL):
                break
            if (stop_reason := self._watch.check(self._watch.look()[1])) is not None:
                return stop_reason
        return refusal

    def _follows_sibling(self, step: PlanEntry) -> bool:
        """Return whether the plan moves pods like a rolling update, and has begun with another pod of this workload."""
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
    def _is_unreserved(self) -> bool:
        """Whether the plan is for pending pods whose room no extender can reserve. Such a plan uses only surges."""
        return self._watch.plan.trigger == UNHELD

    @property
    def _has_begun(self) -> bool:
        return self._surges.begun or bool(self._watch.evicted_at)

    def _evict_with_retries(self, step: PlanEntry) -> StopReason | None:
        """Call `_evict`, and repeat it for a few seconds while the refusal is a temporary one."""
        return retry_transient(self._deps, partial(self._evict, step))

    def _begin_surge(self, step: PlanEntry) -> StopReason | None:
        """Start a step's surge by detaching its pod.

        If that is refused, the plan's earlier steps may be in the way. Then wait for them and try again.
        """
        has_earlier_steps = bool(self._surges.open or self._watch.evicted_at)
        if not has_earlier_steps:
            return self._evict_with_retries(step)

        # The replacement of another pod of this workload may be a moment away, which is worth a few quick retries.
        follows_sibling = self._follows_sibling(step)
        refusal = self._evict_with_retries(step) if follows_sibling else self._evict(step)
        if refusal is None:
            return None
        if follows_sibling and self._surges.open and refusal.word in checks_with(Trait.BEHIND_A_SURGE):
            return self._retry_after_open_surges(step)
        return self._retry_if_it_can_help(step, refusal)

    def _retry_after_open_surges(self, step: PlanEntry) -> StopReason | None:
        """Begin a surge anew that was refused because other pods of its workload are surging.

        Their old pods need only be evicted, not gone. No surge is open after the wait, so a step gets here only once.
        """
        return self._await_surges() or self._begin_surge(step)

    def _retry_if_it_can_help(self, step: PlanEntry, refusal: StopReason) -> StopReason | None:
        """Give a refused surge its last try, or return the refusal if that cannot help."""
        if refusal.word in _NOT_WORTH_WAITING:
            return refusal
        # Finishing the open surges of an unreserved plan would free only a part of the room, and any pod could take
        # that part. So try again without waiting for them, unless all the plan's steps have been dropped meanwhile.
        if self._is_unreserved and self._surges.open:
            return self._evict_with_retries(step) if self._watch.plan.entries else refusal
        # An exchange is only useful as a whole. Waiting would make its first half final, but this half has no target.
        if refusal.word in _TARGET_UNUSABLE and self._watch.guard.is_indivisible:
            return refusal
        # Any other refusal may end once the earlier pods are gone, because they free capacity and quota.
        return self._await_surges() or self._await_victims() or self._evict_with_retries(step)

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
        if steps and self._go_on_without(steps, why):
            return None
        return why

    def _surge_failed(self, step: PlanEntry, surge: Surge, why: StopReason) -> StopReason | None:
        """Drop the step of a surge that was undone. Return why the whole plan must stop, if it must."""
        # If this replacement did not start, others may not start either. A plain eviction would then cause downtime,
        # so the remaining ones are dropped too.
        waiting = (other for other in self._watch.plan.disruptions if other.uid not in self._watch.evicted_at)
        plain_evictions = (other for other in waiting if not other.surge and surge.cause in NOT_STARTING)
        plan_goes_on = self._go_on_without([step, *plain_evictions], why)
        return None if plan_goes_on else why

    def _go_on_without(self, steps: Iterable[PlanEntry], why: StopReason) -> bool:
        """Drop these steps and what depends on them, and undo their surges. Return whether the rest can go on."""
        self._watch.drop(steps, why)
        plan = self._evictions.plan = self._watch.plan
        if not plan.entries:
            return False
        all_undone = self._surges.give_back(why.reason, keep=plan.entries)
        if not all_undone:
            return False
        _LOG.info("plan %s goes on without some steps: %s", plan.name, why.reason)
        return True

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
        """Check a step against the current cluster, and then evict its pod. For a surge, only detach the pod."""
        if self._is_unreserved and self._has_begun and (stop_reason := self._drop_overtaken()) is not None:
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
        self._deps.metrics.disruptions.labels(step.action).inc()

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
