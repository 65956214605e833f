"""Decides where an optional move may go: one that evens out requests, or meets a soft constraint better.

The aims of these moves are ranked. A move must improve its own aim, and may not worsen a higher one or break a hard
constraint, so the moves come to an end. The records keep them from reversing a move that was made for measured load.

Unless the destination is reserved, a pod moves only if all the nodes that kube-scheduler scores best are useful. Above
100 nodes it scores a sample, so a plain eviction also needs a 95% chance that the sample has such a node. A surge that
lands elsewhere is given back.
"""

from collections.abc import Callable, Iterator

import numpy as np

from policies.eviction.checks.pod import is_evictable_kind
from policies.eviction.forecast import ClusterForecast
from policies.eviction.landing import predict_scores, replacement_to_place
from policies.eviction.optional_history import ruled_out_by_history
from policies.eviction.steering import CERTAIN_ENOUGH
from policies.eviction.verdict.destinations import search_destinations
from policies.eviction.verdict.intents import UNSAFE_LANDING, ForecastGain, check_steering
from policies.feasibility import preferences
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Counts, Mask
from policies.feasibility.preferences import DECLARED_AIMS, DUPLICATES, Aim
from policies.feasibility.scheduler_scores import HOSTNAME, chance_to_score, score_nodes
from policies.feasibility.violations.affinity import nodes_that_break_affinity
from policies.feasibility.violations.base import is_movable
from policies.feasibility.violations.landing import possible_nodes
from policies.feasibility.violations.spread import nodes_that_break_spread
from policies.model.rules.soft import DuplicatesRule
from policies.rules.base import RuleInput
from policies.scope import next_scheduler
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.evictions import Action, Candidate, Gain, Refusal, Victim
from policies.values.pods import DEFAULT_SCHEDULER, Pod
from policies.values.signals import Floats
from policies.values.workload_kinds import traits_of

type NodeTest = Callable[[Candidate, ClusterForecast], Iterator[RejectedNodes]]


def may_propose(pod: Pod, given: RuleInput) -> bool:
    """Return whether a rule may propose an optional move of a pod.

    Its scheduler must be known to be kube-scheduler, since the scores of any other cannot be predicted. The pods of a
    closed node are left to consolidation.
    """
    if not is_evictable_kind(pod) or not is_movable(pod, given.occupancy) or pod.node in given.occupancy.view.closed:
        return False
    policy = given.policy
    scheduler = next_scheduler(pod, given.cluster)
    known = scheduler in (DEFAULT_SCHEDULER, SECOND_SCHEDULER, *policy.scope.scheduler_names)
    has_profile = any(profile.scheduler_name == scheduler for profile in policy.scheduler.profiles)
    return (known or has_profile) and given.covers(pod)


def optional_candidate(pod: Pod, reason: str, given: RuleInput, *, gain: Gain | None = None) -> Candidate:
    return given.candidate(pod, reason, gain=gain).noting(is_optional=True)


