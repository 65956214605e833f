"""Turns the risk that a new pod runs on each node into the extender's scores. See docs/design/load.md.

A node is in one of three states for a pod:

* *calm*: it stays well below its limits. Calm nodes all get the same score, so kube-scheduler decides among them.
* *near a limit*: it loses points, but only to a node that spreads the pod's workload as well.
* *unsafe*: the pod would overload it, or miss its own objective there. Only that outweighs spread and preferences.

An unsafe node is *only busy* if CPU is all that it lacks, and it stays below 100% with the pod. It counts as usable
where the workload would otherwise lose a zone, or run on a single node.

If all nodes are unsafe, those with the mildest danger count as usable. A missed objective is better than an overload,
and running out of memory is worst.

The thresholds were chosen in the fast model (`simulator/estimate/`), on other seeds than the published ones. Taking
points only above 84% raised the time in which objectives were missed by about a twentieth. Taking them from 70% gained
almost nothing.
"""

import math
from collections.abc import Callable
from dataclasses import dataclass
from enum import IntEnum
from typing import Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.expected_overload import RiskModel
from policies.buoyancy.node_scores import HIGHEST_SCORE
from policies.buoyancy.saturation import Flags
from policies.values.signals import Floats

type Scores = NDArray[np.int8]
type Counts = NDArray[np.intp]

NO_ZONE: Final = 0
NEAR_LIMIT: Final = 0.1  # of a node; a peak this close to the overload threshold is a risk
UNSAFE_TIME: Final = 0.099  # share of time above a limit: the present alone, or any two moments of the last day
_LOWEST_SAFE_SCORE: Final = 1  # 120 points behind the best, which outweighs any difference in requests
_COST_STEPS: Final = (0.01, 0.1, 0.4)  # a node loses a point for each that it costs more than the best


class Danger(IntEnum):
    """Why a node is unsafe for a pod, the mildest reason first."""

    NONE = 0
    MISSED_OBJECTIVE = 1  # the pod's own
    EXPECTED_OVERLOAD = 2
    PRESENT_OVERLOAD = 3
    OUT_OF_MEMORY = 4

    def where(self, nodes: Flags) -> NDArray[np.int8]:
        return np.asarray(nodes.view(np.int8) * np.int8(self))


class NodeRisks(NamedTuple):
    """What a new pod risks on each candidate node.

    `cost` is the harm that it is expected to add, counted in pods on an overloaded node. It is 0 on a calm node.
    `danger` holds each node's `Danger`.
    """

    cost: Floats
    danger: NDArray[np.int8]

    def plus(self, other: NodeRisks) -> NodeRisks:
        """Return both kinds of risk together."""
        return NodeRisks(cost=self.cost + other.cost, danger=np.maximum(self.danger, other.danger))


def _none_has_room(leading: Flags, _trailing: Flags) -> Flags:
    return np.zeros_like(leading)


@dataclass(frozen=True, slots=True, kw_only=True)
class Spread:
    """Where a new pod's siblings are. Each array has an element for each candidate node.

    Attributes:
        on_node: the siblings on the node.
        in_zone: the siblings in the node's zone.
        zone: a number for the node's zone, or `NO_ZONE`.
        bound: all siblings that have a node, also those on other nodes than the candidates.
        older: the workload's pods of other revisions, which a rollout is about to replace.
        unseen: the siblings that kube-scheduler has just placed, on nodes that are not known yet.
        in_flight: the same count for the pods of all workloads.
        room_for_burst: given the leading and the trailing nodes, finds the leaders that could take all those pods.
        only_busy: given some unsafe nodes, finds those that are only busy.
        avoided: whether the node has a `PreferNoSchedule` taint that the pod does not tolerate.
        node_preference: the sum of the weights of the preferred node affinity terms that the node meets.
        has_pod_preferences: whether the pod prefers to be near or away from other pods than its own replicas.
        seeks_other_pods: whether it has a preferred pod affinity.
    """

    on_node: Counts
    in_zone: Counts
    zone: Counts
    bound: int
    older: int = 0
    unseen: int = 0
    in_flight: int = 0
    room_for_burst: Callable[[Flags, Flags], Flags] = _none_has_room
    only_busy: Callable[[Flags], Flags] = np.zeros_like
    avoided: Flags
    node_preference: Counts
    has_pod_preferences: bool = False
    seeks_other_pods: bool = False

    @staticmethod
    def over_nodes(on_node: Counts) -> Spread:
        """Return the spread of a pod without preferences, over nodes without zones or taints."""
        count = len(on_node)
        return Spread(
            on_node=on_node,
            in_zone=np.zeros(count, np.intp),
            zone=np.full(count, NO_ZONE, np.intp),
            bound=int(on_node.sum()),
            avoided=np.zeros(count, np.bool_),
            node_preference=np.zeros(count, np.intp),
        )


