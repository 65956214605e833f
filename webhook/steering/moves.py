"""The moves that wait for a replacement or are rolled back, as one replica knows them and says so in its Lease."""

import threading
from collections.abc import Mapping
from typing import Final

from policies.eviction.reservations import Reservation
from policies.values.drains import EvictionHold
from policies.values.steering import Avoidance
from sources.kube.holds import holds_of
from sources.kube.informers import ClusterWatch, ObjectChange, WatchSettings
from sources.kube.leases import RESERVATIONS, SCHEDULERS, encode_enforce
from sources.kube.listing import records_of
from sources.kube.reflector import Reflector
from sources.kube.report.avoided_nodes import AvoidedNodes, avoided_nodes_of
from sources.kube.rollbacks import OpenRollbacks
from webhook.reviewer import ReviewerDependencies

_LOOK_EVERY: Final = 1.0


class OpenMoves:
    """Follows the eviction records and the report. The caller starts or steps `watch`, and the watch of the holds."""

    def __init__(self, deps: ReviewerDependencies) -> None:
        self._reports = avoided_nodes_of(deps.namespace)
        settings = WatchSettings(
            kinds=(records_of(deps.namespace), self._reports), clock=deps.clock, health=deps.health
        )
        self.watch = ClusterWatch(deps.api, settings=settings, on_change=self._heard)
        self._policy = deps.policy
        self._reservations: tuple[Reservation, ...] = ()  # replaced as a whole, so that readers need no lock
        self._avoided = AvoidedNodes()
        self.rollbacks = OpenRollbacks()
        self._holds = Reflector(deps.api, holds_of(deps.namespace), self._heard_hold, clock=deps.clock)

    def watch_holds(self, stop: threading.Event) -> None:
        """Watch the holds until `stop` is set. The webhook has the right to only while drains are enabled."""
        while not stop.is_set():
            if self._has_drains():
                self._holds.run(stop, needed=self._has_drains)
            stop.wait(_LOOK_EVERY)

    def step_holds(self) -> None:
        """Poll the watch of the holds, on a simulated clock."""
        if self._has_drains():
            self._holds.step(threading.Event())

    @property
    def steers(self) -> bool:
        """Whether the policy wants this webhook, and the records are known."""
        return self._policy.current.policy.steers_by_webhook and not self.watch.troubles()

    def reservations(self) -> list[Reservation]:
        """Return the reservations that have not lapsed."""
        now = self.watch.server_time.now()
        return [reservation for reservation in self._reservations if now < reservation.until] if self.steers else []

    def avoidance(self, workload: str) -> Avoidance | None:
        """Return the nodes that the descheduler has lately told a workload's new pods to avoid."""
        avoided = self._avoided
        is_valid = self.watch.server_time.latest() < avoided.until
        return avoided.services.get(workload) if is_valid and self.steers else None

    def words(self) -> Mapping[str, str | None]:
        """Return the annotations of the replica's Lease. The descheduler waits for them before it begins a move."""
        listed = encode_enforce(self._policy.current.policy.enforce)
        if not self.steers:
            return listed | {SCHEDULERS: "", RESERVATIONS: None}
        names = sorted(reservation.record.name for reservation in self.reservations())
        return listed | {
            SCHEDULERS: ",".join(self._policy.current.policy.scope.scheduler_names),
            RESERVATIONS: ",".join([*names, *self.rollbacks.acknowledgements(now=self.watch.server_time.now())]),
        }

    def told(self, words: Mapping[str, str | None], lease: Mapping[str, str], /, *, at: float) -> None:
        """Do nothing: unlike an extender, this replica is bound by nothing that its Lease has said."""

    def _has_drains(self) -> bool:
        return self._policy.current.policy.drains.enabled

    def _heard_hold(self, before: EvictionHold | None, after: EvictionHold | None) -> None:
        self.rollbacks.heard(before, after, now=self.watch.server_time.now())

    def _heard(self, change: ObjectChange) -> None:
        if change.kind == self._reports.name:
            self._avoided = change.after or AvoidedNodes()
            return
        name = (change.after or change.before).name
        now = self.watch.server_time.now()
        self.rollbacks.heard(change.before, change.after, now=now)
        new = None if change.after is None else Reservation.of(change.after)
        others = (reservation for reservation in self._reservations if reservation.record.name != name)
        self._reservations = tuple(
            reservation for reservation in (*others, new) if reservation is not None and now < reservation.until
        )
