"""Keeps the history of workloads' use between reads, so that Prometheus is asked for each moment only once.

A query's cost is its series times its moments. The larger the cluster, the fewer moments one query asks for, down to a
single one, which costs as much as the query for present use.
"""

import math
from collections.abc import Sequence
from typing import Final

import msgspec
import numpy as np

from policies.buoyancy.expected_use import history_times
from policies.values.signals import Floats, UseHistory
from sources.signals.stores import SignalStore

_NODE_MOMENTS: Final = 4_800  # nodes times moments in one query; at 30 pods a node, about half a million samples
_RETRY_AFTER: Final = 60.0
_STORED: Final = np.dtype("<f8")


class HistoryCache:
    """The moments of one resource's history that have been read, and those to ask for next.

    It begins with what `store` has under `name`, if that was saved with the same `key`.
    """

    def __init__(self, *, name: str = "", key: str = "", store: SignalStore | None = None) -> None:
        self.key = key
        self._name = name
        self._store = store
        data = None if store is None else store.load(name)
        self.history = (_decode_history(data, key) if data else None) or UseHistory()
        self._read: set[float] = set(self.history.times.tolist())
        self._unsaved = False
        self._most = math.inf  # moments in one query; lowered when a query fails
        self._retry_at = -math.inf

    def save(self) -> None:
        """Store the moments that have been read, if there are new ones."""
        if self._store is not None and self._unsaved:
            whole = self.history
            read = np.isin(self.history.times, [*self._read])
            known = UseHistory(times=whole.times[read], row=whole.row, values=whole.values[:, read])
            self._store.save(self._name, _encode_history(known, self.key))
            self._unsaved = False

    def advance(self, at: float) -> None:
        """Drop the moments that are no longer part of the history at `at`, and workloads that have no others."""
        times = history_times(at)
        old = self.history
        if np.array_equal(times, old.times):
            return
        values = np.full((len(old.row), len(times)), np.nan)
        _, ours, theirs = np.intersect1d(times, old.times, return_indices=True)
        values[:, ours] = old.values[:, theirs]
        kept = np.isfinite(values).any(axis=1)
        names = (name for name, keep in zip(old.row, kept.tolist(), strict=True) if keep)
        self.history = UseHistory(times=times, row={name: row for row, name in enumerate(names)}, values=values[kept])
        self._read &= set(times.tolist())

    def next_query(self, at: float, *, nodes: int) -> Floats:
        """Return the newest unread moments that one range query can cover; none while a failure is recent."""
        unread = [time for time in self.history.times.tolist() if time not in self._read]
        if at < self._retry_at or not nodes:
            return np.empty(0)
        most = int(max(1, min(self._most, _NODE_MOMENTS // nodes)))
        return np.array(_evenly_spaced_end(unread[-most:]))

    def add(self, times: Floats, workloads: Sequence[str], values: Floats) -> None:
        """Store the answer to a query: a row per workload and a column for each of `times`."""
        old = self.history
        row = dict(self.history.row)
        rows = np.array([row.setdefault(name, len(row)) for name in workloads], np.intp)
        merged = np.full((len(row), len(old.times)), np.nan)
        merged[: len(old.row)] = old.values
        merged[rows[:, None], np.searchsorted(old.times, times)] = np.where(values >= 0, values, np.nan)
        self.history = UseHistory(times=old.times, row=row, values=merged)
        self._read.update(times.tolist())
        self._unsaved = True

    def fail(self, times: Floats, *, at: float) -> None:
        """Note that the query for `times` failed. The next one comes later and is smaller, in case it was too large."""
        self._most = len(times) / 2
        self._retry_at = at + _RETRY_AFTER


def _encode_history(history: UseHistory, key: str) -> bytes:
    """Return a history as bytes, without rounding. `key` says where it came from."""
    names = [*history.row]
    # The numbers' first bytes, then their second ones and so on: exponents are alike, and compress well together.
    planes = history.of(names).astype(_STORED).reshape(-1, 1).view(np.uint8).T.tobytes()
    return msgspec.msgpack.encode((key, history.times.tolist(), names, planes))


def _decode_history(data: bytes, key: str) -> UseHistory | None:
    """Return an encoded history, or None if it is malformed or has another key."""
    try:
        found, times, names, planes = msgspec.msgpack.decode(data, type=tuple[str, list[float], list[str], bytes])
        row = {name: at for at, name in enumerate(names)}
        packed = np.frombuffer(planes, np.uint8).reshape(_STORED.itemsize, len(names) * len(times)).T.tobytes()
        values = np.frombuffer(packed, _STORED).astype(np.float64).reshape(len(row), len(times))
    except msgspec.DecodeError, ValueError:
        return None
    return UseHistory(times=np.array(times), row=row, values=values) if found == key else None


def _evenly_spaced_end(times: list[float]) -> list[float]:
    """Return the longest end of a sorted list in which all gaps are equal."""
    gaps = np.diff(times)
    uneven = np.flatnonzero(gaps != gaps[-1:])
    return times[uneven[-1] + 1 :] if len(uneven) else times
