"""How a rollback's request is stored, and how the extender and the steering webhook follow and acknowledge it."""

import math
import threading
from collections.abc import Mapping
from typing import Any, Final, NamedTuple

from policies.values.drains import EvictionHold
from policies.values.evictions import EvictionRecord
from policies.values.pods import Pod
from policies.values.surges import Rollback
from policies.values.workload_kinds import REPLICA_SET

ACKNOWLEDGED_WITHIN: Final = 2.0  # seconds; a rollback then goes on without the replicas that are behind
_DELETES_WITHIN: Final = 5.0  # seconds; arbitrary: a ReplicaSet usually reacts within milliseconds


def encode_rollback(rollback: Rollback | None) -> dict[str, Any] | None:
    return None if rollback is None else {"replicaSet": rollback.replica_set, "until": rollback.until}


def decode_rollback(raw: Mapping[str, Any] | None) -> Rollback | None:
    return Rollback(replica_set=raw.get("replicaSet") or "", until=float(raw.get("until") or 0)) if raw else None


def acknowledgement_of(pod_uid: str) -> str:
    """Return what a replica lists among its Lease's reservations once it knows of a pod's rollback."""
    return f"rollback-{pod_uid}"


class _Entry(NamedTuple):
    rollback: Rollback
    ended_at: float = math.inf


class OpenRollbacks:
    """The rollbacks that one replica knows of, by the UID of the detached pod. Thread-safe."""

    def __init__(self) -> None:
        self._entries: Mapping[str, _Entry] = {}  # replaced as a whole, so that readers need no lock
        self._lock = threading.Lock()

    def heard(
        self, before: EvictionRecord | EvictionHold | None, after: EvictionRecord | EvictionHold | None, *, now: float
    ) -> None:
        """Take a change of a record or a hold."""
        was, asked = _rollback_of(before), _rollback_of(after)
        if was == asked or (changed := after or before) is None:
            return
        with self._lock:
            entries = {uid: entry for uid, entry in self._entries.items() if now < entry.rollback.until}
            if asked is not None:
                entries[changed.pod_uid] = _Entry(asked)
            elif changed.pod_uid in entries:
                entries[changed.pod_uid] = entries[changed.pod_uid]._replace(ended_at=now)
            self._entries = entries

    def acknowledgements(self, *, now: float) -> list[str]:
        """Return the words for the replica's Lease."""
        return sorted(acknowledgement_of(uid) for uid, entry in self._entries.items() if _is_open(entry, now))

    def awaiting(self, pod: Pod, *, now: float) -> list[tuple[str, Rollback]]:
        """Return the open rollbacks of a pod's ReplicaSet, each with the UID of its detached pod."""
        return [(uid, entry.rollback) for uid, entry in self._of(pod) if _is_open(entry, now)]

    def keep_unbound(self, pod: Pod, *, now: float) -> bool:
        """Return whether a pod must get no node. After a rollback, its ReplicaSet gets a moment to delete the pod."""
        return any(
            pod.created_at <= entry.ended_at and now < min(entry.rollback.until, entry.ended_at + _DELETES_WITHIN)
            for _, entry in self._of(pod)
        )

    def _of(self, pod: Pod) -> list[tuple[str, _Entry]]:
        if not self._entries or pod.owner is None or pod.owner.kind != REPLICA_SET.name:
            return []
        name = f"{pod.namespace}/{pod.owner.name}"
        return [(uid, entry) for uid, entry in self._entries.items() if entry.rollback.replica_set == name]


def _is_open(entry: _Entry, now: float) -> bool:
    return math.isinf(entry.ended_at) and now < entry.rollback.until


def _rollback_of(stored: EvictionRecord | EvictionHold | None) -> Rollback | None:
    holder = stored.surge if isinstance(stored, EvictionRecord) else stored
    return None if holder is None else holder.rollback
