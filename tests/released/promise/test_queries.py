"""A recording that a release made under a preset replays under that preset, although its queries were corrected."""

import json

import pytest

from policies.model.loading import load_preset
from sources.recordings.format import query_digests
from tests.released import running
from tests.released.promise import verdicts

DIGESTS = {name: one["digests"] for name, one in verdicts.recorded().items() if "digests" in one}


@pytest.mark.parametrize("release", DIGESTS)
def test_every_preset_finds_its_recorded_queries(release):
    for preset, digests in DIGESTS[release].items():
        found = query_digests(load_preset(preset).policy, recorded=digests.values())
        if "memory.cache" not in digests:
            found.pop("memory.cache", None)  # a replay does without it
        assert found == digests, preset


@pytest.mark.expects_blind("cpu.pressure: gave no series")  # the recording has no pressure
def test_replay_misses_no_query_of_a_released_recording(tmp_path):
    text, digests = (running.INPUTS / "recording-119573ae.jsonl").read_text(), DIGESTS["119573ae"]["recommended"]
    first, _, rest = text.partition("\n")
    header = json.loads(first)
    for digest, name in header["queries"].items():
        rest = rest.replace(digest, digests[name])
    header["queries"] = {digest: name for name, digest in digests.items()}
    file = tmp_path / "recording.jsonl"
    file.write_text(f"{json.dumps(header)}\n{rest}")

    result = running.run(f"replay {file} --policy recommended")

    assert result.exit_code == 0, result.output
    assert "not recorded:" not in result.output
