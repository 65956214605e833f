"""A fixture that returns what `bayplan assess` prints. A test file imports it in place of the one in conftest.py."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from tests.bayplan.assess.clusters import listed
from tests.builders import NOW


@pytest.fixture
def assess(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("KUBECONFIG", "stale")  # files need no cluster
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)

    def run(objects, *options, code=0):
        Path("saved.json").write_text(listed(objects))
        result = CliRunner().invoke(main, ["assess", "saved.json", *options], catch_exceptions=False)
        assert result.exit_code == code, result.output
        return json.loads(result.stdout) if "-ojson" in options else result.output

    return run
