"""Decides whether a pod leaves by a surge or by a plain eviction, and what protects it from both.

A rule's move surges if it can, unless its workload is better off without. If the node would run out of memory during a
surge, the pod is evicted outright where the safety checks allow that, because the old pod keeps its memory until the
replacement has started.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Final, NamedTuple

from policies.eviction.checks.evicts_first import EVICTS_FIRST, why_surge_is_too_slow
from policies.eviction.checks.order import (
    PLAN_CHECKS,
    RefusalDuration,
    SafetyCheck,
    Trait,
    WorkloadOnNode,
    first_plan_refusal,
)
from policies.eviction.checks.surge import ask_for_obstacle, find_obstacle, why_evict_instead
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.intents import NO_SUITABLE_NODE, UNSAFE_LANDING
from policies.values.evictions import Action, Candidate, ObstacleKind, Refusal, SurgeObstacle, Victim
from policies.values.messages import prefixed, with_advice
from policies.values.pods import MOVE_FOR_LOAD

type Check = Callable[[Candidate], Victim | Refusal]
"""Judges a candidate by the method that its `surge` names."""

_LIFTED: Final = frozenset(check.name for check in PLAN_CHECKS if Trait.LIFTED_BY_SURGE in check.traits)
_NO_NODE: Final = SurgeObstacle(ObstacleKind.NO_NODE, "no suitable node for the replacement while the old pod runs")


def surge_or_evict(
    candidate: Candidate, context: EvictionContext, check: Check, *, surge_first: bool, asking: bool = True
) -> Victim | Refusal:
    """Return the candidate as a victim by the first method that passes `check`, or why neither does.

    With `asking`, a surge must also pass `context.surge_obstacle`, which is too slow to ask about every pod.
    """
    downtime_matters = candidate.action is Action.MOVE or (candidate.action is Action.RESTART and candidate.pod.ready)
    eviction = context.policy.eviction
    if not downtime_matters or not (eviction.surge.enabled or eviction.only_safe_moves):
        return check(candidate)
    surge_first = surge_first or eviction.only_safe_moves
    too_slow = why_surge_is_too_slow(candidate, context)
    plain = None if surge_first and too_slow is None else check(candidate)
    if isinstance(plain, Victim) or (plain is not None and not _surge_may_pass(plain, context)):
        return plain if too_slow is None else _without_surge(plain, SurgeObstacle(ObstacleKind.UNSUITED, too_slow))
    obstacle = find_obstacle(candidate, context)
    if obstacle is not None:
        return _without_surge(plain or check(candidate), obstacle)
    surged = check(replace(candidate, surge=True))
    if isinstance(surged, Victim):
        return _after_asking(surged, context, lambda: plain or check(candidate)) if asking else surged
    # If both fail, the missing node is reported: a plan can mend that, and the safety checks have let the surge pass.
    if surged.check in NO_SUITABLE_NODE and isinstance(plain := plain or check(candidate), Victim):
        return _without_surge(plain, _NO_NODE)
    return surged


def _surge_may_pass(refusal: Refusal, context: EvictionContext) -> bool:
    """Under the webhook, a surge also lands more safely: it can be gated, or given back."""
    return refusal.check in _LIFTED or (refusal.check == UNSAFE_LANDING and context.policy.steers_by_webhook)


def _after_asking(surged: Victim, context: EvictionContext, evict: Callable[[], Victim | Refusal]) -> Victim | Refusal:
    """Return the surge, unless the objects around its pod rule it out or make a plain eviction the better way."""
    candidate = surged.candidate
    if (obstacle := ask_for_obstacle(candidate, context)) is not None:
        return _without_surge(evict(), obstacle)
    why = why_evict_instead(candidate, context)
    if why is not None and isinstance(plain := evict(), Victim):
        return _without_surge(plain, SurgeObstacle(ObstacleKind.UNSUITED, why))
    return surged


def _without_surge(plain: Victim | Refusal, obstacle: SurgeObstacle) -> Victim | Refusal:
    if isinstance(plain, Refusal):
        return explain_no_surge(plain, obstacle)
    reason = prefixed(f"{plain.candidate.reason}; its replacement cannot start first", obstacle.message)
    return replace(plain, candidate=replace(plain.candidate, reason=reason))


def explain_no_surge(refusal: Refusal, obstacle: SurgeObstacle) -> Refusal:
    """If a surge would have avoided a refusal, append why the pod cannot surge, and the opt-in if that would help."""
    if refusal.check not in _LIFTED:
        return refusal
    message = with_advice(refusal.message, prefixed("its replacement cannot start first", obstacle.message))
    if refusal.check == EVICTS_FIRST and obstacle.kind is not ObstacleKind.BUSY:
        message = with_advice(message, f'to let it be evicted first, annotate it {MOVE_FOR_LOAD}: "true"')
    return replace(refusal, message=message, no_surge=obstacle)


def release_for_plan(
    candidate: Candidate,
    context: EvictionContext,
    *,
    resting: Mapping[WorkloadOnNode, float] | None = None,
    asking: bool = False,
) -> Victim | Refusal:
    """Return whether the checks let a plan move a pod. The victim surges only if it must not be evicted outright."""

    def check(variant: Candidate) -> Victim | Refusal:
        refusal = first_plan_refusal(variant, context, resting=resting or {})
        return refusal or Victim(candidate=variant, destination=None)

    return surge_or_evict(candidate, context, check, surge_first=False, asking=asking)


class Protection(NamedTuple):
    """A check's refusal to evict a pod outright, and for how long it holds. It is None if the pod may surge instead."""

    refusal: Refusal
    hold: RefusalDuration | None


def find_protections(
    candidate: Candidate, context: EvictionContext, checks: Iterable[SafetyCheck], *, surge_first: bool
) -> Iterator[Protection]:
    """Yield the protection of each of these safety checks, for callers that want more than the first refusal."""
    for check in checks:
        if (refusal := check.run(candidate, context)) is not None:
            yield _protection(check, refusal, candidate, context, surge_first=surge_first)


def _protection(
    check: SafetyCheck, refusal: Refusal, candidate: Candidate, context: EvictionContext, *, surge_first: bool
) -> Protection:
    def judge(variant: Candidate) -> Victim | Refusal:
        if not variant.surge:
            return refusal
        return check.run(variant, context) or Victim(candidate=variant, destination=None)

    answer = surge_or_evict(candidate, context, judge, surge_first=surge_first)
    if isinstance(answer, Victim):
        return Protection(refusal, None)
    busy = answer.no_surge is not None and answer.no_surge.kind is ObstacleKind.BUSY
    return Protection(answer, RefusalDuration.BRIEF if busy else check.duration_for(candidate, context))
