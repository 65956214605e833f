"""Learns from a service's first miss at a load at once, without waiting for the node's use to be steady.

A noisy neighbour raises the use and causes the miss at the same moment. Once the miss is older than the samples behind
that use, both are of the same time. Later samples at that load are left to `learning.py`, so none counts twice.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from policies.buoyancy.latency_curve import tolerated_use, with_samples
from policies.rules.analysis import SignalAnalysis, lasting_misses
from policies.rules.objectives.cpu_wait import waits_for_cpu
from policies.rules.objectives.replicas import (
    Replica,
    lacks_another_resource,
    misses_only_at_new_load,
    replicas_by_service,
    unexplained_misses,
    without_cold_misses,
)
from policies.values.tolerances import LEAST_WEIGHT, SIMILAR_USE, CurvePoint, Service, Tolerances


def with_first_misses(
    known: Tolerances, seen: SignalAnalysis, *, earlier_use: Sequence[Mapping[str, float]]
) -> Tolerances:
    """Return what is known after the first misses, or `known` itself if there are none."""
    if next(lasting_misses(seen), None) is None:
        return known
    changed = {}
    for name, replicas in replicas_by_service(seen).items():
        service = known.services.get(name)
        if service is None or not any(replica.is_settled for replica in replicas):
            continue
        samples = [
            CurvePoint(replica.use, replica.latency, 1.0)
            for replica in _first_misses(seen, replicas, service)
            if replica.node not in known.suspects and replica.node not in known.slow_since
            # After load has gone, latency may still be of the time before.
            if all(replica.use >= then.get(replica.node, 0.0) - SIMILAR_USE for then in earlier_use)
        ]
        if samples:
            curve = with_samples(service.curve, samples)
            changed[name] = replace(service, curve=curve, tolerates=tolerated_use(curve))
    return replace(known, services={**known.services, **changed}) if changed else known


def _first_misses(seen: SignalAnalysis, replicas: Sequence[Replica], service: Service) -> list[Replica]:
    """Return the replicas that miss at a load of which there is no sample yet, and that this load can explain."""
    if not service.curve and service.tolerates is not None:
        return []  # the report had no room for the samples
    warm = without_cold_misses(replicas, service)
    unexplained = unexplained_misses(warm, service.curve)
    # Beyond its samples, the curve is a guess. A pod's own wait for a CPU weighs more.
    is_guess = misses_only_at_new_load(warm, service.curve)
    sampled = [point.use for point in service.curve if point.weight >= LEAST_WEIGHT]
    return [
        replica
        for replica in warm
        if replica.is_settled and not lacks_another_resource(seen, replica.node)
        if all(abs(replica.use - use) > SIMILAR_USE for use in sampled)
        if replica.pod.uid not in unexplained or (is_guess and waits_for_cpu(seen, replica.pod))
    ]
