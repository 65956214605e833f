"""The verdict on a move: may this pod leave now, by which method, and for which node?

`judge` gives the verdict when a pod is chosen. `surge_or_evict.py` picks the method, and has it checked in this order:

1. The safety checks, such as the pod's PDB and the eviction limits.
2. The destination: some node must fit the replacement, and the move there must help.
3. The landing: kube-scheduler places the replacement, and must not be likely to pick a node where it does harm.

`recheck` repeats these checks on fresh state just before the move starts, and keeps the method and the destination.
`check_move` is for plans, which bring a destination of their own.
"""

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

import numpy as np

from policies.buoyancy.headroom import lacks_headroom
from policies.eviction.checks.order import first_refusal
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast, forecast_cluster
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.eviction.landing import predict_scores
from policies.eviction.steering import likelier_landings, likely_node
from policies.eviction.verdict.destinations import (
    MAX_ALTERNATIVES,
    Destination,
    DestinationSearch,
    search_destinations,
)
from policies.eviction.verdict.intents import (
    NO_DESTINATION,
    NO_HEADROOM,
    UNSAFE_LANDING,
    Intent,
    Nodes,
    check_landing,
    check_needed,
    check_steering,
    gain_of,
    intent_of,
    is_for_webhook,
    with_advice,
)
from policies.eviction.verdict.moved_in_vain import promising_destinations
from policies.eviction.verdict.nodes import closed_nodes, nodes_with_kept_room, why_closed
from policies.eviction.verdict.objective_limits import check_tolerated
from policies.eviction.verdict.surge_or_evict import surge_or_evict
from policies.feasibility.pod_filters import why_infeasible
from policies.values.evictions import Action, Candidate, Refusal, Scope, Victim
from policies.values.formatting import format_share
from policies.values.resources import CPU
from policies.values.signals import NodeStanding

GONE: Final = "gone"
"""The pod no longer exists.

What to do: No action is needed.
"""
# Each selects one kind of node, and says what the user can do about it.
_WHERE_NO_POD_STARTS: Final = {
    Intent(ignores=~Nodes.OTHER_PLATFORM): "list the values that its image supports in its node affinity",
    Intent(ignores=~Nodes.NOT_STARTING): "repair or cordon that node",
}


