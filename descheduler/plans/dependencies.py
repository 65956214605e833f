"""Shared parts of the planner: its dependencies, the `ClusterReader` protocol and the plan metrics."""

import math
import random
from collections.abc import Callable, Collection
from contextlib import AbstractContextManager
from dataclasses import dataclass, field, replace
from typing import Final, Protocol

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram

from descheduler.moves.evicting import EvictionGate
from descheduler.moves.rereading import ClusterSource, ContextReader, ControlsReader, StopTracker
from descheduler.moves.surge.runner import SurgeRunner
from descheduler.plans.autoscalers import AutoscalerWatch
from descheduler.plans.extender_leases import Replicas
from descheduler.plans.requests import PlanRequestQueue
from descheduler.plans.store import PlanSlotStore, PlanStore
from descheduler.records.store import RecordList, RecordStore, RecordsUnreadable, on_one_clock
from descheduler.reporting.events import EventWriter
from descheduler.reporting.reporter import Reporter
from policies.eviction.context import EvictionContext, live_context
from policies.eviction.known_load import KnownLoad, Samples
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.trimming import victim_is_running
from policies.values.cluster import Cluster
from policies.values.controls import Controls
from policies.values.evictions import Refusal, Victim
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.tolerances import NO_TOLERANCES
from sources.kube.api import ApiError, KubeApi
from sources.kube.informers import ObjectChange
from sources.runtime import Clock

_SOLVE_BUCKETS: Final = (0.01, 0.05, 0.1, 0.25, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 60.0)
_PLAN_BUCKETS: Final = (1.0, 2.0, 5.0, 10.0, 20.0, 40.0, 60.0, 90.0, 120.0, 300.0)

type ReadCluster = Callable[[], Cluster]


class PlanMetrics:
    """Prometheus metrics for plans, solves and the slot. All label values come from fixed sets."""

    def __init__(self, registry: CollectorRegistry) -> None:
        def counter(name: str, words: str, *labels: str) -> Counter:
            return Counter(f"bayplan_descheduler_{name}", words, labels, registry=registry)

        self.plans = counter(
            "plans", "Plans by trigger and outcome: Completed, TimedOut, Aborted or observed.", "trigger", "outcome"
        )
        self.ends = counter("plan_ends", "Plans that did not complete, by reason.", "reason")
        self.repairs = counter("plan_repairs", "Plans that were revised after the cluster changed.")
        self.solves = counter(
            "plan_solves",
            "Solver runs by result: improved-proven, improved, nothing-better or nothing-found. "
            "For consolidation, the result is proven or unproven.",
            "solver",
            "proof",
        )
        self.rejected = counter("plan_rejected", "Solutions that failed the independent check.", "solver")
        self.disruptions = counter(
            "plan_disruptions", "Pods evicted for plans, by action: move, or evict (without a new node).", "action"
        )
        self.skipped = counter("plan_skips", "Planning attempts that produced no plan, by reason.", "reason")
        self.in_force = Gauge(
            "bayplan_descheduler_plan_in_force", "1 while this process has an active plan.", registry=registry
        )
        self.pending = Gauge(
            "bayplan_descheduler_plan_pending_pods", "Number of pending pods in the last solver run.", registry=registry
        )
        self.removable = Gauge(
            "bayplan_descheduler_consolidation_removable_nodes", "Nodes that could be emptied.", registry=registry
        )
        self.solve_seconds = Histogram(
            "bayplan_descheduler_plan_solve_seconds",
            "Duration of a solve, including building the problem.",
            buckets=_SOLVE_BUCKETS,
            registry=registry,
        )
        self.plan_seconds = Histogram(
            "bayplan_descheduler_plan_seconds",
            "Duration of a plan from its creation to its end, by outcome.",
            ("outcome",),
            buckets=_PLAN_BUCKETS,
            registry=registry,
        )

    def ended(self, plan: Plan, *, outcome: str, word: str) -> None:
        self.plans.labels(plan.trigger, outcome).inc()
        if word:
            self.ends.labels(word).inc()
        if plan.finished_at is not None:
            self.plan_seconds.labels(outcome).observe(max(0.0, plan.finished_at - plan.started_at))


