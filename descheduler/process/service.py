"""The descheduler process: wiring, threads, start-up and shutdown, for the loop and for a single run.

All dependencies are passed in, so tests can run a whole process on the in-memory API.
"""

from __future__ import annotations

import logging
import math
import threading
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from threading import Event
from typing import TYPE_CHECKING, Any, Final, Protocol

from descheduler.consolidation import patches
from descheduler.consolidation.closed_nodes import ClosedNodeController, HandoverDependencies
from descheduler.cycle.cycle import Cycle
from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.enrolment import EnrolmentController
from descheduler.drains.controller import DrainController, HoldDependencies
from descheduler.ledger.store import EmptyLedgerStore, LedgerStore, crd_is_missing
from descheduler.moves.evicting import EvictionGate
from descheduler.moves.rereading import ClusterSource, ControlsReader, ListedClusters, StopTracker, WatchedClusters
from descheduler.moves.surge.undo import Undoer
from descheduler.plans.requests import PlanRequestQueue
from descheduler.process.leader_election import Elector, LeaseSettings
from descheduler.process.probes import ProbeCallbacks, ProbeServer
from descheduler.reporting import reporter
from descheduler.reporting.decisions import CycleResult
from descheduler.reporting.events import EventWriter, MutedEventWriter
from descheduler.reporting.metrics import Metrics
from descheduler.reporting.reporter import Reporter
from policies.buoyancy.saturation import Measured
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.purposes.registry import enabled_purposes
from policies.values import cluster
from policies.values.handover import OpenCause
from policies.values.messages import RemarkCause, cause_of
from policies.values.plans import CONSOLIDATION
from policies.values.status import CauseKind, State, Status
from sources.crashes import is_outage
from sources.kube import custom_resources
from sources.kube.api import KubeApi
from sources.kube.enrolment import EnrolmentReader
from sources.kube.informers import NOT_LISTED, ClusterWatch, ObjectChange, WatchSettings
from sources.kube.signal_store import ClusterSignalStore
from sources.kube.workloads import ScaleReader
from sources.liveness import Liveness
from sources.prometheus.health_metric import collecting
from sources.prometheus.usage import METER
from sources.runtime import COLLECTOR, Clock, Health, SystemClock, supervise
from sources.signals.factory import keeps_reader
from sources.signals.prober import Prober, RunProbes
from sources.signals.probing import Targets
from sources.signals.reader import Inventory, OpenReader
from sources.signals.stores import StoringReader

if TYPE_CHECKING:
    from descheduler.consolidation.controller import Consolidator
    from descheduler.plans.service import OpenSolver, PlanService, Task
    from descheduler.plans.solve.request_solver import PlanningResult, RequestSolver

_LOG: Final = logging.getLogger("descheduler.running")
# Retries may hold up the loop for one interval or this many seconds, whichever is longer. That covers the Eviction
# API's Retry-After (10 s) and is short compared with how long a node must be in trouble.
_RETRY_SECONDS: Final = 30.0

# Seconds that a single run waits for its surges: half of the CronJob's deadline, since a plan may follow.
_SURGE_WAIT: Final = 150.0

# Seconds until the kubelets' first rates are known and the extender is up. Their history takes a debounce more.
_WARM_UP: Final = 120.0

_CYCLES: Final = "cycles"  # the name of the task
_JOIN_SECONDS: Final = 10.0
_STANDBY: Final = "signals: nothing is measured until this process leads"
_UNSYNCED_EVERY: Final = 30.0  # seconds between reports of a loop that cannot list the cluster


class NotLeading(Exception):  # noqa: N818  # named after the condition
    """Raised by a `--once` run in enforce mode when another process holds the Lease."""


class CrdsMissing(Exception):  # noqa: N818  # named after the condition
    """Raised by a `--once` run in enforce mode when Bayplan's CRDs are not installed."""