def judge(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    """Return the candidate as a victim, with its method and its best destination, or the first reason to refuse it."""
    return surge_or_evict(candidate, forecast.context, partial(_check_candidate, forecast=forecast), surge_first=True)


def recheck(
    victim: Victim,
    context: EvictionContext,
    standings: Mapping[str, NodeStanding],
    recovering: Collection[str],
) -> Refusal | None:
    """Return why a victim must no longer be evicted, or None if it still may be.

    `context` must be built from cluster state that was read after the victim was chosen. `context.victims` are the pods
    already acted on in this cycle. The pod must have the same UID and node, and its destination must still be valid.
    """
    chosen = victim.candidate
    pod = context.cluster.pods.get(chosen.pod.uid)
    if pod is None:
        return Refusal(GONE, f"{chosen.pod} is gone")
    candidate = replace(chosen, pod=pod)
    # A hypothetical victim only shows what would happen to another scheduler's pod. It must not hold up a real move.
    counted = tuple(earlier for earlier in context.victims if chosen.hypothetical or not earlier.candidate.hypothetical)
    context = replace(context, hypothetical=chosen.hypothetical, victims=counted)
    if (refusal := first_refusal(candidate, context)) is not None:
        return refusal
    if candidate.action is Action.CLEAN_UP:
        return None  # a clean-up needs no destination
    forecast = forecast_cluster(context, standings, recovering)
    victim = replace(victim, candidate=candidate)
    restarts_in_place = candidate.action is Action.RESTART and victim.destination is None
    return (
        (None if restarts_in_place else _check_signals(context))
        or check_needed(candidate, forecast)
        or _recheck_destination(victim, forecast)
        or _check_landing(victim, forecast)
    )


def check_move(
    victim: Victim,
    intent: Intent,
    forecast: ClusterForecast,
    *,
    shift: Mapping[str, float],
    freed: Mapping[str, float],
) -> Refusal | None:
    """Judge a destination that a solver has chosen, by the nodes and the headroom of single moves.

    `shift` is how the destination's scores change before the pod arrives, and `freed` the load that leaves after that.
    """
    candidate = victim.candidate
    node = victim.destination or ""
    if node not in forecast.occupancy.rows.row:
        return Refusal(NO_DESTINATION, f"{node}, the target of {candidate.pod}, is gone", Scope.NODE)
    if (why := why_closed(candidate.pod, node, intent, forecast)) is not None:
        return Refusal(NO_DESTINATION, why, Scope.NODE)
    if (refusal := _check_headroom(candidate, node, intent, forecast, shift=shift, freed=freed)) is not None:
        return refusal
    if not forecast.context.tolerances.services:
        return None
    return check_tolerated(candidate, node, intent, forecast, shift=shift.get(CPU, 0.0), freed=freed.get(CPU, 0.0))


def check_fit(candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a pod that needs another node and fits on none. The safety checks are not asked."""
    answer = _pick_destination(candidate, forecast)
    return answer if isinstance(answer, Refusal) and answer.check == NO_DESTINATION else None


def _check_headroom(
    candidate: Candidate,
    node: str,
    intent: Intent,
    forecast: ClusterForecast,
    *,
    shift: Mapping[str, float],
    freed: Mapping[str, float],
) -> Refusal | None:
    """Refuse if the pod would leave a node with too little headroom, and name the first resource that is short."""
    policy = forecast.context.policy
    row = forecast.occupancy.rows.row[node]
    scores = {resource: column.item(row) + shift.get(resource, 0.0) for resource, column in forecast.scores.items()}
    added = {resource: column.item(row) for resource, column in forecast.load_of(candidate).items()}
    # One half of an exchange goes to an overloaded node. Only a score that rises counts against them.
    only_rising = Nodes.OVERLOADED in intent.ignores
    for resource, score in scores.items():
        if lacks_headroom({resource: score}, added, policy, freed=freed, only_rising=only_rising):
            message = (
                f"{node}, the target of {candidate.pod}, would be over "
                f"{format_share(1 - policy.buoyancy.filter_below)} load: its {resource} is expected at {score:.0%}, "
                f"and the pod adds {added.get(resource, 0.0):.0%}"
            )
            return Refusal(NO_HEADROOM, message, Scope.NODE)
    return None


def _check_candidate(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    """Judge a candidate whose method is already set: first the checks, then the destination, then the landing."""
    if (refusal := first_refusal(candidate, forecast.context) or candidate.objection) is not None:
        return refusal
    answer = _pick_destination(candidate, forecast)
    if isinstance(answer, Refusal):
        return answer
    return _check_landing(answer, forecast) or _noting_steering(answer, forecast)


def _pick_destination(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    """Return the candidate as a victim with its best destination, or with none if it may go without one."""
    context = forecast.context
    if _needs_no_destination(candidate, forecast):
        return Victim(candidate=candidate, destination=None)
    if (refusal := _check_signals(context) or gain_of(candidate).check_timing(candidate, forecast)) is not None:
        return refusal
    search = search_destinations(candidate, forecast)
    if (refusal := search.refusal()) is not None:
        if refusal.check == NO_DESTINATION and _waits_for_new_node(candidate, context):
            reason = f"{candidate.reason}; no node fits, so its replacement will wait for a new one"
            return Victim(candidate=replace(candidate, reason=reason), destination=None)
        # A policy can allow an eviction without a destination. A surge always needs one, since it waits for the
        # replacement to become Ready.
        if candidate.surge or context.policy.eviction.destination == "required":
            return with_advice(refusal, candidate, forecast)
    usable = _left_by_running_plan(candidate, context, search.ranked)
    promising = usable if isinstance(usable, Refusal) else promising_destinations(candidate, context, usable)
    if isinstance(promising, Refusal):
        return promising
    return _as_victim(candidate, search, promising, forecast)


def _needs_no_destination(candidate: Candidate, forecast: ClusterForecast) -> bool:
    """Return whether the pod is only cleaned up, or is restarted and its own node can take the replacement."""
    if candidate.action is Action.CLEAN_UP:
        return True
    restarts_by_eviction = candidate.action is Action.RESTART and not candidate.surge
    return restarts_by_eviction and _check_own_node(candidate, forecast) is None


def _as_victim(
    candidate: Candidate, search: DestinationSearch, promising: Sequence[Destination], forecast: ClusterForecast
) -> Victim:
    """Return the victim with the best of the `promising` destinations, and with the alternatives for its record."""
    if search.preempts_up_to is not None:
        reason = f"{candidate.reason}; its replacement will preempt a placeholder"
        candidate = replace(candidate, reason=reason).noting(preempts_up_to=search.preempts_up_to)
    kept_room = nodes_with_kept_room(candidate.pod, forecast)
    alternatives = search.ranked
    if promising and all(destination.node in kept_room for destination in promising):
        # The only room left is kept for larger pods. The extender will let the replacement have it on any node among
        # the alternatives, so those must be just the nodes that the move may really use.
        candidate = candidate.noting(takes_kept_room=True)
        alternatives = promising
    names = tuple(destination.node for destination in alternatives[:MAX_ALTERNATIVES])
    victim = Victim(candidate=candidate, destination=None, alternatives=names)
    return _with_best_reachable(victim, promising, forecast) if promising else victim


def _check_signals(context: EvictionContext) -> Refusal | None:
    """Refuse while the metrics cannot be read, since any destination might be overloaded."""
    failure = context.samples.failure
    return None if failure is None else Refusal(UNKNOWN_LOAD, f"waiting for the signals to return: {failure}")


def _with_best_reachable(victim: Victim, ranked: Sequence[Destination], forecast: ClusterForecast) -> Victim:
    """Return the victim with the best destination that it can be steered to, or else with the best of all."""
    best = _with_destination(victim, ranked[0])
    if not is_for_webhook(best.candidate, forecast.context) or check_steering(best, forecast) is None:
        return best
    # The webhook only adds a preference, and kube-scheduler would not follow it to the best node. A lesser node that
    # the replacement really reaches is worth more.
    by_node = {destination.node: destination for destination in ranked}
    for node in likelier_landings(victim, [*by_node], forecast):
        alternatives = tuple(dict.fromkeys((node, *victim.alternatives)))[:MAX_ALTERNATIVES]
        other = _with_destination(replace(victim, alternatives=alternatives), by_node[node])
        if check_steering(other, forecast) is None:
            return other
    return best


def _with_destination(victim: Victim, destination: Destination) -> Victim:
    headroom = None if math.isnan(destination.headroom) else destination.headroom
    return replace(victim, destination=destination.node, destination_headroom=headroom)


def _left_by_running_plan(
    candidate: Candidate, context: EvictionContext, ranked: Sequence[Destination]
) -> Sequence[Destination] | Refusal:
    """Return the destinations that a running plan leaves to this move, or why the move must wait for the plan."""
    if context.beside_plan is None:
        return ranked
    by_node = {destination.node: destination for destination in ranked}
    usable = context.beside_plan(candidate, [*by_node])
    return usable if isinstance(usable, Refusal) else [by_node[node] for node in usable]


def _check_own_node(candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
    """Refuse if the candidate's node could not take the replacement, even once the pod is gone."""
    replacement = forecast.replacements.of(candidate.pod)
    vacated = forecast.occupancy.vacated_by([candidate.pod])
    why = why_infeasible(replacement, candidate.node, vacated)
    return None if why is None else Refusal(NO_DESTINATION, f"its own node cannot take the replacement: {why.message}")


def _waits_for_new_node(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether the candidate's rule evicts pods that fit on no other node."""
    settings = context.policy.rules.get(candidate.rule)
    return settings is not None and settings.without_destination and not candidate.surge


def _recheck_destination(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse if the node that was chosen for the replacement is no longer a destination."""
    candidate = victim.candidate
    context = forecast.context
    if context.policy.eviction.destination == "off" and not candidate.surge:
        return None
    if victim.destination is None and _waits_for_new_node(candidate, context):
        return None
    if victim.destination is None and candidate.action is Action.RESTART:
        return _check_own_node(candidate, forecast)
    if victim.destination is None or victim.destination not in context.cluster.nodes:
        return Refusal(NO_DESTINATION, f"destination {victim.destination} is gone")
    search = search_destinations(candidate, forecast, only=victim.destination)
    # The node may have filled up, so that the pod now fits only by preempting a placeholder. The move was not chosen
    # at that price.
    if search.ranked and search.preempts_up_to is not None and candidate.preempts_up_to is None:
        return Refusal(NO_DESTINATION, f"{victim.destination} no longer has enough free capacity")
    return search.refusal()


def _check_landing(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse if kube-scheduler could put the replacement on another node than the destination, and do harm by that."""
    return check_landing(victim, forecast) or _check_can_start(victim, forecast)


def _check_can_start(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse to replace a working pod if kube-scheduler chooses the node, and may choose one where it cannot run.

    For example, an image built only for amd64 fails on an arm64 node, and no pod starts on a node without pod
    addresses. kube-scheduler knows neither.
    """
    candidate = victim.candidate
    context = forecast.context
    policy = context.policy
    if not candidate.pod.ready or policy.eviction.destination == "off":
        return None
    harmful = [
        (nodes, remedy)
        for kind, remedy in _WHERE_NO_POD_STARTS.items()
        for nodes in closed_nodes(candidate.pod, kind, forecast)
        if nodes.rows.any()
    ]
    if not harmful or _is_sent_to_destination(victim, forecast):
        return None
    scores = predict_scores(candidate, forecast)  # -1 for a node that does not pass the filters
    if context.is_steered(candidate.pod) and not policy.steers_by_webhook:
        if policy.steering.avoid_source:
            scores = np.where(forecast.occupancy.rows.named(context.view.left_out), -1, scores)
        # The extender adds scores of its own, which are not predicted. So any node that passes the filters may win.
        scores = np.minimum(scores, 0)
    for nodes, remedy in harmful:
        if node := likely_node(scores, nodes.rows, forecast):
            why = f"kube-scheduler could put the replacement on {node}, a node {nodes.reason}"
            return Refusal(UNSAFE_LANDING, f"{why}; {remedy}")
    return None


def _is_sent_to_destination(victim: Victim, forecast: ClusterForecast) -> bool:
    """Return whether the extender or the webhook will make the replacement land on the move's destination."""
    candidate = victim.candidate
    context = forecast.context
    reserves = context.policy.steering.reserve_destination and intent_of(candidate, context.policy).reserves
    steered = (candidate.needs_extender or context.is_steered(candidate.pod)) and not candidate.unsteered
    return reserves and steered and victim.destination is not None and check_steering(victim, forecast) is None


def _noting_steering(victim: Victim, forecast: ClusterForecast) -> Victim:
    """Mark a move as unsteered if kube-scheduler would overrule the webhook's preference.

    Such a move has passed because kube-scheduler's own choice is safe. That was checked for a pod without the
    preference, so the webhook must not add it.
    """
    candidate = victim.candidate
    if candidate.needs_extender or not is_for_webhook(candidate, forecast.context):
        return victim
    if check_steering(victim, forecast) is None:
        return victim
    return replace(victim, candidate=candidate.noting(unsteered=True))
