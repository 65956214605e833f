"""Waits until the extender's replicas know a move's reservation, so that the replacement cannot get there first."""

import logging
from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from policies.eviction.reservations import RESERVED_FOR
from policies.values.evictions import EvictionRecord
from sources.kube.api import KubeApi
from sources.kube.leases import replicas_without_reservation
from sources.runtime import Clock

_LOG: Final = logging.getLogger(__name__)
_WAIT_SECONDS: Final = 2.0  # as long as a replica takes to retry a failed write of its Lease
_POLL_SECONDS: Final = 0.1


@dataclass(frozen=True, slots=True, kw_only=True)
class ReservationWaiter:
    """Polls the replicas' Leases in `namespace`. `pause` sleeps, and returns True if the process is stopping."""

    api: KubeApi
    namespace: str
    clock: Clock
    pause: Callable[[float], bool]

    def wait(self, record: EvictionRecord) -> bool:
        """Wait briefly until every live replica has acknowledged a record's reservation. Return whether it had to wait.

        A missing acknowledgement does not stop the move, which is then as safe as one without a reservation.
        """
        if RESERVED_FOR not in record.evidence:
            return False
        ends, waited = self.clock.monotonic() + _WAIT_SECONDS, False
        while behind := replicas_without_reservation(self.api, self.namespace, record.name, now=self.clock.now()):
            waited = True
            if self.clock.monotonic() >= ends or self.pause(_POLL_SECONDS):
                text = "%s has not acknowledged the reservation of %s; the replacement of %s/%s may land elsewhere"
                _LOG.warning(text, behind[0], record.destination, record.namespace, record.pod)
                break
        return waited
