"""The scheduling queue (active, back-off and unschedulable pods) and the plugins' queueing hints.

An event is checked only against the hints of the plugins that rejected a pod. Extenders have no hints, so any event
requeues a pod that they rejected. Times are monotonic; ties are broken by order of arrival.
"""

import heapq
import itertools
import math
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Final

from policies.feasibility.node_filters import host_ports_conflict, matches_node_affinity, tolerated
from policies.values.cluster import Node
from policies.values.pods import Pod
from simulator.scheduling.cache import ClusterEventKind, Event
from simulator.scheduling.filters import UNSCHEDULABLE
from simulator.scheduling.pods import PodInfo

EXTENDER: Final = "Extender"
GATES: Final = "SchedulingGates"


Hint = Callable[[Pod, Event], bool]
FIRST_BACKOFF: Final = 1.0  # podInitialBackoffSeconds
LONGEST_BACKOFF: Final = 10.0  # podMaxBackoffSeconds
LONGEST_SLEEP: Final = 300.0  # DefaultPodMaxInUnschedulablePodsDuration
_FLUSH_EVERY: Final = 30.0  # flushUnschedulableEntitiesLeftover
_WINDOW: Final = 1.0  # backoffQOrderingWindowDuration
_MOST_AT_ONCE: Final = 10  # arbitrary cap on attempts at one instant, as simulated attempts take no time


def _yes(_pod: Pod, _event: Event) -> bool:
    return True


def _opened(allows: Callable[[Pod, Node], bool]) -> Hint:
    """Return a queueing hint that fires when `allows` accepts a new node, or a changed node that it used to reject."""

    def hint(pod: Pod, event: Event) -> bool:
        now = event.node
        before = event.old_node
        return now is not None and allows(pod, now) and (before is None or not allows(pod, before))

    return hint


def _uncordoned(pod: Pod, node: Node) -> bool:
    return not node.cordoned or tolerated((UNSCHEDULABLE,), pod.constraints.tolerations)


def _untainted(pod: Pod, node: Node) -> bool:
    return tolerated(node.taints, pod.constraints.tolerations)


def _wanted(pod: Pod, node: Node) -> bool:
    return matches_node_affinity(pod.constraints, node)


def _roomier(pod: Pod, event: Event) -> bool:
    """Return whether a new or enlarged node, if empty, could hold the pod (`isSchedulableAfterNodeChange`)."""
    now = event.node
    before = event.old_node
    if now is None or pod.requests.lacking(now.allocatable):
        return False
    return before is None or any(now.allocatable[name] > before.allocatable[name] for name in pod.requests.amounts)


def _shrunk(_pod: Pod, event: Event) -> bool:
    now = event.pod
    before = event.old_pod
    return now is not None and before is not None and bool(before.requests.lacking(now.requests))


def _frees_port(pod: Pod, event: Event) -> bool:
    theirs = () if event.pod is None else event.pod.constraints.host_ports
    return any(host_ports_conflict(mine, port) for mine in pod.constraints.host_ports for port in theirs)


def _relabelled(_pod: Pod, event: Event) -> bool:
    return event.pod is not None and event.old_pod is not None and event.pod.labels != event.old_pod.labels


def _counted(pod: Pod, event: Event) -> bool:
    """Return whether a spread constraint selects the event's pod (`isSchedulableAfterAssignedPodChange`)."""
    others = [other for other in (event.pod, event.old_pod) if other is not None and other.namespace == pod.namespace]
    selectors = [constraint.counting for constraint in pod.constraints.spread]
    return any(selector is not None and selector.matches(other.labels) for selector in selectors for other in others)


def _recounted(pod: Pod, event: Event) -> bool:
    return _relabelled(pod, event) and _counted(pod, event)


def _has_topologies(pod: Pod, event: Event) -> bool:
    nodes = [node for node in (event.node, event.old_node) if node is not None]
    return any(all(constraint.topology_key in node.labels for constraint in pod.constraints.spread) for node in nodes)


def _more_tolerant(_pod: Pod, event: Event) -> bool:
    now = event.pod
    before = event.old_pod
    return now is not None and before is not None and now.constraints.tolerations != before.constraints.tolerations


def _ungated(pod: Pod, _event: Event) -> bool:
    return not pod.gated


