"""`bayplan demo`: run one simulated scenario without and with Bayplan, and compare the results."""

import importlib.util
import logging
import shlex
import shutil
import sys
import threading
from collections.abc import Iterable, Sequence
from contextlib import closing
from itertools import takewhile
from pathlib import Path
from statistics import median
from typing import Final

import click
from rich.box import SIMPLE_HEAD
from rich.console import Console, Group, RenderableType
from rich.live import Live
from rich.panel import Panel
from rich.progress_bar import ProgressBar
from rich.table import Column, Table
from rich.text import Text

from bayplan.exits import Exit, NotInstalled, exit_on_unwritable
from bayplan.interrupts import stop_on_signals
from bayplan.options import html_option, in_writable_folder
from bayplan.tables import console
from policies.model.presets import DEFAULT_PRESET
from policies.values.formatting import INSTALL_OPTIMISER
from simulator.page import RunSummary, write_page
from simulator.story import scenario
from simulator.story.assertions import ScenarioAssertion
from simulator.story.observations import GroundTruth
from simulator.story.results import minutes, overloaded_minutes, picture, scenario_assertions
from simulator.story.run import SCENARIO_DURATION, SCENARIO_WARM_UP, ScenarioFrame, ScenarioRun
from simulator.trials.comparison import format_elapsed
from sources.output_files import write_whole

_BAR_WIDTH: Final = 24
_FULL_BAR: Final = 1.5
_RESERVED_LINES: Final = 21  # terminal lines taken by everything but the event log
_BASELINE_TITLE: Final = "Run 1: kube-scheduler alone"
_BAYPLAN_TITLE: Final = "Run 2: the same scenario with Bayplan's extender, descheduler and solver"
_PAGE_TITLE: Final = "Demo: 12 nodes over 20 minutes"
_PAGE_NOTES: Final = (
    "The cluster and its load are simulated. The extender, descheduler and solver are the real code.",
    "Nodes and services are shown as Bayplan measures them, with noise and lag. The totals have the true latency.",
    "A trouble that no measurement shows is listed with its true value.",
)
_NEXT_STEPS: Final = """\
Next steps:
  Print the preset that the demo's policy is based on: {command} policy preset {preset}
  See what your cluster would gain (this changes nothing): {command} assess
  Install Bayplan (it only observes at first): docs/install.md"""


def render_progress(title: str, moment: GroundTruth, told: Sequence[str], *, height: int) -> RenderableType:
    """Render progress, node table and as many recent events as fit a terminal of `height` lines."""
    table = _table("node", "pods", "CPU demand")
    for node, demand in moment.demand.items():
        table.add_row(node, str(moment.pods[node]), demand_bar(demand))
    state = f"{len(moment.waiting)} pending, slowest frontend {moment.slowest * 1000:.0f} ms"
    told_at = (
        f"{format_elapsed(moment.at)} of {format_elapsed(SCENARIO_DURATION)}" if moment.at > 0 else "starting pods"
    )
    progress = Table.grid(padding=(0, 1))
    progress.add_row(
        ProgressBar(total=SCENARIO_DURATION + SCENARIO_WARM_UP, completed=moment.at + SCENARIO_WARM_UP, width=40),
        f"{told_at}: {state}",
    )
    return Group(
        Text(title, style="bold"),
        progress,
        table,
        Panel(
            Group(
                *(Text(line, no_wrap=True, overflow="ellipsis") for line in told[-max(1, height - _RESERVED_LINES) :])
            ),
            title="events",
            title_align="left",
        ),
    )


def demand_bar(demand: float) -> Text:
    filled = min(_BAR_WIDTH, round(_BAR_WIDTH * demand / _FULL_BAR))
    style = "bold red" if demand > 1.0 else "yellow" if demand > 0.8 else "green"  # noqa: PLR2004  # nearly full
    return Text(f"{'█' * filled}{'·' * (_BAR_WIDTH - filled)} {demand:.0%}", style=style)


def _table(*headings: str) -> Table:
    columns = (Column(heading, no_wrap=True) for heading in headings)
    return Table(*columns, box=SIMPLE_HEAD, pad_edge=False, show_edge=False)


def _rows(*stories: ScenarioRun) -> Iterable[tuple[str, ...]]:
    typical = (median(frame.moment.slowest for frame in story.frames) for story in stories)
    yield "slowest frontend p99, run's median", *(f"{seconds * 1000:.0f} ms" for seconds in typical)
    yield "minutes above its 250 ms", *(f"{minutes(story, 'missed'):.1f}" for story in stories)
    yield "busiest node's CPU usage at the end", *(str(story.frames[-1].busiest or "unknown") for story in stories)
    yield "minutes with an overloaded node", *(f"{overloaded_minutes(story):.1f}" for story in stories)
    yield "pending pods at the end", *(str(len(story.last.waiting)) for story in stories)
    yield "minutes with pending pods", *(f"{minutes(story, 'waiting'):.1f}" for story in stories)
    yield "pods moved", *(str(story.granted) for story in stories)


