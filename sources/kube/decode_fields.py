"""Helpers shared by the decoders: error handling, caching, timestamps, quantities, selectors and in-tree volumes."""

import sys
from collections.abc import Callable, Iterable, Mapping
from datetime import UTC, datetime
from functools import lru_cache
from typing import Any, Final, Generic, NamedTuple, TypeVar

import orjson

from policies.values.resources import (
    CPU,
    NOTHING,
    LabelSelector,
    NodeSelectorTerm,
    Operator,
    Requirement,
    Resources,
    milli,
    whole,
)
from policies.values.volumes import Attachment

T = TypeVar("T")

# Raised by fields of the wrong shape. Any other exception is a bug and must propagate.
_MALFORMED: Final = (KeyError, TypeError, ValueError, AttributeError, IndexError, OverflowError)

_DECODE_CACHE_SIZE: Final = 50_000  # arbitrary: far above the number of templates, far below what would fill the memory

_MAX_INT64: Final = 2**63 - 1  # the API's own limit; keeps amounts within what arrays of integers can hold

_Raw = Mapping[str, Any]


class MalformedObject(Exception):  # noqa: N818  # it says what the object is
    """A Kubernetes object cannot be decoded; the message names it and says why."""


def decode_checked(decode: Callable[[Mapping[str, Any]], T], raw: object) -> T:
    """Decode an object, translating shape errors into one exception so that the caller can skip it.

    Raises:
        MalformedObject: it does not have the expected shape.
    """
    try:
        return decode(raw)  # type: ignore[arg-type]  # malformed input is expected here
    except _MALFORMED as problem:
        raise MalformedObject(f"{name_of(raw)}: {type(problem).__name__}: {problem}") from problem


def name_of(raw: object) -> str:
    """Return `namespace/name` of a possibly malformed object, for messages."""
    metadata = raw.get("metadata") if isinstance(raw, dict) else None
    if not isinstance(metadata, dict):
        return "an object without metadata"
    return f"{metadata.get('namespace') or ''}/{metadata.get('name') or '?'}".lstrip("/")


class DecodeCache(Generic[T]):
    """A bounded cache of decoded parts of objects, cleared when full.

    Pods of one template have the same resources, constraints and labels. Sharing these values is what lets 150,000 pods
    fit in memory and decode quickly. The key is the serialised raw part, so different parts never collide.
    """

    def __init__(self, decode: Callable[..., T], *, limit: int = _DECODE_CACHE_SIZE) -> None:
        self._decode = decode
        self._limit = limit
        self._known: dict[str, T] = {}

    def of(self, *raw: object) -> T:
        """Decode part of an object, returning the same instance for equal inputs.

        Raises:
            Whatever the decoder raises; orjson's TypeError if the raw part is not JSON.
        """
        key = orjson.dumps(raw).decode()  # a copy, because orjson's bytes keep their whole buffer of 4 KiB or more
        found = self._known.get(key)
        if found is None:
            found = self._decode(*raw)
            if len(self._known) >= self._limit:
                self._known.clear()
            self._known[key] = found
        return found


class ListDecoder(Generic[T]):
    """Decodes successive lists of one kind, reusing objects whose resource version has not changed."""

    def __init__(self, decode: Callable[[Mapping[str, Any]], T]) -> None:
        self._decode = decode
        self._known: dict[str, tuple[str, T]] = {}  # resource version and object, by UID

    def __call__(self, items: Iterable[Mapping[str, Any]]) -> tuple[list[T], list[MalformedObject]]:
        """Return the decoded objects, and an error for each malformed one. Thread-safe."""
        before, known = self._known, dict[str, tuple[str, T]]()
        values, errors = [], []
        for raw in items:
            try:
                metadata = raw["metadata"]
                uid, version = metadata["uid"], metadata["resourceVersion"]
                entry = before.get(uid)
            except _MALFORMED:
                uid, version, entry = "", "", None
            if entry is None or entry[0] != version or not version:
                try:
                    entry = version, decode_checked(self._decode, raw)
                except MalformedObject as error:
                    errors.append(error)
                    continue
            known[uid] = entry
            values.append(entry[1])
        self._known = known
        return values, errors


def _labels(raw: dict[str, str]) -> dict[str, str]:
    return {intern_text(key): intern_text(value) for key, value in raw.items()}


_LABELS: Final = DecodeCache(_labels)
_NO_LABELS: Final[dict[str, str]] = {}


def intern_text(text: str) -> str:
    """Intern a string that many objects carry, such as a namespace or node name."""
    return sys.intern(text)


def intern_or_none(text: str | None) -> str | None:
    """Intern a string, or return None if it is empty or absent."""
    return sys.intern(text) if text else None


def labels_of(raw: dict[str, str] | None) -> dict[str, str]:
    """Return an object's labels as a shared mapping, which callers must not modify."""
    return _LABELS.of(raw) if raw else _NO_LABELS


def unix_seconds(text: str) -> float:
    """Convert a timestamp such as `2026-03-01T12:00:00Z` to Unix seconds. Fractions of a second are allowed.

    Raises:
        TypeError, ValueError: it is not such a time.
    """
    moment = datetime.fromisoformat(text)
    if moment.tzinfo is None:
        moment = moment.replace(tzinfo=UTC)  # the API always writes Z; a time without a zone can only be meant as UTC
    return moment.timestamp()


