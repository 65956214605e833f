"""An assessment as one HTML file without scripts, with a map of the nodes over time."""

import math
from collections.abc import Iterator
from html import escape
from itertools import groupby
from typing import Final

import numpy as np

from bayplan.assess.assessment import Assessment
from bayplan.assess.wording import Section, describe_source, moment, sections
from policies.values.formatting import printable
from policies.values.resources import CPU
from policies.values.signals import Floats
from simulator.estimate.outcome import HOT
from sources.signals.past_use import NodeUse

_MOST_COLUMNS: Final = 336
_MOST_NODES: Final = 200
_MOST_DETAILS: Final = 200
_OPEN_NODES: Final = 25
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
ul { margin: 8px 0 0; padding-left: 20px; } pre { white-space: pre-wrap; margin: 8px 0 0; font-size: 13px; }
.map { display: grid; grid-template-columns: fit-content(35%) 1fr; gap: 2px 8px; align-items: center; font-size: 12px; }
.map svg { width: 100%; height: 14px; }
.axis { grid-column: 2; display: flex; justify-content: space-between; gap: 8px; }
i { display: inline-block; width: 10px; height: 10px; margin-right: 4px; }
p span { white-space: nowrap; margin-right: 10px; }
.l0 { fill: var(--l0); background: var(--l0); } .l1 { fill: var(--l1); background: var(--l1); }
.l2 { fill: var(--l2); background: var(--l2); } .l3 { fill: var(--l3); background: var(--l3); }
"""


def render_report(assessment: Assessment, *, policy: str, commands: list[str]) -> str:
    """Return the whole document."""
    first, *others = map(_section, sections(assessment))
    steps = "\n".join(map(_text, commands))
    return (
        '<!doctype html><html lang="en"><meta charset="utf-8"><title>Bayplan assessment</title>'
        '<meta name="viewport" content="width=device-width, initial-scale=1">'
        """<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">"""
        f"<style>{_STYLE}</style><main><h1>Bayplan assessment</h1>"
        f"<p>{moment(assessment.at)} UTC. {_text(describe_source(assessment))}.</p>"
        f"{first}{''.join(_maps(assessment))}{''.join(others)}"
        f"<section><h2>To observe with Bayplan</h2><pre>{steps}</pre><p>The policy:</p><pre>{escape(policy)}</pre>"
        "</section></main></html>\n"
    )


def _text(text: str) -> str:
    return escape(printable(text))


def _section(section: Section) -> str:
    details, more = section.details[:_MOST_DETAILS], len(section.details) - _MOST_DETAILS
    items = "".join(f"<li>{_text(one)}</li>" for one in (*details, *([f"and {more:,} more"] if more > 0 else [])))
    return f"<section><h2>{_text(section.headline)}</h2>{items and f'<ul>{items}</ul>'}</section>"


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
    rows = [_row(use.nodes[at], levels[:, at].tolist()) for at in order]
    ends = (use.times[first], use.times[-1]) if use.step else ()
    axis = f'<div class="axis">{"".join(f"<span>{moment(one)}</span>" for one in ends)}</div>'
    shown = f'<div class="map">{axis}{"".join(rows[:_OPEN_NODES])}</div>'
    if rest := rows[_OPEN_NODES:]:
        shown += (
            f'<details><summary>The next {len(rest)} nodes</summary><div class="map">{"".join(rest)}</div></details>'
        )
    return shown


def _row(node: str, levels: list[int]) -> str:
    boxes, at = [], 0
    for level, run in groupby(levels):
        width = len([*run])
        boxes += [f'<rect class="l{level}" x="{at}" width="{width}" height="1"/>'] if level >= 0 else []
        at += width
    label = f"above 90% in {levels.count(len(_BOUNDS))} of {len(levels)} periods"
    frame = f'viewBox="0 0 {at} 1" preserveAspectRatio="none" shape-rendering="crispEdges" role="img"'
    return f'<span>{_text(node)}</span><svg {frame} aria-label="{label}">{"".join(boxes)}</svg>'
