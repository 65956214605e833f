"""Plays a scene without and with Bayplan, and reports where Bayplan did worse."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from evaluation.troubles.runs import Run, play_bayplan, play_stock
from evaluation.troubles.scenes import TroubledScene, draw_scene

_STOCK_VARIANTS: Final = 20
_TOLERANCE: Final = 0.25  # points of the CPU that is wanted
_ROUNDING: Final = 1e-9


@dataclass(frozen=True, slots=True, kw_only=True)
class Judgement:
    """The result of a scene. `stock` is the first run without Bayplan. Any finding fails the test."""

    scene: TroubledScene
    stock: Run
    bayplan: Run
    findings: list[str]


def judge_seed(seed: int) -> Judgement:
    """Play and judge the scene of a seed."""
    scene = draw_scene(seed)
    bayplan = play_bayplan(scene)
    stock_runs = [play_stock(scene, variant=0)]
    # Further variants can only widen the range, so they are played only while Bayplan is outside it.
    while len(stock_runs) < _STOCK_VARIANTS and any(_worse_figures(bayplan, stock_runs)):
        stock_runs.append(play_stock(scene, variant=len(stock_runs)))
    return Judgement(scene=scene, stock=stock_runs[0], bayplan=bayplan, findings=judge(bayplan, stock_runs))


def judge(bayplan: Run, stock_runs: Sequence[Run]) -> list[str]:
    """Return the findings of a run with Bayplan."""
    return [*_worse_figures(bayplan, stock_runs), *(loss.text for loss in bayplan.losses if not loss.is_justified)]


def _worse_figures(bayplan: Run, stock_runs: Sequence[Run]) -> Iterator[str]:
    for when, got, least in (
        ("in the whole run", bayplan.got, min(run.got for run in stock_runs)),
        ("at the end", bayplan.got_at_end, min(run.got_at_end for run in stock_runs)),
    ):
        if got < least - _TOLERANCE:
            yield f"{when}, pods got {got:.2f}% of the CPU that they want, but at least {least:.2f}% without Bayplan"
    if bayplan.was_any_node_at_risk:
        return  # avoiding it may cost spread, so each loss is judged by its reason
    for figure, found in bayplan.spread.items():
        worst = max(run.spread[figure] for run in stock_runs)
        if found > worst + _ROUNDING:
            yield f"{figure}: {found:.4g}, but at most {worst:.4g} without Bayplan"
