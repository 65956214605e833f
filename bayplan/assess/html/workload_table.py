"""The table of workloads. `report.js` sorts it by the cells' keys, and offers the tags that begin cells as filters."""

from collections.abc import Container, Iterator
from typing import Final

from bayplan.assess.assessment import Assessment
from bayplan.assess.usage import Usage
from bayplan.assess.workloads import Method, WorkloadRow
from bayplan.html.document import Cell, bar, prose, render_table, text
from policies.drains.preview import Outcome
from policies.values.formatting import format_number, format_quantity
from policies.values.resources import CPU, MEMORY

_MOST_ROWS: Final = 2_000
_HEADS: Final = ("Workload", "Ready", "CPU per pod", "Memory per pod", "May move", "A drain today", "What to change")
# Each with its words and its colour. The table begins with the workloads of the first outcome.
_METHODS: Final = {
    Method.NONE: ("no", ""),
    Method.UNKNOWN: ("not known", ""),
    Method.EVICTION: ("by eviction", "good"),
    Method.SURGE: ("new pod first", "good"),
}
_OUTCOMES: Final = {
    Outcome.HANGS: ("gets stuck", "bad"),
    Outcome.GAP: ("outage", "bad"),
    Outcome.UNKNOWN: ("not known", ""),
    Outcome.SURGES: ("new pod first", "good"),
    Outcome.NO_GAP: ("no outage", "good"),
    Outcome.STAYS: ("leaves it", ""),
}


def render_workload_table(assessment: Assessment) -> str:
    """Return the section, with the workloads that need attention first, or nothing if there are none."""
    if not assessment.workloads:
        return ""
    rows = sorted(assessment.workloads, key=lambda row: (not row.review, not row.change, [*_OUTCOMES].index(row.drain)))
    drains_held = assessment.drains.why_off is None
    measured = {
        name for row in rows for name, usage in ((CPU, row.cpu), (MEMORY, row.memory)) if usage.mean is not None
    }
    cells = (_cells(row, drains_held=drains_held, measured=measured) for row in rows[:_MOST_ROWS])
    table = render_table(
        _HEADS, cells, of="workloads", verdicts=(words for words, _ in (*_METHODS.values(), *_OUTCOMES.values()))
    )
    cut = ""
    if len(rows) > _MOST_ROWS:
        cut = f" Only {_MOST_ROWS:,} of {len(rows):,} are shown; <code>-o csv</code> has all."
    usage = "average" if assessment.use.step else "present"
    use = f"The bars show a pod's {usage} usage against its request. " if measured else ""
    return (
        f'<section id="workloads"><h2>Workloads</h2><p>{use}A drain empties a node, as in an upgrade.{cut}</p>'
        f"{table}</section>"
    )


def _cells(row: WorkloadRow, *, drains_held: bool, measured: Container[str]) -> Iterator[Cell]:
    """Yield each cell's sort key and content. `measured` has the resources of which any usage is known."""
    name = f"{row.ref.namespace}/{row.ref.name}"
    review = _tag("review", "warn") + _note(f"Its only replica may hold state: {row.review}") if row.review else ""
    yield name, f"<b>{text(name)}</b>{_note(row.ref.kind)}{review}"
    yield f"{row.ready}/{row.pods}", f"{row.ready}/{row.pods}"
    yield _usage(row.cpu, CPU, by_usage=CPU in measured)
    yield _usage(row.memory, MEMORY, by_usage=MEMORY in measured)
    loses = _note(f"A move loses {row.loses}") if row.loses else ""
    yield _METHODS[row.moves][0], _tag(*_METHODS[row.moves]) + _note(row.why) + loses
    today = row.drain_with_bayplan if drains_held else row.drain
    helped = _note("Bayplan can start a new pod first") if row.is_saved else ""
    why = "" if drains_held and row.is_saved else _note(row.drain_why) + helped
    yield _OUTCOMES[today][0], _tag(*_OUTCOMES[today]) + why
    change = row.change or row.otherwise
    yield change, prose(change)


def _usage(usage: Usage, resource: str, *, by_usage: bool) -> Cell:
    """A column sorts either by usage or by requests. Among usages, an unknown one has no key."""

    def amount(value: float) -> str:
        if resource != CPU:
            return format_quantity(resource, round(value))
        return f"{value * 1000:.0f}m" if value < 1 else format_number(value)

    request = f"requests {amount(usage.request)}" if usage.request else "no request"
    if usage.mean is None or usage.peak is None:
        return "" if by_usage else usage.request, request
    full = max(usage.mean, usage.request) or 1.0
    picture = bar(
        ("idle", usage.request / full), ("l4", usage.mean / full), ("l3", min(usage.mean, usage.request) / full)
    )
    peak = _note(f"highest {amount(usage.peak)}") if amount(usage.peak) != amount(usage.mean) else ""
    return usage.mean, f"uses {amount(usage.mean)}{picture}{_note(request)}{peak}"


def _tag(words: str, colour: str) -> str:
    return f'<b class="tag {colour}">{words}</b>'


def _note(words: str) -> str:
    return f"<small>{text(words)}</small>" if words else ""
