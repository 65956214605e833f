"""The in-memory API server, its request routing and its clients' connections.

It behaves like kube-apiserver wherever Bayplan could notice, but has no authentication or schema validation.
"""

import threading
from collections import deque
from collections.abc import Callable, Container, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Protocol

import orjson

from simulator.clock import ManualClock
from simulator.kube import surge_policy
from simulator.kube.faults import ApiCallLog, Faults, RecordedCall
from simulator.kube.objects import (
    Failure,
    Raw,
    ServedKind,
    Target,
    bad_request,
    copied,
    kind_named,
    kind_of,
    parse_path,
)
from simulator.kube.store import Lister, Store, StoreChange
from simulator.kube.watches import Stream, Watches, bookmark
from simulator.kube.writes import PODS, DeleteOptions, Writer, evict
from sources.kube.api import ACCESS_PATH, IDENTITY_PATH, ApiResponse, Interrupted, Unreachable, status_error
from sources.kube.decode.trimming import KEPT, trimmed_list

_MERGE_PATCH = "application/merge-patch+json"


@dataclass(frozen=True, slots=True, kw_only=True)
class RequestRouter:
    """Routes a call to a read or write by method, path and media type. The caller must hold the server's lock."""

    lister: Lister
    writer: Writer
    webhooks: deque[Callable[[Raw], Raw]] = field(default_factory=deque)

    def handle(self, call: RecordedCall, target: Target, content_type: str) -> tuple[int, Raw]:
        """Return the status code and body of the response.

        Raises:
            Failure: the call is invalid or cannot be fulfilled.
        """
        if call.method not in {"GET", "DELETE"} and not isinstance(call.body, dict):
            raise bad_request(f"the body of {call.method} {call.path} is not a JSON object")
        if target.subresource in {"", "status"} and target.name is not None:
            return self._object(call, target, content_type)
        if target.name is None:
            return self._collection(call, target)
        if (call.method, target.subresource) == ("GET", "scale"):
            return 200, _scale(self.writer.require(target.kind, _key(target)))
        return self._pod_verb(call, target)

    def _collection(self, call: RecordedCall, target: Target) -> tuple[int, Raw]:
        match call.method:
            case "GET":
                return 200, self.lister.page(target, dict(call.query))
            case "POST":
                dry_run = call.query.get("dryRun") == "All"
                return 201, self.writer.create(target.kind, call.body, namespace=target.namespace, dry_run=dry_run)
            case _:
                raise _not_allowed(call)

    def _object(self, call: RecordedCall, target: Target, content_type: str) -> tuple[int, Raw]:
        kind = target.kind
        key = _key(target)
        sub = target.subresource
        dry_run = call.query.get("dryRun") == "All"
        if kind is PODS and not sub and call.method in {"PUT", "PATCH", "DELETE"}:
            surge_policy.admit(call, self.writer.require(kind, key), self.writer.store)
        match call.method:
            case "GET":
                return 200, self.writer.require(kind, key)
            case "PUT":
                return 200, self.writer.update(kind, key, call.body, subresource=sub, dry_run=dry_run)
            case "PATCH":
                _require_merge_patch(content_type)
                return 200, self.writer.patch(kind, key, call.body, subresource=sub, dry_run=dry_run)
            case "DELETE" if not sub:
                return 200, self.writer.delete(kind, key, DeleteOptions.of(call.body, dict(call.query)))
            case _:
                raise _not_allowed(call)

    def admit_eviction(self, key: tuple[str, str], *, user: str, body: Raw, dry_run: bool = False) -> None:
        """Ask the next replica of the webhook. Without one, the eviction goes on, as under `failurePolicy: Ignore`."""
        if not self.webhooks:
            return
        self.webhooks.rotate()
        request = {"namespace": key[0], "name": key[1], "userInfo": {"username": user}}
        response = self.webhooks[0]({**request, "object": body, "dryRun": dry_run})
        if not response["allowed"]:
            status = response["status"]
            denied = 'admission webhook "evictions.bayplan.dev" denied the request'
            raise Failure(status["code"], status["reason"], f"{denied}: {status['message']}")

    def _pod_verb(self, call: RecordedCall, target: Target) -> tuple[int, Raw]:
        if call.method != "POST" or target.kind is not PODS:
            raise _not_allowed(call)
        match target.subresource:
            case "eviction":
                self.admit_eviction(_key(target), user=call.user, body=call.body, dry_run="dryRun" in call.query)
                return 201, evict(self.writer, _key(target), call.body, dict(call.query))
            case "binding":
                self.writer.bind(_key(target), call.body["target"]["name"])
                return 201, {"kind": "Status", "apiVersion": "v1", "status": "Success", "code": 201}
            case _:
                raise _not_allowed(call)


