"""Read what nodes and pods have used over days, with no policy: from a Prometheus, or else only for the present."""

import math
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any, Final, NamedTuple, Protocol

import numpy as np

from policies.values.cluster import Cluster, Node
from policies.values.formatting import format_count
from policies.values.pods import live_pods
from policies.values.resources import CPU, MEMORY, parse_quantity
from policies.values.signals import Floats
from sources.prometheus.responses import QueryError, QueryRefused, Series, SourceTimedOut, Span
from sources.signals.grids import NodeNameResolver, align_to_step
from sources.signals.prometheus.narrowing import narrow
from sources.signals.prometheus.node_selectors import node_pattern
from sources.signals.prometheus.reader import QuerySource
from sources.signals.promql.own_series import OwnSeries, find_own_series
from sources.signals.queries import with_matcher

RESOURCES: Final = (CPU, MEMORY)
FINEST_STEP: Final = 300.0
_MOST_CELLS: Final = 1_000_000  # nodes times steps; 200 nodes over 7 days have 400,000
_STEPS_PER_QUERY: Final = 144  # keeps 200 nodes of 64 cores far below Prometheus' default of 50 million samples
_FEWEST_STEPS: Final = 4
_ENOUGH_PODS: Final = 0.8  # arbitrary: a few pods are always too new to have a sample
_FILLED: Final = 0.9
_PARALLEL: Final = 4
_NODE_LABELS: Final = ("node", "instance", "kubernetes_node")
_NODE: Final = ", ".join(_NODE_LABELS)
_POD: Final = f"namespace, pod, {_NODE}"


def _pod_query(samples: str) -> str:
    """Build a query for each pod's use. Duplicate series count once, and the pod's own row serves if it is alone."""
    containers = samples.format('container!="",container!="POD",pod!=""')
    whole = samples.format('container="",pod!=""')
    return f"sum by ({_POD}) (max by ({_POD}, container) ({containers})) or max by ({_POD}) ({whole})"


_POD_QUERIES: Final = {
    CPU: _pod_query("rate(container_cpu_usage_seconds_total{{{}}}[5m])"),
    MEMORY: _pod_query("container_memory_working_set_bytes{{{}}}"),
}


class _NodeQuery(NamedTuple):
    text: str
    is_share: bool = False  # otherwise cores or bytes, which are divided by the node's allocatable


def _idle_share(function: str) -> str:
    return f'avg by ({_NODE}) (sum without (mode) ({function}(node_cpu_seconds_total{{mode=~"idle|iowait"}}[5m])))'


# In each group the cheapest query comes first, and one is chosen. A node counts at the highest of its groups.
_CPU_QUERIES: Final = (
    # rate() finds too little idle time where a series begins or has a gap, and deriv() where a counter resets.
    _NodeQuery(
        f'1 - max by ({_NODE}) ({_idle_share("rate")} or label_replace({_idle_share("deriv")}, "of", "slope", "", ""))',
        is_share=True,
    ),
    _NodeQuery(f'max by ({_NODE}) (rate(container_cpu_usage_seconds_total{{id="/"}}[5m]))'),
    _NodeQuery(f"sum by ({_NODE}) ({_POD_QUERIES[CPU]})"),
)
# The kubelet evicts once the pods use all that is allocatable, however much the machine has left.
_PODS_MEMORY_QUERIES: Final = (
    _NodeQuery(f'max by ({_NODE}) (container_memory_working_set_bytes{{id=~".*/kubepods(.slice)?"}})'),
    # Without a range, a deleted pod counts beside its successor for five minutes. Only slow scrapes need that.
    _NodeQuery(f"sum by ({_NODE}) ({_pod_query('last_over_time(container_memory_working_set_bytes{{{}}}[90s])')})"),
    _NodeQuery(f"sum by ({_NODE}) ({_POD_QUERIES[MEMORY]})"),
)
_MACHINE_MEMORY_QUERIES: Final = (
    _NodeQuery(f"1 - min by ({_NODE}) (node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes)", is_share=True),
)
_NODE_QUERIES: Final = {CPU: (_CPU_QUERIES,), MEMORY: (_PODS_MEMORY_QUERIES, _MACHINE_MEMORY_QUERIES)}


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class NodeUse:
    """The used share of each node: by resource, a row for each of `times` and a column for each of `nodes`.

    NaN is a missing sample. `step` is 0 if only the present is known. `problems` says what could not be read.
    """

    nodes: tuple[str, ...]
    times: Floats
    step: float
    shares: Mapping[str, Floats]
    problems: tuple[str, ...] = ()


