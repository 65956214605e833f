"""What a replica says in its Lease: the schedulers that it serves, and the reservations and plans that it knows."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass

from extender.plans.tracker import PlanTracker
from sources.kube.leases import RESERVATIONS, SCHEDULERS, encode_enforce
from sources.runtime import Clock


@dataclass(frozen=True, slots=True)
class PlanAcknowledgement:
    """Supplies the Lease's annotations. They name no scheduler and no active plan until the caches are synced.

    `reservations` names the reservations and the rollbacks that are known.
    """

    plans: PlanTracker
    synced: Callable[[], bool]
    clock: Clock
    schedulers: Callable[[], Iterable[str]] = tuple
    reservations: Callable[[], Iterable[str] | None] = lambda: None
    enforce: Callable[[], tuple[str, ...]] = tuple

    def words(self) -> Mapping[str, str | None]:
        """Return the annotations to write."""
        synced = self.synced()
        served = ",".join(self.schedulers()) if synced else ""
        words = {**self.plans.lease_annotations(synced=synced, now=self.clock.monotonic()), SCHEDULERS: served}
        words |= encode_enforce(self.enforce())
        reservations = self.reservations()
        return words if reservations is None else words | {RESERVATIONS: ",".join(reservations)}

    def told(self, words: Mapping[str, str | None], lease: Mapping[str, str], /, *, at: float) -> None:
        """Record the annotations that were sent (`words`) and those that the Lease now has (`lease`)."""
        self.plans.record_lease_write(words, lease, now=at)
