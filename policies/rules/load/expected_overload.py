"""The rule `expectedOverload`: move the pod off a saturated node that lowers both nodes' expected overload most.

The rule finds the nodes and their pods as `buoyancy` does. Which pod goes, and where, depends on the checks and on the
moves before it, so that is left to the candidates' `OverloadGain`.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import Final

import numpy as np

from policies.buoyancy.expected_overload import NodeLoads, RiskModel, is_cluster_overloaded, risk_model
from policies.eviction.overload_gain import OverloadGain, capacities
from policies.model.rules.expected_overload import ExpectedOverloadRule
from policies.rules.analysis import SignalAnalysis, present_saturation
from policies.rules.base import Rule, RuleInput
from policies.rules.load import corrections, saturated_nodes
from policies.values.evictions import Proposal, Refusal, Scope
from policies.values.formatting import format_share

CLUSTER_OVERLOADED: Final = "cluster-overloaded"
"""The cluster as a whole is overloaded, so no move can help.

What to do: Add nodes.
"""


def build(settings: ExpectedOverloadRule) -> Rule:
    return Rule(propose=partial(propose, settings=settings))


def propose(given: RuleInput, *, settings: ExpectedOverloadRule) -> Iterator[Proposal]:
    """Yield a proposal for each node that is saturated in an additive resource, the busiest node first."""
    yield from corrections.propose(given, given.rule)
    analysis = given.signals
    contention = given.signals.contention
    model = replace(risk_model(given.policy.buoyancy), price=settings.price)
    proposals = saturated_nodes.propose_for(analysis, lambda resource: resource.additive, cheapest_first=False)
    by_resource: dict[str, OverloadGain | Refusal] = {}
    for proposal in sorted(proposals, key=lambda proposal: contention.headroom_of(proposal.node or "") or 0.0):
        if proposal.refusal is not None:
            yield proposal
            continue
        resource = contention.contested_on(proposal.node or "") or ""
        if resource not in by_resource:
            refusal = _check_capacity(given, resource, model)
            by_resource[resource] = refusal or OverloadGain(resource, model, pressure_by_node(analysis, resource))
        if isinstance(gain := by_resource[resource], Refusal):
            yield replace(proposal, candidates=(), overload=None, refusal=gain)
        else:
            candidates = tuple(replace(candidate, gain=gain) for candidate in proposal.candidates)
            yield replace(proposal, candidates=candidates)


def pressure_by_node(analysis: SignalAnalysis, resource: str) -> dict[str, float]:
    """Return the part of each node's score that is pressure."""
    saturation = present_saturation(analysis)
    pressure = np.nan_to_num(saturation.pressure[saturation.resources.index(resource), :, -1])
    return dict(zip(saturation.nodes, pressure.tolist(), strict=True))


def _check_capacity(given: RuleInput, resource: str, model: RiskModel) -> Refusal | None:
    """Refuse if the nodes together use more than the limit, because moves would then only spread the overload."""
    analysis = given.signals
    saturation = given.signals.contention.saturation
    if len(analysis.cluster.nodes) < len(given.cluster.nodes):
        return None  # `explain` measures only a few nodes
    nodes = [analysis.cluster.nodes[name] for name in saturation.nodes]
    index = saturation.resources.index(resource)
    load = saturation.scores[index, :, -1] - saturation.pressure[index, :, -1]
    usable = np.isfinite(load) & np.array([node.ready and not node.cordoned for node in nodes])
    capacity = capacities(nodes, resource, given.policy.signals)[usable]
    use = load[usable] * capacity
    if not is_cluster_overloaded(NodeLoads(use=use[:, None], capacity=capacity, model=model)):
        return None
    message = (
        f"the {len(use)} schedulable nodes use {format_share(use.sum() / capacity.sum())} of their {resource} together "
        f"(limit {format_share(model.limit)}), so moving pods would only spread the overload; add capacity"
    )
    return Refusal(CLUSTER_OVERLOADED, message, Scope.CLUSTER)
