"""Values in which every field is set come back whole from each encoding, or lack just what is listed here."""

from dataclasses import fields, replace

import orjson
import pytest

from descheduler.solver import protocol
from descheduler.solver.consolidation.problem import Consolidation
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options
from descheduler.solver.worker import Task
from policies.values.cluster import Cluster, Node, Workload
from policies.values.evictions import EvictionRecord
from policies.values.handover import ConsolidationReport
from policies.values.plans import Plan, PlanSlot
from policies.values.pods import Pod
from simulator.workers import InProcessWorker
from sources.kube import custom_resources
from sources.kube.decode.fields import rfc3339
from sources.kube.report.consolidation import decode_consolidation, encode_consolidation
from sources.recordings.format import apply_change, change_between
from sources.signals.node_copies import for_signals
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import ADAPTER, Snapshot, SnapshotDocument, dump_snapshot, snapshot_of
from tests.copies.fields import WORD, Filler, differences, hints, leaves, set_fields
from tests.deploy.schemas import complaints, schema

seeds = pytest.mark.parametrize("seed", range(3))


def filled_snapshot(seed=0):
    """Return a snapshot with every field set, whose objects are under their proper keys."""
    snapshot = snapshot_of(Filler(seed).of(SnapshotDocument))
    unsaved = {f"Snapshot.{name}" for name in ("lacks", "partial", "doubt", "missing_nodes")}
    assert seed or set_fields(Filler().of(Snapshot)) - set_fields(snapshot) == unsaved
    return snapshot


def stored(raw, plural, *, created, **metadata):
    """Return an object as the API server hands it back, having checked that its schema knows every field."""
    assert not [one for one in complaints(raw, schema(plural)) if "is none of" not in one]
    metadata |= {"creationTimestamp": rfc3339(created)}
    return orjson.loads(orjson.dumps(raw | {"metadata": raw["metadata"] | metadata}))


@seeds
def test_an_eviction_record_in_the_cluster(seed):
    record = Filler(seed).of(EvictionRecord)
    record = replace(record, at=record.ended_at, surge=replace(record.surge, started_at=record.ended_at - 5))
    raw = custom_resources.encode_record(record, "own")

    raw = stored(raw, "evictionrecords", created=record.at - 5, resourceVersion=record.resource_version)

    assert differences(record, custom_resources.decode_record(raw)) == set()


@seeds
def test_a_plan_in_the_cluster(seed):
    plan = replace(Filler(seed).of(Plan), blocking=True)  # only then has `block_for` a meaning

    raw = stored(custom_resources.encode_plan(plan, "own"), "placementplans", created=plan.started_at, uid=plan.uid)

    assert differences(plan, custom_resources.decode_plan(raw)) == set()


def test_the_plan_slot_in_the_cluster():
    slot = Filler().of(PlanSlot)

    raw = stored(custom_resources.encode_slot(slot, "own"), "planslots", created=0)

    assert differences(slot, custom_resources.decode_slot(raw)) == set()


def test_the_report_on_consolidation_in_the_cluster():
    report = Filler().of(ConsolidationReport)
    raw = {"metadata": {}, "status": {"consolidation": encode_consolidation(report)}}

    assert differences(report, decode_consolidation(stored(raw, "deschedulerreports", created=0)["status"])) == set()


@seeds
def test_a_snapshot_in_a_file(seed):
    snapshot = filled_snapshot(seed)

    assert differences(snapshot, snapshot_of(ADAPTER.validate_json(dump_snapshot(snapshot)))) == set()


def test_masking_drops_only_foreign_annotations_and_leaves_only_constants():
    snapshot = filled_snapshot()

    masked = mask(snapshot, salt="salt")

    assert set_fields(snapshot) - set_fields(masked) == {"Node.annotations", "Pod.annotations", "Workload.annotations"}
    assert {field for field, value in leaves(masked) if WORD in str(value)} == {
        # Constants of Kubernetes.
        *("Claim.access_modes", "Constraints.node_features", "Node.declared_features", "HostPort.protocol"),
        *("ContainerHealth.state", "PodHealth.state", "PodCondition.cause", "PodCondition.status"),
        *("NodeCondition.status", "Taint.effect", "Toleration.effect", "Toleration.operator", "Cluster.unreadable"),
        # Bayplan's own words, and the policy's names of resources.
        *("EvictionRecord.evidence", "Verification.before", "Verification.after", "Benefit.removed"),
        *("NodeStanding.absent", "NodeStanding.assumed", "NodeStanding.contested", "NodeStanding.scores"),
        *("NodeStanding.pressure", "NodeStanding.doubt", "Snapshot.use", "Snapshot.deviations"),
    }


@pytest.mark.parametrize(("collection", "kind"), [("nodes", Node), ("pods", Pod), ("workloads", Workload)])
def test_a_recording_notices_a_change_of_any_field(collection, kind):
    before = filled_snapshot()
    ((key, old),) = getattr(before.cluster, collection).items()
    for field in fields(kind):
        value = getattr(old, field.name)
        new = not value if isinstance(value, bool) else Filler(2).of(hints(kind)[field.name], value)
        cluster = replace(before.cluster, **{collection: {key: replace(old, **{field.name: new})}})

        change = change_between(before, replace(before, cluster=cluster))

        assert change is not None, field.name
        assert differences(apply_change(before, change).cluster, cluster) == set()


def test_a_recording_carries_every_collection():
    empty, full = Snapshot(cluster=Cluster(now=0.0)), filled_snapshot()
    full = Snapshot(cluster=full.cluster, records=full.records)

    assert differences(apply_change(empty, change_between(empty, full)), full) == set()
    assert differences(apply_change(full, change_between(full, empty)), empty) == set()


def test_a_node_for_signal_readers():
    node = Filler().of(Node)

    assert differences(node, for_signals(node)) == {"Node.annotations", "Node.conditions", "Node.declared_features"}


@seeds
def test_a_request_to_an_external_solver(seed):
    request = protocol.Request(problem=Filler(seed).of(Problem), options=Filler(seed).of(Options))

    read = protocol.Request.model_validate_json(protocol.encode(request))

    assert differences((request.problem, request.options), (read.problem, read.options)) == set()


@pytest.mark.parametrize("kind", [Task, Consolidation, Node])
def test_a_message_to_a_worker_and_back(kind):
    message, echo = Filler().of(kind), InProcessWorker(lambda _settings: lambda message: message)

    assert differences(message, echo.request([None, message], timeout=1)) == set()
