"""Frames of a simulated cluster, and the file that holds them."""

from contextlib import closing

import pytest

from policies.values.handover import ConsolidationReport
from policies.values.pods import LATENCY
from simulator import page
from simulator.cluster import SimulatedCluster, deployment
from simulator.page import PageRecorder, write_page
from simulator.services import OWN
from sources.kube.report.consolidation import encode_consolidation
from tests.pages import MARKUP, POLICY, hot_cluster, record, recording_in
from tests.raw import raw_object


@pytest.fixture
def cluster():
    with closing(hot_cluster()) as made:
        yield made


@pytest.mark.slow
def test_a_long_run_is_thinned_evenly_and_keeps_its_last_frame_and_its_decisions(cluster, monkeypatch):
    monkeypatch.setattr(page, "MAX_FRAMES", 4)
    cluster.install(POLICY)
    run = record(cluster, PageRecorder(cluster, name="a"), 10).recording()

    assert [round(frame["at"] - run["start"], 3) for frame in run["frames"]] == [15, 75, 135, 150]
    first, *_, last = run["moves"]
    evicted = last["row"]
    assert (first["row"]["id"], evicted["kind"]) == (evicted["id"], "evicted")
    assert (evicted["node"], evicted["outcome"]["landing"]) == ("n0", "Moved")
    present = {one["row"]["name"] for one in run["pods"] if "until" not in one}
    assert evicted["pod"] not in present
    assert evicted["outcome"]["pod"] in present
    assert first["row"]["outcome"]["landing"] == "Pending"
    assert first["until"] <= last["from"]


def test_a_cluster_without_bayplan_is_measured_and_not_changed(cluster):
    before = cluster.server.all("pods")
    recorder = PageRecorder(cluster, name="a", policy=POLICY)
    cluster.run(120)
    recorder.capture()
    (summary,) = recorder.recording()["summaries"]

    assert summary["headroom"] < 0
    assert summary["slack"] < 0
    assert cluster.server.all("pods") == before
    with pytest.raises(ValueError, match="pass a policy"):
        PageRecorder(cluster, name="a")


def test_an_objective_that_the_load_model_cannot_judge_is_not_taken_to_be_met(cluster):
    cluster.server.put(deployment("cache", namespace="shop", replicas=1, cores=0.1, annotations={LATENCY: "sensitive"}))

    (frame,) = record(cluster, PageRecorder(cluster, name="a", policy=POLICY), 1).recording()["frames"]

    assert frame["warnings"] == ["In this run, nothing measures the objective of shop/cache."]
    assert frame["summary"]["missed"] is None


@pytest.mark.slow
def test_frames_say_while_the_extender_is_down(cluster):
    cluster.install(POLICY)
    recorder = record(cluster, PageRecorder(cluster, name="a"), 1)
    for fault in (cluster.kill_extender, cluster.restart_extender):
        fault()
        record(cluster, recorder, 1)

    assert ["is down" in str(frame["warnings"]) for frame in recorder.recording()["frames"]] == [False, True, False]


def test_the_file_keeps_text_as_text_and_has_the_licences(tmp_path):
    recorder, file = PageRecorder(SimulatedCluster(), name="latin-\udce9", policy=POLICY), tmp_path / "page.html"
    recorder.capture([MARKUP])
    write_page(file, [recorder], title=MARKUP, notes=[MARKUP])

    assert recording_in(file)["notes"] == [MARKUP]
    assert "<img" not in file.read_text()
    assert all(name in file.read_text() for name in ("MIT License", "Apache License"))


def test_a_finding_of_consolidation_is_stored_once_for_all_its_frames(cluster):
    found = ConsolidationReport(at=cluster.clock.now(), mode="observe", node_count=1, moves=2, removable={"n1": 2})
    report = raw_object("bayplan.dev/v1alpha1", "DeschedulerReport", "descheduler", namespace=OWN)
    cluster.server.put(report | {"status": {"consolidation": encode_consolidation(found)}})

    run = record(cluster, PageRecorder(cluster, name="run", policy=POLICY), 2).recording()

    assert [one["row"]["removable"] for one in run["findings"]] == [[{"name": "n1", "moves": 2}]]
    assert [frame["consolidation"]["mode"] for frame in run["frames"]] == ["observe"] * 2
