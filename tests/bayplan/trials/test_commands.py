"""`bayplan simulate`, `record` and `replay` from the command line."""

import errno
import json
import signal
import threading
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from sources.recordings import reading
from tests.recordings import PODS, SLO, VALUES, cluster, policy_text, record
from tests.sources.http_fake import HttpFake, Reply, serve

STORED = Path(__file__).parents[2] / "stored" / "inputs"


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for module in ("commands", "record"):
        monkeypatch.setattr(f"bayplan.trials.{module}.stop_on_signals", threading.Event)
    monkeypatch.setattr("bayplan.trials.commands.set_up_logging", lambda *_: None)
    Path("new.yaml").write_text(policy_text())


def bayplan(line, *more, code=0):
    result = CliRunner().invoke(main, [*line.split(), *map(str, more)], catch_exceptions=False)
    assert result.exit_code == code, result.output
    return result


def compare(options="", *, code=0, **old):
    record(Path("r.jsonl"), cluster(), past=15)
    Path("[old].yaml").write_text(policy_text(**old))
    return bayplan(f"replay r.jsonl --policy new.yaml --compare [old].yaml {options}", code=code).stdout


def test_the_page_is_saved_although_the_report_cannot_be_printed(monkeypatch):
    def fail(*_):
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr("bayplan.trials.commands.print_report", fail)
    record(Path("r.jsonl"), cluster())

    assert (
        bayplan("replay r.jsonl --policy new.yaml --html p.html", code=1).stderr == "Error: No space left on device\n"
    )
    assert "<html" in Path("p.html").read_text()


def test_ctrl_c_ends_the_set_up_of_a_trial(monkeypatch):
    monkeypatch.setattr("bayplan.interrupts._CLEAN_UP_WITHIN", 1e6)
    monkeypatch.setattr("bayplan.trials.commands.ReplayTrial", lambda *_, **__: signal.raise_signal(signal.SIGTERM))
    record(Path("r.jsonl"), cluster())

    assert not bayplan("replay r.jsonl --policy new.yaml", code=130).output


@pytest.mark.slow
def test_a_comparison_names_the_setting_the_pod_and_the_check():
    text = " ".join(compare("--html page.html", eviction={"minReadyReplicas": 3}).split())

    assert "evictions 1 0" in text
    assert "blocked by ready-floor 0 1" in text
    assert "eviction.minReadyReplicas new.yaml: 2 [old].yaml: 3" in text
    assert "default/web-0 new.yaml: evicted at 0:00 from n1 to n2 (buoyancy)" in text
    assert "[old].yaml: stays: blocked by ready-floor" in text
    assert "A moved pod keeps its recorded usage" in text
    assert "<html" in Path("page.html").read_text()


@pytest.mark.slow
@pytest.mark.parametrize("settings", [{"enforce": []}, {"enforce": ["other"]}])
def test_an_observing_policy_moves_nothing_unless_enforced(settings):
    observed = json.loads(compare("-o json", **settings))["runs"][1]
    enforced = json.loads(compare("-o json --enforce", **settings))

    assert (observed["totals"]["evictions"], observed["totals"]["observedEvictions"]) == (0, 1)
    assert "--enforce" in observed["warnings"][0]
    assert enforced["differences"] == []
    assert enforced["runs"][0]["evictions"] == enforced["runs"][1]["evictions"] != []


@pytest.mark.slow
def test_a_replay_says_whether_each_policy_helped():
    record(Path("r.jsonl"), cluster(), past=60)
    Path("old.yaml").write_text(policy_text(eviction={"minReadyReplicas": 3}))

    text = " ".join(bayplan("replay r.jsonl --policy new.yaml --compare old.yaml --html p.html").stdout.split())

    assert "new.yaml helped: 1 node-minutes above 90% became 0.2, and the excess load fell by 96% (1 eviction)" in text
    assert "old.yaml did not help" in text
    assert "as recorded 1.0 1.0 node-minutes above 90%, with the policy 0.2 1.0" in text


@pytest.mark.parametrize(
    ("loads", "words"),
    [
        ({"n1": 0.5}, "had no overload to remove"),
        ({}, "has an unknown effect on overload: the recording has no node usage for this policy's metrics"),
    ],
)
@pytest.mark.expects_blind("Ready nodes have fresh signals", "cpu.node: gave no series")
def test_a_calm_cluster_is_told_from_one_that_was_not_measured(loads, words):
    record(Path("r.jsonl"), cluster(), past=15, values=VALUES | {"node_cpu": loads})

    assert words in " ".join(bayplan("replay r.jsonl --policy new.yaml").stdout.split())


@pytest.mark.slow
def test_other_schedulers_pods_are_enforced_as_if_enrolled():
    record(Path("r.jsonl"), cluster([replace(pod, scheduler_name="default-scheduler") for pod in PODS]), past=15)
    Path("new.yaml").write_text(policy_text(enforce=[]))
    line = "replay r.jsonl --policy new.yaml --enforce -o json"

    (enrolled,), (kept,) = (json.loads(bayplan(one).stdout)["runs"] for one in (line, f"{line} --keep-schedulers"))

    assert [(one["node"], one["destination"]) for one in enrolled["evictions"]] == [("n1", "n2")]
    assert enrolled["warnings"][0].startswith("judged as if enrolled: 3 pods of default-scheduler.")
    assert (enrolled["overload"]["verdict"], kept["overload"]["verdict"]) == ("helped", "unchanged")
    assert (kept["refusalsByRail"], kept["totals"]["overloadedNodeSecondsAfter"]) == ({"scope": 1}, 15)


