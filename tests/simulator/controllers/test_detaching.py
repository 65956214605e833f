"""What the controllers do when a pod leaves its ReplicaSet and returns, and the strategies of Deployments."""

import pytest

from simulator.cluster import deployment
from simulator.controllers.ranking import in_deletion_order
from simulator.controllers.workloads import active
from simulator.kube.encoding import manifest
from simulator.kube.objects import merged, timestamp
from simulator.kube.writes import is_ready
from sources.kube.api import ApiError
from tests.builders import NOW
from tests.raw import raw_pdb, raw_pod
from tests.simulator.controllers.clusters import APPS, MERGE, cluster, found, patch, pods

HASH = "pod-template-hash"
NEW_TEMPLATE = {"spec": {"template": {"metadata": {"annotations": {"turn": "2"}}}}}


def running(clock, replicas=1, **spec):
    api = cluster(clock, start_after=5.0)
    api.put(merged(deployment("web", namespace="default", replicas=replicas, cores=1), {"spec": spec}))
    clock.advance(100)
    return api, api.all("pods")[0]


def edit(api, pod, **metadata):
    path = f"/api/v1/namespaces/default/pods/{pod['metadata']['name']}"
    api.request("PATCH", path, body={"metadata": metadata}, content_type=MERGE)


def detach(api, pod):
    owners = [one | {"controller": False} for one in pod["metadata"]["ownerReferences"]]
    edit(api, pod, labels={HASH: None}, ownerReferences=owners)


def test_detached_pod_is_replaced_and_adopted_again_when_its_label_returns(clock):
    api, old = running(clock)

    detach(api, old)
    during = len(pods(api)), found(api, "deployments", "web")["status"]["availableReplicas"]
    edit(api, old, labels=old["metadata"]["labels"])

    (left,) = active(api.all("pods"))
    assert during == (2, 0)
    assert (left["metadata"]["uid"], left["metadata"]["ownerReferences"]) == (
        old["metadata"]["uid"],
        old["metadata"]["ownerReferences"],
    )


@pytest.mark.parametrize(("keeps_owner", "left"), [(True, 0), (False, 1)])
def test_only_a_pod_that_keeps_its_owner_goes_with_the_deployment(clock, keeps_owner, left):
    api, old = running(clock)
    if keeps_owner:
        detach(api, old)
    else:
        edit(api, old, labels={HASH: None})

    api.request("DELETE", f"{APPS}/deployments/web")
    clock.advance(30)

    assert len(pods(api)) == left


@pytest.mark.parametrize(
    ("budget", "allowances"),
    [
        ({"minAvailable": 1}, [0, 0, 1]),
        ({"maxUnavailable": 1}, [1, 1, 2]),
        ({"maxUnavailable": 0}, [0, 0, 1]),
        ({"minAvailable": "100%"}, [0, 0, 1]),
    ],
)
def test_detached_pod_counts_as_healthy_but_not_as_expected(clock, budget, allowances):
    api, old = running(clock)
    seen = []

    for step in (
        lambda: api.put(raw_pdb(allowed=None, spec={"minAvailable": None} | budget)),
        lambda: detach(api, old),
        lambda: clock.advance(5),
    ):
        step()
        seen.append(found(api, "poddisruptionbudgets", "web")["status"]["disruptionsAllowed"])

    assert seen == allowances


@pytest.mark.parametrize(
    ("condition", "status"), [({"uid": "other"}, 422), ({"uid": "other", "resourceVersion": "1"}, 409)]
)
def test_patch_for_another_pod_of_the_name_fails(clock, condition, status):
    api, old = running(clock)

    with pytest.raises(ApiError) as caught:
        edit(api, old, labels={HASH: None}, **condition)

    assert caught.value.status == status


def test_full_quota_fails_the_replica_set_until_there_is_room(clock):
    api, old = running(clock)
    api.put(manifest("resourcequotas", name="small") | {"spec": {"hard": {"requests.cpu": "1500m"}}})

    detach(api, old)
    used = found(api, "resourcequotas", "small")["status"]["used"]
    (failure,) = found(api, "deployments", "web")["status"]["conditions"]
    api.remove("resourcequotas", "small")
    clock.advance(5)

    assert (used, failure["type"], failure["reason"]) == ({"requests.cpu": "1"}, "ReplicaFailure", "FailedCreate")
    assert "exceeded quota: small, requested: requests.cpu=1" in failure["message"]
    assert (len(pods(api)), found(api, "deployments", "web")["status"].get("conditions")) == (2, None)


def test_pod_is_ready_after_its_probes_delay_and_available_after_min_ready_seconds(clock):
    containers = [{"name": "main", "readinessProbe": {"initialDelaySeconds": 10}}]
    api, old = running(clock, minReadySeconds=20, template={"spec": {"containers": containers}})
    seen = []

    detach(api, old)
    for seconds in (14, 1, 19, 1):
        clock.advance(seconds)
        status = found(api, "deployments", "web")["status"]
        seen.append((status["readyReplicas"], status["availableReplicas"]))

    assert seen == [(0, 0), (1, 0), (1, 0), (1, 1)]


@pytest.mark.parametrize(
    ("strategy", "fewest_ready", "most_pods"),
    [
        ({}, 3, 5),
        ({"rollingUpdate": {"maxSurge": 2, "maxUnavailable": 0}}, 4, 6),
        ({"rollingUpdate": {"maxSurge": 0, "maxUnavailable": "50%"}}, 2, 4),
        ({"type": "Recreate"}, 0, 4),
    ],
)
def test_rollout_stays_within_its_strategy(clock, strategy, fewest_ready, most_pods):
    api, old = running(clock, 4, strategy=strategy, revisionHistoryLimit=0)
    seen = []

    patch(api, "deployments/web", NEW_TEMPLATE)
    for _ in range(60):
        seen.append(active(api.all("pods")))
        clock.advance(1)

    assert (min(sum(map(is_ready, one)) for one in seen), max(map(len, seen))) == (fewest_ready, most_pods)
    (replica_set,) = api.all("replicasets")
    assert replica_set["status"]["availableReplicas"] == 4
    assert replica_set["metadata"]["labels"][HASH] != old["metadata"]["labels"][HASH]


def test_paused_deployment_scales_but_does_not_roll_out(clock):
    api, _ = running(clock)

    patch(api, "deployments/web", merged(NEW_TEMPLATE, {"spec": {"paused": True, "replicas": 2}}))

    assert [one["spec"]["replicas"] for one in api.all("replicasets")] == [2]


def test_surplus_is_deleted_in_the_order_of_kube_controller_manager():
    def ready_for(seconds):
        ready = {"type": "Ready", "status": "True", "lastTransitionTime": timestamp(NOW - seconds)}
        return {"status": {"conditions": [ready]}}

    order = [
        raw_pod("unbound", node=None),
        raw_pod("starting", node="n1", patch={"status": {"phase": "Pending", "conditions": []}}),
        raw_pod("unready", node="n2", ready=False),
        raw_pod("cheap", node="n3", annotations={"controller.kubernetes.io/pod-deletion-cost": "-1"}),
        raw_pod("crowded", node="n1", patch=ready_for(9000)),
        raw_pod("young", node="n4", patch=ready_for(10)),
        raw_pod("old", node="n5", patch=ready_for(1000)),
    ]

    assert in_deletion_order(order[::-1], related=order, now=NOW) == order
