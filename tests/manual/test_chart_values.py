"""docs/reference/chart-values.md has every value of the chart, with its default."""

import re

import pytest
import yaml

from manual import chart_values
from tests.manifests import DEPLOY

VALUES = yaml.safe_load((DEPLOY / "chart" / "values.yaml").read_text())


def test_the_rows_add_up_to_the_charts_values():
    shown = {}
    for paths, defaults in re.findall(r"^\| (`.*?`) \| (`.*?`) \| \S", chart_values.render(), re.MULTILINE):
        for path, default in zip(re.findall("`(.*?)`", paths), re.findall("`(.*?)`", defaults), strict=True):
            *parents, key = path.split(".")
            section = shown
            for parent in parents:
                section = section.setdefault(parent, {})
            section[key] = yaml.safe_load(default)

    assert shown == VALUES


def test_a_value_without_a_comment_is_an_error():
    with pytest.raises(ValueError, match=r"page\.enabled needs a comment"):
        chart_values._rows(["# Of something else.", "layout: base", "page:", "  enabled: null"])
