"""Reads the objectives that are met once in `signals.calmStep`, and each moment of a missed one only once."""

import math
from collections.abc import Mapping
from dataclasses import replace
from itertools import compress
from typing import NamedTuple

import numpy as np

from policies.model.objectives import AVERAGED_OVER
from policies.model.signals import Signals, samples_wanted
from policies.objectives.latency_objectives import WorkloadObjective, WorkloadObjectives
from policies.values.signals import Floats
from sources.signals.grids import Flags, rows_of
from sources.signals.objectives.latency_readings import AGE, RANGE, VALUE, ObjectiveReader, Reading, latency_of


class _Known(NamedTuple):
    """A workload's last reading, whose newest column is at `at`. If `whole`, it has the past too."""

    workload: WorkloadObjective
    reading: Reading
    at: float
    whole: bool


class PacedObjectiveReader:
    """A miss is found up to a `calmStep` late, but with its past, so that it counts from when it began.

    `nodes_with_misses` are those on which a pod missed its objective at the last read.
    """

    def __init__(self, reader: ObjectiveReader, signals: Signals) -> None:
        self.nodes_with_misses = set[str]()
        self._reader = reader
        self._signals = signals
        self._averaged = samples_wanted(AVERAGED_OVER, signals.step)
        self._known: dict[str, _Known] = {}
        self._surveyed_at = -math.inf

    def read(self, objectives: WorkloadObjectives, times: Floats) -> Mapping[str, Reading]:
        """Return the readings by workload. The past of those within their objective may be left out.

        The number of `times` may differ from read to read: with the kubelets or metrics-server, it grows after a start.
        """
        now = times.item(-1)
        known = {
            name: earlier
            for name, earlier in self._known.items()
            if name in objectives
            and earlier.workload.latency == objectives[name].latency
            and times[0] <= earlier.at <= now
        }
        if self._signals.is_survey_due(now, last=self._surveyed_at):
            self._surveyed_at = now
            known = {
                name: earlier
                for name, earlier in known.items()
                if earlier.whole and self._missing(earlier, len(times)).any()
            }
        found = self._continued({name: earlier for name, earlier in known.items() if earlier.whole}, objectives, times)
        calm = {name: earlier for name, earlier in known.items() if not earlier.whole}
        unread = {name: workload for name, workload in objectives.items() if name not in found and name not in calm}
        if unread:
            for name, reading in self._reader.read(unread, times, whole=False).items():
                measured = _Known(objectives[name], reading, now, whole=False)
                found[name] = measured._replace(whole=bool(self._missing(measured, self._averaged).any()))
        self._known = found | calm
        missing = (
            compress(measured.workload.pods.values(), self._missing(measured, self._averaged))
            for measured in found.values()
        )
        self.nodes_with_misses = {pod.node for pods in missing for pod in pods if pod.node}
        readings = {name: measured.reading for name, measured in found.items()}
        readings |= {name: self._carried(last_read, objectives[name], times) for name, last_read in calm.items()}
        return {name: readings[name] for name in objectives if name in readings}

    def _continued(
        self, known: Mapping[str, _Known], objectives: WorkloadObjectives, times: Floats
    ) -> dict[str, _Known]:
        """Add the new moments to whole readings. One with another histogram, or a gap that ends, is left out."""
        if not known:
            return {}
        now = times.item(-1)
        step = self._signals.step
        found = {}
        settled = min(_settled_until(earlier, step) for earlier in known.values())
        new = min(len(times), max(1, round((now - settled) / step)))
        for name, reading in self._reader.read(
            {name: objectives[name] for name in known}, times[-new:], whole=True
        ).items():
            if reading.cells is None:
                found[name] = _Known(objectives[name], reading, now, whole=True)
                continue
            old = known[name]
            old_cells = _cells_of(old, objectives[name])
            if old_cells is None or reading.histogram != old.reading.histogram:
                continue
            if (np.isnan(old_cells[:, -1:, VALUE]) & ~np.isnan(reading.cells[..., VALUE])).any():
                continue  # late samples may have filled the gap
            steps_since = round((now - old.at) / step)
            if old_cells.shape[1] + steps_since < len(times):
                continue  # the history now begins earlier than what was read
            cells = np.concatenate([old_cells, _unread(len(old_cells), steps_since)], axis=1)
            cells = _last_columns(cells, len(times))
            cells[:, -new:] = reading.cells
            found[name] = _Known(objectives[name], replace(reading, cells=cells), now, whole=True)
        return found

    def _carried(self, known: _Known, workload: WorkloadObjective, times: Floats) -> Reading:
        """Return a reading's last values, none of which is a miss, as the newest of `times`."""
        if (cells := _cells_of(known, workload)) is None:
            return known.reading
        cells = _last_columns(cells[:, -self._averaged :], len(times))
        cells[..., AGE] += times.item(-1) - known.at
        return replace(known.reading, cells=cells)

    @staticmethod
    def _missing(known: _Known, columns: int) -> Flags:
        """Return whether each pod has missed its objective in the last columns."""
        if (cells := known.reading.cells) is None:
            return np.zeros(0, np.bool_)
        return np.asarray((cells[:, -columns:, VALUE] > latency_of(known.workload).limit).any(axis=1))


def _settled_until(known: _Known, step: float) -> float:
    """Return the last moment of a reading that no late sample will change."""
    cells = known.reading.cells
    age = 0.0 if cells is None else float(np.fmax.reduce(cells[:, -1, AGE], initial=0.0))
    return known.at - age // step * step


def _cells_of(known: _Known, workload: WorkloadObjective) -> Floats | None:
    """Return a copy of a reading's cells, in the rows of a workload's present pods."""
    if known.reading.cells is None:
        return None
    rows = {pod.uid: row for row, pod in enumerate(known.workload.pods.values())}
    return rows_of((pod.uid for pod in workload.pods.values()), rows, known.reading.cells)


def _last_columns(cells: Floats, count: int) -> Floats:
    """Return the newest `count` columns. If there are fewer, unread ones come first."""
    lacking = max(0, count - cells.shape[1])
    return np.concatenate([_unread(len(cells), lacking), cells[:, -count:]], axis=1)


def _unread(pods: int, columns: int) -> Floats:
    return np.full((pods, columns, RANGE + 1), np.nan)
