"""A scenario's services: their curves, objectives, releases and first nodes."""

import pytest
import yaml

from evaluation.recorded.strategies import preset
from policies.model.document import PolicyErrors
from simulator.samples import running
from simulator.scenarios.model import read_scenario
from simulator.scenarios.trial import ScenarioTrial
from tests.simulator.scenarios.trials import run, shipped

LATENCY = {"idle": "30ms", "atMost": "100ms"}


@pytest.fixture
def trial_of(tmp_path):
    def build(*events, policy="recommended-v2", **web):
        head = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "duration": "1m", "nodes": {"count": 2}}
        workloads = [{"name": "web", "replicas": 1, "latency": LATENCY} | web]
        (file := tmp_path / "s.yaml").write_text(yaml.safe_dump(head | {"workloads": workloads, "events": events}))
        return ScenarioTrial(read_scenario(file), preset(policy), installed=False)

    return build


@pytest.mark.parametrize(("curve", "missed"), [(None, 60), ("redis", 0), ("redis-low-requests", 60)])
def test_latency_follows_the_named_curve(trial_of, curve, missed):
    trial = trial_of(usage={"cpu": 11}, latency=LATENCY | {"curve": curve})

    assert run(trial).measures["missedObjectivePodSeconds"] == missed
    assert (max(trial.cluster.scraper.scrapes[-1].values["latency"].values()) > 0.1) == bool(missed)


def test_slowdowns_multiply_and_end(trial_of):
    events = ({"at": at, "for": "30s", "slowDown": {"workload": "web", "by": 2}} for at in ("5s", "20s"))

    assert run(trial_of(*events)).measures["missedObjectivePodSeconds"] == 15


@pytest.mark.parametrize(("kind", "has_gap"), [("Deployment", False), ("StatefulSet", True)])
def test_a_rollout_replaces_the_pod(trial_of, kind, has_gap):
    trial = trial_of({"at": "0s", "rollOut": "web"}, kind=kind)
    (before,) = trial.cluster.server.all("pods")

    outcome = run(trial)

    (after,) = trial.cluster.server.all("pods")
    assert after["metadata"]["uid"] != before["metadata"]["uid"]
    assert bool(outcome.measures["belowWantedWorkloadSeconds"]) == has_gap


def test_pods_start_on_the_named_nodes_in_turn(trial_of):
    pods = running(trial_of(replicas=4, startOn=["node-2", "node-2", "node-1"]).cluster.server.peek("pods"))

    assert [pod.node for pod in pods] == ["node-2", "node-2", "node-1", "node-2"]


@pytest.mark.parametrize(
    ("policy", "own", "added", "slos"),
    [
        ("recommended-v2", {}, "p99 <= 100ms", 0),
        ("recommended-v2", {"bayplan.dev/latency": "sensitive"}, None, 0),
        ("paper", {}, None, 1),
    ],
)
def test_an_objective_becomes_an_annotation_where_that_counts(trial_of, policy, own, added, slos):
    trial = trial_of(policy=policy, annotations=own)

    annotations = trial.cluster.server.all("deployments")[0]["metadata"].get("annotations", {})
    assert (annotations.get("bayplan.dev/latency"), len(trial.policy.slos)) == (added, slos)


@pytest.mark.parametrize(
    ("event", "web", "message"),
    [
        ({"rollOut": "web"}, {"latency": LATENCY | {"curve": "envoy"}}, "curve: expected one of nginx, redis"),
        ({"rollOut": "web"}, {"startOn": ["node-3"]}, "expected node-1 to node-2, got 'node-3'"),
        ({"rollOut": "web"}, {"kind": "StatefulSet", "strategy": "Recreate"}, "expected RollingUpdate"),
        ({"rollOut": "api"}, {}, "rollOut: expected web, got 'api'"),
        ({"rollOut": "web", "for": "5s"}, {}, "cannot be undone"),
        ({"slowDown": {"workload": "web", "by": 2}}, {"latency": None}, "expected a workload with a `latency`"),
    ],
)
def test_mistakes_are_named(trial_of, event, web, message):
    with pytest.raises(PolicyErrors, match=message):
        trial_of({"at": "0s"} | event, **web)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "moved"), [("slow-service", "reports"), ("noisy-neighbour", "frontend")])
def test_the_default_policy_protects_a_service(name, moved):
    outcome = run(shipped(name, duration=420))

    assert ([one.workload.name for one in outcome.evictions], outcome.warnings) == ([moved], [])
