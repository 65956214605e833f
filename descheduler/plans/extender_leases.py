"""Reads the extender replicas' Leases to find which replicas are alive and which plan each one follows.

A replica counts as alive if its Lease changed, or was first seen, within the last 6 s on this process's monotonic
clock. The Lease's renewTime is ignored because the replica's clock may be wrong.

A change is only known to have happened between two polls, so each decision assumes the safer time. The later poll's
time decides which replicas must acknowledge a plan, and the earlier poll's time decides whether an eviction may
proceed.
"""

import threading
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

from sources.kube import api, listing
from sources.kube.api import KubeApi
from sources.kube.heartbeats import LIVES_FOR
from sources.kube.leases import DROPPED, LEFT_OUT, PLAN, REPLICA_PREFIX, STEERING_PREFIX, leases_path, served_schedulers
from sources.runtime import Clock


@dataclass(frozen=True, slots=True, kw_only=True)
class ObservedLease:
    """The last seen state of one extender replica's Lease, and the interval in which it last changed.

    `left_out` names a planned pod's target node if the node had room but kube-scheduler omitted it from the candidate
    nodes that it sent to the extender. `schedulers` is None if the replica is too old to name those that it serves.
    """

    name: str
    version: str
    plan: str
    dropped: str
    watched_since: float
    changed_after: float
    changed_at: float
    left_out: str = ""
    schedulers: tuple[str, ...] | None = None

    @property
    def changed(self) -> bool:
        """Whether the Lease has been seen to change since it was first read."""
        return self.changed_at > self.watched_since

    def renewed_within(self, seconds: float, *, now: float) -> bool:
        """Return whether the Lease certainly changed within the last `seconds`."""
        return self.changed and now - self.changed_after < seconds


