"""Where a pod with DRA devices fits, from the objects of a dump."""

import sys
from dataclasses import replace

import pytest

from descheduler.plans.problem.partition import partition_pods
from policies.consolidation.immovable import ImmovablePods
from policies.eviction.context import preview_context
from policies.feasibility.devices import selectors
from sources.kube.decode.fields import rfc3339
from tests.builders import NOW
from tests.devices import (
    DRIVER,
    asking,
    claiming,
    raw_claimant,
    raw_class,
    raw_device,
    raw_resource_claim,
    raw_slice,
    raw_taint_rule,
)
from tests.policies.feasibility.device_clusters import GPU, answer, cluster_of
from tests.policies.plans.waiting_pods import V2
from tests.raw import raw_pod

OWN, MEMORY = f"device.attributes['{DRIVER}']", f"device.capacity['{DRIVER}'].memory"
LARGE, SMALL = f"{OWN}.model == 'A-80'", f"{OWN}.model == 'A-40'"
MIXED = [raw_device(at, memory=40 if at < 2 else 80) for at in range(4)]
SICK = {"taints": [{"key": "sick", "effect": "NoSchedule"}]}
ALIKE = {"constraints": [{"matchAttribute": f"{DRIVER}/model"}]}


def old(devices, *held):
    return raw_claimant("old", devices, "n1", held)


def left_behind(seconds):
    """Return the claim of a pod that went so long ago."""
    raw = raw_resource_claim("left", asking(), "n1", [0], owner="gone")
    return raw | {"metadata": raw["metadata"] | {"deletionTimestamp": rfc3339(NOW - seconds)}}


ROOM = {
    "all are free": (4, [raw_slice("n1")]),
    "a pod holds one": (3, [raw_slice("n1"), *old(asking(1), 0)]),
    "its allocation is not seen yet": (3, [raw_slice("n1"), *old(asking(1))]),
    "an uncounted pod holds two": (2, [raw_slice("n1"), *old(asking(2) | ALIKE, 0, 1)]),
    "a pod's claim is unknown": (0, [raw_slice("n1"), *old(asking(1), 0)[:-2]]),
    "a named claim holds one": (3, [raw_slice("n1"), raw_resource_claim("named", asking(), "n1", [0])]),
    "a claim follows its pod": (4, [raw_slice("n1"), raw_resource_claim("left", asking(), "n1", [0], owner="gone")]),
    "a claim is being deleted": (4, [raw_slice("n1"), left_behind(2)]),
    "a claim is stuck": (3, [raw_slice("n1"), left_behind(10**6)]),
    "a monitor sees one": (4, [raw_slice("n1"), raw_resource_claim("all", asking(), "n1", [0], adminAccess=True)]),
    "a newer generation": (2, [raw_slice("n1"), raw_slice("n1", 2, generation=2)]),
    "a slice is missing": (0, [raw_slice("n1", parts=2)]),
    "a taint": (1, [raw_slice("n1", [raw_device(0), raw_device(1, **SICK)])]),
    "a rule taints one": (3, [raw_slice("n1"), raw_taint_rule(pool="n1", device="gpu-0")]),
    "a rule taints the pool": (0, [raw_slice("n1"), raw_taint_rule(pool="n1")]),
    "a rule without effect": (4, [raw_slice("n1"), raw_taint_rule(effect="None")]),
    "another driver": (0, [raw_slice("n1", driver="nic.example.com")]),
    "another selector for the same devices": (3, [raw_slice("n1"), *old(asking(1, SMALL), 0)]),
    "a narrower selector": (3, [raw_slice("n1", MIXED), *old(asking(1, LARGE), 2)]),
}


@pytest.mark.parametrize(("free", "objects"), ROOM.values(), ids=ROOM)
def test_a_node_takes_as_many_as_are_free(free, objects):
    def fits(count):
        return answer(raw_slice("n2", 8), *objects, *raw_claimant("new", asking(count)))

    assert fits(free + 1) == ["n2"]
    assert not free or fits(free) == ["n1", "n2"]


