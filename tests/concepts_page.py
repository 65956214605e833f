"""Reads the tables of docs/how-it-works.md."""

import re
from pathlib import Path

_TEXT = (Path(__file__).parents[1] / "docs/how-it-works.md").read_text()
PAGE = re.sub(r"\[([^\]]+)\]\([^)]+\)", r"\1", _TEXT)  # without the links' targets


def table(heading):
    """Return the cells of the table under a heading, with its head as the first row."""
    section = PAGE.partition(f"## {heading}\n")[2].partition("\n## ")[0]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in section.splitlines() if line.startswith("| ")]
