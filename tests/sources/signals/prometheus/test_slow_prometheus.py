"""A real Prometheus behind a proxy that delays and counts: slow answers blind nothing, and nothing is read twice."""

import threading
from contextlib import closing
from dataclasses import replace
from urllib.parse import parse_qsl

import numpy as np
import pytest
import urllib3

from descheduler.process.service import Process
from extender.scores.polling import SubprocessSignalReader
from simulator.clock import ManualClock
from sources.signals.prober import probe_in_child
from sources.signals.probing import Targets
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.queries import ThreadedQueryRunner, selectors
from sources.signals.reader import Inventory
from sources.signals.slack import SlackPoller
from tests.backfilled import Undated, prometheus_with
from tests.builders import GIB, NOW, make_node, make_pod
from tests.descheduler.cycles import saturated_site
from tests.descheduler.process.parts import setting
from tests.latency_objectives import policy_with
from tests.sources.http_fake import HttpFake, Reply, serve

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
PODS = {f"{app}-{at}": "rest" if at else "n1" for app in ("web", "api") for at in range(3)}
USE = {"n1": 0.99, "n2": 0.1, "n3": 0.1, "rest": 0.5}
WINDOWS = {"cpu.node": 60, "cpu.pod": 240, "cpu.history": 240, "memory.node": 240}


def samples():
    """node_exporter is scraped every 15 s, and the kubelets every minute."""

    def lines(name, every, *, rate=0.0, level=0.0):
        return (f"{name} {level + rate * (at + 2400)} {NOW + at}" for at in range(-2400, 900, every))

    for node, use in USE.items():
        own = f'job="node",instance="{node}:9100"'
        yield from lines(f'node_cpu_seconds_total{{{own},cpu="0",mode="idle"}}', 15, rate=1 - use)
        yield from lines(f"node_pressure_cpu_waiting_seconds_total{{{own}}}", 15, rate=max(0, use - 0.7))
        yield from lines(f"node_pressure_io_waiting_seconds_total{{{own}}}", 15)
        sizes = {"MemTotal": 9, "MemFree": 8, "Active": 1, "Inactive_anon": 0, "Inactive_file": 0, "Unevictable": 0}
        for name, size in sizes.items():
            yield from lines(f"node_memory_{name}_bytes{{{own}}}", 15, level=size * GIB)
        yield from lines(f'machine_memory_bytes{{job="kubelet",node="{node}"}}', 60, level=9 * GIB)
    for pod, node in (PODS | {f"agent-{node}": node for node in USE}).items():
        own = f'job="kubelet",node="{node}",namespace="default",pod="{pod}"'
        yield from lines(f"container_cpu_usage_seconds_total{{{own}}}", 60, rate=1.3 if "web" in pod else 0.1)
        yield from lines(f"container_memory_working_set_bytes{{{own}}}", 60, level=GIB / 8)


class Proxy(HttpFake):
    """Passes each query on, and answers after `delay` seconds."""

    def __init__(self, address):
        super().__init__()
        self.address, self.delay, self.queries = address, 0.0, []

    def next_reply(self, asked):
        """Ask the real server."""
        fields = asked.query | dict(parse_qsl(asked.body.decode()))
        self.queries.append(fields["query"])
        with urllib3.PoolManager() as pool:
            answer = pool.request("GET", f"http://{self.address}{asked.path}", fields=fields)
        return Reply(status=answer.status, body=answer.data, wait=self.delay)

    def policy(self, timeout="15s", **sections):
        """Return the preset with this address."""
        return policy_with(signals={"prometheus": {"url": self.url, "timeout": timeout}}, **sections)

    def take_counts(self):
        """Return how many queries were for scrape intervals and for the history, since the last call."""
        asked, self.queries = self.queries, []
        of_intervals = sum("topk" in one or "timestamp({" in one for one in asked)
        return of_intervals, sum(one.startswith("avg by (namespace, workload)") for one in asked)


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    with prometheus_with(samples(), tmp_path_factory.mktemp("prometheus")) as found:
        yield found


@pytest.fixture
def proxy(address):
    with serve(Proxy(address)) as found:
        yield found


def nodes_of(count):
    return {name: make_node(name, addresses=()) for name in (*USE, *(f"x{at}" for at in range(count - len(USE))))}


def test_the_extender_measures_from_its_first_poll_while_intervals_follow(proxy):
    proxy.delay, nodes = 1.0, nodes_of(500)

    with closing(SubprocessSignalReader(proxy.policy(), lambda: Inventory(nodes=nodes))) as reader:
        polls = [reader.latest(NOW)]
        while len(polls) < 20 and not polls[-1].rate_windows:
            polls.append(reader.latest(NOW))

    assert all(one.resources["cpu"].node.newest("n1") == pytest.approx(0.99) for one in polls)
    assert not polls[0].rate_windows
    assert polls[-1].rate_windows.items() >= WINDOWS.items()
    assert proxy.take_counts()[0] <= 10


