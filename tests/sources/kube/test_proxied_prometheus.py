"""A Prometheus behind a Service is reached through the proxy, or else through a forwarded port."""

import json

import pytest

from policies.model.signals import Prometheus
from sources.kube import port_forward
from sources.kube.api import Interrupted, TimedOut
from sources.prometheus.proxied import ProxiedPrometheus
from sources.prometheus.responses import QueryRefused, SourceTimedOut, SourceUnreachable
from tests.sources.http_fake import Reply

HOME = "/api/v1/namespaces/m"
PROXIED = f"{HOME}/services/http:gateway:80/proxy/prometheus/api/v1/query"
ANSWER = {"data": {"result": [{"metric": {}, "value": [0, "7"]}]}}
NO_ROUTE = Reply(status=503, body={"reason": "ServiceUnavailable", "message": "no route"})


def pod(name, ready):
    spec = {"containers": [{"ports": [{"name": "web", "containerPort": 8080}]}]}
    return {"metadata": {"name": name}, "spec": spec, "status": {"conditions": [{"type": "Ready", "status": ready}]}}


@pytest.fixture
def source(server, kube):
    spec = {"selector": {"app": "gateway"}, "ports": [{"port": 80, "targetPort": "web"}]}
    server.script(f"{HOME}/services/gateway", Reply(body={"spec": spec}))
    server.script(f"{HOME}/pods", Reply(body={"metadata": {}, "items": [pod("a", "False"), pod("b", "True")]}))
    return ProxiedPrometheus.find(kube, Prometheus(url="http://gateway.m/prometheus", timeout=60.0), own_namespace="")


def time_out(kube, monkeypatch, *attempts):
    """Let the proxied requests with these numbers time out at once. Return the list of the timeouts of all."""
    request, waits = kube.request, []

    def hanging(method, path, **options):
        if path == PROXIED:
            waits.append(options["timeout"])
            if len(waits) in attempts:
                raise TimedOut("no answer")
        return request(method, path, **options)

    monkeypatch.setattr(kube, "request", hanging)
    return waits


def test_a_firewall_costs_one_short_wait_and_then_a_ready_pods_port_is_forwarded(source, kube, monkeypatch):
    waits, asked = time_out(kube, monkeypatch, 1), set()

    def tunnel(_client, call, target, _timeout):
        asked.add((call.url.partition("/pods/")[2], target.partition("?")[0]))
        return port_forward.PodResponse(200, json.dumps(ANSWER).encode(), 123.0)

    monkeypatch.setattr(port_forward, "_tunnel", tunnel)

    assert [source.instant("up", 0)[0].values for _ in range(2)] == [[7], [7]]
    assert (waits, source.dated.date) == ([2], 123)
    assert asked == {("b/portforward?ports=8080", "/prometheus/api/v1/query")}


def test_a_slow_proxy_serves_those_who_may_not_forward(source, server, kube, monkeypatch):
    time_out(kube, monkeypatch, 1)
    server.script(PROXIED, Reply(body=ANSWER))
    server.script(f"{HOME}/pods/b/portforward", Reply(status=403))

    assert source.instant("up", 0)[0].values == [7]


def test_both_routes_errors_are_told_and_not_waited_for_again(source, server):
    server.script(PROXIED, NO_ROUTE)
    server.script(f"{HOME}/pods/b/portforward", Reply(status=403, body={"message": "not you"}))

    for _ in range(2):
        with pytest.raises(SourceUnreachable, match="no route; through a forwarded port: 403: not you"):
            source.instant("up", 0)
    assert [one.path for one in server.asked].count(PROXIED) == 1


@pytest.mark.parametrize(
    ("reply", "error"),
    [
        (None, SourceTimedOut),
        (Reply(status=504), SourceTimedOut),
        (Reply(status=503, body={"errorType": "timeout", "error": "query timed out"}), QueryRefused),
        (NO_ROUTE, SourceUnreachable),
    ],
)
def test_a_query_fails_as_a_direct_one_would_so_that_it_can_be_split(source, server, kube, monkeypatch, reply, error):
    time_out(kube, monkeypatch, *(() if reply else (2,)))
    server.script(PROXIED, Reply(body=ANSWER), reply)

    with pytest.raises(error):
        source.instant("up", 0)


def test_a_chunked_response_counts_only_if_it_is_whole():
    body = b"x" * 20_000
    head = b"\x00HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nDate: Thu, 01 Jan 1970 00:01:00 GMT\r\n\r\n"
    frames = [b"\x00\x90\x1f", b"\x01\x90\x1f", head, b"\x00%x\r\n%b\r\n" % (len(body), body), b"\x000\r\n\r\n"]

    assert port_forward._read_response(iter(frames)) == (200, body, 60)
    assert isinstance(port_forward._read_response(iter(frames[:-1])), Interrupted)
