"""The types for each stage of an eviction: proposal, candidate, refusal, victim and record."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from enum import IntEnum, StrEnum
from typing import Final, Protocol, Self

from policies.values.cluster import Node, WorkloadRef
from policies.values.pods import Pod
from policies.values.surges import FINAL_PHASES, Cause, Surge

# API servers' clocks differ and timestamps are whole seconds, so a replacement may look older than its record.
CLOCKS_APART: Final = 2.0
# kube-apiserver times out a request after 60 s; an arbitrary 10 s more allows for clock skew and slow connections.
SETTLES_AFTER: Final = 70.0
# Begins the reason of an observed eviction whose pod is out of scope by its scheduler name alone.
ONLY_IF: Final = "only if placed by "
_STORED_HYPOTHETICAL: Final = "only if placed by "  # all that marks it in the records of earlier releases
DEFAULT_GRACE: Final = 30.0  # Kubernetes' default grace period
REQUEST_PREFIX: Final = "request."  # in evidence; the rest of such a key is the user's word, which snapshots mask
_LARGE_SHARE: Final = 0.25  # a pod that uses this much of its node is a cause of any overload


class Scope(StrEnum):
    """What a refusal applies to, so that the caller can skip all candidates in that scope."""

    POD = "pod"
    WORKLOAD = "workload"
    NODE = "node"
    NAMESPACE = "namespace"
    CLUSTER = "cluster"


class ObstacleKind(StrEnum):
    """What keeps a pod from surging."""

    UNSUITED = "unsuited"  # the policy, the pod, its workload or the objects around it
    NO_PROBE = "no-probe"
    BUSY = "busy"  # it passes: its workload is not at rest, or the API has answered with an error
    NO_NODE = "no-node"


@dataclass(frozen=True, slots=True)
class SurgeObstacle:
    """Why a pod's replacement cannot start first."""

    kind: ObstacleKind
    message: str


@dataclass(frozen=True, slots=True)
class Refusal:
    """Why a candidate is not evicted (or a node not used).

    `check` is the safety check's name in logs, events, metrics and the reference (`pdb`). `message` gives the
    observed value and the limit in one sentence. `no_surge` is set if a surge would have avoided the refusal.
    `until` is when the refusal ends, if a clock decides that. It is only reported.
    """

    check: str
    message: str
    scope: Scope = Scope.POD
    no_surge: SurgeObstacle | None = field(default=None, compare=False)
    until: float | None = field(default=None, compare=False)

    def __str__(self) -> str:
        return f"{self.check}: {self.message}"


class Action(StrEnum):
    """What a rule wants an eviction to achieve. It selects the safety checks."""

    MOVE = "move"  # the replacement runs on a better node
    RESTART = "restart"  # the replacement runs on any node, the same one included
    CLEAN_UP = "clean-up"  # a pod that has ended is removed, and nothing replaces it


class Urgency(IntEnum):
    """How soon a move is needed. Lower values are served first."""

    MEMORY = 0  # a node is about to run out of it
    LOAD = 1  # also objectives, and pods that wait
    REPAIR = 2  # a broken constraint
    OPTIONAL = 3

    @property
    def can_wait(self) -> bool:
        """Whether such a move leaves part of the limits to others."""
        return self > Urgency.LOAD

    def ends(self, plan: Urgency) -> bool:
        """Return whether such a move ends a running plan that is in its way."""
        return self < plan and not self.can_wait


@dataclass(frozen=True, slots=True)
class _Flag:
    """A fact that holds if the evidence has its key."""

    key: str

    def __get__(self, owner: _Facts, _: type) -> bool:
        return self.key in owner.evidence


@dataclass(frozen=True, slots=True)
class _Figure:
    """A number in the evidence, or None."""

    key: str

    def __get__(self, owner: _Facts, _: type) -> float | None:
        return owner.evidence.get(self.key)


@dataclass(frozen=True, slots=True)
class _Figures:
    """Numbers by name, whose keys in the evidence all begin with `key`."""

    key: str

    def __get__(self, owner: _Facts, _: type) -> dict[str, float]:
        return {
            name.removeprefix(self.key): figure for name, figure in owner.evidence.items() if name.startswith(self.key)
        }


