"""The rules for placement that is no longer allowed: taints, affinity, anti-affinity, spread and node conditions.

They need neither signals nor the extender. Unless the extender will send the replacement to its destination, a pod
therefore moves only if every node that kube-scheduler could choose ends the violation and causes no other.

Two spread constraints can rule out every node until many pods leave at once. Nothing moves then, because the
replacements could stay Pending.
"""

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import TYPE_CHECKING, Any, Final

import numpy as np

from policies.buoyancy.node_scores import EXTENDER_POINTS, node_scores
from policies.eviction.verdict.intents import UNSAFE_LANDING, ForecastGain, check_steering
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask, Occupancy
from policies.feasibility.pod_filters import RemainingNodes
from policies.feasibility.scheduler_scores import PodToPlace, score_nodes
from policies.feasibility.violations.affinity import AffinityCheck
from policies.feasibility.violations.anti_affinity import AntiAffinityCheck
from policies.feasibility.violations.base import Check
from policies.feasibility.violations.landing import harmful_nodes, possible_nodes
from policies.feasibility.violations.of_nodes import ConditionCheck, NodeAffinityCheck, TaintCheck
from policies.feasibility.violations.spread import SpreadCheck, spread_counts
from policies.model.rules import violations as settings
from policies.model.rules.base import RuleSettings
from policies.rules.base import Rule, RuleInput
from policies.scope import sick_nodes
from policies.values.evictions import Candidate, Proposal, Refusal, Victim
from policies.values.formatting import format_count
from policies.values.signals import Floats

if TYPE_CHECKING:
    from policies.eviction.forecast import ClusterForecast

_PER_POD: Final = 10_000  # more than any total of kube-scheduler's scores

# The check for each type of rule, given its settings. Spread comes last, because the other moves may mend it too.
CHECKS: Final[Mapping[type[RuleSettings], Callable[[Any], Check]]] = {
    settings.NodeConditionsRule: lambda rule: ConditionCheck(rule.conditions),
    settings.NodeTaintsRule: lambda rule: TaintCheck(rule.included_taints, rule.excluded_taints),
    settings.NodeAffinityRule: lambda _: NodeAffinityCheck(),
    settings.PodAntiAffinityRule: lambda _: AntiAffinityCheck(),
    settings.PodAffinityRule: lambda _: AffinityCheck(),
    settings.TopologySpreadRule: lambda _: SpreadCheck(),
}


def build(rule: RuleSettings) -> Rule:
    """Return the rule that mends the violations which its settings describe."""
    check = CHECKS[type(rule)](rule)
    gain = ForecastGain(
        otherwise="where a constraint would be broken",
        by_node=partial(_rank_nodes, check),
        is_needed=lambda candidate, forecast: check.applies(candidate.pod, _afterwards(forecast)),
        check_landing=partial(_check_landing, check),
        advise=_advise_plan,
    )
    return Rule(
        propose=partial(_propose, check), needs_signals=False, gain=gain, otherwise="the pod does not violate it"
    )


def _propose(check: Check, given: RuleInput) -> Iterator[Proposal]:
    for violation in check.find(given.occupancy):
        candidates = tuple(given.candidate(pod, violation.reasons[pod.uid]) for pod in violation.pods)
        first = candidates[0]
        yield Proposal(
            rule="", trouble=violation.constraint, node=first.node, workload=first.workload, candidates=candidates
        )


def _afterwards(forecast: ClusterForecast) -> Occupancy:
    return forecast.occupancy.without(forecast.departing)


def _rank_nodes(check: Check, candidate: Candidate, forecast: ClusterForecast, fits: Mask) -> Floats:
    """Rank the nodes that end the violation and cause no other, and give the rest 0.

    The emptiest spread domains come first, since any other can cost a second move. The scores of kube-scheduler and
    the extender break ties.
    """
    occupancy = _afterwards(forecast)
    replacement = forecast.replacements.of(candidate.pod)
    for rejected in harmful_nodes(candidate.pod, replacement, occupancy, check):
        fits = fits & ~rejected.rows
    counts = spread_counts(replacement, occupancy)
    scores = score_nodes(PodToPlace(pod=replacement), occupancy, fits).astype(np.float64)
    if forecast.context.is_steered(candidate.pod):
        scores += EXTENDER_POINTS * node_scores(np.nan_to_num(forecast.headroom_with(candidate)))
    return np.where(fits, (counts.max() - counts) * _PER_POD + scores + 1.0, 0.0)


def _advise_plan(candidate: Candidate, forecast: ClusterForecast) -> str:
    if not forecast.context.is_steered(candidate.pod) or forecast.context.policy.steers_by_webhook:
        return "a plan could move other pods too, but needs the extender to serve this pod's scheduler"
    if not forecast.context.policy.plan.violations:
        return "a plan could move other pods too, but plan.violations is false"
    return "looking for a plan that moves other pods too"


def _check_landing(check: Check, victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a move if nothing keeps kube-scheduler from choosing a node on which it would fail or do harm."""
    candidate = victim.candidate
    context = forecast.context
    occupancy = _afterwards(forecast)
    replacement = forecast.replacements.of(candidate.pod)
    steered = context.is_steered(candidate.pod) and victim.destination is not None
    missing = check_steering(victim, forecast) if steered else None
    steered = steered and missing is None and not candidate.unsteered
    confined = candidate.surge and bool(replacement.constraints.spread)
    if steered and candidate.preempts_up_to is None and (confined or context.policy.steering.reserve_destination):
        return None
    harmful = [
        rejected for rejected in harmful_nodes(candidate.pod, replacement, occupancy, check) if rejected.rows.any()
    ]
    if sick := sick_nodes(context.cluster.nodes, context.policy):
        harmful.append(RejectedNodes("node condition", occupancy.rows.named(sick)))
    if not harmful:
        return None
    possible = possible_nodes(candidate.pod, replacement, occupancy, surge=candidate.surge)
    left = RemainingNodes(possible)
    for rejected in harmful:
        left.close(rejected.rows, rejected.reason)
    if not left.reasons:
        return None
    first = occupancy.rows.nodes[np.argmax(possible & ~left.open)].name
    more = left.reasons.total() - 1
    nodes = f"{first} or {format_count(more, 'other node')}" if more else first
    return missing or Refusal(
        UNSAFE_LANDING,
        f"kube-scheduler could put the replacement on {nodes} despite the {' and the '.join(left.reasons)}; "
        "only the extender or the webhook can prevent that, with steering.reserveDestination",
    )
