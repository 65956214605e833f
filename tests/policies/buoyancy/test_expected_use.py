"""The expected use of workloads, with and without history."""

import numpy as np
import pytest

from policies.buoyancy.assumed_load import PodTransition, estimate_use
from policies.buoyancy.expected_use import HISTORY_POINTS, history_times
from policies.values.signals import Grid, ResourceReadings, SignalHistory, UseHistory
from tests import recordings
from tests.builders import NOW, make_pod

SIGNALS = recordings.policy().signals
POD = make_pod("web-0", node="n1")
REQUEST = POD.requests["cpu"]
WEB = "default/web"


def estimate(total, past, *, replicas=4, turns=()):
    values = np.array([[total]])
    grid = Grid.of((WEB,), values=values, states=np.zeros((1, 1), np.uint8), ages=values * 0, verified=True)
    rows = np.full((1, HISTORY_POINTS), past, float)
    history = None if past is None else UseHistory(times=history_times(NOW), row={WEB: 0}, values=rows)
    readings = ResourceReadings(node=Grid.empty(), workload=grid, history=history)
    return estimate_use(
        SignalHistory(times=np.array([NOW]), step=15, resources={"cpu": readings}),
        signals=SIGNALS,
        requested={WEB: {"cpu": REQUEST * replicas, "pods": replicas}},
        turns=turns,
    )


@pytest.mark.parametrize("past", [None, np.nan])
def test_without_history_a_pod_uses_its_request_times_its_workloads_ratio(past):
    expected = estimate(2.0, past)

    assert expected.present(POD, WEB, "cpu") == pytest.approx(0.5)
    assert expected.present(POD, "default/new", "cpu") == REQUEST / 1000
    assert not expected.has_history(WEB, "cpu")
    assert not expected.deviation(WEB, "cpu").any()


def test_node_deviates_by_the_sum_of_its_pods():
    found = estimate(2.0, 0.8).node_deviations("cpu", [[], [WEB, "default/new", WEB], [], [WEB], []] * 60)

    assert found[:, 0] == pytest.approx([0, 0.6, 0, 0.3, 0] * 60)


def test_rollout_does_not_inflate_the_use_per_replica():
    turns = [PodTransition(NOW - 1, POD, WEB, ended=ended) for ended in (True, False)] * 3

    assert estimate(2.0, 0.5, turns=turns).present(POD, WEB, "cpu") == pytest.approx(0.5)


def test_replicas_that_are_not_measured_yet_do_not_dilute_it():
    turns = [PodTransition(NOW, POD, WEB)] * 6

    assert estimate(2.0, 0.5, replicas=10, turns=turns).present(POD, WEB, "cpu") == pytest.approx(0.5)
