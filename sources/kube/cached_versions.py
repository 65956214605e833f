"""Remembers which version of each object a cache holds, so that a new list need not decode it again.

It keeps no object, and when in doubt it says that an object has changed.
"""

import struct
from collections import defaultdict
from collections.abc import Mapping
from typing import Any, Final

_Raw = Mapping[str, Any]

_KEY: Final = struct.Struct("q")
_ENTRY: Final = struct.Struct("qq")
_BUCKETS: Final = 2048  # with 150,000 pods, a lookup searches about 1 kB


class CachedVersions:
    """The UID and resource version of each cached object, by key. Only one thread may use it.

    An object counts as unchanged only if both are equal. "Not newer" would be wrong, because a restore of etcd brings
    older versions back.

    An entry is two hashes: one of the key, and one of the UID and version. The entries are packed into byte arrays,
    where 150,000 take under 3 MB. A dictionary of the same hashes would take over 10 MB.
    """

    def __init__(self) -> None:
        self._buckets: defaultdict[int, bytearray] = defaultdict(bytearray)
        self._server_version: str | None = None

    def is_unchanged(self, key: str, raw: _Raw) -> bool:
        """Return whether the cache holds this very version of an object."""
        return bool(version_of(raw)) and _entry_of(key, raw) in self._buckets[hash(key) % _BUCKETS]

    def remember(self, key: str, raw: _Raw, *, is_new: bool) -> None:
        """Note that the cache now holds this version of an object. A new one has no entry to replace."""
        if not is_new:
            self.forget(key)
        self._buckets[hash(key) % _BUCKETS] += _entry_of(key, raw)

    def forget(self, key: str) -> None:
        """Note that the cache no longer holds an object."""
        bucket = self._buckets[hash(key) % _BUCKETS]
        start = bucket.find(_KEY.pack(hash(key)))
        if start >= 0:
            del bucket[start : start + _ENTRY.size]

    def forget_all(self) -> None:
        """Have the next list decode every object."""
        self._buckets.clear()

    def follow_server(self, version: str | None) -> None:
        """Note the resource version of a list or an event.

        If it went backwards, etcd was restored. The server then uses the same numbers again for other changes.
        """
        if went_back(self._server_version, version):
            self.forget_all()
        self._server_version = version


def version_of(raw: _Raw) -> str | None:
    """Return the resource version of a possibly malformed object."""
    metadata = raw.get("metadata")
    version = metadata.get("resourceVersion") if isinstance(metadata, dict) else None
    return version if isinstance(version, str) else None


def went_back(known: str | None, now: str | None) -> bool:
    """Return whether the resource version went backwards.

    This happens after an etcd restore, which undoes changes without sending events.
    """
    if known is None or now is None or not (known.isdecimal() and now.isdecimal()):
        return False
    return int(now) < int(known)


def _entry_of(key: str, raw: _Raw) -> bytes:
    metadata = raw["metadata"]
    identity = f"{metadata.get('uid')} {metadata.get('resourceVersion')}"
    return _ENTRY.pack(hash(key), hash(identity))
