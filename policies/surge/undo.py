"""Decides the next step of a rollback. docs/design/moves.md gives an outline.

A ReplicaSet that gets a pod back may have one too many, and chooses which to delete. That choice is certain only if it
has a pod without a node. So the replacement is evicted by name first, and the ReplicaSet's next pod is kept unbound.
"""

import math
from collections.abc import Callable, Container
from dataclasses import dataclass, replace
from enum import Enum, auto

from policies.eviction.checks.pod import veto_since_decision
from policies.values.evictions import CLOCKS_APART, SETTLES_AFTER, EvictionRecord
from policies.values.formatting import format_count
from policies.values.pods import MOVE_FOR_LOAD, Phase, Pod
from policies.values.steering import STEERED_TO
from policies.values.surges import Cause, Detachment

type IdleCheck = Callable[[Pod, float], bool]
"""Measures whether a worker is idle at a time."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplicaSetState:
    """A detached pod and the ReplicaSet that would adopt it.

    `members` are that ReplicaSet's live pods, and `surging` its other detached pods. `wanted` is None if it could not
    be read. The same goes for `size`, the whole workload's replicas. `ready` counts the attached Ready pods of all
    revisions, of which a rollout keeps `least`. `opt_in` is the workload's `move-for-load` annotation. `final` means
    that nobody will try again.
    """

    old: Pod
    now: float
    members: tuple[Pod, ...] = ()
    surging: tuple[Pod, ...] = ()
    wanted: int | None = None
    size: int | None = None
    ready: int = 0
    least: int = 0
    opt_in: str = ""
    final: bool = False

    @property
    def surplus(self) -> int:
        """How many pods the ReplicaSet would delete if it got the old pod back now."""
        return 1 if self.wanted is None else len(self.members) + 1 - self.wanted


class Verb(Enum):
    """What a rollback does next."""

    WAIT = auto()
    ATTACH = auto()
    EVICT_NEW = auto()  # and re-attach the old pod at once
    CHEAPEN_NEW = auto()  # give it the lowest deletion cost, and re-attach the old pod at once
    EVICT_OLD = auto()
    DELETE_OLD = auto()


@dataclass(frozen=True, slots=True)
class Step:
    """The next step of a rollback. `why` explains a wait, or the old pod's removal. `new` is the replacement."""

    verb: Verb
    why: str = ""
    new: Pod | None = None


@dataclass(frozen=True, slots=True)
class FailedEviction:
    """Why the eviction of the last step has failed. It is `lasting` if a retry would not help.

    `may_cheapen` is False if a deletion cost cannot take the eviction's place.
    """

    why: str
    lasting: bool = False
    may_cheapen: bool = True


def is_stray(marks: Detachment, moving: Container[str] | None, *, namespace: str, now: float) -> bool:
    """Return whether a detached pod no longer belongs to an ongoing move.

    `moving` names the ongoing moves of this Bayplan installation, or is None if they are unknown. A move that cannot be
    looked up, for example because another installation started it, counts as ongoing until its deadline.
    """
    if moving is not None and marks.namespace in {namespace, ""}:
        return marks.move not in moving
    return now >= marks.deadline


def next_step(
    state: ReplicaSetState,
    record: EvictionRecord | None,
    failed: FailedEviction | None = None,
    *,
    is_idle: IdleCheck | None = None,
) -> Step:
    """Return how to go on with a rollback. `record` is the surge's, as it is stored.

    Without `is_idle`, a rollback does not wait for tasks to end.
    """
    step = _next_safe_step(state, record, failed, is_idle)
    # The ReplicaSet deletes an unready pod before a Ready one. That is better than a pod that stays detached for ever.
    return Step(Verb.ATTACH) if state.final and step.verb is Verb.WAIT else step


