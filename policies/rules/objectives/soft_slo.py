"""The rule `soft-slo`: move a pod that keeps breaching its objective, if its node could be the cause.

For each objective and each workload that breaches it:

1. Keep the pods whose breach has lasted.
2. Refuse the workload if too many of its replicas breach at once. A bad release breaches the objective on every node.
3. Refuse the pods that are still warming up, or that run into their own CPU limit.
4. Propose the pods whose node is short of headroom, the worst breach first, and refuse the others.

The rule `objectives` in `missed_objectives.py` also acts on a missed objective. The two differ like this:

* This rule goes by fixed thresholds in the policy, such as `evictBelow` and `eviction.onlyIfNodeBelow`. That rule
  learns how much CPU use on a node each service tolerates.
* This rule moves only the pod that breaches. That rule may move a busy neighbour instead.
* This rule acts on a shortage of any resource. That rule deals with CPU load, and with nodes that are slow although
  they are not busy.

If both are in effect, this rule keeps only the pods whose node lacks something else, such as disk bandwidth.
"""

import math
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from policies.buoyancy.saturation import above, below, round_to_tolerance
from policies.model.rules.load import SOFT_SLO
from policies.model.slos import Slo
from policies.objectives.evaluation import Objective, ObjectiveReading
from policies.rules.analysis import (
    SignalAnalysis,
    apply_fall_back,
    build_candidate,
    check_memory_known,
    examined_objectives,
    examines_misses_in,
)
from policies.rules.load.throttling import OWN_LIMIT, describe_throttling, describe_unknown_use
from policies.rules.objectives.recent_latency import pods_getting_faster
from policies.rules.objectives.replicas import lacks_another_resource
from policies.values.evictions import Candidate, Proposal, Refusal, Scope
from policies.values.formatting import first_and_count, format_count, format_duration, format_share, format_slack
from policies.values.pods import Pod

_UNKNOWN_HEADROOM: Final = "unknown-headroom"
"""The node's load is unknown, so Bayplan cannot tell what a move would gain.

What to do: Run `bayplan doctor`.
"""
NOT_PLACEMENT: Final = "not-a-placement-problem"
"""A move would not fix the missed objective. For example, most replicas miss it, or the node is not busy.

What to do: Check the application's last release, its database and the network.
"""
MOST_NAMED: Final = 3
FEWEST_REPLICAS: Final = 3  # with fewer, a share is meaningless: one of two is already half


def propose(analysis: SignalAnalysis) -> tuple[Proposal, ...]:
    """Return the proposals for all objectives, in the order in which the policy lists them, and then by workload."""
    verified = (objective for objective in examined_objectives(analysis) if objective.verified)
    return tuple(proposal for objective in verified for proposal in _propose_for_objective(analysis, objective))


def blind_spot(analysis: SignalAnalysis) -> Refusal | None:
    """Return a refusal if any objective has too little history to be evaluated, otherwise None."""
    short = (objective.slo for objective in analysis.objectives if objective.verified and not objective.remembers)
    return next((_no_history(analysis, slo) for slo in short), None)


def _propose_for_objective(analysis: SignalAnalysis, objective: Objective) -> Iterator[Proposal]:
    """Yield the proposals for each workload that breaches one objective.

    A refusal is a proposal of its own without candidates, so that its pods cannot be chosen by mistake.
    """
    slo = objective.slo
    warming_up = pods_getting_faster(analysis, objective)
    for owner, readings in objective.breached().items():
        first_pod = readings[0].pods[0]
        if not examines_misses_in(analysis, first_pod.namespace):
            continue
        empty = Proposal(
            rule=SOFT_SLO, trouble=f"{slo.name} of {owner}", workload=analysis.bound_pods.workload(first_pod)
        )
        if objective.remembers:
            yield from _propose_for_workload(analysis, slo, readings, empty=empty, warming_up=warming_up)
        else:
            yield replace(empty, refusal=_no_history(analysis, slo))


