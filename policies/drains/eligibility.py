"""Decides whether a pod that somebody else evicts gets its replacement first.

The pod leaves either way, so no limit, veto or destination is asked: only whether two copies of it are safe.

A surge uses none of a PDB's allowance. But its replacement adds to the allowance, which another workload's pod could
take. So a PDB over several workloads permits a surge only if the pod's workload meets it alone.
"""

from collections.abc import Container, Iterator
from dataclasses import replace
from typing import Final

from policies.drains import add_ons
from policies.drains.notices import is_draining
from policies.eviction.checks import surge
from policies.eviction.checks.pod import check_protected
from policies.eviction.checks.stateful import is_single, opts_in
from policies.eviction.checks.two_copies import check_copies, detached_labels, why_budget_is_short
from policies.eviction.context import EvictionContext
from policies.eviction.halting import Halt, find_halt
from policies.eviction.verdict.intents import DRAIN
from policies.model.policy import Policy
from policies.scope import PodScope
from policies.values.cluster import Node
from policies.values.controls import Controls
from policies.values.evictions import Candidate
from policies.values.pods import Pod
from policies.values.status import State
from policies.values.surges import SURGE
from policies.values.workload_kinds import traits_of

_HOSTNAME: Final = "kubernetes.io/hostname"
_CORDONED: Final = "node.kubernetes.io/unschedulable"


def find_drain_halt(policy: Policy, controls: Controls, namespace: str | None = None) -> Halt | None:
    """Return why no eviction is held in a namespace, or at all. Many cordoned nodes are no reason: it is an upgrade."""
    if not policy.drains.enabled:
        return Halt(State.STOPPED, "drains.enabled is false")
    halt = find_halt(policy, replace(controls, lasting_stops=()))
    if halt is None and namespace is not None and is_observed(policy, namespace):
        return Halt(State.OBSERVING, why_observed(namespace))
    return halt


def is_observed(policy: Policy, namespace: str) -> bool:
    return not policy.holds_drains_in(namespace)


def why_observed(namespace: str) -> str:
    return f"{namespace} is in neither enforce nor drains.enforce"


def why_out_of_scope(pod: Pod, context: EvictionContext) -> str | None:
    """Return why the policy leaves a pod's drains alone, or None."""
    policy = context.policy
    foreign = pod.namespace != context.own_namespace
    add_on = foreign and add_ons.is_add_on(pod, policy)
    if not add_on and (refusal := check_protected(_candidate(pod), context)) is not None:
        return refusal.message + (", and not named in drains.enforce" if foreign else "")
    labels = context.cluster.namespace_labels.get(pod.namespace, {})
    if not policy.drains.namespace_selector.compiled().matches(labels):
        return f"namespace {pod.namespace} does not match drains.namespaceSelector"
    scope = PodScope.of(policy.scope, context.own_namespace)
    if add_on and not traits_of(pod.owner).per_node and not pod.static:
        return None if scope.selector.matches(pod.labels) else "out of scope: podSelector (scope.podSelector)"
    return scope.explained(pod, any_scheduler=True)


def why_not_serving(pod: Pod, context: EvictionContext) -> str | None:
    """Return why nothing is lost if a pod goes at once, or None."""
    if not pod.ready or pod.terminating or pod.ended:
        return "the pod is not Ready"
    node = context.cluster.nodes.get(pod.node or "")
    return None if node is not None and node.ready else f"node {pod.node} is not Ready"


def why_cannot_surge(pod: Pod, context: EvictionContext) -> str | None:
    """Return why a second copy of a pod is impossible or unsafe, as far as the snapshot and the records show."""
    obstacle = check_copies(_candidate(pod), context, waived=DRAIN.waives)
    if obstacle is None and add_ons.is_add_on(pod, context.policy):
        return add_ons.why_in_doubt(pod) or why_in_the_way(pod)
    return None if obstacle is None else obstacle.message


