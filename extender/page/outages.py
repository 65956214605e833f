"""Finds what only the pods show: workloads without a Ready pod, pods that have not started, and unfinished drains."""

import heapq
from collections import Counter
from collections.abc import Iterable
from typing import Final

from extender.page.timeline import Json
from policies.explain.waiting import MOST_SUBJECTS
from policies.scope import kind_of, workload_of
from policies.values.cluster import Node, why_unusable
from policies.values.formatting import format_count
from policies.values.pods import Phase, Pod, belongs_to_node
from policies.values.workload_kinds import keeps_running

_MIRROR_OWNER: Final = "Node"  # the extender's pods do not say whether they are static


def describe_outages(pods: Iterable[Pod], nodes: Iterable[Node]) -> list[Json]:
    """Return the lines that need attention. It passes over the pods once, since there may be 150,000."""
    unusable = {node.name: why for node in nodes if (why := why_unusable(node))}
    left_behind = Counter[str]()
    starting: list[Pod] = []
    best: dict[tuple[str, str, str], Pod] = {}  # of each controller; naming every pod's workload would be slow
    for pod in pods:
        if pod.node is not None and pod.node in unusable and not pod.terminating and not _stays_with_node(pod):
            left_behind[pod.node] += 1
        if pod.phase is Phase.PENDING and pod.node is not None:
            starting.append(pod)
        if pod.owner is not None:
            controller = pod.namespace, pod.owner.kind, pod.owner.name
            if controller not in best or _serves(pod):
                best[controller] = pod
    up = {(workload_of(pod), kind_of(pod)) for pod in filter(_serves, best.values())}
    doubtful = {(workload_of(pod), kind_of(pod)) for pod in best.values() if not _serves(pod)}
    down = sorted({name for name, kind in doubtful - up if keeps_running(kind) and kind != _MIRROR_OWNER})
    lines = [("outage", name, f"{name} has no Ready pod.") for name in down[:MOST_SUBJECTS]]
    oldest = heapq.nsmallest(MOST_SUBJECTS, starting, key=lambda pod: pod.created_at)
    lines += [("starting", str(pod), f"{pod} is Pending on {pod.node}, and has not started yet.") for pod in oldest]
    for node, count in left_behind.most_common(MOST_SUBJECTS):
        lines.append(("unusable", node, f"{node} is {unusable[node]}, and still has {format_count(count, 'pod')}."))
    return [{"kind": kind, "name": name, "message": message} for kind, name, message in lines]


def _serves(pod: Pod) -> bool:
    return pod.ready and not pod.terminating


def _stays_with_node(pod: Pod) -> bool:
    return belongs_to_node(pod) or kind_of(pod) == _MIRROR_OWNER
