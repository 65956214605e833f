"""The soft SLO rule: move a pod that keeps breaching its SLO, if its node could be the cause.

The node must be short of headroom, and the pod's sibling replicas must be healthy. Anything else is refused as "not a
placement problem", because a bad release breaches the SLO on every node.
"""

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from policies.buoyancy.saturation import above, below, round_to_tolerance
from policies.model.rules.load import SOFT_SLO
from policies.model.slos import Slo
from policies.rules.analysis import (
    SignalAnalysis,
    apply_fall_back,
    build_candidate,
    check_memory_known,
    examined_objectives,
    examines_misses_in,
)
from policies.rules.load.throttling import OWN_LIMIT, describe_throttling, describe_unknown_use
from policies.rules.slo.recent_latency import pods_getting_faster
from policies.rules.slo.replicas import lacks_another_resource
from policies.slo.evaluation import Objective, SloReading
from policies.values.evictions import Candidate, Proposal, Refusal, Scope
from policies.values.formatting import format_count, format_duration, format_headroom, format_share, format_slack

NAME: Final = SOFT_SLO
NOT_PLACEMENT: Final = "not-a-placement-problem"
MOST_NAMED: Final = 3
FEWEST_REPLICAS: Final = 3  # with fewer, a share is meaningless: one of two is already half


def propose(analysis: SignalAnalysis) -> tuple[Proposal, ...]:
    """Return the proposals for all SLOs, in the order in which the policy lists the SLOs and then by workload."""
    verified = (objective for objective in examined_objectives(analysis) if objective.verified)
    return tuple(proposal for objective in verified for proposal in _of_objective(analysis, objective))


def blind_spot(analysis: SignalAnalysis) -> Refusal | None:
    """Return a refusal if any SLO has too little history to be evaluated, otherwise None."""
    short = (objective.slo for objective in analysis.objectives if objective.verified and not objective.remembers)
    return next((_no_history(analysis, slo) for slo in short), None)


def _of_objective(analysis: SignalAnalysis, objective: Objective) -> Iterator[Proposal]:
    warming_up = pods_getting_faster(analysis, objective)
    for owner, readings in objective.breached().items():
        if not examines_misses_in(analysis, readings[0].pods[0].namespace):
            continue
        workload = analysis.bound_pods.workload(readings[0].pods[0])
        empty = Proposal(rule=NAME, trouble=f"{objective.slo.name} of {owner}", workload=workload)
        if not objective.remembers:
            yield replace(empty, refusal=_no_history(analysis, objective.slo))
            continue
        lasting = [reading for reading in readings if reading.breaching and reading.trouble]
        if analysis.policy.protects_services:  # the rule `objectives` has the others
            lasting = [
                one for one in lasting if any(lacks_another_resource(analysis, pod.node or "") for pod in one.pods)
            ]
        if not lasting:
            continue
        refusal = _whole_workload(analysis, objective.slo, readings)
        if refusal is not None:
            yield replace(empty, refusal=refusal)
            continue
        candidates = [candidate for reading in lasting for candidate in _candidates(analysis, objective.slo, reading)]
        if cold := [str(candidate.pod) for candidate in candidates if candidate.pod.uid in warming_up]:
            message = f"not a placement problem: a new pod is still warming up, which affects {_listed(cold)}"
            yield replace(empty, refusal=Refusal(NOT_PLACEMENT, message, Scope.POD))
        if warm := [candidate for candidate in candidates if candidate.pod.uid not in warming_up]:
            yield from _guarded(analysis, empty, warm)


def _whole_workload(analysis: SignalAnalysis, slo: Slo, readings: Sequence[SloReading]) -> Refusal | None:
    """Refuse if too many replicas breach at once, which points to a cause other than their nodes."""
    measured = [reading.average for reading in readings if reading.average is not None]
    breaching = sum(below(average, slo.evict_below) for average in measured)
    allowed = analysis.policy.eviction.max_breached_share
    if slo.per == "workload" or len(measured) < FEWEST_REPLICAS or not above(breaching / len(measured), allowed):
        return None
    message = (
        f"not a placement problem: {breaching} of {len(measured)} measured replicas breach {slo.name} at once "
        f"(eviction.maxBreachedShare is {format_share(allowed)})"
    )
    return Refusal(NOT_PLACEMENT, message, Scope.WORKLOAD)