# Each plugin's EventsToRegister. Simplified hints may requeue a pod more often than upstream, never less.
HINTS: Final[Mapping[str, Mapping[ClusterEventKind, Hint]]] = {
    GATES: {ClusterEventKind.ITSELF: _ungated},
    "NodeUnschedulable": {
        ClusterEventKind.NODE_ADDED: _opened(_uncordoned),
        ClusterEventKind.NODE_CHANGED: _opened(_uncordoned),
        ClusterEventKind.ITSELF: _more_tolerant,
    },
    "TaintToleration": {
        ClusterEventKind.NODE_ADDED: _opened(_untainted),
        ClusterEventKind.NODE_CHANGED: _opened(_untainted),
        ClusterEventKind.ITSELF: _more_tolerant,
    },
    "NodeAffinity": {ClusterEventKind.NODE_ADDED: _opened(_wanted), ClusterEventKind.NODE_CHANGED: _opened(_wanted)},
    "NodeDeclaredFeatures": {ClusterEventKind.NODE_ADDED: _yes, ClusterEventKind.NODE_CHANGED: _yes},
    "NodePorts": {ClusterEventKind.NODE_ADDED: _yes, ClusterEventKind.POD_GONE: _frees_port},
    "NodeResourcesFit": {
        ClusterEventKind.NODE_ADDED: _roomier,
        ClusterEventKind.NODE_CHANGED: _roomier,
        ClusterEventKind.POD_GONE: _yes,
        ClusterEventKind.POD_CHANGED: _shrunk,
        ClusterEventKind.ITSELF: _shrunk,
    },
    "PodTopologySpread": {
        ClusterEventKind.NODE_ADDED: _has_topologies,
        ClusterEventKind.NODE_CHANGED: _has_topologies,
        ClusterEventKind.NODE_REMOVED: _has_topologies,
        ClusterEventKind.POD_BOUND: _counted,
        ClusterEventKind.POD_CHANGED: _recounted,
        ClusterEventKind.POD_GONE: _counted,
        ClusterEventKind.ITSELF: _relabelled,
    },
    "InterPodAffinity": {
        ClusterEventKind.NODE_ADDED: _yes,
        ClusterEventKind.NODE_CHANGED: _yes,
        ClusterEventKind.POD_BOUND: _yes,
        ClusterEventKind.POD_CHANGED: _relabelled,
        ClusterEventKind.POD_GONE: _yes,
        ClusterEventKind.ITSELF: _relabelled,
    },
    "NodeVolumeLimits": {
        ClusterEventKind.NODE_ADDED: _yes,
        ClusterEventKind.POD_GONE: _yes,
        ClusterEventKind.STORAGE: _yes,
    },
    "VolumeBinding": {
        ClusterEventKind.NODE_ADDED: _yes,
        ClusterEventKind.NODE_CHANGED: _yes,
        ClusterEventKind.POD_GONE: _yes,
        ClusterEventKind.STORAGE: _yes,
    },
    "DynamicResources": {ClusterEventKind.NODE_ADDED: _yes, ClusterEventKind.DEVICES: _yes},
    EXTENDER: dict.fromkeys(ClusterEventKind, _yes),
}
PLUGINS_BY_EVENT: Final[Mapping[ClusterEventKind, frozenset[str]]] = {
    what: frozenset(plugin for plugin, hints in HINTS.items() if what in hints) for what in ClusterEventKind
}


def worth_requeuing(event: Event, pod: Pod, refused_by: frozenset[str]) -> bool:
    """Return whether an event may have made room for a pod that some plugins refused (`isPodWorthRequeuing`)."""
    if event.most is not None and pod.priority > event.most:
        return False
    return any(HINTS[plugin][event.what](pod, event) for plugin in sorted(refused_by & PLUGINS_BY_EVENT[event.what]))


class Pool(Enum):
    """The sub-queue that holds a pod. Pods in ERRORS failed with an error and must wait out their full back-off."""

    ACTIVE = auto()
    BACKOFF = auto()
    ERRORS = auto()
    ASLEEP = auto()


@dataclass(slots=True, eq=False)
class QueuedPodInfo:
    """A pod in the queue (`QueuedPodInfo`); `since` is when it was added or last failed."""

    info: PodInfo
    since: float
    pool: Pool = Pool.ACTIVE
    ticket: int = 0  # identifies its current heap entry; entries with other tickets are stale
    refusals: int = 0
    errors: int = 0
    refused_by: frozenset[str] = frozenset()
    tried_at: float = -math.inf
    tries: int = 0

    @property
    def backoff_ends(self) -> float:
        """Return when the back-off ends: 1 s, doubling with each failure up to 10 s (`getBackoffTime`)."""
        count = self.errors or self.refusals
        if not count:
            return -math.inf
        duration = min(FIRST_BACKOFF * float(1 << min(count - 1, 10)), LONGEST_BACKOFF)
        return math.floor((self.since + duration) / _WINDOW) * _WINDOW

    @property
    def sleep_ends(self) -> float:
        """Return when an unschedulable pod is retried without any event.

        This happens at the first queue flush after the pod has waited 5 min. The queue is flushed every 30 s.
        """
        return (math.floor((self.since + LONGEST_SLEEP) / _FLUSH_EVERY) + 1) * _FLUSH_EVERY


_Place = tuple[float, float, float, int, QueuedPodInfo]


