"""Decoding pods, their effective requests (FC-062) and their required constraints."""

from contextlib import suppress
from dataclasses import FrozenInstanceError, replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.values.pods import (
    UNCONSTRAINED,
    Constraints,
    HostPort,
    Owner,
    Phase,
    Pod,
    PodTerm,
    SpreadConstraint,
    Toleration,
)
from policies.values.resources import CPU, MEMORY, PODS, LabelSelector, NodeSelectorTerm, Operator, Requirement
from policies.values.volumes import Attachment
from simulator.kube.encoding import encode_pod
from sources.kube.decode.fields import MalformedObject, decode_checked, pod_constraints
from sources.kube.decode.pods import decode_lean_pod, decode_pod
from sources.kube.decode.requests import pod_requests
from tests.builders import GIB, NOW, make_pod
from tests.sources.kube.raw import raw_pod


def container(cpu: str | None, name: str = "main", **more: Any) -> dict[str, Any]:
    return {"name": name, "resources": {"requests": {"cpu": cpu} if cpu else {}}} | more


def sidecar(cpu: str, name: str = "side") -> dict[str, Any]:
    return container(cpu, name, restartPolicy="Always")


def cpu_of(containers: list[Any], *, init: list[Any] | None = None, status: Any = None, **spec: Any) -> int:
    return pod_requests({"containers": containers, "initContainers": init, **spec}, status or {})[CPU]


@pytest.mark.parametrize(
    ("init", "containers", "expected"),
    [
        ([], ["500m", "500m"], 1000),
        ([container("2")], ["500m", "500m"], 2000),
        ([container("2"), container("3")], ["1"], 3000),
        ([sidecar("1")], ["1"], 2000),
        ([sidecar("1"), container("3")], ["1"], 4000),
        ([container("3"), sidecar("1")], ["1"], 3000),
        ([sidecar("1"), container("500m"), sidecar("2"), container("2")], ["1"], 5000),
        ([], [None], 0),
    ],
    ids=["sum", "init peak", "largest init", "sidecar adds", "init after it", "init before it", "mixed", "none"],
)
def test_containers_add_up_and_init_containers_peak(init: list[Any], containers: list[Any], expected: int) -> None:
    assert cpu_of([container(cpu) for cpu in containers], init=init) == expected


@pytest.mark.parametrize("decode", [decode_pod, decode_lean_pod])
def test_a_decoded_pod_is_an_ordinary_frozen_pod(decode) -> None:
    pod = decode(raw_pod())

    assert type(pod) is Pod
    assert pod == replace(pod)
    with pytest.raises(FrozenInstanceError):
        pod.node = "elsewhere"


def test_fc_062_init_container_and_overhead_count() -> None:
    assert cpu_of([container("0.5"), container("0.5")], init=[container("2")], overhead={"cpu": "250m"}) == 2250


def granted(cpu: str, **more: Any) -> dict[str, Any]:
    return {"name": "main", "resources": {"requests": {"cpu": cpu}}, "allocatedResources": {"cpu": cpu}} | more


def test_fc_062_unfinished_resize_counts_what_is_still_held() -> None:
    assert cpu_of([container("500m")], status={"containerStatuses": [granted("1500m")]}) == 1500


@pytest.mark.parametrize(("allocated", "expected"), [(("1", "3"), 4000), (("3", "1"), 4000), (("3", "2"), 5000)])
def test_opposite_resizes_in_one_pod_count_as_the_largest_sum(allocated, expected):
    statuses = [
        granted("1", allocatedResources={"cpu": allocated[0]}),
        granted("3", name="other", allocatedResources={"cpu": allocated[1]}),
    ]

    assert cpu_of([container("3"), container("1", "other")], status={"containerStatuses": statuses}) == expected


def test_resized_init_container_counts_what_it_holds():
    status = {"initContainerStatuses": [granted("4", name="init")]}

    assert cpu_of([container("1")], init=[container("2", "init")], status=status) == 4000


def test_resize_upwards_counts_what_is_wanted() -> None:
    assert cpu_of([container("2")], status={"containerStatuses": [granted("1")]}) == 2000