def gain_in(aim: Aim) -> ForecastGain:
    """Return the gain of a rule that improves one aim. kube-scheduler must also score the new node above the old."""

    def useless(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
        yield RejectedNodes(f"no better for {aim.name}", _cost_change(aim, candidate, forecast) >= 0)
        for higher in DECLARED_AIMS if aim is DUPLICATES else DECLARED_AIMS[: DECLARED_AIMS.index(aim)]:
            yield _worse_for(higher, candidate, forecast)
        yield worse_to_scheduler(candidate, forecast)
        yield from _harmful(candidate, forecast)

    return ForecastGain(by_node=_rank, rejects=useless, check_timing=_check_timing, check_landing=_check_landing)


def gain_in_evenness(useless: NodeTest, is_needed: Callable[[Candidate, ClusterForecast], bool]) -> ForecastGain:
    """Return the gain of a rule that evens out requests, which worsens no soft constraint."""

    def useless_or_worse(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
        yield from useless(candidate, forecast)
        rules = forecast.context.policy.rules.values()
        counts_duplicates = any(isinstance(rule, DuplicatesRule) and rule.enabled for rule in rules)
        for aim in (*DECLARED_AIMS, DUPLICATES) if counts_duplicates else DECLARED_AIMS:
            yield _worse_for(aim, candidate, forecast)
        yield from _harmful(candidate, forecast)

    return ForecastGain(
        by_node=_rank,
        rejects=useless_or_worse,
        is_needed=is_needed,
        check_timing=_check_timing,
        check_landing=_check_landing,
    )


def _cost_change(aim: Aim, candidate: Candidate, forecast: ClusterForecast) -> Counts:
    cost = aim.cost(forecast.replacements.of(candidate.pod), forecast.occupancy.without(forecast.departing))
    return np.asarray(cost - cost[forecast.occupancy.row_of(candidate.pod)])


def _worse_for(aim: Aim, candidate: Candidate, forecast: ClusterForecast) -> RejectedNodes:
    return RejectedNodes(f"worse for {aim.name}", _cost_change(aim, candidate, forecast) > 0)


def _harmful(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    pod = candidate.pod
    occupancy = forecast.occupancy
    replacement = forecast.replacements.of(pod)
    yield RejectedNodes("without room unless a pod is preempted", ~preferences.with_room(replacement, occupancy))
    yield from nodes_that_break_affinity(pod, replacement, occupancy)
    yield from nodes_that_break_spread(pod, replacement, occupancy)
    for reason, names in ruled_out_by_history(candidate, forecast.context):
        yield RejectedNodes(reason, occupancy.rows.named(names))


def _check_landing(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a move unless the extender will steer it, or kube-scheduler would choose a useful node by itself."""
    candidate = victim.candidate
    rows = forecast.occupancy.rows
    if victim.destination is None:  # `eviction.destination: off` does not apply
        return search_destinations(candidate, forecast).refusal()
    if forecast.context.is_reserved(candidate.pod):
        return check_steering(victim, forecast)
    if (refusal := _check_timing(candidate, forecast)) is not None:
        return refusal
    useful = rows.named(destination.node for destination in search_destinations(candidate, forecast).ranked)
    scores = predict_scores(candidate, forecast)
    others = np.where(useful, -1, scores)
    winners = useful & (scores > others.max())
    if not winners.any():
        why = f"kube-scheduler would not prefer {victim.destination} to {rows.nodes[int(others.argmax())].name}"
    elif not candidate.surge and chance_to_score(winners, scores >= 0) < CERTAIN_ENOUGH:
        why = f"kube-scheduler scores only a sample of the nodes, and may miss {victim.destination}"
    else:
        return None
    return _unsteered(why)


def _check_timing(candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
    """Refuse an eviction that is not steered, if the cycle's other evictions make its node unpredictable."""
    if candidate.surge or forecast.context.is_reserved(candidate.pod):
        return None
    others = (victim for victim in forecast.context.victims if victim.candidate.action is not Action.CLEAN_UP)
    if not any(_is_placed_late(candidate) or _may_land_anywhere(victim) for victim in others):
        return None
    return _unsteered("kube-scheduler's choice depends on this cycle's other evictions")


def _unsteered(why: str) -> Refusal:
    return Refusal(
        UNSAFE_LANDING,
        f"{why}; only the extender or the webhook can steer the replacement, with steering.reserveDestination",
    )


def _may_land_anywhere(victim: Victim) -> bool:
    """Return whether a victim's replacement may land elsewhere than the forecast expects, if only by a tie."""
    return not victim.candidate.is_optional or len(victim.alternatives) != 1 or _is_placed_late(victim.candidate)


def _is_placed_late(candidate: Candidate) -> bool:
    """Return whether a replacement may have to wait for the old pod's end. By then, other victims may have gone too."""
    # `predict_scheduling` in eviction/landing.py asks a similar question of the forecast, node by node. This test must
    # hold wherever the cycle's other victims land, so it looks only at the pod, and at no node.
    pod = candidate.pod
    repelled = any(term.topology_key != HOSTNAME for term in pod.constraints.anti_affinity)
    return bool(pod.grace_seconds) and not candidate.surge and (repelled or not traits_of(pod.owner).replaces_at_once)


def _rank(candidate: Candidate, forecast: ClusterForecast, _fits: Mask) -> Floats:
    """Rank the destinations as kube-scheduler would, so that the forecast expects the pod on the right one."""
    return (predict_scores(candidate, forecast) + 2).astype(np.float64)  # above 0 for every node


def worse_to_scheduler(candidate: Candidate, forecast: ClusterForecast) -> RejectedNodes:
    """Return the nodes that kube-scheduler would not score above the pod's own, if the pod were scheduled anew."""
    placing = replacement_to_place(candidate.pod, forecast)
    occupancy = forecast.occupancy
    possible = possible_nodes(candidate.pod, placing.pod, occupancy, surge=False)
    source = occupancy.row_of(candidate.pod)
    possible[source] = True
    scores = score_nodes(placing, occupancy, possible)
    return RejectedNodes("no better in kube-scheduler's scores", scores <= scores[source])
