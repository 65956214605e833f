"""Only pods that their controller would recreate belong to its workload."""

import pytest

from policies.scope import owners
from policies.values.cluster import WorkloadRef
from simulator.kube.objects import merged
from sources.kube import listing
from sources.kube.decode.pods import decode_pod
from sources.kube.workloads import assemble_cluster
from tests.builders import NOW
from tests.descheduler.cycles import refusals
from tests.descheduler.site import Site
from tests.raw import owner_reference, raw_deployment, raw_object, raw_pod, raw_replica_set, raw_stateful_set

WEB, DB = raw_deployment(), raw_stateful_set()
WEB_RS = raw_replica_set(owner=WEB)
ROLLOUT = raw_object("argoproj.io/v1alpha1", "Rollout", "web")
DELETED = {"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}}
KINDS = {"Deployment": listing.DEPLOYMENTS, "ReplicaSet": listing.REPLICA_SETS, "StatefulSet": listing.STATEFUL_SETS}


def pod_of(owner, name="web-0", *, app="web", reference=None, **fields):
    references = [owner_reference(owner) | (reference or {})]
    return raw_pod(name, workload=app, patch={"metadata": {"ownerReferences": references}}, **fields)


def known_workload(pod, *controllers):
    stores = {"pods": {pod["metadata"]["uid"]: decode_pod(pod)}}
    for raw in controllers:
        kind = KINDS[raw["kind"]]
        stores.setdefault(kind.name, {})[f"default/{raw['metadata']['name']}"] = kind.decode(raw)
    cluster = assemble_cluster(stores, now=NOW, unreadable={}, skipped={})
    ref = cluster.workload_of.get(pod["metadata"]["uid"])
    return ref if ref in cluster.workloads else None


def test_replicas_belong_to_their_workload():
    assert known_workload(pod_of(WEB_RS), WEB, WEB_RS) == WorkloadRef("Deployment", "default", "web")
    assert known_workload(pod_of(DB, "db-2", app="db"), DB) == WorkloadRef("StatefulSet", "default", "db")


OTHER_GROUP = {"apiVersion": "apps.example.invalid/v1"}
NO_REPLICAS = {
    "names the Deployment itself": (pod_of(WEB), WEB, WEB_RS),
    "labels that the ReplicaSet does not select": (pod_of(WEB_RS, app="worker"), WEB, WEB_RS),
    "labels that the StatefulSet does not select": (pod_of(DB, "db-0", app="backup"), DB),
    "a name without an ordinal": (pod_of(DB, "db-backup", app="db"), DB),
    "the ordinal of another name": (pod_of(DB, "db-backup-1", app="db"), DB),
    "an earlier ReplicaSet of that name": (pod_of(WEB_RS, reference={"uid": "old"}), WEB, WEB_RS),
    "an earlier Deployment of that name": (pod_of(WEB_RS), merged(WEB, {"metadata": {"uid": "new"}}), WEB_RS),
    "a StatefulSet of another API group": (pod_of(DB, "db-0", app="db", reference=OTHER_GROUP), DB),
    "a Deployment of another API group": (pod_of(WEB_RS), WEB, raw_replica_set(owner=WEB | OTHER_GROUP)),
    "a ReplicaSet that is being deleted": (pod_of(WEB_RS), merged(raw_replica_set(), DELETED)),
    "a Deployment that is being deleted": (pod_of(WEB_RS), merged(WEB, DELETED), WEB_RS),
    "a ReplicaSet that is gone": (pod_of(WEB_RS, labels={"app": "web", "pod-template-hash": "rs"}), WEB),
    "names the owner of ReplicaSets itself": (pod_of(ROLLOUT), raw_replica_set(owner=ROLLOUT)),
}


@pytest.mark.parametrize("case", NO_REPLICAS)
def test_pod_that_would_not_be_recreated_is_no_replica(case):
    assert known_workload(*NO_REPLICAS[case]) is None


def test_starting_pod_of_a_replica_set_not_seen_yet_is_a_replica():
    pod = pod_of(WEB_RS, node=None, labels={"app": "web", "pod-template-hash": "rs"})

    assert known_workload(pod, WEB) == WorkloadRef("Deployment", "default", "web")


def test_pod_that_names_a_deployment_is_not_steered_with_its_replicas():
    assert owners(decode_pod(pod_of(WEB))) == ()


def test_workers_that_name_their_managers_deployment_neither_go_nor_let_the_manager_go():
    site = Site(demands={"manager": 1.5, "worker": 1.0}, others={"n1": 2.1})
    site.add("manager", "n1")
    manager = site.server.find("deployments", "manager")
    site.server.put(*(pod_of(manager, f"worker-{node}", app="worker", node=node) for node in ("n1", "n2", "n3")))

    assert refusals(site.process()) == {"manager-0": "ready-floor", "worker-n1": "bare"}


@pytest.mark.parametrize(
    ("replica", "other", "controllers"),
    [
        (pod_of(WEB_RS), pod_of(WEB_RS, "web-1", app="worker"), [WEB, WEB_RS]),
        (pod_of(DB, "db-0", app="db"), pod_of(DB, "db-backup", app="db"), [DB]),
    ],
)
def test_a_replica_does_not_vouch_for_a_pod_that_differs_from_it(replica, other, controllers):
    stores = {"pods": {one["metadata"]["uid"]: decode_pod(one) for one in (replica, other)}}
    for raw in controllers:
        kind = KINDS[raw["kind"]]
        stores.setdefault(kind.name, {})[f"default/{raw['metadata']['name']}"] = kind.decode(raw)
    cluster = assemble_cluster(stores, now=NOW, unreadable={}, skipped={})
    assert len(cluster.pods) == 2
    assert [*cluster.workload_of] == [replica["metadata"]["uid"]]
