"""Leader election on a Lease, timed only by this process's monotonic clock.

Another holder is presumed dead when the Lease has not changed for 15 s; its renewTime is ignored because its clock may
be wrong. This process stops leading 10 s after the *start* of its last successful renewal, before another can take
over.

`kubernetes.leaderelection` goes by the wall clock, and its requests have no deadline. With it, a clock that is set or a
request that hangs could leave two leaders evicting at once.
"""

import logging
import random
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Final

from sources.kube import api
from sources.kube.api import ApiError, Conflict, KubeApi
from sources.kube.decode.fields import rfc3339
from sources.kube.leases import leases_path
from sources.kube.listing import LEADER
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.elector")

_DURATION: Final = 15.0  # seconds that other processes wait before they take over an unchanged Lease
_DEADLINE: Final = 10.0  # seconds for which one renewal lets this process lead; it must be less than the duration
_RETRY: Final = 2.0  # seconds between attempts to acquire or renew; an idle leader renews after half of the deadline


@dataclass(frozen=True, slots=True)
class _Seen:
    """A Lease that another process holds. `since` (monotonic seconds) is when this version was first seen."""

    version: str
    holder: str
    since: float


class Elector:
    """Acquires, renews and releases the Lease. One thread calls `step`; any thread may call `leads`."""

    def __init__(self, api: KubeApi, *, namespace: str, holder: str, clock: Clock, seed: int = 0) -> None:
        self._namespace = namespace
        self._holder = holder
        self._api = api
        self._clock = clock
        self._rng = random.Random(seed)  # noqa: S311  # retry jitter, not cryptography
        self._renewed: float | None = None
        self._seen: _Seen | None = None
        self._alive = False
        self.trouble: ApiError | None = None  # why the last attempt failed
        self._writing = threading.Lock()
        self._closed = False
        self.busy: Callable[[], bool] = lambda: False  # whether a short loss of the lead would abort some work

    def leads(self) -> bool:
        """Return whether this process is the leader, i.e. its last renewal began less than `_DEADLINE` ago."""
        renewed = self._renewed
        return renewed is not None and self._clock.monotonic() - renewed < _DEADLINE

    @property
    def other(self) -> str | None:
        """The other process that was last seen holding the Lease, or None if it was free or ours."""
        return None if self._seen is None else self._seen.holder

    @property
    def rests_for(self) -> float:
        """The seconds for which an idle leader need not renew the Lease; 0 for any other process."""
        renewed = self._renewed
        if renewed is None or self.trouble is not None or self.busy():
            return 0.0
        return max(0.0, renewed + _DEADLINE / 2 - self._clock.monotonic())

    def step(self) -> bool:
        """Try once to acquire or renew the Lease, and return whether this process is the leader.

        An API error does not end the leadership; only the deadline does.
        """
        with self._writing:
            if self._closed:
                return False
            before = self.leads()
            try:
                self._try()
            except ApiError as error:
                lost_race = isinstance(error, Conflict) and not before  # replicas start at the same moment
                if not lost_race and str(error) != str(self.trouble):
                    _LOG.warning("the lease %s could not be renewed: %s", LEADER, error)
                self.trouble = error
            else:
                self.trouble = None
            after = self.leads()
        if before is not after:
            _LOG.info("leadership %s", "acquired" if after else "lost", extra={"lease": LEADER})
        return after

    def run(self, stop: threading.Event) -> None:
        """Keep acquiring and renewing the Lease until `stop` is set. Run this under `supervise()`."""
        while not stop.is_set():
            self.step()
            stop.wait(self.rests_for or self._pace())

    def take(self, pause: Callable[[float], bool]) -> bool:
        """Try to acquire the Lease for a `--once` run, and return whether that succeeded.

        Wait up to `_DURATION` for a dead holder's Lease to expire or for API errors to clear. Give up early if another
        holder proves to be alive, or if `pause` returns True.
        """
        began = self._clock.monotonic()
        while not self.step():
            tried_enough = self.trouble is not None and self._clock.monotonic() - began >= _DURATION
            if self._alive or tried_enough or pause(self._pace()):
                return False
        return True

    def release(self) -> None:
        """Release the Lease, so that the next leader need not wait. This elector never leads again afterwards."""
        with self._writing:
            self._closed = True
            led = self._renewed is not None
            self._renewed = None
            if not led:
                return
            try:
                lease = self._read()
                if lease is not None and self._is_ours(lease):
                    self._write(lease, holder="")
            except ApiError as error:
                _LOG.warning("the lease %s could not be released and will expire: %s", LEADER, error)

    def _pace(self) -> float:
        return _RETRY * (1.0 + 0.2 * self._rng.random())

    def _try(self) -> None:
        started = self._clock.monotonic()
        lease = self._read()
        if lease is None and not self._may_still_act():
            self._create()
        elif lease is not None and (self._is_ours(lease) or self._is_free(lease)):
            self._write(lease, holder=self._holder)
        else:
            self._renewed = None
            return
        self._renewed = started
        self._seen = None

    def _is_ours(self, lease: Mapping[str, Any]) -> bool:
        return bool(lease.get("spec", {}).get("holderIdentity") == self._holder)

    def _may_still_act(self) -> bool:
        """Return whether the last holder of a deleted Lease may still believe that it leads."""
        return self._seen is not None and self._clock.monotonic() - self._seen.since < _DURATION

    def _is_free(self, lease: Mapping[str, Any]) -> bool:
        holder = lease.get("spec", {}).get("holderIdentity") or ""
        if not holder:
            return True
        version = str(lease["metadata"].get("resourceVersion", ""))
        now = self._clock.monotonic()
        if self._seen is None or self._seen.version != version:
            self._alive = self._seen is not None
            self._seen = _Seen(version, holder, now)
        # Use the holder's lease duration if it is longer than ours.
        rests = max(_DURATION, float(lease["spec"].get("leaseDurationSeconds") or 0))
        return now - self._seen.since >= rests

    def _read(self) -> dict[str, Any] | None:
        try:
            return self._api.request("GET", leases_path(self._namespace, LEADER), timeout=_RETRY).body
        except api.NotFound:
            return None

    def _create(self) -> None:
        body = {
            "apiVersion": "coordination.k8s.io/v1",
            "kind": "Lease",
            "metadata": {"namespace": self._namespace, "name": LEADER},
            "spec": self._spec({}, holder=self._holder),
        }
        self._api.request("POST", leases_path(self._namespace), body=body, timeout=_RETRY)

    def _write(self, lease: Mapping[str, Any], *, holder: str) -> None:
        body = dict(lease) | {"spec": self._spec(lease.get("spec", {}), holder=holder)}
        self._api.request("PUT", leases_path(self._namespace, LEADER), body=body, timeout=_RETRY)

    def _spec(self, old: Mapping[str, Any], *, holder: str) -> dict[str, Any]:
        now = rfc3339(self._clock.now())
        changes = old.get("holderIdentity") != holder
        return dict(old) | {
            "holderIdentity": holder,
            "leaseDurationSeconds": int(_DURATION),
            "renewTime": now,
            "acquireTime": now if changes else old.get("acquireTime", now),
            "leaseTransitions": int(old.get("leaseTransitions") or 0) + int(changes),
        }
