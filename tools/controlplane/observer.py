"""Records what happens in a cluster, from the audit log and from watches, and replays it in order."""

import base64
import json
import threading
import time
from collections.abc import Container, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from types import TracebackType
from typing import Any, Self

from controlplane.api import Api, ApiRefusedError
from controlplane.objects import Object

Key = tuple[str, str, str]
# The kinds that have `spec.replicas`.
REPLICATED = ("Deployment", "StatefulSet", "ReplicaSet")
# Static tokens have no credential ID, so a group with this prefix stands for one.
TENANT_GROUP = "tenant:"
_WATCH_SECONDS = 15
_CREDENTIAL_ID = "authentication.kubernetes.io/credential-id"


@dataclass(frozen=True, slots=True, kw_only=True)
class AuditedRequest:
    """An audited API request and its status `code`; `subresource` is empty for the object itself.

    `asked` and `at` are the times of request and response (Unix seconds, server clock). `uid` is an eviction's UID
    precondition, or empty. `credential` tells the tokens of one user apart.
    """

    user: str
    verb: str
    group: str
    resource: str
    subresource: str
    namespace: str
    name: str
    code: int
    at: float = 0.0
    asked: float = 0.0
    uid: str = ""
    dry_run: bool = False
    credential: str = ""

    @property
    def granted(self) -> bool:
        """Whether the request succeeded and was not a dry run."""
        return 200 <= self.code < 300 and not self.dry_run  # noqa: PLR2004  # what HTTP calls success


class AuditLog:
    """The requests in an audit log, oldest first: all, or those made with `credentials`, which may grow."""

    def __init__(self, file: Path, credentials: Container[str] | None = None) -> None:
        self._file = file
        self._credentials = credentials
        self._parsed: list[AuditedRequest] = []
        self._parsed_bytes = 0
        self._lock = threading.Lock()

    def evictions(self, *, namespace: str | None = None) -> list[AuditedRequest]:
        """Return every call of the Eviction API, in one namespace or in all, refused ones included."""
        return [
            request
            for request in self.requests()
            if request.subresource == "eviction" and namespace in (None, request.namespace)
        ]

    def writes(self, *, user: str) -> list[AuditedRequest]:
        """Return every write of a user."""
        return [request for request in self.requests() if request.user == user]

    def requests(self) -> Iterator[AuditedRequest]:
        """Yield the requests logged so far, skipping an incomplete last line."""
        for request in self._read():
            if self._credentials is None or request.credential in self._credentials:
                yield request

    def _read(self) -> list[AuditedRequest]:
        """Parse each line only once: waits poll the log, and it grows with every test."""
        with self._lock:
            if self._file.exists():
                with self._file.open("rb") as file:
                    file.seek(self._parsed_bytes)
                    whole, newline, _ = file.read().rpartition(b"\n")
                self._parsed += [parse_audit_line(line.decode()) for line in whole.splitlines()]
                self._parsed_bytes += len(whole + newline)
            return list(self._parsed)


def credential_of(token: str) -> str:
    """Return the credential ID under which the audit log has the calls made with a ServiceAccount's token."""
    claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
    return f"JTI={claims['jti']}"


def parse_audit_line(line: str) -> AuditedRequest:
    """Return the request of one line of the log."""
    event = json.loads(line)
    target = event.get("objectRef") or {}
    options = (event.get("requestObject") or {}).get("deleteOptions") or {}
    return AuditedRequest(
        user=event["user"].get("username", ""),  # none if authentication failed
        verb=event["verb"],
        group=target.get("apiGroup", ""),
        resource=target.get("resource", ""),
        subresource=target.get("subresource", ""),
        namespace=target.get("namespace", ""),
        name=target.get("name", ""),
        code=event.get("responseStatus", {}).get("code", 0),
        at=_moment(event, "stageTimestamp"),
        asked=_moment(event, "requestReceivedTimestamp"),
        uid=(options.get("preconditions") or {}).get("uid", ""),
        dry_run=bool(options.get("dryRun")) or "dryRun=" in event.get("requestURI", ""),
        credential=_credential(event["user"]),
    )