def _next_safe_step(
    state: ReplicaSetState, record: EvictionRecord | None, failed: FailedEviction | None, is_idle: IdleCheck | None
) -> Step:
    if _is_orphan(state.old):
        return _next_step_of_orphan(state, record)
    if (settled := _without_surplus(state)) is None:
        return Step(Verb.WAIT, "its ReplicaSet has yet to delete another pod")
    new = _find_replacement(settled, record)
    if why := _why_newer_goes_first(settled, new, record) or _why_rollout_is_short(settled, new):
        return Step(Verb.WAIT, why)
    # Without a replacement the ReplicaSet has room, or its owner has scaled it down and so asked for a deletion.
    if new is None or state.wanted == 0 or settled.surplus <= 0:
        return Step(Verb.ATTACH)
    step = _choose_eviction(settled, new, record)
    worker = _worker_at_risk(step, settled, record)
    is_protected = worker is not None and worker.annotations.get(MOVE_FOR_LOAD, state.opt_in) != "true"
    if worker and is_protected and is_idle is not None and not is_idle(worker, state.now):
        step = Step(Verb.WAIT, f"{worker.name} may have taken a task, and is not yet measured to be idle")
    if step.verb is not Verb.WAIT and failed is not None:
        step = _without_eviction(settled, new, record, failed)
    # A named replacement goes in any case: it may be the reason for the rollback, or be about to get a node.
    evicts_named = step.verb is Verb.EVICT_NEW and _is_named(new, record)
    has_unbound = any(pod.node is None for pod in settled.members)
    return Step(Verb.ATTACH) if has_unbound and not evicts_named else step


def _is_orphan(pod: Pod) -> bool:
    """Return whether a detached pod outlives its ReplicaSet only because its workload was made its controller."""
    return pod.detached is not None and pod.detached.controlled and pod.owner is None


def _next_step_of_orphan(state: ReplicaSetState, record: EvictionRecord | None) -> Step:
    """Kubernetes would have deleted the pod with its ReplicaSet, whatever its PDB and its annotations say."""
    if state.ready >= (1 if state.size is None else state.size) or _is_overdue(state, record):
        return Step(Verb.DELETE_OLD, "its ReplicaSet is gone")
    return Step(Verb.WAIT, "its ReplicaSet is gone, and its workload's new pods are not all Ready")


def _without_surplus(state: ReplicaSetState) -> ReplicaSetState | None:
    """Leave out the pods that the ReplicaSet is about to delete anyway. Return None if they are not certain."""
    count = max(0, state.surplus - 1)
    pods = sorted(state.members, key=_standing)
    certain = state.wanted == 0 or all(pod.phase is Phase.PENDING for pod in pods[:count])
    return replace(state, members=tuple(pods[count:])) if certain else None


def _why_newer_goes_first(state: ReplicaSetState, new: Pod | None, record: EvictionRecord | None) -> str | None:
    """Name a pod that may be the replacement, and that a drain has detached in turn. Its own replacement must stay.

    The record may name that second replacement by mistake, so a detached pod that is older than the named one counts.
    """
    if record is None or record.surge is None or state.wanted == 0:
        return None
    since = record.surge.started_at // 1 - CLOCKS_APART
    until = new.created_at if new and _is_named(new, record) else math.inf
    younger = (pod for pod in state.surging if pod.created_at > state.old.created_at)  # no two wait for each other
    pod = next((pod for pod in younger if since <= pod.created_at < until), None)
    return None if pod is None else f"the newer pod {pod.name} is detached too, and must leave or be re-attached first"


def _why_rollout_is_short(state: ReplicaSetState, new: Pod | None) -> str | None:
    """Return a message if a Ready pod would go, although a rollout has lost one for which it shrank the ReplicaSet."""
    marks = state.old.detached
    if marks is None or state.now >= marks.deadline or state.wanted is None or not state.old.ready:
        return None
    if state.wanted >= (state.size or 0) or state.surplus <= 0 or state.ready >= state.least:
        return None
    costs_ready = new.ready if new else all(pod.ready for pod in state.members)
    return f"its rollout needs {format_count(state.least, 'Ready pod')}" if costs_ready else None


def _choose_eviction(state: ReplicaSetState, new: Pod, record: EvictionRecord | None) -> Step:
    """Return which of the move's two pods is evicted, or why neither may be yet."""
    old = state.old
    surge = None if record is None else record.surge
    overdue = _is_overdue(state, record)
    if new.ready and not old.ready and not (surge and surge.cause is Cause.OTHER_VERSION):
        goes = not _has_veto(old) and (overdue or (surge is not None and surge.cause is Cause.POD_ENDED))
        return Step(Verb.EVICT_OLD if goes else Verb.WAIT, f"it is not Ready, and {new.name} serves in its place", new)
    if _has_veto(new) and not (surge and _has_veto(old)):  # if both have one, it does not say which should stay
        why = f"an annotation forbids the eviction of {new.name}"
        if not overdue or _has_veto(old):
            return Step(Verb.WAIT, why)
        if new.ready or surge is None:  # without a record, it may not be the replacement
            return Step(Verb.EVICT_OLD, why, new)
    if surge is not None and state.now < surge.called_at + SETTLES_AFTER:  # then both pods might go
        return _despite_own_eviction(state, new)
    return Step(Verb.EVICT_NEW, new=new)


