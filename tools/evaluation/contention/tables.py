"""The tables and quoted figures of the second paper's experiments."""

from collections.abc import Mapping
from statistics import fmean
from typing import Final

from evaluation.contention.model import SERVICES, sizing
from evaluation.contention.variants import PROTECTING, soft_limit
from evaluation.experiments import ResultSet
from evaluation.intervals import mean_interval, paired
from evaluation.pages import ResultsByName, table

_LABELS: Final = {
    "buoyancy": "the preset `paper`",
    "oracle": "the oracle",
    "shipped": "as shipped",
    PROTECTING: "as shipped, with counters and objectives",
}
# Heading and format by figure.
_FIGURES: Final = {
    "admitted": ("admitted, %", ".0f"),
    "compliance": ("compliance, %", ".1f"),
    "median_violation": ("median violation", ".2f"),
    "evictions": ("evictions", ".1f"),
    "allocated": ("CPU allocated, %", ".1f"),
    "compliant_cpu": ("compliant CPU, %", ".1f"),
    "cpu": ("CPU score", ".2f"),
    "llc": ("cache score", ".2f"),
    "bandwidth": ("bandwidth score", ".2f"),
}


def _mean(results: ResultSet, variant: str, figure: str, spec: str) -> str:
    values = results.where(variant=variant).values(figure)
    return format(fmean(values), spec) if values else "n/a"


def _gain(results: ResultSet, variant: str) -> str:
    """Return a variant's compliance in points over kube-scheduler alone, paired by seed."""
    return f"{paired(results.where(variant=variant), results.where(variant='stock'), 'compliance'):+.1f}"


def _gains(by_size: Mapping[str, ResultSet], figures: Mapping[str, str]) -> str:
    """Return each variant's gain and some more figures, by cluster size. `figures` maps them to their headings."""
    rows = [
        [label, size, _gain(found, variant), *(_mean(found, variant, figure, ".0f") for figure in figures)]
        for size, found in by_size.items()
        for variant, label in _LABELS.items()
        if found.where(variant=variant)
    ]
    return table(["", "nodes", "compliance gained, points", *figures.values()], rows)


def _saved_by_window(results: ResultSet) -> str:
    """Return the share of the hard limit's evictions that a window of 60 s saves."""
    hard, soft = (sum(results.where(variant=soft_limit(window)).values("evictions")) for window in (0, 60))
    return f"{1 - soft / hard:.0%}" if hard else "n/a"


def _all_figures(results: ResultsByName) -> str:
    rows = []
    for name, found in results.items():
        for variant in dict.fromkeys(str(result.run.settings["variant"]) for result in found):
            runs = found.where(variant=variant)
            cells = (format(mean_interval(runs.values(figure)), spec) for figure, (_, spec) in _FIGURES.items())
            rows.append([name, variant, len(runs), *cells])
    return table(["experiment", "variant", "seeds", *(heading for heading, _ in _FIGURES.values())], rows)


def _sizing() -> str:
    head = ["service", "cores", "cache, MB", "GB/s per busy core", "sensitivity: CPU, cache, bandwidth"]
    rows = [
        [
            *(one.name, one.cores, f"{one.cache:g}", f"{one.bandwidth / 1e9:g}", ", ".join(map(str, one.sensitivity))),
            *(f"{sizing(one).knee:.2f}", f"{sizing(one).load:.2f}", f"{sizing(one).objective * 1e3:.1f}"),
        ]
        for one in SERVICES
    ]
    return table([*head, "knee", "load", "objective, ms"], rows)


def blocks(results: ResultsByName) -> dict[str, str]:
    """Return the generated parts of the pages by marker."""
    own = {
        name: found.whole() for name, found in results.items() if name.startswith(("overload-", "windows-", "room-"))
    }
    overload = {size: own[f"overload-{size}"] for size in ("8", "100")}
    room = {size: own[f"room-{size}"] for size in ("8", "100")}
    return {
        "sizing": _sizing(),
        "contention": _all_figures(own),
        "overload": _gains(overload, {"allocated": "CPU requested, %", "evictions": "evictions"}),
        "room": _gains(room, {"evictions": "evictions"}),
        "stock-on-one-node": _mean(own["overload-1"], "stock", "compliance", ".0f"),
        "buoyancy-on-one-node": _mean(own["overload-1"], "buoyancy", "compliance", ".0f"),
        "saved-on-one-node": _saved_by_window(own["overload-1"]),
        "saved-on-8-nodes": _saved_by_window(own["windows-8"]),
    }
