"""With many nodes, no query of a cycle or of a probe makes Prometheus read the series of all pods."""

import re
from contextlib import closing

import numpy as np
import pytest

from policies.buoyancy.memory_growth import PodsToSize
from policies.values.signals import Undecided
from simulator.clock import ManualClock
from sources.prometheus.responses import DateHeader, QueryRefused, Series, SourceTimedOut
from sources.signals.probing import Targets, probe_prometheus
from sources.signals.prometheus.large_clusters import SparingSource
from sources.signals.prometheus.narrowing import NarrowedQueryRunner, NarrowingReader
from sources.signals.queries import resource_queries, selectors, without_any_value
from sources.signals.reader import HistoryScope, Inventory, TraceScope
from tests.backfilled import Undated, prometheus_with
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.policies.preset_queries import policy

NODES = {f"n{number}": make_node(f"n{number}") for number in range(1_000)}
POLICY = policy("recommended-v2")


class Source:
    """Has a series for each pod that a query names, and calls `fail` with every query."""

    dated = None

    def __init__(self, fail=lambda _: None):
        self.asked, self._fail = [], fail

    def instant(self, query, at):
        """Answer at one moment."""
        self.asked.append(query)
        self._fail(query)
        if "max by (node, instance) (last_over_time( container_memory_working" in query:
            return [Series({"node": "n7"}, [at], [0.5])]
        named = re.search(r'\{pod=~"([^"]*)"', query) if " and on " not in query else None
        value = at if query.lstrip("(\n").startswith("time()") else 0.5
        return (
            [Series({"namespace": "default", "pod": pod}, [at], [value]) for pod in named[1].split("|")]
            if named
            else []
        )

    def range(self, query, span):
        """Answer at the end of a span."""
        return self.instant(query, span.end)

    def close(self):
        """Do nothing."""

    def over_all_pods(self, part):
        """Return the queries with this part that select pods without naming them or their nodes."""
        of_pods = (
            (query, one) for query in self.asked if part in query for one in selectors(query) if 'pod!=""' in one
        )
        return [query for query, one in of_pods if "=~" not in one]


def reader(source, *, under=POLICY, **inventory):
    return closing(NarrowingReader(under, source, lambda: Inventory(nodes=NODES, **inventory)))


def test_the_pods_of_many_hot_nodes_are_read_and_checked_by_name():
    source, pods = Source(), {f"default/web-{number}" for number in range(1_500)}

    with reader(source, pods=pods) as signals:
        grid = signals.pods("cpu", NOW)
        assert signals.clusters(["cpu"], NOW) is None

    assert {pod for pod in pods if grid.newest(pod) == 0.5} == pods
    assert not [query for query in source.asked if "by (namespace, pod" in query and 'pod!=""' in query]


@pytest.mark.slow
def test_the_memory_of_their_siblings_is_read_by_name_too():
    """3% of the nodes are saturated, and each of their 30 pods has four older siblings elsewhere."""
    source = Source()
    pods = [
        make_pod(f"app{app}-{at}", workload=f"app{app}", node=f"n{app % 30 + 30 * at}", created_at=NOW - 9_000 - at)
        for at in range(5)
        for app in range(900)
    ]
    wanted = PodsToSize(pods[:900], pods, make_cluster(NODES.values(), pods), ())

    with reader(source, pods=wanted.names) as signals:
        assert len(signals.pods("memory", NOW).objects) == 4_500

    assert not source.over_all_pods("max by (namespace, pod)")


def test_a_pod_without_series_causes_no_query_for_all_pods():
    class Empty(Source):
        def instant(self, query, _at):
            self.asked.append(query)
            return []

    source = Empty()

    with reader(source, pods={"default/never-started"}) as signals:
        assert signals.pods("memory", NOW).newest("default/never-started") is None
        assert signals.failures()["memory.pod"] == "gave no series"

    assert not source.over_all_pods("max by (namespace, pod)")


def test_a_server_that_refuses_the_long_query_gets_shorter_ones():
    def refuse_long(query):
        if len(query) > 7_000:
            raise QueryRefused(422, "too long")

    pods = {f"default/a-long-name-of-a-deployment-{number}" for number in range(150)}

    with reader(Source(refuse_long), pods=pods) as signals:
        assert set(signals.pods("cpu", NOW).objects) == pods


@pytest.mark.parametrize("short", [set(), {"n7", "n8"}])
def test_the_past_of_page_cache_is_read_only_for_nodes_that_may_be_short_of_memory(short):
    source = Source()
    undecided = Undecided(resources={"memory": frozenset(short)}, slos={})
    scope = HistoryScope(objective_evaluations=1, undecided=lambda _: undecided)

    with reader(source, history=scope) as signals:
        signals.history(NOW, span=180)

    asked = [query for query in source.asked if "active_file" in query and "topk" not in query]
    assert [set(re.findall(r"\bn\d+\b", query)) for query in asked] == [set(), *[short] * bool(short)]


