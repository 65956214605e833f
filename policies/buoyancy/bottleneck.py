"""Mixes heavy and light pods, when the whole cluster is short of a resource that no pod can request.

kube-scheduler fills a node until its CPU is requested, whatever else its pods use. Keeping new pods off a busy node
therefore only leaves its room to later ones. What lasts is the mix. So a heavy pod prefers the nodes whose pods are
light, and a light pod those whose pods are heavy.

That alone would crowd light pods together, so a node also costs more the busier its CPU is. In a model of the second
paper's experiment, the two together gained at every load, where the mix alone lost in a cluster with room.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.node_scores import Standings
from policies.buoyancy.resource_mix import ResourceMix
from policies.scope import workload_of
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Floats

_SCARCE_ABOVE: Final = 0.4  # of the average node


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Bottleneck:
    """The scarce resource, and each node's measured load and surplus of it."""

    resource: str
    mix: ResourceMix
    load: Floats
    surplus: Floats
    pods_per_node: float

    def fill(self, rows: slice, workloads: Sequence[Sequence[str]]) -> None:
        """Set some nodes from the workload of each of their pods."""
        self.surplus[rows] = [*map(self.mix.surplus_of, workloads)]

    def costs(self, pod: Pod, rows: NDArray[np.intp], *, pod_cpu: Floats, node_cpu: Floats) -> Floats:
        """Return how much more a pod unbalances each node than the best of them, in pods on an overloaded node.

        `pod_cpu` and `node_cpu` are shares of each node.
        """
        imbalance = self.mix.of_new_pod(pod, workload_of(pod)).surplus * self.surplus.take(rows) + pod_cpu * node_cpu
        return np.asarray(self.pods_per_node * (imbalance - imbalance.min()))

    def load_with(self, pod: Pod, rows: NDArray[np.intp]) -> Floats:
        return self.load.take(rows) + self.mix.of_new_pod(pod, workload_of(pod)).share


def find_bottleneck(
    standings: Standings, mixes: Mapping[str, ResourceMix], *, pods_per_node: float
) -> Bottleneck | None:
    """Return the busiest resource that has a mix, if it is scarce, and busier than the CPU.

    A node without a measurement shows no scarcity, so a few measured nodes cannot speak for the cluster.
    """
    scores = dict(zip(standings.resources, standings.newest.scores, strict=True))
    totals = {name: np.nansum(scores[name]) for name in mixes.keys() & scores.keys()}
    if not totals:
        return None
    resource = max(sorted(totals), key=totals.__getitem__)
    count = len(standings.nodes)
    if totals[resource] <= max(_SCARCE_ABOVE * count, np.nansum(scores[CPU])):
        return None
    return Bottleneck(
        resource=resource,
        mix=mixes[resource],
        load=scores[resource],
        surplus=np.zeros(count),
        pods_per_node=pods_per_node,
    )
