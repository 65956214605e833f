"""Finds the pods that have left their nodes, so that their load is not blamed on the remaining pods.

Bayplan's own evictions come from their records. Other departures (completion, deletion, scale-down) are inferred from
the snapshot and from samples that still show the pod, so a single run finds the same departures as a long-running loop.

A node waits for a terminating pod within three minutes of either end of its grace period (one minute for memory),
whoever deleted it. At other times the pod's load counts, and a neighbour can move.

The correction has these limits:

* A pod that ends while no descheduler runs is taken to have left at the next cycle, or at the end of its grace period
  if that is earlier. That can delay the next eviction from its node by one debounce.
* A pod's load is subtracted only if its raw series carry a `nodeLabel`. metrics-server reports terminating pods, but
  not those that are gone, so their last sample counts.
* An exporter that goes on reporting a deleted pod hides as much of its node's load. So does the pod's last working set,
  for one rate window, if the node's memory is not read as the sum of its pods.
* While large pods come and go within the debounce, nothing is evicted for load.
"""

import math
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from operator import attrgetter
from typing import Final

import numpy as np

from policies.buoyancy.contention import DepartedLoad, Departure
from policies.buoyancy.saturation import Anchors, capacity, fresh_values, normalise, shares_of
from policies.model.policy import Policy, move_cost
from policies.model.signals import ResourceSignal
from policies.values.cluster import Cluster, Node, WorkloadRef
from policies.values.evictions import DEFAULT_GRACE, Candidate, EvictionRecord
from policies.values.indexer import select
from policies.values.plans import RULE
from policies.values.pods import Pod
from policies.values.records import Records, as_records
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Floats, Traces

_SPARE: Final = 3600.0  # seconds; arbitrary, for a history that ends before the snapshot
# Seconds for which a node waits for a terminating pod, rather than give up another.
_PATIENCE: Final = 180.0  # as long as an overload must last by default
_PATIENCE_FOR_MEMORY: Final = 60.0  # the kubelet may soon evict


@dataclass(frozen=True, slots=True, kw_only=True)
class PastEvictions:
    """Past evictions, and the time of the latest one for each node and workload.

    `left_at` maps a pod's `namespace/name` and node to the time it left, which is infinity while it is terminating.
    It may lack the pods that left `long_ago`.
    `terminating` maps a node to the evicted pod that may keep running there for longest.
    """

    departures: tuple[Departure, ...] = ()
    left_at: Mapping[tuple[str, str], float] = field(default_factory=dict)
    last_by_node: Mapping[str, float] = field(default_factory=dict)
    last_by_workload: Mapping[WorkloadRef, float] = field(default_factory=dict)
    origins: Mapping[str, EvictionRecord] = field(default_factory=dict)  # by the UID of the replacement
    terminating: Mapping[str, EvictionRecord] = field(default_factory=dict)


def read_records(records: Iterable[EvictionRecord], cluster: Cluster, *, policy: Policy) -> PastEvictions:
    """Return the evictions that removed, or may have removed, load from a node.

    A pod that was not seen to go is taken to have used its whole grace period: too early an exit could cause a needless
    second eviction. A terminating pod is a departure at infinity while it is expected to go soon, and otherwise none.

    Observed and refused evictions are skipped. Records in the Intent and Unknown states count, so that the same load
    never causes two evictions. A surge that is not for load counts only once its pod goes: it may take many
    minutes, in which its node's overload would not be seen.
    """
    record_list = as_records(records)
    latest = record_list.derive(_latest_evictions)
    last_by_node = dict(latest.last_by_node)
    departures: list[Departure] = []
    departed: dict[tuple[str, str], float] = {}
    terminating: dict[str, EvictionRecord] = {}
    since = long_ago(cluster, policy)
    for record in _felt_since(since, record_list, cluster):
        if record.surging and _relieves_nothing_yet(record, cluster, policy):
            continue
        left_at = _left_at(record, cluster)
        if since < left_at < math.inf:
            departures.append(Departure(node=record.node, at=left_at, scores=record.pod_scores))
        elif left_at == math.inf:
            departures.extend(_expected_departure(record, cluster))
            terminating[record.node] = max(record, terminating.get(record.node, record), key=attrgetter("gone_by"))
        pod = f"{record.namespace}/{record.pod}", record.node
        departed[pod] = max(left_at, departed.get(pod, -math.inf))
        last_by_node[record.node] = max(record.at, last_by_node.get(record.node, -math.inf))
    return replace(
        latest, departures=tuple(departures), left_at=departed, last_by_node=last_by_node, terminating=terminating
    )


