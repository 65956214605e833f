"""Decides whether anyone needs a replica's scores. In doubt someone does: a lack of calls alone proves nothing.

A replica on standby polls Prometheus only every five minutes, which keeps its history complete. If a leading scheduler
gives up its Lease without warning, pods may therefore be placed without scores for the length of one poll.
"""

import math
import socket
import threading
from collections.abc import Callable, Mapping
from typing import Any, Final

from policies.values.pods import Pod
from sources.kube.api import KubeApi
from sources.kube.leases import leases_path
from sources.kube.listing import WatchedKind, by_name
from sources.kube.reflector import Reflector
from sources.runtime import Clock

_AWAKE_FOR: Final = 120.0  # seconds after the start and after each use; a step of a rolling update takes less
_COMPONENT: Final = "app.kubernetes.io/component"


class Standby:
    """A replica rests while it is `spare` and has not been used of late."""

    def __init__(self, clock: Clock, *, spare: Callable[[], bool] = lambda: False) -> None:
        self._clock = clock
        self._spare = spare
        self._used_at = clock.monotonic()
        self._roused = threading.Event()
        self._current = threading.Event()
        self._current.set()

    def rests(self) -> bool:
        """Return whether the scores may go stale."""
        return self._clock.monotonic() - self._used_at > _AWAKE_FOR and self._spare()

    @property
    def outdated(self) -> bool:
        """Whether the replica rests, or has not measured since. Its values are not shown then."""
        return not self._current.is_set()

    def mark_outdated(self) -> None:
        """Note that polls are being left out."""
        self._current.clear()

    def mark_current(self) -> None:
        """Note a poll at the usual pace."""
        self._current.set()

    def use(self) -> None:
        """Note that the scores are needed, or soon may be. It never blocks."""
        self._used_at = self._clock.monotonic()
        if self.outdated:
            self._roused.set()

    def refresh(self, *, within: float) -> bool:
        """Note a use, and return whether the scores are current within so many seconds."""
        self.use()
        return self._current.wait(within)

    def wait(self, seconds: float) -> None:
        """Pause the poller until the next use, for at most so long."""
        self._roused.wait(seconds)
        self._roused.clear()


class SchedulerLease:
    """Watches the leader election of the kube-scheduler that runs in this replica's pod.

    `on_leader_change` is called when the leader changes, or may be about to.
    """

    def __init__(
        self, api: KubeApi, name: str, *, own_pod: tuple[str, str], clock: Clock, on_leader_change: Callable[[], None]
    ) -> None:
        self._namespace = own_pod[0]
        self._hosts = {own_pod[1], socket.gethostname()}
        self._name = name
        self._clock = clock
        self._on_leader_change = on_leader_change
        self._elsewhere_until = -math.inf
        select = {"fieldSelector": f"metadata.name={name}"}
        kind = WatchedKind(name="leases", path=leases_path(self._namespace), decode=_decode, key=by_name, select=select)
        self.reflector = Reflector(api, kind, lambda *_: self._renewed(), clock=clock)

    def is_held_elsewhere(self) -> bool:
        """Return whether another pod's scheduler leads and keeps renewing."""
        return self._clock.monotonic() < self._elsewhere_until

    def pod_changed(self, before: Pod | None, after: Pod | None) -> None:
        """Expect a new leader when a scheduler's pod comes or is told to go."""
        if after is None or after.namespace != self._namespace or after.labels.get(_COMPONENT) != "scheduler":
            return
        if before is None or before.terminating != after.terminating:
            self._on_leader_change()

    def _renewed(self) -> None:
        holder, duration, _ = self.reflector.get(self._name) or ("", 0.0, "")
        host = holder.rpartition("_")[0]  # kube-scheduler calls itself <hostname>_<uuid>
        if host and host not in self._hosts:
            # If the leader has died, that leaves over half of the Lease's time to measure before the takeover.
            self._elsewhere_until = self._clock.monotonic() + duration * 0.4
        else:
            self._elsewhere_until = -math.inf
            self._on_leader_change()


def _decode(raw: Mapping[str, Any]) -> tuple[str, float, str]:
    spec = raw.get("spec") or {}
    return spec.get("holderIdentity") or "", float(spec.get("leaseDurationSeconds") or 0), spec.get("renewTime") or ""
