"""Decides how to undo a surge so that the ReplicaSet deletes the replacement and no other pod.

A pod that is given back is one too many, and its ReplicaSet chooses which to delete. That choice is predicted here, by
the order of `ActivePodsWithRanks` in kube-controller-manager. docs/design/moves.md gives an outline.

If the choice stays uncertain, or a Ready pod would go that the workload needs, the undo waits and is tried again. It
also waits while a drain has detached the replacement in turn. A pod whose ReplicaSet is gone would run for ever, so it
is evicted once the workload's other pods are Ready, unless it has a veto.
"""

import math
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Final

from policies.eviction.rails.pod import veto_since_decision
from policies.values.evictions import CLOCKS_APART, SETTLES_AFTER, EvictionRecord
from policies.values.formatting import format_count
from policies.values.pods import Phase, Pod
from policies.values.steering import STEERED_TO
from policies.values.surges import LOWEST_COST, Cause, SurgePhase

_PHASES: Final = {Phase.UNKNOWN: 1, Phase.RUNNING: 2}
_ACTS_WITHIN: Final = 10.0  # seconds; arbitrary: the controller may lag, and its clock may be ahead


@dataclass(frozen=True, slots=True, kw_only=True)
class Replica:
    """A live pod, with what its ReplicaSet ranks it by.

    `ready_at` is as the kubelet wrote it, however wrong its clock. `restarts` holds the most restarts of a main
    container, and of a sidecar. A pod that has just been given back is not `adopted` yet.
    """

    pod: Pod
    cost: int = 0
    ready_at: float | None = None
    restarts: tuple[int, int] = (0, 0)
    adopted: bool = True


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplicaSetState:
    """A detached pod and the ReplicaSet that would adopt it.

    `related` holds the attached pods of all the workload's revisions. `wanted` is None if it could not be read.
    The same goes for `size`, the whole workload's replicas, of which a rollout keeps `least` Ready. `surging` holds
    the ReplicaSet's other detached pods.
    """

    old: Replica
    related: tuple[Replica, ...]
    wanted: int | None
    now: float
    size: int | None = None
    least: int = 0
    surging: tuple[Pod, ...] = ()

    @property
    def members(self) -> list[Replica]:
        """The pods that the ReplicaSet controls."""
        return [replica for replica in self.related if replica.pod.owner == self.old.pod.owner]


@dataclass(frozen=True, slots=True, kw_only=True)
class Risk:
    """Why a pod must not simply be given back, and what would make that safe.

    Either remedy is enough: the lowest deletion cost on `cheapen`, or the eviction of `evict`. A `slight` risk is only
    that the pods change before the ReplicaSet chooses. It is worth a remedy, but no wait. `evict` is the detached pod
    itself if that is the one to go.
    """

    message: str
    cheapen: Pod | None = None
    evict: Pod | None = None
    slight: bool = False


def find_risk(state: ReplicaSetState, record: EvictionRecord | None) -> Risk | None:
    """Return what could go wrong if the pod were given back now, or None. `record` is the surge's, as it is stored."""
    surplus = _find_surplus(state)
    leaving = {replica.pod.uid for replica in surplus}
    settled = replace(state, related=tuple(replica for replica in state.related if replica.pod.uid not in leaving))
    if (newer := _find_newer_detached(settled, record)) and not _has_own_replacement(settled, record):
        return Risk(message=f"the newer pod {newer.name} is detached too, and must leave or be given back first")
    if why := _why_rollout_is_short(settled, record):
        return Risk(message=why)
    if state.wanted != 0 and not all(_stays_surplus(replica, settled, record) for replica in surplus):
        return Risk(message="its ReplicaSet has yet to delete another pod")
    return _find_settled_risk(settled, record)