def _latest_evictions(record_list: Records) -> PastEvictions:
    """Return what the records show without the cluster. Whether a surge has relieved its node depends on that."""
    moves = record_list.where(_counts)
    # The newest record comes last, and so is kept.
    return PastEvictions(
        last_by_node={record.node: record.at for record in moves if not record.surging},
        last_by_workload={record.workload: record.at for record in moves if record.workload is not None},
        origins={uid: record for record in moves if (uid := record.verification.replacement_uid) is not None},
    )


def _felt_since(since: float, record_list: Records, cluster: Cluster) -> list[EvictionRecord]:
    """Return the evictions whose pods may have been on their nodes after a time, oldest first."""
    old = record_list.until(since, among=_counts)
    # A pod can outlast any grace period, for example while its node is unreachable.
    lasting = [record for record in old if record.pod_uid in cluster.pods]
    lasting += record_list.after(since - DEFAULT_GRACE, among=_counts)
    lasting += record_list.where(_may_leave_late)
    felt = {id(record): record for record in lasting}
    return sorted(felt.values(), key=attrgetter("at", "name"))


def _counts(record: EvictionRecord) -> bool:
    return record.counts


def _may_leave_late(record: EvictionRecord) -> bool:
    return record.counts and (record.surging or record.left_by > record.at + DEFAULT_GRACE)


def long_ago(cluster: Cluster, policy: Policy) -> float:
    """Return a time before which a pod's departure shows in none of the samples that the rules see."""
    window = max((signal.rate_window for signal in policy.signals.resources.values()), default=0.0)
    return cluster.now - policy.history_span - window - policy.signals.stale_after - _SPARE


def _relieves_nothing_yet(record: EvictionRecord, cluster: Cluster, policy: Policy) -> bool:
    pod = cluster.pods.get(record.pod_uid)
    return pod is not None and _stays(pod) and (record.rule == RULE or policy.urgency_of(record.rule).can_wait)


def has_left(record: EvictionRecord, cluster: Cluster) -> bool:
    """Return whether a record's pod has ended or is gone."""
    pod = cluster.pods.get(record.pod_uid)
    return pod is None or pod.ended


def _left_at(record: EvictionRecord, cluster: Cluster) -> float:
    if has_left(record, cluster):
        return max(record.at, min(record.left_by, cluster.now))
    return math.inf if cluster.pods[record.pod_uid].terminating else record.at


def _expected_departure(record: EvictionRecord, cluster: Cluster) -> Iterator[Departure]:
    """Yield the load of an evicted pod that is terminating, as far as its node still waits for that to go."""
    pod = cluster.pods[record.pod_uid]
    if not _runs_on(pod, CPU, now=cluster.now):
        kept = {MEMORY: 0.0} if _runs_on(pod, MEMORY, now=cluster.now) else {}
        yield Departure(node=record.node, at=math.inf, scores=record.pod_scores | kept)


def _runs_on(pod: Pod, resource: str, *, now: float) -> bool:
    """Return whether a pod is terminating, but its node no longer waits for it."""
    if not pod.terminating or pod.ended or pod.grace_ends_at is None:
        return False
    # Most pods go when they are told to, or when they are killed.
    likely_exits = pod.grace_ends_at - pod.grace_seconds, pod.grace_ends_at
    return all(abs(now - at) > patience_for(resource) for at in likely_exits)


