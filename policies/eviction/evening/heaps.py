"""Counts each controller's pods by node. Every cycle asks, so it costs only as much as pods have come or gone."""

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from policies.values.cluster import Cluster
from policies.values.indexer import Changes, as_indexer
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of

HEAP: Final = 3  # pods; arbitrary: kube-scheduler's own spreading leaves differences of one or two


class _Counts(NamedTuple):
    """The pods that a drain would move. `heaps` has the counts of `HEAP` or more, by node and controller's UID.

    `arrivals` are the times at which a node's pods came, the earliest first.
    """

    by_controller: Mapping[str, Mapping[str, int]]
    arrivals: Mapping[str, Sequence[float]]
    heaps: Mapping[tuple[str, str], int]


def count_heaps(cluster: Cluster) -> _Counts:
    """Return the counts of a snapshot."""
    return as_indexer(cluster.pods).follow(_advance)


def came_at(pod: Pod) -> float:
    """Return when a pod came to its node."""
    return pod.bound_at or pod.created_at


def _place(pod: Pod | None) -> tuple[str, str, float] | None:
    if not (pod and pod.node) or pod.terminating or pod.ended or pod.static or traits_of(pod.owner).per_node:
        return None
    return pod.node, pod.owner.uid if pod.owner else pod.uid, came_at(pod)


def _advance(known: _Counts | None, changes: Changes[Pod]) -> _Counts:
    known = known or _Counts({}, {}, {})
    by_controller, arrivals, heaps = dict(known.by_controller), dict(known.arrivals), dict(known.heaps)
    changed: dict[str, tuple[dict[str, int], list[float]]] = {}

    def add(node: str, controller: str, at: float, pods: int) -> None:
        if node not in changed:
            changed[node] = dict(by_controller.pop(node, {})), [*arrivals.pop(node, ())]
        counts, times = changed[node]
        (times.append if pods > 0 else times.remove)(at)
        if count := counts.pop(controller, 0) + pods:
            counts[controller] = count
        if count >= HEAP:
            heaps[node, controller] = count
        elif pods < 0:
            heaps.pop((node, controller), None)

    for old, new in changes:
        left, joined = _place(old), _place(new)
        if left and left != joined:
            add(*left, -1)
        if joined and left != joined:
            add(*joined, 1)
    by_controller |= {node: counts for node, (counts, _) in changed.items() if counts}
    arrivals |= {node: sorted(times) for node, (_, times) in changed.items() if times}
    return _Counts(by_controller, arrivals, heaps)
