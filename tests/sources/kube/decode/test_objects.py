"""Nodes, PDBs, amounts and times."""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.values.cluster import Taint
from policies.values.resources import (
    CPU,
    MEMORY,
    PODS,
    LabelSelector,
    Operator,
    QuantityError,
    Requirement,
    milli,
    whole,
)
from sources.kube.decode.fields import (
    DecodeCache,
    amount,
    label_selector,
    resources,
    rfc3339,
    unix_seconds,
    unix_seconds_or_none,
)
from sources.kube.decode.objects import decode_node, decode_pdb, decode_service
from tests.builders import GIB, NOW
from tests.sources.kube.raw import raw_node


def test_ready_node_is_read_whole() -> None:
    node = decode_node(raw_node(spec__taints=[{"key": "k", "effect": "NoSchedule"}], spec__unschedulable=True))

    assert (node.name, node.uid, node.created_at) == ("n1", "uid-n1", NOW)
    assert node.addresses == ("10.0.0.5", "n1")
    assert node.taints == (Taint("k", "", "NoSchedule"),)
    assert node.allocatable.amounts == {CPU: 4000, MEMORY: 8 * GIB, PODS: 110}
    assert (node.ready, node.cordoned, node.terminating) == (True, True, False)


@pytest.mark.parametrize("status", ["False", "Unknown"])
def test_node_whose_state_is_not_known_is_not_ready(status: str) -> None:
    assert not decode_node(raw_node(status__conditions=[{"type": "Ready", "status": status}])).ready
    assert not decode_node(raw_node(status=None)).ready


def raw_pdb(**status: Any) -> dict[str, Any]:
    return {
        "metadata": {"namespace": "shop", "name": "web", "generation": 3},
        "spec": {"selector": {"matchLabels": {"app": "web"}}},
        "status": {"observedGeneration": 3, "disruptionsAllowed": 1, "currentHealthy": 3, "desiredHealthy": 2} | status,
    }


def test_pdb_with_the_controllers_last_word() -> None:
    pdb = decode_pdb(raw_pdb())

    assert (pdb.disruptions_allowed, pdb.healthy, pdb.desired_healthy) == (1, 3, 2)
    assert pdb.selector == LabelSelector((Requirement("app", Operator.IN, ("web",)),))
    assert not pdb.always_allows_unhealthy


def test_pdb_whose_status_is_of_an_older_generation_is_unknown() -> None:
    assert decode_pdb(raw_pdb(observedGeneration=2)).disruptions_allowed is None
    assert decode_pdb(raw_pdb() | {"status": {}}).disruptions_allowed is None


@pytest.mark.parametrize("generation", [3, 0], ids=["after a count", "before the first"])
def test_pdb_whose_controller_failed_is_unknown_and_says_why(generation: int) -> None:
    condition = {"type": "DisruptionAllowed", "status": "False", "reason": "SyncFailed", "message": "no scale"}

    pdb = decode_pdb(raw_pdb(observedGeneration=generation, disruptionsAllowed=0, conditions=[condition]))

    assert (pdb.disruptions_allowed, pdb.failure) == (None, "no scale")


def test_pdb_may_always_allow_unhealthy_pods_and_select_nothing() -> None:
    pdb = decode_pdb(raw_pdb() | {"spec": {"unhealthyPodEvictionPolicy": "AlwaysAllow"}})

    assert pdb.always_allows_unhealthy
    assert pdb.selector is None


def test_selector_with_an_operator_we_do_not_know_is_malformed() -> None:
    with pytest.raises(ValueError, match="Near"):
        label_selector({"matchExpressions": [{"key": "a", "operator": "Near", "values": ["b"]}]})


@given(st.integers(0, 10**7), st.sampled_from(["", "m", "k", "M", "Gi", "Ti", "e3"]))
def test_amounts_are_exact_and_remembered(number: int, suffix: str) -> None:
    text = f"{number}{suffix}"

    assert amount(CPU, text) == min(2**63 - 1, milli(text))
    assert amount("example.com/gpu", text) == min(2**63 - 1, whole(text))


def test_amounts_of_nothing_are_left_out_and_huge_ones_end_at_the_apis_limit() -> None:
    assert resources({"cpu": "0", "memory": "1e30"}).amounts == {MEMORY: 2**63 - 1}
    assert resources(None).amounts == {}
    with pytest.raises(QuantityError):
        resources({"cpu": "much"})


@pytest.mark.parametrize(
    ("text", "seconds"),
    [
        ("2027-01-15T08:00:00Z", NOW),
        ("2027-01-15T08:00:00.5Z", NOW + 0.5),
        ("2027-01-15T08:00:00.123456789Z", NOW + 0.123456),
        ("2027-01-15T10:00:00+02:00", NOW),
        ("2027-01-15T08:00:00", NOW),
    ],
)
def test_times_become_unix_seconds(text: str, seconds: float) -> None:
    assert unix_seconds(text) == pytest.approx(seconds, abs=1e-6)


@given(st.integers(0, 4 * 10**15).map(lambda micros: micros / 10**6))
def test_times_survive_the_way_through_the_cluster(seconds: float) -> None:
    assert unix_seconds(rfc3339(seconds)) == pytest.approx(seconds, abs=2e-6)


def test_no_time_is_none() -> None:
    assert unix_seconds_or_none(None) is None
    assert unix_seconds_or_none("") is None


def test_shared_parts_start_anew_when_there_are_too_many() -> None:
    shared = DecodeCache(list[int], limit=2)

    first = shared.of([1])
    assert shared.of([1]) is first
    shared.of([2])
    shared.of([3])

    assert shared.of([1]) is not first


def test_a_node_keeps_its_conditions_except_the_kubelets_healthy_ones() -> None:
    conditions = [
        {"type": "Ready", "status": "True"},
        {"type": "DiskPressure", "status": "False"},
        {"type": "MemoryPressure", "status": "True"},
        {"type": "KernelReady", "status": "False", "lastTransitionTime": "1970-01-01T00:01:00Z"},
    ]

    node = decode_node(raw_node(status__conditions=conditions))

    assert [(one.type, one.status, one.since) for one in node.conditions] == [
        ("MemoryPressure", "True", None),
        ("KernelReady", "False", 60.0),
    ]


@pytest.mark.parametrize(
    ("ports", "kind", "only_metrics"),
    [
        *(([{"name": name}], None, True) for name in ("metrics", "http-metrics", "prometheus", "telemetry")),
        ([{"name": "metrics"}, {"name": "healthz"}], None, True),
        ([{"name": "metrics"}, {"name": "https"}], None, False),
        ([{"port": 9102}], "ClusterIP", True),
        ([{"name": "tcp-9000", "port": 9000, "targetPort": 9102}], None, True),
        ([{"port": 8080}], None, False),
        ([{"name": "http", "port": 9102}], None, False),
        ([{"appProtocol": "http", "port": 9102}], None, False),
        ([{"port": 80, "targetPort": 9102}], None, False),
        ([{"port": 9102}], "LoadBalancer", False),
        (None, None, False),
    ],
)
def test_a_service_has_only_metrics_if_no_port_may_serve_requests(ports, kind, only_metrics):
    metadata = {"namespace": "shop", "name": "web", "annotations": {"prometheus.io/port": "9102"}}

    assert decode_service({"metadata": metadata, "spec": {"type": kind, "ports": ports}}).only_metrics is only_metrics
