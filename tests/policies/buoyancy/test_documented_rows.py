"""The examples in docs/design/buoyancy.md are among the rows that are tested."""

import re
from pathlib import Path

import pytest

from tests.policies.buoyancy.rows import NODES

TEXT = (Path(__file__).parents[3] / "docs" / "design" / "buoyancy.md").read_text(encoding="utf-8")
LINES = re.findall(r"^\| (N\d.*)\|$", TEXT, flags=re.MULTILINE)


def shown(value):
    return "-" if value is None else f"{value:g}"


def test_the_page_has_examples():
    assert LINES


@pytest.mark.parametrize("line", LINES, ids=lambda line: line.partition(" |")[0])
def test_node_rows(line):
    name, scores, slack, buoyancy, verdict, score, oversubscribed = (cell.strip() for cell in line.split("|"))
    (row,) = [row for row in NODES if row.name == name]

    assert scores == ", ".join(shown(score) for score in row.scores)
    assert slack == ("" if row.slack is None else shown(row.slack))
    assert buoyancy == ("unknown" if row.buoyancy is None else shown(row.buoyancy))
    assert verdict == ("refused" if row.refused else "feasible")
    assert ("neutral" in score) is row.partial
    assert row.partial or int(score) == row.score
    assert oversubscribed == (row.contested or "no")
