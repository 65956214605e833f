"""Explain each node's filter verdict and score as JSON, with the smallest changes that would let more nodes pass.

This module is used by the extender's `/explain`, and by `bayplan explain` on a snapshot. The effect of each change is
found by running the filter again.
"""

import math
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from policies.buoyancy.ranking import Ratings, rate_node
from policies.eviction.context import EvictionContext
from policies.eviction.kept_room import kept_room
from policies.eviction.reservations import NOTHING_RESERVED, reserved_nodes
from policies.placement.filter import FilterDecision, PlacementView, decide_filter
from policies.placement.filter_reasons import TEXTS, Reason
from policies.placement.immovable_pods import CHOSEN_SCORE, Gathering
from policies.placement.packing import Packing
from policies.placement.placeholders import expected_preemption
from policies.placement.prioritize import decide_prioritize, fullest_node_for, pinned_node_for
from policies.placement.score_reasons import explain_scores
from policies.placement.siblings import Siblings, sibling_nodes, siblings_among
from policies.scope import PodScope, confining_nodes, owners, sick_nodes, steered_nodes
from policies.values.cluster import Node, why_unusable
from policies.values.formatting import format_share
from policies.values.pods import Pod
from policies.values.signals import NodeStanding

type StandingOf = Callable[[str], NodeStanding | None]


@dataclass(frozen=True, slots=True)
class FilterAnswer:
    """A filter decision with its inputs, and the refused nodes that would pass after each what-if change."""

    pod: Pod
    view: PlacementView
    decision: FilterDecision
    opened: Mapping[str, set[str]]


def ask_filter(pod: Pod, names: Collection[str], view: PlacementView, standing: StandingOf) -> FilterAnswer:
    """Run the filter, then run it again for each what-if change to see which refused nodes would pass."""
    decision = decide_filter(pod, names, view)
    refused = {name for some in decision.refused.values() for name in some}
    changes = _changed_views(view, decision, standing) if refused else ()
    opened = {text: refused.intersection(decide_filter(pod, names, changed).passed) for text, changed in changes}
    return FilterAnswer(pod, view, decision, opened)


def _changed_views(
    view: PlacementView, decision: FilterDecision, standing: StandingOf
) -> Iterator[tuple[str, PlacementView]]:
    if view.plan is not None:
        yield f"plan {view.plan.plan.name} ends", replace(view, plan=None)
    if view.steered:
        first = min(view.steered, key=view.steered.__getitem__)
        others = {name: at for name, at in view.steered.items() if name != first}
        yield f"steering.avoidSource expires for {first}", replace(view, steered=others)
    if view.reserved.own or view.reserved.others:
        yield "the reserved destinations are filled or lapse", replace(view, reserved=NOTHING_RESERVED)
    if decision.emptied:
        yield "buoyancy.maxHold expires", replace(view, hold_over=True)
    low = dict(view.ratings.below)
    threshold = view.buoyancy.filter_below
    overloaded = [name for name in decision.refused.get(Reason.BUOYANCY, ()) if name in low]
    if overloaded:
        best = max(overloaded, key=low.__getitem__)
        recovered = replace(view.ratings, below={name: low[name] for name in low if name != best})
        rise = f"from {format_share(low[best])} to {format_share(threshold)}"
        yield f"the spare capacity of {best} rises {rise}", replace(view, ratings=recovered)
        lowered = math.floor(round(low[best] * 100, 9)) / 100
        # A policy with filterBelow under descheduleBelow is rejected.
        setting = "and descheduleBelow are" if lowered < view.buoyancy.deschedule_below else "is"
        yield f"buoyancy.filterBelow {setting} {lowered:g}", replace(view, ratings=_rate(low, standing, lowered))


def _rate(names: Collection[str], standing: StandingOf, threshold: float) -> Ratings:
    standings = filter(None, map(standing, names))
    rated = {known.node: rate_node(known, filter_below=threshold) for known in standings}
    return Ratings(
        below={name: rating.below for name, rating in rated.items() if rating.below is not None},
        scores={name: rating.score for name, rating in rated.items() if rating.score is not None},
        capped={name: rating.capped for name, rating in rated.items() if rating.capped is not None},
    )


def view_of_snapshot(pod: Pod | None, context: EvictionContext, standings: Mapping[str, NodeStanding]) -> PlacementView:
    """Build the extender's view from a snapshot's node scores and eviction records, without a plan or held pods."""
    policy = context.policy
    refs = () if pod is None else owners(pod)
    records = [record for record in context.records if record.workload in refs or record.controller in refs]
    left_out = context.view.left_out
    ratings = _rate([name for name in standings if name not in left_out], standings.get, policy.buoyancy.filter_below)
    return PlacementView(
        nodes=context.cluster.nodes,
        scope=PodScope.under(policy, context.own_namespace),
        buoyancy=policy.buoyancy,
        ratings=replace(ratings, left_out=left_out, sick=sick_nodes(context.cluster.nodes, policy)),
        steered=steered_nodes(records, now=context.now, avoid_source=policy.steering.avoid_source),
        kept_room=kept_room(context).closed_to(pod) if pod is not None and policy.plan.keep_room else (),
        preemption=None if pod is None else expected_preemption(pod, records, now=context.now),
        confined_to=confining_nodes(records, now=context.now),
        reserved=NOTHING_RESERVED if pod is None else reserved_nodes(pod, context.records, now=context.now),
        gathering=_gathering(pod, context) if pod is not None and policy.consolidates else None,
        packing=_packing(pod, context) if pod is not None and policy.packs else None,
        siblings_of=partial(_siblings, context=context),
    )