def test_infeasible_resize_counts_what_is_held() -> None:
    infeasible = {"type": "PodResizePending", "status": "True", "reason": "Infeasible"}

    assert cpu_of([container("9")], status={"containerStatuses": [granted("1")], "conditions": [infeasible]}) == 1000


def test_status_without_amounts_or_of_another_container_counts_nothing() -> None:
    statuses = [{"name": "main"}, granted("8", name="other")]

    assert cpu_of([container("1")], status={"containerStatuses": statuses}) == 1000


def test_resized_sidecar_counts_what_it_holds() -> None:
    status = {"initContainerStatuses": [granted("2", name="side")]}

    assert cpu_of([container("1")], init=[sidecar("1")], status=status) == 3000


def test_pod_level_requests_replace_the_sum_for_what_they_name() -> None:
    spec = {"containers": [container("1")], "resources": {"requests": {"cpu": "3", "example.com/gpu": "1"}}}

    assert pod_requests(spec, {}).amounts == {CPU: 3000, PODS: 1}


@pytest.mark.parametrize(
    ("wanted", "held", "reason", "expected"),
    [("2", "8", "Deferred", 8000), ("9", "8", "Deferred", 9000), ("512", "8", "Infeasible", 8000)],
    ids=["shrinks", "grows", "can never grow"],
)
def test_unfinished_resize_of_pod_level_requests(wanted: str, held: str, reason: str, expected: int) -> None:
    status = {
        "resources": {"requests": {"cpu": held}},
        "allocatedResources": {"cpu": held},
        "conditions": [{"type": "PodResizePending", "status": "True", "reason": reason}],
    }

    assert cpu_of([container("1")], status=status, resources={"requests": {"cpu": wanted}}) == expected


def test_overhead_counts_once_though_the_kubelet_grants_it_with_the_rest() -> None:
    status = {"resources": {"requests": {"cpu": "3"}}, "allocatedResources": {"cpu": "3250m"}}

    found = cpu_of([container("1")], status=status, resources={"requests": {"cpu": "3"}}, overhead={"cpu": "250m"})

    assert found == 3250


def test_every_pod_takes_one_slot() -> None:
    assert pod_requests({"containers": []}, {}).amounts == {PODS: 1}


_cpus = st.integers(0, 10**6).map(lambda milli: f"{milli}m")


@given(st.lists(_cpus, min_size=1, max_size=4), st.lists(st.tuples(_cpus, st.booleans()), max_size=4))
def test_request_is_never_below_any_moment_of_the_pods_life(main: list[str], init: list[tuple[str, bool]]) -> None:
    starting = [sidecar(cpu) if stays else container(cpu) for cpu, stays in init]
    total = cpu_of([container(cpu) for cpu in main], init=starting)

    amounts = [(int(cpu[:-1]), stays) for cpu, stays in init]
    sidecars = 0
    for cpu, stays in amounts:
        assert total >= sidecars + cpu
        sidecars += cpu if stays else 0
    assert total >= sidecars + sum(int(cpu[:-1]) for cpu in main)


REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
WEB = {"matchLabels": {"app": "web"}}
IS_WEB = LabelSelector((Requirement("app", Operator.IN, ("web",)),))


def constraints(*, labels: dict[str, str] | None = None, **spec: Any) -> Constraints:
    return pod_constraints({"containers": [], **spec}, namespace="shop", labels=labels or {})


def test_selector_and_tolerations() -> None:
    found = constraints(nodeSelector={"disk": "ssd"}, tolerations=[{"operator": "Exists"}, {"key": "a", "value": "b"}])

    assert found.node_selector == (("disk", "ssd"),)
    assert found.tolerations == (Toleration(operator="Exists"), Toleration(key="a", value="b"))


