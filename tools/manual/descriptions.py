'''Reads the docstrings that follow constants and enum members in the shipped code.

Python discards such docstrings, so they are read from the source, and cost the services nothing:

    GONE: Final = "gone"
    """The pod no longer exists.

    What to do: No action is needed.
    """

The first paragraph is the meaning. Paragraphs other than that and the advice are for developers.
'''

import ast
import inspect
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import Enum
from functools import cache
from itertools import zip_longest
from pathlib import Path
from typing import Final

ROOT: Final = Path(__file__).parents[2]
ADVICE: Final = "What to do: "
_NOTHING_TO_DO: Final = re.compile(r"No action is needed\.|Nothing\.|Wait\.")


@dataclass(frozen=True, slots=True)
class Description:
    """What a word means, and what to do about it. `word` is empty for a member that has no text as its value."""

    word: str
    meaning: str
    advice: str = ""

    def as_item(self) -> str:
        """Return the description as an item of a Markdown list."""
        name = f"**`{self.word}`**: " if self.word else ""
        return f"* {name}{self.meaning} {shown_advice(self.advice)}".rstrip()


def shown_advice(advice: str) -> str:
    """Leave out the advice to do nothing. The page says once that this is what an entry without advice means."""
    return "" if _NOTHING_TO_DO.fullmatch(advice) else advice


def as_list(descriptions: Sequence[Description]) -> str:
    """Return a Markdown list."""
    return "\n".join(description.as_item() for description in descriptions)


def source_files(*patterns: str) -> list[Path]:
    """Return the files that match glob patterns. A pattern that matches nothing is an error."""
    files: list[Path] = []
    for pattern in patterns:
        matches = sorted(ROOT.glob(pattern))
        if not matches:
            raise FileNotFoundError(pattern)
        files += matches
    return files


def described_constants(*patterns: str, containing: str = "") -> list[Description]:
    """Return the text constants that have a docstring. `containing` spares parsing the files that lack that text."""
    found: list[Description] = []
    for path in source_files(*patterns):
        if containing in path.read_text(encoding="utf-8"):
            found += (description for description in _assignments(_parse(path).body) if description.meaning)
    return [description for description in found if description.word]


def described_reasons(*patterns: str) -> list[Description]:
    """Return the constants whose docstring says what to do, in alphabetical order."""
    reasons = [found for found in described_constants(*patterns, containing=ADVICE) if found.advice]
    return sorted(reasons, key=lambda reason: reason.word)


def members(enum: type[Enum]) -> list[Description]:
    """Return all members of an enum. The meaning is empty if a member has no docstring."""
    module = _parse(Path(inspect.getfile(enum)))
    (definition,) = [node for node in module.body if isinstance(node, ast.ClassDef) and node.name == enum.__name__]
    return list(_assignments(definition.body))


def described_members(enum: type[Enum]) -> list[Description]:
    """Return all members of an enum. One without a docstring is an error."""
    found = members(enum)
    if missing := [member.word for member in found if not member.meaning]:
        raise ValueError(f"these members of {enum.__name__} need a docstring: {missing}")
    return found


@cache
def _parse(path: Path) -> ast.Module:
    return ast.parse(path.read_text(encoding="utf-8"))


def _assignments(statements: Sequence[ast.stmt]) -> Iterator[Description]:
    for statement, following in zip_longest(statements, statements[1:]):
        if isinstance(statement, ast.Assign | ast.AnnAssign):
            paragraphs = [" ".join(paragraph.split()) for paragraph in _docstring(following).split("\n\n")]
            advice = next((paragraph for paragraph in paragraphs if paragraph.startswith(ADVICE)), "")
            yield Description(_word(statement.value), paragraphs[0], advice.removeprefix(ADVICE))


def _docstring(statement: ast.stmt | None) -> str:
    match statement:
        case ast.Expr(value=ast.Constant(value=str(text))):
            return text
    return ""


def _word(value: ast.expr | None) -> str:
    """Return a text constant, or the name with which an object such as a Taint is made."""
    match value:
        case ast.Constant(value=str(word)) | ast.Call(args=[ast.Constant(value=str(word)), *_]):
            return word
    return ""
