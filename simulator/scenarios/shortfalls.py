"""Measures how long workloads have fewer Ready pods than desired. It follows every API write instead of sampling."""

from collections import defaultdict

from simulator.clock import ManualClock
from simulator.controllers.workloads import DEPLOYMENTS, STATEFUL_SETS, active
from simulator.kube.store import StoreChange
from simulator.kube.writes import PODS, Writer, is_ready


class ShortfallMeter:
    """Measures how long workloads have too few Ready pods, matching pods by the label `app: <name>`.

    A pod that is detached for a surge still serves traffic, so it counts.
    """

    def __init__(self, clock: ManualClock) -> None:
        self._clock = clock
        self._wanted: dict[str, int] = {}
        self._ready: dict[str, set[str]] = defaultdict(set)
        self._short: set[str] = set()
        self.were_short: set[str] = set()
        self._down: set[str] = set()
        self._down_seconds = 0.0
        self._seconds = 0.0
        self._counted_until = clock.monotonic()

    def react(self, change: StoreChange, writer: Writer) -> None:  # noqa: ARG002  # the controller protocol
        """Record a change in a workload's number of desired or Ready pods."""
        meta = change.now["metadata"]
        if change.kind is DEPLOYMENTS or change.kind is STATEFUL_SETS:
            app = meta["name"]
            self._wanted[app] = change.now["spec"]["replicas"]
        elif change.kind is PODS and (app := (meta.get("labels") or {}).get("app")):
            serves = change.type != "DELETED" and active([change.now]) and is_ready(change.now)
            (self._ready[app].add if serves else self._ready[app].discard)(meta["uid"])
        else:
            return
        self._count()
        (self._short.add if len(self._ready[app]) < self._wanted.get(app, 0) else self._short.discard)(app)
        self.were_short |= self._short
        (self._down.add if app in self._short and not self._ready[app] else self._down.discard)(app)

    def take(self) -> float:
        """Return the total seconds that workloads had too few Ready pods since the last call."""
        self._count()
        seconds = self._seconds
        self._seconds = 0.0
        return seconds

    def take_downtime(self) -> float:
        """Return the total seconds that workloads had no Ready pod at all since the last call."""
        self._count()
        seconds = self._down_seconds
        self._down_seconds = 0.0
        return seconds

    def _count(self) -> None:
        now = self._clock.monotonic()
        self._seconds += len(self._short) * (now - self._counted_until)
        self._down_seconds += len(self._down) * (now - self._counted_until)
        self._counted_until = now
