"""The `KubeApi` interface, its exceptions, and what any caller can learn: the server's time and its own rights.

ApiError
├── Unreachable           no connection: the request never left
├── Misconfigured         no usable credentials
├── Unanswered            it may or may not have been carried out
│   ├── TimedOut          no complete response in time
│   └── Interrupted       the connection broke after the request was on its way
├── Undecodable           the response has an unexpected shape
└── StatusError           the server responded with an error status
    ├── Unauthorized 401, Forbidden 403, NotFound 404, Gone 410, TooManyRequests 429
    ├── Conflict 409
    │   └── AlreadyExists
    └── ServerError 5xx
        └── GatewayTimeout 504: it may or may not have been carried out
"""

# ruff: noqa: N818  # the names are HTTP's own, and are clear without an "Error" suffix
import math
import threading
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final, Protocol

from sources.runtime import Clock, SystemClock

MERGE_PATCH: Final = "application/merge-patch+json"

_DATE_RESOLUTION: Final = 1.0  # the header's resolution
_DRIFT: Final = 0.0005  # how fast bounds widen with age, in seconds per second: ten times what real clocks drift

IDENTITY_PATH: Final = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
ACCESS_PATH: Final = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
_SECONDS: Final = 2.0


class ApiError(Exception):
    """Base class for all failures of a Kubernetes API call."""


class Unreachable(ApiError):
    """No connection could be made, so the request was never sent."""


class Unanswered(ApiError):
    """The request was sent and its outcome is not known."""


class TimedOut(Unanswered):
    """No complete response arrived before the timeout."""


class Interrupted(Unanswered):
    """The connection broke before the response was complete."""


class Misconfigured(ApiError):
    """There is no usable kubeconfig, ServiceAccount or token."""


class Undecodable(ApiError):
    """The response has an unexpected shape, such as a list without `items`."""


@dataclass(frozen=True, slots=True)
class StatusCause:
    """One entry of `details.causes` of a Status object."""

    reason: str = ""
    message: str = ""


class StatusError(ApiError):
    """The server answered with an error status.

    `reason`, `message` and `causes` come from the response's Status object. `about` is its `details.kind`: the kind or
    resource that the error concerns, which may differ from the requested kind. `retry_after` (seconds) is from the
    Retry-After header or from `details.retryAfterSeconds`.
    """

    def __init__(
        self,
        status: int,
        *,
        reason: str = "",
        message: str = "",
        causes: tuple[StatusCause, ...] = (),
        retry_after: float | None = None,
        about: str = "",
    ) -> None:
        super().__init__(": ".join(filter(None, (f"{status} {reason}".strip(), message))))
        self.status = status
        self.reason = reason
        self.message = message
        self.causes = causes
        self.retry_after = retry_after
        self.about = about


class Unauthorized(StatusError):
    """401: the credentials were not accepted."""


class Forbidden(StatusError):
    """HTTP 403: the request was denied by RBAC, by admission, or by a PDB named in `causes`."""


class NotFound(StatusError):
    """404: no such object, or no such kind."""

    def names(self, name: str) -> bool:
        """Return whether the 404 is about the named object.

        A server that has just started may also return 404 because it does not know the kind yet.
        """
        return f'"{name}"' in self.message


class Conflict(StatusError):
    """HTTP 409: a precondition failed, or the resource version is out of date."""


class AlreadyExists(Conflict):
    """409 on create: the name is taken."""


class Gone(StatusError):
    """410: the resource version or the continue token is too old."""


class TooManyRequests(StatusError):
    """HTTP 429: the server is busy, or a PDB named in `causes` blocks the eviction."""


class ServerError(StatusError):
    """HTTP 5xx: the server failed to handle the request."""


class GatewayTimeout(ServerError):
    """504: the server gave up waiting; the request may have been carried out."""


_BY_STATUS: Final[Mapping[int, type[StatusError]]] = {
    401: Unauthorized,
    403: Forbidden,
    404: NotFound,
    409: Conflict,
    410: Gone,
    429: TooManyRequests,
    504: GatewayTimeout,
}


def status_error(status: int, body: Mapping[str, Any], *, retry_after: float | None = None) -> StatusError:
    """Return the exception for an error response.

    `body` is usually a Status object, but may be any JSON object.
    """
    details = body.get("details")
    details = details if isinstance(details, dict) else {}
    kind = _BY_STATUS.get(status, ServerError if status >= 500 else StatusError)  # noqa: PLR2004  # HTTP's own line
    reason = str(body.get("reason") or "")
    if reason == "AlreadyExists" and kind is Conflict:
        kind = AlreadyExists
    seconds = details.get("retryAfterSeconds")
    if retry_after is None and isinstance(seconds, int | float) and seconds > 0:
        retry_after = float(seconds)
    message = str(body.get("message") or body.get("error") or "")  # `error`: from a proxied Prometheus
    about = str(details.get("kind") or "")
    return kind(status, reason=reason, message=message, causes=_causes(details), retry_after=retry_after, about=about)


def _causes(details: Mapping[str, Any]) -> tuple[StatusCause, ...]:
    causes = details.get("causes")
    if not isinstance(causes, list):
        return ()
    return tuple(
        StatusCause(str(cause.get("reason") or ""), str(cause.get("message") or ""))
        for cause in causes
        if isinstance(cause, dict)
    )


@dataclass(frozen=True, slots=True)
class ApiResponse:
    """A successful (2xx) response from the API server.

    `body` is {} if the response was not a JSON object. `date` is its Date header in Unix seconds.
    """

    status: int
    body: dict[str, Any] = field(default_factory=dict)
    date: float | None = None


