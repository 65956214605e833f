"""Creation, rollout, scaling and deletion of Deployments, ReplicaSets and StatefulSets."""

from simulator.clock import ManualClock
from tests.raw import raw_deployment, raw_pod, raw_replica_set, raw_stateful_set, raw_workload
from tests.simulator.controllers.clusters import APPS, cluster, evict, found, patch, pods


def test_replica_set_scales_down_the_unready_first(clock: ManualClock) -> None:
    api = cluster(clock)
    api.put(raw_replica_set(replicas=3), *(raw_pod(f"web-{at}", ready=at != 1) for at in range(3)))

    patch(api, "replicasets/web-rs", {"spec": {"replicas": 2}})
    clock.advance(30)

    assert sorted(pods(api)) == ["web-0", "web-2"]


def test_new_deployment_makes_its_replica_set_and_pods(clock: ManualClock) -> None:
    api = cluster(clock)
    body = raw_deployment("web", replicas=2)
    body["metadata"] = {"name": "web"}

    api.request("POST", f"{APPS}/deployments", body=body)

    assert found(api, "deployments", "web")["status"] == {
        "replicas": 2,
        "readyReplicas": 2,
        "availableReplicas": 2,
        "updatedReplicas": 2,
        "observedGeneration": 1,
    }
    assert len(pods(api)) == 2


def test_rollout_replaces_all_pods_and_shows_itself_on_the_way(clock: ManualClock) -> None:
    api = cluster(clock, start_after=5.0)
    api.put(*raw_workload("web", nodes=["n1", "n1"]))

    patch(api, "deployments/web", {"spec": {"template": {"metadata": {"annotations": {"turn": "2"}}}}})
    midway = found(api, "deployments", "web")
    clock.advance(60)

    assert midway["metadata"]["generation"] == 2
    assert (midway["status"]["replicas"], midway["status"]["updatedReplicas"], midway["status"]["readyReplicas"]) == (
        3,
        1,
        2,
    )
    assert found(api, "deployments", "web")["status"]["replicas"] == 2
    assert not {"web-0", "web-1"} & set(pods(api))
    assert found(api, "replicasets", "web-rs")["spec"]["replicas"] == 0


def test_deleted_deployment_takes_everything_with_it(clock: ManualClock) -> None:
    api = cluster(clock)
    api.put(*raw_workload("web", nodes=["n1", "n1"]))

    api.request("DELETE", f"{APPS}/deployments/web")
    clock.advance(30)

    assert (api.all("replicasets"), pods(api)) == ([], {})


def test_stateful_pod_returns_under_its_name_once_the_old_one_is_gone(clock: ManualClock) -> None:
    api = cluster(clock)
    api.put(raw_stateful_set("db", replicas=2))
    first = pods(api)["db-1"]["metadata"]

    evict(api, "db-1")
    during = pods(api)["db-1"]["metadata"]
    clock.advance(30)
    after = pods(api)["db-1"]["metadata"]

    assert (during["uid"], after["uid"] != first["uid"]) == (first["uid"], True)
    assert after["labels"]["controller-revision-hash"] == "db-1"


def test_stateful_set_rolls_from_the_highest_ordinal_down_to_its_partition(clock: ManualClock) -> None:
    api = cluster(clock)
    api.put(raw_stateful_set("db", replicas=3))

    change = {
        "template": {"metadata": {"annotations": {"turn": "2"}}},
        "updateStrategy": {"rollingUpdate": {"partition": 1}},
    }
    patch(api, "statefulsets/db", {"spec": change})
    rolling = found(api, "statefulsets", "db")["status"]
    clock.advance(120)

    status = found(api, "statefulsets", "db")["status"]
    revisions = {name: pod["metadata"]["labels"]["controller-revision-hash"] for name, pod in pods(api).items()}
    assert rolling["currentRevision"] == "db-1" != rolling["updateRevision"]
    assert revisions == {"db-0": "db-1", "db-1": status["updateRevision"], "db-2": status["updateRevision"]}
    patch(api, "statefulsets/db", {"spec": {"updateStrategy": None}})
    clock.advance(60)
    assert found(api, "statefulsets", "db")["status"]["currentRevision"] == status["updateRevision"]


def test_stateful_set_scales_down_from_the_top(clock: ManualClock) -> None:
    api = cluster(clock)
    api.put(raw_stateful_set("db", replicas=3))

    patch(api, "statefulsets/db", {"spec": {"replicas": 1}})
    clock.advance(30)

    assert sorted(pods(api)) == ["db-0"]
