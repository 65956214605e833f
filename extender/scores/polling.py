"""Open a policy's signal sources, and poll them into the node score cache.

Only metrics-server is read in the serving process, because it gives one answer for all nodes and needs the Kubernetes
credentials. Prometheus is read in child processes: one reads nodes and workloads, and another aggregates objectives.
"""

import math
import threading
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Final, Protocol

import numpy as np

from extender.replica_state import ReplicaState
from extender.scores.cache import Readings
from extender.scores.standby import Standby
from policies.buoyancy.expected_use import HISTORY_STEP
from policies.buoyancy.node_scores import NO_SLACKS
from policies.model.loading import dump
from policies.model.policy import Policy
from policies.values.cluster import Node
from policies.values.pods import Pod
from policies.values.signals import SignalHistory
from sources.kube.api import KubeApi
from sources.metrics_server.past import UsagePast
from sources.runtime import Clock, Health, supervised_thread
from sources.signals.factory import open_load, open_signals
from sources.signals.node_copies import NodeChanges
from sources.signals.reader import InventoryProvider, QueryErrorLog, SignalReader
from sources.signals.slack import SlackPoller
from sources.workers import START_UP_FACTOR, Worker, WorkerHandle

# The poll interval while pods are refused for buoyancy: they must be woken within 2 s of a sample showing recovery.
EAGER: Final = 1.0
# Even fast polling uses at most half of the time. A smaller share would miss the 2 s target: the first poll starts the
# reader process and takes seconds, and a poll on a busy machine takes half a second.
_SHARE: Final = 2
_SHORTEST: Final = 0.05
_RESTING_PAUSE: Final = 0.5

_DECODING: Final = 10.0  # seconds allowed for decoding, on top of a query


