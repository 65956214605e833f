"""Shares the cycle's signals with the planner, whose thread measures pods by name through the same reader."""

from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import CycleState, collect_measurements
from descheduler.plans.measurements import NOTHING_MEASURED, LoadMeasurements, LoadMeter
from descheduler.records.store import RecordList
from policies.eviction.known_load import KnownLoad
from policies.model.loading import LoadedPolicy
from policies.values.cluster import Cluster
from policies.values.pods import Pod
from policies.values.signals import Grid


class SharedSignals:
    """Hands the planner a cycle's load, always or on demand, with a meter for the pods of its plans."""

    def __init__(self, signals: CycleSignals, deps: CycleDependencies) -> None:
        self.signals = signals
        self.deps = deps
        # The last cycle's state, its policy and when it began. Nothing is queried for it until `demand`.
        self.offered: tuple[CycleState, LoadedPolicy, float] | None = None
        self._demanded = self.shares = False

    def cluster(self) -> Cluster | None:
        return offered[0].cluster if (offered := self.offered) else None

    def await_decision(self) -> None:
        with self.signals.turn():
            return

    @contextmanager
    def demand(self, loaded: LoadedPolicy) -> Iterator[bool]:
        """Hand the planner the load for one attempt. Yield False if no cycle has measured under this policy."""
        try:
            with self.signals.turn():
                if (offered := self.offered) and offered[1].hash == loaded.hash:
                    self._demanded = self.shares = True
                    self.tell_plans(offered[0], loaded, at=offered[2])
            yield self._demanded
        finally:
            self._demanded = False

    def end_cycle(
        self, state: CycleState, loaded: LoadedPolicy, *, at: float, wanted: bool, for_solve: bool = False
    ) -> tuple[CycleState, Mapping[str, Grid]]:
        """Call `tell_plans` if that is `wanted`, or else take back the load that no attempt needs."""
        shared = self.shares
        self.shares = wanted or self._demanded
        if shared and not self.shares:
            self.deps.plan_queue.tell(NOTHING_MEASURED, at=at)  # or the planner would keep an old snapshot alive
        if not wanted or state.analysis is None:
            return state, {}
        return self.tell_plans(state, loaded, at=at, for_solve=for_solve)

    def tell_plans(
        self, state: CycleState, loaded: LoadedPolicy, *, at: float, for_solve: bool = False
    ) -> tuple[CycleState, Mapping[str, Grid]]:
        """Hand a state's load to the planner. Return the state with the nodes' scores, and the use of workloads."""
        solves = state.policy.keeps_planner_ready or self._demanded or for_solve
        if self._demanded and state.analysis is not None:
            state = self.signals.add_use_history(state, loaded)
        workloads = self.signals.workload_use(state, loaded) if solves or not state.standings else {}
        state = state if state.standings else self.signals.with_standings(state, workloads, loaded)
        if solves and state.policy.needs_steering:
            state = self.signals.with_recent_cpu(state, loaded)
        measured = LoadMeasurements(standings=state.standings)
        load = state.load
        if solves:
            measured = collect_measurements(state, pods={}, workloads=workloads)
            load = replace(load, expected=measured)
        meter: LoadMeter = _Meter(self, state, loaded, load)
        self.deps.plan_queue.tell(replace(measured, meter=meter), at=at)
        return state, workloads


@dataclass(slots=True)
class _Meter:
    """Pods are measured at the time of the state, like its nodes, so one answer serves many steps."""

    shared: SharedSignals
    state: CycleState
    loaded: LoadedPolicy
    load: KnownLoad
    _answers: list[tuple[set[str], KnownLoad]] = field(default_factory=list)

    def measure(self, pods: Collection[Pod]) -> KnownLoad:
        uids = {pod.uid for pod in pods}
        if not self.state.measured_resources:
            return self.load  # its samples say whether to wait, and each intent whether it goes by requests
        if (known := next((load for asked, load in self._answers if uids <= asked), None)) is None:
            with self.shared.signals.turn():
                if self.shared.deps.policy().hash != self.loaded.hash:  # or the new policy's reader would be closed
                    samples = replace(self.load.samples, failure="the policy has changed")
                else:
                    samples = self.shared.signals.use_of(pods, self.state, self.loaded)
            known = replace(self.load, samples=samples)
            self._answers.append((uids, known))
        return known

    def renew(self, cluster: Cluster, record_list: RecordList) -> None:
        shared = self.shared
        at = shared.deps.clock.monotonic()
        loaded = shared.deps.policy()
        with shared.signals.turn():
            last = shared.offered
            now = shared.deps.clock.monotonic()
            if last and last[1].hash == loaded.hash and now - last[2] < loaded.policy.signals.stale_after / 2:
                state, _, at = last  # cycles came during a long search
            else:
                state = shared.signals.evaluate(cluster, record_list, loaded, age=now - at)
            shared.tell_plans(state, loaded, at=at)
