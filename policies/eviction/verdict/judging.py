"""The verdict on a move: its rails, method and destination, when it is chosen and again before it starts."""

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial

import numpy as np

from policies.buoyancy.headroom import lacks_headroom
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast, forecast_cluster
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.eviction.landing import predict_scores
from policies.eviction.rails.order import first_refusal
from policies.eviction.steering import likelier_landings, likely_node
from policies.eviction.verdict.destinations import (
    MAX_ALTERNATIVES,
    Destination,
    promising_destinations,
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
from policies.eviction.verdict.nodes import closed_nodes, nodes_with_kept_room, why_closed
from policies.eviction.verdict.slo_limits import check_tolerated
from policies.eviction.verdict.surge_or_evict import surge_or_evict
from policies.feasibility.pod_filters import why_infeasible
from policies.values.evictions import Action, Candidate, Refusal, Scope, Victim
from policies.values.formatting import format_share
from policies.values.resources import CPU
from policies.values.signals import NodeStanding

GONE = "gone"
_ONLY_PLATFORM = Intent(ignores=~Nodes.OTHER_PLATFORM)


def judge(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    """Return the candidate as a victim, with its method and its best destination, or the first reason to refuse it."""
    return surge_or_evict(candidate, forecast.context, partial(_check_candidate, forecast=forecast), surge_first=True)


def recheck(
    victim: Victim,
    context: EvictionContext,
    standings: Mapping[str, NodeStanding],
    troubled: Collection[str],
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
    counted = tuple(each for each in context.victims if chosen.hypothetical or not each.candidate.hypothetical)
    context = replace(context, hypothetical=chosen.hypothetical, victims=counted)
    refusal = first_refusal(candidate, context)
    if refusal is not None or candidate.action is Action.CLEAN_UP:
        return refusal
    forecast = forecast_cluster(context, standings, troubled)
    victim = replace(victim, candidate=candidate)
    in_place = candidate.action is Action.RESTART and victim.destination is None
    return (
        (None if in_place else _check_signals(context))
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
    """Judge a destination that a solver or a swap has chosen, by the nodes and the headroom of single moves.

    `shift` is how the destination's scores change before the pod arrives, and `freed` the load that leaves after that.
    """
    candidate = victim.candidate
    node = victim.destination or ""
    policy = forecast.context.policy
    if (row := forecast.occupancy.rows.row.get(node)) is None:
        return Refusal(NO_DESTINATION, f"{node}, the target of {candidate.pod}, is gone", Scope.NODE)
    if (why := why_closed(candidate.pod, node, intent, forecast)) is not None:
        return Refusal(NO_DESTINATION, why, Scope.NODE)
    scores = {name: one.item(row) + shift.get(name, 0.0) for name, one in forecast.scores.items()}
    added = {name: one.item(row) for name, one in forecast.load_of(candidate).items()}
    for name, score in scores.items():
        if lacks_headroom({name: score}, added, policy, freed=freed, only_rising=Nodes.CONGESTED in intent.ignores):
            message = (
                f"{node}, the target of {candidate.pod}, would have less than "
                f"{format_share(policy.buoyancy.filter_below)} headroom: its {name} is expected at {score:.0%}, "
                f"and the pod adds {added.get(name, 0.0):.0%}"
            )
            return Refusal(NO_HEADROOM, message, Scope.NODE)
    if not forecast.context.tolerances.services:
        return None
    return check_tolerated(candidate, node, intent, forecast, shift=shift.get(CPU, 0.0), freed=freed.get(CPU, 0.0))


def _check_landing(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    return check_landing(victim, forecast) or _check_platform(victim, forecast)


def _check_platform(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse to replace a working pod if kube-scheduler chooses the node, and may choose one where it cannot run."""
    candidate = victim.candidate
    context = forecast.context
    policy = forecast.context.policy
    if not (context.view.has_mixed_platforms and candidate.pod.ready) or policy.eviction.destination == "off":
        return None
    others = [*closed_nodes(candidate.pod, _ONLY_PLATFORM, forecast)]
    if not any(one.rows.any() for one in others) or _is_sent_to_destination(victim, forecast):
        return None
    scores = predict_scores(candidate, forecast)
    rows = forecast.occupancy.rows
    by_extender = context.is_steered(candidate.pod) and not policy.steers_by_webhook
    if by_extender and policy.steering.avoid_source:
        scores = np.where(rows.named(context.view.left_out), -1, scores)
    for other in others:
        # The extender's own scores are not predicted.
        if node := likely_node(np.minimum(scores, 0) if by_extender else scores, other.rows, forecast):
            why = f"kube-scheduler could put the replacement on {node}, a node {other.reason}"
            return Refusal(UNSAFE_LANDING, f"{why}; list the values that its image supports in its node affinity")
    return None


def _is_sent_to_destination(victim: Victim, forecast: ClusterForecast) -> bool:
    candidate = victim.candidate
    context = forecast.context
    reserves = context.policy.steering.reserve_destination and intent_of(candidate, context.policy).reserves
    steered = (candidate.needs_extender or context.is_steered(candidate.pod)) and not candidate.unsteered
    return reserves and steered and victim.destination is not None and check_steering(victim, forecast) is None


def _recheck_destination(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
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
    found = search_destinations(candidate, forecast, only=victim.destination)
    if found.ranked and found.preempts_up_to is not None and candidate.preempts_up_to is None:
        return Refusal(NO_DESTINATION, f"{victim.destination} no longer has enough free capacity")
    return found.refusal()


def _check_candidate(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    answer = first_refusal(candidate, forecast.context) or _pick_destination(candidate, forecast)
    return (
        answer
        if isinstance(answer, Refusal)
        else _check_landing(answer, forecast) or _noting_steering(answer, forecast)
    )


def _noting_steering(victim: Victim, forecast: ClusterForecast) -> Victim:
    """Mark a move that has passed although the webhook would be overruled: it was checked without our terms."""
    candidate = victim.candidate
    if (
        not candidate.needs_extender
        and is_for_webhook(candidate, forecast.context)
        and check_steering(victim, forecast)
    ):
        return replace(victim, candidate=candidate.noting(unsteered=True))
    return victim


def _pick_destination(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    in_place = candidate.action is Action.RESTART and not candidate.surge
    if candidate.action is Action.CLEAN_UP or (in_place and _check_own_node(candidate, forecast) is None):
        return Victim(candidate=candidate, destination=None)
    if (
        refusal := _check_signals(forecast.context) or gain_of(candidate).check_timing(candidate, forecast)
    ) is not None:
        return refusal
    found = search_destinations(candidate, forecast)
    refusal = found.refusal()
    if refusal is not None and refusal.rail == NO_DESTINATION and _waits_for_new_node(candidate, forecast.context):
        reason = f"{candidate.reason}; no node fits, so its replacement will wait for a new one"
        return Victim(candidate=replace(candidate, reason=reason), destination=None)
    if refusal is not None and (candidate.surge or forecast.context.policy.eviction.destination == "required"):
        return with_advice(refusal, candidate, forecast)
    usable = _beside_plan(candidate, forecast.context, found.ranked)
    ranked = usable if isinstance(usable, Refusal) else promising_destinations(candidate, forecast.context, usable)
    if isinstance(ranked, Refusal):
        return ranked
    if found.preempts_up_to is not None:
        reason = f"{candidate.reason}; its replacement will preempt a placeholder"
        candidate = replace(candidate, reason=reason).noting(preempts_up_to=found.preempts_up_to)
    kept = nodes_with_kept_room(candidate.pod, forecast)
    alternatives = found.ranked
    if ranked and all(each.node in kept for each in ranked):
        # The extender grants any of these.
        candidate = candidate.noting(takes_kept_room=True)
        alternatives = ranked
    names = tuple(each.node for each in alternatives[:MAX_ALTERNATIVES])
    victim = Victim(candidate=candidate, destination=None, alternatives=names)
    return _with_best_reachable(victim, ranked, forecast) if ranked else victim


def _check_signals(context: EvictionContext) -> Refusal | None:
    failure = context.samples.failure
    return None if failure is None else Refusal(UNKNOWN_LOAD, f"waiting for the signals to return: {failure}")


def _with_best_reachable(victim: Victim, ranked: Sequence[Destination], forecast: ClusterForecast) -> Victim:
    """Return the victim with the best destination that it can be steered to, or else with the best of all."""
    best = _with_destination(victim, ranked[0])
    if not is_for_webhook(best.candidate, forecast.context) or check_steering(best, forecast) is None:
        return best
    by_node = {each.node: each for each in ranked}
    for node in likelier_landings(victim, [*by_node], forecast):
        alternatives = tuple(dict.fromkeys((node, *victim.alternatives)))[:MAX_ALTERNATIVES]
        other = _with_destination(replace(victim, alternatives=alternatives), by_node[node])
        if check_steering(other, forecast) is None:
            return other
    return best


def _with_destination(victim: Victim, destination: Destination) -> Victim:
    headroom = None if math.isnan(destination.headroom) else destination.headroom
    return replace(victim, destination=destination.node, destination_headroom=headroom)


def _beside_plan(
    candidate: Candidate, context: EvictionContext, ranked: Sequence[Destination]
) -> Sequence[Destination] | Refusal:
    if context.beside_plan is None:
        return ranked
    by_node = {each.node: each for each in ranked}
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
