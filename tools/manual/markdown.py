"""Markdown for the generated reference pages."""

from collections.abc import Iterable, Sequence


def table(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a table without a final newline. A cell may contain line breaks and `|`."""
    ruler = "|" + "---|" * len(headings)
    return "\n".join([_row(headings), ruler, *(_row(cells) for cells in rows)])


def page(blocks: Iterable[str]) -> str:
    """Join headings, paragraphs and tables with blank lines. Empty blocks are left out."""
    return "\n\n".join(block.strip("\n") for block in blocks if block) + "\n"


def format_alternatives(items: list[str]) -> str:
    """Join alternatives as a sentence does: `a, b or c`."""
    return " or ".join(filter(None, (", ".join(items[:-1]), *items[-1:])))


def _row(cells: Sequence[str]) -> str:
    one_line_cells = (" ".join(cell.split()).replace("|", r"\|") for cell in cells)
    return f"| {' | '.join(one_line_cells)} |"
