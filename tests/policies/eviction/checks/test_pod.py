"""Each condition of the checks about a pod's kind, annotations and volumes, from both sides."""

from dataclasses import replace

import pytest

from policies.eviction.checks import pod, stateful, storage
from policies.values.enrolment import ENROLL
from policies.values.pods import (
    DO_NOT_DISRUPT,
    EVICT,
    NO_EVICT,
    PREFER_NO_EVICTION,
    SAFE_TO_EVICT,
    SAFE_VOLUMES,
    NodeVolume,
    Owner,
)
from policies.values.resources import NodeSelectorTerm
from policies.values.volumes import Claim, Volume
from tests.builders import make_pod
from tests.policies.drains.cases import POD, WEB
from tests.policies.eviction.scenes import CLEAN_UP, REPAIR, UNREAD, assert_says, cases, scene
from tests.policies.feasibility.places import labelled

FOREIGN = {"pod": {"scheduler_name": "default-scheduler"}}
AS_IF = {"context": {"observing": True, "hypothetical": True}}
HOST_PATHS = {"eviction": {"evictPodsWithHostPaths": True}}
STORE = {"pod": {"data_store": "redis"}}


def local(annotations=(), **volume):
    volumes = (NodeVolume(name="tmp", **volume),)
    return {"pod": {"local_storage": ("tmp",), "node_volumes": volumes, "annotations": dict(annotations)}}


def claimed(**fields):
    claim = Claim(namespace="default", name="data", volume="pv", **fields)
    return {"pod": {"claims": ("data",)}, "cluster": {"claims": {"default/data": claim}}}


@pytest.mark.parametrize(("kind", "check"), [("DaemonSet", pod.check_daemon_set), ("Job", pod.check_job)])
def test_kind_protects_as_the_owner_and_as_the_workload(kind, check):
    assert check(*scene({"pod": {"owner": Owner(kind, "web", "uid")}}))
    assert check(*scene(CLEAN_UP | {"workload": {"ref": replace(WEB.ref, kind=kind)}}))


@pytest.mark.parametrize(("source", "expected"), [("prometheus", "hosts the Service"), ("kubelet", None)])
def test_namespace_of_prometheus_is_protected_only_while_it_is_read(source, expected):
    candidate, context = scene({"policy": {"signals": {"prometheus": {"url": "http://prometheus.default.svc"}}}})
    signals = context.policy.signals.model_copy(update={"source": source})
    context = replace(context, policy=context.policy.model_copy(update={"signals": signals}))

    assert_says(pod.check_protected(candidate, context), expected)


@cases(
    {
        "rule's own": (
            REPAIR | {"policy": {"rules": {"nodeTaints": {"scope": {"namespaces": {"exclude": ["default"]}}}}}},
            "rules.nodeTaints.scope",
        ),
        "as if enrolled": (FOREIGN | AS_IF, None),
        "only observing": (FOREIGN | {"context": {"observing": True}}, "scope"),
        "enforcing": (FOREIGN | {"context": {"hypothetical": True}}, "scope"),
        "opted out": (AS_IF | {"pod": FOREIGN["pod"] | {"labels": {ENROLL: "false"}}}, "scope"),
        "excluded too": (FOREIGN | AS_IF | {"policy": {"scope": {"namespaces": {"exclude": ["default"]}}}}, "scope"),
    }
)
def test_scope(given, expected):
    assert_says(pod.check_scope(*scene(given)), expected)


def test_terminating_pod_is_not_called_bare():
    assert pod.check_bare(*scene({"pod": {"terminating": True}, "cluster": {"workload_of": {}}})) is None


@cases(
    {
        "unknown workload and node": (UNREAD | {"node": "n9"}, None),
        "duration": ({"pod": {"annotations": {DO_NOT_DISRUPT: "3601s"}}}, "for another 1 s"),
        "Bayplan's own": ({"pod": {"annotations": {DO_NOT_DISRUPT: "9999s0ns"}}}, None),
        "same value, other key": ({"pod": {"annotations": {NO_EVICT: "9999s0ns"}}}, "treated as an opt-out"),
    }
)
def test_veto(given, expected):
    assert_says(pod.check_vetoes(*scene(given)), expected)


