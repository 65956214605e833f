"""Backs off from moves for a service: one trial at a time, a wait after one in vain, and few neighbours a day.

While no replica is well, one move is tried at a time. If a move leaves the service no faster, the next waits an hour,
and twice as long after each further one, unless new load has taken the place of the old.
"""

import hashlib
import math
from collections.abc import Mapping, Sequence
from itertools import takewhile
from typing import Final

from policies.buoyancy.latency_curve import log_ratio
from policies.eviction.checks.history import IN_FLIGHT
from policies.eviction.checks.limits import LIMITS
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.moved_in_vain import MOVED_IN_VAIN
from policies.scope import service_of
from policies.values.evictions import Candidate, EvictionRecord, Refusal
from policies.values.formatting import format_count, format_duration
from policies.values.grouping import grouped
from policies.values.resources import CPU
from policies.values.tolerances import MARGIN

MOST_NEIGHBOURS: Final = 6  # that leave one node in a day for the services of one namespace
_MOST_ESCAPES: Final = 2  # of one service in a day, from nodes that are neither too busy nor suspect
_DAY: Final = 86400.0
_MEASURED_WITHIN: Final = 600.0  # seconds after a move
_FIRST_WAIT: Final = 3600.0
_FASTER: Final = 0.1  # in the logarithm of latency; more than its noise
_FAR_FASTER: Final = math.log(2.0)


def service_keys(workload: str) -> dict[str, float]:
    """Return how a record names a service and its namespace: by short digests."""
    names = workload.partition("/")[0], workload
    return {".".join(hashlib.blake2s(name.encode(), digest_size=5).hexdigest() for name in names): 1.0}


def check_attempts(candidate: Candidate, context: EvictionContext, *, is_trial: bool) -> Refusal | None:
    """Refuse a move for a service because of the earlier ones. In a trial, no replica shows that it can be well."""
    (key,) = candidate.for_services
    namespace = [
        record for record in _moves(context).get(key.partition(".")[0], ()) if record.pod_uid != candidate.pod.uid
    ]
    own = [record for record in namespace if key in record.for_services]
    unmeasured: list[Candidate | EvictionRecord] = [
        *(
            record
            for record in own
            if "slack" not in record.verification.after and context.now - record.at < _MEASURED_WITHIN
        ),
        *(victim.candidate for victim in context.victims if key in victim.candidate.for_services),
    ]
    if any(is_trial or candidate.is_trial or move.node == candidate.node for move in unmeasured):
        return Refusal(IN_FLIGHT, "waiting to see whether the last move for this service has helped")
    neighbours = sum(record.node == candidate.node and bool(record.sufferers) for record in namespace)
    if candidate.sufferers and neighbours >= MOST_NEIGHBOURS:
        return Refusal(
            LIMITS, f"{neighbours} neighbours have left {candidate.node} for that namespace's services within a day"
        )
    if candidate.is_second_try:
        return None
    if candidate.is_trial and (refusal := _check_trial(candidate, own, now=context.now)):
        return refusal
    is_escape = candidate.tolerated_use is None and candidate.node not in context.tolerances.suspects
    if is_escape and (refusal := _check_escape(candidate, own) or _check_passed_on(candidate, own, context)):
        return refusal
    return _check_in_vain([move for move in own if not _was_refilled(move, candidate)], now=context.now)


def _check_trial(candidate: Candidate, moves: Sequence[EvictionRecord], *, now: float) -> Refusal | None:
    """Allow a service one trial a day, unless the last one has shown that a move helps. `moves` are newest first."""
    last = next((move for move in moves if move.is_trial or move.is_second_try), None)
    if last is None or _has_helped(last, candidate):
        return None
    tried = "a neighbour was moved away as a trial" if last.sufferers else f"{last.pod} has tried another node"
    return Refusal(
        MOVED_IN_VAIN,
        f"{tried} already, and that did not show that the node is the cause; "
        f"the next trial is in {format_duration(last.at + _DAY - now)}",
        until=last.at + _DAY,
    )


