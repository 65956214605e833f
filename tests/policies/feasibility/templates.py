"""Running pods and the templates from which their replacements are made."""

from sources.kube.decode.controllers import decode_replica_set
from sources.kube.decode.pods import decode_pod
from sources.kube.workloads import assemble_cluster

SPOT = {"key": "spot", "operator": "Exists"}
BY_HOST = {"topologyKey": "kubernetes.io/hostname", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}


def container(cpu=None, name="main", **more):
    return {"name": name, "resources": {"requests": {"cpu": cpu}} if cpu else {}} | more


def running(spec, *, name="web-0", generation=2, kind="ReplicaSet", labels=None):
    owner = {"kind": kind, "name": "web", "uid": "rs", "controller": True}
    meta = {"namespace": "shop", "name": name, "uid": name, "generation": generation, "ownerReferences": [owner]}
    meta |= {"creationTimestamp": "2026-01-01T00:00:00Z", "labels": labels or {"app": "web"}}
    return decode_pod({"metadata": meta, "spec": {"nodeName": "n1", "containers": [container("1")]} | spec})


def replica_set(spec, *, generation=1, replicas=3):
    template = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [container("1")]} | spec}
    meta = {"namespace": "shop", "name": "web", "uid": "rs", "generation": generation}
    selector = {"matchLabels": {"app": "web"}}
    return decode_replica_set(
        {"metadata": meta, "spec": {"replicas": replicas, "selector": selector, "template": template}}
    )


def cluster_of(*pods, controller=None):
    stores = {"pods": {pod.uid: pod for pod in pods}, "replicasets": {"shop/web": controller} if controller else {}}
    return assemble_cluster(stores, now=0.0, unreadable={}, skipped={})
