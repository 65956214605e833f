"""The call log of the in-memory API server, and fault injection for calls that match a pattern."""

import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from typing import Any, Protocol

from simulator.clock import ManualClock
from simulator.kube.objects import Failure, Target
from sources.kube.api import ApiResponse

_VERBS = {"POST": "create", "PUT": "update", "PATCH": "patch", "DELETE": "delete"}


@dataclass(frozen=True, slots=True, kw_only=True)
class RecordedCall:
    """One API call; `at` is its arrival time and `target` is its parsed path."""

    user: str
    method: str
    path: str
    target: Target
    query: Mapping[str, str] = field(default_factory=dict)
    body: Any = None
    at: float = 0.0

    @property
    def verb(self) -> str:
        """Return the RBAC verb."""
        single = self.target.name is not None
        if self.query.get("watch") in {"1", "true"}:
            return "watch"
        verb = _VERBS.get(self.method, "get" if single else "list")
        return "deletecollection" if verb == "delete" and not single else verb

    @property
    def resource(self) -> str:
        """Return the RBAC resource, such as `pods/eviction`."""
        return "/".join(filter(None, (self.target.kind.plural, self.target.subresource)))

    def __str__(self) -> str:
        return f"{self.user}: {self.verb} {self.resource} {self.path}"


class ApiCallLog(list[RecordedCall]):
    """The calls so far, oldest first."""

    def of(self, verb: str = "*", resource: str = "*", *, user: str = "*", path: str = "*") -> list[RecordedCall]:
        """Return the calls that match every pattern: `calls.of("create", "pods/eviction")`."""
        return [
            call
            for call in self
            if fnmatchcase(call.verb, verb)
            and fnmatchcase(call.resource, resource)
            and fnmatchcase(call.user, user)
            and fnmatchcase(call.path, path)
        ]


Serve = Callable[[], ApiResponse]
"""Handles the call and returns its response."""


class InjectedFault(Protocol):
    """A fault that replaces or wraps the handling of one call."""

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:
        """Apply the fault to a call, returning a response or raising an error. `serve` handles the call normally."""
        ...


@dataclass(frozen=True, slots=True)
class Fail:
    """The server rejects the call with `failure` and changes nothing."""

    failure: Failure

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:  # noqa: ARG002
        """Raise the failure."""
        raise self.failure


@dataclass(slots=True, kw_only=True)
class _FaultRule:
    fault: InjectedFault
    method: str
    path: str
    user: str
    left: float


class Faults:
    """A thread-safe list of pending faults. If several match a call, the oldest applies."""

    def __init__(self) -> None:
        self._rules: list[_FaultRule] = []
        self._lock = threading.Lock()

    def add(
        self, fault: InjectedFault, *, method: str = "*", path: str = "*", user: str = "*", times: float = 1
    ) -> None:
        """Inject a fault into the next `times` calls (`inf`: all) that match the `fnmatch` patterns.

        `method="WATCH"` matches the opening of a watch.
        """
        with self._lock:
            self._rules.append(_FaultRule(fault=fault, method=method, path=path, user=user, left=times))

    def remove(self, fault: InjectedFault) -> None:
        """Remove this fault instance. An equal fault that was added separately is kept."""
        with self._lock:
            self._rules = [rule for rule in self._rules if rule.fault is not fault]

    def clear(self) -> None:
        with self._lock:
            self._rules.clear()

    def take(self, call: RecordedCall) -> InjectedFault | None:
        """Return the fault for this call, if any, and decrement its remaining count."""
        if not self._rules:
            return None
        method = "WATCH" if call.verb == "watch" else call.method
        with self._lock:
            for rule in self._rules:
                applies = rule.left > 0 and fnmatchcase(call.user, rule.user)
                if applies and fnmatchcase(method, rule.method) and fnmatchcase(call.path, rule.path):
                    rule.left -= 1
                    return rule.fault
        return None
