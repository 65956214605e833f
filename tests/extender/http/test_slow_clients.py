"""Clients that stall, against a server that would wait for them for ever."""

import http.client
import socket
import ssl
from contextlib import ExitStack, closing

import pytest

from extender.http.server import ListenerConfig
from tests.extender.http.server_process import CA, CERTIFICATE, KEY, Process
from tests.extender.http.small_server import PATIENT_CONNECTIONS
from tests.sources.waiting import eventually

HEAD = b"POST /v1/filter HTTP/1.1\r\nHost: a\r\n"
STALLS = {
    "nothing": b"",
    "half a head": HEAD,
    "half a body": HEAD + b"Content-Length: 9\r\n\r\n{",
    "an ignored body": b"POST /unread HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{",
    "no hanging up after a reply": HEAD + b"Connection: close\r\n\r\n",
    "no hanging up after an error": b"nonsense\r\n\r\n",
}
CASES = {
    **{name: ((), said) for name, said in STALLS.items()},
    "half a handshake": ((CERTIFICATE, KEY), b"\x16\x03\x01"),
}


def ask(client):
    client.request("POST", "/a", body=b"{}")
    return client.getresponse().read()


def connect(port, *, tls):
    if tls:
        context = ssl.create_default_context(cafile=CA)
        return closing(http.client.HTTPSConnection("127.0.0.1", port, timeout=10, context=context))
    return closing(http.client.HTTPConnection("127.0.0.1", port, timeout=10))


@pytest.mark.slow
@pytest.mark.parametrize(("files", "said"), CASES.values(), ids=CASES)
def test_more_stalled_clients_than_threads_and_connections_keep_nobody_from_an_answer(tmp_path, files, said):
    assert ListenerConfig().threads < PATIENT_CONNECTIONS
    (tmp_path / "patient").touch()
    with ExitStack() as stack:
        server = Process(tmp_path, *files)
        stack.callback(server.kill)
        kept = stack.enter_context(connect(server.port, tls=bool(files)))
        ask(kept)

        for _ in range(2 * PATIENT_CONNECTIONS):
            stack.enter_context(socket.create_connection(("127.0.0.1", server.port), 10)).sendall(said)

        assert ask(stack.enter_context(connect(server.port, tls=bool(files)))) == b"/a"
        assert ask(kept) == b"/a"


@pytest.mark.slow
@pytest.mark.parametrize("files", [(), (CERTIFICATE, KEY)], ids=["plain", "TLS"])
def test_a_call_that_is_being_answered_outlasts_newer_stalled_clients(tmp_path, files):
    (tmp_path / "patient").touch()
    with ExitStack() as stack:
        server = Process(tmp_path, *files)
        stack.callback(server.kill)
        caller = stack.enter_context(connect(server.port, tls=bool(files)))
        caller.request("POST", "/slow", body=b"{}")
        eventually(lambda: server.left("asked"))

        stalled = [stack.enter_context(socket.create_connection(("127.0.0.1", server.port), 10)) for _ in range(20)]
        for client in stalled:
            client.sendall(b"\x16\x03\x01" if files else HEAD)
        assert ask(stack.enter_context(connect(server.port, tls=bool(files)))) == b"/a"
        (tmp_path / "answer").touch()

        assert caller.getresponse().read() == b"/slow"
