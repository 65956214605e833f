"""The simulated sources of load behave like real ones, as far as the shipped readers can tell."""

from contextlib import closing

import pytest

from policies.model.loading import load
from policies.values.signals import Freshness
from sources.kube.decode.objects import decode_node
from sources.signals.queries import all_queries
from sources.signals.reader import Inventory
from tests.scenarios.recommended import RecommendedShop
from tests.simulator.monitoring.prometheus import Prometheus
from tests.simulator.monitoring.sources import Sources

pytestmark = pytest.mark.slow


@pytest.fixture
def shop():
    with RecommendedShop() as shop:
        shop.deploy("web", "n1", uses=4)
        yield shop


def policy_for(source):
    return load(f"preset: recommended-v2\nsignals: {{source: {source}}}", file="policy.yaml").policy


def open_reader(shop, source):
    nodes = {raw["metadata"]["name"]: decode_node(raw) for raw in shop.server.peek("nodes")}
    open_signals = shop.cluster.monitoring.for_descheduler(shop.cluster.clock.advance)
    return closing(open_signals(policy_for(source), lambda: Inventory(nodes=nodes)))


@pytest.mark.parametrize("source", ["prometheus", "metrics-server", "kubelet"])
def test_each_source_shows_the_load_of_a_node(shop, monkeypatch, source):
    Sources(shop.cluster, monkeypatch)
    shop.wait(120)

    with open_reader(shop, source) as reader:
        for _ in range(5):
            shop.wait(15)
            history = reader.history(shop.cluster.clock.now(), span=60)

    cpu = history.resources["cpu"].node
    assert not history.failures
    assert cpu.values[cpu.row["n1"], -1] == pytest.approx(0.5, abs=0.02)
    assert cpu.states[cpu.row["n1"], -1] == Freshness.FRESH


@pytest.mark.parametrize(("interval", "window"), [(15, 60), (30, 120), (60, 240)])
def test_the_reader_finds_the_scrape_interval(shop, monkeypatch, interval, window):
    Sources(shop.cluster, monkeypatch, scrape_interval=interval)
    shop.wait(600)

    with open_reader(shop, "prometheus") as reader:
        history = reader.history(shop.cluster.clock.now(), span=60)

    assert not history.failures
    assert set(history.rate_windows.values()) == {window}


@pytest.mark.parametrize(("interval", "nodes_with_a_rate"), [(15, 3), (60, 0)])
def test_a_rate_needs_two_samples_in_its_window(shop, monkeypatch, interval, nodes_with_a_rate):
    sources = Sources(shop.cluster, monkeypatch, scrape_interval=interval)
    shop.wait(330)
    policy = policy_for("prometheus")
    prometheus = Prometheus(policy, sources.prometheus, sources.network, wait=None)

    answer = prometheus.instant(all_queries(policy)["cpu.node"], shop.cluster.clock.now())

    assert sum(len(series.values) for series in answer) == nodes_with_a_rate


def test_metrics_server_leaves_a_node_out_twice_for_one_lost_scrape(shop, monkeypatch):
    sources = Sources(shop.cluster, monkeypatch)
    shop.wait(63)

    sources.lose_scrape("n1")
    shop.wait(60)

    has_node = ["n1" in scrape.values["cpu.node"] for scrape in sources.metrics_server.scrapes[-5:]]
    assert has_node == [True, False, False, True, True]


def test_the_kubelets_of_one_round_answer_at_the_same_time(shop, monkeypatch):
    sources = Sources(shop.cluster, monkeypatch)
    shop.wait(60)
    sources.network.latency = 3
    began = shop.cluster.clock.now()

    with open_reader(shop, "kubelet") as reader:
        reader.history(began, span=60)

    assert shop.cluster.clock.now() - began == 3
