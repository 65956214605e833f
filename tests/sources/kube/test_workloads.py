"""Desired replicas, rollout detection, and resolving pods to workloads."""

from dataclasses import replace
from typing import Any

import pytest

from policies.objectives.latency_objectives import find_objectives
from policies.values import cluster
from policies.values.cluster import PODS, WorkloadRef
from policies.values.pods import LATENCY, Owner
from sources.kube.decode.controllers import (
    decode_daemon_set,
    decode_deployment,
    decode_job,
    decode_replica_set,
    decode_stateful_set,
)
from sources.kube.workloads import assemble_cluster, workload_of, workloads_of
from tests.builders import make_pod
from tests.latency_objectives import LINE, policy_with
from tests.sources.kube.raw import raw_owned


def test_deployment_at_rest() -> None:
    notes = {"deployment.kubernetes.io/revision": "3", "example.org/owner": "shop"}
    found = decode_deployment(raw_owned("Deployment", "web", metadata__annotations=notes)).workload

    assert found.ref == WorkloadRef("Deployment", "shop", "web")
    assert (found.uid, found.wanted, found.rollout) == ("uid-web", 3, None)
    assert found.annotations == {"deployment.kubernetes.io/revision": "3"}


@pytest.mark.parametrize(
    ("status", "text"),
    [
        ({}, "its controller has not yet observed generation 2 (it is at 0)"),
        ({"observedGeneration": 1, "replicas": 3, "updatedReplicas": 3}, "not yet observed generation 2 (it is at 1)"),
        ({"observedGeneration": 2, "replicas": 4, "updatedReplicas": 1}, "3 of 4 pods use an older template"),
        ({"observedGeneration": 2, "replicas": 2, "updatedReplicas": 2}, "being scaled: 2 of 3 pods exist"),
    ],
    ids=["no status", "not seen", "old pods", "scaling"],
)
def test_deployment_in_rollout_says_why(status: dict[str, int], text: str) -> None:
    rollout = decode_deployment(raw_owned("Deployment", "web", status=status)).workload.rollout

    assert text in (rollout or "")


def test_replicas_that_are_not_given_mean_one() -> None:
    raw = raw_owned("Deployment", "web", spec={}, status__replicas=1, status__updatedReplicas=1)

    assert decode_deployment(raw).workload.wanted == 1


def test_replica_set_knows_its_owner_also_from_metadata_alone() -> None:
    raw = raw_owned("ReplicaSet", "web-rs", owner=("Deployment", "web"))
    metadata_only = {"metadata": raw["metadata"]}

    assert decode_replica_set(raw).owner == Owner("Deployment", "web", "uid-web")
    assert decode_replica_set(metadata_only).owner == Owner("Deployment", "web", "uid-web")
    assert decode_replica_set(metadata_only).workload.wanted is None


def test_stateful_set_knows_its_target_revision() -> None:
    found = decode_stateful_set(raw_owned("StatefulSet", "db", status__updateRevision="db-2")).workload

    assert found.update_revision == "db-2"


_ROLLING: dict[str, Any] = {"status__currentRevision": "db-1", "status__updateRevision": "db-2"}


@pytest.mark.parametrize(
    ("changes", "rollout"),
    [
        ({"status__updatedReplicas": 1}, "1 of 3 pods are at the new revision"),
        ({"status__updatedReplicas": 3}, None),
        ({"status__updatedReplicas": 1, "spec__updateStrategy": {"rollingUpdate": {"partition": 2}}}, None),
        (
            {"status__updatedReplicas": 0, "spec__updateStrategy": {"rollingUpdate": {"partition": 2}}},
            "0 of 1 pods are at the new revision",
        ),
        ({"status__updatedReplicas": 0, "spec__updateStrategy": {"type": "OnDelete"}}, None),
    ],
    ids=["rolling", "done", "held by the partition", "rolling down to the partition", "on delete"],
)
def test_stateful_set_in_rollout(changes: dict[str, Any], rollout: str | None) -> None:
    assert decode_stateful_set(raw_owned("StatefulSet", "db", **_ROLLING, **changes)).workload.rollout == rollout


def test_job_and_daemon_set_want_no_number() -> None:
    job = decode_job(raw_owned("Job", "night-1", owner=("CronJob", "night")))

    assert job.owner == Owner("CronJob", "night", "uid-night")
    assert job.workload.wanted is None
    assert decode_daemon_set(raw_owned("DaemonSet", "log")).workload.rollout is None
    assert decode_daemon_set(raw_owned("DaemonSet", "log", status__observedGeneration=1)).workload.rollout is not None


DECODE = {
    cluster.DEPLOYMENTS: ("Deployment", decode_deployment),
    cluster.REPLICA_SETS: ("ReplicaSet", decode_replica_set),
    cluster.STATEFUL_SETS: ("StatefulSet", decode_stateful_set),
    cluster.JOBS: ("Job", decode_job),
}


def stores(**objects: dict[str, tuple[str, str] | None]) -> dict[str, dict[str, Any]]:
    """Return controllers by kind: `replicasets={"web-rs": ("Deployment", "web")}`."""
    return {
        plural: {
            f"shop/{name}": DECODE[plural][1](raw_owned(DECODE[plural][0], name, owner=owner))
            for name, owner in members.items()
        }
        for plural, members in objects.items()
    }


