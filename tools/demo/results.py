"""The demo's results: the cluster before, at its worst and after, and checks of the expected outcome.

The checks compare Bayplan's records with the audit log and the running pods.
"""

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from demo.load import DATABASE, DEPLOYMENTS, ENCODER
from demo.observations import DemoObservation
from policies.values.surges import SurgePhase
from simulator.samples import RunningPod
from simulator.story.assertions import ScenarioAssertion, check_evictions, check_vetoes
from simulator.story.observations import RecordedMove, ReportedDecision
from simulator.story.surges import PodSurge

# Identifies a decision across cycles: kind, safety check, pod, node.
Key = tuple[str, str, str, str]

VETO_CHECK = "veto"
STEERING = "steering"


@dataclass(frozen=True, slots=True, kw_only=True)
class HealthSummary:
    """A summary of the cluster's health; an unknown score or slack is NaN."""

    score: float
    score_on: str
    slack: float
    slack_on: str
    saturated: int
    closed: int
    breaching: int


def figures(sight: DemoObservation) -> HealthSummary:
    """Summarise an observation."""
    fullest, slowest = sight.fullest, sight.slowest
    return HealthSummary(
        score=math.nan if fullest is None or fullest.score is None else fullest.score,
        score_on="" if fullest is None else fullest.name,
        slack=math.nan if slowest is None or slowest.slack is None else slowest.slack,
        slack_on="" if slowest is None else slowest.name,
        saturated=sum(node.headroom is not None and node.headroom < 0 for node in sight.nodes),
        closed=sum(node.refused == "buoyancy" for node in sight.nodes),
        breaching=sum(node.slack is not None and node.slack < 0 for node in sight.nodes),
    )


def worse(one: HealthSummary, other: HealthSummary) -> HealthSummary:
    """Return the worse of each figure in two summaries, with its node."""
    hot = max(one, other, key=lambda seen: -math.inf if math.isnan(seen.score) else seen.score)
    slow = min(one, other, key=lambda seen: math.inf if math.isnan(seen.slack) else seen.slack)
    return HealthSummary(
        score=hot.score,
        score_on=hot.score_on,
        slack=slow.slack,
        slack_on=slow.slack_on,
        saturated=max(one.saturated, other.saturated),
        closed=max(one.closed, other.closed),
        breaching=max(one.breaching, other.breaching),
    )


@dataclass
class DemoHistory:
    """The observations so far: first and worst figures, and each decision with the number of its cycles."""

    before: HealthSummary
    worst: HealthSummary
    last: DemoObservation
    decided: dict[Key, tuple[ReportedDecision, int]] = field(default_factory=dict)

    def see(self, sight: DemoObservation) -> list[ReportedDecision]:
        """Record an observation and return its new decisions. A decision is counted once per cycle.

        Refusals are put first, the order in which they were made; the report lists victims first to survive truncation.
        """
        fresh = sight.cycles != self.last.cycles
        self.worst = worse(self.worst, figures(sight))
        self.last = sight
        as_made = sorted(sight.decisions, key=lambda decision: decision.kind != "refused")
        found = {_key(decision): decision for decision in as_made} if fresh else {}
        new = [decision for key, decision in found.items() if key not in self.decided]
        for key, decision in found.items():
            first, cycles = self.decided.get(key, (decision, 0))
            self.decided[key] = (first, cycles + 1)
        return new

    def refused(self, pod: str, check: str) -> bool:
        """Return whether a pod was seen to be refused by a safety check."""
        return any(decision.pod == pod and decision.check == check for decision, _ in self.decided.values())


def start_history(sight: DemoObservation) -> DemoHistory:
    """Start a history with this observation as the baseline."""
    return DemoHistory(before=figures(sight), worst=figures(sight), last=sight)


@dataclass(frozen=True, slots=True, kw_only=True)
class Results:
    """The outcome of the demo. `failure` gives the reason if it ended early."""

    memory: DemoHistory
    after: HealthSummary
    checks: tuple[ScenarioAssertion, ...]
    seconds: float
    failure: str = ""

    @property
    def came_true(self) -> bool:
        """Whether the demo finished and all checks passed."""
        return not self.failure and bool(self.checks) and all(check.true for check in self.checks)


def _key(decision: ReportedDecision) -> Key:
    return decision.kind, decision.check, decision.pod, decision.node


@dataclass(frozen=True, slots=True)
class Relief:
    """A surge, and the eviction that it led to."""

    surge: PodSurge
    move: RecordedMove


@dataclass(frozen=True, slots=True, kw_only=True)
class DemoFinalState:
    """The final state, as input to the checks.

    `beginning` has the pods before the first surge, and `granted` those evicted according to the audit log. `closed`
    maps each replacement to the extender's reason for refusing it the source node, empty if that node is allowed.
    `edited` is whether the generation of any Deployment has changed.
    """

    reliefs: tuple[Relief, ...]
    after: HealthSummary
    memory: DemoHistory
    pods: tuple[RunningPod, ...]
    granted: tuple[str, ...]
    closed: Mapping[str, str]
    beginning: tuple[RunningPod, ...]
    edited: bool


def checks(end: DemoFinalState) -> Iterator[ScenarioAssertion]:
    """Check every expected outcome."""
    running = {pod.short_name: pod for pod in end.pods}
    moved = [one.move for one in end.reliefs]
    vetoed = {pod for pod in end.beginning if pod.app == ENCODER.name}
    refused = all(end.memory.refused(pod.short_name, VETO_CHECK) for pod in vetoed)
    yield replace(
        check_vetoes(vetoed, running=end.pods, refused=refused),
        sentence="the pod that opts out of eviction was not moved",
    )
    (database,) = (pod for pod in end.beginning if pod.app == DATABASE.name)
    # A StatefulSet's pod would come back under the same name, so the audit log is asked too.
    untouched = database in end.pods and database.short_name not in end.granted
    yield ScenarioAssertion(f"{database.short_name} was not moved", untouched)
    yield ScenarioAssertion(f"none of the {DEPLOYMENTS} Deployments was changed", not end.edited)
    yield ScenarioAssertion(
        "each pod was evicted only after its replacement was Ready", all(one.surge == SurgePhase.DONE for one in moved)
    )
    yield check_evictions(end.granted, moves=moved, lost=len(end.beginning) - len(end.pods))
    for one in moved:
        yield ScenarioAssertion(
            f"the replacement of {one.pod} does not run on {one.source}",
            one.replacement in running and running[one.replacement].node == one.node != one.source,
            f"{one.replacement} on {one.node}",
        )
    yield ScenarioAssertion(
        "the extender keeps each replacement's workload off its previous node",
        [end.closed.get(one.replacement) for one in moved] == [STEERING] * len(moved),
        ", ".join(f"{one.source}: {end.closed.get(one.replacement) or 'open'}" for one in moved),
    )
    yield ScenarioAssertion("no node is above 100%", end.after.saturated == 0 and end.after.score < 1)
    yield ScenarioAssertion("every SLO is met", end.after.breaching == 0 and end.after.slack > 0)