class KubeApi(Protocol):
    """Requests to one API server. Implementations may be used by several threads at once."""

    def request(
        self,
        method: str,
        path: str,
        *,
        query: Mapping[str, str] | None = None,
        body: object = None,
        content_type: str = "application/json",
        timeout: float = 10.0,
    ) -> ApiResponse:
        """Make one request. `timeout` bounds its total duration in seconds.

        A write is never repeated. A read may be, after the wait that the server asks for in Retry-After. For the later
        pages of a list, those waits are added to `timeout`.

        Raises:
            ApiError: the request failed.
        """
        ...

    def stream(self, path: str, *, query: Mapping[str, str], timeout: float) -> Iterator[dict[str, Any]]:
        """Open a watch and yield its events until the server ends the stream.

        `timeout` bounds the wait for the next byte. `query` is sent unchanged, so it must include `watch=1`.

        Raises:
            ApiError: the request failed, possibly in the middle of the stream.
        """
        ...


class ServerTime:
    """A thread-safe `Clock` that estimates the API server's time from Date headers.

    Bayplan compares the current time with timestamps that the server wrote, so it needs the server's clock. Date
    headers are truncated to seconds, so each response gives only a range for the offset between the clocks, and further
    responses narrow that range. `now` uses the lower bound, so the time window of an eviction limit may end late but
    never early.
    """

    def __init__(self, clock: Clock | None = None) -> None:
        self.clock = clock or SystemClock()
        self._lock = threading.Lock()
        self._least = -math.inf
        self._most = math.inf
        self._as_of = 0.0

    @property
    def known(self) -> bool:
        """Whether a Date header has been observed yet."""
        return math.isfinite(self._least)

    def now(self) -> float:
        """Return the server's time in Unix seconds, or the local time before the first response."""
        return self.clock.monotonic() + self._least if self.known else self.clock.now()

    def latest(self) -> float:
        """Return an upper bound on the server's current time, in Unix seconds."""
        return self.clock.monotonic() + self._most if self.known else self.clock.now()

    def monotonic(self) -> float:
        return self.clock.monotonic()

    def observe(self, date: float, *, sent: float, received: float) -> None:
        """Record a Date header, given the local monotonic times just before and after the request."""
        least = date - received
        most = date + _DATE_RESOLUTION - sent
        with self._lock:
            widened = _DRIFT * max(0.0, received - self._as_of)
            lower = max(self._least - widened, least)
            upper = min(self._most + widened, most)
            # Bounds that contradict each other mean that a clock was set: only the newest answer counts then.
            self._least, self._most = (lower, upper) if lower <= upper else (least, most)
            self._as_of = received


class TimedApi:
    """A `KubeApi` wrapper that passes each response's Date header to a `ServerTime`."""

    def __init__(self, api: KubeApi, server_time: ServerTime) -> None:
        self._api = api
        self._server_time = server_time
        self._clock = server_time.clock

    def request(
        self,
        method: str,
        path: str,
        *,
        query: Mapping[str, str] | None = None,
        body: object = None,
        content_type: str = "application/json",
        timeout: float = 10.0,
    ) -> ApiResponse:
        sent = self._clock.monotonic()
        answer = self._api.request(method, path, query=query, body=body, content_type=content_type, timeout=timeout)
        if answer.date is not None:
            self._server_time.observe(answer.date, sent=sent, received=self._clock.monotonic())
        return answer

    def stream(self, path: str, *, query: Mapping[str, str], timeout: float) -> Iterator[dict[str, Any]]:
        return self._api.stream(path, query=query, timeout=timeout)


def ask_server_time(api: KubeApi, path: str = "/version", *, clock: Clock | None = None) -> float | None:
    """Return the latest time that the API server's clock may show now, or None if it does not answer for `path`."""
    server_time = ServerTime(clock)
    try:
        TimedApi(api, server_time).request("GET", path, query={"limit": "1"})
    except ApiError:
        return None
    return server_time.latest() if server_time.known else None


def who_am_i(api: KubeApi) -> str | None:
    """Return the caller's user name, or None if that cannot be determined."""
    review = {"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"}
    match _status_of(api, IDENTITY_PATH, review):
        case {"userInfo": {"username": str(name)}} if name:
            return name
    return None


def may_evict(api: KubeApi, namespace: str) -> bool | None:
    """Return whether the caller may evict pods in a namespace ("" for all), or None if that cannot be determined."""
    return may(api, namespace=namespace, verb="create", group="", resource="pods", subresource="eviction")


def may_patch_pods(api: KubeApi, namespace: str) -> bool | None:
    """Return whether the caller may patch pods in a namespace, or None if that cannot be determined."""
    return may(api, namespace=namespace, verb="patch", group="", resource="pods")


def may(api: KubeApi, **attributes: str) -> bool | None:
    """Return whether the caller has the right that `attributes` describe, or None if that cannot be determined."""
    review = {
        "apiVersion": "authorization.k8s.io/v1",
        "kind": "SelfSubjectAccessReview",
        "spec": {"resourceAttributes": attributes},
    }
    match _status_of(api, ACCESS_PATH, review):
        case {"allowed": bool(allowed)}:
            return allowed
    return None


def _status_of(api: KubeApi, path: str, review: dict[str, Any]) -> object:
    try:
        return api.request("POST", path, body=review, timeout=_SECONDS).body.get("status")
    except ApiError:
        return None
