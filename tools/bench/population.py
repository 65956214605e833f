"""Synthetic nodes, workloads and pods, and their bulk creation on a real control plane.

Each object is derived from its number, so no process needs a list of them. A pod is about 2.5 kB of JSON.
"""

from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from queue import SimpleQueue
from typing import Any, Final

from controlplane import objects
from controlplane.api import Api
from controlplane.cluster import ControlPlane
from controlplane.objects import NodeShape, Object
from controlplane.waiting import wait_until

SCHEDULER: Final = "bayplan-scheduler"
NAMESPACES: Final = 50
_ENVIRONMENT: Final = [{"name": f"SETTING_{number}", "value": "v" * 20} for number in range(15)]

_CONNECTIONS: Final = 8
_TEMPLATE_HASH: Final = "7d4f9c6b5d"


@dataclass(frozen=True, slots=True)
class ClusterSize:
    """The size of a cluster. Pods are assigned to workloads and to nodes round-robin by number."""

    nodes: int
    pods: int
    workloads: int


def stamp(moment: float) -> str:
    """Return a time (Unix seconds) as the API writes it."""
    return datetime.fromtimestamp(moment, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def node_name(number: int) -> str:
    """Return a name of the length that clouds give."""
    return f"node-{number:05d}.example.internal"


def address(number: int) -> str:
    """Return a node's address."""
    return f"10.{number >> 16}.{number >> 8 & 255}.{number & 255}"


def namespace(workload: int) -> str:
    """Return the namespace of a workload."""
    return f"team-{workload % NAMESPACES}"


def workload_name(workload: int) -> str:
    """Return the name of a workload."""
    return f"service-{workload}"


def replica_set_name(workload: int) -> str:
    """Return the name of a workload's ReplicaSet."""
    return f"{workload_name(workload)}-{_TEMPLATE_HASH}"


def uid(number: int) -> str:
    """Return a pod's UID."""
    return f"{number:08x}-aaaa-4bbb-8ccc-{number:012x}"


def node(number: int) -> Object:
    """Return a Ready node."""
    name = node_name(number)
    labels = {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": f"zone-{number % 3}"}
    room = {"cpu": "32", "memory": "128Gi", "pods": "110"}
    return {
        "metadata": {"name": name, "uid": f"node-{number}", "labels": labels, "creationTimestamp": stamp(0.0)},
        "spec": {},
        "status": {
            "allocatable": room,
            "capacity": room,
            "addresses": [{"type": "InternalIP", "address": address(number)}],
            "conditions": [{"type": "Ready", "status": "True"}],
        },
    }


def pending_pod(number: int, population: ClusterSize, *, now: float) -> Object:
    """Return a pod that waits for a node."""
    workload = number % population.workloads
    owner = replica_set_name(workload)
    labels = {"app": workload_name(workload), "pod-template-hash": _TEMPLATE_HASH, "team": f"{workload % NAMESPACES}"}
    reference = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": owner, "uid": owner, "controller": True}
    return {
        "metadata": {
            "name": f"{owner}-{number:05x}",
            "namespace": namespace(workload),
            "uid": uid(number),
            "creationTimestamp": stamp(now),
            "labels": labels,
            "annotations": {"example.com/configuration": "x" * 200},
            "ownerReferences": [reference],
        },
        "spec": _spec(workload),
        "status": {"phase": "Pending", "qosClass": "Burstable"},
    }


def bound_pod(number: int, population: ClusterSize, *, now: float, created: float) -> Object:
    """Return the pod when it was just bound to its node."""
    pod = pending_pod(number, population, now=created)
    pod["spec"]["nodeName"] = node_name(number % population.nodes)
    pod["status"]["conditions"] = [_condition("PodScheduled", now)]
    return pod


def running_pod(number: int, population: ClusterSize, *, now: float | None = None, created: float) -> Object:
    """Return a pod that has been Ready since `now`, by default since `created`."""
    since = created if now is None else now
    pod = bound_pod(number, population, now=created, created=created)
    pod["status"] |= {
        "phase": "Running",
        "conditions": [_condition(kind, since) for kind in ("PodScheduled", "Initialized", "ContainersReady", "Ready")],
        "containerStatuses": [{"name": "main", "ready": True, "imageID": "sha256:" + "a" * 64, "restartCount": 0}],
        "podIP": address(number),
        "startTime": stamp(created),
    }
    return pod


def _spec(workload: int) -> Object:
    container = {
        "name": "main",
        "image": f"registry.invalid/{workload_name(workload)}:1",
        "env": _ENVIRONMENT,
        "resources": {"requests": {"cpu": "500m", "memory": "1Gi"}, "limits": {"memory": "1Gi"}},
        "volumeMounts": [{"name": "kube-api-access", "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}],
        "livenessProbe": {"httpGet": {"path": "/healthz", "port": 8080}, "periodSeconds": 10},
    }
    unreachable = [
        {"key": f"node.kubernetes.io/{what}", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300}
        for what in ("not-ready", "unreachable")
    ]
    return {
        "schedulerName": SCHEDULER,
        "priority": 0,
        "serviceAccountName": "default",
        "terminationGracePeriodSeconds": 30,
        "containers": [container],
        "volumes": [
            {"name": "kube-api-access", "projected": {"sources": [{"serviceAccountToken": {"path": "token"}}]}}
        ],
        "tolerations": unreachable,
    }


def _condition(kind: str, since: float) -> Object:
    return {"type": kind, "status": "True", "lastTransitionTime": stamp(since)}


class BulkCreator:
    """Creates objects over eight parallel connections.

    No scheduler or controller-manager is needed: pods set `nodeName`, and owners are written with their status.
    """

    def __init__(self, plane: ControlPlane) -> None:
        self._plane = plane
        self._idle: SimpleQueue[Api] = SimpleQueue()
        for _ in range(_CONNECTIONS):
            self._idle.put(plane.admin.clone())

    def each[T](self, things: Iterable[T], act: Callable[[Api, T], object]) -> None:
        """Call `act` for each item, eight at a time."""

        def one(thing: T) -> None:
            api = self._idle.get()
            try:
                act(api, thing)
            finally:
                self._idle.put(api)

        with ThreadPoolExecutor(_CONNECTIONS) as pool:
            for done in [pool.submit(one, thing) for thing in things]:
                done.result()

    def nodes(self, numbers: Iterable[int], shape: Callable[[int], NodeShape]) -> None:
        """Create nodes."""
        self.each(numbers, lambda api, number: api.create("/api/v1/nodes", _node(number, shape(number))))

    def workloads(self, numbers: Iterable[int], *, replicas: int) -> dict[int, str]:
        """Create namespaces and Deployments with their ReplicaSets, and return the UIDs of the latter."""
        uids: dict[int, str] = {}
        wanted = tuple(numbers)
        names = {namespace(number) for number in wanted}
        self.each(names, lambda api, name: api.create("/api/v1/namespaces", {"metadata": {"name": name}}))

        def make(api: Api, number: int) -> None:
            deployment = _with_status(api, "deployments", _deployment(number, replicas), _deployment_status(replicas))
            replica_set = _replica_set(deployment, replicas)
            uids[number] = _with_status(api, "replicasets", replica_set, _counts(replicas))["metadata"]["uid"]

        self.each(wanted, make)
        return uids

    def services(self, numbers: Iterable[int]) -> None:
        """Create the Services of these workloads."""
        self.each(numbers, lambda api, one: api.create(f"/api/v1/namespaces/{namespace(one)}/services", service(one)))

    def pods(self, pods: Iterable[Object]) -> None:
        """Create pods."""
        self.each(pods, lambda api, pod: api.create(f"/api/v1/namespaces/{pod['metadata']['namespace']}/pods", pod))

    def close(self) -> None:
        """Close the connections."""
        while not self._idle.empty():
            self._idle.get().close()


@contextmanager
def bulk_creator(plane: ControlPlane) -> Iterator[BulkCreator]:
    """Yield a `BulkCreator` and close its connections on exit."""
    made = BulkCreator(plane)
    try:
        yield made
    finally:
        made.close()


def wait_running(api: Api, *, timeout: float) -> None:
    """Wait until no pod is in another phase than Running."""
    others = {"fieldSelector": "status.phase!=Running", "limit": "1"}
    wait_until(lambda: not api.items("/api/v1/pods", **others), "all pods to run", timeout=timeout, interval=1.0)


def prebound_pod(number: int, sizes: ClusterSize, *, owner_uid: str, now: float) -> Object:
    """Return the body that creates a pod with its node and owner already set."""
    pod = bound_pod(number, sizes, now=now, created=now)
    metadata = {key: value for key, value in pod["metadata"].items() if key not in {"uid", "creationTimestamp"}}
    metadata["ownerReferences"] = [metadata["ownerReferences"][0] | {"uid": owner_uid}]
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": pod["spec"]}


def stored_controllers(number: int, replicas: int) -> tuple[Object, Object]:
    """Return a workload's Deployment and ReplicaSet as an API server would list them."""
    deployment = _deployment(number, replicas) | {"status": _deployment_status(replicas)}
    deployment["metadata"]["uid"] = workload_name(number)
    replica_set = _replica_set(deployment, replicas) | {"status": _counts(replicas)}
    replica_set["metadata"]["uid"] = replica_set["metadata"]["name"]
    return deployment, replica_set


def service(workload: int) -> Object:
    """Return a workload's Service. Without one, its pods count as workers."""
    name = workload_name(workload)
    spec = {"selector": {"app": name}, "ports": [{"port": 8080}]}
    metadata = {"name": name, "namespace": namespace(workload)}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


def _node(number: int, shape: NodeShape) -> Object:
    return objects.node(node_name(number), shape)


def _deployment(number: int, replicas: int) -> Object:
    made = objects.deployment(workload_name(number), replicas)
    made["metadata"]["namespace"] = namespace(number)
    return made


def _replica_set(deployment: Object, replicas: int) -> Object:
    metadata, labels = deployment["metadata"], {"pod-template-hash": _TEMPLATE_HASH}
    template = deployment["spec"]["template"]
    labels |= template["metadata"]["labels"]
    owner = {"apiVersion": "apps/v1", "kind": "Deployment", "controller": True}
    owner |= {key: metadata[key] for key in ("name", "uid")}
    return {
        "apiVersion": "apps/v1",
        "kind": "ReplicaSet",
        "metadata": {
            "name": f"{metadata['name']}-{_TEMPLATE_HASH}",
            "namespace": metadata["namespace"],
            "labels": labels,
            "ownerReferences": [owner],
        },
        "spec": {
            "replicas": replicas,
            "selector": {"matchLabels": labels},
            "template": template | {"metadata": {"labels": labels}},
        },
    }


def _with_status(api: Api, plural: str, body: Object, status: dict[str, Any]) -> Object:
    path = f"/apis/apps/v1/namespaces/{body['metadata']['namespace']}/{plural}"
    made = api.create(path, body)
    return api.patch(f"{path}/{made['metadata']['name']}/status", {"status": {"observedGeneration": 1} | status})


def _counts(replicas: int) -> dict[str, Any]:
    return {"replicas": replicas, "readyReplicas": replicas, "availableReplicas": replicas}


def _deployment_status(replicas: int) -> dict[str, Any]:
    return _counts(replicas) | {"updatedReplicas": replicas}
