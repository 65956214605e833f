"""Lays out the text of an explanation: its sections, and how much of a list is shown."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

Json = Mapping[str, Any]
SHOWN: Final = 5  # items of a list, unless the user asks for all


@dataclass(frozen=True, slots=True, kw_only=True)
class Detail:
    """How much the user asked to see."""

    most: int | None  # items of a list; None for all
    wide: bool  # whether to add the numbers behind the answer

    def rest(self, items: Sequence[object], *, indent: str = "") -> list[str]:
        """Return the line that counts the items of a list that are not shown, if there are any."""
        if self.most is None or len(items) <= self.most:
            return []
        return [f"{indent}and {len(items) - self.most} more (--all)"]


def section(title: str, lines: Iterable[str]) -> list[str]:
    """Return the lines indented under a title, or nothing if there are none."""
    body = [f"  {line}".rstrip() for line in lines]
    return ["", title, *body] if body else []


def to_the_second(timestamp: str | None) -> str:
    return re.sub(r"\.\d+Z$", "Z", timestamp or "undated")
