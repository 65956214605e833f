"""Weighs the evidence that a node works, before a pod is moved to it. A node that looks idle may be broken.

| evidence | the node |
|---|---|
| Pods do not start on it. | is no destination |
| It delivers less CPU than it declares. | is no destination |
| One of those may be so, but a pod may be to blame too. | is a last resort |
| There is none: it runs no ordinary pod yet, or lacks the metrics of its disks or pressure. | ranks behind the others |

A node that is new or empty gets one moved pod first, and more once that is Ready. The pods that others create go where
kube-scheduler puts them, and can clear a node by starting there.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

import numpy as np

from policies.buoyancy.node_scores import Standings
from policies.buoyancy.saturation import stalls
from policies.eviction.context import EvictionContext
from policies.eviction.cpu_outcome import corrected_moves, found_node_lacking, helped_nobody, left_pod_worse_off
from policies.eviction.forecast import ClusterForecast, moves_in_flight
from policies.eviction.rails.failed_starts import BROKEN_FOR, LandingTimes, is_overdue, never_ready
from policies.eviction.slow_starts import is_on_its_way, wait_for_new_pod
from policies.feasibility.occupancy import Mask
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.pods import Phase, Pod, lowest_cpu_limit
from policies.values.resources import CPU
from policies.values.signals import NodeStanding
from policies.values.surges import Cause
from policies.values.workload_kinds import traits_of

# All are seconds, and arbitrary.
_HOUR: Final = 3600.0
_SUSPECTED_FOR: Final = 6 * _HOUR  # several cool-downs, in which the other nodes get their turn
_LACKING_FOR: Final = 24 * _HOUR  # every retry would slow a pod down for ten minutes
_SAME_BURST: Final = 60.0  # a pod of the same burst may have got the node's last address

_PROOF: Final = 2  # signs against a node that exclude it; fewer make it a last resort


class Evidence(NamedTuple):
    """The nodes that something speaks against: enough to exclude them, or only to avoid them."""

    excluded: frozenset[str] = frozenset()
    suspected: frozenset[str] = frozenset()


class _FailedStart(NamedTuple):
    """A pod that did not start. `signs` counts what points at its node rather than at the pod."""

    node: str
    at: float
    workload: WorkloadRef | None
    controller: str
    signs: int
    was_moved: bool = False


def failed_starts(context: EvictionContext) -> Evidence:
    """Return the nodes on which pods do not start."""
    return context.view.memo((failed_starts, LandingTimes.of(context.policy)), lambda: _weigh_failed_starts(context))


def _weigh_failed_starts(context: EvictionContext) -> Evidence:
    by_controller = defaultdict[tuple[WorkloadRef | None, str], list[_FailedStart]](list)
    for failure in (*_stuck_pods(context), *_failed_replacements(context)):
        if not _has_started_a_pod(failure.node, context, after=failure.at + _SAME_BURST):
            by_controller[failure.workload, failure.controller].append(failure)

    signs = Counter[str]()
    for failures in by_controller.values():
        is_own_fault = _fails_everywhere(failures, context)
        worst = Counter[str]()  # several pods of one controller say no more than one
        for failure in failures:
            worst[failure.node] = max(worst[failure.node], int(failure.was_moved) if is_own_fault else failure.signs)
        signs += worst
    excluded = frozenset(node for node, count in signs.items() if count >= _PROOF)
    return Evidence(excluded, frozenset(signs.keys() - excluded))


def _stuck_pods(context: EvictionContext) -> Iterator[_FailedStart]:
    """Yield the pods that should be Ready by now. It counts against a node that one never ran, or runs elsewhere."""
    view = context.view
    timeout = context.policy.eviction.landing_timeout
    for workload, pods in view.unready_of.items():
        for pod in pods:
            waited = context.now - _came_at(pod)
            if pod.node is None or waited < BROKEN_FOR:
                continue
            is_starting = is_on_its_way(pod, now=context.now, timeout=timeout)
            if is_starting and waited < wait_for_new_pod(pod, now=context.now, timeout=timeout):
                continue
            controller = pod.owner.name if pod.owner else pod.uid
            runs_elsewhere = any(sibling.node != pod.node for sibling in _ready_pods(workload, controller, context))
            never_ran = pod.phase is Phase.PENDING and not is_starting
            if signs := never_ran + runs_elsewhere:
                yield _FailedStart(pod.node, _came_at(pod), workload, controller, signs)


def _failed_replacements(context: EvictionContext) -> Iterator[_FailedStart]:
    """Yield the replacements that did not become Ready. Their predecessors ran, so for an hour one is proof."""
    times = LandingTimes.of(context.policy)
    for record in context.view.records.after(context.now - _SUSPECTED_FOR, among=_may_have_failed):
        node = record.verification.node
        has_failed = record.surge is not None or is_overdue(record, context.now, times, context.cluster)
        if has_failed and node and record.controller and _is_same_node(node, record, context):
            began = record.surge.started_at if record.surge else record.at
            signs = _PROOF if context.now - record.at < _HOUR else 1
            yield _FailedStart(node, began, record.workload, record.controller.name, signs, was_moved=True)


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
    return not any(_came_at(pod) >= first.at - _SAME_BURST for pod in ready)


def _ready_pods(workload: WorkloadRef | None, controller: str, context: EvictionContext) -> list[Pod]:
    def find() -> list[Pod]:
        pods = context.view.pods_in(workload) if workload else ()
        return [pod for pod in pods if pod.ready and pod.owner and pod.owner.name == controller]

    return context.view.memo((_ready_pods, workload, controller), find)


def _has_started_a_pod(node: str, context: EvictionContext, *, after: float) -> bool:
    """Return whether a later pod is Ready on a node. One on the host's network needs no address, and proves little."""
    pods = context.view.pods_on.get(node, ())
    return any(pod.ready and not pod.host_network and _came_at(pod) > after for pod in pods)


def _came_at(pod: Pod) -> float:
    return max(pod.created_at, pod.bound_at or 0.0)


def _is_same_node(name: str, record: EvictionRecord, context: EvictionContext) -> bool:
    """Return False if another machine has taken the name since a move."""
    node = context.cluster.nodes.get(name)
    return node is not None and node.created_at <= record.at


def slow_nodes(forecast: ClusterForecast) -> Evidence:
    """Return the nodes that deliver less CPU than they declare, or on which a moved pod was worse off."""
    context = forecast.context
    stalled = stalled_nodes(forecast.standings)
    may_be_throttling = frozenset(node for node in stalled if runs_limited_pod(node, context))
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


def runs_limited_pod(node: str, context: EvictionContext) -> bool:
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
    return any(pod.ready and not (pod.static or pod.host_network or traits_of(pod.owner).per_node) for pod in pods)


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
    """Return the nodes that are untried, or that lack a measurement."""
    unproven = untried_nodes(forecast)
    for scores in forecast.scores.values():
        unproven = unproven | np.isnan(scores)
    return unproven | np.isnan(forecast.cpu_waits)


def nodes_on_trial(pod: Pod, forecast: ClusterForecast) -> Mask:
    """Return the untried nodes to which another pod is moving."""
    context = forecast.context
    in_flight = context.view.memo((nodes_on_trial, LandingTimes.of(context.policy)), lambda: moves_in_flight(context))
    awaited = [record.verification.node or record.destination for record in in_flight if record.pod_uid != pod.uid]
    awaited += [victim.destination for victim in context.victims if victim.candidate.pod.uid != pod.uid]
    awaiting = forecast.occupancy.rows.named(filter(None, awaited))
    return awaiting & forecast.memo(untried_nodes, lambda: untried_nodes(forecast)) if awaited else awaiting
