"""Read and validate a recording, reporting all errors with their lines. A snapshot serves too."""

import io
import re
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Final, NoReturn

import numpy as np
import orjson
from pydantic import ValidationError

from policies.model.document import path_text
from policies.model.fields import duration_text
from policies.values.signals import Floats
from sources.input_files import InputError
from sources.recordings.format import (
    MAX_BYTES,
    MAX_DURATION,
    ClusterChange,
    HistoryLine,
    RecordingHeader,
    RecordingLine,
    SamplesLine,
    exceeded_limit,
    for_recording,
)
from sources.snapshots.archives import Archive, read_or_open
from sources.snapshots.reading import SnapshotErrors, SnapshotProblem, parse_snapshot, read_snapshot, shown, snapshot_in
from sources.snapshots.snapshot import Snapshot

SNAPSHOT_DURATION: Final = 600.0  # how long a snapshot is replayed: enough for a plan
_SNAPSHOT_STEP: Final = 15.0
_MAX_PROBLEMS: Final = 50
_HEADER: Final = re.compile(rb'\s*[^\n]*"kind"\s*:\s*"Recording"')


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class RecordedSeries:
    """The results of one query: a row per object and a column per step, NaN where there is no sample.

    `times` is set for a `history` query, whose columns are moments of its own instead of the recording's steps.
    """

    row: Mapping[str, int]
    values: Floats
    failed_steps: int = 0
    times: Floats | None = None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Recording:
    """A recording loaded into memory.

    `series` is keyed by query digest, and `times` has the time of each column.

    `truncated` means that an incomplete last line was skipped.
    """

    header: RecordingHeader
    snapshot: Snapshot
    times: Floats
    changes: tuple[ClusterChange, ...] = ()
    series: Mapping[str, RecordedSeries] = field(default_factory=dict)
    truncated: bool = False
    from_snapshot: bool = False

    @property
    def start(self) -> float:
        """When a replay begins, in Unix seconds."""
        return min(max(self.header.start, float(self.times[0])), self.end)

    @property
    def end(self) -> float:
        """The time of the last samples."""
        return float(self.times[-1])


def read_recording(path: Path, *, whole: bool = False) -> Recording:
    """Read a recording, or anything that `read_snapshot` reads. With `whole`, signs of missing pods are ignored.

    Raises:
        SnapshotErrors: the file cannot be read, is invalid or exceeds a limit.
    """
    file = str(path)
    try:
        content = b"" if path.is_dir() else read_or_open(path, limit=MAX_BYTES)
    except InputError as error:
        _refuse(file, str(error))
    if isinstance(content, bytes) and _HEADER.match(content):
        recording = _RecordingParser(file).parse(io.BytesIO(content))
    else:
        recording = _from_snapshot(content, path, whole=whole)
    nodes = set(recording.snapshot.cluster.nodes)
    pods = set(recording.snapshot.cluster.pods)
    _check_limits(file, nodes=len(nodes), pods=len(pods))
    for change in recording.changes:
        nodes = nodes.difference(change.removed.cluster.nodes).union(change.changed.cluster.nodes)
        pods = pods.difference(change.removed.cluster.pods).union(change.changed.cluster.pods)
        _check_limits(file, nodes=len(nodes), pods=len(pods))
    return recording


def _from_snapshot(content: bytes | Archive, path: Path, *, whole: bool) -> Recording:
    file = str(path)
    try:
        saved = read_snapshot(path, whole=whole) if path.is_dir() else snapshot_in(content, path, whole=whole)[0]
    except SnapshotErrors as errors:
        first = SnapshotProblem(file, "", "neither a recording (no header line) nor a valid snapshot")
        raise SnapshotErrors([first, *errors.flaws]) from errors
    if saved.partial:
        _refuse(file, f"a replay needs every pod. {saved.partial}")
    snapshot = replace(for_recording(saved), lacks=saved.lacks)
    header = _validated(RecordingHeader, {"start": snapshot.cluster.now, "step": _SNAPSHOT_STEP}, file)
    times = header.start + np.arange(0, SNAPSHOT_DURATION + 1, header.step, dtype=np.float64)
    return Recording(header=header, snapshot=snapshot, times=times, from_snapshot=True)


