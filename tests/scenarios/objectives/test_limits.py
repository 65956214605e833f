"""The shipped services neither place nor consolidate a service into missing its objective."""

import pytest
import yaml

from bayplan.policy.command import load_preset
from bayplan.trials.commands import _consolidating, _enforcing
from simulator.scenarios.model import read_scenario
from simulator.scenarios.trial import ScenarioTrial
from tests.simulator.scenarios.trials import run

pytestmark = pytest.mark.slow


def workload(name, replicas, cores, *, request=None, tolerates=None):
    sizes = {"name": name, "replicas": replicas, "requests": {"cpu": request or cores}, "usage": {"cpu": cores}}
    latency = tolerates and {"latency": {"idle": "30ms", "atMost": f"{30 / (1 - tolerates) ** 1.5:.0f}ms"}}
    return sizes | (latency or {})


def play(folder, policy, **scenario):
    path = folder / "scenario.yaml"
    path.write_text(yaml.safe_dump({"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", **scenario}))
    return run(ScenarioTrial(read_scenario(path), _enforcing(policy), installed=True))


def play_scale_ups(folder, *replicas, duration):
    """Scale `heavy` up beside the service `db`, whose node has the fewest requests and tolerates one such pod."""
    events = [
        {"at": f"{360 + 10 * step}s", "scale": {"workload": "heavy", "replicas": count}}
        for step, count in enumerate(replicas)
    ]
    return play(
        folder,
        load_preset("recommended-v2").policy,
        duration=duration,
        nodes={"count": 4, "cpu": 16},
        workloads=[
            workload("db", 1, 5, request=1, tolerates=0.55),
            workload("quiet", 3, 5),
            workload("heavy", 1, 2, request="100m"),
        ],
        events=events,
    )


def test_heavy_pods_spare_the_service_on_the_least_requested_node_while_they_keep_their_spread(tmp_path):
    outcome = play_scale_ups(tmp_path, 2, 3, 4, 5, 6, 7, duration="9m")

    assert (outcome.measures["missedObjectivePodSeconds"], len(outcome.evictions)) == (0, 0)


def test_burst_of_heavy_pods_keeps_its_spread_and_a_move_then_relieves_the_service(tmp_path):
    outcome = play_scale_ups(tmp_path, 10, duration="15m")

    assert [(move.workload.name, move.rule) for move in outcome.evictions] == [("heavy", "objectives")]


@pytest.mark.parametrize(("tolerates", "moves"), [(0.7, False), (0.82, True)])
def test_service_is_consolidated_only_as_far_as_it_tolerates(tmp_path, tolerates, moves):
    outcome = play(
        tmp_path,
        _consolidating(load_preset("recommended-v2").policy),
        duration="20m",
        nodes={"count": 6, "cpu": 16},
        autoscaler={"maxNodes": 10},
        workloads=[workload("web", 6, 1, tolerates=tolerates), workload("search", 24, 2)],
    )

    assert (outcome.measures["missedObjectivePodSeconds"], bool(outcome.evictions)) == (0, moves)
