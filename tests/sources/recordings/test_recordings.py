"""What the recorder writes, what it leaves out, and how damaged files read."""

import gzip
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import numpy as np
import pytest

from policies.model.loading import load
from policies.values.pods import Owner
from simulator.kube.objects import timestamp
from simulator.kube.server import ApiServer
from sources.prometheus.responses import SourceTimedOut
from sources.recordings import format as recording_format
from sources.recordings.format import apply_change, query_digests
from sources.recordings.reading import read_recording
from sources.recordings.recorder import MetricsServerSampler, NoSignalsError, RecordingTooLargeError
from sources.snapshots.reading import SnapshotErrors
from tests.builders import NOW, make_pod
from tests.recordings import PODS, SLO, VALUES, cluster, policy, record, recorder
from tests.sources.snapshots.secretive import secretive
from tests.stored.running import saved_preset


@pytest.fixture
def file(tmp_path):
    return tmp_path / "r.jsonl"


def row(recording, query, name, of=None):
    series = recording.series[query_digests(of or policy())[query]]
    return series.values[series.row[name]]


def test_the_past_hour_comes_with_the_history_of_its_first_cycle(file):
    recording = record(file, cluster(), past=3600)

    assert (recording.start, recording.end) == (NOW - 3600, NOW)
    assert recording.times[0] == recording.start - policy().history_span
    assert set(row(recording, "cpu.pod", "default/web-0")) == {2.0}
    assert set(row(recording, "cpu.age", "n1")) == {1.0}
    assert file.stat().st_mode & 0o777 == 0o600


def test_only_changes_are_written_and_a_deleted_pod_has_no_samples(file):
    later = cluster([replace(PODS[1], ready=False), PODS[2], make_pod("web-3")], nodes=("n1", "n2", "n3", "n4"))
    recording = record(file, cluster(), cluster(), later, later)

    (change,) = recording.changes
    assert set(change.changed.cluster.pods) == {"uid-web-1", "uid-web-3"}
    assert apply_change(recording.snapshot, change).cluster == replace(later, now=NOW + 30)
    np.testing.assert_equal(row(recording, "cpu.pod", "default/web-0")[-3:], [2.0, np.nan, np.nan])


def test_free_text_queries_and_labels_of_series_are_left_out(file):
    record(file, cluster([make_pod(unscheduled="Unschedulable: secret")], unreadable={"jobs": "user secret may not"}))

    assert "secret" not in file.read_text()
    assert "node_cpu" not in file.read_text()


def test_masking_covers_changes_samples_and_query_names(file):
    policies, values = [policy(slos=[SLO | {"name": "secret"}])], VALUES | {"node_cpu": {"secretnode-1": 0.5}}
    states = secretive().cluster, cluster(), secretive().cluster
    recording = record(file, *states, masked=True, policies=policies, values=values)

    assert "secret" not in file.read_text().lower()
    assert "web" not in file.read_text()
    assert row(recording, "cpu.node", next(iter(recording.snapshot.cluster.nodes)))[-1] == 0.5


@pytest.mark.parametrize("query", ["cpu.workload", "cpu.history"])
def test_masking_keeps_the_use_of_a_workload_whose_measured_name_is_cut(file, query):
    name = "a" * 63
    measuring = policy(signals={"resources": {"cpu": {"workload": "workload_cpu", "history": "workload_past"}}})
    values = VALUES | {metric: {name[:58]: 0.5} for metric in ("workload_cpu", "workload_past")}
    pod = make_pod(owner=Owner("ReplicaSet", f"{name}-7d9f8b6c5d", "uid"), labels={"pod-template-hash": "7d9f8b6c5d"})
    made = recorder(file, masked=True, policies=[measuring], values=values)

    made.begin(cluster([pod]), past=0)

    assert row(read_recording(file), query, made.name_in_file(f"default/{name}"), of=measuring)[-1] == 0.5


def test_queries_match_by_text_and_not_by_name_or_layout():
    slos = [SLO | {"name": name, "indicator": text} for name, text in (("a", "x / y"), ("b", "x\n / y"), ("c", "x"))]
    digests = query_digests(policy(slos=slos))

    assert digests["slo/a"] == digests["slo/b"] != digests["slo/c"]


def test_an_interruption_keeps_the_newest_part_of_the_past(file):
    made = recorder(file)
    made.stop.set()
    made.begin(cluster(), past=3600)

    assert (read_recording(file).start, read_recording(file).end) == (NOW - 59 * 15, NOW) == (made.start, made.end)


def test_a_failing_query_is_reported_once_and_has_no_values(file):
    warnings, values = [], {name: one for name, one in VALUES.items() if name != "pod_cpu"}
    recording = record(file, cluster(), cluster(), values=values, warn=warnings.append)

    assert warnings == ["query cpu.pod failed: HTTP 503: unavailable"]
    assert not recording.series[query_digests(policy())["cpu.pod"]].row


def test_without_any_signal_an_earlier_file_is_kept(file):
    file.write_text("earlier")
    with pytest.raises(NoSignalsError):
        record(file, cluster(), values={})

    assert file.read_text() == "earlier"


