"""The moves that wait for a replacement, as one replica knows them and says so in its Lease."""

from collections.abc import Mapping

from policies.eviction.reservations import Reservation
from sources.kube.informers import ClusterWatch, ObjectChange, WatchSettings
from sources.kube.leases import RESERVATIONS, SCHEDULERS, encode_enforce
from sources.kube.listing import records_of
from webhook.reviewer import ReviewerDependencies


class OpenMoves:
    """Follows the eviction records. The caller starts or steps `watch`."""

    def __init__(self, deps: ReviewerDependencies) -> None:
        settings = WatchSettings(kinds=(records_of(deps.namespace),), clock=deps.clock, health=deps.health)
        self.watch = ClusterWatch(deps.api, settings=settings, on_change=self._heard)
        self._policy = deps.policy
        self._reservations: tuple[Reservation, ...] = ()  # replaced as a whole, so that readers need no lock

    @property
    def steers(self) -> bool:
        """Whether the policy wants this webhook, and the records are known."""
        return self._policy.current.policy.steers_by_webhook and not self.watch.troubles()

    def reservations(self) -> list[Reservation]:
        """Return the reservations that have not lapsed."""
        now = self.watch.server_time.now()
        return [reservation for reservation in self._reservations if now < reservation.until] if self.steers else []

    def words(self) -> Mapping[str, str | None]:
        """Return the annotations of the replica's Lease. The descheduler waits for them before it begins a move."""
        listed = encode_enforce(self._policy.current.policy.enforce)
        if not self.steers:
            return listed | {SCHEDULERS: "", RESERVATIONS: None}
        return listed | {
            SCHEDULERS: ",".join(self._policy.current.policy.scope.scheduler_names),
            RESERVATIONS: ",".join(sorted(reservation.record.name for reservation in self.reservations())),
        }

    def told(self, words: Mapping[str, str | None], lease: Mapping[str, str], /, *, at: float) -> None:
        """Do nothing: unlike an extender, this replica is bound by nothing that its Lease has said."""

    def _heard(self, change: ObjectChange) -> None:
        name = (change.after or change.before).name
        now = self.watch.server_time.now()
        new = None if change.after is None else Reservation.of(change.after)
        others = (reservation for reservation in self._reservations if reservation.record.name != name)
        self._reservations = tuple(
            reservation for reservation in (*others, new) if reservation is not None and now < reservation.until
        )
