"""Protects the pods that clients reach by way of their node."""

from typing import Final

from policies.eviction.checks.surge import require_opt_in
from policies.eviction.context import EvictionContext
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, Refusal
from policies.values.pods import Pod
from policies.values.services import selecting

NODE_TRAFFIC: Final = "node-traffic"


def check_node_traffic(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Clients reach the pod through its node: by a host port, the host's network, or a `Local` traffic policy.

    What to do: If connections may be lost, annotate the workload with `bayplan.dev/move-for-load: "true"`.
    """
    if (way := _way_through_node(candidate.pod, context.cluster)) is None:
        return None
    why = f"clients reach it through its node, because {way}"
    return require_opt_in(NODE_TRAFFIC, why, "if connections may be lost,", candidate, context)


def _way_through_node(pod: Pod, cluster: Cluster) -> str | None:
    if pod.host_network:
        return "it uses the host's network"
    if pod.constraints.host_ports:
        return f"it has the host port {pod.constraints.host_ports[0].port}"
    local = (service for service in selecting(pod, cluster.services or {}) if service.local)
    return next((f"Service {service.name} has the traffic policy Local" for service in local), None)
