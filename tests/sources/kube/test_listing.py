"""Lists in pages on the in-memory API server."""

from dataclasses import replace
from typing import Any

import pytest

from policies.values import cluster
from policies.values.cluster import PDBS, WorkloadRef
from simulator.clock import ManualClock
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, expired
from simulator.kube.server import ApiServer
from sources.kube import listing
from sources.kube.api import Forbidden, Gone, ServerTime, Undecodable, Unreachable
from sources.kube.listing import list_cluster, list_kind, list_raw
from tests.simulator.kube.faults import After, Unconnected
from tests.simulator.kube.watch_faults import compact
from tests.sources.kube.api_fake import ScriptedApi
from tests.sources.kube.raw import raw_node, raw_owned, raw_pod

FORBIDDEN = Failure(403, "Forbidden", "may not list")


def node(name: str, **changes: Any) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": "Node"} | raw_node(name, **changes)


def pod(name: str, **changes: Any) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": "Pod"} | raw_pod(name, **changes)


@pytest.fixture
def api() -> ApiServer:
    server = ApiServer(ManualClock())
    server.put(*(node(f"n{number}") for number in range(5)))
    return server


def test_list_comes_in_pages_of_one_version(api: ApiServer) -> None:
    small = replace(listing.NODES, page=2)

    listed = list_kind(api, small)

    assert list(listed.values) == ["n0", "n1", "n2", "n3", "n4"]
    assert [call.query["limit"] for call in api.calls.of("list", "nodes")] == ["2", "2", "2"]
    assert "resourceVersion" not in api.calls.of("list", "nodes")[0].query
    assert listed.resource_version


def test_change_between_two_pages_does_not_tear_the_list(api: ApiServer) -> None:
    api.faults.add(After(lambda: api.remove("nodes", "n4")), path="/api/v1/nodes")

    assert "n4" in list_kind(api, replace(listing.NODES, page=2)).values


def test_list_that_expires_on_the_way_is_begun_again(api: ApiServer) -> None:
    api.faults.add(After(lambda: compact(api)), path="/api/v1/nodes")

    assert len(list_kind(api, replace(listing.NODES, page=2)).values) == 5
    assert len(api.calls.of("list", "nodes")) == 1 + 1 + 3


def test_list_that_always_expires_is_given_up(api: ApiServer) -> None:
    api.faults.add(Fail(expired("too old")), path="/api/v1/nodes", times=3)

    with pytest.raises(Gone):
        list_kind(api, listing.NODES)
    assert len(api.calls.of("list", "nodes")) == 3


def test_raw_list_is_begun_again_and_given_up_alike(api: ApiServer) -> None:
    api.put(*(node(f"more{number}") for number in range(500)))  # for a second page
    api.faults.add(After(lambda: compact(api)), path="/api/v1/nodes")
    items, date, version = list_raw(api, "/api/v1/nodes")

    assert len(items) == 505
    assert date == int(api.now())
    assert version
    api.faults.add(Fail(expired("too old")), path="/api/v1/nodes", times=3)
    with pytest.raises(Gone):
        list_raw(api, "/api/v1/nodes")


def test_malformed_object_is_skipped_and_named(api: ApiServer, caplog: pytest.LogCaptureFixture) -> None:
    api.put(node("odd", status={"allocatable": {"cpu": "lots"}}))

    listed = list_kind(api, listing.NODES)

    assert "odd" not in listed.values
    assert "invalid quantity 'lots'" in listed.skipped["odd"]
    assert "1 malformed nodes skipped: odd: invalid quantity" in caplog.text


def test_empty_list_may_be_null() -> None:
    assert (
        list_kind(ScriptedApi(body={"metadata": {"resourceVersion": "1"}, "items": None}), listing.NODES).values == {}
    )


@pytest.mark.parametrize("body", [{}, {"kind": "Table", "rows": []}, {"metadata": {}, "items": "x"}], ids=repr)
def test_answer_that_is_no_list_is_told(body: dict[str, Any]) -> None:
    with pytest.raises(Undecodable, match="GET /api/v1/nodes: the response is not a list"):
        list_kind(ScriptedApi(body=body), listing.NODES)


