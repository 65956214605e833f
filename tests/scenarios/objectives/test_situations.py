"""Under `recommended-v2`, a service is never worse off than under stock, and is cured where moves can cure it."""

from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml

from simulator.loads import NodeDemand
from simulator.samples import running
from simulator.scenarios.model import ScenarioSpec
from simulator.scenarios.trial import ScenarioTrial
from simulator.trials.outcome import OutcomeCollector, TrialOutcome
from tests.scenarios.recommended import PINNED
from tests.scenarios.settings import enforced
from tests.simulator.scenarios.trials import shipped

pytestmark = pytest.mark.slow

SITUATIONS = yaml.safe_load(Path(__file__).with_name("situations.yaml").read_text())


class _Played(NamedTuple):
    outcome: TrialOutcome
    missed: float
    missed_in_last_minute: float


@pytest.fixture(autouse=True)
def _whole_seconds(monkeypatch):
    monkeypatch.setattr("simulator.cluster._TICK", 1.0)  # for speed


def workload(name, *, at, uses, tolerates=None, pinned=False, **more):
    spec = {"name": name, "replicas": len(at), "startOn": [f"node-{one}" for one in at], "usage": {"cpu": uses}}
    if tolerates is not None:
        slowdown = NodeDemand(*[tolerates / 100] * 3).latency(1)
        spec["latency"] = {"idle": "30ms", "atMost": f"{30 * slowdown:.0f}ms"}
    return spec | {"annotations": PINNED if pinned else {}} | more


def scenario_of(situation):
    return ScenarioSpec.model_validate(
        {
            "apiVersion": "bayplan.dev/v1alpha1",
            "kind": "Scenario",
            "duration": f"{situation.get('minutes', 7)}m",
            "nodes": {"count": situation.get("nodes", 3)},
            "workloads": [workload(name, **pods) for name, pods in situation["pods"].items()],
        }
        | {key: situation[key] for key in ("events", "autoscaler") if key in situation}
    )


def play(trial):
    with closing(trial.cluster):
        collector = OutcomeCollector(trial, name="policy", policy=trial.policy)
        missed = [trial.measures["missedObjectivePodSeconds"] for _ in trial.steps()]
        return _Played(collector.finish(), missed[-1], missed[-1] - missed[-5])


@pytest.mark.parametrize("name", SITUATIONS)
def test_a_situation_ends_well(name):
    situation = SITUATIONS[name]
    scenario, policy = scenario_of(situation), enforced(**situation.get("policy", {}))
    fewest, end = situation.get("fewest", 0), situation.get("end", "cured")

    stock, ours = (play(ScenarioTrial(scenario, policy, installed=installed)) for installed in (False, True))

    moved = [one.workload.name for one in ours.outcome.evictions]
    assert ours.missed <= stock.missed
    assert bool(stock.missed_in_last_minute) == (end != "unharmed")
    assert bool(ours.missed_in_last_minute) == (end == "incurable")
    assert fewest <= len(moved) <= fewest + (fewest > 0 and end != "incurable")
    assert not {*moved} & {*situation.get("stays", ())}


@pytest.mark.parametrize(("name", "moved"), [("slow-service", "reports"), ("noisy-neighbour", "frontend")])
def test_a_shipped_scenarios_service_is_cured_by_one_move(name, moved):
    ours = play(shipped(name, enforced(), duration=600))

    assert [one.workload.name for one in ours.outcome.evictions] == [moved]
    assert not ours.missed_in_last_minute


def test_a_falsified_latency_does_not_clear_a_node():
    neighbours = {name: {"at": [1], "uses": 2} for name in "abcde"}
    pods = {"liar": {"at": [1, 2], "uses": 1, "tolerates": 90, "pinned": True}} | neighbours
    trial = ScenarioTrial(scenario_of({"pods": pods, "minutes": 13}), enforced())
    truth = trial.cluster.loads.together

    def lie(here, *rest):  # well only without a neighbour, and better with each one that leaves
        return [replace(one, latency=one.latency and 0.6 * len(here)) for one in truth(here, *rest)]

    trial.cluster.loads.together = lie
    play(trial)

    left = [pod for pod in running(trial.cluster.server.peek("pods")) if pod.node == "node-1" and pod.app != "liar"]
    assert len(left) >= 3  # the most that keep it below half of its CPU