@pytest.mark.parametrize(
    "selector",
    [
        LARGE,
        f"{MEMORY}.compareTo(quantity('80Gi')) >= 0",
        f"{MEMORY}.isGreaterThan(quantity('40Gi')) && {MEMORY}.isLessThan(quantity('1T'))",
        f"{MEMORY} == quantity('81920Mi')",
        f"{OWN}.model.lowerAscii().matches('^a-8.$')",
        f"cel.bind(own, {OWN}, own.model.endsWith('80') && own.index >= 0)",
        f"{OWN}.firmware.isGreaterThan(semver('1.9.0')) && {LARGE}",
        f"has(device.attributes['other.example.com'].model) || {LARGE}",
        f"'other.example.com' in device.attributes ? device.attributes['other.example.com'].large : {LARGE}",
        f"[{OWN}.firmware.major(), {OWN}.firmware.minor(), {OWN}.firmware.patch()] == [1, 10, 0] && {LARGE}",
        f"{OWN}.?missing.orValue(false) || {LARGE}",
    ],
)
def test_a_selector_keeps_a_pod_off_other_devices(selector):
    objects = raw_slice("n1"), raw_slice("n2", memory=80), *old(asking(1), 0)

    assert answer(*objects, *raw_claimant("new", asking(1, selector))) == ["n2"]


def test_selectors_that_share_no_device_are_counted_apart():
    objects = raw_slice("n1", MIXED), *old(asking(2, SMALL), 0, 1)

    assert answer(*objects, *raw_claimant("new", asking(2, LARGE))) == ["n1"]
    assert answer(*objects, *raw_claimant("new", asking(1, SMALL))) == []


@pytest.mark.parametrize(
    "obstacle",
    [[raw_slice("n1", driver="nic", parts=2)], old(asking(1), 0), [raw_taint_rule(pool="n1", device="gpu-0")]],
)
def test_all_devices_of_a_node_must_be_free_for_a_pod_that_wants_all(obstacle):
    assert answer(raw_slice("n1"), raw_slice("n2"), *obstacle, *raw_claimant("new", asking(0))) == ["n2"]


def test_an_extended_resource_draws_on_the_same_devices():
    containers = [{"name": "main", "resources": {"requests": {GPU: "4"}}}]
    pod = raw_pod("new-0", node=None, patch={"spec": {"containers": containers}})

    assert answer(raw_slice("n1"), raw_slice("n2"), *old(asking(1), 0), pod) == ["n2"]


def everywhere():
    raw = raw_slice("network")
    return raw | {"spec": raw["spec"] | {"nodeName": None, "allNodes": True}}


REFUSED = {
    "uses matchAttribute": (asking(2) | ALIKE, []),
    "uses firstAvailable": ({"requests": [{"name": "gpu", "firstAvailable": [{}]}]}, []),
    "uses adminAccess": (asking(adminAccess=True), []),
    "uses capacity": (asking(capacity={"requests": {"memory": "1Gi"}}), []),
    "uses futureField": (asking(futureField=1), []),
    "missing == 1` cannot be evaluated": (asking(1, f"{OWN}.missing == 1"), []),
    "`device.driver` cannot be evaluated": (asking(1, "device.driver"), []),
    "`((` cannot be evaluated": (asking(1, "(("), []),
    "'much'))` cannot be evaluated": (asking(1, f"{MEMORY}.isLessThan(quantity('much'))"), []),
    "'1.0.0'))` cannot be evaluated": (asking(1, f"{MEMORY}.isLessThan(semver('1.0.0'))"), []),
    "the DeviceClass other was not found": (asking(driver="other"), []),
    "no device matches": (asking(1, LARGE), []),
    "without nodeName": (asking(), [everywhere()]),
    "have consumesCounters": (asking(), [raw_slice("n1", consumesCounters=[{"counterSet": "a"}])]),
    "have allowMultipleAllocations": (asking(), [raw_slice("n1", allowMultipleAllocations=True)]),
    "have nodeAllocatableResources": (asking(), [raw_slice("n1", nodeAllocatableResources={"cpu": {"mapping": {}}})]),
    "overlap in part": (asking(1, LARGE), [raw_slice("n1", MIXED), *old(asking(1), 0)]),
}


@pytest.mark.parametrize("words", REFUSED)
def test_what_cannot_be_counted_is_named(words):
    devices, objects = REFUSED[words]

    assert words in answer(raw_slice("n1"), *objects, *raw_claimant("new", devices))


SPOILED = {
    "named ResourceClaim": lambda _, pod, __, ___: pod["spec"]["resourceClaims"].append(
        {"name": "more", "resourceClaimName": "named"}
    ),
    "template has other resourceClaims": lambda owner, *_: owner["spec"]["template"]["spec"].update(claiming("other")),
    "holds other devices": lambda _, __, template, ___: template["spec"]["spec"].update(devices=asking(2)),
    "old was not found": lambda _, __, template, ___: template["metadata"].update(name="renamed"),
    "is shared": lambda *raw: raw[-1]["status"].update(reservedFor=[{"uid": "another"}]),
}


