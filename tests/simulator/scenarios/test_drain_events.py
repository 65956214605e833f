"""Drains by a scenario's events and by its autoscaler, with held evictions and without."""

import json
from dataclasses import replace

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.trials.commands import _enforcing
from policies.model.loading import load_preset
from simulator.scenarios.model import ScenarioSpec
from simulator.scenarios.trial import ScenarioTrial
from tests.pages import recording_in
from tests.simulator.scenarios.trials import default_trial, run

HEAD = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "nodes": {"count": 2}}


@pytest.mark.slow
def test_the_shipped_upgrade_has_downtime_and_hangs_only_without_bayplan(tmp_path):
    result = CliRunner().invoke(main, ["simulate", "node-upgrade", "-ojson", f"--html={tmp_path / 'p.html'}"])

    ours, alone = json.loads(result.stdout)["runs"]
    for key in ("noReadyPodWorkloadSeconds", "unfinishedDrains"):
        assert ours["totals"][key] == 0 < alone["totals"][key]
    assert {one["outcome"] for one in ours["heldEvictions"]} == {"replaced"}
    assert any(frame["drains"]["open"] for frame in recording_in(tmp_path / "p.html")["runs"][0]["frames"])


def test_drains_time_out_and_a_node_opens_after_the_last():
    events = [
        {"at": "0s", "for": "40s", "drain": {"node": "node-1", "timeout": "10s"}},
        {"at": "0s", "for": "20s", "drain": {"node": "node-1"}},
    ]
    parts = {"nodes": {"count": 1}, "workloads": [{"name": "web", "replicas": 1, "minAvailable": 1}], "events": events}
    scenario = ScenarioSpec.model_validate(HEAD | parts | {"duration": "45s"})
    trial = ScenarioTrial(scenario, load_preset("paper").policy, installed=False)

    cordoned = [trial.cluster.server.find("nodes", "node-1")["spec"]["unschedulable"] for _ in trial.steps()]

    assert cordoned == [True, True, False]
    assert (trial.measures["drainSeconds"], trial.measures["unfinishedDrains"]) == (30, 2)
    assert "drains.enabled is false, so no eviction waits for a replacement" in trial.warnings()


@pytest.mark.slow
@pytest.mark.parametrize(("installed", "start", "gap"), [(False, 20, 22), (True, 20, 0), (True, 100, 12)])
def test_the_autoscaler_retries_a_held_eviction_and_removes_the_node(installed, start, gap):
    workloads = [{"name": name, "replicas": 1, "readiness": {"after": f"{start}s"}} for name in "ab"]
    scenario = ScenarioSpec.model_validate(HEAD | {"duration": "165s", "autoscaler": {}, "workloads": workloads})
    policy = _enforcing(load_preset("recommended-v2").policy)
    trial = ScenarioTrial(scenario, policy, installed=installed, downtime=True)
    trial._autoscaler.group = replace(trial._autoscaler.group, unneeded_time=0)

    outcome = run(trial)

    assert (outcome.measures["nodesRemoved"], outcome.measures["nodesAdded"]) == (1, 0)
    assert outcome.measures["noReadyPodWorkloadSeconds"] == pytest.approx(gap, rel=0.2)
    assert [one.drainer for one in outcome.holds.values()] == ["cluster-autoscaler"] * installed


@pytest.mark.slow
def test_drains_leave_no_downtime_beside_consolidation_plans_and_the_autoscaler():
    workloads = [{"name": f"web-{at}", "replicas": 1} | ({"minAvailable": 1} if at % 2 else {}) for at in range(6)]
    events = [{"at": f"{130 * at}s", "for": "2m", "drain": {"node": f"node-{at}"}} for at in range(1, 5)]
    parts = {"nodes": {"count": 4}, "duration": "11m", "autoscaler": {}, "workloads": workloads, "events": events}

    outcome = run(default_trial(HEAD | parts, downtime=True))

    assert (outcome.measures["noReadyPodWorkloadSeconds"], outcome.measures["unfinishedDrains"]) == (0, 0)
    assert {one.outcome for one in outcome.holds.values()} == {"replaced"}


def test_an_unknown_node_and_a_pdb_with_both_limits_are_refused(tmp_path):
    workloads = [{"name": "web", "replicas": 1, "minAvailable": 1, "maxUnavailable": 1}]
    events = [{"at": "0s", "drain": {"node": "node-9"}}]
    (file := tmp_path / "s.yaml").write_text(yaml.safe_dump(HEAD | {"workloads": workloads, "events": events}))

    output = CliRunner().invoke(main, ["simulate", str(file)]).output

    assert "expected minAvailable or maxUnavailable, got both" in output
    assert "expected node-1 to node-2, got 'node-9'" in output
