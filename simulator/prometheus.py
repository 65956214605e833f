"""A simulated Prometheus: periodic scrapes with lag, noise and gaps, served to Bayplan's real signal readers.

No PromQL is evaluated. A query is recognized by its text in the policy and answered with the simulated metric of the
same name, such as `cpu.node`. This way any policy's queries work, and the real code handles ages, gaps and staleness.
A policy that measures the CPU by schedstat, as `paper` does, is told what pods want instead of what they get.
Every objective query returns per-pod latency. So does every percentile of Istio's histogram, the only one that is
simulated.
"""

import re
from bisect import bisect_right, insort
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, lru_cache
from itertools import groupby
from operator import attrgetter, itemgetter
from typing import Any, Final, Protocol

import numpy as np

from extender.scores.polling import SubprocessSignalReader
from extender.scores.reader_process import ReadServer
from policies.buoyancy.expected_use import HISTORY_SPAN, HISTORY_STEP
from policies.buoyancy.node_scores import NodeSlacks
from policies.model.fields import seconds
from policies.model.objectives import RANGES
from policies.model.policy import Policy
from policies.values.pods import Pod
from policies.values.resources import MEMORY
from policies.values.signals import Floats
from simulator.cpu import CpuModel, SharedCpu
from simulator.kube.server import ApiServer
from simulator.kube.writes import PODS
from simulator.loads import (
    BANDWIDTH,
    CACHE,
    CPU,
    IO,
    DemandModel,
    Machine,
    NodeDemand,
    Profile,
    cache_misses,
    contention,
)
from simulator.memory import WORKING_SET, MemoryModel, is_working_set
from simulator.samples import RunningPod, RunningPods, Samples, ScrapeTargets
from simulator.workers import InProcessWorker, Respond, received_policy
from sources.prometheus.columns import ColumnarSeries, Columns
from sources.prometheus.responses import DateHeader, QueryError, QueryRefused, Series, SourceUnreachable, Span
from sources.recordings.objectives import RecordedObjectiveReader
from sources.runtime import Clock
from sources.signals.objectives.known_histograms import ISTIO_METRIC
from sources.signals.objectives.latency_queries import RANGE_LABEL, title_of
from sources.signals.prometheus.calm_nodes import ScreeningReader
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.promql.screening_queries import lighter_form, screened_signal
from sources.signals.queries import (
    QueryFailure,
    RunQuery,
    age_as_timestamp,
    all_queries,
    is_age,
    is_history,
    newest_queries,
    pod_pressure_query,
)
from sources.signals.reader import InventoryProvider
from sources.signals.slack import SlackPoller
from sources.signals.slack_worker import SlackAggregator

LATENCY: Final = "latency"
_WAITS: Final = f"{CPU}.waits"
DEMAND: Final = f"{CPU}-demand"  # the prefix of the metrics that count waiting time as usage
_FOR_OBJECTIVES: Final = {"istio": (LATENCY, 1000.0), "cpu.waits": (_WAITS, 1.0), "cpu.use": (f"{CPU}.pod", 1.0)}
_RETENTION: Final = 1800.0  # seconds; longer than any range that a policy queries here, except for `history`

Row = Mapping[str, float]
_TAKEN_AT: Final = attrgetter("at")
_BAD_REQUEST: Final = 400
_OF_METRICS_SERVER: Final = "metrics_server_"  # begins the placeholder queries of `with_queries`
_MOST_SERIES: Final = 50_000  # most series whose labels are cached
_LOOKBACK_DELTA: Final = 300.0  # Prometheus' default lookback delta
# The auxiliary queries of `sources.signals.queries`: recent pod locations, and the check for mixed clusters.
_LATELY: Final = re.compile(r"^count by \(.*\(count_over_time\(.*\[(\d+)s\]\)\)")
_MIXED_UP: Final = re.compile(r"^count by \(.* and on \(")


@dataclass(frozen=True, slots=True, kw_only=True)
class SimulatedScrape:
    """One scrape: samples by metric and object, and the node of each pod."""

    at: float
    values: Mapping[str, Row]
    places: Mapping[str, str]

    def vector(self, metric: str) -> tuple[list[str], Floats]:
        """Return the names of the measured objects and their samples of a metric."""
        row = self.values.get(metric, {})
        if isinstance(row, Samples):
            return row.names, row.samples
        return [*row], np.fromiter(row.values(), np.float64, len(row))


