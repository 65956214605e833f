"""The rule that evens out a piled-up Deployment, by surges.

It proposes no pod while something lasting is in the way, because candidates make a cycle query their load.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import partial
from itertools import islice
from typing import Final

import numpy as np

from policies.eviction.checks.cluster import READABLE, RECORD_KEEPING
from policies.eviction.checks.evicts_first import EVICTS_FIRST
from policies.eviction.checks.history import IN_FLIGHT
from policies.eviction.checks.order import NEEDS_SURGE, SAFETY_CHECKS, RefusalDuration
from policies.eviction.checks.pod import SCOPE
from policies.eviction.checks.surge import find_obstacle
from policies.eviction.checks.work import WORK_IN_PROGRESS
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast
from policies.eviction.optional_history import ruled_out_by_history
from policies.eviction.verdict.destinations import search_destinations
from policies.eviction.verdict.intents import NO_USEFUL_MOVE
from policies.eviction.verdict.nodes import nodes_of_other_platforms
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask
from policies.feasibility.pod_filters import RemainingNodes, run_predicates
from policies.feasibility.preferences import DECLARED_AIMS, ZONE
from policies.model.rules.base import RuleSettings
from policies.rules.balance.destinations import gain_in_evenness, may_propose, optional_candidate, worse_to_scheduler
from policies.rules.balance.kept_empty import nodes_kept_empty, nodes_passed_over_again
from policies.rules.balance.safe_nodes import AT_RISK, BUSIER, NOISE, busier_nodes, nodes_at_risk
from policies.rules.balance.skew import ReplicaSkew, maybe_concentrated, maybe_piled, recent_evenings
from policies.rules.base import Rule, RuleInput
from policies.values.cluster import Workload, WorkloadRef
from policies.values.evictions import Candidate, ObstacleKind, Proposal, Refusal, Scope
from policies.values.messages import with_advice
from policies.values.pods import Pod

_TROUBLE: Final = "piled-up pods"
_ONLY_SURGES: Final = "a workload is evened out only by surges"
_MOST_CANDIDATES: Final = 30  # of a workload
_MOST_WORKLOADS: Final = 10  # of each kind that a cycle looks at closely, besides those that are being evened out
_MOST_REFUSED: Final = 2  # of the fullest nodes; what holds all their pods is taken to hold the whole workload
# `covers` has checked the scope, and a surge under way must not seem needless because something was not read.
# Workers are measured only once a rule has proposed a move. The verdict also makes each move a surge.
_LEFT_TO_VERDICT: Final = frozenset({SCOPE, READABLE, WORK_IN_PROGRESS, EVICTS_FIRST})
_PROTECTING: Final = tuple(
    check for check in SAFETY_CHECKS if check.duration > RefusalDuration.BRIEF and check.name not in _LEFT_TO_VERDICT
)


def build(_settings: RuleSettings) -> Rule:
    return Rule(
        propose=_propose,
        needs_signals=False,
        rations=True,
        gain=replace(gain_in_evenness(_useless, _is_needed), check_timing=_check_start),
        otherwise="it is not among the surplus pods of a Deployment that is piled up on a node or in a zone",
    )


def _propose(given: RuleInput) -> Iterator[Proposal]:
    for workload, pod in _in_turn(given):
        skew = ReplicaSkew(workload, pod, context=given.context, occupancy=given.occupancy)
        if skew.lacking.any() and (proposal := _proposal_for(skew, given)):
            yield proposal


def _in_turn(given: RuleInput) -> Iterator[tuple[Workload, Pod]]:
    """Yield the workloads to look at, each with a pod: first those that are being evened out."""
    context = given.context
    begun = dict.fromkeys(record.workload for record in recent_evenings(context) if given.serves(record.namespace))
    for ref in begun:
        if ref and ref in context.cluster.workloads and (pods := context.view.pods_in(ref)):
            yield context.cluster.workloads[ref], pods[0]
    found: set[WorkloadRef] = set()
    # Each search has its own quota, so that piles which cannot move do not hold up those of the other kind.
    for search in (maybe_piled, maybe_concentrated):
        enough = len(found) + _MOST_WORKLOADS
        for workload, pod in search(context, given.occupancy, serves=given.serves):
            if workload.ref not in begun and workload.ref not in found and given.covers(pod):
                found.add(workload.ref)
                yield workload, pod
                if len(found) == enough:
                    break


def _proposal_for(skew: ReplicaSkew, given: RuleInput) -> Proposal | None:
    """Return the surplus pods, from the fullest nodes in turn, or why none moves. None if nothing is amiss."""
    proposal = Proposal(rule="", trouble=_TROUBLE, workload=skew.workload.ref)
    fullest_first = sorted(skew.staying, key=lambda node: (-skew.count_on(node), node))
    ranked: list[tuple[int, Candidate]] = []
    refusals: list[Refusal] = []
    for node in islice(filter(skew.surplus_on, fullest_first), _MOST_CANDIDATES):
        found = _surplus_on(node, skew, given)
        if isinstance(found, Refusal):
            refusals.append(found)
        else:
            ranked += enumerate(found, start=-skew.count_on(node))
        if len(refusals) == _MOST_REFUSED and not ranked:
            break
    refusal = _check_calm(skew, given.context) if ranked else next(iter(refusals), None)
    if refusal is not None:
        return replace(proposal, refusal=replace(refusal, scope=Scope.WORKLOAD))
    candidates = tuple(candidate for _, candidate in sorted(ranked, key=lambda pair: pair[0])[:_MOST_CANDIDATES])
    return replace(proposal, candidates=candidates, max_victims=len(candidates)) if candidates else None


def _surplus_on(node: str, skew: ReplicaSkew, given: RuleInput) -> list[Candidate] | Refusal:
    """Return the pods that should leave a node. The oldest go first, since a drain's may be too young."""
    context = given.context
    takers = _without(skew.lacking, skew.no_evener(node)).open
    pods = [pod for pod in skew.staying[node] if may_propose(pod, given)] if takers.any() else []
    pods.sort(key=lambda pod: (context.view.origin_of(pod.uid) is not None, pod.created_at, pod.name))
    if not pods or not (takers := _without(takers, _unwanted(pods[0], skew, given)).open).any():
        return []
    reason = _describe(node, skew, given)
    candidates = [
        optional_candidate(pod, reason, given).noting(evens_out=True, adds_redundancy=skew.is_concentrated)
        for pod in pods
    ]
    if not (left := _without(takers, _ruled_out(candidates[0], skew, given))).open.any():
        whys = ", ".join(f"{nodes} {why}" for why, nodes in left.reasons.items())
        return Refusal(NO_USEFUL_MOVE, f"{reason}, but the emptier nodes are left alone: {whys}")
    movable = (candidate for candidate in candidates if _find_protection(candidate, context) is None)
    surplus = [*islice(movable, min(skew.surplus_on(node), _MOST_CANDIDATES))]
    return surplus or _find_protection(candidates[0], context) or []


