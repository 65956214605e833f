"""Cuts the moves of a consolidation into plans: which moves are next, and how long the rest will take."""

import math
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from policies.consolidation.limits import under_consolidation
from policies.consolidation.pins import is_leaving
from policies.eviction.checks.history import in_flight
from policies.eviction.checks.limits import LIMITS, LimitKey, evictions_in_window, limit_key_of, sized_limit
from policies.eviction.checks.no_probe import ready_wait
from policies.eviction.checks.order import Trait, checks_with
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.surge_or_evict import release_for_plan
from policies.feasibility.pod_filters import why_infeasible
from policies.feasibility.replacement import beside_original
from policies.model.eviction import Limit
from policies.values.consolidation import Consolidation, Move
from policies.values.evictions import Candidate, Refusal, Victim
from policies.values.messages import without_pod_name
from policies.values.plans import CONSOLIDATION

_FAILURES: Final = checks_with(Trait.FAILURE)
_START_SECONDS: Final = 30.0  # a guess: installing a plan and starting a pod


@dataclass(frozen=True, slots=True, kw_only=True)
class NextMoves:
    """The moves of the next plan. `refusal` is why the first of the others must wait.

    `failure` is set if one of the pods has already failed to move.
    """

    moves: tuple[Move, ...] = ()
    refusal: Refusal | None = None
    failure: Refusal | None = None


def group_by_node(answer: Consolidation) -> dict[str, tuple[Move, ...]]:
    """Return the moves that each node needs: those off it, and those that make room for its pods."""
    grouped: dict[str, list[Move]] = {name: [] for name in answer.names}
    for move in answer.moves:
        grouped[move.serves].append(move)
    return {name: tuple(moves) for name, moves in grouped.items()}


def outstanding(moves: Sequence[Move], context: EvictionContext) -> tuple[Move, ...]:
    """Return the moves whose pods are not gone or leaving."""
    pods = context.cluster.pods
    return tuple(move for move in moves if (pod := pods.get(move.uid)) and not (pod.ended or is_leaving(pod, context)))


def own_moves(moves: Sequence[Move]) -> list[Move]:
    return [move for move in moves if not move.by_drain]


def next_moves(moves: Sequence[Move], context: EvictionContext) -> NextMoves:
    """Return those of a node's outstanding moves that the safety checks allow now, and whose targets have room now.

    No move counts on another move of the same plan, for room or for a partner, so no replacement has to wait. While a
    pod is held by anything but the pace of the moves themselves, none moves: the others might move in vain.
    """
    context = under_consolidation(context)
    if (held := next(_obstacles(moves, context), None)) is not None:
        failure = next((refusal for refusal in _obstacles(moves, context) if refusal.check in _FAILURES), None)
        return NextMoves(refusal=held, failure=failure)
    occupancy = context.new_occupancy()
    replacements = context.replacements
    today = context.new_occupancy()
    chosen = list[Move]()
    first_refusal = None
    # Cluster Autoscaler drains a half-empty node by itself after a while, and would take single replicas down.
    for move in sorted(moves, key=lambda move: not move.surge_only):
        if len(chosen) >= context.policy.plan.max_disruptions:
            break
        answer = release_for_plan(_candidate(move, context), context)
        if isinstance(answer, Refusal):
            first_refusal = first_refusal or answer
            continue
        surge = answer.candidate.surge
        replacement = replacements.of(answer.candidate.pod)
        arriving = beside_original(replacement) if surge else replacement
        refusal = why_infeasible(arriving, move.target, occupancy)
        if chosen and refusal is None:
            refusal = why_infeasible(arriving, move.target, today)
        first_refusal = first_refusal or refusal
        if refusal is None:
            chosen.append(replace(move, surge_only=surge))
            occupancy.place(replacement, move.target)
            context = context.plus(replace(answer, destination=move.target))
    return NextMoves(moves=tuple(chosen), refusal=first_refusal)


def _obstacles(moves: Sequence[Move], context: EvictionContext) -> Iterator[Refusal]:
    """Yield the refusals that are caused neither by the limits nor by an eviction that is under way."""
    for move in moves:
        candidate = _candidate(move, context)
        refusal = release_for_plan(candidate, context)
        if isinstance(refusal, Victim) or refusal.check == LIMITS:
            continue
        if refusal.check in _FAILURES or not any(in_flight(context.ref(candidate), context)):
            yield replace(refusal, message=f"{move.pod}: {without_pod_name(refusal.message, move.pod)}")


def seconds_needed(moves: Sequence[Move], context: EvictionContext) -> float:
    """Estimate how long outstanding moves take under the limits, counting the evictions that are in their windows."""
    context = under_consolidation(context)
    candidates = [_candidate(move, context) for move in moves]
    eviction = context.policy.eviction
    if not candidates:
        return 0.0
    if not context.policy.plan.max_disruptions:
        return math.inf
    at_once = 1 if eviction.surge.enabled else context.per_workload
    most_of_one = max(Counter(map(context.ref, candidates)).values())
    plans = math.ceil(max(most_of_one / at_once, len(candidates) / context.policy.plan.max_disruptions))
    wait = max(ready_wait(candidate.pod, context.workload(candidate), context) for candidate in candidates)
    one_plan = _START_SECONDS + wait + max(candidate.pod.grace_seconds for candidate in candidates)
    waits = (_last_allowed(limit, candidates, context) for limit in eviction.limits)
    return max((plans - 1) * one_plan, *waits, 0.0) + one_plan


def _last_allowed(limit: Limit, candidates: Sequence[Candidate], context: EvictionContext) -> float:
    """Return in how many seconds a limit allows the last of the evictions."""
    times: dict[LimitKey, list[float]] = {}
    for candidate in candidates:
        most = sized_limit(limit, candidate, context).max
        key = limit_key_of(candidate, limit, context)
        if not most:
            return math.inf
        if key not in times:
            times[key] = evictions_in_window(candidate, limit, context)
        earlier = times[key]
        earlier.append(context.now if len(earlier) < most else max(context.now, earlier[-most] + limit.window))
    return max(move_times[-1] for move_times in times.values()) - context.now


def _candidate(move: Move, context: EvictionContext) -> Candidate:
    pod = context.cluster.pods[move.uid]
    return Candidate(pod=pod, node=move.source, rule=CONSOLIDATION, reason="", workload=move.workload)