def _propose_for_workload(
    analysis: SignalAnalysis,
    slo: Slo,
    readings: Sequence[ObjectiveReading],
    *,
    empty: Proposal,
    warming_up: Container[str],
) -> Iterator[Proposal]:
    """Yield copies of the `empty` proposal, each with either candidates or a refusal. `warming_up` holds pods' UIDs."""
    lasting = _lasting_breaches(analysis, readings)
    if not lasting:
        return
    if (refusal := _check_breached_share(analysis, slo, readings)) is not None:
        yield replace(empty, refusal=refusal)
        return
    candidates = [candidate for reading in lasting for candidate in _candidates(analysis, slo, reading)]
    # A new pod is often slow until its caches are filled. Its replacement would have to start all over again.
    if cold := [str(candidate.pod) for candidate in candidates if candidate.pod.uid in warming_up]:
        message = f"not a placement problem: a new pod is still warming up, which affects {_listed(cold)}"
        yield replace(empty, refusal=Refusal(NOT_PLACEMENT, message, Scope.POD))
    if warm := [candidate for candidate in candidates if candidate.pod.uid not in warming_up]:
        yield from _propose_if_node_is_cause(analysis, empty, warm)


def _lasting_breaches(analysis: SignalAnalysis, readings: Sequence[ObjectiveReading]) -> list[ObjectiveReading]:
    """Return the breaches that have lasted, without those that are left to the rule `objectives`."""
    lasting = [reading for reading in readings if reading.breaching and reading.trouble]
    if not analysis.policy.protects_services:
        return lasting
    return [
        reading for reading in lasting if any(lacks_another_resource(analysis, pod.node or "") for pod in reading.pods)
    ]


def _check_breached_share(analysis: SignalAnalysis, slo: Slo, readings: Sequence[ObjectiveReading]) -> Refusal | None:
    """Refuse if too many replicas breach at once, which points to a cause other than their nodes."""
    measured = [reading.average for reading in readings if reading.average is not None]
    breaching = sum(below(average, slo.evict_below) for average in measured)
    allowed = analysis.policy.eviction.max_breached_share
    # An objective of the whole workload has one value for all replicas, so it cannot tell how many are affected.
    if slo.per == "workload" or len(measured) < FEWEST_REPLICAS:
        return None
    if not above(breaching / len(measured), allowed):
        return None
    message = (
        f"not a placement problem: {breaching} of {len(measured)} measured replicas breach {slo.name} at once "
        f"(eviction.maxBreachedShare is {format_share(allowed)})"
    )
    return Refusal(NOT_PLACEMENT, message, Scope.WORKLOAD)


def _candidates(analysis: SignalAnalysis, slo: Slo, reading: ObjectiveReading) -> Iterator[Candidate]:
    for pod in reading.pods:
        room = analysis.contention.headroom_of(pod.node or "")
        wanted = f" (evictBelow is {format_slack(slo.evict_below)})" if slo.evict_below else ""
        where = _describe_node(pod.node or "", room)
        reason = f"{slo.name} is on average {format_slack(reading.average or 0.0)}{wanted}, on {where}"
        yield build_candidate(analysis, pod, rule=SOFT_SLO, reason=reason, slack=reading.average)


def _describe_node(node: str, headroom: float | None) -> str:
    if headroom is None:
        return f"{node}, whose load is not known"
    return f"{node} at {format_share(1 - headroom)} load"