def _describe(node: str, skew: ReplicaSkew, given: RuleInput) -> str:
    pods = f"of the {skew.total} pods of {skew.workload.ref}"
    if skew.count_on(node) > skew.share:
        return f"{node} runs {skew.count_on(node)} {pods}; an even share is {skew.share}"
    return f"zone {given.cluster.nodes[node].labels[ZONE]} runs {skew.count_in_zone(node)} {pods}"


def _without(nodes: Mask, rejections: Iterable[RejectedNodes]) -> RemainingNodes:
    left = RemainingNodes(nodes)
    for rejected in rejections:
        left.close(rejected.rows, rejected.reason)
        if not left.open.any():
            break
    return left


def _unwanted(pod: Pod, skew: ReplicaSkew, given: RuleInput) -> Iterator[RejectedNodes]:
    """Yield the nodes that a pod has good reason to avoid, so that there is nothing to report."""
    view = given.context.view
    occupancy = given.occupancy
    replacement = given.context.replacements.of(pod)
    if given.analysis is not None and (own := given.analysis.contention.headroom_of(pod.node or "")) is not None:
        seen = given.analysis.contention
        places = view.memo((_unwanted, id(seen)), lambda: (seen, occupancy.rows.places_in(seen.saturation.row)))[1]
        headroom = np.append(seen.headroom, np.nan)[places]
        if skew.is_concentrated:
            yield RejectedNodes(AT_RISK, headroom < given.policy.buoyancy.filter_below + NOISE)
        else:
            yield RejectedNodes(BUSIER, headroom < own - NOISE)
    yield from nodes_of_other_platforms(pod, occupancy)
    # The terms of other pods take a pass over the cluster, and are left to the verdict.
    for aim in DECLARED_AIMS if replacement.constraints.preferences else DECLARED_AIMS[:1]:
        cost = view.memo((_unwanted, pod.owner, aim), partial(aim.cost, replacement, occupancy))
        yield RejectedNodes(aim.name, cost > cost[occupancy.row_of(pod)])
    fit = partial(run_predicates, replacement, occupancy, among=~occupancy.rows.named(()))
    yield RejectedNodes("infeasible", ~view.memo((_unwanted, pod.owner), fit).open)


def _ruled_out(candidate: Candidate, skew: ReplicaSkew, given: RuleInput) -> Iterator[RejectedNodes]:
    yield from nodes_kept_empty(candidate.pod, given.context, given.occupancy)
    yield from nodes_passed_over_again(skew, candidate.node, given.context)
    for reason, names in ruled_out_by_history(candidate, given.context):
        yield RejectedNodes(reason, given.occupancy.rows.named(names))