class ReplaySource(Protocol):
    """Query results that come from a recording instead of scrapes."""

    def evaluate(self, name: str, times: Floats) -> Sequence[Series]:
        """Return the series of the query with this name."""
        ...

    def pod_nodes(self) -> Mapping[str, str]:
        """Return the last known node of every pod, including deleted pods."""
        ...


@dataclass(slots=True, kw_only=True)
class Scraper:
    """Scrapes every `interval` seconds; a sample becomes visible `lag` seconds after it was taken.

    `noise` is the relative standard deviation of samples. `silent` maps a node to the Unix time until which its samples
    are dropped. Once `replayed` is set, scraping stops and queries are answered from that source.

    `archive` holds the samples for `history` queries that are older than `scrapes`: one scrape per `HISTORY_STEP`.
    """

    server: ApiServer
    loads: DemandModel
    machine: Machine = field(default_factory=Machine)
    memory: MemoryModel = field(default_factory=MemoryModel)
    cpu: CpuModel = field(default_factory=CpuModel)
    has_pod_pressure: bool = True  # as from Kubernetes 1.34
    interval: float = 15.0
    lag: float = 1.0
    noise: float = 0.05
    seed: int = 1
    silent: dict[str, float] = field(default_factory=dict)
    scrapes: list[SimulatedScrape] = field(default_factory=list)
    archive: list[SimulatedScrape] = field(default_factory=list)
    replayed: ReplaySource | None = None
    _random: np.random.Generator = field(init=False)
    _running: RunningPods = field(init=False, default_factory=RunningPods)
    _targets: ScrapeTargets | None = field(init=False, default=None)
    _pods_version: int = field(init=False, default=0)

    def __post_init__(self) -> None:
        """Start scraping."""
        self._random = np.random.default_rng(self.seed)
        self._scrape()

    def seen(self) -> list[SimulatedScrape]:
        """Return the scrapes that queries can already see, oldest first."""
        now = self.server.clock.now() - self.lag
        return self.scrapes[: bisect_right(self.scrapes, now, key=_TAKEN_AT)]

    def table(self, metric: str, *, after: float) -> tuple[Floats, list[str], Floats]:
        """Return the scrape times, the measured objects, and one row of samples per scrape (NaN where missing)."""
        kept = [*self.archive, *self.seen()] if is_history(metric) else self.seen()
        scrapes = kept[bisect_right(kept, after, key=_TAKEN_AT) :]
        columns: dict[str, int] = {}
        blocks = []
        # Consecutive scrapes mostly have the same objects, whose columns are then looked up once.
        for names, vectors in groupby((scrape.vector(metric) for scrape in scrapes), key=itemgetter(0)):
            where = np.array([columns.setdefault(name, len(columns)) for name in names], np.intp)
            blocks.append((where, [samples for _, samples in vectors]))
        values = np.full((len(scrapes), len(columns)), np.nan)
        first = 0
        for where, rows in blocks:
            values[first : first + len(rows), where] = rows
            first += len(rows)
        return np.array([scrape.at for scrape in scrapes]), [*columns], values

    def silence(self, node: str, seconds: float) -> None:
        self.silent[node] = max(self.silent.get(node, 0.0), self.server.clock.now() + seconds)

    def _scrape(self) -> None:
        if self.replayed is not None:
            return
        now = self.server.clock.now()
        while self.scrapes and self.scrapes[0].at < now - _RETENTION:
            self._archive(self.scrapes.pop(0))
        insort(self.scrapes, self.measure(now), key=_TAKEN_AT)  # the clock may have been set back
        self.server.clock.call_after(self.interval, self._scrape)

    def _archive(self, scrape: SimulatedScrape) -> None:
        """Keep a scrape's history samples if it is the last one up to a moment of the history."""
        if -scrape.at % HISTORY_STEP < self.interval:
            values = {metric: row for metric, row in scrape.values.items() if is_history(metric)}
            self.archive = [archived for archived in self.archive if archived.at >= scrape.at - HISTORY_SPAN]
            self.archive.append(SimulatedScrape(at=scrape.at, values=values, places={}))

    def measure(self, now: float) -> SimulatedScrape:
        """Sample every node and pod at `now`. No task ever waits for IO or for memory."""
        targets = self._targets_at(now)
        machine = self.machine
        by_node = [demand for here in targets.neighbours if here for demand in self.loads.together(here, machine, now)]
        demands = [by_node[at] for at in targets.positions]
        cores = np.array([demand.cores for demand in demands], np.float64)
        cache = np.array([demand.cache for demand in demands], np.float64)
        bandwidth = np.array([demand.bandwidth for demand in demands], np.float64)
        services = [at for at, demand in enumerate(demands) if demand.latency is not None]
        nodes = targets.nodes
        pods = targets.names
        shared = self.cpu.share(targets, cores, cores=machine.cores)
        exact = {
            f"{DEMAND}.node": (nodes, shared.demand),
            f"{CPU}.pressure": (nodes, shared.pressure),
            f"{CACHE}.node": (nodes, cache_misses(targets.by_node(cache) / machine.cache)),
            f"{BANDWIDTH}.node": (nodes, targets.by_node(bandwidth) / machine.bandwidth * machine.bandwidth),
            f"{DEMAND}.pod": (pods, cores),
            f"{CACHE}.pod": (pods, cache_misses(cache / machine.cache)),
            f"{BANDWIDTH}.pod": (pods, bandwidth),
            LATENCY: ([pods[at] for at in services], np.array([demands[at].latency for at in services], np.float64)),
        }
        values = {metric: self._noisy(names, samples) for metric, (names, samples) in exact.items()}
        values |= _cpu_usage(shared, cores, node=values[f"{DEMAND}.node"], pod=values[f"{DEMAND}.pod"])
        for prefix in (CPU, DEMAND, BANDWIDTH):
            values |= targets.by_workload(prefix, values[f"{prefix}.pod"])
        values |= self.memory.samples(targets, self.server.peek("nodes"), now)
        idle = {"node": Samples(nodes, np.zeros(len(nodes))), "pod": Samples(pods, np.zeros(len(pods)))}
        values |= {f"{resource}.{kind}": samples for resource in (IO, MEMORY) for kind, samples in idle.items()}
        return SimulatedScrape(at=now, values=values, places=targets.places)

    def _targets_at(self, now: float) -> ScrapeTargets:
        names = (raw["metadata"]["name"] for raw in self.server.peek("nodes"))
        nodes = [name for name in names if self.silent.get(name, 0.0) <= now]
        version = self.server.changed(PODS)
        if self._targets is None or (nodes, version) != (self._targets.nodes, self._pods_version):
            self._targets = ScrapeTargets(nodes, self._running.of(self.server.peek("pods")))
            self._pods_version = version
        return self._targets

    def demands(self, pods: list[RunningPod], now: float) -> list[Profile]:
        """Return each pod's true demand and latency, without noise."""
        by_node: dict[str, list[tuple[str, str]]] = {}
        for pod in pods:
            by_node.setdefault(pod.node, []).append((pod.name, pod.app))
        found = {node: iter(self.loads.together(here, self.machine, now)) for node, here in by_node.items()}
        return [next(found[pod.node]) for pod in pods]

    def _noisy(self, names: list[str], exact: Floats) -> Samples:
        return Samples(names, np.maximum(exact * (1.0 + self.noise * self._random.standard_normal(len(exact))), 0.0))


