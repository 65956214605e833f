"""The tables and quoted figures of parts B and C."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from evaluation.contention.model import SERVICES, sizing
from evaluation.contention.runs import GROUPS, SIZES
from evaluation.contention.variants import SWEEP, VARIANTS, soft_limit
from evaluation.experiments import ResultSet, RunResult
from evaluation.intervals import MeanInterval, mean_interval, paired
from evaluation.pages import ResultsByName, excerpt, table

# Heading and format by figure. In a list of columns, `Δfigure` is the paired difference to the table's baseline.
_COLUMNS: Final = {
    "admitted": ("admitted, %", ".0f"),
    "compliance": ("compliance, %", ".1f"),
    "violation": ("mean violation", ".1f"),
    "median_violation": ("median violation", ".2f"),
    "evictions": ("evictions", ".1f"),
    "node_evictions": ("evictions per node", ".2f"),
    "allocated": ("CPU allocated, %", ".1f"),
    "compliant_cpu": ("compliant CPU, %", ".1f"),
    "cpu": ("CPU score", ".2f"),
    "llc": ("cache score", ".2f"),
    "bandwidth": ("bandwidth score", ".2f"),
    "score": ("mean score", ".2f"),
    "pending": ("pods pending", ".1f"),
    "plans": ("plans", ".1f"),
    "completed": ("plans completed", ".1f"),
    "usage": ("usage", ".2%"),
    "latency": ("wait for a node, s", ".2f"),
    "never_ran": ("pods that never ran", ".1f"),
}
_OUTCOMES: Final = ("admitted", "compliance", "violation", "node_evictions", "allocated", "compliant_cpu")
_BALANCE: Final = ("compliance", "Δcompliance", "violation", "evictions")
_BRIEF_BALANCERS: Final = {
    "stock": "kube-scheduler alone",
    "LowNodeUtilization by use ±10": "LowNodeUtilization by usage",
    "defaults": "Bayplan with safety checks",
    "both": "Bayplan with `paper`",
    "oracle": "oracle",
}
_BRIEF_BALANCE: Final = {"Δ compliance": "compliance gained, points", "evictions": "evictions"}
_BRIEF_CLAIMS: Final = {
    "compliance of stock Kubernetes, %": "compliance without Bayplan, %",
    "compliance with buoyancy, %": "compliance with buoyancy, %",
    "evictions, window 60 s against 0 s, %": "evictions with a 60 s window, % change",
    "compliant CPU, window 60 s against stock": "compliant CPU gained with it, points",
}
_BRIEF_SIZES: Final = {"paper, 1 node": "paper, 1 node", "1 node": "1 node", "100 nodes": "100 nodes"}
_MOVES: Final = ("compliance", "Δcompliance", "violation", "Δviolation", "evictions")
_SCORES: Final = ("Δcompliance", "Δcompliant_cpu", "median_violation", "cpu", "llc", "bandwidth", "Δscore")
HEADLINE: Final = (*GROUPS["windows"][:-1], "buoyancy", "both", "defaults")


def overload_results(results: ResultsByName, nodes: int) -> ResultSet:
    """Return the complete seeds of all experiments of part B with this many nodes, with evictions per node."""

    def per_node(one: RunResult) -> RunResult:
        evictions = one.figures["evictions"]
        return replace(one, figures={**one.figures, "node_evictions": evictions and evictions / nodes})

    groups = [found.whole() for name, found in results.items() if name.startswith(f"limits-{nodes}-")]
    return ResultSet([per_node(one) for group in groups for one in group])


def estimate(results: ResultSet, variant: str, column: str, *, baseline: str = "stock") -> MeanInterval:
    """Return a variant's mean of a figure or, for `Δfigure`, its paired difference to the baseline."""
    runs = results.where(variant=variant)
    if column.startswith("Δ"):
        return paired(runs, results.where(variant=baseline), column[1:])
    return mean_interval(runs.values(column))


def _cell(results: ResultSet, variant: str, column: str, baseline: str = "stock") -> str:
    difference = column.startswith("Δ")
    if difference and variant == baseline:
        return ""
    spec = ("+" if difference else "") + _COLUMNS[column.removeprefix("Δ")][1]
    return format(estimate(results, variant, column, baseline=baseline), spec)


def _heading(column: str) -> str:
    return f"Δ {_COLUMNS[column[1:]][0].removesuffix(', %')}" if column.startswith("Δ") else _COLUMNS[column][0]


def _comparison(
    results: ResultSet, columns: Sequence[str], *, baseline: str = "stock", only: Iterable[str] | None = None
) -> str:
    names = only or dict.fromkeys(str(one.run.settings["variant"]) for one in results)
    rows = [
        [name, seeds, *(_cell(results, name, column, baseline) for column in columns)]
        for name in names
        if (seeds := len(results.where(variant=name)))
    ]
    return table(["variant", "seeds", *map(_heading, columns)], rows) if rows else "Not run yet.\n"


def _ratio(results: ResultSet, figure: str, above: str, below: str) -> float | None:
    """Return the ratio of two variants' means over the seeds that both have."""
    tops, bottoms = (
        {one.run.seed: value for one in results.where(variant=name) if (value := one.figures[figure]) is not None}
        for name in (above, below)
    )
    seeds = [seed for seed in tops if seed in bottoms]
    total = sum(bottoms[seed] for seed in seeds)
    return sum(tops[seed] for seed in seeds) / total if total else None


