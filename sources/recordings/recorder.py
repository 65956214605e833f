"""Record a cluster and the results of policies' queries to a file. The cluster is only read.

Each line is complete in itself and written at once, so the file is usable whenever recording stops.
"""

import math
import secrets
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from threading import Event
from typing import Final

import numpy as np
import orjson

from policies.buoyancy.expected_use import HISTORY_STEP, history_times
from policies.buoyancy.saturation import estimated_pressure
from policies.feasibility.node_filters import ignored_resources
from policies.model.policy import Policy, with_rate_windows
from policies.model.workload_names import full_names
from policies.objectives.latency_objectives import find_objectives
from policies.rules.registry import rules_for
from policies.scope import workload_of
from policies.values.cluster import RECORDS, Cluster
from policies.values.evictions import Action
from policies.values.signals import Floats, Grid
from sources.kube.api import ApiError, KubeApi, NotFound
from sources.kube.listing import list_kind, records_of
from sources.kube.workloads import ScaleReader
from sources.output_files import write_whole
from sources.prometheus.responses import QueryError, SourceTimedOut, SourceUnreachable, Span
from sources.recordings.format import (
    HistoryLine,
    RecordingHeader,
    SamplesLine,
    change_between,
    exceeded_limit,
    for_recording,
    query_digests,
)
from sources.recordings.objectives import indicator_digests, recorded_rows
from sources.runtime import Clock
from sources.signals.factory import open_load
from sources.signals.grids import align_to_step, tabulate
from sources.signals.objectives.latency import LatencyReader
from sources.signals.objectives.latency_readings import in_force
from sources.signals.prometheus.reader import QuerySource
from sources.signals.prometheus.resolvers import NameResolvers
from sources.signals.prometheus.scrape_intervals import ScrapeIntervals
from sources.signals.queries import ThreadedQueryRunner, age_as_timestamp, all_queries, is_age, is_history
from sources.signals.reader import Inventory
from sources.snapshots.masking import mask, name_masker
from sources.snapshots.snapshot import ADAPTER, Snapshot, document

_STEPS_PER_QUERY: Final = 60  # about the range that a descheduler cycle asks for
_LONGEST_WAIT: Final = 300.0  # seconds; the source has a timeout of its own
Rows = Mapping[str, Floats]


class RecordingTooLargeError(Exception):
    """The recording would exceed a size limit. What has been written so far is within the limits."""


class NoSignalsError(Exception):
    """Every query failed at the start, so nothing was written."""


class PrometheusSampler:
    """A `SignalSampler` for Prometheus."""

    def __init__(self, policy: Policy, source: QuerySource, clock: Clock) -> None:
        self.policy = policy
        self._source = source
        self._clock = clock
        self._queries = all_queries(policy)

    def latency_reader(self, step: float) -> LatencyReader:
        """Return a reader of objectives in one line at the recording's step."""
        policy = self.policy.model_copy(update={"signals": self.policy.signals.model_copy(update={"step": step})})
        return LatencyReader(policy, self._source, ThreadedQueryRunner(timeout=_LONGEST_WAIT, clock=self._clock))

    def rate_windows(self, at: float) -> Mapping[str, float]:
        """Adapt `$rateWindow` to the scrape intervals, as the extender and the descheduler do."""
        windows = ScrapeIntervals(self.policy, self._source, self._clock).windows(at)
        self._queries = all_queries(with_rate_windows(self.policy, windows))
        return windows

    def sample(self, name: str, inventory: Inventory, times: Floats) -> Rows:
        """Run one query and return its samples by node, pod or workload. The series' labels are not recorded."""
        query = age_as_timestamp(name, self._queries[name])
        start = float(times[0])
        end = float(times[-1])
        if len(times) == 1:
            series = self._source.instant(query, end)
        else:
            series = self._source.range(query, Span(start=start, end=end, step=round(float(times[1]) - start, 3)))
        table = tabulate(series, NameResolvers(self.policy, inventory).of(name), times)
        if table.trouble and not table.present.any():
            raise QueryError(table.trouble)
        return dict(zip(table.objects, times - table.values if is_age(name) else table.values, strict=True))


