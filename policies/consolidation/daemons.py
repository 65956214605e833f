"""Says when the pods that remain on an emptied node would keep the autoscaler from removing it.

Karpenter asks the PDBs of every pod that it would evict, a DaemonSet's too. Cluster Autoscaler does not, but counts
such pods' requests against its threshold.
"""

from collections import Counter
from collections.abc import Container, Iterable, Iterator
from typing import Final

from policies.consolidation.immovable import goes_with_node
from policies.consolidation.last_pods import DEFAULT_THRESHOLD
from policies.eviction.checks.limits import PDB, pdb_never_allows
from policies.eviction.context import EvictionContext
from policies.feasibility.node_filters import tolerated
from policies.values.cluster import Node, Pdb, Taint
from policies.values.consolidation import Pin, Stay, StayReason
from policies.values.evictions import Candidate
from policies.values.formatting import format_count, format_share
from policies.values.handover import NODE_POOL
from policies.values.node_sizes import count_accelerators
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.scale_ups import cluster_autoscaler_namespaces

_DISRUPTED: Final = Taint("karpenter.sh/disrupted", "", "NoSchedule")
TOLERATE: Final = f"tolerate {_DISRUPTED.key}:{_DISRUPTED.effect}"


def _heeded_pdbs(pod: Pod, context: EvictionContext) -> list[Pdb]:
    """Return the PDBs that Karpenter asks about a pod that goes with its node."""
    if NODE_POOL not in context.cluster.nodes[pod.node or ""].labels or pod.static or pod.ended or pod.terminating:
        return []
    pdbs = context.view.pdbs_of(pod)
    if not pdbs or tolerated((_DISRUPTED,), pod.constraints.tolerations):
        return []
    return [] if len(pdbs) == 1 and pdbs[0].always_allows_unhealthy and not pod.ready else pdbs


def _pin(pod: Pod, fact: str, *, lasting: bool) -> Pin:
    remedy = f"; let the DaemonSet {TOLERATE}" if lasting else ""
    message = f"{fact}, so Karpenter would keep the node{remedy}"
    return Pin(uid=pod.uid, pod=str(pod), check=PDB, message=message, lasting=lasting)


def pin_by_pdb(candidate: Candidate, context: EvictionContext) -> Pin | None:
    """Return the pin of a DaemonSet's pod whose PDB stops Karpenter, or None."""
    match _heeded_pdbs(candidate.pod, context):
        case [_, _, *_] as pdbs:
            fact = f"several PDBs select it ({', '.join(sorted(map(str, pdbs)))})"
        case [pdb] if pdb.failure:  # as with maxUnavailable or a percentage, since a DaemonSet has no scale
            fact = f"the controller of PDB {pdb} failed"
        case [pdb] if pdb.disruptions_allowed is None:
            fact = f"PDB {pdb} has no current status"
        case [pdb] if (pdb.disruptions_allowed or 0) <= 0:
            fact = f"PDB {pdb} allows 0"
        case _:
            return None
    return _pin(candidate.pod, fact, lasting=pdb_never_allows(candidate, context))


class DaemonBudgets:
    """What DaemonSets' PDBs still allow as nodes go. No pod replaces theirs, so such a budget never recovers."""

    def __init__(self, context: EvictionContext, *, lifted: Container[str]) -> None:
        self._context = context
        self._lifted = lifted
        self._spent: Counter[str] = Counter()

    def spend(self, nodes: Iterable[str]) -> Iterator[str]:
        """Yield those of the nodes that can go one after the other, and count them."""
        for node in nodes:
            if not self.pins_on(node):
                self._spent.update(str(pdb) for pod, pdb in self._covered(node) if pod.ready)
                yield node

    def pins_on(self, node: str) -> list[Pin]:
        """Return a pin for each pod of a node whose budget the counted nodes use up."""
        return [
            _pin(pod, f"PDB {pdb} lets only {format_count(allowed, 'pod')} go", lasting=True)
            for pod, pdb in self._covered(node)
            if (allowed := pdb.disruptions_allowed) and self._spent[str(pdb)] >= allowed
        ]

    def _covered(self, node: str) -> Iterator[tuple[Pod, Pdb]]:
        for pod in self._context.view.pods_on.get(node, ()):
            if goes_with_node(pod) and pod.uid not in self._lifted:
                yield from ((pod, pdb) for pdb in _heeded_pdbs(pod, self._context))


def daemon_share_limit(context: EvictionContext) -> float | None:
    """Return `plan.consolidation.maxDaemonShare`, or Cluster Autoscaler's default where that is seen to run."""
    if (most := context.policy.plan.consolidation.max_daemon_share) is not None:
        return most
    return DEFAULT_THRESHOLD if cluster_autoscaler_namespaces(context.cluster) else None


def why_daemons_fill(node: Node, context: EvictionContext, *, most: float | None) -> Stay | None:
    """Return why Cluster Autoscaler would not find an emptied node empty enough, or None."""
    if most is None or NODE_POOL in node.labels or count_accelerators(node):  # of such a node, it counts only the GPUs
        return None
    pods = [pod for pod in context.view.pods_on.get(node.name, ()) if goes_with_node(pod) and not pod.terminating]
    for name in (CPU, MEMORY):
        if (share := sum(pod.requests[name] for pod in pods) / max(node.allocatable[name], 1)) > most:
            message = (
                f"DaemonSet and static pods request {format_share(share)} of its {name}, and Cluster Autoscaler keeps "
                f"nodes above {format_share(most)}; have it ignore them (--ignore-daemonsets-utilization), and set "
                "plan.consolidation.maxDaemonShare to 100%"
            )
            return Stay(reason=StayReason.DAEMONS, message=message)
    return None
