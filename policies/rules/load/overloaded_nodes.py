"""The buoyancy rule: on an oversubscribed node, evict the largest consumer of the most contended resource.

The rule looks only at headroom. It never evicts a pod because another pod on the node breaches an SLO, as the breach
may come from a bad release or a slow backend. It proposes protected pods too, and leaves it to the rails to refuse
them.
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
from policies.rules.analysis import (
    SignalAnalysis,
    apply_fall_back,
    build_candidate,
    check_memory_known,
    use_without_pressure,
)
from policies.rules.load.throttling import OWN_LIMIT, explain_pressure
from policies.scope import excluded_nodes, unmeasurable_kind
from policies.slo.evaluation import slack_by_pod
from policies.values.evictions import Candidate, Overload, Proposal, Refusal, Scope
from policies.values.formatting import format_count, format_duration, format_share
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY

NAME: Final = BUOYANCY
NO_CANDIDATE: Final = "no-candidate"
NO_HISTORY: Final = "no-history"
THIN_COVERAGE: Final = "coverage"
# Pressure lost per unit of use. Arbitrary: high pressure just above the gate comes from limits or bursts, and stays.
_STEEPEST_PRESSURE: Final = 1.5
_IDLE_SCORE: Final = 0.005


class _Trouble(NamedTuple):
    """A resource of a node. `since` ends the sentence about its score, and `rise` is added to that score."""

    node: str
    resource: str
    since: str
    rise: float = 0.0


def propose(analysis: SignalAnalysis) -> tuple[Proposal, ...]:
    """Return the proposals for the oversubscribed nodes, sorted by node name.

    Additive resources are left to the rule `expectedOverload` if the policy enables it.
    """
    replaced = any(isinstance(one, ExpectedOverloadRule) and one.enabled for one in analysis.policy.rules.values())
    return propose_for(analysis, lambda resource: not (replaced and resource.additive), cheapest_first=True)


def propose_for(
    analysis: SignalAnalysis, wanted: Callable[[ResourceSignal], bool], *, cheapest_first: bool
) -> tuple[Proposal, ...]:
    """Return the proposals for the nodes whose most contended resource is `wanted`, with the largest pods first."""
    contention = analysis.contention
    resources = analysis.policy.signals.resources
    hot = contention.oversubscribed if contention.remembers else contention.hot
    left_out = MEMORY if memory_rules(analysis.policy) else None  # it has a rule of its own
    contested = {node: contention.contested_on(node) or "" for node in hot if node not in analysis.passed_over}
    nodes = sorted(node for node, name in contested.items() if name != left_out and wanted(resources[name]))
    if not contention.remembers:
        return tuple(_refused(analysis, node, _no_history(analysis)) for node in nodes)
    thin = _thin_coverage(analysis) if nodes else None
    if thin is not None:
        return tuple(_refused(analysis, node, thin) for node in nodes)
    slack = slack_by_pod(analysis.objectives) if nodes else {}
    since = f"for {format_duration(analysis.policy.buoyancy.deschedule_after)}"
    proposals: list[Proposal] = []
    for node in nodes:
        proposal = _proposal(analysis, _Trouble(node, contested[node], since), slack, cheapest_first=cheapest_first)
        proposals.extend(without_slow_followers(analysis, proposal, contested[node]))
    return tuple(proposals)


def relieve(analysis: SignalAnalysis, node: str, resource: str, *, since: str, rise: float) -> Proposal:
    """Return the proposal for one resource of a node, whose score is expected to `rise` before a move takes effect."""
    if (thin := _thin_coverage(analysis)) is not None:
        return _refused(analysis, node, thin, resource)
    return _proposal(analysis, _Trouble(node, resource, since, rise), {}, cheapest_first=True)


def blind_spot(analysis: SignalAnalysis, *, ignoring: Container[str] = ()) -> Refusal | None:
    """Return why the buoyancy rule is unable to evaluate the cluster, or None if it is able to.

    The nodes in `ignoring` do not count for the share of measured nodes.
    """
    if not analysis.policy.signals.resources:
        return None
    return _thin_coverage(analysis, ignoring) if analysis.contention.remembers else _no_history(analysis)


def _thin_coverage(analysis: SignalAnalysis, ignoring: Container[str] = ()) -> Refusal | None:
    """Refuse all proposals if too few nodes are measured, since a node may then only appear to be idle."""
    nodes = analysis.cluster.nodes
    signals = analysis.policy.signals
    judged = analysis.saturation.row
    excluded = excluded_nodes(nodes, analysis.policy)
    counted = (name for name in nodes if name not in excluded) if signals.count_unmeasurable_nodes else judged
    names = [name for name in counted if nodes[name].ready and not nodes[name].terminating and name not in ignoring]
    share = coverage(analysis.saturation, among=names)
    wanted = signals.min_coverage
    if not below(share, wanted):
        return None
    message = (
        f"only {format_share(share)} of {len(names)} Ready nodes have fresh signals, "
        f"but signals.minCoverage is {format_share(wanted)}"
    )
    if kinds := sorted({kind for name in names if name not in judged and (kind := unmeasurable_kind(nodes[name]))}):
        message += f"; to leave out {' and '.join(kinds)} nodes, set signals.countUnmeasurableNodes: false"
    return Refusal(THIN_COVERAGE, message, Scope.CLUSTER)


def _proposal(
    analysis: SignalAnalysis, trouble: _Trouble, slack: Mapping[str, float], *, cheapest_first: bool
) -> Proposal:
    node = trouble.node
    resource = trouble.resource
    scores = analysis.pod_scores.get(resource, {})
    measured = [pod for pod in analysis.bound_pods.on(node) if str(pod) in scores]
    refusal = (
        _too_early(analysis, node, resource)
        or check_memory_known(analysis, [node])
        or _no_candidate(node, resource, measured)
    )
    refusal = refusal or (_own_limit(analysis, node) if resource == CPU else None)
    if refusal is not None:
        return _refused(analysis, node, refusal, resource)
    measured.sort(key=lambda pod: _order(pod, score=scores[str(pod)], slack=slack.get(pod.uid)))
    since = f"{_trouble(analysis, node, resource)} {trouble.since}"
    ranked = {
        pod.uid: build_candidate(
            analysis,
            pod,
            rule=NAME,
            reason=f"{since}; {pod} uses {format_share(scores[str(pod)])}",
            slack=slack.get(pod.uid),
        )
        for pod in measured
    }
    working = [pod for pod in measured if not _holds_room(pod, score=scores[str(pod)])]
    eviction = analysis.policy.eviction
    has_minimum = eviction.net_gain != "off" and eviction.min_relief > 0
    # Without a minimum, a cheap pod goes first only if it closes the whole gap.
    overload = _overload(analysis, trouble, (*ranked.values(),), share=eviction.min_relief if has_minimum else 1)
    ordered = _note_backups([ranked[pod.uid] for pod in working], overload)
    if cheapest_first:
        ordered = _cheapest_first(ordered, overload, analysis.policy)
    tried = apply_fall_back([one.pod for one in ordered], fall_back=eviction.fall_back)
    by_uid = {one.pod.uid: one for one in ordered}
    candidates = _soonest_first(analysis, trouble, [by_uid[pod.uid] for pod in tried], overload=overload)
    return Proposal(
        rule=NAME,
        trouble=_trouble(analysis, node, resource),
        node=node,
        candidates=candidates,
        overload=overload if has_minimum else None,
    )


def _soonest_first(
    analysis: SignalAnalysis, trouble: _Trouble, candidates: Sequence[Candidate], *, overload: Overload
) -> tuple[Candidate, ...]:
    """Put the pods that leave soon first, among those that would relieve the node on their own."""
    enough = [*takewhile(overload.suffices, candidates)]
    first, rest = split_by_grace(enough, trouble.resource, policy=analysis.policy)
    return (*first, *rest, *candidates[len(enough) :])


def without_slow_followers(analysis: SignalAnalysis, proposal: Proposal, resource: str) -> Iterator[Proposal]:
    """Refuse pods with a long grace period while an evicted one runs on, or they would all go without any relief."""
    record = analysis.evictions.terminating.get(proposal.node or "")
    patience = patience_for(resource)
    soon = tuple(one for one in proposal.candidates if one.pod.grace_seconds <= patience)
    if (
        record is None
        or (left := record.gone_by - analysis.cluster.now) <= patience
        or len(soon) == len(proposal.candidates)
    ):
        yield proposal
        return
    if soon:
        yield replace(proposal, candidates=soon)
    message = (
        f"{record.namespace}/{record.pod} was evicted but may run for another {format_duration(left)}; "
        f"until it has gone, no pod with a grace period above {format_duration(patience)} follows it"
    )
    yield replace(proposal, candidates=(), overload=None, refusal=Refusal("still-terminating", message, Scope.NODE))


def _note_backups(candidates: list[Candidate], overload: Overload) -> list[Candidate]:
    """Mark the moves that must not hold up the node's open surges, because those would relieve it too."""
    leaving = [one for one in overload.pods if one.pod.detached is not None]
    if not leaving:
        return candidates
    least = min(leaving, key=overload.share)
    return [
        one.noting(is_backup=overload.suffices(least) or overload.share(least) >= overload.share(one))
        for one in candidates
    ]


