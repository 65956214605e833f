"""Reads the tables of docs/concepts.md."""

import re
from pathlib import Path

_TEXT = (Path(__file__).parents[1] / "docs" / "concepts.md").read_text()
PAGE = re.sub(r"\[([^\]]+)\]\([^)]+\)", r"\1", _TEXT)  # without the links' targets


def table(heading):
    """Return the cells of the table under a heading, with its head as the first row."""
    section = PAGE.partition(f"## {heading}\n")[2].partition("\n## ")[0]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in section.splitlines() if line.startswith("| ")]


def quoted(cell):
    return re.findall(r"`([^`]+)`", cell)


_HEAD, *_ROWS = table("Layouts and presets")
LAYOUT_COLUMNS = {layout: column for column, cell in enumerate(_HEAD) for layout in quoted(cell)}
PRESET_ROWS = {quoted(row[0])[0]: row for row in _ROWS if row[0].startswith("`")}
