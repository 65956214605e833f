"""What `steering.sampleNodes` does to overload and missed objectives: `python -m evaluation.sampling`.

Sampling begins at a size that only the fast model can afford. It is given each service's true limit, and moves pods
for overload alone, so no cure makes up for a worse placement.

On 300 to 1,000 nodes, with one seed for each trace, samples changed the time on overloaded nodes by at most 0.15
points, and the time in a miss by at most 0.6.
"""

import argparse
from itertools import product
from typing import Final

import numpy as np

from evaluation.objectives.world import World, draw_world
from evaluation.recorded.clusters import ClusterKind
from evaluation.recorded.traces import TRACES, load_trace
from policies.buoyancy.node_scores import EXTENDER_POINTS, HIGHEST_SCORE
from policies.buoyancy.risk_scores import NodeRisks
from policies.buoyancy.saturation import Flags
from policies.buoyancy.slo_cost import ServiceCosts
from policies.model.loading import load
from policies.model.policy import Policy
from policies.values.signals import Floats
from policies.values.tolerances import Service, Tolerances
from simulator.estimate.cluster import ModelCluster
from simulator.estimate.history import Indices
from simulator.estimate.outcome import HOT
from simulator.estimate.overload import OverloadStrategy

_PLACEMENTS: Final = ("load", "objectives", "pack")
_ROOMY: Final = 0.5  # of a cluster that is worth packing: its requests, and its peak


class _AmongServices(OverloadStrategy):
    """Scores nodes by overload and missed objectives."""

    def __init__(self, policy: Policy, world: World) -> None:
        super().__init__(policy)
        usual = np.quantile(world.idle, 0.75, axis=0)[:, None] * world.slowdowns
        limits = 2 * (usual <= 1).mean(axis=1)  # the curves span a demand from 0 to 2
        limited = np.flatnonzero(world.declared & (limits > 0) & (limits < 1))
        self._known = Tolerances(services={str(one): Service(tolerates=float(limits[one])) for one in limited})
        self._costs: ServiceCosts | None = None
        self._changed: set[int] | None = None  # None stands for all nodes

    def act(self, cluster: ModelCluster) -> None:
        self._changed = None
        super().act(cluster)

    def pod_moved(self, cluster: ModelCluster, pod: int, destination: int) -> None:
        super().pod_moved(cluster, pod, destination)
        if self._changed is not None:
            self._changed |= {int(cluster.node[pod]), destination}

    def risks(self, cluster: ModelCluster, pod: int, candidates: Indices) -> NodeRisks:
        overload = super().risks(cluster, pod, candidates)
        cores = self._use(cluster)[0][pod].astype(np.float32)
        misses = self._current_costs(cluster).risks(str(cluster.history.workload[pod]), candidates, cores)
        return overload.plus(misses)

    def _current_costs(self, cluster: ModelCluster) -> ServiceCosts:
        use, count = self._use(cluster)[1], len(cluster.cores)
        self._costs = self._costs or ServiceCosts(self._known, [""] * count, model=self.model, scenarios=use.shape[1])
        for rows in [slice(count)] if self._changed is None else [slice(one, one + 1) for one in self._changed]:
            on = (cluster.history.workload[cluster.pods_on(node)].tolist() for node in range(count)[rows])
            self._costs.fill(rows, [[*map(str, one)] for one in on], use=use[rows], capacity=cluster.cores[rows])
        self._changed = set()
        return self._costs


class _Packing(OverloadStrategy):
    """Prefers the fullest node without a sibling that keeps its headroom at its peak."""

    def score(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Floats:
        pods, nodes = self._use(cluster)
        fits = (nodes + pods[pod]).max(axis=1) / cluster.cores <= self.model.limit - 2 * self.model.error
        fits &= feasible & cluster.apart(np.array([pod]))[0]
        if not fits.any():
            return super().score(cluster, pod, feasible)
        points = cluster.least_allocated(pod)
        points[np.where(fits, cluster.free[:, 0], np.inf).argmin()] += EXTENDER_POINTS * HIGHEST_SCORE
        return points


def play(world: World, placement: str, *, samples: bool, seed: int) -> dict[str, float]:
    """Return percentages: of pod time on hot nodes and in a miss, of pods moved, and of nodes under a quarter full."""
    policy = load(f"preset: recommended-v2\nsteering: {{sampleNodes: {str(samples).lower()}}}", file="policy").policy
    plain = _Packing if placement == "pack" else OverloadStrategy
    history, strategy = world.history, _AmongServices(policy, world) if placement == "objectives" else plain(policy)
    cluster = ModelCluster(history, strategy, seed=seed)
    cluster.run()
    played, served = slice(history.start, len(history.demand)), world.declared[history.workload]
    demand = np.take_along_axis(cluster.node_demand[played], cluster.places[played], axis=1)
    steps = (np.minimum(demand[:, served] / 2, 1) * (world.slowdowns.shape[1] - 1)).round().astype(np.intp)
    workloads = history.workload[served]
    shares = {
        "hot": (demand > HOT).mean(),
        "missed": (world.idle[played][:, workloads] * world.slowdowns[workloads, steps] > 1).mean(),
        "moved": len(cluster.moves) / len(cluster.node),
        "light": (cluster.free[:, 0] > 0.75 * cluster.cores).mean(),
    }
    return {name: 100 * float(share) for name, share in shares.items()}


def main() -> None:
    """Print each figure with all nodes, and then with samples."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, default=500)
    parser.add_argument("--seeds", type=int, nargs="+", default=[0])
    parser.add_argument("--traces", nargs="+", choices=TRACES, default=TRACES)
    parser.add_argument("--placements", nargs="+", choices=_PLACEMENTS, default=_PLACEMENTS)
    given = parser.parse_args()
    usual, roomy = ClusterKind(nodes=given.nodes), ClusterKind(nodes=given.nodes, peak=_ROOMY, requested=_ROOMY)
    for placement, trace, seed in product(given.placements, given.traces, given.seeds):
        world = draw_world(load_trace(trace), seed=seed, hours=24, kind=roomy if placement == "pack" else usual)
        whole, sampled = (play(world, placement, samples=samples, seed=seed) for samples in (False, True))
        print(placement, trace, seed, *(f"{key} {whole[key]:.2f} → {sampled[key]:.2f}" for key in whole), flush=True)  # noqa: T201


if __name__ == "__main__":
    main()
