"""The proxy through which the development API server dials."""

import socket

import pytest

from controlplane.egress import loopback_address, loopback_only
from controlplane.processes import RunSandbox


@pytest.mark.parametrize("host", ["10.0.0.1", "192.0.2.1", "0.0.0.0", "node-1", "127.0.0.1.invalid", ""])  # noqa: S104
def test_other_addresses_and_names_are_not_dialled(host):
    assert loopback_address(host) is None


def test_loopback_is_relayed():
    with (
        RunSandbox() as run,
        loopback_only(run),
        socket.create_server(("127.0.0.1", 0)) as server,
        socket.socket(socket.AF_UNIX) as client,
    ):
        client.connect(str(run.folder / "egress.sock"))
        client.sendall(b"CONNECT localhost:%d HTTP/1.1\r\n\r\n" % server.getsockname()[1])
        with server.accept()[0] as peer:
            peer.sendall(b"hello")
        with client.makefile("rb") as stream:
            answer = stream.read()

    assert answer.startswith(b"HTTP/1.0 200")
    assert answer.endswith(b"\r\n\r\nhello")
