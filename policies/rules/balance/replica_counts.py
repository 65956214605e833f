"""Counts each controller's pods by node. Every cycle asks, so it costs only as much as pods have come or gone."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from policies.values.cluster import Cluster
from policies.values.indexer import Changes, as_indexer
from policies.values.pods import Pod, belongs_to_node

HEAP: Final = 3  # pods; arbitrary: kube-scheduler's own spreading leaves differences of one or two


@dataclass(frozen=True, slots=True)
class _Counts:
    """The pods that a drain would move, which `nodes_of` counts by their controller's UID and their node.

    `heaps` has the counts of `HEAP` or more, by node and controller. `arrivals` are the times at which a node's pods
    came, the earliest first. All versions share `notes`, where a caller may keep what it has derived.
    """

    nodes_of: Mapping[str, Mapping[str, int]] = field(default_factory=dict)
    arrivals: Mapping[str, Sequence[float]] = field(default_factory=dict)
    heaps: Mapping[tuple[str, str], int] = field(default_factory=dict)
    notes: dict[object, Any] = field(default_factory=dict, compare=False)


def count_heaps(cluster: Cluster) -> _Counts:
    """Return the counts of a snapshot."""
    return as_indexer(cluster.pods).follow(_advance)


def came_at(pod: Pod) -> float:
    """Return when a pod came to its node."""
    return pod.bound_at or pod.created_at


def _place(pod: Pod | None) -> tuple[str, str, float] | None:
    if not (pod and pod.node) or pod.terminating or pod.ended or belongs_to_node(pod):
        return None
    return pod.node, pod.owner.uid if pod.owner else pod.uid, came_at(pod)


def _advance(known: _Counts | None, changes: Changes[Pod]) -> _Counts:
    known = known or _Counts()
    nodes_of = dict(known.nodes_of)
    arrivals = dict(known.arrivals)
    heaps = dict(known.heaps)
    new_counts: dict[str, dict[str, int]] = {}
    new_arrivals: dict[str, list[float]] = {}

    def add(node: str, controller: str, at: float, pods: int) -> None:
        if controller not in new_counts:
            new_counts[controller] = dict(nodes_of.pop(controller, {}))
        if node not in new_arrivals:
            new_arrivals[node] = [*arrivals.pop(node, ())]
        counts = new_counts[controller]
        times = new_arrivals[node]
        (times.append if pods > 0 else times.remove)(at)
        if count := counts.pop(node, 0) + pods:
            counts[node] = count
        if count >= HEAP:
            heaps[node, controller] = count
        elif pods < 0:
            heaps.pop((node, controller), None)

    for old, new in changes:
        left = _place(old)
        joined = _place(new)
        if left and left != joined:
            add(*left, -1)
        if joined and left != joined:
            add(*joined, 1)
    nodes_of |= {controller: counts for controller, counts in new_counts.items() if counts}
    arrivals |= {node: sorted(times) for node, times in new_arrivals.items() if times}
    return _Counts(nodes_of, arrivals, heaps, known.notes)