def _cheapest_first(candidates: Sequence[Candidate], overload: Overload, policy: Policy) -> list[Candidate]:
    """Sort candidates by `eviction.moveCost`, cheapest first.

    Candidates arrive largest first and keep that order at equal cost. Pods that are too small to relieve the node on
    their own are not sorted, and stay at the end.
    """
    enough = [*takewhile(overload.suffices, candidates)]
    costs = {one.pod.uid: move_cost(one.pod, policy) for one in enough}
    noted = [
        replace(one, reason=f"{one.reason}, and costs less to move than {enough[0].pod}")
        if costs[one.pod.uid] < costs[enough[0].pod.uid]
        else one
        for one in enough
    ]
    return [*sorted(noted, key=lambda one: costs[one.pod.uid]), *candidates[len(enough) :]]


def _holds_room(pod: Pod, *, score: float) -> bool:
    """Return whether a pod is a placeholder, whose eviction would relieve nothing."""
    idle = pod.pauses or score < _IDLE_SCORE
    return idle and looks_like_placeholder(pod)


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
    score = analysis.contention.scores_on(node)[resource]
    score += trouble.rise
    over_limit = score - (1.0 - policy.buoyancy.deschedule_below)
    gap = max(over_limit, score - 1.0)  # a limit above 100% must not let smaller pods qualify
    pressure, over_gate = analysis.contention.pressure_on(node, resource)
    slope = min(_STEEPEST_PRESSURE, pressure / over_gate) if additive and over_gate > 0 else 0.0
    return Overload(
        resource=resource,
        additive=additive,
        score=score,
        gap=gap,
        needed=min(over_limit, share * gap) if additive else share * max(over_limit, scores[str(ranked[0].pod)]),
        pressure=pressure,
        leverage=1.0 + slope,
        pods=ranked,
        unmeasured=tuple(pod for pod in analysis.bound_pods.on(node) if str(pod) not in scores),
    )