@dataclass(slots=True)
class Queue:
    """A scheduler's active, back-off and unschedulable queues (`PriorityQueue`)."""

    _all: dict[str, QueuedPodInfo] = field(default_factory=dict)
    _heaps: dict[Pool, list[_Place]] = field(default_factory=lambda: {pool: [] for pool in Pool})
    _asleep: dict[str, dict[str, QueuedPodInfo]] = field(default_factory=dict)  # by the plugins that refused them
    _tickets: Iterator[int] = field(default_factory=lambda: itertools.count(1))

    def __len__(self) -> int:
        return len(self._all)

    def get(self, uid: str) -> QueuedPodInfo | None:
        return self._all.get(uid)

    def add(self, info: PodInfo, now: float) -> None:
        """Enqueue a new pod; a gated one waits until its gates are removed."""
        waiting = self._all[info.uid] = QueuedPodInfo(info, now)
        self._activate(waiting)

    def remove(self, uid: str) -> None:
        waiting = self._all.pop(uid, None)
        if waiting is not None:
            self._leave(waiting)

    def put_back(self, waiting: QueuedPodInfo, refused_by: frozenset[str], now: float) -> None:
        """Requeue a pod after a failed attempt. An empty `refused_by` means that the attempt ended in an error."""
        if waiting.info.uid not in self._all:
            return
        waiting.errors = 0 if refused_by else waiting.errors + 1
        waiting.refusals += bool(refused_by)
        waiting.since = now
        waiting.refused_by = refused_by
        if refused_by:
            self._sleep(waiting)
        else:
            self._push(waiting, Pool.ERRORS, waiting.backoff_ends)

    def happened(self, event: Event, now: float) -> None:
        """Requeue the pods that an event may help (`MoveAllToActiveOrBackoffQueue`)."""
        found: dict[str, QueuedPodInfo] = {}
        for plugin in sorted(PLUGINS_BY_EVENT[event.what]):
            found |= self._asleep.get(plugin, {})
        for waiting in found.values():
            self.happened_to(waiting, event, now)

    def happened_to(self, waiting: QueuedPodInfo, event: Event, now: float) -> None:
        """Requeue one unschedulable pod if the event may help it and it is not gated."""
        if (
            waiting.pool is Pool.ASLEEP
            and not waiting.info.pod.gated
            and worth_requeuing(event, waiting.info.pod, waiting.refused_by)
        ):
            self._requeue(waiting, now)

    def pop(self, now: float) -> QueuedPodInfo | None:
        """Return the next pod to schedule, by priority and then by waiting time (PrioritySort).

        If the active queue is empty, a pod is taken early from the back-off queue (SchedulerPopFromBackoffQ).
        """
        waiting = self._pop(Pool.ACTIVE)
        if waiting is None:
            early = self._first(Pool.BACKOFF)
            again = early is not None and early.tried_at == now and early.tries >= _MOST_AT_ONCE
            waiting = None if again else self._pop(Pool.BACKOFF)
        if waiting is not None:
            waiting.tries = waiting.tries + 1 if waiting.tried_at == now else 1
            waiting.tried_at = now
        return waiting

    def pass_time(self, now: float) -> None:
        """Requeue the pods whose back-off or maximum unschedulable time has expired."""
        for pool in (Pool.BACKOFF, Pool.ERRORS):
            while (first := self._first(pool)) is not None and _backoff_expired(first.backoff_ends, now):
                self._pop(pool)
                self._activate(first)
        while (sleeper := self._first(Pool.ASLEEP)) is not None and sleeper.sleep_ends <= now:
            self._requeue(sleeper, now)

    def _requeue(self, waiting: QueuedPodInfo, now: float) -> None:
        self._leave(waiting)
        if _backoff_expired(waiting.backoff_ends, now):
            self._activate(waiting)
        else:
            self._push(waiting, Pool.BACKOFF, waiting.backoff_ends)

    def _activate(self, waiting: QueuedPodInfo) -> None:
        if waiting.info.pod.gated:  # the PreEnqueue of SchedulingGates
            waiting.refused_by |= {GATES}
            self._sleep(waiting)
        else:
            self._push(waiting, Pool.ACTIVE, 0.0)

    def _push(self, waiting: QueuedPodInfo, pool: Pool, first: float) -> None:
        waiting.pool = pool
        waiting.ticket = next(self._tickets)
        place = (first, -float(waiting.info.pod.priority), waiting.since, waiting.ticket, waiting)
        heapq.heappush(self._heaps[pool], place)

    def _sleep(self, waiting: QueuedPodInfo) -> None:
        self._push(waiting, Pool.ASLEEP, math.inf if waiting.info.pod.gated else waiting.sleep_ends)
        for plugin in waiting.refused_by:
            self._asleep.setdefault(plugin, {})[waiting.info.uid] = waiting

    def _leave(self, waiting: QueuedPodInfo) -> None:
        waiting.ticket = 0
        for plugin in waiting.refused_by:
            self._asleep.get(plugin, {}).pop(waiting.info.uid, None)

    def _first(self, pool: Pool) -> QueuedPodInfo | None:
        heap = self._heaps[pool]
        while heap and heap[0][3] != heap[0][4].ticket:
            heapq.heappop(heap)
        return heap[0][4] if heap else None

    def _pop(self, pool: Pool) -> QueuedPodInfo | None:
        first = self._first(pool)
        if first is not None:
            heapq.heappop(self._heaps[pool])
            first.ticket = 0
        return first


def _backoff_expired(backoff_ends: float, now: float) -> bool:
    """Return whether a pod's back-off is over, rounding up to a whole second (`isEntityBackingoff`)."""
    return backoff_ends < math.floor(now / _WINDOW) * _WINDOW
