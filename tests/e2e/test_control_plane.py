"""The control plane itself: what other tests' judgements rest on is seen to be real."""

import json
import time
from contextlib import closing

import pytest

from controlplane import objects
from controlplane.api import ApiRefusedError
from controlplane.cluster import ControlPlane
from controlplane.observer import Observer, evicted
from controlplane.waiting import wait_until
from descheduler import evictor
from descheduler.evictor import AnswerKind
from sources.kube.api import status_error
from sources.kube.catching_up import catch_up
from sources.kube.client import connect
from sources.kube.listing import PODS, list_kind
from tests.e2e.scenes import Scene


def test_evicted_pod_ends_in_its_time_is_replaced_and_both_records_tell_of_it(
    scene: Scene, pod_observer: Observer
) -> None:
    scene.nodes(2)
    shape = objects.PodShape(spec={"terminationGracePeriodSeconds": 2})
    first, second = scene.deployment("web", 2, shape)
    name, uid = first["metadata"]["name"], first["metadata"]["uid"]

    asked = time.time()
    assert scene.evict(name, uid=uid) == 201

    (gone,) = wait_until(lambda: [one for one in pod_observer.changes if one.kind == "DELETED"], "the pod to go")
    assert gone.at - asked >= 1  # the end of the grace period is rounded down to a whole second
    kept = second["metadata"]["uid"]
    assert kept in {pod["metadata"]["uid"] for pod in scene.wait_ready("web", 2)}
    assert evicted(pod_observer.deleted()) == [name]
    assert [(request.name, request.code) for request in scene.evictions()] == [(name, 201)]


def test_tenants_are_the_same_users_but_each_finds_only_its_own_calls(shared_plane: ControlPlane) -> None:
    with closing(Scene(shared_plane)) as scene, shared_plane.tenant() as first, shared_plane.tenant() as second:
        namespace = scene.namespace

        def evict(plane, name):
            with plane.connect(plane.service_account_token(namespace, "default")) as account:
                for api in (plane.admin, account):
                    with pytest.raises(ApiRefusedError):
                        api.create(
                            f"/api/v1/namespaces/{namespace}/pods/{name}/eviction", objects.eviction(name, namespace)
                        )

        for plane, name in ((first, "one"), (second, "two"), (shared_plane, "three")):
            evict(plane, name)
        wait_until(lambda: len(scene.evictions()) == 6, "the calls of all three", seen=scene.evictions)

        for plane, name in ((first, "one"), (second, "two")):
            assert {(call.user, call.name, call.code) for call in plane.audit.requests()} == {
                ("admin", name, 404),
                (f"system:serviceaccount:{namespace}:default", name, 403),
            }


def test_a_short_watch_brings_a_trimmed_list_of_pods_up_to_date(scene: Scene) -> None:
    trimming, whole = (connect(scene.plane.admin_kubeconfig, trim=trim) for trim in (True, False))
    scene.nodes(1)
    scene.deployment("old", 1)
    known = list_kind(trimming, PODS)
    scene.deployment("new", 2)
    scene.api.create(f"/api/v1/namespaces/{scene.namespace}/configmaps", {"metadata": {"name": "newer-than-any-pod"}})

    found = wait_until(lambda: catch_up(trimming, PODS, known), "a bookmark at the present version")

    ours, listed = (
        {uid: pod for uid, pod in one.values.items() if pod.namespace == scene.namespace}
        for one in (found, list_kind(whole, PODS))
    )
    assert (ours, len(ours)) == (listed, 3)


def test_eviction_with_the_uid_of_another_pod_is_refused(scene: Scene) -> None:
    scene.nodes(1)
    (pod,) = scene.deployment("web", 1)
    name, uid, other = pod["metadata"]["name"], pod["metadata"]["uid"], "11111111-2222-3333-4444-555555555555"

    with pytest.raises(ApiRefusedError) as refused:
        scene.api.create(
            f"/api/v1/namespaces/{scene.namespace}/pods/{name}/eviction",
            objects.eviction(name, scene.namespace, uid=other),
        )

    # The descheduler knows this answer by its words alone: a Kubernetes that words it differently is to be seen here.
    error = status_error(refused.value.status, json.loads(refused.value.body))
    assert f"the UID in the precondition ({other}) does not match the UID in record ({uid})" in error.message
    assert evictor.classify(error).kind is AnswerKind.REPLACED


@pytest.mark.parametrize("host", ["192.0.2.1", "node.invalid"])
def test_api_server_dials_no_made_up_address(scene: Scene, host: str) -> None:
    (node,) = scene.nodes(1)
    (pod,) = scene.deployment("web", 1)
    path = f"/api/v1/namespaces/{scene.namespace}/pods/{pod['metadata']['name']}"
    # Unless the proxy is in use, nothing below may be asked for.
    assert "--egress-selector-config-file" in str(scene.plane.programs["kube-apiserver"].command.arguments)
    scene.api.patch(f"/api/v1/nodes/{node}/status", {"status": {"addresses": [{"type": "Hostname", "address": host}]}})

    for route in ("proxy/readyz", "log"):
        with pytest.raises(ApiRefusedError, match="dials only loopback"):
            scene.api.get(f"{path}/{route}")
