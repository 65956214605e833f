"""Sums up the scenes of many seeds in a table, calm and busy ones apart."""

from collections.abc import Sequence
from statistics import fmean
from typing import Final

from evaluation.spread.figures import Figure
from evaluation.spread.judging import Judgement
from evaluation.spread.scenes import CALM_PEAK

_SHARES: Final = frozenset({Figure.NODE_SHARE, Figure.ZONE_SHARE})


def summarise(judgements: Sequence[Judgement]) -> str:
    """Return the totals of these scenes as text."""
    groups = {
        f"peak up to {CALM_PEAK:.0%}": [judgement for judgement in judgements if judgement.scene.is_calm],
        f"peak above {CALM_PEAK:.0%}": [judgement for judgement in judgements if not judgement.scene.is_calm],
    }
    lines = []
    for title, group in groups.items():
        if group:
            lines += ["", _row(f"{title}, {len(group)} seeds", "stock", "Bayplan"), *_figure_rows(group)]
            lines += _count_rows(group)
    failed = sum(bool(judgement.findings) for judgement in judgements)
    lines += ["", f"{failed} of {len(judgements)} seeds had findings"]
    return "\n".join(lines)


def _figure_rows(group: Sequence[Judgement]) -> list[str]:
    rows = []
    for figure in Figure:
        combine = fmean if figure in _SHARES else sum
        stock = combine([judgement.stock[figure] for judgement in group])
        bayplan = combine([judgement.bayplan.figures[figure] for judgement in group])
        rows.append(_row(figure, f"{round(stock, 1):g}", f"{round(bayplan, 1):g}"))
    return rows


def _count_rows(group: Sequence[Judgement]) -> list[str]:
    moves = [move for judgement in group for move in judgement.bayplan.moves]
    losses = [loss for judgement in group for loss in judgement.losses]
    counts = {
        "pods placed": sum(len(judgement.bayplan.placements) for judgement in group),
        "moves for load": sum(move.is_for_load for move in moves),
        "moves for an objective": sum(move.is_for_objective for move in moves),
        "other moves": sum(not (move.is_for_load or move.is_for_objective) for move in moves),
        "losses for a node at risk": sum(loss.is_justified for loss in losses),
        "losses without that reason": sum(not loss.is_justified for loss in losses),
        "seeds with findings": sum(bool(judgement.findings) for judgement in group),
    }
    return [_row(name, "", str(count)) for name, count in counts.items()]


def _row(name: str, stock: str, bayplan: str) -> str:
    return f"{name:<38}{stock:>9}{bayplan:>9}"
