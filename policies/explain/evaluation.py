"""Evaluates every rule and safety check for one pod, to find everything that prevents its eviction."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from itertools import chain
from typing import Final

from policies.buoyancy.assumed_load import full_capacity
from policies.buoyancy.saturation import Anchors
from policies.eviction.bystanders import check_relief
from policies.eviction.checks.evicts_first import EVICTS_FIRST, check_evicts_first
from policies.eviction.checks.order import CHECK_NAMED, PLAN_CHECKS, SAFETY_CHECKS, Reads, RefusalDuration, checks_for
from policies.eviction.checks.pod import check_vetoes, is_evictable_kind
from policies.eviction.checks.stateful import is_single
from policies.eviction.checks.surge import ask_for_obstacle, find_obstacle, why_evict_instead
from policies.eviction.checks.workload import JUST_MISPLACED, READY_FLOOR
from policies.eviction.choosing import choose
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast
from policies.eviction.verdict.judging import check_fit
from policies.eviction.verdict.surge_or_evict import find_protections
from policies.rules.analysis import (
    SignalAnalysis,
    analyse_signals,
    past_memory_failure,
    pods_to_size,
    with_memory,
    with_pod_use,
)
from policies.rules.ended_load import without_ended_load
from policies.rules.registry import RuleInput, rules_for, typical_candidate
from policies.values.evictions import Candidate, ObstacleKind, Proposal, Refusal, Victim
from policies.values.pods import Pod
from policies.values.resources import MEMORY
from policies.values.signals import Grid, NodeStanding, SignalHistory, Traces

NOT_PROPOSED: Final = "not-proposed"
"""No rule wants to move the pod.

