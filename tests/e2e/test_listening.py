"""Listeners on a wildcard, each in a network namespace of its own."""

import errno
import socket
import ssl
from contextlib import closing
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path
from types import SimpleNamespace

import pytest
from prometheus_client import CollectorRegistry

from controlplane.processes import Command, RunSandbox
from controlplane.waiting import http_ok
from descheduler.process.probes import ProbeCallbacks, ProbeServer
from extender.http.admin import AdminServer, create_admin_app
from launching.services import BAYPLAN
from sources.listening import listen
from sources.runtime import Health
from tests.admin_servers import running
from tests.e2e.isolated import POD_IP, add_address, own_network
from tests.sources.http_fake import TLS

WILDCARDS = ("0.0.0.0", "::", "")  # noqa: S104


@pytest.fixture(autouse=True)
def _network():
    with own_network():
        yield


def answering(listener):
    found = []
    for family, host in ((socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::1")):
        with socket.socket(family) as client:
            found += [host] * (client.connect_ex((host, listener.getsockname()[1])) == 0)
    return found


@pytest.mark.parametrize("host", WILDCARDS)
@pytest.mark.parametrize(
    ("setting", "expected"), [("bindv6only", ["127.0.0.1", "::1"]), ("conf/all/disable_ipv6", ["127.0.0.1"])]
)
def test_wildcard_serves_every_family_that_the_machine_has(host, setting, expected):
    Path("/proc/sys/net/ipv6", setting).write_text("1")

    with listen(host, 0) as listener:
        assert answering(listener) == expected


@pytest.mark.parametrize("host", WILDCARDS)
def test_kernel_without_ipv6_serves_ipv4(host, monkeypatch):
    real = socket.socket

    def only_ipv4(family, *rest):
        if family == socket.AF_INET6:
            raise OSError(errno.EAFNOSUPPORT, "Address family not supported by protocol")
        return real(family, *rest)

    with monkeypatch.context() as patch:
        patch.setattr(socket, "socket", only_ipv4)
        listener = listen(host, 0)
    with listener:
        assert answering(listener) == ["127.0.0.1"]


@pytest.mark.parametrize(("host", "served"), [("127.0.0.1", "127.0.0.1"), ("::1", "::1"), ("localhost", "127.0.0.1")])
def test_address_serves_no_other_and_its_port_is_not_shared(host, served):
    with listen(host, 0) as listener:
        assert answering(listener) == [served]
        with pytest.raises(OSError, match="in use"):
            listen("::", listener.getsockname()[1])


def descheduler():
    pages = ProbeCallbacks(metrics=bytes, readiness=lambda: (True, {}), nodes=lambda: {"nodes": []})
    return ProbeServer(pages, host=WILDCARDS[0], port=0, private_diagnostics=True)


def extender():
    app = create_admin_app(SimpleNamespace(health=Health()), CollectorRegistry(), dict, private_diagnostics=True)
    return AdminServer(app, host=WILDCARDS[0], port=0)


@pytest.mark.parametrize("make", [descheduler, extender])
def test_diagnostics_are_for_loopback_alone_in_both_families(make):
    def status(port, source):
        target = "::1" if ":" in source else "127.0.0.1"
        with closing(HTTPConnection(target, port, source_address=(source, 0))) as connection:
            connection.request("GET", "/nodes")
            with connection.getresponse() as response:
                return response.status

    for address in ("::6", "fd00::7"):
        add_address(f"{address} nodad")
    expected = {"127.0.0.1": 200, "::1": 200, "127.0.0.6": 403, "::6": 403, POD_IP: 403, "fd00::7": 403}

    with running(make()) as port:
        assert {source: status(port, source) for source in expected} == expected


KUBECONFIG = """
current-context: c
contexts: [{name: c, context: {cluster: c, user: u}}]
clusters: [{name: c, cluster: {server: "http://127.0.0.1:1"}}]
users: [{name: u, user: {token: invented}}]
"""


def test_extender_behind_a_service_is_called_in_both_families():
    Path("/proc/sys/net/ipv6/bindv6only").write_text("1")
    unverified = ssl._create_unverified_context()  # noqa: S323  # the certificate names no IPv6 address
    with RunSandbox() as run:
        policy = run.write("policy.yaml", "preset: recommended-v2\nsignals: {prometheus: {url: 'http://[::1]:1'}}")
        arguments = [
            *(BAYPLAN, "extender", "run", "--host=0.0.0.0", f"--kubeconfig={run.write('config', KUBECONFIG)}"),
            *(f"--policy={policy}", f"--tls-certificate={TLS}/server.pem", f"--tls-key={TLS}/server-key.pem"),
        ]
        ready = http_ok("http://127.0.0.1:8889/healthz")
        program = run.program(Command(name="extender", arguments=arguments, ready=ready))
        program.start()
        program.wait_ready()

        for host in ("127.0.0.1", "::1"):
            with closing(HTTPSConnection(host, 8888, context=unverified, timeout=30)) as connection:
                connection.request("GET", "/v1/filter")
                with connection.getresponse() as response:
                    assert response.status == 405
        program.stop(30)
