"""Recognises the pods that no plan will ever move, from the pod and the policy alone."""

from dataclasses import replace
from typing import Final

from policies.consolidation.last_pods import IGNORED_BY_DRAINS, is_only_observed
from policies.eviction.checks import pod as pod_checks
from policies.eviction.checks.order import PLAN_CHECKS, Reads
from policies.eviction.context import preview_context
from policies.model.policy import Policy
from policies.scope import PodScope, owners
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate
from policies.values.plans import RULE
from policies.values.pods import Pod, belongs_to_node
from policies.values.workload_kinds import REPLICA_SET, traits_of

_FAR_FUTURE: Final = 1e18  # seconds; by then a veto with a duration has expired


def goes_with_node(pod: Pod) -> bool:
    """Return whether a pod needs no other node when its own is removed: it is a DaemonSet's, static, or has ended."""
    return pod.ended or belongs_to_node(pod)


class ImmovablePods:
    """Tells whether a pod would pin any node that it runs on. It is cheap, and works for pending pods too.

    Checks that need other objects, such as PDBs or volumes, are not asked. A pod that passes may still pin its node.
    """

    def __init__(self, policy: Policy, own_namespace: str) -> None:
        self._context = preview_context(Cluster(now=_FAR_FUTURE), policy, observing=False, own_namespace=own_namespace)
        self._ignored = IGNORED_BY_DRAINS if policy.plan.consolidation.last_pods == "leave" else frozenset()
        self._checks = [
            check.run for check in PLAN_CHECKS if check.reads is Reads.POD and check.name not in self._ignored
        ]
        self._scope = PodScope.under(policy, own_namespace)
        self._reads_owner_kind = any(match.owner_kinds for match in policy.eviction.discard_empty_dirs.matching)

    def check_of(self, pod: Pod) -> str | None:
        """Return the name of a safety check that keeps a pod on its node for as long as it runs, or None."""
        if goes_with_node(pod):
            return None
        found = owners(pod)
        if not found:
            return pod_checks.BARE
        if pod.annotations and pod.started_at is None:
            pod = replace(pod, started_at=0.0)
        if self._reads_owner_kind and traits_of(found[-1]) is REPLICA_SET:
            pod = replace(pod, local_storage=())  # whether it is kept depends on the kind that owns the ReplicaSet
        if pod.node_volumes and self._context.policy.eviction.discard_empty_dirs.injected:
            # Without the template, any emptyDir may be an injected one.
            on_host = tuple(volume for volume in pod.node_volumes if volume.host_path)
            unsure = {volume.name for volume in pod.node_volumes if not volume.host_path}
            pod = replace(pod, node_volumes=on_host, local_storage=tuple({*pod.local_storage} - unsure))
        candidate = Candidate(pod=pod, node=pod.node or "", rule=RULE, reason="", workload=found[-1])
        for check in self._checks:
            if (refusal := check(candidate, self._context)) is not None:
                return refusal.check
        by_drain = self._ignored and not is_only_observed(pod, self._context)
        # With enrolment, the replacement of another scheduler's pod may be in scope.
        if not by_drain and self._scope.exemption(pod, any_scheduler=self._scope.scope.enrolment) is not None:
            return pod_checks.SCOPE
        return pod_checks.POD_GROUP if any(group.singly is False for group in pod.groups) else None
