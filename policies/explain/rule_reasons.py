"""Says why each enabled rule does not propose a pod."""

from collections.abc import Iterator
from typing import Final

from policies.explain.evaluation import EvictionCase, EvictionVerdict
from policies.rules.registry import RuleInput, rules_for
from policies.values.pods import Pod

NOT_MEASURED: Final = "its node is not measured"


def why_not_proposed(case: EvictionCase, pod: Pod, verdict: EvictionVerdict) -> Iterator[tuple[str, str]]:
    """Yield the name and the reason of each enabled rule that neither proposes nor declines the pod."""
    context = case.context
    heard = {candidate.rule for candidate, _ in verdict.wanted} | {proposal.rule for proposal in verdict.declined}
    for rule in rules_for(context.policy):
        if rule.name in heard:
            continue
        given = RuleInput(context.cluster, context.policy, None, context, rule.settings)
        unknown = rule.needs_signals and (
            case.analysis is None or case.analysis.contention.headroom_of(pod.node or "") is None
        )
        yield rule.name, given.why_not_covered(pod) or (NOT_MEASURED if unknown else rule.otherwise)
