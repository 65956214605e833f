"""The `Trial` interface, and the observed outcome of a trial. Times are in seconds from the trial's start."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Protocol

from descheduler.reporting.decisions import CycleResult, DecisionKind
from policies.model.policy import Policy
from policies.scope import PodScope
from policies.values.drains import EvictionHold
from policies.values.evictions import EvictionRecord, RecordState
from policies.values.plans import Plan
from policies.values.pods import Pod
from simulator.cluster import SimulatedCluster
from simulator.kube.objects import Raw
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS, Writer
from simulator.replay.overload import OverloadMeter
from simulator.scheduling.preemption import PREEMPTED
from simulator.services import OWN
from sources.kube.custom_resources import decode_plan, decode_record
from sources.kube.holds import decode_hold


class Trial(Protocol):
    """A simulated cluster that is ready to run for `duration` seconds. The run fills in `measures`."""

    cluster: SimulatedCluster
    policy: Policy
    duration: float
    measures: dict[str, float]
    missing_queries: list[str]

    def steps(self) -> Iterator[Sequence[str]]:
        """Run the cluster step by step, yielding the events that were injected during each step."""
        ...

    def warnings(self) -> Iterator[str]:
        """Yield the parts of the policy that this trial cannot exercise."""
        ...


@dataclass(slots=True, kw_only=True)
class RefusalSpan:
    """A period in which one safety check kept refusing evictions for the same pod, node or workload.

    `message` comes from the first refusal.
    """

    subject: str
    rail: str  # the safety check, under its key in JSON
    message: str
    first: float
    last: float
    cycles: int = 0


@dataclass(slots=True, kw_only=True)
class PodWait:
    """A period in which a pod was unschedulable; `node` is where it was eventually bound."""

    pod: str
    since: float
    message: str
    seconds: float = 0.0
    pending: bool = True
    node: str | None = None


@dataclass(kw_only=True)
class TrialOutcome:
    """What happened in a trial. `policy` is None if Bayplan did not run; `start` is in Unix seconds.

    `troubles` counts the cycles in which an input was unusable. `no_plan` is the planner's last reason for not making a
    plan. `overload` is known only for a recording with the nodes' usage.
    """

    name: str
    policy: Policy | None
    start: float
    records: dict[str, EvictionRecord] = field(default_factory=dict)
    refusals: dict[tuple[str, str], RefusalSpan] = field(default_factory=dict)
    plans: dict[str, Plan] = field(default_factory=dict)
    waits: dict[str, PodWait] = field(default_factory=dict)
    preempted: dict[str, str] = field(default_factory=dict)
    cycles: int = 0
    troubles: Counter[str] = field(default_factory=Counter)
    no_plan: str = ""
    measures: dict[str, float] = field(default_factory=dict)
    missing_queries: Sequence[str] = ()
    warnings: Sequence[str] = ()
    overload: OverloadMeter | None = None
    holds: dict[tuple[str, float], EvictionHold] = field(default_factory=dict)  # by pod UID and first request

    @property
    def evictions(self) -> list[EvictionRecord]:
        """The evictions, oldest first, including those that were only observed."""
        return [record for record in self.records.values() if record.state is not RecordState.REFUSED]

    def elapsed(self, at: float) -> int:
        """Convert a Unix time to whole seconds since the start of the trial."""
        return max(0, round(at - self.start))


class OutcomeCollector:
    """Fills a `TrialOutcome` from the writes to a trial's API server and the results of the descheduler's cycles."""

    def __init__(self, trial: Trial, *, name: str, policy: Policy | None) -> None:
        self._trial = trial
        self._finished = False
        cluster = trial.cluster
        self._outcome = TrialOutcome(name=name, policy=policy, start=cluster.clock.now())
        for raw in cluster.server.peek("pods"):
            self._on_pod(raw, deleted=False)
        cluster.server.join(self)
        if cluster.descheduler is not None:
            cluster.descheduler.on_cycle(self._on_cycle)

    def react(self, change: StoreChange, writer: Writer) -> None:  # noqa: ARG002  # the controller protocol
        """Record a change to a pod, an eviction record, a plan or a held eviction."""
        outcome = self._outcome
        uid = change.now["metadata"]["uid"]
        if change.kind is PODS:
            self._on_pod(change.now, deleted=change.type == "DELETED")
        elif change.kind.name == "EvictionRecord" and (change.type == "ADDED" or uid in outcome.records):
            outcome.records[uid] = decode_record(change.now)
        elif change.kind.name == "PlacementPlan" and (plan := decode_plan(change.now)).entries:
            outcome.plans[uid] = plan
        elif change.kind.name == "EvictionHold":
            hold = decode_hold(change.now)
            outcome.holds[hold.pod_uid, hold.requested_at] = hold

    def finish(self) -> TrialOutcome:
        """Stop collecting and return the outcome. Call this before closing the cluster, which aborts any plan."""
        outcome = self._outcome
        trial = self._trial
        self._finished = True
        trial.cluster.server.leave(self)
        for wait in outcome.waits.values():
            if wait.pending:
                wait.seconds = self._now - wait.since
        outcome.measures = trial.measures
        if trial.cluster.descheduler is not None:
            outcome.missing_queries = trial.missing_queries
            outcome.warnings = [*trial.warnings()]
            outcome.no_plan = trial.cluster.descheduler.process.readiness()[1]["plans"]["whyNone"] or ""
        return outcome

    @property
    def _now(self) -> int:
        return self._outcome.elapsed(self._trial.cluster.clock.now())

    def _on_pod(self, raw: Raw, *, deleted: bool) -> None:
        outcome = self._outcome
        uid = raw["metadata"]["uid"]
        name = "/".join(key_of(raw))
        for condition in (raw.get("status") or {}).get("conditions") or ():
            if condition.get("reason") == PREEMPTED:
                outcome.preempted[uid] = name
            elif condition.get("reason") == "Unschedulable":
                outcome.waits.setdefault(uid, PodWait(pod=name, since=self._now, message=condition.get("message", "")))
        wait = outcome.waits.get(uid)
        node = raw["spec"].get("nodeName")
        if wait is not None and wait.pending and (node or deleted):
            wait.pending = False
            wait.node = node
            wait.seconds = self._now - wait.since

    def _on_cycle(self, result: CycleResult) -> None:
        if self._finished:  # closing the cluster cuts a cycle short, which then refuses its moves
            return
        outcome = self._outcome
        at = self._outcome.elapsed(result.at)
        outcome.cycles += 1
        outcome.troubles.update(result.troubles.keys())
        refused: dict[tuple[str, str], str] = {}
        for decision in result.decisions:
            if decision.kind is DecisionKind.REFUSED:
                subject = str(decision.pod or decision.workload or decision.node or decision.trouble)
                refused[subject, decision.check] = decision.message
        for (subject, check), message in refused.items():
            new = RefusalSpan(subject=subject, rail=check, message=message, first=at, last=at)
            span = outcome.refusals.setdefault((subject, check), new)
            span.last = at
            span.cycles += 1


def selection_warnings(policy: Policy, pods: Sequence[Pod]) -> Iterator[str]:
    """Warn if the policy's scope or one of its SLOs does not select the trial's pods.

    Without a warning, the result would look like that of a healthy cluster.
    """
    scope = PodScope.of(policy.scope, OWN)
    others = [pod.scheduler_name for pod in pods if scope.only_scheduler_differs(pod)]
    every = bool(policy.unsteered_rules)
    if others and policy.needs_steering:
        names = ", ".join(sorted(set(others)))
        moved = "moved for load" if every else "moved"
        yield f"scope.schedulerNames leaves out {names}, so {len(others)} of {len(pods)} pods are never {moved}"
    elif all(scope.exemption(pod, any_scheduler=every) for pod in pods):
        yield "no pod is in the policy's scope"
    for slo in policy.slos:
        selector = slo.selector.compiled()
        if not any(
            selector.matches(pod.labels) for pod in pods if not slo.namespaces or pod.namespace in slo.namespaces
        ):
            yield f"SLO {slo.name} selects no pod"