def time_above(load: NDArray[np.floating], limit: float | Floats, weights: NDArray[np.floating]) -> Floats:
    """Return for each row of scenarios the share of time in which the load is above a limit."""
    return np.asarray((load > limit).astype(weights.dtype) @ weights)


def sure_overload(model: RiskModel, scenarios: int) -> Floats:
    """Return for each scenario the load above which a node is overloaded beyond doubt.

    A forecast just above the limit is often wrong, for example after a scale-up, when each replica has less to do.
    That must not cost a workload its spread. The present is measured, so it gets the smaller margin.
    """
    limits = np.full(scenarios, model.limit + 2 * model.error)
    limits[0] = model.limit + model.error
    return limits


def scores_by_risk(risks: NodeRisks, find_spread: Callable[[], Spread], *, filtered_out: bool = False) -> Scores:
    """Return a score from 0 to 4 for each candidate node.

    `filtered_out` says that there are overloaded nodes which the filter keeps from being candidates.
    """
    scores = np.full(len(risks.cost), HIGHEST_SCORE, np.int8)
    rules_out_nodes = filtered_out or bool(risks.danger.any())
    if not len(scores) or not (rules_out_nodes or risks.cost.any()):
        return scores

    # If every node is unsafe, the pod still has to go somewhere.
    usable = risks.danger == risks.danger.min()
    spread = find_spread()
    needed = ~usable if usable.all() else needed_for_spread(spread, usable=usable)
    cost = risks.cost
    if needed.any():
        # The workload's share of load comes there in any case, so the best of these costs as much as the best node.
        cost = cost - needed * (cost.compress(needed).min() - cost.compress(usable).min())
        usable |= needed
        rules_out_nodes = filtered_out or not usable.all()
    wanted = _most_preferred(spread, among=usable)

    # A difference in cost could outweigh a preference with a low weight.
    prefers_some_nodes = spread.has_pod_preferences or _differ(spread.node_preference, among=usable)
    # In a burst, only kube-scheduler knows which nodes keep the spread.
    if not prefers_some_nodes and not spread.unseen:
        best_spread = _best_spread(spread, among=wanted)
        by_cost = _scores_by_cost(cost, among=best_spread, is_burst=spread.in_flight > 0)
        scores = _allow_for_pods_in_flight(by_cost, spread, among=best_spread)
    if rules_out_nodes and not spread.seeks_other_pods:
        piled = _piling_up(spread, among=wanted & ~needed)  # a busy node is allowed, but no pod is pushed there
        if piled.any():
            keeps_score = wanted & ~piled
            scores = np.maximum(scores * keeps_score, _LOWEST_SAFE_SCORE)
    return np.asarray(scores * usable)  # an unsafe node gets 0


def needed_for_spread(spread: Spread, *, usable: Flags) -> Flags:
    """Return the other nodes that are only busy, and that spread the workload as no usable node does."""
    if spread.bound and (spread.on_node.compress(usable) == spread.bound).all():
        needed = ~usable  # the only usable node has all the siblings
    else:
        needed = _in_needed_zones(spread, usable=usable)
    return spread.only_busy(needed) if needed.any() else needed