def _order(pod: Pod, *, score: float, slack: float | None) -> tuple[float, float, int, str]:
    """Sort by pod score, largest first; then by average slack, lowest first and unknown last; then by priority."""
    return -round_to_tolerance(score), math.inf if slack is None else slack, pod.priority, str(pod)


def _trouble(analysis: SignalAnalysis, node: str, resource: str) -> str:
    score = analysis.contention.scores_on(node)[resource]
    threshold = analysis.policy.buoyancy.deschedule_below
    signal = analysis.policy.signals.resources[resource]
    if signal.node_per == "allocatable" and not signal.zero:  # the share that `kubectl top` shows, not the score
        used = format_share(score * signal.full)
        limit = format_share((1 - threshold) * signal.full)
        return f"{node} is at {used} of its allocatable {resource} (limit {limit})"
    pressure, _ = analysis.contention.pressure_on(node, resource)
    kind = "pressure estimated from use" if node in analysis.saturation.by_use else "pressure"
    part = f"{format_share(pressure)} of it due to {kind}; " if round(pressure, 2) > 0 else ""
    return f"{node} is at {format_share(score)} of {resource} ({part}limit {format_share(1 - threshold)})"


def _refused(analysis: SignalAnalysis, node: str, refusal: Refusal, resource: str | None = None) -> Proposal:
    resource = resource or analysis.contention.contested_on(node) or ""
    return Proposal(rule=NAME, trouble=_trouble(analysis, node, resource), node=node, refusal=refusal)


def _too_early(analysis: SignalAnalysis, node: str, resource: str) -> Refusal | None:
    """Refuse until the node has a sample newer than its last eviction, so that the effect is measured first."""
    evicted = analysis.evictions.last_by_node.get(node)
    sampled = analysis.contention.sampled_at(node, resource)
    if evicted is None or (sampled is not None and sampled > evicted):
        return None
    lag = "of unknown age" if sampled is None else f"{format_duration(evicted - sampled)} older than the last eviction"
    message = f"the newest {resource} sample of {node} is {lag}; waiting for a newer one"
    return Refusal("fresh-samples", message, Scope.NODE)


def _own_limit(analysis: SignalAnalysis, node: str) -> Refusal | None:
    """Refuse if throttled time, which the kernel counts as pressure, may be all that overloads a node."""
    if (use := use_without_pressure(analysis, node)) is None or (cause := explain_pressure(analysis, node)) is None:
        return None
    return Refusal(OWN_LIMIT, f"{node} uses only {format_share(use)} of its CPU, and {cause}", Scope.NODE)


def _no_candidate(node: str, resource: str, measured: Sequence[Pod]) -> Refusal | None:
    if measured:
        return None
    message = f"no pod on {node} has a fresh, verified measurement of {resource}"
    return Refusal(NO_CANDIDATE, message, Scope.NODE)


def _no_history(analysis: SignalAnalysis) -> Refusal:
    wanted = analysis.policy.buoyancy.deschedule_after
    seen = len(analysis.saturation.times)
    message = f"not enough history: need {format_duration(wanted)}, have {format_count(seen, 'evaluation')}"
    return Refusal(NO_HISTORY, message, Scope.CLUSTER)