What to do: Run `bayplan explain pod` with `-o wide` to see why.
"""
NOT_MEASURED: Final = "its node is not measured"
_MAY_LAST, _MAY_LAST_IN_PLANS = (
    tuple(check for check in checks if check.lasts or check.duration >= RefusalDuration.OPEN_ENDED)
    for checks in (SAFETY_CHECKS, PLAN_CHECKS)
)


@dataclass(frozen=True, kw_only=True, eq=False)
class EvictionCase:
    """The inputs for evaluating the eviction of one pod.

    `history` and `pod_use` cover only the nodes in `measured`. `standings` (node scores) and `use` (usage by resource
    and pod UID) are given only if the whole cluster was read, as the destination search needs every pod.
    `siblings_unknown` holds the UIDs of pods whose siblings were not read. `settled` holds, by rule, proposals that
    are reused instead of running the rule again. `past_memory` and `past_cpu` are None if they could not be read.
    `newest` holds the newest samples by node. With `room`, a pod that only has to wait must also fit on another node.
    """

    context: EvictionContext
    history: SignalHistory | None = None
    pod_use: Mapping[str, Grid] = field(default_factory=dict)
    measured: tuple[str, ...] = ()
    standings: Mapping[str, NodeStanding] | None = None
    use: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    siblings_unknown: frozenset[str] = frozenset()
    past_memory: Traces | None = field(default_factory=Traces)
    settled: Mapping[str, tuple[Proposal, ...]] = field(default_factory=dict)
    past_cpu: Traces | None = field(default_factory=Traces)
    pod_memory_failure: str | None = None
    newest: Mapping[str, SignalHistory] = field(default_factory=dict)
    pod_pressure: Traces = field(default_factory=Traces)
    room: ClusterForecast | None = None

    @cached_property
    def analysis(self) -> SignalAnalysis | None:
        """The signal analysis of the measured nodes; None without history."""
        if self.history is None:
            return None
        cluster = self.context.cluster
        cluster = replace(cluster, nodes={name: cluster.nodes[name] for name in self.measured})
        # Coverage is a property of all nodes, which a few of them do not show.
        signals = self.context.policy.signals.model_copy(update={"min_coverage": 0.0})
        policy = self.context.policy.model_copy(update={"signals": signals})
        seen = analyse_signals(cluster, self.history, records=self.context.records, policy=policy)
        seen = replace(seen, tolerances=self.context.tolerances)
        if MEMORY in self.pod_use and (wanted := pods_to_size(seen)) is not None:
            seen = with_memory(seen, wanted, self.pod_use[MEMORY], self.past_memory)
        seen = replace(
            seen,
            past_cpu=self.past_cpu,
            pod_pressure=self.pod_pressure,
            pod_memory_failure=self.pod_memory_failure,
            past_memory_failure=past_memory_failure(seen, self.past_memory),
        )
        return with_pod_use(seen, self.pod_use)

    def is_measured(self, node: str) -> bool:
        return self.analysis is not None and self.analysis.contention.headroom_of(node) is not None

    @cached_property
    def proposals(self) -> tuple[Proposal, ...]:
        given = RuleInput(self.context.cluster, self.context.policy, self.analysis, self.context)
        rules = rules_for(given.policy)
        found = (self.settled[rule.name] if rule.name in self.settled else rule.proposals(given) for rule in rules)
        proposals = chain.from_iterable(found)
        return tuple(proposals if self.analysis is None else without_ended_load(proposals, self.analysis, self.newest))


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionVerdict:
    """The result of evaluating one pod against every rule and safety check.

    `wanted` has one entry for each proposal that names the pod: the `Candidate` and its rank in that proposal.
    `proposed` is None if no rule proposes the pod but some rules could not be evaluated. `declined` holds the proposals
    in which a rule found a problem with the pod's node or workload, but refused to evict anything. With
    `passes_checks`, a refusal comes from the later checks of the destination and the gain, which stop at the first.
    """

    proposed: bool | None
    wanted: tuple[tuple[Candidate, int], ...]
    declined: tuple[Proposal, ...]
    refusals: tuple[Refusal, ...]
    destination: str | None
    passes_checks: bool = False
    no_surge: str | None = None  # why its replacement would not start first
    surge_drawback: str | None = None  # why a plain eviction is preferred, although it could surge

    @property
    def obstacles(self) -> frozenset[str]:
        """The names of all known obstacles to evicting the pod."""
        checks = frozenset(refusal.check for refusal in self.refusals)
        return checks | {NOT_PROPOSED} if self.proposed is False else checks


def judge_eviction(case: EvictionCase, uid: str) -> EvictionVerdict:
    """Evaluate every rule and safety check for a bound pod, as if it were the first candidate of a cycle."""
    ranked = [(candidate, rank) for proposal in case.proposals for rank, candidate in enumerate(proposal.candidates, 1)]
    newly_saturated = (
        case.context.newly_saturated if case.analysis is None else case.analysis.contention.newly_saturated
    )
    context = replace(
        case.context, proposed=frozenset(candidate.pod.uid for candidate, _ in ranked), newly_saturated=newly_saturated
    )
    wanted = tuple(pair for pair in ranked if pair[0].pod.uid == uid)
    candidate = unproposed_candidate(case, uid)
    if wanted:  # a rule that reads no signals gives no scores
        candidate = replace(wanted[0][0], pod=candidate.pod, scores=wanted[0][0].scores or candidate.scores)
    ref = context.ref(candidate)
    destination = None
    refusals = _without_futile_advice(tuple(_refusals(case, context, candidate)), candidate, context)
    passes_checks = not refusals
    overload = next((proposal.overload for proposal in case.proposals if candidate in proposal.candidates), None)
    if passes_checks and case.standings is not None:
        alone = Proposal(rule="", trouble="", candidates=(candidate,), overload=overload)
        recovering = context.recovering if case.analysis is None else case.analysis.contention.recovering
        (outcome,) = choose([alone], context, case.standings, recovering)
        refusals = tuple(refusal for _, refusal in outcome.refused)
        destination = None if outcome.victim is None else outcome.victim.destination
    elif passes_checks and overload is not None:
        check = partial(_by_checks, case, context)
        answer = check_relief(
            Victim(candidate=candidate, destination=None), overload, context, check=check, forecast=None
        )
        refusals = (answer,) if isinstance(answer, Refusal) else ()
    if (not passes_checks or case.standings is None) and _all_pass(refusals, candidate, context):
        refusals = (*_why_unfit(case.room, candidate), *refusals)
    near = (
        proposal
        for proposal in case.proposals
        if proposal.node == candidate.node or (ref is not None and proposal.workload == ref)
    )
    measured = case.is_measured(candidate.node)
    obstacle = find_obstacle(candidate, context) or ask_for_obstacle(candidate, context)
    return EvictionVerdict(
        proposed=bool(wanted) if wanted or measured or context.policy.signals.source == "none" else None,
        wanted=wanted,
        declined=() if wanted else tuple(proposal for proposal in near if proposal.refusal is not None),
        refusals=refusals,
        destination=destination,
        passes_checks=passes_checks,
        no_surge=obstacle.message if obstacle else None,
        surge_drawback=None if obstacle else why_evict_instead(candidate, context),
    )


def has_to_wait(case: EvictionCase, uid: str) -> bool:
    """Return whether safety checks keep a pod, but only for a while."""
    candidate = unproposed_candidate(case, uid)
    refusals = [*_refusals(case, case.context, candidate)]
    return bool(refusals) and _all_pass(refusals, candidate, case.context)


def _all_pass(refusals: Iterable[Refusal], candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether time alone lifts these refusals."""
    checks = (CHECK_NAMED.get(refusal.check) for refusal in refusals)
    return all(check and check.duration_for(candidate, context) <= RefusalDuration.LONG for check in checks)


