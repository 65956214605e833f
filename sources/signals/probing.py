"""Runs every query of a policy once and compares the answers with the cluster: coverage, sample age, rate windows.

It only reports. A failed query does not affect the others, and no decision depends on the findings.
"""

import sys
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

import numpy as np

from policies.model.fields import duration_text, seconds
from policies.model.policy import INTERVALS_PER_WINDOW, Policy, rate_window, with_rate_windows
from policies.model.queries import fixed_ranges
from policies.model.workload_names import measured_name
from policies.objectives.evaluation import slo_matcher
from policies.scope import EXCLUDED, excluded_nodes, left_out_nodes, nodes_with_series, workload_of
from policies.values.cluster import Node
from policies.values.formatting import first_and_count
from policies.values.grouping import grouped
from policies.values.messages import RemarkCause, prefixed, with_cause
from policies.values.pods import Phase, Pod
from policies.values.signals import Freshness, Grid, ResourceReadings, SignalHistory
from sources.kube.api import KubeApi
from sources.kubelet.client import SUMMARY_PATH
from sources.metrics_server.lists import NODES_PATH, PODS_PATH
from sources.prometheus.responses import QueryError, QueryRefused, Series, SourceTimedOut
from sources.runtime import SystemClock
from sources.signals import queries
from sources.signals.factory import open_load
from sources.signals.grids import Ages, SampleTable, ages_of, grid_of, tabulate
from sources.signals.prometheus.large_clusters import SparingSource
from sources.signals.prometheus.narrowing import MOST_OBJECTS, NarrowingReader, only_for, sample_nodes
from sources.signals.prometheus.node_selectors import on_sampled_nodes
from sources.signals.prometheus.reader import QuerySource, clock_skew
from sources.signals.prometheus.resolvers import NameResolvers
from sources.signals.prometheus.scrape_intervals import RESOLUTION, ScrapeIntervals
from sources.signals.queries import ThreadedQueryRunner
from sources.signals.reader import Inventory, SignalReader

_WARM_UP: Final = 300.0  # with one scrape a minute, a younger pod may have no rate yet
NO_NODE_PRESSURE: Final = "kubelets without PSI report no pressure, so Bayplan judges their nodes by use"
_NO_POD_PRESSURE: Final = "the kubelets export no pressure of pods, so pods are chosen only by their use"
_ROUTINE_PODS: Final = 50
_NEED_RULES: Final = 1_000  # nodes
_USE_RULES: Final = "; a cluster of this size may need recording rules (docs/setup/large-clusters.md)"
_UNUSABLE: Final = {Freshness.MISSING: "no series", Freshness.STALE: "no fresh sample", Freshness.NAN: "no number"}
_CAUSES: Final = {Freshness.STALE: RemarkCause.STALE, Freshness.MISSING: RemarkCause.GAPS}


