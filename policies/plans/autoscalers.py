"""Decides which waiting pods are left to a node autoscaler, so that nobody pays for both moves and a node.

Without the rights to read Events, the status ConfigMap, NodePools and NodeClaims, plans wait the whole
`plan.waitForAutoscaler` where an autoscaler's pods are visible, and do not notice a managed Cluster Autoscaler.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from policies.model.fields import duration_text
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal
from policies.values.handover import NODE_POOL
from policies.values.node_sizes import accelerators_in
from policies.values.pods import Pod
from policies.values.scale_ups import AutoscalerWait, Buyer, ScaleUpAnswer, ScaleUps, cluster_autoscaler_namespaces
from policies.values.workload_kinds import traits_of

AUTOSCALER: Final = "autoscaler"
"""A node autoscaler is adding a node for the pod, or has yet to decide.

What to do: Wait.
"""
_ANSWERS_WITHIN: Final = 30.0  # three of Cluster Autoscaler's scans, or of Karpenter's longest batches
_GPU_DELAY: Final = 30.0  # for which Cluster Autoscaler lets pods with GPUs gather
_OPENS_WITHIN: Final = 120.0  # arbitrary: a new node's agents lift their taints and announce its devices
_WORDS: Final = {
    AutoscalerWait.BUYING: "an autoscaler is adding a node for it",
    AutoscalerWait.MAY_FIT: "an autoscaler is adding a node that may take it",
    AutoscalerWait.UNANSWERED: "an autoscaler has yet to say whether it adds a node for it",
    AutoscalerWait.UNREAD: "an autoscaler may add a node for it, but Events cannot be listed (see bayplan doctor)",
}


def may_get_a_node(pods: Iterable[Pod], policy: Policy) -> list[Pod]:
    """Return the waiting pods in scope that a new node could help. It cannot help a resize or a DaemonSet's pod."""
    unbound = (pod for pod in pods if pod.node is None) if policy.plan.asks_autoscalers else ()
    return [
        pod
        for pod in unbound
        if not (pod.ended or pod.terminating or pod.gated or traits_of(pod.owner).per_node)
        if policy.scope.namespaces.cover(pod.namespace) and policy.plan.serves(pod.priority)
    ]


def find_waits(pods: Iterable[Pod], seen: ScaleUps, cluster: Cluster, policy: Policy) -> dict[str, AutoscalerWait]:
    """Return, by UID, why some of the pods that `may_get_a_node` are left to an autoscaler for now."""
    present: dict[Buyer, bool | None] = {**dict.fromkeys(_visible_buyers(seen, cluster)), **seen.buying}
    newest_node = max((node.created_at for node in cluster.nodes.values()), default=0.0)
    now = cluster.now
    patience = policy.plan.wait_for_autoscaler

    def wait_for(pod: Pod, buyer: Buyer) -> AutoscalerWait | None:
        events = [event for event in seen.events.get(pod.uid, ()) if event.buyer is buyer]
        last = max(events, key=lambda event: (event.last_at, event.answer is ScaleUpAnswer.BUYING), default=None)
        # The pod's own condition may date from when it was gated.
        since = max(pod.unschedulable_since or pod.created_at, seen.refused_at.get(pod.uid, 0.0))
        began = min((event.first_at for event in events if event.answer is ScaleUpAnswer.BUYING), default=since)
        if now - began >= patience or (last and last.answer is ScaleUpAnswer.DECLINED):
            return None
        if pod.namespace in seen.unread:
            return AutoscalerWait.UNREAD
        for_devices = buyer is Buyer.CLUSTER_AUTOSCALER and bool(pod.devices or accelerators_in(pod.requests))
        # Silence counts only up to the reading, which may be a minute old where lists are slow.
        recent = seen.at - (last.last_at if last else since) < _ANSWERS_WITHIN + _GPU_DELAY * for_devices
        coming = present[buyer] or max(began, now - _OPENS_WITHIN) < newest_node
        if last and last.answer is ScaleUpAnswer.BUYING:
            return AutoscalerWait.BUYING if coming or recent or present[buyer] is None else None
        # Cluster Autoscaler is silent on a pod that fits a node already ordered, and Karpenter drops Events in a burst.
        return AutoscalerWait.MAY_FIT if coming else AutoscalerWait.UNANSWERED if recent else None

    return {pod.uid: wait for pod in pods for buyer in present if (wait := wait_for(pod, buyer))}


def _visible_buyers(seen: ScaleUps, cluster: Cluster) -> Iterator[Buyer]:
    if cluster_autoscaler_namespaces(cluster):
        yield Buyer.CLUSTER_AUTOSCALER
    if any(NODE_POOL in node.labels for node in cluster.nodes.values()):
        yield Buyer.KARPENTER
    yield from (event.buyer for events in seen.events.values() for event in events)


def check_autoscaler(pod: Pod, waits: Mapping[str, AutoscalerWait], policy: Policy) -> Refusal | None:
    """Refuse to make room for a pod that is left to an autoscaler."""
    if not (patience := policy.plan.wait_for_autoscaler) or pod.uid not in waits:
        return None
    bound = f"plans wait for at most {duration_text(patience)} (plan.waitForAutoscaler)"
    return Refusal(AUTOSCALER, f"{pod}: {_WORDS[waits[pod.uid]]}; {bound}")
