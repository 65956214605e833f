"""The tables on recorded load."""

import math
from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from evaluation import pages
from evaluation.experiments import ResultSet
from evaluation.intervals import mean_interval, paired_ratio
from evaluation.recorded.runs import DAYS, MAIN, OTHER_KINDS, WEBHOOK
from evaluation.recorded.strategies import BASELINE, CLAIRVOYANT, PEERS, RECOMMENDED, STOCK
from evaluation.recorded.traces import TRACES

FIGURES: Final = {"hot_pod_time": "overloaded time", "excess": "excess", "moves": "moves"}
TOOLS: Final = tuple(dict.fromkeys(name.split()[0] for name in PEERS))


def results_of(results: pages.ResultsByName, name: str) -> ResultSet:
    """Return the runs of `recorded-model` or `recorded-services`, with those of the rule `expectedOverload`.

    Settings of which a seed is missing are left out, so that all means are over the same clusters.
    """
    parts = results[name], results[f"{name}-rule"]
    unfinished = {run.key[:-1] for part in parts for run in part.remaining}
    return ResultSet([one for part in parts for one in part if one.run.key[:-1] not in unfinished])


def mean(results: ResultSet, strategy: str, figure: str) -> float:
    """Return a strategy's mean of a figure, or NaN if it has not run."""
    return mean_interval(results.where(strategy=strategy).values(figure)).mean


def best_setting(results: ResultSet, name: str) -> str:
    """Return the setting of another tool that had the least overloaded time. Any other name is returned as it is."""
    settings = [peer for peer in PEERS if peer.split()[0] == name and results.where(strategy=peer)] or [name]
    return min(settings, key=lambda peer: mean(results, peer, "hot_pod_time"))


def rounded(value: float) -> str:
    """Format a figure with two significant digits, but no more than three decimals."""
    if not value > 0:
        return "0" if value == 0 else "n/a"
    return f"{value:.{min(3, max(0, 1 - math.floor(math.log10(value))))}f}"


def blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    """Return the tables, and the figures that stand inside sentences."""
    model, services = results_of(results, "recorded-model"), results_of(results, "recorded-services")
    main, titles = model.where(cluster=MAIN, hours=0), [*TRACES.values()]
    names = (STOCK, *TOOLS, BASELINE, RECOMMENDED, CLAIRVOYANT)
    return {
        "recorded-strategies": pages.table(["", *titles], _rows(main, names)),
        "recorded-ratios": pages.table(["cluster", "ratio of", "to", *titles], _ratios(model.where(hours=0))),
        "recorded-days": pages.table(["cluster", "", *titles], _days(model, services)),
        "recorded-steering": pages.table(["steered by", *titles], _steering(results["recorded-steering-rule"])),
        "recorded-landed": " and ".join(_landed(services)),
    }


def _label(name: str) -> str:
    return f"`{name}`" if name in {BASELINE, RECOMMENDED} else name


def _rows(results: ResultSet, names: Iterable[str], *, prefix: str = "") -> list[list[str]]:
    """Return a row for each strategy that has run."""
    found = (name for name in names if results.where(strategy=best_setting(results, name)))
    return [[prefix + _label(name), *_cells(results, name)] for name in found]


def _cells(results: ResultSet, name: str) -> Iterator[str]:
    for trace in TRACES:
        runs = results.where(trace=trace)
        figures = [mean(runs, best_setting(runs, name), figure) for figure in FIGURES]
        yield "not run" if math.isnan(figures[0]) else " / ".join(map(rounded, figures))


def _pair(results: ResultSet, trace: str, baseline: str) -> tuple[ResultSet, ResultSet]:
    return results.where(trace=trace, strategy=RECOMMENDED), results.where(trace=trace, strategy=baseline)


def _ratios(results: ResultSet) -> Iterator[list[str]]:
    rows = [(MAIN, figure, BASELINE) for figure in FIGURES]
    rows += [(kind, "hot_pod_time", baseline) for kind, baseline in OTHER_KINDS.items()]
    for kind, figure, baseline in rows:
        ratios = [paired_ratio(*_pair(results.where(cluster=kind), trace, baseline), figure) for trace in TRACES]
        if any(ratio.count for ratio in ratios):
            yield [kind, FIGURES[figure], _label(baseline), *(f"{ratio:.2f}" for ratio in ratios)]


def _days(model: ResultSet, services: ResultSet) -> Iterator[list[str]]:
    for at, (kind, hours) in enumerate(DAYS):
        played, modelled = (one.where(cluster=kind, hours=hours) for one in (services, model))
        rows = _rows(played, (STOCK, BASELINE, RECOMMENDED))
        beside = (BASELINE, RECOMMENDED) if at == 0 else (RECOMMENDED,)
        rows += _rows(modelled, beside, prefix="model: ") if rows else []
        yield from ([f"{kind}, {hours} h" if row is rows[0] else "", *row] for row in rows)


def _steering(results: ResultSet) -> Iterator[list[str]]:
    """Yield the figures of each layout, and how much of the extender's gain the webhook keeps."""
    labels = {STOCK: "no Bayplan", RECOMMENDED: "the extender", WEBHOOK: "the webhook"}
    yield from ([label, *_cells(results, name)] for name, label in labels.items())
    hot = ([mean(results.where(trace=trace), name, "hot_pod_time") for name in labels] for trace in TRACES)
    kept = (100 * (stock - webhook) / ((stock - extender) or math.nan) for stock, extender, webhook in hot)
    yield ["% of the extender's gain", *map(rounded, kept)]


def _landed(services: ResultSet) -> Iterator[str]:
    """Yield for each arm how many of all replacements landed on the node that was checked."""
    for name in (RECOMMENDED, BASELINE):
        if runs := services.where(strategy=name):
            landed, total = (sum(runs.values(figure)) for figure in ("on_checked_node", "replacements"))
            yield f"{landed:.0f} of {total:.0f} times under `{name}`"
