"""The life of a descheduler process: start-up, threads and shutdown, for the loop and for a single run.

The loop (`run_loop`) goes through these steps:

1. Build the controllers (`wiring.py`).
2. Start to watch the cluster, to compete for the Lease, and to serve the probes.
3. Once the cluster is listed, start the controllers, and run cycles until told to stop (`cycle_runner.py`).
4. Undo what is unfinished (`removal.py`), and only then release the Lease.

A single run (`run_once`) lists the cluster instead of watching it. It runs one cycle and at most one plan.
"""

import logging
import threading
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from descheduler.cycle.cycle import Cycle
from descheduler.drains.controller import DrainController
from descheduler.process.config import DeschedulerConfig
from descheduler.process.cycle_runner import CYCLES_TASK, CycleRunner
from descheduler.process.leader_election import Elector
from descheduler.process.probes import ProbeCallbacks, ProbeServer
from descheduler.process.removal import RemovalWatcher, give_back_own
from descheduler.process.wiring import Wiring
from descheduler.records.store import crd_is_missing
from descheduler.reporting.decisions import CycleResult
from descheduler.reporting.metrics import Metrics
from policies.buoyancy.saturation import Measured
from policies.model.policy import Policy
from policies.plans.purposes.registry import enabled_purposes
from policies.values import cluster
from policies.values.messages import RemarkCause, cause_of
from policies.values.status import CauseKind
from sources.kube.informers import NOT_LISTED, ClusterWatch, ObjectChange, WatchSettings
from sources.kube.signal_store import ClusterSignalStore
from sources.liveness import Liveness
from sources.prometheus.health_metric import collecting
from sources.prometheus.usage import METER
from sources.runtime import COLLECTOR, Health, supervise, supervised_thread
from sources.signals.prober import Prober
from sources.signals.probing import Targets

if TYPE_CHECKING:
    from descheduler.plans.service import PlanService
    from descheduler.plans.solve.request_solver import PlanningResult

_LOG: Final = logging.getLogger("descheduler.running")

_JOIN_SECONDS: Final = 10.0
_STANDBY: Final = "signals: nothing is measured until this process leads"
_UNSYNCED_EVERY: Final = 30.0  # seconds between reports of a loop that cannot list the cluster


