"""Records of pods that are waiting because of node buoyancy or the active plan.

Times are monotonic seconds. `WaitingPods` is thread-safe; `PlanWaitList` is used under `PlanTracker.lock`.
"""

import threading
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, replace
from typing import Final

from policies.plans.reservations import PodKind
from policies.values.pods import Pod

# Bounds a record's life if its pod's end was missed. After an hour, the pod's PodScheduled condition (or the watch's
# record of it) shows that the hold is long over, so nothing is lost.
FORGOTTEN_AFTER: Final = 3600.0
# After its hold a pod gets a node, and kube-scheduler retries within 5:30 by itself. A pod not retried by then is gone,
# and must not keep polling at the fast rate.
_ASKS_WITHIN: Final = 360.0

# The watch shows a filtered pod within this time; one it does not show as pending is no longer waiting.
_KNOWN_AFTER: Final = 10.0
# Bounds memory when thousands of pods wait for hundreds of nodes: above this, the end of any claim wakes the pod.
_MOST_NODES: Final = 16


@dataclass(frozen=True, slots=True)
class WaitingPod:
    """The waiting state of a pod that was refused every node.

    `since` is the time of the first refusal, and `until` is the end of the hold. `asleep` says whether the pod is still
    being refused. `wakes` is when to retry the pod: when the hold ends, or earlier if steering stops keeping it off a
    node. `overloaded` is False if the nodes were refused not for their load, but to make the pod preempt.
    """

    since: float
    until: float
    asleep: bool = False
    wakes: float = 0.0
    overloaded: bool = True


class WaitingPods:
    """The pods that were refused every node, by UID. Request and watch threads share them."""

    def __init__(self) -> None:
        self._pods: dict[str, WaitingPod] = {}
        self._lock = threading.Lock()

    def of(self, uid: str) -> WaitingPod | None:
        return self._pods.get(uid)

    def refuse(
        self, uid: str, *, now: float, until: float, asleep: bool, wakes: float, overloaded: bool = True
    ) -> None:
        """Record that a pod was refused every node. Later refusals update its record but keep the start time."""
        with self._lock:
            known = self._pods.get(uid)
            since = known.since if known is not None else now
            self._pods[uid] = WaitingPod(since=since, until=until, asleep=asleep, wakes=wakes, overloaded=overloaded)

    def awaken(self, uid: str) -> None:
        """Record that at least one node passed the filter for a pod, so it no longer waits."""
        if uid not in self._pods:
            return  # the common case needs no lock
        with self._lock:
            known = self._pods.get(uid)
            if known is not None:
                self._pods[uid] = replace(known, asleep=False)

    def forget(self, uid: str) -> None:
        if uid in self._pods:
            with self._lock:
                self._pods.pop(uid, None)

    def sweep(self, now: float) -> None:
        """Drop records that expired long ago, and stop treating pods as waiting once their retry is overdue."""
        with self._lock:
            for uid, waiting in list(self._pods.items()):
                if now > waiting.until + FORGOTTEN_AFTER:
                    del self._pods[uid]
                elif waiting.asleep and now > waiting.until + _ASKS_WITHIN:
                    self._pods[uid] = replace(waiting, asleep=False)

    def sleepers(self) -> dict[str, WaitingPod]:
        """Return the records of the pods that were refused every node in their last filter call."""
        with self._lock:
            return {uid: waiting for uid, waiting in self._pods.items() if waiting.asleep}


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanWait:
    """The record of a pod for which the active plan left no node.

    `at` is the time of the refusal, and `held` says whether the plan holds the pod back from all nodes. `claimed` lists
    the nodes that the pod cannot use because other pods have claimed them, or is None if there are too many. `pod` is
    taken from the request. If the plan has a place for the pod, `kind` is its group of interchangeable pods.
    `plan_uid` names the plan.
    """

    at: float
    pod: Pod | None = None
    held: bool = False
    claimed: frozenset[str] | None = frozenset()
    kind: PodKind | None = None
    plan_uid: str = ""


def named_if_few(nodes: Collection[str]) -> frozenset[str] | None:
    """Return nodes as `PlanWait.claimed` holds them, which is None if there are too many."""
    return frozenset(nodes) if len(nodes) <= _MOST_NODES else None


class PlanWaitList:
    """The pods that the active plan keeps waiting, by UID."""

    def __init__(self) -> None:
        self._waits: dict[str, PlanWait] = {}
        self._held: set[str] = set()  # a blocking run may hold thousands, and every filter call needs the count
        self._alike: dict[PodKind, set[str]] = {}

    def __len__(self) -> int:
        return len(self._waits)

    def of(self, uid: str) -> PlanWait | None:
        """Return the record of a waiting pod, or None if it is not waiting."""
        return self._waits.get(uid)

    def put(self, uid: str, wait: PlanWait) -> None:
        """Note that a pod was refused every node."""
        self.forget(uid)
        self._waits[uid] = wait
        if wait.kind is not None:
            self._alike.setdefault(wait.kind, set()).add(uid)
        if wait.held:
            self._held.add(uid)

    def forget(self, uid: str) -> None:
        """Drop a pod that passed the filter, or is bound or gone."""
        wait = self._waits.pop(uid, None)
        self._held.discard(uid)
        if wait is not None and wait.kind is not None:
            self._alike[wait.kind].discard(uid)

    def release(self) -> None:
        """Reset `held` and `kind` in the record of every waiting pod.

        If another plan follows, both fields are set again at the pod's next filter call.
        """
        self._waits = {uid: replace(wait, held=False, kind=None) for uid, wait in self._waits.items()}
        self._held.clear()
        self._alike.clear()

    def sweep(self, now: float, *, known: Callable[[str], bool]) -> None:
        """Forget pods whose retry is overdue, and pods that the watch does not show as pending.

        The second case arises if a pod is deleted or bound while the extender is still answering its filter call.
        """
        over = {True: _ASKS_WITHIN, False: _KNOWN_AFTER}
        for uid in [uid for uid, wait in self._waits.items() if now > wait.at + over[known(uid)]]:
            self.forget(uid)

    def held(self, *, beside: str = "") -> int:
        """Return how many pods are held, excluding the pod with UID `beside`."""
        return len(self._held) - (beside in self._held)

    def alike(self, kind: PodKind, *, beside: str) -> int:
        """Count the pods of a `PodKind` that are waiting for a planned node, excluding the pod with UID `beside`."""
        alike = self._alike.get(kind, ())
        return len(alike) - (beside in alike)

    def is_held(self, uid: str) -> bool:
        """Return whether the active plan holds a pod back from all nodes."""
        return uid in self._held

    def waited_before(self, uid: str, plan_uid: str) -> bool:
        """Return whether an earlier plan refused a pod, which kube-scheduler has not retried since."""
        wait = self._waits.get(uid)
        return wait is not None and wait.plan_uid != plan_uid

    def kept_by_claims(self, nodes: Iterable[str]) -> bool:
        """Return whether claims on any of these nodes keep a pod waiting."""
        ended = frozenset(nodes)
        return any(wait.claimed is None or not ended.isdisjoint(wait.claimed) for wait in self._waits.values())
