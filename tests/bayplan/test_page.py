"""`bayplan page`: what it forwards, to which replica, and what it says when it cannot."""

import socket
import threading

import pytest
from click.testing import CliRunner

from bayplan import page
from bayplan.exits import Exit
from sources.kube.api import Forbidden, Unreachable
from sources.kube.extender_proxy import AdminPage, ExtenderPod, ForwardingForbidden


@pytest.fixture
def replicas(monkeypatch):
    """The status or error of each replica by name; a response's body is the name and the path."""
    found = {}

    def get_page(_client, replica, path, **_):
        assert replica.loopback
        if isinstance(found[replica.name], Exception):
            raise found[replica.name]
        return AdminPage(found[replica.name], f"{replica.name} {path}".encode())

    def find_replicas(*_, service="extender"):
        names = (one for one in found if (one if one in {"page", "steering"} else "extender") == service)
        return [ExtenderPod(namespace="ours", name=one, port=1) for one in names]

    monkeypatch.setattr(page, "connect", lambda *_, **__: None)
    monkeypatch.setattr(page, "get_page", get_page)
    monkeypatch.setattr(page, "find_replicas", find_replicas)
    return found


def test_only_the_page_is_forwarded_and_a_failed_replica_is_replaced(replicas):
    replicas.update(a=404, b=200)
    client = page.create_forwarding_app(page.PageForwarder(None, "ours")).test_client()
    assert client.get("/", follow_redirects=True).text == "b /page/"
    assert {client.get(path).status_code for path in ("/metrics", "/page/../metrics")} == {404}
    assert client.get("/page/", headers={"Host": "other.invalid"}).status_code == 403
    replicas["a"] = 200
    assert client.get("/page/frame").text == "b /page/frame"
    replicas["b"] = Unreachable("b is gone")
    assert client.get("/page/frame").text == "a /page/frame"
    replicas["a"] = Unreachable("a is gone")
    assert client.get("/page/frame").json == {"error": "a is gone\nb is gone"}


@pytest.mark.parametrize(
    ("found", "hint"),
    [
        ({}, "--namespace"),
        ({"steering": 200}, "no pod serves the page: write `enabled: true` under `page`"),
        ({"a": 404}, "write `enabled: true` under `page` into values.yaml"),
        ({"a": Forbidden(403, reason="Forbidden")}, "Role bayplan-page"),
        ({"a": ForwardingForbidden("reworded")}, "Role bayplan-page"),
    ],
)
def test_a_failure_says_what_to_do(replicas, found, hint):
    replicas.update(found)
    result = CliRunner().invoke(page.page)
    assert result.exit_code == Exit.UNREACHABLE
    assert hint in result.output


@pytest.mark.parametrize("name", ["a", "page"])
def test_the_printed_address_is_opened(replicas, monkeypatch, name):
    replicas[name], stop, opened = 200, threading.Event(), []
    monkeypatch.setattr(page, "stop_on_signals", lambda: stop)
    monkeypatch.setattr(page.webbrowser, "open", lambda url: (opened.append(url), stop.set()))
    result = CliRunner().invoke(page.page)
    assert (result.exit_code, opened[0] in result.output) == (Exit.OK, True)


def test_a_port_in_use_is_named(replicas):
    replicas["a"] = 200
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        result = CliRunner().invoke(page.page, [f"--port={port}"])
    assert (result.exit_code, f"port {port}" in result.output) == (Exit.INTERNAL, True)
