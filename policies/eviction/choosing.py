"""Chooses each proposal's victim: the first candidate that passes every rail and has a destination.

Proposals are handled in order. Before the next one is checked, the chosen victim is counted against the limits, its PDB
and its workload's Ready replicas, and its requests and load are added to its destination.
"""

import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final, TypeAlias

from policies.eviction.bystanders import ReliefCheck
from policies.eviction.context import EvictionContext
from policies.eviction.destinations import NO_DESTINATION, NO_USEFUL_MOVE, Destination, search_destinations
from policies.eviction.forecast import ClusterForecast, forecast_cluster
from policies.eviction.gains import UNSAFE_LANDING, ForecastGain, check_landing, check_needed, with_advice
from policies.eviction.overload_gain import OverloadGain, best_first
from policies.eviction.placeholders import PREEMPTS
from policies.eviction.rails.history import helped, is_unhelpful
from policies.eviction.rails.order import first_refusal, waived_for
from policies.eviction.rails.surge import explain_no_surge, why_no_surge
from policies.eviction.rules.departures import DESTINATION, requests_in
from policies.feasibility.pod_filters import why_infeasible
from policies.scope import PodScope
from policies.values.evictions import (
    ONLY_IF,
    Action,
    Candidate,
    EvictionRecord,
    Landing,
    Outcome,
    Proposal,
    Refusal,
    Scope,
    Victim,
)
from policies.values.formatting import format_duration, format_headroom
from policies.values.signals import NodeStanding

GONE = "gone"
MOVED_IN_VAIN: Final = "moved-in-vain"
MAX_ALTERNATIVES: Final = 20  # destinations kept in a record; if it is full, only nodes created later count as new
MIN_HEADROOM_GAIN: Final = 0.1  # arbitrary: several times the noise in a quiet node's headroom
_NAMED: Final = 3

_StopKey: TypeAlias = tuple[Scope, object, object]
_Stops: TypeAlias = dict[_StopKey, Refusal]


def choose(
    proposals: Sequence[Proposal],
    context: EvictionContext,
    standings: Mapping[str, NodeStanding],
    troubled: Collection[str],
) -> tuple[Outcome, ...]:
    """Return the outcome of each proposal, in order, with all refusals.

    A proposal that allows several victims has one outcome for each.
    `standings` are the newest node scores. The nodes in `troubled` are overloaded or have not fully recovered, and
    cannot be destinations.
    """
    proposed = frozenset(candidate.pod.uid for proposal in proposals for candidate in proposal.candidates)
    forecast = forecast_cluster(replace(context, proposed=proposed), standings, troubled)
    stops: _Stops = {}
    outcomes = tuple(outcome for proposal in proposals for outcome in _choose_victims(proposal, forecast, stops))
    if not context.observing:
        return outcomes
    # Other schedulers' pods come second, so that they never hide what enforcing would really evict.
    forecast.context = replace(forecast.context, hypothetical=True)
    return tuple(_with_other_schedulers(outcome, forecast, stops) for outcome in outcomes)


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
    return (
        check_needed(candidate, forecast) or _recheck_destination(victim, forecast) or check_landing(victim, forecast)
    )


