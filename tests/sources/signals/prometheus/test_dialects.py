"""Signals are read from servers that differ from a plain Prometheus in their labels, answers and limits."""

import re

import pytest

from bayplan.policy.command import load_preset
from policies.model.signals import Prometheus, Signals
from policies.values.cluster import Node
from sources.prometheus.client import PrometheusSource
from sources.prometheus.responses import AnswerPartial, QueryRefused, Series, Span
from sources.signals import queries
from sources.signals.grids import NodeNameResolver
from sources.signals.prometheus.narrowing import NarrowedQueryRunner, narrow
from sources.signals.prometheus.node_selectors import node_pattern
from sources.signals.promql import interval_queries
from sources.signals.reader import Inventory
from tests.sources.http_fake import Reply
from tests.sources.prometheus.answers import AT, INSTANT, RANGE, one, success


@pytest.fixture
def source(server):
    opened = PrometheusSource(Prometheus(url=server.url))
    yield opened
    opened.close()


@pytest.mark.parametrize(
    "instance", ["n1:metrics", "n1:http-metrics", "10.0.0.1:metrics", "[fd00::1]:metrics", "fd00::1"]
)
def test_a_port_may_be_a_name(instance):
    node = Node(name="n1", addresses=("10.0.0.1", "fd00::1"))

    assert NodeNameResolver({"n1": node}, ["instance"]).known({"instance": instance}) == "n1"
    assert re.fullmatch(node_pattern([node]), instance)


def test_a_null_result_has_no_series(server, source):
    for path, kind in ((INSTANT, "vector"), (RANGE, "matrix")):
        server.script(path, Reply(body={"status": "success", "data": {"resultType": kind, "result": None}}))

    assert source.instant("up", AT) == source.range("up", Span(start=0, end=60, step=15)) == []


def test_a_remote_engines_note_is_harmless_but_its_missing_store_is_not(server, source):
    notes = ("PromQL info: metric might not be a counter", "No StoreAPIs matched for this query")
    server.script(
        INSTANT, *(Reply(body=success(one()) | {"warnings": [f"remote query warning (a:1): {it}"]}) for it in notes)
    )

    assert len(source.instant("up", AT)) == 1
    with pytest.raises(AnswerPartial):
        source.instant("up", AT)


def test_a_query_too_long_for_a_url_is_posted_once(server, source):
    server.script(INSTANT, Reply(status=414), Reply(body=success(one())), Reply(status=413))

    assert len(source.instant("up", AT)) == 1
    with pytest.raises(QueryRefused):
        source.instant("up", AT)
    assert [(it.method, it.body.startswith(b"query=up")) for it in server.asked] == [
        ("GET", False),
        *[("POST", True)] * 2,
    ]


def test_a_proxy_that_refuses_a_long_query_still_gets_short_ones_by_get(server, source):
    server.script(INSTANT, Reply(status=414), Reply(status=403), Reply(status=403), Reply(body=success(one())))

    for length in (10_000, 100_000):
        with pytest.raises(QueryRefused):
            source.instant("up" + " " * length, AT)

    assert len(source.instant("up", AT)) == 1
    assert [it.method for it in server.asked] == ["GET", "POST", "POST", "GET"]


def test_label_names_with_dots_are_quoted_wherever_they_are_written():
    labels = Signals.model_validate({"nodeLabel": ["k8s.node.name"]}).node_label

    assert '{"k8s.node.name"=~"n1"}' in narrow("rate(a[1m])", labels, "n1")
    assert queries.recent_labels_query("a", labels, window=60).startswith('count by ("k8s.node.name") ')
    assert queries.duplicate_objects_query("a", labels, by=["job"]).count('"k8s.node.name"') == 4
    assert (
        interval_queries._timestamps_query([{"job": "j", "k8s.cluster.name": "c"}])
        == 'timestamp({job="j","k8s.cluster.name"="c"})'
    )


@pytest.mark.parametrize("count", [10, 150, 2000])
def test_explain_finds_every_pod_on_a_server_that_limits_the_length_of_a_query(count):
    policy = load_preset("recommended-v2").policy
    names = [f"checkout-service-{index:04}-7d9f8b6c5d-x2k4p" for index in range(count)]
    pods = {f"shop/{name}": "n1" for name in names}
    runner = NarrowedQueryRunner(
        policy, Inventory(nodes={"n1": Node(name="n1")}, pods=pods), residents=pods, replicas=pods
    )

    def ask(query):
        if len(query) > 16_384:
            raise QueryRefused(422, "too long")
        pattern = re.compile(found[1] if (found := re.search(r'pod=~"([^"]+)"', query)) else ".*")
        return [Series({"namespace": "shop", "pod": name}) for name in names if pattern.fullmatch(name)]

    answer = runner.ask(queries.resource_queries(policy, ["pod"], resource="cpu"), ask)["cpu.pod"]
    runner.close()

    assert sorted(series.labels["pod"] for series in answer) == names
