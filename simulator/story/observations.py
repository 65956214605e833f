"""Observations of a demo run: the descheduler's reported decisions and evictions, and the cluster's true state."""

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Final

from simulator.cluster import SimulatedCluster
from simulator.prometheus import contentions
from simulator.samples import running
from simulator.story.scenario import NAMESPACE, NODES, OBJECTIVE

OVERLOADED_ABOVE: Final = 0.9  # the preset's


@dataclass(frozen=True, slots=True, kw_only=True)
class ReportedDecision:
    """One decision in the descheduler's report."""

    kind: str
    rule: str
    node: str
    pod: str
    check: str
    why: str


@dataclass(frozen=True, slots=True, kw_only=True)
class RecordedMove:
    """One eviction record: the pod, why it was evicted, and where its replacement is.

    `surge` is the surge phase if the replacement was started first, and empty for a plain eviction.
    """

    pod: str
    workload: str
    rule: str
    reason: str
    source: str
    state: str
    landing: str
    replacement: str
    node: str
    surge: str = ""


def decisions(report: Mapping[str, Any]) -> tuple[ReportedDecision, ...]:
    """Return the descheduler's most recent decisions, read from the status of its report."""
    lines = report.get("lastRun", {}).get("decisions", ())
    return tuple(
        ReportedDecision(
            kind=raw["decision"],
            rule=raw["rule"],
            node=raw.get("node", ""),
            pod=raw.get("pod", "").rpartition("/")[2],
            check=raw.get("rail", ""),
            why=raw.get("message") or raw.get("reason", ""),
        )
        for raw in lines
    )


def move(record: Mapping[str, Any]) -> RecordedMove:
    spec = record["spec"]
    status = record.get("status", {})
    return RecordedMove(
        pod=spec["pod"]["name"],
        workload=spec.get("workload", {}).get("name", ""),
        rule=spec["rule"],
        reason=spec["reason"],
        source=spec["node"],
        state=status.get("state", ""),
        landing=status.get("landing", ""),
        replacement=status.get("replacement", {}).get("name", ""),
        node=status.get("node", ""),
        surge=status.get("surge", {}).get("phase", ""),
    )


@dataclass(frozen=True, slots=True, kw_only=True)
class GroundTruth:
    """The cluster's true state, `at` seconds into the scenario.

    `demand` is each node's CPU demand as a fraction of capacity, and `pods` is its number of running pods. `slowest` is
    the highest p99 latency of a frontend pod. `free` is the total number of unrequested cores.
    """

    at: float
    waiting: tuple[str, ...]
    demand: Mapping[str, float]
    pods: Mapping[str, int]
    slowest: float
    free: float

    @property
    def fullest(self) -> str:
        return max(self.demand, key=lambda node: self.demand[node])

    @property
    def slack(self) -> float:
        """Return the slowest frontend's margin to the objective, as a fraction of the objective's target."""
        return (OBJECTIVE - self.slowest) / OBJECTIVE

    @property
    def missed(self) -> bool:
        """Whether any frontend pod misses the objective."""
        return self.slack < 0


@dataclass(frozen=True, slots=True)
class BusiestNode:
    """The busiest node as measured, and as the page shows it. Its `load` is its `use` plus pressure."""

    name: str
    use: float
    load: float

    @property
    def overloaded(self) -> bool:
        """Whether the page marks it as overloaded."""
        return self.load > OVERLOADED_ABOVE

    def __str__(self) -> str:
        """Return its use and any pressure, rounded as on the page."""
        use, load = (math.floor(100 * share + 0.5) for share in (self.use, self.load))
        return f"{use}%" + (f" + {load - use}% pressure" if load > use else "")


def read_ground_truth(cluster: SimulatedCluster, *, began: float) -> GroundTruth:
    """Return the current state from the load model and the API server, without measurement noise."""
    now = cluster.clock.now()
    raws = [raw for raw in cluster.server.peek("pods") if raw["metadata"]["namespace"] == NAMESPACE]
    pods = running(raws)
    demands = [cluster.loads.of(pod.name, pod.app, now) for pod in pods]
    nodes = contentions(pods, demands, cluster.machine)
    latencies = [
        nodes[pod.node].latency(demand.latency)
        for pod, demand in zip(pods, demands, strict=True)
        if demand.latency is not None
    ]
    requested = sum(_cores(raw) for raw in raws if raw["spec"].get("nodeName"))
    return GroundTruth(
        at=cluster.clock.monotonic() - began,
        waiting=tuple(raw["metadata"]["name"] for raw in raws if not raw["spec"].get("nodeName")),
        demand={node: nodes[node].cpu if node in nodes else 0.0 for node in NODES},
        pods={node: sum(pod.node == node for pod in pods) for node in NODES},
        slowest=max(latencies, default=0.0),
        free=len(NODES) * cluster.machine.cores - requested,
    )


def _cores(raw: Mapping[str, Any]) -> float:
    containers = raw["spec"]["containers"]
    return sum(float(container["resources"]["requests"]["cpu"].removesuffix("m")) / 1000 for container in containers)
