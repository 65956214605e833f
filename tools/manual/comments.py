"""Reads the comments of YAML manifests, which a YAML parser discards."""

import re
from itertools import takewhile


def paragraphs(text: str) -> list[str]:
    """Return the comments that fill whole lines. A line with only `#` separates two paragraphs."""
    blocks = re.findall(r"(?m)(?:^ *# .*\n)+", text)
    return [_on_one_line(block.splitlines()) for block in blocks]


def paragraph_beginning(text: str, *beginnings: str) -> str:
    """Return the first paragraph that begins with one of some words, or an empty text."""
    return next((paragraph for paragraph in paragraphs(text) if paragraph.startswith(beginnings)), "")


def above(text: str, line_number: int) -> str:
    """Return the paragraph directly above a line, counted from 0, or an empty text."""
    upwards = reversed(text.splitlines()[:line_number])
    lines = list(takewhile(lambda line: line.lstrip().startswith("# "), upwards))
    return _on_one_line(lines[::-1])


def _on_one_line(lines: list[str]) -> str:
    return " ".join(line.strip().removeprefix("# ") for line in lines)
