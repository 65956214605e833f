"""The `objectives` section, and the one line in which a workload's latency objective is written."""

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Annotated, Final, Literal, NamedTuple

from pydantic import AfterValidator, Field

from policies.model.fields import DNS_LABEL, EVERYWHERE, Matchers, Matching, Name, Remark, Section, shown

RANGES: Final = (60.0, 150.0, 300.0)  # seconds; a pod goes by the shortest that holds enough requests and scrapes
AVERAGED_OVER: Final = 30.0  # seconds; short, since each sample covers a whole range
MOST_PRESSURE: Final = 0.1  # share of time spent waiting for a CPU; by then, the p99 of real servers had doubled
_SENSITIVE: Final = "sensitive"
_PERCENTILES: Final = (50.0, 75.0, 90.0, 95.0, 98.0, 99.0, 99.5, 99.9)  # few, because each in use costs a query
_LONGEST_LINE: Final = 100
_BOUNDS: Final = (1e-6, 3600.0)
_UNITS: Final = {
    **dict.fromkeys(("us", "\N{MICRO SIGN}s", "\N{GREEK SMALL LETTER MU}s", "microseconds"), 1e-6),
    **dict.fromkeys(("ms", "msec", "millis", "millisecond", "milliseconds"), 1e-3),
    **dict.fromkeys(("s", "sec", "secs", "second", "seconds"), 1.0),
}
_LINE: Final = re.compile(
    r"""
    (?: median | p\s*\(? (?P<after_p>[0-9]+(?:\.[0-9]+)?) \)? | (?P<percent>[0-9]+(?:\.[0-9]+)?) \s*(?:%|th) )
    (?:\s*percentile)? (?:\s*latency)?
    (?: \s*(?:<=|=<|<|≤|==?|:|under|below|within|at\ most)\s* | \s+ )
    (?P<amount>[0-9]*\.?[0-9]+) \s* (?P<unit>[^\W\d]*)
    """,
    re.VERBOSE,
)


class LatencyObjective(NamedTuple):
    """A percentile of a pod's latency with its limit in seconds. `sensitive` has neither, so both are 0."""

    percentile: float = 0.0
    at_most: float = 0.0

    @property
    def indicator(self) -> str:
        """The name of what is measured. No entry of `slos` can have it."""
        return f"p{self.percentile:g} latency" if self.percentile else "CPU pressure"

    @property
    def limit(self) -> float:
        """The highest acceptable value of the indicator."""
        return self.at_most or MOST_PRESSURE

    def __str__(self) -> str:
        """Return the line in its usual spelling."""
        return f"p{self.percentile:g} <= {self.at_most * 1000:.10g}ms" if self.percentile else _SENSITIVE


INDICATORS: Final = tuple(LatencyObjective(percentile).indicator for percentile in (0.0, *_PERCENTILES))


@lru_cache(maxsize=1024)
def parse_objective(line: str) -> LatencyObjective:
    """Parse a line such as `p99 <= 250ms`. Only two numbers come out, so that no text of it can reach a query."""
    if len(line := line.strip()) > _LONGEST_LINE:  # quoting an annotation of 256 KiB can take seconds
        raise ValueError(f"expected one objective such as 'p99 <= 250ms', got {len(line):,} characters")
    text = line.strip("\"'“”").strip().lower()
    if text == _SENSITIVE:
        return LatencyObjective()
    found = _LINE.fullmatch(text)
    if found is None:
        raise ValueError(f"expected one objective such as 'p99 <= 250ms', or '{_SENSITIVE}', got {shown(line)}")
    written = found["after_p"] or found["percent"] or "50"
    percentile = float({"995": "99.5", "999": "99.9"}.get(written, written))
    if percentile not in _PERCENTILES:
        expected = ", ".join(f"p{known:g}" for known in _PERCENTILES)
        raise ValueError(f"expected one of {expected}, got {shown(line)}")
    if found["unit"] not in _UNITS:
        raise ValueError(f"expected a latency in ms or s, such as 250ms, got {shown(line)}")
    at_most = round(float(found["amount"]) * _UNITS[found["unit"]], 9)
    if not _BOUNDS[0] <= at_most <= _BOUNDS[1]:
        raise ValueError(f"expected a latency above 0 and up to an hour, got {shown(line)}")
    return LatencyObjective(percentile, at_most)


_Line = Annotated[str, AfterValidator(lambda line: str(parse_objective(line)))]
_NamespaceOrAll = Annotated[
    str, AfterValidator(Matching(rf"\*|{DNS_LABEL}", "namespace", 'the name of a namespace, or "*"', longest=63))
]
_Workload = Annotated[
    str,
    AfterValidator(
        Matching(rf"{DNS_LABEL}/{DNS_LABEL}(\.{DNS_LABEL})*", "workload", "namespace/name, such as shop/web")
    ),
]
_Metric = Annotated[
    str, AfterValidator(Matching(r"[A-Za-z_:][A-Za-z0-9_:.]*", "metric", "letters, digits, _, : and dots"))
]


def unit_in(name: str) -> float | None:
    """Return the length in seconds of the unit in which a name ends; None if it ends in none."""
    return _UNITS.get(name.rpartition("_")[2])


class Histogram(Section):
    """A Prometheus histogram of request durations, with labels that name the pod and its namespace."""

    metric: _Metric = Field(
        description="The histogram's name, with or without `_bucket`.", examples=["grpc_server_handling_seconds"]
    )
    unit: Literal["s", "ms", "us"] | None = Field(
        default=None,
        description="The unit of the buckets. If it is not set, Bayplan takes it from the end of the name, such as "
        "`_seconds`.",
    )
    matchers: Matchers | None = Field(
        default=None,
        description="Selects the requests that count. Bayplan also leaves out probes and streams, by labels that you "
        "do not mention here.",
        examples=['grpc_type="unary"'],
    )

    @property
    def family(self) -> str:
        return self.metric.removesuffix("_bucket")

    @property
    def unit_seconds(self) -> float | None:
        """The length of the unit in seconds; None if it is unknown."""
        return unit_in(self.unit or self.family)

    def conflicts(self) -> Iterator[Remark]:
        """Require a unit that the name does not tell."""
        if self.unit_seconds is None:
            message = f"missing: expected s, ms or us, since {self.family} does not end in its unit"
            yield Remark(at=("unit",), message=message, about=(("metric",), ("unit",)))


class Objectives(Section):
    """Latency objectives (SLOs) in one line, for which Bayplan writes the queries."""

    namespaces: tuple[_NamespaceOrAll, ...] = Field(
        default=(),
        description='The namespaces whose teams may set an objective with the annotation `bayplan.dev/latency`. `"*"` '
        "means all in scope. An objective can move the pods of other teams.",
    )
    latency: dict[_Workload, _Line] = Field(
        default_factory=dict,
        description="Objectives by workload, which override the annotation. The key is `NAMESPACE/NAME`, and the "
        "value is like `p99 <= 250ms` or `sensitive`.",
    )
    histograms: dict[Name, Histogram] = Field(
        default_factory=dict,
        description="Your own histograms of request durations, with labels for pod and namespace. Bayplan tries them "
        "before those that it knows, and an entry with the name of a known one replaces it. With Google's managed "
        "Prometheus, Bayplan finds only the commonest by itself.",
    )

    @property
    def enabled(self) -> bool:
        """Whether any workload can have an objective in one line."""
        return bool(self.namespaces or self.latency)

    def allows(self, namespace: str) -> bool:
        """Return whether the annotation counts in a namespace, provided that it is in scope."""
        return EVERYWHERE in self.namespaces or namespace in self.namespaces
