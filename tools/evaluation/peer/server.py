"""Serves a simulated cluster over HTTP on loopback, as its API server and as a Prometheus with one query.

The program on the other side lives in real time, and the cluster in virtual time. Each of the program's cycles begins
with a query, so it stands still for as long as that query gets no answer. Requests wait in a queue until `run_cycle`
answers them, so only its caller's thread touches the cluster.
"""

import contextlib
import queue
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Final
from urllib.parse import parse_qsl, urlsplit

import orjson

from evaluation.experiments import ResultsError
from simulator.kube.objects import Raw, parse_path
from simulator.kube.server import ApiServer, NonBlockingApi
from sources.kube.api import StatusError

QUERY_PATH: Final = "/api/v1/query"
_POLICY: Final = {"groupVersion": "policy/v1", "version": "v1"}
# All that the program looks up about the API itself.
_DISCOVERY: Final[Mapping[str, Raw]] = {
    "/version": {"major": "1", "minor": "37", "gitVersion": "v1.37.0"},
    "/api": {"kind": "APIVersions", "versions": ["v1"]},
    "/apis": {
        "kind": "APIGroupList",
        "groups": [{"name": "policy", "versions": [_POLICY], "preferredVersion": _POLICY}],
    },
    "/api/v1": {"kind": "APIResourceList", "resources": [{"name": "pods/eviction", "kind": "Eviction"}]},
}
_EVENT: Final = {"apiVersion": "v1", "kind": "Event"}
_POLL: Final = 0.05  # seconds


class PeerError(ResultsError):
    """The program failed or saw no usage, so its run says nothing about it."""


@dataclass(frozen=True, slots=True, kw_only=True)
class _Request:
    method: str
    path: str
    query: dict[str, str]
    body: bytes
    response: queue.SimpleQueue[tuple[int, bytes]] = field(default_factory=queue.SimpleQueue)

    def answer(self, status: int, *documents: object) -> None:
        self.response.put((status, b"\n".join(map(orjson.dumps, documents))))


class LoopbackCluster:
    """The server, on a free port. The program may stay silent for `patience` real seconds.

    Attributes:
        evictions: how many pods the program has evicted. Refused evictions do not count.
    """

    def __init__(self, server: ApiServer, *, patience: float = 60.0) -> None:
        self.evictions = 0
        self._server = server
        self._api = NonBlockingApi(server, "peer")
        self._patience = patience
        self._requests = queue.SimpleQueue[_Request]()
        self._query: _Request | None = None
        self._watches: dict[str, _Request | None] = {}  # by each path that was listed: the watch that waits for changes
        self._http = ThreadingHTTPServer(("127.0.0.1", 0), _handler(self._requests))
        self.url = f"http://127.0.0.1:{self._http.server_port}"
        threading.Thread(target=self._http.serve_forever, args=(_POLL,), daemon=True).start()

    def run_cycle(self, usage: Mapping[str, float], *, is_running: Callable[[], bool]) -> None:
        """Bring the program's caches up to date, tell it each node's usage, and serve it until it asks again.

        Raises:
            PeerError: the program has ended or fallen silent.
        """
        self._send_changes()
        while self._query is None or None in self._watches.values():
            self._serve(self._next_request(is_running))
            self._send_changes()

        now = self._server.now()
        samples = [{"metric": {"instance": node}, "value": [now, str(share)]} for node, share in usage.items()]
        self._query.answer(HTTPStatus.OK, {"status": "success", "data": {"resultType": "vector", "result": samples}})
        self._query = None
        while self._query is None:
            self._serve(self._next_request(is_running))

    def close(self) -> None:
        """Stop listening, and end the requests that wait."""
        self._http.shutdown()
        self._http.server_close()
        unread = [self._requests.get() for _ in range(self._requests.qsize())]
        for request in filter(None, (self._query, *self._watches.values(), *unread)):
            request.answer(HTTPStatus.SERVICE_UNAVAILABLE)

    def _next_request(self, is_running: Callable[[], bool]) -> _Request:
        deadline = time.monotonic() + self._patience
        while time.monotonic() < deadline:
            with contextlib.suppress(queue.Empty):
                return self._requests.get(timeout=_POLL)
            if not is_running():
                raise PeerError("the program has ended")
        raise PeerError(f"the program sent no request for {self._patience:g} s")

    def _send_changes(self) -> None:
        """Answer and end each watch that is behind. The next watch shows that the program has read the changes."""
        for path, watch in self._watches.items():
            if watch and self._server.changed(parse_path(path).kind) > int(watch.query["resourceVersion"]):
                watch.answer(HTTPStatus.OK, *self._api.stream(path, query=watch.query, timeout=self._patience))
                self._watches[path] = None

    def _serve(self, request: _Request) -> None:
        if request.path == QUERY_PATH:
            self._query = request
        elif "watch" in request.query:
            self._watches[request.path] = request
        elif request.path in _DISCOVERY:
            request.answer(HTTPStatus.OK, _DISCOVERY[request.path])
        elif "events" in request.path.split("/"):
            request.answer(HTTPStatus.CREATED, _EVENT)  # dropped, because Events come at any moment
        else:
            self._pass_on(request)

    def _pass_on(self, request: _Request) -> None:
        body = orjson.loads(request.body) if request.body else None
        try:
            response = self._server.request(request.method, request.path, query=request.query, body=body)
        except StatusError as error:
            # Without Retry-After, for which the program would wait in real time.
            failure = {"status": "Failure", "code": error.status, "reason": error.reason, "message": error.message}
            request.answer(error.status, {"apiVersion": "v1", "kind": "Status", **failure})
            return
        target = parse_path(request.path)
        if target.subresource == "eviction":
            self.evictions += 1
        elif target.name is None:
            self._watches.setdefault(request.path, None)
        request.answer(response.status, response.body)


def _handler(requests: queue.SimpleQueue[_Request]) -> type[BaseHTTPRequestHandler]:
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def handle(self) -> None:
            with contextlib.suppress(ConnectionError):  # the program is killed while its requests wait
                super().handle()

        def do_GET(self) -> None:
            url = urlsplit(self.path)
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            request = _Request(method=self.command, path=url.path, query=dict(parse_qsl(url.query)), body=body)
            requests.put(request)
            status, content = request.response.get()
            self.send_response_only(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_POST = do_PATCH = do_GET  # noqa: N815  # as the base class looks them up

    return Handler
