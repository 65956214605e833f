"""`python -m bench simulated`: measures speed, plays traces on both clusters, writes `docs/design/simulator.md`."""

import argparse
import statistics
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Final

from bench import results
from bench.results import machine_facts
from bench.simulated import speed
from bench.simulated.playing import SchedulingLog, TraceComparison, play
from bench.simulated.traces import all_traces
from controlplane import build, configs
from controlplane.cluster import ControlPlane, ControlPlaneOptions

_TEMPLATE: Final = Path(__file__).with_name("page.md")
_PAGE: Final = Path(__file__).parents[3] / "docs" / "design" / "simulator.md"

_SPEEDS: Final = "<!-- speeds -->"  # delimits the speed table
_LONG: Final = 60  # identical cells longer than this are not repeated


def main(arguments: Sequence[str]) -> int:
    """Compare, and write the page."""
    parser = argparse.ArgumentParser(prog="python -m bench simulated", description=__doc__)
    parser.add_argument("--seed", type=int, default=0, help="of the simulated scheduler's tosses")
    parser.add_argument("--speed", action="store_true", help="renew only the speeds; needs no control plane")
    given = parser.parse_args(arguments)
    speeds = _speeds()
    if given.speed:
        print(speeds)
        _PAGE.write_text(_with_speeds(_PAGE.read_text(), speeds))
        return 0
    before = results.load_average()
    with ControlPlane(
        build.ensure(), ControlPlaneOptions(controllers=False, scheduler=configs.without_extender())
    ) as plane:
        pairs = [play(plane, trace, given.seed) for trace in all_traces()]
    when = f"{datetime.now(UTC):%Y-%m-%d}, load average {before} before, {results.load_average()} after"
    text = page(pairs, when, speeds)
    print(text)
    _PAGE.write_text(text)
    print(f"written to {_PAGE}")
    return 0


def _speeds() -> str:
    before, costs = results.load_average(), []
    for scenario in speed.SCENARIOS:
        print(f"measuring {scenario.name} …", flush=True)
        costs.append((scenario, speed.measure(scenario)))
    facts = {
        "date": f"{datetime.now(UTC):%Y-%m-%d}",
        "load average": f"{before} before, {results.load_average()} after",
    }
    return f"{speed.table(costs)}\n{results.format_facts(facts | machine_facts())}"


def _with_speeds(text: str, speeds: str) -> str:
    before, _, after = text.split(_SPEEDS)
    return _SPEEDS.join((before, f"\n\n{speeds.strip()}\n\n", after))


def page(pairs: Iterable[TraceComparison], when: str, speeds: str = "") -> str:
    """Return the whole page."""
    pairs = tuple(pairs)
    told = "\n".join(f"* **{pair.trace.name}**: {pair.trace.about}." for pair in pairs)
    text = _with_speeds(_TEMPLATE.read_text(), speeds)
    return text.replace("{table}", table(pairs)).replace("{traces}", told).replace("{when}", when)


def table(pairs: Iterable[TraceComparison]) -> str:
    """Return both sides of each trace, line by line."""
    lines = [["trace", "what", "kube-scheduler", "simulated"], ["---"] * 4]
    for pair in pairs:
        real, simulated = _facts(pair.real), _facts(pair.simulated)
        for what, seen in real.items():
            if seen or simulated[what]:
                same = len(seen) > _LONG and seen == simulated[what]
                lines.append([pair.trace.name, what, seen, "the same, word for word" if same else simulated[what]])
        if pair.odd is not None:
            count = len(pair.real.nodes)
            agreed = f"{count - len(pair.odd)} of {count} are a best node for it, too"
            lines.append([pair.trace.name, "each real decision", "", agreed])
    return "".join(f"| {' | '.join(line)} |\n" for line in lines)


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
