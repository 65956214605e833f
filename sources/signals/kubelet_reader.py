"""A `SignalReader` for the kubelets' Summary API: usage and pressure, with a history kept in memory.

The values mean what the queries of the preset recommended-v2 mean. The history starts at the first call.

It begins anew when objectives are turned on or off, or when `signals`, `slos`, `objectives.histograms` or
`buoyancy.descheduleAfter` change.

The kubelets do not report throttled periods. So a `sensitive` pod with a CPU limit counts as missing its objective only
while it uses under 75% of that limit, and throttled bursts below that are taken for contention.
"""

import logging
import math
import threading
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final

import numpy as np

from policies.buoyancy.expected_use import HISTORY_STEP
from policies.buoyancy.saturation import capacity
from policies.model.kubelet import IO, MAX_NODES
from policies.model.policy import Policy
from policies.model.signals import DEFAULT_RATE_WINDOW
from policies.model.workload_names import measured_name_of_pod
from policies.values.cluster import Node
from policies.values.formatting import first_and_count
from policies.values.messages import RemarkCause, with_cause
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Floats, Grid, ResourceReadings, SignalHistory, Traces, UseHistory
from sources.kubelet.polling import Answer, KubeletPoller
from sources.kubelet.rates import WORKING_SET, Rates, RateWindow
from sources.kubelet.summary import CPU_PRESSURE, CPU_USAGE, IO_PRESSURE
from sources.signals.grids import rows_of
from sources.signals.history import HistoryCache
from sources.signals.objectives.latency_readings import (
    in_force,
    only_sensitive,
    pressure_reading,
    with_readings,
)
from sources.signals.reader import Inventory, InventoryProvider, QueryErrorLog
from sources.signals.sample_log import SampleLog, evaluation_times, is_clock_set_back, timed_grid

_LOG: Final = logging.getLogger(__name__)
KUBELETS: Final = "kubelets"  # the name under which failures are reported
_COLUMNS: Final = {CPU: CPU_USAGE, MEMORY: WORKING_SET, IO: IO_PRESSURE}
_HARD_THRESHOLD: Final = 100 * 2**20  # the kubelet's default for memory.available
_ALWAYS_WAITING: Final = 0.8  # share of time; below it, one pod cannot close a node to new pods
_POLLS_PER_STEP: Final = 3  # at most; the signals are read again before each eviction, and while pods wait
_workload: Final = lru_cache(maxsize=2**15)(measured_name_of_pod)
_NO_PSI: Final = "no pressure is reported by {nodes}: that needs Kubernetes 1.34, cgroup v2 and a kernel with PSI"


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _Sample:
    """A node's values and those of its pods at one time, in the columns of `Rates`.

    The node's are shares, and `newest` has its rates since the previous sample.
    The pods from `present` onwards have left.
    """

    at: float
    node: Floats
    newest: Floats
    page_cache: float
    pods: tuple[str, ...]
    values: Floats
    lags: Floats
    present: int


