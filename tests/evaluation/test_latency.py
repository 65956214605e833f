"""The parts of the experiment with real servers that need no nodes."""

import numpy as np
import pytest
import yaml

from evaluation.experiments import ResultsError
from evaluation.latency import neighbours
from evaluation.latency.arms import ARMS, bayplan_policy
from evaluation.latency.clients import OBJECTIVE, Response, figures_of
from evaluation.latency.runs import EXPERIMENT
from evaluation.recorded.traces import UsageTrace
from policies.model.loading import load


def trace_of(levels):
    return UsageTrace(use=np.repeat(np.array(levels, float)[:, None], 50, axis=1), request=np.zeros(len(levels)))


@pytest.mark.parametrize("seed", [0, 1])
def test_an_episode_overloads_each_node_in_turn_and_leaves_the_cluster_room(seed):
    trace = trace_of([100] * 6 + [5] * 13 + [np.nan])

    cores = neighbours.draw_episode(trace, seed)

    assert cores.shape == (neighbours.NEIGHBOURS, neighbours.SLOTS)
    assert cores.sum(axis=0) == pytest.approx(1.2)
    assert cores[seed::2, 0].sum() >= 0.85
    assert np.array_equal(cores, neighbours.draw_episode(trace, seed))


def test_a_trace_without_overload_is_refused(monkeypatch):
    monkeypatch.setattr(neighbours, "_TRIES", 10)

    with pytest.raises(ResultsError, match="expected the trace to have an episode of overload"):
        neighbours.draw_episode(trace_of([1] * 20), 1)


def test_a_failed_request_counts_as_slow():
    responses = [Response(OBJECTIVE / 2, ok=True)] * 2 + [Response(2 * OBJECTIVE, ok=True), Response(0.0, ok=False)]

    assert (figures_of(responses)["slow"], figures_of(responses)["failed"]) == (50, 1)


def test_every_arm_runs_in_every_round_and_opens_one():
    arms = [run.settings["arm"] for run in EXPERIMENT.runs]
    rounds = [arms[first : first + len(ARMS)] for first in range(0, len(arms), len(ARMS))]

    assert all(sorted(one) == sorted(ARMS) for one in rounds)
    assert {one[0] for one in rounds} == set(ARMS)


@pytest.mark.parametrize("objective", [False, True])
def test_the_policy_is_valid(objective):
    policy = load(yaml.safe_dump(bayplan_policy("http://127.0.0.1:1", objective=objective)), file="latency").policy

    assert (policy.mode, len(policy.slos)) == ("enforce", objective)
