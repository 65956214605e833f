"""Nodes, workloads and other objects from which tests put together a cluster to assess."""

from tests.builders import HOUR
from tests.raw import raw_node, raw_object, raw_pod, raw_server, raw_workload

NAMES = ("n1", "n2", "n3")
WEB = raw_server("web", nodes=NAMES, scheduler_name="default-scheduler")
URL = "http://prometheus.m.svc:80"
STATIC = raw_pod("kube-scheduler-n1", namespace="kube-system", static=True, owner=None)
TAINTED = {"spec": {"taints": [{"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}]}}


def nodes(version="v1.36.0", labels=None):
    patch = {"status": {"nodeInfo": {"kubeletVersion": version}}}
    return [raw_node(name, labels=labels or {}, patch=patch) for name in NAMES]


def deployment(name, *args, labels=None):
    spec = {"selector": {}, "template": {"spec": {"containers": [{"name": name, "image": name, "args": args}]}}}
    made = raw_object("apps/v1", "Deployment", name, namespace="kube-system", labels=labels or {}, spec=spec)
    return made | {"status": {"readyReplicas": 1}}


def single_replica():
    """Return a workload that a held drain would save from a gap."""
    return raw_server("single", scheduler_name="default-scheduler")


def config_map(name, **data):
    return raw_object("v1", "ConfigMap", name, namespace="kube-system") | {"data": data}


def prometheus(target=9090):
    spec = {"selector": {"app": "p"}, "ports": [{"port": 80, "targetPort": target}]}
    pod = raw_pod("p", namespace="m", labels={"app": "p"}, owner=None)
    pod["spec"]["containers"][0]["ports"] = [{"name": "web", "containerPort": 10902}]
    return [raw_object("v1", "Service", "prometheus", namespace="m", spec=spec), pod]


def workload(name="web", scheduler="default-scheduler", nodes=("n1", "n2", "n3"), **fields):
    """Return a workload whose template names no scheduler."""
    made = raw_server(name, nodes=nodes, scheduler_name=scheduler, **fields)
    made[1]["spec"]["template"]["spec"] = {
        "containers": [{"name": "main", "readinessProbe": {"tcpSocket": {"port": 80}}}]
    }
    return made


WAITING = workload("big", nodes=[None], cpu=3000, unschedulable_since=HOUR, unscheduled="Unschedulable: no room")


def only_pod(name, *, probe):
    """Return the only pod of a Deployment, with the default scheduler and scratch space in /tmp."""
    pod = raw_workload(name)[-1]
    pod["metadata"]["labels"]["pod-template-hash"] = "rs"
    pod["spec"] |= {"schedulerName": "default-scheduler", "volumes": [{"name": "tmp", "emptyDir": {}}]}
    pod["spec"]["containers"][0] |= {"volumeMounts": [{"name": "tmp", "mountPath": "/tmp"}]}  # noqa: S108
    pod["spec"]["containers"][0] |= {"readinessProbe": {"tcpSocket": {"port": 80}}} if probe else {}
    return pod
