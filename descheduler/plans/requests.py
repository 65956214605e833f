"""Plan requests: their queue, and the triggers that do not come from a cycle."""

import logging
import math
import threading
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from descheduler.plans.measurements import NOTHING_MEASURED, LoadMeasurements
from descheduler.plans.pacing import SearchPace
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.node_bound_pods import tie_of
from policies.plans.observed import observes_beside
from policies.plans.purposes.base import PlanPurpose
from policies.plans.purposes.registry import PENDING_PODS, UNRESERVED_PODS, enabled_purposes, purpose_of
from policies.values import cluster
from policies.values.plans import RELIEF, RULE, UNHELD
from policies.values.pods import Pod
from policies.values.signals import NodeStanding
from sources.kube.informers import ObjectChange
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.planning.triggers")


POLL: Final = 0.25
PERIODIC: Final = "periodic"
STABLE_QUEUE: Final = "stable-queue"
FAILURE: Final = "scheduling-failure"
# Arbitrary. Minimum ages, windows and cool-downs expire without a pod event, and kube-scheduler reports an unchanged
# failure only once.
_ASKS_AGAIN: Final = 60.0


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanRequest:
    """A request for a plan.

    `relief` has the UIDs of pods that must leave their nodes. `otherwise` has alternative sets of pods on the same
    nodes, which are tried in turn if no plan is found. `measured` is the load, and `at` is when it was measured
    (monotonic seconds). A request whose purpose `expires` brings its own values for both. Others get the latest values
    when they are dequeued, since they may wait a long time. `purpose` defaults to that of the trigger. Under a
    policy that paces plans, `waiting` has the pods, and `repeated` says that the last search was for them too.
    An `observed` request asks what would happen if `enforce` listed every namespace, and yields to all others.
    """

    trigger: str
    relief: frozenset[str] = frozenset()
    otherwise: tuple[frozenset[str], ...] = ()
    measured: LoadMeasurements = NOTHING_MEASURED
    at: float = -math.inf
    purpose: PlanPurpose = PENDING_PODS
    waiting: tuple[Pod, ...] = ()
    repeated: bool = False
    observed: bool = False

    def __post_init__(self) -> None:
        """Look up the trigger's purpose unless one was given."""
        if self.purpose is PENDING_PODS:
            object.__setattr__(self, "purpose", purpose_of(self.trigger))

    def is_enforced(self, policy: Policy) -> bool:
        """Return whether its plan is carried out, rather than only shown."""
        return not self.observed and self.purpose.is_enforced(policy)

    def is_shown_once(self, policy: Policy) -> bool:
        """Return whether an observed plan is left out if an earlier one has seated the same pods."""
        return self.purpose.name == RULE and (policy.paces_plans or self.observed)

    def serving(self, purpose: PlanPurpose) -> PlanRequest:
        """Return the request as it is solved in one of its turns."""
        return replace(self, trigger=UNHELD, purpose=purpose) if purpose is UNRESERVED_PODS else self


