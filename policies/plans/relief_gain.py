"""Checks that a relief plan is worth its moves. The solver knows only the present load, and not the last day's."""

from dataclasses import replace
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.forecast import forecast_of
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.plans.purposes.base import PlanPurpose, RelieveNodes
from policies.plans.targets import with_own_use
from policies.values.evictions import Refusal, Scope
from policies.values.plans import Plan

RELIEF_GAIN: Final = "relief-gain"
"""A plan for an overloaded node would gain too little for its moves, or only pass the overload on.

What to do: Add nodes if the overload lasts.
"""


def check_relief_pays(plan: Plan, context: EvictionContext, purpose: PlanPurpose) -> Refusal | None:
    """Refuse unless the expected overload of all nodes falls by more than the rule's price for all moves.

    Overload begins where pods must leave a node, because a plan may fill a node up to where it takes no new pods.
    """
    if not isinstance(purpose, RelieveNodes) or (gain := purpose.gain) is None:
        return None
    forecast = forecast_of(context)
    if gain.resource not in forecast.scores:
        return Refusal(UNKNOWN_LOAD, "the nodes' load is not known", Scope.CLUSTER)
    row = forecast.occupancy.rows.row
    model = replace(gain.model, limit=1.0 - context.policy.buoyancy.deschedule_below)
    before = replace(gain.nodes(forecast), model=model)
    use = before.use.copy()
    price = 0.0
    changed = set[int]()
    for step in plan.disruptions:
        candidate = with_own_use(purpose.candidate(step, context.cluster.pods[step.uid]), context)
        source = row[candidate.node]
        target = row[step.target or candidate.node]
        share = forecast.load_of(candidate)[gain.resource].item(source)
        moved = gain.use(replace(candidate, scores={gain.resource: share}), forecast)
        use[source] -= moved
        use[target] += moved
        price += gain.price(candidate, forecast)
        changed |= {source, target}
    fall = (before.overload - replace(before, use=use).overload)[[*changed]].sum()
    if fall > price:
        return None
    return Refusal(RELIEF_GAIN, f"{len(plan.disruptions)} moves would lower the overload too little", Scope.NODE)
