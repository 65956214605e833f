"""The descheduler's HTTP server for `/metrics`, `/healthz`, `/readyz` and `/nodes`."""

import contextlib
import json
import logging
import threading
from collections.abc import Callable
from dataclasses import dataclass
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Final

from prometheus_client import CONTENT_TYPE_LATEST

from sources.listening import listen
from sources.liveness import LivenessAnswer
from sources.loopback import is_loopback_request

_LOG: Final = logging.getLogger("descheduler.running")
type _Response = tuple[HTTPStatus, bytes, str]  # status, body and content type
_TEXT: Final = "text/plain; charset=utf-8"
_POLL_SECONDS: Final = 0.5
# The others are free text, which may name pods.
_PUBLIC_DETAILS: Final = frozenset({"leading", "policy", "mode", "resources", "prometheus"})


@dataclass(frozen=True, slots=True, kw_only=True)
class ProbeCallbacks:
    """The callbacks that produce the responses of `/metrics`, `/readyz`, `/nodes` and `/healthz`."""

    metrics: Callable[[], bytes]
    readiness: Callable[[], tuple[bool, dict[str, Any]]]
    nodes: Callable[[], dict[str, Any]] = dict
    liveness: Callable[[], LivenessAnswer] = lambda: LivenessAnswer(status=HTTPStatus.OK, failing=())


class ProbeServer:
    """An HTTP server on one port. Call `run` under `supervise()`."""

    def __init__(self, pages: ProbeCallbacks, *, host: str, port: int, private_diagnostics: bool = False) -> None:
        handler = _handler(pages, private_diagnostics=private_diagnostics)
        self._server = ThreadingHTTPServer((host, port), handler, bind_and_activate=False)
        self._server.socket.close()  # it is for IPv4 alone
        self._server.socket = listen(host, port)
        self._server.server_address = self._server.socket.getsockname()
        self._server.daemon_threads = True

    @property
    def port(self) -> int:
        """The listening port; it differs from the requested port only if that was 0."""
        return int(self._server.server_address[1])

    def run(self, stop: threading.Event) -> None:
        """Serve until `stop` is set, then close the port."""
        self._server.timeout = _POLL_SECONDS
        while not stop.is_set():
            self._server.handle_request()
        self._server.server_close()


def _readiness(pages: ProbeCallbacks, *, detailed: bool) -> tuple[HTTPStatus, dict[str, Any]]:
    ready, detail = pages.readiness()
    shown = {key: value for key, value in detail.items() if detailed or key in _PUBLIC_DETAILS}
    return HTTPStatus.OK if ready else HTTPStatus.SERVICE_UNAVAILABLE, {"ready": ready, **shown}


def _nodes(pages: ProbeCallbacks, *, allowed: bool) -> tuple[HTTPStatus, dict[str, Any]]:
    if not allowed:
        return HTTPStatus.FORBIDDEN, {"error": "/nodes is served only on loopback"}
    body = pages.nodes()
    return HTTPStatus.OK if "nodes" in body else HTTPStatus.SERVICE_UNAVAILABLE, body


def _json(status: HTTPStatus, body: dict[str, Any]) -> _Response:
    return status, json.dumps(body).encode(), "application/json"


def _respond(pages: ProbeCallbacks, path: str, *, trusted: bool) -> _Response:
    """Return the response for a path. Only a `trusted` caller gets text that may name pods."""
    match path:
        case "/healthz":
            liveness = pages.liveness()
            if liveness.failing:
                return _json(liveness.status, liveness.as_json(with_messages=trusted))
            return HTTPStatus.OK, b"ok\n", _TEXT
        case "/readyz":
            return _json(*_readiness(pages, detailed=trusted))
        case "/nodes":
            return _json(*_nodes(pages, allowed=trusted))
        case "/metrics":
            return HTTPStatus.OK, pages.metrics(), CONTENT_TYPE_LATEST
    return HTTPStatus.NOT_FOUND, b"not found: expected /healthz, /readyz, /nodes or /metrics\n", _TEXT


def _handler(pages: ProbeCallbacks, *, private_diagnostics: bool = False) -> type[BaseHTTPRequestHandler]:
    class Handler(BaseHTTPRequestHandler):
        """Answers probes and scrapes."""

        timeout = 10.0  # an idle client must not hold a thread

        def handle(self) -> None:
            """Serve a connection, ignoring disconnects so that a timed-out probe does not log a traceback."""
            with contextlib.suppress(ConnectionError):
                super().handle()

        def do_GET(self) -> None:  # the base class finds methods by this name
            """Answer one request."""
            trusted = not private_diagnostics or self._is_loopback()
            try:
                response = _respond(pages, self.path.split("?")[0], trusted=trusted)
            except Exception:  # noqa: BLE001  # a closed connection would look like a fault of the network
                _LOG.exception("failed to answer a request on the admin port")
                response = _json(HTTPStatus.INTERNAL_SERVER_ERROR, {"error": "500 Internal Server Error"})
            self._answer(*response)

        def _is_loopback(self) -> bool:
            return is_loopback_request(self.client_address[0], self.headers.get("Host", ""))

        def _answer(self, status: HTTPStatus, body: bytes, kind: str) -> None:
            self.send_response(status)
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:  # noqa: A002  # the base class's own name
            """Suppress the access log: a probe every few seconds would bury the decisions."""

    return Handler