@pytest.mark.parametrize("words", SPOILED)
def test_a_running_pod_is_counted_only_if_its_replacement_is_like_it(words):
    objects = raw_slice("n1"), raw_slice("n2"), *old(asking(1), 0)
    assert answer(*objects, about="old-0") == ["n2"]

    SPOILED[words](*objects[-4:])

    assert words in answer(*objects, about="old-0")


def test_no_room_is_made_for_a_pod_whose_claim_cannot_be_created():
    *objects, pod, template, _ = raw_claimant("new", asking(4))
    pod["status"] = {"phase": "Pending"}
    cluster = cluster_of(raw_slice("n1"), *old(asking(1), 0), *objects, pod, template)

    (why,) = partition_pods(preview_context(replace(cluster, now=NOW + 60), V2, observing=False)).left_out.values()

    assert "its ResourceClaim has not been created" in why.message


def test_consolidation_knows_that_it_cannot_move_a_pod_with_counted_devices():
    (pod,) = cluster_of(raw_slice("n1"), *old(asking(1), 0)).pods.values()

    assert ImmovablePods(V2, own_namespace="own").check_of(pod) == "device-claims"


def requesting(count, node=None, *, status=None):
    spec = {"containers": [{"name": "main", "resources": {"requests": {GPU: str(count)}}}]}
    return raw_pod("new-0", node=node, patch={"spec": spec, "status": status or {}})


def test_nothing_is_counted_while_no_pod_asks_for_a_device():
    assert cluster_of(raw_slice("n1"), left_behind(2), requesting(0)).nodes == cluster_of().nodes


def test_a_request_for_none_of_an_extended_resource_adds_nothing_to_a_claim():
    *objects, pod, template, claim = raw_claimant("new", asking(4))
    pod["spec"]["containers"] = requesting(0)["spec"]["containers"]

    assert answer(raw_slice("n1"), raw_slice("n2", 3), *objects, pod, template, claim) == ["n1"]


def test_a_running_pods_extended_resource_is_counted_only_if_one_class_serves_it():
    made = {"resourceClaimName": "made", "requestMappings": [{"resourceName": GPU}]}
    pod = requesting(1, "n1", status={"extendedResourceClaimStatus": made})
    claim = raw_resource_claim("made", asking(), "n1", [0], owner=pod["metadata"]["uid"])
    objects = raw_slice("n1"), raw_slice("n2"), pod, claim

    assert answer(*objects) == ["n2"]
    assert "not by exactly one DeviceClass" in answer(*objects, raw_class("other", extendedResourceName=GPU))


HELD = {
    "its device gpu-0 has": [raw_slice("n1", **SICK), *old(asking(1), 0)],
    "or a pool is incomplete": [raw_slice("n1"), raw_slice("n1", driver="nic", parts=2), *old(asking(0), 0, 1, 2, 3)],
    "holds other devices": [raw_slice("n1"), *old(asking(1), 0, 9)],
}


@pytest.mark.parametrize("words", HELD)
def test_a_running_pod_is_not_counted_if_what_it_would_free_is_in_doubt(words):
    assert words in answer(raw_slice("n2"), *HELD[words], about="old-0")


def test_a_selector_reads_a_list_of_versions():
    known = {"n1": ["1.9.0"], "n2": ["1.9.0", "1.10.0"]}
    slices = (raw_slice(node, attributes={"apis": {"versions": versions}}) for node, versions in known.items())
    selector = f"{OWN}.apis.exists(one, one.isGreaterThan(semver('1.9.0')))"

    assert answer(*slices, *raw_claimant("new", asking(1, selector))) == ["n2"]


def test_selectors_still_apply_when_more_are_used_than_remembered(monkeypatch):
    monkeypatch.setattr(selectors, "_MOST_REMEMBERED", 1)

    assert answer(raw_slice("n1"), raw_slice("n2", memory=80), *raw_claimant("new", asking(1, LARGE))) == ["n2"]


def test_without_the_library_for_selectors_a_pod_is_told_what_to_install(monkeypatch):
    monkeypatch.setitem(sys.modules, "cel_expr_python", None)
    for name in ("_environment", "_compile"):  # without their caches
        monkeypatch.setattr(selectors, name, getattr(selectors, name).__wrapped__)

    assert "inject bayplan 'cel-expr" in answer(raw_slice("n1"), *raw_claimant("new", asking(1, SMALL)))
