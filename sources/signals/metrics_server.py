"""A `SignalReader` for metrics-server: CPU and memory usage, with a history kept in memory.

Node values are shares of allocatable; pod values are cores and bytes. The history starts at the first call, and there
are no workload, pressure or SLO signals.
"""

import math
import threading
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

import numpy as np

from policies.model.policy import Policy
from policies.values.pods import Pod
from policies.values.resources import CPU, parse_quantity
from policies.values.signals import Floats, Grid, ResourceReadings, SignalHistory, Traces, UseHistory
from sources.kube.api import ApiError, KubeApi, NotFound
from sources.kube.decode.fields import MalformedObject, decode_checked, unix_seconds
from sources.kube.listing import list_raw
from sources.signals.reader import METRICS_SERVER_PODS, InventoryProvider, QueryErrorLog
from sources.signals.sample_log import SampleLog, evaluation_times, is_clock_set_back, timed_grid

NODES_PATH: Final = "/apis/metrics.k8s.io/v1beta1/nodes"
PODS_PATH: Final = "/apis/metrics.k8s.io/v1beta1/pods"
_NODES: Final = "metrics-server nodes"
_MILLI: Final = 1000.0


@dataclass(frozen=True, slots=True, kw_only=True)
class UsageSample:
    """The resource usage of one node or pod at one time, in cores and bytes."""

    name: str
    at: float
    amounts: Mapping[str, float] = field(default_factory=dict)


class MetricsServerReader:
    """A thread-safe `SignalReader` for metrics-server."""

    def __init__(self, policy: Policy, api: KubeApi, inventory: InventoryProvider) -> None:
        self._policy = policy
        self._api = api
        self._inventory = inventory
        self._troubles = QueryErrorLog()
        self._past: dict[str, SampleLog[UsageSample]] = {}
        self._polled_at = -math.inf
        self._measured_since = math.inf
        self._is_answered = False  # whether the last poll brought any node's sample
        self._lock = threading.Lock()

    def latest(self, at: float) -> SignalHistory:
        """Return the latest node signals, as one column."""
        return self.history(at, span=0.0)

    def history(self, at: float, *, span: float) -> SignalHistory:
        """Return node signals over a span, which begins no earlier than the first sample that this reader has seen."""
        self._poll_nodes(at)
        step = self._policy.signals.step
        times = evaluation_times(at, span=min(span, max(0.0, at - self._measured_since)), step=step)
        resources = {name: ResourceReadings(node=self._nodes(name, times)) for name in self._policy.signals.resources}
        failures = self.failures()
        with self._lock:
            fresh = any(at - log.newest <= self._policy.signals.stale_after for log in self._past.values())
        if fresh and not self._is_answered:  # a failed poll is no trouble while the last samples are fresh
            failures.pop(_NODES, None)
        lost = "" if fresh else failures.get(_NODES, "")
        return SignalHistory(times=times, step=step, resources=resources, failures=failures, lost=lost)

    def pods(self, resource: str, at: float) -> Grid:
        """Return live pods' usage of one resource, in cores or bytes."""
        live = self._inventory().pods
        used = {
            use.name: use
            for use in self._read(PODS_PATH, METRICS_SERVER_PODS, _pod_use)
            if live is None or use.name in live
        }
        rows = [(use.amounts.get(resource, math.nan), at - use.at) for use in used.values()]
        return self._grid(tuple(used), np.array(rows, np.float64).reshape(len(used), 1, 2))

    def traces(self, resource: str, at: float, *, span: float) -> Traces:  # noqa: ARG002  # part of the interface
        """Return only the pods' current usage, because metrics-server has no data on deleted pods."""
        return Traces(times=np.array([at]), use=self.pods(resource, at))

    def clusters(self, resources: Iterable[str], at: float) -> None:
        """Return None, because metrics-server never has data from other clusters."""

    def workloads(self, resource: str, at: float) -> Grid:  # noqa: ARG002  # part of the interface
        """Return nothing: metrics-server has no workload data, so a pod is assumed to use what it requests."""
        return Grid.empty()

    def use_history(self, resource: str, at: float) -> UseHistory:  # noqa: ARG002  # part of the interface
        """Return nothing: metrics-server keeps no history."""
        return UseHistory()

    def failures(self) -> dict[str, str]:
        """Return the current error of each list request."""
        return dict(self._troubles.now())

    def close(self) -> None:
        """Do nothing, because this reader holds no connections of its own."""

    def _poll_nodes(self, at: float) -> None:
        uses = self._read(NODES_PATH, _NODES, _node_use)
        keep_from = at - self._policy.history_span - self._policy.signals.step
        with self._lock:
            if is_clock_set_back(at, last_poll=self._polled_at, stale_after=self._policy.signals.stale_after):
                self._past = {}
                self._measured_since = math.inf
            self._polled_at = at
            self._is_answered = bool(uses)
            for use in uses:
                self._past.setdefault(use.name, SampleLog()).add(use, at=use.at, keep_from=keep_from)
                self._measured_since = min(self._measured_since, use.at)
            nodes = self._inventory().nodes
            # As in Prometheus, a series that has ended is stale first and missing later.
            self._past = {name: log for name, log in self._past.items() if name in nodes and log.newest >= keep_from}

    def _nodes(self, resource: str, times: Floats) -> Grid:
        nodes = self._inventory().nodes
        with self._lock:
            names = tuple(name for name in self._past if name in nodes)
            rows = [
                [_share(self._past[name], resource, moment, nodes[name].allocatable[resource]) for moment in times]
                for name in names
            ]
        return self._grid(names, np.array(rows, np.float64).reshape(len(names), len(times), 2))

    def _grid(self, names: tuple[str, ...], cells: Floats) -> Grid:
        return timed_grid(names, cells, stale_after=self._policy.signals.stale_after)

    def _read(self, path: str, name: str, decode: Callable[[Mapping[str, Any]], UsageSample]) -> list[UsageSample]:
        try:
            items = list_raw(self._api, path).items
        except ApiError as problem:
            self._troubles.tell(name, str(problem))
            return []
        uses, malformed = _decoded(items, decode)
        self._troubles.tell(name, f"{len(malformed)} malformed: {malformed[0]}" if malformed else None)
        return uses


