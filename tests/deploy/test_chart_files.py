"""What the chart repeats is current. Tests that need Helm are in tests/e2e/test_chart.py."""

import re
import subprocess
import tomllib

import pytest
from pydantic import ValidationError

from bayplan import chart_schema
from policies.model.buoyancy import Buoyancy
from policies.model.eviction import CoolDown
from policies.model.signals import Signals
from policies.model.slos import Slo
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


def test_schemas_are_current():
    for path, text in chart_schema.render(DEPLOY).items():
        assert path.read_text() == text, "run make docs"


def test_chart_compares_the_settings_that_the_model_compares():
    sections = {one.__name__: one for one in (Buoyancy, CoolDown, Signals, Slo)}
    required = {"Slo": {"name": "web", "selector": {}, "indicator": "q", "atMost": 1}}

    for name, pairs in chart_schema.NOT_BELOW.items():
        for high, low in pairs.items():
            with pytest.raises(ValidationError, match=f"{high}\n  expected at least {low}"):
                sections[name].model_validate(required.get(name, {}) | {high: 0.1, low: 0.2})


def test_every_overlay_and_the_changelog_name_this_version():
    version = documents(CHART / "Chart.yaml")[0]["version"]
    overlays = [documents(file)[0] for file in DEPLOY.rglob("kustomization.yaml")]
    images = [image for overlay in overlays for image in overlay.get("images", ())]

    assert {image["newTag"] for image in images if image["name"].startswith("bayplan-")} == {version}
    assert re.search(r"(?m)^## (\d\S*)", (DEPLOY.parent / "CHANGELOG.md").read_text())[1] == version
