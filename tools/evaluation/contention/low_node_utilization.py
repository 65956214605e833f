"""LowNodeUtilization of kubernetes-sigs/descheduler 0.36, restated for the simulated cluster.

It covers what the experiments have: thresholds on CPU, equal nodes, evictable pods of one priority and QoS class.
"""

import random
import statistics
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from controlplane.objects import eviction
from policies.values.resources import parse_quantity
from simulator.cluster import SimulatedCluster
from simulator.prometheus import DEMAND

INTERVAL: Final = 120.0  # the schedule of its Helm chart
_SMOOTHED_SCRAPES: Final = 4  # it smooths metrics-server's values with a time constant of about 50 s


def evict_pod(cluster: SimulatedCluster, pod: str) -> None:
    """Evict `namespace/name` through the API."""
    namespace, name = pod.split("/")
    cluster.server.request(
        "POST", f"/api/v1/namespaces/{namespace}/pods/{name}/eviction", body=eviction(name, namespace)
    )


@dataclass(frozen=True, slots=True, kw_only=True)
class LowNodeUtilization:
    """`thresholds` (low) and `targetThresholds` (high) in percent; with `deviation`, distances from the mean."""

    low: float
    high: float
    deviation: bool = False
    by_use: bool = False

    def victims(self, nodes: Mapping[str, Mapping[str, float]]) -> list[str]:
        """Return the pods that one cycle evicts, given each pod's percentage of its node, in the order of eviction."""
        used = {name: sum(pods.values()) for name, pods in nodes.items()}
        mean = statistics.fmean(used.values())
        low, high = (max(mean - self.low, 0), min(mean + self.high, 100)) if self.deviation else (self.low, self.high)
        room = sum(high - value for value in used.values() if value <= low)
        victims = []
        for name in sorted(used, key=lambda name: -used[name]):
            for pod, share in nodes[name].items():
                if used[name] <= high or room <= 0:
                    break
                victims.append(pod)
                used[name] -= share
                room -= share
        return victims

    def balance(self, cluster: SimulatedCluster, chance: random.Random) -> None:
        """Run one cycle. Upstream's order among equal pods is arbitrary, so here it is random."""
        for victim in self.victims(self._utilization(cluster, chance)):
            evict_pod(cluster, victim)

    def _utilization(self, cluster: SimulatedCluster, chance: random.Random) -> dict[str, dict[str, float]]:
        nodes: dict[str, dict[str, float]] = {raw["metadata"]["name"]: {} for raw in cluster.server.peek("nodes")}
        scrapes = [one.values[f"{DEMAND}.pod"] for one in cluster.scraper.seen()[-_SMOOTHED_SCRAPES:]]
        for pod in sorted(cluster.server.peek("pods"), key=lambda _: chance.random()):
            meta, spec = pod["metadata"], pod["spec"]
            name = f"{meta['namespace']}/{meta['name']}"
            if self.by_use:
                cores = [row[name] for row in scrapes if name in row]
            else:
                cores = [float(parse_quantity(spec["containers"][0]["resources"]["requests"]["cpu"]))]
            if cores and "nodeName" in spec and "deletionTimestamp" not in meta:
                nodes[spec["nodeName"]][name] = 100 * statistics.fmean(cores) / cluster.machine.cores
        if self.by_use:  # the scrapes have demand, but use ends at the node's capacity
            for pods in nodes.values():
                excess = max(sum(pods.values()) / 100, 1)
                pods.update({name: share / excess for name, share in pods.items()})
        return nodes