def ref_of(owner: Owner | None, known: dict[str, dict[str, Any]], **labels: str) -> WorkloadRef | None:
    pod = make_pod(namespace="shop", owner=owner, labels=labels)
    return workload_of(pod, lambda kind, key: known.get(kind, {}).get(key))


def ref(kind: str, name: str) -> WorkloadRef:
    return WorkloadRef(kind, "shop", name)


@pytest.mark.parametrize(
    ("owner", "expected"),
    [
        (None, None),
        (Owner("ReplicaSet", "web-rs"), ref("Deployment", "web")),
        (Owner("ReplicaSet", "alone"), ref("ReplicaSet", "alone")),
        (Owner("ReplicaSet", "canary-rs"), ref("Rollout", "canary")),
        (Owner("StatefulSet", "db"), ref("StatefulSet", "db")),
        (Owner("Job", "night-1"), ref("CronJob", "night")),
        (Owner("CloneSet", "x"), ref("CloneSet", "x")),
        (Owner("ReplicaSet", "not-seen"), None),
    ],
    ids=["bare", "deployment", "bare replica set", "foreign", "stateful set", "cron job", "unknown kind", "unknown"],
)
def test_workload_is_the_owner_people_think_in(owner: Owner | None, expected: WorkloadRef | None) -> None:
    known = stores(
        replicasets={"web-rs": ("Deployment", "web"), "alone": None, "canary-rs": ("Rollout", "canary")},
        statefulsets={"db": ("Postgres", "main")},
        jobs={"night-1": ("CronJob", "night")},
    )

    assert ref_of(owner, known) == expected


def test_template_hash_tells_the_deployment_before_its_replica_set_is_seen() -> None:
    owner = Owner("ReplicaSet", "web-5f")

    assert ref_of(owner, {}, **{"pod-template-hash": "5f"}) == ref("Deployment", "web")
    assert ref_of(owner, {}, **{"pod-template-hash": "6a"}) is None
    assert ref_of(owner, {}, **{"pod-template-hash": ""}) is None


def test_workloads_are_owners_and_controllers_that_nobody_owns() -> None:
    known = stores(
        deployments={"web": None},
        replicasets={"web-rs": ("Deployment", "web"), "alone": None, "lost-rs": ("Deployment", "lost")},
    )

    assert set(workloads_of(known)) == {ref("Deployment", "web"), ref("ReplicaSet", "alone")}


def test_workload_of_a_kind_that_is_not_read_is_made_of_its_controllers() -> None:
    one = workloads_of(stores(replicasets={"a": ("Rollout", "canary")}))
    two = workloads_of(stores(replicasets={"a": ("Rollout", "canary"), "b": ("Rollout", "canary")}))
    cron = workloads_of(stores(jobs={"night-1": ("CronJob", "night")}))

    assert (one[ref("Rollout", "canary")].wanted, one[ref("Rollout", "canary")].rollout) == (3, None)
    assert two[ref("Rollout", "canary")].rollout == "2 of its ReplicaSets are scaled above zero"
    assert cron[ref("CronJob", "night")].wanted is None


@pytest.mark.parametrize(("notes", "expected"), [({LATENCY: LINE}, [LINE]), ({}, [])], ids=["changed", "removed"])
def test_cron_job_has_the_objective_of_its_newest_job(notes: dict[str, str], expected: list[str]) -> None:
    old = {LATENCY: "sensitive"}
    jobs = {
        f"shop/{name}": decode_job(raw_owned("Job", name, owner=("CronJob", "night"), metadata__annotations=own))
        for name, own in {"night-1": old, "night-2": notes, "night-by-hand": old}.items()
    }

    found = assemble_cluster({cluster.JOBS: jobs}, now=0.0, unreadable={}, skipped={})

    assert [str(one.latency) for one in find_objectives(found, policy_with()).values()] == expected


def test_workload_of_a_kind_that_is_not_read_may_be_scaled_to_nothing() -> None:
    known = stores(replicasets={"old": ("Rollout", "canary"), "new": ("Rollout", "canary")})
    for key, wanted in (("old", 0), ("new", 3)):
        controller = known["replicasets"][f"shop/{key}"]
        known["replicasets"][f"shop/{key}"] = replace(controller, workload=replace(controller.workload, wanted=wanted))
    at_rest = workloads_of(known)[ref("Rollout", "canary")]
    del known["replicasets"]["shop/new"]
    away = workloads_of(known)[ref("Rollout", "canary")]

    assert (at_rest.wanted, at_rest.rollout) == (3, None)
    assert (away.wanted, away.rollout) == (0, None)


def test_pods_with_known_owners_are_assembled() -> None:
    pods = [make_pod(f"web-{n}", namespace="shop", owner=Owner("ReplicaSet", "web-rs")) for n in range(3)]
    bare = make_pod("bare", namespace="shop", owner=None)
    lost = make_pod("lost", namespace="shop", owner=Owner("ReplicaSet", "gone"))
    known: dict[str, Any] = stores(replicasets={"web-rs": ("Deployment", "web")})
    known[PODS] = {pod.uid: pod for pod in (*pods, bare, lost)}

    cluster = assemble_cluster(known, now=1.0, unreadable={"x": "y"}, skipped={})

    assert cluster.workload_of == {pod.uid: ref("Deployment", "web") for pod in pods}
    assert cluster.unreadable == {"x": "y"}
    assert len(cluster.pods) == 5
