"""Fills the parts of a page that a benchmark generates.

Such a part stands between `<!-- bench NAME -->` and `<!-- /bench NAME -->`: a table, or a figure inside a sentence.
The text around it is edited in the page itself.
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Final

FOLDER: Final = Path(__file__).parents[2] / "docs" / "measurements"


def fill(text: str, parts: Mapping[str, str]) -> str:
    """Replace the named parts, and leave all others. A part of several lines becomes a paragraph of its own.

    Raises:
        ValueError: the page has no place for one of the parts.
    """
    for name, part in parts.items():
        opening = f"<!-- bench {name} -->"
        closing = f"<!-- /bench {name} -->"
        start = text.find(opening)
        end = text.find(closing)
        if not 0 <= start < end:
            raise ValueError(f"expected {opening} and {closing} in the page")
        shown = f"\n\n{part.strip()}\n\n" if "\n" in part else part
        text = text[:start] + opening + shown + text[end:]
    return text


def update(page: Path, parts: Mapping[str, str]) -> None:
    """Replace the named parts in a page's file."""
    page.write_text(fill(page.read_text(encoding="utf-8"), parts), encoding="utf-8")
