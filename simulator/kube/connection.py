"""A client connection to the in-memory API server: records calls, applies faults and raises `ApiError`s."""

from collections.abc import Iterator, Mapping
from typing import Any, Protocol

from simulator.clock import ManualClock
from simulator.kube.faults import ApiCallLog, Faults, RecordedCall
from simulator.kube.objects import Failure, Raw, Target, copied, parse_path
from simulator.kube.watches import Stream, Watches
from sources.kube.api import ACCESS_PATH, IDENTITY_PATH, ApiResponse, status_error


class ApiBackend(Protocol):
    """The server interface that a connection uses."""

    clock: ManualClock
    calls: ApiCallLog
    faults: Faults
    watches: Watches

    def answer(self, call: RecordedCall, target: Target, content_type: str) -> ApiResponse: ...

    def open_watch(self, path: str, target: Target, query: dict[str, str]) -> Stream: ...


class Authorizer(Protocol):
    """Decides what one user may do."""

    def allow(self, attributes: Raw) -> bool:
        """Return whether an access review with these `resourceAttributes` is allowed."""
        ...

    def check(self, call: RecordedCall) -> None:
        """Raise a `Failure` if the call is forbidden."""
        ...


class Connection:
    """A `KubeApi` for one user. The user's name identifies its calls in the call log and in fault patterns."""

    def __init__(self, server: ApiBackend, user: str, rights: Authorizer | None = None) -> None:
        self._server = server
        self._rights = rights
        self.user = user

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
        if method == "POST" and path in {IDENTITY_PATH, ACCESS_PATH}:
            return ApiResponse(201, {"status": self._review(copied(body))})
        try:
            target = parse_path(path)
            call = self._recorded(method, path, target, dict(query or {}), copied(body))
            fault = self._server.faults.take(call)

            def serve() -> ApiResponse:
                return self._server.answer(call, target, content_type)

            if fault is None:
                return serve()
            return fault.meet(call, serve, clock=self._server.clock, timeout=timeout)
        except Failure as failure:
            raise _error(failure) from failure

    def stream(self, path: str, *, query: Mapping[str, str], timeout: float) -> Iterator[Raw]:
        """Open a watch. Errors in opening it are raised immediately, not during iteration."""
        try:
            target = parse_path(path)
            asked = {"watch": "1", **query}
            call = self._recorded("GET", path, target, asked, None)
            fault = self._server.faults.take(call)
            if fault is not None:
                fault.meet(call, lambda: ApiResponse(200), clock=self._server.clock, timeout=timeout)
            opened = self._server.open_watch(path, target, asked)
        except Failure as failure:
            raise _error(failure) from failure
        return self._server.watches.events(opened, timeout)

    def _review(self, review: Raw) -> Raw:
        """Return the `status` of a SelfSubjectReview or SelfSubjectAccessReview, without storing or logging it."""
        if review["kind"] == "SelfSubjectReview":
            return {"userInfo": {"username": self.user}}
        return {"allowed": self._rights is None or self._rights.allow(review["spec"]["resourceAttributes"])}

    def _recorded(self, method: str, path: str, target: Target, query: dict[str, str], body: Any) -> RecordedCall:  # noqa: ANN401  # any JSON value
        at = self._server.clock.now()
        call = RecordedCall(user=self.user, method=method, path=path, target=target, query=query, body=body, at=at)
        self._server.calls.add(call)
        if self._rights is not None:
            self._rights.check(call)
        return call


def _error(failure: Failure) -> Exception:
    return status_error(failure.status, failure.body(), retry_after=float(failure.retry_after) or None)
