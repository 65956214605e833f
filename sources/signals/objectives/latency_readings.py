"""What was measured for objectives in one line, whatever the source, and how it enters a `SignalHistory`."""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Final, Protocol

import numpy as np

from policies.model.objectives import LatencyObjective
from policies.objectives.latency_objectives import WorkloadObjective, WorkloadObjectives
from policies.rules.load.throttling import NEAR_LIMIT
from policies.values.resources import CPU
from policies.values.signals import Floats, SignalHistory
from sources.signals.sample_log import timed_grid

VALUE, AGE, RANGE = range(3)
_WARM_UP: Final = 180.0  # seconds for which a new pod may lack series or requests
_NO_PRESSURE: Final = (
    "no fresh CPU pressure of its pods was read: that needs Kubernetes 1.34, cgroup v2 and a kernel with PSI"
)
_THROTTLED: Final = "its pods wait because of their own CPU limit, as they would on any node; raise the limit"


@dataclass(frozen=True, slots=True, eq=False)
class Reading:
    """One workload's `cells`: pods x times x (VALUE, AGE, RANGE), with NaN for a value that is not usable.

    `lack` is the reason to give if no pod has a newest value. `undecided` says why the buckets prove nothing for some
    pod, and `doubt` why some pod's series may not be its own. `bounds` has each pod's buckets, in seconds.
    """

    cells: Floats | None = None
    lack: str = ""
    histogram: str = ""  # the metric that was found
    undecided: str = ""
    doubt: str = ""
    bounds: Mapping[str, tuple[float, ...]] = field(default_factory=dict)

    @property
    def measured(self) -> bool:
        """Whether some pod has a newest value."""
        return self.cells is not None and bool(np.isfinite(self.cells[:, -1, VALUE]).any())


class ObjectiveReader(Protocol):
    """Measures objectives in one line. Failures become a `lack`, and are never raised."""

    def read(self, objectives: WorkloadObjectives, times: Floats, /, *, whole: bool) -> Mapping[str, Reading]:
        """Return the readings by workload. Unless `whole`, the past of those within their objective may be left out."""
        ...


def unreadable(failure: str) -> str:
    """Return the `lack` of a workload whose query has failed."""
    return f"Prometheus could not be read: {failure}"


def in_force(objectives: WorkloadObjectives) -> dict[str, WorkloadObjective]:
    """Return the objectives that are to be measured."""
    return {name: workload for name, workload in objectives.items() if workload.pods and not workload.problem}


def latency_of(workload: WorkloadObjective) -> LatencyObjective:
    assert workload.latency is not None  # noqa: S101  # narrows the type
    return workload.latency


def with_percentile(objectives: WorkloadObjectives) -> dict[str, WorkloadObjective]:
    """Return the objectives in force that a histogram measures."""
    return {name: workload for name, workload in objectives.items() if latency_of(workload).percentile}


def only_sensitive(objectives: WorkloadObjectives) -> dict[str, WorkloadObjective]:
    """Return the objectives in force that CPU pressure measures."""
    return {name: workload for name, workload in objectives.items() if not latency_of(workload).percentile}


def pressure_reading(
    workload: WorkloadObjective, cells: Floats, *, cores: Floats, throttled: Floats | float
) -> Reading:
    """Return pods' CPU pressure without the misses that their own limit may explain.

    `throttled` is the most time that a pod can have been throttled for, as a share. Where that is NaN, a pod with a
    limit must be known to use well less.
    """
    waits = cells[..., VALUE]
    most = latency_of(workload).limit
    limits = np.array([[pod.limits[CPU] / 1000] for pod in workload.pods.values()])
    free = np.where(np.isnan(throttled), (limits == 0) | (cores < NEAR_LIMIT * limits), waits - throttled > most)
    doubtful = (waits > most) & ~free
    cells = cells.copy()
    cells[doubtful, VALUE] = np.nan
    return Reading(cells, _THROTTLED if doubtful[:, -1].any() else _NO_PRESSURE)


def with_readings(
    history: SignalHistory, objectives: WorkloadObjectives, readings: Mapping[str, Reading]
) -> SignalHistory:
    """Return a history with a grid for each indicator, and with why workloads are not measured."""
    slos = dict(history.slos)
    ranges = dict(history.slo_ranges)
    lacks = dict(history.unmeasured)
    pods = defaultdict[str, list[str]](list)
    blocks = defaultdict[str, list[Floats]](list)
    bounds = dict(history.latency_bounds)
    partly_measured = dict(history.partly_measured)
    for name, reading in readings.items():
        workload = objectives[name]
        bounds |= reading.bounds
        if (reason := reading.undecided or reading.doubt) and reading.measured:
            partly_measured[name] = f"some replicas are not measured: {reason}"
        if reading.cells is not None:
            pods[latency_of(workload).indicator] += workload.pods
            blocks[latency_of(workload).indicator].append(reading.cells)
        ready = (pod.ready_since for pod in workload.pods.values() if pod.ready_since is not None)
        if not reading.measured and history.times[-1] - min(ready, default=np.inf) >= _WARM_UP:
            lacks[name] = reading.lack
    for indicator, names in pods.items():
        cells = np.concatenate(blocks[indicator])
        slos[indicator] = timed_grid(tuple(names), cells, stale_after=np.inf)
        ranges[indicator] = cells[..., RANGE]
    return replace(
        history, slos=slos, slo_ranges=ranges, unmeasured=lacks, partly_measured=partly_measured, latency_bounds=bounds
    )
