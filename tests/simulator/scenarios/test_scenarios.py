"""The shipped scenarios do what they say, and faulty ones are reported like policies."""

from pathlib import Path

import pytest

from bayplan.trials.commands import _default_policy, _enforcing
from evaluation.stage import recommended
from policies.model.document import PolicyErrors
from policies.model.loading import load, load_preset
from simulator.prometheus import SimulatedPrometheus
from simulator.replay.trial import ReplayTrial
from simulator.samples import running
from simulator.scenarios.model import ScenarioSpec, read_scenario, shipped_scenarios
from simulator.scenarios.trial import ScenarioTrial
from simulator.services import policy_file
from sources.kube.listing import list_cluster
from sources.recordings.recorder import PrometheusSampler
from tests.descheduler.builders import make_policy
from tests.recordings import record
from tests.simulator.scenarios.trials import default_trial, run, shipped

FAULTY = """\
apiVersion: bayplan.dev/v1alpha1
kind: Scenario
duration: 5m
nodes: {count: 2, cpus: 8}
workloads:
- {name: web, replicas: many}
- {name: web, replicas: 1}
events:
- {at: 6m, loseNode: node-3}
- {at: 1m, surge: {workload: wbe, cpu: 2}}
- {at: 1m}
- {at: 1m, for: 1m, loseNode: node-1}
"""


def changed(settings):
    return _enforcing(load(f"preset: recommended-v2\n{settings}", file="policy.yaml").policy)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "duration", "evicted"),
    [("hot-node", 300, ("search", "expectedOverload")), ("noisy-neighbour", 135, ("frontend", "soft-slo"))],
)
def test_a_replay_of_the_cluster_without_bayplan_predicts_the_eviction(tmp_path, name, duration, evicted):
    (real,) = run(shipped(name, duration=duration)).evictions
    alone = shipped(name, duration=duration, installed=False)
    run(alone)
    source = SimulatedPrometheus(alone.policy, alone.cluster.scraper)
    samplers = [PrometheusSampler(alone.policy, source, alone.cluster.clock)]
    recording = record(tmp_path / "r.jsonl", list_cluster(alone.cluster.server), past=60, samplers=samplers)
    (replayed,) = run(ReplayTrial(recording, alone.policy)).evictions

    assert (real.workload.name, real.rule) == evicted
    assert (replayed.pod, replayed.rule) == (real.pod, real.rule)
    assert replayed.at == pytest.approx(real.at, abs=16)


@pytest.mark.slow
def test_the_default_policy_relieves_an_ordinary_cluster_without_downtime():
    outcome = run(shipped("ordinary-cluster", duration=420))

    assert len(outcome.evictions) == 1
    assert outcome.measures["oversubscribedNodeSeconds"] <= 300
    assert outcome.measures["belowWantedWorkloadSeconds"] == 0


@pytest.mark.slow
def test_without_surges_an_ordinary_cluster_is_left_alone():
    trial = shipped("ordinary-cluster", changed("eviction: {surge: {enabled: false}}"), duration=330)
    outcome = run(trial)

    assert outcome.evictions == []
    assert {check for _, check in outcome.refusals} == {"ready-floor"}
    assert all(call.user != "descheduler" for call in trial.cluster.server.calls.of("patch", "pods"))


@pytest.mark.slow
@pytest.mark.expects_blind("Ready nodes have fresh signals", "429 TooManyRequests")
def test_outages_evict_nothing_and_keep_no_pod_waiting():
    outcome = run(shipped("outages", duration=375))

    assert (outcome.evictions, outcome.waits) == ([], {})
    assert outcome.measures["oversubscribedNodeSeconds"] == 60
    assert outcome.troubles["list/evictionrecords"] > 0


@pytest.mark.parametrize(("readiness", "gap"), [({}, 2), ({"probe": False}, 2), ({"after": "20s"}, 22)])
def test_a_lost_pod_leaves_its_workload_short_until_the_replacement_is_ready(readiness, gap):
    workloads = [{"name": "web", "replicas": 1, "readiness": readiness}]
    head = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "duration": "30s", "nodes": {"count": 1}}
    trial = default_trial(head | {"workloads": workloads}, installed=False)

    trial.cluster.server.remove("pods", trial.cluster.server.all("pods")[0]["metadata"]["name"])

    assert run(trial).measures["belowWantedWorkloadSeconds"] == gap


