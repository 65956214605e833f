"""Restore, in place, what people and tools take out of objects before they share them: UIDs, times and addresses."""

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from sources.kube.decode.fields import rfc3339, unix_seconds
from sources.snapshots.kubectl import CONTROLLERS, ObjectsByKind, Raw, field_at, mappings_at, text_at

REDACTED: Final = re.compile(r"\*\*\*|^[<\[]|(?i:^(?:redacted|hidden|x+(?:\.x+){3})$)")
_ASSUMED_AGE: Final = 86400.0  # older than any safety check asks a pod to be
_STATUS_TIMES: Final = frozenset({"startTime", "startedAt", "finishedAt", "lastTransitionTime"})
_STATUS_DEPTH: Final = 5  # that of containerStatuses[0].state.running.startedAt


def restore_uids(objects: ObjectsByKind) -> None:
    """Identify pods and their controllers by name, if their UIDs are missing, alike or unrelated to the references."""
    pods = [*_identities(objects, {"Pod": "Pod"})]
    controllers = [*_identities(objects, CONTROLLERS)]
    references = [
        (_identity(text_at(owner, "kind"), raw, text_at(owner, "name")), owner)
        for kind in ("Pod", "PersistentVolumeClaim", *CONTROLLERS.values())
        for raw in objects.get(kind, ())
        for owner in mappings_at(raw, "metadata", "ownerReferences")
    ]
    # A reference may go without a UID, so only those that have one count.
    stated = [
        (name, reference)
        for name, reference in references
        if reference.get("uid") and text_at(reference, "kind") in CONTROLLERS
    ]
    if not all(map(_are_distinct, (pods, controllers, stated))) or _are_unrelated(controllers, stated):
        for name, holder in (*pods, *controllers, *references):
            holder["uid"] = name


def _identities(objects: ObjectsByKind, kinds: dict[str, str]) -> Iterator[tuple[str, Raw]]:
    for kind, qualified in kinds.items():
        for raw in objects.get(qualified, ()):
            if name := text_at(raw, "metadata", "name"):
                yield _identity(kind, raw, name), raw["metadata"]


def _identity(kind: str, beside: Raw, name: str) -> str:
    return f"{kind}:{text_at(beside, 'metadata', 'namespace')}:{name}"


def _are_distinct(holders: list[tuple[str, Raw]]) -> bool:
    names: dict[str, str] = {}
    return all((uid := text_at(holder, "uid")) and names.setdefault(uid, name) == name for name, holder in holders)


def _are_unrelated(controllers: list[tuple[str, Raw]], references: list[tuple[str, Raw]]) -> bool:
    """Return whether no reference has its controller's UID. One alone may have been deleted and created again."""
    uids = {name: metadata["uid"] for name, metadata in controllers}
    known = {(name, reference["uid"]) for name, reference in references if name in uids}
    return len({name for name, _ in known}) > 1 and known.isdisjoint(uids.items())


def restore_times(objects: ObjectsByKind, *, now: float) -> int:
    """Give times to the nodes and pods that have no time of creation. Return for how many an age was assumed."""
    assumed = 0
    earlier = rfc3339(now - _ASSUMED_AGE)
    for raw in (*objects.get("Node", ()), *objects.get("Pod", ())):
        metadata = raw.get("metadata")
        status = raw.get("status")
        if not (isinstance(metadata, dict) and status) or _is_time(metadata.get("creationTimestamp")):
            continue
        conditions = mappings_at(status, "conditions")
        times = (field_at(status, "startTime"), *(condition.get("lastTransitionTime") for condition in conditions))
        created = min(filter(_is_time, times), key=seconds_of, default=earlier)
        metadata["creationTimestamp"] = created
        assumed += created is earlier
        for condition in conditions:
            condition.setdefault("lastTransitionTime", created)
        _replace_times(status, created, depth=_STATUS_DEPTH)
    return assumed


def _replace_times(value: object, time: object, *, depth: int) -> None:
    if isinstance(value, dict):
        value.update({key: time for key in _STATUS_TIMES.intersection(value) if not _is_time(value[key])})
        value = [*value.values()]
    if isinstance(value, list) and depth:
        for inner in value:
            _replace_times(inner, time, depth=depth - 1)


def _is_time(value: object) -> bool:
    return seconds_of(value) >= 0


def seconds_of(time: object) -> float:
    """Return a time in Unix seconds, or a negative number for a placeholder or Go's zero time."""
    with suppress(ValueError, OverflowError):
        return unix_seconds(time) if isinstance(time, str) else -1.0
    return -1.0


def drop_redacted_addresses(objects: ObjectsByKind) -> None:
    """Remove the placeholders for addresses, by which all nodes would seem to be one."""
    for raw in objects.get("Node", ()):
        if addresses := mappings_at(raw, "status", "addresses"):
            raw["status"]["addresses"] = [
                address for address in addresses if (text := text_at(address, "address")) and not REDACTED.search(text)
            ]
