"""What happens to pods when a node comes or goes: the DaemonSet controller and the pod garbage collector."""

from typing import Final

from policies.plans.node_bound_pods import tied_node
from simulator.controllers.standard import NODES
from simulator.controllers.workloads import active, owned, pod_from
from simulator.kube.objects import Raw, kind_named, merged
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS, DeleteOptions, Writer, is_ready
from sources.kube.decode.pods import decode_pod

DAEMON_SETS: Final = kind_named("daemonsets")
_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"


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
                covered = {*map(_node_of, owned(store, PODS, daemon_set))}
                for name in (node["metadata"]["name"] for node in store.listed(NODES)):
                    if name not in covered:
                        writer.create(PODS, self._pod(daemon_set, name), namespace=key_of(daemon_set)[0])

    def _pod(self, daemon_set: Raw, node: str) -> Raw:
        return daemon_pod(daemon_set, node)


class ScheduledDaemonSets(DaemonSets):
    """Leaves the binding to kube-scheduler, so a pod may wait, and rolls out changed containers node by node.

    With `named_by_node`, a pod has the same name in each of the runs that are compared.
    """

    def __init__(self, *, named_by_node: bool = False) -> None:
        self._named_by_node = named_by_node

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Also delete the outdated pods that are not Ready or, if all are Ready, one of them."""
        super().react(change, writer)
        if change.kind not in {PODS, DAEMON_SETS}:
            return
        for daemon_set in writer.store.listed(DAEMON_SETS):
            pods = [*owned(writer.store, PODS, daemon_set)]
            spec = daemon_set["spec"]["template"]["spec"]
            old = [pod for pod in active(pods) if pod["spec"]["containers"] != spec["containers"]]
            available = sum(map(is_ready, active(pods))) == len(pods)
            for pod in old[:1] if available else (pod for pod in old if not is_ready(pod)):
                writer.delete(PODS, key_of(pod), DeleteOptions())

    def _pod(self, daemon_set: Raw, node: str) -> Raw:
        terms = [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}]
        spec = {"nodeName": None, "affinity": {"nodeAffinity": {_REQUIRED: {"nodeSelectorTerms": terms}}}}
        named = {"name": f"{daemon_set['metadata']['name']}-{node}"} if self._named_by_node else {}
        pod: Raw = merged(daemon_pod(daemon_set, node), {"metadata": named, "spec": spec})
        return pod


def _node_of(pod: Raw) -> str:
    return pod["spec"].get("nodeName") or tied_node(decode_pod(pod))


def daemon_pod(daemon_set: Raw, node: str) -> Raw:
    pod = pod_from(daemon_set["spec"]["template"], daemon_set, generateName=f"{daemon_set['metadata']['name']}-")
    return pod | {"spec": pod["spec"] | {"nodeName": node}}