def _find_protection(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Return what keeps a pod from surging for longer than a few minutes."""
    obstacle = find_obstacle(candidate, context)
    if obstacle is not None and obstacle.kind is not ObstacleKind.BUSY:
        message = with_advice(_ONLY_SURGES, f"its replacement cannot start first: {obstacle.message}")
        return Refusal(NEEDS_SURGE, message, no_surge=obstacle)
    return next(filter(None, (check.run(candidate, context) for check in _PROTECTING)), None)


def _check_calm(skew: ReplicaSkew, context: EvictionContext) -> Refusal | None:
    """Wait while a drain or an outage is about to move the workload's pods anyway."""
    view = context.view
    for node in skew.staying:
        if node in view.unusable and node not in view.left_out:
            why = f"{node} is {view.unusable[node]}, and its pods of {skew.workload.ref} may yet fill the emptier nodes"
            return Refusal(NO_USEFUL_MOVE, why)
    return None


def _check_start(candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
    context = forecast.context
    if 2 * len(context.kept_records) >= context.policy.eviction.max_records:
        return Refusal(RECORD_KEEPING, "half of eviction.maxRecords is kept for more urgent moves", Scope.CLUSTER)
    if _has_open_wave(candidate, context):
        # Overlapping waves would never give the workload's urgent moves a turn.
        return Refusal(IN_FLIGHT, f"the last wave of {candidate.workload} has not ended", Scope.WORKLOAD)
    return None if candidate.surge else Refusal(NEEDS_SURGE, _ONLY_SURGES)


def _has_open_wave(candidate: Candidate, context: EvictionContext) -> bool:
    return any(record.surging for record in context.view.workload_records(candidate.workload))


def _pile_of(candidate: Candidate, forecast: ClusterForecast) -> ReplicaSkew | None:
    context = forecast.context
    workload = forecast.context.workload(candidate)
    if workload is None:
        return None
    return forecast.memo(
        (ReplicaSkew, workload.ref),
        lambda: ReplicaSkew(workload, candidate.pod, context=context, occupancy=forecast.occupancy),
    )


def _is_needed(candidate: Candidate, forecast: ClusterForecast) -> bool:
    skew = _pile_of(candidate, forecast)
    return skew is not None and skew.surplus_on(candidate.node) > 0


def _useless(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    yield from _lastingly_useless(candidate, forecast)
    yield RejectedNodes("where a first pod has yet to start", forecast.occupancy.rows.named(_on_trial(forecast)))
    skew = _pile_of(candidate, forecast)
    if skew is not None and _has_taker_in_another_zone(candidate, skew, forecast):
        # If that taker has to wait for a moment, a move within the zone would only be followed by a second one.
        yield RejectedNodes("in the pod's zone, while another zone can take it", skew.zone_of(candidate.node))


def _lastingly_useless(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    skew = _pile_of(candidate, forecast)
    if skew is not None:
        yield from skew.no_evener(candidate.node)
        yield from nodes_passed_over_again(skew, candidate.node, forecast.context)
    yield from nodes_kept_empty(candidate.pod, forecast.context, forecast.occupancy)
    # Placement by load has often put a concentrated workload on the idlest node, so any safe node must do.
    yield from (nodes_at_risk if candidate.adds_redundancy else busier_nodes)(candidate, forecast)
    if _has_open_wave(candidate, forecast.context):
        # The move has passed kube-scheduler's scores, and bound replacements would now count twice.
        return
    no_better = worse_to_scheduler(candidate, forecast)
    if skew is None or not _is_piled_by_load(candidate, skew, forecast, preferred=~no_better.rows):
        yield no_better


def _is_steered_apart(candidate: Candidate, forecast: ClusterForecast) -> bool:
    """Return whether a move is for redundancy, and Bayplan rather than kube-scheduler chooses its node."""
    return candidate.adds_redundancy and forecast.context.is_reserved(candidate.pod)


def _is_piled_by_load(candidate: Candidate, skew: ReplicaSkew, forecast: ClusterForecast, *, preferred: Mask) -> bool:
    """Return whether kube-scheduler alone would spread the workload, but onto a node that is at risk.

    Any safe node may then stand in for that one. `preferred` are the nodes that it scores above the pod's own.
    """
    if not _is_steered_apart(candidate, forecast):
        return False
    spreading = _without(preferred, skew.no_evener(candidate.node)).open
    return any((spreading & at_risk.rows).any() for at_risk in nodes_at_risk(candidate, forecast))


def _has_taker_in_another_zone(candidate: Candidate, skew: ReplicaSkew, forecast: ClusterForecast) -> bool:
    """Return whether a node of an emptier zone can take the pod, now or once its first pod has started."""
    if not _is_steered_apart(candidate, forecast) or _has_open_wave(candidate, forecast.context):
        return False
    elsewhere = skew.in_emptier_zones(candidate.node)
    if not elsewhere.any():
        return False
    # It takes the whole verdict to tell: waiting for a node that never qualifies would keep the pile on one node.
    patient = replace(candidate, gain=gain_in_evenness(_lastingly_useless, _is_needed))
    takers = (destination.node for destination in search_destinations(patient, forecast).ranked)
    return any(elsewhere[forecast.occupancy.rows.row[node]] for node in takers)


def _on_trial(forecast: ClusterForecast) -> set[str]:
    """Return the nodes that await their first pod. One that has come back broken must not fail a whole wave."""
    context = forecast.context
    records = recent_evenings(context)
    awaited = {record.destination or "" for record in records if record.surging}
    awaited |= {victim.destination or "" for victim in context.victims if victim.candidate.evens_out}
    return awaited - {record.verification.node or record.destination or "" for record in records if not record.surging}
