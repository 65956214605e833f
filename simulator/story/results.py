"""The results of the demo: assertions that compare its two runs, and an SVG chart of both."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from html import escape
from typing import Final

from policies.values.plans import RULE
from simulator.story.assertions import ScenarioAssertion, check_evictions, check_vetoes
from simulator.story.observations import OVERLOADED_ABOVE
from simulator.story.run import SCENARIO_DURATION, STEP, ScenarioFrame, ScenarioRun
from simulator.story.scenario import ENCODER, IMPORTER, INITIAL_WORKLOADS, OBJECTIVE, TRAINER


def scenario_assertions(alone: ScenarioRun, ours: ScenarioRun) -> Iterator[ScenarioAssertion]:
    """Yield the assertions that compare a run without Bayplan to a run with it."""
    yield ScenarioAssertion(
        f"both runs start with the same {len(ours.beginning)} pods on the same nodes",
        alone.beginning == ours.beginning != (),
    )
    yield from _waiting(alone, ours)
    yield ScenarioAssertion(
        f"without Bayplan, {alone.last.fullest} stays overloaded; with Bayplan, no node does",
        _ends_overloaded(alone) and not _ends_overloaded(ours),
    )
    yield ScenarioAssertion(
        f"without Bayplan, the frontend still misses its {OBJECTIVE * 1000:.0f} ms; with Bayplan, a move has fixed it",
        alone.last.missed and not ours.last.missed and any(move.rule == "objectives" for move in ours.moves),
    )
    yield _no_downtime(ours)
    yield _veto(ours)
    yield _budget(ours)
    lost = len(ours.beginning) + TRAINER.replicas - len(ours.ending)
    yield check_evictions(ours.granted_pods(), moves=ours.moves, lost=lost)


def minutes(story: ScenarioRun, what: str) -> float:
    """Return for how many minutes of a run the `GroundTruth` attribute named `what` was truthy."""
    return sum(bool(getattr(frame.moment, what)) for frame in story.frames) * STEP / 60


def overloaded_minutes(story: ScenarioRun) -> float:
    """Return for how many minutes of a run the page shows an overloaded node."""
    return sum(frame.busiest.overloaded for frame in story.frames if frame.busiest) * STEP / 60


def _ends_overloaded(story: ScenarioRun) -> bool:
    """Return whether a node is overloaded at the end, as measured or in truth."""
    busiest = story.frames[-1].busiest
    return busiest is None or busiest.overloaded or max(story.last.demand.values()) > OVERLOADED_ABOVE


def _waiting(alone: ScenarioRun, ours: ScenarioRun) -> Iterator[ScenarioAssertion]:
    done = [raw for raw in ours.plans.values() if raw["status"]["phase"] == "Completed"]
    moved = sum(entry["action"] == "move" for raw in done for entry in raw["spec"]["entries"])
    yield ScenarioAssertion(
        f"without Bayplan, {len(alone.last.waiting)} pods stay Pending despite {alone.last.free:.0f} free cores; "
        f"with Bayplan, a plan moves {moved} pods to fit them",
        len(alone.last.waiting) == TRAINER.replicas and not ours.last.waiting and moved > 0,
    )


def _no_downtime(ours: ScenarioRun) -> ScenarioAssertion:
    """Check that single-replica workloads were moved, and that no surge left a workload short of Ready pods."""
    singles = {workload.name for workload in INITIAL_WORKLOADS if workload.replicas == 1}
    surged = [move.workload for move in ours.moves if move.surge]
    alone = sum(name in singles for name in surged)
    return ScenarioAssertion(
        f"{len(surged)} pods were moved by starting the replacement first ({alone} from single-replica workloads); "
        "their workloads never lacked a Ready pod",
        alone > 0 and ours.short_workloads().isdisjoint(surged),
    )


def _veto(ours: ScenarioRun) -> ScenarioAssertion:
    """Check that no vetoed pod was moved, although they caused both spikes and their nodes had to give a pod."""
    vetoed = {pod for pod in ours.beginning if pod.app in {ENCODER.name, IMPORTER.name}}
    relieved = {move.source for move in ours.moves if move.rule != RULE}
    passed_over = {pod.app for pod in vetoed if pod.node in relieved}
    return check_vetoes(vetoed, running=ours.ending, refused=passed_over == {ENCODER.name, IMPORTER.name})


def _budget(ours: ScenarioRun) -> ScenarioAssertion:
    """Check that a move for load followed the plan, and that no limit held it back."""
    planned = [ours.evicted.get(move.pod, SCENARIO_DURATION) for move in ours.moves if move.rule == RULE]
    followed = bool(planned) and any(at > max(planned) for at in ours.evicted.values())
    return ScenarioAssertion(
        f"the plan's {len(planned)} moves have limits of their own, and did not delay moves off the overloaded node",
        followed and all(check != "limits" for _, check in ours.refused),
    )


_WIDTH: Final = 860
_LEFT: Final = 60
_RIGHT: Final = 34
_TOP: Final = 64
_HEIGHT: Final = 110
_GAP: Final = 44
_FONT: Final = 'font-family="sans-serif" font-size="13"'
_ALONE: Final = "#d1495b"
_OURS: Final = "#2e6f95"
_INK: Final = "#333"
_FAINT: Final = "#bbb"
_GREY: Final = "#777"


@dataclass(frozen=True, slots=True)
class _Panel:
    """One panel of the chart. `most` is the top of the y axis, and `limit` is a threshold drawn as a dashed line."""

    title: str
    value: Callable[[ScenarioFrame], float | None]
    most: float
    limit: float | None
    unit: str


_PANELS: Final = (
    _Panel("pending pods", lambda seen: float(len(seen.moment.waiting)), 6.0, None, ""),
    _Panel(
        "CPU usage of the busiest node",
        lambda seen: 100 * seen.busiest.use if seen.busiest else None,
        120.0,
        100 * OVERLOADED_ABOVE,
        " %",
    ),
    _Panel(
        "slowest frontend (99th percentile)", lambda seen: 1000 * seen.moment.slowest, 600.0, 1000 * OBJECTIVE, " ms"
    ),
)


def picture(alone: ScenarioRun, ours: ScenarioRun) -> str:
    """Return an SVG chart of pending pods, the busiest node's use and latency over both runs."""
    height = _TOP + len(_PANELS) * (_HEIGHT + _GAP) + 6
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {_WIDTH} {height}" {_FONT}>',
        f'<rect width="{_WIDTH}" height="{height}" fill="white"/>',
        _text(_LEFT, 22, "The same scenario with kube-scheduler alone and with Bayplan", weight="bold"),
        _line(_LEFT, 36, _LEFT + 24, 36, _ALONE, 2.5),
        _text(_LEFT + 30, 40, "kube-scheduler alone"),
        _line(_LEFT + 190, 36, _LEFT + 214, 36, _OURS, 2.5),
        _text(_LEFT + 220, 40, "with Bayplan"),
    ]
    for at, panel in enumerate(_PANELS):
        parts += _drawn(panel, _TOP + at * (_HEIGHT + _GAP), alone.frames, ours.frames)
    return "\n".join([*parts, "</svg>", ""])


