"""Rolls surges back, which gives a detached pod back to its ReplicaSet.

The ReplicaSet then has a pod too many, and would choose which to delete. So a rollback usually takes three steps:

1. Ask the extender or the webhook, through the record, to leave the ReplicaSet's next pod without a node.
2. Evict the replacement by name.
3. Re-attach the old pod. The ReplicaSet is then complete, or deletes its pod that has no node.

`reattach` makes the calls for one pod, and `policies/surge/undo.py` decides the exceptions. `Undoer` keeps the surge's
record in step. None of this needs a policy, so it works even when the rest of the descheduler cannot run.
"""

import logging
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final

from descheduler.evictor import AnswerKind, ApiEvictor
from descheduler.moves.surge import patches
from descheduler.records.store import RecordStore, RecordsUnreadable
from policies.drains.holds import as_record
from policies.surge import transitions
from policies.surge.transitions import surge_of
from policies.surge.undo import FailedEviction, IdleCheck, ReplicaSetState, Step, Verb, is_stray, next_step
from policies.values.drains import mark_of
from policies.values.evictions import SETTLES_AFTER, EvictionRecord
from policies.values.pods import Pod
from policies.values.surges import ROLLBACK_LASTS, Cause, Detachment, Rollback, SurgePhase
from sources.kube.api import (
    ApiError,
    Conflict,
    Forbidden,
    KubeApi,
    NotFound,
    ServerTime,
    StatusError,
    TimedApi,
    may_evict,
)
from sources.kube.decode.fields import MalformedObject
from sources.kube.holds import HoldStore
from sources.kube.leases import replicas_without_reservation
from sources.kube.rollbacks import ACKNOWLEDGED_WITHIN, acknowledgement_of
from sources.kube.surge.replicas import read_replica_set
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.undoing")
_RETRY_OVERDUE: Final = 60.0  # seconds; arbitrary: what has outlasted a deadline rarely passes soon
_FRESH_FOR: Final = 3.0  # seconds; arbitrary: less than a call that times out, during which pods may start
_POLLS: Final = 20  # for the acknowledgements. They are counted, since a process that is stopping cannot pause.


@dataclass(frozen=True, slots=True, kw_only=True)
class Reattachment:
    """What became of an attempt to give a pod back.

    `obstacle` says why the pod is still detached. `evicted` names the replacement if it was evicted. `removed` says
    why the pod itself was removed instead. If `request` is set, nothing was done yet: store it, and try again.
    """

    patched: bool = False
    obstacle: str = ""
    evicted: str = ""
    removed: str = ""
    request: Rollback | None = None


