"""Decides whether a pod leaves by a surge or by a plain eviction, and what protects it from both.

A rule's move surges if it can, unless its workload is better off without. If the node would run out of memory during a
surge, the pod is evicted outright where the rails allow that, because the old pod keeps its memory until the
replacement has started.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from statistics import median_low
from typing import Final, NamedTuple, TypeAlias

from policies.eviction.context import EvictionContext
from policies.eviction.rails.order import PLAN_RAILS, Rail, RefusalDuration, Trait, WorkloadOnNode, first_plan_refusal
from policies.eviction.rails.rolling_update import ready_wait
from policies.eviction.rails.surge import ask_for_obstacle, find_obstacle, why_evict_instead
from policies.eviction.slow_starts import explained_start
from policies.eviction.verdict.intents import NO_SUITABLE_NODE, UNSAFE_LANDING
from policies.values.evictions import Action, Candidate, ObstacleKind, Refusal, SurgeObstacle, Victim
from policies.values.formatting import format_duration
from policies.values.messages import prefixed

Check: TypeAlias = Callable[[Candidate], Victim | Refusal]
"""Judges a candidate by the method that its `surge` names."""

_LIFTED: Final = frozenset(rail.name for rail in PLAN_RAILS if Trait.LIFTED_BY_SURGE in rail.traits)
_NO_NODE: Final = SurgeObstacle(ObstacleKind.NO_NODE, "no suitable node for the replacement while the old pod runs")


def surge_or_evict(
    candidate: Candidate, context: EvictionContext, check: Check, *, surge_first: bool, asking: bool = True
) -> Victim | Refusal:
    """Return the candidate as a victim by the first method that passes `check`, or why neither does.

    With `asking`, a surge must also pass `context.surge_obstacle`, which is too slow to ask about every pod.
    """
    gap_matters = candidate.action is Action.MOVE or (candidate.action is Action.RESTART and candidate.pod.ready)
    if not (context.policy.eviction.surge.enabled and gap_matters):
        return check(candidate)
    too_slow = _too_slow(candidate, context)
    plain = None if surge_first and too_slow is None else check(candidate)
    if isinstance(plain, Victim) or (plain is not None and not _surge_may_pass(plain, context)):
        return plain if too_slow is None else _without_surge(plain, too_slow)
    obstacle = find_obstacle(candidate, context)
    if obstacle is not None:
        return _without_surge(plain or check(candidate), obstacle)
    surged = check(replace(candidate, surge=True))
    if isinstance(surged, Victim):
        return _after_asking(surged, context, lambda: plain or check(candidate)) if asking else surged
    # If both fail, the missing node is reported: a plan can mend that, and the rails have let the surge pass.
    if surged.rail in NO_SUITABLE_NODE and isinstance(plain := plain or check(candidate), Victim):
        return _without_surge(plain, _NO_NODE)
    return surged


def _surge_may_pass(refusal: Refusal, context: EvictionContext) -> bool:
    """Under the webhook, a surge also lands more safely: it can be gated, or given back."""
    return refusal.rail in _LIFTED or (refusal.rail == UNSAFE_LANDING and context.policy.steers_by_webhook)


def _after_asking(surged: Victim, context: EvictionContext, evict: Callable[[], Victim | Refusal]) -> Victim | Refusal:
    """Return the surge, unless the objects around its pod rule it out or make a plain eviction the better way."""
    candidate = surged.candidate
    if (why := ask_for_obstacle(candidate, context)) is not None:
        return _without_surge(evict(), SurgeObstacle(ObstacleKind.UNSUITED, why))
    why = why_evict_instead(candidate, context)
    if why is not None and isinstance(plain := evict(), Victim):
        return _without_surge(plain, SurgeObstacle(ObstacleKind.UNSUITED, why))
    return surged


def _too_slow(candidate: Candidate, context: EvictionContext) -> SurgeObstacle | None:
    """Return an obstacle if the node would run out of memory during a surge, in which the old pod keeps its own."""
    if candidate.memory_lasts is None:
        return None
    pods = (candidate.pod, *context.siblings(candidate))
    policy = context.policy
    spans = (pod.ready_since - pod.bound_at for pod in pods if pod.ready and pod.ready_since and pod.bound_at)
    # A longer span means that the pod was unready again since its start.
    longest = policy.eviction.landing_timeout + explained_start(candidate.pod)
    starts = [max(0.0, span) for span in spans if span <= longest]
    wait = ready_wait(candidate.pod, context.workload(candidate), context)
    # A sample is up to a step old, and the surge may end a step late.
    takes = median_low(starts or [0.0]) + wait + 2 * policy.signals.step
    if takes < candidate.memory_lasts:
        return None
    times = f"memory runs out in {format_duration(candidate.memory_lasts)}, and a surge takes {format_duration(takes)}"
    return SurgeObstacle(ObstacleKind.UNSUITED, times)


def _without_surge(plain: Victim | Refusal, obstacle: SurgeObstacle) -> Victim | Refusal:
    if isinstance(plain, Refusal):
        return replace(explain_no_surge(plain, obstacle.message), no_surge=obstacle) if plain.rail in _LIFTED else plain
    reason = prefixed(f"{plain.candidate.reason}; its replacement cannot start first", obstacle.message)
    return replace(plain, candidate=replace(plain.candidate, reason=reason))


def explain_no_surge(refusal: Refusal, why: str) -> Refusal:
    """If a surge would have avoided a refusal, append the reason why the pod cannot surge."""
    message = prefixed(f"{refusal.message}; its replacement cannot start first", why)
    return replace(refusal, message=message) if refusal.rail in _LIFTED else refusal


def release_for_plan(
    candidate: Candidate,
    context: EvictionContext,
    *,
    resting: Mapping[WorkloadOnNode, float] | None = None,
    asking: bool = False,
) -> Victim | Refusal:
    """Return whether the rails let a plan move a pod. The victim surges only if it may not be evicted outright."""

    def check(variant: Candidate) -> Victim | Refusal:
        refusal = first_plan_refusal(variant, context, resting=resting or {})
        return refusal or Victim(candidate=variant, destination=None)

    return surge_or_evict(candidate, context, check, surge_first=False, asking=asking)


class Protection(NamedTuple):
    """A rail's refusal to evict a pod outright, and for how long it holds. It is None if the pod may surge instead."""

    refusal: Refusal
    hold: RefusalDuration | None


def find_protections(
    candidate: Candidate, context: EvictionContext, rails: Iterable[Rail], *, surge_first: bool
) -> Iterator[Protection]:
    """Yield the protection of each of these rails, for callers that want more than the first refusal."""
    for rail in rails:
        if (refusal := rail.check(candidate, context)) is not None:
            yield _protection(rail, refusal, candidate, context, surge_first=surge_first)


def _protection(
    rail: Rail, refusal: Refusal, candidate: Candidate, context: EvictionContext, *, surge_first: bool
) -> Protection:
    def check(variant: Candidate) -> Victim | Refusal:
        if not variant.surge:
            return refusal
        return rail.check(variant, context) or Victim(candidate=variant, destination=None)

    answer = surge_or_evict(candidate, context, check, surge_first=surge_first)
    if isinstance(answer, Victim):
        return Protection(refusal, None)
    busy = answer.no_surge is not None and answer.no_surge.kind is ObstacleKind.BUSY
    return Protection(answer, RefusalDuration.BRIEF if busy else rail.duration_for(candidate, context))
