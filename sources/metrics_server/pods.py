"""The recent samples of pods: of all now and then, and more often of those that a decision may concern."""

import math
import time
from array import array
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

import numpy as np
from numpy.typing import NDArray

from policies.values.grouping import group_by
from policies.values.pods import Pod
from policies.values.resources import parse_quantity
from policies.values.signals import Floats
from sources.kube.api import KubeApi, NotFound, TimedOut
from sources.kube.decode.fields import decode_checked
from sources.metrics_server.lists import PODS_PATH, Usage, list_pod_usage

TAKEN, CORES, BYTES = range(3)
_REQUEST_COSTS: Final = 200  # as much as this many pods in a list; roughly
_MOST_REQUESTS: Final = 300
_REQUESTS_WITHIN: Final = 30.0  # seconds


def read_pod_usage(api: KubeApi, pod: Pod) -> dict[str, float] | None:
    """Return the cores and bytes that a pod uses, by resource, or None if it has no sample yet.

    Raises:
        ApiError, MalformedObject: the sample cannot be read.
    """
    path = f"{PODS_PATH.removesuffix('/pods')}/namespaces/{pod.namespace}/pods/{pod.name}"
    try:
        return decode_checked(_pod_usage, api.request("GET", path).body)
    except NotFound:
        return None


def _pod_usage(raw: Mapping[str, Any]) -> dict[str, float]:
    totals = defaultdict[str, float](float)
    for container in raw["containers"]:
        for resource, quantity in container["usage"].items():
            totals[resource] += float(parse_quantity(quantity))
    return dict(totals)


def _keys(names: Iterable[str]) -> NDArray[np.int64]:
    return np.fromiter(map(hash, names), np.int64)


@dataclass(frozen=True, slots=True, eq=False)
class _Batch:
    """The samples of one read. Pods go by the sorted hashes of their names, in a fifth of the memory."""

    at: float
    keys: NDArray[np.int64]
    cells: Floats

    @staticmethod
    def of(usages: Iterable[Usage], at: float) -> _Batch:
        keys = array("q")
        cells = array("d")
        for name, taken, cores, memory, _ in usages:
            keys.append(hash(name))
            cells.extend((taken, cores, memory))
        order = np.argsort(np.asarray(keys))
        found = np.asarray(cells).reshape(-1, BYTES + 1)[order]
        found[:, TAKEN] = np.minimum(found[:, TAKEN], at)  # a node's clock may be ahead
        return _Batch(at, np.asarray(keys)[order], found)

    def find(self, keys: NDArray[np.int64]) -> Floats:
        if not len(self.keys):
            return np.full((len(keys), BYTES + 1), np.nan)
        rows = np.searchsorted(self.keys, keys) % len(self.keys)
        return np.where((self.keys[rows] == keys)[:, None], self.cells[rows], np.nan)


class PodSamples:
    """Reads pods by the cheapest requests, and keeps the answers. A read raises `ApiError` if a request fails."""

    def __init__(self) -> None:
        self._all = _Batch.of((), -math.inf)
        self._batches: list[_Batch] = []
        self._read_at: dict[str, float] = {}
        self._sizes: Counter[str] = Counter()  # by namespace

    def read_all(self, api: KubeApi, pods: Collection[Pod], at: float) -> Floats:
        """List all pods, and return (TAKEN, CORES, BYTES) for each of the cluster's `pods`."""
        self._sizes = Counter(pod.namespace for pod in pods)
        self._all = _Batch.of(list_pod_usage(api), at)
        self._batches.append(self._all)
        return self._all.find(_keys(map(str, pods)))

    def read(self, api: KubeApi, names: Iterable[str], at: float, *, unless_within: float) -> None:
        """Read those of some pods that were not read in the last seconds."""
        unread = [name for name in names if abs(at - self._read_at.get(name, -math.inf)) >= unless_within]
        if not unread:
            return
        if abs(at - self._all.at) < unless_within:
            batch = self._all
        elif requests := self._narrow_requests(unread):
            batch = _Batch.of(_in_turn(api, requests), at)
        else:
            batch = self._all = _Batch.of(list_pod_usage(api), at)
        keys = np.sort(_keys(unread))
        self._batches.append(_Batch(batch.at, keys, batch.find(keys)))
        self._read_at.update(dict.fromkeys(unread, batch.at))

    def _narrow_requests(self, names: Collection[str]) -> list[str]:
        """Return the pods and namespaces to ask for; none if a list of all costs less."""
        by_namespace = group_by(sorted(names), lambda name: name.partition("/")[0])
        requests: list[str] = []
        for namespace, pods in by_namespace.items():
            requests += pods if (len(pods) - 1) * _REQUEST_COSTS < self._sizes[namespace] else [namespace]
        cost = sum(_REQUEST_COSTS + self._sizes[request] for request in requests)
        return requests if len(requests) <= _MOST_REQUESTS and cost < self._sizes.total() else []

    def forget(self, before: float) -> None:
        """Drop what was read before a time."""
        if any(batch.at < before for batch in self._batches):
            self._batches = [batch for batch in self._batches if batch.at >= before]
            self._read_at = {name: at for name, at in self._read_at.items() if at >= before}

    def of(self, names: Iterable[str], *, read_from: float = -math.inf) -> Floats:
        """Return pods x reads x (TAKEN, CORES, BYTES), oldest first. NaN stands for no sample, or a repeated one."""
        keys = _keys(names)
        found = [batch.find(keys) for batch in self._batches if batch.at >= read_from]
        cells = np.stack(found, axis=1) if found else np.full((len(keys), 1, BYTES + 1), np.nan)
        cells = np.take_along_axis(cells, np.argsort(np.nan_to_num(cells[..., [TAKEN]]), axis=1), axis=1)
        cells[:, :-1][np.diff(cells[..., TAKEN], axis=1) == 0] = np.nan
        return cells


def _in_turn(api: KubeApi, requests: Collection[str]) -> Iterator[Usage]:
    until = time.monotonic() + _REQUESTS_WITHIN
    for within in requests:
        if time.monotonic() > until:
            raise TimedOut(f"{len(requests)} requests for pods' metrics took over {_REQUESTS_WITHIN:g} s")
        yield from list_pod_usage(api, within)
