"""Rails that stop all evictions in the cluster."""

from collections.abc import Iterator
from typing import Final

from policies.enrolment import next_scheduler
from policies.eviction.context import EvictionContext
from policies.values import cluster
from policies.values.evictions import Candidate, Refusal, Scope

PAUSED: Final = "paused"


def check_paused(_candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """No pod is evicted after `bayplan pause`, or while `eviction.paused` is set; evaluation and reporting continue.

    The command takes effect before the next eviction and lasts until `bayplan resume`. The setting takes effect when
    the changed policy has reached the descheduler, in about a minute.
    """
    if (pause := context.controls.pause) is not None:
        return Refusal(PAUSED, f"{pause}; `bayplan resume` ends it", Scope.CLUSTER)
    if not context.policy.eviction.paused:
        return None
    return Refusal(PAUSED, "eviction.paused is set in the policy", Scope.CLUSTER)


POLICY_REJECTED: Final = "policy-rejected"


def check_policy_rejected(_candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """No pod is evicted while the newest policy is invalid, empty or unreadable: it may have been meant to protect it.

    The extender goes on with the last valid policy.
    """
    rejection = context.controls.rejection
    if rejection is None:
        return None
    return Refusal(POLICY_REJECTED, f"the newest policy was rejected: {rejection}", Scope.CLUSTER)


READABLE: Final = "unreadable"
_ALWAYS_NEEDED: Final = (cluster.NODES, cluster.PODS, cluster.PDBS, cluster.RECORDS)
_CONTROLLERS: Final = {
    "ReplicaSet": (cluster.REPLICA_SETS, cluster.DEPLOYMENTS),
    "StatefulSet": (cluster.STATEFUL_SETS,),
}
_ATTACHING: Final = (cluster.CSI_NODES, cluster.CSI_DRIVERS, cluster.VOLUME_ATTACHMENTS)
_VOLUMES: Final = (cluster.CLAIMS, cluster.VOLUMES, cluster.STORAGE_CLASSES)


def check_readable(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """An eviction is refused if it depends on a list that could not be read.

    Every eviction depends on nodes, pods, PDBs and eviction records. Controllers, volumes and attach limits (CSINodes,
    CSIDrivers, VolumeAttachments) matter only for the pods that have them. Enforcing also depends on the Leases in
    Bayplan's namespace, which hold the pause.
    """
    if context.controls.unreadable is not None and not context.observing:
        message = f"leases could not be read, so evictions count as paused: {context.controls.unreadable}"
        return Refusal(READABLE, message, Scope.CLUSTER)
    for kind, scope in _needed(candidate):
        cause = context.cluster.unreadable.get(kind)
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


def check_ledger(_candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """No pod is evicted while the ledger holds `eviction.maxRecords` records.

    A record is deleted only when no limit window or cool-down needs it, so limits could not be enforced beyond a full
    ledger. Observations about pods of other schedulers count only against further such observations.
    """
    most = context.policy.eviction.max_records
    if len(context.records) + len(context.victims) < most:
        return None
    kept = len(context.records) - (0 if context.hypothetical else context.view.hypothetical_records)
    if kept + len(context.unrecorded_victims()) < most:
        return None
    return Refusal(LEDGER, f"{kept} records, eviction.maxRecords allows {most}", Scope.CLUSTER)


UNUSABLE_NODES: Final = "unusable-nodes"


def check_unusable_nodes(_candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """No pod is evicted while more than `eviction.maxUnusableNodes` of the nodes are unusable.

    A node is unusable if it is cordoned, not Ready or being removed. Many such nodes indicate an upgrade or an outage,
    when the remaining capacity is needed and evictions would add churn. Evictions resume when the nodes are back.
    """
    left_out = len(context.view.left_out)
    nodes, unusable = len(context.cluster.nodes) - left_out, len(context.view.unusable) - left_out
    most = context.policy.eviction.max_unusable_nodes
    if unusable <= most * nodes + 1e-9:
        return None
    message = f"{unusable} of {nodes} nodes take no pods (cordoned, not Ready or going), at most {most:.0%} may"
    return Refusal(UNUSABLE_NODES, message, Scope.CLUSTER)


NO_EXTENDER: Final = "no-extender"


def check_extender(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """No pod is evicted for load or by a plan while no live extender replica serves its scheduler.

    kube-scheduler alone does not see load, so the replacement may fare worse. A replica is live if it has listed the
    cluster and renewed its Lease within 6 s; it serves the `scope.schedulerNames` of its policy. Observing runs only
    remark on it. `steering.requireExtender: false` lifts this rail.
    """
    served, scheduler, policy = (
        context.controls.schedulers,
        next_scheduler(candidate.pod, context.cluster),
        context.policy,
    )
    if served is None or scheduler in served or scheduler not in policy.scope.scheduler_names:
        return None
    if context.observing or not candidate.needs_extender or not policy.steering.require_extender:
        return None
    # The scope is the pod, because the candidates of other rules and schedulers may still go.
    return Refusal(NO_EXTENDER, f"no live extender replica serves {scheduler}, so nothing would steer a replacement")