def unix_seconds_or_none(text: str | None) -> float | None:
    """Convert a timestamp to Unix seconds, or return None if it is absent, null or empty."""
    return unix_seconds(text) if text else None


def rfc3339(seconds: float) -> str:
    """Write Unix seconds as the API's MicroTime, which Leases and Events carry."""
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


@lru_cache(maxsize=2**16)  # clusters repeat the same few thousand texts, and exact parsing costs 5 µs each
def amount(name: str, text: str | float) -> int:
    """Return a quantity in milli-cores (cpu) or whole base units (everything else), at most 2^63 - 1.

    Raises:
        QuantityError: it is not a quantity.
    """
    exact = milli(text) if name == CPU else whole(text)
    return max(-_MAX_INT64, min(_MAX_INT64, exact))


def resources(raw: Mapping[str, str] | None) -> Resources:
    """Decode a resource list such as `requests` or `allocatable`, omitting zero amounts.

    Raises:
        QuantityError: an amount is not a quantity.
    """
    if not raw:
        return NOTHING
    return Resources({name: exact for name, text in raw.items() if (exact := amount(name, text))})


def label_selector(raw: _Raw | None) -> LabelSelector | None:
    """Decode a label selector, or return None if it is absent.

    An absent selector matches nothing, whereas an empty one matches everything.

    Raises:
        KeyError, TypeError, ValueError, AttributeError: it is malformed or has an operator we do not know.
    """
    if raw is None:
        return None
    exact = tuple(
        Requirement(intern_text(key), Operator.IN, (intern_text(value),))
        for key, value in (raw.get("matchLabels") or {}).items()
    )
    return LabelSelector(exact + _requirements(raw.get("matchExpressions")))


def node_terms(raw: _Raw | None) -> tuple[NodeSelectorTerm, ...] | None:
    """Decode the terms of a NodeSelector, or return None if it is absent.

    An absent selector matches every node, whereas one without terms matches no node.

    Raises:
        The same errors as `label_selector`.
    """
    if raw is None:
        return None
    return tuple(
        NodeSelectorTerm(_requirements(term.get("matchExpressions")), _requirements(term.get("matchFields")))
        for term in raw.get("nodeSelectorTerms") or ()
    )


def topology_terms(raw: list[_Raw] | None) -> tuple[NodeSelectorTerm, ...] | None:
    """Return a StorageClass's `allowedTopologies` as `In` terms, or None if it allows every node.

    Raises:
        The same errors as `label_selector`.
    """
    if not raw:
        return None
    return tuple(
        NodeSelectorTerm(
            tuple(
                Requirement(intern_text(one["key"]), Operator.IN, tuple(map(intern_text, one["values"])))
                for one in term.get("matchLabelExpressions") or ()
            )
        )
        for term in raw
    )


def _requirements(raw: list[_Raw] | None) -> tuple[Requirement, ...]:
    return tuple(
        Requirement(
            intern_text(one["key"]), Operator(one["operator"]), tuple(map(intern_text, one.get("values") or ()))
        )
        for one in raw or ()
    )


class _Migrated(NamedTuple):
    provisioner: str  # what a StorageClass calls it
    driver: str
    identity: str  # the field of the volume source that identifies the disk


# In-tree volumes that are migrated to CSI, keyed by the volume source's field name. Lists only those whose number
# kube-scheduler 1.37 limits; other in-tree volumes count as having no driver.
IN_TREE_SOURCES: Final[Mapping[str, _Migrated]] = {
    "awsElasticBlockStore": _Migrated("kubernetes.io/aws-ebs", "ebs.csi.aws.com", "volumeID"),
    "gcePersistentDisk": _Migrated("kubernetes.io/gce-pd", "pd.csi.storage.gke.io", "pdName"),
    "azureDisk": _Migrated("kubernetes.io/azure-disk", "disk.csi.azure.com", "diskURI"),
    "cinder": _Migrated("kubernetes.io/cinder", "cinder.csi.openstack.org", "volumeID"),
    "portworxVolume": _Migrated("kubernetes.io/portworx-volume", "pxd.portworx.com", "volumeID"),
}
_DRIVERS: Final = {each.provisioner: each.driver for each in IN_TREE_SOURCES.values()}


def driver_of(provisioner: str | None) -> str | None:
    """Return the CSI driver for a StorageClass's provisioner, translating in-tree provisioner names."""
    return intern_or_none(_DRIVERS.get(provisioner, provisioner) if provisioner else None)


def disk_of(source: Mapping[str, Any]) -> Attachment | None:
    """Return the disk behind an attachable in-tree volume, or None for any other volume.

    Raises:
        KeyError, TypeError: malformed.
    """
    for member, migrated in IN_TREE_SOURCES.items():
        if member in source:
            return Attachment(migrated.driver, str(source[member][migrated.identity]))
    return None


def in_tree_source(disk: Attachment) -> dict[str, Any]:
    """Encode a disk as an in-tree volume source, or return {} if its driver has no in-tree equivalent."""
    return {name: {one.identity: disk.volume} for name, one in IN_TREE_SOURCES.items() if one.driver == disk.driver}
