"""An assessment as one HTML file without scripts, with a map of the nodes over time."""

import math
from collections.abc import Iterator
from datetime import UTC, datetime
from html import escape
from itertools import groupby
from typing import Final

import numpy as np

from bayplan.assess.assessment import Assessment
from bayplan.assess.outline import outline, steps_title
from bayplan.assess.wording import Detail, Section, describe_source, in_hours, moment
from policies.values.consolidation import Consolidation
from policies.values.formatting import format_duration, format_share, printable
from policies.values.resources import CPU
from policies.values.signals import Floats
from simulator.estimate.outcome import HOT
from sources.signals.past_use import NodeUse

_MOST_COLUMNS: Final = 336
_MOST_NODES: Final = 200
_MOST_DETAILS: Final = 200
_OPEN_NODES: Final = 25
_OPEN_DETAILS: Final = 6
_TICKS: Final = 4
_BOUNDS: Final = (0.5, 0.75, HOT)
_LEVELS: Final = ("up to 50%", "up to 75%", "up to 90%", "above 90%")
_STYLE: Final = """
:root { color-scheme: light dark; --page: #f3f5f8; --panel: #fff; --line: #dfe4eb; --text: #17202c; --muted: #566273;
  --l0: #e3ebf5; --l1: #a9c4e8; --l2: #f0b752; --l3: #b92424; }
@media (prefers-color-scheme: dark) { :root { --page: #0d1219; --panel: #161d27; --line: #2a3442; --text: #e6ebf2;
  --muted: #9ba8b9; --l0: #222e3e; --l1: #35557f; --l2: #b98324; --l3: #ff7a70; } }
* { box-sizing: border-box; min-width: 0; }
body { margin: 0; background: var(--page); color: var(--text); font: 15px/1.5 system-ui, sans-serif; }
main { max-width: 1100px; margin: auto; padding: 16px; overflow-wrap: anywhere; }
section { background: var(--panel); border: 1px solid var(--line); border-radius: 8px;
  padding: 12px 16px; margin: 12px 0; }
h1 { font-size: 22px; margin: 8px 0 0; } h2 { font-size: 16px; margin: 0; }
p, summary, .axis { color: var(--muted); margin: 4px 0; } summary { cursor: pointer; }
ul { margin: 8px 0 0; padding: 0; list-style: none; } li { padding: 6px 0; border-top: 1px solid var(--line); }
b { font-weight: 600; } small { display: block; padding-left: 16px; font-size: 14px; color: var(--muted); }
pre { white-space: pre-wrap; margin: 8px 0; padding: 10px; font-size: 13px; background: var(--page); }
.tiles { display: grid; grid-template-columns: repeat(auto-fit, minmax(150px, 1fr)); gap: 12px; margin: 12px 0; }
.tiles section { margin: 0; color: var(--muted); }
.tiles b { display: block; font-size: 26px; color: var(--text); } .tiles .bad b { color: var(--l3); }
.map { display: grid; grid-template-columns: fit-content(35%) 1fr auto; gap: 2px 8px; align-items: center;
  font-size: 12px; margin-top: 8px; }
.map svg { width: 100%; height: 14px; } .map > span { white-space: nowrap; overflow: hidden; text-overflow: ellipsis; }
.axis { grid-column: 2; display: flex; justify-content: space-between; gap: 8px; }
@media (max-width: 600px) { .axis span:not(:first-child, :last-child) { display: none; }
  .map > span { white-space: normal; } }
i { display: inline-block; width: 10px; height: 10px; margin-right: 4px; }
p span { white-space: nowrap; margin-right: 10px; }
.l0 { fill: var(--l0); background: var(--l0); } .l1 { fill: var(--l1); background: var(--l1); }
.l2 { fill: var(--l2); background: var(--l2); } .l3 { fill: var(--l3); background: var(--l3); }
"""


def render_report(assessment: Assessment, *, policy: str, commands: list[str]) -> str:
    """Return the whole document."""
    first, *others = (_section(one, more=_gain_bars(assessment) if one.is_gain else "") for one in outline(assessment))
    steps = "\n".join(map(_text, commands))
    advised = "" if assessment.judged_by.installed else f"<p>The policy:</p><pre>{escape(policy)}</pre>"
    return (
        '<!doctype html><html lang="en"><meta charset="utf-8"><title>Bayplan assessment</title>'
        '<meta name="viewport" content="width=device-width, initial-scale=1">'
        """<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">"""
        f"<style>{_STYLE}</style><main><h1>Bayplan assessment</h1>"
        f"<p>{datetime.fromtimestamp(assessment.at, UTC):%Y-%m-%d %H:%M} UTC. {_text(describe_source(assessment))}.</p>"
        f"{_tiles(assessment)}{first}{''.join(_maps(assessment))}{''.join(others)}"
        f"<section><h2>{steps_title(assessment)}</h2><pre>{steps}</pre>{advised}"
        "</section></main></html>\n"
    )


def _text(text: str) -> str:
    return escape(printable(text))


def _tiles(assessment: Assessment) -> str:
    """Return the few figures that a reader takes in at a glance. What is not known has no tile."""
    mobility, nodes = assessment.mobility, len({one.node for one in assessment.overloads})
    full = "nodes over 90% requested" if assessment.basis == "requests" else "nodes overloaded"
    fewer = assessment.consolidation or Consolidation()
    tiles = (
        (assessment.knows_nodes, nodes, f"{nodes:,} of {len(assessment.use.nodes):,}", full),
        (assessment.has_nodes and assessment.pods, count := len(assessment.misplaced), f"{count:,}", "pods misplaced"),
        (assessment.pods, count := len(assessment.stuck), f"{count:,}", "pods stuck"),
        (assessment.has_nodes and assessment.pods, count := len(assessment.waiting), f"{count:,}", "pods waiting"),
        (mobility.pods, 0, format_share(mobility.movable / max(1, mobility.pods)), "of the pods may move"),
        (assessment.consolidation, 0, f"{len(fewer.nodes):,} of {len(assessment.use.nodes):,}", "nodes could go"),
    )
    shown = (
        f'<section class="{"bad" if bad else ""}"><b>{figure}</b>{label}</section>'
        for known, bad, figure, label in tiles
        if known
    )
    return f'<div class="tiles">{"".join(shown)}</div>'


