"""Fits sections of text on one screen. It knows nothing about what they say, and never cuts a name."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from bayplan.terminal import columns
from policies.values.formatting import printable

MOST_LINES: Final = 24
_WIDTH: Final = 100
_MOST_ENTRIES: Final = 3
_URGENT_ENTRIES: Final = 2  # of each trouble
_LINES_PER_SENTENCE: Final = 4  # so that one long error cannot fill the screen
_LINES_PER_NOTE: Final = 8  # a note may end with its remedy
_INDENT: Final = "  "
_CUT: Final = " ..."
_MORE: Final = "There is more: run `bayplan status -o wide`"
# A word with the spaces after it. A command in backticks counts as one word, so that it can be copied.
_WORD: Final = re.compile(r"(?:`[^`]{1,90}`|[^ ])+ *")
_FLAG: Final = re.compile(r".+?(?: (?=--)|$)")


@dataclass(frozen=True, slots=True)
class Entry:
    """One item of a list, such as a node: its row of cells, and the sentences that go below it."""

    cells: Sequence[str]
    notes: Sequence[str | None] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Section:
    """A title with a list that may be shortened. The `notes` and the shell `command` after the list always show.

    An `is_extra` section gets only the space that the others leave. With `urgent`, more entries than usual may show.
    """

    title: str
    entries: Sequence[Entry] = ()
    notes: Sequence[str] = ()
    command: str = ""
    is_trouble: bool = False
    is_extra: bool = False
    urgent: int = 0


def fits(rows: Sequence[Sequence[str]]) -> bool:
    """Return whether each of these rows takes one line."""
    return all(len(_INDENT + line.rstrip()) <= _WIDTH for line in columns(rows))


def in_full(head: Sequence[Section], sections: Sequence[Section]) -> list[str]:
    """Return every entry of every section, without wrapping any line."""
    lines = [line for section in head for line in _section_lines(section, len(section.entries), wrap=False)]
    for section in sections:
        lines += ["", *_section_lines(section, len(section.entries), wrap=False)]
    return lines


def on_one_screen(head: Sequence[Section], sections: Sequence[Section]) -> list[str]:
    """Return the head, and then as much of the sections as fits. Earlier sections get their space first."""
    top = [line for section in head for line in _section_lines(section, _MOST_ENTRIES)]
    troubles = {index: 1 for index, section in enumerate(sections) if section.is_trouble}
    # With many troubles, the blank lines between sections are the first thing to give up.
    spaced = len(top) + len(_screen(sections, troubles, spaced=True)) <= MOST_LINES

    # Troubles get two entries first, or a second overloaded node could give way to a list of old moves.
    # Among equals, every section gets its first entry before any gets a second.
    most = [min(MOST_LINES, max(_MOST_ENTRIES, section.urgent)) for section in sections]
    attempts = [(index, count) for index in range(len(sections)) for count in range(1, most[index] + 1)]
    attempts.sort(key=lambda attempt: _priority(sections[attempt[0]], count=attempt[1]))
    shown: dict[int, int] = {}  # how many entries each section shows, by its index
    for index, count in attempts:
        longer = shown | {index: count}
        if len(top) + len(_screen(sections, longer, spaced=spaced)) <= MOST_LINES:
            shown = longer

    lines = [*top, *_screen(sections, shown, spaced=spaced)]
    return lines if len(lines) <= MOST_LINES else [*lines[: MOST_LINES - 1], _MORE]


def _priority(section: Section, *, count: int) -> tuple[bool, bool, int]:
    is_urgent = section.is_trouble and count <= _URGENT_ENTRIES
    # A further entry that is `urgent` comes after every section's first, and before their second.
    return section.is_extra, not is_urgent, 1 if _URGENT_ENTRIES < count <= section.urgent else 2 * (count - 1)


def _screen(sections: Sequence[Section], shown: Mapping[int, int], *, spaced: bool) -> list[str]:
    lines = []
    for index, count in sorted(shown.items()):
        if spaced:
            lines.append("")
        lines += _section_lines(sections[index], count)
    if len(shown) < len(sections):
        lines.append(_MORE)
    return lines


def _section_lines(section: Section, count: int, *, wrap: bool = True) -> list[str]:
    entries = section.entries[:count]
    hidden = len(section.entries) - len(entries)
    lines = [section.title + (f" ({hidden} more with -o wide)" if hidden else "")]

    rows = [[*map(printable, entry.cells)] for entry in entries]
    aligned = [line.rstrip() for line in columns(rows)]
    if wrap and not fits(rows):
        # One long name would push every other row over the edge too.
        aligned = ["  ".join(row).rstrip() for row in rows]
    for entry, row in zip(entries, aligned, strict=True):
        lines.append(_INDENT + row)
        lines += [2 * _INDENT + note for note in entry.notes if note]
    notes = [_INDENT + note for note in section.notes]

    if wrap:
        lines = [part for line in lines for part in _wrap_sentence(printable(line), _LINES_PER_SENTENCE)]
        notes = [part for note in notes for part in _wrap_sentence(printable(note), _LINES_PER_NOTE)]
    lines += notes
    if section.command:
        lines += _wrap_command(section.command) if wrap else [_INDENT + section.command]
    return lines


def _wrap_sentence(line: str, most_lines: int) -> list[str]:
    text = line.lstrip(" ")
    indent = line.removesuffix(text)
    parts = _fill(_WORD.findall(text), indent, _WIDTH)
    if len(parts) > most_lines:
        parts = _fill(_WORD.findall(text), indent, _WIDTH - len(_CUT))[:most_lines]
        parts[-1] += _CUT
    return parts


def _wrap_command(command: str) -> list[str]:
    """Break a command only before a flag, and end the line with a backslash, so that it can still be pasted."""
    continuation = " \\"
    *parts, last = _fill(_FLAG.findall(command), _INDENT, _WIDTH - len(continuation))
    return [*(part + continuation for part in parts), last]


def _fill(words: Sequence[str], indent: str, width: int) -> list[str]:
    """Put the words on lines, and indent all but the first further. A word that is too long gets a line of its own."""
    lines = [indent]
    for word in words:
        if lines[-1].strip() and len((lines[-1] + word).rstrip()) > width:
            lines.append(indent + _INDENT)
        lines[-1] += word
    return [line.rstrip() for line in lines]
