"""The buoyancy rule: on a saturated node, evict the largest consumer of the most contended resource.

1. Find the nodes that have been short of headroom for `buoyancy.descheduleAfter`.
2. Refuse them all if there is too little history, or if too few of the cluster's nodes are measured.
3. Refuse a node if an eviction might not help it, for example because its last eviction is not yet measured.
4. Rank the node's pods by their use of the resource, and work out how much load must leave. For CPU, mark those whose
   move would help no pod that waits (`cpu_gains.py`).
5. Among the pods that would relieve the node on their own, prefer those that leave soon and are cheap to move.

The result is a proposal for each node: a list of pods in the order in which to try them. `eviction/choosing.py` takes
the first that passes the safety checks, so this rule may list protected pods too.

The rule looks only at headroom. It never evicts a pod because another pod on the node breaches an objective, as the
breach may come from a bad release or a slow backend.

The second busiest resource is never tried, because relieving it would not raise the node's headroom.
"""

import math
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import takewhile
from typing import Final, NamedTuple

from policies.buoyancy.departed_load import patience_for, split_by_grace
from policies.buoyancy.saturation import below, coverage, round_to_tolerance
from policies.eviction.placeholders import looks_like_placeholder
from policies.model.policy import Policy, memory_rules, move_cost
from policies.model.rules.expected_overload import ExpectedOverloadRule
from policies.model.rules.load import BUOYANCY
from policies.model.signals import ResourceSignal
from policies.objectives.evaluation import slack_by_pod
from policies.rules.analysis import (
    SignalAnalysis,
    apply_fall_back,
    build_candidate,
    check_memory_known,
    use_without_pressure,
)
from policies.rules.load.cpu_gains import check_last_move_helped, is_judged_by_waits, with_gains
from policies.rules.load.throttling import OWN_LIMIT, explain_pressure
from policies.rules.load.wording import describe_lasting_overload, describe_load, describe_usage
from policies.values.evictions import Candidate, Overload, Proposal, Refusal, Scope
from policies.values.formatting import format_count, format_duration, format_share
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY

_FRESH_SAMPLES: Final = "fresh-samples"
"""No sample shows the effect of the node's last eviction yet.

What to do: Wait.
"""
_STILL_TERMINATING: Final = "still-terminating"
"""An evicted pod is still running, so other pods with a long grace period stay.

What to do: Wait.
"""
NO_CANDIDATE: Final = "no-candidate"
"""No pod that could help has a fresh measurement of the node's busiest resource.

What to do: Run `bayplan doctor`.
"""
NO_HISTORY: Final = "no-history"
"""There are too few samples to tell whether the problem lasts. That is normal for a few minutes after a start without
Prometheus.

What to do: Wait.
"""
THIN_COVERAGE: Final = "coverage"
"""The share of fully measured nodes is below `signals.minCoverage`.

What to do: Run `bayplan policy check --live` to see which metrics are missing.
"""
# The most pressure that we expect to vanish with each unit of use. High pressure on a node that is barely busy comes
# from CPU limits or bursts, and a small eviction would not end it. The number is arbitrary.
_STEEPEST_PRESSURE: Final = 1.5
_IDLE_SCORE: Final = 0.005


class _Trouble(NamedTuple):
    """A resource that a node is short of."""

    node: str
    resource: str
    summary: str  # the first sentence of each reason, such as "node-1's CPU was full for 3 min"
    rise: float = 0.0  # how much the score is expected to grow before a move takes effect


def propose(analysis: SignalAnalysis) -> tuple[Proposal, ...]:
    """Return the proposals for the saturated nodes, sorted by node name.

    Additive resources are left to the rule `expectedOverload` if the policy enables it.
    """
    rules = analysis.policy.rules.values()
    other_rule_enabled = any(isinstance(rule, ExpectedOverloadRule) and rule.enabled for rule in rules)
    return propose_for(analysis, lambda resource: not (other_rule_enabled and resource.additive), cheapest_first=True)


def propose_for(
    analysis: SignalAnalysis, wanted: Callable[[ResourceSignal], bool], *, cheapest_first: bool
) -> tuple[Proposal, ...]:
    """Return the proposals for the nodes whose most contended resource is `wanted`, with the largest pods first."""
    saturated = _saturated_nodes(analysis, wanted)
    if not analysis.contention.remembers:
        return tuple(_refused(analysis, node, _no_history(analysis)) for node in saturated)
    if not saturated:
        return ()
    if (refusal := _check_coverage(analysis)) is not None:
        return tuple(_refused(analysis, node, refusal) for node in saturated)
    slack = slack_by_pod(analysis.objectives)
    proposals: list[Proposal] = []
    for node, resource in saturated.items():
        trouble = _Trouble(node, resource, describe_lasting_overload(analysis, node, resource))
        proposal = _propose_for_node(analysis, trouble, slack, cheapest_first=cheapest_first)
        proposals.extend(without_slow_followers(analysis, proposal, resource))
    return tuple(proposals)


