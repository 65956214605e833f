"""Surges of Argo Rollouts under their real controller and the shipped admission policy. A taint asks for each move."""

import json
from contextlib import ExitStack
from types import SimpleNamespace

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from controlplane.observer import controller
from controlplane.rollouts import rollout
from tests.e2e.scenes import is_ready, node_of
from tests.e2e.services import installed
from tests.e2e.surge_runs import STARTING, bayplan, playing, policy, taint
from tests.e2e.surging import Stage, name_of

pytestmark = [pytest.mark.rollouts, pytest.mark.together, pytest.mark.usefixtures("rollouts_controller")]
SETTINGS = {
    "surge": {"enabled": True, "argoRollouts": True},
    "misplacedFor": "0s",
    "limits": [{"scope": "workload", "max": 1, "window": "10m"}],  # the cases run side by side
}


@pytest.fixture
def stage(plane):
    with installed(plane), ExitStack() as stack:
        yield Stage(SimpleNamespace(scene=SimpleNamespace(plane=plane), measure=lambda *_, **__: None), stack)


def deploy(case, replicas=1, **spec):
    case.deploy(replicas, make=rollout, spec=spec, schedulerName="default-scheduler")
    wait_healthy(case)
    return case


def path_of(case):
    return f"/apis/argoproj.io/v1alpha1/namespaces/{case.app}/rollouts/{case.app}"


def wait_healthy(case):
    case.wait(lambda: case.api.get(path_of(case))["status"]["phase"] == "Healthy", "a healthy Rollout")


def fewest_ready(case):
    """Return the lowest number of Ready pods since the first was Ready."""
    ready, counts = {}, []
    for change in case.changes("Pod"):
        ready[name_of(change.body)] = is_ready(change.body)
        counts.append(sum(ready.values()))
    return min(counts[counts.index(1) :])


def moves(case):
    deploy(case, strategy={"canary": {"stableMetadata": {"labels": {"role": "stable"}}}}).budget(minAvailable=1)
    taint(case)
    new = case.replacement()
    case.scene.plane.kubectl("drain", case.source, "--dry-run=client")
    case.probe(new)
    assert case.ended()["phase"] == "Done"
    case.settle(1)
    wait_healthy(case)
    assert node_of(case.pods()[0]) != case.source
    assert {(call.resource, call.name) for call in case.writes()} == {("pods", name_of(case.old))}


def is_updated(case):
    taint(deploy(case))
    case.replacement()
    case.api.patch(path_of(case), {"spec": {"template": {"metadata": {"labels": {"release": "2"}}}}})
    assert case.ended()["cause"] == "workload-changed"
    case.wait(lambda: case.make_ready() and case.current() is None, "the update")
    case.settle(1)
    assert "release" in case.pods()[0]["metadata"]["labels"]


def stays(case, reason):
    taint(case)
    case.wait_refused(reason)
    assert (case.writes(), case.records()) == ([], [])
    return reason


def is_blue_green(case):
    return stays(deploy(case, strategy={"canary": None, "blueGreen": {"activeService": case.app}}), "plain canary")


def has_a_scaled_budget(case):
    deploy(case).budget(maxUnavailable=1)
    return stays(case, "replicas twice")


def test_only_a_plain_canary_moves_and_none_has_a_gap(stage):
    file = stage.plane.run.write("rollouts-policy.yaml", yaml.safe_dump(policy(**SETTINGS)))
    options = f"--kubeconfig={stage.plane.admin_kubeconfig}", f"--policy={file}", "--output=json"
    plays = [is_blue_green, has_a_scaled_budget, moves, is_updated]

    with playing(stage, plays, **SETTINGS, readyFor="3s") as played:
        assert [fewest_ready(case) for case, _ in played] == [1] * len(plays)
        for case, reason in played[:2]:
            printed = CliRunner().invoke(main, ["explain", "pod", f"{case.app}/{name_of(case.old)}", *options]).stdout
            assert reason in json.loads(printed)["eviction"]["surge"]["whyNot"]


def test_a_late_undo_removes_only_the_replacement(stage):
    def lands(case):
        before = {*map(name_of, deploy(case, 3, **STARTING).pods())}
        taint(case)
        assert is_ready(case.replacement())
        return before

    with playing(stage, [lands], **SETTINGS, readyFor="5m") as ((case, before),):
        bayplan(stage, "pause")
        try:
            assert case.ended()["phase"] == "Undone"
            case.settle(3)
            assert {*map(name_of, case.pods())} == before
            assert controller(case.current()) == controller(case.old)
            assert case.current()["metadata"]["labels"] == case.old["metadata"]["labels"]
        finally:
            bayplan(stage, "resume", "--wait=0")