def _in_needed_zones(spread: Spread, *, usable: Flags) -> Flags:
    """Return the nodes of the zones that have no usable node, but are due another replica.

    Such a zone has fewer siblings than any usable one, or less than an even share of the workload. The latter lets
    the first pods of a rollout go there, since the room may be gone when the last one comes.
    """
    has_zone = spread.zone != NO_ZONE
    in_usable_zones = spread.in_zone.compress(usable & has_zone)
    if not len(in_usable_zones):
        return np.zeros_like(usable)
    usable_by_zone = np.bincount(spread.zone, usable)
    zones = np.count_nonzero(np.bincount(spread.zone.compress(has_zone)))
    due = max(in_usable_zones.min(), (spread.bound + spread.older) // zones)
    return np.asarray(has_zone & (usable_by_zone.take(spread.zone) == 0) & (spread.in_zone < due))


def _differ(weights: Counts, *, among: Flags) -> bool:
    return bool(np.count_nonzero(weights)) and bool(np.ptp(weights.compress(among)))


def _most_preferred(spread: Spread, *, among: Flags) -> Flags:
    """Return the nodes that suit the pod best, by their soft taints and then by its preferred node affinity."""
    untainted = among & ~spread.avoided
    nodes = untainted if untainted.any() else among
    if not np.count_nonzero(spread.node_preference):
        return nodes
    return np.asarray(nodes & (spread.node_preference == spread.node_preference.compress(nodes).max()))


def _scores_by_cost(cost: Floats, *, among: Flags, is_burst: bool) -> Scores:
    """Let the cost choose among the nodes that spread the workload best.

    All other nodes score like the worst of those. So kube-scheduler's choice changes only to one of the best.
    In a burst, the costs lack the pods in flight. Even a small cost then loses a point to a calm node.
    """
    # With thousands of nodes, indexes are several times quicker than a mask.
    choices = among.nonzero()[0]
    choice_costs = cost.take(choices)
    lowest_cost = choice_costs.min()
    choice_scores = np.full(len(choices), HIGHEST_SCORE, np.int8)
    first_step, *later_steps = _COST_STEPS
    for step in (0.0 if is_burst and lowest_cost == 0 else first_step, *later_steps):
        choice_scores -= (choice_costs > lowest_cost + step).view(np.int8)
    scores = np.full(len(cost), choice_scores.min(), np.int8)
    scores[choices] = choice_scores
    return scores


def _allow_for_pods_in_flight(by_cost: Scores, spread: Spread, *, among: Flags) -> Scores:
    """Return the scores that are still good advice, although the costs lack the pods in flight.

    If few nodes lead, a whole burst would follow the same advice to them. So a node then keeps its lead only if it has
    room for the whole burst, as an empty node has in a drain. If none has, kube-scheduler decides.
    """
    leading = by_cost == HIGHEST_SCORE
    if leading.all() or np.count_nonzero(leading) > spread.in_flight:
        return by_cost
    has_room = spread.room_for_burst(leading, among & ~leading)
    if not has_room.any():
        return np.full_like(by_cost, HIGHEST_SCORE)
    return np.where(has_room, by_cost, by_cost.min())


def _best_spread(spread: Spread, *, among: Flags) -> Flags:
    """Return the nodes with the fewest siblings nearby, as kube-scheduler's default topology spread weighs them."""
    if not spread.bound:
        return among
    node_weight = math.log(len(among) + 2)
    zone_weight = math.log(np.count_nonzero(np.bincount(spread.zone)) + 2)
    crowding = node_weight * spread.on_node + zone_weight * spread.in_zone
    return np.asarray(among & (crowding == crowding.compress(among).min()))


def _piling_up(spread: Spread, *, among: Flags) -> Flags:
    """Return the nodes that add to the workload's fullest zone, or leave it on one node, if there is a better choice.

    kube-scheduler's second choice may be a node that Bayplan has ruled out. Its third can then be the sibling's.
    """
    if spread.bound and not spread.unseen:
        in_fullest_zone = spread.in_zone == spread.in_zone.max()
        if len(elsewhere := spread.on_node.compress(among & ~in_fullest_zone & (spread.zone != NO_ZONE))):
            # Another zone is no better if the pod would have to share a node with more siblings there.
            return np.asarray(in_fullest_zone & (spread.on_node >= elsewhere.min()))
        same_node = spread.on_node == spread.bound
        if (among & ~same_node).any():
            return np.asarray(same_node)
    return np.zeros(len(among), np.bool_)
