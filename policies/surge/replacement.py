"""Finds a surge's replacement, and notes it in the record. A ReplicaSet does not say for whom it creates a pod."""

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import extra_wait, time_in_init_containers
from policies.surge.state import Move
from policies.surge.transitions import in_phase, surge_of
from policies.values.evictions import CLOCKS_APART, EvictionRecord
from policies.values.pods import Phase, Pod
from policies.values.steering import STEERED_TO

_FIRST_STATUS_WITHIN: Final = 5.0  # seconds between a pod's start time and its first conditions; arbitrary


def find(record: EvictionRecord, old: Pod, context: EvictionContext) -> Pod | None:
    """Return the pod that the ReplicaSet created for this move, and that no other move counts on."""
    known = record.verification.replacement_uid
    since = surge_of(record).started_at
    others = [other for other in context.records if other.name != record.name]
    live = (pod for pod in context.view.pods_in(record.workload) if pod.detached is None and not pod.terminating)
    pods = [pod for pod in live if pod.owner == old.owner]

    # A wave is several surges of one ReplicaSet. Their replacements are alike until they are bound. Then each belongs
    # to the move that chose its node.
    wave = [other for other in others if other.surging and other.controller == record.controller]
    if wave and record.verification.node is None:
        since = min(since, *(surge_of(other).started_at for other in wave))
        unbound = [other for other in wave if other.verification.node is None]
        settled = {other.verification.replacement_uid for other in others if other not in unbound}
        chosen_by_others = {other.destination for other in unbound} - {record.destination, None}
        pods = [pod for pod in pods if pod.uid not in settled and pod.node not in chosen_by_others]
        on_destination = (pod for pod in pods if pod.node and pod.node == record.destination)
        if (found := _choose(on_destination, known=None, since=since)) is not None:
            return found
        if not any(pod.uid == known for pod in pods):
            known = None

    taken = {other.verification.replacement_uid for other in others}
    free = (pod for pod in pods if pod.uid == known or pod.uid not in taken)
    return _choose(free, known=known, since=since, destination=record.destination)


def _choose(pods: Iterable[Pod], *, known: str | None, since: float, destination: str | None = None) -> Pod | None:
    """Return the pod with the UID `known`, or else the earliest that was created since a surge began.

    One that the webhook has sent to the surge's `destination` goes before the others of a scale-up.
    """
    earliest = since if known else since - CLOCKS_APART
    new = (pod for pod in pods if pod.uid == known or pod.created_at >= earliest)

    def rank(pod: Pod) -> tuple[bool, bool, bool, float, str]:
        unsteered = pod.annotations.get(STEERED_TO, "") != destination
        return pod.uid != known, unsteered, pod.created_at < since, pod.created_at, pod.name

    return min(new, key=rank, default=None)


def note(record: EvictionRecord, move: Move, context: EvictionContext) -> EvictionRecord:
    """Note the replacement, and what it shows about its workload. `surge_history.py` reads the latter."""
    surge = surge_of(record)
    new = move.new
    if new is None:
        return in_phase(record, surge.phase, standby=False)
    ready_at = new.ready_since if new.ready else None
    seen = replace(record.verification, replacement=new.name, replacement_uid=new.uid, node=new.node, ready_at=ready_at)
    record = replace(record, verification=seen)

    both_run = new.phase is Phase.RUNNING
    grew_by_one = surge.replicas > 0 and move.workload.wanted == surge.replicas + surge.added + 1
    added = surge.added + 1 if both_run and grew_by_one else surge.added
    # A program that elects a leader is not Ready while the old pod leads.
    is_second_copy = both_run and move.old.ready and move.workload.wanted == 1
    standby = is_second_copy and _stands_by(new) and not _may_still_be_loading(record, new, context)
    return in_phase(record, surge.phase, added=added, standby=standby)


def forget(record: EvictionRecord) -> EvictionRecord:
    """Return a record that names no replacement."""
    seen = replace(record.verification, replacement=None, replacement_uid=None, node=None, ready_at=None)
    return replace(record, verification=seen)


def _stands_by(pod: Pod) -> bool:
    """Return whether a running pod shows no fault, except that its own readiness probe has never succeeded."""
    if pod.ready or pod.health is None or pod.health.of({"main"}):
        return False
    first_status = (pod.started_at or pod.created_at) + _FIRST_STATUS_WITHIN
    readiness = (condition for condition in pod.health.conditions if condition.type in {"Ready", "ContainersReady"})
    return all(condition.status != "True" and (condition.since or 0.0) <= first_status for condition in readiness)


def _may_still_be_loading(record: EvictionRecord, new: Pod, context: EvictionContext) -> bool:
    """Return whether a slow start would explain an unready replacement as well as waiting to be the leader."""
    start_seconds = max(record.start_seconds or 0.0, new.start_allowance) + time_in_init_containers(new)
    return extra_wait(start_seconds, context.policy.eviction.landing_timeout) > 0
