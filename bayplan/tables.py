"""A rich console whose output passes the terminal's filter for control characters."""

import os
import sys
from collections.abc import Iterable
from typing import IO, Any, Final, cast

from rich.console import Console, ConsoleOptions, RenderableType
from rich.segment import Segment
from rich.text import Text

from bayplan.shipped import locate_files
from bayplan.terminal import writing
from policies.values.formatting import printable

_UNLIMITED_WIDTH: Final = 10_000  # columns; enough that no row is wrapped or truncated


class _StandardOutput:
    """Standard output, with the errors and the progress line handled as for any other output."""

    def __getattr__(self, name: str) -> object:
        return getattr(sys.stdout, name)

    def write(self, text: str) -> None:
        with writing():
            sys.stdout.write(text)
            sys.stdout.flush()


class FilteredConsole(Console):
    """A console that prints each string or `Text` as one line, apart from blank lines before and after it.

    A line break in a table's cell stays within the cell.
    """

    def __init__(self, *, width: int | None) -> None:
        super().__init__(file=cast("IO[str]", _StandardOutput()), highlight=False, emoji=False, width=width)

    def print(self, *objects: Any, **options: Any) -> None:  # noqa: ANN401  # rich's own
        super().print(*map(_as_one_line, objects), **options)

    def render(self, renderable: RenderableType, options: ConsoleOptions | None = None) -> Iterable[Segment]:
        """Render as rich does. Only rich itself may send control codes."""
        for segment in super().render(renderable, options):
            if segment.control or segment.text.isprintable():
                yield segment
            else:
                yield Segment("\n".join(map(printable, segment.text.split("\n"))), segment.style)


def _as_one_line(value: object) -> object:
    if not isinstance(value, str | Text):
        return value
    if isinstance(value, str):
        value = locate_files(value)
    text = str(value)
    inner = text.strip("\n")
    if printable(inner) == inner:
        return value
    escaped = text.replace(inner, printable(inner), 1)
    return Text(escaped, style=value.style) if isinstance(value, Text) else escaped


def console() -> Console:
    """Return a console for standard output.

    Its width comes from `COLUMNS` or the terminal. If there is neither, the width is unlimited.
    """
    wide = None if sys.stdout.isatty() or os.environ.get("COLUMNS") else _UNLIMITED_WIDTH
    return FilteredConsole(width=wide)
