"""Rails that stop all evictions in the cluster."""

from collections.abc import Iterator
from typing import Final

from policies.eviction.context import EvictionContext
from policies.values import cluster
from policies.values.evictions import Candidate, Refusal, Scope

PAUSED: Final = "paused"


def check_paused(_candidate: Candidate, situation: EvictionContext) -> Refusal | None:
    """No pod is evicted while `eviction.paused` is set; evaluation and reporting continue.

    Set it during an upgrade or an incident. It takes effect with the next cycle, without a restart.
    """
    if not situation.policy.eviction.paused:
        return None
    return Refusal(PAUSED, "eviction.paused is set in the policy", Scope.CLUSTER)


READABLE: Final = "unreadable"
_ALWAYS_NEEDED: Final = (cluster.NODES, cluster.PODS, cluster.PDBS, cluster.RECORDS)
_CONTROLLERS: Final = {
    "ReplicaSet": (cluster.REPLICA_SETS, cluster.DEPLOYMENTS),
    "StatefulSet": (cluster.STATEFUL_SETS,),
}
_ATTACHING: Final = (cluster.CSI_NODES, cluster.CSI_DRIVERS, cluster.VOLUME_ATTACHMENTS)
_VOLUMES: Final = (cluster.CLAIMS, cluster.VOLUMES, cluster.STORAGE_CLASSES)


def check_readable(candidate: Candidate, situation: EvictionContext) -> Refusal | None:
    """An eviction is refused if it depends on a list that could not be read.

    Every eviction depends on nodes, pods, PDBs and eviction records. Controllers, volumes and attach limits (CSINodes,
    CSIDrivers, VolumeAttachments) matter only for the pods that have them.
    """
    for kind, scope in _needed(candidate):
        cause = situation.cluster.unreadable.get(kind)
        if cause is not None:
            return Refusal(READABLE, f"{kind} could not be read, so they are unknown: {cause}", scope)
    return None


def _needed(candidate: Candidate) -> Iterator[tuple[str, Scope]]:
    for kind in _ALWAYS_NEEDED:
        yield kind, Scope.CLUSTER
    owner = candidate.pod.owner
    for kind in _CONTROLLERS.get(owner.kind, ()) if owner else ():
        yield kind, Scope.POD
    for kind in _VOLUMES if candidate.pod.claims else ():
        yield kind, Scope.POD
    if candidate.pod.claims or candidate.pod.disks:
        yield from ((kind, Scope.POD) for kind in _ATTACHING)


LEDGER: Final = "ledger"


def check_ledger(_candidate: Candidate, situation: EvictionContext) -> Refusal | None:
    """No pod is evicted while the ledger holds `eviction.maxRecords` records.

    A record is deleted only when no limit window or cool-down needs it, so limits could not be enforced beyond a full
    ledger. Observations about pods of other schedulers count only against further such observations.
    """
    most = situation.policy.eviction.max_records
    if len(situation.records) + len(situation.victims) < most:
        return None
    kept = len(situation.records) - (0 if situation.hypothetical else situation.view.hypothetical_records)
    if kept + len(situation.unrecorded_victims()) < most:
        return None
    return Refusal(LEDGER, f"{kept} records, eviction.maxRecords allows {most}", Scope.CLUSTER)


UNUSABLE_NODES: Final = "unusable-nodes"


def check_unusable_nodes(_candidate: Candidate, situation: EvictionContext) -> Refusal | None:
    """No pod is evicted while more than `eviction.maxUnusableNodes` of the nodes are unusable.

    A node is unusable if it is cordoned, not Ready or being removed. Many such nodes indicate an upgrade or an outage,
    when the remaining capacity is needed and evictions would add churn. Evictions resume when the nodes are back.
    """
    nodes, unusable = situation.cluster.nodes, len(situation.view.unusable)
    most = situation.policy.eviction.max_unusable_nodes
    if unusable <= most * len(nodes) + 1e-9:
        return None
    message = f"{unusable} of {len(nodes)} nodes take no pods (cordoned, not Ready or going), at most {most:.0%} may"
    return Refusal(UNUSABLE_NODES, message, Scope.CLUSTER)
