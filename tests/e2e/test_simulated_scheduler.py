"""The simulated kube-scheduler decides as the real one: a part of `tools/bench/simulated/results.md`."""

import pytest

from bench.simulated.playing import play
from bench.simulated.traces import filling, preempting
from controlplane import configs
from controlplane.build import Binaries
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from tests.e2e.versions import BALANCE_GAIN


@pytest.mark.needs(BALANCE_GAIN)
def test_simulated_scheduler_places_preempts_and_explains_as_the_real_one(binaries: Binaries) -> None:
    options = ControlPlaneOptions(controllers=False, scheduler=configs.without_extender())
    with ControlPlane(binaries, options) as plane:
        placing, room = (play(plane, trace) for trace in (filling(20), preempting()))

    assert len(placing.real.nodes) == 20
    assert placing.odd == []
    assert room.simulated.nodes == room.real.nodes
    assert [*room.simulated.victims] == [*room.real.victims]
    assert room.simulated.told == room.real.told
