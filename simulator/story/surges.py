"""Load spikes, which put a node under pressure in the simulated demo and in the demo on a real cluster."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from simulator.loads import DemandModel, Machine, Profile
from simulator.samples import RunningPod


@dataclass(frozen=True, slots=True)
class PodSurge:
    """A load spike: a pod uses `cores` extra cores, which raises its node's CPU demand to `ratio` of capacity."""

    pod: RunningPod
    cores: float
    ratio: float = 0.0

    def apply(self, model: DemandModel) -> None:
        """Raise the pod's demand for the rest of its life."""
        model.surges[self.pod.name] = Profile(cores=self.cores)


def size_surge(
    pod: RunningPod, ratio: float, *, pods: Iterable[RunningPod], profiles: Mapping[str, Profile], machine: Machine
) -> PodSurge:
    """Return the load spike of `pod` that brings its node's CPU demand to `ratio` of its capacity."""
    usual = sum(profiles[other.app].cores for other in pods if other.node == pod.node)
    return PodSurge(pod, ratio * machine.cores - usual, ratio)
