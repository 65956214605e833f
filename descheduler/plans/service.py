"""The planning service of a descheduler process: its threads, its solver and the loop that serves plan requests."""

import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, Final

from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.pacing import SearchPace
from descheduler.plans.planner import Planner
from descheduler.plans.requests import FAILURE, PlanRequest, PlanRequestQueue, Triggers, waiting_in_scope
from descheduler.plans.solve.request_solver import (
    BUSY,
    OBSERVED,
    RESTING,
    STANDBY,
    UNREADABLE,
    PlanningResult,
    PlanSolver,
    RequestSolver,
)
from descheduler.solver import opening
from descheduler.solver.opening import GuardedSolver
from descheduler.solver.solution import Solver
from policies.eviction.checks.cluster import PAUSED, POLICY_REJECTED
from policies.model.loading import LoadedPolicy
from policies.model.plan import Plan
from policies.plans.observed import observes_beside
from policies.plans.purposes.registry import enabled_purposes
from policies.values.plans import CONSOLIDATION, PlanPhase
from policies.values.pods import Pod
from policies.values.status import State
from sources.kube.informers import ObjectChange
from sources.runtime import Clock

_WAIT: Final = 1.0
_LOOK_EVERY: Final = 2.0  # a new leader closes open plans even if no plan is requested
_MAX_BACKOFF: Final = 300.0  # arbitrary; a persistently failing plan costs one solve every five minutes
_VPA_WAITS: Final = 300.0  # for a deferred resize, before it evicts the pod
_BACKOFF_FOR_RESIZE: Final = 30.0  # arbitrary; the longest meanwhile, which leaves time for a surge
_SOLVER_IDLE: Final = 120.0  # until a solver that was started on demand gives its memory back
_FAILED: Final = frozenset({str(PlanPhase.ABORTED), str(PlanPhase.TIMED_OUT)})
_NOT_MADE: Final = frozenset({STANDBY, RESTING, BUSY, UNREADABLE, PAUSED, POLICY_REJECTED, State.STOPPED})

ONCE: Final = "once"
_CLEANUP_TRIES: Final = 5
_CLEANUP_PAUSE: Final = 1.0