def relieve(analysis: SignalAnalysis, node: str, resource: str, *, since: str, rise: float) -> Proposal:
    """Return the proposal for one resource of a node, whose score is expected to `rise` before a move takes effect."""
    if (refusal := _check_coverage(analysis)) is not None:
        return _refused(analysis, node, refusal, resource)
    summary = f"{describe_load(analysis, node, resource)} {since}"
    return _propose_for_node(analysis, _Trouble(node, resource, summary, rise), {}, cheapest_first=True)


def blind_spot(analysis: SignalAnalysis, *, ignoring: Container[str] = ()) -> Refusal | None:
    """Return why the buoyancy rule is unable to evaluate the cluster, or None if it is able to.

    The nodes in `ignoring` do not count for the share of measured nodes.
    """
    if not analysis.policy.signals.resources:
        return None
    return _check_coverage(analysis, ignoring) if analysis.contention.remembers else _no_history(analysis)


def _saturated_nodes(analysis: SignalAnalysis, wanted: Callable[[ResourceSignal], bool]) -> dict[str, str]:
    """Return the most contended resource of each saturated node, sorted by node name."""
    contention = analysis.contention
    signals = analysis.policy.signals.resources
    # With too little history, no overload is known to have lasted. We then take the nodes that are saturated right
    # now, so that each of them gets a refusal that says why nothing happens.
    nodes = contention.saturated if contention.remembers else contention.saturated_now
    has_own_rule = MEMORY if memory_rules(analysis.policy) else None
    contested = {node: contention.contested_on(node) or "" for node in nodes if node not in analysis.passed_over}
    return {
        node: resource
        for node, resource in sorted(contested.items())
        if resource != has_own_rule and wanted(signals[resource])
    }


def _check_coverage(analysis: SignalAnalysis, ignoring: Container[str] = ()) -> Refusal | None:
    """Refuse all proposals if too few nodes are measured, since a node may then only appear to be idle."""
    nodes = analysis.cluster.nodes
    signals = analysis.policy.signals
    measurable = analysis.saturation.row
    ready = [name for name in measurable if nodes[name].ready and not nodes[name].terminating and name not in ignoring]
    share = coverage(analysis.saturation, among=ready)
    if not below(share, signals.min_coverage):
        return None
    message = (
        f"only {format_share(share)} of {len(ready)} Ready nodes have fresh signals, "
        f"but signals.minCoverage is {format_share(signals.min_coverage)}"
    )
    return Refusal(THIN_COVERAGE, message, Scope.CLUSTER)


def _propose_for_node(
    analysis: SignalAnalysis, trouble: _Trouble, slack: Mapping[str, float], *, cheapest_first: bool
) -> Proposal:
    """Return one node's pods in the order in which to try them, or why none of them should go."""
    scores = analysis.pod_scores.get(trouble.resource, {})
    measured = [pod for pod in analysis.bound_pods.on(trouble.node) if str(pod) in scores]
    if (refusal := _check_node(analysis, trouble, measured)) is not None:
        return _refused(analysis, trouble.node, refusal, trouble.resource)
    ranked = _largest_first(analysis, trouble, measured, slack)
    if trouble.resource == CPU and is_judged_by_waits(analysis):
        ranked = with_gains(analysis, trouble.node, ranked)
    eviction = analysis.policy.eviction
    has_minimum = eviction.net_gain != "off" and eviction.min_relief > 0
    # A policy may ask for no minimum of relief. A cheap pod then goes first only if it removes the whole excess, or
    # else the cheapest pod would always go, however small it is.
    overload = _overload(analysis, trouble, ranked, share=eviction.min_relief if has_minimum else 1)
    candidates = _order_to_try(analysis, trouble, overload, cheapest_first=cheapest_first)
    return Proposal(
        rule=BUOYANCY,
        trouble=describe_load(analysis, trouble.node, trouble.resource),
        node=trouble.node,
        candidates=candidates,
        overload=overload if has_minimum else None,
    )


def _check_node(analysis: SignalAnalysis, trouble: _Trouble, measured: Sequence[Pod]) -> Refusal | None:
    """Return the first reason to evict nothing from a saturated node."""
    node = trouble.node
    resource = trouble.resource
    return (
        _check_fresh_sample(analysis, node, resource)
        or check_memory_known(analysis, [node])
        or _check_pods_measured(node, resource, measured)
        or (_check_throttling(analysis, node) or check_last_move_helped(analysis, node) if resource == CPU else None)
    )


