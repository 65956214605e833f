"""The demo's output: live tables on a terminal, plain lines elsewhere."""

import math
import time
from collections.abc import Callable, Iterable, Sequence
from types import TracebackType
from typing import Final, Protocol, Self

from rich.box import SIMPLE_HEAD
from rich.console import Console, Group, RenderableType
from rich.live import Live
from rich.panel import Panel
from rich.table import Table
from rich.text import Text

from bayplan.demo import render_assertions
from demo.observations import DemoNode, DemoObservation
from demo.results import DemoHistory, HealthSummary, Results, figures
from simulator.story.observations import RecordedMove, ReportedDecision

_BAR: Final = 12
_FULL_BAR: Final = 1.5
_LEGEND: Final = "R: 0 idle, 1 saturated. headroom: 1 - R. slack: margin to the SLO. buoyancy: the lower of the two."
_ROOMY: Final = 0.3
_STYLES: Final = {"evicted": "bold red", "observed": "bold yellow", "unknown": "magenta", "refused": "yellow"}

_PLAIN_WIDTH: Final = 160
_STATUS_SECONDS: Final = 5.0
# Narration lines and decisions shown at once, and the terminal height they need.
_TOLD, _DECIDED, _HEIGHT = 4, 8, 38


def number(value: float | None, *, signed: bool = False) -> str:
    """Return a figure with two decimals; a dash where nothing is known."""
    if value is None or math.isnan(value):
        return "-"
    return f"{value:+.2f}" if signed else f"{value:.2f}"


def live(
    sight: DemoObservation, told: Sequence[Text], decided: Iterable[tuple[ReportedDecision, int]]
) -> RenderableType:
    """Return the live screen; `told` holds the latest lines of narration."""
    parts: list[RenderableType] = [
        Panel(Group(*told), title="events", title_align="left", border_style="cyan"),
        nodes(sight.nodes),
        Text(_LEGEND, style="dim"),
        decisions(decided),
    ]
    if sight.troubles:
        parts.append(Text(f"descheduler: {'; '.join(sight.troubles.values())}", style="magenta"))
    return Group(*parts)


def nodes(found: Iterable[DemoNode]) -> Table:
    """Return the nodes with score, headroom, slack and buoyancy, and what the extender says of new pods there."""
    table = Table(box=SIMPLE_HEAD, pad_edge=False, show_edge=False)
    for heading in ("node", "pods"):
        table.add_column(heading, no_wrap=True)
    table.add_column("score R", no_wrap=True)
    for heading in ("headroom", "slack", "buoyancy"):
        table.add_column(heading, justify="right", no_wrap=True)
    table.add_column("new pods", no_wrap=True)
    for node in found:
        table.add_row(
            node.name,
            str(node.pods),
            bar(node.score),
            Text(number(node.headroom, signed=True), style=colour(node.headroom)),
            Text(number(node.slack, signed=True), style=colour(node.slack)),
            Text(number(node.buoyancy, signed=True), style=colour(node.buoyancy)),
            _new_pods(node),
        )
    return table


def bar(score: float | None) -> Text:
    """Return a score as a bar with its figure."""
    if score is None:
        return Text("unknown", style="dim")
    filled = min(_BAR, round(_BAR * score / _FULL_BAR))
    return Text(f"{'█' * filled}{'·' * (_BAR - filled)} {score:.2f}", style=colour(1.0 - score))


def colour(margin: float | None) -> str:
    """Return a style for a margin: red below 0, yellow where it is thin."""
    if margin is None or math.isnan(margin):
        return "dim"
    return "bold red" if margin < 0 else "yellow" if margin < _ROOMY else "green"


def decisions(decided: Iterable[tuple[ReportedDecision, int]]) -> Table:
    """Return the decisions of the descheduler with their reasons."""
    table = Table(box=SIMPLE_HEAD, pad_edge=False, show_edge=False, title="descheduler decisions")
    table.title_justify = "left"
    for heading in ("pod", "node", "decision"):
        table.add_column(heading, no_wrap=True)
    table.add_column("cycles", justify="right", no_wrap=True)
    table.add_column("why", overflow="fold")
    for decision, cycles in decided:
        what = f"{decision.kind}: {decision.check}" if decision.check else decision.kind
        style = _STYLES.get(decision.kind, "")
        table.add_row(decision.pod or "-", decision.node or "-", Text(what, style=style), str(cycles), decision.why)
    return table


def moves(found: Iterable[RecordedMove]) -> Table:
    """Return a table of the evicted pods and their replacements."""
    table = Table(box=SIMPLE_HEAD, pad_edge=False, show_edge=False, title="pods moved", title_justify="left")
    for heading in ("pod", "from", "replacement", "on", "outcome", "rule"):
        table.add_column(heading, no_wrap=True)
    for one in found:
        table.add_row(one.pod, one.source, one.replacement or "-", one.node or "-", one.landing or "-", one.rule)
    return table


