"""The live page's routes on the admin listener: read-only, and answered only on loopback."""

import math
import threading
from collections.abc import Callable, Iterable, Mapping
from itertools import islice
from typing import Final

import orjson
from flask import Blueprint, Response, request

from extender.page.document import render_document
from extender.page.frames import FrameReader, describe_pod
from policies.scope import workload_of
from policies.values.pods import Pod
from sources.loopback import is_loopback_request
from sources.runtime import Clock

MAX_PODS: Final = 500
_REUSE_FOR: Final = 2.0  # seconds for which all viewers get the same frame
_HEADERS: Final = {"Cache-Control": "no-store", "X-Content-Type-Options": "nosniff", "X-Frame-Options": "DENY"}
_POD_FILTERS: Final[Mapping[str, Callable[[Pod, str], bool]]] = {
    "node": lambda pod, value: (pod.node or "") == value,
    "workload": lambda pod, value: value.startswith(pod.namespace) and workload_of(pod) == value,
    "name": lambda pod, value: value.endswith(pod.name) and str(pod) == value,
    "search": lambda pod, value: value.lower() in str(pod),  # Kubernetes names have no capitals
}


def loopback_blueprint() -> Blueprint:
    """Return a blueprint for `/page` that answers 403 unless the client and the `Host` header are both loopback."""
    routes = Blueprint("page", __name__, url_prefix="/page")

    @routes.before_request
    def require_loopback() -> Response | None:
        if is_loopback_request(request.remote_addr, request.host):
            return None
        return error_response(403, "the page is served only on loopback; open it with `bayplan page`")

    @routes.after_request
    def add_headers(response: Response) -> Response:
        response.headers.update(_HEADERS)
        return response

    return routes


def error_response(status: int, message: str) -> Response:
    """Return an error in the form that the page displays."""
    return Response(orjson.dumps({"error": message}), status=status, mimetype="application/json")


class LivePage:
    """Serves the live page's HTML, frames and pod lists.

    Only one request is computed at a time, so more viewers do not add contention for the GIL. `on_view` is called
    ahead of each frame.
    """

    def __init__(
        self,
        reader: FrameReader,
        *,
        title: str,
        clock: Clock,
        warnings: Callable[[], Iterable[str]],
        on_view: Callable[[], object] = lambda: None,
    ) -> None:
        self._on_view = on_view
        self._reader = reader
        self._clock = clock
        self._warnings = warnings
        self._html = render_document(title)
        self._lock = threading.Lock()
        self._encoded = b""
        self._expires = -math.inf
        self.routes = loopback_blueprint()
        self.routes.get("/")(self._document)
        self.routes.get("/frame")(self._frame)
        self.routes.get("/pods")(self._pods)

    def _document(self) -> str:
        return self._html

    def _frame(self) -> Response:
        self._on_view()
        with self._lock:
            if self._clock.monotonic() >= self._expires:
                self._encoded = orjson.dumps(self._reader.frame(now=self._clock.now(), warnings=self._warnings()))
                self._expires = self._clock.monotonic() + _REUSE_FOR
            return Response(self._encoded, mimetype="application/json")

    def _pods(self) -> Response:
        by = request.args.get("by", "")
        value = request.args.get("value", "")
        matches = _POD_FILTERS.get(by)
        if matches is None:
            return error_response(400, f"by: expected one of {', '.join(_POD_FILTERS)}, got {by!r}")
        with self._lock:
            found = (describe_pod(pod) for pod in self._reader.pods() if matches(pod, value))
            pods = list(islice(found, 1 if by == "name" else MAX_PODS + 1))
        body = {"pods": pods[:MAX_PODS], "truncated": len(pods) > MAX_PODS}
        return Response(orjson.dumps(body), mimetype="application/json")