def _largest_first(
    analysis: SignalAnalysis, trouble: _Trouble, pods: Sequence[Pod], slack: Mapping[str, float]
) -> tuple[Candidate, ...]:
    """Return a candidate for each pod, sorted by its use of the contended resource."""
    scores = analysis.pod_scores[trouble.resource]
    ranked = sorted(pods, key=lambda pod: _sort_key(pod, score=scores[str(pod)], slack=slack.get(pod.uid)))
    return tuple(
        build_candidate(
            analysis,
            pod,
            rule=BUOYANCY,
            reason=f"{trouble.summary}. This pod {describe_usage(analysis, pod, trouble.resource)}",
            slack=slack.get(pod.uid),
        )
        for pod in ranked
    )


def _order_to_try(
    analysis: SignalAnalysis, trouble: _Trouble, overload: Overload, *, cheapest_first: bool
) -> tuple[Candidate, ...]:
    """Reorder the node's pods, which arrive largest first. A later sort outweighs an earlier one."""
    candidates = _without_placeholders(overload.pods, analysis.pod_scores[trouble.resource])
    candidates = _note_backups(candidates, overload)
    if cheapest_first:
        candidates = _cheapest_first(candidates, overload, analysis.policy)
    allowed = apply_fall_back(candidates, analysis.policy)
    return _soonest_first(analysis, trouble, allowed, overload=overload)


def _soonest_first(
    analysis: SignalAnalysis, trouble: _Trouble, candidates: Sequence[Candidate], *, overload: Overload
) -> tuple[Candidate, ...]:
    """Put the pods that leave soon first, among those that would relieve the node on their own."""
    enough = [*takewhile(overload.suffices, candidates)]
    first, rest = split_by_grace(enough, trouble.resource, policy=analysis.policy)
    return (*first, *rest, *candidates[len(enough) :])


def without_slow_followers(analysis: SignalAnalysis, proposal: Proposal, resource: str) -> Iterator[Proposal]:
    """Hold back the pods with a long grace period while a pod that was evicted from the node is still running.

    That pod keeps the node saturated until it ends. Every cycle would otherwise evict one more slow pod, and none of
    these evictions would bring relief any sooner.
    """
    record = analysis.evictions.terminating.get(proposal.node or "")
    patience = patience_for(resource)
    soon = tuple(candidate for candidate in proposal.candidates if candidate.pod.grace_seconds <= patience)
    if record is None or len(soon) == len(proposal.candidates):
        yield proposal
        return
    seconds_left = record.gone_by - analysis.cluster.now
    if seconds_left <= patience:
        yield proposal
        return
    if soon:
        yield replace(proposal, candidates=soon)
    message = (
        f"{record.namespace}/{record.pod} was evicted but may run for another {format_duration(seconds_left)}; "
        f"until it has gone, no pod with a grace period above {format_duration(patience)} follows it"
    )
    yield replace(proposal, candidates=(), overload=None, refusal=Refusal(_STILL_TERMINATING, message, Scope.NODE))


def _note_backups(candidates: list[Candidate], overload: Overload) -> list[Candidate]:
    """Mark the moves that are only a backup, because a surge that is under way would relieve the node too.

    In a surge, the old pod runs until its replacement is Ready. A backup must not hold up that surge.
    """
    surging = [candidate for candidate in overload.pods if candidate.pod.detached is not None]
    if not surging:
        return candidates
    smallest = min(surging, key=overload.share)
    return [
        candidate.noting(is_backup=overload.suffices(smallest) or overload.share(smallest) >= overload.share(candidate))
        for candidate in candidates
    ]


def _cheapest_first(candidates: Sequence[Candidate], overload: Overload, policy: Policy) -> list[Candidate]:
    """Sort candidates by `eviction.moveCost`, cheapest first.

    Candidates arrive largest first and keep that order at equal cost. Pods that are too small to relieve the node on
    their own are not sorted, and stay at the end.
    """
    enough = [*takewhile(overload.suffices, candidates)]
    too_small = candidates[len(enough) :]
    costs = {candidate.pod.uid: move_cost(candidate.pod, policy) for candidate in enough}

    def with_reason(candidate: Candidate) -> Candidate:
        largest = enough[0].pod
        if costs[candidate.pod.uid] < costs[largest.uid]:
            return replace(candidate, reason=f"{candidate.reason}; it costs less to move than {largest}")
        return candidate

    by_cost = sorted(map(with_reason, enough), key=lambda candidate: costs[candidate.pod.uid])
    return [*by_cost, *too_small]


