"""What the rules know about memory: how large pods will grow, and which pods leak.

A new pod's working set starts small, so its present size says little. It is expected to grow to the size of its oldest
siblings, or of the pod that it replaced.

A leaking pod without a measured sibling can move once before it is recognised. A pod without a sample is assumed to
need what it requests, so it can overfill its destination. If the whole query fails, moves for load and plans wait, but
repairs and optional moves go by that assumption.
"""

import heapq
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from statistics import median_low
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.assumed_load import full_capacity
from policies.buoyancy.saturation import Anchors, fresh_values
from policies.model.policy import Policy, memory_rules
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.index import ClusterIndex, bound_node
from policies.values.pods import Pod
from policies.values.resources import MEMORY
from policies.values.signals import Floats, Grid, Traces

GROWTH_SPAN: Final = 600.0  # seconds of a pod's past that show whether it keeps growing
MOVE_TAKES: Final = 120.0  # seconds from a sample until a surge has freed the pod's memory, for a quick start
_GROWTH_PARTS: Final = 5
_MIN_GROWTH: Final = 0.01  # of the pod's size, within `GROWTH_SPAN`
_LEAK_FACTOR: Final = 1.25  # times the size of its siblings; arbitrary: more than uneven traffic usually explains
_YOUNG_FOR: Final = 1800.0  # seconds after its binding in which a pod is expected to grow
_SIBLINGS: Final = 3
_MOST_YOUNG: Final = 150  # with their siblings, few enough to be queried by name


class PodsToSize:
    """The pods whose final size matters: `candidates` for a move, and `young` pods on possible destinations.

    `oldest` holds the oldest pods of each of their workloads.
    """

    def __init__(
        self, candidates: Iterable[Pod], bound: Collection[Pod], cluster: Cluster, replacements: Collection[str]
    ) -> None:
        """Select the pods from `bound`. Of many young pods, `replacements` (UIDs) and the largest are taken."""
        since = cluster.now - _YOUNG_FOR
        self.candidates = tuple(candidates)
        self.young = heapq.nlargest(
            _MOST_YOUNG,
            (pod for pod in bound if pod.bound_at is not None and pod.bound_at > since),
            key=lambda pod: (pod.uid in replacements, pod.requests[MEMORY], pod.uid),
        )
        refs = (cluster.workload_of.get(pod.uid) for pod in (*self.candidates, *self.young))
        index = ClusterIndex(cluster, ())
        members = {ref: filter(bound_node, index.pods_in(ref)) for ref in dict.fromkeys(refs) if ref is not None}
        self.oldest: dict[WorkloadRef | None, list[Pod]] = {
            ref: heapq.nsmallest(_SIBLINGS + 1, pods, key=lambda pod: (pod.created_at, pod.name))
            for ref, pods in members.items()
        }

    @property
    def names(self) -> frozenset[str]:
        """The `namespace/name` of every pod whose working set must be read."""
        siblings = (pod for pods in self.oldest.values() for pod in pods)
        return frozenset(map(str, (*self.candidates, *self.young, *siblings)))


@dataclass(frozen=True, slots=True, kw_only=True)
class PodMemory:
    """A pod's working set in bytes, beside that of its oldest siblings and of the pod that it replaced, if known.

    `growing` means that the working set has risen throughout the last `GROWTH_SPAN`. `moved_for_memory` means that a
    rule for memory evicted the replaced pod.
    """

    size: float
    requested: float
    siblings: float | None = None
    replaced: float | None = None
    moved_for_memory: bool = False
    growing: bool = False
    young: bool = False

    @property
    def final_size(self) -> float:
        """The size that the pod, or a replacement for it, is expected to reach."""
        return max(self.size, self.siblings or 0.0, (self.replaced or 0.0) if self.young else 0.0)

    @property
    def leaked(self) -> float:
        """How much of the working set looks like a leak; 0 if none does.

        Growth alone proves nothing, since traffic causes it too. The pod must also exceed its request, and have
        outgrown either its siblings or a predecessor that was already moved for memory.
        """
        if not self.growing or self.size <= self.requested:
            return 0.0
        if self.siblings is not None and self.size > _LEAK_FACTOR * self.siblings:
            return self.size - max(self.siblings, self.requested)
        regrown = self.moved_for_memory and self.replaced is not None and self.size > self.replaced
        return self.size - self.requested if regrown else 0.0


