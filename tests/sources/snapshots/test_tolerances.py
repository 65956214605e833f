"""Snapshots keep what services tolerate, also when masked."""

import json
from dataclasses import replace

import pytest

from policies.rules.objectives.backoff import service_keys
from policies.scope import workload_of
from policies.values.pods import LATENCY
from policies.values.tolerances import CurvePoint, Service, Tolerances
from sources.kube.report.objective_limits import TOLERANCES, encode_tolerances
from sources.snapshots.masking import mask
from sources.snapshots.reading import read_snapshot
from sources.snapshots.snapshot import Snapshot, dump_snapshot, write_snapshot
from tests.builders import make_cluster, make_node, make_pod
from tests.descheduler.builders import make_record
from tests.raw import raw_node, raw_object, raw_workload

POD = make_pod("secret-0", namespace="secret", node="secret-node")
WEB = Service(objective="p99 <= 250ms", worst="p99 410 ms against 250", tolerates=0.7, curve=(CurvePoint(0.8, 0.5, 3),))
KNOWN = Tolerances(
    services={workload_of(POD): WEB, "secret/labels": Service(objective="secret", worst="secret", problem="secret")},
    suspects={"secret-node": 5.0},
    slow_since={"secret-node": 1.0},
    slow_for_one={"secret-node": 2.0},
)
SNAPSHOT = Snapshot(cluster=make_cluster([make_node("secret-node")], [POD]), tolerances=KNOWN)


def test_they_are_saved_and_read(tmp_path):
    write_snapshot(SNAPSHOT, tmp_path / "saved")

    assert read_snapshot(tmp_path / "saved").tolerances == KNOWN


def test_masked_they_belong_to_the_same_pods_and_nodes():
    masked = mask(SNAPSHOT, salt="salt")

    (pod,) = masked.cluster.pods.values()
    assert masked.tolerances.services[workload_of(pod)] == WEB
    assert masked.tolerances.suspects == {pod.node: 5.0}
    assert b"secret" not in dump_snapshot(masked)


@pytest.mark.parametrize(("line", "kept"), [("P99<0.25s", "p99 <= 250ms"), ("sensitive", "sensitive"), ("secret", "")])
def test_a_masked_annotation_keeps_only_its_meaning(line, kept):
    cluster = make_cluster([make_node("n1")], [make_pod(annotations={LATENCY: line})])

    (pod,) = mask(Snapshot(cluster=cluster), salt="salt").cluster.pods.values()

    assert pod.annotations == {LATENCY: kept}


def test_they_are_found_in_the_output_of_kubectl(tmp_path):
    report = raw_object("bayplan.dev/v1alpha1", "DeschedulerReport", "descheduler")
    report["metadata"]["annotations"] = {TOLERANCES: encode_tolerances(KNOWN)}
    items = [raw_node("n1"), *raw_workload("web", nodes=("n1",)), report]
    (tmp_path / "all.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))

    assert read_snapshot(tmp_path / "all.json").tolerances == KNOWN


def test_a_masked_move_names_the_masked_service_and_gives_no_name_away():
    keys = [*service_keys(workload_of(POD)), *service_keys("secret/deleted")]
    records = (make_record(evidence={f"forService.{key}": 1.0, f"sufferer.{POD.uid}": 1.0}) for key in keys)

    masked = mask(replace(SNAPSHOT, records=tuple(records)), salt="salt")

    (pod,), record = masked.cluster.pods.values(), masked.records[0]
    assert (record.for_services, [*record.sufferers]) == (service_keys(workload_of(pod)), [pod.uid])
    assert not any(digest.encode() in dump_snapshot(masked) for key in keys for digest in key.split("."))
