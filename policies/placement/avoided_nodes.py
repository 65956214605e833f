"""Finds the nodes that a service's new pods should avoid, for the webhook. The extender scores nodes itself.

A node is *at risk* if it is suspect, or if a replica would take its CPU usage above the service's `observed_limit`.
The preference outweighs kube-scheduler's default spread. So the quietest nodes at risk stay open for as long as the
others cannot hold the service and keep it spread. A node has *places* for one replica more than its even share, or
for fewer if those would exceed the limit. The webhook stops when the open nodes' places are taken.
"""

import math
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

import numpy as np

from policies.buoyancy.latency_curve import observed_limit
from policies.buoyancy.saturation import amount
from policies.eviction.context import EvictionContext
from policies.eviction.halting import find_halt
from policies.feasibility.occupancy import Codes, Mask, Occupancy
from policies.feasibility.preferences import (
    ZONE,
    avoided_taints,
    node_affinity_weights,
    nodes_that_could_help,
    preferences_of,
    with_room,
)
from policies.feasibility.scheduler_scores import HOSTNAME
from policies.placement.steering import revision_of, workload_key
from policies.scope import PodScope, service_of
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Floats
from policies.values.steering import Avoidance
from policies.values.tolerances import MARGIN

_MOST_AVOIDED: Final = 30  # nodes; each is a requirement that stays in the pod
_ABOVE_EVEN_SHARE: Final = 1  # replicas; the least with which three fit on two of three nodes
_MOST_MEASURED: Final = 3  # replicas of each service
_LEAST_SHARE: Final = 1e-4  # of a node; an idle replica must not divide by zero
_NEXT_POD_WITHIN: Final = 30.0  # seconds from an available pod until a rollout has created the next
_STARTS_WITHIN: Final = 600.0  # seconds; a Deployment's default progressDeadlineSeconds


@dataclass(frozen=True, slots=True, kw_only=True)
class _Service:
    """`pods` are its bound pods, the oldest first. It wants `replicas`, and misses above a CPU usage of `limit`."""

    pods: Sequence[Pod]
    unbound: Sequence[Pod]
    replicas: int
    limit: float


def find_avoided_nodes(
    context: EvictionContext, use: Mapping[str, float], *, measure: Callable[[Sequence[Pod]], Mapping[str, float]]
) -> dict[str, Avoidance]:
    """Return the nodes to avoid by `workload_key`.

    `use` is the nodes' CPU usage. `measure` returns the cores that some pods use, by UID.
    """
    if find_halt(context.policy, context.controls) or not (services := [*_services(context)]):
        return {}
    cores = measure([pod for service in services for pod in service.pods[:_MOST_MEASURED]])
    occupancy = context.new_occupancy()
    by_row = np.array([use.get(name, math.nan) for name in occupancy.rows.row])
    found = {}
    for service in services:
        if avoidance := _avoidance(service, context, occupancy, use=by_row, cores=cores):
            found[workload_key(service.pods[0])] = avoidance
    return found


def _services(context: EvictionContext) -> Iterator[_Service]:
    """Yield the services in scope of which it is known where they miss."""
    known = context.tolerances
    cluster = context.cluster
    scope = PodScope.under(context.policy, context.own_namespace, cluster)
    has_suspects = any(until > context.now for until in known.suspects.values())
    for name, learned in known.services.items():
        limit = observed_limit(learned)
        if math.isinf(limit) and not (has_suspects and known.avoids_suspects(name)):
            continue
        # Terminating pods count, because a Deployment with the strategy Recreate has no others for a while.
        namesakes = filter(None, map(cluster.pods.get, context.view.refs_by_name.get(name.split("/")[1], ())))
        own = [pod for pod in namesakes if not pod.ended and pod.detached is None and service_of(pod, known) == name]
        pods = sorted((pod for pod in own if pod.node in cluster.nodes), key=lambda pod: pod.created_at)
        workload = cluster.workloads.get(cluster.workload_of[pods[-1].uid]) if pods else None
        if workload is None or not workload.wanted or scope.exemption(pods[-1]):
            continue
        wait = _NEXT_POD_WITHIN + (workload.strategy.min_ready_seconds if workload.strategy else 0.0)
        # An admission policy may be refusing our affinity. A stalled rollout therefore gets its next pod unchanged.
        if workload.rollout is None or any(_is_changing(pod, since=context.now - wait) for pod in pods):
            unbound = [pod for pod in own if pod.node is None]
            yield _Service(pods=pods, unbound=unbound, replicas=workload.wanted, limit=limit)


