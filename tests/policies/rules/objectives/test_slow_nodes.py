"""A node on which one service is slow at low load is chosen last, and noise makes no suspect."""

import pytest

from tests.policies.rules.objectives.looks import learned, look, proposed
from tests.policies.rules.worlds import steady, victims


@pytest.mark.parametrize(
    ("looks", "nodes"),
    [
        pytest.param([look([0.06], api=[-1.0])], ["n0"], id="a single replica on a quiet node"),
        pytest.param([look([0.06, 0.8], api=[-1.0, -1.0])], ["n0"], id="its sibling misses on a busy one"),
        pytest.param([look([0.6, 0.6], api=[-1.0, 0.5])], ["n0"], id="far slower than usual at that load"),
        pytest.param([look([0.8, 0.2], api=[-1.0, 0.7])], [], id="load explains it"),
        pytest.param([look([0.06, 0.2], api=[-1.0, -1.0])], [], id="slow on every quiet node"),
        pytest.param([look([0.06], api=[-1.0]), look([0.06], api=[0.5])], [], id="it has recovered"),
        pytest.param([look([0.06], api=[-1.0]), look([0.06], api=[None])], ["n0"], id="it has left"),
        pytest.param([look([0.06], api=[-1.0]), *[look([0.06], api=[None])] * 60], [], id="it left an hour ago"),
    ],
)
def test_one_slow_service_is_a_hint_against_its_node(looks, nodes):
    known = learned(*looks)

    assert [*known.slow_for_one] == nodes
    assert not known.suspects


def test_two_services_that_are_always_near_their_objective_make_no_suspect():
    use = [0.3, 0.3, 0.75]
    small_miss = [*steady(0.15, 20), *steady(-0.1, 20)]
    usual = look(use, web=[0.15] * 3, api=[0.15] * 3)
    noisy = look(use, web=[small_miss, 0.3, 0.15], api=[small_miss, 0.3, 0.15])
    looks = [*[usual] * 20, *[noisy] * 5]

    assert not learned(*looks).suspects
    assert victims(proposed(*looks)) == []


@pytest.mark.parametrize(("slack", "tries"), [(-0.2, True), ([*steady(0.3, 20), *steady(-0.2, 20)], False)])
def test_a_replica_that_is_only_somewhat_slower_must_stay_so_for_ten_minutes(slack, tries):
    use = [0.3, 0.3]
    looks = [*[look(use, web=[0.3, 0.3])] * 10, *[look(use, web=[slack, 0.3])] * 5]

    assert victims(proposed(*looks)) == [["web-0"]] * tries