def why_budget_is_shared(pod: Pod, context: EvictionContext) -> str | None:
    """Name a PDB that would let another workload's pod go for this pod's replacement. It needs all of the replicas."""
    view = context.view
    ref = context.cluster.workload_of.get(pod.uid)

    def count_serving() -> int:
        return sum(pod.ready and not pod.terminating for pod in view.pods_in(ref))

    for pdb in view.pdbs_of(pod):
        # A workload that meets the budget alone leaves the others unprotected anyway.
        if view.memo((why_budget_is_shared, ref), count_serving) < min(pdb.healthy, pdb.desired_healthy):
            return f"PDB {pdb} also protects other workloads, and one more pod would let one of theirs go"
    return None


def why_host_path_is_shared(pod: Pod, context: EvictionContext, *, closed: bool) -> str | None:
    """Name a single replica's hostPath if the replacement may start beside it. `closed`: a drainer has the node."""
    workload = context.workload(_candidate(pod))
    volume = next((node_volume.name for node_volume in pod.node_volumes if node_volume.host_path), None)
    if volume is None or workload is None or not is_single(workload) or opts_in(SURGE, pod, workload):
        return None
    tolerant = any(toleration.key in {"", _CORDONED} for toleration in pod.constraints.tolerations)
    if (closed or pod.node in context.view.unusable) and not tolerant:
        return None
    return f"the replacement may start on the same node, and share the hostPath {volume}"


def is_evictable(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod's PDBs would let it go now."""
    return all(pdb.disruptions_allowed for pdb in context.view.pdbs_of(pod))


def why_not_held(pod: Pod, context: EvictionContext) -> str | None:
    """Return why a first request to evict a pod is left to the API server, or None if it is held."""
    checks = (why_out_of_scope, why_not_serving, why_cannot_surge, why_budget_is_short)
    return next(filter(None, (check(pod, context) for check in checks)), None)


def keeps_serving(pod: Pod, node: Node | None, *, ready_for: float, now: float) -> bool:
    """Return whether a pod has been Ready for so many seconds, and neither it nor its node is on its way out."""
    steady = pod.ready and not pod.terminating and max(0.0, now - (pod.ready_since or now)) >= ready_for
    return steady and pod.detached is None and node is not None and node.ready and not is_draining(node)


def can_be_spared(pod: Pod, context: EvictionContext, *, leaving: Container[str]) -> bool:
    """Return whether another replica keeps serving, and the PDBs allow the eviction.

    `leaving` has the UIDs of all pods whose eviction is asked for.
    """
    nodes = context.cluster.nodes
    others = (other for other in context.siblings(_candidate(pod)) if other.uid not in leaving)
    served = any(keeps_serving(other, nodes.get(other.node or ""), ready_for=0.0, now=context.now) for other in others)
    return served and is_evictable(pod, context)


def why_not_needed(pod: Pod, context: EvictionContext, *, leaving: Container[str]) -> str | None:
    """Return why a surge would cost more than it gains for a pod that can be spared, or None. This may ask the API."""
    if not can_be_spared(pod, context, leaving=leaving):
        return None
    why = why_in_the_way(pod) or next(_skews(pod), None) or surge.why_replica_is_added(_candidate(pod), context)
    return None if why is None else f"other replicas serve, and {why}"


def why_in_the_way(pod: Pod) -> str | None:
    """Return how a detached pod would keep its replacement off nodes other than its own, or None."""
    key = next((topology for topology in _exclusive_topologies(pod) if topology != _HOSTNAME), None)
    return None if key is None else f"the pod's anti-affinity keeps its replacement out of its {key}"


def needs_own_node(pod: Pod) -> bool:
    """Return whether a pod's anti-affinity keeps its other replicas off its node."""
    return _HOSTNAME in _exclusive_topologies(pod)


def _exclusive_topologies(pod: Pod) -> list[str]:
    labels = detached_labels(pod)
    terms = pod.constraints.anti_affinity
    return [term.topology_key for term in terms if term.selector is not None and term.selector.matches(labels)]


def _skews(pod: Pod) -> Iterator[str]:
    labels = detached_labels(pod)
    for spread in pod.constraints.spread:
        if spread.counting is not None and spread.counting.matches(labels):
            yield f"a replacement that is placed beside the pod might break its spread over {spread.topology_key}"


def _candidate(pod: Pod) -> Candidate:
    return Candidate(pod=pod, node=pod.node or "", rule="", reason="")
