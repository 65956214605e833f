"""The map of nodes: CPU beside memory, each with its use over time and the requests that go unused."""

import math
from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import Final

import numpy as np

from bayplan.assess.assessment import Assessment
from bayplan.assess.usage import NodeRequests
from bayplan.assess.wording import moment
from bayplan.html.document import bar, text
from policies.values.formatting import format_duration, format_share
from policies.values.gains import HOT
from policies.values.resources import CPU, MEMORY

_MOST_CELLS: Final = 168
_MOST_NODES: Final = 200
_OPEN_BUSIEST = 10
_OPEN_IDLEST = 5
_BOUNDS: Final = (0.1, 0.25, 0.5, 0.75, HOT)
_TITLES: Final = {CPU: "CPU", MEMORY: "Memory"}


class _Column:
    """One resource of all nodes. Where only requests are known, they stand in for use."""

    def __init__(self, assessment: Assessment, resource: str, *, first: int) -> None:
        use = assessment.use
        self.title = _TITLES[resource]
        self._step = use.step
        self._is_measured = assessment.basis != "requests"
        self._shares = use.shares.get(resource, np.full_like(use.shares[CPU], np.nan))[first:]
        unknown = np.full(len(use.nodes), np.nan)
        requests = assessment.requests.get(resource, NodeRequests(allocatable=unknown, shares=unknown))
        self._requested = requests.shares
        self._sizes = requests.allocatable
        self.mean = np.ma.masked_invalid(self._shares).mean(axis=0).filled(np.nan)
        self.overloaded = (self._shares > HOT).sum(axis=0)

    def total(self) -> str:
        """Say how much of the measured nodes is used and requested."""
        known = np.isfinite(self.mean * self._sizes)
        if not known.any():
            return ""
        used, requested = (
            np.average(shares[known], weights=self._sizes[known]) for shares in (self.mean, self._requested)
        )
        return f"In all, {self._figures(used, requested)}"

    def cell(self, at: int) -> str:
        """Draw one node."""
        used = float(self.mean[at])
        requested = float(self._requested[at])
        picture = bar(
            ("idle", math.nan if math.isnan(used) else requested), (f"l{np.searchsorted(_BOUNDS, used)}", used)
        )
        seconds = self.overloaded[at] * self._step
        lasted = f', <b class="bad">{format_duration(seconds)} above 90%</b>' if seconds else ""
        return f"<div>{self._strip(at) if self._step else ''}{picture}{self._figures(used, requested)}{lasted}</div>"

    def _figures(self, used: float, requested: float) -> str:
        use = ["use not known" if math.isnan(used) else f"{format_share(used)} used"] if self._is_measured else []
        return ", ".join(use if math.isnan(requested) else [*use, f"{format_share(requested)} requested"])

    def _strip(self, at: int) -> str:
        """Draw a node's use over time. A cell that covers several samples shows the highest."""
        shares = np.nan_to_num(self._shares[:, at], nan=-1.0)
        cells = np.maximum.reduceat(shares, range(0, len(shares), math.ceil(len(shares) / _MOST_CELLS)))
        boxes = []
        x = 0
        for level, run in groupby(np.where(cells < 0, -1, np.searchsorted(_BOUNDS, cells)).tolist()):
            width = len([*run])
            boxes += [f'<rect class="l{level}" x="{x}" width="{width}" height="1"/>'] if level >= 0 else []
            x += width
        frame = f'viewBox="0 0 {x} 1" preserveAspectRatio="none" shape-rendering="crispEdges" aria-hidden="true"'
        return f'<svg class="strip" {frame}>{"".join(boxes)}</svg>'


def render_node_map(assessment: Assessment) -> str:
    """Return the section, with the busiest nodes first, or nothing if no node is known."""
    if not assessment.knows_nodes:
        return ""
    use = assessment.use
    first = int(np.isfinite(use.shares[CPU]).any(axis=1).argmax())
    cpu, memory = columns = [_Column(assessment, resource, first=first) for resource in _TITLES]
    order = np.lexsort((-np.fmax(cpu.mean, memory.mean), -cpu.overloaded - memory.overloaded)).tolist()
    left_out = max(0, len(order) - _MOST_NODES)
    del order[_MOST_NODES // 2 : _MOST_NODES // 2 + left_out]
    rows = [_name(use.nodes[at], assessment) + cpu.cell(at) + memory.cell(at) for at in order]
    ticks = "".join(f"<span>{moment(timestamp)}</span>" for timestamp in use.times[[first, -1]])
    axis = f'<div class="axis">{ticks}</div>' if use.step else ""
    head = "".join(f"<div><h3>{column.title}</h3>{column.total()}{axis}</div>" for column in columns)
    return (
        f'<section id="nodes"><h2>Nodes</h2>{_legend(assessment)}<div class="map"><span></span>{head}</div>'
        f"{''.join(_blocks(rows, left_out))}</section>"
    )


def _name(node: str, assessment: Assessment) -> str:
    fewer = assessment.consolidation
    tag = ""
    if node in assessment.health.not_ready_nodes:
        tag = ' <b class="tag bad">NotReady</b>'
    elif fewer is not None and node in fewer.names:
        tag = ' <b class="tag good">could go</b>'
    return f'<span title="{text(node)}">{text(node)}{tag}</span>'


def _blocks(rows: Sequence[str], left_out: int) -> Iterator[str]:
    """Show both ends of the order, and fold the middle."""

    def block(some: Sequence[str]) -> str:
        return f'<div class="map">{"".join(some)}</div>'

    middle = rows[_OPEN_BUSIEST:-_OPEN_IDLEST]
    if len(middle) < _OPEN_IDLEST:
        yield block(rows)
        return
    count = f"{len(middle)} of {len(middle) + left_out:,}" if left_out else len(middle)
    yield block(rows[:_OPEN_BUSIEST])
    yield f"<details><summary>{count} nodes between the busiest and the idlest</summary>{block(middle)}</details>"
    yield block(rows[-_OPEN_IDLEST:])


def _legend(assessment: Assessment) -> str:
    keys = [(f"l{at}", f"to {format_share(bound)}") for at, bound in enumerate(_BOUNDS)]
    keys.append((f"l{len(_BOUNDS)}", f"above {format_share(HOT)}"))
    words = "Use was not measured, so the bars show requests."
    if assessment.basis != "requests":
        if not assessment.partial:
            keys.append(("idle", "requested but not used"))
        words = "The bars show the present use."
    if assessment.use.step:
        words = "The strips show usage over time, in UTC, and the bars below them show its average."
    swatches = " ".join(f'<span><i class="{name}"></i>{label}</span>' for name, label in keys)
    return f'<p>{words}</p><p class="legend">{swatches}</p>'
