"""Reattaches detached pods to their ReplicaSets.

This needs no policy, so it works even when the rest of the descheduler cannot run.
"""

import logging
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import replace
from typing import Final

from descheduler.ledger.keeper import LedgerKeeper, LedgerUnreadable
from descheduler.moves import detaching
from policies.eviction import moves
from policies.eviction.moves import surge_of
from policies.values.evictions import EvictionRecord
from policies.values.pods import Pod
from policies.values.surges import Cause, SurgePhase
from sources.kube.api import ApiError, KubeApi, NotFound, ServerTime, TimedApi
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.undoing")


class Undoer:
    """Undoes surges and updates their eviction records, which are in `namespace`."""

    def __init__(
        self, api: KubeApi, *, keeper: LedgerKeeper, clock: Clock, namespace: str, leads: Callable[[], bool]
    ) -> None:
        self._server_time = ServerTime(clock)
        self._api = TimedApi(api, self._server_time)
        self._keeper = keeper
        self._namespace = namespace
        self._leads = leads

    def give_back_all(self, message: str) -> tuple[list[Pod], list[Pod]]:
        """Undo every surge in the cluster, including surges that other Bayplan installations started.

        Return two lists: the pods that were reattached and the pods that are still detached.

        Raises:
            ApiError: the pods could not be listed.
        """
        before = detaching.list_detached(self._api)
        with suppress(LedgerUnreadable):
            for record in self._keeper.read().records:
                if record.surging:
                    self.give_back(record, Cause.HALTED, message)
        for pod in before:
            self._restore(pod, move=pod.detached.move if pod.detached else "")
        left = detaching.list_detached(self._api)
        return [pod for pod in before if pod.uid not in {other.uid for other in left}], left

    def give_back(self, record: EvictionRecord, cause: Cause, message: str) -> EvictionRecord:
        """Undo a surge. If its pod cannot be patched, the surge stays open in the GivingBack phase."""
        if not record.surging:
            self._restore(_pod_of(record), move=self._mark(record))
            return record
        begun = surge_of(record).phase is SurgePhase.GIVING_BACK
        return self._undo(record, record if begun else moves.giving_back(record, cause, message))

    def _undo(self, record: EvictionRecord, step: EvictionRecord) -> EvictionRecord:
        # The pod is given back even if the record cannot be written: that is always safe, and fences the eviction.
        stored = self._store(record, step)
        if self._restore(_pod_of(record), move=self._mark(record)) is None or not stored.surging:
            return stored
        step = replace(step, resource_version=stored.resource_version)
        return self._store(stored, moves.ended(step, SurgePhase.UNDONE, now=self._server_time.latest()))

    def sweep(self, pods: Iterable[Pod], *, halted: bool = False) -> list[Pod]:
        """Reattach the given pods that belong to no unfinished surge, and return the reattached pods.

        `halted` means that no surge may continue, so pods are reattached even if the ledger cannot be read.
        """
        pods = list(pods)
        if not pods or not self._leads():
            return []
        moving: set[str] | None
        # Read after the pods: a record is written before its pod is marked.
        try:
            moving = {self._mark(record) for record in self._keeper.read().records if record.surging}
        except LedgerUnreadable:
            moving = set() if halted else None
        given_back = []
        for pod in pods:
            marks = pod.detached
            if marks is None:
                continue
            stray = moves.is_stray(marks, moving, namespace=self._namespace, now=self._server_time.now())
            if stray and self._restore(pod, move=marks.move):
                _LOG.warning("reattached %s, which was detached but not part of any surge", pod)
                given_back.append(pod)
        return given_back

    def _restore(self, pod: Pod, *, move: str) -> bool | None:
        """Reattach a pod. Return True if it was patched, False if there was no need, and None on failure."""
        try:
            return detaching.give_back(self._api, pod, move=move)
        except ApiError as error:
            _LOG.warning("failed to give back %s: %s", pod, error)
            return None

    def _store(self, record: EvictionRecord, step: EvictionRecord) -> EvictionRecord:
        """Write `step`, the updated record, unless someone else has changed the record. Return the stored record."""
        if step == record:
            return record
        try:
            return self._keeper.update(step)
        except NotFound:
            # Its pod, if still marked, is found by `sweep`.
            gone = moves.giving_back(record, Cause.HALTED, "the record was deleted")
            return moves.ended(gone, SurgePhase.UNDONE, now=self._server_time.now())
        except ApiError as error:
            _LOG.warning("failed to update record %s: %s", record.name, error)
        try:
            return next((one for one in self._keeper.read().records if one.name == record.name), record)
        except LedgerUnreadable:
            return record

    def _mark(self, record: EvictionRecord) -> str:
        return f"{self._namespace}/{record.name}"


def _pod_of(record: EvictionRecord) -> Pod:
    return Pod(namespace=record.namespace, name=record.pod, uid=record.pod_uid)