class _RecordingParser:
    def __init__(self, file: str) -> None:
        self._file = file
        self._changes: list[ClusterChange] = []
        self._snapshot: Snapshot | None = None
        self._spans: list[tuple[float, int]] = []
        self._rows: dict[str, dict[str, int]] = {}
        self._blocks: dict[str, list[tuple[float, list[int], Floats]]] = {}
        self._failed: Counter[str] = Counter()
        self._moments: dict[str, dict[float, Mapping[str, float]]] = {}

    def parse(self, content: Iterable[bytes]) -> Recording:
        lines = ((f"{self._file}:{number}", line) for number, line in enumerate(content, 1) if line.strip())
        header = self._header(*next(lines))
        problems: list[SnapshotProblem] = []
        truncated = False
        for place, line in lines:
            raw = None
            try:
                raw = _json_object(line, place)
                self._add(raw, place)
            except SnapshotErrors as errors:
                truncated = raw is None and not line.endswith(b"\n")
                problems += () if truncated else errors.flaws
            if len(problems) > _MAX_PROBLEMS:
                problems[_MAX_PROBLEMS:] = [SnapshotProblem(place, "", "too many errors; the rest was not read")]
                break
        if problems:
            raise SnapshotErrors(problems)
        if self._snapshot is None or not self._spans:
            _refuse(self._file, "no Snapshot line or no Samples line; expected a complete file from `bayplan record`")
        times = self._times(header)
        return Recording(
            header=header,
            snapshot=self._snapshot,
            times=times,
            changes=tuple(self._changes),
            series={digest: self._series(digest, times, header.step) for digest in header.queries},
            truncated=truncated,
        )

    def _header(self, place: str, line: bytes) -> RecordingHeader:
        raw = _json_object(line, place)
        if raw.get("version") != 1:
            _refuse(place, f"expected 1, got {shown(raw.get('version'))}", path="version")
        return _validated(RecordingHeader, raw, place)

    def _add(self, raw: dict[str, Any], place: str) -> None:
        match raw.get("kind"):
            case "Snapshot" if self._snapshot is None:
                self._snapshot = _snapshot(raw, place)
            case "Change":
                parts = {name: _snapshot(raw.get(name), f"{place}: {name}") for name in ("changed", "removed")}
                self._changes.append(ClusterChange(**parts))
            case "Samples":
                self._add_samples(_validated(SamplesLine, raw, place), place)
            case "History":
                line = _validated(HistoryLine, raw, place)
                for digest, values in line.values.items():
                    self._moments.setdefault(digest, {})[line.at] = values
            case other:
                _refuse(
                    place, f"expected one Snapshot line, then Change or Samples lines, got {shown(other)}", path="kind"
                )

    def _add_samples(self, line: SamplesLine, place: str) -> None:
        self._spans.append((line.start, line.count))
        self._failed.update(dict.fromkeys(line.failed, line.count))
        for digest, objects in line.values.items():
            for name, values in objects.items():
                if len(values) != line.count:
                    message = f"expected {line.count} values (the line's count), got {len(values)}"
                    _refuse(place, message, path=path_text(("values", digest, name)))
            known = self._rows.setdefault(digest, {})
            rows = [known.setdefault(name, len(known)) for name in objects]
            block = np.array([*objects.values()], np.float64).reshape(len(rows), line.count)
            self._blocks.setdefault(digest, []).append((line.start, rows, block))

    def _times(self, header: RecordingHeader) -> Floats:
        first = min(start for start, _ in self._spans)
        columns = max(round((start - first) / header.step) + count for start, count in self._spans)
        _check_limits(self._file, samples=columns * max(1, sum(map(len, self._rows.values()))))
        times = first + header.step * np.arange(columns, dtype=np.float64)
        duration = round(times[-1] - max(first, header.start))
        if duration > MAX_DURATION + 2 * header.step:  # both ends are rounded to a step
            _refuse(self._file, f"lasts {duration_text(duration)}; the limit is {duration_text(MAX_DURATION)}")
        return times

    def _series(self, digest: str, times: Floats, step: float) -> RecordedSeries:
        if digest in self._moments:
            return self._history(self._moments.pop(digest))
        row = self._rows.get(digest, {})
        values = np.full((len(row), len(times)), np.nan)
        for start, rows, block in self._blocks.pop(digest, ()):
            column = round((start - times[0]) / step)
            values[rows, column : column + block.shape[1]] = block
        return RecordedSeries(row=row, values=values, failed_steps=self._failed[digest])

    def _history(self, moments: Mapping[float, Mapping[str, float]]) -> RecordedSeries:
        times = sorted(moments)
        series_names = dict.fromkeys(name for moment in moments.values() for name in moment)
        row = {name: at for at, name in enumerate(series_names)}
        _check_limits(self._file, samples=len(row) * len(times))
        values = np.full((len(row), len(times)), np.nan)
        for column, time in enumerate(times):
            values[[row[name] for name in moments[time]], column] = [*moments[time].values()]
        return RecordedSeries(row=row, values=values, times=np.array(times))


def _json_object(line: bytes, place: str) -> dict[str, Any]:
    try:
        raw = orjson.loads(line)
    except orjson.JSONDecodeError as error:
        _refuse(place, f"not JSON at column {error.pos + 1} ({error.msg}); expected one object per line")
    if not isinstance(raw, dict):
        _refuse(place, f"expected one object per line, got {shown(raw)}")
    return raw


def _snapshot(raw: object, place: str) -> Snapshot:
    try:
        return parse_snapshot(orjson.dumps(raw), file=place)
    except orjson.JSONEncodeError:
        _refuse(place, "nested too deeply to be a snapshot")


def _validated[Line: RecordingLine](model: type[Line], raw: object, place: str) -> Line:
    try:
        return model.model_validate(raw)
    except ValidationError as invalid:
        problems = []
        for error in invalid.errors(include_url=False):
            seen = "nothing" if error["type"] == "missing" else shown(error["input"])
            problems.append(SnapshotProblem(place, path_text(error["loc"]), f"{error['msg'].lower()}, got {seen}"))
        raise SnapshotErrors(problems) from invalid


def _check_limits(file: str, **amounts: int) -> None:
    if (message := exceeded_limit(**amounts)) is not None:
        _refuse(file, message)


def _refuse(place: str, message: str, *, path: str = "") -> NoReturn:
    raise SnapshotErrors([SnapshotProblem(place, path, message)])