class ClusterReader(ClusterSource, Protocol):
    """Cached and consistent reads of the cluster for plans."""

    def snapshot(self, *, since: float = -math.inf) -> Cluster:
        """Return the cached cluster. It is fresh enough for planning and waiting, but not for evicting.

        A reader without a watch lists again if its last list began before `since` (monotonic seconds).
        """
        ...

    def following(self, plan: Plan) -> AbstractContextManager[ReadCluster]:
        """Provide a function that reads the plan's part of the cluster.

        The function returns the same object until something changes.
        """
        ...

    def heard(self, change: ObjectChange) -> None: ...

    def consistent(self) -> Cluster:
        """Return the whole current cluster, at resource versions that include every earlier write."""
        ...

    def now(self) -> float:
        """Return the API server's time as a Unix timestamp."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanDependencies:
    """The collaborators for computing and executing plans.

    Plans have their own `record_store`, because the store of the descheduling cycles would settle a record just
    before a plan requests its eviction. `policy` returns the current policy, which may be newer than the plan's.
    `pause` sleeps and returns True if the process is stopping. `rejection` returns what is wrong with the newest
    policy, if anything.
    """

    api: KubeApi
    namespace: str
    reader: ClusterReader
    store: PlanStore
    slot: PlanSlotStore
    replicas: Replicas
    record_store: RecordStore
    events: EventWriter
    reporter: Reporter
    metrics: PlanMetrics
    gate: EvictionGate
    clock: Clock
    leads: Callable[[], bool]
    stopping: Callable[[], bool]
    policy: Callable[[], LoadedPolicy]
    pause: Callable[[float], bool]
    queue: PlanRequestQueue = field(default_factory=PlanRequestQueue)  # also has the latest measurements
    rng: random.Random = field(default_factory=lambda: random.Random(0))  # noqa: S311  # jitter, not a secret
    rejection: Callable[[], str | None] = lambda: None
    stops: StopTracker = field(default_factory=StopTracker)
    keeper_image: str | None = None
    autoscalers: AutoscalerWatch = field(init=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "autoscalers", AutoscalerWatch(self.api, self.clock))

    @property
    def controls(self) -> ControlsReader:
        """A reader for the operator's controls over evictions, such as pausing them."""
        return ControlsReader(
            api=self.api,
            namespace=self.namespace,
            clock=self.clock,
            rejection=self.rejection,
            schedulers=self.replicas.schedulers,
            stops=self.stops,
        )

    @property
    def load(self) -> KnownLoad:
        """What the checks of plans know of the signals."""
        measured, at = self.queue.latest()
        since = self._stale_before()
        if measured.meter is None or at < since:
            known = NO_TOLERANCES if measured.meter is None else measured.meter.load.tolerances  # they outlast samples
            standings = self.queue.standings(since)
            return KnownLoad(measured=self.queue.measured_nodes(), standings=standings, tolerances=known)
        return measured.meter.load

    def measure(self, pods: Collection[Pod]) -> KnownLoad:
        """Return the load with the own use of some pods. This queries the signals, so no lock may be held."""
        measured, at = self.queue.latest()
        if measured.meter is not None and at < self._stale_before():  # a single run has only one cycle
            try:
                measured.meter.renew(*on_one_clock(self.reader.snapshot(), self.record_store.read()))
            except (ApiError, RecordsUnreadable) as error:
                return replace(self.load, samples=Samples(failure=str(error)))
            if self.queue.latest()[1] < self._stale_before():
                return replace(self.load, samples=Samples(failure="measuring took longer than signals.staleAfter"))
        meter = self.queue.latest()[0].meter
        return meter.measure(pods) if meter and pods else self.load

    def measure_plan(self, plan: Plan, cluster: Cluster) -> KnownLoad:
        """Return the load with the own use of the pods that a plan has yet to move."""
        return self.measure([cluster.pods[step.uid] for step in plan.disruptions if victim_is_running(step, cluster)])

    def _stale_before(self) -> float:
        return self.clock.monotonic() - self.policy().policy.signals.stale_after

    def context(
        self, cluster: Cluster, record_list: RecordList, policy: Policy, load: KnownLoad, *, observing: bool
    ) -> EvictionContext:
        """Return the context in which a whole plan is solved or validated."""
        return live_context(
            cluster,
            policy,
            own_namespace=self.namespace,
            observing=observing,
            controls=Controls(),  # the planner has checked them, and `reread` does before each step
            records=record_list.records,
            load=load,
            lookups=self.surge_runner(),
        )

    def reread(
        self,
        victim: Victim,
        record_list: RecordList,
        policy: Policy,
        *,
        observing: bool = False,
        load: KnownLoad | None = None,
    ) -> EvictionContext | Refusal:
        """Return the current context of a step's eviction, or a refusal if the cluster cannot be read."""
        return ContextReader(self.reader, self.controls).reread(
            victim, record_list, policy, load or self.load, observing=observing
        )

    def surge_runner(self) -> SurgeRunner:
        """Return a `SurgeRunner` that carries out surges and writes their records on behalf of plans."""
        return SurgeRunner(
            self.api,
            record_store=self.record_store,
            clock=self.clock,
            controls=self.controls,
            policy=self.policy,
            leads=self.leads,
            stopping=self.stopping,
            pause=self.pause,
        )
