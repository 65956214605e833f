"""Builds the controllers of a descheduler process, and connects them. It starts nothing.

There are four: the cycles, the planner, the controller of the nodes that consolidation has closed, and that of drains.
The loop gives them a `watch` of the cluster. A single run passes None, and the cluster is read by list requests.
"""

from functools import partial
from typing import TYPE_CHECKING, Final

from descheduler.consolidation.closed_nodes import ClosedNodeController, ClosedNodeDependencies
from descheduler.cycle.cycle import Cycle
from descheduler.cycle.dependencies import CycleDependencies
from descheduler.drains.controller import DrainController, HoldDependencies
from descheduler.moves.evicting import EvictionGate
from descheduler.moves.rereading import ControlsReader, ListedClusters, StopTracker, WatchedClusters
from descheduler.plans.requests import PlanRequestQueue
from descheduler.process.config import DeschedulerConfig
from descheduler.process.cycle_runner import CycleRunner
from descheduler.process.leader_election import Elector
from descheduler.process.signal_reader import SignalReaderCache
from descheduler.records.store import EmptyRecordStore, RecordStore
from descheduler.reporting.events import EventWriter, MutedEventWriter
from descheduler.reporting.metrics import Metrics
from descheduler.reporting.reporter import Reporter
from policies.values import cluster
from policies.values.plans import CONSOLIDATION
from sources.kube.enrolment import EnrolmentReader
from sources.kube.informers import ClusterWatch
from sources.kube.workloads import ScaleReader
from sources.runtime import Health

if TYPE_CHECKING:
    from descheduler.consolidation.controller import Consolidator
    from descheduler.plans.service import PlanService
    from descheduler.plans.solve.request_solver import PlanningResult, RequestSolver

# Seconds until the kubelets' first rates are known and the extender is up. Their history takes a debounce more.
_WARM_UP: Final = 120.0