def _cpu_usage(shared: SharedCpu, wants: Floats, *, node: Samples, pod: Samples) -> dict[str, Samples]:
    """Return the samples of usage and of the pods' pressure. Usage has the noise of the samples of demand."""
    served = np.divide(shared.got, wants, out=np.ones(len(wants)), where=wants > 0)
    return {
        f"{CPU}.node": Samples(node.names, np.minimum(1.0, node.samples) * shared.shown),
        f"{CPU}.pod": Samples(pod.names, pod.samples * served),
        _WAITS: Samples(pod.names, shared.waits),
    }


def contentions(pods: list[RunningPod], demands: list[Profile], machine: Machine) -> dict[str, NodeDemand]:
    by_node: dict[str, list[Profile]] = {}
    for pod, demand in zip(pods, demands, strict=True):
        by_node.setdefault(pod.node, []).append(demand)
    return {node: contention(here, machine) for node, here in by_node.items()}


@dataclass(slots=True)
class SimulatedPrometheus:
    """A `QuerySource` for one policy. While `down` is set, every query fails."""

    policy: Policy
    scraper: Scraper
    down: bool = False
    _names: dict[str, str] = field(init=False)
    _newest: dict[str, str] = field(init=False)

    def __post_init__(self) -> None:
        """Map each query's text to its name; if two queries have the same text, the first wins."""
        asked = reversed(all_queries(self.policy).items())
        self._names = {
            age_as_timestamp(name, form): name for name, text in asked for form in (text, lighter_form(text))
        }
        newest = (newest_queries(self.policy, resource) for resource in self.policy.signals.resources)
        self._newest = {text: name for some in newest for name, text in some.items() if text not in self._names}

    @property
    def dated(self) -> DateHeader | None:
        """Return None, meaning no clock skew, because the simulated Prometheus shares the cluster's clock."""
        return None

    def instant(self, query: str, at: float) -> Sequence[Series]:
        lately = _LATELY.search(query)
        if lately is not None:
            return self._places(at, float(lately[1]))
        if _MIXED_UP.search(query):
            return []  # only one cluster is simulated
        if (signal := screened_signal(query)) is not None:
            return self._changes(signal, at, offset=seconds(re.findall(r" offset (\w+)", query)[-1]))
        return self._evaluate(query, np.array([at]))

    def range(self, query: str, span: Span) -> Sequence[Series]:
        count = round((span.end - span.start) / span.step) + 1
        return self._evaluate(query, span.start + span.step * np.arange(count, dtype=np.float64))

    def close(self) -> None:
        """Do nothing: there is no connection to close."""

    def _evaluate(self, query: str, times: Floats) -> Sequence[Series]:
        if self.down:
            raise SourceUnreachable("the simulated Prometheus is down")
        name = self._names.get(query) or self._newest.get(query)
        if name is None and (title := title_of(query)) is not None:
            return self._for_objectives(*title.split(), times=times)
        if name is None and query == pod_pressure_query(self.policy):
            return self._pod_pressure(times)
        if name is None:
            raise QueryRefused(_BAD_REQUEST, f"the simulated Prometheus only supports the policy's queries: {query}")
        if self.scraper.replayed is not None:
            # A recording holds rates, but not the samples behind them.
            return [] if query in self._newest else self.scraper.replayed.evaluate(name, times)
        what = _QuerySpec.of(name, self.policy)
        if query in self._newest:
            what = replace(what, window=0.0, lookback=what.window)
        if query.startswith(_OF_METRICS_SERVER):  # it serves its newest sample, however old that is
            what = replace(what, window=0.0)
        if what.age or not what.window:
            moments, objects, values = self.scraper.table(what.metric, after=times[0] - what.lookback)
            found = _newest(moments, values, times, taken=what.age, lookback=what.lookback)
        else:
            moments, objects, values = self.scraper.table(what.metric, after=times[0] - what.window)
            found = self._rates(moments, values, times, window=what.window)
        return series_of(map(what.labels, objects), times, found)

    def _pod_pressure(self, times: Floats) -> Sequence[Series]:
        if self.scraper.replayed is not None or not self.scraper.has_pod_pressure:
            return []  # it is not recorded
        like_usage = _QuerySpec.of(f"{CPU}.pod", self.policy)
        moments, pods, values = self.scraper.table(_WAITS, after=times[0] - like_usage.window)
        rates = self._rates(moments, values, times, window=like_usage.window)
        return series_of(map(like_usage.labels, pods), times, rates)

    def _rates(self, moments: Floats, values: Floats, times: Floats, *, window: float) -> Floats:
        """Return the mean of the samples in each window, or NaN. Unlike for a real rate, one sample is enough."""
        totals = np.zeros((len(times), 2, values.shape[1]))
        first = np.searchsorted(moments, times - window, side="right")
        last = np.searchsorted(moments, times, side="right")
        known = np.isfinite(values)
        # A last row of zeros stands for the scrapes beyond a window's end.
        terms = np.zeros((len(values) + 1, 2, values.shape[1]))
        terms[:-1, 0] = np.where(known, values, 0.0)
        terms[:-1, 1] = known
        rows = first + np.arange((last - first).max(initial=0))[:, None]
        # One addition per scrape of a window, because matrix products round differently across machines.
        for scrapes in np.where(rows < last, rows, -1):
            totals += terms[scrapes]
        sums = totals[:, 0]
        counts = totals[:, 1]
        found: Floats = np.divide(sums, counts, out=np.full(sums.shape, np.nan), where=counts > 0)
        return found

    def _changes(self, signal: str, at: float, *, offset: float) -> Sequence[Series]:
        """Answer a screen with every node's change for the worse. The reader drops the small ones."""
        resource, _, measured = signal.rpartition(".")
        if (query := self.policy.signals.queries(resource).get(measured)) is None:
            return []  # the kernel's memory is not simulated
        times = np.array([at - offset, at])
        sign = -1 if measured == "available" else 1
        return [
            Series(
                series.labels,
                [at],
                [sign * (series.values[1] - series.values[0]) if len(series.values) > 1 else np.inf],
            )
            for series in self._evaluate(query, times)
            if len(series.values) > 1 or (len(series.values) and sign < 0)
        ]

    def _for_objectives(self, source: str, what: str, *, times: Floats) -> Sequence[Series]:
        """Answer a query for objectives in one line. Every service has enough requests for the shortest range.

        Percentiles are exact, so the answer for `bounds` names pods, but no buckets.
        """
        if (source, what) == ("pods", "names"):
            named = {"__name__": f"{ISTIO_METRIC}_bucket"}
            found_pods = self._for_objectives("istio", "bounds", times=times)
            return [series._replace(labels={**series.labels, **named}) for series in found_pods]
        if source not in _FOR_OBJECTIVES:
            return []
        metric, scale = _FOR_OBJECTIVES[source]
        moments, pods, values = self.scraper.table(metric, after=times[0] - RANGES[1])
        found = _newest(moments, values * scale, times, taken=what == "times", lookback=RANGES[1])
        signals = self.policy.signals
        labels = _labelled(signals.namespace_label[0], signals.pod_label[0], RANGE_LABEL)
        suffix = f"/{RANGES[0]:g}"
        return series_of((labels(pod + suffix) for pod in pods), times, found)

    def _places(self, at: float, window: float) -> Sequence[Series]:
        """Return one series for each (pod, node) pair that was scraped within the window."""
        signals = self.policy.signals
        recent = {id(scrape.places): scrape.places for scrape in self.scraper.seen() if at - window < scrape.at <= at}
        where = {place: None for places in recent.values() for place in places.items()}
        if self.scraper.replayed is not None:
            where = dict.fromkeys(self.scraper.replayed.pod_nodes().items())
        names = signals.namespace_label[0], signals.pod_label[0], signals.node_label[0]
        return [Series(dict(zip(names, (*pod.split("/"), node), strict=True)), [at], [1.0]) for pod, node in where]


