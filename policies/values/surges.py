"""Types and labels for surges. A surge is a move that starts the replacement before evicting the old pod."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Final

TEMPLATE_HASH: Final = "pod-template-hash"
DETACHED: Final = "bayplan.dev/detached"
"""The end of a detached pod's label `pod-template-hash.bayplan.dev/detached`, which keeps its template hash. For a
Rollout, that label begins with `rollouts-`.
"""
DELETION_COST: Final = "controller.kubernetes.io/pod-deletion-cost"
LOWEST_COST: Final = -(2**31)
MOVE: Final = "bayplan.dev/move"
"""On a detached pod: the move that it belongs to."""
MOVE_DEADLINE: Final = "bayplan.dev/move-deadline"
"""On a detached pod: when Bayplan gives the move up."""
SURGE: Final = "bayplan.dev/surge"
"""Set this annotation to `"false"` on a workload or pod that must never run twice. `"true"` says that two copies are
safe, which lets a single worker surge.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class Detachment:
    """The metadata that a surge puts on a pod when it detaches the pod from its ReplicaSet.

    `move` is the `namespace/name` of the surge's record. `deadline` is 0 if it is missing from the pod. `controlled`
    means that the workload stands in as the pod's controller, so that a drain accepts it.
    """

    template_hash: str
    move: str = ""
    deadline: float = 0.0
    controlled: bool = False

    @property
    def namespace(self) -> str:
        """The namespace of the installation that has detached the pod."""
        return self.move.rpartition("/")[0]

    @property
    def name(self) -> str:
        return self.move.rpartition("/")[2]


ROLLBACK_LASTS: Final = 60.0  # seconds for which a rollback keeps a pod unbound, at most


@dataclass(frozen=True, slots=True, kw_only=True)
class Rollback:
    """Asks the extender or the steering webhook to keep a ReplicaSet's next pod without a node.

    `replica_set` is a `namespace/name`. The request lapses at `until`, in Unix seconds.
    """

    replica_set: str
    until: float


class SurgePhase(StrEnum):
    """The phase of a surge."""

    RECORDED = "Recorded"
    """The move is about to begin."""
    DETACHED = "Detached"
    """The old pod is detached from its ReplicaSet, which starts the replacement."""
    LANDED = "Landed"
    """The replacement is Ready."""
    EVICTING = "Evicting"
    """Bayplan is evicting the old pod."""
    GIVING_BACK = "GivingBack"
    """Bayplan is rolling the move back."""
    DONE = "Done"
    """The old pod was evicted."""
    UNDONE = "Undone"
    """The move was rolled back, and the old pod stays."""
    ABANDONED = "Abandoned"
    """The old pod ended by itself."""
    OBSERVED = "Observed"
    """The move was only observed."""


FINAL_PHASES: Final = frozenset({SurgePhase.DONE, SurgePhase.UNDONE, SurgePhase.ABANDONED, SurgePhase.OBSERVED})


class Cause(StrEnum):
    """Why a surge ended without an eviction."""

    NOT_DETACHED = "not-detached"
    """Bayplan could not detach the pod from its ReplicaSet.

    What to do: Run `bayplan doctor` to check permissions and admission policies.
    """
    NOT_CREATED = "not-created"
    """The ReplicaSet created no replacement.

    What to do: Check its Events for a quota or a webhook.
    """
    UNSCHEDULABLE = "unschedulable"
    """kube-scheduler found no node for the replacement.

    What to do: Add capacity if this recurs.
    """
    NOT_READY = "not-ready"
    """The replacement did not become Ready in time.

    What to do: Check its image, its probes and its log.
    """
    BAD_NODE = "bad-node"
    """The replacement was scheduled on an unsuitable node.

    What to do: Run `bayplan doctor` to check the extender or the webhook.
    """
    LOST_CONSTRAINT = "lost-constraint"
    """The replacement lacks a hard constraint that admission had added to the old pod.

    What to do: Check the webhook that adds it.
    """
    OTHER_VERSION = "other-version"
    """The replacement ran other image digests than the old pod.

    What to do: When you want the new version, run `kubectl rollout restart` on the workload.
    """
    REFUSED = "refused"
    """A safety check or the API server blocked the old pod's eviction.

    What to do: Look up the reason in the message.
    """
    HALTED = "halted"
    """Bayplan was paused or stopped.

    What to do: Run `bayplan status`.
    """
    DRAIN = "drain"
    """Somebody began to drain the old pod's node.

    What to do: No action is needed.
    """
    WORKLOAD_CHANGED = "workload-changed"
    """The workload changed during the move, for example by a rollout.

    What to do: No action is needed.
    """
    POD_ENDED = "pod-ended"
    """The old pod ended by itself.

    What to do: No action is needed.
    """
    PLAN_ENDED = "plan-ended"
    """The move's plan ended first.

    What to do: Run `bayplan plan show`.
    """


