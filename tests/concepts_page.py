"""Reads the tables of docs/how-it-works.md and docs/reference/older-settings.md."""

import re
from pathlib import Path

_DOCS = Path(__file__).parents[1] / "docs"
_TEXT = "".join((_DOCS / page).read_text() for page in ("how-it-works.md", "reference/older-settings.md"))
PAGE = re.sub(r"\[([^\]]+)\]\([^)]+\)", r"\1", _TEXT)  # without the links' targets


def table(heading):
    """Return the cells of the table under a heading, with its head as the first row."""
    section = PAGE.partition(f"## {heading}\n")[2].partition("\n## ")[0]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in section.splitlines() if line.startswith("| ")]


def quoted(cell):
    return re.findall(r"`([^`]+)`", cell)


_HEAD, *_ROWS = table("Presets and the chart's defaults")
LAYOUT_COLUMNS = {layout: column for column, cell in enumerate(_HEAD) for layout in quoted(cell)}
PRESET_ROWS = {quoted(row[0])[0]: row for row in _ROWS if row[0].startswith("`")}
