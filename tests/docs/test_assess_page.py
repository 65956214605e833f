"""docs/assess.md shows what `assess` prints for its example, and "Formats" names every column."""

import re
from pathlib import Path

from bayplan.assess.export import as_csv
from bayplan.assess.screen import screen_lines
from demo.example_shop import assess_shop

DOCS = Path(__file__).parents[2] / "docs"


def test_the_samples_are_real():
    beginning, movable_pods = re.findall(r"(?s)```text\n(.*?)```", (DOCS / "assess.md").read_text())

    screen = "\n".join(screen_lines(assess_shop(), []))

    assert screen.startswith(beginning)
    assert movable_pods in screen


def test_every_column_is_described():
    formats = (DOCS / "reference/formats.md").read_text()

    assert [column for column in as_csv([]).strip().split(",") if f"`{column}`" not in formats] == []