def _candidates(analysis: SignalAnalysis, slo: Slo, reading: SloReading) -> Iterator[Candidate]:
    for pod in reading.pods:
        room = analysis.contention.headroom_of(pod.node or "")
        where = f"{pod.node} with {'unknown headroom' if room is None else format_headroom(room)}"
        reason = (
            f"{slo.name} is on average {format_slack(reading.average or 0.0)} "
            f"(evictBelow is {format_share(slo.evict_below)}), on {where}"
        )
        yield build_candidate(analysis, pod, rule=NAME, reason=reason, slack=reading.average)


def _guarded(analysis: SignalAnalysis, empty: Proposal, candidates: Sequence[Candidate]) -> Iterator[Proposal]:
    """Propose the pods that run on contended nodes, and refuse the other pods.

    Each refusal is yielded as a proposal without candidates, so that its pods cannot be chosen by mistake.
    """
    limit = analysis.policy.eviction.only_if_node_below
    if limit == "off":
        yield _proposal(analysis, empty, candidates)
        return
    if throttled := {one.pod.uid: words for one in candidates if (words := describe_throttling(analysis, one.pod))}:
        message = f"{_listed(throttled.values())}, as it would be on any node"
        yield replace(empty, refusal=Refusal(OWN_LIMIT, message, Scope.POD))
        candidates = [one for one in candidates if one.pod.uid not in throttled]
    rooms = {candidate.node: analysis.contention.headroom_of(candidate.node) for candidate in candidates}
    contended = [one for one in candidates if (room := rooms[one.node]) is not None and below(room, limit)]
    roomy = [one for one in candidates if (room := rooms[one.node]) is not None and not below(room, limit)]
    unknown = [one for one in candidates if rooms[one.node] is None]
    if unmeasured := {one.pod.uid: words for one in contended if (words := describe_unknown_use(analysis, one.pod))}:
        yield replace(empty, refusal=Refusal(OWN_LIMIT, next(iter(unmeasured.values())), Scope.POD))
        contended = [one for one in contended if one.pod.uid not in unmeasured]
    if contended:
        yield _proposal(analysis, empty, contended)
    if roomy:
        yield replace(empty, refusal=_not_placement(roomy, rooms, limit=limit))
    if unknown:
        yield replace(empty, refusal=_unknown_headroom(unknown))


def _proposal(analysis: SignalAnalysis, empty: Proposal, candidates: Iterable[Candidate]) -> Proposal:
    """Order candidates by average slack, then by their node's headroom (lowest first, unknown last), then by name.

    Replicas under a per-workload SLO share one average slack, so the node decides between them.
    """
    by_pod = {candidate.pod.uid: candidate for candidate in candidates}
    if (refusal := check_memory_known(analysis, (candidate.node for candidate in by_pod.values()))) is not None:
        return replace(empty, refusal=refusal)
    pods = [candidate.pod for candidate in sorted(by_pod.values(), key=_order)]
    chosen = apply_fall_back(pods, fall_back=analysis.policy.eviction.fall_back)
    return replace(empty, candidates=tuple(by_pod[pod.uid] for pod in chosen))


def _order(candidate: Candidate) -> tuple[float, float, str]:
    headroom = math.inf if candidate.headroom is None else candidate.headroom
    return round_to_tolerance(candidate.slack or 0.0), headroom, str(candidate.pod)


def _not_placement(roomy: Sequence[Candidate], rooms: Mapping[str, float | None], *, limit: float) -> Refusal:
    where = _listed(f"{one.pod} on {one.node} with {format_headroom(rooms[one.node] or 0.0)}" for one in roomy)
    message = f"not a placement problem: {where}; eviction.onlyIfNodeBelow is {format_share(limit)}"
    return Refusal(NOT_PLACEMENT, message, Scope.POD)


def _unknown_headroom(unknown: Sequence[Candidate]) -> Refusal:
    where = _listed(f"{one.pod} on {one.node}" for one in unknown)
    message = f"unknown headroom: {where}; cannot tell whether a move would help"
    return Refusal("unknown-headroom", message, Scope.POD)


def _listed(texts: Iterable[str]) -> str:
    """List the first few texts and count the rest, to keep events readable."""
    known = sorted(texts)
    more = len(known) - MOST_NAMED
    return ", ".join(known[:MOST_NAMED]) + (f" and {more} more" if more > 0 else "")


def _no_history(analysis: SignalAnalysis, slo: Slo) -> Refusal:
    seen = len(analysis.saturation.times)
    consecutive = analysis.policy.eviction.consecutive
    message = (
        f"not enough history: need {format_count(consecutive, 'evaluation')} in a row, "
        f"each averaged over {format_duration(slo.window)}, have {format_count(seen, 'evaluation')} in total"
    )
    return Refusal("no-history", message, Scope.CLUSTER)