def _has_helped(trial: EvictionRecord, candidate: Candidate) -> bool:
    """Return whether a trial has helped by more than chance would: a miss by noise also ends after a move."""
    if (slack_after := trial.verification.after.get("slack")) is None:
        return False
    faster_by = log_ratio(trial.slack or 0.0) - log_ratio(slack_after)
    if trial.sufferers and trial.node == candidate.node:
        # It may take several neighbours to make the trial.
        return trial.outstanding is not None or faster_by > _FASTER
    # The candidate was on the same slow node, and it still misses.
    stayed_behind = candidate.tolerated_use is None and trial.node == candidate.node
    return (stayed_behind and slack_after >= 0) or faster_by > _FAR_FASTER


def _was_refilled(move: EvictionRecord, candidate: Candidate) -> bool:
    """Return whether new load has taken most of what a neighbour freed, so that its move proves nothing."""
    then, now = (subject.node_scores.get(CPU, math.nan) - (subject.pressure or 0.0) for subject in (move, candidate))
    freed = move.pod_scores.get(CPU, 0.0)
    return bool(move.sufferers) and move.node == candidate.node and freed > 2 * MARGIN and now > then - freed / 2


def _check_escape(candidate: Candidate, moves: Sequence[EvictionRecord]) -> Refusal | None:
    """Stop blaming nodes for a miss that keeps coming back. After a leak or a hot key, each move looks like a cure."""
    escapes = [move for move in moves if move.tolerated_use is None]
    if first := next((move for move in escapes if move.verification.replacement_uid == candidate.pod.uid), None):
        return Refusal(MOVED_IN_VAIN, f"its predecessor missed on {first.node} too, so the node may not be the cause")
    # Replicas that shared a node leave it for the same reason.
    others = sum(move.node != candidate.node or move.at < candidate.pod.created_at for move in escapes)
    if others >= _MOST_ESCAPES:
        return Refusal(
            MOVED_IN_VAIN, f"{others} replicas have moved within a day for a miss that load does not explain"
        )
    return None


def _check_passed_on(candidate: Candidate, moves: Sequence[EvictionRecord], context: EvictionContext) -> Refusal | None:
    """Refuse if a pod became slow just after its slow sibling was moved, as when it takes over as the leader."""
    service = context.tolerances.services.get(service_of(candidate.pod, context.tolerances))
    if service is None or service.odd_since is None:
        return None
    for move in moves:
        is_sibling = not move.sufferers and move.node != candidate.node
        if is_sibling and 0 <= service.odd_since - move.at <= _MEASURED_WITHIN:
            message = f"it became slow just after {move.pod} was moved, so the cause may have passed on to it"
            return Refusal(MOVED_IN_VAIN, message)
    return None


def _moves(context: EvictionContext) -> Mapping[str, Sequence[EvictionRecord]]:
    """Return the last day's moves for services by their namespace's digest, newest first."""

    def find() -> Mapping[str, Sequence[EvictionRecord]]:
        recent = context.view.records.after(context.now - _DAY, among=_is_for_services)
        newest_first = sorted(filter(context.counts, recent), key=lambda move: -move.at)
        return grouped((key.partition(".")[0], record) for record in newest_first for key in record.for_services)

    return context.view.memo((_moves, context.observing, context.hypothetical), find)


def _is_for_services(record: EvictionRecord) -> bool:
    return bool(record.for_services)


def _check_in_vain(moves: Sequence[EvictionRecord], *, now: float) -> Refusal | None:
    """Refuse after moves that should have cured the service, and did not even make it faster."""
    measured = (move for move in moves if "slack" in move.verification.after)
    failed = [
        record
        for record in takewhile(lambda record: record.verification.after["slack"] < 0, measured)
        if record.outstanding is None
        if log_ratio(record.verification.after["slack"]) > log_ratio(record.slack or 0.0) - _FASTER
    ]
    if not failed or (left := failed[0].at + _FIRST_WAIT * 2 ** (len(failed) - 1) - now) <= 0:
        return None
    return Refusal(
        MOVED_IN_VAIN,
        f"this service is no faster after {format_count(len(failed), 'move')}, so load may not be the cause; "
        f"the next try is in {format_duration(left)}",
        until=now + left,
    )
