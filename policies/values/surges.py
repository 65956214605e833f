"""Types and labels for surges. A surge is a move that starts the replacement before evicting the old pod."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Final

TEMPLATE_HASH: Final = "pod-template-hash"
DETACHED: Final = "bayplan.dev/detached"  # a label, whose value is the template hash that was taken off
MOVE: Final = "bayplan.dev/move"
MOVE_DEADLINE: Final = "bayplan.dev/move-deadline"
SURGE: Final = "bayplan.dev/surge"  # an annotation by which a workload opts out


@dataclass(frozen=True, slots=True, kw_only=True)
class Detachment:
    """The metadata that a surge puts on a pod when it detaches the pod from its ReplicaSet.

    `move` is the `namespace/name` of the surge's record. `deadline` is 0 if it is missing from the pod.
    """

    template_hash: str
    move: str = ""
    deadline: float = 0.0


class SurgePhase(StrEnum):
    """The phase of a surge."""

    RECORDED = "Recorded"
    DETACHED = "Detached"
    LANDED = "Landed"
    EVICTING = "Evicting"
    GIVING_BACK = "GivingBack"
    DONE = "Done"
    UNDONE = "Undone"
    ABANDONED = "Abandoned"  # the old pod ended by itself
    OBSERVED = "Observed"


FINAL_PHASES: Final = frozenset({SurgePhase.DONE, SurgePhase.UNDONE, SurgePhase.ABANDONED, SurgePhase.OBSERVED})


class Cause(StrEnum):
    """Why a surge ended without an eviction."""

    NOT_DETACHED = "not-detached"
    NOT_CREATED = "not-created"
    UNSCHEDULABLE = "unschedulable"
    NOT_READY = "not-ready"
    BAD_NODE = "bad-node"
    REFUSED = "refused"
    HALTED = "halted"
    DRAIN = "drain"
    WORKLOAD_CHANGED = "workload-changed"
    POD_ENDED = "pod-ended"
    PLAN_ENDED = "plan-ended"


# The workload cannot start pods, wherever they land.
NOT_STARTING: Final = frozenset({Cause.NOT_CREATED, Cause.NOT_READY})
# Another attempt would probably end the same way.
FAILURES: Final = NOT_STARTING | {Cause.UNSCHEDULABLE, Cause.BAD_NODE, Cause.REFUSED}


@dataclass(frozen=True, slots=True, kw_only=True)
class Surge:
    """The surge-specific part of an eviction record. Times are Unix seconds by the API server's clock.

    `generation` is the Deployment's generation when the surge began. `plan` names the plan that drives the move, if
    any. `confined` means that the replacement must go to one of the record's `alternatives`, so that its topology
    spread still holds once the old pod is gone. `message` says what the move is waiting for, or why it ended.
    """

    phase: SurgePhase
    started_at: float = 0.0
    deadline: float = 0.0
    generation: int = 0
    plan: str = ""
    confined: bool = False
    cause: Cause | None = None
    message: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Strategy:
    """The rollout settings of a Deployment that affect a surge.

    `max_surge` is a number of pods, with percentages already resolved. It is 0 for the `Recreate` strategy.
    """

    recreate: bool = False
    max_surge: int = 1
    paused: bool = False
    min_ready_seconds: float = 0.0
    generation: int = 0