@dataclass(frozen=True, slots=True, kw_only=True)
class _QuerySpec:
    """How to answer a named query: with the mean of `metric` over `window` or, if `age` is set, with its sample age.

    A `window` of 0 selects the newest sample within `lookback`. `labels` turns the name of a node, pod or workload into
    the series labels that the policy expects.
    """

    metric: str
    window: float
    age: bool
    labels: Callable[[str], dict[str, str]]
    lookback: float = _LOOKBACK_DELTA

    @staticmethod
    def of(name: str, policy: Policy) -> _QuerySpec:
        signals = policy.signals
        pod = signals.namespace_label[0], signals.pod_label[0]
        if name.startswith("slo/"):
            return _QuerySpec(metric=LATENCY, window=0.0, age=is_age(name), labels=_labelled(*pod))
        resource, _, field = name.rpartition(".")
        by_field = {"age": ((signals.node_label[0],), "node"), "pod_age": (pod, "pod"), "pod": (pod, "pod")}
        workload = signals.namespace_label[0], signals.workload_label[0]
        by_field |= {"workload": (workload, "workload"), "history": (workload, "history")}
        labels, measured = by_field.get(field, ((signals.node_label[0],), field))
        window = signals.resources[resource].rate_window
        age = is_age(name)
        labelled = _labelled(*labels)
        if not is_working_set(resource, signals.resources[resource]):
            prefix = DEMAND if resource == CPU and "schedstat" in (signals.resources[CPU].node or "") else resource
            return _QuerySpec(metric=f"{prefix}.{measured}", window=window, age=age, labels=labelled)
        lookback = window if window and not age else _LOOKBACK_DELTA  # as the presets' `last_over_time`
        return _QuerySpec(metric=f"{WORKING_SET}.{measured}", window=0.0, age=age, labels=labelled, lookback=lookback)


