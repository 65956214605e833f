"""Lets only one new pod claim each move, or each place off the avoided nodes, whichever replicas are asked.

All claims are annotations of one Lease, which is written on condition of its version. They are not in the eviction
records, because the webhook must not be able to change those.
"""

import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, Final

import msgspec

from policies.eviction.reservations import Reservation
from sources.kube.api import MERGE_PATCH, Conflict, KubeApi, NotFound, TimedOut
from sources.kube.leases import leases_path
from sources.runtime import Clock

LEASE: Final = "bayplan-claims"
CLAIMS: Final = "bayplan.dev/claims"
"""On the Lease `bayplan-claims`: the moves that the webhook has assigned to a new pod, and until when."""
PLACES: Final = "bayplan.dev/places"
"""On the Lease `bayplan-claims`: when the webhook has lately told a service's new pods to avoid nodes."""
_KEPT_LONGER: Final = 600.0  # seconds; a reservation begins anew when its eviction is accepted
_REPORT_LAG: Final = 60  # seconds; another replica may still go by the previous report


class Claims:
    """One replica's access to the claims. `clock` is the API server's. Thread-safe."""

    def __init__(self, api: KubeApi, namespace: str, clock: Clock) -> None:
        self._api = api
        self._namespace = namespace
        self._clock = clock
        self._lock = threading.Lock()
        self._known: Mapping[str, float] = {}
        self._places: Mapping[str, Sequence[int]] = {}

    def unclaimed(self, reservations: Sequence[Reservation]) -> list[Reservation]:
        """Return those that are not known to be claimed, without asking."""
        return [reservation for reservation in reservations if reservation.record.name not in self._known]

    def claim(self, reservations: Sequence[Reservation], *, until: float) -> Reservation | None:
        """Claim the first reservation that is free, or return None if all are taken.

        Raises:
            ApiError: the Lease could not be read or written before `until` (monotonic seconds).
        """
        with self._lock:  # the pods of a scale-up then learn from the first one's write
            while self.unclaimed(reservations):
                with suppress(Conflict):
                    return self._try(reservations, until)
        return None

    def places_taken(self, group: str, *, since: int) -> int:
        """Return how many places a group of pods is known to have taken from a second on, without asking."""
        return sum(at >= since for at in self._places.get(group, ()))

    def take_place(self, group: str, *, free: int, since: int, until: float) -> bool:
        """Take one of the places that were `free` for a group at the second `since`. Return False if none is left.

        Raises:
            ApiError: as in `claim`.
        """
        with self._lock:
            while self.places_taken(group, since=since) < free:
                stored = self._read(until)
                self._places = _decode(stored, PLACES, dict[str, list[int]])
                if self.places_taken(group, since=since) >= free:
                    break
                places = _without_older(self._places, since - _REPORT_LAG)
                places.setdefault(group, []).append(max(since, int(self._clock.now())))
                with suppress(Conflict):
                    self._write(stored, PLACES, places, until)
                    self._places = places
                    return True
        return False

    def _try(self, reservations: Sequence[Reservation], until: float) -> Reservation | None:
        stored = self._read(until)
        since = self._clock.now() - _KEPT_LONGER
        found = _decode(stored, CLAIMS, dict[str, float])
        self._known = {name: lapses for name, lapses in found.items() if lapses > since}
        own = next(iter(self.unclaimed(reservations)), None)
        if own is None:
            return None
        claims = {**self._known, own.record.name: own.until}
        self._write(stored, CLAIMS, claims, until)
        self._known = claims
        return own

    def _read(self, until: float) -> Mapping[str, Any]:
        stored: Mapping[str, Any] = {}
        with suppress(NotFound):
            stored = self._call("GET", LEASE, None, until)["metadata"]
        return stored

    def _write(self, stored: Mapping[str, Any], annotation: str, value: object, until: float) -> None:
        metadata = {"name": LEASE, "annotations": {annotation: msgspec.json.encode(value).decode()}}
        if stored:
            self._call("PATCH", LEASE, metadata | {"resourceVersion": stored["resourceVersion"]}, until)
        else:
            self._call("POST", None, metadata, until)

    def _call(self, method: str, name: str | None, metadata: object, until: float) -> Mapping[str, Any]:
        if (left := until - self._clock.monotonic()) <= 0:
            raise TimedOut(f"no time was left to write the Lease {LEASE}")
        body = metadata and {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata}
        kind = MERGE_PATCH if method == "PATCH" else "application/json"
        path = leases_path(self._namespace, name)
        return self._api.request(method, path, body=body, content_type=kind, timeout=left).body


def _without_older(places: Mapping[str, Sequence[int]], second: int) -> dict[str, list[int]]:
    return {group: recent for group, times in places.items() if (recent := [at for at in times if at >= second])}


def _decode[T](metadata: Mapping[str, Any], annotation: str, shape: type[dict[str, T]]) -> dict[str, T]:
    try:
        return msgspec.json.decode((metadata.get("annotations") or {}).get(annotation, ""), type=shape)
    except msgspec.DecodeError:
        return {}
