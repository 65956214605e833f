"""A `SignalReader` that gives metrics-server's samples the meaning of the queries of the preset recommended-v2.

Pressure is estimated from use. A resource that names no figure is only the node's usage as a share of allocatable.

Memory is the machine's working set as a share of allocatable, less what belongs to no pod (up to the system's
reservation). So it is lower than in `kubectl top`. A pod that comes and goes between two reads is never seen. The
history survives any change of the policy, but begins anew if the clock is set back by more than `staleAfter`.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace
from functools import partial
from typing import Final

import numpy as np

from policies.buoyancy.memory_growth import GROWTH_SPAN
from policies.buoyancy.saturation import amount, capacity
from policies.model.policy import Policy, with_rate_windows
from policies.model.signals import DEFAULT_RATE_WINDOW
from policies.values.cluster import Node
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Floats, Grid, ResourceReadings, SignalHistory, Traces, UseHistory
from sources.kube.api import ApiError, KubeApi, ServerError, TimedOut
from sources.metrics_server.lists import list_node_usage
from sources.metrics_server.past import LONGEST_PAUSE, UsagePast
from sources.metrics_server.pods import BYTES, CORES, TAKEN
from sources.signals.reader import Inventory, InventoryProvider, QueryErrorLog, TraceScope
from sources.signals.sample_log import evaluation_times, is_clock_set_back, timed_grid

_NODES: Final = "metrics-server nodes"
_WORKLOADS: Final = f"{CPU}.workload"  # requests stand in for it, so its failure blinds nothing
_COLUMNS: Final = {CPU: CORES, MEMORY: BYTES}
_HARD_THRESHOLD: Final = 100 * 2**20  # the kubelet's default for memory.available
_LATE: Final = 30.0  # seconds by which a sample may be older than its scrape
_POLLS_PER_STEP: Final = 3  # at most; the signals are read again before each eviction, and while pods wait
_WATCH_FROM: Final = 0.88  # of `full`: above what new pods fill a node's CPU to, and below what moves one
_WATCH_EVERY: Final = 60.0
_PODS_EVERY: Final = 30.0  # seconds, while decisions ask for them
_LIST_COUNTS_FOR: Final = 2.5 * LONGEST_PAUSE


class KeptUsageReader:
    """A thread-safe `SignalReader` for metrics-server. It adds to `past`, which the next reader can take over."""

    def __init__(
        self, policy: Policy, api: KubeApi, inventory: InventoryProvider, past: UsagePast | None = None
    ) -> None:
        self._policy = policy
        self._api = api
        self._inventory = inventory
        self._past = past or UsagePast()
        self._signals = policy.signals  # adapted to metrics-server's resolution
        self._windows: dict[str, float] = {}
        self._polled_at = self._pods_failed_at = -math.inf
        self._troubles = QueryErrorLog()

    def latest(self, at: float) -> SignalHistory:
        """Return the latest node and workload signals, as one column, with the workloads' history."""
        with self._past.lock:
            latest = self.history(at, span=0.0)
            if (signal := self._signals.resources.get(CPU)) is None or signal.workload is None:
                return latest
            past = self.use_history(CPU, at) if signal.history else None
            cpu = replace(latest.resources[CPU], workload=self.workloads(CPU, at), history=past)
        return replace(latest, resources={**latest.resources, CPU: cpu})

    def history(self, at: float, *, span: float) -> SignalHistory:
        """Return node signals over a span, which begins no earlier than the first sample."""
        inventory = self._inventory()
        past = self._past
        with past.lock:
            self._poll_nodes(inventory.nodes, at, span)
            self._list_pods(inventory, at, span)
            times = self._times(at, span)
            nodes = [inventory.nodes[name] for name in past.nodes.names]
            values = past.nodes.at(times)
            used = {CPU: values.mean_cores, MEMORY: values.memory}
            ages = times - values.taken
            resources = {name: self._readings(name, nodes, used[name], ages) for name in self._signals.resources}
            if span and inventory.bound is not None:
                past.follow(inventory.bound(), at=at, keep_from=at - span)
                self._watch_busy_nodes(resources, at)
        # A failed poll of the nodes is no trouble while their last samples are fresh.
        is_measured = (ages[:, -1] <= self._signals.stale_after).any()
        reported = {_WORKLOADS} if is_measured else {_NODES, _WORKLOADS}
        failures = {name: words for name, words in self.failures().items() if name in reported}
        return SignalHistory(
            times=times,
            step=self._signals.step,
            resources=resources,
            failures=failures,
            lost=failures.get(_NODES, ""),
            rate_windows=self._windows,
        )

    def newest(self, resource: str, at: float, *, nodes: Collection[str], span: float) -> SignalHistory:
        """Return some nodes' CPU use by single samples."""
        known = self._inventory().nodes
        with self._past.lock:
            history = SignalHistory(times=self._times(at, span), step=self._signals.step)
            if resource != CPU:
                return history
            self._poll_nodes(known, at, span)
            asked = [known[name] for name in sorted(nodes) if name in known]
            values = self._past.nodes.at(history.times, (node.name for node in asked))
            readings = self._readings(CPU, asked, values.cores, history.times - values.taken)
        return replace(history, resources={CPU: readings})

    def pods(self, resource: str, at: float) -> Grid:
        """Return the working sets of the inventory's pods, or their mean cores over the rate window."""
        wanted = self._inventory().pods
        window = self._window(resource)
        with self._past.lock:
            bound = (name for name in map(str, self._past.bound.values()) if wanted is None or name in wanted)
            names = sorted(wanted if isinstance(wanted, Collection) else bound)
            if not self._read_pods(names, at):
                return Grid.empty(verified=True)
            cells = self._past.pods.of(names, read_from=at - window - self._signals.stale_after)
        found = np.flatnonzero(np.isfinite(cells[:, -1, TAKEN]))
        taken = cells[found, :, TAKEN]
        used = cells[found, :, _COLUMNS[resource]]
        within = taken >= taken[:, -1:] - window
        means = np.where(within, used, 0.0).sum(axis=1) / within.sum(axis=1)
        return self._grid((names[row] for row in found.tolist()), means[:, None], at - taken[:, -1:])

    def traces(self, resource: str, at: float, *, span: float) -> Traces | None:
        """Return pods' past use, with straight lines between their samples. It includes the pods that have left."""
        inventory = self._inventory()
        past = self._past
        scope = inventory.traces or TraceScope(nodes=inventory.nodes, pods=())
        with past.lock:
            if not self._read_pods(scope.pods, at):
                return None
            left = defaultdict[str, list[str]](list)
            for name, node in past.left:
                if node in scope.nodes and node in past.nodes.row:
                    left[name].append(node)
            names = [name for name in sorted({*scope.pods, *left}) if inventory.pods is None or name in inventory.pods]
            times = self._times(at, span)
            use = np.full((len(names), len(times)), np.nan)
            for row, (name, cells) in enumerate(zip(names, past.pods.of(names), strict=True)):
                taken, used = cells[np.isfinite(cells[:, TAKEN])][:, [TAKEN, _COLUMNS[resource]]].T
                if not len(taken):
                    continue
                seen = (times >= taken[0] - _WATCH_EVERY) & (times <= taken[-1] + self._signals.stale_after)
                parts = np.where(seen & (name in scope.pods), 1.0, np.nan)
                for node in left.get(name, ()):
                    pod, until = past.left[name, node]
                    parts = np.fmax(parts, self._part_in_node(pod, times, max(until, taken[-1]), resource))
                use[row] = np.interp(times, taken, used) * parts
        grid = self._grid(names, use, np.where(np.isnan(use), np.nan, 0.0))
        return Traces(times=times, use=grid, nodes={name: frozenset(nodes) for name, nodes in left.items()})

    def _part_in_node(self, pod: Pod, times: Floats, until: float, resource: str) -> Floats:
        """Return what part of the use of a pod that ran `until` a time is in its node's value at each time."""
        taken = self._past.nodes.at(times, [pod.node or ""]).taken[0]
        part = np.clip(1.0 - (taken - until) / max(1.0, self._window(resource)), 0.0, 1.0)
        known: Floats = np.where((part > 0) & (times >= (pod.bound_at or 0.0)), part, np.nan)
        return known

    def clusters(self, resources: Iterable[str], at: float) -> None:
        """Return None, because metrics-server never has data from other clusters."""

    def workloads(self, resource: str, at: float) -> Grid:
        """Return each workload's cores in the last list of all pods. It counts as new until two more are overdue."""
        with self._past.lock:
            totals = self._past.totals if resource == CPU and at - self._past.listed_at <= _LIST_COUNTS_FOR else {}
        return self._grid(totals, np.array([*totals.values()])[:, None], np.zeros((len(totals), 1)))

    def use_history(self, resource: str, at: float) -> UseHistory:
        """Return the workloads' cores per replica at the moments that this process has seen."""
        if resource not in self._signals.with_history:
            return UseHistory()
        with self._past.lock:
            self._past.workloads.advance(at)
            return self._past.workloads.history

    def failures(self) -> dict[str, str]:
        """Return the current error of each kind of request."""
        return dict(self._troubles.now())

    def close(self) -> None:
        """Do nothing, because this reader holds no connections of its own."""

    def _poll_nodes(self, nodes: Mapping[str, Node], at: float, span: float) -> None:
        if is_clock_set_back(at, last_poll=self._past.polled_at, stale_after=self._signals.stale_after):
            self._past.forget_samples()
        samples = self._past.nodes
        window = self._window(CPU)
        samples.follow(nodes)
        if not nodes or abs(at - self._polled_at) < max(self._signals.step, samples.resolution) / _POLLS_PER_STEP:
            return
        self._polled_at = self._past.polled_at = at
        try:
            samples.add(list_node_usage(self._api), at=at, window=window, keep_from=at - span - window)
            self._troubles.tell(_NODES, None)
        except ApiError as problem:
            self._troubles.tell(_NODES, f"{problem}; does `kubectl top nodes` work?")
        self._adapt(samples.resolution)

    def _adapt(self, resolution: float) -> None:
        """Adapt the CPU's window, the debounce and `staleAfter` to the seconds between metrics-server's scrapes.

        After a lost scrape, metrics-server leaves the node out twice, because a rate needs two scrapes in a row.
        So the last sample must stay fresh for three scrapes, and until the poll that finds the next one.
        """
        signals = self._policy.signals
        averaged_over = 2 * resolution + _LATE
        fresh_for = 3 * resolution + _LATE + max(signals.step, resolution / 2)
        windows: dict[str, float] = {}
        for name, resource in signals.resources.items():
            if signals.is_plain_usage(name):
                continue
            if resource.rate_window != DEFAULT_RATE_WINDOW or "rateWindow" in signals.pinned:
                continue
            if averaged_over > DEFAULT_RATE_WINDOW:
                windows[f"{name}.node"] = averaged_over
            if resource.pod is not None:
                # The longest window becomes `staleAfter`. Unlike that of nodes, that of pods delays no move.
                windows[f"{name}.pod"] = fresh_for
        if windows != self._windows:
            self._windows = windows
            self._signals = with_rate_windows(self._policy, windows).signals

    def _list_pods(self, inventory: Inventory, at: float, span: float) -> None:
        past = self._past
        past.pods.forget(at - LONGEST_PAUSE - (GROWTH_SPAN if span else 0.0))
        if inventory.bound is None or _NODES in self.failures() or not past.is_list_due(at):
            return
        try:
            past.list_all(self._api, inventory.bound(), at=at, stale_after=self._signals.stale_after)
            self._troubles.tell(_WORKLOADS, None)
        except ApiError as problem:
            self._troubles.tell(_WORKLOADS, str(problem))

    def _watch_busy_nodes(self, resources: Mapping[str, ResourceReadings], at: float) -> None:
        """Sample the pods of nodes that may soon give one. Once a pod has left, its use can no longer be asked for."""
        busy = {
            readings.node.objects[row]
            for name, readings in resources.items()
            for row in np.flatnonzero(readings.node.values[:, -1] >= _WATCH_FROM * self._signals.resources[name].full)
        }
        if busy:
            names = [str(pod) for pod in self._past.bound.values() if pod.node in busy]
            self._read_pods(names, at, every=_WATCH_EVERY)

    def _read_pods(self, names: Collection[str], at: float, *, every: float | None = None) -> bool:
        """Read the pods that are due, and return whether that worked. A failure stands for a step."""
        if abs(at - self._pods_failed_at) < self._signals.step:
            return False
        failure = None
        within = every or min(_PODS_EVERY, self._signals.stale_after / 2)
        try:
            _with_second_try(partial(self._past.pods.read, self._api, names, at, unless_within=within))
        except ApiError as problem:
            failure = str(problem)
            self._pods_failed_at = at
        if names:
            self._troubles.tell_all({f"{name}.pod": failure for name in self._signals.resources})
        return failure is None

    def _readings(self, resource: str, nodes: list[Node], used: Floats, ages: Floats) -> ResourceReadings:
        """Turn what whole machines use into shares: of all cores, and of the memory that pods can have."""
        names = [node.name for node in nodes]
        allocatable = np.array([capacity(node.allocatable, resource) for node in nodes])[:, None]
        if self._signals.is_plain_usage(resource):
            return ResourceReadings(node=self._grid(names, used / allocatable, ages))
        reserved = np.array([amount(node.reserved, resource) for node in nodes])[:, None]
        if resource == MEMORY:
            # The system's memory is not taken from the pods, as far as it stays within what is reserved for it.
            system = np.array([self._past.system_memory.get(name, np.nan) for name in names])[:, None]
            exempt = np.fmin(system, np.maximum(reserved - _HARD_THRESHOLD, 0.0))
            return ResourceReadings(node=self._grid(names, np.maximum(used - exempt, 0.0) / allocatable, ages))
        return ResourceReadings(
            node=self._grid(names, used / (allocatable + reserved), ages),
            by_use=frozenset(names if self._signals.resources[CPU].pressure else ()),
            replicas=self._past.replicas,
        )

    def _window(self, resource: str) -> float:
        signal = self._signals.resources.get(resource)
        return signal.rate_window if signal is not None and resource == CPU else 0.0

    def _times(self, at: float, span: float) -> Floats:
        return evaluation_times(at, span=min(span, max(0.0, at - self._past.nodes.since)), step=self._signals.step)

    def _grid(self, names: Iterable[str], values: Floats, ages: Floats) -> Grid:
        """Build a grid. An object that was never measured gets no row, as it would have no series."""
        known = np.asarray(np.isfinite(ages).any(axis=1))
        kept = tuple(name for name, has in zip(names, known.tolist(), strict=True) if has)
        return timed_grid(kept, np.dstack([values, ages])[known], stale_after=self._signals.stale_after)


def _with_second_try(read: Callable[[], None]) -> None:
    """Read again after an error that may pass. No pod can move while the usage of pods is unknown."""
    try:
        read()
    except ServerError, TimedOut:
        read()