@cache
def _labelled(*labels: str) -> Callable[[str], dict[str, str]]:
    return lru_cache(maxsize=_MOST_SERIES)(lambda name: dict(zip(labels, name.split("/"), strict=True)))


def _newest(moments: Floats, values: Floats, times: Floats, *, taken: bool, lookback: float) -> Floats:
    """Return the newest sample at each time. With `taken`, return its timestamp instead, for age queries."""
    if not len(moments):
        return np.full((len(times), values.shape[1]), np.nan)
    # For each scrape and object, the last scrape up to it that has a sample; -1 for none.
    latest = np.maximum.accumulate(np.where(np.isfinite(values), np.arange(len(moments))[:, None], -1))
    scrapes = np.searchsorted(moments, times, side="right") - 1
    rows = latest[scrapes]
    usable = (scrapes >= 0)[:, None] & (rows >= 0) & (moments[rows] > (times - lookback)[:, None])
    return np.where(usable, moments[rows] if taken else values[rows, np.arange(values.shape[1])], np.nan)


def series_of(labels: Iterable[Mapping[str, str]], times: Floats, found: Floats) -> Sequence[Series]:
    """Return one series for each column of `found`, omitting missing samples."""
    rows = np.ascontiguousarray(found.T)
    known = np.isfinite(rows)
    moments = times[known.nonzero()[1]]
    return ColumnarSeries.of(Columns([*labels], known.sum(axis=1), moments, rows[known]))


