"""Checks that stop all evictions in the cluster."""

from collections.abc import Iterator
from typing import Final

from policies.eviction.context import EvictionContext
from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from policies.scope import next_scheduler
from policies.values import cluster
from policies.values.controls import Controls
from policies.values.evictions import Action, Candidate, Refusal, Scope
from policies.values.formatting import format_share
from policies.values.messages import with_advice
from policies.values.workload_kinds import KINDS, WATCHED, traits_of

PAUSED: Final = "paused"


def is_paused(policy: Policy, controls: Controls) -> bool:
    return controls.pause is not None or policy.eviction.paused


def check_paused(_candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Somebody ran `bayplan pause` or set `eviction.paused`, so Bayplan evicts nothing.

    What to do: Run `bayplan resume`, or remove the setting.

    Evaluation and reporting continue. The command applies from the next eviction, and the setting after about a minute.
    """
    if not is_paused(context.policy, context.controls):
        return None
    if (pause := context.controls.pause) is not None:
        return Refusal(PAUSED, with_advice(str(pause), "run `bayplan resume` to continue"), Scope.CLUSTER)
    return Refusal(PAUSED, "eviction.paused is set in the policy", Scope.CLUSTER)


POLICY_REJECTED: Final = "policy-rejected"


def check_policy_rejected(_candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The newest policy is invalid, empty or unreadable, so Bayplan evicts nothing.

    What to do: Run `bayplan doctor` to see the error.

    The rejected policy may contain new protections. The extender keeps using the last valid policy.
    """
    rejection = context.controls.rejection
    if rejection is None:
        return None
    return Refusal(POLICY_REJECTED, f"the newest policy was rejected: {rejection}", Scope.CLUSTER)


READABLE: Final = "unreadable"
_ALWAYS_NEEDED: Final = (cluster.NODES, cluster.PODS, cluster.PDBS, cluster.RECORDS)
# By the kind of a pod's owner: the lists that say how many replicas its workload wants.
_CONTROLLERS: Final = {
    name: (resource, *(above.resource for above in WATCHED if above.through is KINDS[name]))
    for name, resource in cluster.LISTS_OF.items()
}
_ATTACHING: Final = (cluster.CSI_NODES, cluster.CSI_DRIVERS, cluster.VOLUME_ATTACHMENTS)
_VOLUMES: Final = (cluster.CLAIMS, cluster.VOLUMES, cluster.STORAGE_CLASSES)


def check_readable(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Bayplan could not list objects that it needs to check the eviction.

    What to do: Run `bayplan doctor`, which checks the API server and Bayplan's permissions.

    Nodes, pods, PDBs and eviction records are always needed; controllers, volumes and attach limits only for pods that
    have them. Enforcing also needs Bayplan's Leases, which hold the pause.
    """
    if context.controls.unreadable is not None and not context.observing:
        message = f"leases could not be read, so evictions count as paused: {context.controls.unreadable}"
        return Refusal(READABLE, message, Scope.CLUSTER)
    if not context.has_records:
        return Refusal(READABLE, "the eviction records were not read", Scope.CLUSTER)
    if not context.cluster.unreadable:
        return None
    for kind, scope in _needed(candidate, context):
        cause = context.cluster.unreadable.get(kind)
        if cause is not None:
            return Refusal(READABLE, f"{kind} could not be read: {cause}", scope)
    return None


def _needed(candidate: Candidate, context: EvictionContext) -> Iterator[tuple[str, Scope]]:
    yield from ((kind, Scope.CLUSTER) for kind in _ALWAYS_NEEDED)
    if context.policy.eviction.only_safe_moves and (candidate.pod.ready or candidate.action is Action.MOVE):
        yield cluster.SERVICES, Scope.CLUSTER
    if owner := candidate.pod.owner:
        yield from ((kind, Scope.POD) for kind in _CONTROLLERS.get(owner.kind, ()))
    if (above := traits_of(context.ref(candidate))).surges:  # it may bear a veto
        yield above.resource, Scope.POD
    if candidate.pod.claims:
        yield from ((kind, Scope.POD) for kind in _VOLUMES)
    if candidate.pod.claims or candidate.pod.disks:
        yield from ((kind, Scope.POD) for kind in _ATTACHING)


RECORD_KEEPING: Final = "ledger"


def check_record_keeping(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Bayplan cannot record the eviction.

    Either there are `eviction.maxRecords` EvictionRecords already, or the record could not be written.

    What to do: If this lasts, check the API server, or raise that setting.

    Records are kept while a limit or cool-down needs them. Records of observed pods outside the scope never block a pod
    in scope, and no observed record blocks a real move. Clean-ups may fill at most half of the records.
    """
    most = context.policy.eviction.max_records
    if candidate.action is Action.CLEAN_UP and (cleaned := _count_clean_ups(context)) >= most / 2:
        return Refusal(RECORD_KEEPING, f"{cleaned} records of clean-ups, half of eviction.maxRecords", Scope.WORKLOAD)
    if len(context.records) + len(context.victims) < most:
        return None
    in_scope = len(context.records) - (0 if context.hypothetical else context.view.hypothetical_records)
    kept = min(in_scope, len(context.kept_records))
    if kept + len(context.unrecorded_victims()) < most:
        return None
    return Refusal(RECORD_KEEPING, f"{kept} records, eviction.maxRecords allows {most}", Scope.CLUSTER)


def _count_clean_ups(context: EvictionContext) -> int:
    recorded = context.view.memo(
        (_count_clean_ups, context.observing),
        lambda: sum(record.action is Action.CLEAN_UP for record in context.kept_records),
    )
    return recorded + sum(victim.candidate.action is Action.CLEAN_UP for victim in context.unrecorded_victims())


UNUSABLE_NODES: Final = "unusable-nodes"


def check_unusable_nodes(_candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The share of unusable nodes is above `eviction.maxUnusableNodes`, so Bayplan evicts nothing.

    A node is unusable if it is cordoned, not Ready or being removed.

    What to do: Wait.
    """
    left_out = len(context.view.left_out)
    nodes = len(context.cluster.nodes) - left_out
    unusable = len(context.view.unusable) - left_out
    most = context.policy.eviction.max_unusable_nodes
    if unusable <= most * nodes + 1e-9:
        return None
    message = (
        f"{unusable} of {nodes} nodes are cordoned, not Ready or being removed "
        f"(eviction.maxUnusableNodes is {format_share(most)})"
    )
    return Refusal(UNUSABLE_NODES, message, Scope.CLUSTER)


NO_EXTENDER: Final = "no-extender"


def find_lagging_replica(policy: Policy, controls: Controls, namespace: str | None = None) -> str | None:
    """Describe a live replica whose list `enforce` lacks this namespace, or else any in which the policy acts."""
    if not policy.steering.require_extender:
        return None
    named = policy.enforce if policy.observes_others else policy.scope.namespaces.include
    names = (namespace,) if namespace else named or (EVERYWHERE,)
    for lease, listed in controls.replica_lists:
        for name in names:
            if listed.isdisjoint((name, EVERYWHERE)) and policy.acts_in(name):
                where = "every namespace" if name == EVERYWHERE else name
                return f"the replica with the Lease {lease} has not yet read the policy that acts in {where}"
    return None


def check_extender(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """No running extender serves the pod's scheduler, so nothing would send the new pod to the chosen node.

    This blocks plans and moves for load. In the layout `webhook`, the Deployment `bayplan-steering` takes the
    extender's place.

    What to do: Run `bayplan doctor`, and check `scope.schedulerNames`.

    A replica serves its `scope.schedulerNames` if it has listed the cluster and renewed its Lease in the last 6 s. A
    webhook must also answer a dry run. A dry run only warns. `steering.requireExtender: false` disables this check.

    A new policy reaches each pod at its own time. So all plans, and the moves in a namespace that has just joined
    `enforce`, wait until every live replica has read that list.
    """
    served = context.controls.schedulers
    scheduler = next_scheduler(candidate.pod, context.cluster)
    policy = context.policy
    if context.observing or not policy.steering.require_extender:
        return None
    if candidate.pod.namespace and (lag := find_lagging_replica(policy, context.controls, candidate.pod.namespace)):
        return Refusal(NO_EXTENDER, lag)
    if served is None or scheduler in served or scheduler not in policy.scope.scheduler_names:
        return None
    if not candidate.needs_extender:
        return None
    why = f"no live extender replica serves {scheduler}"
    if policy.steers_by_webhook:
        why = context.controls.unreached or f"no live replica of the steering webhook serves {scheduler}"
    # The scope is the pod, because the candidates of other rules and schedulers may still go.
    return Refusal(NO_EXTENDER, f"{why}, so nothing would steer a replacement")
