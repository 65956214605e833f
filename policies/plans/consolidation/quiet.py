"""Decides whether the cluster has been quiet for long enough to close another node."""

import math
from collections.abc import Iterator, Mapping

from policies.eviction.context import EvictionContext
from policies.model.fields import duration_text
from policies.plans.consolidation.opening import is_waiting
from policies.values.formatting import format_duration
from policies.values.handover import CLUSTER_RESTS, opened_at
from policies.values.pods import OPENED_BECAUSE


def why_not_quiet(context: EvictionContext, remembered: Mapping[str, float]) -> str | None:
    """Return why no further node may be closed yet, or None.

    `remembered` has the times of the disturbances that left no trace in the cluster, by their description.
    """
    for node in context.cluster.nodes.values():
        at, cause = opened_at(node), node.annotations.get(OPENED_BECAUSE, "")
        if at is not None and cause in CLUSTER_RESTS and (left := at + CLUSTER_RESTS[cause] - context.now) > 0:
            return f"{node.name} was opened again ({cause}), so no node is closed for another {format_duration(left)}"
    what, at = max((*_disturbances(context), *remembered.items()), key=lambda pair: pair[1], default=("", -math.inf))
    quiet_for = context.policy.plan.consolidation.quiet_for
    if (age := max(0.0, context.now - at)) >= quiet_for:
        return None
    return f"{what} {format_duration(age)} ago, plan.consolidation.quietFor is {duration_text(quiet_for)}"


def _disturbances(context: EvictionContext) -> Iterator[tuple[str, float]]:
    for node in context.cluster.nodes.values():
        yield f"{node.name} was added", node.created_at
        if (at := opened_at(node)) is not None:
            yield f"{node.name} was opened", at
    # A pod that fits nowhere for hours does not count, or it would prevent consolidation for good.
    for pod in filter(is_waiting, context.cluster.pods.values()):
        yield f"{pod} became unschedulable", pod.unschedulable_since or 0.0