def _propose_if_node_is_cause(
    analysis: SignalAnalysis, empty: Proposal, candidates: Sequence[Candidate]
) -> Iterator[Proposal]:
    """Propose the pods that run on contended nodes, and refuse the other pods."""
    limit = analysis.policy.eviction.only_if_node_below
    if limit == "off":
        yield _proposal(analysis, empty, candidates)
        return

    # A pod that runs into its own CPU limit takes that limit along, so a move would not make it faster.
    throttled, candidates = _set_aside(analysis, candidates, describe_throttling)
    if throttled:
        yield replace(empty, refusal=Refusal(OWN_LIMIT, f"{_listed(throttled)}, as it would be on any node", Scope.POD))

    nodes = {candidate.node for candidate in candidates}
    headroom = {node: room for node in nodes if (room := analysis.contention.headroom_of(node)) is not None}
    measured = [candidate for candidate in candidates if candidate.node in headroom]
    on_busy_nodes = [candidate for candidate in measured if below(headroom[candidate.node], limit)]
    # If a pod's own use is unknown, it may be throttled too. Eviction fails closed, so the pod stays.
    unmeasured, contended = _set_aside(analysis, on_busy_nodes, describe_unknown_use)
    if unmeasured:
        yield replace(empty, refusal=Refusal(OWN_LIMIT, unmeasured[0], Scope.POD))
    if contended:
        yield _proposal(analysis, empty, contended)
    if roomy := [candidate for candidate in measured if not below(headroom[candidate.node], limit)]:
        yield replace(empty, refusal=_not_placement(roomy, headroom, limit=limit))
    if unknown := [candidate for candidate in candidates if candidate.node not in headroom]:
        yield replace(empty, refusal=_unknown_headroom(unknown))


def _set_aside(
    analysis: SignalAnalysis, candidates: Sequence[Candidate], objection: Callable[[SignalAnalysis, Pod], str | None]
) -> tuple[list[str], list[Candidate]]:
    """Return the text of each objection to a pod's move, and the candidates to which there is none."""
    texts = {candidate.pod.uid: text for candidate in candidates if (text := objection(analysis, candidate.pod))}
    remaining = [candidate for candidate in candidates if candidate.pod.uid not in texts]
    return [*texts.values()], remaining


def _proposal(analysis: SignalAnalysis, empty: Proposal, candidates: Sequence[Candidate]) -> Proposal:
    """Order candidates by average slack, then by their node's headroom (lowest first, unknown last), then by name.

    Replicas under a per-workload objective share one average slack, so the node decides between them.
    """
    if (refusal := check_memory_known(analysis, (candidate.node for candidate in candidates))) is not None:
        return replace(empty, refusal=refusal)
    return replace(empty, candidates=apply_fall_back(sorted(candidates, key=_sort_key), analysis.policy))


def _sort_key(candidate: Candidate) -> tuple[float, float, str]:
    headroom = math.inf if candidate.headroom is None else candidate.headroom
    return round_to_tolerance(candidate.slack or 0.0), headroom, str(candidate.pod)


def _not_placement(roomy: Sequence[Candidate], headroom: Mapping[str, float], *, limit: float) -> Refusal:
    where = _listed(
        f"{candidate.pod} on {_describe_node(candidate.node, headroom[candidate.node])}" for candidate in roomy
    )
    threshold = f"pods move only off nodes above {format_share(1 - limit)} (eviction.onlyIfNodeBelow)"
    message = f"not a placement problem: {where}; {threshold}"
    return Refusal(NOT_PLACEMENT, message, Scope.POD)


def _unknown_headroom(unknown: Sequence[Candidate]) -> Refusal:
    where = _listed(f"{candidate.pod} on {candidate.node}" for candidate in unknown)
    message = f"the node's load is not known: {where}; cannot tell whether a move would help"
    return Refusal(_UNKNOWN_HEADROOM, message, Scope.POD)


def _listed(texts: Iterable[str]) -> str:
    """List the first few texts and count the rest, to keep events readable."""
    return first_and_count(sorted(texts), most=MOST_NAMED)


def _no_history(analysis: SignalAnalysis, slo: Slo) -> Refusal:
    seen = len(analysis.saturation.times)
    consecutive = analysis.policy.eviction.consecutive
    message = (
        f"not enough history: need {format_count(consecutive, 'evaluation')} in a row, "
        f"each averaged over {format_duration(slo.window)}, have {format_count(seen, 'evaluation')} in total"
    )
    return Refusal("no-history", message, Scope.CLUSTER)