def _claims(results: ResultSet) -> Iterator[tuple[str, str, str]]:
    """Yield each statement of the paper with its figure and ours."""
    hard, soft = soft_limit(0), soft_limit(60)
    fewer, larger = _ratio(results, "evictions", soft, hard), _ratio(results, "violation", "stock", hard)
    yield "compliance of stock Kubernetes, %", "65", _cell(results, "stock", "compliance")
    yield "compliance with buoyancy, %", "over 93", _cell(results, "buoyancy", "compliance")
    yield "mean node score, buoyancy against stock", "-0.08", _cell(results, "buoyancy", "Δscore")
    yield "evictions, window 60 s against 0 s, %", "-49", "n/a" if fewer is None else f"{100 * (fewer - 1):+.0f}"
    yield "compliance, window 30 s against 0 s", "similar", _cell(results, soft_limit(30), "Δcompliance", hard)
    yield "compliant CPU, window 60 s against stock", "+3", _cell(results, soft, "Δcompliant_cpu")
    yield "mean violation, stock over window 0 s", "about 100", "n/a" if larger is None else f"{larger:.1f}"
    counts = (len(results.where(variant=name)) for name in ("buoyancy", hard))
    yield "seeds: buoyancy, windows", "", ", ".join(map(str, counts))


def _beside_paper(sizes: Mapping[int, ResultSet]) -> str:
    rows = [[*row[0][:2], *(one[2] for one in row)] for row in zip(*map(_claims, sizes.values()), strict=True)]
    return table(["", "paper, 1 node", *(f"{nodes} node{'s' * (nodes > 1)}" for nodes in sizes)], rows)


def _differing(results: ResultSet, variants: Iterable[str], column: str, sign: int) -> str:
    """Name the variants whose whole interval lies above (`sign` 1) or below (-1) the defaults."""
    found = {name: estimate(results, name, column, baseline="defaults") for name in variants}
    named = [f"`{name}` ({one:+.1f})" for name, one in found.items() if one.excludes_zero and one.mean * sign > 0]
    return ", ".join(named) or "none"


def _verdicts(results: ResultSet, variants: Iterable[str]) -> str:
    rows = [
        [_heading(column), *(_differing(results, variants, column, sign) for sign in (better, -better))]
        for column, better in (("Δcompliance", 1), ("Δviolation", -1), ("Δevictions", -1))
    ]
    return table([f"seeds: {len(results.where(variant='defaults'))}", "better than the defaults", "worse"], rows)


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


def _upstream(results: ResultSet) -> str:
    same, evictions = sum(results.values("same")), sum(results.values("evictions"))
    clusters = sum(int(one.run.settings["clusters"]) for one in results)
    return f"{same:.0f} of {clusters} random clusters ({evictions:.0f} evictions)"


def blocks(results: ResultsByName) -> dict[str, str]:
    """Return the generated parts of the pages by marker."""
    sizes = {nodes: overload_results(results, nodes) for nodes in SIZES}
    balancers, sweep, relief, hold = (results[name].whole() for name in ("balancers", "sensitivity", "relief", "hold"))
    balancers = ResultSet([*balancers, *results["balancers-paper"]])
    waiting, planned = GROUPS["plans"]
    beside_paper = _beside_paper(sizes)
    all_balancers = _comparison(balancers, _BALANCE)
    return {
        "sizing": _sizing(),
        "beside-paper": beside_paper,
        "beside-paper-brief": excerpt(beside_paper, rows=_BRIEF_CLAIMS, columns=_BRIEF_SIZES),
        **{f"outcomes-{nodes}": _comparison(found, _OUTCOMES, only=VARIANTS) for nodes, found in sizes.items()},
        **{f"scores-{nodes}": _comparison(found, _SCORES, only=VARIANTS) for nodes, found in sizes.items()},
        "with-plans": _comparison(
            sizes[8],
            ("Δadmitted", "Δcompliance", "Δcompliant_cpu", "plans", "completed"),
            baseline=waiting,
            only=[planned],
        ),
        "plans-gain": _cell(sizes[8], planned, "Δcompliant_cpu", waiting),
        "plans-gain-100": _cell(sizes[100], planned, "Δcompliant_cpu", waiting),
        "balancers": excerpt(all_balancers, rows=_BRIEF_BALANCERS, columns=_BRIEF_BALANCE),
        "balancers-all": all_balancers,
        "balancers-against-defaults": _comparison(balancers, (*_MOVES, "Δevictions", "pending"), baseline="defaults"),
        "defaults-overload": _cell(sizes[8], "defaults", "Δcompliance"),
        "defaults-overload-32": _cell(sizes[32], "defaults", "Δcompliance"),
        "defaults-overload-100": _cell(sizes[100], "defaults", "Δcompliance"),
        "sensitivity-verdicts": _verdicts(sweep, SWEEP),
        "on-destination": f"{estimate(balancers, 'defaults', 'on_destination'):.0f}",
        "upstream": _upstream(results["balancers-upstream"]),
        "sensitivity": _comparison(sweep, (*_MOVES, "Δevictions"), baseline="defaults"),
        "relief": _comparison(relief, (*_MOVES, "plans", "completed")),
        "relief-gain": _cell(relief, "defaults + relief", "Δcompliance", "defaults"),
        "relief-gain-long": _cell(relief, "long window + relief", "Δcompliance", "long window"),
        "hold": _comparison(
            hold,
            ("usage", "Δusage", "latency", "Δlatency", "Δnever_ran", "plans"),
            baseline="reservations",
        ),
        "hold-latency": _cell(hold, "all", "Δlatency", "reservations"),
        "hold-usage": _cell(hold, "all", "Δusage", "reservations"),
    }