def test_the_descheduler_reads_nothing_before_it_knows_the_windows(proxy):
    proxy.delay, policy, nodes = 1.0, proxy.policy(), nodes_of(4)

    with closing(NarrowingReader(policy, Undated(policy.signals.prometheus), lambda: Inventory(nodes=nodes))) as reader:
        assert reader.history(NOW, span=60).rate_windows.items() >= WINDOWS.items()


def test_a_new_worker_goes_on_with_intervals_and_history(proxy):
    nodes = nodes_of(4)
    with closing(SubprocessSignalReader(proxy.policy(), lambda: Inventory(nodes=nodes))) as reader:
        before = reader.latest(NOW)
        while proxy.take_counts() != (0, 0) or not before.rate_windows:
            before = reader.latest(NOW)
        reader._worker._process.kill()
        assert "restarted" in reader.latest(NOW).failures["reading"]
        after = reader.latest(NOW)

    assert (proxy.take_counts(), after.rate_windows) == ((0, 0), before.rate_windows)
    past = [one.resources["cpu"].history.of(["default/web"]) for one in (before, after)]
    assert past[1][0, -1] == pytest.approx(1.3)
    assert np.array_equal(*past, equal_nan=True)


def test_a_worker_lives_for_as_long_as_its_queries_end(proxy):
    slo = {"indicator": "container_memory_working_set_bytes", "atMost": GIB}
    policy = proxy.policy(slos=[slo | {"name": f"slo-{at}", "selector": {}} for at in range(10)])
    pod = make_pod("web-0", node="n1")
    poller = SlackPoller(policy, lambda: [pod], clock=ManualClock(), windows=dict)
    try:
        poller.fold()
        proxy.delay, poller._timeout = 0.5, 4.0
        poller.fold()
    finally:
        poller._end_child()

    assert (poller.failures(), len(proxy.queries)) == ({}, 20)


def test_each_part_of_a_query_has_the_whole_timeout(proxy):
    proxy.delay = 0.5
    source, runner = Undated(proxy.policy().signals.prometheus), ThreadedQueryRunner(timeout=1, clock=ManualClock())

    with closing(source), closing(runner):
        answers = runner.ask({"q": "vector(1)"}, lambda text: [source.instant(text, NOW)[0] for _ in range(6)])

    assert len(answers["q"]) == 6


def test_a_service_checks_a_large_cluster_by_a_few_names(proxy):
    policy, nodes = proxy.policy(), nodes_of(5_000)
    pods = [make_pod(name, node=node) for name, node in PODS.items()]

    report = probe_in_child(policy, Targets.of(policy, nodes=nodes, pods=pods, at=NOW), threading.Event())

    assert [(one.fresh, one.trouble) for one in report.probes if one.name == "cpu.pod"] == [(2, None)]
    assert [one.name for one in report.probes if one.trouble] == []
    # Only one node of the sample has series here, so a second one for the rare scrapes is searched for elsewhere.
    narrow = ("node=~", "instance=~", "pod=~", "job!=", "__name__=", "instance!=")
    wide = {one for query in proxy.queries for one in selectors(query) if not any(part in one for part in narrow)}
    with closing(Undated(policy.signals.prometheus)) as source:
        assert [one for one in wide if source.instant(one, NOW)] == []


def opted_in():
    site = saturated_site()
    site.edit("deployments", "web", {"metadata": {"annotations": {"bayplan.dev/move-for-load": "true"}}})
    return site


def run_once(site, policy):
    def open_reader(opened, inventory):
        return NarrowingReader(opened, Undated(opened.signals.prometheus), inventory)

    result = Process(replace(setting(site, chosen=policy)[0], open_signals=open_reader, clock=site.clock)).run_once()
    return [(one.kind, one.pod and one.pod.name, one.destination, one.reason) for one in result.decisions]


def test_single_runs_read_each_moment_once_and_decide_the_same(proxy):
    site, policy = opted_in(), proxy.policy()
    first, first_counts = run_once(site, policy), proxy.take_counts()
    left, site = site.server.all("planslots"), opted_in()
    site.server.put(*left)

    second, second_counts = run_once(site, policy), proxy.take_counts()
    site.clock.advance(300)
    run_once(site, policy)

    assert first[0][:2] == ("observed", "web-0")
    assert second == first
    assert (first_counts[1], second_counts, proxy.take_counts()[1]) == (2, (0, 0), 1)


def test_a_single_run_moves_a_pod_before_its_deadline_if_every_query_takes_nearly_the_timeout(proxy):
    site, policy = opted_in(), proxy.policy("5s", enforce=["*"], eviction={"surge": {"enabled": False}})

    class Slow(ThreadedQueryRunner):
        def ask(self, queries, ask):
            site.clock.advance(4.5 if queries else 0)
            process.elector.step()
            return super().ask(queries, ask)

    def open_reader(opened, inventory):
        source, asker = Undated(opened.signals.prometheus), Slow(timeout=30, clock=site.clock)
        return NarrowingReader(opened, source, inventory, clock=site.clock, asker=asker)

    process = Process(replace(setting(site, chosen=policy)[0], open_signals=open_reader, clock=site.clock))
    result = process.run_once()

    assert (result.decisions[0].kind, result.decisions[0].pod.name) == ("evicted", "web-0")
    assert result.duration < 210
