"""Decides when a closed node is opened again."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Final

from policies.eviction.halting import find_halt, find_standstill
from policies.feasibility.node_filters import ignored_resources
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import why_infeasible
from policies.feasibility.replacement import Replacements
from policies.model.policy import Policy
from policies.values.cluster import CLOSED_TAINT, Cluster, Node, is_closed
from policies.values.controls import Controls
from policies.values.formatting import format_count, format_duration
from policies.values.handover import OpenCause, closed_by, closed_until
from policies.values.index import ClusterIndex
from policies.values.pods import Pod
from policies.values.status import State

_FOREIGN_GRACE: Final = 60.0  # seconds past the deadline, for another installation to open its own node
_AUTOSCALER_SHARE: Final = 1 / 3  # of `removeWithin`: by default, the 10 minutes that Cluster Autoscaler waits
_CAUSE_OF_STATE: Final = {
    State.PAUSED: OpenCause.PAUSED,
    State.POLICY_REJECTED: OpenCause.POLICY_REJECTED,
    State.BLIND: OpenCause.BLIND,
}


@dataclass(frozen=True, slots=True)
class Opening:
    """Why a node is opened, as a cause and in words."""

    cause: OpenCause
    message: str


def why_abandoned(node: Node, *, namespace: str, now: float) -> Opening | None:
    """Return why a node that this process did not close is opened, or None while another installation holds it."""
    by = closed_by(node)
    until = closed_until(node)
    if by.partition("/")[0] not in {namespace, ""} and until is not None and now < until + _FOREIGN_GRACE:
        return None
    if not is_closed(node):
        return Opening(OpenCause.GIVEN_BACK, "its taint was removed")
    return Opening(OpenCause.ABANDONED, f"it was left closed by {by or 'an unknown process'}")


def outlasts_leader(policy: Policy) -> bool:
    """Return whether closed nodes pass from one leader to the next, as they must where one can drain the leader."""
    return policy.consolidates and policy.plan.consolidation.last_pods == "leave"


def may_take_over(node: Node, policy: Policy, *, namespace: str, now: float) -> bool:
    """Return whether a new leader takes over a node that it finds closed."""
    ours = closed_by(node).partition("/")[0] == namespace
    return outlasts_leader(policy) and ours and is_closed(node) and now < (closed_until(node) or now)


def why_halted(policy: Policy, controls: Controls) -> Opening | None:
    """Return why no node may stay closed, or None."""
    if not policy.consolidates:
        return Opening(OpenCause.SWITCHED_OFF, "the policy no longer enforces plan.consolidation")
    halt = find_halt(policy, controls) or find_standstill(controls)
    return None if halt is None else Opening(_CAUSE_OF_STATE.get(halt.state, OpenCause.STOPPED), halt.message)


def why_overdue(node: Node, policy: Policy, *, now: float, pods: int, empty_for: float) -> Opening | None:
    """Return what failed if a node has reached its deadline, or None. `pods` have yet to leave it."""
    if now < (closed_until(node) or now):
        return None
    if pods:
        return Opening(OpenCause.NOT_EMPTIED, f"it still had {format_count(pods, 'pod')} at its deadline")
    empty = format_duration(empty_for)
    if empty_for < _AUTOSCALER_SHARE * policy.plan.consolidation.remove_within:
        return Opening(OpenCause.NOT_EMPTIED, f"it was emptied only {empty} before its deadline")
    return Opening(OpenCause.NOT_REMOVED, f"it was empty for {empty}, but no autoscaler removed it")


def is_waiting(pod: Pod) -> bool:
    """Return whether kube-scheduler has found no node for a pod, which makes an autoscaler add one."""
    return pod.node is None and pod.unschedulable_since is not None and not (pod.ended or pod.terminating or pod.gated)


def pods_that_fit(
    cluster: Cluster, policy: Policy, nodes: Collection[str], *, stranded: Iterable[str] = ()
) -> Iterator[tuple[str, Pod, Opening]]:
    """Yield each of these nodes with each waiting pod that would fit there if it were open.

    Terminating pods count as gone. `stranded` has the UIDs of pods that should leave a busy node, but have no
    destination.
    """
    wanted = list(_wanting_room(cluster, policy, stranded))
    if not wanted:
        return
    opened = {name: _without_taint(cluster.nodes[name]) for name in nodes if name in cluster.nodes}
    view = ClusterIndex(replace(cluster, nodes={**cluster.nodes, **opened}), ())
    ending = (pod for name in opened for pod in view.pods_on.get(name, ()) if pod.terminating)
    occupancy = Occupancy(view, ignored=ignored_resources(cluster, policy.scheduler)).vacated_by(ending)
    for pod, opening in wanted:
        yield from ((name, pod, opening) for name in opened if why_infeasible(pod, name, occupancy) is None)


def _wanting_room(cluster: Cluster, policy: Policy, stranded: Iterable[str]) -> Iterator[tuple[Pod, Opening]]:
    for pod in filter(is_waiting, cluster.pods.values()):
        yield pod, Opening(OpenCause.POD_PENDING, f"{pod} is pending, and would fit here")
    replacements = Replacements(cluster, policy.scheduler)
    for pod in filter(None, map(cluster.pods.get, stranded)):
        message = f"{pod} should leave the overloaded node {pod.node}, and would fit here"
        yield replacements.of(pod), Opening(OpenCause.HOT_NODE, message)


def _without_taint(node: Node) -> Node:
    return replace(node, taints=tuple(taint for taint in node.taints if taint.key != CLOSED_TAINT.key))