def test_node_affinity_keeps_alternatives_and_fields() -> None:
    term = {
        "matchExpressions": [{"key": "zone", "operator": "NotIn", "values": ["a"]}],
        "matchFields": [{"key": "metadata.name", "operator": "In", "values": ["n1"]}],
    }

    found = constraints(affinity={"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [term]}}})

    zone, name = Requirement("zone", Operator.NOT_IN, ("a",)), Requirement("metadata.name", Operator.IN, ("n1",))
    assert found.node_terms == (NodeSelectorTerm((zone,), (name,)),)


def test_no_node_affinity_differs_from_one_without_terms() -> None:
    assert constraints().node_terms is None
    assert constraints(affinity={"nodeAffinity": {REQUIRED: {}}}).node_terms == ()


@pytest.mark.parametrize(
    ("raw", "expected"),
    [
        ({}, PodTerm("h", IS_WEB, frozenset({"shop"}))),
        ({"namespaces": ["a", "b"]}, PodTerm("h", IS_WEB, frozenset({"a", "b"}))),
        ({"namespaceSelector": {}}, PodTerm("h", IS_WEB, frozenset(), LabelSelector())),
        ({"labelSelector": None}, PodTerm("h", None, frozenset({"shop"}))),
    ],
    ids=["own namespace", "named", "all namespaces", "matches nothing"],
)
def test_pod_terms_know_their_namespaces(raw: dict[str, Any], expected: PodTerm) -> None:
    term = {"topologyKey": "h", "labelSelector": WEB} | raw

    found = constraints(affinity={"podAffinity": {REQUIRED: [term]}, "podAntiAffinity": {REQUIRED: [term, term]}})

    assert found.affinity == (expected,)
    assert found.anti_affinity == (expected, expected)


def test_equal_affinity_in_two_namespaces_is_not_shared() -> None:
    spec: dict[str, Any] = {
        "containers": [],
        "affinity": {"podAffinity": {REQUIRED: [{"topologyKey": "h", "labelSelector": WEB}]}},
    }

    here = pod_constraints(spec, namespace="here", labels={})
    there = pod_constraints(spec, namespace="there", labels={})

    assert here.affinity[0].namespaces != there.affinity[0].namespaces


def spread(**more: Any) -> dict[str, Any]:
    return {"topologyKey": "zone", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": WEB} | more


def test_hard_and_soft_spread_are_kept_apart() -> None:
    found = constraints(topologySpreadConstraints=[spread(), spread(whenUnsatisfiable="ScheduleAnyway", maxSkew=2)])

    assert found.spread == (SpreadConstraint("zone", 1, IS_WEB),)
    assert found.preferences.spread == (SpreadConstraint("zone", 2, IS_WEB),)


def test_preferred_terms_keep_their_weights_and_anti_affinity_counts_against() -> None:
    preferred, term = "preferredDuringSchedulingIgnoredDuringExecution", {"topologyKey": "zone", "labelSelector": WEB}
    fast = {"matchExpressions": [{"key": "fast", "operator": "Exists"}]}
    affinity = {
        "nodeAffinity": {preferred: [{"weight": 7, "preference": fast}]},
        "podAffinity": {preferred: [{"weight": 20, "podAffinityTerm": term}]},
        "podAntiAffinity": {preferred: [{"weight": 100, "podAffinityTerm": term}]},
    }

    found = constraints(affinity=affinity)

    assert [(weight, one.matches({"fast": ""}, "n1")) for weight, one in found.preferences.nodes] == [(7, True)]
    assert [(weight, one.selector) for weight, one in found.preferences.pods] == [(20, IS_WEB), (-100, IS_WEB)]
    assert (found.node_terms, found.affinity, found.anti_affinity) == (None, (), ())


def test_pod_without_soft_constraints_has_no_preferences() -> None:
    assert constraints(topologySpreadConstraints=[spread()]).preferences is None


def test_spread_policies_and_domains() -> None:
    odd = spread(minDomains=3, nodeAffinityPolicy="Ignore", nodeTaintsPolicy="Honor", labelSelector=None)

    (found,) = constraints(topologySpreadConstraints=[odd]).spread

    assert (found.min_domains, found.honour_affinity, found.honour_taints, found.selector) == (3, False, True, None)


def test_match_label_keys_narrow_the_selector_to_the_pods_own_values() -> None:
    raw = [spread(matchLabelKeys=["pod-template-hash", "absent"])]

    (found,) = constraints(labels={"pod-template-hash": "1"}, topologySpreadConstraints=raw).spread
    (other,) = constraints(labels={"pod-template-hash": "2"}, topologySpreadConstraints=raw).spread

    own = Requirement("pod-template-hash", Operator.IN, ("1",))
    assert found.selector == LabelSelector((*IS_WEB.requirements, own))
    assert other.selector != found.selector


def test_host_ports_of_containers_and_sidecars() -> None:
    def port(number: int, **more: Any) -> dict[str, Any]:
        return {"ports": [{"containerPort": 1, "hostPort": number} | more, {"containerPort": 2}]}

    found = constraints(
        containers=[port(80), port(53, protocol="UDP", hostIP="10.0.0.1")],
        initContainers=[port(90), port(91) | {"restartPolicy": "Always"}],
    )

    assert found.host_ports == (HostPort(80), HostPort(53, "UDP", "10.0.0.1"), HostPort(91))


HOUR = 3600.0


def test_running_pod_is_read_whole() -> None:
    pod = decode_pod(raw_pod())

    assert (pod.namespace, pod.name, pod.uid, pod.node) == ("shop", "web-0", "uid-web-0", "n1")
    assert pod.owner == Owner("ReplicaSet", "web-rs", "uid-web-rs")
    assert (pod.phase, pod.ready, pod.priority, pod.priority_class) == (Phase.RUNNING, True, 5, "normal")
    assert pod.scheduler_name == "bayplan-scheduler"
    assert pod.grace_seconds == 20.0
    assert pod.requests.amounts == {CPU: 500, MEMORY: GIB, PODS: 1}


def test_times_are_unix_seconds_of_what_happened() -> None:
    pod = decode_pod(raw_pod())

    began = NOW - HOUR
    assert (pod.created_at, pod.bound_at, pod.started_at, pod.ready_since) == (began, began + 1, began + 2, began + 3)
    assert pod.unschedulable_since is None


@pytest.mark.parametrize("lean", [False, True])
def test_a_node_whose_clock_is_behind_makes_no_pod_older_than_it_can_be(lean: bool) -> None:  # noqa: FBT001  # two rows
    raw = encode_pod(
        make_pod(created_at=NOW - 60, bound_at=NOW - 59, started_at=NOW - 359, ready_since=NOW - 350), now=NOW
    )

    pod = (decode_lean_pod if lean else decode_pod)(raw)

    assert (pod.started_at, pod.ready_since) == (NOW - 59, NOW - 59)


def test_pending_pod_has_no_times_of_what_has_not_happened() -> None:
    waiting = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}
    conditions = [waiting | {"lastTransitionTime": "2027-01-15T07:30:00Z"}]

    pod = decode_pod(raw_pod(spec__nodeName=None, status={"phase": "Pending", "conditions": conditions}))

    assert (pod.node, pod.bound_at, pod.started_at, pod.ready_since, pod.ready) == (None, None, None, None, False)
    assert pod.unschedulable_since == NOW - HOUR / 2


def test_gated_pod_does_not_wait_for_the_scheduler() -> None:
    gated = {"type": "PodScheduled", "status": "False", "reason": "SchedulingGated", "lastTransitionTime": "x"}

    pod = decode_pod(
        raw_pod(spec__nodeName=None, spec__schedulingGates=[{"name": "g"}], status={"conditions": [gated]})
    )

    assert pod.gated
    assert pod.unschedulable_since is None


def test_a_refusal_after_scheduling_gates_does_not_tell_when_it_was() -> None:
    pod = make_pod(node=None, created_at=NOW - HOUR, unschedulable_since=NOW - HOUR)

    assert decode_pod(encode_pod(pod, now=NOW)).unschedulable_since == NOW - HOUR
    assert decode_pod(encode_pod(pod, now=NOW)).refused_at is None
    assert replace(pod, unschedulable_since=NOW - 60).refused_at == NOW - 60


def test_pod_without_any_status_is_pending() -> None:
    pod = decode_pod(raw_pod(status=None, spec__nodeName=None, spec__terminationGracePeriodSeconds=None))

    assert pod.phase is Phase.PENDING
    assert pod.grace_seconds == 30.0


def test_terminating_pod_has_the_grace_it_was_given() -> None:
    pod = decode_pod(
        raw_pod(metadata__deletionTimestamp="2027-01-15T08:00:00Z", metadata__deletionGracePeriodSeconds=0)
    )

    assert pod.terminating
    assert pod.grace_seconds == 0.0


@pytest.mark.parametrize(
    "changes",
    [
        {"metadata__annotations": {"kubernetes.io/config.mirror": "abc"}},
        {"metadata__annotations": {"kubernetes.io/config.source": "file"}},
        {"metadata__ownerReferences": [{"kind": "Node", "name": "n1", "uid": "u", "controller": True}]},
    ],
    ids=["mirror", "from a file", "owned by a node"],
)
def test_static_pod_is_known(changes: dict[str, Any]) -> None:
    assert decode_pod(raw_pod(**changes)).static


def test_pod_from_the_api_is_not_static() -> None:
    assert not decode_pod(raw_pod(metadata__annotations={"kubernetes.io/config.source": "api"})).static


def test_owner_that_does_not_control_is_no_controller() -> None:
    assert decode_pod(raw_pod(metadata__ownerReferences=[{"kind": "Foo", "name": "f", "uid": "u"}])).owner is None


def test_data_that_a_replacement_does_not_get_is_told_from_claims() -> None:
    volumes = [
        {"name": "scratch", "emptyDir": {}},
        {"name": "logs", "hostPath": {"path": "/var/log"}},
        {"name": "data", "persistentVolumeClaim": {"claimName": "data-web-0"}},
        {"name": "temp", "ephemeral": {"volumeClaimTemplate": {}}},
        {"name": "settings", "configMap": {"name": "c"}},
        {"name": "fast", "csi": {"driver": "disks.example.invalid"}},
        {"name": "secrets", "csi": {"driver": "secrets.example.invalid", "readOnly": True}},
    ]

    pod = decode_pod(raw_pod(spec__volumes=volumes))

    assert pod.local_storage == ("scratch", "logs", "temp", "fast")
    assert pod.claims == ("data-web-0", "web-0-temp")


def test_devices_are_known_by_what_the_pod_calls_them() -> None:
    claims = [{"name": "gpu", "resourceClaimTemplateName": "one-gpu"}, {"name": "nic", "resourceClaimName": "fast"}]

    assert decode_pod(raw_pod(spec__resourceClaims=claims)).devices == ("gpu", "nic")


def test_disk_that_a_driver_attaches_without_a_claim() -> None:
    volumes = [
        {"name": "disk", "gcePersistentDisk": {"pdName": "disk-1"}},
        {"name": "secrets", "csi": {"driver": "secrets.example.invalid"}},  # mounted, not attached
    ]

    assert decode_pod(raw_pod(spec__volumes=volumes)).disks == (Attachment("pd.csi.storage.gke.io", "disk-1"),)


def test_annotations_that_nobody_reads_are_not_kept() -> None:
    annotations = {"kubectl.kubernetes.io/last-applied-configuration": "{...}", "bayplan.dev/no-evict": "true"}

    assert decode_pod(raw_pod(metadata__annotations=annotations)).annotations == {"bayplan.dev/no-evict": "true"}


def test_pods_of_one_template_share_what_is_equal() -> None:
    one, other = decode_pod(raw_pod("web-0")), decode_pod(raw_pod("web-1"))

    assert one.labels is other.labels
    assert one.requests is other.requests
    assert one.constraints is other.constraints
    assert one.owner is other.owner


def test_lean_pod_differs_only_in_what_the_extender_never_reads() -> None:
    raw = raw_pod(metadata__annotations={"a": "b"}, spec__nodeSelector={"disk": "ssd"})
    lean, whole = decode_lean_pod(raw), decode_pod(raw)

    assert not lean.annotations
    assert not lean.constraints.node_selector
    for name in ("uid", "labels", "owner", "node", "phase", "bound_at", "requests", "priority", "scheduler_name"):
        assert getattr(lean, name) == getattr(whole, name)


def test_lean_pod_keeps_what_keeps_others_away() -> None:
    anti = {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "h", "labelSelector": {}}]}
    ports = [{"name": "c", "ports": [{"containerPort": 80, "hostPort": 80}]}]
    raw = raw_pod(spec__affinity={"podAntiAffinity": anti}, spec__containers=ports)
    lean, whole = decode_lean_pod(raw).constraints, decode_pod(raw).constraints

    assert lean.anti_affinity == whole.anti_affinity != ()
    assert lean.host_ports == whole.host_ports != ()
    assert decode_lean_pod(raw_pod(spec__affinity={"podAffinity": {}})).constraints is UNCONSTRAINED