def _siblings(pod: Pod, *, context: EvictionContext) -> Siblings:
    workload = context.cluster.workload_of.get(pod.uid)
    older = siblings_among(pod, context.view.pods_in(workload)).older if workload else 0
    return Siblings(nodes=sibling_nodes(pod, context.cluster.pods.values()), older=older)


def _gathering(pod: Pod, context: EvictionContext) -> Gathering | None:
    from policies.placement.pinned_nodes import PinnedNodes  # noqa: PLC0415  # it imports every safety check

    others = (other for other in context.cluster.pods.values() if other.uid != pod.uid)
    return PinnedNodes(context.policy, context.own_namespace, context.cluster.nodes.values(), others).gathering(pod)


def _packing(pod: Pod, context: EvictionContext) -> Packing:
    from policies.placement.requested_shares import RequestedShares  # noqa: PLC0415  # few policies need it

    others = (other for other in context.cluster.pods.values() if other.uid != pod.uid)
    return RequestedShares(context.policy, context.cluster.nodes.values(), others).packing(pod)


def describe_placement(answer: FilterAnswer, nodes: Mapping[str, Node], standing: StandingOf) -> dict[str, Any]:
    """Describe a filter answer node by node, with the score that prioritize would give."""
    pod = answer.pod
    view = answer.view
    decision = answer.decision
    names = list(nodes)
    reasons = {name: reason for reason, refused in decision.refused.items() for name in refused}
    # kube-scheduler scores only the nodes that passed the filter, and the neutral score depends on that set, so do the
    # same. Refused nodes are scored separately, for display.
    passed = [name for name in names if name not in reasons]
    scores = dict(zip(names, decide_prioritize(pod, names, replace(view, gathering=None, packing=None)), strict=True))
    scores |= dict(zip(passed, decide_prioritize(pod, passed, view), strict=True))
    # A node that consolidation chooses gets a lead over all others, whatever their risk.
    score_reasons = {} if CHOSEN_SCORE in scores.values() else explain_scores(pod, passed, view)
    return {
        "pod": str(pod),
        "uid": pod.uid,
        "exempt": decision.exempt,
        "holdOver": view.hold_over,
        "emptied": decision.emptied,
        **_immovable(pod, passed, view),
        **_packed(pod, passed, view),
        "whatIf": [{"change": text, "opens": sorted(opened)} for text, opened in answer.opened.items() if opened],
        "nodes": [
            {
                **row,
                **_verdict(row["node"], reasons.get(row["node"]), view),
                "score": scores[row["node"]],
                **({"scoreReason": score_reasons[row["node"]]} if row["node"] in score_reasons else {}),
            }
            for row in describe_nodes(nodes, view.ratings, standing, pod=pod)
        ],
    }


def _immovable(pod: Pod, passed: Collection[str], view: PlacementView) -> Mapping[str, Any]:
    if view.gathering is None or view.scope.exemption(pod) is not None:
        return {}
    return {"immovable": {"rail": view.gathering.check, "pinnedNode": pinned_node_for(pod, passed, view)}}


def _packed(pod: Pod, passed: Collection[str], view: PlacementView) -> Mapping[str, Any]:
    if view.packing is None or view.scope.exemption(pod) is not None or pinned_node_for(pod, passed, view):
        return {}
    return {"packedOn": fullest_node_for(pod, passed, view)}


def _verdict(name: str, reason: Reason | None, view: PlacementView) -> Mapping[str, Any]:
    return {
        "verdict": "feasible" if reason is None else "refused",
        "reason": reason,
        "text": None if reason is None else TEXTS[reason],
        # A node below the threshold can still pass, because of maxRefusedNodes, a nomination or the end of the hold.
        "spared": reason is None and name in view.ratings.below,
        "evictedFromAt": view.steered.get(name),
    }


def describe_nodes(
    nodes: Mapping[str, Node], ratings: Ratings, standing: StandingOf, *, pod: Pod | None = None
) -> list[dict[str, Any]]:
    """Describe each node's state, sorted by name. The expected load of nodes other than its own includes `pod`."""
    return [
        {
            "node": name,
            "unusable": why_unusable(nodes[name]),
            **({"leftOut": ratings.left_out[name]} if name in ratings.left_out else {}),
            "congested": name in ratings.below,
            **_scores(standing(name)),
            **_expected(name, ratings, None if pod is None or pod.node == name else pod),
        }
        for name in sorted(nodes)
    ]


def describe_standings(
    nodes: Mapping[str, Node], standings: Mapping[str, NodeStanding], *, left_out: Mapping[str, str], below: float
) -> list[dict[str, Any]]:
    """Describe each node by its standing alone. It is overloaded with a buoyancy under `below`."""
    ratings = _rate([name for name in standings if name not in left_out], standings.get, below)
    return describe_nodes(nodes, replace(ratings, left_out=left_out), standings.get)


def _expected(node: str, ratings: Ratings, added: Pod | None) -> Mapping[str, Any]:
    return {} if ratings.ranking is None else {"expected": ratings.ranking.describe(node, added)}


def _scores(standing: NodeStanding | None) -> Mapping[str, Any]:
    if standing is None:
        return {"confidence": "unknown", "resources": {}}
    return {
        "confidence": standing.confidence,
        "buoyancy": {"filter": standing.filter_buoyancy, "score": standing.score_buoyancy},
        "headroom": standing.headroom,
        "slack": standing.slack,
        "contested": standing.contested,
        "resources": {
            resource: {
                "score": standing.scores.get(resource),
                "assumed": standing.assumed.get(resource, 0.0),
                "state": standing.absent.get(resource, "fresh"),
                **({"pressure": standing.pressure[resource]} if resource in standing.pressure else {}),
            }
            for resource in sorted({*standing.scores, *standing.absent})
        },
    }