def test_a_surge_passes_to_the_replacement_of_its_pod():
    trial = shipped("noisy-neighbour", installed=False, duration=90)
    for events in trial.steps():
        if events:
            (busy,) = trial.cluster.loads.surges
            trial.cluster.server.remove("pods", busy.partition("/")[2])

    assert [*trial.cluster.loads.surges] == [busy.removesuffix("1") + "2"]


@pytest.mark.slow
@pytest.mark.parametrize("cause", [{"changeNode": {"node": "node-1", "taint": "old"}}, {"drain": {"node": "node-1"}}])
def test_an_events_load_outlasts_the_surge_of_its_pod(cause):
    events = [{"at": "0s", "surge": {"workload": "web", "pods": 2, "cpu": 3, "memory": "1Gi"}}, {"at": "0s"} | cause]
    workloads = [{"name": "web", "replicas": 2, "readiness": {"after": "20s"}}]
    head = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "duration": "5m", "nodes": {"count": 2}}
    policy = policy_file(recommended({"drains": {"enabled": "drain" in cause, "fullCapacity": True}})).current.policy
    trial = ScenarioTrial(ScenarioSpec.model_validate(head | {"workloads": workloads, "events": events}), policy)

    outcome = run(trial)

    pods = {pod.name: pod.node for pod in running(trial.cluster.server.peek("pods")) if pod.app}
    assert ([*pods.values()], outcome.measures["belowWantedWorkloadSeconds"]) == (["node-2"] * 2, 0)
    assert trial.cluster.loads.surges.keys() == trial.cluster.memory.growth.keys() == pods.keys()


def test_an_event_is_reported_in_the_step_that_begins_with_it():
    trial = shipped("hot-node", installed=False, duration=75)

    assert [index * 15 for index, events in enumerate(trial.steps()) if events] == [60]


@pytest.mark.slow
def test_the_default_policy_moves_misplaced_pods_without_downtime():
    outcome = run(shipped("misplaced-pods", duration=285))

    assert [one.rule for one in outcome.evictions] == ["nodeTaints", "nodeTaints", "nodeAffinity"]
    assert outcome.measures["belowWantedWorkloadSeconds"] == 0


@pytest.mark.slow
def test_the_default_policy_makes_room_on_full_nodes_without_downtime():
    trial = shipped("full-node", duration=285)

    outcome = run(trial)

    # `search` and `web` start on one node. A plan moves a pod of one, and evenOut a pod of the other.
    assert sorted(one.rule for one in outcome.evictions) == ["evenOut", "plan", "plan"]
    assert 0 < outcome.measures["deferredResizePodSeconds"] <= 90
    assert trial.cluster.server.find("pods", "logs-node-2", "kube-system")  # runs are compared by pod name
    assert outcome.measures["belowWantedWorkloadSeconds"] == 0
    assert all(pod["spec"].get("nodeName") for pod in trial.cluster.server.peek("pods"))


def test_changes_of_a_node_overlap_and_end():
    changes = [
        {"at": "0s", "for": "30s", "changeNode": {"node": "node-1", "taint": "repair", "labels": {"disk": "hdd"}}},
        {"at": "15s", "for": "30s", "changeNode": {"node": "node-1", "labels": {"disk": "tape"}, "condition": "Hung"}},
    ]
    head = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "duration": "1m", "events": changes}
    objects = {"nodes": {"count": 1, "labels": {"disk": "ssd"}}, "workloads": [{"name": "web", "replicas": 2}]}
    trial = default_trial(head | objects, installed=False)

    nodes = [list_cluster(trial.cluster.server).nodes["node-1"] for _ in trial.steps()]

    seen = [(one.labels["disk"], len(one.taints), one.conditions[0].status) for one in nodes]
    assert seen == [("tape", 1, "True"), ("tape", 0, "True"), ("ssd", 0, "False"), ("ssd", 0, "False")]
    assert trial.measures["misplacedPodSeconds"] == 2 * 30


