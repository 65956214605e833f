"""Describes a cluster and what happens in it. A scene is the same without and with Bayplan."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Final

NODE_CORES: Final = 16
CALM_PEAK: Final = 0.5  # up to this peak, Bayplan has nothing to gain and so must cost nothing
_ZONES: Final = ("a", "b", "c")


class Constraint(StrEnum):
    """A soft constraint, by which a workload's owner tells kube-scheduler what they prefer."""

    NONE = "no constraint"
    SPREAD = "soft topology spread"
    ANTI_AFFINITY = "preferred anti-affinity"
    NODE_AFFINITY = "preferred node affinity"  # spot nodes have weight 100, the others 50
    TAINT = "PreferNoSchedule"  # on every node that is not a spot node


class EventKind(StrEnum):
    """Something that the cluster's users do."""

    ROLL_OUT = "roll out"
    CREATE = "create"
    SCALE_UP = "scale up"
    TRAFFIC_RISES = "traffic rises"
    TRAFFIC_FALLS = "traffic falls"
    NODE_JOINS = "node joins"


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """An event at `second` after the start. `replicas` is the new size in a scale-up."""

    second: int
    kind: EventKind
    workload: str = ""
    replicas: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Workload:
    """A Deployment. `request` and `usage` are cores per pod, the latter at the daily peak.

    A workload with a `first_node` starts there, and kube-scheduler places the others. One that `is_new` is created by
    an event, so it has no history.
    """

    name: str
    replicas: int
    request: float
    usage: float
    constraint: Constraint = Constraint.NONE
    has_objective: bool = False
    has_hpa: bool = False
    is_new: bool = False
    first_node: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Scene:
    """A cluster, its workloads and its events.

    `peak` is the share of the cluster's CPU that is in use at the daily peak, with every workload at its largest and
    the cluster at its smallest. Cluster Autoscaler runs if `min_nodes` is set. Only it drains nodes, so other scenes
    need no webhook for drains.
    """

    seed: int
    nodes: int
    peak: float
    workloads: tuple[Workload, ...]
    events: tuple[Event, ...]
    minutes: int
    constraint: Constraint = Constraint.NONE
    most_allocated: bool = False
    min_nodes: int | None = None
    has_drain_webhook: bool = False
    hours_before_peak: int = 0
    source: str = "prometheus"

    @property
    def is_calm(self) -> bool:
        """Whether the cluster's peak is so low that Bayplan must do no worse than kube-scheduler alone."""
        return self.peak <= CALM_PEAK

    def __str__(self) -> str:
        has_objectives = any(workload.has_objective for workload in self.workloads)
        traits = [
            f"{self.nodes} nodes",
            f"peak {self.peak:.0%}",
            "MostAllocated" if self.most_allocated else "LeastAllocated",
            "no autoscaler" if self.min_nodes is None else "autoscaler",
            self.constraint,
            "objectives" if has_objectives else "no objectives",
            self.source,
        ]
        return ", ".join(traits)


def node_name(number: int) -> str:
    """Return a node's name. The simulated Cluster Autoscaler names its nodes in the same way."""
    return f"node-{number}"


def zone_of(node: str) -> str:
    """Return a node's zone. The zones take turns."""
    return _ZONES[_number_of(node) % len(_ZONES)]


def is_spot(node: str) -> bool:
    """Return whether this is a spot node, as every second one is."""
    return _number_of(node) % 2 == 1


def meets_preference(workload: Workload, node: str) -> bool | None:
    """Return whether a workload prefers this node, or None if it prefers no kind of node."""
    if workload.constraint in {Constraint.NODE_AFFINITY, Constraint.TAINT}:
        return is_spot(node)
    return None


def _number_of(node: str) -> int:
    return int(node.removeprefix("node-"))