def _why_unfit(room: ClusterForecast | None, candidate: Candidate) -> Iterator[Refusal]:
    if room is None or (pod := room.context.cluster.pods.get(candidate.pod.uid)) is None:
        return
    plain = replace(typical_candidate(pod, room.context), rule=candidate.rule, action=candidate.action)
    if refusal := check_fit(plain, room):
        yield refusal


def _refusals(case: EvictionCase, context: EvictionContext, candidate: Candidate) -> Iterator[Refusal]:
    """Yield the refusals of all safety checks, skipping safety checks whose input data was not read."""
    unknown = candidate.pod.uid in case.siblings_unknown
    known = Reads.OTHER if context.ref(candidate) is None else Reads.WORKLOAD if unknown else Reads.SIBLINGS
    moot = None if candidate.pod.uid in context.proposed else JUST_MISPLACED  # no rule finds it misplaced
    checks = (check for check in checks_for(candidate) if check.reads <= known and check.name != moot)
    protections = find_protections(candidate, context, checks, surge_first=True)
    refusals = (protection.refusal for protection in protections if protection.hold)
    return (refusal for refusal in refusals if not (unknown and _waits_for_siblings(refusal)))


def _waits_for_siblings(refusal: Refusal) -> bool:
    """Replicas that were not read look unavailable, which would seem to delay a surge."""
    return refusal.check == EVICTS_FIRST and refusal.no_surge is not None and refusal.no_surge.kind is ObstacleKind.BUSY


def _without_futile_advice(
    refusals: tuple[Refusal, ...], candidate: Candidate, context: EvictionContext
) -> tuple[Refusal, ...]:
    """The opt-in that `evicts-first` names frees no single replica, since `ready-floor` keeps that too."""
    workload = context.workload(candidate)
    if workload is None or not is_single(workload) or all(refusal.check != READY_FLOOR for refusal in refusals):
        return refusals
    plain = check_evicts_first(candidate, context)
    return tuple(plain if plain and refusal.check == plain.check else refusal for refusal in refusals)


def _by_checks(case: EvictionCase, context: EvictionContext, candidate: Candidate) -> Victim | Refusal:
    """Check another pod on the same node against the safety checks, without searching for a destination.

    If the pod's workload was not read, only veto annotations are checked.
    """
    unread = is_evictable_kind(candidate.pod) and context.workload(candidate) is None
    refusal = check_vetoes(candidate, context) if unread else next(_refusals(case, context, candidate), None)
    return refusal or Victim(candidate=candidate, destination=None)


def unproposed_candidate(case: EvictionCase, uid: str) -> Candidate:
    """Build a candidate for a pod that no rule proposes, with scores from its recorded usage."""
    cluster = case.context.cluster
    scores = {}
    pod = cluster.pods[uid]
    for name, signal in case.context.policy.signals.resources.items():
        if uid in case.use.get(name, {}) and pod.node is not None and pod.node in cluster.nodes:
            full = full_capacity(cluster.nodes[pod.node], name, Anchors(signal.zero, signal.full))
            if full > 0:
                scores[name] = case.use[name][uid] / full
    return replace(typical_candidate(pod, case.context), scores=scores)


def lasting_refusals(pod: Pod, context: EvictionContext) -> Iterator[Refusal]:
    """Return the refusals of a bound pod's move that waiting would not lift, in the order of the safety checks."""
    checks = _MAY_LAST if context.section == "eviction" else _MAY_LAST_IN_PLANS
    candidate = typical_candidate(pod, context)
    # Whether a limit only sets the pace is quicker to tell than whether it is used up.
    asked = (
        check
        for check in checks
        if check.duration is not RefusalDuration.PACE
        or check.duration_for(candidate, context) is RefusalDuration.LASTING
    )
    found = find_protections(candidate, context, asked, surge_first=True)
    return (
        protection.refusal
        for protection in found
        if protection.hold is not None and protection.hold >= RefusalDuration.OPEN_ENDED
    )


def why_not_proposed(case: EvictionCase, pod: Pod, verdict: EvictionVerdict) -> Iterator[tuple[str, str]]:
    """Yield the name and the reason of each enabled rule that neither proposes nor declines the pod."""
    context = case.context
    heard = {candidate.rule for candidate, _ in verdict.wanted} | {proposal.rule for proposal in verdict.declined}
    for rule in rules_for(context.policy):
        if rule.name in heard:
            continue
        given = RuleInput(context.cluster, context.policy, None, context, rule.settings)
        unknown = rule.needs_signals and not case.is_measured(pod.node or "")
        yield rule.name, given.why_not_covered(pod) or (NOT_MEASURED if unknown else rule.otherwise)