def test_cluster_is_put_together(api: ApiServer) -> None:
    owned = raw_owned("ReplicaSet", "web-rs", owner=("Deployment", "web"))
    api.put(
        pod("web-0"),
        {"apiVersion": "apps/v1"} | owned,
        {"apiVersion": "apps/v1"} | raw_owned("Deployment", "web"),
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop", "labels": {"team": "a"}}},
    )
    server_time = ServerTime(api.clock)

    cluster = list_cluster(api, server_time=server_time)

    web = WorkloadRef("Deployment", "shop", "web")
    assert len(cluster.nodes) == 5
    assert cluster.workload_of == {"uid-web-0": web}
    assert cluster.workloads[web].wanted == 3
    assert cluster.namespace_labels["shop"]["team"] == "a"
    assert cluster.unreadable == {}
    assert cluster.now == server_time.now() == api.now()


def test_fc_037_list_that_fails_is_unknown_and_not_empty(api: ApiServer) -> None:
    api.faults.add(Fail(FORBIDDEN), path="*/poddisruptionbudgets")

    cluster = list_cluster(api)

    assert "403 Forbidden: may not list" in cluster.unreadable[PDBS]
    assert len(cluster.nodes) == 5
    assert list_cluster(api).unreadable == {}


def test_unreachable_api_is_told_at_once(api: ApiServer) -> None:
    api.faults.add(Unconnected(), times=float("inf"))

    with pytest.raises(Unreachable):
        list_cluster(api)
    assert len(api.calls) == 1


def test_malformed_pdb_makes_all_of_them_unreadable(api: ApiServer) -> None:
    odd = {"metadata": {"namespace": "default", "name": "odd"}, "spec": {"selector": {"matchLabels": ["x"]}}}
    api.put({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget"} | odd)

    assert "malformed: default/odd: " in list_cluster(api).unreadable[PDBS]


def test_malformed_csi_node_driver_or_attachment_makes_all_of_its_kind_unreadable(api: ApiServer) -> None:
    odd = {"metadata": {"name": "n1"}, "spec": {"drivers": [{"name": "fast", "allocatable": {"count": "many"}}]}}
    api.put({"apiVersion": "storage.k8s.io/v1", "kind": "CSINode"} | odd)

    api.put({"apiVersion": "storage.k8s.io/v1", "kind": "VolumeAttachment", "metadata": {"name": "va"}, "spec": {}})

    api.put({"apiVersion": "storage.k8s.io/v1", "kind": "CSIDriver", "metadata": {"name": "fast"}, "spec": ["x"]})

    unreadable = list_cluster(api).unreadable

    assert "malformed: fast: " in unreadable[cluster.CSI_DRIVERS]
    assert "malformed: n1: " in unreadable[cluster.CSI_NODES]
    assert "malformed: va: " in unreadable[cluster.VOLUME_ATTACHMENTS]


def test_forbidden_list_raises_its_own_error(api: ApiServer) -> None:
    api.faults.add(Fail(FORBIDDEN), path="/api/v1/nodes")

    with pytest.raises(Forbidden):
        list_kind(api, listing.NODES)


POD_GROUP = {
    "apiVersion": "scheduling.k8s.io/v1beta1",
    "kind": "PodGroup",
    "metadata": {"namespace": "ml", "name": "train"},
    "spec": {"schedulingPolicy": {"basic": {}}},
}


def test_an_older_version_of_an_optional_kind_is_found(api: ApiServer) -> None:
    api.put(POD_GROUP)
    kind = replace(listing.POD_GROUPS, path="/apis/scheduling.k8s.io/v2/podgroups", older=(listing.POD_GROUPS.path,))

    assert set(list_kind(api, kind).values) == {"ml/train"}


@pytest.mark.parametrize("failure", [FORBIDDEN, Failure(404, "NotFound", "no such resource")])
def test_without_an_optional_kind_the_cluster_is_whole(api: ApiServer, failure: Failure) -> None:
    api.put(POD_GROUP)
    api.faults.add(Fail(failure), path="*/podgroups", times=float("inf"))

    cluster = list_cluster(api)

    assert (cluster.groups, cluster.unreadable) == ({}, {})


def test_device_classes_name_the_resources_that_dra_serves():
    api = ApiServer(ManualClock())
    gpu = {"metadata": {"name": "gpu"}, "spec": {"extendedResourceName": "example.com/gpu"}}
    api.put({"apiVersion": "resource.k8s.io/v1", "kind": "DeviceClass"} | gpu)

    assert list_cluster(api).dra_resources == {"example.com/gpu", "deviceclass.resource.kubernetes.io/gpu"}
