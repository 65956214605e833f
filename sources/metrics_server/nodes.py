"""The recent samples of all nodes, as arrays."""

import math
from collections import deque
from collections.abc import Iterable, Mapping
from statistics import median
from typing import Final, NamedTuple

import numpy as np

from policies.values.cluster import Node
from policies.values.signals import Floats
from sources.metrics_server.lists import Usage

_AT, _CORES, _BYTES, _STAMP, _MEAN = range(5)
_USUAL_RESOLUTION: Final = 15.0
_POLLS_FOR_RESOLUTION: Final = 20  # a single window is off by up to ten seconds
_JITTER: Final = 5.0  # seconds; a sample that barely reaches into a window is not part of its mean
_MORE_COLUMNS: Final = 8


class _NodeValues(NamedTuple):
    """The sample in force, by node and time: when it was `taken`, and what the whole machine used. NaN if none is."""

    taken: Floats
    cores: Floats
    mean_cores: Floats
    memory: Floats


class NodeSamples:
    """A row of samples for each of `names`, newest last. `since` is the time of the first."""

    def __init__(self) -> None:
        self.names: tuple[str, ...] = ()
        self.row: dict[str, int] = {}
        self.since = math.inf
        self._uids: dict[str, str] = {}
        self._cells: Floats = np.full((_MEAN + 1, 0, _MORE_COLUMNS), np.nan)
        self._windows: deque[float] = deque(maxlen=_POLLS_FOR_RESOLUTION)

    @property
    def resolution(self) -> float:
        """The seconds between two of metrics-server's scrapes."""
        return _USUAL_RESOLUTION * max(1, round(median(self._windows or [0.0]) / _USUAL_RESOLUTION))

    def follow(self, nodes: Mapping[str, Node]) -> None:
        """Keep rows for these nodes only. A machine that has taken another's name starts afresh."""
        uids = {name: node.uid for name, node in nodes.items()}
        if uids == self._uids:
            return
        old = np.array([self.row[name] if self._uids.get(name) == uid else -1 for name, uid in uids.items()], np.intp)
        cells = np.full((len(self._cells), len(old), self._cells.shape[2]), np.nan)
        cells[:, old >= 0] = self._cells[:, old[old >= 0]]
        self._cells = cells
        self._uids = uids
        self.names = tuple(uids)
        self.row = {name: row for row, name in enumerate(uids)}

    def add(self, usages: Iterable[Usage], *, at: float, window: float, keep_from: float) -> None:
        """Store the samples that are new, each with the mean of the `window` that it ends."""
        known = {self.row[usage[0]]: usage[1:] for usage in usages if usage[0] in self.row}
        rows = np.array([*known], np.intp)
        stamps, cores, memory, windows = np.array([*known.values()]).reshape(-1, 4).T
        if np.isfinite(windows).any():
            self._windows.append(float(np.nanmedian(windows)))
        taken = np.minimum(stamps, at)  # a node's clock may be ahead
        new = (stamps != self._cells[_STAMP, rows, -1]) & ~(taken <= self._cells[_AT, rows, -1])
        if (self._cells[_AT, :, 1] > keep_from).any():
            self._cells = np.pad(self._cells, ((0, 0), (0, 0), (_MORE_COLUMNS, 0)), constant_values=np.nan)
        cells = self._cells
        rows = rows[new]
        cells[:, rows, :-1] = cells[:, rows, 1:]
        cells[:_MEAN, rows, -1] = np.stack([taken, cores, memory, stamps])[:, new]
        within = cells[_AT, rows] >= taken[new, None] - max(0.0, window - _JITTER)
        cells[_MEAN, rows, -1] = np.where(within, cells[_CORES, rows], 0.0).sum(axis=1) / within.sum(axis=1)
        if len(rows):
            self.since = min(self.since, float(taken[new].max()))

    def at(self, times: Floats, names: Iterable[str] | None = None) -> _NodeValues:
        """Return the values of some nodes, or of all."""
        cells = self._cells if names is None else self._cells[:, [self.row[name] for name in names]]
        later = np.stack([(cells[_AT] > time).sum(axis=1) for time in times.tolist()], axis=1)
        columns = cells.shape[2] - 1 - later
        layers = (np.take_along_axis(cells[layer], columns, axis=1) for layer in (_AT, _CORES, _MEAN, _BYTES))
        return _NodeValues(*(np.where(columns >= 0, layer, np.nan) for layer in layers))
