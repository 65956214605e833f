"""The stages of an eviction: proposal, candidate, refusal or victim, and the ledger's record."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

from policies.values.cluster import Node, WorkloadRef
from policies.values.pods import Pod
from policies.values.surges import FINAL_PHASES, Cause, Surge

# Begins the reason of an observed eviction whose pod is out of scope by its scheduler name alone.
ONLY_IF: Final = "only if placed by "
POD_PREFIX: Final = "pod."  # prefix of a pod's own scores in evidence
_LARGE_SHARE: Final = 0.25  # a pod that uses this much of its node is a cause of any overload


class Scope(StrEnum):
    """What a refusal applies to, so that the caller can skip all candidates in that scope."""

    POD = "pod"
    WORKLOAD = "workload"
    NODE = "node"
    NAMESPACE = "namespace"
    CLUSTER = "cluster"


@dataclass(frozen=True, slots=True)
class Refusal:
    """Why a candidate is not evicted (or a node not used).

    `rail` is the rail's name in logs, events, metrics and the reference (`pdb`, `ready-floor`). `message` gives the
    observed value and the limit in one sentence.
    """

    rail: str
    message: str
    scope: Scope = Scope.POD

    def __str__(self) -> str:
        return f"{self.rail}: {self.message}"


@dataclass(frozen=True, slots=True)
class PlacementGain:
    """A gain that needs no signals: `holds` tests whether a node suits a pod better; `otherwise` says why not."""

    otherwise: str
    holds: Callable[[Pod, Node], bool]


@dataclass(frozen=True, slots=True, kw_only=True)
class Candidate:
    """A running pod that a rule wants moved.

    `rule` is the rule's name (`soft-slo`, `buoyancy`), `reason` one sentence with the numbers that decided,
    `evidence` those numbers by name. `scores` are the pod's own `R_i` by additive resource against its node's
    capacity, for the arithmetic about moves; a resource that was not measured is left out. `hypothetical` marks
    another scheduler's pod that an observing run judges as if it were in scope. `needs_extender` is False if its rule
    needs no signals, so that kube-scheduler alone places the replacement well. `surge` means that the replacement is to
    start before the pod is evicted; `replacement` is its UID once it has.
    """

    pod: Pod
    node: str
    rule: str
    reason: str
    workload: WorkloadRef | None = None
    evidence: Mapping[str, float] = field(default_factory=dict)
    scores: Mapping[str, float] = field(default_factory=dict)
    hypothetical: bool = False
    gain: PlacementGain | None = None  # the rule's gain; None means measured headroom
    needs_extender: bool = True
    surge: bool = False
    replacement: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Overload:
    """An oversubscribed node's contested resource, and the pods that use it, largest first.

    `gap` is how far `score` exceeds the threshold, or 1 if that is lower; `needed` is how much a move must remove.
    `pressure` is the part of `score` that is not usage. `leverage` is how far the score falls per unit of usage
    removed.
    """

    resource: str
    additive: bool
    score: float
    gap: float
    needed: float
    pressure: float = 0.0
    leverage: float = 1.0
    pods: tuple[Candidate, ...] = ()
    unmeasured: tuple[Pod, ...] = ()

    def share(self, candidate: Candidate) -> float:
        """Return the score of one of `pods` on the contested resource."""
        return candidate.evidence[POD_PREFIX + self.resource]

    def relief(self, candidate: Candidate) -> float:
        """Return how far the node's score is expected to fall without one of `pods`."""
        return self.share(candidate) * self.leverage

    def suffices(self, candidate: Candidate) -> bool:
        """Return whether moving one of `pods` is enough by itself."""
        large = self.additive and self.share(candidate) >= _LARGE_SHARE
        return large or self.relief(candidate) >= self.needed - 1e-9  # scores are sums of floats


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """A problem and the pods whose eviction would help, best first. The first to pass every rail is the victim.

    `trouble` names the problem: a node and its contested resource, or an SLO of a workload. `refusal` is set if the
    rule itself found that no eviction would help ("not a placement problem"). `node` or `workload` is the object that a
    refusal without candidates is reported on; a proposal about a bare pod has neither. `overload` is set if a victim
    must relieve the node by a minimum.
    """

    rule: str
    trouble: str
    node: str | None = None
    workload: WorkloadRef | None = None
    candidates: tuple[Candidate, ...] = ()
    refusal: Refusal | None = None
    overload: Overload | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Victim:
    """A candidate that passed every check, and the node that is expected to take its replacement.

    `destination` is None only where the policy asks for none (`eviction.destination: off`) and no node is feasible.
    `alternatives` names the first of the possible destinations, most headroom first.
    """

    candidate: Candidate
    destination: str | None
    destination_headroom: float | None = None
    alternatives: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Outcome:
    """The result of checking one proposal: its victim, if any, and each candidate's refusal in order."""

    proposal: Proposal
    victim: Victim | None = None
    refused: tuple[tuple[Candidate, Refusal], ...] = ()


