"""Weighs the evidence that a node works, before a pod is moved to it. A node that looks idle may be broken.

| evidence | the node |
|---|---|
| Pods do not start on it. | is no destination |
| It delivers less CPU than it declares. | is no destination |
| One of those may be so, but a pod may be to blame too. | is a last resort |
| There is none: it is new or empty, or lacks the metrics of its disks or pressure. | ranks behind the others |

A node that is new or empty gets one moved pod first, and more once that is Ready. The pods that others create go where
kube-scheduler puts them, and can clear a node by starting there.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

import numpy as np

from policies.buoyancy.node_scores import Standings
from policies.buoyancy.saturation import stalls
from policies.eviction.checks.failed_starts import BROKEN_FOR, LandingTimes, is_overdue, never_ready
from policies.eviction.context import EvictionContext
from policies.eviction.cpu_outcome import corrected_moves, found_node_lacking, helped_nobody, left_pod_worse_off
from policies.eviction.forecast import ClusterForecast, moves_in_flight
from policies.eviction.slow_starts import arrived_at, is_on_its_way
from policies.feasibility.occupancy import Mask
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.pods import Phase, Pod, belongs_to_node, lowest_cpu_limit
from policies.values.resources import CPU
from policies.values.signals import NodeStanding
from policies.values.surges import Cause

# All are seconds, and arbitrary.
_HOUR: Final = 3600.0
_SUSPECTED_FOR: Final = 6 * _HOUR  # several cool-downs, in which the other nodes get their turn
_LACKING_FOR: Final = 24 * _HOUR  # every retry would slow a pod down for ten minutes
_SAME_BURST: Final = 60.0  # a pod of the same burst may have got the node's last address


class Evidence(NamedTuple):
    """The nodes that something speaks against: enough to exclude them, or only to avoid them."""

    excluded: frozenset[str] = frozenset()
    suspected: frozenset[str] = frozenset()


class _FailedStart(NamedTuple):
    """A pod that did not start. It `blames_node` if it has failed lately, while other replicas run elsewhere."""

    node: str
    at: float
    workload: WorkloadRef | None
    controller: str
    blames_node: bool
    was_moved: bool = False


def failed_starts(context: EvictionContext) -> Evidence:
    """Return the nodes on which pods do not start. After an hour, such a node may be tried again as a last resort."""
    return context.view.memo((failed_starts, LandingTimes.of(context.policy)), lambda: _weigh_failed_starts(context))


def nodes_that_failed(pod: Pod, context: EvictionContext) -> list[str]:
    """Return the nodes on which a replacement from a pod's controller did not start. Others must try them first."""
    failures = _failures(context).get((context.cluster.workload_of.get(pod.uid), pod.owner.name if pod.owner else ""))
    return [failure.node for failure in failures or () if failure.was_moved]


def _weigh_failed_starts(context: EvictionContext) -> Evidence:
    excluded = set[str]()
    suspected = set[str]()
    for failures in _failures(context).values():
        if _fails_everywhere(failures, context):
            suspected.update(failure.node for failure in failures if failure.was_moved)
        else:
            suspected.update(failure.node for failure in failures)
            excluded.update(failure.node for failure in failures if failure.blames_node)
    return Evidence(frozenset(excluded), frozenset(suspected - excluded))


def _failures(context: EvictionContext) -> Mapping[tuple[WorkloadRef | None, str], Sequence[_FailedStart]]:
    """Return the failed starts by workload and controller, on the nodes where no pod has started since."""

    def find() -> Mapping[tuple[WorkloadRef | None, str], Sequence[_FailedStart]]:
        found = defaultdict[tuple[WorkloadRef | None, str], list[_FailedStart]](list)
        for failure in (*_stuck_pods(context), *_failed_replacements(context)):
            if not _has_started_a_pod(failure.node, context, after=failure.at + _SAME_BURST):
                found[failure.workload, failure.controller].append(failure)
        return found

    return context.view.memo((_failures, LandingTimes.of(context.policy)), find)


def _stuck_pods(context: EvictionContext) -> Iterator[_FailedStart]:
    """Yield the bound pods that should run by now. One that runs and then fails says little about its node."""
    timeout = context.policy.eviction.landing_timeout
    for workload, pods in context.view.unready_of.items():
        for pod in pods:
            waited = context.now - arrived_at(pod)
            if pod.node is None or pod.phase is not Phase.PENDING or not BROKEN_FOR <= waited < _SUSPECTED_FOR:
                continue
            if is_on_its_way(pod, now=context.now, timeout=timeout):
                continue
            controller = pod.owner.name if pod.owner else pod.uid
            runs_elsewhere = any(sibling.node != pod.node for sibling in _ready_pods(workload, controller, context))
            yield _FailedStart(pod.node, arrived_at(pod), workload, controller, runs_elsewhere and waited < _HOUR)


def _failed_replacements(context: EvictionContext) -> Iterator[_FailedStart]:
    """Yield the replacements that did not become Ready, although their predecessors ran."""
    times = LandingTimes.of(context.policy)
    for record in context.view.records.after(context.now - _SUSPECTED_FOR, among=_may_have_failed):
        node = record.verification.node
        has_failed = record.surge is not None or is_overdue(record, context.now, times, context.cluster)
        if has_failed and node and record.controller and _is_same_node(node, record, context):
            began = record.surge.started_at if record.surge else record.at
            is_recent = context.now - record.at < _HOUR
            yield _FailedStart(node, began, record.workload, record.controller.name, is_recent, was_moved=True)


def _may_have_failed(record: EvictionRecord) -> bool:
    if record.surge is None:
        return never_ready(record)
    return record.surge.cause is Cause.NOT_READY and not record.surge.stood_by


