"""Reattaches detached pods to their ReplicaSets.

`policies/surge/undo.py` says when that is safe. This needs no policy, so it works even when the rest of the
descheduler cannot run.
"""

import logging
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final

from descheduler.evictor import AnswerKind, ApiEvictor
from descheduler.ledger.store import LedgerStore, LedgerUnreadable
from descheduler.moves.surge import patches
from policies.surge import state_machine
from policies.surge.state_machine import surge_of
from policies.surge.undo import ReplicaSetState, Risk, find_risk, is_orphan, why_orphan_stays
from policies.values.evictions import EvictionRecord
from policies.values.pods import Pod
from policies.values.surges import Cause, Detachment, SurgePhase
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
from sources.kube.surge.replicas import read_replica_set
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.undoing")
_ORPHAN: Final = "its ReplicaSet is gone"
_RETRY_OVERDUE: Final = 60.0  # seconds; arbitrary: what has outlasted a deadline rarely passes soon
_PREDICTION_HOLDS: Final = 3.0  # seconds; arbitrary: less than a call that times out, during which pods may start


@dataclass(frozen=True, slots=True, kw_only=True)
class Reattachment:
    """What became of an attempt to give a pod back.

    `obstacle` says why the pod is still detached. `evicted` names the replacement if it had to be evicted first.
    `removed` says why the pod itself was evicted instead.
    """

    patched: bool = False
    obstacle: str = ""
    evicted: str = ""
    removed: str = ""


def reattach(
    api: KubeApi,
    pod: Pod,
    *,
    move: str,
    record: EvictionRecord | None,
    now: Callable[[], float],
    leads: Callable[[], bool],
) -> Reattachment:
    """Give back a pod that the surge `move` has detached, unless its ReplicaSet might then delete the wrong pod.

    Raises:
        ApiError, MalformedObject: the pod may still be detached.
    """
    evicted = ""
    evictor = ApiEvictor(api, barred=lambda: None if leads() else "the lease was lost")
    remedy_failed = False
    for left in reversed(range(patches.ATTEMPTS)):
        raw = patches.read_detached(api, pod, move=move)
        if raw is None:
            return Reattachment(evicted=evicted)
        state = read_replica_set(api, raw, now=now())
        if is_orphan(state.old.pod):
            return _remove_orphan(api, state, evictor)
        if (risk := find_risk(state, record)) is not None and not (risk.slight and remedy_failed):
            patches.attach(api, raw, dry_run=True)  # or each retry would cost another replacement
            remedied = _remedy(api, risk, evictor)
            if remedied.removed or (remedied.obstacle and not risk.slight):
                return remedied
            evicted = remedied.evicted or evicted
            if left and remedied.obstacle:  # only a fresh prediction protects the other pods now
                remedy_failed = True
                continue
        if left and now() - state.now > _PREDICTION_HOLDS:  # the last attempt goes on, or a slow server would get none
            continue
        # At once, before the ReplicaSet's next pod can start.
        with suppress(Conflict, NotFound):
            patches.attach(api, raw)
            return Reattachment(patched=True, evicted=evicted)
    return Reattachment(obstacle="it keeps changing")


def _remove_orphan(api: KubeApi, state: ReplicaSetState, evictor: ApiEvictor) -> Reattachment:
    why = why_orphan_stays(state)
    result = Reattachment(obstacle=f"{_ORPHAN}, and {why}") if why else _remove(api, state.old.pod, evictor, _ORPHAN)
    if result.obstacle and state.size == 0:  # no other pod will ever satisfy a PDB
        return Reattachment(obstacle=f"{result.obstacle}; its workload is scaled to zero, so delete the pod")
    return result