def _without_placeholders(candidates: Sequence[Candidate], scores: Mapping[str, float]) -> list[Candidate]:
    """Leave out the idle pods that only hold room for others, since their eviction would relieve nothing."""

    def only_holds_room(pod: Pod) -> bool:
        idle = pod.pauses or scores[str(pod)] < _IDLE_SCORE
        return idle and looks_like_placeholder(pod)

    return [candidate for candidate in candidates if not only_holds_room(candidate.pod)]


def _overload(analysis: SignalAnalysis, trouble: _Trouble, ranked: tuple[Candidate, ...], *, share: float) -> Overload:
    """Return an `Overload` that says how much load an eviction must remove from the node.

    `share` is the fraction of the excess load that must go. Pressure counts only while usage is above a threshold, and
    is assumed to fall linearly to 0 as usage falls to that threshold. If a resource cannot be summed across pods, its
    pod scores only show which pods stand out. A victim's score must then also be at least `share` of the highest pod
    score.
    """
    node = trouble.node
    resource = trouble.resource
    policy = analysis.policy
    scores = analysis.pod_scores[resource]
    additive = policy.signals.resources[resource].additive
    score = analysis.contention.scores_on(node)[resource] + trouble.rise
    over_limit = score - (1.0 - policy.buoyancy.deschedule_below)
    # A policy may put the limit above 100%. The excess is then counted from 100%, or else a pod would seem to be enough
    # although the node stays full without it.
    gap = max(over_limit, score - 1.0)
    pressure, over_gate = analysis.contention.pressure_on(node, resource)
    slope = min(_STEEPEST_PRESSURE, pressure / over_gate) if additive and over_gate > 0 else 0.0
    needed = min(over_limit, share * gap) if additive else share * max(over_limit, scores[str(ranked[0].pod)])
    return Overload(
        resource=resource,
        additive=additive,
        score=score,
        gap=gap,
        needed=needed,
        pressure=pressure,
        leverage=1.0 + slope,
        pods=ranked,
        unmeasured=tuple(pod for pod in analysis.bound_pods.on(node) if str(pod) not in scores),
    )


def _sort_key(pod: Pod, *, score: float, slack: float | None) -> tuple[float, float, int, str]:
    """Sort by pod score, largest first; then by average slack, lowest first and unknown last; then by priority."""
    return -round_to_tolerance(score), math.inf if slack is None else slack, pod.priority, str(pod)


def _refused(analysis: SignalAnalysis, node: str, refusal: Refusal, resource: str | None = None) -> Proposal:
    resource = resource or analysis.contention.contested_on(node) or ""
    return Proposal(rule=BUOYANCY, trouble=describe_load(analysis, node, resource), node=node, refusal=refusal)


def _check_fresh_sample(analysis: SignalAnalysis, node: str, resource: str) -> Refusal | None:
    """Refuse until the node has a sample newer than its last eviction, so that the effect is measured first."""
    evicted = analysis.evictions.last_by_node.get(node)
    sampled = analysis.contention.sampled_at(node, resource)
    if evicted is None or (sampled is not None and sampled > evicted):
        return None
    lag = "of unknown age" if sampled is None else f"{format_duration(evicted - sampled)} older than the last eviction"
    message = f"the newest {resource} sample of {node} is {lag}; waiting for a newer one"
    return Refusal(_FRESH_SAMPLES, message, Scope.NODE)


def _check_throttling(analysis: SignalAnalysis, node: str) -> Refusal | None:
    """Refuse if the node may only look saturated because its pods run into their own CPU limits.

    The kernel counts throttled time as pressure, but such a pod would be throttled on any other node too.
    """
    if (use := use_without_pressure(analysis, node)) is None:
        return None
    if (cause := explain_pressure(analysis, node)) is None:
        return None
    return Refusal(OWN_LIMIT, f"{node} uses only {format_share(use)} of its CPU, and {cause}", Scope.NODE)


def _check_pods_measured(node: str, resource: str, measured: Sequence[Pod]) -> Refusal | None:
    if measured:
        return None
    message = f"no pod on {node} has a fresh, verified measurement of {resource}"
    return Refusal(NO_CANDIDATE, message, Scope.NODE)


def _no_history(analysis: SignalAnalysis) -> Refusal:
    wanted = analysis.policy.buoyancy.deschedule_after
    seen = len(analysis.saturation.times)
    message = f"not enough history: need {format_duration(wanted)}, have {format_count(seen, 'sample')}"
    return Refusal(NO_HISTORY, message, Scope.CLUSTER)
