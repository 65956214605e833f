"""Plays a scene without and with Bayplan, and reports where Bayplan did worse without a reason."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

from evaluation.spread.drawing import draw_scene
from evaluation.spread.figures import Figure, Figures
from evaluation.spread.losses import Loss, find_losses
from evaluation.spread.runs import BayplanRun, play_bayplan, play_stock
from evaluation.spread.scenes import Scene

_STOCK_VARIANTS: Final = 20  # the range without Bayplan is that of so many ways to break ties
_LONGEST_DELAY_HOURS: Final = 90 / 3600  # for which Bayplan delays a drain by Cluster Autoscaler
_NEVER_WORSE: Final = frozenset({Figure.PENDING, Figure.OVERLOADED_MINUTES})
_ROUNDING: Final = 1e-9


@dataclass(frozen=True, slots=True, kw_only=True)
class Judgement:
    """The result of a scene. `stock` is the first run without Bayplan. Any finding fails the test."""

    scene: Scene
    stock: Figures
    bayplan: BayplanRun
    losses: list[Loss]
    findings: list[str]


def judge_seed(seed: int, *, with_drain_webhook: bool = True) -> Judgement:
    """Play and judge the scene of a seed."""
    scene = draw_scene(seed)
    if not with_drain_webhook:
        scene = replace(scene, has_drain_webhook=False)
    return judge_scene(scene)


def judge_scene(scene: Scene) -> Judgement:
    """Play and judge a scene."""
    bayplan = play_bayplan(scene)
    stock_runs = [play_stock(scene, variant=0)]
    # Bayplan delays a drain until the replacements are Ready. The node then runs longer, and later pods find other
    # nodes than in any run without Bayplan. So the final figures are compared in a run without those delays.
    undelayed = bayplan
    if scene.has_drain_webhook and _worse_figures(scene, bayplan, bayplan, stock_runs):
        undelayed = play_bayplan(replace(scene, has_drain_webhook=False))
    # Further variants can only widen the range, so they are played only while Bayplan is outside it.
    while len(stock_runs) < _STOCK_VARIANTS and _worse_figures(scene, bayplan, undelayed, stock_runs):
        stock_runs.append(play_stock(scene, variant=len(stock_runs)))
    return judge(scene, bayplan, stock_runs, undelayed=undelayed)


def judge(
    scene: Scene, bayplan: BayplanRun, stock_runs: Sequence[Figures], *, undelayed: BayplanRun | None = None
) -> Judgement:
    """Judge each decision of a run, and its final figures, or those of the same run with `undelayed` drains."""
    losses = [*find_losses(bayplan.placements, bayplan.moves)]
    findings = [
        *_worse_figures(scene, bayplan, undelayed or bayplan, stock_runs),
        *_needless_moves(scene, bayplan),
        *(loss.text for loss in losses if not loss.is_justified),
    ]
    return Judgement(scene=scene, stock=stock_runs[0], bayplan=bayplan, losses=losses, findings=findings)


def _worse_figures(
    scene: Scene, bayplan: BayplanRun, undelayed: BayplanRun, stock_runs: Sequence[Figures]
) -> list[str]:
    """Describe each figure that is worse than in all of kube-scheduler's own runs."""
    # In a busy cluster, avoiding a node at risk may cost something. There, each loss is judged by its reason.
    may_pay_for_safety = not scene.is_calm and bayplan.was_any_node_at_risk
    remark = " (a node was at risk)" if bayplan.was_any_node_at_risk else ""
    findings = []
    for figure in Figure:
        if may_pay_for_safety and figure not in _NEVER_WORSE:
            continue
        worst = max(run[figure] for run in stock_runs)
        found = (bayplan if figure in _NEVER_WORSE else undelayed).figures[figure]
        if figure is Figure.NODE_HOURS:
            found = max(found, bayplan.figures[figure] - _cost_of_delays(scene))
        if found > worst + _ROUNDING:
            findings.append(f"{figure}: {found:.4g}, but at most {worst:.4g} without Bayplan{remark}")
    return findings


def _cost_of_delays(scene: Scene) -> float:
    """Return the most node-hours that delayed drains can add. Nodes go in turn, so each waits for those before it."""
    if scene.min_nodes is None:
        return 0.0
    removable_nodes = scene.nodes + 1 - scene.min_nodes  # one joins
    return _LONGEST_DELAY_HOURS * sum(range(1, removable_nodes + 1))


def _needless_moves(scene: Scene, bayplan: BayplanRun) -> list[str]:
    findings = []
    for move in bayplan.moves:
        text = f"at {move.second:.0f} s, {move.rule} moved {move.pod} off {move.source}"
        if (move.is_for_load or move.is_for_objective) and not move.has_risk:
            findings.append(f"{text}, which is not at risk")
        elif move.is_for_load and scene.is_calm:
            findings.append(f"{text}, which is at risk although the cluster peaks at {scene.peak:.0%}")
    return findings
