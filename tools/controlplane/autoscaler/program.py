"""Runs Cluster Autoscaler on a test control plane, for one node group."""

import json
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

import yaml

from controlplane import objects
from controlplane.cluster import ControlPlane
from controlplane.objects import NodeShape, Object
from controlplane.processes import Command, Program
from controlplane.waiting import wait_until

# The KWOK provider finds a node's group by this key: in a label of the template, and an annotation of each node.
_GROUP: Final = "cluster-autoscaler.kwok.nodegroup/name"
# Minutes become seconds; the thresholds keep their defaults.
_SHORT_TIMES: Final = (
    "--scan-interval=1s",
    "--scale-down-delay-after-add=3s",
    "--unremovable-node-recheck-timeout=1s",
    "--node-delete-delay-after-taint=1s",
)


@dataclass(frozen=True, slots=True)
class NodeGroup:
    """Nodes of one shape, which the autoscaler may add and remove. Its configuration is kept in `namespace`."""

    plane: ControlPlane
    namespace: str
    shape: NodeShape

    def node(self, name: str) -> Object:
        """Return a node that the provider takes for one of its own."""
        node = objects.node(name, replace(self.shape, labels={**self.shape.labels, _GROUP: self.namespace}))
        node["metadata"]["annotations"][_GROUP] = self.namespace
        node["spec"]["providerID"] = f"kwok:{name}"
        return node

    def add(self, count: int) -> list[str]:
        """Create nodes, wait until they take pods, and return their names."""
        names = [f"{self.namespace}-node-{number}" for number in range(1, count + 1)]
        for name in names:
            self.plane.admin.create("/api/v1/nodes", self.node(name))
        wait_until(lambda: all(map(objects.takes_pods, self._nodes())), f"{count} nodes to become schedulable")
        return names

    def names(self) -> set[str]:
        """Return the names of the group's nodes."""
        return {node["metadata"]["name"] for node in self._nodes()}

    def delete(self) -> None:
        """Delete the group's nodes."""
        self.plane.admin.delete("/api/v1/nodes", labelSelector=f"{_GROUP}={self.namespace}")

    def _nodes(self) -> list[Object]:
        return self.plane.admin.items("/api/v1/nodes", labelSelector=f"{_GROUP}={self.namespace}")


def configure(group: NodeGroup) -> None:
    """Create the two ConfigMaps from which the provider reads its group."""
    config = {
        "apiVersion": "v1alpha1",
        "readNodesFrom": "configmap",
        "nodegroups": {"fromNodeLabelKey": _GROUP},
        "nodes": {"skipTaint": True},
        "configmap": {"name": "kwok-provider-templates"},
    }
    templates = {"apiVersion": "v1", "kind": "List", "items": [group.node("template")]}
    for key, content in {"config": config, "templates": templates}.items():
        body = {"metadata": {"name": f"kwok-provider-{key}"}, "data": {key: json.dumps(content)}}
        group.plane.admin.create(f"/api/v1/namespaces/{group.namespace}/configmaps", body)


def cluster_autoscaler(binary: Path, group: NodeGroup, *, unneeded_for: int | None = None) -> Program:
    """Return the autoscaler of a configured group, which removes a node that was unneeded for so many seconds.

    Without `unneeded_for`, all its waits have their defaults.
    It is ready after its first loop. On SIGTERM, its provider deletes all nodes of the group.
    """
    plane = group.plane
    arguments = [
        str(binary),
        "--cloud-provider=kwok",
        f"--kubeconfig={plane.admin_kubeconfig}",
        f"--namespace={group.namespace}",
        f"--address=127.0.0.1:{plane.run.port('cluster-autoscaler')}",
        "--leader-elect=false",
        "--enable-csi-node-aware-scheduling=false",  # it needs the CSINode objects that kubelets create
        "--v=4",
        *(() if unneeded_for is None else (f"--scale-down-unneeded-time={unneeded_for}s", *_SHORT_TIMES)),
    ]
    # The provider makes a client of its own, which ignores --kubeconfig.
    environment = {
        "KWOK_PROVIDER_MODE": "local",
        "KUBECONFIG": str(plane.admin_kubeconfig),
        "POD_NAMESPACE": group.namespace,
    }
    name = f"cluster-autoscaler-{group.namespace}"
    command = Command(name=name, arguments=arguments, environment=environment, ready=lambda: last_loop(group))
    return plane.run.program(command)


def last_loop(group: NodeGroup) -> str:
    """Return when the autoscaler last finished a loop without an error, from its status; "" before the first."""
    found = group.plane.admin.find(f"/api/v1/namespaces/{group.namespace}/configmaps/cluster-autoscaler-status") or {}
    status = yaml.safe_load((found.get("data") or {}).get("status", "{}"))
    return str(status["time"]) if status.get("autoscalerStatus") == "Running" else ""
