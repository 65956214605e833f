"""How objectives in one line are recorded: the usable values of each indicator by pod, and the range behind each.

Their queries depend on the cluster's workloads, so the results are kept under the indicator's name instead.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence

import numpy as np

from policies.model.objectives import INDICATORS
from policies.model.policy import Policy
from policies.objectives.latency_objectives import WorkloadObjectives
from policies.values.signals import Floats
from sources.prometheus.responses import QueryError, Series
from sources.recordings.format import digest_of
from sources.signals.grids import rows_of, tabulate
from sources.signals.objectives.latency_readings import RANGE, VALUE, Reading, latency_of
from sources.signals.prometheus.resolvers import NameResolvers
from sources.signals.queries import slo_name
from sources.signals.reader import Inventory


def _names(indicator: str) -> dict[int, str]:
    return {VALUE: slo_name(indicator), RANGE: f"{slo_name(indicator)}.range"}


def indicator_digests(policy: Policy) -> dict[str, str]:
    """Return the digest of every indicator that an annotation may ask for, by name."""
    if not policy.objectives.enabled or policy.signals.source == "none":
        return {}
    own = sorted(
        (name, histogram.family, histogram.unit_seconds, histogram.matchers)
        for name, histogram in policy.objectives.histograms.items()
    )
    return {name: digest_of("pod", f"{name} {own}") for indicator in INDICATORS for name in _names(indicator).values()}


def recorded_rows(objectives: WorkloadObjectives, readings: Mapping[str, Reading]) -> Iterator[tuple[str, str, Floats]]:
    """Yield the name of a series, a pod and its samples."""
    for workload_name, reading in readings.items():
        if reading.cells is not None:
            names = _names(latency_of(objectives[workload_name]).indicator)
            for pod, cells in zip(objectives[workload_name].pods, reading.cells, strict=True):
                if np.isfinite(cells[:, VALUE]).any():
                    yield from ((name, pod, cells[:, layer]) for layer, name in names.items())


class RecordedObjectiveReader:
    """An `ObjectiveReader` for a replay. `evaluate` returns the recorded series of a name."""

    def __init__(self, policy: Policy, evaluate: Callable[[str, Floats], Sequence[Series]]) -> None:
        self._resolvers = NameResolvers(policy, Inventory())
        self._evaluate = evaluate

    def read(self, objectives: WorkloadObjectives, times: Floats, *, whole: bool) -> dict[str, Reading]:  # noqa: ARG002  # the interface
        wanted = {name for workload in objectives.values() for name in _names(latency_of(workload).indicator).values()}
        tables = {name: self._table(name, times) for name in wanted}
        found = {}
        for workload_name, workload in objectives.items():
            cells = np.zeros((len(workload.pods), len(times), 3))
            for layer, name in _names(latency_of(workload).indicator).items():
                cells[..., layer] = rows_of(workload.pods, *tables[name])
            found[workload_name] = Reading(cells, "the recording has no samples of it")
        return found

    def _table(self, name: str, times: Floats) -> tuple[dict[str, int], Floats]:
        try:
            table = tabulate(self._evaluate(name, times), self._resolvers.of(name), times)
        except QueryError:
            return {}, np.empty((0, len(times)))
        return {pod: row for row, pod in enumerate(table.objects)}, table.values
