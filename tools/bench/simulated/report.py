"""Measure the simulator's speed, compare it with a real control plane, and update `results.md` in this folder."""

import argparse
import csv
import statistics
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Final

from bench import commits, pages, results
from bench.results import machine_facts
from bench.simulated import speed
from bench.simulated.playing import SchedulingLog, TraceComparison, play
from bench.simulated.traces import all_traces
from controlplane import build, configs
from controlplane.cluster import ControlPlane, ControlPlaneOptions

_DETAILS: Final = Path(__file__).with_name("comparison.csv")
_PAGE: Final = Path(__file__).with_name("results.md")


def main(arguments: Sequence[str]) -> int:
    """Compare, and write the page."""
    parser = argparse.ArgumentParser(prog="python -m bench simulated", description=__doc__)
    parser.add_argument("--seed", type=int, default=0, help="random seed for the simulated scheduler's tie-breaks")
    parser.add_argument("--speed", action="store_true", help="only measure speed; needs no control plane")
    given = parser.parse_args(arguments)
    pages.update(_PAGE, {"speeds": _speeds()})
    if given.speed:
        return 0
    with ControlPlane(
        build.ensure(), ControlPlaneOptions(controllers=False, scheduler=configs.without_extender())
    ) as plane:
        pairs = [play(plane, trace, given.seed) for trace in all_traces()]
    _write_details(pairs)
    print(table(pairs))
    pages.update(_PAGE, parts(pairs, commits.describe_commit()))
    print(f"written to {_PAGE}")
    return 0


def _speeds() -> str:
    before, costs = results.load_average(), []
    for scenario in speed.SCENARIOS:
        print(f"measuring {scenario.name} …", flush=True)
        costs.append((scenario, speed.measure(scenario)))
    facts = {
        "commit": commits.describe_commit(),
        "load average": f"{before} before, {results.load_average()} after",
    }
    print(speed.table(costs))
    return f"{speed.table(costs, targets=False)}\n{results.format_facts(facts | machine_facts())}"


def parts(pairs: Sequence[TraceComparison], commit: str) -> dict[str, str]:
    """Return the generated parts of the comparison by the names of their markers."""
    traces = "".join(f"* **{pair.trace.name}**: {pair.trace.about}.\n" for pair in pairs)
    return {"commit": commit, "traces": traces, "agreement": table(pairs)}


def table(pairs: Iterable[TraceComparison]) -> str:
    """Return a row per trace that says how far the two schedulers agree."""
    head = ["trace", "decisions that agree", "largest difference in pods per node", "same victims and messages"]
    return results.markdown(head, map(_agreement, pairs))


def _agreement(pair: TraceComparison) -> list[str]:
    real, simulated = pair.real, pair.simulated
    agreed = "not compared" if pair.odd is None else f"{len(real.nodes) - len(pair.odd)} of {len(real.nodes)}"
    nodes = {*real.crowds, *simulated.crowds}
    difference = max((abs(real.crowds.get(node, 0) - simulated.crowds.get(node, 0)) for node in nodes), default=0)
    same = sorted(real.victims) == sorted(simulated.victims) and real.told == simulated.told
    return [pair.trace.name, agreed, str(difference), "yes" if same else "no"]


def _write_details(pairs: Iterable[TraceComparison]) -> None:
    with _DETAILS.open("w", encoding="utf-8", newline="") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(["trace", "what", "kube-scheduler", "simulated"])
        for pair in pairs:
            real, simulated = _facts(pair.real), _facts(pair.simulated)
            writer.writerows(
                [pair.trace.name, what, real[what], simulated[what]] for what in real if real[what] or simulated[what]
            )


def _facts(diary: SchedulingLog) -> dict[str, str]:
    waited = sorted(diary.waited.values())
    long = {pod: seconds for pod, seconds in sorted(diary.waited.items()) if seconds > 1.0}
    return {
        "pods a node": ", ".join(f"{node} {count}" for node, count in sorted(diary.crowds.items())),
        "wait for a node, median": f"{statistics.median(waited):.1f} s" if waited else "",
        "waited longer than 1 s": ", ".join(f"{pod} {seconds:.1f} s" for pod, seconds in long.items()),
        "preempted": ", ".join(sorted(diary.victims)),
        "left without a node": "; ".join(f"{pod}: {text}" for pod, text in sorted(diary.told.items())),
    }