# The workload cannot start pods, wherever they land.
NOT_STARTING: Final = frozenset({Cause.NOT_CREATED, Cause.NOT_READY})
# Another attempt would probably end the same way.
FAILURES: Final = NOT_STARTING | {Cause.UNSCHEDULABLE, Cause.BAD_NODE, Cause.LOST_CONSTRAINT, Cause.REFUSED}


@dataclass(frozen=True, slots=True, kw_only=True)
class Surge:
    """The surge-specific part of an eviction record. Times are Unix seconds by the API server's clock.

    `generation` is the Deployment's generation when the surge began. `plan` names the plan that drives the move, if
    any. `confined` means that the replacement must go to one of the record's `alternatives`, so that its topology
    spread still holds once the old pod is gone. `message` says what the move is waiting for, or why it ended.

    `replicas` is the workload's size when the surge began, or 0 if that is unknown. `added` counts the replicas that it
    gained, one at a time, while both pods ran. `standby` means that a single replica's replacement runs without a fault
    but has never been Ready. `called_at` is the time of a call to evict the old pod that has no answer, or 0. `stalled`
    means that the pod could not be given back safely, and `postscript` is the end of `message` that says why.
    """

    phase: SurgePhase
    started_at: float = 0.0
    deadline: float = 0.0
    generation: int = 0
    plan: str = ""
    confined: bool = False
    cause: Cause | None = None
    message: str = ""
    replicas: int = 0
    added: int = 0
    standby: bool = False
    called_at: float = 0.0
    stalled: bool = False
    postscript: str = ""
    rollback: Rollback | None = None

    @property
    def stood_by(self) -> bool:
        """Whether the surge failed as that of a program does which is Ready only while it is the leader."""
        return self.standby and self.cause is Cause.NOT_READY


@dataclass(frozen=True, slots=True, kw_only=True)
class Strategy:
    """The rollout settings of a workload that affect a surge.

    `max_surge` and `max_unavailable` are numbers of pods, with percentages resolved. They are 0 for `Recreate`.
    `plain` is false for a Rollout that selects pods by their hash, or takes its template from another object.
    """

    recreate: bool = False
    max_surge: int = 1
    max_unavailable: int = 0
    paused: bool = False
    min_ready_seconds: float = 0.0
    generation: int = 0
    plain: bool = True


@dataclass(frozen=True, slots=True, kw_only=True)
class Autoscaler:
    """A HorizontalPodAutoscaler. `memory_ratio` is the pods' memory as a share of its target, or 0 without a target.

    `by_request` has the resources by whose utilisation it scales, which is usage as a share of the request.
    """

    name: str
    max_replicas: int
    memory_ratio: float = 0.0
    by_request: frozenset[str] = frozenset()

    def keeps_extra_pod(self, replicas: int, *, extra: int = 1) -> bool:
        """Return whether `extra` more pods would make it add a replica for good.

        It multiplies the ratio by the number of pods, and memory per pod does not fall when there are more. Its
        tolerance is no protection, because a young pod pulls the average out of it.
        """
        return replicas < self.max_replicas and self.memory_ratio * (replicas + extra) > replicas
