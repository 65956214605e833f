"""Placement plans: joint decisions over many nodes, shared by the extender and the descheduler.

A plan names the pods that it evicts, but gives targets as numbers of pods (quotas), because the name of a replacement
is not known in advance.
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
KEEP_ROOM: Final = "keep-room"  # the trigger of a plan for room alone, and the rule in its eviction records
BLOCKS_FOR: Final = 2.0  # default of plan.blockFor, in seconds


class PlanPhase(StrEnum):
    """The phase of a plan; the last three are terminal."""

    COMPUTING = "Computing"
    INSTALLING = "Installing"
    EVICTING = "Evicting"
    REALISING = "Realising"
    COMPLETED = "Completed"
    TIMED_OUT = "TimedOut"
    ABORTED = "Aborted"

    @property
    def ended(self) -> bool:
        """Whether nothing more will happen under this plan."""
        return self in {PlanPhase.COMPLETED, PlanPhase.TIMED_OUT, PlanPhase.ABORTED}


class PlanAction(StrEnum):
    """What a plan does with one pod: place a pending pod, or move or evict a running one."""

    PLACE = "place"
    MOVE = "move"
    EVICT = "evict"


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanEntry:
    """What happens to one pod, in the order of the plan's steps.

    `source` is None for a placement, `target` None for an eviction. `controller` comes from the pod's `ownerReferences`
    and is None for a bare pod. `reason` is a human-readable sentence. With `surge`, the replacement starts first.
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

    def __str__(self) -> str:
        return f"{self.namespace}/{self.pod}"

    @property
    def verb(self) -> str:
        """The action as it is shown to people."""
        return "surge" if self.surge else self.action.value

    @property
    def disrupts(self) -> bool:
        """Whether this entry evicts its pod."""
        return self.action is not PlanAction.PLACE


@dataclass(frozen=True, slots=True, kw_only=True)
class Quota:
    """The absolute number of live pods of one controller and request vector that the plan wants on a node.

    The number still expected is `wanted` minus the bound pods. `priority` is the pods' priority.
    """

    controller: WorkloadRef
    node: str
    wanted: int
    requests: Resources = NOTHING
    host_ports: tuple[HostPort, ...] = ()
    priority: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Headcount:
    """The number of pods of one controller and request vector in the plan, and how many of them get no node.

    `replicas` is what the controller wanted when the plan was made, None where its kind has no such number.
    With `or_smaller`, smaller pods count too: `requests` is the most that a replacement may request.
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
    """A `PlacementPlan`. Revision 0 is empty and holds pods during a blocking run; revision 1 has the entries.

    Each repair adds a revision. `block_for` is the longest hold, in seconds.

    Bare pending pods are pinned by UID (their entry has no controller), all others by quota. `abort` is the reason that
    a user gave for stopping the plan. `started_at` is its creationTimestamp. `vector` holds the solver's objective
    values, for display. `ignored_resources` were left out of the solve, so they are neither validated nor reserved.
    Pods with a priority up to `preempts_up_to` are placeholders: their room counts as free, and planned pods may
    preempt them.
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
        """The bare pods that the plan places, by UID."""
        return {entry.uid: entry for entry in self.entries if entry.controller is None and entry.target is not None}

    @property
    def disruptions(self) -> tuple[PlanEntry, ...]:
        """The moves and evictions, in the order in which they are carried out."""
        return tuple(entry for entry in self.entries if entry.disrupts)

    @property
    def version(self) -> str:
        """The value that a replica writes to its Lease to acknowledge this revision of the plan."""
        return f"{self.uid}/{self.revision}"


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanSlot:
    """The singleton that names the active plan; `plan` is None if there is none.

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
        """The version of the plan that is in force, None where there is none."""
        return None if self.plan is None else f"{self.plan_uid}/{self.revision}"
