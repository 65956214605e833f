"""A measured figure stands on one page of docs/measurements/, so that a new run leaves no stale copy.

Only the README repeats figures, and `test_readme.py` compares those with their pages.
"""

import re
from pathlib import Path

import pytest

DOCS = Path(__file__).parents[2] / "docs"
MEASUREMENTS = sorted(DOCS.glob("measurements/*.md"))
_NUMBER = r"\d+(?:[.,]\d+)*"
# The shapes that results have. A plain "30 s" or "90%" is as often a setting, so it is not looked for.
_SHAPES = (
    rf"{_NUMBER} of \d\d+(?:,\d+)*",
    rf"{_NUMBER} to {_NUMBER}%",
    rf"from {_NUMBER}\S* (?:\w+ )?to {_NUMBER}(?:%| m?s\b)",
    rf"{_NUMBER}% (?:less|fewer|more)",
    r"\d+\.\d+(?:%| times)",
    rf"{_NUMBER} pods a second",
)
_FIGURE = re.compile(rf"(?<![\w.,])(?:{'|'.join(_SHAPES)})")
_MARKUP = re.compile(r"```.*?```|<!--.*?-->|\*\*", re.DOTALL)
_COMMIT = re.compile(r"(?<![\w/-])(?=[a-f]*\d)(?=\d*[a-f])[0-9a-f]{7,40}(?![\w-])")


def prose(text: str) -> str:
    return _MARKUP.sub("", text)


def figures(text: str) -> set[str]:
    return set(_FIGURE.findall(prose(text)))


@pytest.mark.parametrize("page", MEASUREMENTS, ids=lambda page: page.name)
def test_no_other_page_repeats_a_measured_figure(page: Path) -> None:
    measured = figures(page.read_text())
    others = [other for other in DOCS.rglob("*.md") if other != page]

    repeated = [(other.name, figure) for other in others for figure in measured & figures(other.read_text())]

    assert repeated == []


def test_figures_are_found_through_markup_but_not_in_output() -> None:
    text = "**<!-- a -->9 to 13%<!-- /a -->**, 96 of 622, 1.5 times, from 422 to 30 ms; 90% for 5 s ```1 of 30```"

    assert figures(text) == {"9 to 13%", "96 of 622", "1.5 times", "from 422 to 30 ms"}


def test_no_page_names_a_commit() -> None:
    pages = [*DOCS.parent.glob("*.md"), *DOCS.rglob("*.md")]

    named = [(page.name, commit) for page in pages for commit in _COMMIT.findall(prose(page.read_text()))]

    assert named == []


def test_commits_are_told_from_numbers_and_names_of_pods() -> None:
    assert _COMMIT.findall("(00323e41), d7b6af3, 1690000, defaced, web-58796d544b-wr955") == ["00323e41", "d7b6af3"]