def _find_newer_detached(state: ReplicaSetState, record: EvictionRecord | None) -> Pod | None:
    """Return a pod that was created during the surge, such as its replacement, and that a drain has detached in turn.

    An undo must not cost that pod's own replacement, since its undo would then cost a bystander.
    """
    pod = max(state.surging, key=lambda surging_pod: surging_pod.created_at, default=None)
    if pod is None or record is None or record.surge is None or state.wanted == 0:
        return None
    younger = pod.created_at > state.old.pod.created_at  # so that no two pods wait for each other
    return pod if younger and pod.created_at >= record.surge.started_at // 1 - CLOCKS_APART else None


def _has_own_replacement(state: ReplicaSetState, record: EvictionRecord | None) -> bool:
    """Return whether a new pod is left for this surge once each of the other detached pods has one.

    Unless the record names that pod, a drain may be waiting for it, so it counts only from the surge's deadline.
    """
    new = _find_replacement(state, record)
    if new is None or record is None or record.surge is None or len(state.members) != state.wanted:
        return False
    named = new.pod.uid == record.verification.replacement_uid
    return named or (state.now >= record.surge.deadline and new.pod.created_at > record.surge.started_at)


def _find_surplus(state: ReplicaSetState) -> list[Replica]:
    """Return the pods that the ReplicaSet is about to delete anyway, as for a sibling that has just been given back."""
    members = state.members
    count = sum(not member.adopted for member in members) if state.wanted is None else len(members) - state.wanted
    return sorted(members, key=lambda replica: (_standing(replica), -replica.pod.created_at))[: max(0, count)]


def _stays_surplus(replica: Replica, settled: ReplicaSetState, record: EvictionRecord | None) -> bool:
    """Return whether a pod that is about to be deleted still is once one more has come back."""
    if replica.pod.phase is Phase.PENDING or replica.cost == LOWEST_COST:
        return True
    new = _find_replacement(settled, record)
    staying = (other for other in settled.related if other is not new)
    return _find_rival([replica], replace(settled, related=(replica, *staying))) is None


def _why_rollout_is_short(state: ReplicaSetState, record: EvictionRecord | None) -> str | None:
    """Return a message if a Ready pod would go, although a rollout has lost one for which it shrank the ReplicaSet."""
    marks = state.old.pod.detached
    members = state.members
    if marks is None or state.now >= marks.deadline or state.wanted is None or not state.old.pod.ready:
        return None
    if state.wanted >= (state.size or 0) or len(members) < state.wanted:
        return None
    new = _find_replacement(state, record)
    costs_ready = new.pod.ready if new else all(member.pod.ready for member in members)
    left = sum(replica.pod.ready for replica in state.related)
    return f"its rollout needs {format_count(state.least, 'Ready pod')}" if costs_ready and left < state.least else None


def _find_settled_risk(state: ReplicaSetState, record: EvictionRecord | None) -> Risk | None:
    old = state.old
    new = _find_replacement(state, record)
    # Without a replacement the ReplicaSet has room, or its owner has scaled it down and so asked for a deletion.
    if new is None or state.wanted == 0 or len(state.members) < (state.wanted or 0):
        return None
    if new.pod.ready and not old.pod.ready:
        goes = _old_pod_may_go(state, record) and _find_rival([old], state) is None
        message = f"it is not Ready, and {new.pod.name} serves in its place"
        return Risk(message=message, evict=old.pod if goes else None, slight=goes)
    spare = _find_spare(new, state, record)
    others = [replica for replica in (old, *state.members) if replica is not new and replica not in spare]
    rival = _find_rival([new, *spare], state)
    message = f"its ReplicaSet might delete {rival.pod.name if rival else 'another pod'} instead of {new.pod.name}"
    if record is None and (state.wanted is None or _has_veto(new.pod)):
        return None if rival is None else Risk(message=message)  # too little is known to act on a guess
    doubtful = rival is not None or _may_lose_its_lead(new, spare, state, record)
    # A deletion cost harms nothing, so it is always set where the fence is known to admit it.
    if not doubtful and not (old.pod.detached and old.pod.detached.controlled):
        return None
    cheapens = _find_rival([replace(new, cost=LOWEST_COST), *spare], state) is None
    # After an eviction the ReplicaSet may start one more pod, which it deletes before any that runs.
    evicts = (
        doubtful and all(other.pod.phase in _PHASES for other in others) and not _may_be_under_eviction(state, record)
    )
    return Risk(
        message=message, cheapen=new.pod if cheapens else None, evict=new.pod if evicts else None, slight=rival is None
    )


