"""The signs of state, and the two permissions that they withhold."""

from policies.eviction.rails.rolling_update import find_sign, ready_wait

from policies.eviction.rails.storage import check_local_storage
from policies.eviction.rails.two_copies import Copies, check_copies
from policies.values.cluster import WorkloadRef
from policies.values.pods import SAFE_VOLUMES, NodeVolume
from policies.values.resources import Resources
from policies.values.state_signs import NO_PORT
from policies.values.surges import SURGE, Strategy
from policies.values.volumes import Attachment
from tests.policies.eviction.scenes import UNREAD, assert_says, cases, scene

NO_PROBE = {"cluster": {"templates": {}}}
OFF = {"eviction": {"likeRollingUpdate": False}}
LISTS_ANOTHER = {SAFE_VOLUMES: "other"}


def pod(**fields):
    return {"pod": fields}


def volume(name, *, annotations=(), more=(), **fields):
    return pod(
        node_volumes=(NodeVolume(name=name, **fields),), local_storage=(name, *more), annotations=dict(annotations)
    )


def judged(given):
    eviction = {"likeRollingUpdate": True} | given.get("eviction", {})
    return scene(given | {"eviction": eviction, "pod": {"state_sign": ""} | given.get("pod", {})})


def ask(question, given):
    candidate, context = judged(given)
    return question(candidate.pod, context.workload(candidate), context)


@cases(
    {
        "none": (volume("tmp"), None),
        "data": (volume("data"), "volume data suggests data"),
        "switched off": (volume("data") | OFF, None),
        "unread workload": (volume("data") | UNREAD, None),
        "another kind": (volume("data") | {"workload": {"ref": WorkloadRef("Rollout", "default", "web")}}, None),
        "host path": (volume("tmp", host_path=True), "the host path tmp"),
        "not listed": (volume("tmp", annotations=LISTS_ANOTHER), "leaves out tmp"),
        "not listed, in memory": (volume("tmp", annotations=LISTS_ANOTHER, memory=True), None),
        "claim": (pod(claims=("a",)), "PVC a"),
        "disk": (pod(disks=(Attachment("ebs", "a"),)), "the disk a"),
        "share": (pod(writable_shares=("a",)), "write to the volume a"),
        "inline volume": (pod(local_storage=("a",)), "write to the volume a"),
        "data store": (pod(data_store="redis"), "it runs redis"),
        "older snapshot": (pod(state_sign=None), "were not saved"),
        "port": (pod(state_sign="5432"), "PostgreSQL"),
        "no port": (pod(state_sign=NO_PORT) | NO_PROBE, "declares no port"),
        "no port, but a probe": (pod(state_sign=NO_PORT), None),
        "no port, but two replicas": (pod(state_sign=NO_PORT) | NO_PROBE | {"workload": {"wanted": 2}}, None),
        "device": (pod(devices=("gpu",)), "its device"),
        "accelerator": (pod(requests=Resources({"nvidia.com/gpu": 1})), "its device"),
        "a minute of grace": (pod(grace_seconds=60), None),
        "more": (pod(grace_seconds=61), "grace period of 61 s"),
        "no strategy": ({"workload": {"strategy": None}}, "strategy is not known"),
        "Recreate": ({"workload": {"strategy": Strategy(recreate=True)}}, "Recreate"),
        "no surge": ({"workload": {"strategy": Strategy(max_surge=0)}}, "maxSurge 0"),
        "opts out": ({"workload": {"annotations": {SURGE: "false"}}}, "forbids a second copy"),
    }
)
def test_sign(given, expected):
    assert_says(ask(find_sign, given), expected)


@cases(
    {
        "no sign": (volume("tmp"), None),
        "switched off": (volume("tmp") | OFF, "local-storage"),
        "sign": (volume("data", annotations=LISTS_ANOTHER), f'annotate its pods {SAFE_VOLUMES}: "other,data"'),
    }
)
def test_empty_dir_is_discarded_without_a_sign(given, expected):
    assert_says(check_local_storage(*judged(given)), expected)


def test_no_annotation_is_advised_for_a_volume_that_it_cannot_release():
    assert "sign of state" not in check_local_storage(*judged(volume("data", more=["inline"]))).message


@cases(
    {
        "no sign": ({}, None),
        "switched off": (OFF, "withoutProbe is false"),
        "sign": (pod(grace_seconds=61), "a sign of state: its grace period"),
        "opts in": (pod(grace_seconds=61, annotations={SURGE: "true"}), None),
    }
)
def test_probe_is_not_needed_without_a_sign(given, expected):
    assert_says(check_copies(*judged(NO_PROBE | given), waived=~Copies.NO_PROBE), expected)


@cases(
    {
        "probe": ({}, 30),
        "switched off": (NO_PROBE | OFF, 30),
        "unread workload": (UNREAD, 30),
        "at the floor": (NO_PROBE | {"workload": {"wanted": 2}}, 120),
        "one, without a floor": (NO_PROBE | {"eviction": {"minReadyReplicas": 0}}, 120),
        "two, without a floor": (NO_PROBE | {"eviction": {"minReadyReplicas": 0}, "workload": {"wanted": 2}}, 30),
    }
)
def test_longer_wait_stands_in_for_the_probe(given, expected):
    assert ask(ready_wait, given) == expected
