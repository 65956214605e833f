"""Describes where a new pod's siblings are among the candidate nodes, so that scores can keep the workload spread.

Siblings are the other pods of its controller. As in kube-scheduler, the pods of an older ReplicaSet do not count.
"""

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Final, NamedTuple

import numpy as np

from policies.buoyancy.node_layout import NodeLayout
from policies.buoyancy.ranking import RiskRanking
from policies.buoyancy.risk_scores import NO_ZONE, Counts, Spread, needed_for_spread
from policies.buoyancy.saturation import Flags
from policies.feasibility.preferences import ZONE, avoids, preferences_of
from policies.feasibility.scheduler_scores import HOSTNAME
from policies.values.pods import Pod
from policies.values.resources import LabelSelector
from policies.values.workload_kinds import traits_of

_FEW: Final = 8  # siblings; arbitrary: among more, one misplaced replica matters little


class Siblings(NamedTuple):
    """The node of each bound sibling, and the number of siblings that were placed too recently to be seen bound.

    `in_flight` holds such recent pods of all workloads. `older` counts the workload's pods of other revisions.
    """

    nodes: Sequence[str] = ()
    unseen: int = 0
    in_flight: Sequence[Pod] = ()
    older: int = 0

    @property
    def are_worth_waiting_for(self) -> bool:
        """Whether some are unseen, and all are so few that it matters where each one went."""
        return self.unseen > 0 and len(self.nodes) + self.unseen < _FEW


type SiblingsOf = Callable[[Pod], Siblings]


def no_siblings(_pod: Pod) -> Siblings:
    """Stand in for `SiblingsOf` where the other pods are not known."""
    return Siblings()


def sibling_nodes(pod: Pod, others: Iterable[Pod]) -> list[str]:
    """Return the node of each pod among `others` that has the pod's controller, and is not on its way out."""
    owner = pod.owner
    if owner is None:
        return []
    return [
        other.node
        for other in others
        if other.owner is owner or other.owner == owner  # replicas share one Owner, and `is` is much quicker
        if other.namespace == pod.namespace and other.uid != pod.uid
        if other.node is not None and not other.terminating and not other.ended
    ]


def siblings_among(pod: Pod, replicas: Sequence[Pod]) -> Siblings:
    """Return the bound siblings of a pod, given its workload's pods of all revisions."""
    nodes = sibling_nodes(pod, replicas)
    if len(nodes) == len(replicas):
        return Siblings(nodes=nodes)
    staying = (other for other in replicas if other.node is not None and not other.terminating and not other.ended)
    return Siblings(nodes=nodes, older=sum(other.owner != pod.owner and other.detached is None for other in staying))


def siblings_to_avoid(pod: Pod, siblings_of: SiblingsOf) -> Siblings:
    """Return the siblings that a pod should stay away from.

    kube-scheduler spreads a Job's pods only if they ask for it. Otherwise there is no spread to keep, and load decides.
    """
    siblings = siblings_of(pod)
    preferences = preferences_of(pod)
    asks_for_spread = bool(preferences.spread or preferences.pods)
    if traits_of(pod.owner).finishes and not asks_for_spread:
        return Siblings(in_flight=siblings.in_flight)
    return siblings


def spread_among(pod: Pod, siblings: Siblings, ranking: RiskRanking, rows: Counts) -> Spread:
    """Return the pod's spread over the candidate nodes, which are given as rows of the ranking."""
    zones = ranking.layout.zones
    sibling_rows = ranking.rows_of(siblings.nodes)
    # All unknown nodes share one row, so a count for it would say nothing about any of them.
    known_rows = sibling_rows[sibling_rows >= 0]
    by_node = np.bincount(known_rows, minlength=len(zones))
    by_zone = np.bincount(zones[known_rows], minlength=len(zones))
    by_zone[NO_ZONE] = 0
    candidate_zones = zones.take(rows)
    return Spread(
        on_node=by_node.take(rows),
        in_zone=by_zone.take(candidate_zones),
        zone=candidate_zones,
        bound=len(siblings.nodes),
        older=siblings.older,
        unseen=siblings.unseen,
        in_flight=len(siblings.in_flight),
        room_for_burst=partial(ranking.room_for_burst, pod, siblings.in_flight, rows),
        only_busy=partial(ranking.only_busy, pod, rows),
        avoided=_avoided_nodes(pod, ranking.layout).take(rows),
        node_preference=_node_preference(pod, ranking.layout).take(rows),
        has_pod_preferences=_has_pod_preferences(pod),
        seeks_other_pods=any(weight > 0 for weight, _term in preferences_of(pod).pods),
    )


def may_cost_spread(ranking: RiskRanking, rows: Counts, *, kept: Flags) -> Flags:
    """Return the nodes that some workload might miss if only those `kept` remained. This needs no look at any pod."""
    if np.count_nonzero(kept) == 1:
        return ~kept
    zones = ranking.layout.zones.take(rows)
    is_kept = np.zeros(len(ranking.layout.zones), np.bool_)
    is_kept[zones.compress(kept)] = True
    is_kept[NO_ZONE] = True
    return np.asarray(~is_kept.take(zones))


def spared_for_spread(pod: Pod, siblings_of: SiblingsOf, ranking: RiskRanking, rows: Counts, *, kept: Flags) -> Flags:
    """Return the nodes that the filter must pass besides those `kept`, so that load costs the workload no spread."""
    missed = may_cost_spread(ranking, rows, kept=kept)
    if not missed.any():
        return missed
    siblings = siblings_to_avoid(pod, siblings_of)
    # The filter cannot wait to learn where the last siblings went. The scores can, so the choice is left to them.
    if siblings.are_worth_waiting_for:
        return ranking.only_busy(pod, rows, missed)
    return needed_for_spread(spread_among(pod, siblings, ranking, rows), usable=kept)


def _avoided_nodes(pod: Pod, layout: NodeLayout) -> Flags:
    """Return by row whether a node has a `PreferNoSchedule` taint that the pod does not tolerate."""
    avoided = np.zeros(len(layout.zones), np.bool_)
    for taint, rows in layout.soft_taints.items():
        if avoids(pod.constraints, taint):
            avoided[rows] = True
    return avoided


def _node_preference(pod: Pod, layout: NodeLayout) -> Counts:
    """Return by row the sum of the weights of the pod's preferred node affinity terms that a node meets."""
    weights = np.zeros(len(layout.zones), np.intp)
    for weight, term in preferences_of(pod).nodes:
        weights += weight * layout.meeting(term)
    return weights


def _has_pod_preferences(pod: Pod) -> bool:
    """Return whether a pod asks anything else of other pods than its own replicas on different nodes and zones."""
    preferences = preferences_of(pod)
    for weight, term in preferences.pods:
        if weight > 0 or not _spreads_replicas(pod, term.topology_key, term.selector):
            return True
    return not all(_spreads_replicas(pod, rule.topology_key, rule.selector) for rule in preferences.spread)


def _spreads_replicas(pod: Pod, topology_key: str, selector: LabelSelector | None) -> bool:
    return topology_key in {HOSTNAME, ZONE} and selector is not None and selector.matches(pod.labels)
