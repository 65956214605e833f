"""Which local volumes protect: from the pod as the API gives it, and from a saved or masked snapshot of it."""

import pytest

from policies.eviction.checks.order import first_plan_refusal, first_refusal, under_plan
from policies.eviction.checks.storage import (
    check_device_claims,
    check_local_storage,
    check_stateful_set,
    why_devices_uncounted,
)
from policies.model.document import PolicyErrors
from policies.model.loading import load
from policies.values.evictions import Candidate
from policies.values.pods import DO_NOT_DISRUPT, EVICT, SAFE_TO_EVICT, SAFE_VOLUMES, DeviceClaim, Owner
from policies.values.resources import COUNTED, Resources
from sources.kube.decode.pods import decode_pod
from sources.snapshots.masking import mask
from sources.snapshots.reading import parse_snapshot
from sources.snapshots.snapshot import Snapshot, dump_snapshot
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.policies.eviction.scenes import assert_says, cases, scene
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
    head = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nenforce: ['*']"
    return load(f"{head}\neviction:\n  discardEmptyDirs: {{{setting}}}", file="policy.yaml").policy


def snapshot_of(pod):
    return Snapshot(cluster=make_cluster([make_node("n1")], [pod, make_pod("web-1"), make_pod("web-2")]))


def verdicts(snapshot, setting):
    """Return the checks that refuse the first pod, singly and in a plan."""
    pod = next(iter(snapshot.cluster.pods.values()))
    candidate = Candidate(pod=pod, node=pod.node, rule="buoyancy", reason="")
    situation = make_situation(snapshot.cluster, policy=discarding(setting))
    refusals = first_refusal(candidate, situation), first_plan_refusal(candidate, under_plan(situation))
    return {refusal and refusal.check for refusal in refusals}