@dataclass(frozen=True, slots=True, kw_only=True)
class CycleRunner:
    """Runs cycles under the current policy, every `interval` seconds (by default, the policy's `signals.step`).

    `is_reported` returns whether the leader runs the policy with a given hash.
    """

    cycle: Cycle
    ledger_store: LedgerStore
    elector: Elector
    policy: Callable[[], LoadedPolicy]
    metrics: Metrics
    clock: Clock
    stop: Event
    interval: float | None = None
    listeners: list[Callable[[CycleResult], None]] = field(default_factory=list)
    is_reported: Callable[[str], bool] = lambda _: False
    health: Health = field(default_factory=Health)
    _standing_by: Event = field(default_factory=Event, init=False)

    def stands_by(self) -> bool:
        """Return whether the last cycle was left to the leader."""
        return self._standing_by.is_set()

    def _is_spare(self, loaded: LoadedPolicy) -> bool:
        """Return whether a process that does not lead has nothing to add. One that observes another policy has."""
        return loaded.policy.eviction.mode == "enforce" or (bool(self.elector.other) and self.is_reported(loaded.hash))

    def is_taking_over(self) -> bool:
        """Return whether this process has become leader, but has yet to measure the nodes."""
        return self._standing_by.is_set() and self.elector.leads() and bool(self.policy().policy.signals.resources)

    def loop(self) -> None:
        """Run cycles until `stop` is set. If a cycle overruns the interval, the next one starts immediately."""
        while not self.stop.is_set():
            began = self.clock.monotonic()
            loaded = self.policy()
            self.step(loaded)
            wanted = self._interval(loaded)
            self.cycle.moves.poll(wanted - (self.clock.monotonic() - began))
            self.stop.wait(max(0.0, wanted - (self.clock.monotonic() - began)))

    def _interval(self, loaded: LoadedPolicy) -> float:
        return self.interval if self.interval is not None else loaded.policy.signals.step

    def step(self, loaded: LoadedPolicy) -> CycleResult | None:
        """Run one cycle of the loop. Return None if it failed or this process is on standby."""
        leads = self.elector.leads()
        self.metrics.leader.set(float(leads))
        if not leads and self._is_spare(loaded):
            if not self.stands_by() and self.elector.other:
                _LOG.info("standing by while %s leads", self.elector.other)
            self.metrics.cycles.labels("standby").inc()
            self.metrics.show_state(None)
            self._standing_by.set()
            self.cycle.shared.offered = None
            return None
        try:
            result = self._run(loaded, patience=max(_RETRY_SECONDS, self._interval(loaded)))
        except Exception as error:  # noqa: BLE001  # an error ends this cycle, not the process
            _LOG.exception("the cycle failed; its remaining evictions are skipped")
            self.metrics.cycles.labels("failed").inc()
            self.health.crashed(_CYCLES, error, retry_in=self._interval(loaded))
            return None
        finally:
            self._standing_by.clear()
        self.metrics.cycles.labels("done").inc()
        for listener in self.listeners:
            listener(result)
        return result

    def _run(self, loaded: LoadedPolicy, *, patience: float = math.inf, surge_wait: float = 0.0) -> CycleResult:
        try:
            return self.cycle.run(loaded, patience=patience, surge_wait=surge_wait)
        except Exception as error:
            kind = CauseKind.OTHER if is_outage(error) else CauseKind.CRASH
            self.cycle.report_blind(f"the cycle failed: {type(error).__name__}: {error}", kind=kind)
            raise

    def once(self) -> CycleResult:
        """Try to acquire the Lease, run one cycle, and wait for the outcome of any unanswered eviction calls.

        Raises:
            NotLeading: the policy is in enforce mode, and another process holds the Lease.
            ApiError: the policy is in enforce mode, and the Lease's holder cannot be determined.
        """
        loaded = self.policy()
        if not self.elector.take(self.stop.wait) and loaded.policy.eviction.mode == "enforce":
            if self.elector.trouble is not None:
                raise self.elector.trouble
            if loaded.policy.enrols:  # an earlier run may hold the Lease for minutes, for a move or a plan
                self.cycle.enrolment.fail_open()
            raise NotLeading(
                f"the lease {self.elector.terms.name} is held by {self.elector.other or 'an unknown process'}"
            )
        result = self._run(loaded, surge_wait=_SURGE_WAIT)
        self.ledger_store.see_settled(self.cycle.settle, stop=self.stop)
        return result