class MetricsServerSampler:
    """A `SignalSampler` for metrics-server, which provides only current values. `beside` has the objectives."""

    def __init__(self, policy: Policy, api: KubeApi, *, beside: PrometheusSampler | None = None) -> None:
        self.policy = policy
        self.beside = beside
        self._inventory = Inventory()
        self._reader = open_load(policy, lambda: self._inventory, api=api)
        self._at = -math.inf
        self._windows: Mapping[str, float] = {}

    def find_windows(self, inventory: Inventory, at: float) -> None:
        """Find out how often metrics-server scrapes."""
        self._inventory = inventory
        self._windows = self._reader.latest(at).rate_windows

    def rate_windows(self, at: float) -> Mapping[str, float]:
        """Return the windows that were found, and those of objectives."""
        return {**self._windows, **({} if self.beside is None else self.beside.rate_windows(at))}

    def sample(self, name: str, inventory: Inventory, times: Floats) -> Rows:
        """Return the current values as samples for the last of `times`, with NaN for the earlier ones."""
        if name.startswith("slo/"):
            return {} if self.beside is None else self.beside.sample(name, inventory, times)
        if not is_history(name):
            self._inventory = inventory
            self._at = float(times[-1])
        elif times[-1] <= self._at - HISTORY_STEP:
            return {}
        at = self._at
        resource, _, measured = name.partition(".")
        of_pods = measured.startswith("pod")
        grid = self._reader.pods(resource, at) if of_pods else self._as_queried(resource, measured, at)
        if not grid.objects and (failures := self._reader.failures()):
            raise QueryError("; ".join(failures.values()))
        values = np.full((len(grid.objects), len(times)), np.nan)
        values[:, -1:] = grid.ages if is_age(name) else grid.values
        return dict(zip(grid.objects, values, strict=True))

    def _as_queried(self, resource: str, measured: str, at: float) -> Grid:
        """Return the figures of nodes or workloads in the unit of the query that a replay takes them for."""
        readings = self._reader.latest(at).resources[resource]
        grid = readings.node
        if measured in {"workload", "history"}:
            grid = readings.workload or Grid.empty()
            replicas = readings.replicas or {}
            counts = np.array([replicas[name] if measured == "history" else 1 for name in grid.objects])
            return replace(grid, values=grid.values / counts[:, None])
        if measured == "pressure":
            return replace(grid, values=estimated_pressure(grid.values))
        if self.policy.signals.resources[resource].node_per:
            sizes = np.array([self._inventory.nodes[name].allocatable[resource] for name in grid.objects])
            return replace(grid, values=grid.values * sizes[:, None])
        return grid


type SignalSampler = PrometheusSampler | MetricsServerSampler
"""Evaluates the queries of one policy. `sample` has NaN where there is no value, and raises `QueryError`."""