def _remedy(api: KubeApi, risk: Risk, evictor: ApiEvictor) -> Reattachment:
    if _cheapen(api, risk):
        return Reattachment()
    if risk.evict is not None and risk.evict.detached is not None:
        return _remove(api, risk.evict, evictor, risk.message)
    if risk.evict is None or may_evict(api, risk.evict.namespace) is False:
        return Reattachment(obstacle=risk.message)
    answer = evictor.evict(risk.evict)
    if answer.kind is not AnswerKind.ACCEPTED:
        return Reattachment(obstacle=f"{risk.message}, which could not be evicted: {answer}")
    _LOG.info("evicted the replacement %s, to undo its surge", risk.evict)
    return Reattachment(evicted=risk.evict.name)


def _remove(api: KubeApi, pod: Pod, evictor: ApiEvictor, why: str) -> Reattachment:
    """Evict a detached pod that Kubernetes would delete if it were attached."""
    if may_evict(api, pod.namespace) is False:
        return Reattachment(obstacle=f"{why}, and the right to evict it is missing")
    answer = evictor.evict_detached(pod, replacement=None)
    if answer.kind is not AnswerKind.ACCEPTED:
        return Reattachment(obstacle=f"{why}, and it could not be evicted: {answer}")
    _LOG.info("evicted %s: %s", pod, why)
    return Reattachment(removed=why)


def _cheapen(api: KubeApi, risk: Risk) -> bool:
    """Return whether a deletion cost has made the replacement the ReplicaSet's choice."""
    if risk.cheapen is None:
        return False
    try:
        patches.cheapen(api, risk.cheapen)
    except StatusError as error:
        _LOG.debug("failed to set the deletion cost of %s: %s", risk.cheapen, error)
        return False
    return True


