"""The purpose of plans that empty closed nodes, and the check that the nodes are still to be emptied."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from policies.consolidation.immovable import ImmovablePods
from policies.consolidation.limits import under_consolidation
from policies.eviction.context import EvictionContext
from policies.eviction.verdict import intents
from policies.model.plan import DAY
from policies.model.policy import Policy
from policies.plans.purposes.base import PlanPurpose
from policies.plans.trimming import victim_is_running
from policies.values.cluster import is_closed
from policies.values.evictions import Refusal, Scope
from policies.values.handover import is_being_removed, is_deletion_candidate
from policies.values.plans import CONSOLIDATION, Plan, PlanEntry

CONSOLIDATION_GAIN: Final = "consolidation-gain"
"""The moves would no longer empty the node.

What to do: No action is needed.
"""
_LONGEST_PERIOD: Final = 60.0  # seconds; arbitrary: quiet times and windows expire without any event


@dataclass(frozen=True)
class EmptyNodes(PlanPurpose):
    """Moves pods so that a closed node becomes empty.

    `node` is that node, `targets` has each pod's new node by UID, and `surge_only` the pods that may not be evicted
    outright.
    """

    name = CONSOLIDATION
    intent = intents.EMPTY_NODE
    rank = 4
    background = True
    rest_after_failure = 30.0  # the node's deadline is running, and ends the retries
    overtaken_by = frozenset({CONSOLIDATION_GAIN})
    looks_back = DAY
    setting = "plan.consolidation"
    switch_off = "plan.consolidation.mode: observe"

    targets: Mapping[str, str] = field(default_factory=dict)
    surge_only: frozenset[str] = frozenset()
    node: str = ""

    def is_enabled(self, policy: Policy) -> bool:
        return policy.plan.consolidation.enabled

    def is_enforced(self, policy: Policy) -> bool:
        """Return whether pods move and `plan.consolidation.mode` is `enforce`, whatever `plan.mode` is."""
        return policy.consolidates

    def period(self, policy: Policy) -> float:
        return min(_LONGEST_PERIOD, max(policy.plan.interval, policy.plan.consolidation.quiet_for))

    def with_limits(self, context: EvictionContext) -> EvictionContext:
        """Return the context with `plan.consolidation.limits`."""
        return under_consolidation(context)

    def reason_for(self, step: PlanEntry) -> str:
        """Return the reason for a move, which names the node that it helps to empty."""
        node = self.node or step.source
        reason = f"empties {node}" if node == step.source else f"makes room on {step.source} to empty {node}"
        return f"{reason}, and fits on {step.target}"

    def check_step(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Refuse the remaining moves if a node is open again or pinned, or if a target is about to go too."""
        steps = [step for step in plan.disruptions if victim_is_running(step, context.cluster)]
        targets = (_why_no_target(step, context) for step in steps)
        why = _why_not_emptied(self.node or plan.entries[0].source or "", context) or next(filter(None, targets), None)
        return None if why is None else Refusal(CONSOLIDATION_GAIN, why, Scope.NODE)


def _why_not_emptied(name: str, context: EvictionContext) -> str | None:
    node = context.cluster.nodes.get(name)
    if node is None or is_being_removed(node):
        return f"an autoscaler is removing {name}"
    if not is_closed(node):
        return f"{name} is open again"
    immovable = ImmovablePods(context.policy, context.own_namespace)
    # A detached pod has no controller, and would pass for a bare one.
    staying = (pod for pod in context.view.pods_on.get(name, ()) if not pod.terminating and pod.detached is None)
    return next(
        (f"{pod} blocks the removal of {name} ({check})" for pod in staying if (check := immovable.check_of(pod))), None
    )


def _why_no_target(step: PlanEntry, context: EvictionContext) -> str | None:
    node = context.cluster.nodes.get(step.target or "")
    if node is not None and (is_closed(node) or is_deletion_candidate(node)):
        return f"{node.name}, the target of {step}, is marked for removal"
    return None