class KubeletReader:
    """A thread-safe `SignalReader` for the kubelets. Only `latest`, `history` and `newest` poll them."""

    def __init__(self, policy: Policy, poller: KubeletPoller, inventory: InventoryProvider) -> None:
        self._signals = policy.signals
        self._kept_for = policy.history_span + policy.signals.step
        self._poller = poller
        self._inventory = inventory
        cpu = policy.signals.resources.get(CPU)
        self._window = DEFAULT_RATE_WINDOW if cpu is None else cpu.rate_window
        self._windows: dict[str, RateWindow] = {}
        self._logs: dict[str, SampleLog[_Sample]] = {}
        self._uids: dict[str, str] = {}
        self._pressure_seen: dict[str, float] = {}
        self._by_use: frozenset[str] = frozenset()
        self._past_use = HistoryCache()
        self._polled_at = self._recorded_at = -math.inf
        self._measured_since = math.inf
        self._closed = False
        self._troubles = QueryErrorLog()
        self._node_errors = QueryErrorLog()  # only logged, since a few unmeasured nodes do not make Bayplan blind
        self._lock = threading.RLock()

    def latest(self, at: float) -> SignalHistory:
        """Return the latest node and workload signals, as one column, with the workloads' history."""
        latest = self.history(at, span=0.0)
        resources = dict(latest.resources)
        for name, signal in self._signals.resources.items():
            if signal.workload is not None:
                past = self.use_history(name, at) if signal.history else None
                resources[name] = replace(resources[name], workload=self.workloads(name, at), history=past)
        return replace(latest, resources=resources)

    def history(self, at: float, *, span: float) -> SignalHistory:
        """Return node signals over a span, from the samples collected by this call and earlier ones.

        The span begins no earlier than the first sample, so the rules report that they lack history until it is whole.
        """
        with self._lock:
            self._poll(at)
            times = self._times(at, span)
            names = tuple(self._logs)
            by_use = self._by_use
            cells = np.full((len(names), len(times), WORKING_SET + 3), np.nan)
            for row, log in enumerate(self._logs.values()):
                for column, moment in enumerate(times.tolist()):
                    if (sample := log.before(moment)) is not None:
                        cells[row, column] = *sample.node.tolist(), sample.page_cache, moment - sample.at
        resources = {
            name: ResourceReadings(
                node=self._grid(names, cells[..., [_COLUMNS[name], -1]]),
                pressure=None if signal.pressure is None else self._grid(names, cells[..., [CPU_PRESSURE, -1]]),
                cache=None if signal.cache is None else self._grid(names, cells[..., -2:]),
                cache_is_bound=True,
                by_use=frozenset() if signal.pressure is None else by_use,
                unsupported=by_use if name == IO else frozenset(),
            )
            for name, signal in self._signals.resources.items()
        }
        failures = self.failures()
        lost = "" if (cells[:, -1, -1] <= self._signals.stale_after).any() else failures.get(KUBELETS, "")
        history = SignalHistory(times=times, step=self._signals.step, resources=resources, failures=failures, lost=lost)
        return self._with_sensitive(history)

    def _with_sensitive(self, history: SignalHistory) -> SignalHistory:
        """Add the CPU pressure of the workloads whose objective it is. A summary does not count throttled time."""
        objectives = only_sensitive(in_force(self._inventory().workload_objectives))
        if not objectives:
            return history
        wanted = Inventory(pods={pod for workload in objectives.values() for pod in workload.pods})
        with_cpu_limit = {
            name for workload in objectives.values() for name, pod in workload.pods.items() if pod.limits[CPU]
        }
        limited = Inventory(pods=with_cpu_limit)
        waits = self._traces(CPU_PRESSURE, history.times, wanted).use
        use = self._traces(CPU_USAGE, history.times, limited).use
        cells = np.dstack([waits.values, waits.ages, np.full_like(waits.ages, self._window)])
        readings = {
            name: pressure_reading(
                workload,
                rows_of(workload.pods, waits.row, cells),
                cores=rows_of(workload.pods, use.row, use.values),
                throttled=np.nan,
            )
            for name, workload in objectives.items()
        }
        return with_readings(history, objectives, readings)

    def newest(self, resource: str, at: float, *, nodes: Collection[str], span: float) -> SignalHistory:
        """Return some nodes' rates between successive summaries."""
        with self._lock:
            self._poll(at)
            history = SignalHistory(times=self._times(at, span), step=self._signals.step)
            if resource == MEMORY:
                return history
            names = tuple(name for name in nodes if name in self._logs)
            cells = np.full((len(names), len(history.times), WORKING_SET + 1), np.nan)
            for row, name in enumerate(names):
                for column, moment in enumerate(history.times.tolist()):
                    if (sample := self._logs[name].before(moment)) is not None:
                        cells[row, column] = *sample.newest.tolist(), moment - sample.at
        use, pressure = (self._grid(names, cells[..., [column, -1]]) for column in (_COLUMNS[resource], CPU_PRESSURE))
        return replace(
            history, resources={resource: ResourceReadings(node=use, pressure=pressure, by_use=self._by_use)}
        )

    def pods(self, resource: str, at: float) -> Grid:
        """Return live pods' usage of one resource, in cores, bytes or as a share of time."""
        live = self._inventory().pods
        cells = dict[str, tuple[float, float]]()
        for sample in sorted(self._samples(at), key=lambda sample: sample.at):  # a name may be reused on another node
            for row, pod in enumerate(sample.pods[: sample.present]):
                if live is None or pod in live:
                    cells[pod] = _cell(sample, row, _COLUMNS[resource], at)
        return self._grid(tuple(cells), np.array([*cells.values()]).reshape(len(cells), 1, 2))

    def traces(self, resource: str, at: float, *, span: float) -> Traces:
        """Return pods' past usage of one resource and the nodes that they ran on, also for pods that have left."""
        return self._traces(_COLUMNS[resource], self._times(at, span), self._inventory())

    def pod_pressure(self, at: float, *, span: float, limited: Collection[str] = ()) -> Traces:  # noqa: ARG002
        """Return pods' past CPU pressure. A summary does not count throttled time."""
        return self._traces(CPU_PRESSURE, self._times(at, span), self._inventory())

    def _traces(self, figure: int, times: Floats, inventory: Inventory) -> Traces:
        wanted = inventory.pods
        scope = inventory.traces
        cells: defaultdict[str, Floats] = defaultdict(lambda: np.full((len(times), 2), np.nan))
        places: defaultdict[str, set[str]] = defaultdict(set)
        with self._lock:
            for node, log in self._logs.items():
                named = None if scope is None or node in scope.nodes else frozenset(scope.pods)
                rows_of: dict[int, list[int]] = {}  # samples share their names while the node's pods stay the same
                for column, moment in enumerate(times.tolist()):
                    if (sample := log.before(moment)) is None:
                        continue
                    if id(sample.pods) not in rows_of:
                        rows_of[id(sample.pods)] = [
                            row
                            for row, pod in enumerate(sample.pods)
                            if (named is None or pod in named) and (wanted is None or pod in wanted)
                        ]
                    for row in rows_of[id(sample.pods)]:
                        pod = sample.pods[row]
                        places[pod].add(node)
                        if row >= sample.present or np.isnan(cells[pod][column, 0]):
                            cells[pod][column] = _cell(sample, row, figure, moment)
        use = self._grid(tuple(cells), np.array([*cells.values()]).reshape(len(cells), len(times), 2))
        return Traces(times=times, use=use, nodes={pod: frozenset(nodes) for pod, nodes in places.items()})

    def clusters(self, resources: Iterable[str], at: float) -> None:
        """Return None, because kubelets never have data from other clusters."""

    def workloads(self, resource: str, at: float) -> Grid:
        """Return each workload's usage of one resource. It is unknown or stale if that of any of its pods is."""
        names, sums, _, ages = self._by_workload(resource, at)
        return self._grid(names, np.column_stack([sums, ages])[:, None, :])

    def use_history(self, resource: str, at: float) -> UseHistory:
        """Return the workloads' CPU usage per replica at the moments that have passed since the first call."""
        if resource not in self._signals.with_history:
            return UseHistory()
        with self._lock:
            self._past_use.advance(at)
            return self._past_use.history

    def failures(self) -> dict[str, str]:
        """Return what keeps too many nodes from being measured."""
        return dict(self._troubles.now())

    def close(self) -> None:
        """Release threads and connections, once a poll under way has ended."""
        with self._lock:
            self._closed = True
            self._poller.close()

    def _poll(self, at: float) -> None:
        nodes = self._inventory().nodes
        if self._closed or not nodes or 0 <= at - self._polled_at < self._signals.step / _POLLS_PER_STEP:
            return
        if is_clock_set_back(at, last_poll=self._polled_at, stale_after=self._signals.stale_after):
            self._logs = {}
            self._measured_since = math.inf
        self._polled_at = at
        if len(nodes) > MAX_NODES:
            self._logs = {}
            self._windows = {}
            words = f"signals.source: kubelet serves up to {MAX_NODES} nodes, got {len(nodes):,}; use prometheus"
            self._troubles.tell(KUBELETS, words)
            return
        self._forget_replaced(nodes)
        for answer in self._poller.poll(nodes, at):
            self._store(answer, nodes[answer.endpoint.node], now=at)
        # As in Prometheus, a series that has ended is stale first and missing later.
        keep_from = at - self._kept_for
        self._logs = {name: log for name, log in self._logs.items() if name in nodes and log.newest >= keep_from}
        self._windows = {name: self._windows[name] for name in self._logs}
        self._note_missing_psi(nodes, since=keep_from)
        self._record_use(at)
        self._node_errors.replace({f"kubelet/{name}": words for name, words in self._poller.errors.items()})
        self._troubles.tell(KUBELETS, self._trouble(nodes, at))

    def _forget_replaced(self, nodes: Mapping[str, Node]) -> None:
        """Drop what is known of machines that are gone, even if another has taken the name."""
        before = self._uids
        self._uids = {name: node.uid for name, node in nodes.items()}
        for name, _ in before.items() - self._uids.items():
            self._logs.pop(name, None)
            self._windows.pop(name, None)
            self._pressure_seen.pop(name, None)

    def _store(self, answer: Answer, node: Node, *, now: float) -> None:
        rates = self._windows.setdefault(node.name, RateWindow(self._window)).add(answer.summary)
        if rates is None:
            return
        log = self._logs.setdefault(node.name, SampleLog())
        previous = log.before(math.inf)
        pods = rates.names[2:]
        sample = _Sample(
            at=min(answer.at, now),  # a sample that was taken during the poll belongs to this evaluation
            node=_node_values(rates, answer, node),
            newest=_machine_values(self._windows[node.name].newest(), answer, node),
            page_cache=answer.summary.page_cache / capacity(node.allocatable, MEMORY),
            pods=previous.pods if previous is not None and previous.pods == pods else pods,
            values=rates.values[2:],
            lags=rates.lags[2:],
            present=rates.present - 2,
        )
        if np.isfinite(sample.node[CPU_PRESSURE]):
            self._pressure_seen[node.name] = sample.at
        self._measured_since = min(self._measured_since, sample.at)
        log.add(sample, at=sample.at, keep_from=now - self._kept_for)

    def _note_missing_psi(self, nodes: Mapping[str, Node], *, since: float) -> None:
        """Find the nodes that go by use. A gap in a node's pressure is a lost signal until it fills the history."""
        self._pressure_seen = {name: at for name, at in self._pressure_seen.items() if at >= since}
        if not self._pressures or self._signals.resources.keys() == {IO}:
            return
        # Where no kubelet has PSI, a silent one is not expected to. It stays unmeasured, for lack of use.
        known = nodes if self._logs and not self._pressure_seen else self._logs
        by_use = frozenset(known.keys() - self._pressure_seen.keys())
        if by_use and not self._by_use:
            _LOG.info("%s; going by use there", _NO_PSI.format(nodes=first_and_count(sorted(by_use))))
        self._by_use = by_use

    @property
    def _pressures(self) -> list[int]:
        """The columns of the pressures that the policy asks for."""
        resources = self._signals.resources
        io_columns = [IO_PRESSURE] if IO in resources else []
        cpu_columns = [CPU_PRESSURE for signal in resources.values() if signal.pressure]
        return io_columns + cpu_columns

    def _record_use(self, at: float) -> None:
        """Add the workloads' usage per replica to their history, once for each of its moments."""
        moment = at // HISTORY_STEP * HISTORY_STEP
        if moment == self._recorded_at or CPU not in self._signals.with_history:
            return
        self._recorded_at = moment
        names, sums, replicas, ages = self._by_workload(CPU, moment)
        means = np.where(ages <= self._signals.stale_after, sums / replicas, np.nan)
        self._past_use.advance(at)
        self._past_use.add(np.array([moment]), names, means[:, None])

    def _trouble(self, nodes: Mapping[str, Node], at: float) -> str | None:
        """Return why fewer than `minCoverage` of the Ready nodes are measured, or None."""
        ready = sum(node.ready for node in nodes.values())
        tolerated = (1 - self._signals.min_coverage) * ready + 1e-9
        # A lost poll is no trouble while the node's last sample is fresh.
        errors = {name: error for name, error in self._poller.errors.items() if not self._is_fresh(name, at)}
        if errors and (len(errors) > tolerated or len(errors) == ready):
            why = f"{len(errors)} of {ready} kubelets cannot be read; {min(errors)}: {errors[min(errors)]}"
            return with_cause(why, RemarkCause.KUBELETS_UNREADABLE)
        needed = self._pressures
        newest = ((name, log.before(at)) for name, log in self._logs.items() if name not in self._by_use)
        lacking = sorted(name for name, sample in newest if sample is not None and np.isnan(sample.node[needed]).any())
        if len(lacking) <= tolerated:
            return None
        return with_cause(_NO_PSI.format(nodes=first_and_count(lacking)), RemarkCause.NO_PRESSURE)

    def _is_fresh(self, node: str, at: float) -> bool:
        log = self._logs.get(node)
        return log is not None and at - log.newest <= self._signals.stale_after

    def _times(self, at: float, span: float) -> Floats:
        return evaluation_times(at, span=min(span, max(0.0, at - self._measured_since)), step=self._signals.step)

    def _samples(self, at: float) -> list[_Sample]:
        with self._lock:
            return [sample for log in self._logs.values() if (sample := log.before(at)) is not None]

    def _by_workload(self, resource: str, at: float) -> tuple[tuple[str, ...], Floats, Floats, Floats]:
        """Return the workloads with their total usage, their number of pods, and the age of their oldest sample."""
        samples = self._samples(at)
        row = dict[str, int]()
        rows = np.array(
            [row.setdefault(_workload(pod), len(row)) for sample in samples for pod in sample.pods], np.intp
        )
        used = np.concatenate([np.empty(0), *(sample.values[:, _COLUMNS[resource]] for sample in samples)])
        ages = np.zeros(len(row))
        np.maximum.at(ages, rows, np.concatenate([np.empty(0), *(at - sample.at + sample.lags for sample in samples)]))
        replicas = np.bincount(rows, minlength=len(row)).astype(np.float64)
        return tuple(row), np.bincount(rows, used, len(row)).astype(np.float64), replicas, ages

    def _grid(self, names: tuple[str, ...], cells: Floats) -> Grid:
        return timed_grid(names, cells, stale_after=self._signals.stale_after)