@pytest.mark.parametrize(
    ("before", "now", "expected"),
    [
        ({}, {NO_EVICT: "true"}, f"carries {NO_EVICT}"),
        ({NO_EVICT: "true"}, {NO_EVICT: "true"}, f"carries {NO_EVICT}"),
        ({NO_EVICT: "false"}, {}, None),
        ({}, {PREFER_NO_EVICTION: "true"}, f"carries {PREFER_NO_EVICTION}"),
        ({PREFER_NO_EVICTION: "true"}, {PREFER_NO_EVICTION: "true"}, None),
        ({}, {DO_NOT_DISRUPT: "1s"}, f"carries {DO_NOT_DISRUPT}"),
        ({DO_NOT_DISRUPT: "1s"}, {DO_NOT_DISRUPT: "1s"}, None),
        ({}, {EVICT: "true"}, None),
        ({EVICT: "true"}, {EVICT: "true"}, None),
        ({SAFE_VOLUMES: "a"}, {SAFE_VOLUMES: "b"}, f"no longer carries {SAFE_VOLUMES}='a'"),
    ],
)
def test_new_veto_or_changed_permission_voids_a_decision(before, now, expected):
    assert pod.veto_since_decision(before, now) == expected


@cases(
    {
        "unknown workload": (STORE | UNREAD, None),
        "unknown size": (STORE | {"workload": {"wanted": None}}, "runs redis"),
        "repair": (STORE | REPAIR, None),
        "repair by a plan": (STORE | REPAIR | {"context": {"section": "plan.eviction"}}, "runs redis"),
    }
)
def test_data_store(given, expected):
    assert_says(stateful.check_data_store(*scene(given)), expected)


def test_pod_of_an_unknown_workload_can_opt_in():
    assert stateful.opts_in("key", make_pod(annotations={"key": "true"}), None)


@cases(
    {
        "emptyDir": (local() | HOST_PATHS | {"cluster": {"workload_of": {}}}, "tmp (emptyDir"),
        "hostPath": (local(host_path=True), "local storage on n1: tmp; if the content may be lost"),
        "another is named": (local({SAFE_VOLUMES: "other"}), f'annotate its pods {SAFE_VOLUMES}: "other,tmp"'),
        "a rolling update would discard it": (local() | {"eviction": {"likeRollingUpdate": True}}, "tmp (emptyDir"),
        "hostPath is allowed": (local(host_path=True) | HOST_PATHS, None),
        "clean-up": (local() | CLEAN_UP, None),
        "safe to evict": (local({SAFE_TO_EVICT: "true"}), None),
        "named": (local({SAFE_VOLUMES: "tmp"}) | {"eviction": {"discardEmptyDirs": {"injected": True}}}, None),
        "released": (
            local({EVICT: "true"}) | {"eviction": {"deschedulerAnnotations": {"evictLiftsRails": True}}},
            None,
        ),
    }
)
def test_local_storage(given, expected):
    assert_says(storage.check_local_storage(*scene(given)), expected)


@cases(
    {
        "protected": (claimed(storage_class="slow"), "has the class slow"),
        "other": (claimed(storage_class="fast"), None),
        "unknown claim": (claimed() | {"cluster": {}}, None),
    }
)
def test_storage_class(given, expected):
    assert_says(storage.check_claims(*scene(given | {"eviction": {"protectedStorageClasses": ["slow"]}})), expected)


@pytest.mark.parametrize(("key", "expected"), [("region", None), ("rack", "one node only")])
def test_region_binds_a_volume_to_no_node(key, expected):
    given, term = claimed(), NodeSelectorTerm(labelled(**{key: "a"}).requirements)
    given["cluster"]["volumes"] = {"pv": Volume(name="pv", node_terms=(term,))}

    assert_says(storage.check_node_bound_volume(*scene(given)), expected)


@pytest.mark.parametrize(("discarded", "expected"), [(True, None), (False, "tmp")])
def test_injected_volume_may_be_lost_if_the_policy_says_so(discarded, expected):
    given = {
        "template": {"labels": POD.labels, "empty_dirs": ()},
        "eviction": {"discardEmptyDirs": {"injected": discarded}},
    }

    assert_says(storage.check_local_storage(*scene(local() | given)), expected)
