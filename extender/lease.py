"""What a replica says in its Lease: the schedulers that it serves, and the reservations and plans that it knows."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from extender.replica_state import ReplicaState
from sources.kube.leases import RESERVATIONS, SCHEDULERS, encode_enforce
from sources.runtime import Clock


@dataclass(frozen=True, slots=True)
class PlanAcknowledgement:
    """Supplies the Lease's annotations. They name no scheduler and no active plan until the caches are synced."""

    memory: ReplicaState
    synced: Callable[[], bool]
    clock: Clock

    def words(self) -> Mapping[str, str | None]:
        """Return the annotations to write."""
        memory = self.memory
        policy = memory.compiled_policies.current.policy
        synced = self.synced()
        now = self.clock.now()
        return {
            **memory.plans.lease_annotations(synced=synced, now=self.clock.monotonic()),
            SCHEDULERS: ",".join(policy.scope.scheduler_names) if synced else "",
            **encode_enforce(policy.enforce),
            RESERVATIONS: ",".join([*memory.reservations.known(now=now), *memory.rollbacks.acknowledgements(now=now)]),
        }

    def told(self, words: Mapping[str, str | None], lease: Mapping[str, str], /, *, at: float) -> None:
        """Record the annotations that were sent (`words`) and those that the Lease now has (`lease`)."""
        self.memory.plans.record_lease_write(words, lease, now=at)