def reattach(  # noqa: PLR0913  # all but two are keywords
    api: KubeApi,
    pod: Pod,
    *,
    move: str,
    record: EvictionRecord | None,
    now: Callable[[], float],
    leads: Callable[[], bool],
    asks_first: bool = False,
    is_idle: IdleCheck | None = None,
    final: bool = False,
) -> Reattachment:
    """Evict the replacement of a pod that the surge `move` has detached, and give that pod back.

    With `asks_first`, only return the request that keeps the ReplicaSet's next pod unbound, if one is needed. With
    `final`, wait for nothing.

    Raises:
        ApiError, MalformedObject: the pod may still be detached.
    """
    evictor = ApiEvictor(api, barred=lambda: None if leads() else "the lease was lost")
    evicted = ""
    failed = None
    for attempts_left in reversed(range(patches.ATTEMPTS)):
        if (raw := patches.read_detached(api, pod, move=move)) is None:
            return Reattachment(evicted=evicted)
        state = replace(read_replica_set(api, raw, now=now()), final=final)
        step = _prepare_step(api, state, record, failed, is_idle)
        if step.verb is Verb.WAIT:
            return Reattachment(obstacle=step.why, evicted=evicted)
        old_pod_stays = step.verb in {Verb.ATTACH, Verb.EVICT_NEW}

        # Step 1 is the caller's, who then calls again.
        if old_pod_stays and asks_first and state.wanted != 0 and (owner := state.old.owner) is not None:
            patches.attach(api, raw, dry_run=True)  # if that would fail, each retry would keep new pods waiting
            request = Rollback(replica_set=f"{pod.namespace}/{owner.name}", until=now() + ROLLBACK_LASTS)
            return Reattachment(request=request)

        # Step 2: remove one of the two pods, unless the ReplicaSet can be left to do that.
        if step.verb is not Verb.ATTACH:
            if (failed := _remove(api, evictor, raw, state.old, step)) is not None:
                continue
            if not old_pod_stays:
                return Reattachment(removed=f"{'deleted' if step.verb is Verb.DELETE_OLD else 'evicted'}: {step.why}")
            evicted = step.new.name if step.new else ""

        # Step 3 follows at once: without an extender or a webhook, the ReplicaSet's next pod is about to start.
        is_stale = attempts_left > 0 and now() - state.now > _FRESH_FOR  # a slow server still gets the last attempt
        if is_stale:
            continue
        with suppress(Conflict, NotFound):
            patches.attach(api, raw)
            return Reattachment(patched=True, evicted=evicted)
    return Reattachment(obstacle=failed.why if failed else "it keeps changing", evicted=evicted)


def _prepare_step(
    api: KubeApi,
    state: ReplicaSetState,
    record: EvictionRecord | None,
    failed: FailedEviction | None,
    is_idle: IdleCheck | None,
) -> Step:
    """Return the next step that Bayplan is allowed to take. If that needs a deletion cost, set it."""
    namespace = state.old.namespace
    step = next_step(state, record, failed, is_idle=is_idle)
    if step.verb in {Verb.EVICT_NEW, Verb.EVICT_OLD} and may_evict(api, namespace) is False:
        why = f"the right to evict pods in {namespace} is missing; run `bayplan give-back`"
        failed = FailedEviction(why, lasting=True)
        step = next_step(state, record, failed)
    if step.verb is not Verb.CHEAPEN_NEW or step.new is None:
        return step
    if _cheapen(api, step.new):
        return Step(Verb.ATTACH)
    if failed is None or step.why:  # the cost was not meant to stand in for a failed eviction
        return Step(Verb.WAIT, step.why)
    return next_step(state, record, replace(failed, may_cheapen=False))


def _cheapen(api: KubeApi, pod: Pod) -> bool:
    """Give a pod the lowest deletion cost, and return whether that was allowed."""
    try:
        patches.cheapen(api, pod)
    except StatusError as error:
        _LOG.debug("failed to set the deletion cost of %s: %s", pod, error)
        return False
    return True


def _remove(api: KubeApi, evictor: ApiEvictor, raw: patches.RawPod, old: Pod, step: Step) -> FailedEviction | None:
    """Evict or delete the pod that a step names. Return why that failed, or None."""
    if step.verb is Verb.EVICT_NEW and step.new is not None:
        patches.attach(api, raw, dry_run=True)  # if that would fail, each retry would cost another replacement
        pod, answer = step.new, evictor.evict_replacement(step.new)
    elif step.verb is Verb.EVICT_OLD:
        pod, answer = old, evictor.evict_detached(old, replacement=step.new)
    else:
        pod, answer = old, evictor.delete_orphan(old, version=raw["metadata"]["resourceVersion"])
    if answer.kind is not AnswerKind.ACCEPTED:
        return FailedEviction(f"{pod.name} could not be removed: {answer}", lasting=answer.kind is AnswerKind.FORBIDDEN)
    _LOG.info("removed %s: %s", pod, step.why or "its surge is rolled back")
    return None


def is_acknowledged(api: KubeApi, namespace: str, pod_uid: str, *, now: float) -> bool:
    """Return whether every live replica of the extender or the steering webhook knows of a pod's rollback."""
    return not replicas_without_reservation(api, namespace, acknowledgement_of(pod_uid), now=now)


