"""Remembers the pods whose preemption was vetoed, so that they can be woken when the reason ends."""

import threading
from collections import OrderedDict
from collections.abc import Mapping
from typing import Final, NamedTuple

from extender.http.codec import Victims
from policies.values.pods import Pod

_MOST_PODS: Final = 100  # bounds memory; waking one pod also wakes all others of equal or lower priority
_RETRIED_WITHIN: Final = 360.0  # seconds; kube-scheduler retries every pod within 5:30


class Veto(NamedTuple):
    """A preempt call that was answered with no node. `at` is monotonic."""

    pod: Pod
    candidates: Mapping[str, Victims]
    at: float


class VetoedPods:
    """The last veto of each pod that still waits. Thread-safe.

    `can_wake` says whether this installation can make kube-scheduler retry such a pod.
    """

    def __init__(self) -> None:
        self.can_wake = True
        self._vetoes = OrderedDict[str, Veto]()  # by UID; the one that is to be checked next comes first
        self._lock = threading.Lock()

    def add(self, veto: Veto) -> None:
        with self._lock:
            self._vetoes[veto.pod.uid] = veto
            if len(self._vetoes) > _MOST_PODS:
                least_important = min(self._vetoes.values(), key=lambda known: known.pod.priority)
                del self._vetoes[least_important.pod.uid]

    def forget(self, uid: str) -> None:
        """Drop a pod that was retried, is bound or is gone."""
        if uid in self._vetoes:
            with self._lock:
                self._vetoes.pop(uid, None)

    def next_to_check(self, most: int, *, now: float) -> list[Veto]:
        """Return the vetoes that have gone unchecked for longest."""
        found: list[Veto] = []
        with self._lock:
            for uid in [*self._vetoes][:most]:
                veto = self._vetoes.pop(uid)
                if now < veto.at + _RETRIED_WITHIN:
                    self._vetoes[uid] = veto
                    found.append(veto)
        return found
