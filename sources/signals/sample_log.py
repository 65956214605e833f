"""A history of samples in memory, for the sources that keep none themselves."""

from bisect import bisect_right

import numpy as np

from policies.values.signals import Floats, Freshness, Grid


class SampleLog[Sample]:
    """The samples of one node, oldest first."""

    def __init__(self) -> None:
        self._times: list[float] = []
        self._samples: list[Sample] = []

    def add(self, sample: Sample, *, at: float, keep_from: float) -> None:
        """Append a sample if it is new, and drop those that no evaluation from `keep_from` onwards needs."""
        if not self._times or at > self._times[-1]:
            self._times.append(at)
            self._samples.append(sample)
        forgotten = max(0, bisect_right(self._times, keep_from) - 1)
        del self._times[:forgotten]
        del self._samples[:forgotten]

    @property
    def newest(self) -> float:
        """When the newest sample was taken."""
        return self._times[-1]

    def before(self, moment: float) -> Sample | None:
        """Return the newest sample that existed at a moment."""
        at = bisect_right(self._times, moment)
        return self._samples[at - 1] if at else None


def evaluation_times(at: float, *, span: float, step: float) -> Floats:
    """Return the times, `step` apart and oldest first, that lie within `span` seconds and end at `at`."""
    return at - step * np.arange(int(span / step + 1e-9), -1, -1, dtype=np.float64)


def timed_grid(names: tuple[str, ...], cells: Floats, *, stale_after: float) -> Grid:
    """Build a grid from (value, age) cells. It is marked `verified`, because every sample has its time."""
    values = cells[..., 0]
    ages = cells[..., 1]
    states = np.full(values.shape, Freshness.MISSING, np.uint8)
    states[~np.isnan(ages)] = Freshness.NAN
    finite = np.isfinite(values)
    states[finite] = Freshness.FRESH
    states[finite & (np.abs(ages) > stale_after)] = Freshness.STALE
    return Grid.of(names, values=values, states=states, ages=ages, verified=True)


def is_clock_set_back(at: float, *, last_poll: float, stale_after: float) -> bool:
    """Return whether a reader must forget its samples, because they seem to lie in the future.

    It would otherwise ignore every new sample, and show the old ones as fresh when their time comes again.
    """
    return at < last_poll - stale_after