def probed(source):
    pods = [make_pod(f"web-{name}", node=name) for name in NODES]
    report = probe_prometheus(POLICY, source, Targets.of(POLICY, nodes=NODES, pods=pods, at=NOW))
    return {one.name: one for one in report.probes}


def test_a_probe_takes_the_pods_of_some_nodes():
    source = Source()

    found = probed(source)["cpu.pod"]

    assert (found.fresh, found.expected, found.trouble) == (50, 50, None)
    assert not source.over_all_pods('container_pressure_io_waiting_seconds_total{pod!=""}[')
    assert any("topk by (job) (1, node_cpu_seconds_total{node=~" in query for query in source.asked)


def test_a_timeout_points_to_the_recording_rules():
    def time_out(query):
        if "iowait" in query:
            raise SourceTimedOut("late")

    assert "docs/setup/large-clusters.md" in probed(Source(time_out))["cpu.node"].trouble


@pytest.mark.parametrize("status", [400, 403, 422])
def test_mixed_clusters_are_found_behind_a_server_that_refuses_long_queries(status):
    class Mixed(Source):
        def instant(self, query, at):
            if len(query) > 7_000:
                raise QueryRefused(status, "too long")
            of_pods = " and on " in query and "container_cpu" in query
            return [
                Series({"namespace": "default", "pod": "web-1", "cluster": one}, [at], [1]) for one in "ab" * of_pods
            ]

    with reader(Mixed(), pods={f"default/web-{number}" for number in range(900)}) as signals:
        assert 'pod default/web-1 has series with cluster="a"' in signals.clusters(["cpu"], NOW)


def test_the_check_for_mixed_clusters_reads_neither_every_cpu_nor_every_pod():
    source, pods = Source(), {"default/web-1"}

    with reader(source, pods=pods, traces=TraceScope(nodes={"n777"}, pods=pods)) as signals:
        assert signals.clusters(["cpu", "memory"], NOW) is None

    read = {one for query in source.asked for one in selectors(query)}
    assert {'cpu=~"0|"' in one for one in read if one.startswith("node_cpu")} == {True}
    assert {"n777" in one or "web-1" in one for one in read if one.startswith("container_")} == {True}
    assert [one for one in read if one.startswith("machine_") and "=~" not in one]  # stands for the other nodes