@pytest.mark.parametrize(
    ("names", "setting", "annotations", "check"),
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
def test_a_pod_may_go_once_all_its_local_volumes_are_released(names, setting, annotations, check):
    volumes = [{"name": name, **VOLUMES[name]} for name in names.split()]
    live = snapshot_of(decode_pod(raw_pod(annotations=annotations, patch={"spec": {"volumes": volumes}})))
    saved = dump_snapshot(mask(live, salt="salt"))

    assert verdicts(live, setting) == verdicts(parse_snapshot(saved, file="saved.json"), setting) == {check}
    assert b"scratch" not in saved


def test_a_volume_protects_where_a_snapshot_does_not_tell_its_kind():
    assert verdicts(snapshot_of(make_pod(local_storage=("scratch",))), "all: true") == {STAYS}


@pytest.mark.parametrize("size", ["500", "500m", "1GB", "0Gi", "-1Gi", "true"])
def test_a_size_needs_a_unit_of_bytes(size):
    with pytest.raises(PolicyErrors, match=r"invalid size .*: expected"):
        discarding(f"maxSizeLimit: {size}")


RECOMMENDED = load("{preset: recommended-v2}", file="policy.yaml").policy


def mounting(*mounts, init=(), kind="Deployment"):
    """Return a snapshot of a pod with emptyDirs, mounted as `name:path` or `name:path:subPath`."""

    def container(some):
        keys = ("name", "mountPath", "subPath")
        return {
            "name": "main",
            "volumeMounts": [dict(zip(keys, one.split(":"), strict=False)) for one in some if ":" in one],
        }

    volumes = [{"name": name, "emptyDir": {}} for name in dict.fromkeys(one.split(":")[0] for one in (*mounts, *init))]
    spec = {"volumes": volumes, "containers": [container(mounts)], "initContainers": [container(init)]}
    pod = decode_pod(raw_pod(patch={"spec": spec}))
    return Snapshot(cluster=make_cluster([make_node("n1")], [pod], [make_workload(kind=kind)]))


def storage_refusal(snapshot, policy=RECOMMENDED):
    (pod,) = snapshot.cluster.pods.values()
    candidate = Candidate(pod=pod, node=pod.node, rule="buoyancy", reason="")
    refusal = check_local_storage(candidate, make_situation(snapshot.cluster, policy=policy))
    return refusal and refusal.message.partition("; if the content may be lost")[0]


SHOP = ("empty-dir:/tmp:tmp-dir", "empty-dir:/opt/bitnami/shop/conf:app-conf-dir")


@pytest.mark.parametrize(
    ("snapshot", "kept"),
    [
        (mounting("tmp:/tmp/"), None),
        (mounting("tmp:/tmp", kind="StatefulSet"), None),
        (
            mounting("istio-data:/var/lib/istio/data", "istio-envoy", init=["linkerd-proxy-init-xtables-lock:/run"]),
            None,
        ),
        (mounting(*SHOP, init=["empty-dir:/emptydir"]), None),
        (mounting(*SHOP, kind="StatefulSet"), "empty-dir at /opt/bitnami/shop/conf"),
        (mounting(*SHOP, "empty-dir:/bitnami/shop/data:app-data-dir"), "empty-dir at /bitnami/shop/data"),
        (mounting("own:/opt/bitnami/shop/conf"), "own at /opt/bitnami/shop/conf"),
        (mounting("tmp:/tmp", init=["tmp:/restore"]), "tmp at /restore"),
        (mounting("tmp:/tmp/kafka-logs"), "tmp at /tmp/kafka-logs"),
        (mounting("tmp:/run/../srv", "tmp:/var/cache/shop/orders"), "tmp at /srv and /var/cache/shop/orders"),
        (mounting("tmp:/tmp", "data:/var/lib/mysql"), "data at /var/lib/mysql"),
        (mounting("tmp"), "tmp"),
        (mounting("drafts:/app/drafts"), "drafts at /app/drafts"),
        (mounting("plugins:/home/argocd/cmp-server/plugins"), None),
    ],
)
def test_recommended_releases_a_volume_only_if_all_its_mounts_are_scratch_space(snapshot, kept):
    saved = dump_snapshot(mask(snapshot, salt="salt"))

    expected = kept and f"local storage on n1: {kept} (emptyDir, not covered by eviction.discardEmptyDirs)"
    assert storage_refusal(snapshot) == storage_refusal(parse_snapshot(dump_snapshot(snapshot), file="s")) == expected
    assert bool(storage_refusal(parse_snapshot(saved, file="masked.json"))) == bool(kept)
    assert b"shop" not in saved


def test_an_owner_kind_alone_releases_all_empty_dirs_of_that_kind():
    policy = discarding("matching: [{ownerKinds: [Deployment]}]")

    assert storage_refusal(mounting("data:/data"), policy) is None
    assert storage_refusal(mounting("data:/data", kind="StatefulSet"), policy)


@pytest.mark.parametrize("path", ["run", "/run/", "/", "/run*", "/a/**", "/a/../b", "/a//b"])
def test_a_mount_path_is_absolute_with_stars_for_whole_segments(path):
    with pytest.raises(PolicyErrors, match=r"invalid mount path .*: expected an absolute path"):
        discarding(f"matching: [{{paths: ['{path}']}}]")


def test_an_entry_without_a_condition_is_rejected():
    with pytest.raises(PolicyErrors, match="expected at least one of paths, names or ownerKinds"):
        discarding("matching: [{paths: []}]")


@pytest.mark.parametrize(("rule", "refused"), [("relief", True), ("plan", False), ("keep-room", False)])
def test_only_a_relief_plan_moves_a_stateful_set_for_load(rule, refused):
    pod = make_pod("db-0", owner=Owner("StatefulSet", "db"))
    context = under_plan(make_situation(make_cluster([make_node("n1")], [pod]), policy=RECOMMENDED))

    assert bool(check_stateful_set(Candidate(pod=pod, node="n1", rule=rule, reason=""), context)) is refused


TRACKED = {"policy": {"plan": {"trigger": "scheduling-failure"}}}
IN_PLAN = {"context": {"purpose": "plan"}}
GPU, GPU_COUNTED = {"devices": ("gpu",)}, {"requests": Resources({f"{COUNTED}gpu": 1})}
UNCLAIMED = GPU | {"node": None, "device_claims": (DeviceClaim(name="gpu"),)}


@cases(
    {
        "no devices": ({}, None),
        "claim": ({"pod": GPU}, "not tracked: gpu"),
        "extended resource": ({"pod": GPU_COUNTED}, "not tracked: extended resources"),
        "counted": (TRACKED | {"pod": GPU | GPU_COUNTED}, None),
        "problem": (TRACKED | {"pod": {"device_problem": "shared"}}, "cannot be counted: shared"),
        "nothing was read": (TRACKED | {"pod": UNCLAIMED}, "no ResourceSlices"),
        "waits for its claim": (TRACKED | {"pod": UNCLAIMED | GPU_COUNTED}, "has not been created"),
        "has its claim": (
            TRACKED | {"pod": UNCLAIMED | GPU_COUNTED | {"device_claims": (DeviceClaim(name="gpu", claim="a"),)}},
            None,
        ),
        "was tried": (TRACKED | {"pod": UNCLAIMED | GPU_COUNTED | {"unschedulable_since": NOW}}, None),
        "is bound": (TRACKED | {"pod": UNCLAIMED | GPU_COUNTED | {"node": "n1"}}, None),
    }
)
def test_why_devices_uncounted(given, expected):
    candidate, context = scene(given)

    assert_says(why_devices_uncounted(candidate.pod, context.policy), expected)


@cases(
    {
        "for a waiting pod": (TRACKED | IN_PLAN, None),
        "single move": (TRACKED, "only for a waiting pod"),
        "not tracked": (IN_PLAN, "uses DRA devices: gpu"),
        "not counted": (TRACKED | IN_PLAN | {"pod": GPU}, "cannot be counted"),
    }
)
def test_pod_with_devices_moves_only_in_a_plan_that_counts_them(given, expected):
    assert_says(check_device_claims(*scene({"pod": GPU | GPU_COUNTED} | given)), expected)
