"""What the chart repeats is current. Tests that need Helm are in tests/e2e/test_chart.py."""

import re
import subprocess
import tomllib

from tests.manifests import DEPLOY, documents

CHART = DEPLOY / "chart"


def contents(folder):
    return {path.relative_to(folder): path.read_text() for path in folder.rglob("*.*")}


def test_copies_are_current(tmp_path):
    subprocess.run([DEPLOY / "refresh-chart", tmp_path], check=True)

    assert contents(CHART / "files") == contents(tmp_path), "run make docs"


def test_chart_has_the_version_of_the_package():
    (chart,) = documents(CHART / "Chart.yaml")
    project = tomllib.loads((DEPLOY.parent / "pyproject.toml").read_text())["project"]

    assert chart["version"] == chart["appVersion"] == project["version"]


def test_chart_knows_every_policy_field_that_can_be_off():
    reference = (DEPLOY.parent / "docs/reference/policy.md").read_text()
    (fields,) = re.findall(r'\$fields := "(.*)"', (CHART / "templates/_policy.tpl").read_text())
    can_be_off = re.findall(r"^\* \*\*`(\w+)`\*\* \((?:[^)]*\boff\b|.*Default:? off\b)", reference, re.MULTILINE)

    assert set(fields.split("|")) == set(can_be_off)
