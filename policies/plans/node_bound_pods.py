"""Pods that wait for room on one particular node: a DaemonSet's pending pod, and a pod whose resize is deferred.

No new node helps them. Plans never touch such a pod, so only its neighbours have to be in scope.

Such a pod is called *tied*. It may be of any namespace and scheduler, no pod loses its place to it, and load does not
keep it off its node. A DaemonSet's pod has no reservation, so its neighbours move only by surges. It gets no plan if it
is preempting, or if only a port or an affinity is in its way. For a deferred resize, kube-scheduler itself reserves the
larger size. An `Infeasible` resize gets no plan.
"""

from collections.abc import Iterable

from policies.model.policy import Policy
from policies.values.cluster import Cluster, Node
from policies.values.formatting import format_quantity
from policies.values.plans import Plan, PlanEntry, Tie
from policies.values.pods import Pod
from policies.values.resources import Resources, total
from policies.values.workload_kinds import traits_of


def tie_of(pod: Pod, policy: Policy) -> Tie | None:
    """Return what ties a waiting pod to its node, if plans make room for waiting pods."""
    return _tie(pod) if policy.plan.makes_room else None


def why_tie_is_ignored(pod: Pod, policy: Policy) -> str | None:
    """Return the setting that a tied pod would need to get room, or None if it needs none."""
    tie = _tie(pod)
    if tie is None or policy.plan.makes_room:
        return None
    what = "its resize is deferred" if tie is Tie.RESIZE else "DaemonSet pod"
    return f"{what}, and plan.trigger is off"


def _tie(pod: Pod) -> Tie | None:
    if pod.node is not None:
        return Tie.RESIZE if pod.deferred is not None and not (pod.terminating or pod.ended) else None
    return Tie.DAEMON_SET if traits_of(pod.owner).per_node and tied_node(pod) else None


def tied_node(pod: Pod) -> str:
    """Return the node that a pod runs on, or the only one that its affinity names; otherwise an empty string."""
    terms = pod.constraints.node_terms or ()
    named = {value for term in terms for key, value in term.listed() if key == "metadata.name"}
    return pod.node or (named.pop() if len(named) == 1 else "")


def granted(pod: Pod) -> Resources:
    """Return what the kubelet counts for a pod. kube-scheduler counts a deferred resize too."""
    return pod.requests if pod.deferred is None else pod.requests - pod.deferred


def room_at_kubelet(node: Node, pods: Iterable[Pod]) -> Resources:
    """Return what a kubelet could still grant beside these pods."""
    return node.allocatable - total(granted(pod) for pod in pods if not pod.ended)


def describe_growth(growth: Resources) -> str:
    return " and ".join(f"{name} {format_quantity(name, amount)}" for name, amount in sorted(growth.amounts.items()))


def _lacking_for_resizes(plan: Plan, name: str, cluster: Cluster, *, after_plan: bool) -> tuple[str, ...]:
    """Return the resources that a node lacks for the plan's resizes there: now, or once the victims have gone."""
    growing = {entry.uid for entry in plan.entries if entry.tie is Tie.RESIZE and why_lost(entry, cluster) is None}
    gone = {step.uid for step in plan.disruptions} if after_plan else set()
    pods = [pod for pod in cluster.pods.values() if pod.node == name and pod.uid not in gone]
    growth = total(pod.deferred for pod in pods if pod.uid in growing and pod.deferred is not None)
    return growth.lacking(room_at_kubelet(cluster.nodes[name], pods)) if name in cluster.nodes else ()


def why_resizes_fail(plan: Plan, cluster: Cluster) -> str | None:
    """Return why the plan's moves would not make enough room for one of its resizes, or None."""
    for entry in plan.entries:
        resizes = entry.tie is Tie.RESIZE
        if resizes and (short := _lacking_for_resizes(plan, entry.target or "", cluster, after_plan=True)):
            return f"{entry.target} would still be short of {short[0]} for the resize of {entry}"
    return None


def why_lost(entry: PlanEntry, cluster: Cluster) -> str | None:
    """Return why a tied pod no longer wants the room that the plan makes for it, unless it has got that room."""
    pod = cluster.pods.get(entry.uid)
    if pod is None or pod.terminating or pod.ended:
        return f"{entry}, which waited for room on {entry.target}, was deleted or has ended"
    if entry.tie is Tie.RESIZE and entry.requests.lacking(pod.requests):
        return f"the resize of {entry} was withdrawn or reduced"
    return None


def needs_room(entry: PlanEntry, plan: Plan, cluster: Cluster) -> bool:
    """Return whether a tied pod still depends on the plan's moves.

    A nominated pod has preempted. A resize that fits is left to the kubelet, which may take a minute to try again.
    """
    if why_lost(entry, cluster) is not None:
        return False
    pod = cluster.pods[entry.uid]
    if entry.tie is Tie.DAEMON_SET:
        return pod.node is None and pod.nominated_node is None
    return pod.deferred is not None and bool(_lacking_for_resizes(plan, pod.node or "", cluster, after_plan=False))
