"""The cluster of the pages in docs/tasks/, and the trouble with which each job begins.

The workers are reserved for the workloads, so that Bayplan's own pods take no room there, and each trouble has one
best cure. No Deployment is piled up beside an empty worker, or it would be evened out too.
"""

import contextlib
import time
from typing import NamedTuple

from controlplane import objects
from controlplane.waiting import wait_until
from tests.e2e.hosting.backdating import back_date
from tests.e2e.hosting.cluster import INTERNAL, SHOP, empty_cluster
from tests.e2e.hosting.usage import SERVICE, uses
from tests.e2e.scenes import is_ready
from tests.manifests import NAMESPACE
from tests.nodes import guide

WORKERS = tuple(f"node-{number}" for number in range(1, 5))
RESERVED = {"key": "pool", "value": "apps", "effect": "NoSchedule"}
_SYSTEM = "system"
_POOL = {"pool": "apps"}
_GPU = {"key": "example.com/gpu", "effect": "NoSchedule"}
_AGE = 2 * 86400


class Workload(NamedTuple):
    """A Deployment with a pod on each of these workers, or one pod for the scheduler. Amounts are in cores."""

    app: str
    workers: tuple[int, ...]
    requests: float = 0.5
    use: float = 0.2
    namespace: str = SHOP
    priority_class: str | None = None


TROUBLES = {
    guide.PROTECT: (  # the frontend fits on no other node
        Workload(SERVICE, (1, 2, 3), requests=5, use=2.4),
        Workload("encoder", (2,), use=4),
        Workload("reports", (4,), requests=4),
    ),
    guide.MEND: (Workload("cart", (1, 3, 3)), Workload("chat", (2, 3, 3), namespace=INTERNAL)),
    guide.RELIEVE: (
        Workload("encoder", (2,), use=3),
        # Single replicas, because evenOut would spread two on one node.
        *(Workload(app, (2,), use=1.2) for app in ("search", "suggest", "ranking", "spelling")),
        Workload("api", (1, 3), use=5.4),
        Workload("mailer", (4,)),  # an empty node would rank behind the others
    ),
    guide.DRAIN: (Workload("checkout", (3,)), Workload("catalog", (1, 2), requests=4)),
    guide.MAKE_ROOM: (
        Workload("web", (2, 4), requests=2.5),
        Workload("orders", (1, 1, 2, 2, 3, 3, 3), requests=2.5),
        Workload("trainer", (), requests=6),
    ),
    guide.FEWER_NODES: (
        Workload("mailer", (1,), requests=1),
        Workload("reports", (2,) * 3 + (3, 4) * 5, requests=1.5),
    ),
}


@contextlib.contextmanager
def jobs_cluster(binaries, *, monitored=False):
    """Start the cluster, without workloads. If `monitored`, it can run a Prometheus."""
    with empty_cluster(binaries, (_SYSTEM, *WORKERS)) as cluster:
        cluster.kubelets.add_node(_SYSTEM, {})
        for name in WORKERS:
            cluster.kubelets.add_node(name, _POOL)
        for namespace in (SHOP, INTERNAL):
            cluster.api.create("/api/v1/namespaces", {"metadata": {"name": namespace}})
        _reset_workers(cluster)
        guide.add_kubelet_config(cluster.plane, signed=True)
        if monitored:
            cluster.add_monitoring(_SYSTEM)
        cluster.start_scheduler()
        try:
            yield cluster
        finally:
            cluster.kubelets.grace_seconds = 0


def bring_about(cluster, job):
    """Replace all workloads by those of a job, as if two days ago."""
    for namespace in (SHOP, INTERNAL):
        cluster.plane.kubectl("-n", namespace, "delete", "deployments,replicasets,pods", "--all", "--wait=false")
    wait_until(
        lambda: not cluster.api.items("/api/v1/pods", labelSelector="app,app!=prometheus"), "the workloads to be gone"
    )
    cluster.kubelets.usage.forget(keep=NAMESPACE)
    _reset_workers(cluster, tainted=WORKERS[:2] if job == guide.MEND else ())
    for workload in TROUBLES[job]:
        place(cluster, workload)
    _forget_the_past(cluster)


def _reset_workers(cluster, tainted=()):
    for name in WORKERS:
        spec = {"taints": [RESERVED, _GPU] if name in tainted else [RESERVED], "unschedulable": None}
        cluster.api.patch(f"/api/v1/nodes/{name}", {"spec": spec})


def place(cluster, workload, pool=_POOL):
    """Create the pods on their nodes, where no scheduler has a say, and then the Deployment that adopts them."""
    app, workers, requests, use, namespace, priority_class = workload
    spec = {"tolerations": [RESERVED], "priorityClassName": priority_class}
    shape = objects.PodShape(cpu=str(requests), memory="1Gi", annotations=uses(use), node_selector=pool, spec=spec)
    cluster.deploy(namespace, app, 0, shape)
    sets = f"/apis/apps/v1/namespaces/{namespace}/replicasets"
    (owner,) = wait_until(lambda: cluster.api.items(sets, labelSelector=f"app={app}"), f"the ReplicaSet of {app}")
    cluster.plane.kubectl("-n", namespace, "delete", "deployment", app, "--cascade=foreground")
    template = owner["spec"]["template"]
    metadata = template["metadata"] | {"generateName": f"{owner['metadata']['name']}-"}
    for number in workers:
        pod = {"metadata": metadata, "spec": template["spec"] | {"nodeName": f"node-{number}"}}
        cluster.api.create(f"/api/v1/namespaces/{namespace}/pods", pod)
    wait_until(lambda: all(map(is_ready, cluster.pods(namespace, app))), f"the pods of {app}")
    for pod in cluster.pods(namespace, app):
        back_date(cluster.plane, "Pod", pod, by=_AGE)
        cluster.kubelets.usage.start(pod, time.time() - _AGE)
    cluster.deploy(namespace, app, len(workers) or 1, shape)


def _forget_the_past(cluster):
    """Delete an installation's records, and restart the pods that remember the load of the earlier workloads."""
    if cluster.api.find(f"/api/v1/namespaces/{NAMESPACE}/configmaps/bayplan-policy"):
        measuring = "--selector=app.kubernetes.io/component notin (webhook, steering)"
        cluster.plane.kubectl("-n", NAMESPACE, "delete", "pods", measuring)
        cluster.plane.kubectl("-n", NAMESPACE, "delete", "evictionrecords,placementplans", "--all")
