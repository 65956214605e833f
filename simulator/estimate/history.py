"""The input of the fast model: nodes, pods and their recorded CPU use, as arrays."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.saturation import Flags
from policies.values.signals import Floats

type Indices = NDArray[np.intp]


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ClusterHistory:
    """A cluster and what its pods demanded over time. Nodes, pods, workloads and namespaces are numbered from 0.

    Attributes:
        allocatable: node x resource. The first resource is CPU in cores; the others only decide whether a pod fits.
        requests: pod x resource, in the same units.
        demand: slot x pod, in cores. NaN is a missing sample.
        node: each pod's node when the run starts.
        workload: each pod's workload.
        movable: whether each pod may be evicted at all.
        start: the first slot that is played. Earlier slots are the past that a rule can look back on.
        step: the seconds per slot.
        namespace: each workload's namespace; by default every workload has its own.
        allowed: workload x node, whether selectors and taints admit its pods; by default all nodes do.
        background: slot x node, the cores used outside the listed pods; by default none.
        rollouts: by slot, the workloads whose pods are all replaced then. Only the evaluation plays them.
    """

    allocatable: Floats
    requests: Floats
    demand: Floats
    node: Indices
    workload: Indices
    movable: Flags
    start: int = 1
    step: float = 300.0
    namespace: Indices | None = None
    allowed: Flags | None = None
    background: Floats | None = None
    rollouts: Mapping[int, Sequence[int]] = field(default_factory=dict)

    def __post_init__(self) -> None:
        """Reject a cluster that cannot be played."""
        nodes = len(self.allocatable)
        pods = len(self.node)
        slots = len(self.demand)
        if not (nodes and pods):
            raise ValueError(f"expected at least one node and one pod, got {nodes} and {pods}")
        if not 0 < self.start < slots:
            raise ValueError(f"start: expected a slot from 1 to {slots - 1}, got {self.start}")
        if not (self.cores > 0).all():
            raise ValueError(f"allocatable: expected CPU on every node, got {self.cores.min():g} cores on one")

    @property
    def cores(self) -> Floats:
        """The allocatable CPU of each node."""
        return self.allocatable[:, 0]

    @property
    def workloads(self) -> int:
        """The number of workloads."""
        return int(self.workload.max()) + 1


def fill_gaps(samples: Floats, default: Floats | float) -> Floats:
    """Return slot x column samples without NaN.

    A gap repeats the sample before it, and a gap at the start the first sample. A column without any gets `default`.
    """
    known = np.isfinite(samples)
    if known.all():
        return samples
    slots = np.arange(len(samples))[:, None]
    newest = np.maximum.accumulate(np.where(known, slots, known.argmax(axis=0)))
    return np.where(known.any(axis=0), np.take_along_axis(samples, newest, axis=0), default)
