"""Keeps the API server from dialling anything but this machine.

KWOK gives pods and nodes made-up addresses, which may be real ones of the developer's network. The API server would
connect to them for `pods/proxy` or a forwarded port, so it makes such connections, and those to webhooks, through a
proxy that knows only loopback.
"""

import contextlib
import ipaddress
import select
import socket
import threading
from collections.abc import Iterator
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingUnixStreamServer
from urllib.parse import urlsplit

import yaml

from controlplane.processes import RunSandbox

_NETWORK = Path("/proc/thread-self/ns/net")
_MACHINES_NETWORK = _NETWORK.readlink()


def loopback_address(host: str) -> str | None:
    """Return the address to dial for a host on loopback, or None for any other. No name is looked up."""
    if host == "localhost":
        return "127.0.0.1"
    try:
        return host if ipaddress.ip_address(host).is_loopback else None
    except ValueError:
        return None


def relay(one: socket.socket, other: socket.socket) -> None:
    """Copy bytes in both directions until either side closes."""
    with contextlib.suppress(OSError):
        while True:
            for source in select.select([one, other], [], [])[0]:
                if not (data := source.recv(65536)):
                    return
                (other if source is one else one).sendall(data)


class _LoopbackProxy(BaseHTTPRequestHandler):
    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # the API server hangs up on a refusal without reading it
            super().handle()

    def do_CONNECT(self) -> None:
        target = urlsplit(f"//{self.path}")
        if (address := loopback_address(target.hostname or "")) is None:
            self.send_error(HTTPStatus.FORBIDDEN, "the development control plane dials only loopback")
            return
        try:
            peer = socket.create_connection((address, target.port))
        except OSError as error:
            self.send_error(HTTPStatus.BAD_GATEWAY, error.strerror)
            return
        with peer:
            self.send_response(HTTPStatus.OK)
            self.end_headers()
            relay(self.connection, peer)

    def log_message(self, format: str, *args: object) -> None:  # noqa: A002 - the name is the base class's
        """Log nothing, since the API server passes each refusal on to its caller."""


@contextlib.contextmanager
def loopback_only(run: RunSandbox) -> Iterator[tuple[str, ...]]:
    """Run the proxy, and give the flags that make the API server use it.

    A network namespace of our own has no way out, and its pods and nodes are real, so it needs no proxy.
    """
    if _NETWORK.readlink() != _MACHINES_NETWORK:
        yield ()
        return
    path = str(run.folder / "egress.sock")
    connection = {"proxyProtocol": "HTTPConnect", "transport": {"uds": {"udsName": path}}}
    configuration = {
        "apiVersion": "apiserver.k8s.io/v1beta1",
        "kind": "EgressSelectorConfiguration",
        "egressSelections": [{"name": name, "connection": connection} for name in ("cluster", "controlplane")],
    }
    with ThreadingUnixStreamServer(path, _LoopbackProxy) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.1,), daemon=True).start()
        try:
            yield (f"--egress-selector-config-file={run.write('egress.yaml', yaml.safe_dump(configuration))}",)
        finally:
            server.shutdown()