@dataclass(kw_only=True)
class ClusterRecorder:
    """Writes one recording: call `begin`, then `watch` if changes are wanted.

    `warn` is called once for each query that fails and each kind that cannot be listed.
    """

    path: Path
    api: KubeApi
    clock: Clock
    namespace: str
    samplers: Sequence[SignalSampler]
    stop: Event
    warn: Callable[[str], None]
    masked: bool = False
    size: int = field(default=0, init=False)
    changes: int = field(default=0, init=False)

    def __post_init__(self) -> None:
        """Collect the distinct queries of all policies."""
        self._policies = [sampler.policy for sampler in self.samplers]
        self._queries = {
            digest: (name, sampler)
            for sampler in self.samplers
            for name, digest in query_digests(sampler.policy).items()
        }
        self._step = max(1.0, min(policy.signals.step for policy in self._policies))
        self._scales = [ScaleReader(self.api, self.clock) for _ in self._policies]
        self._salt = secrets.token_hex()
        self.name_in_file: Callable[[str], str] = name_masker(self._salt) if self.masked else str
        self._series: dict[str, set[str]] = {digest: set() for digest in self._queries}
        asking = (sampler.beside if isinstance(sampler, MetricsServerSampler) else sampler for sampler in self.samplers)
        self._latencies = [
            (sampler.policy, sampler.latency_reader(self._step), digests)
            for sampler in asking
            if isinstance(sampler, PrometheusSampler) and (digests := indicator_digests(sampler.policy))
        ]
        self._latency_series: set[tuple[str, str]] = set()
        self._warned: set[str] = set()
        self._workloads: set[str] = set()
        self._columns = 0
        self._stepped = {digest: query for digest, query in self._queries.items() if not is_history(query[0])}
        self.state = Snapshot(cluster=Cluster(now=0.0))
        self.start = self.end = self._read_at = 0.0

    @property
    def without_samples(self) -> list[str]:
        """The names of the queries that have returned no samples."""
        return [self._queries[digest][0] for digest, objects in self._series.items() if not objects]

    def begin(self, cluster: Cluster, *, past: float) -> None:
        """Start the recording with a snapshot of the cluster and the last `past` seconds of samples.

        The earlier history that the first cycle of a replay needs is included.

        Samples are fetched newest first, so that an interruption loses only the oldest ones.

        Raises:
            NoSignalsError, RecordingTooLargeError, OSError: recording failed. An existing file is replaced only once
                the first samples have been read.
        """
        self.state = self._snapshot(cluster)
        self.start = self.end = align_to_step(cluster.now, self._step)
        header = self._header(align_to_step(cluster.now - past, self._step))
        has_past = all(policy.signals.source != "metrics-server" for policy in self._policies)
        span = past + max(policy.history_span for policy in self._policies) if has_past else 0.0
        times = self.end - self._step * np.arange(math.ceil(span / self._step), -1, -1, dtype=np.float64)
        self._columns = len(times)
        for chunk in reversed([*_chunks(times)]):
            samples = self._samples(chunk)
            first = () if self.size else (header.model_dump(), self._document(self.state))
            self._write(*first, samples)
            self.start = max(header.start, float(chunk[0]))
            if self.stop.is_set():
                return
        self._add_history(np.union1d(history_times(self.start), _moments(self.start, self.end)))

    def watch(self, clusters: Callable[[], Cluster], *, seconds: float) -> None:
        """Append changes and samples at every step, for `seconds` or until `stop` is set.

        Raises:
            RecordingTooLargeError, OSError: the file is usable up to the last step.
        """
        until = self.end + seconds
        while self.end < until and not self.stop.wait(self._until_next_step()):
            before = self.state
            self.state = self._snapshot(clusters())
            if (change := change_between(before, self.state)) is not None:
                parts = {"changed": self._document(change.changed), "removed": self._document(change.removed)}
                self._write({"kind": "Change", **parts})
                self.changes += 1
            steps = min((self.state.cluster.now - self.end) // self._step, math.ceil((until - self.end) / self._step))
            for chunk in _chunks(self.end + self._step * np.arange(1, steps + 1, dtype=np.float64)):
                self._columns += len(chunk)
                self._write(self._samples(chunk))
                self._add_history(_moments(self.end, float(chunk[-1])))
                self.end = float(chunk[-1])

    def _until_next_step(self) -> float:
        now = self.state.cluster.now + self.clock.monotonic() - self._read_at  # by the API server's clock
        return min(self._step, max(0.0, self.end + self._step - now))

    def _header(self, start: float) -> RecordingHeader:
        windows: dict[str, float] = {}
        for sampler in self.samplers:
            if isinstance(sampler, MetricsServerSampler):
                sampler.find_windows(self._inventory(), self.end)
            digests = query_digests(sampler.policy)
            windows |= {digests[name]: window for name, window in sampler.rate_windows(self.end).items()}
        names = {digest: "masked" if self.masked else name for digest, (name, _) in self._queries.items()}
        names |= {digest: name for _, _, digests in self._latencies for name, digest in digests.items()}
        return RecordingHeader(
            start=start,
            step=self._step,
            masked=self.masked,
            namespace=self.name_in_file(self.namespace),
            queries=names,
            rate_windows=windows,
        )

    def _snapshot(self, cluster: Cluster) -> Snapshot:
        """Build a snapshot for the recording, including scalable owners and eviction records."""
        self._read_at = self.clock.monotonic()
        for scales, policy in zip(self._scales, self._policies, strict=True):
            cluster = scales.add_to(cluster, policy)
        records = self.state.records
        try:
            records = tuple(list_kind(self.api, records_of(self.namespace)).values.values())
        except NotFound:
            pass  # Bayplan is not installed
        except ApiError as error:
            cluster = replace(cluster, unreadable={**cluster.unreadable, RECORDS: str(error)})
        for kind, cause in cluster.unreadable.items():
            self._warn_once(f"{kind} cannot be read", cause)
        cleans = any(rule.action is not Action.MOVE for policy in self._policies for rule in rules_for(policy))
        snapshot = for_recording(Snapshot(cluster=cluster, records=records), keep_ended=cleans)
        _check_limits(nodes=len(cluster.nodes), pods=len(snapshot.cluster.pods))
        self._workloads = set(map(workload_of, snapshot.cluster.pods.values()))
        return snapshot

    def _document(self, snapshot: Snapshot) -> object:
        if self.masked:
            ignored = ignored_resources(self.state.cluster, self._policies[0].scheduler)
            snapshot = mask(snapshot, salt=self._salt, ignored=ignored)
        members = ADAPTER.dump_python(document(snapshot), mode="json")
        kept = {name: value for name, value in members.items() if value not in ([], {}, None)}
        # Without this member, a file says that Services were not recorded, and not that there were none.
        return kept | {"service_objects": members["service_objects"]}

    def _inventory(self) -> Inventory:
        cluster = self.state.cluster
        return Inventory(nodes=cluster.nodes, pods=set(map(str, cluster.pods.values())), bound=cluster.pods.values)

    def _samples(self, times: Floats) -> object:
        inventory = self._inventory()
        values: dict[str, object] = {}
        failed: dict[str, str] = {}
        down: dict[SignalSampler, str] = {}
        for digest, (name, sampler) in self._stepped.items():
            if sampler in down:
                failed[digest] = down[sampler]
                continue
            try:
                rows = sampler.sample(name, inventory, times)
            except QueryError as error:
                failed[digest] = str(error)
                if not values and isinstance(error, SourceUnreachable | SourceTimedOut):
                    down[sampler] = str(error)  # do not wait for one timeout after another
                continue
            # orjson writes NaN as null. Single precision halves the file and is finer than any measurement.
            with np.errstate(over="ignore"):
                known = {
                    series_name: row.astype(np.float32) for series_name, row in rows.items() if np.isfinite(row).any()
                }
            values[digest] = self._by_name_in_file(name, known)
            self._series[digest].update(known)
        if failed and not values and not self.size:
            raise NoSignalsError(next(iter(failed.values())))
        for digest, cause in failed.items():
            self._warn_once(f"query {self._queries[digest][0]} failed", cause)
        values.update(self._objectives(times))
        series = len(self._latency_series) + sum(len(self._series[digest]) for digest in self._stepped)
        _check_limits(samples=self._columns * series)
        return SamplesLine(start=float(times[0]), count=len(times), failed=[*failed]).model_dump() | {"values": values}

    def _objectives(self, times: Floats) -> dict[str, dict[str, object]]:
        """Return the samples of all policies' objectives in one line, by digest and pod."""
        values: dict[str, dict[str, object]] = {}
        for policy, reader, digests in self._latencies:
            objectives = in_force(find_objectives(self.state.cluster, policy))
            readings = reader.read(objectives, times, whole=True)
            for name, pod, row in recorded_rows(objectives, readings):
                values.setdefault(digests[name], {})[self.name_in_file(pod)] = row.astype(np.float32)
                self._latency_series.add((digests[name], pod))
            for workload, reading in readings.items():
                if not reading.measured and times[-1] >= self.end:
                    self._warn_once(f"the objective of {workload} is not measured", reading.lack)
        return values

    def _add_history(self, moments: Floats) -> None:
        """Record the `history` queries, newest moment first. A query that fails is not asked for older moments."""
        asked = {digest: query for digest, query in self._queries.items() if digest not in self._stepped}
        inventory = Inventory(nodes=self.state.cluster.nodes)
        for at in moments[::-1].tolist():
            values: dict[str, dict[str, float]] = {}
            for digest, (name, sampler) in [*asked.items()]:
                try:
                    rows = sampler.sample(name, inventory, np.array([at]))
                except QueryError as error:
                    self._warn_once(f"query {name} failed", str(error))
                    del asked[digest]
                    continue
                known = {
                    series_name: float(f"{row[0]:.6g}") for series_name, row in rows.items() if np.isfinite(row[0])
                }
                values[digest] = self._by_name_in_file(name, known)
                self._series[digest].update(known)
            if values:
                self._write(HistoryLine(at=at, values=values).model_dump())
            if self.stop.is_set():
                return

    def _by_name_in_file[T](self, query: str, values: Mapping[str, T]) -> dict[str, T]:
        """Rename a query's series. Once masked, a cut name no longer tells its workload, so it is completed first."""
        of_workloads = query.endswith((".workload", ".history"))
        full = full_names(self._workloads, measured=values) if self.masked and of_workloads else {}
        return {
            self.name_in_file(name): value
            for series_name, value in values.items()
            if (name := full.get(series_name, series_name))
        }

    def _write(self, *lines: object) -> None:
        content = b"".join(orjson.dumps(line, option=orjson.OPT_SERIALIZE_NUMPY) + b"\n" for line in lines)
        _check_limits(size=self.size + len(content))
        if self.size:
            with self.path.open("ab") as file:
                file.write(content)
        else:
            write_whole(content, self.path, private=True)
        self.size += len(content)

    def _warn_once(self, subject: str, cause: str) -> None:
        if subject not in self._warned:
            self._warned.add(subject)
            self.warn(f"{subject}: {cause}")


def _chunks(times: Floats) -> Iterator[Floats]:
    """Split `times` into chunks of one range query each. Only the oldest chunk may be shorter."""
    for end in reversed(range(len(times), 0, -_STEPS_PER_QUERY)):
        yield times[max(0, end - _STEPS_PER_QUERY) : end]


def _moments(after: float, until: float) -> Floats:
    """Return the moments that become part of the workloads' history between two times."""
    return HISTORY_STEP * np.arange(after // HISTORY_STEP + 1, until // HISTORY_STEP + 1, dtype=np.float64)


def _check_limits(**amounts: int) -> None:
    if (message := exceeded_limit(**amounts)) is not None:
        raise RecordingTooLargeError(message)