class CrdsMissing(Exception):  # noqa: N818  # named after the condition
    """Raised by a `--once` run whose policy acts, when Bayplan's CRDs are not installed."""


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
            setting.api, namespace=setting.namespace, holder=setting.holder, clock=setting.clock, seed=setting.seed
        )
        self._wiring = Wiring(setting, health=self.health, metrics=self.metrics, elector=self.elector)
        self.elector.busy = lambda: bool(self._wiring.gate.plan)
        self._prober = Prober(
            setting.run_probes, policy=lambda: setting.policy.current.policy, targets=self._targets, clock=setting.clock
        )
        self.installed = True  # whether the cluster has Bayplan's CRDs; only a single run checks
        self.planned: PlanningResult | None = None
        self.node_closer = self._wiring.closed_node_controller(None)  # the loop replaces it by one that has a watch
        self._cycle: Cycle | None = None

        # Only the loop has these. `assemble` builds them.
        self.holds: DrainController | None = None
        self.removal: RemovalWatcher | None = None
        self._watch: ClusterWatch | None = None
        self._plans: PlanService | None = None
        self._loop_runner: CycleRunner | None = None

    # ------------------------------------------------------------------ a single run

    def run_once(self) -> CycleResult:
        """Run a single cycle, make at most one plan if the policy calls for it, and release the Lease.

        The planning result is stored in `planned`. Without Bayplan's CRDs, a dry run takes no Lease, assumes that there
        are no records, and writes nothing.

        Raises:
            CrdsMissing: the policy acts, and the cluster has no EvictionRecords.
            NotLeading: the policy acts, and another process holds the Lease.
            ApiError: the cluster cannot be read at all.
        """
        setting = self.setting
        if crd_is_missing(setting.api, setting.namespace):
            return self._run_uninstalled()
        # The process ends after one cycle, so samples that the next run needs are kept in the cluster.
        store = ClusterSignalStore(setting.api, namespace=setting.namespace, leads=self.elector.leads)
        self._wiring.signals.store = store
        plans = self._single_run_planner(setting.policy.current.policy)
        runner = self._build_runner(None, plans)

        ended = threading.Event()
        # A single run reloads the policy too: an operator may pause evictions while it waits for a budget.
        threads = [*self._renewing(plans, until=ended), self._thread("policy", setting.policy.run, stop=ended)]
        _start(threads)
        try:
            result = runner.once()
            self.planned = plans.once() if plans else None
        finally:
            ended.set()
            self._shut_down(plans, threads)
        return result

    def _run_uninstalled(self) -> CycleResult:
        """Show what would move in a cluster that lacks Bayplan's CRDs."""
        loaded = self.setting.policy.current
        if loaded.policy.acts:
            # The CRDs may have been deleted since the last run.
            give_back_own(self.setting, leads=lambda: True, last_seen={})
            raise CrdsMissing(
                "the CRD evictionrecords.bayplan.dev is not installed, and nothing is evicted without a record; "
                "install or upgrade the chart, which has the CRDs"
            )
        self.installed = False
        self._wiring.installed = False
        plans = self._single_run_planner(loaded.policy)
        runner = self._build_runner(None, plans)
        try:
            result = runner.cycle.run(loaded)
            self.planned = plans.once() if plans else None
        finally:
            self._shut_down(plans, ())
        return result

    def _single_run_planner(self, policy: Policy) -> PlanService | None:
        return self._wiring.plan_service(None, self.node_closer) if enabled_purposes(policy) else None

    # ------------------------------------------------------------------ the loop

    def run_loop(self, *, host: str, port: int, private_diagnostics: bool = False) -> None:
        """Run cycles until the stop event is set, then undo what is unfinished and release the Lease."""
        stop = self.setting.stop
        parts = self.assemble()
        support = self._support_threads(host=host, port=port, private_diagnostics=private_diagnostics)
        # Undoing unfinished work needs the Lease and the plan slot. So their threads outlive `stop`, and end last.
        last_write_done = threading.Event()
        renewing = self._renewing(parts.plans, until=last_write_done)

        parts.watch.start(stop)
        _start([*renewing, *support])
        self._wait_until_synced(parts)
        COLLECTOR.set_aside()  # what has been loaded so far is long-lived, so garbage collection need not scan it

        controllers = self._start_controllers(parts.plans)
        supervise(CYCLES_TASK, parts.runner.loop, stop=stop, health=self.health)

        _join(controllers)
        self.undo_unfinished()
        last_write_done.set()
        self._shut_down(parts.plans, [*renewing, *support])

    def assemble(self) -> LoopComponents:
        """Build the loop's components without starting them, for `run_loop` or a simulation to drive."""
        setting = self.setting
        watch_settings = WatchSettings(health=self.health, clock=setting.clock, seed=setting.seed)
        watch = self._watch = ClusterWatch(setting.api, settings=watch_settings, on_change=self._on_change)
        self.node_closer = self._wiring.closed_node_controller(watch)
        self.holds = self._wiring.drain_controller(watch)
        self.removal = RemovalWatcher(
            setting, watch=watch, holds=self.holds.reflector, metrics=self.metrics, leads=self.elector.leads
        )
        plans = self._plans = self._wiring.plan_service(watch, self.node_closer)
        runner = self._loop_runner = self._build_runner(watch, plans)
        # A new leader has measured nothing yet. Its planner waits for the first cycle, or it would plan without load.
        plans.attempts.awaits_cycle = runner.is_taking_over
        return LoopComponents(watch=watch, plans=plans, runner=runner)

    def _on_change(self, change: ObjectChange) -> None:
        """Pass a change that the watch has seen on to the controllers."""
        if self.holds is not None:
            self.holds.heard(change)
        if self.removal is not None:
            self.removal.heard(change)
        self.node_closer.heard(change)
        if self._plans is not None:
            self._plans.heard(change)

    def _support_threads(self, *, host: str, port: int, private_diagnostics: bool) -> list[threading.Thread]:
        """Return the threads that serve the probes, reload the policy and check its queries. They are not started."""
        stop = self.setting.stop
        callbacks = ProbeCallbacks(
            metrics=self.exposition,
            readiness=self.readiness,
            nodes=self.describe_nodes,
            liveness=Liveness(self.health).check,
        )
        probes = ProbeServer(callbacks, host=host, port=port, private_diagnostics=private_diagnostics)
        return [
            self._thread("probes", probes.run, stop=stop),
            self._thread("policy", self.setting.policy.run, stop=stop),
            self._thread("queries", self._prober.run, stop=stop),
        ]

    def _wait_until_synced(self, parts: LoopComponents) -> None:
        """Wait until the watch has listed the cluster. Meanwhile, the leader reports why no cycle runs."""
        clock = self.setting.clock
        report_due = clock.monotonic()
        while not parts.watch.synced and not self.setting.stop.wait(0.1):
            if clock.monotonic() >= report_due and self.elector.leads() and (troubles := parts.watch.troubles()):
                report_due = clock.monotonic() + _UNSYNCED_EVERY
                self._report_unsynced(parts.runner.cycle, troubles)

    def _report_unsynced(self, cycle: Cycle, troubles: Mapping[str, str]) -> None:
        # Usually each cycle checks that new pods are not sent to a second scheduler that is down. None runs yet.
        if self.setting.policy.current.policy.enrols:
            cycle.enrolment.fail_open()
        cause = "; ".join(f"{kind} could not be read: {why}" for kind, why in troubles.items())
        still_listing = {*troubles.values()} == {NOT_LISTED}
        if not still_listing:
            _LOG.warning("state: blind: %s", cause)
        cycle.report_blind(cause, kind=CauseKind.LISTING if still_listing else CauseKind.OTHER)

    def _start_controllers(self, plans: PlanService) -> list[threading.Thread]:
        """Start the controllers that run beside the cycles. Return the threads that shutdown must wait for."""
        stop = self.setting.stop
        tasks = (*plans.tasks, ("handover", self.node_closer.run))
        threads = [self._thread(name, run, stop=stop) for name, run in tasks]
        if self.holds is not None:
            threads.append(self._thread("holds", self.holds.run, stop=stop))
            # This thread only reads, so shutdown need not wait for it.
            self._thread("watch holds", self.holds.watch, stop=stop).start()
        if self.removal is not None:
            threads.append(self._thread("removal", self.removal.run, stop=stop))
        _start(threads)
        return threads

    def undo_unfinished(self) -> None:
        """Give back detached pods and open closed nodes, once the loops have ended and before the Lease is released.

        A successor takes over the surges of drains: a drain may be what evicts this process.
        """
        if self._cycle is not None:
            self._cycle.moves.give_back_all("the descheduler is shutting down")
        if self.removal is not None:
            self.removal.shut_down()
            self.node_closer.shut_down(expects_successor=self.removal.expects_successor)

    # ------------------------------------------------------------------ for both

    def _build_runner(self, watch: ClusterWatch | None, plans: PlanService | None) -> CycleRunner:
        runner = self._wiring.cycle_runner(watch, plans=plans, node_closer=self.node_closer, holds=self.holds)
        self._cycle = runner.cycle
        return runner

    def _renewing(self, plans: PlanService | None, *, until: threading.Event) -> list[threading.Thread]:
        """Return the threads that renew the Lease and the plan slot. The caller must start them."""
        tasks = (("elector", self.elector.run), *(plans.last_tasks if plans else ()))
        return [self._thread(name, run, stop=until) for name, run in tasks]

    def _thread(self, name: str, run: Callable[[threading.Event], None], *, stop: threading.Event) -> threading.Thread:
        """Return a thread that calls `run(stop)`, and calls it again after a crash."""
        return supervised_thread(name, run, stop=stop, health=self.health)

    def _shut_down(self, plans: PlanService | None, threads: Iterable[threading.Thread]) -> None:
        """Join the stopping threads, release the Lease, and close the signal reader and the plan service."""
        _join(threads)
        self.elector.release()
        self._wiring.signals.close()
        if plans is not None:
            plans.close()

    # ------------------------------------------------------------------ what the probes ask

    def readiness(self) -> tuple[bool, dict[str, Any]]:
        """Return whether the process is ready, and details for `/readyz`. A standby is ready too."""
        watch = self._watch
        reader = self._wiring.signals.current
        policy = self.setting.policy
        ready = watch is not None and watch.synced
        resources = policy.current.policy.signals.resources
        # A standby runs no cycles. What it measured while it led is outdated, and must not be shown.
        standby = self._stands_by()
        measured = Measured() if standby or self._cycle is None else self._cycle.measured
        gaps = [_STANDBY] if standby and resources else measured.remarks(resources)
        failures = {} if reader is None or standby else dict(reader.failures())
        query_remarks = () if standby else self._prober.remarks()
        remarks = [*query_remarks, *gaps]
        return ready, {
            "leading": self.elector.leads(),
            "standby": standby,
            "policy": policy.current.hash,
            "policyTrouble": policy.trouble,
            "mode": policy.current.policy.mode,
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
        skipped_last_cycle = self._loop_runner is not None and self._loop_runner.stands_by()
        needs_lease = skipped_last_cycle or self.setting.policy.current.policy.acts
        return needs_lease and not self.elector.leads()

    def describe_nodes(self) -> dict[str, Any]:
        """Return the last cycle's node scores for `/nodes`, or an `error`."""
        scored = None if self._cycle is None else self._cycle.scored
        if scored is None:
            return {"error": "it has run no cycle under `steering.by: webhook`"}
        if self._stands_by():
            return {"error": "it is on standby"}
        return scored.describe(now=self.setting.clock.monotonic())

    def exposition(self) -> bytes:
        changes = self.metrics.policy_changes
        changes.labels("taken").set(self.setting.policy.reloaded)
        changes.labels("refused").set(self.setting.policy.rejected)
        for name, task in self.health.tasks().items():
            self.metrics.task_restarts.labels(name).set(task.restarts)
        if self._plans is not None:
            with collecting(self.health):
                self._plans.measure()
        return self.metrics.text()

    def _targets(self, policy: Policy) -> Targets | None:
        """Return the nodes and pods on which the policy's queries are checked, or None if no check is due."""
        watch = self._watch
        if watch is None or not watch.synced or self._stands_by():
            return None
        nodes = watch.values(cluster.NODES)
        pods = watch.values(cluster.PODS).values()
        return Targets.of(policy, nodes=nodes, pods=pods, at=watch.server_time.now())


def _start(threads: Iterable[threading.Thread]) -> None:
    for thread in threads:
        thread.start()


def _join(threads: Iterable[threading.Thread]) -> None:
    for thread in threads:
        thread.join(_JOIN_SECONDS)
