"""What a replica reports at `/readyz`.

An unmet condition makes the replica not ready. A remark tells the operator of a problem, but leaves the replica ready.
For example, missing metrics are only a remark, because pods must still be scheduled without them.
"""

import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import starmap
from typing import Any, Final

from extender.http.open_calls import OpenCalls
from extender.own_pdb import is_kept_in_vain
from extender.replica_state import ReplicaState
from extender.scores.polling import Poller
from extender.scores.standby import Standby
from extender.waiting.requeue import Waker
from policies.values.messages import RemarkCause, cause_of, prefixed, with_cause
from sources.kube.heartbeats import Replica, ReplicaLease
from sources.kube.informers import ClusterWatch
from sources.policy_file import PolicyFile
from sources.prometheus.usage import METER
from sources.runtime import Clock, Health
from sources.signals.prober import Prober

# The API server sends a bookmark about once a minute. A watch that is silent for much longer may be out of date.
_SILENT_FOR: Final = 150.0


def knows_cluster(watch: ClusterWatch) -> bool:
    """Return whether the caches are complete and current."""
    return watch.synced and watch.stale_for() < _SILENT_FOR


def only_shows_page(memory: ReplicaState) -> bool:
    """Return whether the webhook steers. No scheduler calls this replica then, and it writes nothing."""
    return memory.compiled_policies.current.policy.steers_by_webhook


@dataclass(frozen=True, slots=True, kw_only=True)
class Readiness:
    """Asks the parts of a replica how they are doing."""

    memory: ReplicaState
    replica: Replica
    health: Health
    calls: OpenCalls
    watch: ClusterWatch
    lease: ReplicaLease
    poller: Poller
    prober: Prober
    waker: Waker
    standby: Standby
    policy_file: PolicyFile
    tls_trouble: Callable[[], str]
    draining: threading.Event
    clock: Clock

    def lacking(self) -> tuple[str, ...]:
        """Return the names of the unmet conditions."""
        blocks_drain = is_kept_in_vain(self.memory.cache, namespace=self.replica.namespace, name=self.replica.name)
        conditions = {
            "nodes and pods are known": knows_cluster(self.watch),
            "own Lease is renewed": only_shows_page(self.memory) or self.lease.fresh,
            "TLS files can be used": not self.tls_trouble(),
            "not stopping": not self.draining.is_set(),
            "own PDB blocks no drain": not blocks_drain,
        }
        return tuple(name for name, holds in conditions.items() if not holds)

    def remarks(self) -> list[str]:
        """Return each problem that does not affect readiness once, such as a failing query or an invalid policy."""
        return list(dict.fromkeys(self._remarks()))

    def report(self) -> dict[str, Any]:
        """Return the body of `/readyz`. On standby, signals are not reported."""
        standby = self.standby.outdated
        lacking = self.lacking()
        remarks = self.remarks()
        return {
            "ready": not lacking,
            "lacking": list(lacking),
            "policyHash": self.memory.compiled_policies.current.digest,
            "plan": self.memory.plans.active_plan.version,
            "resources": {} if standby else self.memory.scores.coverage.describe(self._resources()),
            "awaitsSignals": not standby and self.awaits_signals(),
            "standby": standby,
            "prometheus": METER.recent(),
            "remarks": remarks,
            "remarkCauses": [cause_of(text) or RemarkCause.OTHER for text in remarks],
            "tasks": {
                name: {"state": task.state.value, "restarts": task.restarts, "detail": task.detail}
                for name, task in sorted(self.health.tasks().items())
            },
        }

    def awaits_signals(self) -> bool:
        """Return whether the first readings are still to come, and nothing has failed so far."""
        scores = self.memory.scores
        if scores.readings.history.failures or self.poller.sources.troubles() or self.prober.findings():
            return False
        known = scores.coverage.ever.union(scores.coverage.unsupported)
        return self.prober.findings() is None or not known.issuperset(self._resources())

    def _resources(self) -> list[str]:
        return [*self.memory.compiled_policies.current.policy.signals.resources]

    def _remarks(self) -> Iterator[str]:
        if not only_shows_page(self.memory):
            yield from self.memory.plans.active_plan.remarks()
            yield from self.memory.plans.sampling.remarks(self.clock.monotonic())
        for kind, trouble in self.watch.troubles().items():
            yield f"{kind}: {trouble}"
        yield from self._remarks_on_signals()
        troubles = (
            self.policy_file.trouble,
            self.waker.trouble,
            self.lease.trouble,
            self.waker.nomination_trouble,
            self.tls_trouble(),
        )
        yield from filter(None, troubles)

    def _remarks_on_signals(self) -> Iterator[str]:
        scores = self.memory.scores
        failures = (*scores.readings.history.failures.items(), *self.poller.sources.troubles().items())
        unmeasured = scores.coverage.remarks(self._resources())
        remarks = (*starmap(prefixed, failures), *self.prober.remarks(), *unmeasured)
        # A replica on standby polls rarely on purpose. Its old readings are no fault.
        if self.standby.outdated:
            return
        for text in remarks:
            yield with_cause(text, cause_of(text) or RemarkCause.SIGNALS)
