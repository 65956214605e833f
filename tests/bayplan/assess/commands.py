"""Fixtures that run `bayplan assess` on saved objects, and a reader of the values that it writes."""

import json
from pathlib import Path

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from policies.model.loading import load
from sources.prometheus.responses import Series
from tests.bayplan.assess.objects import NAMES
from tests.builders import NOW
from tests.raw import raw_dump

FILE, REGISTRY = Path("values.yaml"), "--registry=r.example:5000/team"


@pytest.fixture
def assess(tmp_path, monkeypatch):
    """Assess files. Any Prometheus has every series of every node, and is never connected to."""
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)
    monkeypatch.chdir(tmp_path)
    answer = [Series({"node": name}) for name in NAMES]
    for method in ("instant", "range"):
        monkeypatch.setattr(f"sources.prometheus.client.PrometheusSource.{method}", lambda *_: answer)

    def run(objects, *options):
        (file := tmp_path / "saved.json").write_text(json.dumps(raw_dump(objects)))
        words = ["assess", str(file), "-ojson", "--past=1h", *options]
        found = json.loads(CliRunner().invoke(main, words, catch_exceptions=False).stdout)
        assert not load(found["policy"], file="p").policy.acts
        return found | {"next": "\n".join(found["next"]), "warnings": "\n".join(found["layout"]["warnings"])}

    return run


@pytest.fixture
def write(tmp_path, monkeypatch):
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)
    monkeypatch.chdir(tmp_path)

    def run(objects, *options, code=0):
        Path("saved.json").write_text(json.dumps(raw_dump(objects)))
        result = CliRunner().invoke(main, ["assess", "saved.json", f"--write-values={FILE}", *options])
        assert result.exit_code == code, result.output
        return result

    return run


def written():
    return yaml.safe_load(FILE.read_text())
