"""Tells which pods of a busy node wait for a CPU, and would wait less with more of it. It reads no metrics itself.

The kernel shares a full node by the pods' requests. So the pod with the highest usage for its request waits first, and
gives way whenever another pod wants more. A node at 100% may therefore have no pod that suffers.

A pod's own pressure can confirm or refute that. The kernel counts throttled time as pressure too, so the pressure of a
pod with a CPU limit never proves that it waits for its neighbours.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from policies.buoyancy.contention import NOTABLE_SHARE
from policies.buoyancy.expected_overload import SMALL_SHARE
from policies.values.pods import Pod, lowest_cpu_limit
from policies.values.resources import CPU
from policies.values.workload_kinds import traits_of

AT_LIMIT: Final = 0.9  # of a limit; the rates of a pod that is always throttled scatter this much
_FULL: Final = 0.97  # of a node; the rates of a full node scatter this much
_LOWEST_WEIGHT: Final = 0.002  # cores; the kubelet gives a pod without a request two shares
# The next three are arbitrary.
_BURST: Final = 1.5  # times its usage; a pod that can have this much at any moment does not wait
_SOME_PRESSURE: Final = 0.02
_MUCH_PRESSURE: Final = 0.5


def weight_of(pod: Pod) -> float:
    return max(pod.requests[CPU] / 1000, _LOWEST_WEIGHT)


def takes_leftovers(pod: Pod) -> bool:
    """Return whether a pod's owner has asked only for what is free: the pod is a Job's, or requests no CPU."""
    return not pod.requests[CPU] or traits_of(pod.owner).finishes


class PodCpu(NamedTuple):
    """The cores that a pod uses, and its own pressure if that is known."""

    pod: Pod
    cores: float
    pressure: float | None = None

    @property
    def weight(self) -> float:
        return weight_of(self.pod)


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeCpu:
    """A node's CPU: its allocatable `cores`, the share of them in `use`, and its measured pods."""

    cores: float
    use: float
    pods: Sequence[PodCpu]

    @property
    def is_full(self) -> bool:
        """Whether no core is free, so that usage no longer shows demand."""
        return self.use >= _FULL

    def waits(self, own: PodCpu) -> bool:
        """Return whether a pod waits for a CPU that others have."""
        if 0 < AT_LIMIT * own.pod.limits[CPU] <= own.cores * 1000:
            return False
        if own.pressure is not None and own.pressure < _SOME_PRESSURE:
            return False
        if own.pressure is not None and own.pressure >= _MUCH_PRESSURE and not lowest_cpu_limit(own.pod):
            return True
        return math.fsum(_gives_way(other, to=own) for other in self.pods) < SMALL_SHARE * self.cores

    def gains_from_neighbours(self, waiting: Sequence[PodCpu]) -> bool:
        """Return whether enough of the `waiting` pods would wait less if any other pod left.

        A pod that takes leftovers may take whatever a neighbour frees, and wait as long as before.
        """
        return math.fsum(own.cores for own in waiting if not takes_leftovers(own.pod)) >= NOTABLE_SHARE * self.cores

    def got_besides(self, uid: str) -> float:
        """Return the cores of all pods but one, without those that take leftovers."""
        return math.fsum(own.cores for own in self.pods if own.pod.uid != uid and not takes_leftovers(own.pod))


def _gives_way(other: PodCpu, *, to: PodCpu) -> float:
    """Return the cores that a pod has beyond its share. From a service, a neighbour must get enough for a burst."""
    per_weight = to.cores / to.weight * (1.0 if takes_leftovers(other.pod) else _BURST)
    return max(0.0, other.cores - per_weight * other.weight)
