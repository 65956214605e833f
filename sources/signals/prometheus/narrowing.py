"""Restrict signal queries to the nodes and pods that a descheduler cycle or `explain` needs."""

import json
import math
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache, partial, reduce
from itertools import islice
from typing import Final
from urllib.parse import quote_plus

import numpy as np

from policies.model.policy import Policy
from policies.values.cluster import Node
from policies.values.signals import Floats, Traces, Undecided
from sources.prometheus.responses import QueryRefused, Series, SourceUnreachable, label_name
from sources.runtime import SystemClock
from sources.signals.grids import CADVISOR_NAMESPACE, SampleTable, grid_of
from sources.signals.objectives.latency_queries import any_of, title_of
from sources.signals.prometheus.calm_nodes import ScreeningReader
from sources.signals.prometheus.node_selectors import node_pattern
from sources.signals.prometheus.resolvers import NameResolvers
from sources.signals.prometheus.rounds import NODE_FIELDS, QueryRound
from sources.signals.queries import (
    QueryFailure,
    RunQuery,
    ThreadedQueryRunner,
    age_as_timestamp,
    is_age,
    is_overloaded,
    selectors,
    slo_name,
    suppress_refusal,
    with_matcher,
    without_any_value,
)
from sources.signals.reader import HistoryScope, Inventory

_MOST_NAMES: Final = 200  # more pods are matched by their common prefixes, to keep the URL short
_FEWEST_NODES: Final = 50  # in a smaller cluster, further requests cost more than the samples that they save
MOST_OBJECTS: Final = 1_000  # that a cycle selects by name
_NAMED_PODS_PER_NODE: Final = 5  # if that is more; a move needs the memory of each candidate and four of its siblings
_MANY_NODES: Final = 500  # with more, a query over all pods takes Prometheus seconds
_SAMPLED_NODES: Final = 50
_MOST_BATCHES: Final = 8
_BATCHES_AT_ONCE: Final = 4  # one after the other, a slow server's answers would be stale before the last has come
_LONGEST_QUERY: Final = 7_000  # URL-encoded; common proxies refuse a request line above 8 KiB
# Functions of PromQL and MetricsQL whose value at one time depends on where the range query starts.
_FROM_START: Final = re.compile(
    r"(?i)\b(?:start|range|range_\w+|running_\w+|keep_last_value|interpolate|smooth_exponential|remove_resets)\s*\("
)
_EVERY_CPU: Final = re.compile(r"node_(?:cpu|schedstat)_(?!.*\bcpu\b)", re.DOTALL)
_KEEP: Final = "bayplan_keep"


def narrow(query: str, labels: Collection[str], pattern: str) -> str:
    """Restrict a query to the series in which one of `labels` matches the regular expression `pattern`.

    Where doing so cannot change the values, the matcher is added to the query's selectors, so that Prometheus reads
    only the matching series. Otherwise Prometheus evaluates the whole query and then filters the result.
    """
    quoted = json.dumps(pattern)
    if kept := _preserved(query, frozenset(labels)):
        return " or ".join(f"(\n{with_matcher(query, f'{label_name(label)}=~{quoted}')}\n)" for label in kept)
    for label in labels:
        query = f'label_replace(\n{query}\n, "{_KEEP}", "1", "{label}", {quoted})'
    return f'{query} and on ({_KEEP}) label_replace(vector(1), "{_KEEP}", "1", "", "")'


@lru_cache
def _preserved(query: str, labels: frozenset[str]) -> Sequence[str]:
    from sources.signals.promql.pushdown import preserved_labels  # noqa: PLC0415  # 4 MB, needed only for narrowing

    return preserved_labels(query, labels)