def _may_lose_its_lead(
    new: Replica, spare: Sequence[Replica], state: ReplicaSetState, record: EvictionRecord | None
) -> bool:
    """Return whether a replacement that would be deleted now may be spared in a moment."""
    if not state.old.pod.ready or not (new.pod.ready or _may_turn_ready(new, record)):
        return False
    if any(replica.pod.node is None and replica.pod.owner != new.pod.owner for replica in state.related):
        return True  # a rollout's pod is about to share a node with one of them
    ready = replace(new, pod=replace(new.pod, phase=Phase.RUNNING, ready=True), ready_at=new.ready_at or state.now)
    return _find_rival([ready, *spare], state) is not None


def is_orphan(pod: Pod) -> bool:
    """Return whether a detached pod outlives its ReplicaSet only because its workload was made its controller.

    If it were given back, it would have no owner and run for ever.
    """
    return pod.detached is not None and pod.detached.controlled and pod.owner is None


def why_orphan_stays(state: ReplicaSetState) -> str | None:
    """Return why a pod whose ReplicaSet is gone must not be evicted yet, or None."""
    if _has_veto(state.old.pod):
        return "an annotation forbids its eviction"
    serving = state.related and all(replica.pod.ready for replica in state.related)
    return None if serving or state.size == 0 else "its workload's new pods are not all Ready"


def choose_replacement(
    pods: Iterable[Pod], *, known: str | None, since: float, destination: str | None = None
) -> Pod | None:
    """Return the pod with the UID `known`, or else the earliest that was created since a surge began.

    One that the webhook has sent to the surge's `destination` goes before the others of a scale-up.
    """
    earliest = since if known else since - CLOCKS_APART
    new = (pod for pod in pods if pod.uid == known or pod.created_at >= earliest)

    def rank(pod: Pod) -> tuple[bool, bool, bool, float, str]:
        unsteered = pod.annotations.get(STEERED_TO, "") != destination
        return pod.uid != known, unsteered, pod.created_at < since, pod.created_at, pod.name

    return min(new, key=rank, default=None)


def _find_replacement(state: ReplicaSetState, record: EvictionRecord | None) -> Replica | None:
    """Return the surge's replacement. Unless a record names it, it is taken to be the youngest pod."""
    if record is None or record.surge is None:
        younger = (member for member in state.members if member.pod.created_at >= state.old.pod.created_at)
        return max(younger, key=_youth, default=None)
    known = record.verification.replacement_uid
    since = record.surge.started_at // 1 - (0 if known else CLOCKS_APART)
    pods = state.members
    if _find_newer_detached(state, record):  # the youngest are left to the other detached pods
        pods = sorted(pods, key=_youth, reverse=True)[len(state.surging) :]
    # One with the lowest cost has outlived a sibling's undo, which took this surge's replacement instead.
    new = (
        replica
        for replica in pods
        if replica.pod.uid == known or replica.pod.created_at >= since or replica.cost == LOWEST_COST
    )

    def rank(replica: Replica) -> tuple[bool, bool, float, bool, float]:
        steered = replica.pod.annotations.get(STEERED_TO, "") == record.destination
        return replica.pod.uid == known, steered, *_youth(replica)

    return max(new, key=rank, default=None)


