"""A page's sample matches real output only where nothing but generated text differs."""

import pytest

from tests.samples import Sample, ValuesEdit, samples_in, sections_in, steps_in

SHOWN = ["State: acting ...", "...", "  12s ago  shop/cart-7d9c5b6f4-x2x9k  node-1 -> node-4  cpu 98%"]
PRINTED = "State: acting (enforce)\nRuns as\n\n  1m3s ago   shop/cart-5f8b7c9d64-bq7zt  node-1 -> node-4  cpu 98%\n"


def test_commands_are_read_with_their_samples():
    page = "$ prose\n```console\n$ a \\\n    b\n$ c\none\ntwo\n```\n```yaml\nd: e\n```\n```console\n$ f\n```\n"

    assert samples_in(page) == [("a b", []), ("c", ["one", "two"]), ("f", [])]


def test_edits_of_the_values_are_read_in_turn_with_the_commands():
    blocks = [
        "yaml\n# values.yaml\na: b",
        "console\n$ c",
        "yaml\nkind: Job",
        "yaml\n# values.yaml (needs the extender)\nd: e",
    ]
    page = "".join(f"```{block}\n```\n" for block in blocks)

    assert steps_in(page) == [
        ValuesEdit("a: b\n", needs_extender=False),
        Sample("c", []),
        ValuesEdit("d: e\n", needs_extender=True),
    ]


def test_a_section_ends_at_the_next_heading_of_either_level():
    page = "# Title\nlead\n## A\na\n# values.yaml\n### B\nb\n"

    assert sections_in(page) == {"A": "a\n# values.yaml\n", "B": "b\n"}


def test_generated_names_ages_and_omitted_lines_may_differ():
    assert Sample("status", SHOWN).matches(PRINTED)


@pytest.mark.parametrize(
    ("old", "new"),
    [("acting", "blind"), ("cart", "chat"), ("node-4", "node-3"), ("98", "97"), ("%", "%\nmore"), ("St", "more\nSt")],
)
def test_nothing_else_may_differ(old, new):
    assert not Sample("status", SHOWN).matches(PRINTED.replace(old, new))
