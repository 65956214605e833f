"""Placement plans: joint decisions over many nodes, shared by the extender and the descheduler.

A plan names the pods that it evicts. It cannot name their replacements, which do not exist yet, so it says how many
pods of each controller should run on each target node (see `Quota`).
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

from policies.values.cluster import WorkloadRef
from policies.values.pods import HostPort
from policies.values.resources import NOTHING, Resources

RULE: Final = "plan"  # in the eviction records of a plan for pending pods
RELIEF: Final = "relief"  # the trigger of a relief plan, and the rule in its eviction records
VIOLATIONS: Final = "violations"  # the trigger of a plan for misplaced pods
KEEP_ROOM: Final = "keep-room"  # the trigger of a plan for room alone, and the rule in its eviction records
UNHELD: Final = "unheld"
"""No extender reserves capacity for this Pending pod, and the plan cannot work without that. As a plan's trigger, the
word only says that nothing is reserved.

What to do: Change the setting that the message names, or use a layout with the extender.
"""
CONSOLIDATION: Final = "consolidation"  # the trigger of a plan that empties nodes, and the rule in its records
BLOCKS_FOR: Final = 2.0  # default of plan.blockFor, in seconds


class PlanPhase(StrEnum):
    """The phase of a plan; the last three are terminal."""

    COMPUTING = "Computing"
    """With `plan.blocking`, new pods wait while the solver runs."""
    INSTALLING = "Installing"
    """The extender's replicas acknowledge the plan, and Bayplan checks it once more."""
    EVICTING = "Evicting"
    """Bayplan evicts the pods, and checks again before each one."""
    REALISING = "Realising"
    """The plan waits for its pods to be scheduled on their nodes."""
    COMPLETED = "Completed"
    """Every planned pod has its node or is no longer wanted, or the plan was only observed."""
    TIMED_OUT = "TimedOut"
    """A planned pod was not scheduled in time."""
    ABORTED = "Aborted"
    """The plan ended early, and its reservations are released."""

    @property
    def ended(self) -> bool:
        return self in {PlanPhase.COMPLETED, PlanPhase.TIMED_OUT, PlanPhase.ABORTED}


class PlanAction(StrEnum):
    """What a plan does with one pod: place a pending pod, or move or evict a running one."""

    PLACE = "place"
    MOVE = "move"
    EVICT = "evict"


class Tie(StrEnum):
    """Why a pod waits for room on one particular node."""

    DAEMON_SET = "daemon-set"
    RESIZE = "resize"


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanEntry:
    """One step of a plan, which places, moves or evicts one pod.

    `source` is None for a placement, and `target` is None for an eviction. `controller` comes from the pod's
    `ownerReferences` and is None for a bare pod. `reason` is a human-readable sentence. With `surge`, the replacement
    starts first. A placement with a `tie` is for that very pod, so it names no controller; for a resize, the pod
    already runs on `target`.
    """

    action: PlanAction
    namespace: str
    pod: str
    uid: str
    source: str | None = None
    target: str | None = None
    workload: WorkloadRef | None = None
    controller: WorkloadRef | None = None
    requests: Resources = NOTHING
    host_ports: tuple[HostPort, ...] = ()
    priority: int = 0
    grace_seconds: float = 0.0
    reason: str = ""
    surge: bool = False
    tie: Tie | None = None

    def __str__(self) -> str:
        return f"{self.namespace}/{self.pod}"

    @property
    def verb(self) -> str:
        """The action as it is shown to people."""
        if self.tie is Tie.RESIZE:
            return "resize"
        return "surge" if self.surge else self.action.value

    @property
    def disrupts(self) -> bool:
        """Whether this entry evicts its pod."""
        return self.action is not PlanAction.PLACE