class _Facts:
    """The typed facts of a candidate or record, and the only place that knows their keys in `evidence`.

    They are stored in that map because its keys are free: an older CRD does not prune them, and an older service
    ignores them.
    """

    __slots__ = ()
    evidence: Mapping[str, float]

    is_restart = _Flag("action.restart")
    is_clean_up = _Flag("action.cleanUp")
    is_optional = _Flag("optional")  # the move evens out requests, or meets a soft constraint better
    evens_out = _Flag("evensOut")  # the pod leaves a pile of its siblings; nothing is wrong with its node
    adds_redundancy = _Flag("evensOut.redundancy")  # that pile was nearly all on one node or in one zone
    is_hypothetical = _Flag("hypothetical")
    has_gap = _Flag("gap")  # the eviction leaves its workload without a Ready pod
    was_unready = _Flag("unready")
    for_rules = _Figures("forRule.")  # the rule that asked for a relief plan
    attempt = _Figure("restart.attempt")  # 1, plus the number of restarts in a row before that did not help
    node_scores = _Figures("node.")
    pod_scores = _Figures("pod.")
    requests = _Figures(REQUEST_PREFIX)
    headroom = _Figure("headroom")  # of the pod's node
    slack = _Figure("slack")
    pressure = _Figure("pressure")  # the part of the highest node score that is pressure
    working_set = _Figure("workingSet")  # the pod's, in bytes
    grace = _Figure("grace")  # the pod's grace period, in seconds
    start_seconds = _Figure("startSeconds")  # how long its replacement may take to start, unless that is quick
    outstanding = _Figure("set.outstanding")  # the load that the rest of a set of evictions must still remove
    is_worker = _Flag("worker")  # it surges only because it is idle, and its replacement may take a task
    is_backup = _Flag("backup")  # a pod that is already surging off its node would relieve it too
    for_services = _Figures("forService.")  # the service whose miss the move is to cure, as `service_keys` names it
    sufferers = _Figures("sufferer.")  # the UID of the pod that misses, if a neighbour moves; `slack` is that pod's
    tolerated_use = _Figure("use.tolerated")  # the node's CPU use up to which that service is well
    is_trial = _Flag("trial")  # no samples show yet that another node would help that service
    is_second_try = _Flag("secondTry")  # the move that brought the pod here made it slower
    had_cores = _Figure("cpu.had")  # what the pod got before a move for CPU load, or before the one that is corrected
    others_got = _Figure("cpu.othersGot")  # the cores of its neighbours, without those that only take what is free
    cpu_waits = _Figure("cpu.waits")  # its node's pressure, also where that is no part of the score
    is_correction = _Flag("correction")  # a move for CPU load has left the pod worse off
    got_cores = _Figure("cpu.got")  # what it gets since then
    excess_use = _Figure("use.excess")  # the share of the node's CPU that neighbours must free
    overload_gain = _Figure("overload.gain")
    overload_price = _Figure("overload.price")
    time_overloaded = _Figures("overload.time.")  # expected, as shares: `source.before` to `destination.after`
    lacks_history = _Flag("overload.noHistory")  # the pod's present usage is expected to last
    destination_headroom = _Figure("destination.headroom")  # of the best destination, after the move
    preempts_up_to = _Figure("destination.preemptsUpTo")  # the highest priority that the replacement may preempt
    reserved_for = _Figure("destination.reservedSeconds")
    takes_kept_room = _Flag("destination.takesKeptRoom")  # every destination has kept room
    unsteered = _Flag("destination.unsteered")  # kube-scheduler would overrule the webhook, which the rule accepts

    def noting(self, **facts: bool | float | Mapping[str, float] | None) -> Self:
        """Return a copy with more facts."""
        evidence = {**self.evidence, **as_evidence(**facts)}
        return replace(self, evidence=evidence)  # type: ignore[type-var]  # both subclasses are dataclasses


def as_evidence(**facts: bool | float | Mapping[str, float] | None) -> dict[str, float]:
    """Return facts of a candidate or record as they are stored. Those that are None or False are left out."""
    stored: dict[str, float] = {}
    for name, value in facts.items():
        key = vars(_Facts)[name].key
        if isinstance(value, Mapping):
            stored |= {key + part: figure for part, figure in value.items()}
        elif isinstance(value, bool):
            stored |= {key: 1.0} if value else {}
        elif value is not None:
            stored[key] = value
    return stored


class Gain(Protocol):
    """A rule's own test of destinations: a `PlacementGain` or a `ForecastGain`."""

    @property
    def otherwise(self) -> str:
        """The reason reported for nodes that fail the test."""
        ...


@dataclass(frozen=True, slots=True)
class PlacementGain:
    """A test of whether another node would suit a pod better, for rules that use no signals.

    `holds` is the test. `otherwise` is the reason reported for nodes that fail it.
    """

    otherwise: str
    holds: Callable[[Pod, Node], bool]


