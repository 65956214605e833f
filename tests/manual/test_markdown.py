"""Tables and pages in Markdown."""

from manual.markdown import page, table


def test_a_cell_stays_on_its_line_and_in_its_column():
    assert table(["name", "meaning"], [["`a|b`", "two\n    lines"]]).splitlines() == [
        "| name | meaning |",
        "|---|---|",
        r"| `a\|b` | two lines |",
    ]


def test_blocks_are_one_blank_line_apart():
    assert page(["# Title\n", "", "Text."]) == "# Title\n\nText.\n"