def _youth(replica: Replica) -> tuple[float, bool, float]:
    """Order pods by creation. That has whole seconds, so within one the pod that is least far along is the youngest."""
    return replica.pod.created_at, not replica.pod.ready, replica.pod.bound_at or math.inf


def _find_spare(new: Replica, state: ReplicaSetState, record: EvictionRecord | None) -> list[Replica]:
    """Return the pods that are as good a victim as the replacement, which takes their place.

    They have not run, and are newer than the surge or replace other detached pods.
    """
    since = record.surge.started_at if record and record.surge else math.inf
    youngest = sorted((member for member in state.members if member is not new), key=_youth, reverse=True)
    recent = (
        replica
        for place, replica in enumerate(youngest)
        if place < len(state.surging) or replica.pod.created_at > since
    )
    return [replica for replica in recent if replica.pod.phase is Phase.PENDING and not _has_veto(replica.pod)]


def _may_turn_ready(new: Replica, record: EvictionRecord | None) -> bool:
    """Return whether a replacement is starting, and has not been given up on."""
    failed = record is not None and record.surge is not None and record.surge.cause is Cause.NOT_READY
    return new.pod.node is not None and not new.pod.ready and not failed


def _has_veto(pod: Pod) -> bool:
    return veto_since_decision(pod.annotations, pod.annotations) is not None


def _old_pod_may_go(state: ReplicaSetState, record: EvictionRecord | None) -> bool:
    """Return whether the move may end with the removal of the old pod, which is unready."""
    surge = None if record is None else record.surge
    if surge is None or surge.cause is Cause.HALTED or _has_veto(state.old.pod):
        return False
    return surge.cause is Cause.POD_ENDED or state.now >= surge.deadline


def _may_be_under_eviction(state: ReplicaSetState, record: EvictionRecord | None) -> bool:
    """Return whether a call to evict the old pod may still arrive. Without its replacement, neither would serve."""
    if record is None or record.surge is None:
        marks = state.old.pod.detached
        return marks is not None and state.now < marks.deadline + SETTLES_AFTER
    if record.surging and record.surge.phase is not SurgePhase.GIVING_BACK:
        return state.now < record.surge.deadline + SETTLES_AFTER
    return state.now < record.surge.called_at + SETTLES_AFTER


def _standing(replica: Replica) -> tuple[bool, int, bool, int]:
    return bool(replica.pod.node), _PHASES.get(replica.pod.phase, 0), replica.pod.ready, replica.cost


def _find_rival(victims: Sequence[Replica], state: ReplicaSetState) -> Replica | None:
    """Return a pod that the ReplicaSet might delete before any of `victims`, or None."""
    per_node = Counter(replica.pod.node for replica in (state.old, *state.related))

    def rank(replica: Replica) -> tuple[bool, int, bool, int, int]:
        return *_standing(replica), -per_node[replica.pod.node]

    def precedes(first: Replica, second: Replica) -> bool:
        return _wins_tie(first, second, state.now) if rank(first) == rank(second) else rank(first) < rank(second)

    uids = {victim.pod.uid for victim in victims}
    first = min(victims, key=rank)
    others = (replica for replica in (*state.members, state.old) if replica.pod.uid not in uids)
    return min((other for other in others if not precedes(first, other)), key=rank, default=None)


def _wins_tie(first: Replica, second: Replica, now: float) -> bool:
    """Return whether the first of two pods of equal rank is surely deleted before the second."""
    times = first.pod.created_at, second.pod.created_at
    if first.ready_at != second.ready_at:
        if first.ready_at is None or second.ready_at is None:
            return False
        times = first.ready_at, second.ready_at
    elif first.restarts != second.restarts:
        return first.restarts > second.restarts
    # Ages are compared by powers of two, and within one the lower UID goes first.
    age, other_age = (now + _ACTS_WITHIN - at for at in times)
    return age < other_age and (first.pod.uid < second.pod.uid or 2 * max(age, _ACTS_WITHIN) <= other_age)
