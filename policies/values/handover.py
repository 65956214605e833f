"""The marks on a node that consolidation has closed or opened again, and the report of what it does.

A closed node has a taint, so that no new pod is placed there, and annotations that say who closed it and until when.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from enum import StrEnum
from typing import Final

from policies.values.cluster import CLOSED_TAINT, REMOVAL_TAINTS, Node
from policies.values.pods import CLOSED_BY, CLOSED_UNTIL, OPENED_AT, OPENED_BECAUSE, Pod, Toleration

# Cluster Autoscaler's soft taint, on a node that it will remove if the node stays unneeded.
DELETION_CANDIDATE: Final = "DeletionCandidateOfClusterAutoscaler"
NODE_POOL: Final = "karpenter.sh/nodepool"
OWN_LABEL: Final = "app.kubernetes.io/name", "bayplan"
_HOUR: Final = 3600.0
TOLERATES_CLOSED: Final = Toleration(CLOSED_TAINT.key, "Exists")


class OpenCause(StrEnum):
    """Why a closed node was opened again."""

    NOT_REMOVED = "not-removed"
    """No autoscaler removed the empty node in time. Bayplan taints no node for 12 hours, and not this one for 48.

    What to do: Check your autoscaler's settings.
    """
    NOT_EMPTIED = "not-emptied"
    """The node was not emptied in time. Bayplan taints no node for an hour, and not this one for six.

    What to do: Look for slow replacements, or raise `plan.consolidation.removeWithin`.
    """
    CANNOT_EMPTY = "cannot-empty"
    """A pod could not move after all. Bayplan leaves this node alone for six hours.

    What to do: Run `bayplan explain node`.
    """
    POD_PENDING = "pod-pending"
    """A Pending pod fits on the node.

    What to do: No action is needed.
    """
    HOT_NODE = "hot-node"
    """The node can take a pod that must move for load, memory or latency.

    What to do: No action is needed.
    """
    PAUSED = "paused"
    """Bayplan was paused.

    What to do: Run `bayplan resume`.
    """
    SWITCHED_OFF = "switched-off"
    """The policy no longer enforces consolidation.

    What to do: No action is needed.
    """
    POLICY_REJECTED = "policy-rejected"
    """The newest policy is invalid.

    What to do: Run `bayplan doctor`.
    """
    BLIND = "blind"
    """Bayplan lacks data about the cluster.

    What to do: Run `bayplan doctor`.
    """
    STOPPED = "stopped"
    """A safety check stopped all evictions.

    What to do: Run `bayplan status`.
    """
    SHUTDOWN = "shutdown"
    """The descheduler shut down.

    What to do: No action is needed.
    """
    ABANDONED = "abandoned"
    """A new leader found the taint of its predecessor.

    What to do: No action is needed.
    """
    GIVEN_BACK = "given-back"
    """Somebody removed the taint, or ran `bayplan give-back`.

    What to do: No action is needed.
    """


# After a closed node was not removed: for how many seconds no node is closed, and for how many that node is not. A
# node group that is at its minimum tonight is thus tried again tomorrow, beginning with another node.
CLUSTER_RESTS: Final[Mapping[str, float]] = {OpenCause.NOT_REMOVED: 12 * _HOUR, OpenCause.NOT_EMPTIED: _HOUR}
_NODE_RESTS: Final[Mapping[str, float]] = {
    OpenCause.NOT_REMOVED: 48 * _HOUR,
    OpenCause.NOT_EMPTIED: 6 * _HOUR,
    OpenCause.CANNOT_EMPTY: 6 * _HOUR,
}
LONGEST_REST: Final = max(_NODE_RESTS.values())


def is_being_removed(node: Node) -> bool:
    return node.terminating or any(taint.key in REMOVAL_TAINTS for taint in node.taints)


def is_deletion_candidate(node: Node) -> bool:
    """Return whether Cluster Autoscaler has marked a node as unneeded."""
    return any(taint.key == DELETION_CANDIDATE for taint in node.taints)


def as_if_open(pod: Pod) -> Pod:
    """Return a pod that also tolerates the taint of closed nodes. Such a node is opened for a Pending pod."""
    tolerations = (*pod.constraints.tolerations, TOLERATES_CLOSED)
    return replace(pod, constraints=replace(pod.constraints, tolerations=tolerations))


def closed_by(node: Node) -> str:
    """Return the `namespace/holder` of the descheduler that closed a node, or "" if that is unknown."""
    return node.annotations.get(CLOSED_BY, "")


def closed_until(node: Node) -> float | None:
    """Return the deadline of a closed node in Unix seconds, or None if it has no valid one."""
    return _parse_time(node.annotations.get(CLOSED_UNTIL))


def opened_at(node: Node) -> float | None:
    """Return when a node was last opened, in Unix seconds, or None."""
    return _parse_time(node.annotations.get(OPENED_AT))


def rests_until(node: Node) -> float | None:
    """Return the time until which a node is not closed again because the last attempt failed, or None."""
    at = opened_at(node)
    rest = _NODE_RESTS.get(node.annotations.get(OPENED_BECAUSE, ""))
    return None if at is None or rest is None else at + rest


def format_time(seconds: float) -> str:
    """Return Unix seconds as they are written in the annotations."""
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def _parse_time(text: str | None) -> float | None:
    try:
        return datetime.strptime(text, "%Y-%m-%dT%H:%M:%S%z").timestamp() if text else None
    except ValueError:
        return None


@dataclass(frozen=True, slots=True, kw_only=True)
class ClosedNode:
    """A closed node, its deadline, and the number of pods that have yet to leave it."""

    name: str
    deadline: float
    pods: int


@dataclass(frozen=True, slots=True, kw_only=True)
class StayingNode:
    """A node that cannot be emptied. If a pod pins it, `pod` is that pod's `namespace/name` and `reason` the check."""

    name: str
    reason: str
    message: str = ""
    pod: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ConsolidationReport:
    """What the descheduler last found, and what it is doing about it.

    `removable` has the nodes that could go, cheapest first, each with its number of moves. That mapping and `staying`
    may be cut short, while `node_count`, `moves` and `staying_by_reason` count everything. `bound` is the most nodes
    that any answer could empty, if known. `waiting` says why no further node is closed at the moment.
    """

    at: float
    mode: str
    node_count: int = 0
    moves: int = 0
    bound: int | None = None
    removable: Mapping[str, int] = field(default_factory=dict)
    staying: tuple[StayingNode, ...] = ()
    staying_by_reason: Mapping[str, int] = field(default_factory=dict)
    closed: tuple[ClosedNode, ...] = ()
    waiting: str = ""
