"""Prints how the rule `expectedOverload` compares with `buoyancy` in the fast model, to tune it by."""

import json
from collections.abc import Sequence
from dataclasses import fields, replace
from pathlib import Path
from typing import Final

import click
import numpy as np

from evaluation import pages
from evaluation.recorded.clusters import KINDS, build_cluster
from evaluation.recorded.judging import judge
from evaluation.recorded.placing import PlacingStrategy, RiskStrategy
from evaluation.recorded.strategies import BASELINE, RECOMMENDED, STRATEGIES, arm_policy
from evaluation.recorded.traces import TRACES, MissingTraceError, load_trace
from policies.buoyancy.expected_overload import RiskModel
from simulator.estimate.history import ClusterHistory

_JUDGED: Final = ("50 nodes", "20 nodes", "peak 88%", "mean 70%")
# The most that overloaded time, excess and moves may be, as ratios. Other kinds of cluster have a goal for the first.
_GOALS: Final = {"google": (1.0, 1.0, 0.5), "bitbrains": (1.0, 0.65, 0.5), "planetlab": (0.8, 0.7, 0.5)}
_OTHER_GOALS: Final = (1.0, np.inf, np.inf)


@click.command()
@click.argument("settings", nargs=-1)
@click.option("--seeds", nargs=2, type=click.IntRange(0), default=(100, 104), show_default=True, help="First and last.")
@click.option("--kind", "kinds", multiple=True, type=click.Choice([*KINDS]), default=_JUDGED, show_default=True)
@click.option("--trace", "traces", multiple=True, type=click.Choice([*TRACES]), default=[*TRACES], show_default=True)
@click.option("--cache", type=click.Path(path_type=Path), help="A file that keeps the figures of the baseline.")
def main(
    *, settings: Sequence[str], seeds: tuple[int, int], kinds: Sequence[str], traces: Sequence[str], cache: Path | None
) -> None:
    """Print ratios to the rule buoyancy, with ! after each missed goal, and then the figures themselves.

    Each of SETTINGS is one variant of RiskModel, such as price=0.002,error=0.03. Tune on seeds from 100 on, because
    the published figures use those from 0.
    """
    models = {text: _parse_model(text) for text in settings or ("",)}
    known = json.loads(cache.read_text(encoding="utf-8")) if cache and cache.exists() else {}
    head = [
        "cluster",
        "trace",
        "variant",
        "overloaded time",
        "excess",
        "moves",
        "% hot / % excess / moves per 100 pods",
    ]
    click.echo(pages.table(head, []), nl=False)
    for kind in kinds:
        for trace in traces:
            baseline, found = [], []
            for seed in range(seeds[0], seeds[1] + 1):
                try:
                    history = build_cluster(load_trace(trace), KINDS[kind], seed=seed)
                except MissingTraceError as error:
                    raise click.ClickException(str(error)) from error
                if (key := f"{kind}/{trace}/{seed}") not in known:
                    known[key] = _figures(history, STRATEGIES[BASELINE](), seed=seed)
                baseline.append(known[key])
                rules = [RiskStrategy(arm_policy(RECOMMENDED), model) for model in models.values()]
                found.append([_figures(history, rule, seed=seed) for rule in rules])
            for text, ours in zip(models, np.mean(found, axis=0), strict=True):
                goals = _GOALS[trace] if kind == _JUDGED[0] else _OTHER_GOALS
                cells = _cells(ours.tolist(), np.mean(baseline, axis=0).tolist(), goals)
                click.echo(f"| {' | '.join([kind, trace, text or 'defaults', *cells])} |")
            if cache:
                cache.write_text(json.dumps(known), encoding="utf-8")


def _parse_model(text: str) -> RiskModel:
    names = [field.name for field in fields(RiskModel)]
    try:
        changes = {name: float(value) for name, value in (part.split("=") for part in text.split(",") if part)}
        return replace(RiskModel(), **changes)
    except (TypeError, ValueError) as error:
        raise click.UsageError(f"expected NAME=NUMBER,... with names from {', '.join(names)}, got {text!r}") from error


def _figures(history: ClusterHistory, strategy: PlacingStrategy, *, seed: int) -> list[float]:
    found = judge(history, strategy, seed=seed)
    return [100 * found.hot_pod_time, 100 * found.excess, 100 * found.moves_per_pod_day]


def _cells(ours: Sequence[float], theirs: Sequence[float], goals: Sequence[float]) -> list[str]:
    ratios = [
        f"{mine / other:.2f}{' !' if mine > goal * other else ''}" if other else "n/a"
        for mine, other, goal in zip(ours, theirs, goals, strict=True)
    ]
    return [*ratios, " against ".join(" / ".join(f"{value:.3g}" for value in one) for one in (ours, theirs))]


if __name__ == "__main__":
    main()