class NodeSignals(Protocol):
    """The newest readings of nodes and workloads."""

    def latest(self, at: float) -> SignalHistory:
        """Return the newest value of each signal at the time `at`."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class Sources:
    """The open signal sources of a policy.

    `slacks` is None if no objective is polled. `close` releases the sources.
    """

    signals: NodeSignals
    slacks: SlackPoller | None = None
    close: Callable[[], None] = lambda: None

    def troubles(self) -> dict[str, str]:
        return {} if self.slacks is None else dict(self.slacks.failures())


class Poller:
    """Polls the signal sources until stopped. `sources` is replaced as a whole when the policy changes.

    `asks_at` returns the evaluation time of the queries, in Unix seconds. That time must not lag behind the clock of
    the sources, or the queries would miss the newest samples. While `standby` rests, it polls only often enough to
    keep the workloads' history complete.
    """

    def __init__(
        self,
        memory: ReplicaState,
        sources: Sources,
        *,
        clock: Clock,
        asks_at: Callable[[], float] | None = None,
        standby: Standby | None = None,
    ) -> None:
        self.sources = sources
        self._standby = standby or Standby(clock)
        self._polled_at = -math.inf
        self._asks_at = asks_at or clock.now
        self._memory = memory
        self._scores = memory.scores
        self._clock = clock
        self._due = -math.inf
        self._soonest = -math.inf

    def run(self, stop: threading.Event) -> None:
        while not stop.is_set():
            self.step()
            if self._standby.outdated:
                self._standby.wait(_RESTING_PAUSE)
            else:
                stop.wait(self.pause())

    def step(self) -> None:
        self._bring_forward()
        due = self._due
        if self._standby.rests():
            due = self._polled_at + HISTORY_STEP
            self._standby.mark_outdated()
            if self._scores.readings.slacks is not NO_SLACKS:  # unlike samples, they do not expire
                self._scores.take(Readings(history=self._scores.readings.history), now=self._clock.now())
        elif self._standby.outdated:
            due = -math.inf
        if self._clock.monotonic() >= due:
            self.poll()

    def hurry(self) -> None:
        """Make the next poll due at once, for example after a policy change."""
        self._due = self._polled_at = -math.inf

    def poll(self) -> None:
        """Read all sources once and schedule the next poll."""
        began = self._clock.monotonic()
        sources = self.sources
        history = sources.signals.latest(self._asks_at())
        slacks = NO_SLACKS if sources.slacks is None else sources.slacks.newest()
        if sources is not self.sources:
            return  # the policy changed during the read; a poll is still due
        self._scores.take(Readings(history=history, slacks=slacks), now=self._clock.now())
        self._polled_at = began
        if not self._standby.rests():
            self._standby.mark_current()
        took = self._clock.monotonic() - began
        self._soonest = began + max(EAGER, took * _SHARE)
        self._due = began + self._memory.compiled_policies.current.policy.signals.step

    def pause(self) -> float:
        """Return the seconds to wait before the next step, at most one.

        While pods are waiting for a node to recover, the next poll is brought forward.
        """
        self._bring_forward()
        return max(_SHORTEST, min(EAGER, self._due - self._clock.monotonic()))

    def _bring_forward(self) -> None:
        if any(waiting.overloaded for waiting in self._memory.waiting_pods.sleepers().values()):
            self._due = min(self._due, self._soonest)


class SignalExpirer:
    """Expires samples on time, even while a poll is blocked."""

    def __init__(self, memory: ReplicaState, *, clock: Clock) -> None:
        self._scores = memory.scores
        self._clock = clock

    def run(self, stop: threading.Event) -> None:
        while not stop.wait(self.pause()):
            self.step()

    def step(self) -> None:
        """Recompute the node scores if a sample has become stale."""
        now = self._clock.now()
        if now > self._scores.expires():
            self._scores.age(now=now)

    def pause(self) -> float:
        """Return the seconds until the next sample becomes stale.

        The result is at most one second, because the next poll may bring samples that become stale sooner.
        """
        return max(_SHORTEST, min(EAGER, self._scores.expires() - self._clock.now()))


@dataclass(frozen=True, slots=True)
class SignalReadRequest:
    """A request to the reader process for the signal values at a given time.

    `nodes` holds what has changed since the last request. A child's first request has what its predecessors `kept`.
    """

    at: float
    nodes: NodeChanges
    kept: Mapping[str, bytes] | None = None


class SubprocessSignalReader:
    """Reads node signals in a child process, which returns them as arrays.

    If the child dies or its queries stop ending, it is replaced at the next read, by one that is given its scrape
    intervals and history.

    Decoding 30,000 series holds the GIL for a third of a second. With 5,000 nodes, doing so in the extender's own
    process raised the p99 latency of webhook calls to 24 ms, against a target of 10 ms.
    """

    def __init__(
        self, policy: Policy, inventory: InventoryProvider, *, start_worker: Callable[[str], WorkerHandle] | None = None
    ) -> None:
        self.rate_windows: Mapping[str, float] = {}
        self._kept: dict[str, bytes] = {}
        self._start_worker = start_worker or partial(Worker, kept=self._kept)
        self._policy = policy
        self._inventory = inventory
        self._timeout = 2 * policy.signals.prometheus.timeout + _DECODING
        self._worker: WorkerHandle | None = None
        self._sent: Mapping[str, Node] = {}
        self._closed = False
        self._troubles = QueryErrorLog()
        self._lock = threading.Lock()

    def latest(self, at: float) -> SignalHistory:
        """Return the newest signal values, or a result with only an error if the child process did not answer.

        Errors are logged here, because the child has no access to this process's log.
        """
        with self._lock:
            if self._closed:
                return self._nothing(at, "the signal reader is closed")
            history = self._ask(at)
            if not self._closed:
                self._troubles.replace(history.failures)
            return history

    def close(self) -> None:
        """Kill the worker, which unblocks any reading in progress."""
        self._closed = True
        worker = self._worker
        if worker is not None:
            worker.close()
        with self._lock:
            self._close_worker()

    def _ask(self, at: float) -> SignalHistory:
        messages: list[object] = []
        try:
            if self._worker is None:
                self._worker = self._start_worker("extender.scores.reader_process")
                self._sent = {}
                messages.append(dump(self._policy))
            nodes = dict(self._inventory().nodes)
            kept, timeout = (self._kept, START_UP_FACTOR * self._timeout) if messages else (None, self._timeout)
            messages.append(SignalReadRequest(at, nodes=NodeChanges.between(self._sent, nodes), kept=kept))
            history: SignalHistory = self._worker.request(messages, timeout=timeout)
        except OSError as error:
            self._close_worker()
            return self._nothing(at, f"the worker failed and will be restarted: {error}")
        self._sent = nodes
        self.rate_windows = history.rate_windows
        return history

    def _nothing(self, at: float, cause: str) -> SignalHistory:
        return SignalHistory(times=np.array([at]), step=self._policy.signals.step, failures={"reading": cause})

    def _close_worker(self) -> None:
        if self._worker is not None:
            self._worker.close()
            self._worker = None


@dataclass(frozen=True, slots=True, kw_only=True)
class SignalSourceConfig:
    """The inputs for opening signal sources: the policy, and the nodes and pods to measure."""

    policy: Policy
    inventory: InventoryProvider
    pods: Callable[[], Iterable[Pod]]
    health: Health
    clock: Clock
    by_workload: bool = False  # whether slack is also wanted by workload, for the page
    rests: Callable[[], bool] = lambda: False  # whether the replica is on standby

    @property
    def wants_slack(self) -> bool:
        """Whether scores or the page use the slack of objectives."""
        return bool(self.policy.slos) and (self.policy.buoyancy.include_slack != "off" or self.by_workload)


def signal_source_opener(api: KubeApi) -> Callable[[SignalSourceConfig], Sources]:
    """Return a function that opens a policy's signal sources.

    `api` is used for metrics-server and the kubelets. Objectives always come from Prometheus.
    """
    past = UsagePast()

    def open_sources(opening: SignalSourceConfig) -> Sources:
        policy = opening.policy
        if policy.signals.source != "prometheus":
            return _with_slacks(open_load(policy, opening.inventory, api=api, clock=opening.clock, past=past), opening)
        if not policy.signals.resources:  # as when it only makes plans; no reader process is needed then
            return _with_slacks(open_signals(policy, opening.inventory), opening)
        return _with_slacks(SubprocessSignalReader(policy, opening.inventory), opening)

    return open_sources


def _with_slacks(reading: SignalReader | SubprocessSignalReader, opening: SignalSourceConfig) -> Sources:
    if not opening.wants_slack:
        return Sources(signals=reading, close=reading.close)
    folder = SlackPoller(
        opening.policy,
        opening.pods,
        clock=opening.clock,
        by_workload=opening.by_workload,
        windows=lambda: reading.rate_windows if isinstance(reading, SubprocessSignalReader) else None,
        rests=opening.rests,
    )
    stop = threading.Event()

    def close() -> None:
        stop.set()
        reading.close()

    supervised_thread("slacks", folder.run, stop=stop, health=opening.health).start()
    return Sources(signals=reading, slacks=folder, close=close)
