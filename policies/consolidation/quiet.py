"""Decides whether it has been quiet for long enough to close a node. Trouble counts only where a node could help."""

from collections.abc import Collection, Iterator
from typing import Final, NamedTuple

import numpy as np

from policies.consolidation.immovable import goes_with_node
from policies.consolidation.reopening import is_waiting
from policies.eviction.context import EvictionContext
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.preferences import nodes_that_could_help
from policies.model.fields import duration_text
from policies.values.formatting import format_duration
from policies.values.handover import CLUSTER_RESTS, OpenCause, opened_at
from policies.values.pods import OPENED_BECAUSE, Pod

_RETRIED_WITHIN: Final = 30.0  # seconds, even with a shorter quiet time; kube-scheduler backs off for up to 10


class Trouble(NamedTuple):
    """Something that starts a quiet time, on the nodes that one of `pods` could use. Without pods, on every node."""

    what: str
    at: float
    pods: Collection[Pod] = ()


def unquiet_nodes(context: EvictionContext, remembered: Collection[Trouble]) -> dict[str, str]:
    """Return why each node may not be closed yet. `remembered` has the troubles that left no trace in the cluster."""
    cluster = context.cluster
    quiet_for = context.policy.plan.consolidation.quiet_for
    for node in cluster.nodes.values():
        at = opened_at(node)
        cause = node.annotations.get(OPENED_BECAUSE, "")
        if at is not None and cause in CLUSTER_RESTS and (left := at + CLUSTER_RESTS[cause] - context.now) > 0:
            why = f"{node.name} was opened again ({cause}), so no node is closed for another {format_duration(left)}"
            return dict.fromkeys(cluster.nodes, why)
    occupancy = context.new_occupancy()
    found = dict[str, str]()
    quiet = occupancy.rows.where(lambda _: True)
    troubles = (*_in_cluster(context, remembered, occupancy), *remembered)
    for what, at, pods in sorted(troubles, key=lambda trouble: -trouble.at):
        if (age := max(0.0, context.now - at)) >= quiet_for or not quiet.any():
            break
        why = f"{what} {format_duration(age)} ago, plan.consolidation.quietFor is {duration_text(quiet_for)}"
        hit = quiet & np.logical_or.reduce([nodes_that_could_help(pod, occupancy) for pod in pods] or [quiet])
        found |= {occupancy.rows.nodes[row].name: why for row in np.flatnonzero(hit)}
        quiet &= ~hit
    return dict(_awaiting_pods(context)) | found


def _awaiting_pods(context: EvictionContext) -> Iterator[tuple[str, str]]:
    for node in context.cluster.nodes.values():
        for_a_pod = node.annotations.get(OPENED_BECAUSE) == OpenCause.POD_PENDING
        if for_a_pod and (at := opened_at(node)) is not None and context.now - at < _RETRIED_WITHIN:
            yield node.name, f"{node.name} was just opened for a pod, which kube-scheduler may not have retried yet"


def _in_cluster(context: EvictionContext, remembered: Collection[Trouble], occupancy: Occupancy) -> Iterator[Trouble]:
    quiet_for = context.policy.plan.consolidation.quiet_for
    for row, node in enumerate(occupancy.rows.nodes):
        waited = (pod for trouble in remembered for pod in trouble.pods if nodes_that_could_help(pod, occupancy)[row])
        if context.now - node.created_at < quiet_for:
            # The pods that it runs, or that it may have been added for, say where room was short.
            own = [pod for pod in context.view.pods_on.get(node.name, ()) if not goes_with_node(pod)]
            yield Trouble(f"{node.name} was added", node.created_at, own or [*waited])
        if (at := opened_at(node)) is not None and context.now - at < quiet_for:
            for_a_pod = node.annotations.get(OPENED_BECAUSE) in {OpenCause.POD_PENDING, OpenCause.HOT_NODE}
            yield Trouble(f"{node.name} was opened", at, [*waited] if for_a_pod else ())
    # A pod that fits nowhere for hours does not count, or it would prevent consolidation for good.
    for pod in filter(is_waiting, context.cluster.pods.values()):
        yield Trouble(f"{pod} became unschedulable", pod.unschedulable_since or 0.0, [pod])
