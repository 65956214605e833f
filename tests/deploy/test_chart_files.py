"""What the chart repeats is current. Tests that need Helm are in tests/e2e/test_chart.py."""

import re
import tomllib

from manual import chart_schema
from policies.model.presets import preset_names
from tests.manifests import DEPLOY, documents

CHART = DEPLOY / "chart"


def test_chart_has_the_version_of_the_package():
    (chart,) = documents(CHART / "Chart.yaml")
    project = tomllib.loads((DEPLOY.parent / "pyproject.toml").read_text())["project"]

    assert chart["version"] == chart["appVersion"] == project["version"]


def test_schemas_and_presets_are_current():
    for path, text in chart_schema.render(DEPLOY).items():
        assert path.read_text() == text, "run make docs"


def test_chart_has_no_preset_that_the_command_lacks():
    assert {path.stem for path in (CHART / "files/presets").iterdir()} == {*preset_names()}


def test_changelog_names_this_version():
    version = documents(CHART / "Chart.yaml")[0]["version"]

    assert re.search(r"(?m)^## (\d\S*)", (DEPLOY.parent / "CHANGELOG.md").read_text())[1] == version
