"""Decode typical Prometheus responses directly into arrays, without keeping an object per series or sample.

Whatever else a server may send (histograms, a partial response) is left to `responses.py`.
"""

from collections import UserList
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from itertools import chain, pairwise
from typing import Final, Literal, NamedTuple

import msgspec
import numpy as np
from numpy.typing import NDArray

from policies.values.signals import Floats
from sources.prometheus.responses import Series, without_annotations


class Columns(NamedTuple):
    """A query result in columnar form.

    `labels` and `counts` have one entry per series. `times` and `values` hold the samples of all series, concatenated.
    """

    labels: Sequence[Mapping[str, str]]
    counts: NDArray[np.int64]
    times: Floats
    values: Floats


class ColumnarSeries(UserList[Series]):
    """A list of series that is built from columns on first access.

    `tabulate` avoids that cost by reading the columns directly.
    """

    columns: Columns | None = None

    @staticmethod
    def of(columns: Columns) -> ColumnarSeries:
        made = ColumnarSeries.__new__(ColumnarSeries)
        made.columns = columns
        return made

    @cached_property
    def data(self) -> list[Series]:  # type: ignore[override]  # UserList's attribute, on demand
        """The series, built on first access. The columns are then dropped, because callers may modify the list."""
        columns = self.columns
        if columns is None:
            return []
        spans = pairwise([0, *columns.counts.cumsum().tolist()])
        times = columns.times.tolist()
        values = columns.values.tolist()
        made = [Series(labels, times[a:b], values[a:b]) for labels, (a, b) in zip(columns.labels, spans, strict=True)]
        self.columns = None
        return made

    def __iter__(self) -> Iterator[Series]:
        return iter(self.data)

    def __len__(self) -> int:
        return len(self.data if self.columns is None else self.columns.labels)


def labels_in(answer: Sequence[Series]) -> Sequence[Mapping[str, str]]:
    """Return each series' labels without building the series, which takes long for thousands of pods."""
    if isinstance(answer, ColumnarSeries) and answer.columns is not None:
        return answer.columns.labels
    return [series.labels for series in answer]


class _Instant(msgspec.Struct, gc=False, forbid_unknown_fields=True):
    metric: msgspec.Raw
    value: tuple[float, float]


class _Range(msgspec.Struct, gc=False, forbid_unknown_fields=True):
    metric: msgspec.Raw
    values: list[tuple[float, float]]


class _Vector(msgspec.Struct, tag_field="resultType", tag="vector"):
    result: list[_Instant]


class _Matrix(msgspec.Struct, tag_field="resultType", tag="matrix"):
    result: list[_Range]


class _Response(msgspec.Struct, rename="camel"):
    data: _Vector | _Matrix
    warnings: list[str] | None = None
    is_partial: bool = False


class _LabelLists:
    """Caches decoded labels, because most responses in a cycle contain the same series."""

    def __init__(self, most_series: int) -> None:
        self._most = self._room = most_series
        self._known: dict[bytes, list[dict[str, str]]] = {}

    def of(self, metrics: Sequence[msgspec.Raw]) -> Sequence[Mapping[str, str]]:
        text = b"[%b]" % b",".join(metrics)
        labels = self._known.get(text)
        if labels is None:
            labels = msgspec.json.decode(text, type=list[dict[str, str]])
            if len(labels) <= self._most:
                if len(labels) > self._room:
                    self._known = {}
                    self._room = self._most
                self._known[text] = labels
                self._room -= len(labels)
        return labels


_LABELS: Final = _LabelLists(most_series=20_000)  # about 10 MB
_DECODER: Final = msgspec.json.Decoder(_Response, strict=False)  # not strict: values are numbers in quotes


def decode_columns(body: bytes, expected: Literal["vector", "matrix"]) -> ColumnarSeries | None:
    """Decode a complete, all-numeric response of the expected type, or return None for any other response."""
    if b"+" in body:
        body = body.replace(b'"+Inf"]', b'"Inf"]')  # msgspec takes no plus sign
    try:
        response = _DECODER.decode(body)
        data = response.data
        labels = _LABELS.of([series.metric for series in data.result])
    except msgspec.DecodeError, UnicodeDecodeError:
        return None
    if without_annotations(response.warnings or ()) or response.is_partial or data.__struct_config__.tag != expected:
        return None
    if isinstance(data, _Vector):
        counts = np.ones(len(data.result), np.int64)
        samples = [series.value for series in data.result]
    else:
        rows = [series.values for series in data.result]
        counts = np.fromiter(map(len, rows), np.int64, len(rows))
        samples = [*chain.from_iterable(rows)]
    flat = np.fromiter(chain.from_iterable(samples), np.float64, 2 * len(samples))
    return ColumnarSeries.of(Columns(labels, counts, flat[::2], flat[1::2]))