def _drawn(panel: _Panel, top: int, alone: Sequence[ScenarioFrame], ours: Sequence[ScenarioFrame]) -> list[str]:
    foot = top + 16 + _HEIGHT
    parts = [_text(_LEFT, top + 10, panel.title, weight="bold"), _line(_LEFT, foot, _WIDTH - _RIGHT, foot, _FAINT, 1)]
    minutes = range(0, int(SCENARIO_DURATION / 60) + 1, 5)
    parts += [_text(_x(at * 60), foot + 15, f"{at} min", anchor="middle", fill=_GREY) for at in minutes]
    marks = (0.0, panel.most / 2, panel.most)
    parts += [
        _text(_LEFT - 6, _y(panel, at, foot) + 4, f"{at:.0f}{panel.unit}", anchor="end", fill=_GREY) for at in marks
    ]
    if panel.limit is not None:
        y = _y(panel, panel.limit, foot)
        parts.append(_line(_LEFT, y, _WIDTH - _RIGHT, y, _INK, 1, dashes="4 4"))
    return [*parts, _curve(panel, alone, foot, _ALONE), _curve(panel, ours, foot, _OURS)]


def _curve(panel: _Panel, frames: Sequence[ScenarioFrame], foot: int, colour: str) -> str:
    seen = [(frame.moment.at, panel.value(frame)) for frame in frames]
    points = " ".join(f"{_x(at):.1f},{_y(panel, value, foot):.1f}" for at, value in seen if value is not None)
    return f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="2.5" stroke-linejoin="round"/>'


def _x(seconds: float) -> float:
    return _LEFT + (_WIDTH - _LEFT - _RIGHT) * seconds / SCENARIO_DURATION


def _y(panel: _Panel, value: float, foot: int) -> float:
    return foot - _HEIGHT * min(value, panel.most) / panel.most


def _line(x: float, y: float, to_x: float, to_y: float, colour: str, width: float, *, dashes: str = "") -> str:  # noqa: PLR0913  # a line has two ends
    dashed = f' stroke-dasharray="{dashes}"' if dashes else ""
    where = f'x1="{x:.1f}" y1="{y:.1f}" x2="{to_x:.1f}" y2="{to_y:.1f}"'
    return f'<line {where} stroke="{colour}" stroke-width="{width}"{dashed}/>'


def _text(x: float, y: float, text: str, *, weight: str = "normal", anchor: str = "start", fill: str = _INK) -> str:
    style = f'font-weight="{weight}" text-anchor="{anchor}" fill="{fill}"'
    return f'<text x="{x:.1f}" y="{y:.1f}" {style}>{escape(text)}</text>'
