"""The objects by which `bayplan assess` recognises a platform, such as Fargate or OpenShift."""

from tests.bayplan.assess.objects import STATIC, WEB, nodes, workload
from tests.raw import raw_node, raw_pod

COMPUTE = "eks.amazonaws.com/compute-type"
ON_FARGATE = [f"fargate-{at}" for at in range(4)]
TAINT = {"key": COMPUTE, "value": "fargate", "effect": "NoSchedule"}
OPENSHIFT = [*nodes(labels={"node.openshift.io/os_id": "rhcos"}), *WEB]


def node(name, version="v1.36.0", labels=None, taints=(), **info):
    patch = {"spec": {"taints": [*taints]}, "status": {"nodeInfo": {"kubeletVersion": version, **info}}}
    return raw_node(name, labels=labels or {}, patch=patch)


def aks_automatic(version):
    labels = {"kubernetes.azure.com/kubelet-serving-ca": "cluster"}
    return [*nodes(version, labels), node("aks-hostedpool-1-vms1", version, labels), *WEB]


FARGATE = [
    *(node(name, "v1.36.0-eks-1", {COMPUTE: "fargate"}, [TAINT]) for name in ON_FARGATE),
    *workload("api", "fargate-scheduler", ON_FARGATE, namespace="serverless"),
]
TALOS = [*(node(f"n{at}", osImage="Talos (v1.11.2)") for at in (1, 2, 3)), STATIC, *WEB]
# With it, Talos' kubelets have signed certificates.
APPROVER = raw_pod("kubelet-serving-cert-approver-0", scheduler_name="default-scheduler")
