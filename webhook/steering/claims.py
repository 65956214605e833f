"""Lets only one new pod claim each move, whichever replicas are asked.

All claims are one annotation of one Lease, which is written on condition of its version. They are not in the eviction
records, because the webhook must not be able to change the ledger.
"""

import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, Final

import msgspec

from policies.eviction.reservations import Reservation
from sources.kube.api import Conflict, KubeApi, NotFound, TimedOut
from sources.kube.leases import leases_path
from sources.runtime import Clock

LEASE: Final = "bayplan-claims"
CLAIMS: Final = "bayplan.dev/claims"
"""On the Lease `bayplan-claims`: the moves that the webhook has assigned to a new pod, and until when."""
_KEPT_LONGER: Final = 600.0  # seconds; a reservation begins anew when its eviction is accepted


class Claims:
    """One replica's access to the claims. `clock` is the API server's. Thread-safe."""

    def __init__(self, api: KubeApi, namespace: str, clock: Clock) -> None:
        self._api = api
        self._namespace = namespace
        self._clock = clock
        self._lock = threading.Lock()
        self._known: Mapping[str, float] = {}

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

    def _try(self, reservations: Sequence[Reservation], until: float) -> Reservation | None:
        stored: Mapping[str, Any] = {}
        with suppress(NotFound):
            stored = self._call("GET", LEASE, None, until)["metadata"]
        since = self._clock.now() - _KEPT_LONGER
        self._known = {name: lapses for name, lapses in _decode(stored).items() if lapses > since}
        own = next(iter(self.unclaimed(reservations)), None)
        if own is None:
            return None
        claims = {**self._known, own.record.name: own.until}
        metadata = {"name": LEASE, "annotations": {CLAIMS: msgspec.json.encode(claims).decode()}}
        if stored:
            self._call("PATCH", LEASE, metadata | {"resourceVersion": stored["resourceVersion"]}, until)
        else:
            self._call("POST", None, metadata, until)
        self._known = claims
        return own

    def _call(self, method: str, name: str | None, metadata: object, until: float) -> Mapping[str, Any]:
        if (left := until - self._clock.monotonic()) <= 0:
            raise TimedOut(f"no time was left to write the Lease {LEASE}")
        body = metadata and {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata}
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        path = leases_path(self._namespace, name)
        return self._api.request(method, path, body=body, content_type=kind, timeout=left).body


def _decode(metadata: Mapping[str, Any]) -> dict[str, float]:
    try:
        return msgspec.json.decode((metadata.get("annotations") or {}).get(CLAIMS, ""), type=dict[str, float])
    except msgspec.DecodeError:
        return {}