def render_assertions(found: Iterable[ScenarioAssertion]) -> Group:
    """Render each assertion about the runs, marked true or false."""
    return Group(*map(_render_assertion, found))


def _render_assertion(claim: ScenarioAssertion) -> Text:
    mark, style = ("true ", "green") if claim.true else ("FALSE", "bold red")
    return Text.assemble((mark, style), f" {claim.sentence}", (f" ({claim.evidence})" if claim.evidence else "", "dim"))


@click.command()
@click.option("--plain", is_flag=True, help="Print plain lines instead of live tables.")
@click.option(
    "--picture",
    "file",
    type=click.Path(dir_okay=False, writable=True, path_type=Path),
    callback=in_writable_folder,
    help="Also write an SVG chart of both runs to this file.",
)
@html_option
def demo(*, plain: bool, file: Path | None, html: Path | None = None) -> None:
    """Run a demo on a simulated cluster.

    The demo simulates 20 minutes of an overloaded cluster of 12 nodes twice: first with kube-scheduler alone, then with
    Bayplan. It needs no cluster, network or root access, but the extra `optimiser`. It exits with 1 if one of its
    checks fails.
    """
    if importlib.util.find_spec("ortools") is None:
        raise NotInstalled(f"the plan solver needs OR-Tools: {INSTALL_OPTIMISER}")
    logging.getLogger().addHandler(logging.NullHandler())  # the demo prints the decisions itself
    out = console()
    stop = stop_on_signals()
    alone = ScenarioRun(None)
    ours = ScenarioRun(scenario.demo_policy())
    _run_scenario(alone, _BASELINE_TITLE, out, plain=plain, stop=stop)
    out.print()
    _run_scenario(ours, _BAYPLAN_TITLE, out, plain=plain, stop=stop)
    found = tuple(scenario_assertions(alone, ours))
    comparison = _table("", "kube-scheduler alone", "with Bayplan")
    for row in _rows(alone, ours):
        comparison.add_row(*row)
    out.print()
    out.print(comparison, render_assertions(found), sep="\n")
    if file is not None:
        with exit_on_unwritable(file):
            write_whole(picture(alone, ours).encode(), file)
        out.print(f"\nWrote a chart of both runs to {file}", markup=False)
    if html is not None:
        runs = [run.recorder for run in (ours, alone) if run.recorder is not None]
        with exit_on_unwritable(html):
            write_page(
                html, runs, title=_PAGE_TITLE, notes=_PAGE_NOTES, summary=RunSummary(totals=[*_rows(ours, alone)])
            )
        out.print(f"\nTo step through both runs, open {html.resolve().as_uri()}", markup=False, soft_wrap=True)
    next_steps = _NEXT_STEPS.format(command=_own_command(), preset=DEFAULT_PRESET)
    out.print("", *next_steps.split("\n"), sep="\n", markup=False, soft_wrap=True)
    if not all(claim.true for claim in found):
        raise SystemExit(Exit.INTERNAL)


def _own_command() -> str:
    """Return what the reader types to run this command. After `make demo`, it is not on PATH."""
    return "bayplan" if shutil.which("bayplan") else shlex.quote(sys.argv[0])


def _run_scenario(story: ScenarioRun, title: str, out: Console, *, plain: bool, stop: threading.Event) -> None:
    """Run and display the scenario once."""
    show = _show_lines if plain or not out.is_terminal else _show_tables
    with closing(story):
        show(takewhile(lambda _: not stop.is_set(), story.tell()), title, out)
    if stop.is_set():
        out.print("interrupted; the simulation has been stopped")
        raise SystemExit(Exit.INTERRUPTED)


def _show_lines(frames: Iterable[ScenarioFrame], title: str, out: Console) -> None:
    out.print(title, markup=False)
    for frame in frames:
        for line in _timestamped_events(frame):
            out.print(line, markup=False, soft_wrap=True)


def _show_tables(frames: Iterable[ScenarioFrame], title: str, out: Console) -> None:
    """Redraw the tables for each frame. Only the events stay on the screen afterwards."""
    told: list[str] = []
    with Live(console=out, auto_refresh=False, transient=True) as live:
        for frame in frames:
            told += _timestamped_events(frame)
            live.update(render_progress(title, frame.moment, told, height=out.height), refresh=True)
    out.print(title, *told, sep="\n", markup=False)


def _timestamped_events(frame: ScenarioFrame) -> list[str]:
    return [f"{format_elapsed(at):>5}  {line}" for at, line in frame.news]
