"""Turns one kubelet's successive summaries into rates, as Prometheus' `rate` does with counters."""

from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

import numpy as np

from policies.values.signals import Floats
from sources.kubelet.summary import Summary

WORKING_SET: Final = 3  # the column after the rates
_SHORTEST: Final = 20.0  # seconds between two samples; their times are whole seconds, so a rate errs by up to 5%
_SHORTEST_FOR_NEWEST: Final = 10.0  # such a rate can only call a move off


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Rates:
    """The rows of a summary, followed by the pods that left within the window.

    `values` has the rates of the summary's counters, then the working set. `lags` holds the seconds by which each
    row is older than the machine's. The first `present` rows were in the summary.
    """

    names: tuple[str, ...]
    values: Floats
    lags: Floats
    present: int


class RateWindow:
    """The summaries of one kubelet that reach back `window` seconds."""

    def __init__(self, window: float) -> None:
        self._window = max(window, _SHORTEST)
        self._summaries: deque[Summary] = deque()

    def add(self, summary: Summary) -> Rates | None:
        """Return the rates up to a summary, or None if the kubelet has not sampled since its previous answer."""
        kept = self._summaries
        if kept and summary.at == kept[-1].at:
            return None
        if kept and not 0 < summary.at - kept[-1].at <= self._window:  # an outage, or the node's clock was set
            kept.clear()
        while len(kept) > 1 and summary.at - kept[0].at > self._window:
            kept.popleft()
        kept.append(summary)
        left = dict(self._departed())
        values = np.column_stack([self._rates(summary), summary.working_sets])
        return Rates(
            names=(*summary.names, *left),
            values=np.vstack([values, *(np.append(rates, np.nan) for rates in left.values())]),
            lags=np.append(summary.at - summary.times, np.zeros(len(left))),
            present=len(summary.names),
        )

    def newest(self) -> Floats:
        """Return the rates of the machine and of all its pods since the previous summary; NaN where unknown."""
        new = self._summaries[-1]
        old_enough = (summary for summary in reversed(self._summaries) if new.at - summary.at >= _SHORTEST_FOR_NEWEST)
        old = next(old_enough, new)
        seconds = (new.times[:2] - old.times[:2])[:, None]
        increase = new.counters[:2] - old.counters[:2]
        return np.where((seconds > 0) & (increase >= 0), increase / np.maximum(seconds, 1.0), np.nan)

    def _rates(self, new: Summary) -> Floats:
        """Return each row's rates. Without two usable samples, as after a reset, they are the kubelet's averages."""
        old = self._summaries[0]
        row = {uid: at for at, uid in enumerate(old.uids)}
        rows = np.array([row.get(uid, -1) for uid in new.uids])
        seconds = np.where(rows >= 0, new.times - old.times[rows], np.nan)[:, None]
        increase = new.counters - old.counters[rows]
        usable = (seconds >= _SHORTEST) & (increase >= 0)
        rates = np.where(usable, increase / np.maximum(seconds, _SHORTEST), new.averages)
        # A young pod counts in the node's rate only for the time that it has run. Assumed load makes up the rest.
        # The minimum matters if only its sandbox is new, which gives old counters a new start time.
        young = new.times - new.started < self._window
        young[:2] = False  # the node's own rows
        rates[young] = np.fmin(new.counters[young] / self._window, rates[young])
        return rates

    def _departed(self) -> Iterator[tuple[str, Floats]]:
        """Yield each pod that has left, with the part that it still has in the node's rates."""
        old = self._summaries[0]
        new = self._summaries[-1]
        seconds = new.at - old.at
        if seconds < _SHORTEST or all(summary.names == new.names for summary in self._summaries):
            return
        first: dict[str, Floats] = {}
        for summary in self._summaries:
            for uid, counters in zip(summary.uids, summary.counters, strict=True):
                first.setdefault(uid, counters)
        names = set(new.names)
        for summary in reversed(self._summaries):
            for name, uid, last in zip(summary.names, summary.uids, summary.counters, strict=True):
                if name not in names:
                    names.add(name)
                    yield name, np.clip((last - first[uid]) / seconds, 0.0, None)
