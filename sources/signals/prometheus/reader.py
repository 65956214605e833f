"""A `SignalReader` for Prometheus: runs the policy's queries in parallel and returns grids with sample ages.

A failed query affects only its own signal and raises no exception.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Final, Protocol

import numpy as np

from policies.model.policy import Policy, with_rate_windows
from policies.objectives.latency_objectives import WorkloadObjectives
from policies.values.messages import RemarkCause, prefixed, with_cause
from policies.values.signals import Floats, Grid, ResourceReadings, SignalHistory, Traces, Undecided, UseHistory
from sources.prometheus.responses import DateHeader, Series, Span
from sources.runtime import Clock, SystemClock
from sources.signals import background, queries
from sources.signals.grids import NodeNameResolver, SampleTable, align_to_step, grid_of
from sources.signals.history import HistoryCache
from sources.signals.objectives.latency import LatencyReader
from sources.signals.objectives.latency_queries import throttled_share
from sources.signals.objectives.latency_readings import ObjectiveReader, Reading, in_force, unreadable, with_readings
from sources.signals.prometheus.allocatable import share_of_allocatable
from sources.signals.prometheus.node_selectors import on_sampled_nodes
from sources.signals.prometheus.resolvers import NameResolvers
from sources.signals.prometheus.rounds import NODE_FIELDS, TRACES, QueryRound
from sources.signals.prometheus.scrape_intervals import ScrapeIntervals
from sources.signals.queries import (
    CLUSTER_LABELS,
    QueryFailure,
    QueryRunner,
    RunQuery,
    SampleSource,
    ThreadedQueryRunner,
    describe_mixed_clusters,
    duplicate_objects_query,
    recent_labels_query,
    selectors,
)
from sources.signals.reader import NO_SERIES, HistoryScope, InventoryProvider, QueryErrorLog
from sources.signals.sample_log import evaluation_times
from sources.signals.stores import SignalStore, origin_key

# Tolerated clock skew: Date headers are truncated to seconds, and the query time is only a lower bound.
_MAX_CLOCK_SKEW: Final = 10.0
_POLL_PATIENCE: Final = 0.5  # seconds for which a poll may keep filling the history while fresh values wait
_OLDEST_WORKLOADS: Final = 600.0  # seconds; the extender remembers for longer which pods have come and gone
_SUMMED: Final = ("node", "pressure", "pod")
_POD_PRESSURE: Final = "cpu.pressure.pod"
_THROTTLED: Final = "cpu.throttled.pod"


class QuerySource(SampleSource, Protocol):
    """The part of `PrometheusSource` that readers use."""

    @property
    def dated(self) -> DateHeader | None: ...

    def close(self) -> None: ...


class PrometheusReader:
    """A `SignalReader` for Prometheus. By default, the queries of each read run in parallel."""

    def __init__(
        self,
        policy: Policy,
        source: QuerySource,
        inventory: InventoryProvider,
        *,
        clock: Clock | None = None,
        asker: QueryRunner | None = None,
    ) -> None:
        self._policy = self._given = policy
        self._source = source
        self._inventory = inventory
        self._clock = clock or SystemClock()
        self._asker = asker or ThreadedQueryRunner(timeout=policy.signals.prometheus.timeout, clock=self._clock)
        self._troubles = QueryErrorLog()
        self._minor_errors = QueryErrorLog()  # only logged: they stop nothing, and the next try may be days away
        # A caller with its own runner, such as the simulator, gets no work in the background.
        self._sampling = ScrapeIntervals(policy, source, self._clock, sample=self._sample, beside=asker is None)
        self._background = background.BackgroundTask() if asker is None else None
        self._workloads: SignalHistory | None = None
        self._windows: Mapping[str, float] = {}
        self._node_names = NodeNameResolver({}, ())
        self._caches: dict[str, HistoryCache] = {}
        self._store: SignalStore | None = None

    def keep_in(self, store: SignalStore) -> None:
        """Keep scrape intervals and the workloads' history in a store."""
        self._store = self._sampling.store = store

    def latest(self, at: float) -> SignalHistory:
        """Return the latest node and workload signals, as one column, with the workloads' history."""
        self._adapt_windows(at, provisional=True)
        signals = self._policy.signals
        beside = self._background
        if beside is None or not signals.calm_step or len(self._inventory().nodes) < background.FEWEST_NODES:
            return self._latest((*NODE_FIELDS, "workload"), at)
        # Queries over every pod may take so long that the nodes' values would go stale meanwhile.
        latest = self._latest(NODE_FIELDS, at)
        if not latest.lost:
            beside.run(lambda: self._read_workloads(at))
        return _with_workloads(latest, self._workloads)

    def _read_workloads(self, at: float) -> None:
        self._workloads = self._latest(("workload",), at)

    def _latest(self, fields: Iterable[str], at: float) -> SignalHistory:
        texts = queries.resource_queries(self._policy, fields)
        latest = self._history(self._reported(self._read_latest(texts, at)), workloads=True)
        resources = dict(latest.resources)
        failures = dict(latest.failures)
        for name, readings in latest.resources.items():
            query = f"{name}.history"
            if readings.workload and readings.workload.objects and self._policy.signals.resources[name].history:
                past = self._read_use_history(name, at, patience=_POLL_PATIENCE)
                # With the rows of the present, the workloads' names are sent to the extender only once.
                past = replace(past, row=readings.workload.row, values=past.of(readings.workload.objects))
                resources[name] = replace(readings, history=past)
                troubles = self._troubles.now()
                failures |= {failed: words for failed, words in troubles.items() if failed == query}
        return replace(latest, resources=resources, failures=failures)

    def history(self, at: float, *, span: float) -> SignalHistory:
        """Return node and objective signals over a span that ends within the last step.

        The results are discarded if Prometheus' clock is ahead: samples would look more recent than they are, and seem
        to postdate evictions that they do not reflect. A clock that is behind needs no check, as its samples look
        stale.
        """
        began = self._clock.monotonic() - self._inventory().age  # before any query, whose time would look like skew
        self._adapt_windows(at)
        texts = queries.resource_queries(self._policy, NODE_FIELDS) | queries.slo_queries(self._policy)
        found = self._reported(self._read_span(texts, at, span))
        objectives = in_force(self._inventory().workload_objectives)
        readings = self._read_objectives(objectives, found) if objectives else {}
        if (skew := self._clock_skew(at=at, began=began)) is not None:
            found = self._discard_results(found, skew)
            readings = dict.fromkeys(objectives, Reading(lack=skew))
        history = self._history(found, workloads=False)
        return with_readings(history, objectives, readings) if objectives else history

    def _clock_skew(self, *, at: float, began: float) -> str | None:
        """Return how far Prometheus' clock is ahead, if it is too far.

        A pause of this process since `at` looks the same. So the API server is asked for its time before that is said.
        """
        dated = self._source.dated
        ask_server_time = self._inventory().server_time
        suspicion = clock_skew(dated, at=at, began=began)
        if suspicion is None or ask_server_time is None or (server_time := ask_server_time()) is None:
            return suspicion
        return clock_skew(dated, at=server_time, began=self._clock.monotonic())

    def _read_objectives(self, objectives: WorkloadObjectives, load: QueryRound) -> Mapping[str, Reading]:
        if self._policy.signals.resources and load.errors and not load.tables:  # do not wait for it a second time
            return dict.fromkeys(objectives, Reading(lack=unreadable(next(iter(load.errors.values())))))
        return self._measure_objectives(objectives, load.times)

    def _measure_objectives(self, objectives: WorkloadObjectives, times: Floats) -> Mapping[str, Reading]:
        return self.objective_reader.read(objectives, times, whole=self._inventory().history is None)

    @cached_property
    def objective_reader(self) -> ObjectiveReader:
        """What measures objectives in one line."""
        return LatencyReader(self._given, self._source, self._asker)

    def newest(self, resource: str, at: float, *, nodes: Collection[str], span: float) -> SignalHistory:
        """Return some nodes' rates between successive samples."""
        texts = queries.newest_queries(self._policy, resource)
        times = self._times(at, span)
        history = SignalHistory(times=np.append(times[:-1], at), step=self._policy.signals.step)
        if not texts:
            return history
        # A range ends on a multiple of the step, which may be a sample too early.
        found = self._round(texts, history.times[-1:], self._for_nodes(nodes, self._at(at)))
        answered = {name: texts[name] for name in found.tables}
        past = self._round(answered, times, self._for_nodes(nodes, self._over(times))) if len(times) > 1 else found
        errors = (words for words in (past.errors | found.errors).values() if words != NO_SERIES)
        self._minor_errors.tell(f"{resource}.newest", next(errors, None))
        tables = {name: _ending_with(table, found.tables[name]) for name, table in past.tables.items()}
        readings = self._readings(replace(past, tables=tables), resource, workloads=False)
        return replace(history, resources={resource: readings})

    def present_load(self, nodes: Collection[str], at: float) -> SignalHistory:
        """Return every resource of some nodes, in one round of queries."""
        texts = queries.resource_queries(self._policy, NODE_FIELDS)
        found = self._round(texts, np.array([at]), self._for_nodes(nodes, self._at(at)))
        failed = (words for name, words in found.errors.items() if name not in found.tables)
        self._minor_errors.tell("present load", next(failed, None))
        return self._history(found, workloads=False)

    def pods(self, resource: str, at: float) -> Grid:
        self._adapt_windows(at)
        texts = queries.resource_queries(self._policy, ("pod", "pod_age"), resource=resource)
        found = self._read_pods(texts, at)
        if self._inventory().only_new_pods:
            texts = {name: text for name, text in texts.items() if found.errors.get(name) != NO_SERIES}
        self._reported(replace(found, texts=texts))
        return self._grid(found, f"{resource}.pod")

    def traces(self, resource: str, at: float, *, span: float) -> Traces | None:
        """Return pods' past usage of a resource, and the nodes that they ran on according to the series' labels."""
        self._adapt_windows(at)
        query = self._policy.signals.queries(resource).get("pod")
        return Traces() if query is None else self._read_traces(f"{resource}{TRACES}", query, at, span)

    def pod_pressure(self, at: float, *, span: float, limited: Collection[str] = ()) -> Traces:
        """Return pods' past CPU pressure, which kubelets export from Kubernetes 1.34 on."""
        if (query := queries.pod_pressure_query(self._policy)) is None:
            return Traces()
        name = _POD_PRESSURE
        times = self._times(at, span)
        found = self._round({name: query}, times, self._for_traced_pods(self._over(times)))
        self._minor_errors.tell(name, None if name in found.tables else found.errors.get(name))
        if name not in found.tables:
            return Traces()
        throttled = self._throttled(limited, times.item(-1)) if limited else {}
        return Traces(times=times, use=grid_of(found.tables[name], None), throttled=throttled)

    def _throttled(self, pods: Collection[str], at: float) -> dict[str, float]:
        grid = self._grid(self._instant({_THROTTLED: throttled_share(self._policy, pods)}, at), _THROTTLED)
        return {pod: grid.values.item(row, -1) for pod, row in grid.row.items()}

    def _sample(self, selector: str) -> Sequence[str]:
        return on_sampled_nodes(selector, self._policy, self._inventory().nodes)

    def _check_series(self, name: str, selector: str, ask: RunQuery) -> Sequence[Series]:  # noqa: ARG002  # for subclasses
        """Ask about enough of the series of the named query's selector to find those of other clusters."""
        return ask(selector)

    def _for_traced_pods(self, ask: RunQuery) -> RunQuery:
        """Return a function that runs a query for at least the pods in the inventory's `TraceScope`."""
        return ask

    def _for_nodes(self, nodes: Collection[str], ask: RunQuery) -> RunQuery:  # noqa: ARG002  # for subclasses
        """Return a function that runs a query for at least these nodes."""
        return ask

    def _undecided(self, scope: HistoryScope, newest: QueryRound) -> Undecided:
        """Return the objects whose past is needed.

        A node that a failed query has left unmeasured gives and gets no pod, whatever its past. Asking for it would
        only burden a server that is struggling already.
        """
        undecided = scope.undecided(self._history(newest, workloads=False))
        by_resource = {name: nodes - newest.unread(name, nodes) for name, nodes in undecided.resources.items()}
        return replace(undecided, resources=by_resource)

    def _read_latest(self, texts: dict[str, str], at: float) -> QueryRound:
        return self._instant(texts, at)

    def _read_span(self, texts: dict[str, str], at: float, span: float) -> QueryRound:
        return self._read_history(texts, at, span)

    def _read_history(self, texts: dict[str, str], at: float, span: float) -> QueryRound:
        return self._range(texts, at, span)

    def _read_pods(self, texts: dict[str, str], at: float) -> QueryRound:
        return self._instant(texts, at)

    def _read_traces(self, name: str, query: str, at: float, span: float) -> Traces | None:
        found = self._reported(self._range({name: query}, at, span))
        if name not in found.tables:
            return None
        use = grid_of(found.tables[name], None)
        nodes = self._pod_nodes(query, span, self._at(at)) if use.objects else {}
        return None if nodes is None else Traces(times=found.times, use=use, nodes=nodes)

    def _pod_nodes(self, query: str, span: float, ask: RunQuery) -> Mapping[str, frozenset[str]] | None:
        """Map each pod in a query's series to the nodes that it ran on.

        Returns {} if Prometheus rejects the query as invalid, and None if the query fails for another reason.
        """
        namings = self._resolvers()
        name = "traces.node"
        pods = namings.of("traces.pod")
        nodes = namings.of(name)
        text = recent_labels_query(query, (*pods.labels, *nodes.labels), window=span + self._policy.signals.step)
        answer = self._asker.ask({name: text}, ask)[name]
        self._troubles.tell(name, answer.words if isinstance(answer, QueryFailure) else None)
        if isinstance(answer, QueryFailure):
            return {} if answer.misread else None
        found: dict[str, set[str]] = {}
        for series in answer:
            pod = pods.known(series.labels)
            node = nodes.known(series.labels)
            if pod and node:
                found.setdefault(pod, set()).add(node)
        return {pod: frozenset(places) for pod, places in found.items()}

    def clusters(self, resources: Iterable[str], at: float, *, only_pods: bool = False) -> str | None:
        """Describe the first node or pod that has series from several clusters, or return None if there is none."""
        namings = self._resolvers()
        fields = ("pod",) if only_pods else _SUMMED
        checks = {
            f"{name} {selector}": (name, selector)
            for resource in resources
            for name, query in queries.resource_queries(self._policy, fields, resource=resource).items()
            for selector in selectors(query)
        }

        def query_of(name: str, selector: str) -> str:
            return duplicate_objects_query(selector, namings.of(name).labels, by=CLUSTER_LABELS)

        texts = {key: query_of(*check) for key, check in checks.items()}
        by_text = {texts[key]: check for key, check in checks.items()}

        def run(text: str) -> Sequence[Series]:
            name, selector = by_text[text]
            return self._check_series(name, selector, lambda some: self._source.instant(query_of(name, some), at))

        answers = self._asker.ask(texts, run)
        for name, answer in answers.items():
            query = name.partition(" ")[0]
            if not isinstance(answer, QueryFailure):
                words = describe_mixed_clusters(answer, namings.of(query))
            elif answer.misread:
                words = None
            else:
                words = with_cause(f"cannot check for series from other clusters: {answer.words}", RemarkCause.SIGNALS)
            if words is not None:
                return prefixed(query, words)
        return None

    def workloads(self, resource: str, at: float) -> Grid:
        self._adapt_windows(at)
        texts = queries.resource_queries(self._policy, ("workload",), resource=resource)
        return self._grid(self._reported(self._read_latest(texts, at)), f"{resource}.workload")

    def use_history(self, resource: str, at: float) -> UseHistory:
        """Return the workloads' past usage per replica. Only moments that have not been read before are queried."""
        self._adapt_windows(at)
        return self._read_use_history(resource, at, patience=self._policy.signals.prometheus.timeout)

    def _read_use_history(self, resource: str, at: float, *, patience: float) -> UseHistory:
        """Query unread moments, newest first, and start no further query after `patience` seconds."""
        name = f"{resource}.history"
        texts = queries.resource_queries(self._policy, ("history",), resource=resource)
        key = origin_key(self._policy, texts.get(name, ""))
        cache = self._caches.get(resource)
        if cache is None or cache.key != key:  # a window that was too short may have found nothing
            cache = self._caches[resource] = HistoryCache(name=name, key=key, store=self._store)
        cache.advance(at)
        until = self._clock.monotonic() + patience
        while texts and len(times := cache.next_query(at, nodes=len(self._inventory().nodes))):
            ask = self._at(float(times[0])) if len(times) == 1 else self._over(times, step=float(times[1] - times[0]))
            table = self._reported(self._round(texts, times, ask)).tables.get(name)
            if table is None:
                cache.fail(times, at=at)
                break
            cache.add(times, table.objects, table.values)
            if self._clock.monotonic() >= until:
                break
        cache.save()
        return cache.history

    def failures(self) -> dict[str, str]:
        """Return the current error of each query."""
        return dict(self._troubles.now())

    def close(self) -> None:
        self._sampling.close()
        self._asker.close()
        self._source.close()

    def _resolvers(self) -> NameResolvers:
        """Return name resolvers for the current `Inventory`, reindexing node addresses if the nodes have changed."""
        inventory = self._inventory()
        nodes = self._node_names
        if nodes.nodes != inventory.nodes:
            nodes = self._node_names = NodeNameResolver(dict(inventory.nodes), self._policy.signals.node_label)
        return NameResolvers(self._policy, inventory, nodes=nodes)

    def _adapt_windows(self, at: float, *, provisional: bool = False) -> None:
        """Adapt the queries' rate windows to the measured scrape intervals."""
        windows = self._sampling.windows(at, provisional=provisional)
        if windows != self._windows:
            # Another thread may be reading. Build the policy first, so that it changes together with the windows.
            policy = with_rate_windows(self._given, windows)
            self._windows = windows
            self._policy = policy

    def _instant(self, texts: dict[str, str], at: float) -> QueryRound:
        return self._round(texts, np.array([at]), self._at(at))

    def _range(self, texts: dict[str, str], at: float, span: float) -> QueryRound:
        times = self._times(at, span)
        return self._instant(texts, at) if len(times) == 1 else self._round(texts, times, self._over(times))

    def _times(self, at: float, span: float) -> Floats:
        step = self._policy.signals.step
        return evaluation_times(align_to_step(at, step), span=span, step=step)

    def _at(self, at: float) -> RunQuery:
        return lambda query: self._source.instant(query, at)

    def _over(self, times: Floats, *, step: float | None = None) -> RunQuery:
        span = Span(start=float(times[0]), end=float(times[-1]), step=step or self._policy.signals.step)
        return lambda query: self._source.range(query, span)

    def _round(self, texts: dict[str, str], times: Floats, ask: RunQuery) -> QueryRound:
        resolver = self._resolvers()
        answers = self._asker.ask({name: queries.age_as_timestamp(name, query) for name, query in texts.items()}, ask)
        found = QueryRound(texts=texts, tables={}, errors={}, times=times)
        found.add_answers(answers, resolver)
        return found

    def _reported(self, found: QueryRound) -> QueryRound:
        """Log the errors of a batch and keep them for `failures`."""
        troubles = {
            name: found.errors[name] if name in found.errors else found.tables[name].trouble for name in found.texts
        }
        # Do not repeat the warning for every batch while the source is down.
        said = not found.tables and set(troubles.values()) <= set(self._troubles.now().values())
        self._troubles.tell_all(troubles, said=said)
        return found

    def _discard_results(self, found: QueryRound, words: str) -> QueryRound:
        self._troubles.tell_all(dict.fromkeys(found.tables, words))
        return replace(found, tables={}, incomplete=set())

    def _history(self, found: QueryRound, *, workloads: bool) -> SignalHistory:
        troubles = self._troubles.now()
        failures = {name: troubles[name] for name in found.texts if name in troubles}
        return SignalHistory(
            times=found.times,
            step=self._policy.signals.step,
            resources={
                name: self._readings(found, name, workloads=workloads) for name in self._policy.signals.resources
            },
            slos={
                slo.name: self._grid(found, queries.slo_name(slo.name))
                for slo in self._policy.slos
                if queries.slo_name(slo.name) in found.texts
            },
            failures=failures,
            lost="" if found.tables else next(iter(failures.values()), ""),
            rate_windows=self._windows,
            borne=frozenset(found.incomplete).union(found.failed_io_queries(), filter(queries.is_optional, failures)),
        )

    def _readings(self, found: QueryRound, name: str, *, workloads: bool) -> ResourceReadings:
        signal = self._policy.signals.resources[name]
        node = self._grid(found, f"{name}.node")
        cache = None
        if signal.node_per == "allocatable":
            nodes = self._inventory().nodes
            available = None if signal.available is None else self._grid(found, f"{name}.available")
            node = share_of_allocatable(node, available, nodes, resource=name)
            if signal.cache is not None:
                cache = share_of_allocatable(self._grid(found, f"{name}.cache"), None, nodes, resource=name)
        return ResourceReadings(
            node=node,
            pressure=None if signal.pressure is None else self._grid(found, f"{name}.pressure"),
            cache=cache,
            workload=None if signal.workload is None or not workloads else self._grid(found, f"{name}.workload"),
        )

    def _grid(self, found: QueryRound, name: str) -> Grid:
        return found.grid(name, stale_after=self._policy.signals.stale_after)


