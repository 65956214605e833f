"""Decides when a cycle runs: again and again in the loop, or once for a CronJob.

In the loop, a replica that does not hold the Lease usually stands by, and a cycle that fails does not end the process.
"""

import logging
import math
from collections.abc import Callable
from dataclasses import dataclass, field
from threading import Event
from typing import Final

from descheduler.cycle.cycle import Cycle
from descheduler.process.leader_election import Elector
from descheduler.records.store import RecordStore
from descheduler.reporting.decisions import CycleResult
from descheduler.reporting.metrics import Metrics
from policies.model.loading import LoadedPolicy
from policies.values.status import CauseKind
from sources.crashes import is_outage
from sources.kube.listing import LEADER
from sources.runtime import Clock, Health

_LOG: Final = logging.getLogger("descheduler.running")

# Retries may hold up the loop for one interval or this many seconds, whichever is longer. That covers the Eviction
# API's Retry-After (10 s) and is short compared with how long a node must be in trouble.
_RETRY_SECONDS: Final = 30.0

# Seconds that a single run waits for its surges: half of the CronJob's deadline, since a plan may follow.
_SURGE_WAIT: Final = 150.0

CYCLES_TASK: Final = "cycles"  # the name under which the loop's health is reported


class NotLeading(Exception):  # noqa: N818  # named after the condition
    """Raised by a `--once` run whose policy acts, when another process holds the Lease."""


@dataclass(frozen=True, slots=True, kw_only=True)
class CycleRunner:
    """Runs cycles under the current policy, every `interval` seconds (by default, the policy's `signals.step`).

    `is_reported` returns whether the leader runs the policy with a given hash.
    """

    cycle: Cycle
    record_store: RecordStore
    elector: Elector
    policy: Callable[[], LoadedPolicy]
    metrics: Metrics
    clock: Clock
    stop: Event
    interval: float | None = None
    listeners: list[Callable[[CycleResult], None]] = field(default_factory=list)
    is_reported: Callable[[str], bool] = lambda _: False
    health: Health = field(default_factory=Health)
    _standing_by: Event = field(default_factory=Event, init=False)

    def stands_by(self) -> bool:
        """Return whether the last cycle was left to the leader."""
        return self._standing_by.is_set()

    def _is_spare(self, loaded: LoadedPolicy) -> bool:
        """Return whether this process, which does not lead, would add nothing by running a cycle."""
        if loaded.policy.acts:
            return True  # only the leader may evict
        # An observer is useful if it tries out another policy than the leader's.
        return bool(self.elector.other) and self.is_reported(loaded.hash)

    def is_taking_over(self) -> bool:
        """Return whether this process has become leader, but has yet to measure the nodes."""
        return self._standing_by.is_set() and self.elector.leads() and bool(self.policy().policy.signals.resources)

    def loop(self) -> None:
        """Run cycles until `stop` is set. If a cycle overruns the interval, the next one starts immediately."""
        while not self.stop.is_set():
            began = self.clock.monotonic()
            loaded = self.policy()
            self.step(loaded)
            interval = self._interval(loaded)
            # Until the next cycle is due, advance the surges that are under way. Then sleep for what time is left.
            self.cycle.moves.poll(interval - (self.clock.monotonic() - began))
            self.stop.wait(max(0.0, interval - (self.clock.monotonic() - began)))

    def _interval(self, loaded: LoadedPolicy) -> float:
        return self.interval if self.interval is not None else loaded.policy.signals.step

    def step(self, loaded: LoadedPolicy) -> CycleResult | None:
        """Run one cycle of the loop. Return None if it failed or this process is on standby."""
        leads = self.elector.leads()
        self.metrics.leader.set(float(leads))
        if not leads and self._is_spare(loaded):
            self._stand_by()
            return None
        try:
            result = self._run(loaded, patience=max(_RETRY_SECONDS, self._interval(loaded)))
        except Exception as error:  # noqa: BLE001  # an error ends this cycle, not the process
            _LOG.exception("the cycle failed; its remaining evictions are skipped")
            self.metrics.cycles.labels("failed").inc()
            self.health.crashed(CYCLES_TASK, error, retry_in=self._interval(loaded))
            return None
        finally:
            self._standing_by.clear()
        self.metrics.cycles.labels("done").inc()
        for listener in self.listeners:
            listener(result)
        return result

    def _stand_by(self) -> None:
        if not self.stands_by() and self.elector.other:
            _LOG.info("standing by while %s leads", self.elector.other)
        self.metrics.cycles.labels("standby").inc()
        self.metrics.show_state(None)
        self._standing_by.set()
        self.cycle.shared.offered = None

    def _run(self, loaded: LoadedPolicy, *, patience: float = math.inf, surge_wait: float = 0.0) -> CycleResult:
        try:
            return self.cycle.run(loaded, patience=patience, surge_wait=surge_wait)
        except Exception as error:
            kind = CauseKind.OTHER if is_outage(error) else CauseKind.CRASH
            self.cycle.report_blind(f"the cycle failed: {type(error).__name__}: {error}", kind=kind)
            raise

    def once(self) -> CycleResult:
        """Try to acquire the Lease, run one cycle, and wait for the outcome of any unanswered eviction calls.

        Raises:
            NotLeading: the policy acts, and another process holds the Lease.
            ApiError: the policy acts, and the Lease's holder cannot be determined.
        """
        loaded = self.policy()
        if not self.elector.take(self.stop.wait) and loaded.policy.acts:
            if self.elector.trouble is not None:
                raise self.elector.trouble
            # An earlier run may hold the Lease for minutes, for a move or a plan. If the second scheduler goes down
            # meanwhile, new pods must not be sent to it.
            if loaded.policy.enrols:
                self.cycle.enrolment.fail_open()
            holder = self.elector.other or "an unknown process"
            raise NotLeading(f"the lease {LEADER} is held by {holder}")
        result = self._run(loaded, surge_wait=_SURGE_WAIT)
        self.record_store.see_settled(self.cycle.settle, stop=self.stop)
        return result
