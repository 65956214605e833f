"""Evicts a drained pod whose replacement is available. Its caller may have gone silent, or be kept away by a veto."""

import logging
from collections.abc import Callable
from typing import Final

from descheduler.evictor import AnswerKind, ApiEvictor
from policies.drains import holds
from policies.eviction.context import EvictionContext
from policies.values.drains import EvictionHold
from policies.values.pods import Pod
from sources.kube.api import KubeApi
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.drains")
_RETRY_AFTER: Final = 5.0  # seconds, as kubectl does
# The pod has left, or has just changed. The caller's own retry may have evicted it a moment earlier.
_NO_TROUBLE: Final = frozenset(
    {AnswerKind.ACCEPTED, AnswerKind.TERMINATING, AnswerKind.GONE, AnswerKind.REPLACED, AnswerKind.CONFLICT}
)


class MoveFinisher:
    """Makes the eviction that a caller has asked for, with that caller's grace period."""

    def __init__(self, api: KubeApi, *, clock: Clock, leads: Callable[[], bool]) -> None:
        self._evictor = ApiEvictor(api, barred=lambda: None if leads() else "the lease was lost")
        self._clock = clock
        self._retries_at: dict[str, float] = {}

    def finish(self, hold: EvictionHold, pod: Pod, context: EvictionContext) -> None:
        """Evict the pod of a hold in the phase Landed, unless that has just been tried."""
        now = self._clock.monotonic()
        self._retries_at = {uid: due for uid, due in self._retries_at.items() if due > now}
        if pod.uid in self._retries_at or (successors := holds.find_grounds_to_finish(hold, pod, context)) is None:
            return
        self._retries_at[pod.uid] = now + _RETRY_AFTER
        youngest = max(successors, key=lambda successor: successor.created_at, default=None)
        answer = self._evictor.evict_detached(pod, replacement=youngest, grace_seconds=hold.grace_seconds)
        level = logging.INFO if answer.kind in _NO_TROUBLE else logging.WARNING
        _LOG.log(level, "eviction of %s for %s: %s", hold, hold.caller, answer)
