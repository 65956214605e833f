"""The scenarios of the simulator's speed table do the work that the table says, at a small size."""

from dataclasses import replace
from functools import partial

import pytest

from bench.simulated import speed
from simulator.traces.generator import Shape


@pytest.mark.slow
def test_the_hot_node_of_the_steady_cluster_loses_a_pod():
    cost = speed.cost(replace(speed.SCENARIOS[0], build=partial(speed.steady, 4), lasts=330))
    assert cost.bound == cost.evicted >= 1


@pytest.mark.slow
@pytest.mark.expects_blind("cpu.node: gave no series")  # the benchmark starts before the first scrape
def test_the_pods_of_a_trace_are_bound():
    cost = speed.cost(replace(speed.SCENARIOS[1], build=partial(speed.traced, Shape(nodes=4)), lasts=30))
    assert cost.bound >= 15


def test_a_target_is_missed_by_time_or_by_memory():
    met = speed.Cost(set_up=1, run=120, memory=1024, bound=0, evicted=0)
    costs = met, replace(met, run=121), replace(met, memory=1025)
    assert ["missed" in speed.table([(speed.SCENARIOS[2], one)]) for one in costs] == [False, True, True]
