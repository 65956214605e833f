"""Chooses the pods to evict, from the proposals that the rules have made. Nothing is evicted here.

A proposal lists candidates in its rule's order of preference. Its victim is the first candidate that passes every
safety check and has a destination. `verdict/judging.py` decides that for a single candidate.

Proposals are handled in order, on one shared forecast of the cluster. Each victim is added to the forecast before the
next proposal is checked. It then counts against the limits, its PDB and its workload's Ready replicas, and its requests
and load count on its destination. So two moves never rely on the same room.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from policies.eviction.bystanders import ReliefCheck
from policies.eviction.checks.limits import LIMITS, check_limits
from policies.eviction.checks.order import waived_for
from policies.eviction.checks.work import describe_work_at_risk, is_repair
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast, forecast_cluster
from policies.eviction.spreading import noting_lost_spread
from policies.eviction.verdict.advice import with_whole_advice
from policies.eviction.verdict.destinations import weighs_spread
from policies.eviction.verdict.intents import check_needed, gain_of
from policies.eviction.verdict.judging import judge
from policies.values.evictions import ONLY_IF, Candidate, Outcome, Proposal, Refusal, Scope, Victim
from policies.values.signals import NodeStanding


class _Group(NamedTuple):
    """The candidates that one refusal applies to, such as all those on a node whose limit is used up."""

    scope: Scope
    subject: object  # the namespace, node or workload; None for the cluster
    kind_of_move: object


type _GroupRefusals = dict[_Group, Refusal]


def choose(
    proposals: Sequence[Proposal],
    context: EvictionContext,
    standings: Mapping[str, NodeStanding],
    recovering: Collection[str],
) -> tuple[Outcome, ...]:
    """Return the outcome of each proposal, in order, with all refusals.

    A proposal that allows several victims has one outcome for each.
    `standings` are the newest node scores. The nodes in `recovering` cannot be destinations.
    """
    proposed = frozenset(candidate.pod.uid for proposal in proposals for candidate in proposal.candidates)
    forecast = forecast_cluster(replace(context, proposed=proposed), standings, recovering)
    group_refusals: _GroupRefusals = {}
    outcomes = tuple(
        outcome for proposal in proposals for outcome in _choose_victims(proposal, forecast, group_refusals)
    )
    if not context.observing:
        return outcomes
    # While observing, we also report what would move if other schedulers' pods were in scope. Those pods get a second
    # pass, or else they could use up the limits and hide what enforcing would really evict.
    forecast.context = replace(forecast.context, hypothetical=True)
    return tuple(_with_other_schedulers(outcome, forecast, group_refusals) for outcome in outcomes)


def _choose_victims(proposal: Proposal, forecast: ClusterForecast, group_refusals: _GroupRefusals) -> Iterator[Outcome]:
    """Yield an outcome for each victim of a proposal, or a single outcome if it has none."""
    for _ in range(proposal.max_victims):
        outcome = _choose_victim(proposal, forecast, group_refusals)
        yield outcome
        if outcome.victim is None:
            return
        checked = {candidate.pod.uid for candidate, _ in outcome.refused}
        checked.add(outcome.victim.candidate.pod.uid)
        remaining = tuple(candidate for candidate in proposal.candidates if candidate.pod.uid not in checked)
        proposal = replace(proposal, candidates=remaining)


def _choose_victim(proposal: Proposal, forecast: ClusterForecast, group_refusals: _GroupRefusals) -> Outcome:
    """Choose the first candidate of a proposal that passes every check, and add it to the forecast.

    There is no victim if the rule that made the proposal has already attached a refusal to it.
    """
    if proposal.refusal is not None or not proposal.candidates:
        return Outcome(proposal=proposal)
    # Sorting the candidates may already ask for their verdicts. A verdict is costly, so each pod is judged only once.
    answers: dict[str, Victim | Refusal] = {}

    def check(candidate: Candidate) -> Victim | Refusal:
        if candidate.pod.uid not in answers:
            answers[candidate.pod.uid] = _check_candidate(candidate, forecast, group_refusals)
        return answers[candidate.pod.uid]

    refused: list[tuple[Candidate, Refusal]] = []
    check_relief = ReliefCheck(proposal.overload, forecast, check)
    ordered = gain_of(proposal.candidates[0]).order(proposal.candidates, forecast, check)
    for candidate in _with_busy_workers_last(ordered, forecast.context):
        # An earlier victim may have solved this pod's problem. Nothing is wrong then, so no refusal is reported.
        if check_needed(candidate, forecast) is not None:
            continue
        # A pod that is safe to move may still be too small to relieve its saturated node.
        answer = check_relief(check(candidate))
        if isinstance(answer, Victim):
            victim = _with_explanation(answer, candidate, forecast)
            _add_to_forecast(victim, forecast)
            return Outcome(proposal=proposal, victim=victim, refused=tuple(refused))
        refused.append((candidate, answer))
    return Outcome(proposal=proposal, refused=tuple(refused))


def _with_explanation(victim: Victim, proposed: Candidate, forecast: ClusterForecast) -> Victim:
    """Add the numbers that decided the move, and a note if its workload will be less well spread."""
    victim = gain_of(proposed).explain(victim, forecast)
    if weighs_spread(proposed, forecast.context):
        return noting_lost_spread(victim, forecast)
    return victim


def _add_to_forecast(victim: Victim, forecast: ClusterForecast) -> None:
    """Let later candidates see this move: on its destination, and in the counts of the safety checks."""
    forecast.expect(victim)
    forecast.context = forecast.context.plus(victim)


def _with_busy_workers_last(candidates: Sequence[Candidate], context: EvictionContext) -> Sequence[Candidate]:
    """Put the pods with work in progress last, if the proposal repairs a broken constraint.

    A repair may interrupt work, but should not if another pod would do. For example, either of two pods can leave to
    fix an anti-affinity.
    """
    if not candidates or not is_repair(candidates[0], context):
        return candidates
    return sorted(candidates, key=lambda candidate: describe_work_at_risk(candidate, context) is not None)


def _with_other_schedulers(outcome: Outcome, forecast: ClusterForecast, group_refusals: _GroupRefusals) -> Outcome:
    """If a proposal has no victim, retry the candidates that are out of scope only because of their scheduler."""
    if outcome.victim is not None or forecast.context.policy.serves_every_scheduler(outcome.proposal.rule):
        return outcome
    scope = forecast.context.scope
    condition = ONLY_IF + ("the steering webhook" if scope.by_webhook else " or ".join(scope.scope.scheduler_names))
    retried = {
        candidate.pod.uid: replace(candidate, reason=f"{condition}: {candidate.reason}", hypothetical=True)
        for candidate, _ in outcome.refused
        if scope.only_scheduler_differs(candidate.pod)
    }
    retry = _choose_victim(replace(outcome.proposal, candidates=tuple(retried.values())), forecast, group_refusals)
    still_refused = [(candidate, refusal) for candidate, refusal in outcome.refused if candidate.pod.uid not in retried]
    return replace(outcome, victim=retry.victim, refused=(*still_refused, *retry.refused))


def _check_candidate(
    candidate: Candidate, forecast: ClusterForecast, group_refusals: _GroupRefusals
) -> Victim | Refusal:
    """Return the candidate as a victim, or the first reason to refuse it.

    A refusal may apply to a whole workload, node, namespace or cluster. It is then remembered, so that the other pods
    of that group are refused without being judged.
    """
    groups = _groups_of(candidate, forecast.context)
    for group in groups:
        if group in group_refusals:
            return group_refusals[group]
    answer = judge(candidate, forecast)
    if isinstance(answer, Refusal):
        answer = with_whole_advice(answer, candidate, forecast.context)
    if (
        isinstance(answer, Refusal)
        and answer.scope is not Scope.POD
        and _binds_surges(answer, candidate, forecast.context)
    ):
        refused_group = next(group for group in groups if group.scope is answer.scope)
        group_refusals[refused_group] = answer
    return answer


def _binds_surges(refusal: Refusal, candidate: Candidate, context: EvictionContext) -> bool:
    """Return False for a limit that stops only fixes that evict first. Other pods of the group may still surge."""
    if refusal.check != LIMITS or not context.policy.is_paced_fix(surged := replace(candidate, surge=True)):
        return True
    return check_limits(surged, context) == refusal


def _groups_of(candidate: Candidate, context: EvictionContext) -> tuple[_Group, ...]:
    """Return the groups that a candidate is in, the widest first."""
    # A rule can have limits of its own, and some kinds of move skip some checks. A refusal of one kind of move
    # therefore says nothing about another kind.
    rule = candidate.rule if candidate.rule in context.policy.rules else None
    kind_of_move = (rule, waived_for(candidate))
    return (
        _Group(Scope.CLUSTER, None, kind_of_move),
        _Group(Scope.NAMESPACE, candidate.pod.namespace, kind_of_move),
        _Group(Scope.NODE, candidate.node, kind_of_move),
        _Group(Scope.WORKLOAD, context.ref(candidate), kind_of_move),
    )
