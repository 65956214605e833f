"""The answer to "which nodes could go": the nodes, the moves that empty them, and why the others stay."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from policies.values.cluster import WorkloadRef


class StayReason(StrEnum):
    """Why a node is not emptied. If several reasons hold, the first in this order is reported."""

    CONTROL_PLANE = "control-plane"
    NOT_SELECTED = "not-selected"  # by plan.consolidation.nodeSelector, or left out by the policy's scope
    UNUSABLE = "unusable"  # not Ready, cordoned or being drained
    PROTECTED = "protected"  # by an annotation on the node
    EVENED_OUT = "evened-out"  # a lowNodeUtilization rule covers it
    DAEMONS = "daemons"  # they alone request more than Cluster Autoscaler's threshold
    PINNED = "pinned"
    LOCAL_DATA = "local-data"  # a volume on its disk; it comes before pins that pass
    KEPT_ROOM = "kept-room"
    NEW = "new"  # it became Ready a moment ago
    RESTING = "resting"  # its last hand-over failed
    NEEDED = "needed"  # for a pod that is pending, or on a node that is being drained
    MARGIN = "margin"  # without it, too little would stay free
    CONSTRAINT = "constraint"  # such as anti-affinity or topology spread
    HEADROOM = "headroom"  # the nodes with room for its pods are too busy, or not measured
    NO_ROOM = "no-room"  # by their requests, its pods do not fit on the remaining nodes
    NO_PLAN = "no-plan"  # the search found neither a way nor a cause
    NOT_CHOSEN = "not-chosen"  # the question was about other nodes, or fewer


@dataclass(frozen=True, slots=True, kw_only=True)
class Pin:
    """A pod that keeps its node from being emptied. `pod` is `namespace/name`.

    `lasting` is False if the rail's refusal passes by itself, as for a young pod or a cool-down.
    """

    uid: str
    pod: str
    rail: str
    message: str
    lasting: bool = True


@dataclass(frozen=True, slots=True, kw_only=True)
class Stay:
    """Why a node stays. `pins` is empty unless the reason is `PINNED`, and lists the lasting pins first."""

    reason: StayReason
    message: str
    pins: tuple[Pin, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Move:
    """One pod's move, which helps to empty the node `serves`: its source, or a node that it makes room for.

    With `surge_only`, a PDB or the workload's floor of Ready pods forbids a plain eviction. With `by_drain`, the move
    is left to the autoscaler, and `target` only shows that there is room.
    """

    uid: str
    pod: str
    workload: WorkloadRef | None
    source: str
    target: str
    surge_only: bool = False
    serves: str = ""
    by_drain: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class EmptiedNode:
    """A node that could go, with its price and the number of moves that serve it."""

    name: str
    price: float = 1.0
    moves: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Remedy:
    """The `changes` that let a pod leave its node, and the `plan.maxGrace` that it needs besides, if any."""

    changes: tuple[str, ...] = ()
    max_grace: float = 0.0
    by_drain: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class PinGain:
    """How many `nodes` could go in all, and their price, if `changes` let these `workloads` move."""

    nodes: int
    saving: float
    workloads: tuple[WorkloadRef, ...]
    changes: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class Consolidation:
    """The nodes that could be emptied together, however long the limits on evictions make that take.

    `nodes` has those with the fewest moves for their price first. In the order of `moves`, each pod finds room on its
    target. Some moves may leave a node that stays, to make room there. `stays` has every other node, by name.

    No answer frees more nodes than `nodes_bound`, or a higher price than `bound`. `proven` means that none is better
    than this one. `margin` is the policy's, and `free` the share of each resource that stays unrequested on the usable
    nodes that remain. `by_load` is False if only requests were considered. `duration` estimates the seconds that
    all moves take under the limits, and is None if a limit of 0 forbids them. `notes` are sentences for the user.
    `gains` says what lifting pins would change, if that was asked.

    If `failure` is set, the search failed, and nothing is known about the nodes that are missing from `stays`.
    """

    at: float = 0.0
    nodes: tuple[EmptiedNode, ...] = ()
    moves: tuple[Move, ...] = ()
    stays: Mapping[str, Stay] = field(default_factory=dict)
    bound: float = 0.0
    nodes_bound: int = 0
    proven: bool = False
    margin: float = 0.0
    free: Mapping[str, float] = field(default_factory=dict)
    by_load: bool = False
    duration: float | None = 0.0
    notes: tuple[str, ...] = ()
    failure: str = ""
    gains: tuple[PinGain, ...] = ()

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the nodes that could go."""
        return tuple(node.name for node in self.nodes)

    @property
    def saving(self) -> float:
        """The total price of the nodes that could go, which is their number if no prices are set."""
        return sum(node.price for node in self.nodes)
