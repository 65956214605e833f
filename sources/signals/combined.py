"""A `SignalReader` that takes load from the kubelets or metrics-server, and objectives from Prometheus.

Whatever happens to Prometheus, the load stays measured.
"""

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace
from typing import Final

import numpy as np

from policies.model.policy import Policy
from policies.values.signals import Grid, SignalHistory, Traces, UseHistory
from sources.runtime import Clock
from sources.signals.objectives.latency_readings import in_force, only_sensitive, with_percentile
from sources.signals.prometheus.fail_fast import FailFastSource
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.prometheus.reader import PrometheusReader, QuerySource
from sources.signals.reader import Inventory, InventoryProvider, NewestSampleReader, PodPressureReader, SignalReader
from sources.signals.stores import SignalStore

SENSITIVE_NEEDS: Final = (
    "metrics-server has no CPU pressure, so `sensitive` needs signals.source: kubelet, "
    "or a Prometheus that scrapes the kubelets"
)


class CombinedReader:
    """Adds objectives to the history of `load`. Prometheus is asked only if there are some that need it."""

    def __init__(  # the last is for the simulator
        self,
        policy: Policy,
        load: SignalReader,
        source: QuerySource,
        inventory: InventoryProvider,
        *,
        clock: Clock,
        open_objectives: Callable[[InventoryProvider], PrometheusReader] | None = None,
    ) -> None:
        self._policy = policy
        self._load = load
        self._inventory = inventory
        self._clock = clock
        self._asked = Inventory()
        self._objectives = (
            open_objectives(lambda: self._asked)
            if open_objectives
            else NarrowingReader(policy.without_load(), FailFastSource(source), lambda: self._asked, clock=clock)
        )

    def keep_in(self, store: SignalStore) -> None:
        self._objectives.keep_in(store)

    def history(self, at: float, *, span: float) -> SignalHistory:
        """Return load and objectives. Prometheus evaluates at multiples of the step, so up to a step earlier."""
        began = self._clock.monotonic()
        inventory = self._inventory()
        load = self._load.history(at, span=span)
        objectives = in_force(inventory.workload_objectives)
        if self._policy.signals.source == "kubelet":  # they have the pods' pressure themselves
            objectives = with_percentile(objectives)
        if not (objectives or self._policy.slos):
            return load
        self._asked = replace(
            inventory, workload_objectives=objectives, age=inventory.age + self._clock.monotonic() - began
        )
        more = self._objectives.history(at, span=(len(load.times) - 1) * load.step)
        sensitive = only_sensitive(objectives)
        hints = {name: f"{SENSITIVE_NEEDS}: {why}" for name, why in more.unmeasured.items() if name in sensitive}
        # The objectives are laid over the times of the load, at which their samples are this much older.
        lag = float(load.times[-1] - more.times[-1])
        slos = {name: replace(grid, ages=grid.ages + lag) for name, grid in more.slos.items()}
        return replace(
            load,
            slos={**load.slos, **slos},
            slo_ranges={**load.slo_ranges, **more.slo_ranges},
            unmeasured={**load.unmeasured, **more.unmeasured, **hints},
            partly_measured=more.partly_measured,
            latency_bounds=more.latency_bounds,
            failures={**load.failures, **more.failures},
            rate_windows={**load.rate_windows, **more.rate_windows},
        )

    def latest(self, at: float) -> SignalHistory:
        return self._load.latest(at)

    def newest(self, resource: str, at: float, *, nodes: Collection[str], span: float) -> SignalHistory:
        """Return some nodes' rates between successive samples, if the source of load has them."""
        if isinstance(self._load, NewestSampleReader):
            return self._load.newest(resource, at, nodes=nodes, span=span)
        return SignalHistory(times=np.array([at]), step=self._policy.signals.step)

    def pod_pressure(self, at: float, *, span: float, limited: Collection[str] = ()) -> Traces:
        """Return pods' past CPU pressure, if the source of load has it."""
        if not isinstance(self._load, PodPressureReader):
            return Traces()
        return self._load.pod_pressure(at, span=span, limited=limited)

    def pods(self, resource: str, at: float) -> Grid:
        return self._load.pods(resource, at)

    def traces(self, resource: str, at: float, *, span: float) -> Traces | None:
        return self._load.traces(resource, at, span=span)

    def clusters(self, resources: Iterable[str], at: float) -> str | None:
        return self._load.clusters(resources, at)

    def workloads(self, resource: str, at: float) -> Grid:
        return self._load.workloads(resource, at)

    def use_history(self, resource: str, at: float) -> UseHistory:
        return self._load.use_history(resource, at)

    def failures(self) -> dict[str, str]:
        return {**self._load.failures(), **self._objectives.failures()}

    def close(self) -> None:
        self._load.close()
        self._objectives.close()