def _with_workloads(latest: SignalHistory, earlier: SignalHistory | None) -> SignalHistory:
    """Return the nodes' readings with the workloads of an earlier read."""
    if earlier is None or not 0 <= (age := latest.times.item(-1) - earlier.times.item(-1)) <= _OLDEST_WORKLOADS:
        return latest
    resources = dict(latest.resources)
    for name, readings in earlier.resources.items():
        if readings.workload is not None:
            workload = replace(readings.workload, carried=readings.workload.carried + age)
            resources[name] = replace(resources[name], workload=workload, history=readings.history)
    return replace(latest, resources=resources, failures={**latest.failures, **earlier.failures})


def _ending_with(past: SampleTable, last: SampleTable) -> SampleTable:
    """Return a table whose last column is that of another."""
    newest = dict(zip(last.objects, last.values[:, -1].tolist(), strict=True))
    values = past.values.copy()
    values[:, -1] = [newest.get(name, np.nan) for name in past.objects]
    return replace(past, values=values, present=np.isfinite(values))


def clock_skew(dated: DateHeader | None, *, at: float, began: float) -> str | None:
    """Return a message if Prometheus' clock is too far ahead of the API server's.

    `at` is the API server's time at the moment when the local monotonic clock read `began`.
    """
    ahead = 0.0 if dated is None else dated.date - (at + dated.received - began)
    if ahead <= _MAX_CLOCK_SKEW:
        return None
    why = f"the clock of Prometheus is {ahead:.0f} s ahead of the API server's; the limit is {_MAX_CLOCK_SKEW:.0f} s"
    return with_cause(why, RemarkCause.CLOCK_SKEW)
