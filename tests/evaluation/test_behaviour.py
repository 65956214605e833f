"""What `make record-behaviour` records of a drain."""

import pytest

from evaluation.behaviour.recording import record
from evaluation.behaviour.scenes import drain
from evaluation.behaviour.seeds import scene_of


@pytest.mark.slow
def test_held_drain_is_recorded_the_same_each_time():
    seed = next(one for one in range(200) if scene_of(one) is drain)

    recording = record(seed)

    assert any(one.startswith("hold: ") for one in recording.occurred)
    assert any("denied the request" in line for line in recording.lines)
    assert recording.lines == record(seed).lines
