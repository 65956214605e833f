"""The experiment in autoscaled clusters measures what its table says."""

from dataclasses import replace

import numpy as np
import pytest

from evaluation.autoscaled.playing import AutoscaledCluster, play
from evaluation.autoscaled.workloads import RecordedWorkload, draw_workloads
from evaluation.recorded.traces import SLOTS_PER_DAY, UsageTrace
from policies.values.cluster import CLOSED_TAINT

SINGLE = RecordedWorkload(name="single", request=1, replicas=1, demand=np.ones(20))


def test_autoscaled_services_follow_the_series_with_a_daily_rhythm():
    slots = np.arange(2 * SLOTS_PER_DAY)
    periods = [SLOTS_PER_DAY, 7, 11, 13]
    trace = UsageTrace(use=np.array([2 + np.sin(2 * np.pi * slots / one) for one in periods]), request=np.zeros(4))

    services = [one for one in draw_workloads(trace, pods=100, days=2, use=1, seed=1) if one.max_replicas]

    assert 50 <= sum(one.max_replicas / 2 for one in services) < 62
    assert all(one.demand[:SLOTS_PER_DAY] == pytest.approx(one.demand[SLOTS_PER_DAY:]) for one in services)


def test_a_node_that_goes_before_the_load_returns_counts_as_bought_again():
    demand = np.array([*[14] * 5, *[2] * 5, *[14] * 2], float)
    service = RecordedWorkload(name="web", request=4, replicas=5, max_replicas=10, demand=demand)

    figures = play([service], None, past=5, slots=7, seed=1)

    assert (figures["nodes_removed"], figures["bought_again"]) == (1, 1)
    assert figures["pending_pod_seconds"] == pytest.approx(2 * 130, abs=30)
    assert figures["fewest_node_hours"] < figures["node_hours"] < 2 * 35 / 60


@pytest.mark.parametrize(("closed", "seconds"), [(False, (32, 32)), (True, (64, 0))])
def test_a_gap_is_charged_to_bayplan_unless_the_autoscaler_alone_caused_it(closed, seconds):
    played = AutoscaledCluster([SINGLE, replace(SINGLE, name="drained")], seed=1)
    played.play(1)
    node, taint = played.cluster.server.find("nodes", "node-1"), {"key": CLOSED_TAINT.key, "effect": "NoSchedule"}
    if closed:
        played.cluster.server.put(node | {"spec": {"taints": [taint]}}, node)
    for pod in played.cluster.server.all("pods"):
        if pod["metadata"]["labels"]["app"] == "drained":
            played.autoscaler.log.evicted.add(pod["metadata"]["uid"])
        played.cluster.server.remove("pods", pod["metadata"]["name"], pod["metadata"]["namespace"])
    played.play(1)

    totals = played.meter.totals(played.cluster.clock.monotonic())
    assert (totals["bayplan_gap_seconds"], totals["autoscaler_gap_seconds"]) == seconds