class Wiring:
    """Holds what the controllers share, and has a method to build each of them."""

    def __init__(self, setting: DeschedulerConfig, *, health: Health, metrics: Metrics, elector: Elector) -> None:
        self._setting = setting
        self._health = health
        self._metrics = metrics
        self._elector = elector
        self._record_store = RecordStore(
            setting.api, namespace=setting.namespace, writer=setting.holder, clock=setting.clock
        )
        self._installed = True
        self._stops = StopTracker()  # a cycle notes here why nothing may move, and the other controllers obey
        self.gate = EvictionGate()  # lets single moves and the running plan take turns
        self.signals = SignalReaderCache(setting.open_signals)

    def do_without_crds(self) -> None:
        """From now on, build controllers that see no records and write nothing."""
        setting = self._setting
        self._installed = False
        self._record_store = EmptyRecordStore(setting.api, namespace=setting.namespace, writer="", clock=setting.clock)

    def cycle_runner(
        self,
        watch: ClusterWatch | None,
        *,
        plans: PlanService | None,
        node_closer: ClosedNodeController,
        holds: DrainController | None,
    ) -> CycleRunner:
        """Build the cycle and its runner, and connect the cycle to the other controllers."""
        setting = self._setting
        deps = self._cycle_dependencies(watch, plans=plans, node_closer=node_closer, holds=holds)
        cycle = Cycle(deps)
        if plans is not None:
            plans.planner.last_cycle = cycle.shared  # the planner reuses the signals that the cycle has read
        return CycleRunner(
            cycle=cycle,
            record_store=self._record_store,
            elector=self._elector,
            policy=lambda: setting.policy.current,
            metrics=self._metrics,
            clock=setting.clock,
            stop=setting.stop,
            interval=setting.interval,
            is_reported=deps.reporter.is_current_for,
            health=self._health,
        )

    def _cycle_dependencies(
        self,
        watch: ClusterWatch | None,
        *,
        plans: PlanService | None,
        node_closer: ClosedNodeController,
        holds: DrainController | None,
    ) -> CycleDependencies:
        setting = self._setting
        queue = plans.queue if plans else PlanRequestQueue()
        return CycleDependencies(
            # The process.
            api=setting.api,
            own_namespace=setting.namespace,
            clock=setting.clock,
            seed=setting.seed,
            leads=self._elector.leads,
            stopping=setting.stop.is_set,
            pause=setting.stop.wait,
            # What a cycle reads.
            policy=lambda: setting.policy.current,
            rejection=lambda: setting.policy.trouble,
            clusters=ListedClusters(setting.api, setting.clock) if watch is None else WatchedClusters(watch),
            signals=self.signals.reader_for,
            warm_up=0.0 if watch is None else _WARM_UP + setting.policy.current.policy.debounce,
            # What it writes.
            interval=lambda loaded: None if watch is None else setting.interval or loaded.policy.signals.step,
            record_store=self._record_store,
            reporter=Reporter(setting.api, namespace=setting.namespace, clock=setting.clock, once=watch is None),
            events=self._event_writer(watch, muted=not self._installed),
            metrics=self._metrics,
            # How it works with the other controllers.
            gate=self.gate,
            stops=self._stops,
            ask=queue.ask,
            tell_plans=queue.tell,
            plans=plans.planner.memory.recovery.recent if plans else tuple,
            tell_node_closer=node_closer.hear_cycle,
            tell_misses=node_closer.hear_misses,
            holds=holds.reflector.values if holds else dict,
        )

    def plan_service(self, watch: ClusterWatch | None, node_closer: ClosedNodeController) -> PlanService:
        """Build the planner, and connect it to the controller of closed nodes."""
        from descheduler.plans import cluster_view, service  # noqa: PLC0415  # a single run without plans needs neither

        setting = self._setting
        cluster_reader = (
            cluster_view.ListingClusterReader(setting.api, setting.clock)
            if watch is None
            else cluster_view.WatchingClusterReader(watch, setting.api, setting.clock)
        )
        settings = service.PlanServiceSettings(
            api=setting.api,
            namespace=setting.namespace,
            holder=setting.holder,
            policy=lambda: setting.policy.current,
            leads=self._elector.leads,
            reader=cluster_view.ScalableOwnersReader(
                cluster_reader,
                ScaleReader(setting.api, setting.clock),
                lambda: setting.policy.current.policy,
                EnrolmentReader(setting.api, setting.namespace, setting.clock),
            ),
            pods=dict if watch is None else partial(watch.values, cluster.PODS),
            registry=self._metrics.registry,
            clock=setting.clock,
            stop=setting.stop,
            seed=setting.seed,
            failed_solves=setting.failed_solves,
            keeper_image=setting.keeper_image,
            open_solver=setting.open_solver,
            events=self._event_writer(watch, muted=not self._installed),
            rejection=lambda: setting.policy.trouble,
            installed=self._installed,
            controllers={CONSOLIDATION: _LazyConsolidator(node_closer).serve},
            stops=self._stops,
        )
        plans = service.PlanService(settings, self.gate)
        node_closer.on_work = plans.continue_consolidation
        return plans

    def closed_node_controller(self, watch: ClusterWatch | None) -> ClosedNodeController:
        """Build the controller of the nodes that consolidation has closed for a node autoscaler to remove."""
        setting = self._setting
        deps = ClosedNodeDependencies(
            api=setting.api,
            namespace=setting.namespace,
            holder=setting.holder,
            watch=watch,
            controls=self._controls_reader(),
            events=self._event_writer(watch),
            reporter=Reporter(setting.api, namespace=setting.namespace, clock=setting.clock),
            metrics=self._metrics,
            clock=setting.clock,
            leads=self._elector.leads,
            stopping=setting.stop.is_set,
            policy=lambda: setting.policy.current.policy,
        )
        return ClosedNodeController(deps)

    def drain_controller(self, watch: ClusterWatch) -> DrainController:
        """Build the controller that starts a replacement for each pod whose eviction the drain webhook holds."""
        setting = self._setting
        deps = HoldDependencies(
            api=setting.api,
            watch=watch,
            controls=self._controls_reader(),
            events=self._event_writer(watch),
            metrics=self._metrics,
            clock=setting.clock,
            leads=self._elector.leads,
            policy=lambda: setting.policy.current.policy,
        )
        return DrainController(deps)

    def _controls_reader(self) -> ControlsReader:
        setting = self._setting
        return ControlsReader(
            api=setting.api,
            namespace=setting.namespace,
            clock=setting.clock,
            rejection=lambda: setting.policy.trouble,
            stops=self._stops,
        )

    def _event_writer(self, watch: ClusterWatch | None, *, muted: bool = False) -> EventWriter:
        setting = self._setting
        writer_class = MutedEventWriter if muted else EventWriter
        return writer_class(
            setting.api,
            instance=setting.holder,
            clock=setting.clock,
            on_failure=self._metrics.events_failed.inc,
            namespaces=watch.namespaces_seen if watch else lambda: None,
        )


class _LazyConsolidator:
    """Loads the code of consolidation when its first plan is due. Few policies need it, and loading takes time."""

    def __init__(self, node_closer: ClosedNodeController) -> None:
        self._node_closer = node_closer
        self._consolidator: Consolidator | None = None

    def serve(self, solver: RequestSolver) -> PlanningResult:
        from descheduler.consolidation.controller import Consolidator  # noqa: PLC0415  # few policies need it

        self._consolidator = self._consolidator or Consolidator(self._node_closer)
        return self._consolidator.serve(solver)