@dataclass(slots=True)
class PlanRequestQueue:
    """The thread-safe queue that feeds the planning thread; it keeps one waiting request per trigger.

    Observed requests wait apart, and never make it `busy`.
    """

    _lock: threading.Lock = field(default_factory=threading.Lock)
    _waiting: dict[str, PlanRequest] = field(default_factory=dict)
    _requested: threading.Event = field(default_factory=threading.Event)
    _cancelled: threading.Event = field(default_factory=threading.Event)
    computing: str = ""  # the trigger of the solve that is running, empty while there is none
    _measured: tuple[LoadMeasurements, float] = (NOTHING_MEASURED, -math.inf)
    _busy: bool = False
    _observed: dict[str, PlanRequest] = field(default_factory=dict, init=False)
    _observing: bool = field(default=False, init=False)
    _repeated: bool = field(default=False, init=False)
    _interruptible: bool = field(default=False, init=False)
    _standings: tuple[Mapping[str, NodeStanding], float] = field(default=({}, -math.inf), init=False)
    resize_at: float = field(default=-math.inf, init=False)  # when one was last deferred (monotonic seconds)

    @property
    def busy(self) -> bool:
        """Whether a request is queued or an attempt is running."""
        return (self._busy and not self._observing) or bool(self._waiting)

    @property
    def defers_pods(self) -> bool:
        """Whether a request for pending pods would only wait. It would not behind a plan that can be interrupted."""
        return self.busy and not self._interruptible

    @property
    def waits(self) -> bool:
        return bool(self._waiting)

    def in_order(self) -> list[PlanRequest]:
        """Return the waiting requests, the most urgent first."""
        return sorted(self._waiting.copy().values(), key=lambda request: request.purpose.rank)

    def tell(self, measured: LoadMeasurements, *, at: float) -> None:
        """Store the latest measurements, for the requests that do not bring their own."""
        if at >= self._measured[1]:  # the planner may have measured during a long cycle
            self._measured = (measured, at)
            self._standings = (measured.standings, at)

    def latest(self) -> tuple[LoadMeasurements, float]:
        """Return the latest measurements, and when they were taken (monotonic seconds)."""
        return self._measured

    def measured_nodes(self) -> Container[str]:
        """Return the nodes that the latest cycle measured."""
        return self._standings[0]

    def standings(self, since: float) -> Mapping[str, NodeStanding]:
        """Return the scores of those nodes, or none if they were measured before `since` (monotonic seconds)."""
        standings, at = self._standings
        return standings if at >= since else {}

    def ask(self, request: PlanRequest) -> None:
        """Queue a request, replacing any earlier request with the same trigger."""
        with self._lock:
            self._requested.set()
            if request.observed:
                self._observed[request.trigger] = request
                return
            self._waiting[request.trigger] = request
            if request.purpose.expires:
                self._standings = request.measured.standings, request.at
                if self._repeated and self.computing:  # relief must not wait for a search that failed before
                    self.cancel()
            if self._observing:
                self.cancel()
            self.cancel_background()

    def drop_observed(self) -> None:
        """Forget the observed requests, which a real plan has outdated."""
        with self._lock:
            self._observed.clear()

    def peek(self, trigger: str) -> PlanRequest | None:
        """Return the waiting request of a trigger, and leave it in the queue."""
        return self._waiting.get(trigger)

    def take(self, timeout: float, *, stop: threading.Event) -> PlanRequest | None:
        """Return the next request, waiting up to `timeout`. The queue is then busy until `done` is called."""
        if not (self._waiting or self._observed) and not stop.is_set():
            self._requested.wait(timeout)
        with self._lock:
            self._requested.clear()
            if not (requests := self._waiting or self._observed) or stop.is_set():
                return None
            self._cancelled.clear()
            self._busy = True
            request = requests.pop(min(requests.values(), key=lambda queued: queued.purpose.rank).trigger)
            self._repeated = request.repeated
            self._observing = request.observed
            return self.with_measurements(request)

    def admit_pods(self) -> None:
        """Let the triggers add requests for pending pods until the current attempt is done."""
        self._interruptible = True

    def with_measurements(self, request: PlanRequest) -> PlanRequest:
        """Return a request with the latest measurements, unless it brings its own."""
        measured, at = self._measured
        return request if request.purpose.expires else replace(request, measured=measured, at=at)

    def resume(self) -> None:
        """Mark the queue as busy again, for a request's second turn."""
        self._busy = True

    def done(self) -> None:
        """Mark the current attempt as finished."""
        self._busy = self._interruptible = self._observing = False
        self.computing = ""

    def cancel(self) -> None:
        self._cancelled.set()

    def cancel_background(self) -> None:
        """Cancel the running solve if no pod waits for its plan."""
        if purpose_of(self.computing).background:
            self.cancel()

    def wake(self) -> None:
        """Make `take` return immediately, for shutdown."""
        self._requested.set()

    def is_set(self) -> bool:
        """Return whether the running solve is cancelled; this makes the queue a solver's `Stop`."""
        return self._cancelled.is_set()


@dataclass(frozen=True, slots=True)
class StopOnRequest:
    """A stop signal that interrupts an optional solve as soon as a plan request is queued."""

    queue: PlanRequestQueue

    def is_set(self) -> bool:
        """Return whether the solve is cancelled or another request is queued."""
        return self.queue.is_set() or self.queue.waits


def relief_request(
    candidates: Sequence[Sequence[str]], measured: LoadMeasurements, *, at: float, purpose: PlanPurpose = PENDING_PODS
) -> PlanRequest:
    """Return a request to relieve nodes whose victims have no node to move to.

    `candidates` has a list of pod UIDs for each node, with the best victim first.
    """
    most = max(map(len, candidates))
    first, *others = (frozenset(uids[min(turn, len(uids) - 1)] for uids in candidates) for turn in range(most))
    return PlanRequest(trigger=RELIEF, purpose=purpose, relief=first, otherwise=tuple(others), measured=measured, at=at)