@dataclass(frozen=True, slots=True, kw_only=True)
class MemoryOutlook:
    """The memory of the measured pods by UID, and by how many bytes each node's young pods are still to grow."""

    pods: Mapping[str, PodMemory] = field(default_factory=dict)
    growth: Mapping[str, float] = field(default_factory=dict)


def memory_outlook(
    wanted: PodsToSize,
    use: Grid,
    past: Traces | None,
    *,
    cluster: Cluster,
    policy: Policy,
    origins: Mapping[str, EvictionRecord],
) -> MemoryOutlook:
    """Compare pods with their siblings and predecessors. `origins` holds each replacement's record by its UID."""
    growing = _growing(past)
    rules = memory_rules(policy)

    def describe(pod: Pod, size: float) -> PodMemory:
        others = (other for other in wanted.oldest.get(cluster.workload_of.get(pod.uid), ()) if other.uid != pod.uid)
        sizes = [known for other in others if (known := use.newest(str(other))) is not None][:_SIBLINGS]
        origin = origins.get(pod.uid)
        return PodMemory(
            size=size,
            requested=pod.requests[MEMORY],
            siblings=median_low(sizes) if sizes else None,
            replaced=None if origin is None else origin.working_set,
            moved_for_memory=origin is not None and origin.rule in rules,
            growing=str(pod) in growing,
            young=(pod.bound_at or 0.0) > cluster.now - _YOUNG_FOR,
        )

    measured = ((pod, use.newest(str(pod))) for pod in wanted.candidates)
    growth: dict[str, float] = defaultdict(float)
    for pod in wanted.young:
        # Without a sample, the pod is not in its node's sum either.
        memory = describe(pod, use.newest(str(pod)) or 0.0)
        growth[pod.node or ""] += memory.final_size - memory.size
    return MemoryOutlook(
        pods={pod.uid: describe(pod, size) for pod, size in measured if size is not None}, growth=dict(growth)
    )


def bytes_at_limit(node: str, cluster: Cluster, policy: Policy) -> float:
    """Return the working set that gives a node a memory score of 1; NaN if the node is unknown."""
    signal = policy.signals.resources[MEMORY]
    return full_capacity(cluster.nodes.get(node), MEMORY, Anchors(signal.zero, signal.full))


def _growing(past: Traces | None) -> frozenset[str]:
    if past is None or not past.use.objects:
        return frozenset()
    rises = grows_steadily(fresh_values(past.use), past.times)
    return frozenset(past.use.objects[row] for row in np.flatnonzero(rises))


def grows_steadily(values: Floats, times: Floats) -> NDArray[np.bool_]:
    """Return whether each row of working sets has risen throughout the last `GROWTH_SPAN`."""
    recent = values[:, times >= times[-1] - GROWTH_SPAN]
    if recent.shape[1] < _GROWTH_PARTS:
        return np.zeros(len(values), np.bool_)
    # Each part's minimum, so that a garbage collector's sawtooth neither hides growth nor looks like it.
    parts = np.array_split(recent, _GROWTH_PARTS, axis=1)
    lows: Floats = np.stack([np.fmin.reduce(part, axis=1) for part in parts], axis=1)
    rises = (np.diff(lows, axis=1) > 0).all(axis=1) & (lows[:, -1] - lows[:, 0] >= _MIN_GROWTH * lows[:, -1])
    return np.asarray(rises, np.bool_)
