"""Decides which nodes of an unreserved plan get a keeper: a pod whose anti-affinity repels all but the wanted pods.

A keeper requests nothing. It lets in DaemonSets' pods, and those that share a label with the wanted pod, if possible
its revision's hash. It has the wanted pod's priority, so a more important pod preempts it. There is none on a node
without a spare pod slot, or for a pod without labels.

A keeper closes the whole node, so an autoscaler may buy another for a pod that it repels. On Kubernetes 1.34.3, such a
pod may wait five more minutes after the keeper has gone.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from policies.scope import SYSTEM_PRIORITY
from policies.values.cluster import Cluster
from policies.values.index import ClusterIndex
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.resources import PODS
from policies.values.workload_kinds import HASH_LABELS

TOPOLOGY: Final = "kubernetes.io/hostname"
OF_DAEMON_SET: Final = "pod-template-generation"  # such pods have no other node, so they always pass
_NARROWEST: Final = HASH_LABELS | {"controller-revision-hash", "batch.kubernetes.io/controller-uid"}


@dataclass(frozen=True, slots=True, kw_only=True)
class Keeper:
    """A node's keeper. It admits the pods whose label `key` has one of `values`."""

    node: str
    key: str
    values: tuple[str, ...]
    priority: int
    priority_class: str

    def repels(self, pod: Pod) -> bool:
        """Return whether a pod can neither pass the keeper nor preempt it."""
        passes = pod.labels.get(self.key) in self.values or OF_DAEMON_SET in pod.labels
        return not passes and not (pod.preempts and pod.priority > self.priority)


def keepers_for(plan: Plan, cluster: Cluster) -> Iterator[Keeper]:
    """Yield a keeper for each freed node that has a pod slot to spare, and whose pending pods share a label's key."""
    pods_on = ClusterIndex(cluster, ()).pods_on
    for name in sorted({step.source or "" for step in plan.disruptions} & cluster.nodes.keys()):
        node = cluster.nodes[name]
        coming = (cluster.pods.get(entry.uid) for entry in plan.entries if entry.target == name)
        wanted = [pod for pod in coming if pod is not None]
        if not wanted or any(pod.node for pod in wanted) or TOPOLOGY not in node.labels:
            continue
        keys = {key for key in wanted[0].labels if all(key in pod.labels for pod in wanted)}
        if not keys or len(pods_on.get(name, ())) + len(wanted) >= node.allocatable[PODS]:
            continue
        key = min(keys & _NARROWEST or keys)
        first = max(wanted, key=lambda pod: pod.priority)
        critical = first.priority >= SYSTEM_PRIORITY  # a kubelet would end other pods to admit such a keeper
        yield Keeper(
            node=name,
            key=key,
            values=tuple(sorted({pod.labels[key] for pod in wanted})),
            priority=0 if critical else first.priority,
            priority_class="" if critical else first.priority_class or "",
        )