@dataclass(frozen=True, slots=True, kw_only=True)
class Candidate(_Facts):
    """A bound pod that a rule proposes to evict.

    `rule` is the rule's name (`soft-slo`, `buoyancy`). `reason` is one sentence with the deciding numbers, and
    `evidence` holds those numbers by name. `scores` holds the pod's usage of each measured additive resource, relative
    to its node's capacity.

    `hypothetical` marks another scheduler's pod that an observer treats as if it were in scope. `needs_extender` is
    False if the rule uses no signals, in which case kube-scheduler can place the replacement well by itself. `surge`
    means that the replacement starts before the pod is evicted. `replacement` is then the new pod's UID, once it
    exists.
    """

    pod: Pod
    node: str
    rule: str
    reason: str
    workload: WorkloadRef | None = None
    evidence: Mapping[str, float] = field(default_factory=dict)
    scores: Mapping[str, float] = field(default_factory=dict)
    hypothetical: bool = False
    gain: Gain | None = None  # the rule's gain; None means measured headroom
    needs_extender: bool = True
    action: Action = Action.MOVE
    surge: bool = False
    replacement: str | None = None
    memory_lasts: float | None = None  # seconds until its node runs out of memory, at the present rate
    objection: Refusal | None = None  # why its own rule sees no use in moving it


@dataclass(frozen=True, slots=True, kw_only=True)
class Overload:
    """A saturated node's most contended resource, and the pods that use it, largest first.

    `gap` is how far `score` exceeds the lower of the threshold and 1. `needed` is how much of the score a move must
    remove. `pressure` is the part of `score` that comes from pressure rather than usage. `leverage` is how far the
    score falls per unit of usage removed. If it is `for_objective`, nothing short of `needed` is of use.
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
    for_objective: bool = False

    def share(self, candidate: Candidate) -> float:
        """Return a candidate's score for the node's most contended resource."""
        return candidate.pod_scores[self.resource]

    def relief(self, candidate: Candidate) -> float:
        """Return how far the node's score is expected to fall if the candidate is evicted."""
        return self.share(candidate) * self.leverage

    def suffices(self, candidate: Candidate) -> bool:
        """Return whether evicting this candidate alone would relieve the node enough."""
        large = self.additive and not self.for_objective and self.share(candidate) >= _LARGE_SHARE
        return large or self.relief(candidate) >= self.needed - 1e-9  # scores are sums of floats


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """A problem found by a rule, with the pods whose eviction would help, best first.

    The first pod to pass every check becomes the victim. `trouble` names the problem: a node's most contended resource,
    or a workload's objective. `refusal` is set if the rule itself found that no eviction would help. Such a refusal is
    reported on `node` or `workload`, both of which are None for a bare pod. `overload` is set if the victim must remove
    a minimum amount of load. If `max_victims` is above 1, later candidates are checked too.
    """

    rule: str
    trouble: str
    node: str | None = None
    workload: WorkloadRef | None = None
    candidates: tuple[Candidate, ...] = ()
    refusal: Refusal | None = None
    overload: Overload | None = None
    max_victims: int = 1


@dataclass(frozen=True, slots=True, kw_only=True)
class Victim:
    """A candidate that passed every check, and the node that is expected to take its replacement.

    `destination` is None only if the policy requires no destination (`eviction.destination: off`) and no node is
    feasible. `alternatives` names the best possible destinations, most headroom first.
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
    """The state of an eviction attempt. `Intent`, `Unknown` and `Denied` count as if the pod had been evicted."""

    INTENT = "Intent"
    """The replacement is starting, the request is under way, or the descheduler died before the answer."""
    ACCEPTED = "Accepted"
    """The API server granted the eviction."""
    REFUSED = "Refused"
    """The pod was not evicted."""
    DENIED = "Denied"
    """An admission webhook denied the request. The operator behind it may still restart the pod."""
    UNKNOWN = "Unknown"
    """The API server did not answer."""
    OBSERVED = "Observed"
    """Bayplan would have evicted the pod, but only observes its namespace."""


class Landing(StrEnum):
    """What became of an evicted pod's replacement, as determined by a later run."""

    PENDING = "Pending"
    """The replacement is missing, or has not been Ready for long enough."""
    MOVED = "Moved"
    """The replacement is Ready on another node."""
    RETURNED = "Returned"
    """The replacement came back to the same node."""
    SCALED_DOWN = "ScaledDown"
    """No replacement was needed."""
    TIMED_OUT = "TimedOut"
    """The replacement was not Ready in time."""

    @property
    def in_words(self) -> str:
        return {
            Landing.PENDING: "the replacement is not confirmed yet",
            Landing.MOVED: "the replacement was scheduled on another node",
            Landing.RETURNED: "the replacement came back to the same node",
            Landing.SCALED_DOWN: "no replacement was needed",
            Landing.TIMED_OUT: "no replacement was confirmed in time",
        }[self]


