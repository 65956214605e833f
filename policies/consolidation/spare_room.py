"""The room that must stay free when nodes go: for pods without a node, for `plan.keepRoom`, and for rollouts."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

import numpy as np

from policies.consolidation.immovable import goes_with_node
from policies.consolidation.pins import is_leaving
from policies.eviction.context import EvictionContext
from policies.eviction.kept_room import kept_room, placeholder, suits
from policies.eviction.placeholders import looks_like_placeholder
from policies.feasibility.occupancy import Amounts, Mask, Occupancy
from policies.feasibility.pod_filters import run_predicates
from policies.feasibility.preferences import allowed_nodes, with_room
from policies.feasibility.replacement import Replacements
from policies.values.handover import as_if_open
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY, NOTHING, PODS, Resources

type FreeRoom = Mapping[str, Mapping[str, int]]  # by resource and node

_MOST_POOLS: Final = 32  # each costs the solver two constraints over its nodes


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Pool:
    """The nodes to which some workloads are confined by their tolerations and node affinity.

    `extra_pods` has the requests of the pods that a rollout adds, each with the name of a workload.
    """

    nodes: Mask
    extra_pods: dict[Resources, str] = field(default_factory=dict)


def find_pools(context: EvictionContext, occupancy: Occupancy, *, among: Mask) -> list[Pool]:
    """Return the distinct pools of the running workloads, the largest first. Pools may overlap."""
    cluster = context.cluster
    pools = dict[bytes, Pool]()
    known = dict[object, Pool]()
    for pod in cluster.pods.values():
        if pod.node is None or goes_with_node(pod):
            continue
        own = pod.constraints
        key = own.node_selector, own.node_terms, own.tolerations
        if (pool := known.get(key)) is None:
            nodes = allowed_nodes(as_if_open(pod), occupancy) & among
            pool = known[key] = pools.setdefault(nodes.tobytes(), Pool(nodes=nodes))
        if pod.requests in pool.extra_pods or looks_like_placeholder(pod):
            continue
        if (ref := cluster.workload_of.get(pod.uid)) is not None:
            strategy = cluster.workloads[ref].strategy if ref in cluster.workloads else None
            if strategy is not None and not strategy.recreate and strategy.max_surge > 0:
                pool.extra_pods[pod.requests] = str(ref)
    found = sorted((pool for pool in pools.values() if pool.nodes.any()), key=lambda pool: -int(pool.nodes.sum()))
    return found[:_MOST_POOLS]


def fitting_nodes(requests: Resources, free: Mapping[str, Amounts]) -> Mask:
    """Return the nodes whose free room, by resource, covers some requests. Other resources are not checked."""
    fits = [amounts >= requests[name] for name, amounts in free.items() if requests[name] or name == CPU]
    return np.asarray(np.all(fits, axis=0))


def largest_extra_pods(
    pool: Pool, free: Mapping[str, Amounts], *, among: Mask, before: Mapping[str, Amounts] | None = None
) -> dict[Resources, str]:
    """Return, for each resource, the pool's largest extra pod that fits on one of the nodes `among` today.

    If `before` is given, the pod must have fitted in that room too.
    """
    found = dict[Resources, str]()
    nodes = pool.nodes & among
    for name in free:
        for requests in sorted(pool.extra_pods, key=lambda requests: (-requests[name], -requests[CPU])):
            if all((fitting_nodes(requests, room) & nodes).any() for room in (free, before or free)):
                found[requests] = pool.extra_pods[requests]
                break
    return found


def free_room(context: EvictionContext) -> FreeRoom:
    """Return what each node has unrequested."""
    occupancy = context.new_occupancy()
    nodes = occupancy.rows.row
    return {name: dict(zip(nodes, occupancy.free(name).tolist(), strict=True)) for name in (CPU, MEMORY, PODS)}


def pods_without_node(context: EvictionContext, out_of_service: Iterable[str]) -> list[Pod]:
    """Return the pods that will need a node, largest first: pending ones, and those of nodes that are going away."""
    cluster = context.cluster
    view = context.view
    pending = (pod for pod in view.pods_on.get(None, ()) if not pod.gated and not pod.terminating)
    drained = (pod for node in out_of_service if node not in view.left_out for pod in view.pods_on.get(node, ()))
    recreated = (pod for pod in drained if pod.uid in cluster.workload_of and not is_leaving(pod, context))
    replacements = Replacements(cluster, context.policy.scheduler)
    pods = [replacements.of(pod) for pod in (*pending, *recreated) if not goes_with_node(pod)]
    return sorted(pods, key=lambda pod: (-pod.requests[CPU], str(pod)))


def place_pods(pods: Sequence[Pod], occupancy: Occupancy, *, among: Mask, rank: Amounts) -> list[tuple[Pod, str, bool]]:
    """Reserve room for pods in `occupancy`, and return each pod with its node and whether it fits there.

    A pod takes the fitting node of the highest `rank`. If it fits nowhere, it takes the emptiest node that could hold
    it, because removing nodes would only take it further from fitting. A pod that no node could hold is left out.
    """
    placed = []
    for pod in pods:
        admitting = run_predicates(replace(pod, requests=NOTHING), occupancy, among=among).open
        for name, amount in pod.requests.without(occupancy.ignored).amounts.items():
            admitting &= occupancy.allocatable(name) >= amount
        if not admitting.any():
            continue
        fitting = admitting & with_room(pod, occupancy)
        rows, order = (fitting, rank) if fitting.any() else (admitting, occupancy.free(CPU))
        node = occupancy.rows.nodes[highest(order, rows)].name
        occupancy.place(pod, node)
        placed.append((pod, node, bool(fitting.any())))
    return placed


def highest(values: Amounts, among: Mask) -> int:
    """Return the row with the highest value among some rows, of which there must be one."""
    rows = np.flatnonzero(among)
    return int(rows[values[rows].argmax()])


def kept_places(context: EvictionContext) -> Iterator[tuple[str, Resources, str]]:
    """Yield each node that `plan.keepRoom` needs, with the requests that stay free there and the reason in words.

    While room is missing, every node that could provide it is needed.
    """
    if not context.policy.plan.keep_room:
        return
    room = kept_room(context)
    for entry, places in zip(room.entries, room.places, strict=True):
        pod = placeholder(entry, room.node_terms)
        yield from ((node, pod.requests, f"it has the room that is kept for {pod}") for node in places)
        if len(places) < entry.count:
            suitable = (name for name, node in context.cluster.nodes.items() if suits(node, as_if_open(pod)))
            yield from ((node, NOTHING, f"it could provide the room that is missing for {pod}") for node in suitable)
