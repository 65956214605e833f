"""Every command names an objective that cannot be read, and no other key."""

import json
from pathlib import Path

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.objectives.findings import objective_findings
from bayplan.objectives.probes import probe_objectives
from policies.model.loading import load_preset
from policies.objectives.latency_objectives import find_objectives
from policies.values.pods import LATENCY
from policies.values.tolerances import NO_TOLERANCES
from simulator.kube.objects import merged
from sources.snapshots.reading import parse_snapshot
from sources.snapshots.snapshot import Snapshot, dump_snapshot
from tests.bayplan.assess.clusters import NODES, cluster_of, listed
from tests.bayplan.assess.drawn_clusters import App

LINE = "p99 <= 250ms"
POLICY = load_preset("recommended-v2").policy
MISTAKES = {
    "no unit": ({"annotations": {LATENCY: "p99 <= 250"}}, "expected a latency in ms or s"),
    "a typo": ({"annotations": {"bayplan.dev/latancy": LINE}}, "the annotation bayplan.dev/latancy has no effect"),
    "a label": ({"labels": {LATENCY: "sensitive"}}, "the label bayplan.dev/latency has no effect"),
}


@pytest.fixture(autouse=True)
def _in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def objects(metadata, *, on):
    web = App("web", ["n1", "n2"]).objects(measured=False)
    return [*NODES, *(merged(raw, {"metadata": metadata}) if raw["kind"] == on else raw for raw in web)]


def run(*arguments):
    return CliRunner().invoke(main, arguments, catch_exceptions=False)


@pytest.mark.parametrize("on", ["Deployment", "Pod"])
@pytest.mark.parametrize("field", ["annotations", "labels"])
@pytest.mark.parametrize(
    "key",
    [
        "bayplan.dev/latancy",
        "bayplan.dev/latnecy",
        "bayplan.dev/Latency",
        "Bayplan.dev/latency",
        "bayplan.dev/latency-p99",
        "bayplan.io/latency",
        "byaplan.dev/latency",
        "bayplan/latency",
        "bayplan.dev.latency",
    ],
)
def test_a_similar_key_is_named_and_never_read(key, field, on):
    (found,) = find_objectives(cluster_of(objects({field: {key: LINE}}, on=on)), POLICY).values()

    assert (found.latency, len(found.pods)) == (None, 2)
    assert f" {key} has no effect: an objective must be an annotation with the key {LATENCY}" in found.problem


@pytest.mark.parametrize("on", ["Deployment", "Pod"])
def test_unrelated_keys_raise_no_alarm(on):
    others = ("latency", "example.com/latency", "payplan.com/latency", "bayplan.dev/latest", "bayplan.dev/plan")
    keys = dict.fromkeys(others, "1")

    assert not find_objectives(cluster_of(objects({"annotations": keys, "labels": keys}, on=on)), POLICY)


def test_a_stray_key_does_not_void_a_good_objective():
    raws = objects({"annotations": {"bayplan.io/latency": LINE}}, on="Pod")
    raws = [
        merged(raw, {"metadata": {"annotations": {LATENCY: LINE}}}) if raw["kind"] == "Deployment" else raw
        for raw in raws
    ]

    (found,) = find_objectives(cluster_of(raws), POLICY).values()

    assert (str(found.latency), found.problem) == (LINE, "")


@pytest.mark.slow
@pytest.mark.parametrize("on", ["Deployment", "Pod"])
@pytest.mark.parametrize(("metadata", "problem"), MISTAKES.values(), ids=MISTAKES)
def test_assess_and_explain_name_it(metadata, problem, on):
    Path("saved.json").write_text(listed(objects(metadata, on=on)))

    assert problem in run("assess", "saved.json", "--html", "report.html").stdout
    assert problem in Path("report.html").read_text()
    assert problem in run("assess", "saved.json", "-ocsv").stderr
    (found,) = json.loads(run("assess", "saved.json", "-ojson").stdout)["unreadableObjectives"]
    assert (found["workload"], problem in found["problem"]) == ("default/web", True)
    for subject in (("pod", "default/web-0"), ("workload", "default/web"), ("node", "n1")):
        assert problem in run("explain", *subject, "--snapshot", "saved.json").stdout
    assert problem not in run("explain", "node", "n3", "--snapshot", "saved.json").stdout


@pytest.mark.parametrize(("metadata", "problem"), MISTAKES.values(), ids=MISTAKES)
def test_a_saved_snapshot_and_doctor_keep_the_problem(metadata, problem):
    saved = dump_snapshot(Snapshot(cluster=cluster_of(objects(metadata, on="Deployment"))))
    cluster = parse_snapshot(saved, file="saved").cluster

    findings = objective_findings(probe_objectives(POLICY, cluster, known=NO_TOLERANCES, connect=pytest.fail))

    assert any(finding.seen.startswith("default/web: ") and problem in finding.seen for finding in findings)


@pytest.mark.slow
@pytest.mark.parametrize("mistake", ["no unit", "a typo"])
def test_simulate_names_it_and_its_policy(mistake):
    metadata, problem = MISTAKES[mistake]
    scenario = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "duration": "15s", "nodes": {"count": 1}}
    Path("small.yaml").write_text(
        yaml.safe_dump(scenario | {"workloads": [{"name": "web", "replicas": 1, **metadata}]})
    )

    printed = " ".join(run("simulate", "small.yaml").stdout.split())

    assert problem in printed
    assert "Bayplan enforces the preset" in printed
    assert problem in run("simulate", "small.yaml", "--print").stderr
