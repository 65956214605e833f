"""Decode responses of the Prometheus query API into series, and define the errors of a query.

QueryError
├── SourceUnreachable   no connection, a certificate we do not trust, no credentials to send
├── SourceTimedOut      no complete response before the timeout
├── QueryRefused        an answer with an error status: bad PromQL, missing rights, an overloaded server
├── AnswerMalformed     the response has an unexpected shape
└── AnswerPartial       the response says that some series are missing
"""

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from policies.values.signals import Floats

_SHOWN: Final = 160  # characters of a series in a message: enough to find it, not enough to flood a log
# Thanos puts the name of a remote engine and a colon in front.
_ANNOTATION: Final = re.compile(r"(^|: )(PromQL (info|warning)\b|\d+ more (info|warning) annotations omitted)")


# ruff: noqa: N818  # each name says what happened; "Error" behind it would add nothing


class QueryError(Exception):
    """A query failed; the message says why.

    If it was sent in parts by node and only a few failed, `answered` has the complete series of the other nodes.
    """

    answered: Sequence[Series] = ()


class SourceUnreachable(QueryError):
    """Prometheus could not be reached."""


class SourceTimedOut(QueryError):
    """Prometheus did not respond in time."""


class QueryRefused(QueryError):
    """Prometheus answered with an error. `retry_after` is how many seconds it has asked to wait."""

    def __init__(self, status: int, message: str, *, retry_after: float = 0.0) -> None:
        super().__init__(f"HTTP {status}: {message}" if message else f"HTTP {status}")
        self.status = status
        self.retry_after = retry_after


class AnswerMalformed(QueryError):
    """The response does not contain series."""


class AnswerPartial(QueryError):
    """One of Prometheus' backends did not respond, so series may be missing."""


class DateHeader(NamedTuple):
    """A Date header in whole Unix seconds, and the local monotonic time at which it was received."""

    date: float
    received: float


class Series(NamedTuple):
    """A time series with its labels and samples, oldest first.

    If the samples could not be decoded, `fault` says why. For a native histogram in an instant query, `bounds` has
    both ends of each bucket that is not empty.

    Times and values are kept in separate sequences, because creating a pair per sample would be too slow.
    The class is a tuple, which is cheap to create, because one query for pods can return 20,000 series.
    """

    labels: Mapping[str, str]
    times: Sequence[float] | Floats = ()
    values: Sequence[float] | Floats = ()
    fault: str | None = None
    bounds: Sequence[float] | None = None

    def __str__(self) -> str:
        return format_series_labels(self.labels)


@dataclass(frozen=True, slots=True, kw_only=True)
class Span:
    """The evaluation times of a range query in Unix seconds: `start`, `start + step`, … `end`."""

    start: float
    end: float
    step: float


def label_name(name: str) -> str:
    """Write a label's name as PromQL needs it. A name such as `k8s.node.name` must be quoted."""
    return name if name.isascii() and name.isidentifier() else json.dumps(name, ensure_ascii=False)


def format_series_labels(labels: Mapping[str, str]) -> str:
    """Write labels as PromQL does, cut to a readable length."""
    text = "{" + ", ".join(f'{label_name(name)}="{value}"' for name, value in sorted(labels.items())) + "}"
    return text if len(text) <= _SHOWN else f"{text[:_SHOWN]}…}}"


def without_annotations(warnings: Iterable[str]) -> list[str]:
    """Return the warnings that indicate a partial response, dropping PromQL's annotations about the query."""
    return [warning for warning in warnings if not _ANNOTATION.search(warning)]


def vector(result: object) -> list[Series]:
    """Read the result of an instant query.

    Raises:
        AnswerMalformed: the result is a scalar, a string or an unknown type.
    """
    return [_instant_series(raw) for raw in _entries(result)]


def matrix(result: object) -> list[Series]:
    """Read the result of a range query.

    Raises:
        AnswerMalformed: it is not a matrix.
    """
    return [_range_series(raw) for raw in _entries(result)]


def _entries(result: object) -> list[dict[str, Any]]:
    if result is None:  # how Google's managed Prometheus says "no series"
        return []
    if isinstance(result, list) and all(
        isinstance(series, dict) and isinstance(series.get("metric"), dict) for series in result
    ):
        return result
    raise AnswerMalformed("expected a vector, got a scalar or string")


def _instant_series(raw: Mapping[str, Any]) -> Series:
    try:
        at, value = raw["value"]
        return Series(raw["metric"], [float(at)], [float(value)])
    except KeyError, TypeError, ValueError:
        return Series(raw["metric"], fault=_fault(raw), bounds=_native_bounds(raw))


def _native_bounds(raw: Mapping[str, Any]) -> list[float] | None:
    try:
        _, histogram = raw["histogram"]
        return [float(end) for _, lower, upper, _ in histogram.get("buckets", ()) for end in (lower, upper)]
    except AttributeError, KeyError, TypeError, ValueError:
        return None


def _range_series(raw: Mapping[str, Any]) -> Series:
    try:
        times = [float(at) for at, _ in raw["values"]]
        values = [float(value) for _, value in raw["values"]]
    except KeyError, TypeError, ValueError:
        return Series(raw["metric"], fault=_fault(raw))
    return Series(raw["metric"], times, values)


def _fault(raw: Mapping[str, Any]) -> str:
    if "histogram" in raw or "histograms" in raw:
        return "holds native histograms, not numbers"
    seen = {key: value for key, value in raw.items() if key != "metric"}
    return f"holds {str(seen)[:80]}, not numbers"