def _recheck_destination(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    candidate, context = victim.candidate, forecast.context
    if context.policy.eviction.destination == "off" and not candidate.surge:
        return None
    if victim.destination is None and _waits_for_new_node(candidate, context):
        return None
    if victim.destination is None and candidate.action is Action.RESTART:
        return _check_own_node(candidate, forecast)
    if victim.destination is None or victim.destination not in context.cluster.nodes:
        return Refusal(NO_DESTINATION, f"destination {victim.destination} is gone")
    found = search_destinations(candidate, forecast, only=victim.destination)
    if found.ranked and found.preempts_up_to is not None and PREEMPTS not in candidate.evidence:
        return Refusal(NO_DESTINATION, f"{victim.destination} no longer has enough free capacity")
    return found.refusal()


def _choose_victims(proposal: Proposal, forecast: ClusterForecast, stops: _Stops) -> Iterator[Outcome]:
    """Yield an outcome for each victim of a proposal, or a single outcome if it has none."""
    for _ in range(proposal.max_victims):
        outcome = _choose_victim(proposal, forecast, stops)
        yield outcome
        if outcome.victim is None:
            return
        checked = {outcome.victim.candidate.pod.uid, *(each.pod.uid for each, _ in outcome.refused)}
        proposal = replace(proposal, candidates=tuple(one for one in proposal.candidates if one.pod.uid not in checked))


def _choose_victim(proposal: Proposal, forecast: ClusterForecast, stops: _Stops) -> Outcome:
    """Choose the first candidate of a proposal that passes every check, and add it to the forecast.

    There is no victim if the rule that made the proposal has already attached a refusal to it.
    """
    if proposal.refusal is not None:
        return Outcome(proposal=proposal)
    answers: dict[str, Victim | Refusal] = {}

    def check(candidate: Candidate) -> Victim | Refusal:
        if candidate.pod.uid not in answers:
            answers[candidate.pod.uid] = _check_candidate(candidate, forecast, stops)
        return answers[candidate.pod.uid]

    refused: list[tuple[Candidate, Refusal]] = []
    relief = ReliefCheck(proposal.overload, forecast, check)
    for candidate in best_first(proposal.candidates, forecast, check):
        if check_needed(candidate, forecast) is not None:
            continue  # not reported: nothing is wrong with this pod any more
        answer = relief(check(candidate))
        if isinstance(answer, Victim):
            if isinstance(candidate.gain, OverloadGain):
                answer = candidate.gain.explain(answer, forecast)
            forecast.expect(answer)
            forecast.context = forecast.context.plus(answer)
            return Outcome(proposal=proposal, victim=answer, refused=tuple(refused))
        refused.append((candidate, answer))
    return Outcome(proposal=proposal, refused=tuple(refused))


def _with_other_schedulers(outcome: Outcome, forecast: ClusterForecast, stops: _Stops) -> Outcome:
    """If a proposal has no victim, retry the candidates that are out of scope only because of their scheduler."""
    if outcome.victim is not None or forecast.context.policy.serves_every_scheduler(outcome.proposal.rule):
        return outcome
    scope = PodScope.of(forecast.context.policy.scope, forecast.context.own_namespace, forecast.context.cluster)
    mark = ONLY_IF + " or ".join(scope.scope.scheduler_names)
    others = {
        each.pod.uid: replace(each, reason=f"{mark}: {each.reason}", hypothetical=True)
        for each, _ in outcome.refused
        if scope.only_scheduler_differs(each.pod)
    }
    again = _choose_victim(replace(outcome.proposal, candidates=tuple(others.values())), forecast, stops)
    kept = tuple((each, refusal) for each, refusal in outcome.refused if each.pod.uid not in others)
    return replace(outcome, victim=again.victim, refused=(*kept, *again.refused))


def _check_candidate(candidate: Candidate, forecast: ClusterForecast, stops: _Stops) -> Victim | Refusal:
    """Return the candidate as a victim, or the first reason to refuse it.

    Refusals that apply to a whole workload, node, namespace or cluster are cached in `stops`.
    """
    context = forecast.context
    stopped = next((stops[key] for key in _scopes(candidate, context) if key in stops), None)
    if stopped is not None:
        return stopped
    gap_matters = candidate.action is Action.MOVE or (candidate.action is Action.RESTART and candidate.pod.ready)
    answer = (
        _surge_or_evict(candidate, forecast)
        if context.policy.eviction.surge.enabled and gap_matters
        else _check_move(candidate, forecast)
    )
    if isinstance(answer, Refusal) and answer.scope is not Scope.POD:
        key = next(key for key in _scopes(candidate, context) if key[0] is answer.scope)
        stops[key] = answer
    return answer


def _surge_or_evict(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    """Check a candidate for a surge, and fall back to a plain eviction if it cannot surge."""
    why, surged = why_no_surge(candidate, forecast.context), None
    if why is None:
        surged = _check_move(replace(candidate, surge=True), forecast)
        if isinstance(surged, Refusal) and surged.rail not in {NO_DESTINATION, NO_USEFUL_MOVE, UNSAFE_LANDING}:
            return surged
        why = (
            "no suitable node for the replacement while the old pod runs"
            if isinstance(surged, Refusal)
            else forecast.context.surge_obstacle(candidate.pod)
        )
        if why is None:
            return surged
    plain = _check_move(candidate, forecast)
    if isinstance(plain, Victim):
        return replace(plain, candidate=replace(plain.candidate, reason=f"{plain.candidate.reason}; no surge: {why}"))
    # A missing destination is what a plan can mend, and the rails have let the surge pass.
    return surged if isinstance(surged, Refusal) else explain_no_surge(plain, why)


def _check_move(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    answer = first_refusal(candidate, forecast.context) or _pick_destination(candidate, forecast)
    return answer if isinstance(answer, Refusal) else check_landing(answer, forecast) or answer


def _check_before_search(candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
    gain = candidate.gain
    if isinstance(gain, OverloadGain):
        return gain.check_worth(candidate, forecast)
    return gain.check_timing(candidate, forecast) if isinstance(gain, ForecastGain) else None


def _pick_destination(candidate: Candidate, forecast: ClusterForecast) -> Victim | Refusal:
    in_place = candidate.action is Action.RESTART and not candidate.surge
    if candidate.action is Action.CLEAN_UP or (in_place and _check_own_node(candidate, forecast) is None):
        return Victim(candidate=candidate, destination=None)
    if (refusal := _check_before_search(candidate, forecast)) is not None:
        return refusal
    found = search_destinations(candidate, forecast)
    refusal = found.refusal()
    if refusal is not None and refusal.rail == NO_DESTINATION and _waits_for_new_node(candidate, forecast.context):
        reason = f"{candidate.reason}; no node fits, so its replacement will wait for a new one"
        return Victim(candidate=replace(candidate, reason=reason), destination=None)
    if refusal is not None and (candidate.surge or forecast.context.policy.eviction.destination == "required"):
        return with_advice(refusal, candidate, forecast)
    ranked = promising_destinations(candidate, forecast.context, found.ranked)
    if isinstance(ranked, Refusal):
        return ranked
    best = ranked[0] if ranked else None
    if found.preempts_up_to is not None:
        reason = f"{candidate.reason}; its replacement will preempt a placeholder"
        candidate = replace(candidate, reason=reason, evidence={**candidate.evidence, PREEMPTS: found.preempts_up_to})
    return Victim(
        candidate=candidate,
        destination=best.node if best else None,
        destination_headroom=best.headroom if best and not math.isnan(best.headroom) else None,
        alternatives=tuple(each.node for each in found.ranked[:MAX_ALTERNATIVES]),
    )


def _check_own_node(candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
    """Refuse if the candidate's node could not take the replacement, even once the pod is gone."""
    replacement, vacated = forecast.replacements.of(candidate.pod), forecast.occupancy.vacated_by([candidate.pod])
    why = why_infeasible(replacement, candidate.node, vacated)
    return None if why is None else Refusal(NO_DESTINATION, f"its own node cannot take the replacement: {why.message}")


def _waits_for_new_node(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether the candidate's rule evicts pods that fit on no other node."""
    settings = context.policy.rules.get(candidate.rule)
    return settings is not None and settings.without_destination and not candidate.surge


def _scopes(candidate: Candidate, context: EvictionContext) -> tuple[_StopKey, ...]:
    """Return the keys of cached refusals that apply to a candidate: its cluster, namespace, node and workload."""
    # A rule's own limits, and the rails of one kind of action, say nothing about other candidates.
    kind = candidate.rule if candidate.rule in context.policy.rules else None, waived_for(candidate)
    return (
        (Scope.CLUSTER, None, kind),
        (Scope.NAMESPACE, candidate.pod.namespace, kind),
        (Scope.NODE, candidate.node, kind),
        (Scope.WORKLOAD, context.ref(candidate), kind),
    )


def promising_destinations(
    candidate: Candidate, context: EvictionContext, ranked: Sequence[Destination]
) -> tuple[Destination, ...] | Refusal:
    """Return the destinations that are still worth trying, given earlier moves that did not help.

    A move did not help if the replacement returned to the same node or performed no better. A retry then needs a new
    destination, clearly more headroom, or a change in the pod's requests or controller. If no destination qualifies, a
    refusal is returned.

    An earlier move is ignored once it is older than `eviction.coolDown.max`, as the load will have changed by then. It
    is also ignored if its record does not list the destinations considered; only the cool-down then delays a retry.
    """
    now, longest = context.now, context.policy.eviction.cool_down.max
    vain = [record for record in _unhelpful_moves(candidate, context) if record.at + longest > now]
    if not vain or context.policy.eviction.destination == "off" or _reshaped(candidate, vain[0]):
        return tuple(ranked)
    found = tuple(each for each in ranked if _is_new(each, vain, context))
    return found or _in_vain_refusal(vain, left=vain[0].at + longest - now)


def _unhelpful_moves(candidate: Candidate, context: EvictionContext) -> list[EvictionRecord]:
    """Return the earlier moves related to a candidate that did not help, newest first.

    A move is related if it took a pod of the same workload off the candidate's node, or led to the candidate's
    creation. Moves that precede a helpful move are omitted.
    """
    found = {
        record.name: record
        for record in (*_moves_off_node(candidate, context), *_moves_that_created(candidate, context))
    }
    return sorted(found.values(), key=lambda record: record.at, reverse=True)


def _moves_off_node(candidate: Candidate, context: EvictionContext) -> Iterator[EvictionRecord]:
    for record in reversed(context.view.records_of.get(context.ref(candidate), ())):
        if record.node != candidate.node or not record.counts:
            continue
        if helped(record):
            return
        if _was_in_vain(record):
            yield record


def _moves_that_created(candidate: Candidate, context: EvictionContext) -> Iterator[EvictionRecord]:
    made, seen, uid = context.view.record_that_made, set[str](), candidate.pod.uid
    while (record := made.get(uid)) is not None and record.name not in seen and _was_in_vain(record):
        yield record
        seen.add(record.name)
        uid = record.pod_uid


def _was_in_vain(record: EvictionRecord) -> bool:
    """Return whether a move did not help and its record lists the destinations that were considered.

    A move that timed out does not count, because its effect is unknown.
    """
    return bool(record.alternatives) and is_unhelpful(record) and record.verification.landing is not Landing.TIMED_OUT


def _reshaped(candidate: Candidate, last: EvictionRecord) -> bool:
    """Return whether the pod's requests or controller differ from those of the pod evicted last."""
    owner, before = candidate.pod.owner, last.controller
    another = owner is not None and before is not None and (owner.kind, owner.name) != (before.kind, before.name)
    return another or requests_in(last.evidence) != {**candidate.pod.requests.amounts}


def _is_new(destination: Destination, vain: Sequence[EvictionRecord], context: EvictionContext) -> bool:
    if destination.headroom >= _best_headroom(vain) + MIN_HEADROOM_GAIN:
        return True
    if any(destination.node in record.alternatives for record in vain):
        return False
    node = context.cluster.nodes.get(destination.node)
    listed = all(len(record.alternatives) < MAX_ALTERNATIVES for record in vain)
    return listed or (node is not None and node.created_at > vain[0].at)


def _best_headroom(vain: Sequence[EvictionRecord]) -> float:
    return max(record.evidence.get(DESTINATION, 0.0) for record in vain)


def _in_vain_refusal(vain: Sequence[EvictionRecord], *, left: float) -> Refusal:
    last, known = vain[0], dict.fromkeys(node for record in vain for node in record.alternatives)
    names = ", ".join([*known][:_NAMED]) + (f" and {len(known) - _NAMED} more" if len(known) > _NAMED else "")
    came = (
        "came back" if last.verification.landing is Landing.RETURNED else f"fared no better on {last.verification.node}"
    )
    return Refusal(
        MOVED_IN_VAIN,
        f"{last.pod} was moved off {last.node} and {came}; not retrying for {format_duration(left)} unless "
        f"a destination other than {names} appears, "
        f"a destination reaches {format_headroom(_best_headroom(vain) + MIN_HEADROOM_GAIN)}, "
        "or the pod's requests change",
    )
