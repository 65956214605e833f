"""Keeps a move that did not help from being repeated, until something has changed that gives it a better chance."""

from collections.abc import Iterator, Sequence
from itertools import takewhile
from typing import Final

from policies.eviction.checks.history import helped, is_unhelpful, origins_of
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.destinations import MAX_ALTERNATIVES, Destination, LazyDestinations
from policies.values.evictions import Candidate, EvictionRecord, Landing, Refusal
from policies.values.formatting import first_and_count, format_duration, format_share

MOVED_IN_VAIN: Final = "moved-in-vain"
"""An earlier move of this workload did not help. Bayplan retries when there is a better node, the requests change, or
`eviction.coolDown.max` has passed.

What to do: Check what draws the pod to its node.
"""
MIN_HEADROOM_GAIN: Final = 0.1  # arbitrary: several times the noise in a quiet node's headroom
_NAMED: Final = 3  # nodes that a refusal lists by name; the rest are counted


def promising_destinations(
    candidate: Candidate, context: EvictionContext, ranked: Sequence[Destination]
) -> Sequence[Destination] | Refusal:
    """Return the destinations that are still worth trying, given earlier moves that did not help.

    A move did not help if the replacement returned to the same node or performed no better. A retry then needs a new
    destination, clearly more headroom, or a change in the pod's requests or controller. If no destination qualifies, a
    refusal is returned.

    An earlier move is ignored once it is older than `eviction.coolDown.max`, as the load will have changed by then. It
    is also ignored if its record does not list the destinations considered; only the cool-down then delays a retry.
    """
    now = context.now
    longest = context.policy.eviction.cool_down.max
    vain = [record for record in _unhelpful_moves(candidate, context) if record.at + longest > now]
    was_harmed = candidate.is_second_try or candidate.is_correction
    needs_new_destination = context.policy.eviction.destination != "off" and not was_harmed
    if not vain or not needs_new_destination or _reshaped(candidate, vain[0]):
        return ranked if isinstance(ranked, LazyDestinations) else tuple(ranked)
    found = tuple(destination for destination in ranked if _is_new(destination, vain, context))
    return found or _in_vain_refusal(vain, left=vain[0].at + longest - now)


def _unhelpful_moves(candidate: Candidate, context: EvictionContext) -> list[EvictionRecord]:
    """Return the earlier moves related to a candidate that did not help, newest first.

    A move is related if it took a pod of the same workload off the candidate's node, or led to the candidate's
    creation. Moves that precede a helpful move are omitted.
    """
    origins = takewhile(_was_in_vain, origins_of(candidate.pod, context))
    found = {record.name: record for record in (*_moves_off_node(candidate, context), *origins)}
    return sorted(found.values(), key=lambda record: record.at, reverse=True)


def _moves_off_node(candidate: Candidate, context: EvictionContext) -> Iterator[EvictionRecord]:
    for record in reversed(context.view.records_of.get(context.ref(candidate), ())):
        if record.node != candidate.node or not record.counts:
            continue
        if helped(record):
            return
        if _was_in_vain(record):
            yield record


def _was_in_vain(record: EvictionRecord) -> bool:
    """Return whether a move did not help and its record lists the destinations that were considered.

    A move that timed out does not count, because its effect is unknown.
    """
    return bool(record.alternatives) and is_unhelpful(record) and record.verification.landing is not Landing.TIMED_OUT


def _reshaped(candidate: Candidate, last: EvictionRecord) -> bool:
    """Return whether the pod's requests or controller differ from those of the pod evicted last."""
    owner = candidate.pod.owner
    before = last.controller
    another = owner is not None and before is not None and (owner.kind, owner.name) != (before.kind, before.name)
    return another or last.requests != {**candidate.pod.requests.amounts}


def _is_new(destination: Destination, vain: Sequence[EvictionRecord], context: EvictionContext) -> bool:
    """Return whether a destination offers something that the earlier moves did not have."""
    if destination.headroom >= _best_headroom(vain) + MIN_HEADROOM_GAIN:
        return True
    if any(destination.node in record.alternatives for record in vain):
        return False
    node = context.cluster.nodes.get(destination.node)
    # A record lists only so many destinations. If its list is full, a node may be missing from it although it was
    # considered. Only a node that was created later is then sure to be new.
    lists_are_complete = all(len(record.alternatives) < MAX_ALTERNATIVES for record in vain)
    return lists_are_complete or (node is not None and node.created_at > vain[0].at)


def _best_headroom(vain: Sequence[EvictionRecord]) -> float:
    return max(record.destination_headroom or 0.0 for record in vain)


def _in_vain_refusal(vain: Sequence[EvictionRecord], *, left: float) -> Refusal:
    last = vain[0]
    known = dict.fromkeys(node for record in vain for node in record.alternatives)
    names = first_and_count([*known], most=_NAMED)
    came_back = last.verification.landing is Landing.RETURNED
    result = "came back" if came_back else f"fared no better on {last.verification.node}"
    return Refusal(
        MOVED_IN_VAIN,
        f"{last.pod} was moved off {last.node} and {result}; not retrying for {format_duration(left)} unless "
        f"a destination other than {names} appears, "
        f"a destination would be at {format_share(1 - _best_headroom(vain) - MIN_HEADROOM_GAIN)} load or less, "
        "or the pod's requests change",
    )