def pending(pods: Iterable[Pod]) -> frozenset[str]:
    """Return the UIDs of the pending pods; a pod that is nominated after preemption counts as placed."""
    return frozenset(
        pod.uid
        for pod in pods
        if pod.node is None and pod.nominated_node is None and not (pod.ended or pod.terminating or pod.gated)
    )


def unschedulable_uids(pods: Mapping[str, Pod]) -> frozenset[str]:
    """Return the UIDs of the pods that kube-scheduler has marked unschedulable, or whose resize is deferred."""
    refused = frozenset(uid for uid in pending(pods.values()) if pods[uid].unschedulable_since is not None)
    return refused.union(uid for uid, pod in pods.items() if pod.deferred is not None)


def _waits(pod: Pod, policy: Policy) -> bool:
    return (pod.node is None or tie_of(pod, policy) is not None) and policy.plan.serves(pod.priority)


def waiting_in_scope(pods: Mapping[str, Pod], policy: Policy) -> tuple[Pod, ...]:
    """Return the pods that are worth a search. Those that are tied to a node may be of any namespace."""
    stuck = (pods[uid] for uid in unschedulable_uids(pods))
    covers = policy.scope.namespaces.cover
    return tuple(pod for pod in stuck if _waits(pod, policy) and (covers(pod.namespace) or tie_of(pod, policy)))


def _is_served(pod: Pod, policy: Policy) -> bool:
    return not observes_beside(policy) or policy.acts_in(pod.namespace) or tie_of(pod, policy) is not None


def _holds_room(pod: Pod | None) -> bool:
    return pod is not None and pod.node is not None and not pod.ended


