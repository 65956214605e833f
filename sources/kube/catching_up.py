"""Update an earlier list with a short watch, which transfers only the changes.

A result is returned only if the watch reaches the server's current resource version, so it is as fresh as a new list.
"""

from dataclasses import replace
from typing import Final

from sources.kube.api import ApiError, KubeApi
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.listing import DecodedList, WatchedKind, raw_pages

# The server sends a bookmark 2 s before a watch times out, so this is the shortest watch that gets one.
_WATCH: Final = {"watch": "1", "allowWatchBookmarks": "true", "timeoutSeconds": "3"}
_SILENT_FOR: Final = 4.0
LONG_LIST: Final = 5_000  # below this, listing again is as fast as waiting a second or two for a watch bookmark


def catch_up[T](api: KubeApi, kind: WatchedKind[T], known: DecodedList[T]) -> DecodedList[T] | None:
    """Bring an earlier list up to date, or return None if the caller must list the objects again."""
    try:
        return _catch_up(api, kind, known)
    except ApiError, MalformedObject, LookupError, TypeError, ValueError:  # the list reports lasting errors
        return None


def _catch_up[T](api: KubeApi, kind: WatchedKind[T], known: DecodedList[T]) -> DecodedList[T] | None:
    present = int(next(raw_pages(api, kind.path, limit=1)).resource_version)
    if present <= (start := int(known.resource_version)):
        return known if present == start else None  # a restore of etcd undoes changes without events
    values = dict(known.values)
    query = {**_WATCH, "resourceVersion": known.resource_version}
    for event in api.stream(kind.path, query=query, timeout=_SILENT_FOR):
        raw = event["object"]
        if event["type"] in {"ADDED", "MODIFIED"}:
            values[decode_checked(kind.key, raw)] = decode_checked(kind.decode, raw)
        elif event["type"] == "DELETED":
            values.pop(decode_checked(kind.key, raw), None)
        elif event["type"] != "BOOKMARK":
            return None
        if int(version := raw["metadata"]["resourceVersion"]) >= present:
            return replace(known, values=values, resource_version=version)
    return None