class RecordState(StrEnum):
    """How far the attempt got. `Intent`, `Unknown` and `Denied` count as if the eviction had happened."""

    INTENT = "Intent"
    ACCEPTED = "Accepted"
    REFUSED = "Refused"
    DENIED = "Denied"  # by an admission webhook, whose operator may restart the pod instead
    UNKNOWN = "Unknown"
    OBSERVED = "Observed"


class Landing(StrEnum):
    """The outcome of an accepted eviction, as determined by a later run."""

    PENDING = "Pending"
    MOVED = "Moved"
    RETURNED = "Returned"
    SCALED_DOWN = "ScaledDown"
    TIMED_OUT = "TimedOut"


@dataclass(frozen=True, slots=True, kw_only=True)
class Verification:
    """What later runs observed of the replacement pod.

    `ready_at` (Unix seconds) is when the replacement became Ready. After a timeout, any new pod of the workload counts.
    `before` and `after` hold the figures that the eviction should improve (headroom of the source
    node, slack of the pod) by name, as measured at the eviction and once the replacement was ready.
    """

    landing: Landing = Landing.PENDING
    replacement: str | None = None
    replacement_uid: str | None = None
    node: str | None = None
    ready_at: float | None = None
    before: Mapping[str, float] = field(default_factory=dict)
    after: Mapping[str, float] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionRecord:
    """One attempted eviction.

    `name` is the pod's UID, with a suffix such as `-2` after a refusal and the prefix `observed-` in an observing run.
    `at` is the server time that limits count from: the record's creation or, once the attempt is over, `ended_at`.
    `writer` identifies the process that wrote the Intent; only that process may refund it. `alternatives` lists the
    best possible destinations. `answer` is the Eviction API's response. `resource_version` is for the next write.
    With `surge` the replacement starts first. Any leader may advance such a record, and while it is open the
    descheduler reads `at` as the present.
    """

    name: str
    pod_uid: str
    pod: str
    namespace: str
    node: str
    rule: str
    reason: str
    at: float
    ended_at: float | None = None
    state: RecordState = RecordState.INTENT
    workload: WorkloadRef | None = None
    controller: WorkloadRef | None = None
    destination: str | None = None
    alternatives: tuple[str, ...] = ()
    writer: str = ""
    policy_hash: str = ""
    answer: str = ""
    evidence: Mapping[str, float] = field(default_factory=dict)
    verification: Verification = field(default_factory=Verification)
    resource_version: str = ""
    surge: Surge | None = None

    @property
    def surging(self) -> bool:
        """Whether it is a surge that has not ended yet."""
        return self.surge is not None and self.state is RecordState.INTENT and self.surge.phase not in FINAL_PHASES

    @property
    def uses_limits(self) -> bool:
        """Whether it counts against rolling limits: a surge that was undone has started a pod all the same."""
        return self.counts or (self.surge is not None and self.surge.cause not in {None, Cause.NOT_DETACHED})

    @property
    def counts(self) -> bool:
        """Whether the record counts against limits when enforcing: all do, except refusals and observations."""
        return self.state not in {RecordState.REFUSED, RecordState.OBSERVED}

    @property
    def hypothetical(self) -> bool:
        """Whether it is an observation about another scheduler's pod, which enforcing would have left alone."""
        return self.state is RecordState.OBSERVED and self.reason.startswith(ONLY_IF)
