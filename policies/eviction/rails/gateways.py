"""Protects workloads whose gateway takes them for down while a replacement starts, even if the old pod serves."""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails.state import is_single, opts_in
from policies.values.cluster import Workload
from policies.values.evictions import Candidate, Refusal
from policies.values.gateways import GATEWAYS
from policies.values.pods import MOVE_FOR_LOAD, Pod
from policies.values.surges import SURGE

GATEWAY: Final = "gateway"


def check_gateway(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A Ready pod stays if [a gateway](../surge.md#gateways) would take its workload for down until it is replaced.

    That happens after a surge and an eviction alike. The annotation `bayplan.dev/move-for-load: "true"` on the workload
    or its pod opts in. In a policy without surges, `ready-floor` alone decides about a single replica.
    """
    workload = context.workload(candidate)
    if workload is None or not workload.gateway or not candidate.pod.ready:
        return None
    if is_single(workload) and not context.policy.eviction.surge.enabled:
        return None
    why = why_gateway_misses_one(candidate.pod, workload)
    return None if why is None else Refusal(GATEWAY, why)


def why_gateway_misses_one(pod: Pod, workload: Workload) -> str | None:
    """Name the gateway that would take a workload for down while this one pod is detached or gone."""
    gateway = GATEWAYS.get(workload.gateway)
    return _unless_opted_in(pod, workload) if gateway and (gateway.needs_all or is_single(workload)) else None


def why_gateway_misses_all(pod: Pod, workload: Workload) -> str | None:
    """Name the gateway that would stop requests while all of a workload's pods are detached, which no PDB prevents."""
    gateway = GATEWAYS.get(workload.gateway)
    return _unless_opted_in(pod, workload) if gateway and gateway.stops_requests else None


def _unless_opted_in(pod: Pod, workload: Workload) -> str | None:
    if opts_in(MOVE_FOR_LOAD, pod, workload) or opts_in(SURGE, pod, workload):
        return None
    harm = f"{workload.gateway} may take {workload.ref} for down while a replacement starts"
    return f'{harm}, and it is not annotated {MOVE_FOR_LOAD}: "true"'