@dataclass(frozen=True, slots=True, kw_only=True)
class Quota:
    """The total number of a controller's live, equally sized pods that a plan wants on one node.

    The number still expected is `wanted` minus the pods already bound. `priority` is the pods' priority.
    """

    controller: WorkloadRef
    node: str
    wanted: int
    requests: Resources = NOTHING
    host_ports: tuple[HostPort, ...] = ()
    priority: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Headcount:
    """The number of a controller's equally sized pods that a plan leaves without a node.

    `replicas` is the controller's desired replica count when the plan was made, or None if its kind has none. With
    `or_smaller`, smaller pods count too, and `requests` is the most that a replacement may request.
    """

    controller: WorkloadRef
    requests: Resources
    unplaced: int
    replicas: int | None = None
    or_smaller: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanCondition:
    """A status condition of a plan: `kind` (Installed, Validated, Evicted, Realised), whether it is met, and why.

    `at` is Unix seconds by the API server's clock.
    """

    kind: str
    met: bool
    reason: str = ""
    message: str = ""
    at: float = 0.0


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanProgress:
    """How many of the planned placements, moves and evictions have happened."""

    placed: int = 0
    moved: int = 0
    evicted: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Plan:
    """A `PlacementPlan` object.

    Revision 0 has no entries. With `plan.blocking`, it holds pending pods while the solver runs, for at most
    `block_for` seconds. Revision 1 has the entries, and each repair adds a revision.

    Bare pending pods are assigned to nodes by UID, and all other pods by quota. `abort` is the reason that a user gave
    for stopping the plan. `started_at` is the plan's creationTimestamp. `vector` holds the solver's objective values,
    for display. The solver left out `ignored_resources`, so they are neither validated nor reserved. Pods with a
    priority up to `preempts_up_to` are placeholders, which planned pods may preempt.
    """

    name: str
    uid: str = ""
    revision: int = 1
    phase: PlanPhase = PlanPhase.COMPUTING
    reason: str = ""
    trigger: str = ""
    hold: str = "reservations"
    blocking: bool = False
    block_for: float = BLOCKS_FOR
    observing: bool = False
    entries: tuple[PlanEntry, ...] = ()
    quotas: tuple[Quota, ...] = ()
    headcounts: tuple[Headcount, ...] = ()
    ignored_resources: frozenset[str] = frozenset()
    preempts_up_to: int | None = None
    abort: str | None = None
    writer: str = ""
    policy_hash: str = ""
    started_at: float = 0.0
    finished_at: float | None = None
    vector: Mapping[str, int] = field(default_factory=dict)
    progress: PlanProgress = PlanProgress()
    conditions: tuple[PlanCondition, ...] = ()
    resource_version: str = ""

    @property
    def pins(self) -> Mapping[str, PlanEntry]:
        """The bare and tied pods that the plan places, by UID."""
        return {entry.uid: entry for entry in self.entries if entry.controller is None and entry.target is not None}

    @property
    def disruptions(self) -> tuple[PlanEntry, ...]:
        """The moves and evictions, in the order in which they are carried out."""
        return tuple(entry for entry in self.entries if entry.disrupts)

    @property
    def resizes(self) -> int:
        """How many pods the plan lets grow in place."""
        return sum(entry.tie is Tie.RESIZE for entry in self.entries)

    @property
    def seats(self) -> int:
        """How many pending pods the plan places."""
        return len(self.entries) - len(self.disruptions) - self.resizes

    @property
    def cause(self) -> str:
        """The trigger as it is shown to people. A resize has none of its own."""
        if self.resizes:
            resizes = "deferred resizes" if self.resizes > 1 else "deferred resize"
            return f"pending pods and {resizes}" if self.seats else resizes
        return "pending pods, without reserved room" if self.trigger == UNHELD else self.trigger

    @property
    def version(self) -> str:
        """The value that an extender replica writes to its Lease to acknowledge this revision of the plan."""
        return f"{self.uid}/{self.revision}"


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanSlot:
    """The singleton object that names the active plan. `plan` is None if no plan is active.

    `renewal` changes with every renewal, so a watcher can tell that the holder is alive without comparing clocks.
    """

    plan: str | None = None
    plan_uid: str = ""
    revision: int = 0
    holder: str = ""
    renewal: int = 0
    resource_version: str = ""

    @property
    def version(self) -> str | None:
        """The version of the active plan, or None if no plan is active."""
        return None if self.plan is None else f"{self.plan_uid}/{self.revision}"