def _fails_everywhere(failures: Sequence[_FailedStart], context: EvictionContext) -> bool:
    """Return whether a controller's pods have failed on several nodes, and have started on none meanwhile."""
    if len({failure.node for failure in failures}) == 1:
        return False
    first = min(failures, key=lambda failure: failure.at)
    ready = _ready_pods(first.workload, first.controller, context)
    return not any(arrived_at(pod) >= first.at - _SAME_BURST for pod in ready)


def _ready_pods(workload: WorkloadRef | None, controller: str, context: EvictionContext) -> list[Pod]:
    def find() -> list[Pod]:
        pods = context.view.pods_in(workload) if workload else ()
        return [pod for pod in pods if pod.ready and pod.owner and pod.owner.name == controller]

    return context.view.memo((_ready_pods, workload, controller), find)


def _has_started_a_pod(node: str, context: EvictionContext, *, after: float) -> bool:
    """Return whether a later pod is Ready on a node. One on the host's network needs no address, and proves little."""
    pods = context.view.pods_on.get(node, ())
    return any(pod.ready and not pod.host_network and arrived_at(pod) > after for pod in pods)


def _is_same_node(name: str, record: EvictionRecord, context: EvictionContext) -> bool:
    """Return False if another machine has taken the name since a move."""
    node = context.cluster.nodes.get(name)
    return node is not None and node.created_at <= record.at


def slow_nodes(forecast: ClusterForecast) -> Evidence:
    """Return the nodes that deliver less CPU than they declare, or on which a moved pod was worse off."""
    context = forecast.context
    stalled = stalled_nodes(forecast.standings)
    may_be_throttling = frozenset(node for node in stalled if _runs_limited_pod(node, context))
    starving = (stalled - may_be_throttling) | stalled.intersection(context.samples.starving)
    excluded = starving.union(_nodes_that_harmed_a_pod(context))
    return Evidence(excluded, may_be_throttling - excluded)


def stalled_nodes(standings: Mapping[str, NodeStanding]) -> frozenset[str]:
    """Return the nodes whose tasks wait for a CPU although its usage is too low for that."""
    if isinstance(standings, Standings):
        if CPU not in standings.resources:
            return frozenset()
        newest = standings.newest
        layer = standings.resources.index(CPU)
        found = stalls(newest.scores[layer] - newest.pressure[layer], newest.cpu_waits)
        return frozenset(standings.nodes[row] for row in np.flatnonzero(found))
    measured = [standing for standing in standings.values() if CPU in standing.scores]
    use = np.array([standing.scores[CPU] - standing.pressure.get(CPU, 0.0) for standing in measured])
    waits = np.array([standing.cpu_waits for standing in measured], np.float64)
    return frozenset(measured[row].node for row in np.flatnonzero(stalls(use, waits)))


def _runs_limited_pod(node: str, context: EvictionContext) -> bool:
    """Return whether a pod's own CPU limit could cause a node's pressure."""
    return any(map(lowest_cpu_limit, context.view.pods_on.get(node, ())))


def _nodes_that_harmed_a_pod(context: EvictionContext) -> Iterator[str]:
    records = context.view.records
    # If the pod got no more after its correction either, it only wanted less.
    refuted = {
        move.name for record in records.where(helped_nobody) for move in corrected_moves(record, context.view.origin_of)
    }
    for record in records.after(context.now - _LACKING_FOR, among=left_pod_worse_off):
        node = record.verification.node or ""
        is_recent = found_node_lacking(record) or context.now - record.at < _HOUR
        if is_recent and record.name not in refuted and _is_same_node(node, record, context):
            yield node


def runs_ordinary_pod(pods: Iterable[Pod]) -> bool:
    """Return whether a node's pods show that it works. Its own agents also run on a node that is broken."""
    return any(pod.ready and not (pod.host_network or belongs_to_node(pod)) for pod in pods)


def untried_nodes(forecast: ClusterForecast) -> Mask:
    """Return the nodes that are empty, or that are new and run no moved pod yet."""
    view = forecast.context.view
    rows = forecast.occupancy.rows

    def is_untried(name: str) -> bool:
        pods = view.pods_on.get(name, ())
        if forecast.young[rows.row[name]]:
            return not runs_ordinary_pod(pod for pod in pods if view.origin_of(pod.uid) is not None)
        return not runs_ordinary_pod(pods)

    key = untried_nodes, forecast.context.policy.eviction.min_pod_age
    return rows.named(view.memo(key, lambda: [*filter(is_untried, rows.row)]))


def unproven_nodes(forecast: ClusterForecast) -> Mask:
    """Return the nodes that are untried or lack a measurement. A new node looks idle while its pods start."""

    def find() -> Mask:
        unproven = untried_nodes(forecast) | forecast.young
        for scores in forecast.scores.values():
            unproven = unproven | np.isnan(scores)
        return unproven | np.isnan(forecast.cpu_waits)

    return forecast.memo(unproven_nodes, find)


def nodes_on_trial(pod: Pod, forecast: ClusterForecast) -> Mask:
    """Return the untried nodes to which another pod is moving."""
    context = forecast.context
    in_flight = context.view.memo((nodes_on_trial, LandingTimes.of(context.policy)), lambda: moves_in_flight(context))
    awaited = [record.verification.node or record.destination for record in in_flight if record.pod_uid != pod.uid]
    awaited += [victim.destination for victim in context.victims if victim.candidate.pod.uid != pod.uid]
    awaiting = forecast.occupancy.rows.named(filter(None, awaited))
    return awaiting & forecast.memo(untried_nodes, lambda: untried_nodes(forecast)) if awaited else awaiting
