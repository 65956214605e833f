"""Tracks the destinations that are reserved for the replacements of single moves, and which pod has claimed each."""

import threading
from dataclasses import dataclass

from extender.caches import PodAndNodeCache
from policies.eviction.reservations import NOTHING_RESERVED, Reservation, ReservedNodes
from policies.values.evictions import EvictionRecord
from policies.values.pods import Pod


@dataclass(slots=True)
class _Entry:
    """A reservation, the UID of the pod that was sent to it, and whether that pod or one like it has been bound."""

    reservation: Reservation
    claimed_by: str | None = None
    on_detour: bool = False
    filled: bool = False


class ReservationTracker:
    """The reservations of single moves, by the name of their record. Thread-safe.

    The first new pod of the controller claims a reservation, so that a scale-up does not send all its pods to one node.
    A pod is sent only once: if kube-scheduler asks about it again, something else has refused the node.
    """

    def __init__(self, cache: PodAndNodeCache) -> None:
        self._cache = cache
        self._entries: dict[str, _Entry] = {}
        self._counted_until: dict[str, float] = {}  # by the UID of a pod that has filled a reservation
        self._lock = threading.Lock()

    def put(self, record: EvictionRecord, *, now: float) -> None:
        reservation = Reservation.of(record)
        if reservation is None or now >= reservation.until:
            self.remove(record.name)
            return
        with self._lock:
            if record.name in self._entries:
                self._entries[record.name].reservation = reservation
                return
            # After a restart, or if the watch of records is behind, the replacement may already be there.
            entry = self._entries[record.name] = _Entry(reservation)
            claimants = {entry.claimed_by for entry in self._entries.values()}
            for turn in self._cache.turns(reservation.node):
                if not turn.ended and turn.pod.uid not in claimants and reservation.accepts(turn.pod):
                    self._fill(entry, turn.pod)

    def _fill(self, entry: _Entry, pod: Pod) -> None:
        """Let a bound pod fill only one reservation: in a wave, it is young enough for the next one too."""
        if not entry.filled and pod.node is not None and pod.uid not in self._counted_until:
            entry.filled = True
            self._counted_until[pod.uid] = entry.reservation.until

    def remove(self, name: str) -> None:
        """Forget the reservation of a record, if it has one."""
        with self._lock:
            self._entries.pop(name, None)

    def pod_settled(self, pod: Pod) -> None:
        """Note that a pod has just been bound, or was deleted while it had no node."""
        if not self._entries:
            return
        with self._lock:
            waiting = [entry for entry in self._entries.values() if not entry.filled]
            if claimed := next((entry for entry in waiting if entry.claimed_by == pod.uid), None):
                claimed.claimed_by = None
                self._fill(claimed, pod)
                return
            # Another replica may have answered for this pod.
            for entry in waiting:
                if entry.reservation.node == pod.node and entry.reservation.accepts(pod):
                    self._fill(entry, pod)

    def view(self, pod: Pod, *, now: float) -> ReservedNodes:
        """Return what the open reservations mean for a pod, without claiming one."""
        if not self._entries:
            return NOTHING_RESERVED
        with self._lock:
            waiting = [entry for entry in self._entries.values() if not entry.filled and now < entry.reservation.until]
            claimed = next((entry for entry in waiting if entry.claimed_by == pod.uid), None)
            if claimed is not None and not claimed.on_detour:
                return NOTHING_RESERVED
            free = (entry.reservation for entry in waiting if entry.claimed_by is None)
            accepting = (reservation for reservation in free if reservation.accepts(pod))
            own = claimed.reservation if claimed else next(accepting, None)
            return ReservedNodes.among((entry.reservation for entry in waiting), own=own)

    def claim(self, reservation: Reservation, pod: Pod, *, on_detour: bool = False) -> None:
        """Note that a pod is the replacement that a reservation waits for. One `on_detour` has yet to be sent there."""
        with self._lock:
            if (entry := self._entries.get(reservation.record.name)) is not None:
                entry.claimed_by = pod.uid
                entry.on_detour = on_detour

    def known(self, *, now: float) -> list[str]:
        """Drop the reservations that have lapsed, and return the record names of the others."""
        with self._lock:
            self._entries = {name: entry for name, entry in self._entries.items() if now < entry.reservation.until}
            self._counted_until = {uid: until for uid, until in self._counted_until.items() if now < until}
            return sorted(self._entries)
