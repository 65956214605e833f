"""Protects the pods that clients reach by way of their node."""

from typing import Final

from policies.eviction.checks.stateful import opts_in
from policies.eviction.checks.surge import name_opt_ins
from policies.eviction.context import EvictionContext
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, Refusal
from policies.values.messages import with_advice
from policies.values.pods import MOVE_FOR_LOAD, Pod
from policies.values.services import selecting

NODE_TRAFFIC: Final = "node-traffic"


def check_node_traffic(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Clients reach the pod through its node: by a host port, the host's network, or a `Local` traffic policy.

    What to do: If connections may be lost, annotate the workload with `bayplan.dev/move-for-load: "true"`.
    """
    pod = candidate.pod
    if not context.policy.eviction.only_safe_moves or (way := _way_through_node(pod, context.cluster)) is None:
        return None
    if opts_in(MOVE_FOR_LOAD, pod, context.workload(candidate)):
        return None
    advice = f"if connections may be lost, annotate it {name_opt_ins(candidate, context)}"
    return Refusal(NODE_TRAFFIC, with_advice(f"{pod}: clients reach it through its node, because {way}", advice))


def _way_through_node(pod: Pod, cluster: Cluster) -> str | None:
    if pod.host_network:
        return "it uses the host's network"
    if pod.constraints.host_ports:
        return f"it has the host port {pod.constraints.host_ports[0].port}"
    local = (service for service in selecting(pod, cluster.services or {}) if service.local)
    return next((f"Service {service.name} has the traffic policy Local" for service in local), None)
