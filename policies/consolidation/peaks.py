"""Remembers the cluster's highest requests, so that no node is emptied for a dip in the number of replicas.

Nodes are chosen with a margin that is wider by the dip. They are opened again only when the plain margin is short.
"""

import math
from collections import deque
from dataclasses import dataclass, field, replace

from policies.consolidation.immovable import goes_with_node
from policies.eviction.context import EvictionContext
from policies.values.consolidation import Consolidation, StayReason
from policies.values.formatting import format_share
from policies.values.resources import CPU, MEMORY


@dataclass(slots=True)
class RequestPeaks:
    """The total requests of the pods on nodes during `plan.consolidation.peakWindow`. A new leader starts afresh."""

    _totals: deque[tuple[float, dict[str, int]]] = field(default_factory=deque)

    def record(self, context: EvictionContext, *, at: float) -> float:
        """Add the present requests, and return the dip: how far they are below their peak, as a share of the cluster.

        It is that of CPU or memory, whichever is larger, rounded down to a tenth of a percent. `at` is monotonic.
        """
        totals = {CPU: 0, MEMORY: 0}
        for pod in context.cluster.pods.values():
            # A pod that is being replaced would count twice.
            if pod.node is not None and not (pod.terminating or pod.detached is not None or goes_with_node(pod)):
                totals[CPU] += pod.requests[CPU]
                totals[MEMORY] += pod.requests[MEMORY]
        self._totals.append((at, totals))
        while self._totals[0][0] < at - context.policy.plan.consolidation.peak_window:
            self._totals.popleft()
        shares = (
            (max(past[name] for _, past in self._totals) - now) / whole
            for name, now in totals.items()
            if (whole := sum(node.allocatable[name] for node in context.cluster.nodes.values()))
        )
        return math.floor(1000 * max(shares, default=0.0)) / 1000


def with_wider_margin(context: EvictionContext, dip: float) -> EvictionContext:
    """Return the context with `plan.consolidation.margin` raised by a dip."""
    if not dip:
        return context
    plan = context.policy.plan
    settings = plan.consolidation.model_copy(update={"margin": min(1.0, plan.consolidation.margin + dip)})
    plan = plan.model_copy(update={"consolidation": settings})
    return replace(context, policy=context.policy.model_copy(update={"plan": plan}))


def explain_dip(answer: Consolidation, dip: float) -> Consolidation:
    """Return an answer in which the nodes that stay for the margin say how much of it is due to a dip."""
    more = f"; {format_share(dip)} is for the requests' peak within plan.consolidation.peakWindow"
    stays = {
        name: replace(stay, message=stay.message + more) if dip and stay.reason is StayReason.MARGIN else stay
        for name, stay in answer.stays.items()
    }
    return replace(answer, stays=stays)
