"""What the steering webhook can promise. Unlike the extender, it only states a preference (docs/design/moves.md).

A plain eviction cannot be given back, so it needs more than a surge:

* A 95% chance that kube-scheduler's sample has a checked node that wins. This assumes default sampling, and that those
  nodes are not neighbours in the scheduler's list.
* Every replica's acknowledgement of the reservation.
* Under a StatefulSet, a grace period within `eviction.landingTimeout`.

The landings of a plan's steps are not predicted, so those all surge.

The prediction assumes kube-scheduler's default scores. With others, as in GKE's packing profile, the replacement of a
plain eviction may be scheduled on a node that was not checked.
"""

from collections.abc import Sequence
from typing import Final

import numpy as np

from policies.buoyancy.saturation import below
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast
from policies.eviction.landing import predict_scheduling, predict_scores
from policies.feasibility.occupancy import Counts, Mask
from policies.feasibility.preferences import node_affinity_weights, preferences_of
from policies.feasibility.scheduler_scores import chance_to_score, score_nodes, scored_share
from policies.values.evictions import Candidate, Victim
from policies.values.formatting import format_duration
from policies.values.pods import Pod
from policies.values.steering import MOST_PREFERRED, Preference
from policies.values.workload_kinds import traits_of

CERTAIN_ENOUGH: Final = 0.95  # the chance of a good landing that an eviction needs, since it cannot be given back
_MOST_RETRIES: Final = 3  # each scores every node again


def why_move_would_miss(victim: Victim, forecast: ClusterForecast) -> str | None:
    """Return why the replacement is not expected on a checked node although the webhook prefers those, or None."""
    candidate = victim.candidate
    policy = forecast.context.policy
    node = victim.destination
    if node is None or (candidate.surge and policy.steering.gates):
        return None
    grace = candidate.pod.grace_seconds
    if not traits_of(candidate.pod.owner).replaces_at_once and grace > policy.eviction.landing_timeout:
        return (
            f"its grace period of {format_duration(grace)} outlasts eviction.landingTimeout, after which nothing steers"
        )
    return _why_outscored(victim, node, forecast)


def _why_outscored(victim: Victim, node: str, forecast: ClusterForecast) -> str | None:
    candidate = victim.candidate
    rows = forecast.occupancy.rows
    placing, feasible = predict_scheduling(candidate, forecast)
    added = _added_weights(victim, node, placing.pod, forecast)
    checked = rows.named([node, *victim.alternatives])
    scores = score_nodes(placing, forecast.occupancy, feasible, added=added)
    rivals = np.where(checked, -1, scores)
    winners = scores > rivals.max()
    if rivals.max() < 0:
        return None
    if not winners.any():
        why = (
            f"the pod's soft constraints would make kube-scheduler prefer {rows.nodes[rivals.argmax()].name} to {node}"
        )
        return f"{why}; set steering.gates" if candidate.surge else f"{why}; only a gated surge overrides them"
    if candidate.surge or chance_to_score(rows.named([node]), feasible) >= CERTAIN_ENOUGH:
        return None
    if winners[rows.row[node]]:  # the others then matter only in a sample without it, where they weigh more
        scores = score_nodes(placing, forecast.occupancy, feasible & ~rows.named([node]), added=added)
        winners = rows.named([node]) | (scores > scores[~checked].max())
    if chance_to_score(winners, feasible) >= CERTAIN_ENOUGH:
        return None
    return f"kube-scheduler scores only a sample of the nodes, and may miss {node}; only a surge could be rolled back"


def likelier_landings(victim: Victim, ranked: Sequence[str], forecast: ClusterForecast) -> list[str]:
    """Return the next few nodes that would beat the rivals of the first one, and that the pod would not saturate."""
    occupancy = forecast.occupancy
    rows = forecast.occupancy.rows
    placing, feasible = predict_scheduling(victim.candidate, forecast)
    scores = score_nodes(placing, occupancy, feasible, added=_added_weights(victim, ranked[0], placing.pod, forecast))
    rival = scores[~rows.named([ranked[0], *victim.alternatives])].max(initial=-1)
    # Equal weights give every node the full score for node affinity, which it would get as the destination.
    if_preferred = score_nodes(placing, occupancy, feasible, added=1 - node_affinity_weights(placing.pod, occupancy))
    likelier = (if_preferred > rival) & ~_saturated_by(victim.candidate, forecast)
    return [name for name in ranked[1:] if likelier[rows.row[name]]][:_MOST_RETRIES]


def node_at_risk(candidate: Candidate, forecast: ClusterForecast) -> str | None:
    """Return a node that kube-scheduler may choose by itself, and that is in trouble or would be with the pod."""
    return likely_node(predict_scores(candidate, forecast), _saturated_by(candidate, forecast), forecast)


def likely_node(scores: Counts, among: Mask, forecast: ClusterForecast) -> str | None:
    """Return the one of some harmful nodes that kube-scheduler may choose by these scores, or None."""
    harmful = np.where(among, scores, -1)
    if harmful.max() < 0 or chance_to_score(scores > harmful.max(), scores >= 0) >= CERTAIN_ENOUGH:
        return None
    return forecast.occupancy.rows.nodes[int(harmful.argmax())].name


def _saturated_by(candidate: Candidate, forecast: ClusterForecast) -> Mask:
    saturated = below(forecast.headroom_with(candidate), forecast.context.policy.buoyancy.deschedule_below)
    return np.asarray(saturated | forecast.occupancy.rows.named(forecast.recovering))


def why_plans_would_miss(context: EvictionContext) -> str | None:
    """Return why the steps of a plan, which have one node each, would often land elsewhere, or None."""
    policy = context.policy
    nodes = len(context.cluster.nodes)
    if not policy.steers_by_webhook or policy.steering.gates or scored_share(nodes, nodes) >= CERTAIN_ENOUGH:
        return None
    return f"kube-scheduler scores only a sample of the {nodes} nodes: set steering.gates"


def _added_weights(victim: Victim, node: str, pod: Pod, forecast: ClusterForecast) -> Counts:
    rows = forecast.occupancy.rows
    others = tuple(name for name in victim.alternatives if name != node)
    avoided = victim.candidate.node if forecast.context.policy.steering.avoid_source else None
    preference = Preference(node=node, alternatives=others[: MOST_PREFERRED - 1], avoided=avoided)
    terms = preference.terms(beside=sum(weight for weight, _ in preferences_of(pod).nodes))
    return np.asarray(sum(term.weight * (rows.named([term.node]) != term.against) for term in terms))