def _section(section: Section, *, more: str) -> str:
    items = [*map(_item, section.details[:_MOST_DETAILS])]
    if (left_out := len(section.details) - _MOST_DETAILS) > 0:
        items.append(f"<li>and {left_out:,} more, which -o json lists</li>")
    if rest := items[_OPEN_DETAILS:]:
        summary = f"<summary>{len(section.details) - _OPEN_DETAILS:,} more</summary>"
        more += f"<details>{summary}<ul>{''.join(rest)}</ul></details>"
    first = f"<ul>{''.join(items[:_OPEN_DETAILS])}</ul>" if items else ""
    return f"<section><h2>{_text(section.headline)}</h2>{first}{more}</section>"


def _item(detail: Detail) -> str:
    notes = "".join(f"<small>{_text(one)}</small>" for one in detail.notes)
    return f"<li><b>{_text(detail.subject)}</b>{_text(detail.text)}{notes}</li>"


def _gain_bars(assessment: Assessment) -> str:
    """Draw the overload without and with Bayplan, and say what the estimate assumes."""
    if (gain := assessment.gain) is None:
        return ""
    most = max(gain.overload_without, gain.overload_with, 1.0)
    bars = "".join(
        f"<span>{name}</span>{_bar(seconds / most, level)}<span>{in_hours(seconds)} node-hours</span>"
        for name, seconds, level in (
            ("without Bayplan", gain.overload_without, 3),
            ("with Bayplan", gain.overload_with, 2),
        )
    )
    return (
        f'<div class="map">{bars}</div><p>A model played the measured CPU use with and without Bayplan. It assumes '
        "that every namespace is enrolled, that moves cost nothing, and that pods wanted no more than they got.</p>"
    )


def _bar(share: float, level: int) -> str:
    return f'<svg aria-hidden="true"><rect class="l{level}" width="{min(share, 1):.1%}" height="100%"/></svg>'


def _maps(assessment: Assessment) -> Iterator[str]:
    """Yield a map for CPU, and one for memory if that was short."""
    use, short = assessment.use, {one.resource for one in assessment.overloads}
    legend = "".join(f'<span><i class="l{level}"></i>{text}</span>' for level, text in enumerate(_LEVELS))
    for resource, shares in use.shares.items():
        if (resource == CPU or resource in short) and np.isfinite(shares).any():
            what = "requests" if assessment.basis == "requests" else "use"
            title = f"{'CPU' if resource == CPU else resource.title()} {what} of each node"
            yield f"<section><h2>{title}</h2><p>{legend}</p>{_map(use, shares)}</section>"


def _map(use: NodeUse, shares: Floats) -> str:
    """Draw the busiest nodes. A cell that covers several samples shows the highest."""
    first = int(np.isfinite(shares).any(axis=1).argmax())
    shares, known = shares[first:], np.nan_to_num(shares[first:], nan=-1.0)
    cells = np.maximum.reduceat(known, range(0, len(known), math.ceil(len(known) / _MOST_COLUMNS)))
    levels = np.where(cells < 0, -1, np.searchsorted(_BOUNDS, cells))
    order = np.lexsort((-np.nansum(shares, axis=0), -(shares > HOT).sum(axis=0)))[:_MOST_NODES].tolist()
    if use.step:
        hot = (shares > HOT).sum(axis=0) * use.step
        rows = [
            _row(use.nodes[at], _cells(levels[:, at].tolist()), format_duration(hot[at]) if hot[at] else "")
            for at in order
        ]
        ticks = "".join(f"<span>{moment(one)}</span>" for one in np.linspace(use.times[first], use.times[-1], _TICKS))
        axis = f'<div class="axis">{ticks}</div><span>above 90%</span>'
    else:
        rows, axis = [_present_row(use.nodes[at], float(shares[0, at]), int(levels[0, at])) for at in order], ""
    shown = f'<div class="map">{axis}{"".join(rows[:_OPEN_NODES])}</div>'
    if rest := rows[_OPEN_NODES:]:
        shown += (
            f'<details><summary>The next {len(rest)} nodes</summary><div class="map">{"".join(rest)}</div></details>'
        )
    return shown


def _row(node: str, picture: str, figure: str) -> str:
    return f'<span title="{_text(node)}">{_text(node)}</span>{picture}<span>{figure}</span>'


def _present_row(node: str, share: float, level: int) -> str:
    return _row(node, _bar(share, level), format_share(share)) if level >= 0 else _row(node, _bar(0, 0), "unknown")


def _cells(levels: list[int]) -> str:
    boxes, at = [], 0
    for level, run in groupby(levels):
        width = len([*run])
        boxes += [f'<rect class="l{level}" x="{at}" width="{width}" height="1"/>'] if level >= 0 else []
        at += width
    label = f"above 90% in {levels.count(len(_BOUNDS))} of {len(levels)} periods"
    frame = f'viewBox="0 0 {at} 1" preserveAspectRatio="none" shape-rendering="crispEdges" role="img"'
    return f'<svg {frame} aria-label="{label}">{"".join(boxes)}</svg>'