def _is_changing(pod: Pod, *, since: float) -> bool:
    return pod.terminating or (pod.ready_since or pod.created_at + _STARTS_WITHIN) > since


def _avoidance(
    service: _Service, context: EvictionContext, occupancy: Occupancy, *, use: Floats, cores: Mapping[str, float]
) -> Avoidance | None:
    rows = occupancy.rows
    pod = service.pods[-1]
    siblings = np.bincount([*map(occupancy.row_of, service.pods)], minlength=len(use))
    measured = [cores[sibling.uid] for sibling in service.pods if sibling.uid in cores]
    millicores = 1000 * max(measured, default=amount(pod.requests, CPU))
    share = np.maximum(millicores / np.maximum(occupancy.allocatable(CPU), 1), _LEAST_SHARE)
    # How many replicas a node holds within the limit. It is NaN for a node without metrics.
    places = siblings + np.floor((service.limit - use) / share)
    suspects = rows.named([node for node, until in context.tolerances.suspects.items() if until > context.now])
    allowed = nodes_that_could_help(pod, occupancy)
    at_risk = allowed & (suspects | (use > service.limit) | (places < 1))
    # The pods that stay away must not be pushed to an overloaded node instead.
    overloaded = allowed & rows.named(context.recovering)
    choices = _preferred(pod, occupancy, among=allowed & ~overloaded & (with_room(pod, occupancy) | (siblings > 0)))
    usable = choices & ~at_risk & (places >= 1)
    if not at_risk.any() or not usable.any():
        return None

    quietest_first = np.lexsort((use, suspects))
    spare = quietest_first[(choices & at_risk)[quietest_first]]
    is_open = _open_for_spread(service, occupancy, usable=usable, spare=spare, held=siblings > 0)
    even_share = math.ceil(service.replicas / np.count_nonzero(choices))
    places = np.where(usable, np.minimum(places, even_share + _ABOVE_EVEN_SHARE), even_share)
    # As for a move in `must_keep_spread`, a usage that is above the limit only by its noise costs no spread.
    is_marginal = ~suspects & (use + share * (siblings == 0) <= service.limit + MARGIN)
    for row in spare:
        if places[is_open].sum() < service.replicas or (is_marginal[row] and is_open.sum() < service.replicas):
            is_open[row] = True

    if not (at_risk & ~is_open).any():
        return None
    avoided = (at_risk | overloaded) & ~is_open
    second = math.floor(context.now)
    holders = (*service.unbound, *(sibling for sibling in service.pods if is_open[occupancy.row_of(sibling)]))
    return Avoidance(
        nodes=[rows.nodes[row].name for row in quietest_first[::-1] if avoided[row]][:_MOST_AVOIDED],
        places=int(places[is_open].sum()),
        taken=Counter(revision_of(held) for held in holders if held.created_at < second and not held.terminating),
        counted_at=second,
    )


def _preferred(pod: Pod, occupancy: Occupancy, *, among: Mask) -> Mask:
    """Return the nodes that suit a pod best, by their soft taints and then by its owner's preferred node affinity."""
    for cost in (avoided_taints(pod, occupancy), -node_affinity_weights(pod, occupancy)):
        among = among & (cost == cost[among].min(initial=cost.max()))
    return among


def _open_for_spread(service: _Service, occupancy: Occupancy, *, usable: Mask, spare: Codes, held: Mask) -> Mask:
    """Return the `usable` nodes, and the first of the `spare` rows that the service's spread needs.

    Several replicas get two nodes and two zones, or as many zones as the `held` nodes have. If the pod asks to be
    spread over a topology, each replica gets a domain of it.
    """
    preferences = preferences_of(service.pods[-1])
    declared = {constraint.topology_key for constraint in preferences.spread}
    declared |= {term.topology_key for weight, term in preferences.pods if weight < 0}
    is_open = usable.copy()
    # Nodes come last, because a further zone brings one along.
    for key in (*sorted(declared - {ZONE, HOSTNAME}), ZONE, HOSTNAME):
        domains = np.arange(len(usable)) if key == HOSTNAME else occupancy.rows.codes(key)
        covered = {*domains[is_open].tolist()}
        present = len(np.unique(domains[held])) if key == ZONE else 0
        least = service.replicas if key in declared else min(service.replicas, max(2, present))
        for row in spare:
            if len(covered) < least and domains[row] not in covered:
                covered.add(domains[row])
                is_open[row] = True
    return is_open