def test_the_autoscaler_removes_a_node_and_later_events_on_it_do_nothing():
    events = [{"at": "11m", "loseNode": "node-1"}, {"at": "11m", "changeNode": {"node": "node-1", "taint": "repair"}}]
    head = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "duration": "12m", "events": events}
    objects = {"nodes": {"count": 2}, "autoscaler": {}, "workloads": [{"name": "web", "replicas": 0}]}

    outcome = run(default_trial(head | objects, installed=False))

    assert (outcome.measures["nodesRemoved"], outcome.measures["nodeSeconds"]) == (1, 720 + 620)


@pytest.mark.slow
def test_the_default_policy_empties_a_spare_node_that_the_autoscaler_would_keep():
    trial = shipped("spare-nodes", duration=150)
    outcome = run(trial)

    assert [(one.rule, one.node) for one in outcome.evictions] == [("consolidation", outcome.evictions[0].node)] * 5
    assert (outcome.waits, outcome.warnings) == ({}, [])


@pytest.mark.parametrize(("mode", "enforced"), [("off", False), ("observe", True)])
def test_enforcing_a_trial_does_not_switch_consolidation_on(mode, enforced):
    policy = make_policy(plan={"consolidation": {"mode": mode}})

    assert _enforcing(policy).consolidates is enforced


@pytest.mark.parametrize(("name", "more"), [("hot-node", set()), ("noisy-neighbour", {"llc", "memory-bandwidth"})])
def test_the_default_policy_is_the_shipped_preset_with_the_counters_that_a_scenario_needs(name, more):
    preset = load_preset("recommended-v2").policy

    policy = _default_policy(read_scenario(shipped_scenarios()[name]))

    assert policy.signals.resources.keys() == preset.signals.resources.keys() | more
    assert policy.model_copy(update={"signals": preset.signals}) == preset.model_copy(update={"enforce": ("*",)})


def test_resources_without_a_model_are_named():
    policy = changed("signals: {resources: {network: {node: sent, age: since}}}")

    outcome = run(shipped("hot-node", policy, duration=15))

    assert outcome.warnings == ["not simulated, and left out of the policy: resource network"]
    assert not outcome.troubles


@pytest.mark.slow
@pytest.mark.parametrize(
    ("scenario", "settings", "warnings"),
    [
        ("hot-node", "", []),
        ("noisy-neighbour", "", []),
        (
            "noisy-neighbour",
            "objectives: {namespaces: []}",
            ["changed in the policy for the simulated cluster: slos: [frontend]"],
        ),
    ],
)
def test_the_shipped_preset_runs_whole_and_what_is_added_is_named(scenario, settings, warnings):
    outcome = run(shipped(scenario, changed(settings), duration=15))

    assert outcome.warnings == warnings
    assert not outcome.troubles


def test_all_errors_come_at_once_with_line_and_path(tmp_path):
    (file := tmp_path / "s.yaml").write_text(FAULTY, encoding="utf-16", newline="\r\n")
    with pytest.raises(PolicyErrors) as caught:
        read_scenario(file)

    assert [(one.line, one.path) for one in caught.value.problems] == [
        (4, "nodes.cpus"),
        (6, "workloads[0].replicas"),
        (7, "workloads[1].name"),
        (9, "events[0].at"),
        (9, "events[0].loseNode"),
        (10, "events[1].surge.workload"),
        (11, "events[2]"),
        (12, "events[3].for"),
    ]
    assert "did you mean cpu?" in str(caught.value)


def test_the_documented_example_is_valid_and_has_every_field(tmp_path):
    page = (Path(__file__).parents[3] / "docs" / "reference" / "formats.md").read_text().partition("## Scenarios")[2]
    example, schema = page.split("```yaml")[1].split("```")[0], ScenarioSpec.model_json_schema()
    (file := tmp_path / "s.yaml").write_text(example)
    keys = {key for part in (schema, *schema["$defs"].values()) for key in part["properties"]}

    assert read_scenario(file).events
    assert [key for key in keys if f"{key}:" not in example] == []
    assert [name for name in shipped_scenarios() if f"`{name}`" not in page] == []