def test_an_outage_of_prometheus_costs_one_timeout_a_step_and_leaves_a_gap(file):
    made = recorder(file)
    made.begin(cluster(), past=0)
    made.samplers[0].sample = sample = Mock(side_effect=SourceTimedOut("no answer"))
    made.watch(lambda: cluster(now=made.clock.now()), seconds=30)

    assert sample.call_count == 2
    np.testing.assert_equal(row(read_recording(file), "cpu.node", "n1")[-3:], [1.2, np.nan, np.nan])


def test_metrics_server_is_sampled_while_watching(file):
    api, preset = ApiServer(), load(saved_preset("metrics-server"), file="-").policy
    usage = {"metadata": {"name": "n1"}, "timestamp": timestamp(NOW), "usage": {"cpu": "1", "memory": "1Gi"}}
    api.put({"apiVersion": "metrics.k8s.io/v1beta1", "kind": "NodeMetrics"} | usage)
    recording = record(file, cluster(), cluster(), samplers=[MetricsServerSampler(preset, api)])

    assert [*row(recording, "cpu.node", "n1", preset)] == [0.25, 0.25]
    assert [*row(recording, "cpu.age", "n1", preset)] == [0, 15]


def test_kept_usage_is_recorded_in_the_units_of_queries(file):
    api, policy = ApiServer(), load("{preset: recommended-v2, signals: {source: metrics-server}}", file="-").policy
    head = {"apiVersion": "metrics.k8s.io/v1beta1", "timestamp": timestamp(NOW), "window": "1m0.2s"}
    api.put(head | {"kind": "NodeMetrics", "metadata": {"name": "n1"}, "usage": {"cpu": "4", "memory": "1Gi"}})
    recording = record(file, cluster(), cluster(), samplers=[MetricsServerSampler(policy, api)])

    newest = [row(recording, name, "n1", policy)[-1] for name in ("cpu.node", "cpu.pressure", "memory.node")]
    assert newest == pytest.approx([1, 0.3, 2**30])
    assert {*recording.header.rate_windows.values()} == {150, 240}  # the nodes' window, and staleAfter


def test_recording_stops_at_a_limit_with_a_usable_file(file, monkeypatch):
    monkeypatch.setattr(recording_format, "MAX_PODS", 3)
    with pytest.raises(RecordingTooLargeError, match="4 pods exceed a recording's limit of 3"):
        record(file, cluster(), cluster(), cluster([*PODS, make_pod("web-3")]))

    assert read_recording(file).end == NOW + 15


@pytest.mark.parametrize("limit", ["NODES", "PODS", "SAMPLES"])
def test_a_file_past_a_limit_is_refused(file, monkeypatch, limit):
    record(file, cluster())
    monkeypatch.setattr(recording_format, f"MAX_{limit}", 2)

    with pytest.raises(SnapshotErrors, match=f"{limit.lower()} exceed a recording's limit of 2"):
        read_recording(file)


def test_a_file_with_too_many_bytes_is_refused_unread(file):
    with file.open("wb") as sparse:
        sparse.truncate(recording_format.MAX_BYTES + 1)

    with pytest.raises(SnapshotErrors, match="the file exceeds the limit of 1024 MiB"):
        read_recording(file)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_file_saved_on_windows_reads_the_same(file, encoding):
    before = record(file, cluster())
    file.write_text(file.read_text() + "\n", encoding=encoding, newline="\r\n")

    assert read_recording(file).snapshot == before.snapshot


def test_an_incomplete_last_line_is_skipped(file):
    record(file, cluster(), cluster(), cluster())
    file.write_bytes(file.read_bytes()[:-20])

    assert (read_recording(file).truncated, read_recording(file).end) == (True, NOW + 15)


@pytest.mark.parametrize(
    ("damage", "messages"),
    [
        (lambda old: old.replace(b'"version":1', b'"version":2'), [":1: version: expected 1, got 2"]),
        (
            lambda old: old.replace(b"4000", b'"x"', 1) + b"{\n[]\n",
            [":2: nodes[0].", ":5: not JSON", ":6: expected one object per line, got a list"],
        ),
        (lambda old: old.replace(b"[1.2]", b"[1,2]"), [":4: values.", "expected 1 values (the line's count), got 2"]),
        (lambda old: old + b'{"kind":"Samples","start":%d,"count":1}' % (NOW + 2 * 86400), ["lasts 2d"]),
        (lambda old: old.splitlines()[0], ["no Snapshot line or no Samples line"]),
        (
            lambda old: old.replace(b'"created_at":0.0', b'"created_at":1e15'),
            [":2: nodes[2].created_at: expected Unix seconds, got 1e+15"],
        ),
        (lambda old: gzip.compress(old)[:-9], ["the gzip file is damaged or incomplete"]),
        (lambda _: b"", ["an empty file"]),
    ],
)
def test_all_errors_are_reported_with_their_place(file, damage, messages):
    record(file, cluster(), cluster())
    file.write_bytes(damage(file.read_bytes()))

    with pytest.raises(SnapshotErrors) as caught:
        read_recording(file)
    assert [one for one in messages if one not in str(caught.value)] == []


def test_a_file_of_version_1_still_reads():
    recording = read_recording(Path(__file__).parent / "version-1.jsonl")

    assert (len(recording.changes), row(recording, "cpu.node", "n1")[-1]) == (1, 1.2)