def report_rejected_policy(api: KubeApi, cause: str, *, namespace: str, holder: str) -> None:
    """Record in the DeschedulerReport that the policy was rejected at start-up, unless another process is leader.

    Raises:
        ApiError: the report does not exist or cannot be read.
    """
    api.request("GET", custom_resources.reports_path(namespace, reporter.NAME), timeout=2.0)
    elector = Elector(api, LeaseSettings(namespace=namespace, holder=holder), clock=SystemClock())
    try:
        if elector.take(threading.Event().wait):
            Reporter(api, namespace=namespace).write_status(Status({State.POLICY_REJECTED: cause}))
            ledger_store = LedgerStore(api, namespace=namespace, writer=holder, clock=SystemClock())
            undoer = Undoer(
                api, ledger_store=ledger_store, clock=SystemClock(), namespace=namespace, leads=elector.leads
            )
            undoer.give_back_all("the policy was rejected")
            clock, wait = SystemClock(), threading.Event().wait
            EnrolmentController(api=api, namespace=namespace, clock=clock, leads=elector.leads, wait=wait).fail_open()
            if elector.leads():
                patches.open_all(api, OpenCause.POLICY_REJECTED, at=clock.now())
    finally:
        elector.release()


class OpenSignals(Protocol):
    """Opens a policy's signal reader; `inventory` returns the objects whose series are read."""

    def __call__(self, policy: Policy, inventory: Callable[[], Inventory], /) -> OpenReader:
        """Return a reader."""
        ...


