"""Service level objectives with soft limits."""

import re
from collections.abc import Iterator
from typing import Any, Final, Literal

from pydantic import Field

from policies.model.fields import Name, Namespace, Number, Objective, Query, Remark, Seconds, Section
from policies.model.scope import Selector

HYSTERESIS: Final = 0.05  # default margin above the threshold at which a breach clears
_QUANTILE: Final = re.compile(r"""(?:histogram_quantile\(\s*|quantile=["'])(0?\.[0-9]+)""")
_TIME_UNIT: Final = re.compile(r"_(seconds|milliseconds|millis|ms)(?:_bucket|_sum|_max)?\b")
_QUOTED: Final = re.compile(r""""[^"]*"|'[^']*'|#.*""")
_SCALED: Final = re.compile(r"[*/]\s*[0-9.]|[0-9]\s*\*")
_MILLISECOND: Final = 1e-3


def _above_threshold(data: dict[str, Any]) -> float:
    return float(data["evict_below"]) + HYSTERESIS


class Slo(Section):
    """An objective (SLO) that you measure with your own query. Set either `atMost` or `atLeast`."""

    name: Name = Field(description="A unique name for logs, metrics and Events.", examples=["frontend-p99"])
    selector: Selector = Field(
        description="The pods that have this objective. `{}` means all.",
        examples=[{"matchLabels": {"app": "frontend"}}],
    )
    namespaces: tuple[Namespace, ...] = Field(default=(), description="Their namespaces. Empty means all in scope.")
    indicator: Query = Field(
        description="The measurement, one series for each pod or workload. Without traffic, it should return nothing "
        "or NaN, never 0.",
        examples=[
            "histogram_quantile(0.99, sum by (namespace, pod, le) (rate(http_request_seconds_bucket[$rateWindow])))"
        ],
    )
    age: Query | None = Field(
        default=None,
        description="Seconds since the newest sample, with the labels of `indicator`. Without it, no pod moves for "
        "this objective.",
    )
    per: Literal["pod", "workload"] = Field(
        default="pod",
        description="What one series measures. For a workload, Bayplan moves the replica on the busiest node.",
    )
    at_most: Objective | None = Field(
        default=None,
        description="The highest acceptable value, as for a latency: a number, or a duration if the unit is seconds.",
        examples=["250ms"],
    )
    at_least: Objective | None = Field(default=None, description="The lowest acceptable value, as for throughput.")
    window: Seconds = Field(
        default=60.0,
        description="The time over which Bayplan averages the margin to the objective. For a percentile, write "
        "`quantile_over_time` into the query.",
    )
    evict_below: Number = Field(
        default=0.0,
        le=1,
        description="A pod may move when its average margin is below this. `-0.1` tolerates a miss by 10%.",
    )
    clear_above: Number = Field(
        default_factory=_above_threshold,
        le=1,
        description="The average margin above which the objective counts as met again.",
        json_schema_extra={"x-default": "evictBelow + 0.05"},
    )

    @property
    def latency_unit(self) -> float | None:
        """The indicator's unit in seconds, if its text shows that it is a latency; otherwise None."""
        text = _QUOTED.sub("", self.indicator)
        if self.at_most is None or not re.search("latency|duration|quantile", text):
            return None
        if "_count" in text and "_sum" not in text and "quantile" not in text:  # a rate of requests, or a share of them
            return None
        unit = _TIME_UNIT.search(text)
        if unit is None:
            return 1.0 if text.strip() == "latency" else None
        if not _SCALED.search(text):
            return 1.0 if unit[1] == "seconds" else _MILLISECOND
        if unit[1] == "seconds":
            return _MILLISECOND if re.search(r"\*\s*1(000|e3)\b|\b1(000|e3)\s*\*", text) else None
        return 1.0 if re.search(r"/\s*1(000|e3)\b", text) else None

    @property
    def measure(self) -> str:
        """What to call the indicator's value: its percentile, such as `p99`, or else the objective's name."""
        found = _QUANTILE.search(self.indicator)
        return self.name if found is None else f"p{float(found[1]) * 100:g}"

    def conflicts(self) -> Iterator[Remark]:
        """Require exactly one objective, and a `clearAbove` of at least `evictBelow`."""
        if (self.at_most is None) == (self.at_least is None):
            got = "neither" if self.at_most is None else "both"
            yield Remark(
                at=(),
                message=f"expected exactly one of atMost and atLeast, got {got}",
                about=(("atMost",), ("atLeast",)),
            )
        if self.clear_above < self.evict_below:
            yield Remark(
                at=("clearAbove",),
                message=f"expected at least evictBelow ({self.evict_below:g}), got {self.clear_above:g}: the breach "
                "would clear before it begins",
                about=(("clearAbove",), ("evictBelow",)),
            )

    def warnings(self) -> Iterator[Remark]:
        """Warn about an objective without an age query, which can never cause an eviction."""
        if self.age is None:
            yield Remark(at=(), message="has no age query: no pod is ever evicted for this objective")
