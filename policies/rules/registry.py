"""Lists the types of rule in the order in which their proposals are checked, and builds a policy's rules."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any, Final

from policies.eviction.context import EvictionContext
from policies.eviction.verdict.intents import ForecastGain
from policies.model.policy import Policy
from policies.model.rules.base import RuleSettings
from policies.model.rules.expected_overload import ExpectedOverloadRule
from policies.model.rules.load import BUOYANCY, SOFT_SLO
from policies.model.rules.memory import MemoryRule
from policies.model.rules.objectives import ObjectivesRule
from policies.model.rules.soft import EvenOutRule, LowNodeUtilizationRule
from policies.model.rules.stuck import FailedPods, PodLifetime, TooManyRestarts
from policies.rules.balance import even_out, low_utilization, soft_placement
from policies.rules.base import Rule, RuleInput
from policies.rules.load import corrections, expected_overload, memory, saturated_nodes
from policies.rules.objectives import missed_objectives, soft_slo
from policies.rules.repair import stuck, violations
from policies.values.evictions import Candidate
from policies.values.pods import Pod

__all__ = ["BUILDERS", "RULES", "Rule", "RuleInput", "rules_for", "typical_candidate"]

# These run unless the policy disables them. A breached objective comes first, so that contention alone does not use up
# the limits before it.
RULES: Final = (
    Rule(name=SOFT_SLO, propose=lambda given: soft_slo.propose(given.signals)),
    Rule(
        name=BUOYANCY,
        propose=lambda given: (
            *corrections.propose(given, BUOYANCY),
            *saturated_nodes.propose(given.signals),
        ),
    ),
)

# These run if the policy lists them. Each builds a rule from its settings. The most urgent come first.
BUILDERS: Final[Mapping[type[RuleSettings], Callable[[Any], Rule]]] = {
    MemoryRule: memory.build,
    ExpectedOverloadRule: expected_overload.build,
    ObjectivesRule: missed_objectives.build,
    # Placement that is no longer allowed.
    **dict.fromkeys(violations.CHECKS, violations.build),
    # Stuck pods.
    TooManyRestarts: stuck.build_too_many_restarts,
    PodLifetime: stuck.build_pod_lifetime,
    FailedPods: stuck.build_failed_pods,
    # Placement that could be better.
    EvenOutRule: even_out.build,  # before `duplicates`, whose single move would hold up its waves
    **dict.fromkeys(soft_placement.TYPES, soft_placement.build),
    LowNodeUtilizationRule: low_utilization.build,
}


def rules_for(policy: Policy) -> tuple[Rule, ...]:
    """Return the rules that a policy enables, in the order in which their proposals are checked."""
    listed = policy.rules
    rules = [replace(rule, settings=listed[rule.name]) if rule.name in listed else rule for rule in RULES]
    for kind, build in BUILDERS.items():
        # By name, because the order of keys is not part of the policy's hash.
        names = sorted(name for name, settings in listed.items() if type(settings) is kind)
        rules += [replace(build(listed[name]), name=name, settings=listed[name]) for name in names]
    enabled = (rule for rule in rules if rule.settings is None or rule.settings.enabled)
    return tuple(rule for rule in enabled if policy.signals.source != "none" or not rule.needs_signals)


def typical_candidate(pod: Pod, context: EvictionContext) -> Candidate:
    """Return a candidate for a pod that no rule has proposed, to find out which safety checks would protect it.

    It is a move for load. If the policy needs no extender, it is a move by the first rule whose scope covers the pod.
    """
    workload = context.cluster.workload_of.get(pod.uid)
    policy = context.policy
    candidate = Candidate(pod=pod, node=pod.node or "", rule="", reason="", workload=workload)
    # The memo keeps the policy, so that no other can get its id.
    _, rules = context.view.memo(
        (typical_candidate, id(policy)), lambda: (policy, () if policy.needs_steering else rules_for(policy))
    )
    given = RuleInput(context.cluster, policy, None, context)
    covering = (rule for rule in rules if replace(given, settings=rule.settings).covers(pod))
    rule = next(covering, rules[0] if rules else None)
    return candidate if rule is None else replace(candidate, rule=rule.name, needs_extender=False, gain=ForecastGain())
