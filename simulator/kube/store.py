"""Object storage of the in-memory API server: change history, label and field selectors, paginated lists."""

import itertools
import re
import uuid
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from operator import itemgetter
from typing import Final, Protocol, cast

from policies.values.resources import LabelSelector, Operator, Requirement
from simulator.kube.objects import KINDS, Raw, ServedKind, Target, bad_request, copied, expired, timestamp
from sources.runtime import Clock

_UID_NAMESPACE: Final = uuid.UUID("6ba7b810-9dad-11d1-80b4-00c04fd430c8")

Key = tuple[str, str]
"""Namespace (empty for cluster-wide kinds) and name."""
ObjectPredicate = Callable[[Raw], bool]
_COMMAS: Final = re.compile(r",(?![^(]*\))")
_SET: Final = re.compile(r"^(\S+)\s+(in|notin)\s+\(([^)]*)\)$")
_EQUALITY: Final = re.compile(r"^([^=!]+?)\s*(==|!=|=)\s*(.*)$")
_NAMED: Final = re.compile(r"metadata\.name=([\w.-]+)")
_FIELDS: Final = {
    "pods": ("spec.nodeName", "spec.schedulerName", "status.phase", "status.nominatedNodeName"),
    "resourceslices": ("spec.nodeName",),
    "events": (
        "involvedObject.kind",
        "involvedObject.namespace",
        "involvedObject.name",
        "involvedObject.uid",
        "reason",
    ),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class StoreChange:
    """One write to the store: its watch event `type`, and the object after (`now`) and `before` the write."""

    version: int
    kind: ServedKind
    type: str
    now: Raw
    before: Raw | None = None


def key_of(raw: Raw) -> Key:
    meta = raw["metadata"]
    return meta.get("namespace", ""), meta["name"]


def controller_of(raw: Raw) -> Raw | None:
    references = raw["metadata"].get("ownerReferences") or ()
    return next((entry for entry in references if entry.get("controller")), None)


def _owner(raw: Raw | None) -> str | None:
    reference = None if raw is None else controller_of(raw)
    return None if reference is None else str(reference["uid"])


def _owners(raw: Raw | None) -> list[str]:
    return [] if raw is None else [entry.get("uid") for entry in raw["metadata"].get("ownerReferences") or ()]


class Index(Protocol):
    """Something derived from a store's objects. It is built from the store once, and then told of each write."""

    def update(self, change: StoreChange) -> None:
        """Take a write into account, before any controller reacts to it."""
        ...


class Store:
    """Objects by kind and key. Stored objects are never modified in place; each write gets a new resource version.

    Not thread-safe: the server holds its lock around every use.
    """

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._objects: dict[ServedKind, dict[Key, Raw]] = {kind: {} for kind in KINDS}
        self._order: dict[ServedKind, list[Key]] = {kind: [] for kind in KINDS}  # sorted keys
        self._listed: dict[ServedKind, list[Raw]] = {kind: [] for kind in KINDS}  # the objects in that order
        self._owned: dict[tuple[ServedKind, str], set[Key]] = {}  # by the UID of their controller
        self._dependents: dict[str, set[tuple[ServedKind, Key]]] = {}  # by the UID of any owner
        self._indexes: dict[object, Index] = {}
        self._uids = 0
        self.newest = dict.fromkeys(KINDS, 1)
        self.version = 1
        self.compacted = 1
        self.changes: list[StoreChange] = []
        self.listeners: list[Callable[[StoreChange], None]] = []
        self.is_listed: Callable[[str], bool] = lambda _: False  # admission's namespaceSelector: the list `enforce`

    def get(self, kind: ServedKind, key: Key) -> Raw | None:
        """Return the stored object; the caller must not modify it."""
        return self._objects[kind].get(key)

    def all(self, kind: ServedKind, namespace: str | None = None) -> Iterator[Raw]:
        """Yield the objects of a kind in the order of their keys, as the API server lists them."""
        objects = self._objects[kind]
        for key in self._order[kind][self._span(kind, namespace)]:
            if (raw := objects.get(key)) is not None:  # the caller may write while iterating
                yield raw

    def listed(self, kind: ServedKind, namespace: str | None = None) -> list[Raw]:
        """Return the same objects as `all`, as a list."""
        return self._listed[kind][self._span(kind, namespace)]

    def count(self, kind: ServedKind) -> int:
        return len(self._objects[kind])

    def index[Kind: Index](self, build: Callable[[Store], Kind]) -> Kind:
        """Return the index that `build` makes. It is built on first use, and kept up to date from then on."""
        if build not in self._indexes:
            self._indexes[build] = build(self)
            self.listeners.append(self._indexes[build].update)
        return cast("Kind", self._indexes[build])

    def _span(self, kind: ServedKind, namespace: str | None) -> slice:
        if namespace is None:
            return slice(None)
        keys = self._order[kind]
        return slice(bisect_left(keys, namespace, key=itemgetter(0)), bisect_right(keys, namespace, key=itemgetter(0)))

    def owned(self, kind: ServedKind, uid: str) -> list[Raw]:
        """Return the objects of a kind whose controller has this UID, in the order of their keys."""
        objects = self._objects[kind]
        return [objects[key] for key in sorted(self._owned.get((kind, uid), ()))]

    def dependents(self, uid: str) -> list[tuple[ServedKind, Key]]:
        """Return the objects that have an owner with this UID, sorted by kind and then by key."""
        return sorted(self._dependents.get(uid, ()), key=lambda dependent: (KINDS.index(dependent[0]), dependent[1]))

    def add(self, kind: ServedKind, raw: Raw) -> Raw:
        """Store a new object, filling in UID, creation time, generation and resource version."""
        self._uids += 1
        meta = {
            "uid": str(uuid.uuid5(_UID_NAMESPACE, str(self._uids))),
            "creationTimestamp": timestamp(self._clock.now()),
            "generation": 1,
        } | raw["metadata"]
        head = {"apiVersion": kind.api_version, "kind": kind.name}
        return self._write(kind, "ADDED", head | raw | {"metadata": meta}, None)

    def preinstall(self, kind: ServedKind, raw: Raw) -> None:
        """Store an object as if it had always been there. No watch sees it, and no later name or UID changes."""
        meta = {"uid": raw["metadata"]["name"], "resourceVersion": "1"} | raw["metadata"]
        key = key_of(raw)
        before = self._objects[kind].get(key)
        self._objects[kind][key] = {"apiVersion": kind.api_version, "kind": kind.name} | raw | {"metadata": meta}
        self._arrange(kind, key, before, self._objects[kind][key])

    def replace(self, kind: ServedKind, raw: Raw) -> Raw:
        """Replace a stored object; writing an equal one is a no-op, as in Kubernetes."""
        before = self._objects[kind][key_of(raw)]
        if raw == before:
            return before
        return self._write(kind, "MODIFIED", raw, before)

    def remove(self, kind: ServedKind, key: Key) -> Raw:
        before = self._objects[kind].pop(key)
        return self._write(kind, "DELETED", before, before)

    def since(self, version: int, kind: ServedKind) -> list[StoreChange]:
        """Return the changes to objects of `kind` after `version`.

        Raises:
            Failure: 410 if the version has been compacted.
        """
        if version < self.compacted:
            raise expired(f"too old resource version: {version} ({self.compacted})")
        first = len(self.changes)
        while first > 0 and self.changes[first - 1].version > version:
            first -= 1
        return [change for change in self.changes[first:] if change.kind is kind]

    def compact(self, version: int | None = None) -> None:
        """Forget the history up to a version, by default all of it."""
        self.compacted = self.version if version is None else max(version, self.compacted)
        self.changes[:] = [change for change in self.changes if change.version > self.compacted]

    def _arrange(self, kind: ServedKind, key: Key, before: Raw | None, now: Raw | None) -> None:
        """Update the key order and the owner indexes for a write."""
        place = slice(bisect_left(self._order[kind], key), bisect_right(self._order[kind], key))
        self._order[kind][place] = [] if now is None else [key]
        self._listed[kind][place] = [] if now is None else [now]
        for uid in _owners(before):
            self._dependents[uid].discard((kind, key))
        for uid in _owners(now):
            self._dependents.setdefault(uid, set()).add((kind, key))
        was = _owner(before)
        owner = _owner(now)
        if was != owner and was is not None:
            self._owned[kind, was].discard(key)
        if owner is not None:
            self._owned.setdefault((kind, owner), set()).add(key)

    def _write(self, kind: ServedKind, change_type: str, raw: Raw, before: Raw | None) -> Raw:
        self.version += 1
        self.newest[kind] = self.version
        written: Raw = copied(raw)
        self._arrange(kind, key_of(raw), before, None if change_type == "DELETED" else written)
        written["metadata"]["resourceVersion"] = str(self.version)
        if change_type != "DELETED":
            self._objects[kind][key_of(written)] = written
        change = StoreChange(version=self.version, kind=kind, type=change_type, now=written, before=before)
        self.changes.append(change)
        for listener in self.listeners:
            listener(change)
        return written


def parse_labels(text: str) -> LabelSelector:
    """Parse a label selector such as `a=b,c!=d,e in (x,y),!f,g`."""
    return LabelSelector(tuple(_requirement(part.strip()) for part in _COMMAS.split(text) if part.strip()))


def _requirement(text: str) -> Requirement:
    if match := _SET.match(text):
        values = tuple(value.strip() for value in match[3].split(","))
        return Requirement(match[1], Operator.IN if match[2] == "in" else Operator.NOT_IN, values)
    if match := _EQUALITY.match(text):
        return Requirement(match[1], Operator.NOT_IN if match[2] == "!=" else Operator.IN, (match[3],))
    if text.startswith("!"):
        return Requirement(text[1:], Operator.DOES_NOT_EXIST)
    return Requirement(text, Operator.EXISTS)


def parse_fields(text: str, kind: ServedKind) -> ObjectPredicate:
    """Parse a field selector such as `spec.nodeName=n1`; reject fields that the kind does not support."""
    known = ("metadata.name", "metadata.namespace", *_FIELDS.get(kind.plural, ()))
    wanted: list[tuple[tuple[str, str], bool, str]] = []
    for part in filter(None, text.split(",")):
        match = _EQUALITY.match(part)
        if match is None or match[1] not in known:
            raise bad_request(f"field label not supported: {part!r}; supported for {kind.plural}: {', '.join(known)}")
        wanted.append((match[1].rpartition(".")[::2], match[2] != "!=", match[3]))

    def passes(raw: Raw) -> bool:
        for (section, name), equal, value in wanted:
            if ((((raw.get(section) or {}) if section else raw).get(name) or "") == value) != equal:
                return False
        return True

    return passes


def request_predicate(query: dict[str, str], kind: ServedKind, namespace: str | None) -> ObjectPredicate:
    """Return a predicate for the namespace and selectors of a list or watch request."""
    return _predicate(query.get("labelSelector", ""), query.get("fieldSelector", ""), kind, namespace)


@lru_cache(maxsize=1024)
def _predicate(by_labels: str, by_fields: str, kind: ServedKind, namespace: str | None) -> ObjectPredicate:
    labels = parse_labels(by_labels)
    fields = parse_fields(by_fields, kind)
    if namespace is None and not labels.requirements:
        return fields

    def passes(raw: Raw) -> bool:
        meta = raw["metadata"]
        inside = namespace is None or meta.get("namespace") == namespace
        return inside and labels.matches(meta.get("labels") or {}) and fields(raw)

    return passes


@dataclass(frozen=True, slots=True)
class ListContinuation:
    """The remaining items of a paginated list, and the resource version they were read at."""

    version: int
    left: list[Raw]


@dataclass(slots=True)
class Lister:
    """Serves paginated lists from one consistent state. The caller must hold the server's lock."""

    store: Store
    _open: dict[str, ListContinuation] = field(default_factory=dict)
    _tokens: Iterator[int] = field(default_factory=itertools.count)

    def page(self, target: Target, query: dict[str, str]) -> Raw:
        """Return one page as a List object."""
        found = self._resumed(query["continue"]) if query.get("continue") else self._fresh(target, query)
        limit = int(query.get("limit") or 0) or len(found.left)
        rest = ListContinuation(found.version, found.left[limit:])
        meta: Raw = {"resourceVersion": str(found.version)}
        if rest.left:
            meta |= {"continue": f"token-{next(self._tokens)}", "remainingItemCount": len(rest.left)}
            self._open[meta["continue"]] = rest
        head = {"kind": f"{target.kind.name}List", "apiVersion": target.kind.api_version, "metadata": meta}
        items = found.left[:limit]
        return head | {"items": items if target.kind.custom else [*map(_bare, items)]}

    def compact(self) -> None:
        """Expire all continue tokens, so that requests that use them get 410."""
        self._open = dict.fromkeys(self._open, ListContinuation(0, []))

    def _fresh(self, target: Target, query: dict[str, str]) -> ListContinuation:
        kind = target.kind
        fields = query.get("fieldSelector", "")
        if (named := _NAMED.fullmatch(fields)) and (target.namespace or not kind.namespaced):
            found = [*filter(None, [self.store.get(kind, (target.namespace or "", named[1]))])]
        else:
            found = self.store.listed(kind, target.namespace)
        if fields or query.get("labelSelector"):
            found = [*filter(request_predicate(query, kind, None), found)]
        return ListContinuation(self.store.version, found)

    def _resumed(self, token: str) -> ListContinuation:
        if token not in self._open:
            raise bad_request(f"continue key is not valid: {token!r}")
        if self._open[token].version == 0:
            raise expired("The provided continue parameter is too old to display a consistent list result.")
        return self._open[token]


def _bare(raw: Raw) -> Raw:
    """Return an object as it appears in a list, where built-in kinds omit `kind` and `apiVersion`."""
    item = raw.copy()
    item.pop("kind", None)
    item.pop("apiVersion", None)
    return item