class PodUse(NamedTuple):
    """The cores or bytes that a pod used on one node at some times, with NaN where it had no sample."""

    pod: str
    node: str
    values: Floats


class UseSource(Protocol):
    """Where use comes from."""

    def of_nodes(self, past: float, report: Callable[[float], None]) -> NodeUse:
        """Return the nodes' use over the last `past` seconds, and call `report` with the share that has been read."""
        ...

    def of_pods(self, resource: str, times: Floats, *, node: str | None = None) -> list[PodUse]:
        """Return the use of the pods that existed at evenly spaced times, on one node or on all.

        Raises:
            QueryError: it cannot be read.
        """
        ...


def capacity(node: Node, resource: str) -> float:
    """Return a node's allocatable cores or bytes, or NaN if it has none."""
    return in_base_units(resource, node.allocatable[resource]) or math.nan


def in_base_units(resource: str, amount: int) -> float:
    """Convert a request or an allocatable amount to cores or bytes."""
    return amount / 1000 if resource == CPU else float(amount)


class PrometheusUse:
    """Use from the series of node_exporter and cAdvisor. Without a `selector`, one is found if any is needed.

    Raises:
        QueryError: Prometheus does not answer, or has no CPU use of this cluster's nodes.
    """

    def __init__(self, source: QuerySource, cluster: Cluster, *, selector: str | None = None) -> None:
        self.source = source
        self._cluster = cluster
        self._resolver = NodeNameResolver(cluster.nodes, _NODE_LABELS)
        self.selector, self._doubt = (
            OwnSeries(selector) if selector else find_own_series(source, cluster, self._resolver)
        )
        chosen = {name: [*filter(None, map(self._best_query, _NODE_QUERIES[name]))] for name in RESOURCES}
        self._queries = {name: queries for name, queries in chosen.items() if queries}
        if CPU not in self._queries:
            raise QueryError("it has no CPU use of this cluster's nodes, from node_exporter or cAdvisor")

    def nodes_with(self, series: str) -> set[str]:
        """Return the nodes that have some series now, by the labels that the presets keep.

        Raises:
            QueryError: Prometheus does not answer.
        """
        return self._measured_by(f"count by (node, instance) ({series})")

    def _measured_by(self, query: str) -> set[str]:
        series = self.source.instant(self._selected(query), self._cluster.now)
        return self._cluster.nodes.keys() & {self._resolver.known(single_series.labels) for single_series in series}

    def _selected(self, query: str) -> str:
        return with_matcher(query, self.selector) if self.selector else query

    def _best_query(self, queries: Sequence[_NodeQuery]) -> _NodeQuery | None:
        """Return the first query that measures most nodes, or else the one that measures the most."""
        best = None
        most = 0
        for query in queries:
            count = len(self._measured_by(query.text))
            best, most = (query, count) if count > most else (best, most)
            if 2 * most > len(self._cluster.nodes):
                break
        return best

    def of_nodes(self, past: float, report: Callable[[float], None]) -> NodeUse:
        """Return the nodes' use, as described in `UseSource`. A large cluster or a long past gets a coarser step."""
        nodes = tuple(sorted(self._cluster.nodes))
        step = FINEST_STEP * math.ceil(max(len(nodes), 100) * past / FINEST_STEP / _MOST_CELLS)
        times = align_to_step(self._cluster.now, 1.0) - step * np.arange(max(1, int(past / step)) - 1, -1, -1.0)
        shares = {name: np.full((len(times), len(nodes)), np.nan) for name in self._queries}
        jobs = [
            (name, slice(at, at + _STEPS_PER_QUERY)) for name in shares for at in range(0, len(times), _STEPS_PER_QUERY)
        ]

        strangers: set[frozenset[tuple[str, str]]] = set()

        def read(job: tuple[str, slice]) -> str | None:
            resource, rows = job
            try:
                shares[resource][rows] = self._node_shares(resource, nodes, times[rows], strangers)
            except QueryError as error:
                return f"part of the nodes' {resource} use could not be read: {error}"
            return None

        problems = []
        with ThreadPoolExecutor(_PARALLEL) as pool:
            for done, problem in enumerate(pool.map(read, jobs), start=1):
                problems.append(problem)
                report(done / len(jobs))
        if MEMORY not in shares:
            problems.append("Prometheus has no memory use of the nodes")
        told = [*filter(None, problems)][:1]
        if self._doubt:
            told.append(self._doubt)
        if strangers:
            told.append(
                f"left out: {format_count(len(strangers), 'node')} that Prometheus knows but the cluster does not"
            )
        return NodeUse(nodes=nodes, times=times, step=step, shares=shares, problems=tuple(told))

    def _node_shares(
        self, resource: str, nodes: Sequence[str], times: Floats, strangers: set[frozenset[tuple[str, str]]]
    ) -> Floats:
        """Return the nodes' shares, and add the labels of CPU series that name none of them to `strangers`."""
        column = {name: at for at, name in enumerate(nodes)}
        shares = np.full((len(times), len(nodes)), np.nan)
        answers = (
            (query, single_series)
            for query in self._queries[resource]
            for single_series in self._sample(query.text, times)
        )
        for query, (labels, values) in answers:
            if (node := self._resolver.known(labels)) in column:
                full = 1.0 if query.is_share else capacity(self._cluster.nodes[str(node)], resource)
                shares[:, column[str(node)]] = np.fmax(shares[:, column[str(node)]], values / full)
            elif resource == CPU:
                strangers.add(frozenset(labels.items()))
        return shares

    def of_pods(self, resource: str, times: Floats, *, node: str | None = None) -> list[PodUse]:
        query = _POD_QUERIES[resource]
        if node is not None:
            query = narrow(query, _NODE_LABELS, node_pattern([self._cluster.nodes[node]]))
        found: dict[tuple[str, str], Floats] = {}
        for labels, values in self._sample(query, times):
            where = self._resolver.known(labels)
            if where is not None and where in self._cluster.nodes and node in {None, where}:
                key = f"{labels.get('namespace')}/{labels.get('pod')}", where
                found[key] = np.fmax(found[key], values) if key in found else values  # scraped twice
        return [PodUse(pod, where, values) for (pod, where), values in found.items()]

    def _sample(self, query: str, times: Floats) -> list[tuple[Mapping[str, str], Floats]]:
        """Evaluate a query at evenly spaced times. If that is too much for the server, each half is asked alone."""
        step = float(times[1] - times[0]) if len(times) > 1 else FINEST_STEP
        try:
            span = Span(start=float(times[0]), end=float(times[-1]), step=step)
            series = self.source.range(self._selected(query), span)
        except (QueryRefused, SourceTimedOut) as error:
            too_much = isinstance(error, SourceTimedOut) or error.status in {422, 503}
            if not too_much or len(times) <= _FEWEST_STEPS:
                raise
            half = len(times) // 2
            early = self._sample(query, times[:half])
            late = self._sample(query, times[half:])
            gap = np.full(len(times), np.nan)
            return [(labels, np.r_[values, gap[half:]]) for labels, values in early] + [
                (labels, np.r_[gap[:half], values]) for labels, values in late
            ]
        return [(single_series.labels, _on_grid(single_series, times, step)) for single_series in series]


