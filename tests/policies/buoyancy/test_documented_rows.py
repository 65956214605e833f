"""The examples in docs/design/load.md are among the rows that are tested."""

import re
from pathlib import Path

import pytest

from tests.policies.buoyancy.rows import NODES

TEXT = (Path(__file__).parents[3] / "docs" / "design" / "load.md").read_text(encoding="utf-8")
LINES = re.findall(r"^\| ((?:[\d.-]+, ){2}.*)\|$", TEXT, flags=re.MULTILINE)


def shown(value):
    return "-" if value is None else f"{value:g}"


def test_the_page_has_examples():
    assert LINES


def cells_of(row):
    return [
        ", ".join(shown(score) for score in row.scores),
        "unknown" if row.buoyancy is None else shown(row.buoyancy),
        "filtered out" if row.refused else "passes",
        row.contested or "nothing",
    ]


@pytest.mark.parametrize("line", LINES, ids=lambda line: line.partition(" |")[0])
def test_node_rows(line):
    cells = [cell.strip() for cell in line.split("|")]

    assert cells in [cells_of(row) for row in NODES if row.include == "off"]
