"""The admin listener: liveness, readiness, metrics, `/explain` and `/nodes`.

It is a separate server in its own thread, so that probes need no TLS and do not wait for kube-scheduler's calls.
"""

import logging
import re
import threading
from collections.abc import Callable, Mapping
from typing import Any, Final

import orjson
from flask import Flask, Response, request
from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, generate_latest
from werkzeug.exceptions import HTTPException
from werkzeug.serving import BaseWSGIServer, WSGIRequestHandler, make_server

from extender.readiness import Readiness
from policies.values.messages import RemarkCause
from sources.listening import listen
from sources.liveness import Liveness
from sources.loopback import REMARKS_WITHHELD, is_loopback_request

_LOG = logging.getLogger("extender.admin")

_SLOWEST_CLIENT: Final = 10.0
_DIAGNOSTICS: Final = frozenset({"/explain", "/nodes"})
_LOOPBACK_ONLY: Final = (
    "is served only on loopback (see --diagnostics-access); use `kubectl port-forward`, "
    "or `bayplan explain` from the same release as the extender"
)
# Names go into an API path that is requested with our credentials, so path traversal must be impossible.
_NAME: Final = re.compile(r"[a-z0-9]([-.a-z0-9]*[a-z0-9])?")


Explain = Callable[..., dict[str, Any] | None]  # namespace, name and, if one is asked for, a scheduler


def create_admin_app(
    readiness: Readiness,
    registry: CollectorRegistry,
    explain: Explain,
    *,
    nodes: Callable[[], dict[str, Any]] = dict,
    private_diagnostics: bool = False,
) -> Flask:
    """Return the application. `explain` takes a namespace and a name, and returns None if there is no such pod.

    With `private_diagnostics`, responses that may name a pod are served only on loopback.
    """
    app = Flask("bayplan-extender-admin", static_folder=None)
    if private_diagnostics:
        app.before_request(_refuse_remote_diagnostics)
    liveness = Liveness(readiness.health)

    @app.get("/healthz")
    def healthz() -> Response:
        """Report liveness, regardless of readiness."""
        answer = liveness.check(hanging=readiness.calls.hanging())
        trusted = not (private_diagnostics and _is_remote())
        return _json(answer.as_json(with_messages=trusted), status=answer.status)

    @app.get("/readyz")
    def readyz() -> Response:
        report = _without_details(readiness.report()) if private_diagnostics and _is_remote() else readiness.report()
        return _json(report, status=200 if report["ready"] else 503)

    @app.get("/metrics")
    def metrics() -> Response:
        return Response(generate_latest(registry), content_type=CONTENT_TYPE_LATEST)

    @app.get("/explain")
    def explanation() -> Response:
        pod = request.args.get("pod", "")
        namespace, _, name = pod.partition("/")
        if not _NAME.fullmatch(namespace) or not _NAME.fullmatch(name):
            return _json({"error": f"expected pod=<namespace>/<name>, got {pod!r}"}, status=400)
        found = explain(namespace, name, *request.args.getlist("scheduler")[:1])
        if found is None:
            return _json({"error": f"pod {pod} does not exist or cannot be read"}, status=404)
        return _scores(found)

    @app.get("/nodes")
    def node_scores() -> Response:
        return _scores(nodes())

    @app.errorhandler(HTTPException)
    def refuse(problem: HTTPException) -> Response:
        """Return HTTP errors as JSON."""
        return _json({"error": f"{problem.code} {problem.name}: {request.method} {request.path}"}, status=problem.code)

    return app


def _scores(found: Mapping[str, Any]) -> Response:
    return _json(found, status=503 if "error" in found else 200)


def _is_remote() -> bool:
    return not is_loopback_request(request.remote_addr, request.host)


def _refuse_remote_diagnostics() -> Response | None:
    if request.path in _DIAGNOSTICS and _is_remote():
        return _json({"error": f"{request.path} {_LOOPBACK_ONLY}"}, status=403)
    return None


def _without_details(report: dict[str, Any]) -> dict[str, Any]:
    """Remove the free text from a readiness report, but still show whether the replica has problems to report."""
    return report | {
        "remarks": [REMARKS_WITHHELD] if report["remarks"] else [],
        "remarkCauses": [RemarkCause.WITHHELD] if report["remarks"] else [],
        "tasks": {name: task | {"detail": ""} for name, task in report["tasks"].items()},
    }


class _QuietHandler(WSGIRequestHandler):
    """A request handler that keeps probes out of the log and times out idle clients."""

    timeout = _SLOWEST_CLIENT

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Log at debug level only: probes come every few seconds."""
        _LOG.debug("%s %s %s %s", self.command, self.path, code, size)


class AdminServer:
    """Serves the application in threads of its own."""

    def __init__(self, app: Flask, *, host: str, port: int) -> None:
        """Bind the listening socket.

        Raises:
            OSError: the address cannot be bound.
        """
        try:
            listener = listen(host, port)
        except OSError as error:
            raise OSError(f"cannot listen on {host} port {port} for probes and metrics: {error}") from error
        with listener:  # werkzeug makes a copy
            self._server: BaseWSGIServer = make_server(
                listener.getsockname()[0], port, app, threaded=True, request_handler=_QuietHandler, fd=listener.fileno()
            )

    @property
    def port(self) -> int:
        return self._server.port

    def run(self, stop: threading.Event) -> None:
        serving = threading.Thread(target=self._server.serve_forever, name="admin-listener", daemon=True)
        serving.start()
        stop.wait()
        self._server.shutdown()
        serving.join()
        self._server.server_close()


def _json(body: object, *, status: int | None = 200) -> Response:
    return Response(orjson.dumps(body) + b"\n", status=status, mimetype="application/json")