def _scale(raw: Raw) -> Raw:
    wanted = raw.get("spec", {}).get("replicas")
    return {
        "apiVersion": "autoscaling/v1",
        "kind": "Scale",
        "metadata": {key: raw["metadata"].get(key) for key in ("name", "namespace", "uid", "resourceVersion")},
        "spec": {"replicas": wanted} if wanted else {},
        "status": {"replicas": raw.get("status", {}).get("replicas", 0)},
    }


def _key(target: Target) -> tuple[str, str]:
    return target.namespace or "", target.name or ""


def _not_allowed(call: RecordedCall) -> Failure:
    message = f"the server does not allow this method on the requested resource ({call.method} {call.path})"
    return Failure(405, "MethodNotAllowed", message)


def _require_merge_patch(content_type: str) -> None:
    if content_type != _MERGE_PATCH:
        message = f"the media type {content_type} is not supported here; supported: {_MERGE_PATCH}"
        raise Failure(415, "UnsupportedMediaType", message)


class SimulatedController(Protocol):
    """A cluster component that watches for changes and may write objects in response."""

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Handle one change. Called with the server's lock held."""
        ...


class Authorizer(Protocol):
    """Decides what one user may do."""

    def allow(self, attributes: Raw) -> bool:
        """Return whether an access review with these `resourceAttributes` is allowed."""
        ...

    def check(self, call: RecordedCall) -> None:
        """Raise a `Failure` if the call is forbidden."""
        ...