@dataclass(slots=True)
class PlanLoop:
    """Serves queued plan requests one at a time, backing off after failures."""

    queue: PlanRequestQueue
    planner: Planner
    policy: Callable[[], LoadedPolicy]
    clock: Clock
    _failures: int = 0
    _ready_at: float = float("-inf")
    _rests_until: float = float("-inf")
    _overtaken_state: str = ""
    _failed_rank: int = field(default=0, init=False)
    _rests_since: float = field(default=0.0, init=False)
    awaits_cycle: Callable[[], bool] = lambda: False  # whether the nodes are about to be measured for the first time
    pace: Callable[[], SearchPace] = SearchPace
    between_attempts: Callable[[], None] = lambda: None
    observed_pace: Callable[[], SearchPace] = SearchPace

    def run(self, stop: threading.Event) -> None:
        """Serve requests until `stop` is set. Run this under `supervise()`."""
        while not stop.is_set():
            self.look(stop, timeout=_WAIT)

    def look(self, stop: threading.Event, *, timeout: float) -> None:
        """Close abandoned plans when that is due, then wait up to `timeout` for a request."""
        if self.clock.monotonic() >= self._ready_at and not (self.planner.ready() and self.planner.settle()):
            self._ready_at = self.clock.monotonic() + _LOOK_EVERY
        self.between_attempts()
        self.step(stop, timeout=timeout)

    def step(self, stop: threading.Event, *, timeout: float) -> PlanningResult | None:
        """Wait for a request and serve it; None if there was none or the loop is backing off."""
        back_off_left = self._back_off_left()
        # A plan for pending pods that keeps failing must not hold up relief. A short back-off is always kept.
        skips_back_off = back_off_left > _WAIT and self._has_more_urgent_request()
        if back_off_left > 0 and not skips_back_off:
            stop.wait(min(back_off_left, timeout))
            return None
        if self.awaits_cycle():
            stop.wait(min(_WAIT, timeout))
            return None
        request = self.queue.take(timeout, stop=stop)
        if request is None:
            return None
        result = None
        try:
            result = self._attempt(request)
        finally:
            self.queue.done()
            failed = result is None or result.outcome in _FAILED | _NOT_MADE
            if request.trigger == FAILURE and failed and not request.observed:
                self.queue.ask(request)  # the pods are still pending, and no new event may come
        if request.observed:
            return result
        if result.plan is not None and not result.plan.observing:
            self.queue.drop_observed()
        if not request.purpose.background:  # the planner spaces those out; their failure must delay no other plan
            self._rest(result)
            self._failed_rank = request.purpose.rank if result.outcome in _FAILED else self._failed_rank
        if result.held_pods:  # the next solve may be due already, and would hold them again before they are scheduled
            self._rests_until = max(self._rests_until, self.clock.monotonic() + _WAIT)
        return result

    def _back_off_left(self) -> float:
        """Return the seconds until the next attempt may start. Zero or less means that it may start now."""
        now = self.clock.monotonic()
        back_off_ends = self._rests_until
        # The kubelet defers an in-place resize if the node lacks room. The Vertical Pod Autoscaler then waits only a
        # few minutes before it evicts the pod. The back-off is kept short meanwhile, so that a plan can come first.
        resize_deferred_at = self.queue.resize_at
        if now - resize_deferred_at < _VPA_WAITS:
            back_off_ends = min(back_off_ends, self._rests_since + _BACKOFF_FOR_RESIZE)
        return back_off_ends - now

    def _has_more_urgent_request(self) -> bool:
        """Return whether a queued request is more urgent than the one that last failed. A lower rank is more urgent."""
        return any(queued.purpose.rank < self._failed_rank for queued in self.queue.in_order())

    def _attempt(self, request: PlanRequest) -> PlanningResult:
        if not request.waiting:
            return self.planner.attempt(request, self.policy(), self.queue)
        pace = (self.observed_pace if request.observed else self.pace)()
        began = self.clock.monotonic()
        result = None
        if request.observed and not pace.is_due({pod.uid for pod in request.waiting}, now=began):
            return PlanningResult(outcome=RESTING)  # it was queued during the last search
        pace.begin({pod.uid for pod in request.waiting}, now=began)
        try:
            result = self.planner.attempt(request, self.policy(), self.queue)
        finally:
            if result is None or result.outcome in _NOT_MADE or (result.plan and not result.plan.observing):
                pace.forget()
            else:
                pace.note_no_move(began=began, now=self.clock.monotonic(), observed=result.outcome == OBSERVED)
        return result

    def _rest(self, result: PlanningResult) -> None:
        """Set the delay before the next attempt, doubling it after each failed plan.

        The delay is only a second if the attempt could not start, or if cluster changes invalidated the plan before its
        first eviction. Such a plan cost nothing, and a busy cluster would otherwise never get a plan. If it held pods
        back, however, the delay is a full `plan.interval`.
        """
        self._rests_since = self.clock.monotonic()
        if result.outcome in _NOT_MADE:
            self._rests_until = self.clock.monotonic() + _WAIT
            return
        if result.outcome not in _FAILED:
            self._failures = 0
            return
        pace = self.policy().policy.plan.interval
        if self._overtaken(result):
            held = result.plan is None or result.plan.blocking or result.plan.hold == "all"
            self._rests_until = self.clock.monotonic() + (pace if held else min(pace, _WAIT))
            return
        self._failures += 1
        self._rests_until = self.clock.monotonic() + min(_MAX_BACKOFF, pace * 2 ** min(self._failures - 1, 10))

    def _overtaken(self, result: PlanningResult) -> bool:
        """Return whether cluster changes invalidated the plan.

        If that happens twice on the same cluster state, the cause must be something else, and the result is False.
        """
        if not result.for_nothing or result.computed is None:
            return False
        before = self._overtaken_state
        self._overtaken_state = result.computed.state
        return before != self._overtaken_state


Task = tuple[str, Callable[[threading.Event], None]]
OpenSolver = Callable[[Plan], GuardedSolver]