def test_a_job_that_scrapes_none_of_the_sampled_nodes_sets_the_window():
    class TwoJobs(Source):
        def instant(self, query, at):
            self._fail(query)
            job = "rare" if 'job!="usual"' in query else "usual"
            return [Series({"job": job}, [at], [1])] if query.startswith("topk by (job)") else []

        def range(self, query, span):
            self._fail(query)
            times = np.arange(span.start, span.end, span.step)
            jobs = {job: every for job, every in {"usual": 15, "rare": 60}.items() if job in query}
            return [Series({"job": job}, times, times // every * every) for job, every in jobs.items()]

    def refuse_shared(query):
        if "bayplan_part" in query:
            raise QueryRefused(422, "too long")

    with reader(TwoJobs(refuse_shared)) as signals:
        assert signals.history(NOW, span=0).rate_windows["cpu.node"] == 240


@pytest.mark.slow
def test_a_probe_of_full_nodes_still_names_its_pods():
    source = Source()
    pods = [make_pod(f"web-{name}-{number}", node=name) for name in NODES for number in range(45)]

    probe_prometheus(POLICY, source, Targets.of(POLICY, nodes=NODES, pods=pods, at=NOW))

    assert not source.over_all_pods("max by (namespace, pod) (rate(container_pressure")


@pytest.mark.parametrize(
    ("query", "shorter"),
    [
        ('a{pod!=""} or b{c="",pod!="",d="e"}', 'a{} or b{c="",d="e"}'),
        ('a{c="d",pod!=""}', 'a{c="d",}'),
        ('a{other_pod!="",pod!="x",pod!~""}', None),
        ('a{b=`,pod!="",`} # {pod!=""}', None),
    ],
)
def test_only_the_matcher_for_any_pod_is_dropped(query, shorter):
    assert without_any_value(query, "pod") == (shorter or query)


def test_slow_measuring_of_scrape_intervals_is_no_clock_skew():
    clock = ManualClock()

    def take_a_while(_query):
        clock.advance(2)
        source.dated = DateHeader(clock.now(), clock.monotonic())

    source = Source(take_a_while)

    with closing(NarrowingReader(POLICY, source, lambda: Inventory(nodes=NODES), clock=clock)) as signals:
        history = signals.history(clock.now(), span=0)

    assert not [text for text in history.failures.values() if "clock" in text]
    assert history.resources["memory"].node.objects == ("n7",)


OVERLOADED = [SourceTimedOut("late"), *(QueryRefused(status, "busy") for status in (429, 503, 504))]
ON_ONE_NODE = TraceScope(nodes={"n7"}, pods={"default/web-1"})


@pytest.mark.parametrize("error", OVERLOADED, ids=str)
def test_an_overloaded_server_gets_no_wider_query(error):
    def fail(_query):
        raise error

    source = Source(fail)

    with reader(source, pods={"default/web-1"}, traces=ON_ONE_NODE) as signals:
        assert signals.traces("cpu", NOW, span=240) is None
        assert not signals.pods("cpu", NOW).objects
        assert "cannot check" in signals.clusters(["cpu"], NOW)
        assert signals.failures()["traces.node"] == str(error)

    assert not [query for query in source.asked if "container_" in query and not re.search("(pod|node)=~", query)]


@pytest.mark.parametrize("error", OVERLOADED, ids=str)
def test_explain_does_not_ask_an_overloaded_server_again(error):
    def fail(_query):
        raise error

    source, pods = Source(fail), {"default/web-1"}
    runner = NarrowedQueryRunner(POLICY, Inventory(nodes=NODES, pods=pods), residents=pods, replicas=pods)

    with closing(runner):
        answers = runner.ask(resource_queries(POLICY, ["pod"], resource="cpu"), lambda text: source.instant(text, NOW))

    assert (answers["cpu.pod"].words, len(source.asked)) == (str(error), 1)


def test_nothing_is_read_for_no_pods_and_no_nodes():
    source = Source()

    with reader(source, pods=set(), traces=TraceScope(nodes=set(), pods=set())) as signals:
        assert not signals.pods("cpu", NOW).objects
        assert not signals.traces("cpu", NOW, span=240).nodes
        assert not signals.failures()

    assert all("topk" in query for query in source.asked)


def test_selecting_by_node_does_not_walk_the_index_of_all_pods():
    source = Source()

    with reader(source, pods={"default/web-1"}, traces=ON_ONE_NODE) as signals:
        assert signals.traces("cpu", NOW, span=240).use.objects == ("default/web-1",)

    assert not [query for query in source.asked if 'pod!=""' in query]


@pytest.mark.parametrize(("values", "whole"), [([1, 2, 2, 2], False), ([1, 2, 1, 2, 2], True)], ids=["once", "always"])
def test_the_history_of_all_nodes_is_read_only_if_two_reads_keep_disagreeing(values, whole):
    answers, narrowed = iter(values), []

    class Changing(Source):
        def range(self, query, span):
            if "iowait" not in query:
                return []
            narrowed.append(span.start == span.end or "n7" in query)
            return [Series({"node": "n7"}, [span.end], [next(answers)])]

    undecided = Undecided(resources={"cpu": frozenset({"n7"})}, slos={})
    scope = HistoryScope(objective_evaluations=1, undecided=lambda _: undecided)
    # With a calm step, a survey would come first.
    every_step = POLICY.model_copy(update={"signals": POLICY.signals.model_copy(update={"calm_step": 0.0})})

    with reader(Changing(), under=every_step, history=scope) as signals:
        assert signals.history(NOW, span=180).resources["cpu"].node.objects == ("n7",)

    assert narrowed == [True] * 4 + [False] * whole


def test_the_newest_samples_are_read_for_the_named_nodes_alone():
    source = Source()

    with reader(source) as signals:
        signals.newest("cpu", NOW, nodes=["n7"], span=600)

    assert len(source.asked) == 4
    assert all("(n7)" in one for query in source.asked for one in selectors(query))


@pytest.mark.promtool
@pytest.mark.slow
def test_a_real_server_shows_a_mixed_node_to_the_narrowed_check(tmp_path):
    cases = [
        ("cpu", 'node_cpu_seconds_total{cpu="0",mode="idle"', "n5"),
        ("memory", 'machine_memory_bytes{job="kubelet"', "n6"),
        ("memory", 'container_memory_working_set_bytes{pod="other"', "n777"),
    ]
    lines = [
        f'{series},node="{node}",cluster="{cluster}"}} 1 {NOW + 600 * turn}'
        for turn, (_, series, node) in enumerate(cases)
        for cluster in "ab"
    ]
    with prometheus_with(lines, tmp_path) as url:
        server = Undated(POLICY.signals.prometheus.model_copy(update={"url": url}))
        source = SparingSource(server, POLICY.signals, lambda: Inventory(nodes=NODES))
        with reader(source, pods={"default/web-1"}, traces=TraceScope(nodes={"n777"}, pods=())) as signals:
            for turn, (resource, _, node) in enumerate(cases):
                assert f"node {node} has series" in signals.clusters([resource], NOW + 600 * turn)


def test_a_query_for_one_cpu_of_each_node_is_not_split():
    source, query = Source(), 'count by (instance) (node_cpu_seconds_total{cpu=~"0|",mode=~"idle|iowait"})'

    SparingSource(source, POLICY.signals, lambda: Inventory(nodes=NODES)).instant(query, NOW)

    assert source.asked == [query]
