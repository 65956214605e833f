"""How distributions mark the nodes that run the control plane or etcd."""

from typing import Final

# RKE writes `controlplane`. Its `etcd` may be a node's only role, as in RKE2 and k3s. `arbiter` is OpenShift's third
# member of etcd, `api-server` is from kOps, and `controller` from Typhoon.
ROLES: Final = frozenset({"control-plane", "master", "controlplane", "etcd", "arbiter", "api-server", "controller"})
# The keys of labels or taints, with any value. They are written out, since the manual finds them in the source.
ROLE_MARKS: Final = frozenset(
    {
        "node-role.kubernetes.io/control-plane",
        "node-role.kubernetes.io/master",
        "node-role.kubernetes.io/controlplane",
        "node-role.kubernetes.io/etcd",
        "node-role.kubernetes.io/arbiter",
        "node-role.kubernetes.io/api-server",
        "node-role.kubernetes.io/controller",
        # A kubelet may not give itself a label under `node-role`.
        *(f"node.kubernetes.io/{role}" for role in (*ROLES, "microk8s-controlplane")),
    }
)
# The labels that have a role as their value.
ROLE_LABELS: Final = ("kubernetes.io/role", "node.kubernetes.io/role", "node.k0sproject.io/role")
# How the names of its static pods begin.
STATIC_PODS: Final = ("etcd-", "kube-apiserver-", "kube-controller-manager-", "kube-scheduler-")
