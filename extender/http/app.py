"""The Flask application that serves kube-scheduler's filter, prioritize and preempt calls.

Every reply has the JSON format that kube-scheduler expects for that call. A failure never stops scheduling and never
evicts: the filter passes every node, all scores are 0, and preemption is vetoed.
"""

import logging
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import cache
from typing import Final
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, Response, request
from werkzeug.exceptions import HTTPException, RequestEntityTooLarge

from extender.handler import ExtenderHandler, PreferredScores
from extender.http import codec
from extender.http.open_calls import OpenCalls
from extender.http.packed_names import IndexedNames
from extender.metrics import RequestFault, RequestMetrics
from policies.values.pods import Pod
from sources.json_density import is_too_dense, most_values
from sources.kube.decode.pods import decode_lean_pod_with_constraints
from sources.runtime import Clock, SystemClock

_LOG = logging.getLogger("extender.verbs")
_APP_LOG = logging.getLogger("extender.app")

_JSON: Final = ("Content-Type", "application/json")

LARGEST_BODY: Final = 8 * 2**20
_PREFIX: Final = "/v1/"


@dataclass(frozen=True, slots=True)
class VerbCall:
    """One webhook call: its body, the handler that answers it and the metrics that count it."""

    body: bytes
    handler: ExtenderHandler
    metrics: RequestMetrics


@dataclass(frozen=True, slots=True)
class Verb:
    """The functions that reply to one of kube-scheduler's webhook verbs.

    `answer` gives the normal reply, `give_up` the reply after an internal error, and `refuse` the reply to an
    unreadable body.
    """

    name: str
    answer: Callable[[VerbCall], bytes]
    give_up: Callable[[bytes], bytes]
    refuse: Callable[[str], bytes]


def _filter(call: VerbCall) -> bytes:
    request = codec.read_nodes_request(call.body, decode_lean_pod_with_constraints)
    _note_whole(call, "filter", whole=request.items is not None)
    if request.pod is None:
        call.metrics.fault("filter", RequestFault.UNREADABLE_POD)
        return codec.pass_all(request)
    decision = call.handler.filter(request.pod, request.names)
    call.metrics.filtered(decision)
    return codec.filter_answer(request, decision)


def _prioritize(call: VerbCall) -> bytes:
    request = codec.read_nodes_request(call.body, call.handler.decode_pod)
    _note_whole(call, "prioritize", whole=request.items is not None)
    if request.pod is None:
        call.metrics.fault("prioritize", RequestFault.UNREADABLE_POD)
        return codec.prioritize_reply(request.names, [0] * len(request.names))
    names = request.names
    if (preferred := _score_for_consolidation(call, request.pod, names)) is not None:
        if isinstance(names, IndexedNames) and not isinstance(preferred.scores, list):
            return codec.packed_reply(names, preferred.scores)
        return codec.prioritize_reply(names, [*preferred.scores])
    if isinstance(names, IndexedNames) and (scores := call.handler.packed_scores(request.pod, names)) is not None:
        return codec.packed_reply(names, scores)
    lines = call.handler.lines(request.pod, request.names)
    if lines is not None:
        return codec.lines_reply(lines)
    return codec.prioritize_reply(request.names, call.handler.prioritize(request.pod, request.names))


def _score_for_consolidation(call: VerbCall, pod: Pod, names: Collection[str]) -> PreferredScores | None:
    if (gathered := call.handler.gather(pod, names)) is not None:
        call.metrics.immovable.labels("gathered" if gathered.node else "no-pinned-node").inc()
        if gathered.node:
            return gathered
    if (packed := call.handler.pack(pod, names)) is not None:
        call.metrics.packed.labels("packed" if packed.node else "by-load").inc()
    return packed or gathered


def _preempt(call: VerbCall) -> bytes:
    request = codec.read_preempt_request(call.body)
    _note_whole(call, "preempt", whole=request.whole)
    if request.pod is None:
        call.metrics.fault("preempt", RequestFault.UNREADABLE_POD)
        return codec.VETO
    decision = call.handler.preempt(request.pod, request.nodes)
    call.metrics.preempted(decision)
    return codec.preempt_reply(decision.kept, request.nodes)


def _pass_all(body: bytes) -> bytes:
    return codec.pass_all(codec.read_nodes_request(body))


def _score_alike(body: bytes) -> bytes:
    names = codec.read_nodes_request(body).names
    return codec.prioritize_reply(names, [0] * len(names))


def _note_whole(call: VerbCall, verb: str, *, whole: bool) -> None:
    """Count a call that sent full objects instead of names, and log a warning the first time.

    With full objects, the scores of kube-scheduler's own plugins are wrong (kubernetes#141781).
    """
    if whole:
        call.metrics.whole_nodes.labels(verb).inc()
        if call.metrics.first("whole objects"):
            _LOG.warning(
                "kube-scheduler is sending full objects instead of names; set nodeCacheCapable: true for this extender"
            )


