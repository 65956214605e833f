"""Learns from one more look at the signals what each service tolerates, and which nodes are slow.

No sample counts while its node's use has just changed by 10 points, or while the node is suspect or short of another
resource. A CronJob sees such changes only if its runs are at most three rate windows apart. Changing or disabling an
objective discards its samples, but an outage of its metric does not.

The first miss at a load is an exception, since a cure waits for it: see `first_misses.py`.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from policies.buoyancy.latency_curve import faded, tolerated_use, with_samples
from policies.rules.analysis import SignalAnalysis
from policies.rules.objectives.declared import DeclaredObjective, declared_objectives
from policies.rules.objectives.replicas import (
    Replica,
    lacks_another_resource,
    odd_node,
    replicas_by_service,
    unexplained_misses,
    without_cold_misses,
)
from policies.rules.objectives.slow_nodes import with_slow_nodes
from policies.rules.objectives.workload_kinds import kinds_of
from policies.scope import workload_of
from policies.values.tolerances import CurvePoint, Service, Tolerances

_STEADY: Final = 0.1  # of a node; after a larger change, latency and use are averages of different times
_DOUBTFUL: Final = 0.1  # the weight of a miss that load does not explain, so that only a long one changes the curve
_LONGEST_FADE: Final = 86_400.0  # seconds at one look, so that a wrong date erases no samples
_STORED_LIMIT: Final = 5.0  # the weight of a limit whose samples are lost


def learn(known: Tolerances, seen: SignalAnalysis, *, earlier_use: Sequence[Mapping[str, float]] = ()) -> Tolerances:
    """Return what is known after these signals. `earlier_use` is the nodes' CPU use at the last few looks."""
    now = seen.cluster.now
    replicas = replicas_by_service(seen)
    usable_nodes = _usable_nodes(seen, earlier_use)
    sound_nodes = usable_nodes - known.suspects.keys() - known.slow_since.keys()

    services = {}
    for name, declared in sorted(declared_objectives(seen, known).items()):
        before = known.services.get(name, Service())
        services[name] = _learn_service(before, declared, replicas.get(name, ()), sound_nodes, elapsed=now - known.at)
    if seen.cluster.unreadable:  # a list that failed looks like objectives that were removed
        services |= _unseen_services(known, seen, besides=services.keys())

    warm_replicas = {name: without_cold_misses(replicas.get(name, ()), service) for name, service in services.items()}
    for name, service in services.items():
        if odd_node(warm_replicas[name], service) in usable_nodes:
            odd_since = known.services.get(name, service).odd_since or now
            services[name] = replace(service, odd_since=min(now, odd_since))
    updated = replace(known, at=now, services=services, kinds=kinds_of(services, seen, known))
    return with_slow_nodes(updated, warm_replicas, seen.cluster, usable=usable_nodes)


def _usable_nodes(seen: SignalAnalysis, earlier_use: Sequence[Mapping[str, float]]) -> set[str]:
    """Return the nodes of services whose CPU use is steady, and that lack no other resource."""
    use_by_node = {replica.node: replica.use for siblings in replicas_by_service(seen).values() for replica in siblings}
    return {
        node
        for node, use in use_by_node.items()
        if all(abs(use - then.get(node, use)) <= _STEADY for then in earlier_use)
        if not lacks_another_resource(seen, node)
    }


def _unseen_services(known: Tolerances, seen: SignalAnalysis, *, besides: Collection[str]) -> dict[str, Service]:
    """Return the known services that may still have their objective, until their samples have faded."""
    running = {*map(workload_of, seen.bound_pods)}
    kept = {}
    for name, last in sorted(known.services.items()):
        if name not in besides and (name in running or not running):
            service = _learn_service(
                last, DeclaredObjective(last.objective), (), (), elapsed=seen.cluster.now - known.at
            )
            if service.curve:
                kept[name] = service
    return kept


def _learn_service(
    known: Service, declared: DeclaredObjective, replicas: Sequence[Replica], nodes: Collection[str], *, elapsed: float
) -> Service:
    """Add the samples from `nodes` to a service's curve. Those that are well come first, to judge the others by."""
    curve = _kept_curve(known, declared, elapsed=elapsed)
    warm = without_cold_misses(replicas, known if curve else Service())
    counted = [replica for replica in warm if replica.node in nodes]
    curve = with_samples(curve, _met_samples(counted, curve))
    unexplained = unexplained_misses(warm, curve)
    curve = with_samples(curve, _missed_samples(counted, unexplained))

    limit = tolerated_use(curve)
    crowded = [
        replica
        for replica in warm
        if replica.misses and replica.lasting and replica.is_over(limit) and replica.pod.uid not in unexplained
    ]
    return Service(
        objective=declared.text,
        worst=describe_slowest(replicas, warm),
        measured=len(replicas),
        missing=sum(replica.misses for replica in replicas),
        crowded=len(crowded),
        tolerates=limit,
        problem=declared.problem,
        curve=curve,
    )


def _kept_curve(known: Service, declared: DeclaredObjective, *, elapsed: float) -> tuple[CurvePoint, ...]:
    if known.objective != declared.text or declared.ignored:
        return ()
    curve = known.curve
    if not curve and known.tolerates is not None:  # the report had no room for the samples
        curve = (CurvePoint(known.tolerates, 0.0, _STORED_LIMIT),)
    return faded(curve, min(max(0.0, elapsed), _LONGEST_FADE))


def _met_samples(replicas: Sequence[Replica], curve: Sequence[CurvePoint]) -> list[CurvePoint]:
    """Return the samples of the replicas that meet the objective and are warm.

    If the service has only ever missed, a cold pod counts too, since it shows that a quieter node helps.
    """
    has_only_missed = bool(curve) and all(point.log_ratio > 0 for point in curve)
    return [
        CurvePoint(replica.use, replica.latency, 1.0)
        for replica in replicas
        if not replica.misses and (has_only_missed or not replica.is_cold)
    ]


def _missed_samples(replicas: Sequence[Replica], unexplained: Collection[str]) -> Iterator[CurvePoint]:
    for replica in replicas:
        if not replica.misses:
            continue
        sample = CurvePoint(replica.use, replica.latency, 1.0)
        if replica.pod.uid not in unexplained:
            yield sample
        elif tolerated_use([sample]) is not None:
            yield sample._replace(weight=_DOUBTFUL)


def describe_slowest(replicas: Sequence[Replica], warm: Sequence[Replica]) -> str:
    """Put the latency of the slowest replica into words."""
    slowest = max(replicas, key=lambda replica: (replica.latency, -replica.slack), default=None)
    if slowest is None:
        return ""
    is_warm = any(replica is slowest for replica in warm)
    return str(slowest) if is_warm else f"{slowest} in a new pod, which may still be warming up"