def _cell(sample: _Sample, row: int, figure: int, at: float) -> tuple[float, float]:
    """Return a pod's value and its age."""
    return sample.values.item(row, figure), max(0.0, at - sample.at + sample.lags.item(row))


def _node_values(rates: Rates, answer: Answer, node: Node) -> Floats:
    """Return a node's pressures, and its CPU and memory usage as shares.

    A node is full when its pods use all that is allocatable, or when the machine has nothing left.
    """
    machine, pods = rates.values[:2]
    values = _machine_values(rates.values, answer, node)
    memory = capacity(node.allocatable, MEMORY)
    left = answer.summary.available_memory - _HARD_THRESHOLD
    values[WORKING_SET] = np.maximum(0.0, np.fmax(pods[WORKING_SET], memory - left)) / memory
    values[IO_PRESSURE] = _felt_io_pressure(machine[IO_PRESSURE], rates.values[2:, IO_PRESSURE])
    return values


def _machine_values(rows: Floats, answer: Answer, node: Node) -> Floats:
    """Return the machine's row of rates, with its CPU usage as a share."""
    machine, pods = rows[:2]
    values: Floats = machine.copy()
    cores = answer.endpoint.cores or math.nan
    values[CPU_USAGE] = np.fmax(pods[CPU_USAGE] / capacity(node.allocatable, CPU), machine[CPU_USAGE] / cores)
    return values


def _felt_io_pressure(machine: float, pods: Floats) -> float:
    """Return a machine's IO pressure, or that of its other pods if one of them always waits.

    Linux counts an idle program that waits in io_uring as stalled, and a summary does not say whether a disk is busy.
    """
    longest = np.nanmax(pods, initial=0.0)
    return float(np.minimum(machine, np.nansum(pods) - longest)) if longest >= _ALWAYS_WAITING else machine
