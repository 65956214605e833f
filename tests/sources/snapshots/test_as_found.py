"""Support bundles, must-gathers and scrubbed files give the cluster that they were taken from."""

import json
import re
import shutil
import tracemalloc
from itertools import count

import pytest
import yaml

from sources.kube.decode.fields import rfc3339
from sources.snapshots.from_objects import snapshot_from_objects
from sources.snapshots.kubectl import objects_in
from sources.snapshots.printed import separate
from sources.snapshots.reading import SnapshotErrors, read_snapshot
from tests.builders import NOW
from tests.raw import raw_claim, raw_node, raw_pod, raw_volume, raw_workload
from tests.sources.snapshots.kubectl_output import NODES, OBJECTS, PODS, WORKLOAD, listed, read, timeless, typed_lists

TWO_WORKLOADS = json.dumps(listed([*OBJECTS, *raw_workload("api", nodes=("n1", "n2"))]))
NUMBERS = count()


def write_bundle(folder, **more):
    """Write a bundle whose nodes and pods, as in older ones, are bare lists without kinds."""
    lists = typed_lists()
    files = {
        "cluster-resources/nodes.json": json.dumps(lists.pop("Node")["items"]),
        "cluster-resources/pods/default.json": json.dumps(lists.pop("Pod")["items"]),
        **{f"namespaces/default/{kind}.yaml": yaml.safe_dump(one) for kind, one in lists.items()},
        "namespaces/default/pods/web-0/web-0.yaml": yaml.safe_dump(PODS[0]),
        "analysis.json": '[{"name": "ok"}]',
        "chart.yaml": "kind: Deployment\n{{ if .a }}\nb: c",
        "manifest.yaml": "apiVersion: v1\nkind: Pod\nmetadata: {name: a}",
    }
    for name, text in (files | more).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


@pytest.mark.parametrize("name", ["bundle", "bundle.tar.gz"])
def test_other_files_in_a_bundle_are_passed_over_and_named(name, tmp_path):
    shutil.make_archive(tmp_path / "bundle", "gztar", write_bundle(tmp_path / "bundle"))

    snapshot = read_snapshot(tmp_path / name)

    assert timeless(snapshot) == timeless(read(tmp_path, json.dumps(listed(OBJECTS))))
    assert snapshot.lacks == {
        "passed over": "3 files without objects of the cluster: analysis.json, chart.yaml, manifest.yaml"
    }


@pytest.mark.parametrize(
    "text",
    [json.dumps(listed(PODS), indent=4)[:-90], yaml.safe_dump(listed(PODS))[:-90], json.dumps(PODS[0] | {"spec": 1})],
    ids=["JSON", "YAML", "an object"],
)
def test_a_damaged_file_of_pods_is_not_passed_over(text, tmp_path):
    with pytest.raises(SnapshotErrors, match=r"more\.yaml: (line \d+|Pod default/web-0: spec): "):
        read_snapshot(write_bundle(tmp_path, **{"more.yaml": text}))


@pytest.mark.parametrize(
    "uid",
    ['"uid": "0000"', '"uid": null', '"x": 1', lambda _: f'"uid": "{next(NUMBERS)}"'],
    ids=["alike", "null", "missing", "random"],
)
def test_pods_keep_their_workloads_whatever_became_of_the_uids(uid, tmp_path):
    cluster = read(tmp_path, re.sub(r'"uid": "[^"]*"', uid, TWO_WORKLOADS)).cluster

    assert [cluster.workload_of[uid].name for uid in cluster.pods] == ["web"] * 3 + ["api"] * 2
    assert [cluster.templates[pod.owner.uid].labels["app"] for pod in cluster.pods.values()] == ["web"] * 3 + [
        "api"
    ] * 2


@pytest.mark.parametrize("time", ["null", '"REDACTED"', '"0001-01-01T00:00:00Z"'])
def test_objects_without_times_are_said_to_be_taken_for_a_day_old(time, tmp_path):
    snapshot = read(tmp_path, re.sub(r'"\d{4}-\d\d-\d\dT[^"]*"', time, TWO_WORKLOADS))

    assert {round(snapshot.cluster.now - pod.ready_since) for pod in snapshot.cluster.pods.values()} == {86400}
    assert [*snapshot.lacks] == ["timestamps"]


def test_without_nodes_a_crash_loop_dates_a_file_that_was_copied_later():
    ended = {"terminated": {"finishedAt": rfc3339(NOW), "exitCode": 1}}
    crashing = {"name": "a", "state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": ended}
    pod = raw_pod(patch={"status": {"containerStatuses": [crashing]}})

    assert snapshot_from_objects({"Pod": [pod]}, saved_at=NOW + 1e7).cluster.now == NOW + 300


def test_a_redacted_address_is_no_address(tmp_path):
    text = yaml.safe_dump(raw_node(addresses=("192.0.2.1", "n1"))).replace("192.0.2.1", "***HIDDEN***")

    assert read(tmp_path, text).cluster.nodes["n1"].addresses == ("n1",)


def test_kinds_that_were_saved_for_some_namespaces_only_are_not_taken_for_deleted(tmp_path):
    pods = raw_workload("db", namespace="shop", claims=("data",))[2:]
    snapshot = read(tmp_path, json.dumps(listed([*NODES, *WORKLOAD, raw_claim(), raw_volume(), *pods])))

    assert len(snapshot.cluster.workload_of) == 4
    assert snapshot.lacks["replicasets"].startswith("not all in the files")
    assert snapshot.cluster.unreadable == {"persistentvolumeclaims": "not all in the files"}


@pytest.mark.slow
def test_yaml_takes_a_small_multiple_of_its_size():
    content = f"apiVersion: v1\nitems:\n{yaml.safe_dump(PODS[:1]) * 100}kind: List\n".encode()
    tracemalloc.start()
    try:
        assert len(objects_in(separate(content))["Pod"]) == 100
        assert tracemalloc.get_traced_memory()[1] < 8 * len(content)
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize("limit", ["sources.snapshots.gathering.LARGEST_YAML", "sources.input_files._MOST_VALUES"])
def test_too_much_yaml_is_refused_but_not_json(limit, tmp_path, monkeypatch):
    monkeypatch.setattr(limit, 100)

    assert len(read(tmp_path, json.dumps(listed(OBJECTS))).cluster.pods) == 3
    with pytest.raises(SnapshotErrors, match="the YAML exceeds the limit of"):
        read(tmp_path, yaml.safe_dump(listed(OBJECTS)))
