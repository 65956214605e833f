"""Types for drains: somebody's request to evict a pod, and the hold that delays it until a replacement is Ready."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from policies.values.cluster import WorkloadRef
from policies.values.surges import Rollback

HOLDS: Final = "evictionholds"
HOLD: Final = "bayplan.dev/hold"
"""Set this annotation to `"false"` on an Eviction, so that Bayplan does not delay it."""
PROBE_POD: Final = "bayplan-probe"  # a dry run of its eviction is refused, which proves that the webhook is called
PROBE_ANSWER: Final = "probe answered"
NOTE_EVERY: Final = 10.0  # seconds between the writes that show a caller still retrying
# Ends each `karpenter.sh/do-not-disrupt` duration that Bayplan sets, so that it is never taken for an owner's veto.
OWN_DURATION: Final = "s0ns"
# Cluster Autoscaler buys no room for a pod with the first annotation. The second says that Bayplan has set it.
DAEMON_POD: Final = "cluster-autoscaler.kubernetes.io/daemonset-pod"
UNCOUNTED: Final = "bayplan.dev/uncounted"
"""On a detached pod: Bayplan has marked it so that Cluster Autoscaler adds no node for it."""


class Drainer(StrEnum):
    """Who drains a node, as far as that decides how long an eviction can wait."""

    UNKNOWN = "unknown"
    KUBECTL = "kubectl"
    KARPENTER = "karpenter"
    CLUSTER_AUTOSCALER = "cluster-autoscaler"
    PATIENT = "patient-caller"


class HoldPhase(StrEnum):
    """The phase of a hold. `policies/drains/holds.py` has the transitions."""

    WAITING = "Waiting"
    """The eviction is delayed, and the replacement has not been started yet."""
    SURGING = "Surging"
    """The replacement is starting."""
    LANDED = "Landed"
    """The replacement is available, so the caller or Bayplan evicts the pod."""
    PASSING = "Passing"
    """The eviction is let through without a Ready replacement."""
    GIVING_BACK = "GivingBack"
    """Bayplan is re-attaching the pod to its ReplicaSet."""
    EVICTED = "Evicted"
    """The pod is gone, and its workload has no Ready pod yet."""
    DONE = "Done"
    """The pod is gone, and the hold has ended."""
    CANCELLED = "Cancelled"
    """The caller stopped asking, and the pod stays: its node is open again, or no replacement became available."""


class PassCause(StrEnum):
    """Why an eviction is let through without a Ready replacement."""

    OBSERVING = "observing"
    """The namespace is only observed.

    What to do: Add it to `enforce` or `drains.enforce`.
    """
    HALTED = "halted"
    """Bayplan is paused, or its policy was rejected.

    What to do: Run `bayplan status`.
    """
    DEADLINE = "deadline"
    """The replacement was not Ready by the deadline.

    What to do: For a slow start, raise `drains.longDeadline`, or `drains.deadline` for Cluster Autoscaler and most
    other tools.
    """
    CANNOT_SURGE = "cannot-surge"
    """The replacement could not start first, or fits on no node.

    What to do: Read the message of the pod's EvictionHold.
    """
    NOT_NEEDED = "not-needed"
    """Another Ready replica keeps serving.

    What to do: Set `drains.fullCapacity` if every replica must be replaced first.
    """
    FAILED = "failed"
    """The replacement could not be created, could not pull its image, or kept crashing.

    What to do: Check the workload's Events.
    """
    STRANDED = "stranded"
    """Another workload fits only on this node and is down until the drain ends, so Bayplan lets the drain finish.

    What to do: Add capacity before the drain, or give your workload a PDB with `minAvailable: 1`.
    """


class Stake(StrEnum):
    """What a drain would have done without a hold."""

    GAP = "gap"
    HANG = "hang"


_HOLDING: Final = frozenset({HoldPhase.WAITING, HoldPhase.SURGING, HoldPhase.LANDED})
_RETRY_OFTEN: Final = frozenset({Drainer.KUBECTL, Drainer.KARPENTER, Drainer.CLUSTER_AUTOSCALER})


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionRequest:
    """A call of the Eviction API. `caller` is the user's name, and `uid` its precondition, if it has one."""

    namespace: str
    pod: str
    caller: str
    uid: str = ""
    dry_run: bool = False
    opts_out: bool = False
    grace_seconds: int | None = None  # if the caller sets a grace period
    has_options: bool = True  # whether it has `deleteOptions`, even empty ones


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionHold:
    """The eviction of one pod by one drain. Times are Unix seconds by the API server's clock.

    The webhook writes the fields up to `observed`, and the leader the others. `requested_at` is the first refusal.
    `deadline` is 0 until the leader has told who drains. `started_at` is when the surge began, and `replicas` the
    workload's size then. `gap` is for how many seconds the workload had no Ready pod after this one left, or None if
    that is not known. Until `veto_until`, Karpenter buys no room for the pod, and may not ask for it either.
    `slowdown` is a factor for a caller whose rate limit is shared by many pods.
    """

    pod_uid: str
    pod: str
    namespace: str
    node: str
    workload: WorkloadRef | None = None
    caller: str = ""
    requested_at: float = 0.0
    retried_at: float = 0.0
    grace_seconds: int | None = None  # if the caller has set a grace period
    release_by: float = 0.0  # for a spot node's notice to leave the pod its grace period; 0 without a notice
    stranded: str = ""  # another workload that is down until the drain ends
    attempt: int | None = None  # this and the next are only in the holds of 0.3.0, and decide nothing
    impatient: bool | None = None
    observed: bool = False

    phase: HoldPhase = HoldPhase.WAITING
    changed_at: float = 0.0
    drainer: Drainer = Drainer.UNKNOWN
    deadline: float = 0.0
    slowdown: int = 1
    cause: PassCause | None = None
    message: str = ""
    started_at: float = 0.0
    veto_until: float = 0.0
    replicas: int = 0
    earlier: tuple[str, ...] = ()  # UIDs of young pods from before the detachment, which are not its replacement
    replacement: str | None = None
    replacement_uid: str | None = None
    gap: float | None = None
    stake: Stake | None = None
    rollback: Rollback | None = None
    resource_version: str = ""

    def __str__(self) -> str:
        return f"{self.namespace}/{self.pod}"

    @property
    def ended(self) -> bool:
        """Whether the hold is only a record now."""
        return self.phase in {HoldPhase.DONE, HoldPhase.CANCELLED}

    @property
    def holding(self) -> bool:
        return self.phase in _HOLDING and not self.observed

    @property
    def last_request_at(self) -> float:
        """The time of the latest request that was noted. The caller's last may be `NOTE_EVERY` later."""
        return max(self.requested_at, self.retried_at)

    @property
    def retries_within(self) -> float:
        """The seconds of silence after which the caller is taken to have stopped.

        kubectl and the autoscalers retry within 10 s, and others as rarely as once a minute.
        """
        return self.slowdown * (45.0 if self.drainer in _RETRY_OFTEN else 90.0)

    def is_silent(self, now: float) -> bool:
        """Return whether the caller has stopped retrying, although no veto keeps it from that."""
        return now - max(self.last_request_at, self.veto_until) >= self.retries_within

    @property
    def outcome(self) -> str:
        """How an ended hold went: `replaced`, `cancelled`, or the cause for which the eviction was let through."""
        return self.cause or ("replaced" if self.phase is HoldPhase.DONE else "cancelled")


def mark_of(pod_uid: str, *, namespace: str) -> str:
    """Return the `bayplan.dev/move` of a pod that the installation in `namespace` has detached for a drain."""
    return f"{namespace}/hold-{pod_uid}"