def _credential(user: dict[str, Any]) -> str:
    tenants = (group for group in user.get("groups", ()) if group.startswith(TENANT_GROUP))
    return str(next(iter(user.get("extra", {}).get(_CREDENTIAL_ID) or tenants), ""))


def _moment(event: dict[str, Any], name: str) -> float:
    given = event.get(name)
    return datetime.fromisoformat(given).timestamp() if given else 0.0


@dataclass(frozen=True, slots=True)
class ObservedEvent:
    """A watch event: time of receipt (Unix seconds), type (ADDED, MODIFIED, DELETED) and object."""

    at: float
    kind: str
    body: Object


class Observer:
    """Watches one collection in a thread of its own from the moment it is entered; a context manager."""

    def __init__(self, api: Api, path: str) -> None:
        self._api = api.clone()
        self._path = path
        self._changes: list[ObservedEvent] = []
        self._lock = threading.Lock()
        self._stop = threading.Event()
        self._keeps_until = float("inf")
        self._started = threading.Event()
        self._thread = threading.Thread(target=self._follow, name=f"observer of {path}", daemon=True)

    def __enter__(self) -> Self:
        self._thread.start()
        self._started.wait(10)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        # No join: the thread ends with its current watch.
        self._keeps_until = time.monotonic() + 1  # for the events that are on their way
        self._stop.set()

    @property
    def changes(self) -> list[ObservedEvent]:
        """Everything seen so far, oldest first."""
        with self._lock:
            return list(self._changes)

    def newest(self) -> dict[str, Object]:
        """Return the objects that exist now, by name, as last seen."""
        found: dict[str, Object] = {}
        for seen in self.changes:
            if seen.kind == "DELETED":
                found.pop(seen.body["metadata"]["name"], None)
            else:
                found[seen.body["metadata"]["name"]] = seen.body
        return found

    def deleted(self) -> list[Object]:
        """Return the last state of every deleted object."""
        return [seen.body for seen in self.changes if seen.kind == "DELETED"]

    def bound(self) -> dict[str, tuple[str, float]]:
        """Return, by pod name, each bound pod's node and the time it was first seen bound."""
        found: dict[str, tuple[str, float]] = {}
        for seen in self.changes:
            node = seen.body.get("spec", {}).get("nodeName")
            if node:
                found.setdefault(seen.body["metadata"]["name"], (node, seen.at))
        return found

    def _follow(self) -> None:
        with self._api:
            self._list_and_watch()

    def _list_and_watch(self) -> None:
        version = ""
        while not self._stop.is_set():
            try:
                version = version or self._list()
                self._started.set()
                # Each watch goes on where the last one ended.
                for event in self._api.watch(
                    self._path, seconds=_WATCH_SECONDS, resourceVersion=version, allowWatchBookmarks="true"
                ):
                    if time.monotonic() > self._keeps_until:
                        return
                    version = self._keep(event)
            except ApiRefusedError, OSError:
                # The API server is restarting, or the resource version has expired: relist.
                version = ""
                self._stop.wait(0.2)

    def _list(self) -> str:
        answer = self._api.get(self._path)
        there = {item["metadata"]["name"] for item in answer["items"]}
        gone = [body for name, body in self.newest().items() if name not in there]
        self._add(*(("DELETED", body) for body in gone), *(("ADDED", item) for item in answer["items"]))
        version: str = answer["metadata"]["resourceVersion"]
        return version

    def _keep(self, event: Object) -> str:
        if event["type"] == "ERROR":
            return ""
        if event["type"] != "BOOKMARK":
            self._add((event["type"], event["object"]))
        version: str = event["object"]["metadata"]["resourceVersion"]
        return version

    def _add(self, *changes: tuple[str, Object]) -> None:
        at = time.time()
        with self._lock:
            self._changes += [ObservedEvent(at, kind, body) for kind, body in changes]


