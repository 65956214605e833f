"""Answers the questions around one eviction from the caches, and from the API where a cache may be too late."""

import itertools
import threading
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Final

from policies.drains import eligibility
from policies.drains.notices import is_doomed, is_draining
from policies.drains.surroundings import Surroundings
from policies.eviction.context import EvictionContext
from policies.values.cluster import NODES, Node
from policies.values.drains import Drainer, EvictionRequest
from policies.values.pods import Pod
from sources.kube import listing
from sources.kube.api import ApiError, KubeApi, TimedOut
from sources.kube.decode.fields import decode_checked
from sources.kube.decode.objects import decode_cordoner, decode_node
from sources.kube.listing import ObjectQuery, named
from sources.runtime import Clock
from webhook.drains.caches import Caches
from webhook.drains.notes import HoldNotes
from webhook.drains.room import RivalFinder
from webhook.drains.stranded import StrandedFinder

_READ_WITHIN: Final = 2.0  # seconds for all reads of a request; the API server waits for 3
_MOST_SIBLINGS_READ: Final = 5
_WATCH_LAG: Final = 10.0  # seconds


class ReadNeeded(Exception):  # noqa: N818  # no error
    """The answer needs the API or takes a while, so it must be worked out again in a thread that may wait."""


class _SparedPods:
    """The pods that this replica has just let go because a sibling serves. Thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._at: dict[str, float] = {}

    def has(self, pod: Pod, now: float) -> bool:
        """Return whether a pod may be leaving, although the watch does not show that yet."""
        return now - self._at.get(pod.uid, 0.0) < _WATCH_LAG

    def add(self, pod: Pod, *, sibling: Pod, now: float) -> bool:
        """Note that a pod goes, unless its sibling was first. Return whether it does."""
        with self._lock:
            if self.has(sibling, now):
                return False
            self._at = {uid: at for uid, at in self._at.items() if now - at < _WATCH_LAG} | {pod.uid: now}
        return True


@dataclass(frozen=True, slots=True)
class Replica:
    """What the requests to one replica share."""

    api: KubeApi
    caches: Caches
    notes: HoldNotes
    clock: Clock
    rivals: RivalFinder
    stranded: StrandedFinder
    spared: _SparedPods = field(default_factory=_SparedPods)


class WatchedSurroundings(Surroundings):
    """The surroundings of one request.

    A method that needs the API raises `ReadNeeded` unless `may_read`, and `ApiError` or `MalformedObject` if it fails.
    """

    def __init__(
        self, replica: Replica, request: EvictionRequest, pod: Pod, context: EvictionContext, *, may_read: bool
    ) -> None:
        super().__init__(pod, context)
        self._replica = replica
        self._request = request
        self._watch = replica.caches.watch
        self._drains = replica.caches.drains
        self._reads_until = replica.clock.monotonic() + _READ_WITHIN if may_read else None
        watched = super().node()
        self._seen_closed = watched is not None and is_draining(watched)

    def node(self) -> Node | None:
        """Read a node that the watch shows as open: an eviction follows its cordon within milliseconds."""
        return super().node() if self._seen_closed else _as_node(self._raw_node)

    def cordoned_by(self) -> str:
        """Read the field manager, once for each drain. The watch does not keep it."""
        node = self.node()
        closure = self._drains.closures.get(self._pod.node or "")
        if node is None or not node.cordoned:
            return ""
        if closure is not None and closure.cordoned_by is not None:
            return closure.cordoned_by
        with suppress(ApiError):  # the caller then counts as unknown
            manager = decode_cordoner(self._raw_node) if self._raw_node else ""
            if closure is not None:
                closure.cordoned_by = manager
            return manager
        return ""

    def closed_at(self) -> float:
        """Return when this replica first saw the node closed."""
        closure = self._drains.closures.get(self._pod.node or "")
        return self._context.now if closure is None else closure.at

    def has_open_node(self) -> bool:
        """Return whether a node is open. A watch that misses the cordon may also miss a node just opened."""
        return not self._seen_closed or self._drains.has_open_node()

    def is_growing(self) -> bool:
        """Return whether the watched objects show an autoscaler."""
        return self._replica.caches.index.is_growing()

    def is_short_of_room(self) -> bool:
        """Return whether the pod is among its drain's rivals for room."""
        name = self._pod.node or ""
        now = self._context.now
        finder = self._replica.rivals
        if not self._is_closed():
            return False
        rivals = finder.known(name, now) if self._reads_until is None else finder.find(name, now)
        if rivals is None:
            raise ReadNeeded  # it looks at every node
        return self._pod.uid in rivals

    def find_stranded(self, drainer: Drainer | None = None, /) -> str:
        """Look at the workloads of the node's pods. A watch that misses the cordon may also miss room for them."""
        node = super().node()
        finder = self._replica.stranded
        if node is None or not self._seen_closed or is_doomed(node, self._request.caller):
            return ""
        found = (finder.known if self._reads_until is None else finder.find)(node, drainer, self._context.now)
        if found is None:
            raise ReadNeeded
        return next((str(workload) for workload in found if workload != self._watch.workload_of(self._pod)), "")

    def neighbours(self) -> Iterator[Pod]:
        """Return the node's other watched pods."""
        return (pod for pod in self._replica.caches.pods_on(self._pod.node or "") if pod.uid != self._pod.uid)

    def rely_on_sibling(self, *, ready_for: float) -> Pod | None:
        """Return a replica whose node was seen open after the pod's own was seen closed.

        Of two drains at once, the later one therefore never counts on the pod that the earlier one takes.
        """
        now = self._context.now
        spared = self._replica.spared
        for sibling in itertools.islice(self._serving_siblings(ready_for), _MOST_SIBLINGS_READ):
            sure = self._seen_closed or self._still_serves(sibling)
            if sure and (self._request.dry_run or spared.add(self._pod, sibling=sibling, now=now)):
                return sibling
        return None

    def first_refused_at(self) -> float:
        """Look at the caller's watched holds on the node."""
        since = self.closed_at() - _WATCH_LAG
        holds = filter(None, map(self._replica.notes.find, self._drains.holds_on(self._pod.node or "")))
        times = (hold.requested_at for hold in holds if hold.caller == self._request.caller)
        return min((at for at in times if at >= since), default=self._context.now)

    def _serving_siblings(self, ready_for: float) -> Iterator[Pod]:
        pod = self._pod
        now = self._context.now
        replica = self._replica
        workload = self._context.cluster.workload_of.get(pod.uid)
        for sibling in replica.caches.index.siblings_of(pod):
            node = self._watch.get(NODES, sibling.node or "")
            hold = replica.notes.find(sibling.uid)
            leaves = (hold is not None and not hold.ended) or replica.spared.has(sibling, now)
            serves = not leaves and eligibility.keeps_serving(sibling, node, ready_for=ready_for, now=now)
            if not serves or (sibling.node == pod.node and self._is_closed()):
                continue
            if self._watch.workload_of(sibling) == workload:
                yield sibling

    def _is_closed(self) -> bool:
        node = self.node()
        return node is None or is_draining(node)

    def _still_serves(self, sibling: Pod) -> bool:
        if not self._is_closed():  # no cordon orders these evictions
            return self._still_runs(sibling)
        node = _as_node(self._read(named(listing.NODES, sibling.node or "")))
        return node is not None and not is_draining(node)

    def _still_runs(self, pod: Pod) -> bool:
        metadata = self._read(named(listing.PODS, pod.name, pod.namespace)).get("metadata", {})
        return metadata.get("uid") == pod.uid and not metadata.get("deletionTimestamp")

    @cached_property
    def _raw_node(self) -> Mapping[str, Any]:
        return self._read(named(listing.NODES, self._pod.node or ""))

    def _read(self, query: ObjectQuery) -> Mapping[str, Any]:
        """Return an object, or an empty one if it is gone. The webhook may list, but not get."""
        if self._reads_until is None:
            raise ReadNeeded
        if (left := self._reads_until - self._replica.clock.monotonic()) <= 0:
            raise TimedOut(f"no time was left to read {query.kind.name}")
        path = query.path or query.kind.path
        select = {"fieldSelector": query.fields}
        items = self._replica.api.request("GET", path, query=select, timeout=left).body.get("items")
        return items[0] if items else {}


def _as_node(raw: Mapping[str, Any]) -> Node | None:
    return decode_checked(decode_node, raw) if raw else None