def test_what_was_said_of_a_failed_attempt_is_kept() -> None:
    refused = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "0/3 nodes"}

    assert decode_lean_pod(raw_pod(status__conditions=[refused])).unscheduled == "Unschedulable: 0/3 nodes"
    assert decode_lean_pod(raw_pod(status__conditions=[refused | {"status": "True"}])).unscheduled == ""


def _paths(raw: Any, at: tuple[Any, ...] = ()) -> list[tuple[Any, ...]]:
    inner = raw.items() if isinstance(raw, dict) else enumerate(raw) if isinstance(raw, list) else ()
    return [*([at] if at else []), *(path for key, value in inner for path in _paths(value, (*at, key)))]


_PATHS = _paths(
    raw_pod(
        spec__affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "h"}]}},
        spec__topologySpreadConstraints=[{"topologyKey": "z", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}],
        spec__volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "c"}}],
        spec__tolerations=[{"key": "k", "operator": "Exists"}],
    )
)
_odd_values = st.sampled_from(
    [None, "", "x", -1, 2**70, 1.5, True, [], {}, [None], {"a": None}, "2027-13-01T00:00:00Z", float("inf")]
)


@given(st.sampled_from(_PATHS), _odd_values, st.booleans())
def test_malformed_pod_raises_nothing_else(path: tuple[Any, ...], odd: Any, lean: bool) -> None:  # noqa: FBT001
    raw = raw_pod(
        spec__affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "h"}]}},
        spec__topologySpreadConstraints=[{"topologyKey": "z", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}],
        spec__volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "c"}}],
        spec__tolerations=[{"key": "k", "operator": "Exists"}],
    )
    at: Any = raw
    for key in path[:-1]:
        at = at[key]
    at[path[-1]] = odd

    with suppress(MalformedObject):  # any other exception fails the test
        pod = decode_checked(decode_lean_pod if lean else decode_pod, raw)
        assert all(0 <= amount < 2**66 for amount in pod.requests.amounts.values())


