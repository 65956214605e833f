"""Calls that follow each other on one connection, byte for byte as kube-scheduler writes them."""

import contextlib
import http.client
import socket
import ssl

import pytest

from extender.http.server import ListenerConfig
from tests.extender.http.server_process import CA, CERTIFICATE, KEY, Process
from tests.sources.waiting import eventually


def call(body=b"{}", *, path="/v1/filter", more=""):
    head = (
        f"POST {path} HTTP/1.1\r\nHost: 127.0.0.1:8888\r\nUser-Agent: Go-http-client/1.1\r\n"
        f"Content-Length: {len(body)}\r\nContent-Type: application/json\r\nAccept-Encoding: gzip\r\n{more}\r\n"
    )
    return head.encode() + body


class _Caller:
    """A connection, with the status and headers of its last reply."""

    def __init__(self, sock, replies):
        self.sock, self.replies = sock, replies

    def ask(self, request):
        self.sock.sendall(request)
        return self.read()

    def read(self):
        self.status = int(self.replies.readline().split()[1])
        self.headers = http.client.parse_headers(self.replies)
        return self.replies.read(int(self.headers["Content-Length"]))

    def is_answered(self):
        return self.ask(call()) == b"filter {}"


@contextlib.contextmanager
def connect(server, *, tls=False):
    sock = socket.create_connection(("127.0.0.1", server.port), timeout=20)
    if tls:
        sock = ssl.create_default_context(cafile=CA).wrap_socket(sock, server_hostname="127.0.0.1")
    with sock, sock.makefile("rb") as replies:
        yield _Caller(sock, replies)


@pytest.fixture(scope="module", params=[(), (CERTIFICATE, KEY)], ids=["plain", "TLS"])
def shared_server(request, tmp_path_factory):
    server = Process(tmp_path_factory.mktemp("server"), *request.param)
    yield server, bool(request.param)
    server.kill()


@pytest.fixture
def caller(shared_server):
    server, tls = shared_server
    with connect(server, tls=tls) as connected:
        assert connected.is_answered()
        yield connected


@pytest.fixture
def server(tmp_path):
    started = Process(tmp_path)
    yield started
    started.kill()


@pytest.mark.parametrize("size", [0, 1, 2**14, 2**16, 300_000])
def test_a_body_arrives_whole(caller, size):
    body = (b"0123456" * size)[:size]

    assert caller.ask(call(body)) == b"filter " + body
    assert caller.headers["Content-Type"] == "application/json"


def test_a_call_may_be_split_anywhere(caller):
    request = call(b"second")
    for cut in range(1, len(request)):
        assert caller.ask(call(b"first") + request[:cut]) == b"filter first"
        assert caller.ask(request[cut:]) == b"filter second"


def test_calls_sent_together_are_answered_in_order(caller):
    caller.sock.sendall(call(b"a") + call(path="/other") + call(call()) + call(b"b"))

    assert [caller.read() for _ in range(4)] == [b"filter a", b"/other", b"filter " + call(), b"filter b"]


def test_a_body_that_the_application_ignores_is_not_taken_for_a_call(caller):
    assert caller.ask(call(call(b"inner"), path="/unread")) == b"/unread"
    assert caller.ask(call(b"next")) == b"filter next"


@pytest.mark.parametrize(
    ("header", "status"), [("Connection: close", 200), ("Content-Length: 1", 400), ("Transfer-Encoding: chunked", 400)]
)
def test_a_further_header_can_end_the_connection(caller, header, status):
    caller.ask(call(more=f"{header}\r\n"))

    assert (caller.status, caller.headers["Connection"]) == (status, "close")


def test_more_connections_than_threads_are_kept_open(shared_server):
    server, tls = shared_server
    with contextlib.ExitStack() as stack:
        callers = []
        for _ in range(ListenerConfig().threads + 1):
            callers.append(stack.enter_context(connect(server, tls=tls)))
            callers[-1].ask(call())  # a client that only shakes hands counts as stalled

        assert all(kept.is_answered() for kept in callers)


@pytest.mark.slow
def test_half_a_body_gets_no_answer_and_is_hung_up_on(server):
    with connect(server) as stalled:
        assert stalled.is_answered()
        stalled.sock.sendall(call()[:-1])

        assert not stalled.replies.read()


@pytest.mark.slow
def test_a_busy_connection_is_answered_while_draining_and_then_told_to_close(server):
    with connect(server) as busy:
        assert busy.is_answered()
        server.terminate()

        eventually(lambda: busy.is_answered() and busy.headers["Connection"] == "close")

    assert server.wait() == 0