# `Error` in the filter's answer has the same effect as no answer: with `ignorable: true` every node passes.
FILTER: Final = Verb("filter", _filter, _pass_all, lambda cause: codec.filter_reply([], error=cause))
PRIORITIZE: Final = Verb("prioritize", _prioritize, _score_alike, lambda _cause: codec.prioritize_reply([], []))
PREEMPT: Final = Verb("preempt", _preempt, lambda _body: codec.VETO, lambda _cause: codec.VETO)
VERBS: Final = {verb.name: verb for verb in (FILTER, PRIORITIZE, PREEMPT)}


@dataclass(frozen=True, slots=True)
class FastPathMiddleware:
    """WSGI middleware that answers kube-scheduler's webhook calls without going through Flask.

    kube-scheduler waits for two calls per pod. Measured in turns, a filter call with 420 nodes took 1.1 ms of processor
    time this way, and 1.7 ms through Flask.

    `verbs` maps URL paths to verbs. A POST request to one of these paths goes to `serve` if it declares a length of at
    most `longest` bytes. All other requests go to Flask.
    """

    app: WSGIApplication
    verbs: Mapping[str, str]
    serve: Callable[[str, bytes], bytes]
    longest: int

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        verb = self.verbs.get(environ["PATH_INFO"])
        length = environ.get("CONTENT_LENGTH") or ""
        if verb is None or environ["REQUEST_METHOD"] != "POST" or not length.isdecimal() or int(length) > self.longest:
            return self.app(environ, start_response)
        reply = self.serve(verb, environ["wsgi.input"].read(int(length)))
        start_response("200 OK", [_JSON, ("Content-Length", str(len(reply)))])
        return [reply]


def create_app(
    handler: ExtenderHandler,
    metrics: RequestMetrics,
    *,
    clock: Clock | None = None,
    on_call: Callable[[], None] = lambda: None,
    calls: OpenCalls | None = None,
) -> Flask:
    """Return the application with its three webhooks."""
    app = Flask("bayplan-extender", static_folder=None)
    # Flask cuts a chunked body off at its limit without an error. One byte more tells that the body was too long.
    app.config["MAX_CONTENT_LENGTH"] = LARGEST_BODY + 1
    clock = clock or SystemClock()
    calls = calls or OpenCalls(clock)
    seconds_of = cache(metrics.seconds.labels)

    def serve(verb: str, body: bytes) -> bytes:
        began = clock.monotonic()
        on_call()
        reply = calls.run(lambda: answer(VERBS[verb], VerbCall(body, handler, metrics), now=began))
        seconds_of(verb).observe(clock.monotonic() - began)
        return reply

    def view(verb: str) -> Response:
        if (request.content_length or 0) > LARGEST_BODY:
            raise RequestEntityTooLarge
        body = request.get_data(cache=False)
        if len(body) > LARGEST_BODY:
            raise RequestEntityTooLarge
        return _json(serve(verb, body))

    for name in VERBS:
        app.add_url_rule(_PREFIX + name, name, view, methods=["POST"], defaults={"verb": name})
    ways = {_PREFIX + name: name for name in VERBS}
    app.wsgi_app = FastPathMiddleware(app.wsgi_app, ways, serve, LARGEST_BODY)  # type: ignore[method-assign]  # Flask's own way

    @app.errorhandler(HTTPException)
    def refuse(problem: HTTPException) -> Response:
        """Answer an invalid or oversized request with an HTTP error, in the verb's usual JSON format."""
        cause = f"{problem.code} {problem.name}: {request.method} {request.path}"
        verb = VERBS.get(request.path.removeprefix(_PREFIX))
        if verb is None:
            return _json(codec.error_reply(cause), status=problem.code)
        if isinstance(problem, RequestEntityTooLarge):
            metrics.fault(verb.name, RequestFault.TOO_LARGE)
        return _json(verb.refuse(cause), status=problem.code)

    return app


def answer(verb: Verb, call: VerbCall, *, now: float) -> bytes:
    """Answer one call, turning any failure into the verb's fallback reply. `now` is monotonic."""
    if is_too_dense(call.body, size_limit=LARGEST_BODY):
        call.metrics.fault(verb.name, RequestFault.TOO_LARGE)
        return verb.refuse(f"expected at most {most_values(LARGEST_BODY)} JSON values in the body, got more")
    try:
        return verb.answer(call)
    except codec.RequestError as problem:
        call.metrics.fault(verb.name, RequestFault.MALFORMED)
        return verb.refuse(str(problem))
    except Exception as problem:  # noqa: BLE001  # an internal error must never stop scheduling
        if call.metrics.due(f"{verb.name}: {type(problem).__name__}", now=now):  # hundreds of calls a second may fail
            _APP_LOG.exception(
                "a %s call failed; sending the fallback reply and suppressing similar errors for one minute",
                verb.name,
            )
        call.metrics.fault(verb.name, RequestFault.INTERNAL)
        return verb.give_up(call.body)


def _json(body: bytes, *, status: int | None = 200) -> Response:
    return Response(body, status=status, mimetype="application/json")