def sample_nodes(nodes: Mapping[str, Node]) -> Mapping[str, Node]:
    """Return the nodes that stand for the cluster in checks of pods' series: all, or some of many, evenly spaced."""
    if len(nodes) < _MANY_NODES:
        return nodes
    ready = sorted(name for name, node in nodes.items() if node.ready)
    return {name: nodes[name] for name in ready[:: max(1, len(ready) // _SAMPLED_NODES)]}


def _pod_pattern(pods: Collection[str], *, most: float = _MOST_NAMES) -> str:
    names = {pod.partition("/")[2] for pod in pods}
    return any_of(names) if len(names) <= most else f"({any_of(name.rsplit('-', 1)[0] for name in names)}).*"


def _batches(
    query: str, labels: Collection[str], names: Collection[str], pattern: Callable[[list[str]], str]
) -> list[str]:
    """Split a query into narrower ones that each fit in a URL and together cover `names`.

    Returns an empty list if that would take too many queries.
    """
    ordered = sorted(names)
    count = 1
    most = _MOST_BATCHES if _preserved(query, frozenset(labels)) else 1  # else each batch evaluates the whole query
    while count <= min(most, len(ordered)):
        texts = [narrow(query, labels, pattern(ordered[first::count])) for first in range(count)]
        if all(len(quote_plus(text)) <= _LONGEST_QUERY for text in texts):
            return texts
        count *= 2
    return []


class NarrowingReader(ScreeningReader):
    """A Prometheus reader that, in large clusters, queries only the nodes and pods that the caller needs.

    Without `signals.calmStep` it keeps no samples, so late or corrected ones are used as soon as Prometheus has them.
    """

    def _read_span(self, texts: dict[str, str], at: float, span: float) -> QueryRound:
        if any(_FROM_START.search(text) for name, text in texts.items() if not name.startswith("slo/")):
            return self._range(texts, at, span)
        return super()._read_span(texts, at, span)

    def _are_many(self, nodes: Collection[str]) -> bool:
        return len(nodes) > MOST_OBJECTS or super()._are_many(nodes)

    def _read_history(self, query_texts: dict[str, str], at: float, span: float) -> QueryRound:
        scope = self._inventory().history
        times = self._times(at, span)
        if (
            scope is not None
            and self._large
            and len(times) > scope.objective_evaluations
            and not any(map(_FROM_START.search, query_texts.values()))
        ):
            for _ in range(2 if self._many else 1):  # the samples of a slow recording rule often arrive between reads
                if found := self._read_undecided(query_texts, times, scope):
                    return found
        return super()._read_history(query_texts, at, span)

    def _read_undecided(self, query_texts: dict[str, str], times: Floats, scope: HistoryScope) -> QueryRound | None:
        """Read every object's latest value, then the full history wherever that value is not enough for a decision.

        Returns None if the two disagree: samples arrived in between, or the answer depends on range or narrowing.
        """
        texts = {name: age_as_timestamp(name, query) for name, query in query_texts.items()}
        of_slos = {text for name, text in texts.items() if name.startswith("slo/")}
        last = times[-scope.objective_evaluations :]
        recent = self._round(query_texts, last, lambda text: self._over(last if text in of_slos else last[-1:])(text))

        undecided = self._undecided(scope, recent)
        wanted = _by_query(undecided, recent.tables)
        for name, node in islice(_witnesses(recent), 1):
            wanted[name] = wanted.get(name, frozenset()) | {node}
        run: dict[str, RunQuery] = {}
        for name, objects in wanted.items():
            shared = texts[name] in run  # equal queries are sent once, and that answer must serve both
            run[texts[name]] = self._over(times) if shared else self._only(name, objects, self._over(times))
        older = self._round({name: query_texts[name] for name in wanted}, times, lambda text: run[text](text))
        older = older.only_complete()

        if not all(_agree(recent.tables[name], table, wanted[name]) for name, table in older.tables.items()):
            return None
        tables = {
            name: _extended(table, older.tables.get(name), wanted.get(name, ()), columns=len(times))
            for name, table in recent.tables.items()
        }
        errors = {name: text for name, text in recent.errors.items() if name not in tables or not tables[name].objects}
        errors |= {name: recent.errors[name] for name in recent.incomplete}
        found = QueryRound(
            texts=dict(query_texts), tables=tables, errors=errors, times=times, incomplete=recent.incomplete
        )
        for name in wanted.keys() - older.tables.keys():
            found.fail_for(wanted[name], name, older.errors[name])
        return found

    def _check_series(self, name: str, selector: str, ask: RunQuery) -> Sequence[Series]:
        inventory = self._inventory()
        if not self._many:
            return ask(selector)
        if name.endswith(".pod"):
            pods = inventory.pods
            return self._only(name, pods, ask)(selector) if isinstance(pods, Collection) else ask(selector)
        if _EVERY_CPU.match(selector):
            return ask(with_matcher(selector, 'cpu=~"0|"'))
        if not selector.startswith("container_") or inventory.traces is None:
            return ask(selector)
        # Pods' rows are read on the nodes that may give a pod. Elsewhere the kubelet's own row stands for them.
        age = self._policy.signals.queries(name.rpartition(".")[0]).get("age", "")
        kubelets = next((candidate for candidate in selectors(age) if candidate.startswith("machine_")), None)
        if kubelets is None:
            return ask(selector)
        return [*self._only(name, inventory.traces.nodes, ask)(selector), *ask(kubelets)]

    def _for_traced_pods(self, ask: RunQuery) -> RunQuery:
        scope = self._inventory().traces
        return self._only("traces.pod", scope.pods, ask) if scope and self._large else ask

    def _for_nodes(self, nodes: Collection[str], ask: RunQuery) -> RunQuery:
        return self._only("newest.node", nodes, ask)

    def _read_pods(self, texts: dict[str, str], at: float) -> QueryRound:
        pods = self._inventory().pods
        most = _most_pods(self._inventory())
        if not (self._large and texts and isinstance(pods, Collection) and len(pods) <= most):
            return super()._read_pods(texts, at)
        whole = self._at(at)
        narrowed = self._only(next(iter(texts)), pods, whole)
        if self._many:
            return self._round(texts, np.array([at]), narrowed)
        # Without any match, the whole answer shows whether the policy names the wrong labels.
        return self._round(texts, np.array([at]), lambda text: narrowed(text) or whole(text))

    def _read_traces(self, name: str, query: str, at: float, span: float) -> Traces | None:
        """Read past usage only for the pods in the inventory's `TraceScope`, rather than for the whole cluster."""
        scope = self._inventory().traces
        times = self._times(at, span)
        if scope is None or not self._large or len(times) == 1:
            return super()._read_traces(name, query, at, span)
        # `_pod_nodes` ignores the series that name no pod.
        of_nodes = reduce(without_any_value, self._policy.signals.pod_label, query) if self._many else query
        nodes = self._pod_nodes(of_nodes, span, self._only("traces.node", scope.nodes, self._at(at)))
        if nodes is None:
            return None
        pods = {*nodes, *scope.pods}
        if not pods:
            self._troubles.tell(name, None)
            return Traces(times=times)
        found = self._reported(self._round({name: query}, times, self._only(name, pods, self._over(times))))
        return Traces(times=times, use=grid_of(found.tables[name], None), nodes=nodes) if found.tables else None

    @property
    def _large(self) -> bool:
        return len(self._inventory().nodes) >= _FEWEST_NODES

    @property
    def _many(self) -> bool:
        return len(self._inventory().nodes) >= _MANY_NODES

    def _only(self, name: str, objects: Collection[str], ask: RunQuery) -> RunQuery:
        return only_for(objects, ask, name=name, policy=self._policy, inventory=self._inventory())


def only_for(objects: Collection[str], ask: RunQuery, *, name: str, policy: Policy, inventory: Inventory) -> RunQuery:
    """Return a function that runs the named query, restricted to `objects` where possible."""
    return partial(_Selection(policy, inventory, name, objects).ask_in_batches, ask=ask)


class _Selection:
    """The nodes or pods to which one named query is restricted."""

    def __init__(self, policy: Policy, inventory: Inventory, name: str, objects: Collection[str]) -> None:
        resolver = NameResolvers(policy, inventory).of(name)
        self._kind = resolver.what
        self._nodes = inventory.nodes
        self._objects = objects
        self._most = MOST_OBJECTS if self._kind == "node" else _most_pods(inventory)
        self._labels = [
            label for label in resolver.labels if label not in (*policy.signals.namespace_label, CADVISOR_NAMESPACE)
        ]

    def narrow(self, query: str) -> str:
        """Return one restricted query, however long it is."""
        return query if self._kind == "workload" else narrow(query, self._labels, self._pattern(self._objects))

    def _by_name(self, query: str) -> str:
        """Return one query that names every object, which Prometheus answers from its index."""
        if self._kind == "node":
            return self.narrow(query)
        quoted = json.dumps(_pod_pattern(self._objects, most=math.inf))
        return " or ".join(
            f"(\n{with_matcher(without_any_value(query, label), f'{label_name(label)}=~{quoted}')}\n)"
            for label in _preserved(query, frozenset(self._labels))
        )

    def ask_in_batches(self, query: str, ask: RunQuery) -> Sequence[Series]:
        """Run restricted queries that fit in a URL, or else the whole query.

        With many nodes each request is costly and the whole query may time out, so one long query is tried first.
        """
        if self._kind == "workload" or len(self._objects) > self._most:
            return ask(query)
        if not self._objects:
            return []
        if len(self._nodes) >= _MANY_NODES and _preserved(query, frozenset(self._labels)):
            with suppress_refusal(), suppress(SourceUnreachable):  # a proxy may also drop the connection
                return ask(self._by_name(query))
        if texts := _batches(query, self._labels, self._objects, self._pattern):
            with suppress_refusal(), ThreadPoolExecutor(_BATCHES_AT_ONCE, thread_name_prefix="batch") as pool:
                return _distinct(pool.map(ask, texts) if len(texts) > 1 else map(ask, texts))
        return ask(query)

    def _pattern(self, names: Collection[str]) -> str:
        if self._kind == "node":
            return node_pattern(self._nodes[name] for name in names if name in self._nodes)
        return _pod_pattern(names)


def _most_pods(inventory: Inventory) -> int:
    return max(MOST_OBJECTS, _NAMED_PODS_PER_NODE * len(inventory.nodes))


def _distinct(answers: Iterable[Sequence[Series]]) -> Sequence[Series]:
    """Merge the results of several batches, dropping duplicate series."""
    found: list[Series] = []
    for answer in answers:
        seen = {frozenset(series.labels.items()) for series in found}
        found += [series for series in answer if frozenset(series.labels.items()) not in seen]
    return found


def _by_query(undecided: Undecided, names: Collection[str]) -> dict[str, frozenset[str]]:
    """Map each query in `names` to the objects whose full history is needed, omitting queries with none."""
    found = {f"{name}.{field}": nodes for name, nodes in undecided.resources.items() for field in NODE_FIELDS}
    found |= {slo_name(name) + field: objects for name, objects in undecided.slos.items() for field in ("", ".age")}
    return {name: objects for name, objects in found.items() if objects and name in names}


def _witnesses(recent: QueryRound) -> Iterator[tuple[str, str]]:
    """Yield the name of each query for the age of node samples, together with one node from its result.

    The caller reads that node's full history to test whether a query's range affects its newest point. VictoriaMetrics,
    for example, may repeat an older point at the end of a range.
    """
    for name, table in recent.tables.items():
        if is_age(name) and not name.startswith("slo/") and table.objects:
            yield name, table.objects[0]


def _agree(first: SampleTable, second: SampleTable, objects: Collection[str]) -> bool:
    """Return whether two tables have the same latest values for some objects, up to rounding errors."""
    newest = (dict(zip(table.objects, table.values[:, -1].tolist(), strict=True)) for table in (first, second))
    ours, theirs = ([values.get(name, np.nan) for name in objects] for values in newest)
    return np.allclose(ours, theirs, rtol=1e-9, atol=1e-12, equal_nan=True)


def _extended(recent: SampleTable, older: SampleTable | None, objects: Collection[str], *, columns: int) -> SampleTable:
    """Merge recent and older samples into one table that covers the whole span.

    The rows of `objects` come from `older`. All other rows have only their recent samples.
    """
    taken = {} if older is None else {name: row for row, name in enumerate(older.objects) if name in objects}
    names = tuple(dict.fromkeys((*recent.objects, *taken)))
    values = np.full((len(names), columns), np.nan)
    present = np.zeros((len(names), columns), np.bool_)
    corner = np.s_[: len(recent.objects), columns - recent.values.shape[1] :]
    values[corner] = recent.values
    present[corner] = recent.present
    if older is None:
        return replace(recent, values=values, present=present)
    ours = [row for row, name in enumerate(names) if name in taken]
    theirs = [taken[names[row]] for row in ours]
    values[ours] = older.values[theirs]
    present[ours] = older.present[theirs]
    return SampleTable(objects=names, values=values, present=present, trouble=recent.trouble or older.trouble)


class NarrowedQueryRunner(ThreadedQueryRunner):
    """A query runner that restricts each query to a few objects.

    Node queries cover the nodes in `inventory`. Pod usage queries cover the pods in `residents`, and objective queries
    cover the pods in `replicas`.
    """

    def __init__(
        self, policy: Policy, inventory: Inventory, *, residents: Collection[str], replicas: Collection[str]
    ) -> None:
        super().__init__(timeout=policy.signals.prometheus.timeout, clock=SystemClock())
        self._policy = policy
        self._inventory = inventory
        self._residents = residents
        self._replicas = replicas

    def ask(self, queries: Mapping[str, str], ask: RunQuery) -> dict[str, Sequence[Series] | QueryFailure]:
        """Run each query in its narrowed form, or in smaller parts if the server refuses that."""
        if "traces.node" in queries:  # where departed pods ran: only running ones are read here
            return {"traces.node": []}
        if all(map(title_of, queries.values())):  # those for objectives in one line already name their pods
            return super().ask(queries, ask)
        selections = {name: self._selection(name) for name in queries}
        narrowed = {name: selections[name].narrow(query) for name, query in queries.items()}
        names = {text: name for name, text in narrowed.items()}

        def run(text: str) -> Sequence[Series]:
            name = names[text]
            try:
                return ask(text)
            except QueryRefused as refusal:
                if is_overloaded(refusal):
                    raise
                return selections[name].ask_in_batches(queries[name], ask)

        return super().ask(narrowed, run)

    def _selection(self, name: str) -> _Selection:
        objects: Collection[str] = self._replicas if name.startswith("slo/") else self._residents
        if NameResolvers(self._policy, self._inventory).of(name).what == "node":
            objects = self._inventory.nodes
        return _Selection(self._policy, self._inventory, name, objects)