def _on_grid(series: Series, times: Floats, step: float) -> Floats:
    values = np.full(len(times), np.nan)
    rows = np.round((np.asarray(series.times) - times[0]) / step).astype(np.intp)
    known = (rows >= 0) & (rows < len(times)) & np.isfinite(series.values)
    values[rows[known]] = np.asarray(series.values)[known]
    return values


class PresentUse:
    """Use at one moment, in cores and bytes by resource and name. A node without a value uses what its pods use."""

    def __init__(
        self, cluster: Cluster, pods: Mapping[str, Mapping[str, float]], nodes: Mapping[str, Mapping[str, float]]
    ) -> None:
        self._cluster = cluster
        self._pods = pods
        self._nodes = nodes
        self._node_of = {str(pod): pod.node for pod in live_pods(cluster.pods.values()) if pod.node is not None}

    @staticmethod
    def from_requests(cluster: Cluster) -> PresentUse:
        """Take each pod's requests for its use."""
        pods = live_pods(cluster.pods.values())
        requests = {name: {str(pod): in_base_units(name, pod.requests[name]) for pod in pods} for name in RESOURCES}
        # A node without pods is empty, which is not the same as unknown.
        empty = dict.fromkeys(cluster.nodes.keys() - {pod.node for pod in pods}, 0.0) if pods else {}
        return PresentUse(cluster, requests, dict.fromkeys(RESOURCES, empty))

    @staticmethod
    def by_uid(cluster: Cluster, use: Mapping[str, Mapping[str, float]]) -> PresentUse:
        """Take the pods' use by resource and UID, as a snapshot has it."""
        pods = {
            name: {str(cluster.pods[uid]): used for uid, used in use.get(name, {}).items() if uid in cluster.pods}
            for name in RESOURCES
        }
        return PresentUse(cluster, pods, {})

    @staticmethod
    def from_metrics(
        cluster: Cluster, *, nodes: Iterable[Mapping[str, Any]], pods: Iterable[Mapping[str, Any]]
    ) -> PresentUse:
        """Read metrics-server's NodeMetrics and PodMetrics.

        Raises:
            KeyError, TypeError, ValueError: an object is malformed.
        """
        by_node = {raw["metadata"]["name"]: [raw] for raw in nodes}
        by_pod = {"{namespace}/{name}".format_map(raw["metadata"]): raw.get("containers") or [] for raw in pods}
        return PresentUse(cluster, _sum_usage(by_pod), _sum_usage(by_node))

    def without_pods(self) -> PresentUse:
        """Return only what is known of whole nodes."""
        return PresentUse(self._cluster, {}, self._nodes)

    def of_nodes(self, past: float, report: Callable[[float], None]) -> NodeUse:  # noqa: ARG002  # part of the interface
        nodes = tuple(sorted(self._cluster.nodes))
        now = np.array([self._cluster.now])
        shares = {}
        for resource in RESOURCES:
            used = {**self._sum_pods(resource), **self._nodes.get(resource, {})}
            row = [used.get(name, math.nan) / capacity(self._cluster.nodes[name], resource) for name in nodes]
            shares[resource] = np.array([row])
        return NodeUse(nodes=nodes, times=now, step=0.0, shares=shares)

    def _sum_pods(self, resource: str) -> dict[str, float]:
        """Sum up each node's pods. With many of them unmeasured, the sum counts only if it fills the node anyway."""
        measured = self._pods.get(resource, {})
        nodes = self._cluster.nodes
        by_node: dict[str, list[float]] = defaultdict(list)
        for pod in live_pods(self._cluster.pods.values()):
            if pod.node in nodes and (pod.ready or str(pod) in measured):
                by_node[str(pod.node)].append(measured.get(str(pod), math.nan))
        sums = ((name, float(np.nansum(used)), np.isfinite(used).mean()) for name, used in by_node.items())
        return {
            name: used
            for name, used, coverage in sums
            if coverage >= _ENOUGH_PODS or used > _FILLED * capacity(nodes[name], resource)
        }

    def of_pods(self, resource: str, times: Floats, *, node: str | None = None) -> list[PodUse]:
        """Return the pods' present use, repeated for each of `times`."""
        return [
            PodUse(pod, where, np.full(len(times), used))
            for pod, used in self._pods.get(resource, {}).items()
            if (where := self._node_of.get(pod)) is not None and node in {None, where}
        ]


def _sum_usage(parts: Mapping[str, Sequence[Mapping[str, Any]]]) -> dict[str, dict[str, float]]:
    return {
        resource: {
            name: float(sum(parse_quantity(container["usage"][resource]) for container in listed))
            for name, listed in parts.items()
            if listed and all(resource in container["usage"] for container in listed)
        }
        for resource in RESOURCES
    }