class Replicas:
    """Polls the replicas' Leases in one namespace. Thread-safe.

    `prefix` returns how they are named. Replicas of the steering webhook follow a plan by the records of its steps, so
    they need only be alive.
    """

    def __init__(
        self, api: KubeApi, *, namespace: str, clock: Clock, prefix: Callable[[], str] = lambda: REPLICA_PREFIX
    ) -> None:
        self._prefix = prefix
        self._api = api
        self._path = leases_path(namespace)
        self._clock = clock
        self._lock = threading.Lock()
        self._looking = threading.Lock()  # out-of-order responses would make a dead replica look alive
        self._seen: dict[str, ObservedLease] = {}
        self._obeyed: dict[str, str] = {}  # the last plan that each replica showed, whether or not it is still seen
        self._looked_at: float | None = None

    def look(self) -> str | None:
        """List the Leases once; return an error message if that fails."""
        with self._looking:
            began = self._clock.monotonic()
            try:
                page = listing.list_raw(self._api, self._path)
            except api.ApiError as error:
                return f"the replicas' Leases cannot be read: {error}"
            with self._lock:
                found = {}
                for raw in page.items:
                    name = str(raw["metadata"]["name"])
                    if name.startswith(self._prefix()):
                        found[name] = self._sighting(raw, self._seen.get(name), began)
                self._seen = found
                self._looked_at = began
                shown = {_uid(lease.plan) for lease in found.values() if lease.plan}
                self._obeyed = {name: plan for name, plan in self._obeyed.items() if plan in shown}
                self._obeyed |= {lease.name: _uid(lease.plan) for lease in found.values() if lease.plan}
        return None

    def live(self) -> tuple[ObservedLease, ...]:
        now = self._clock.monotonic()
        with self._lock:
            seen = sorted(self._seen.values(), key=lambda lease: lease.name)
        return tuple(lease for lease in seen if now - max(lease.changed_at, lease.watched_since) < LIVES_FOR)

    def schedulers(self) -> frozenset[str] | None:
        """Return the schedulers that the live replicas serve, or None if that is unknown.

        It is also None if no replica is alive and synced: `silent` reports that, and names the replica.
        """
        served = [lease.schedulers for lease in self.live()]
        return None if None in served else frozenset(name for names in served for name in names or ()) or None

    def unsure(self) -> bool:
        """Return whether any replica is presumed alive without having been seen to renew its Lease recently.

        This is True before the first poll.
        """
        now = self._clock.monotonic()
        return self._looked_at is None or any(not lease.renewed_within(LIVES_FOR, now=now) for lease in self.live())

    def absent(self) -> str | None:
        """Return a message if no replica is alive."""
        what = "extender replica" if self._prefix() == REPLICA_PREFIX else "replica of the steering webhook"
        return None if self.live() else f"no {what} is alive"

    def lacking(self, version: str) -> str | None:
        """Return a message if no replica is alive, or if one has not acknowledged this version of the plan."""
        if (absent := self.absent()) is not None or self._prefix() != REPLICA_PREFIX:
            return absent
        for lease in self.live():
            if lease.dropped == version:
                return f"{_short(lease.name)} dropped the plan"
            if lease.plan != version:
                return f"{_short(lease.name)} has not acknowledged the plan"
        return None

    def lost(self, version: str) -> str | None:
        """Return a message if every live replica has dropped the plan.

        A plan that is only waiting continues as long as at least one replica still has it.
        """
        live = self.live()
        if not live or any(lease.dropped != version for lease in live):
            return None
        return f"{_short(live[0].name)} dropped the plan"

    def sampled(self, version: str) -> str | None:
        """Return a message if kube-scheduler left a planned pod's target node out of the candidate nodes."""
        node = next((lease.left_out for lease in self.live() if lease.plan == version and lease.left_out), None)
        if node is None:
            return None
        remedy = "if it samples nodes, set percentageOfNodesToScore: 100, or plan.nominate"
        return f"kube-scheduler did not offer {node}; {remedy}"

    def silent(self, version: str) -> str | None:
        """Return why the state of the extender replicas forbids an eviction, or None.

        Every live replica must have acknowledged the plan and been seen to renew its Lease recently.

        A replica that acknowledged the plan and then disappeared also forbids it, because it may still be answering
        kube-scheduler without the plan.
        """
        lacking = self.lacking(version)
        if lacking is not None:
            return lacking
        now = self._clock.monotonic()
        live = self.live()
        unseen = next((lease for lease in live if not lease.renewed_within(LIVES_FOR, now=now)), None)
        if unseen is not None:
            return (
                f"{_short(unseen.name)} has not been seen renewing its Lease {'recently' if unseen.changed else 'yet'}"
            )
        with self._lock:
            obeyed = {name for name, plan in self._obeyed.items() if plan == _uid(version)}
        lost = obeyed - {lease.name for lease in live}
        return f"{_short(min(lost))} acknowledged the plan and then disappeared" if lost else None

    def _sighting(self, raw: dict[str, Any], before: ObservedLease | None, now: float) -> ObservedLease:
        version = str(raw["metadata"].get("resourceVersion") or "")
        notes = raw["metadata"].get("annotations") or {}
        seen = ObservedLease(
            name=str(raw["metadata"]["name"]),
            version=version,
            plan=str(notes.get(PLAN) or ""),
            dropped=str(notes.get(DROPPED) or ""),
            watched_since=now,
            changed_after=now,
            changed_at=now,
            left_out=str(notes.get(LEFT_OUT) or ""),
            schedulers=served_schedulers(raw),
        )
        if before is None:
            return seen
        if before.version == version:
            return before
        after = now if self._looked_at is None else self._looked_at
        return replace(seen, watched_since=before.watched_since, changed_after=after)


def _uid(version: str) -> str:
    """Return the plan UID from a version string, so that replicas are tracked across revisions of a plan."""
    return version.partition("/")[0]


def _short(name: str) -> str:
    return f"replica {name.removeprefix(REPLICA_PREFIX).removeprefix(STEERING_PREFIX)}"
