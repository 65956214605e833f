"""What happens to pods when a node comes or goes: the DaemonSet controller and the pod garbage collector."""

from typing import Final

from simulator.controllers.standard import NODES
from simulator.controllers.workloads import kind_named, owned, pod_from
from simulator.kube.objects import Raw
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS, Writer

DAEMON_SETS: Final = kind_named("daemonsets")


class DaemonSets:
    """Keeps one pod of each DaemonSet on every node, and removes the pods of deleted nodes.

    It ignores node selectors and taints, and binds its pods itself.
    """

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Create or remove pods after a node or DaemonSet came or went, or a DaemonSet's pod was deleted."""
        store = writer.store
        if change.kind is NODES and change.type == "DELETED":
            for pod in store.listed(PODS):
                if pod["spec"].get("nodeName") == change.now["metadata"]["name"]:
                    store.remove(PODS, key_of(pod))
        elif (change.kind, change.type) in {(NODES, "ADDED"), (DAEMON_SETS, "ADDED"), (PODS, "DELETED")}:
            for daemon_set in store.listed(DAEMON_SETS):
                covered = {pod["spec"]["nodeName"] for pod in owned(store, PODS, daemon_set)}
                for name in (node["metadata"]["name"] for node in store.listed(NODES)):
                    if name not in covered:
                        writer.create(PODS, daemon_pod(daemon_set, name), namespace=key_of(daemon_set)[0])


def daemon_pod(daemon_set: Raw, node: str) -> Raw:
    """Return the pod that a DaemonSet runs on a node."""
    pod = pod_from(daemon_set["spec"]["template"], daemon_set, generateName=f"{daemon_set['metadata']['name']}-")
    return pod | {"spec": pod["spec"] | {"nodeName": node}}