@dataclass(frozen=True, slots=True, kw_only=True)
class Targets:
    """The objects that exist at time `at`, and the subset for which the queries should return series.

    `expected` is keyed by `node`, `pod`, `workload`, and the query name of each objective. Nothing is expected of the
    nodes in `left_out`, nor of their pods. `by_node` has, under the same keys, the names that each node contributes. It
    holds no pods, because sending 150,000 of them to the probing process takes seconds and 60 MiB.

    If there is a `sample` of pods, queries for the use of pods are checked for those alone. A service's `routine`
    check takes a smaller one. In a large cluster it runs no other query: the service sends those all the time, and
    reports their failures.
    """

    at: float
    inventory: Inventory
    expected: Mapping[str, Collection[str]] = field(default_factory=dict)
    left_out: Mapping[str, str] = field(default_factory=dict)
    by_node: Mapping[str, Mapping[str | None, Collection[str]]] = field(default_factory=dict)
    sample: Collection[str] = ()
    routine: bool = False
    age: float = field(default=0.0, compare=False)  # the seconds that building them took, which are no clock skew

    @staticmethod
    def of(policy: Policy, *, nodes: Mapping[str, Node], pods: Iterable[Pod], at: float) -> Targets:
        """Build the targets for a cluster.

        Series are expected for Ready nodes, and for their pods that are in scope and have run for five minutes.
        """
        began = time.monotonic()
        live = {str(pod): pod for pod in pods if not pod.ended}
        by_node = _names_by_node({name: pod for name, pod in live.items() if _warm(pod, at)}, policy)
        targets = Targets(at=at, inventory=Inventory(nodes=nodes, pods=set(live)), by_node=by_node)
        targets = targets._without(excluded_nodes(nodes, policy))
        return replace(targets, age=time.monotonic() - began)

    def given(self, history: SignalHistory, policy: Policy) -> Targets:
        """Return the targets without the nodes that the policy excludes because `history` has no series for them."""
        left_out = left_out_nodes(self.inventory.nodes, policy, measured=nodes_with_series(history))
        return self if left_out == self.left_out or not self.expected else self._without(left_out)

    def sampled(self) -> Targets:
        """Return the targets with a sample of the pods if a query for all of them might time out."""
        nodes = sample_nodes(self.inventory.nodes)
        pods = self.by_node.get("pod", {})
        whole = nodes is self.inventory.nodes
        most = _ROUTINE_PODS if self.routine else MOST_OBJECTS
        if whole and (not self.routine or sum(map(len, pods.values())) <= most):
            return self
        hosts = sorted(node for node in nodes if node in pods)
        hosts = hosts[:: max(1, -(-len(hosts) // most))]
        some: dict[str | None, list[str]] = {node: [*pods[node]][: most // len(hosts)] for node in hosts}
        if not some:
            return self
        sample = {name for names in some.values() for name in names}
        return replace(self, by_node={**self.by_node, "pod": some}, sample=sample)._without(self.left_out)  # noqa: SLF001

    @property
    def only_sample(self) -> bool:
        """Whether no query may cover the whole cluster."""
        return self.routine and sample_nodes(self.inventory.nodes) is not self.inventory.nodes

    def _without(self, left_out: Mapping[str, str]) -> Targets:
        ready = {name for name, node in self.inventory.nodes.items() if node.ready and name not in left_out}
        expected = {
            key: {name for node in ready for name in names.get(node, ())} for key, names in self.by_node.items()
        }
        return replace(self, expected={"node": ready, **expected}, left_out=left_out)


def _names_by_node(pods: Mapping[str, Pod], policy: Policy) -> dict[str, dict[str | None, list[str]]]:
    """Return the names of the pods or workloads that each query should have a series for, by node."""

    def is_in_scope(pod: Pod) -> bool:
        return policy.scope.namespaces.cover(pod.namespace)

    def names(per: str, selects: Callable[[Pod], bool]) -> dict[str | None, list[str]]:
        found: dict[str | None, list[str]] = {}
        for name, pod in pods.items():
            if selects(pod):
                found.setdefault(pod.node, []).append(sys.intern(workload_of(pod)) if per == "workload" else name)
        return found

    of_slos = {queries.slo_name(slo.name): names(slo.per, slo_matcher(slo, policy)) for slo in policy.slos}
    return {"pod": names("pod", is_in_scope), "workload": names("workload", is_in_scope), **of_slos}


def _warm(pod: Pod, at: float) -> bool:
    return pod.phase is Phase.RUNNING and not pod.terminating and at - (pod.started_at or pod.created_at) >= _WARM_UP


@dataclass(frozen=True, slots=True, kw_only=True)
class Probe:
    """The result of probing one query. Times are in seconds, None where unknown.

    `series` counts the returned series, and `matched` the objects that they refer to. `fresh` counts the `expected`
    objects that have a usable value. `age` is the newest sample's age, `interval` is the time between samples, and
    `window` is the shortest range in the query. `trouble` is an error that makes the signal unusable or wrong.
    `warnings` describe gaps in a signal that is still usable. `note` says why a query may do without series.
    """

    name: str
    query: str
    series: int = 0
    matched: int = 0
    trouble: str | None = None
    kind: str = "node"
    expected: int = 0
    fresh: int = 0
    age: float | None = None
    interval: float | None = None
    window: float | None = None
    warnings: tuple[str, ...] = ()
    note: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Report:
    """The probes of all queries, and the policy adjusted to the measured scrape intervals.

    `lost` is the error if the source answers no query at all, and `troubles` lists other source-wide errors. `left_out`
    maps each node that the policy excludes to the reason.
    """

    policy: Policy
    probes: tuple[Probe, ...] = ()
    lost: str = ""
    troubles: tuple[str, ...] = ()
    left_out: Mapping[str, str] = field(default_factory=dict)

    @property
    def errors(self) -> list[str]:
        """The findings that make a signal unusable or wrong."""
        if self.lost:
            return [self.lost]
        return [*self.troubles, *_grouped((result.name, result.trouble) for result in self.probes if result.trouble)]

    @property
    def warnings(self) -> list[str]:
        """The findings about gaps in signals that are still usable."""
        return _grouped((result.name, warning) for result in self.probes for warning in result.warnings)

    @property
    def notes(self) -> list[str]:
        """The signals that this cluster cannot give, and that Bayplan does without."""
        return _grouped((result.name, result.note) for result in self.probes if result.note)


def _grouped(findings: Iterable[tuple[str, str]]) -> list[str]:
    """Merge identical messages, prefixing each with the names of the queries that it applies to."""
    names = grouped((message, name) for name, message in findings)
    return [prefixed(", ".join(query_names), message) for message, query_names in names.items()]


def probe_prometheus(policy: Policy, source: QuerySource, targets: Targets) -> Report:
    """Check each of the policy's queries against Prometheus.

    They run one at a time, so that only one large per-pod response is in memory.
    """
    clock = SystemClock()
    written = queries.all_queries(policy)
    if not written:
        return Report(policy=policy)
    began = clock.monotonic() - targets.age
    try:
        source.instant("vector(1)", targets.at)  # a server that hangs costs one timeout, not one for each query
    except QueryError as problem:
        failed = tuple(Probe(name=name, query=query, trouble=str(problem)) for name, query in written.items())
        lost = f"Prometheus refuses queries: {problem}" if isinstance(problem, QueryRefused) else str(problem)
        return Report(policy=policy, probes=failed, lost=lost)
    skew = clock_skew(source.dated, at=targets.at, began=began)
    sample = partial(on_sampled_nodes, policy=policy, nodes=targets.inventory.nodes)
    sampling = ScrapeIntervals(policy, source, clock, also=written.values(), sample=sample)
    policy = with_rate_windows(policy, sampling.windows(targets.at))
    whole = targets.inventory
    source = SparingSource(source, policy.signals, lambda: whole)
    probes, targets = _Probing(policy, source, targets.sampled(), sampling).run()
    with closing(ThreadedQueryRunner(timeout=policy.signals.prometheus.timeout, clock=clock)) as asker:
        inventory = replace(targets.inventory, pods=targets.sample or targets.inventory.pods)
        reader = NarrowingReader(policy, source, lambda: inventory, asker=asker)
        # These queries are expensive, and one resource shows whether several clusters are mixed.
        resources = list(policy.signals.resources)[:1] if targets.sample or not targets.only_sample else []
        mixed = reader.clusters(resources, targets.at, only_pods=targets.only_sample)
    return _report(policy, targets, probes, troubles=(skew, mixed))


def probe_metrics_server(policy: Policy, api: KubeApi, targets: Targets) -> Report:
    """Check that metrics-server reports usage for the expected nodes and pods."""
    reader = open_load(policy, lambda: targets.inventory, api=api)
    return _probe_reader(policy, reader, targets, paths=(NODES_PATH, PODS_PATH))


def probe_kubelets(policy: Policy, api: KubeApi, targets: Targets) -> Report:
    """Check that the kubelets report usage and pressure for the expected nodes and pods."""
    with closing(open_load(policy, lambda: targets.inventory, api=api)) as reader:
        return _probe_reader(policy, reader, targets, paths=(SUMMARY_PATH, SUMMARY_PATH))


def _probe_reader(policy: Policy, reader: SignalReader, targets: Targets, *, paths: tuple[str, str]) -> Report:
    """Probe a source that takes no queries. `paths` are where it serves the values of nodes and of pods."""
    history = reader.latest(targets.at)
    probes = []
    if history.lost:
        return Report(policy=policy, lost=prefixed(policy.signals.source, history.lost))
    policy = with_rate_windows(policy, history.rate_windows)
    targets = targets.given(history, policy)
    for name, readings in history.resources.items():
        for kind, path, grid in (
            ("node", paths[0], readings.node),
            ("pod", paths[1], reader.pods(name, targets.at)),
        ):
            found = Probe(name=f"{name}.{kind}", query=path, kind=kind, series=len(grid.objects))
            expected = targets.expected[kind]
            if exempt := readings.unsupported:
                pods = {pod for node in exempt for pod in targets.by_node["pod"].get(node, ())}
                found = replace(found, note=NO_NODE_PRESSURE)
                expected = set(expected) - exempt - pods
            probes.append(_covered(found, grid, expected=expected, policy=policy))
    return _report(policy, targets, probes, troubles=_grouped(reader.failures().items()))


def _report(policy: Policy, targets: Targets, probes: Iterable[Probe], *, troubles: Iterable[str | None]) -> Report:
    found = [*filter(None, troubles)]
    if targets.left_out and len(targets.left_out) == len(targets.inventory.nodes):
        found.append(f"every node {EXCLUDED}")
    return Report(policy=policy, probes=tuple(probes), troubles=tuple(found), left_out=targets.left_out)


class _Probing:
    """One check of all of a policy's queries, run after their rate windows have been chosen."""

    def __init__(self, policy: Policy, source: QuerySource, targets: Targets, sampling: ScrapeIntervals) -> None:
        self._policy = policy
        self._source = source
        self._targets = targets
        self._sampling = sampling
        self._queries = queries.all_queries(policy)
        self._namings = NameResolvers(policy, targets.inventory)
        self._only_sample = targets.only_sample
        self._tables: dict[str, SampleTable] = {}

    def run(self) -> tuple[tuple[Probe, ...], Targets]:
        """Return the probes, and the targets that they were compared with."""
        asked = [self._ask(name, query) for name, query in self._queries.items()]
        tables = {name: self._tables.get(f"{name}.node") for name in self._policy.signals.resources}
        resources = {
            name: ResourceReadings(node=grid_of(table, None)) for name, table in tables.items() if table is not None
        }
        history = SignalHistory(times=np.array([self._targets.at]), step=self._policy.signals.step, resources=resources)
        self._targets = self._targets.given(history, self._policy)
        return tuple(self._judge(result) if result.name in self._tables else result for result in asked), self._targets

    def _expected(self, name: str) -> Collection[str] | None:
        key = name.removesuffix(".age") if _of_slo(name) else self._namings.of(name).what
        return self._targets.expected.get(key)

    def _ask(self, name: str, query: str) -> Probe:
        resolver = self._namings.of(name)
        times = np.array([self._targets.at])
        expected = self._expected(name)
        found = Probe(
            name=name,
            query=query,
            kind=resolver.what,
            expected=len(expected or ()),
            interval=self._sampling.interval_of(query),
            window=min(map(seconds, fixed_ranges(query)), default=None),
        )
        if self._only_sample and not self._is_sampled(name):
            return replace(found, warnings=tuple(_misfits(found, self._policy.signals.stale_after)))
        try:
            answer = self._run(name, queries.age_as_timestamp(name, query))
        except SourceTimedOut as problem:
            large = resolver.what != "pod" and len(self._targets.inventory.nodes) >= _NEED_RULES
            return replace(found, trouble=f"{problem}{_USE_RULES if large else ''}")
        except QueryError as problem:
            return replace(found, trouble=str(problem))
        table = tabulate(answer, resolver, times, merge=self._namings.merges(name))
        self._tables[name] = ages_of(table, times) if queries.is_age(name) else table
        found = replace(found, series=len(answer), trouble=table.trouble)
        if table.objects or table.trouble or (expected is not None and not expected):
            return found
        if not answer and resolver.what == "pod" and not _of_slo(name) and "container_pressure_" in query:
            return replace(found, note=_NO_POD_PRESSURE)  # the nodes' pressure comes from node_exporter
        if answer:
            why = f"no series matches a {resolver.what} of this cluster (example: {answer[0]})"
            why = with_cause(why, RemarkCause.FOREIGN_SERIES)
        else:
            why = with_cause(self._empty(query), RemarkCause.NO_SERIES)
        # An indicator is empty while there is no traffic.
        optional = (_of_slo(name) and expected) or queries.is_optional(name)
        return replace(found, warnings=(why,)) if optional else replace(found, trouble=why)

    def _is_sampled(self, name: str) -> bool:
        return bool(self._targets.sample) and not _of_slo(name) and self._namings.of(name).what == "pod"

    def _run(self, name: str, query: str) -> Sequence[Series]:
        targets = self._targets

        def ask(text: str) -> Sequence[Series]:
            return self._source.instant(text, targets.at)

        if not self._is_sampled(name):
            return ask(query)
        narrowed = only_for(targets.sample, ask, name=name, policy=self._policy, inventory=targets.inventory)
        if self._only_sample:
            return narrowed(query)
        return narrowed(query) or ask(query)  # without any match, the whole answer shows which labels are wrong

    def _empty(self, query: str) -> str:
        absent = [selector for selector in self._sampling.absent(query) if selector != query]
        return "gave 0 series" + (f": nothing matches {first_and_count(absent)}" if absent else "")

    def _judge(self, found: Probe) -> Probe:
        name = found.name
        stale_after = self._policy.signals.stale_after
        age = name if queries.is_age(name) else queries.age_name(name, self._queries)
        ages = None if age is None else Ages(table=self._tables.get(age), stale_after=stale_after)
        grid = grid_of(self._tables[name], ages)
        if grid.objects:
            found = _covered(found, grid, expected=self._expected(name) or (), policy=self._policy)
        return replace(found, warnings=(*found.warnings, *_misfits(found, stale_after)))


def _of_slo(name: str) -> bool:
    return name.startswith(queries.slo_name(""))


def _covered(found: Probe, grid: Grid, *, expected: Collection[str], policy: Policy) -> Probe:
    """Add coverage to a probe: count the expected objects with a usable value, and report those without one."""
    by_state: dict[Freshness, list[str]] = {}
    of_workloads = found.kind == "workload" and not _of_slo(found.name)
    for name in sorted(expected):
        series = measured_name(name) if of_workloads and name not in grid.row else name
        by_state.setdefault(grid.state(series), []).append(name)
    fresh = len(by_state.pop(Freshness.FRESH, ()))
    ages = grid.ages[np.isfinite(grid.ages)]
    age = float(ages.min()) if ages.size else None
    found = replace(found, matched=len(grid.objects), expected=len(expected), fresh=fresh, age=age)
    gaps = tuple(_gap(found, state, names) for state, names in by_state.items())
    if not gaps or found.trouble or _of_slo(found.name) or queries.is_optional(found.name):
        return replace(found, warnings=gaps)
    least = policy.signals.min_coverage
    cause = next((_CAUSES[state] for state in _CAUSES if state in by_state), None)
    if found.kind == "node" and fresh / len(expected) < least:
        gaps = (*gaps, f"signals.minCoverage requires {least:.0%} fresh")
    elif fresh:
        return replace(found, warnings=gaps)
    return replace(found, trouble=with_cause("; ".join(gaps), cause))


def _gap(found: Probe, state: Freshness, names: Sequence[str]) -> str:
    text = f"{_UNUSABLE[state]} for {len(names)} of {found.expected} {found.kind}s ({first_and_count(names)})"
    return with_cause(text, _CAUSES.get(state))


def _misfits(found: Probe, stale_after: float) -> Iterator[str]:
    """Warn about a rate window or `staleAfter` that is too short for the scrape interval."""
    if found.interval is None or round(found.interval) <= RESOLUTION:
        return
    every = f"samples arrive every {found.interval:.0f} s"
    enough = duration_text(rate_window(found.interval))
    if found.window is not None and found.window < INTERVALS_PER_WINDOW * found.interval:
        yield (
            f"{every}, too rarely for a window of {duration_text(found.window)}; use {enough}, "
            "or [$rateWindow] with the default rateWindow"
        )
    if queries.is_age(found.name) and stale_after < 2 * found.interval:
        yield f"{every}, too rarely for signals.staleAfter {duration_text(stale_after)}; use {enough}"