class SequentialQueries:
    """Runs queries sequentially in the calling thread, as simulated queries take no time."""

    def ask(self, queries: Mapping[str, str], ask: RunQuery, /) -> dict[str, Sequence[Series] | QueryFailure]:
        """Return each query's result by name."""
        return {name: self._one(text, ask) for name, text in queries.items()}

    def close(self) -> None:
        """Do nothing: there are no threads to stop."""

    def _one(self, text: str, ask: RunQuery) -> Sequence[Series] | QueryFailure:
        try:
            return ask(text)
        except QueryError as problem:
            return QueryFailure(str(problem))


def simulated_reader(policy: Policy, scraper: Scraper, inventory: InventoryProvider, clock: Clock) -> PrometheusReader:
    """Return Bayplan's real signal reader, connected to the simulated Prometheus."""
    source = SimulatedPrometheus(policy, scraper)
    reader = ScreeningReader(policy, source, inventory, clock=clock, asker=SequentialQueries())
    if scraper.replayed is not None:
        reader.objective_reader = RecordedObjectiveReader(policy, scraper.replayed.evaluate)
    return reader


def extender_reader(
    policy: Policy, scraper: Scraper, inventory: InventoryProvider, clock: Clock
) -> SubprocessSignalReader:
    """Return the extender's signal reader, with its child in this process and on the simulated Prometheus."""

    def start(text: str) -> Respond:
        return ReadServer(lambda known: simulated_reader(received_policy(text), scraper, known, clock)).respond

    return SubprocessSignalReader(policy, inventory, start_worker=lambda _module: InProcessWorker(start))


class InProcessSlacks(SlackPoller):
    """Computes objective slack with the extender's real code, but in this process instead of a child process."""

    def __init__(
        self,
        policy: Policy,
        scraper: Scraper,
        pods: Callable[[], Iterable[Pod]],
        clock: Clock,
        *,
        by_workload: bool = True,
    ) -> None:
        def start(settings: Mapping[str, Any]) -> Respond:
            sent = received_policy(settings["policy"])
            return SlackAggregator(sent, SimulatedPrometheus(sent, scraper), by_workload=settings["byWorkload"]).respond

        super().__init__(
            policy, pods, clock=clock, by_workload=by_workload, start_worker=lambda _module: InProcessWorker(start)
        )

    def newest(self) -> NodeSlacks:
        """Poll first, since no thread does."""
        self.fold()
        return super().newest()