def ending(found: Results) -> RenderableType:
    """Return the final report: before and after, moves, decisions and checks."""
    rows = (
        ("busiest node (use + pressure)", *_columns(found, lambda one: f"{number(one.score)} {one.score_on}")),
        (
            "worst SLO slack",
            *_columns(found, lambda one: f"{number(one.slack, signed=True)} {one.slack_on}"),
        ),
        ("nodes above 100%", *_columns(found, lambda one: str(one.saturated))),
        ("nodes closed to new pods", *_columns(found, lambda one: str(one.closed))),
        ("pods that miss their SLO", *_columns(found, lambda one: str(one.breaching))),
    )
    table = Table(box=SIMPLE_HEAD, pad_edge=False, show_edge=False, title="before and after", title_justify="left")
    for heading in ("", "before", "worst", "after"):
        table.add_column(heading, no_wrap=True)
    for row in rows:
        table.add_row(*row)
    moved = moves(found.memory.last.moves)
    return Group(table, "", moved, "", decisions(found.memory.decided.values()), "", render_assertions(found.checks))


def _columns(found: Results, text: Callable[[HealthSummary], str]) -> tuple[str, str, str]:
    memory = found.memory
    return text(memory.before), text(memory.worst), text(found.after)


def _new_pods(node: DemoNode) -> Text:
    if node.refused:
        return Text("refused", style="bold red")
    return Text(f"{node.points} of 10", style=colour(node.buoyancy))


class Display(Protocol):
    """Shows the narration and the state of the cluster."""

    def __enter__(self) -> Self:
        """Take over the screen."""
        ...

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        """Give the screen back."""
        ...

    def tell(self, text: str) -> None:
        """Add a line of narration."""
        ...

    def show(self, sight: DemoObservation, memory: DemoHistory | None, new: Sequence[ReportedDecision]) -> None:
        """Show an observation; `new` are the decisions not seen before."""
        ...


class DemoClock:
    """The time since the demo began, printed as minutes and seconds."""

    def __init__(self) -> None:
        self._began = time.monotonic()

    @property
    def seconds(self) -> float:
        """Seconds since the beginning."""
        return time.monotonic() - self._began

    def sleep(self, seconds: float) -> None:
        """Wait."""
        time.sleep(seconds)

    def __str__(self) -> str:
        minutes, seconds = divmod(int(self.seconds), 60)
        return f"{minutes}:{seconds:02}"


class LineDisplay:
    """Plain lines, for logs and pipes; a status line every few seconds."""

    def __init__(self, console: Console, clock: DemoClock) -> None:
        self._console = console
        self._clock = clock
        self._next_status = 0.0

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        pass

    def tell(self, text: str) -> None:
        """Print a line with the elapsed time."""
        self._console.print(f"{self._clock}  {text}", soft_wrap=True, highlight=False, markup=False)

    def show(self, sight: DemoObservation, memory: DemoHistory | None, new: Sequence[ReportedDecision]) -> None:  # noqa: ARG002 - protocol
        """Print new decisions at once, and a status line periodically."""
        for decision in new:
            self.tell(f"  {sentence(decision)}")
        if self._clock.seconds >= self._next_status:
            self._next_status = self._clock.seconds + _STATUS_SECONDS
            self.tell(f"  {status(sight)}")


class TableDisplay:
    """Live tables on the terminal's alternate screen, which preserves the scrollback."""

    def __init__(self, console: Console, clock: DemoClock) -> None:
        self._console = console
        self._clock = clock
        self._told: list[Text] = []
        self._live = Live(console=console, screen=True, auto_refresh=False, vertical_overflow="crop")

    def __enter__(self) -> Self:
        self._live.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._live.stop()
        for line in self._told:
            self._console.print(line)

    def tell(self, text: str) -> None:
        """Add a line of narration, to appear at the next redraw."""
        self._told.append(Text.assemble((f"{self._clock}  ", "cyan"), text))

    def show(self, sight: DemoObservation, memory: DemoHistory | None, new: Sequence[ReportedDecision]) -> None:  # noqa: ARG002 - protocol
        """Redraw the screen."""
        low = self._console.height < _HEIGHT
        told, most = (self._told[-2:], 2) if low else (self._told[-_TOLD:], _DECIDED)
        decided = [] if memory is None else [*memory.decided.values()][-most:]
        self._live.update(live(sight, told, decided), refresh=True)


def display(console: Console, clock: DemoClock, *, plain: bool) -> Display:
    """Return live tables on a terminal unless `plain` is set, otherwise lines."""
    return LineDisplay(console, clock) if plain or not console.is_terminal else TableDisplay(console, clock)


def console() -> Console:
    """Return the console of standard output, wide enough for tables where it is no terminal."""
    found = Console(emoji=False)
    return found if found.is_terminal else Console(emoji=False, width=_PLAIN_WIDTH)


def sentence(decision: ReportedDecision) -> str:
    """Return a decision as one line."""
    what = f"{decision.kind} by {decision.check}" if decision.check else decision.kind
    return f"{what}: {decision.pod or 'no pod'} on {decision.node or 'no node'}: {decision.why}"


def status(sight: DemoObservation) -> str:
    """Summarise an observation in one line."""
    seen = figures(sight)
    closed = f", {seen.closed} closed to new pods" if seen.closed else ""
    troubles = f"; troubles: {'; '.join(sight.troubles.values())}" if sight.troubles else ""
    return (
        f"fullest node {seen.score_on or '-'} R {number(seen.score)}, worst slack "
        f"{number(seen.slack, signed=True)} on {seen.slack_on or '-'}, "
        f"{len(sight.nodes)} nodes{closed}{troubles}"
    )