class ApiServer:
    """An in-memory API server, usable as a `KubeApi` for the user `test`. Use `connect` for other users.

    `controllers` see every change in order, before the call that made it returns. `skew` offsets the server's wall
    clock (Date header, creation times) from `clock`. For the users in `share_lists`, list calls return the stored
    objects instead of copies. These objects must not be modified.
    """

    def __init__(
        self,
        clock: ManualClock | None = None,
        *,
        controllers: tuple[SimulatedController, ...] = (),
        share_lists: Container[str] = (),
    ) -> None:
        self.clock = clock or ManualClock()
        self.calls = ApiCallLog()
        self.faults = Faults()
        self.skew = 0.0
        self._changed = threading.Condition(threading.RLock())
        self._store = Store(self)
        self._lister = Lister(self._store)
        self._writer = Writer(store=self._store, clock=self, later=self._later)
        self._router = RequestRouter(lister=self._lister, writer=self._writer)
        self.eviction_webhooks = self._router.webhooks
        self.pod_webhooks = self._writer.pod_webhooks
        self._admitting = False
        self.admit_eviction = self._router.admit_eviction
        self.watches = Watches(store=self._store, clock=self.clock, changed=self._changed)
        self._controllers = controllers
        self._unseen: deque[StoreChange] = deque()
        self._store.listeners.append(self._unseen.append)
        self._closed = False
        self._share_lists = share_lists
        as_test = self.connect("test")
        self.request = as_test.request
        self.stream = as_test.stream
        self.clock.on_move(self._wake)
        for name in ("default", "kube-system", "bayplan-system"):
            self._writer.add_namespace(name)

    # ------------------------------------------------------------------ the clock of the server

    def now(self) -> float:
        return self.clock.now() + self.skew

    def monotonic(self) -> float:
        return self.clock.monotonic()

    # ------------------------------------------------------------------ KubeApi

    def connect(self, user: str, rights: Authorizer | None = None) -> Connection:
        """Return a client for `user`. Its calls are logged and matched against faults under that name.

        Calls that `rights` does not allow get 403; without `rights` everything is allowed.
        """
        return Connection(self, user, rights)

    # ------------------------------------------------------------------ direct access, not in the call log

    def put(self, *objects: Raw) -> None:
        """Store objects verbatim, including status, UID and timestamps, replacing any of the same name."""
        with self.writing() as writer:
            for raw in objects:
                writer.put(copied(raw), kind_of(raw))

    def install_surge_policy(self) -> None:
        """Install the chart's admission policy for surges. No pod is detached without it."""
        with self._changed:
            self._store.preinstall(surge_policy.POLICIES, surge_policy.SURGE_POLICY)

    @property
    def version(self) -> int:
        """Return the resource version of the newest write."""
        with self._changed:
            return self._store.version

    def find(self, plural: str, name: str, namespace: str = "default") -> Raw | None:
        """Return an object, or None if it does not exist. `plural` is a resource name such as `nodes` or `leases`."""
        kind = kind_named(plural)
        with self._changed:
            return copied(self._store.get(kind, (namespace if kind.namespaced else "", name)))  # type: ignore[no-any-return]  # `copied` keeps the type

    def all(self, plural: str, namespace: str | None = None) -> list[Raw]:
        kind = kind_named(plural)
        with self._changed:
            return copied(list(self._store.all(kind, namespace)))  # type: ignore[no-any-return]  # `copied` keeps the type

    def peek(self, plural: str) -> Iterator[Raw]:
        """Yield the stored objects of a kind without copying them. Do not modify them or keep them across writes."""
        return self._store.all(kind_named(plural))

    def changed(self, kind: ServedKind) -> int:
        """Return the resource version of the newest write to a kind."""
        return self._store.newest[kind]

    def bind(self, pod: str, node: str, namespace: str = "default") -> None:
        with self.writing() as writer:
            writer.bind((namespace, pod), node)

    def remove(self, plural: str, name: str, namespace: str = "default") -> None:
        """Remove an object immediately, ignoring grace periods and finalizers."""
        kind = kind_named(plural)
        with self.writing() as writer:
            writer.store.remove(kind, (namespace if kind.namespaced else "", name))

    # ------------------------------------------------------------------ controllers

    def join(self, controller: SimulatedController) -> None:
        self._controllers = (*self._controllers, controller)

    def leave(self, controller: SimulatedController) -> None:
        self._controllers = tuple(other for other in self._controllers if other is not controller)

    def replace_controllers(self, *controllers: SimulatedController) -> None:
        self._controllers = controllers

    @contextmanager
    def writing(self) -> Iterator[Writer]:
        """Lock the server and yield its `Writer`. Controllers and watches see the changes when the block ends."""
        with self._changed:
            yield self._writer
            self._settle()

    @contextmanager
    def admitting(self) -> Iterator[None]:
        """Keep the controllers from reacting to a webhook's own calls, since one of them is waiting for its answer."""
        self._admitting = True
        try:
            yield
        finally:
            self._admitting = False

    # ------------------------------------------------------------------ shutting down

    def close(self) -> None:
        """Shut down: break all watches and refuse further connections."""

        def snap(stream: Stream) -> None:
            stream.broken = Interrupted(f"watch of {stream.path}: connection reset")

        self._closed = True
        self.watches.each("*", snap)

    # ------------------------------------------------------------------ serving

    def answer(self, call: RecordedCall, content_type: str) -> ApiResponse:
        with self._changed:
            if self._closed:
                raise Unreachable(f"{call.method} {call.path}: connection refused")
            status, body = self._router.handle(call, call.target, content_type)
            shared = call.user in self._share_lists and call.method == "GET" and call.target.name is None
            result = ApiResponse(status, body if shared else copied(body), float(int(self.now())))
            self._settle()
            return result

    def open_watch(self, call: RecordedCall) -> Stream:
        with self._changed:
            if self._closed:
                raise Unreachable(f"WATCH {call.path}: connection refused")
            return self.watches.open(call.path, call.target, dict(call.query))

    # ------------------------------------------------------------------ controller dispatch and timers

    def _settle(self) -> None:
        """Run the controllers until no changes are left, then notify the watches."""
        while self._unseen and not self._admitting:
            change = self._unseen.popleft()
            for controller in self._controllers:
                controller.react(change, self._writer)
        self._changed.notify_all()

    def _later(self, seconds: float, action: Callable[[], None]) -> None:
        def act() -> None:
            with self.writing():
                action()

        self.clock.call_after(seconds, act)

    def _wake(self) -> None:
        with self._changed:
            self._changed.notify_all()


