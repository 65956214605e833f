"""The purpose of plans for misplaced pods that no single move can mend, and the checks of their gain."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.verdict.intents import RESOLVED
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.violations.base import Check
from policies.feasibility.violations.listing import DEFAULT_CHECKS
from policies.model.policy import Policy
from policies.plans.end_state import end_state
from policies.plans.purposes.base import PlanPurpose
from policies.plans.trimming import victim_is_running
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, Refusal, Scope
from policies.values.index import ClusterIndex
from policies.values.plans import VIOLATIONS, Plan, PlanAction, PlanEntry
from policies.values.pods import Pod

VIOLATION_GAIN: Final = "violation-gain"
"""The moves would no longer fix the broken placement.

What to do: No action is needed.
"""


@dataclass(frozen=True, slots=True)
class MisplacedPod:
    """A pod as its rule proposed it, and the check that found it."""

    candidate: Candidate
    check: Check


@dataclass(frozen=True)
class MendViolations(PlanPurpose):
    """Moves other pods so that misplaced pods find a node. `misplaced` holds those pods by UID."""

    name = VIOLATIONS
    rank = 2
    background = True
    overtaken_by = frozenset({RESOLVED, VIOLATION_GAIN})
    setting = "plan.violations"
    switch_off = "plan.violations: false"

    misplaced: Mapping[str, MisplacedPod] = field(default_factory=dict)

    def is_enabled(self, policy: Policy) -> bool:
        return policy.plan.violations

    def candidate(self, step: PlanEntry, pod: Pod) -> Candidate:
        """Give a misplaced pod's step the name of its rule, whose scope, limits and windows then apply."""
        candidate = super().candidate(step, pod)
        misplaced = self.misplaced.get(step.uid)
        return candidate if misplaced is None else replace(candidate, rule=misplaced.candidate.rule)

    def check_solution(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Refuse a plan unless it only moves pods, leaves fewer of them misplaced, and causes no violation."""
        for entry in plan.entries:
            if entry.action is not PlanAction.MOVE:
                return Refusal(VIOLATION_GAIN, f"such a plan may only move pods, but would {entry.action} {entry}")
        checks = [*{*DEFAULT_CHECKS, *(misplaced.check for misplaced in self.misplaced.values())}]
        after = _moves_needed(end_state(plan, context.cluster, scheduler=context.policy.scheduler).cluster, checks)
        changes = [left - before for left, before in zip(after, _moves_needed(context.cluster, checks), strict=True)]
        if max(changes) > 0:
            return Refusal(VIOLATION_GAIN, "the moves would break another constraint", Scope.CLUSTER)
        if min(changes) == 0:
            return Refusal(VIOLATION_GAIN, "the moves would leave as many pods misplaced", Scope.CLUSTER)
        return None

    def check_plan(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Check the solution again, on fresh state."""
        return self.check_step(plan, context) or self.check_solution(plan, context)

    def check_step(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Refuse the remaining moves if none of the plan's pods is misplaced any more.

        Once a misplaced pod has left, the plan goes on: that pod may need the room, or another may have to follow it.
        The same holds while any evicted pod waits for a node that the remaining moves clear.
        """
        cluster = context.cluster
        occupancy = context.new_occupancy()
        outstanding = [entry for entry in plan.entries if victim_is_running(entry, cluster)]
        sources = {entry.source for entry in outstanding}
        for entry in plan.entries:
            misplaced = self.misplaced.get(entry.uid)
            if entry not in outstanding:
                if misplaced is not None or entry.target in sources:
                    return None
            elif misplaced is not None and misplaced.check.applies(cluster.pods[entry.uid], occupancy):
                return None
        return Refusal(RESOLVED, "the pods that the plan makes room for are no longer misplaced", Scope.CLUSTER)


def _moves_needed(cluster: Cluster, checks: list[Check]) -> list[int]:
    occupancy = Occupancy(ClusterIndex(cluster, ()))
    return [sum(violation.moves for violation in check.find(occupancy)) for check in checks]
