"""The replay behind the benchmark's row on kept room."""

import pytest

from bench.placements.rows.room import GPU, RecordedPod, compare
from policies.model.plan import DAY
from tests.builders import GIB, make_node, make_resources


@pytest.mark.slow
def test_a_move_lets_a_large_pod_start_that_waits_otherwise():
    nodes = [make_node(name, cpu=128_000, memory=768 * GIB, extended={GPU: 8}, created_at=0.0) for name in "ab"]
    lives = [(1, 0, 2 * DAY), (7, 1, 100), (2, 2, 2 * DAY), (8, DAY, 2 * DAY)]
    trace = [RecordedPod(f"p{gpus}", make_resources(cpu=1000, pods=1, **{GPU: gpus}), *life) for gpus, *life in lives]

    result = compare("two nodes", nodes, trace, begins=0.0)

    assert result.seen.startswith("1.0 moves a day, 0 invalid; 1 of 1 start at once")
    assert result.remarks.startswith("extender alone, without moves: 0;")
