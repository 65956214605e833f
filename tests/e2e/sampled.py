"""For tests with a sampling kube-scheduler: nodes that have come to rest, and a pod that replaces another."""

from controlplane import objects
from controlplane.objects import Object, PodShape
from controlplane.waiting import wait_until
from launching.cluster_objects import OWN, RECORDS
from policies.values.cluster import WorkloadRef
from sources.kube.custom_resources import encode_record
from tests.descheduler.builders import make_record
from tests.e2e.scenes import Scene
from tests.e2e.services import Extender


def wait_for_quiet_nodes(scene: Scene) -> None:
    """Wait until no node has changed for a second. Each change would retry a refused pod with the next sample."""
    seen: list[list[Object]] = []

    def is_quiet() -> bool:
        seen.append([_what_retries_pods(node) for node in scene.api.items("/api/v1/nodes")])
        return len(seen) > 1 and seen[-1] == seen[-2]

    wait_until(is_quiet, "the nodes to stop changing", interval=1.0)


def _what_retries_pods(node: Object) -> Object:
    """Return the parts of a node whose change makes kube-scheduler retry a pod.

    A heartbeat is not among them. With hundreds of nodes, there is one in every second.
    """
    return {
        "labels": node["metadata"].get("labels"),
        "annotations": node["metadata"].get("annotations"),
        "spec": node["spec"],
        "allocatable": node["status"].get("allocatable"),
        "conditions": {condition["type"]: condition["status"] for condition in node["status"].get("conditions", ())},
    }


def replace_pod(scene: Scene, shape: PodShape, *, extender: Extender, destination: str) -> None:
    """Record a move of the new Deployment `web`, and then create the pod that it waits for."""

    def known_records() -> float:
        return extender.metric("bayplan_eviction_records")

    scene.create(objects.deployment("web", 0, shape))
    apps = f"/apis/apps/v1/namespaces/{scene.namespace}"
    (owner,) = wait_until(lambda: scene.api.items(f"{apps}/replicasets"), "the ReplicaSet")
    controller = WorkloadRef("ReplicaSet", scene.namespace, owner["metadata"]["name"])
    move = make_record(f"{scene.name}-move", namespace=scene.namespace, controller=controller, destination=destination)
    known_before = known_records()
    scene.api.create(RECORDS, encode_record(move.noting(reserved_for=600), OWN))
    wait_until(lambda: known_records() > known_before, "the record to be known")
    scene.api.patch(f"{apps}/deployments/web", {"spec": {"replicas": 1}})
