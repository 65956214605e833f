"""docs/assess.md shows what `assess` prints for its example, and names every column."""

import re
from pathlib import Path

from bayplan.assess.export import as_csv
from bayplan.assess.policy_text import write_policy_text
from bayplan.assess.screen import screen_lines
from demo.example_shop import assess_shop

PAGE = (Path(__file__).parents[2] / "docs/assess.md").read_text()


def test_the_samples_are_real():
    samples, assessment = dict(re.findall(r"(?s)```(\w+)\n(.*?)```", PAGE)), assess_shop()

    assert "\n".join(screen_lines(assessment, [])).startswith(samples["text"])
    assert write_policy_text(assessment, None).endswith(samples["yaml"])


def test_every_column_is_described():
    assert [one for one in as_csv([]).strip().split(",") if f"`{one}`" not in PAGE] == []
