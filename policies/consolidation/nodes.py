"""Decides from a node's own state whether consolidation may empty it, and whether it may send pods to it."""

from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.scope import is_serverless, sick_nodes
from policies.values.cluster import CLOSED_TAINT, Node, is_closed, ready_for, why_unusable
from policies.values.consolidation import Stay, StayReason
from policies.values.control_plane import ROLE_LABELS, ROLE_MARKS, ROLES, STATIC_PODS
from policies.values.formatting import format_duration, format_share
from policies.values.handover import DELETION_CANDIDATE, rests_until
from policies.values.pods import NODE_VETOES, SCALE_DOWN_DISABLED
from policies.values.taints import belongs_to_drain


def is_control_plane(node: Node) -> bool:
    """Return whether a node has a label or taint of the control plane or of etcd."""
    marked = not ROLE_MARKS.isdisjoint((*node.labels, *(taint.key for taint in node.taints)))
    return marked or not ROLES.isdisjoint(map(node.labels.get, ROLE_LABELS))


def why_runs_control_plane(node: Node, context: EvictionContext) -> Stay | None:
    """Return the reason of a node that only its static pods show to be of the control plane, or None."""
    for pod in context.view.pods_on.get(node.name, ()):
        # Some installers run a proxy to the API server on each worker.
        if pod.static and pod.name.startswith(STATIC_PODS) and "proxy" not in pod.name.removesuffix(node.name):
            return Stay(reason=StayReason.CONTROL_PLANE, message=f"it runs the control plane's static pod {pod}")
    return None


def why_never_emptied(node: Node, policy: Policy) -> Stay | None:
    if is_control_plane(node):
        return Stay(reason=StayReason.CONTROL_PLANE, message="it belongs to the control plane")
    if not policy.plan.consolidation.node_selector.compiled().matches(node.labels):
        return Stay(reason=StayReason.NOT_SELECTED, message="plan.consolidation.nodeSelector does not match it")
    for key in (*NODE_VETOES, SCALE_DOWN_DISABLED):
        if (value := node.annotations.get(key, "false")) != "false":
            return Stay(reason=StayReason.PROTECTED, message=f"it has the annotation {key}={value!r}")
    if (rule := evened_out_by(node, policy)) is not None:
        return Stay(reason=StayReason.EVENED_OUT, message=f"rules.{rule} evens out its requests")
    return None


def may_attract_pods(node: Node, policy: Policy) -> bool:
    """Return whether the extender may draw new pods to a node.

    Nodes that consolidation does not cover are left to kube-scheduler, so that no other pool gets packed.
    """
    if why_unusable(node) or is_closed(node) or any(taint.effect == "PreferNoSchedule" for taint in node.taints):
        return False
    stay = why_never_emptied(node, policy)
    return stay is None or (stay.reason is StayReason.PROTECTED and evened_out_by(node, policy) is None)


def why_too_full(node: Node, context: EvictionContext) -> Stay | None:
    """Return why `plan.consolidation.requestedBelow` lets no pod leave a node, or None."""
    for name, most in context.policy.plan.consolidation.requested_below.items():
        whole = node.allocatable[name]
        share = sum(pod.requests[name] for pod in context.view.pods_on.get(node.name, ())) / whole if whole else None
        if share is None or share > most:
            fact = f"it has no {name}" if share is None else f"{format_share(share)} of its {name} is requested"
            message = f"{fact}; plan.consolidation.requestedBelow has {format_share(most)}"
            return Stay(reason=StayReason.NOT_SELECTED, message=message)
    return None


def evened_out_by(node: Node, policy: Policy) -> str | None:
    """Return the name of an enabled `lowNodeUtilization` rule that covers a node, or None."""
    for name, selector in policy.evening_out.items():
        if selector.compiled().matches(node.labels):
            return name
    return None


def why_out_of_service(node: Node, context: EvictionContext, *, closed: bool) -> Stay | None:
    """Return why a node is neither emptied nor filled, or None. `closed` says that Bayplan's own taint is expected."""
    if (why := context.view.left_out.get(node.name)) is not None:
        return Stay(reason=StayReason.NOT_SELECTED, message=f"Bayplan leaves it out: {why}")
    if is_serverless(node):
        return Stay(reason=StayReason.NOT_SELECTED, message="it is a virtual node, whose pods are paid for one by one")
    if (why := context.view.unusable.get(node.name)) is not None:
        return Stay(reason=StayReason.UNUSABLE, message=f"it is {why}")
    if sick_nodes({node.name: node}, context.policy):
        return Stay(reason=StayReason.UNUSABLE, message="it has a condition that a rule evicts for")
    # Cluster Autoscaler's soft taint only says that it would like to remove the node too.
    expected = {DELETION_CANDIDATE, CLOSED_TAINT.key} if closed else {DELETION_CANDIDATE}
    for taint in node.taints:
        if belongs_to_drain(taint.key) and taint.key not in expected:
            return Stay(reason=StayReason.UNUSABLE, message=f"it has the taint {taint.key}")
    return None


def why_not_yet(node: Node, context: EvictionContext) -> Stay | None:
    """Return why a node must not be closed for a while, or None."""
    age = ready_for(node, context.now)
    least = context.policy.plan.eviction.min_pod_age
    if age < least:
        message = f"it has been Ready for {format_duration(age)}; plan.eviction.minPodAge is {format_duration(least)}"
        return Stay(reason=StayReason.NEW, message=message)
    if (until := rests_until(node)) is not None and until > context.now:
        message = f"its last removal failed; it is left alone for another {format_duration(until - context.now)}"
        return Stay(reason=StayReason.RESTING, message=message)
    return None
