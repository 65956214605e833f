"""Fits an assessment on one screen."""

import math
from collections.abc import Iterator, Sequence
from typing import Final

from bayplan.assess.assessment import Assessment
from bayplan.assess.outline import outline, steps_title
from bayplan.assess.summary import summarise
from bayplan.assess.wording import Detail, Section, alerts, describe_source
from policies.values.formatting import format_count

_COLUMNS: Final = 120
_ROWS: Final = 40
_TABLE: Final = "--html FILE and -o csv have a row for each workload"
_CUT_SHORT: Final = f"Lists are cut short; -o json has all. {_TABLE}"


def screen_lines(assessment: Assessment, commands: Sequence[str], *, wrote_values: bool = False) -> Iterator[str]:
    """Yield the alerts, the summary, every headline, as many details as fit on a screen, and the next commands."""
    blank = Section("")
    first = alerts(assessment)
    summary = [Section(statement.sentence) for statement in summarise(assessment).values()]
    found = [Section(describe_source(assessment)), blank]
    if first:
        found += [*first, blank]
    found += [*summary, blank]
    found += outline(assessment)
    tail = ("", f"{steps_title(assessment, commands)}:", *(f"  {command}" for command in commands))
    counts = _share_rows(found, _ROWS - _rows((*(section.headline for section in found), _CUT_SHORT, *tail)))
    for section, count in zip(found, counts, strict=True):
        yield section.headline
        yield from _detail_lines(section, count)
    yield _TABLE if counts == [len(section.details) for section in found] else _CUT_SHORT
    if wrote_values:
        for file in assessment.layout.scheduler_files:
            yield from ("", file.heading, *(f"  {line}" for line in file.text.splitlines()), *file.steps)
    yield from tail


def _share_rows(found: Sequence[Section], rows: int) -> list[int]:
    """Return how many details each section shows. Sections take turns, and each shows at least its first."""
    counts = [len(section.details) if section.is_whole else 0 for section in found]
    rows -= sum(_rows(_detail_lines(section, count)) for section, count in zip(found, counts, strict=True))
    for turn in range(_ROWS):
        for at, section in enumerate(found):
            if counts[at] == turn < len(section.details):
                needed = _rows(_detail_lines(section, turn + 1)) - _rows(_detail_lines(section, turn))
                if needed <= rows or not turn:
                    counts[at] = turn + 1
                    rows -= needed
    return counts


def _detail_lines(section: Section, count: int) -> list[str]:
    """Return the lines of a section's first details, and count the rest."""
    lines = [line for detail in section.details[:count] for line in _lines(detail)]
    left_out = section.details[count:]
    if not lines or not left_out:
        return lines
    if left_out[0].kept_pods:
        pods = sum(detail.kept_pods for detail in left_out)
        return [*lines, f"  {pods} kept by {format_count(len(left_out), 'other cause')}"]
    return [*lines[:-1], f"{lines[-1]} [{len(left_out):,} more not shown]"]  # a line of its own would displace a detail


def _lines(detail: Detail) -> list[str]:
    first = f"  {detail.subject}{detail.text}"
    return [first, f"    {'; '.join(detail.notes[:2])}"] if detail.notes else [first]


def _rows(lines: Sequence[str]) -> int:
    return sum(max(1, math.ceil(len(line) / _COLUMNS)) for line in lines)