def evicted(pods: list[Object]) -> list[str]:
    """Return the names of the pods that carry the Eviction API's condition."""
    return [
        pod["metadata"]["name"]
        for pod in pods
        if any(condition.get("reason") == "EvictionByEvictionAPI" for condition in pod["status"].get("conditions", ()))
    ]


@dataclass(frozen=True, slots=True)
class ObjectRevision:
    """One change of one object: `gone` says that it was deleted, `body` is how it was then, `at` when it was seen."""

    revision: int
    kind: str
    body: Object
    gone: bool
    at: float = 0.0


def in_order(seen: Mapping[str, Iterable[ObservedEvent]]) -> list[ObjectRevision]:
    """Merge the watch events of several kinds in order of occurrence, without duplicates.

    All kinds are stored in one etcd, so their resource versions are comparable.
    """
    found = {
        (change.revision, change.kind, change.gone): change
        for kind, changes in seen.items()
        for change in (_change(kind, one) for one in changes)
    }
    return sorted(found.values(), key=lambda change: (change.revision, change.gone))


def _change(kind: str, seen: ObservedEvent) -> ObjectRevision:
    revision = int(seen.body["metadata"]["resourceVersion"])
    return ObjectRevision(revision, kind, seen.body, gone=seen.kind == "DELETED", at=seen.at)


@dataclass
class ReplayedState:
    """The objects as they are after the changes so far, by kind, namespace and name."""

    objects: dict[Key, Object] = field(default_factory=dict)

    def apply(self, change: ObjectRevision) -> None:
        """Apply one change."""
        metadata = change.body["metadata"]
        key = (change.kind, metadata.get("namespace", ""), metadata["name"])
        if change.gone:
            self.objects.pop(key, None)
        else:
            self.objects[key] = change.body

    def of(self, kind: str, namespace: str) -> Iterator[Object]:
        """Yield the objects of one kind in a namespace."""
        for (found, where, _), body in self.objects.items():
            if (found, where) == (kind, namespace):
                yield body

    def find(self, kind: str, namespace: str, name: str) -> Object | None:
        """Return one object, or None."""
        return self.objects.get((kind, namespace, name))

    def workload(self, body: Object) -> Key | None:
        """Return the topmost owner of an object that is known here, None for one without an owner.

        A detached pod, whose ReplicaSet owns but does not control it, still belongs to its Deployment.
        """
        owners: list[Object] = body["metadata"].get("ownerReferences") or []
        owner = controller(body) or next((one for one in owners if one["kind"] == "ReplicaSet"), None)
        if owner is None:
            return None
        key = (owner["kind"], body["metadata"]["namespace"], owner["name"])
        above = self.objects.get(key)
        return key if above is None else self.workload(above) or key

    def members(self, workload: Key) -> list[Object]:
        """Return the active pods of a workload."""
        pods = self.of("Pod", workload[1])
        return [pod for pod in pods if self.workload(pod) == workload and is_active_pod(pod)]


def controller(body: Object) -> Object | None:
    """Return an object's controller owner reference, if it has one."""
    owners: list[Object] = body["metadata"].get("ownerReferences") or []
    return next((owner for owner in owners if owner.get("controller")), None)


def replica_set_of(pod: Object) -> Key | None:
    """Return the ReplicaSet that controls a pod. A detached pod has no controller, or its Deployment."""
    owner = controller(pod) or {}
    return ("ReplicaSet", pod["metadata"]["namespace"], owner["name"]) if owner.get("kind") == "ReplicaSet" else None


def is_active_pod(pod: Object) -> bool:
    """Return whether a pod is active: neither terminating nor in a terminal phase."""
    return "deletionTimestamp" not in pod["metadata"] and pod["status"].get("phase") not in {"Succeeded", "Failed"}


def is_healthy(pod: Object) -> bool:
    """Return whether a pod is active and Ready."""
    return condition(pod, "Ready").get("status") == "True" and is_active_pod(pod)


def condition(pod: Object, kind: str) -> Object:
    """Return one condition of a pod, empty if it has none of this kind."""
    conditions: list[Object] = pod["status"].get("conditions") or []
    return next((one for one in conditions if one["type"] == kind), {})