class Connection:
    """A `KubeApi` for one user. The user's name identifies its calls in the call log and in fault patterns."""

    def __init__(self, server: ApiServer, user: str, rights: Authorizer | None = None) -> None:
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
            call = self._recorded(method, path, dict(query or {}), copied(body))
            fault = self._server.faults.take(call)
            serve = partial(self._server.answer, call, content_type)
            if fault is None:
                return serve()
            return fault.meet(call, serve, clock=self._server.clock, timeout=timeout)
        except Failure as failure:
            raise _error(failure) from failure

    def stream(self, path: str, *, query: Mapping[str, str], timeout: float) -> Iterator[Raw]:
        """Open a watch. Errors in opening it are raised immediately, not during iteration."""
        try:
            call = self._recorded("GET", path, {"watch": "1", **query}, None)
            fault = self._server.faults.take(call)
            if fault is not None:
                fault.meet(call, lambda: ApiResponse(200), clock=self._server.clock, timeout=timeout)
            opened = self._server.open_watch(call)
        except Failure as failure:
            raise _error(failure) from failure
        return self._server.watches.events(opened, timeout)

    def _review(self, review: Raw) -> Raw:
        """Return the `status` of a SelfSubjectReview or SelfSubjectAccessReview, without storing or logging it."""
        if review["kind"] == "SelfSubjectReview":
            return {"userInfo": {"username": self.user}}
        return {"allowed": self._rights is None or self._rights.allow(review["spec"]["resourceAttributes"])}

    def _recorded(self, method: str, path: str, query: dict[str, str], body: object) -> RecordedCall:
        target = parse_path(path)
        at = self._server.clock.now()
        call = RecordedCall(user=self.user, method=method, path=path, target=target, query=query, body=body, at=at)
        self._server.calls.append(call)
        if self._rights is not None:
            self._rights.check(call)
        return call


def _error(failure: Failure) -> Exception:
    return status_error(failure.status, failure.body(), retry_after=float(failure.retry_after) or None)


class NonBlockingApi:
    """A `KubeApi` for clients without background threads. Watches yield pending events and end without blocking."""

    def __init__(self, server: ApiServer, user: str, rights: Authorizer | None = None) -> None:
        self._server = server
        self._api = server.connect(user, rights)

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
        """Handle one request. Lists are trimmed as by the services' real client."""
        answer = self._api.request(method, path, query=query, body=body, content_type=content_type, timeout=timeout)
        trims = "items" in answer.body and answer.body.get("kind", "").removesuffix("List") in KEPT
        trimmed = trimmed_list(orjson.dumps(answer.body)) if trims else None
        return answer if trimmed is None else replace(answer, body=trimmed)

    def stream(self, path: str, *, query: Mapping[str, str], timeout: float) -> Iterator[Raw]:
        """Yield the events since `resourceVersion`, then a bookmark. No watch is opened if nothing has changed."""
        kind = parse_path(path).kind
        if self._server.changed(kind) > int(query.get("resourceVersion") or 0):
            yield from self._api.stream(path, query={**query, "timeoutSeconds": "0"}, timeout=timeout)
        yield bookmark(kind, self._server.version)