@pytest.mark.slow
@pytest.mark.expects_blind("this query was not recorded")
def test_queries_that_were_not_recorded_are_named_and_evict_nothing():
    signals = {"resources": {"cpu": {"node": "other"}}}
    report = json.loads(compare("-o json", code=Exit.BAD_SIGNALS, signals=signals, slos=[SLO]))

    assert [(one["missingQueries"], len(one["evictions"])) for one in report["runs"]] == [
        ([], 1),
        (["cpu.node", "slo/p99"], 0),
    ]
    assert report["runs"][1]["overload"] is None
    assert "no data for cpu.node" in report["differences"][0]["sides"][1]


@pytest.mark.expects_blind("this query was not recorded")
def test_a_snapshot_of_an_earlier_version_opens(monkeypatch):
    monkeypatch.setattr(reading, "SNAPSHOT_DURATION", 15)
    text = bayplan("replay --policy new.yaml", STORED / "snapshot.json").stdout

    assert "still pending after 0:15" in text
    assert "A snapshot contains no metrics" in text


@pytest.mark.slow
@pytest.mark.expects_blind("this query was not recorded")  # a snapshot has no metrics
def test_the_shipped_preset_is_the_default_and_the_base_of_a_short_policy():
    Path("short.yaml").write_text("preset: recommended-v2\neviction: {minPodAge: 1s}\n")
    snapshot = str(STORED / "snapshot-d7e32ce.json")

    report = json.loads(bayplan("replay --compare short.yaml -o json", snapshot).stdout)

    assert list(report["changedSettings"]) == ["eviction.minPodAge"]


@pytest.mark.slow
def test_a_printed_scenario_runs_and_its_plan_places_the_large_pod():
    assert "fragmentation" in json.loads(bayplan("simulate -o json").stdout)
    Path("mine.yaml").write_text(bayplan("simulate fragmentation --print").stdout.replace("5m", "150s"))
    report = json.loads(bayplan("simulate mine.yaml --seed 2 -o json --html page.html").stdout)

    assert [(one["totals"]["completedPlans"], one["totals"]["pendingAtEnd"]) for one in report["runs"]] == [
        (1, 0),
        (0, 1),
    ]
    assert [one["kind"] for one in report["differences"]] == ["waiting", "eviction"]
    assert "<html" in Path("page.html").read_text()


@pytest.mark.parametrize(
    ("line", "code", "message"),
    [
        ("simulate hotnode", Exit.USAGE, "the shipped scenarios are fragmentation, full-node"),
        ("simulate new.yaml", Exit.BAD_POLICY, "kind: expected 'Scenario', got 'Policy' (a string)"),
        ("replay new.yaml --policy new.yaml", Exit.BAD_SNAPSHOT, "neither a recording (no header line)"),
        ("record r.jsonl --watch 25h", Exit.USAGE, "must not exceed 1d"),
        ("simulate hot-node --policy cautios", Exit.USAGE, "does not exist"),
        ("simulate --policy new.yaml", Exit.OK, "nothing was run"),
        ("simulate hot-node --compare new.yaml --html new.yaml", Exit.USAGE, "would be overwritten"),
        ("replay new.yaml --policy new.yaml --html new.yaml", Exit.USAGE, "would be overwritten"),
        ("record new.yaml --policy new.yaml", Exit.USAGE, "would be overwritten"),
        ("record no/r.jsonl", Exit.USAGE, "there is no folder"),
    ],
)
def test_bad_input_ends_with_its_code(line, code, message):
    assert message in bayplan(line, code=code).stderr


def test_record_keeps_annotations_out_and_prints_the_masked_names_of_the_policy(kubeconfig):
    prometheus, line = HttpFake(), f"record r.jsonl --past 1m --policy new.yaml --kubeconfig {kubeconfig}"
    with serve(prometheus):
        Path("new.yaml").write_text(policy_text(signals={"prometheus": {"url": prometheus.url}}, slos=[SLO]))
        assert "nothing was written" in bayplan(line, code=Exit.NO_SIGNALS).stderr
        empty = {"status": "success", "data": {"resultType": "matrix", "result": []}}
        prometheus.script("/api/v1/query_range", Reply(body=empty))
        assert "no samples of cpu.node" in bayplan(line).stderr
        assert "DB_PASSWORD" not in Path("r.jsonl").read_text()
        tokens = json.loads(bayplan(f"{line} --mask -o json").stdout)["maskedNames"]

    assert f'"{tokens["app"]}":"{tokens["web"]}"' in Path("r.jsonl").read_text()


def test_record_takes_the_policy_of_the_cluster_by_default(api_server, kubeconfig):
    prometheus, line = HttpFake(), f"record r.jsonl --past 1m --kubeconfig {kubeconfig}"
    path = "/api/v1/namespaces/bayplan-system/configmaps/bayplan-policy"
    assert "cannot be read from ConfigMap bayplan-system/bayplan-policy" in bayplan(line, code=Exit.USAGE).stderr
    empty = {"status": "success", "data": {"resultType": "matrix", "result": []}}
    prometheus.script("/api/v1/query_range", Reply(body=empty))
    with serve(prometheus):
        text = policy_text(signals={"prometheus": {"url": prometheus.url}}, slos=[SLO])
        api_server.script(path, Reply(body={"data": {"policy.yaml": text}}))
        bayplan(line)

    assert "slo/p99" in Path("r.jsonl").read_text().splitlines()[0]