class PolicySource(Protocol):
    """The source of the policy, which may change while the process runs."""

    @property
    def current(self) -> LoadedPolicy:
        """The active policy."""
        ...

    @property
    def trouble(self) -> str | None:
        """Why the newest version of the policy was rejected, or None."""
        ...

    @property
    def reloaded(self) -> int:
        """The number of successful reloads."""
        ...

    @property
    def rejected(self) -> int:
        """The number of policy changes that were rejected."""
        ...

    def run(self, stop: threading.Event) -> None:
        """Watch for new versions until `stop` is set."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class DeschedulerConfig:
    """The configuration of a process. `holder` is its unique ID; `interval` defaults to `signals.step`.

    `failed_solves` is the directory, if any, where a solver's input is saved when its solution fails validation. By
    default `open_solver` opens the policy's solver in a worker process. `run_probes` checks the policy's queries; if it
    is None, they are not checked.
    """

    api: KubeApi
    policy: PolicySource
    open_signals: OpenSignals
    namespace: str
    holder: str
    clock: Clock = field(default_factory=SystemClock)
    stop: threading.Event = field(default_factory=threading.Event)
    interval: float | None = None
    seed: int = 0
    failed_solves: Path | None = None
    keeper_image: str | None = None
    open_solver: OpenSolver | None = None
    run_probes: RunProbes | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class LoopComponents:
    """The components of the loop: the cluster watch (initially empty), the plan service and the cycle runner."""

    watch: ClusterWatch
    plans: PlanService
    runner: CycleRunner


class Process:
    """A descheduler process, started with either `run_once` or `run_loop`."""

    def __init__(self, setting: DeschedulerConfig) -> None:
        self.setting = setting
        self.health = Health(setting.clock)
        self.metrics = Metrics(self.health)
        self.elector = Elector(
            setting.api,
            LeaseSettings(namespace=setting.namespace, holder=setting.holder),
            clock=setting.clock,
            seed=setting.seed,
        )
        self._ledger_store = LedgerStore(
            setting.api, namespace=setting.namespace, writer=setting.holder, clock=setting.clock
        )
        self.installed = True  # whether the cluster has Bayplan's CRDs; only a single run checks
        self._watch: ClusterWatch | None = None
        self._gate = EvictionGate()
        self.elector.busy = lambda: bool(self._gate.plan)
        self._stops = StopTracker()
        self._cycle: Cycle | None = None
        self._plans: PlanService | None = None
        self.handover = self._keep_handovers(None)
        self.holds: DrainController | None = None
        self._consolidator: Consolidator | None = None
        self.planned: PlanningResult | None = None
        self._reader: tuple[LoadedPolicy, OpenReader] | None = None
        self._inventory = Inventory()
        self._store: ClusterSignalStore | None = None
        self._cycles: CycleRunner | None = None
        self._prober = Prober(
            setting.run_probes, policy=lambda: setting.policy.current.policy, targets=self._targets, clock=setting.clock
        )

    def run_once(self) -> CycleResult:
        """Run a single cycle, make at most one plan if the policy calls for it, and release the Lease.

        The planning result is stored in `planned`. Without Bayplan's CRDs, a run in observe mode takes no Lease,
        assumes an empty ledger and writes nothing.

        Raises:
            CrdsMissing: the policy is in enforce mode, and the cluster has no EvictionRecords.
            NotLeading: the policy is in enforce mode, and another process holds the Lease.
            ApiError: the cluster cannot be read at all.
        """
        api = self.setting.api
        clock = self.setting.clock
        if crd_is_missing(api, self.setting.namespace):
            return self._run_uninstalled()
        self._store = ClusterSignalStore(api, namespace=self.setting.namespace, leads=self.elector.leads)
        plans = self._planning(None) if enabled_purposes(self.setting.policy.current.policy) else None
        runner = self._runner(ListedClusters(api, clock), plans)
        ended = threading.Event()
        # A single run reloads the policy too: an operator may pause evictions while it waits for a budget.
        tasks = [
            *self._renewing(plans, until=ended),
            self._thread("policy", lambda: self.setting.policy.run(ended), stop=ended),
        ]
        for thread in tasks:
            thread.start()
        try:
            result = runner.once()
            self.planned = plans.once() if plans else None
        finally:
            ended.set()
            self._shut_down(plans, tasks)
        return result

    def _run_uninstalled(self) -> CycleResult:
        setting = self.setting
        loaded = self.setting.policy.current
        if loaded.policy.eviction.mode == "enforce":
            raise CrdsMissing(
                "the CRD evictionrecords.bayplan.dev is not installed, and nothing is evicted without a record; "
                "run `kubectl apply -f deploy/common/crds`, or set "
                + ("eviction.mode: observe" if loaded.policy.enforce is None else "enforce: []")
            )
        self.installed = False
        self._ledger_store = EmptyLedgerStore(setting.api, namespace=setting.namespace, writer="", clock=setting.clock)
        plans = self._planning(None) if enabled_purposes(loaded.policy) else None
        runner = self._runner(ListedClusters(setting.api, setting.clock), plans)
        try:
            result = runner.cycle.run(loaded)
            self.planned = plans.once() if plans else None
        finally:
            self._shut_down(plans, ())
        return result

    def run_loop(self, *, host: str, port: int, private_diagnostics: bool = False) -> None:
        """Run cycles until the stop event is set, then undo what is unfinished and release the Lease."""
        stop = self.setting.stop
        parts = self.assemble()
        plans = parts.plans
        callbacks = ProbeCallbacks(
            metrics=self.exposition,
            readiness=self.readiness,
            nodes=self.describe_nodes,
            liveness=Liveness(self.health).check,
        )
        probes = ProbeServer(callbacks, host=host, port=port, private_diagnostics=private_diagnostics)
        # The Lease and the plan slot are renewed until the last write is done, so their threads stop last.
        done = threading.Event()
        last = self._renewing(plans, until=done)
        tasks = [
            self._thread("probes", lambda: probes.run(stop), stop=stop),
            self._thread("policy", lambda: self.setting.policy.run(stop), stop=stop),
            self._thread("queries", lambda: self._prober.run(stop), stop=stop),
        ]
        parts.watch.start(stop)
        for thread in (*last, *tasks):
            thread.start()
        self._wait_until_synced(parts)
        COLLECTOR.set_aside()
        planning = self._threads((*plans.tasks, ("handover", self.handover.run)), stop=stop)
        if self.holds is not None:
            planning.append(self._thread("holds", partial(self.holds.run, stop), stop=stop))
            self._thread("watch holds", partial(self.holds.watch, stop), stop=stop).start()
        for thread in planning:
            thread.start()
        supervise(_CYCLES, parts.runner.loop, stop=stop, health=self.health, clock=self.setting.clock)
        for thread in planning:
            thread.join(_JOIN_SECONDS)
        self.undo_unfinished()
        done.set()
        self._shut_down(plans, [*last, *tasks])

    def undo_unfinished(self) -> None:
        """Give back detached pods and open closed nodes, once the loops have ended and before the Lease is released.

        No successor may come: the signal is the same for an upgrade as for an uninstall.
        """
        if self.holds is not None:
            self.holds.shut_down()
        if self._cycle is not None:
            self._cycle.moves.give_back_all("the descheduler is shutting down")
        self.handover.shut_down()

    def assemble(self) -> LoopComponents:
        """Build the loop's components without starting them, for `run_loop` or a simulation to drive."""
        api = self.setting.api
        clock = self.setting.clock
        settings = WatchSettings(health=self.health, clock=clock, seed=self.setting.seed)
        watch = self._watch = ClusterWatch(api, settings=settings, on_change=self._on_change)
        self.handover = self._keep_handovers(watch)
        self.holds = self._keep_holds(watch)
        plans = self._plans = self._planning(watch)
        runner = self._cycles = self._runner(WatchedClusters(watch), plans)
        plans.attempts.awaits_cycle = runner.is_taking_over
        return LoopComponents(watch=watch, plans=plans, runner=runner)

    def _renewing(self, plans: PlanService | None, *, until: threading.Event) -> list[threading.Thread]:
        """Return the threads that renew the Lease and the plan slot. The caller must start them."""
        elector = self._thread("elector", lambda: self.elector.run(until), stop=until)
        return [elector, *self._threads(plans.last_tasks if plans else (), stop=until)]

    def _shut_down(self, plans: PlanService | None, threads: Iterable[threading.Thread]) -> None:
        """Join the stopping threads, release the Lease, and close the signal reader and the plan service."""
        for thread in threads:
            thread.join(_JOIN_SECONDS)
        self.elector.release()
        self._close_reader()
        if plans is not None:
            plans.close()

    def readiness(self) -> tuple[bool, dict[str, Any]]:
        """Return whether the process is ready, and details for `/readyz`. A standby is ready too."""
        watch = self._watch
        reader = self._reader
        policy = self.setting.policy
        ready = watch is not None and watch.synced
        resources = policy.current.policy.signals.resources
        standby = self._stands_by()
        measured = Measured() if standby or self._cycle is None else self._cycle.measured
        gaps = [_STANDBY] if standby and resources else measured.remarks(resources)
        failures = {} if reader is None or standby else dict(reader[1].failures())
        remarks = [*(() if standby else self._prober.remarks()), *gaps]
        return ready, {
            "leading": self.elector.leads(),
            "standby": standby,
            "policy": policy.current.hash,
            "policyTrouble": policy.trouble,
            "mode": policy.current.policy.eviction.mode,
            "unreadable": {} if watch is None else watch.troubles(),
            "signals": failures,
            "signalCauses": {query: cause_of(why) or RemarkCause.SIGNALS for query, why in failures.items()},
            "resources": measured.describe(resources),
            "remarks": remarks,
            "remarkCauses": [cause_of(text) or RemarkCause.SIGNALS for text in remarks],
            "plans": {} if self._plans is None else self._plans.details(),
            "prometheus": METER.recent(),
            "tasks": self.health.troubles(),
        }

    def _stands_by(self) -> bool:
        spare = self._cycles is not None and self._cycles.stands_by()
        return (spare or self.setting.policy.current.policy.eviction.mode == "enforce") and not self.elector.leads()

    def describe_nodes(self) -> dict[str, Any]:
        """Return the last cycle's node scores for `/nodes`, or an `error`."""
        scored = None if self._cycle is None else self._cycle.scored
        if scored is None:
            return {"error": "it has run no cycle under `steering.by: webhook`"}
        if self._stands_by():
            return {"error": "it is on standby"}
        return scored.describe(now=self.setting.clock.monotonic())

    def exposition(self) -> bytes:
        """Return the metrics."""
        changes = self.metrics.policy_changes
        changes.labels("taken").set(self.setting.policy.reloaded)
        changes.labels("refused").set(self.setting.policy.rejected)
        for name, task in self.health.tasks().items():
            self.metrics.task_restarts.labels(name).set(task.restarts)
        if self._plans is not None:
            with collecting(self.health):
                self._plans.measure()
        return self.metrics.text()

    def _runner(self, clusters: ClusterSource, plans: PlanService | None) -> CycleRunner:
        setting = self.setting
        queue = plans.queue if plans else PlanRequestQueue()
        deps = CycleDependencies(
            api=setting.api,
            clusters=clusters,
            signals=self._signals,
            ledger_store=self._ledger_store,
            reporter=Reporter(setting.api, namespace=setting.namespace, clock=setting.clock, once=self._watch is None),
            events=(EventWriter if self.installed else MutedEventWriter)(
                setting.api, instance=setting.holder, clock=setting.clock, on_failure=self.metrics.events_failed.inc
            ),
            metrics=self.metrics,
            clock=setting.clock,
            leads=self.elector.leads,
            stopping=setting.stop.is_set,
            policy=lambda: setting.policy.current,
            pause=setting.stop.wait,
            own_namespace=setting.namespace,
            seed=setting.seed,
            gate=self._gate,
            ask=queue.ask,
            tell_plans=queue.tell,
            tell_handover=self.handover.hear_cycle,
            holds=self.holds.reflector.values if self.holds else dict,
            plans=plans.planner.memory.recovery.recent if plans else tuple,
            tell_misses=self.handover.hear_misses,
            warm_up=0.0 if self._watch is None else _WARM_UP + setting.policy.current.policy.debounce,
            stops=self._stops,
            rejection=lambda: setting.policy.trouble,
        )
        self._cycle = Cycle(deps)
        if plans is not None:
            plans.planner.last_cycle = self._cycle.shared
        return CycleRunner(
            cycle=self._cycle,
            ledger_store=self._ledger_store,
            elector=self.elector,
            policy=lambda: setting.policy.current,
            metrics=self.metrics,
            clock=setting.clock,
            stop=setting.stop,
            interval=setting.interval,
            is_reported=deps.reporter.is_current_for,
            health=self.health,
        )

    def _planning(self, watch: ClusterWatch | None) -> PlanService:
        """Return the plan service. It reads the cluster from `watch`, or by list requests if that is None."""
        from descheduler.plans import cluster_view, service  # noqa: PLC0415  # a single run without plans needs neither

        setting = self.setting
        reader = (
            cluster_view.ListingClusterReader(setting.api, setting.clock)
            if watch is None
            else cluster_view.WatchingClusterReader(watch, setting.api, setting.clock)
        )
        made = service.PlanServiceSettings(
            api=setting.api,
            namespace=setting.namespace,
            holder=setting.holder,
            policy=lambda: setting.policy.current,
            leads=self.elector.leads,
            reader=cluster_view.ScalableOwnersReader(
                reader,
                ScaleReader(setting.api, setting.clock),
                lambda: setting.policy.current.policy,
                EnrolmentReader(setting.api, setting.namespace, setting.clock),
            ),
            pods=dict if watch is None else partial(watch.values, cluster.PODS),
            registry=self.metrics.registry,
            clock=setting.clock,
            stop=setting.stop,
            seed=setting.seed,
            failed_solves=setting.failed_solves,
            keeper_image=setting.keeper_image,
            open_solver=setting.open_solver,
            on_failed_event=self.metrics.events_failed.inc,
            rejection=lambda: setting.policy.trouble,
            installed=self.installed,
            controllers={CONSOLIDATION: self._consolidate},
            stops=self._stops,
        )
        plans = service.PlanService(made, self._gate)
        self.handover.on_work = plans.continue_consolidation
        return plans

    def _consolidate(self, solver: RequestSolver) -> PlanningResult:
        from descheduler.consolidation.controller import Consolidator  # noqa: PLC0415  # few policies need it

        self._consolidator = self._consolidator or Consolidator(self.handover)
        return self._consolidator.serve(solver)

    def _keep_handovers(self, watch: ClusterWatch | None) -> ClosedNodeController:
        setting = self.setting
        api = setting.api
        namespace = setting.namespace
        clock = setting.clock
        deps = HandoverDependencies(
            api=api,
            namespace=namespace,
            holder=setting.holder,
            watch=watch,
            controls=self._controls(),
            events=self._events(),
            reporter=Reporter(api, namespace=namespace, clock=clock),
            metrics=self.metrics,
            clock=clock,
            leads=self.elector.leads,
            stopping=setting.stop.is_set,
            policy=lambda: setting.policy.current.policy,
        )
        return ClosedNodeController(deps)

    def _keep_holds(self, watch: ClusterWatch) -> DrainController:
        setting = self.setting
        deps = HoldDependencies(
            api=setting.api,
            watch=watch,
            controls=self._controls(),
            events=self._events(),
            metrics=self.metrics,
            clock=setting.clock,
            leads=self.elector.leads,
            policy=lambda: setting.policy.current.policy,
        )
        return DrainController(deps)

    def _controls(self) -> ControlsReader:
        setting = self.setting
        return ControlsReader(
            api=setting.api,
            namespace=setting.namespace,
            clock=setting.clock,
            rejection=lambda: setting.policy.trouble,
            stops=self._stops,
        )

    def _events(self) -> EventWriter:
        setting = self.setting
        on_failure = self.metrics.events_failed.inc
        return EventWriter(setting.api, instance=setting.holder, clock=setting.clock, on_failure=on_failure)

    def _on_change(self, change: ObjectChange) -> None:
        if self.holds is not None:
            self.holds.heard(change)
        self.handover.heard(change)
        if self._plans is not None:
            self._plans.heard(change)

    def _threads(self, tasks: Iterable[Task], *, stop: threading.Event) -> list[threading.Thread]:
        return [self._thread(name, partial(run, stop), stop=stop) for name, run in tasks]

    def _signals(self, loaded: LoadedPolicy, inventory: Inventory) -> OpenReader:
        """Return the policy's signal reader. A new policy gets a new one, unless that would lose a history."""
        self._inventory = inventory
        if self._reader is not None:
            opened, reader = self._reader
            if opened.hash == loaded.hash or keeps_reader(opened.policy, loaded.policy):
                return reader
        self._close_reader()
        reader = self.setting.open_signals(loaded.policy, lambda: self._inventory)
        if self._store is not None and isinstance(reader, StoringReader):
            reader.keep_in(self._store)
        self._reader = loaded, reader
        return reader

    def _targets(self, policy: Policy) -> Targets | None:
        watch = self._watch
        if watch is None or not watch.synced or self._stands_by():
            return None
        nodes = watch.values(cluster.NODES)
        pods = watch.values(cluster.PODS).values()
        return Targets.of(policy, nodes=nodes, pods=pods, at=watch.server_time.now())

    def _close_reader(self) -> None:
        if self._reader is not None:
            self._reader[1].close()
            self._reader = None

    def _wait_until_synced(self, parts: LoopComponents) -> None:
        clock = self.setting.clock
        due = clock.monotonic()
        while not parts.watch.synced and not self.setting.stop.wait(0.1):
            if clock.monotonic() >= due and self.elector.leads() and (troubles := parts.watch.troubles()):
                due = clock.monotonic() + _UNSYNCED_EVERY
                if self.setting.policy.current.policy.enrols:
                    parts.runner.cycle.enrolment.fail_open()
                cause = "; ".join(f"{kind} could not be read: {why}" for kind, why in troubles.items())
                still_listing = {*troubles.values()} == {NOT_LISTED}
                if not still_listing:
                    _LOG.warning("state: blind: %s", cause)
                parts.runner.cycle.report_blind(cause, kind=CauseKind.LISTING if still_listing else CauseKind.OTHER)

    def _thread(self, name: str, run: Callable[[], None], *, stop: threading.Event) -> threading.Thread:
        def target() -> None:
            supervise(name, run, stop=stop, health=self.health, clock=self.setting.clock)

        return threading.Thread(target=target, name=name, daemon=True)