@pytest.mark.parametrize(
    ("raw", "text"),
    [
        ("text", "an object without metadata: a field has the wrong type"),
        (
            raw_pod(spec__containers=[{"resources": {"requests": {"cpu": "lots"}}}]),
            "shop/web-0: invalid quantity 'lots'",
        ),
        (raw_pod(metadata__namespace=None, spec=None), "web-0: the field 'spec' is missing"),
    ],
    ids=["no object", "quantity", "spec missing"],
)
def test_message_names_object_and_fault(raw: object, text: str) -> None:
    with pytest.raises(MalformedObject, match=text):
        decode_checked(decode_pod, raw)


@pytest.mark.parametrize("as_condition", [True, False])
@pytest.mark.parametrize(
    ("answer", "wanted", "counted", "growth"),
    [("Deferred", "3", 3000, {"cpu": 2000}), ("Deferred", "1", 1000, None), ("Infeasible", "99", 1000, None)],
)
def test_only_a_deferred_resize_that_is_still_wanted_waits_for_room(as_condition, answer, wanted, counted, growth):
    condition = {"type": "PodResizePending", "status": "True", "reason": answer}
    status = {"conditions": [condition]} if as_condition else {"resize": answer}
    status["containerStatuses"] = [{"name": "main", "resources": {"requests": {"cpu": "1", "memory": "2Gi"}}}]
    spec = {"containers": [{"name": "main", "resources": {"requests": {"cpu": wanted, "memory": "1Gi"}}}]}

    pod = decode_pod(raw_pod() | {"spec": spec | {"nodeName": "n1"}, "status": status})

    assert (pod.requests["cpu"], pod.deferred and pod.deferred.amounts) == (counted, growth)