def patience_for(resource: str) -> float:
    """Return for how many seconds a node that is short of a resource waits for a terminating pod."""
    return _PATIENCE_FOR_MEMORY if resource == MEMORY else _PATIENCE


def split_by_grace(
    candidates: Sequence[Candidate], resource: str, *, policy: Policy
) -> tuple[list[Candidate], list[Candidate]]:
    """Return the candidates to try first, which leave soon and cost no more than any slow one, and then the rest."""
    patience = patience_for(resource)
    slow = (candidate.pod for candidate in candidates if candidate.pod.grace_seconds > patience)
    most = min((move_cost(pod, policy) for pod in slow), default=None)
    first = list[Candidate]()
    rest = list[Candidate]()
    for candidate in candidates:
        preferred = most is None or (
            candidate.pod.grace_seconds <= patience and move_cost(candidate.pod, policy) <= most
        )
        (first if preferred else rest).append(candidate)
    return first, rest


@dataclass(frozen=True, slots=True)
class DepartedSince:
    """A container that matches the `namespace/name` of each pod that may have left its node since `since`.

    Names are looked up on demand, so no set of all pods has to be built.
    """

    bound: Mapping[str, Pod]
    since: float

    def __contains__(self, name: object) -> bool:
        pod = self.bound.get(str(name))
        return pod is None or not _stays(pod) or _bound_at(pod) > self.since


def leaving_pods(cluster: Cluster, nodes: Container[str]) -> frozenset[str]:
    """Return the names of the terminating or finished pods on the given nodes."""
    return frozenset(str(pod) for pod in select(cluster.pods, _is_leaving) if pod.node in nodes)


def _is_leaving(pod: Pod) -> bool:
    return not _stays(pod)


def departed_loads(
    traces: Traces, cluster: Cluster, *, resource: str, signal: ResourceSignal
) -> Iterator[tuple[str, DepartedLoad]]:
    """Yield the name of each departed pod with its load on a resource."""
    traced = {name.partition("/")[2] for name in traces.use.objects}
    named = [pod for pod in cluster.pods.values() if pod.name in traced and pod.node is not None] if traced else []
    standing = {str(pod): pod for pod in sorted(named, key=_stays)}
    for name, used in zip(traces.use.objects, fresh_values(traces.use), strict=True):
        pod = standing.get(name)
        if pod is not None and _runs_on(pod, resource, now=cluster.now):
            continue
        stays_from = _bound_at(pod) if pod is not None and _stays(pod) else math.inf
        # A successor of the same name shares the series, whose rate shows both pods for one more window.
        taken = np.where(traces.times < stays_from + signal.rate_window, used, np.nan)
        if not np.isfinite(taken).any():
            continue
        for place in _places(pod, traces.nodes.get(name, frozenset())):
            node = cluster.nodes.get(place)
            if node is not None:
                yield name, DepartedLoad(node=place, resource=resource, scores=_scores(taken, node, resource, signal))


def _places(pod: Pod | None, seen_on: frozenset[str]) -> Iterable[str]:
    """Return the nodes that a departed pod ran on.

    `pod` is the departed pod if it still exists, or a newer pod with the same name. A newer pod's node is left out,
    because the load has returned there.
    """
    if pod is None or pod.node is None:
        return seen_on
    if not _stays(pod):
        return (pod.node,)
    return seen_on - {pod.node}


def _scores(used: Floats, node: Node, resource: str, signal: ResourceSignal) -> Floats:
    anchors = Anchors(signal.zero, signal.full)
    if signal.pod_per == "one":
        return normalise(used, anchors)
    return shares_of(used, np.full(used.shape, capacity(node.allocatable, resource)), anchors)


def _stays(pod: Pod) -> bool:
    return pod.node is not None and not pod.terminating and not pod.ended


def _bound_at(pod: Pod) -> float:
    """Return when a pod was bound. Fall back to its creation time, as static pods have no binding time."""
    return pod.created_at if pod.bound_at is None else pod.bound_at
