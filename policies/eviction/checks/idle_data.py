"""The check that keeps pods on a node whose local data an autoscaler would ignore."""

from typing import Final

from policies.eviction.checks.storage import why_node_bound
from policies.eviction.context import EvictionContext
from policies.eviction.local_data import nodes_with_data, why_data_is_unknown
from policies.values.cluster import Node
from policies.values.evictions import Candidate, Refusal, Scope, Urgency
from policies.values.handover import NODE_POOL
from policies.values.node_groups import is_in_node_group
from policies.values.plans import CONSOLIDATION, RULE
from policies.values.pods import SCALE_DOWN_DISABLED, Pod, belongs_to_node
from policies.values.scale_ups import cluster_autoscaler_namespaces
from policies.values.workload_kinds import traits_of

IDLE_DATA: Final = "idle-data"


def check_idle_data(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod's node holds local data that no running server uses, and an autoscaler may manage that node.

    Autoscalers ignore such data, as that of a CronJob or of a StatefulSet without replicas. With fewer pods, the node
    could be removed, and the data with it. Pods still move for lack of memory, and to make room for a Pending pod.

    What to do: Move or delete the data. Unless Karpenter manages the node, you can instead annotate the node with
    `cluster-autoscaler.kubernetes.io/scale-down-disabled=true`.

    A Pending pod fills the node again, and the kubelet would evict a pod for memory anyway. Consolidation keeps every
    node with data by itself.
    """
    cluster = context.cluster
    node = cluster.nodes.get(candidate.node)
    if node is None or context.purpose in {RULE, CONSOLIDATION} or context.urgency(candidate) is Urgency.MEMORY:
        return None
    unknown = None if context.observing else why_data_is_unknown(cluster)
    why = unknown or context.view.memo(nodes_with_data, lambda: nodes_with_data(cluster)).get(node.name)
    if why is None or not _may_be_removed(node, context):
        return None
    return Refusal(IDLE_DATA, f"an autoscaler could remove {node.name} once it has fewer pods: {why}", Scope.NODE)


def _may_be_removed(node: Node, context: EvictionContext) -> bool:
    if NODE_POOL not in node.labels and node.annotations.get(SCALE_DOWN_DISABLED) == "true":
        return False
    view = context.view
    has_autoscaler = view.memo(_may_be_removed, lambda: bool(cluster_autoscaler_namespaces(context.cluster)))
    if not (has_autoscaler or is_in_node_group(node)):
        return False
    return not any(_keeps_its_node(pod, context) for pod in view.pods_on.get(node.name, ()))


def _keeps_its_node(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod runs for good, and needs its node's disk."""
    if pod.ended or pod.terminating or belongs_to_node(pod) or traits_of(pod.owner).finishes:
        return False
    has_host_path = any(volume.host_path for volume in pod.node_volumes)
    return has_host_path or any(why_node_bound(f"{pod.namespace}/{name}", context) for name in pod.claims)
