"""Shares the cycle's signals with the planner, whose thread measures pods by name through the same reader."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import CycleState, collect_measurements
from descheduler.ledger.keeper import Ledger
from descheduler.plans.measurements import LoadMeasurements, LoadMeter
from policies.eviction.known_load import KnownLoad
from policies.model.loading import LoadedPolicy
from policies.plans.purposes.registry import enabled_purposes
from policies.values.cluster import Cluster
from policies.values.pods import Pod
from policies.values.signals import Grid


class SharedSignals:
    """Hands the planner each cycle's load, with a meter for the pods of its plans."""

    def __init__(self, signals: CycleSignals, deps: CycleDependencies) -> None:
        self.signals, self.deps = signals, deps

    def tell_plans(
        self, state: CycleState, loaded: LoadedPolicy, *, at: float
    ) -> tuple[CycleState, Mapping[str, Grid]]:
        """Hand a state's load to the planner. Return the state with the nodes' scores, and the use of workloads."""
        solves = state.policy.plan.active
        workloads = self.signals.workload_use(state, loaded) if solves or not state.standings else {}
        state = state if state.standings else self.signals.with_standings(state, workloads, loaded)
        measured, load = LoadMeasurements(standings=state.standings), state.load
        if solves and (state.compared or not all(purpose.expires for purpose in enabled_purposes(state.policy))):
            measured = collect_measurements(state, pods={}, workloads=workloads)
            load = replace(load, expected=measured)
        meter: LoadMeter = _Meter(self, state, loaded, load)
        self.deps.tell_plans(replace(measured, meter=meter), at=at)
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

    def renew(self, cluster: Cluster, ledger: Ledger) -> None:
        shared = self.shared
        at, loaded = shared.deps.clock.monotonic(), shared.deps.policy()
        with shared.signals.turn():
            state = shared.signals.evaluate(cluster, ledger, loaded, age=shared.deps.clock.monotonic() - at)
            shared.tell_plans(state, loaded, at=at)
