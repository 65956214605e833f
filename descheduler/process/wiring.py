"""Builds the controllers of a descheduler process, and connects them. It starts nothing.

There are four: the cycles, the planner, the controller of the nodes that consolidation has closed, and that of drains.
The loop gives them a `watch` of the cluster. A single run passes None, and the cluster is read by list requests.
"""

import random
from functools import cache, partial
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
from sources.kube.leases import heartbeat_prefix
from sources.kube.workloads import ScaleReader
from sources.runtime import Health

if TYPE_CHECKING:
    from descheduler.consolidation.controller import Consolidator
    from descheduler.plans.service import PlanService

# Seconds until the kubelets' first rates are known and the extender is up. Their history takes a debounce more.
_WARM_UP: Final = 120.0


class Wiring:
    """Holds what the controllers share, and has a method to build each of them."""

    def __init__(self, setting: DeschedulerConfig, *, health: Health, metrics: Metrics, elector: Elector) -> None:
        self._setting = setting
        self._health = health
        self._metrics = metrics
        self._elector = elector
        self.installed = True  # without Bayplan's CRDs, the controllers see no records and write nothing
        self._stops = StopTracker()  # a cycle notes here why nothing may move, and the other controllers obey
        self.gate = EvictionGate()  # lets single moves and the running plan take turns
        self.signals = SignalReaderCache(setting.open_signals)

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
        deps = CycleDependencies(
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
            record_store=self._record_store(writer=setting.holder),
            reporter=Reporter(setting.api, namespace=setting.namespace, clock=setting.clock, once=watch is None),
            events=self._event_writer(watch),
            metrics=self._metrics,
            # How it works with the other controllers.
            gate=self.gate,
            stops=self._stops,
            plan_queue=plans.queue if plans else PlanRequestQueue(),
            plans=plans.planner.memory.recovery.recent if plans else tuple,
            tell_node_closer=node_closer.hear_cycle,
            tell_misses=node_closer.hear_misses,
            holds=holds.reflector.values if holds else dict,
        )
        cycle = Cycle(deps)
        if plans is not None:
            plans.planner.last_cycle = cycle.shared  # the planner reuses the signals that the cycle has read
        return CycleRunner(
            cycle=cycle,
            record_store=deps.record_store,
            elector=self._elector,
            policy=lambda: setting.policy.current,
            metrics=self._metrics,
            clock=setting.clock,
            stop=setting.stop,
            interval=setting.interval,
            is_reported=deps.reporter.is_current_for,
            health=self._health,
        )

    def plan_service(self, watch: ClusterWatch | None, node_closer: ClosedNodeController) -> PlanService:
        """Build the planner, and connect it to the controller of closed nodes."""
        # A single run without plans needs none of these.
        from descheduler.plans import cluster_view, dependencies, extender_leases, service, store  # noqa: PLC0415

        setting = self._setting
        cluster_reader = (
            cluster_view.ListingClusterReader(setting.api, setting.clock)
            if watch is None
            else cluster_view.WatchingClusterReader(watch, setting.api, setting.clock)
        )
        deps = dependencies.PlanDependencies(
            api=setting.api,
            namespace=setting.namespace,
            reader=cluster_view.ScalableOwnersReader(
                cluster_reader,
                ScaleReader(setting.api, setting.clock),
                lambda: setting.policy.current.policy,
                EnrolmentReader(setting.api, setting.namespace, setting.clock),
            ),
            store=store.PlanStore(setting.api, namespace=setting.namespace, clock=setting.clock),
            slot=store.PlanSlotStore(
                setting.api, namespace=setting.namespace, holder=setting.holder, clock=setting.clock
            ),
            replicas=extender_leases.Replicas(
                setting.api,
                namespace=setting.namespace,
                clock=setting.clock,
                prefix=lambda: heartbeat_prefix(setting.policy.current.policy),
            ),
            # Another writer, or the cycles would settle a record whose eviction a plan is about to request.
            record_store=self._record_store(writer=f"{setting.holder}/plan"),
            events=self._event_writer(watch),
            reporter=Reporter(setting.api, namespace=setting.namespace),
            metrics=dependencies.PlanMetrics(self._metrics.registry),
            gate=self.gate,
            stops=self._stops,
            clock=setting.clock,
            leads=self._elector.leads,
            stopping=setting.stop.is_set,
            pause=setting.stop.wait,
            policy=lambda: setting.policy.current,
            rejection=lambda: setting.policy.trouble,
            rng=random.Random(setting.seed),  # noqa: S311  # names and jitter, not secrets
            keeper_image=setting.keeper_image,
        )

        @cache
        def consolidator() -> Consolidator:
            from descheduler.consolidation.controller import Consolidator  # noqa: PLC0415  # slow, and few need it

            return Consolidator(node_closer)

        plans = service.PlanService(
            deps,
            pods=dict if watch is None else partial(watch.values, cluster.PODS),
            stop=setting.stop,
            controllers={CONSOLIDATION: lambda solver: consolidator().serve(solver)},
            open_solver=setting.open_solver,
            failed_solves=setting.failed_solves,
        )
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

    def _record_store(self, *, writer: str) -> RecordStore:
        setting = self._setting
        store_class = RecordStore if self.installed else EmptyRecordStore
        return store_class(setting.api, namespace=setting.namespace, writer=writer, clock=setting.clock)

    def _controls_reader(self) -> ControlsReader:
        setting = self._setting
        return ControlsReader(
            api=setting.api,
            namespace=setting.namespace,
            clock=setting.clock,
            rejection=lambda: setting.policy.trouble,
            stops=self._stops,
        )

    def _event_writer(self, watch: ClusterWatch | None) -> EventWriter:
        setting = self._setting
        writer_class = EventWriter if self.installed else MutedEventWriter
        return writer_class(
            setting.api,
            instance=setting.holder,
            clock=setting.clock,
            on_failure=self._metrics.events_failed.inc,
            namespaces=watch.namespaces_seen if watch else lambda: None,
        )
