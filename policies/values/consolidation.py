"""The answer to "which nodes could go": the nodes, the moves that empty them, and why the others stay."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from policies.values.cluster import WorkloadRef


class StayReason(StrEnum):
    """Why a node is not emptied. If several reasons hold, the first in this order is reported."""

    CONTROL_PLANE = "control-plane"
    """The node runs the control plane or etcd.

    What to do: No action is needed.
    """
    NOT_SELECTED = "not-selected"
    """The node is outside `plan.consolidation.nodeSelector` or `scope`, or is not one that the autoscaler removes.

    What to do: Widen the selector if the node may go.
    """
    UNUSABLE = "unusable"
    """The node is not Ready, is cordoned, or is being drained.

    What to do: No action is needed.
    """
    PROTECTED = "protected"
    """The node has an opt-out annotation, such as `cluster-autoscaler.kubernetes.io/scale-down-disabled`.

    What to do: Remove it if the node may go.
    """
    EVENED_OUT = "evened-out"
    """A `lowNodeUtilization` rule covers the node, and would fill it again.

    What to do: Use only one of the two for a node pool.
    """
    DAEMONS = "daemons"
    """The node's DaemonSets alone request more than Cluster Autoscaler's threshold for removal.

    What to do: Run Cluster Autoscaler with `--ignore-daemonsets-utilization`.
    """
    PINNED = "pinned"
    """A pod on the node may not move, or fits on no other node.

    What to do: Unless the message says "for now", look up the safety check that it names.
    """
    LOCAL_DATA = "local-data"
    """The node's disk holds a volume that a workload needs, even if no pod runs there now.

    What to do: Move the data, or keep the node.

    It is reported before pins that pass by themselves.
    """
    KEPT_ROOM = "kept-room"
    """The node has capacity that `plan.keepRoom` keeps free.

    What to do: Lower the entry's `count` if you need less.
    """
    NEW = "new"
    """The node has only just become Ready.

    What to do: Wait.
    """
    RESTING = "resting"
    """The last attempt to remove the node failed.

    What to do: Read its Event `NodeOpened`. `bayplan give-back` ends the wait.
    """
    NEEDED = "needed"
    """A Pending or drained pod needs the node's capacity, or the capacity that its pods would take.

    What to do: Wait.
    """
    MARGIN = "margin"
    """Without the node, too little would stay free for `plan.consolidation.margin`, a rollout or the recent peak.

    What to do: Lower the margin if you need less reserve.
    """
    CONSTRAINT = "constraint"
    """Moving the node's pods would break an affinity or topology spread, or leave a workload in fewer zones.

    What to do: Loosen the constraint that the message names.
    """
    HEADROOM = "headroom"
    """The nodes that could take the pods are too busy at their peak, or are not measured.

    What to do: Run `bayplan doctor` if metrics are missing.
    """
    NO_ROOM = "no-room"
    """By their requests, the node's pods do not fit on the remaining nodes.

    What to do: Lower requests that are too high.
    """
    NO_PLAN = "no-plan"
    """The search ended before it found a way or a cause.

    What to do: Raise `plan.timeLimit`.
    """
    NOT_CHOSEN = "not-chosen"
    """Other nodes are emptied first.

    What to do: Wait.
    """


@dataclass(frozen=True, slots=True, kw_only=True)
class Pin:
    """A pod that keeps its node from being emptied. `pod` is `namespace/name`.

    `lasting` is False if the safety check's refusal passes by itself, as for a young pod or a cool-down.
    """

    uid: str
    pod: str
    check: str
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