class PlanService:
    """Owns the planning components and threads of one process. `pods` returns the watched pods by UID.

    By default `open_solver` opens the policy's solver in a worker process. That solver saves a problem in the directory
    `failed_solves` if its solution fails validation.
    """

    def __init__(
        self,
        deps: PlanDependencies,
        *,
        pods: Callable[[], Mapping[str, Pod]],
        stop: threading.Event,
        controllers: Mapping[str, Callable[[RequestSolver], PlanningResult]],
        open_solver: OpenSolver | None,
        failed_solves: Path | None,
    ) -> None:
        self.deps = deps
        self.queue = deps.queue
        self._pods = pods
        self._stop = stop
        self._open_solver = open_solver or partial(opening.open_solver, resident=True, folder=failed_solves)
        self._solver: tuple[object, GuardedSolver] | None = None
        self._opening = threading.Lock()
        self._solved_at = 0.0
        solver = PlanSolver(solver=self._opened, clock=deps.clock)
        self.planner = Planner(deps=deps, solver=solver, controllers=controllers)
        self.triggers = Triggers(queue=self.queue, policy=deps.policy, pods=pods, clock=deps.clock)
        self.attempts = PlanLoop(
            queue=self.queue,
            planner=self.planner,
            policy=deps.policy,
            clock=deps.clock,
            pace=lambda: self.triggers.pace,
            observed_pace=lambda: self.triggers.observed_pace,
            between_attempts=self._between_attempts,
        )

    @property
    def tasks(self) -> tuple[Task, ...]:
        """The tasks that stop at shutdown."""
        return ("plans", self.attempts.run), ("plan-triggers", self._triggered)

    @property
    def last_tasks(self) -> tuple[Task, ...]:
        """The tasks that keep running until the last plan is closed."""
        return ("plan-slot", self.deps.slot.run), ("plan-replicas", self._prepare)

    def heard(self, change: ObjectChange) -> None:
        """Pass a watch event to the cluster reader and the triggers."""
        self.deps.reader.heard(change)
        self.triggers.heard(change)

    def continue_consolidation(self) -> None:
        """Ask for the next step of consolidation before its period is over, unless the planner has other work."""
        if not self.queue.busy:
            self.queue.ask(PlanRequest(trigger=CONSOLIDATION))

    def once(self) -> PlanningResult | None:
        """Make at most one plan for a `--once` run. Return None if no planning was requested.

        The cycle's request comes first, then placing pending pods, then the purposes that have a period.
        """
        policy = self.deps.policy().policy
        seen = self.planner.last_cycle.cluster() if self.planner.last_cycle else None
        # An attempt would list the cluster again.
        if policy.plan.trigger != "off" and (seen is None or waiting_in_scope(seen.pods, policy)):
            self.queue.ask(PlanRequest(trigger=ONCE))
            if observes_beside(policy):
                self.queue.ask(PlanRequest(trigger=ONCE, observed=True))
        result = self._attempt_next() if self.queue.waits else None
        for purpose in enabled_purposes(policy):
            if self.queue.waits or (result is not None and result.plan is not None):
                break
            if purpose.period(policy) is not None:
                self.queue.ask(PlanRequest(trigger=purpose.name))
                later = self._attempt_next()
                result = later if _says_more(later, result) else result
        if not self.queue.waits and (result is None or result.plan is None):  # only observed requests can be left
            later = self._attempt_next()
            result = later if _says_more(later, result) else result
        return result

    def _attempt_next(self) -> PlanningResult | None:
        request = self.queue.take(0.0, stop=self._stop)
        if request is None:
            return None
        try:
            return self.planner.attempt(request, self.deps.policy(), self.queue)
        finally:
            self.queue.done()
            self._leave_nothing_open()

    def _leave_nothing_open(self) -> None:
        """Before exiting, retry closing open plans and settle unanswered eviction calls."""
        for _ in range(_CLEANUP_TRIES):
            if not self.deps.leads() or self.planner.ready() or self._stop.wait(_CLEANUP_PAUSE):
                break
        self.planner.settle()
        self.deps.record_store.see_settled(self.planner.settle, stop=self._stop)

    def details(self) -> dict[str, Any]:
        plan = self.planner.memory.current
        held = self.deps.slot.held
        return {
            "trigger": self.deps.policy().policy.plan.trigger,
            "solving": self.queue.computing,
            "waiting": [request.trigger for request in self.queue.in_order()],
            "plan": None if plan is None else plan.name,
            "whyNone": self.planner.memory.why_none or None,
            "slot": None if held is None else held.plan,
            "replicas": [f"{lease.name} {lease.plan or 'obeys none'}" for lease in self.deps.replicas.live()],
        }

    def measure(self) -> None:
        """Bring the gauges up to date before they are read."""
        self.deps.metrics.in_force.set(float(self.deps.slot.held is not None))
        if not (self.deps.leads() and self.deps.policy().policy.plan.consolidation.enabled):
            self.deps.metrics.removable.set(0)

    def close(self) -> None:
        """Close the solver; call this while nothing is being solved."""
        with self._opening:
            if self._solver is not None:
                self._solver[1].close()
            self._solver = None

    def _triggered(self, stop: threading.Event) -> None:
        self.triggers.run(stop)
        # Shutting down: cancel any solve and end any wait.
        self.queue.cancel()
        self.queue.wake()

    def _prepare(self, stop: threading.Event) -> None:
        """Call `prepare` every second, so that a plan need not wait for the solver or the replicas."""
        while not stop.is_set():
            self.prepare()
            stop.wait(1.0)

    def prepare(self) -> None:
        """Open the solver if necessary and poll the replicas' Leases, or else poll only during an attempt."""
        solves = self.deps.policy().policy.keeps_planner_ready
        if solves:
            self._opened()
        if solves or (self.queue.busy and self.deps.leads()):
            self.deps.replicas.look()

    def _between_attempts(self) -> None:
        policy = self.deps.policy().policy
        if self.planner.memory.why_none:
            self.planner.no_plan.expire(self._pods())
        is_idle = self._solver is not None and self.deps.clock.monotonic() - self._solved_at > _SOLVER_IDLE
        if is_idle and not policy.keeps_planner_ready:
            self.close()
        if self.deps.autoscalers.has_news(self._pods, policy, now=self.deps.reader.now()):
            self.triggers.ask_again()

    def _opened(self) -> Solver:
        """Return the policy's solver, which stays open until the policy wants another one."""
        section = self.deps.policy().policy.plan
        self._solved_at = self.deps.clock.monotonic()
        key = section.solver, section.command
        with self._opening:
            if self._solver is None or self._solver[0] != key:
                if self._solver is not None:
                    self._solver[1].close()
                self._solver = key, self._open_solver(section)
            return self._solver[1]


def _says_more(later: PlanningResult | None, earlier: PlanningResult | None) -> bool:
    """Return whether a single run reports a later attempt. A plan comes first, then why pods stay pending."""
    if earlier is None or later is None:
        return earlier is None
    return later.plan is not None or (later.outcome == OBSERVED and not earlier.detail)