class Undoer:
    """Undoes surges and updates their eviction records, which are in `namespace`.

    `stalled` says, by a pod's UID, why the last attempt left it detached. `last_seen` stands in for a record or hold
    that is gone, and tells the replacement from its siblings. With `is_idle`, a rollback waits for a worker's task.
    With `final`, it waits for nothing.
    """

    def __init__(  # noqa: PLR0913  # its collaborators
        self,
        api: KubeApi,
        *,
        record_store: RecordStore,
        clock: Clock,
        namespace: str,
        leads: Callable[[], bool],
        pause: Callable[[float], object] = time.sleep,
        is_idle: IdleCheck | None = None,
        final: bool = False,
    ) -> None:
        self._is_idle = is_idle
        self._final = final
        self._pause = pause
        self._server_time = ServerTime(clock)
        self._api = TimedApi(api, self._server_time)
        self._record_store = record_store
        self._namespace = namespace
        self._leads = leads
        self.stalled: dict[str, str] = {}
        self.last_seen: dict[str, EvictionRecord] = {}
        self._next_attempts: dict[str, float] = {}

    def give_back(self, record: EvictionRecord, cause: Cause, message: str) -> EvictionRecord:
        """Undo a surge. If its pod cannot be given back, the surge stays open in the GivingBack phase."""
        if not record.surging:
            self._restore_stray(_pod_of(record), move=self._mark(record), record=record)
            return record
        giving_back = record if _is_giving_back(record) else transitions.giving_back(record, cause, message)
        return self._roll_back(record, giving_back)

    def _roll_back(self, record: EvictionRecord, updated: EvictionRecord) -> EvictionRecord:
        """Store `updated`, which is in the phase GivingBack. Then re-attach the pod, and store how that went."""
        stored = self._store(record, updated)
        was_overtaken = stored.resource_version != record.resource_version and not _is_giving_back(stored)
        if stored.surging and was_overtaken:  # another process has written first
            surge = surge_of(updated)
            updated = transitions.giving_back(stored, surge.cause or Cause.HALTED, surge.message)
            stored = self._store(stored, updated)

        # The pod is given back even if the record could not be written, as that makes its eviction fail.
        stored, result = self._restore_recorded(_pod_of(updated), move=self._mark(record), record=stored)
        if not stored.surging:  # somebody has ended the surge meanwhile
            return self._store(stored, _with_request(stored, None))
        if result is None:  # the next call tries again
            return stored

        if not _is_giving_back(stored):
            updated = transitions.in_phase(updated, SurgePhase.GIVING_BACK, called_at=surge_of(stored).called_at)
        updated = replace(updated, resource_version=stored.resource_version, at=stored.at)
        return self._store(stored, self._after_attempt(updated, result))

    def _after_attempt(self, record: EvictionRecord, result: Reattachment) -> EvictionRecord:
        """Return the record in GivingBack if the pod is still detached, and otherwise in its final phase."""
        record = transitions.after_undoing(record, obstacle=result.obstacle, evicted=result.evicted)
        if result.obstacle:
            return record
        if result.removed:
            record = transitions.giving_back(record, Cause.POD_ENDED, f"the pod was {result.removed}")
            return transitions.ended(record, SurgePhase.ABANDONED, now=self._server_time.latest())
        return transitions.ended(record, SurgePhase.UNDONE, now=self._server_time.latest())

    def give_back_all(self, message: str, *, only_own: bool = False) -> tuple[list[Pod], list[Pod]]:
        """Undo every surge in the cluster. Unless `only_own` is set, that includes those of other installations.

        Return two lists: the pods that were reattached and the pods that are still detached.

        Raises:
            ApiError: the pods could not be listed.
        """
        before = self._list_detached(only_own=only_own)
        records = self._read_records() or {}
        marked = {pod.detached.move for pod in before if pod.detached}
        for move, record in records.items():
            if record.surging and move not in marked:
                self.give_back(record, Cause.HALTED, message)
        for pod in youngest_first(before):
            move = pod.detached.move if pod.detached else ""
            if move in records and records[move].surging:
                self.give_back(records[move], Cause.HALTED, message)
            else:
                self._restore_stray(pod, move=move, record=records.get(move))
        left = self._list_detached(only_own=only_own)
        return [pod for pod in before if pod.uid not in {other.uid for other in left}], left

    def _list_detached(self, *, only_own: bool) -> list[Pod]:
        pods = patches.list_detached(self._api)
        return [pod for pod in pods if not only_own or (pod.detached and pod.detached.namespace == self._namespace)]

    def give_back_unrecorded(self, pod: Pod) -> bool:
        """Reattach a pod whose record or hold has been deleted, and return whether that was done."""
        result = self._restore(pod, move=pod.detached.move if pod.detached else "", record=self.last_seen.get(pod.uid))
        return result is not None and result.patched

    def sweep(self, pods: Iterable[Pod], *, halted: bool = False) -> list[Pod]:
        """Reattach the given pods that belong to no unfinished surge, and return the reattached pods.

        `halted` means that no surge may continue, so pods are reattached even if the records cannot be read.
        """
        pods = youngest_first(pods)
        if not pods or not self._leads():
            return []
        records = self._read_records()  # after the pods: a record is written before its pod is marked
        known = records or {}
        moving = None if records is None and not halted else {mark for mark, record in known.items() if record.surging}
        given_back = []
        for pod in pods:
            marks = pod.detached
            if marks is None:
                continue
            stray = is_stray(marks, moving, namespace=self._namespace, now=self._server_time.now())
            result = self._restore_stray(pod, move=marks.move, record=known.get(marks.move)) if stray else None
            if result is not None and result.patched:
                _LOG.warning("reattached %s, which was detached but not part of any surge", pod)
                given_back.append(pod)
        return given_back

    def _read_records(self) -> dict[str, EvictionRecord] | None:
        """Return the records by the mark that their pods get, or None if they cannot be read."""
        try:
            return {self._mark(record): record for record in self._record_store.read().records}
        except RecordsUnreadable:
            return None

    def _restore_stray(self, pod: Pod, *, move: str, record: EvictionRecord | None) -> Reattachment | None:
        """Reattach a pod whose record has ended, or is gone."""
        if record is None or record.surge is None:
            return self._restore(pod, move=move, record=self._read_hold(pod, move) or self.last_seen.get(pod.uid))
        record, result = self._restore_recorded(pod, move=move, record=record)
        self._store(record, _with_request(record, None))
        return result

    def _read_hold(self, pod: Pod, move: str) -> EvictionRecord | None:
        """Return a drain's surge as a record, which tells its replacement from other pods. Not every account may."""
        if move != mark_of(pod.uid, namespace=self._namespace):
            return None
        try:
            hold = HoldStore(self._api, self._namespace).find(pod.uid)
        except ApiError, MalformedObject:
            return None
        return as_record(hold) if hold and hold.started_at else None

    def _restore_recorded(
        self, pod: Pod, *, move: str, record: EvictionRecord
    ) -> tuple[EvictionRecord, Reattachment | None]:
        """Reattach a pod, with step 1 if that is needed. Return the stored record and what became of the pod."""
        asked = surge_of(record).rollback
        lapsed = asked is None or self._server_time.now() >= asked.until
        result = self._restore(pod, move=move, record=record, asks_first=lapsed)
        if result is None or result.request is None:
            return record, result
        record = self._store(record, _with_request(record, result.request))
        if surge_of(record).rollback:  # the request was stored
            self._await_acknowledgement(pod)
        return record, self._restore(pod, move=move, record=record)

    def _await_acknowledgement(self, pod: Pod) -> None:
        for _ in range(_POLLS):
            if is_acknowledged(self._api, self._namespace, pod.uid, now=self._server_time.now()):
                return
            self._pause(ACKNOWLEDGED_WITHIN / _POLLS)

    def _restore(
        self, pod: Pod, *, move: str, record: EvictionRecord | None, asks_first: bool = False
    ) -> Reattachment | None:
        """Reattach a pod. Return None if a request failed, or it is too early to try again."""
        now = self._server_time.now()
        if now < self._next_attempts.get(pod.uid, 0.0) or self._is_left_to_drain(pod, move):
            return None
        self._next_attempts.pop(pod.uid, None)
        try:
            result = reattach(
                self._api,
                pod,
                move=move,
                record=record,
                now=self._server_time.now,
                leads=self._leads,
                asks_first=asks_first,
                is_idle=self._is_idle,
                final=self._final,
            )
        except Forbidden as error:
            result = Reattachment(obstacle=f"a request was refused: {error}")
        except (ApiError, MalformedObject) as error:
            _LOG.warning("failed to give back %s: %s", pod, error)
            return None
        if result.request is None:
            self._note_obstacle(pod, result.obstacle, record, now=now)
        return result

    def _note_obstacle(self, pod: Pod, obstacle: str, record: EvictionRecord | None, *, now: float) -> None:
        """Log a new obstacle. If the same one outlasts the deadline, try less often."""
        before = self.stalled.pop(pod.uid, "")
        if not obstacle:
            return
        self.stalled[pod.uid] = obstacle
        if obstacle != before:
            _LOG.warning("%s stays detached: %s", pod, obstacle)
        elif record and record.surge and now >= record.surge.deadline:
            settles_in = record.surge.called_at + SETTLES_AFTER - now
            self._next_attempts[pod.uid] = now + (settles_in if 0 < settles_in < _RETRY_OVERDUE else _RETRY_OVERDUE)

    def _is_left_to_drain(self, _pod: Pod, _move: str) -> bool:
        """Return whether a held eviction counts on a pod's replacement. Without a policy, none does."""
        return False

    def _store(self, record: EvictionRecord, updated: EvictionRecord) -> EvictionRecord:
        """Write the updated record, unless someone else has changed it. Return the stored record."""
        if updated == record:
            return record
        try:
            return self._record_store.update(updated)
        except NotFound:
            # Its pod, if still marked, is found by `sweep`.
            gone = transitions.giving_back(record, Cause.HALTED, "the record was deleted")
            return transitions.ended(gone, SurgePhase.UNDONE, now=self._server_time.now())
        except ApiError as error:
            _LOG.warning("failed to update record %s: %s", record.name, error)
        try:
            return next((stored for stored in self._record_store.read().records if stored.name == record.name), record)
        except RecordsUnreadable:
            return record

    def _mark(self, record: EvictionRecord) -> str:
        return f"{self._namespace}/{record.name}"


def youngest_first(pods: Iterable[Pod]) -> list[Pod]:
    """Put a detached replacement before the pod that it replaces."""
    return sorted(pods, key=lambda pod: -pod.created_at)


def _with_request(record: EvictionRecord, request: Rollback | None) -> EvictionRecord:
    return replace(record, surge=replace(surge_of(record), rollback=request))


def _is_giving_back(record: EvictionRecord) -> bool:
    return surge_of(record).phase is SurgePhase.GIVING_BACK


def _pod_of(record: EvictionRecord) -> Pod:
    """Return a record's pod, with the deadline that its surge has marked it with."""
    surge = record.surge
    marks = (
        Detachment(template_hash="", deadline=surge.deadline)
        if surge and surge.cause is not Cause.NOT_DETACHED
        else None
    )
    return Pod(namespace=record.namespace, name=record.pod, uid=record.pod_uid, detached=marks)
