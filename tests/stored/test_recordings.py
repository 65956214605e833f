"""A recording that a release made under a preset replays under that preset, or under its saved copy."""

import json

import pytest
import yaml

from policies.model.loading import load, load_preset
from policies.model.presets import DEFAULT_PRESET, preset_names
from sources.recordings.format import query_digests
from tests.stored import running
from tests.stored.running import INPUTS, saved_preset

DIGESTS = yaml.load((INPUTS / "digests.yaml").read_text(), yaml.CSafeLoader)


def preset(name):
    return (load_preset(name) if name in preset_names() else load(saved_preset(name), file=name)).policy


@pytest.mark.parametrize("release", DIGESTS)
def test_every_preset_finds_its_recorded_queries(release):
    for name, digests in DIGESTS[release].items():
        found = query_digests(preset(name), recorded=digests.values())
        if "memory.cache" not in digests:
            found.pop("memory.cache", None)  # a replay does without it
        assert found == digests, f"{name}: a changed query needs an entry in policies/model/query_corrections.py"


@pytest.mark.expects_blind("cpu.pressure: gave no series")  # the recording has no pressure
def test_the_default_preset_misses_no_query_of_an_older_presets_recording(tmp_path):
    text, digests = (INPUTS / "recording-119573ae.jsonl").read_text(), DIGESTS["119573ae"]["recommended"]
    first, _, rest = text.partition("\n")
    header = json.loads(first)
    for digest, name in header["queries"].items():
        rest = rest.replace(digest, digests[name])
    header["queries"] = {digest: name for name, digest in digests.items()}
    file = tmp_path / "recording.jsonl"
    file.write_text(f"{json.dumps(header)}\n{rest}")

    result = running.run(f"replay {file} --policy {DEFAULT_PRESET}")

    assert result.exit_code == 0, result.output
    assert "not recorded:" not in result.output


@pytest.mark.expects_blind("was not measured throughout")  # it begins without history
def test_a_recording_of_the_preset_metrics_server_gives_the_move_that_its_release_found(monkeypatch):
    monkeypatch.chdir(INPUTS)
    policy = "presets-92ad70f0/metrics-server.yaml"

    result = running.run(f"replay recording-metrics-server-92ad70f0.jsonl --policy {policy} --enforce -o json")

    (run,) = json.loads(result.stdout)["runs"]
    (move,) = run["evictions"]
    assert (run["missingQueries"], run["warnings"]) == ([], [])
    assert (move["at"], move["pod"], move["destination"]) == (180, "default/web-0", "n2")
    assert move["evidence"]["node.cpu"] == pytest.approx(0.9 / 0.85)
