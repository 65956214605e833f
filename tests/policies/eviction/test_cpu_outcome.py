"""A pod had 3 cores beside neighbours with 5, and has moved to another node of 8 cores."""

from dataclasses import replace

import pytest

from policies.buoyancy.cpu_waits import NodeCpu, PodCpu
from policies.eviction.cpu_outcome import AfterMove, describe_outcome, judge_outcome
from policies.values.evictions import Landing, as_evidence
from policies.values.resources import Resources
from tests.builders import make_pod
from tests.policies.situations import make_record

EVIDENCE = as_evidence(had_cores=3.0, others_got=5.0, cpu_waits=0.3)
MOVE = make_record("web-9", landing=Landing.MOVED, replacement="web-0", landed_on="n2", evidence=EVIDENCE)
LIMITED = PodCpu(make_pod("limited", cpu=500, limits=Resources({"cpu": 1000})), 0.4)
BUSY = PodCpu(make_pod("busy", cpu=4000), 6.5)
WORSE = "the pod got 1.5 cores on n2, instead of 3 before"
NO_GAIN = "no pod got more CPU, or waited less"


def outcome(cores, *, use, waits=None, beside=(), pressure=None, source=(0.7, 5.5, 0.05), **more):
    source_use, others_got, source_waits = source
    after = AfterMove(
        source=NodeCpu(cores=8, use=source_use, pods=[PodCpu(make_pod("base", cpu=4000), others_got)]),
        destination=NodeCpu(cores=8, use=use, pods=[PodCpu(make_pod(cpu=1000), cores, pressure), *beside]),
        source_waits=source_waits,
        destination_waits=waits,
        **more,
    )
    figures = judge_outcome(MOVE, after, went_back=False)
    return describe_outcome(replace(MOVE, verification=replace(MOVE.verification, after=figures)))


@pytest.mark.parametrize(
    ("seen", "expected"),
    [
        pytest.param({"use": 0.2, "waits": 0.6}, WORSE, id="stolen time counts as idle"),
        pytest.param({"use": 1.0}, WORSE, id="stolen time counts as usage"),
        pytest.param({"use": 1.0, "is_first": False}, WORSE, id="the credits end later"),
        pytest.param({"use": 0.2}, WORSE, id="no pressure is measured"),
        pytest.param({"use": 1.0, "waits": 0.4, "beside": [BUSY]}, WORSE, id="the node is full"),
        pytest.param({"use": 1.0, "waits": 0.4, "beside": [BUSY], "is_first": False}, None, id="it fills up later"),
        pytest.param({"use": 0.2, "waits": 0.0}, None, id="it wants less"),
        pytest.param({"use": 0.2, "siblings": [1.4, 1.6]}, None, id="its siblings want less too"),
        pytest.param({"use": 0.2, "is_first": False}, None, id="it wants less later"),
        pytest.param({"use": 0.25, "waits": 0.4, "beside": [LIMITED], "pressure": 0.03}, None, id="a throttled pod"),
        pytest.param({"use": 0.25, "waits": 0.6, "beside": [LIMITED], "pressure": 0.5}, WORSE, id="both wait"),
    ],
)
def test_a_pod_that_uses_half_as_much_is_worse_off_only_if_it_waits(seen, expected):
    assert outcome(1.5, **seen) == expected


@pytest.mark.parametrize(
    ("cores", "source", "expected"),
    [
        pytest.param(3.0, (1.0, 5.0, 0.3), NO_GAIN, id="the source stays full"),
        pytest.param(3.0, (0.7, 5.0, 0.3), NO_GAIN, id="it waits as before"),
        pytest.param(3.0, (0.7, 5.0, 0.05), None, id="it waits less"),
        pytest.param(3.0, (1.0, 7.0, 0.3), None, id="a neighbour gets more"),
        pytest.param(3.6, (1.0, 5.0, 0.3), None, id="the pod gets more"),
    ],
)
def test_a_move_has_helped_only_if_some_pod_is_better_off(cores, source, expected):
    assert outcome(cores, use=0.45, waits=0.0, source=source) == expected
