"""The manual gives figures and limits. Its readers were never promised our goals, so it reports on none."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGES = sorted([ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("tools/bench/**/page.md")])
_TALK = re.compile(
    r"\b(?:miss(?:es|ed)?|meets?|met|reach(?:es|ed)?|short\s+of)\s+(?:\w+\s+){0,2}goals?\b"
    r"|\b(?:the|our|its)\s+goals?\s+(?:is|are|was|were|of)\b"
    r"|(?:\||^#+) goals? *(?:\||$)",
    re.IGNORECASE | re.MULTILINE,
)


def test_no_page_reports_on_our_goals() -> None:
    assert [(str(page.relative_to(ROOT)), talk) for page in PAGES for talk in _TALK.findall(page.read_text())] == []


@pytest.mark.parametrize("text", ["It misses its\ngoal.", "A missed goal", "The goal is 3 s.", "## Goals", "| goal |"])
def test_talk_of_goals_is_found(text: str) -> None:
    assert _TALK.search(text)


@pytest.mark.parametrize("text", ["A service misses its objective.", "Some goals take several moves.", "`goals.py`"])
def test_objectives_and_names_of_files_are_allowed(text: str) -> None:
    assert not _TALK.search(text)
