"""docs/assess.md shows what `assess` prints for its example, and names every column."""

import re
from pathlib import Path

from bayplan.assess.export import as_csv
from bayplan.assess.policy_text import write_policy_text
from bayplan.assess.screen import screen_lines
from bayplan.assess.values_text import write_values_text
from demo.example_shop import assess_shop

PAGE = (Path(__file__).parents[2] / "docs/assess.md").read_text()


def test_the_samples_are_real():
    (screen, values, policy), assessment = re.findall(r"(?s)```\w+\n(.*?)```", PAGE), assess_shop()

    assert "\n".join(screen_lines(assessment, [])).startswith(screen)
    assert write_policy_text(assessment, None).endswith(policy)
    assert write_values_text(assessment, None, registry="registry.example/team").endswith(values)


def test_every_column_is_described():
    assert [one for one in as_csv([]).strip().split(",") if f"`{one}`" not in PAGE] == []
