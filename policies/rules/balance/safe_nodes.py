"""The nodes that are too busy to take a pod that is only moved for spread, judged by their peaks over the last day."""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Final

import numpy as np

from policies.eviction.forecast import ClusterForecast
from policies.eviction.objective_effects import residents_of
from policies.eviction.overload_gain import capacities
from policies.feasibility.node_filters import RejectedNodes
from policies.scope import workload_of
from policies.values.evictions import Candidate
from policies.values.resources import CPU
from policies.values.signals import Floats

BUSIER: Final = "that would be busier than the pod's node"
AT_RISK: Final = "that could be overloaded at their daily peak"
NOISE: Final = 0.05  # of a node; arbitrary: what idle nodes differ by


def busier_nodes(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes whose highest score, with the pod, would be clearly above that of the pod's node."""
    if not forecast.scores:
        return
    peaks = _peaks(forecast)
    added = forecast.load_of(candidate)
    source = forecast.occupancy.rows.row[candidate.node]
    here = np.fmax.reduce([peak[source] for peak in peaks.values()])
    there = np.fmax.reduce([peak + added.get(name, 0.0) for name, peak in peaks.items()])
    yield RejectedNodes(BUSIER, there > here + NOISE)


def nodes_at_risk(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes that could be overloaded, or too busy for a service, if the pod's peak fell on their own."""
    context = forecast.context
    workload = workload_of(candidate.pod)
    added = forecast.load_of(candidate)
    for name, node_peak in _peaks(forecast).items():
        peak = node_peak
        if name in added:
            rise = context.expected.deviation(workload, name).max(initial=0.0)
            peak = node_peak + added[name] + rise / _capacities(name, forecast)
        yield RejectedNodes(AT_RISK, peak > 1.0 - context.policy.buoyancy.filter_below - NOISE)
        if name == CPU and context.tolerances.services:
            residents = residents_of(forecast)
            tolerated = np.full(len(peak), context.own_limit(candidate.pod))
            np.minimum.at(tolerated, residents.rows, residents.limits)
            yield RejectedNodes("where a service could miss its objective at the daily peak", peak > tolerated)


def _peaks(forecast: ClusterForecast) -> Mapping[str, Floats]:
    """Return the nodes' scores by resource. Those of additive resources are at their peak over the last day."""

    def compute() -> dict[str, Floats]:
        names = [*forecast.occupancy.rows.row]
        peaks = dict(forecast.scores)
        for name in forecast.additive & peaks.keys():
            rise = forecast.context.expected.resident_deviations(name, names).max(axis=1, initial=0.0)
            peaks[name] = peaks[name] + rise / _capacities(name, forecast)
        return peaks

    return forecast.memo(_peaks, compute)


def _capacities(resource: str, forecast: ClusterForecast) -> Floats:
    context = forecast.context
    compute = partial(capacities, forecast.occupancy.rows.nodes, resource, context.policy.signals)
    return context.view.memo((_capacities, resource), compute)
