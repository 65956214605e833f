"""Draws the history of a node's load and of a service's latency."""

import math
from collections.abc import Mapping, Sequence
from typing import Final

from bayplan.explain.text.layout import Detail, Json
from bayplan.terminal import columns
from policies.values.formatting import format_duration, format_share, format_slack

_BARS: Final = "▁▂▃▄▅▆▇█"
_WIDTH: Final = 60


def sparkline(values: Sequence[float | None], *, threshold: float, bad: str) -> tuple[str, str]:
    """Return a sparkline, and a line that marks the values beyond the threshold.

    The scale includes 0 and the threshold. An unknown value is drawn as a dot. In a long series, each bar shows the
    worst of several values.
    """
    worst = max if bad == "above" else min
    size = max(1, math.ceil(len(values) / _WIDTH))
    groups = ([sample for sample in values[at : at + size] if sample is not None] for at in range(0, len(values), size))
    points = [worst(group) if group else None for group in groups]
    scale = [0.0, threshold, *(point for point in points if point is not None)]
    low = min(scale)
    span = max(scale) - min(scale) or 1.0
    bars = ("·" if point is None else _BARS[round((point - low) / span * (len(_BARS) - 1))] for point in points)
    marks = (" " if point is None or worst(point, threshold) == threshold else "^" for point in points)
    return "".join(bars), "".join(marks)


def draw_history(answer: Json, detail: Detail) -> list[str]:
    """Draw the series. One that has stayed within its threshold says little, so only `wide` shows it."""
    rows = []
    for curve in answer.get("series", ()):
        bars, marks = sparkline(curve["values"], threshold=curve["threshold"], bad=curve["bad"])
        if "^" in marks or detail.wide:
            rows.append((curve["name"].replace(" slack of ", " of "), bars, _figures(curve, answer.get("fullAt", {}))))
        if "^" in marks:
            rows.append(("", marks, ""))
    return columns(rows)


def _figures(curve: Json, full_at: Mapping[str, float]) -> str:
    def worded(value: float | None) -> str:
        if value is None:
            return "unknown"
        if curve["bad"] == "below":  # how far a service is from its objective
            return format_slack(value)
        return format_share(value * full_at.get(curve["name"].split()[0], 1.0))

    span = format_duration(curve["step"] * (len(curve["values"]) - 1))
    average = f", on average {worded(curve['average'])}" if "average" in curve else ""
    return f"last {span}, now {worded(curve['values'][-1])}{average}, threshold {worded(curve['threshold'])}"