def _despite_own_eviction(state: ReplicaSetState, new: Pod) -> Step:
    """Re-attaching makes an unanswered eviction fail, but the ReplicaSet must be sure to take the replacement."""
    others = [pod for pod in (state.old, *state.members) if pod is not new]
    if all(_standing(new) < _standing(pod) for pod in others):
        return Step(Verb.ATTACH)
    is_alone = others == [state.old] and _standing(new) == _standing(state.old) and not _has_veto(new)
    return Step(Verb.CHEAPEN_NEW if is_alone else Verb.WAIT, "its own eviction may still arrive", new)


def _worker_at_risk(step: Step, state: ReplicaSetState, record: EvictionRecord | None) -> Pod | None:
    """Return the worker that a step would evict. No deadline ends the wait for its task."""
    if record is None or record.surge is None or not record.is_worker or state.final:
        return None
    if step.verb is Verb.EVICT_OLD:
        return state.old
    # One that runs another version has just started, and should take no task at all.
    may_work = step.new is not None and step.new.ready and record.surge.cause is not Cause.OTHER_VERSION
    return step.new if step.verb is Verb.EVICT_NEW and may_work else None


def _without_eviction(state: ReplicaSetState, new: Pod, record: EvictionRecord | None, failed: FailedEviction) -> Step:
    """Leave the choice to the ReplicaSet only if it would take one of the move's own pods."""
    pods = (state.old, *state.members)
    lowest = min(map(_standing, pods))
    exposed = [pod for pod in pods if _standing(pod) == lowest and pod is not new]
    is_due = failed.lasting or _is_overdue(state, record)
    # A pod that fails its probe at that moment would go instead. If the old pod has a veto too, all pods may have one.
    risks_veto = any(map(_has_veto, state.members)) and not _has_veto(state.old)
    if is_due and failed.may_cheapen and _standing(new) == lowest and not (_has_veto(new) or risks_veto):
        return Step(Verb.CHEAPEN_NEW, new=new)  # among pods of equal standing, the ReplicaSet goes by the cost
    harmless = is_due and all(pod is state.old for pod in exposed)
    vetoed = any(map(_has_veto, exposed)) or (new.ready and risks_veto)
    return Step(Verb.ATTACH) if harmless and not vetoed else Step(Verb.WAIT, failed.why)


def _find_replacement(state: ReplicaSetState, record: EvictionRecord | None) -> Pod | None:
    """Return the surge's replacement. Unless a record names it, it is taken to be the youngest pod."""
    if record is None or record.surge is None:
        return _youngest(state)
    since = record.surge.started_at // 1 - (0 if record.verification.replacement_uid else CLOCKS_APART)
    new = (pod for pod in state.members if _is_named(pod, record) or pod.created_at >= since)

    def rank(pod: Pod) -> tuple[bool, bool, float, bool, float]:
        return _is_named(pod, record), pod.annotations.get(STEERED_TO, "") == record.destination, *_youth(pod)

    found = max(new, key=rank, default=None)
    # Unless the owner has scaled down, a surplus is then the replacement of an earlier surge, which was left in place.
    is_left_over = found is None and state.wanted == state.size == record.surge.replicas
    return _youngest(state) if is_left_over and state.surplus > 0 else found


def _youngest(state: ReplicaSetState) -> Pod | None:
    return max((pod for pod in state.members if pod.created_at >= state.old.created_at), key=_youth, default=None)


def _is_named(pod: Pod, record: EvictionRecord | None) -> bool:
    return record is not None and pod.uid == record.verification.replacement_uid


def _youth(pod: Pod) -> tuple[float, bool, float]:
    """Order pods by creation. That has whole seconds, so within one the pod that is least far along is the youngest."""
    return pod.created_at, not pod.ready, pod.bound_at or math.inf


def _standing(pod: Pod) -> tuple[bool, bool, bool]:
    """Return what a ReplicaSet looks at first. It deletes the pod with the lowest standing."""
    return pod.node is not None, pod.phase is not Phase.PENDING, pod.ready


def _is_overdue(state: ReplicaSetState, record: EvictionRecord | None) -> bool:
    marks = record.surge if record and record.surge else state.old.detached
    return state.final or state.now >= (marks.deadline if marks else 0.0)


def _has_veto(pod: Pod) -> bool:
    return veto_since_decision(pod.annotations, pod.annotations) is not None
