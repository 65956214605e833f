"""The type for what a plan is for, and the two purposes that need no check of their own."""

# ruff: noqa: ARG002  # the default methods ignore arguments that their overrides use

from dataclasses import dataclass, replace
from typing import ClassVar

from policies.eviction.checks.order import under_plan, under_relief
from policies.eviction.context import EvictionContext
from policies.eviction.overload_gain import OverloadGain
from policies.eviction.verdict.intents import EXCHANGE, MAKE_ROOM, PLACE_PENDING, Intent
from policies.model.policy import Policy
from policies.values.evictions import Candidate, Refusal
from policies.values.plans import RELIEF, RULE, Plan, PlanEntry
from policies.values.pods import Pod


class PlanPurpose:
    """What a plan is for: when it is made, which safety checks apply to it, and how its gain is checked.

    The planner and the executor ask a plan's purpose instead of looking at its trigger. The problem to solve for each
    purpose is built in `descheduler/plans/problem/by_purpose.py`.
    """

    # The plan's trigger, and the rule in its eviction records.
    name: ClassVar[str]
    # How the verdict treats the moves of its plans.
    intent: ClassVar[Intent] = MAKE_ROOM
    # Requests of a lower rank are served first.
    rank: ClassVar[int] = 1
    # Whether other pods may be kept waiting, by `plan.blocking` or `plan.hold: all`.
    may_hold: ClassVar[bool] = False
    # Whether a plan is solved again if the cluster changes before its first eviction.
    may_repair: ClassVar[bool] = False
    # Whether the request brings measurements of its own, and ends when they are older than `signals.staleAfter`.
    expires: ClassVar[bool] = False
    # Whether no pod waits for the plan. Any other request then cancels its solve, and finding none is not reported.
    # A failure delays only plans of the same purpose.
    background: ClassVar[bool] = False
    # For how many seconds a failure delays them: by default, the longest back-off of other plans.
    rest_after_failure: ClassVar[float] = 300.0
    # The refusals of its checks that mean that the cluster has changed, rather than that the plan has failed.
    overtaken_by: ClassVar[frozenset[str]] = frozenset()
    # For how many seconds its checks need eviction records, beyond the windows of the limits.
    looks_back: ClassVar[float] = 0.0
    # For messages: the setting that asks for these plans if it is not obvious, and the change that stops them.
    setting: ClassVar[str] = ""
    switch_off: ClassVar[str] = ""

    def is_enabled(self, policy: Policy) -> bool:
        raise NotImplementedError

    def is_enforced(self, policy: Policy) -> bool:
        """Return whether these plans are carried out, rather than only shown."""
        return policy.carries_out_plans

    def period(self, policy: Policy) -> float | None:
        """Return the seconds between requests while the planner is idle, or None if something else makes them."""
        return None

    def with_limits(self, context: EvictionContext) -> EvictionContext:
        """Return the context with the limits, floor and cool-downs that apply to the plan's disruptions."""
        return under_plan(replace(context, purpose=self.name))

    def candidate(self, step: PlanEntry, pod: Pod) -> Candidate:
        """Return a step as the safety checks see it, and as its eviction record describes it."""
        return Candidate(
            pod=pod,
            node=step.source or "",
            rule=self.name,
            reason=step.reason,
            workload=step.workload,
            surge=step.surge,
        )

    def intent_of(self, entry: PlanEntry) -> Intent:
        """Return how the verdict treats the target of an entry."""
        return self.intent if entry.source else PLACE_PENDING

    def is_indivisible(self, plan: Plan) -> bool:
        """Return whether half of a plan would do harm. It then does not expire, and its surges wait for each other."""
        return False

    def check_solution(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Return why a plan that was just computed gains nothing, or None."""
        return None

    def check_plan(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Return why a plan is no longer worth starting, or None. Called on fresh state, before the first step."""
        return self.check_step(plan, context)

    def check_step(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Return why the rest of a plan is no longer worth its disruptions, or None. Called before each step."""
        return None

    def part_with(self, plan: Plan, step: PlanEntry) -> Plan:
        """Return the part of a plan that must still be possible for a step to begin."""
        return plan

    def leaving_together(self, plan: Plan, node: str) -> tuple[PlanEntry, ...]:
        """Return the steps whose open surges must all be ready to evict before a pod leaves this node."""
        return ()

    def check_room(self, plan: Plan, node: str, context: EvictionContext) -> Refusal | None:
        """Return why the surges off a node are better given back, or None. Called before each evicts its pod."""
        return None


class PlacePendingPods(PlanPurpose):
    """Makes room for pending pods. Its plans are named after `plan.trigger`, not after this purpose."""

    name = RULE
    may_hold = True
    may_repair = True

    def is_enabled(self, policy: Policy) -> bool:
        return policy.plan.trigger != "off"


@dataclass(frozen=True, slots=True)
class Exchange:
    """An overloaded node that may take smaller pods for the one that leaves. It must lose `excess` of its CPU."""

    node: str
    excess: float


@dataclass(frozen=True)
class RelieveNodes(PlanPurpose):
    """Makes room for pods that should leave an overloaded node but fit nowhere else.

    Every move counts against the own limits of `rule`, which proposed those pods. If that rule weighs a `gain`, the
    plan must pay by it too.
    """

    name = RELIEF
    rank = 0  # a node is in trouble, while pending pods wait anyway
    may_hold = True
    may_repair = True
    expires = True

    rule: str = ""
    exchange: Exchange | None = None
    gain: OverloadGain | None = None

    def is_enabled(self, policy: Policy) -> bool:
        return policy.plan.relief

    def intent_of(self, entry: PlanEntry) -> Intent:
        """Let pods go to the overloaded node of the exchange, and to no other."""
        return EXCHANGE if self.exchange and entry.target == self.exchange.node else self.intent

    def is_indivisible(self, plan: Plan) -> bool:
        """Return whether pods trade places."""
        return any(self.intent_of(step) is EXCHANGE for step in plan.disruptions)

    def with_limits(self, context: EvictionContext) -> EvictionContext:
        """Add the rule's scope, windows and limits."""
        return under_relief(replace(context, purpose=self.name, for_rule=self.rule))

    def candidate(self, step: PlanEntry, pod: Pod) -> Candidate:
        """Name the rule in the step's record."""
        return super().candidate(step, pod).noting(for_rules={self.rule: 1.0} if self.rule else None)