class Verdict(StrEnum):
    """Whether a move for load did better than leaving the pod where it was."""

    HELPED = "Helped"
    """The move did better than leaving the pod where it was."""
    IN_VAIN = "InVain"
    """The move did not help."""
    UNKNOWN = "Unknown"
    """The measurements do not show whether the move helped."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Benefit:
    """What a move has achieved so far, compared with leaving the pod where it was.

    `removed` is the overload removed from the two nodes by resource, in node-seconds: 10% of a node for a minute is 6.
    It is negative if the move added overload. `seconds` is how much time the samples cover, and `at` is when the move
    was last judged. Nothing changes once `final` is set.
    """

    verdict: Verdict = Verdict.UNKNOWN
    removed: Mapping[str, float] = field(default_factory=dict)
    seconds: float = 0.0
    at: float = 0.0
    final: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Verification:
    """Observations of an evicted pod's replacement, made by later runs.

    `ready_at` is when the replacement became Ready, in Unix seconds. After a timeout, any new pod of the workload
    counts as the replacement. `before` and `after` hold the values that the eviction should improve, such as the source
    node's headroom and the pod's slack. They are measured at the eviction and once the replacement is Ready.
    `left_at` is when the evicted pod was first seen to be gone, if that was within a long grace period.
    """

    landing: Landing = Landing.PENDING
    replacement: str | None = None
    replacement_uid: str | None = None
    node: str | None = None
    ready_at: float | None = None
    before: Mapping[str, float] = field(default_factory=dict)
    after: Mapping[str, float] = field(default_factory=dict)
    benefit: Benefit | None = None
    left_at: float | None = None


_WITHOUT_EVICTION: Final = (RecordState.REFUSED, RecordState.OBSERVED)


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionRecord(_Facts):
    """The record of one attempted eviction.

    `name` is the pod's UID, with a suffix such as `-2` after a refusal and the prefix `observed-` for a dry run. `at`
    is the server time that limits count from: the record's creation time, or `ended_at` once the attempt is over.
    `writer` identifies the process that created the record, in the `Intent` state, before calling the Eviction API.
    Only that process may mark the attempt as not having happened. `alternatives` lists the best possible destinations.
    `answer` is the Eviction API's response. `resource_version` is needed for the next write.

    `surge` is set if the replacement starts first. Whichever descheduler replica is the leader may continue a surge,
    even if it is not the `writer`. While the surge is ongoing, the descheduler treats `at` as the current time.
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
    def action(self) -> Action:
        """What the eviction was meant to achieve."""
        return Action.RESTART if self.is_restart else Action.CLEAN_UP if self.is_clean_up else Action.MOVE

    @property
    def gone_by(self) -> float:
        """When the pod's grace period ends."""
        return self.at + (DEFAULT_GRACE if self.grace is None else self.grace)

    @property
    def left_by(self) -> float:
        """When the pod was seen to be gone, or else when its grace period ends."""
        return self.gone_by if self.verification.left_at is None else self.verification.left_at

    @property
    def has_long_grace(self) -> bool:
        """Whether the pod may outlive its eviction by more than a cycle or two, so that its exit is worth noting."""
        return self.grace is not None and self.grace > DEFAULT_GRACE

    @property
    def effective_at(self) -> float:
        """From when the move's effect on its node is measured."""
        return self.left_by if self.has_long_grace else self.at

    def is_for_rule(self, rule: str) -> bool:
        """Return whether the eviction counts against a rule's own limits."""
        return self.rule == rule or rule in self.for_rules

    @property
    def surging(self) -> bool:
        return self.surge is not None and self.state is RecordState.INTENT and self.surge.phase not in FINAL_PHASES

    @property
    def uses_limits(self) -> bool:
        """Whether the record counts against rolling limits. An undone surge counts, because it still started a pod."""
        return self.counts or (self.surge is not None and self.surge.cause not in {None, Cause.NOT_DETACHED})

    @property
    def happened(self) -> bool:
        return self.state not in _WITHOUT_EVICTION

    @property
    def counts(self) -> bool:
        """Whether a live pod may have been evicted. Refused and observed evictions and clean-ups do not count."""
        return self.happened and not self.is_clean_up

    @property
    def awaits_replacement(self) -> bool:
        """Whether the pod may have been evicted, and the outcome for its replacement is still unknown."""
        return self.counts and self.verification.landing is Landing.PENDING

    @property
    def hypothetical(self) -> bool:
        """Whether this is an observed eviction of another scheduler's pod, which would never really be evicted."""
        return self.state is RecordState.OBSERVED and (
            self.is_hypothetical or self.reason.startswith(_STORED_HYPOTHETICAL)
        )
