"""Counts each controller's pods by node. Every cycle asks, so it costs only as much as pods have come or gone."""

from collections.abc import Mapping
from typing import Final, NamedTuple

from policies.values.cluster import Cluster
from policies.values.indexer import Changes, as_indexer
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of

HEAP: Final = 3  # pods; arbitrary: kube-scheduler's own spreading leaves differences of one or two


class _Counts(NamedTuple):
    """The pods that a drain would move. `heaps` has the counts of `HEAP` or more, by node and controller's UID."""

    by_controller: Mapping[str, Mapping[str, int]]
    on_node: Mapping[str, int]
    heaps: Mapping[tuple[str, str], int]


def count_heaps(cluster: Cluster) -> _Counts:
    """Return the counts of a snapshot."""
    return as_indexer(cluster.pods).follow(_advance)


def would_be_drained(pod: Pod) -> bool:
    """Return whether a pod runs on a node, and would not be there after a drain."""
    return bool(pod.node) and not (pod.terminating or pod.ended or pod.static or traits_of(pod.owner).per_node)


def _place(pod: Pod | None) -> tuple[str, str] | None:
    return (pod.node or "", pod.owner.uid if pod.owner else pod.uid) if pod and would_be_drained(pod) else None


def _advance(known: _Counts | None, changes: Changes[Pod]) -> _Counts:
    known = known or _Counts({}, {}, {})
    changed, heaps = dict[str, dict[str, int]](), dict(known.heaps)

    def add(place: tuple[str, str], pods: int) -> None:
        node, controller = place
        if node not in changed:
            changed[node] = dict(known.by_controller.get(node, {}))
        if count := changed[node].pop(controller, 0) + pods:
            changed[node][controller] = count
        if count >= HEAP:
            heaps[place] = count
        elif pods < 0:
            heaps.pop(place, None)

    for old, new in changes:
        left, joined = _place(old), _place(new)
        if left and left != joined:
            add(left, -1)
        if joined and left != joined:
            add(joined, 1)
    by_controller = {node: counts for node, counts in {**known.by_controller, **changed}.items() if counts}
    on_node = {node: sum(changed[node].values()) if node in changed else known.on_node[node] for node in by_controller}
    return _Counts(by_controller, on_node, heaps)
