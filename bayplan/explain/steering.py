"""Says how a pod reaches its node: by the steering webhook, or past kube-scheduler's samples."""

from collections.abc import Mapping
from typing import Any

from policies.eviction.context import EvictionContext
from policies.feasibility.scheduler_scores import SAMPLE_SIZE
from policies.model.policy import Policy
from policies.scope import PodScope
from policies.values.pods import NOT_IN_SAMPLE, Pod
from policies.values.steering import GATE, STEERED_TO


def explain_sampling(pod: Pod, policy: Policy, placement: Mapping[str, Any]) -> list[str]:
    """Say whether kube-scheduler may weigh only some of the nodes, and whether the pod has skipped such a sample."""
    if NOT_IN_SAMPLE in pod.unscheduled:
        target = pod.nominated_node or "other nodes"
        return [f"the pod fits, but has skipped a sample of {SAMPLE_SIZE} nodes to try {target}"]
    if policy.consolidates or len(placement["nodes"]) <= SAMPLE_SIZE:
        return []
    return [f"kube-scheduler may weigh only {SAMPLE_SIZE} of these nodes, and miss the best"]


def explain_steering(pod: Pod, context: EvictionContext | None) -> dict[str, Any]:
    """Describe where a pod was steered to and, given the `context` of a running pod, what its replacement would get."""
    node = pod.annotations.get(STEERED_TO)
    why_not = None if context is None else _why_not_steered(pod, context)
    messages = [_describe_arrival(pod, node)]
    if why_not:
        messages.append(f"Bayplan would not choose its replacement's node: {why_not}")
    elif context is not None:
        has_gates = context.policy.steering.gates
        gate = ", and in a surge wait behind a gate until that is nominated" if has_gates else ""
        messages.append(f"if Bayplan moved it, its replacement would prefer the checked node{gate}")
    return {"pod": str(pod), "steeredTo": node, "whyNot": why_not, "messages": messages}


def _describe_arrival(pod: Pod, node: str | None) -> str:
    if node is None:
        return f"{pod.scheduler_name} {'chose' if pod.node else 'chooses'} its node without Bayplan"
    if pod.node is not None:
        landing = "and it was scheduled there" if pod.node == node else f"but {pod.scheduler_name} chose {pod.node}"
        return f"Bayplan chose {node} for it, {landing}"
    if pod.gated:
        return f"Bayplan chose {node} for it, and it is gated; if the gate {GATE} stays, run `bayplan give-back`"
    return f"it prefers {node}, which keeps it off no other node"


def _why_not_steered(pod: Pod, context: EvictionContext) -> str | None:
    if pod.owner is None:
        return "it has no controller"
    if why := PodScope.under(context.policy, context.own_namespace, context.cluster).explained(pod):
        return why
    is_down = context.controls.schedulers is not None and not context.is_steered(pod)
    return "no live replica of the webhook serves its scheduler" if is_down else None