@dataclass(slots=True)
class Triggers:
    """Requests plans according to the policy's trigger. `pods` returns the watched pods by UID.

    `look` runs every 250 ms; `heard` receives watch events in between, so a scheduling failure is noticed at once.
    """

    queue: PlanRequestQueue
    policy: Callable[[], LoadedPolicy]
    pods: Callable[[], Mapping[str, Pod]]
    clock: Clock
    nudged: threading.Event = field(default_factory=threading.Event)
    _failed: threading.Event = field(default_factory=threading.Event)
    _failed_again: threading.Event = field(default_factory=threading.Event)
    _asked_at: float | None = None
    _waiting: frozenset[str] = frozenset()
    _stable_since: float | None = None
    _searched_at: float | None = None
    _recurred_at: dict[str, float] = field(default_factory=dict)
    pace: SearchPace = field(default_factory=SearchPace, init=False)
    observed_pace: SearchPace = field(default_factory=SearchPace, init=False)

    def run(self, stop: threading.Event) -> None:
        """Check the triggers until `stop` is set. Run this under `supervise()`."""
        while not stop.is_set():
            self.look()
            self.nudged.wait(POLL)
            self.nudged.clear()

    def heard(self, change: ObjectChange) -> None:
        """Handle a watch event: a pod that becomes unschedulable is a scheduling failure.

        kube-scheduler updates a pod's PodScheduled condition whenever the message changes; that counts as a repeated
        failure rather than a new failure. Freed capacity counts as a repeated failure too: a plan may now be possible,
        but kube-scheduler's retry often leaves the message unchanged and so produces no event.
        """
        if change.kind != cluster.PODS:
            return
        pod = change.after
        before = change.before
        if _holds_room(before) and not _holds_room(pod):
            self._failed_again.set()
        if pod is None or (pod.unschedulable_since is None and pod.deferred is None):
            return
        if not _waits(pod, self.policy().policy):
            return
        if before is not None and (before.unschedulable_since, before.deferred) == (
            pod.unschedulable_since,
            pod.deferred,
        ):
            self._failed_again.set()
            return
        if pod.deferred is not None:
            self.pace.forget()  # another resize of a pod that was searched for is a new question
            self.queue.resize_at = self.clock.monotonic()
        if _is_served(pod, self.policy().policy):
            self.queue.cancel_background()
        self._failed.set()
        self.nudged.set()

    def ask_again(self) -> None:
        """Treat the waiting pods as if they had just failed."""
        self.pace.forget()
        self._failed.set()

    def look(self) -> None:
        """Request a plan if the policy's trigger is due."""
        trigger = self.policy().policy.plan.trigger
        if trigger != FAILURE:
            self._searched_at = None
        match trigger:
            case "periodic":
                self._look_at_clock()
            case "stable-queue":
                self._look_at_queue()
            case "scheduling-failure":
                self._look_at_failures()
            case _:
                self._failed.clear()
        self._look_at_periods()

    def _look_at_periods(self) -> None:
        """Request a plan for each purpose whose period has passed, while the queue is idle."""
        policy = self.policy().policy
        now = self.clock.monotonic()
        for purpose in enabled_purposes(policy):
            period = purpose.period(policy)
            if period is None or self.queue.busy:
                continue
            # Not at once: the first cycle has yet to measure the nodes.
            if now - self._recurred_at.setdefault(purpose.name, now) >= period:
                self._recurred_at[purpose.name] = now
                self.queue.ask(PlanRequest(trigger=purpose.name))

    def _look_at_clock(self) -> None:
        now = self.clock.monotonic()
        pace = self.policy().policy.plan.interval
        if self._asked_at is None:
            self._asked_at = now
        if now - self._asked_at >= pace and not self.queue.defers_pods:
            self._ask(PERIODIC)

    def _look_at_queue(self) -> None:
        """Request a plan once the set of stuck pods is stable; a change to the set cancels the running solve."""
        now = self.clock.monotonic()
        seen = unschedulable_uids(self._waiting_pods())
        if seen != self._waiting or self._stable_since is None:
            self._waiting = seen
            self._stable_since = now
            if self.queue.computing == STABLE_QUEUE:
                _LOG.info("the set of pending pods changed; cancelling the running solve")
                self.queue.cancel()
        patience = self.policy().policy.plan.stable_for
        if seen and now - self._stable_since >= patience and not self.queue.defers_pods:
            self._ask(STABLE_QUEUE)
            # The cluster may change while the same pods stay pending, so check again after the same delay.
            self._stable_since = now

    def _look_at_failures(self) -> None:
        """Request a plan after a scheduling failure, and periodically while pods stay unschedulable."""
        now = self.clock.monotonic()
        if self.policy().policy.paces_plans and self.pace.policy_hash != self.policy().hash:
            self.pace = SearchPace(self.policy().hash)
            self._searched_at = None
        if self.queue.defers_pods or not self._is_due(now):
            return
        heard = self._failed.is_set()
        self._searched_at = now
        self._failed.clear()
        self._failed_again.clear()
        pods = self._waiting_pods()
        if self.policy().policy.paces_plans:
            self._ask_at_pace(waiting_in_scope(pods, self.policy().policy), now)
        elif unschedulable_uids(pods) or (heard and pending(pods.values())):
            self._ask(FAILURE)

    def _ask_at_pace(self, waiting: tuple[Pod, ...], now: float) -> None:
        served = tuple(pod for pod in waiting if _is_served(pod, self.policy().policy))
        uids = {pod.uid for pod in served}
        self._asked_at = now
        if uids and self.pace.is_due(uids, now=now):
            self.queue.ask(PlanRequest(trigger=FAILURE, waiting=served, repeated=self.pace.has_tried(uids)))
        elif uids:
            self._failed_again.set()
            if not self.pace.has_tried(uids):
                return  # the listed namespaces may be enough
        self._ask_observed(FAILURE, waiting)

    def _ask_observed(self, trigger: str, waiting: tuple[Pod, ...]) -> None:
        """Ask what the unlisted namespaces would add. These searches have a pace of their own."""
        loaded = self.policy()
        if not (waiting and observes_beside(loaded.policy)):
            return
        if self.observed_pace.policy_hash != loaded.hash:
            self.observed_pace = SearchPace(loaded.hash)
        if self.observed_pace.is_due({pod.uid for pod in waiting}, now=self.clock.monotonic()):
            self.queue.ask(PlanRequest(trigger=trigger, waiting=waiting, observed=True))

    def _waiting_pods(self) -> Mapping[str, Pod]:
        """Return the unbound or growing pods that are eligible for a plan."""
        policy = self.policy().policy
        pods = self.pods().items()
        return {uid: pod for uid, pod in pods if (pod.node is None or pod.deferred) and _waits(pod, policy)}

    def _is_due(self, now: float) -> bool:
        """Return whether it is time to check for scheduling failures.

        New failures are handled at most once per poll interval.
        """
        if self._failed.is_set():
            return self._asked_at is None or now - self._asked_at >= POLL
        pace = self.policy().policy.plan.interval if self._failed_again.is_set() else _ASKS_AGAIN
        return self._searched_at is None or now - self._searched_at >= pace

    def _ask(self, trigger: str) -> None:
        self._asked_at = self.clock.monotonic()
        self.queue.ask(PlanRequest(trigger=trigger))
        if observes_beside(policy := self.policy().policy):
            self._ask_observed(trigger, waiting_in_scope(self._waiting_pods(), policy))
