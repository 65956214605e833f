"""Which local volumes protect: from the pod as the API gives it, and from a saved or masked snapshot of it."""

import pytest

from policies.eviction.rails.order import first_plan_refusal, first_refusal, under_plan
from policies.model.document import PolicyErrors
from policies.model.loading import load
from policies.values.evictions import Candidate
from policies.values.pods import DO_NOT_DISRUPT, EVICT, SAFE_TO_EVICT, SAFE_VOLUMES
from sources.kube.decode_pods import decode_pod
from sources.snapshots.masking import mask
from sources.snapshots.reading import parse_snapshot
from sources.snapshots.snapshot import Snapshot, dump_snapshot
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.situations import make_situation
from tests.raw import raw_pod

STAYS = "local-storage"
VOLUMES = {
    "scratch": {"emptyDir": {}},
    "sockets": {"emptyDir": {"medium": "Memory"}},
    "small": {"emptyDir": {"sizeLimit": "1Gi"}},
    "zero": {"emptyDir": {"sizeLimit": "0"}},
    "host": {"hostPath": {"path": "/data"}},
    "inline": {"csi": {"driver": "csi.example.invalid"}},
    "generic": {"ephemeral": {}},
}


def discarding(setting):
    text = f"apiVersion: bayplan.dev/v1alpha1\nkind: Policy\neviction:\n  discardEmptyDirs: {{{setting}}}"
    return load(text, file="policy.yaml").policy


def snapshot_of(pod):
    return Snapshot(cluster=make_cluster([make_node("n1")], [pod, make_pod("web-1"), make_pod("web-2")]))


def verdicts(snapshot, setting):
    """Return the rails that refuse the first pod, singly and in a plan."""
    pod = next(iter(snapshot.cluster.pods.values()))
    candidate = Candidate(pod=pod, node=pod.node, rule="buoyancy", reason="")
    situation = make_situation(snapshot.cluster, policy=discarding(setting))
    refusals = first_refusal(candidate, situation), first_plan_refusal(candidate, under_plan(situation))
    return {refusal and refusal.rail for refusal in refusals}


@pytest.mark.parametrize(
    ("names", "setting", "annotations", "rail"),
    [
        ("sockets", "", {}, STAYS),
        ("scratch sockets small", "all: true", {}, None),
        ("host", "all: true", {}, STAYS),
        ("sockets", "memory: true", {}, None),
        ("sockets scratch", "memory: true", {}, STAYS),
        ("small", "maxSizeLimit: 1024Mi", {}, None),
        ("small", "maxSizeLimit: 1G", {}, STAYS),
        ("small", "maxSizeLimit: off", {}, STAYS),
        ("scratch", "maxSizeLimit: 1Gi", {}, STAYS),
        ("zero", "maxSizeLimit: 1Gi", {}, STAYS),
        ("scratch sockets small", "memory: true, maxSizeLimit: 1Gi", {SAFE_VOLUMES: "scratch"}, None),
        ("scratch host", "", {SAFE_VOLUMES: "scratch, host"}, None),
        ("scratch host", "", {SAFE_VOLUMES: "scratch"}, STAYS),
        ("scratch host", "", {SAFE_VOLUMES: "scratch;host"}, "veto"),
        ("scratch host", "", {SAFE_TO_EVICT: "true"}, None),
        ("scratch", "", {SAFE_TO_EVICT: "True"}, "veto"),
        ("scratch", "all: true", {SAFE_TO_EVICT: "false"}, "veto"),
        ("scratch", "all: true", {DO_NOT_DISRUPT: "5m"}, None),
        ("scratch", "", {EVICT: "true"}, STAYS),
        ("inline", "all: true", {SAFE_TO_EVICT: "true"}, STAYS),
        ("generic", "all: true", {SAFE_VOLUMES: "generic"}, STAYS),
    ],
)
def test_a_pod_may_go_once_all_its_local_volumes_are_released(names, setting, annotations, rail):
    volumes = [{"name": name, **VOLUMES[name]} for name in names.split()]
    live = snapshot_of(decode_pod(raw_pod(annotations=annotations, patch={"spec": {"volumes": volumes}})))
    saved = dump_snapshot(mask(live, salt="salt"))

    assert verdicts(live, setting) == verdicts(parse_snapshot(saved, file="saved.json"), setting) == {rail}
    assert b"scratch" not in saved


def test_a_volume_protects_where_a_snapshot_does_not_tell_its_kind():
    assert verdicts(snapshot_of(make_pod(local_storage=("scratch",))), "all: true") == {STAYS}


@pytest.mark.parametrize("size", ["500", "500m", "1GB", "0Gi", "-1Gi", "true"])
def test_a_size_needs_a_unit_of_bytes(size):
    with pytest.raises(PolicyErrors, match=r"invalid size .*: expected"):
        discarding(f"maxSizeLimit: {size}")
