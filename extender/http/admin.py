"""The admin listener: liveness, readiness, metrics, `/explain` and `/nodes`.

It is a separate server in its own thread, so that probes need no TLS and do not wait for kube-scheduler's calls.
"""

import logging
import re
import threading
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

import orjson
from flask import Flask, Response, request
from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, generate_latest
from werkzeug.exceptions import HTTPException
from werkzeug.serving import BaseWSGIServer, WSGIRequestHandler, make_server

from extender.caches import CompiledPolicyCache
from policies.values.messages import RemarkCause, cause_of
from sources.crashes import Crash
from sources.listening import listen
from sources.liveness import Liveness
from sources.loopback import REMARKS_WITHHELD, is_loopback_request
from sources.prometheus.usage import METER
from sources.runtime import Health

_LOG = logging.getLogger("extender.admin")

_SLOWEST_CLIENT: Final = 10.0
_DIAGNOSTICS: Final = frozenset({"/explain", "/nodes"})
_LOOPBACK_ONLY: Final = (
    "is served only on loopback (see --diagnostics-access); use `kubectl port-forward`, "
    "or `bayplan explain` from the same release as the extender"
)
# Names go into an API path that is requested with our credentials, so path traversal must be impossible.
_NAME: Final = re.compile(r"[a-z0-9]([-.a-z0-9]*[a-z0-9])?")


@dataclass(frozen=True, slots=True, kw_only=True)
class Readiness:
    """A replica's readiness conditions and diagnostics.

    The replica is ready if all `conditions` hold; unmet conditions are reported by name. `remarks` returns problems
    that do not affect readiness, such as failing queries or an invalid policy file. `plan` returns the version of the
    plan in force, and `resources` how many nodes have a fresh value of each resource. `awaits_signals` returns whether
    the first signals or their check are still to come, while none has failed. On `standby`, signals are not reported.
    `hanging` returns the faults that need a restart at once.
    """

    compiled_policies: CompiledPolicyCache
    health: Health
    conditions: Mapping[str, Callable[[], bool]]
    remarks: Callable[[], Iterable[str]]
    plan: Callable[[], str | None] = lambda: None
    resources: Callable[[], Mapping[str, Mapping[str, int]]] = dict
    awaits_signals: Callable[[], bool] = lambda: False
    standby: Callable[[], bool] = lambda: False
    hanging: Callable[[], Sequence[Crash]] = tuple

    def lacking(self) -> tuple[str, ...]:
        """Return the names of the unmet conditions."""
        return tuple(name for name, holds in self.conditions.items() if not holds())

    def report(self) -> dict[str, Any]:
        """Return the body of `/readyz`."""
        standby = self.standby()
        lacking = self.lacking()
        remarks = list(self.remarks())
        return {
            "ready": not lacking,
            "lacking": list(lacking),
            "policyHash": self.compiled_policies.current.digest,
            "plan": self.plan(),
            "resources": {} if standby else self.resources(),
            "awaitsSignals": not standby and self.awaits_signals(),
            "standby": standby,
            "prometheus": METER.recent(),
            "remarks": remarks,
            "remarkCauses": [cause_of(text) or RemarkCause.OTHER for text in remarks],
            "tasks": {
                name: {"state": task.state.value, "restarts": task.restarts, "detail": task.detail}
                for name, task in sorted(self.health.tasks().items())
            },
        }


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
        answer = liveness.check(hanging=readiness.hanging())
        trusted = not (private_diagnostics and _is_remote())
        return _json(answer.as_json(with_messages=trusted), status=answer.status)

    @app.get("/readyz")
    def readyz() -> Response:
        """Report readiness and all current problems."""
        report = _without_details(readiness.report()) if private_diagnostics and _is_remote() else readiness.report()
        return _json(report, status=200 if report["ready"] else 503)

    @app.get("/metrics")
    def metrics() -> Response:
        """Return the metrics in Prometheus text format."""
        return Response(generate_latest(registry), content_type=CONTENT_TYPE_LATEST)

    @app.get("/explain")
    def explanation() -> Response:
        """Return the filter and prioritize results for a pod on each node, with reasons."""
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
        """Return the scores of every node."""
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