def read_pod_usage(api: KubeApi, pod: Pod) -> UsageSample | None:
    """Return one pod's latest sample, or None if it has none yet.

    Raises:
        ApiError, MalformedObject: the sample cannot be read.
    """
    path = f"{PODS_PATH.removesuffix('/pods')}/namespaces/{pod.namespace}/pods/{pod.name}"
    try:
        return decode_checked(_pod_use, api.request("GET", path).body)
    except NotFound:
        return None


def _decoded(
    items: Iterable[object], decode: Callable[[Mapping[str, Any]], UsageSample]
) -> tuple[list[UsageSample], list[str]]:
    uses: list[UsageSample] = []
    malformed: list[str] = []
    for raw in items:
        try:
            uses.append(decode_checked(decode, raw))
        except MalformedObject as problem:
            malformed.append(str(problem))
    return uses, malformed


def _node_use(raw: Mapping[str, Any]) -> UsageSample:
    return UsageSample(name=raw["metadata"]["name"], at=unix_seconds(raw["timestamp"]), amounts=_amounts(raw["usage"]))


def _pod_use(raw: Mapping[str, Any]) -> UsageSample:
    metadata = raw["metadata"]
    totals: dict[str, float] = {}
    for container in raw["containers"]:
        for name, amount in _amounts(container["usage"]).items():
            totals[name] = totals.get(name, 0.0) + amount
    return UsageSample(
        name=f"{metadata['namespace']}/{metadata['name']}", at=unix_seconds(raw["timestamp"]), amounts=totals
    )


def _amounts(usage: Mapping[str, str]) -> dict[str, float]:
    return {name: float(parse_quantity(text)) for name, text in usage.items()}


def _share(past: SampleLog[UsageSample], resource: str, moment: float, allocatable: int) -> tuple[float, float]:
    """Return the fraction of allocatable in use, and the sample's age.

    The fraction is NaN if the node has none of the resource allocatable.
    """
    use = past.before(moment)
    if use is None:
        return math.nan, math.nan
    capacity = allocatable / _MILLI if resource == CPU else float(allocatable)
    used = use.amounts.get(resource, math.nan)
    return (used / capacity if capacity > 0 else math.nan), moment - use.at