class Undoer:
    """Undoes surges and updates their eviction records, which are in `namespace`.

    `stalled` says, by a pod's UID, why the last attempt left it detached.
    """

    def __init__(
        self, api: KubeApi, *, ledger_store: LedgerStore, clock: Clock, namespace: str, leads: Callable[[], bool]
    ) -> None:
        self._server_time = ServerTime(clock)
        self._api = TimedApi(api, self._server_time)
        self._ledger_store = ledger_store
        self._namespace = namespace
        self._leads = leads
        self.stalled: dict[str, str] = {}
        self._next_attempts: dict[str, float] = {}

    def give_back_all(self, message: str) -> tuple[list[Pod], list[Pod]]:
        """Undo every surge in the cluster, including surges that other Bayplan installations started.

        Return two lists: the pods that were reattached and the pods that are still detached.

        Raises:
            ApiError: the pods could not be listed.
        """
        before = patches.list_detached(self._api)
        records = self._read_records() or {}
        marked = {pod.detached.move for pod in before if pod.detached}
        for move, record in records.items():
            if record.surging and move not in marked:
                self.give_back(record, Cause.HALTED, message)
        for pod in _youngest_first(before):
            move = pod.detached.move if pod.detached else ""
            if move in records and records[move].surging:
                self.give_back(records[move], Cause.HALTED, message)
            else:
                self._restore(pod, move=move, record=records.get(move))
        left = patches.list_detached(self._api)
        return [pod for pod in before if pod.uid not in {other.uid for other in left}], left

    def give_back(self, record: EvictionRecord, cause: Cause, message: str) -> EvictionRecord:
        """Undo a surge. If its pod cannot be given back, the surge stays open in the GivingBack phase."""
        if not record.surging:
            self._restore(_pod_of(record), move=self._mark(record), record=record)
            return record
        return self._undo(
            record, record if _is_giving_back(record) else state_machine.giving_back(record, cause, message)
        )

    def _undo(self, record: EvictionRecord, step: EvictionRecord) -> EvictionRecord:
        # The pod is given back even if the record cannot be written, as that fences the eviction.
        stored = self._store(record, step)
        if stored.surging and stored.resource_version != record.resource_version and not _is_giving_back(stored):
            surge = surge_of(step)  # another process has written first
            step = state_machine.giving_back(stored, surge.cause or Cause.HALTED, surge.message)
            stored = self._store(stored, step)
        result = self._restore(_pod_of(step), move=self._mark(record), record=stored)
        if result is None or not stored.surging:
            return stored
        if not _is_giving_back(stored):
            step = state_machine.in_phase(step, SurgePhase.GIVING_BACK, called_at=surge_of(stored).called_at)
        step = replace(step, resource_version=stored.resource_version, at=stored.at)
        step = state_machine.after_undoing(step, obstacle=result.obstacle, evicted=result.evicted)
        if result.obstacle:
            return self._store(stored, step)
        if result.removed:
            step = state_machine.giving_back(step, Cause.POD_ENDED, f"the pod was evicted: {result.removed}")
            return self._store(stored, state_machine.ended(step, SurgePhase.ABANDONED, now=self._server_time.latest()))
        return self._store(stored, state_machine.ended(step, SurgePhase.UNDONE, now=self._server_time.latest()))

    def sweep(self, pods: Iterable[Pod], *, halted: bool = False) -> list[Pod]:
        """Reattach the given pods that belong to no unfinished surge, and return the reattached pods.

        `halted` means that no surge may continue, so pods are reattached even if the ledger cannot be read.
        """
        pods = _youngest_first(pods)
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
            stray = state_machine.is_stray(marks, moving, namespace=self._namespace, now=self._server_time.now())
            result = self._restore(pod, move=marks.move, record=known.get(marks.move)) if stray else None
            if result is not None and result.patched:
                _LOG.warning("reattached %s, which was detached but not part of any surge", pod)
                given_back.append(pod)
        return given_back

    def _read_records(self) -> dict[str, EvictionRecord] | None:
        """Return the records by the mark that their pods get, or None if they cannot be read."""
        try:
            return {self._mark(record): record for record in self._ledger_store.read().records}
        except LedgerUnreadable:
            return None

    def _restore(self, pod: Pod, *, move: str, record: EvictionRecord | None) -> Reattachment | None:
        """Reattach a pod. Return None if a request failed, or it is too early to try again."""
        now = self._server_time.now()
        if now < self._next_attempts.get(pod.uid, 0.0) or self._is_left_to_drain(pod, move):
            return None
        self._next_attempts.pop(pod.uid, None)
        before = self.stalled.pop(pod.uid, "")
        try:
            result = reattach(self._api, pod, move=move, record=record, now=self._server_time.now, leads=self._leads)
        except Forbidden as error:
            result = Reattachment(obstacle=f"a request was refused: {error}")
        except (ApiError, MalformedObject) as error:
            _LOG.warning("failed to give back %s: %s", pod, error)
            return None
        if result.obstacle:
            self.stalled[pod.uid] = result.obstacle
            if result.obstacle == before and record and record.surge and now >= record.surge.deadline:
                self._next_attempts[pod.uid] = now + _RETRY_OVERDUE
            if result.obstacle != before:
                _LOG.warning("%s stays detached: %s", pod, result.obstacle)
        return result

    def _is_left_to_drain(self, _pod: Pod, _move: str) -> bool:
        """Return whether a held eviction counts on a pod's replacement. Without a policy, none does."""
        return False

    def _store(self, record: EvictionRecord, step: EvictionRecord) -> EvictionRecord:
        """Write `step`, the updated record, unless someone else has changed the record. Return the stored record."""
        if step == record:
            return record
        try:
            return self._ledger_store.update(step)
        except NotFound:
            # Its pod, if still marked, is found by `sweep`.
            gone = state_machine.giving_back(record, Cause.HALTED, "the record was deleted")
            return state_machine.ended(gone, SurgePhase.UNDONE, now=self._server_time.now())
        except ApiError as error:
            _LOG.warning("failed to update record %s: %s", record.name, error)
        try:
            return next((stored for stored in self._ledger_store.read().records if stored.name == record.name), record)
        except LedgerUnreadable:
            return record

    def _mark(self, record: EvictionRecord) -> str:
        return f"{self._namespace}/{record.name}"


def _youngest_first(pods: Iterable[Pod]) -> list[Pod]:
    """Put a detached replacement before the pod that it replaces."""
    return sorted(pods, key=lambda pod: -pod.created_at)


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
