"""The rules for pods that crash, have failed, are stuck in a state or are too old.

Each makes one proposal per workload. A pod that has ended is cleaned up, and any other pod is restarted.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import partial
from typing import NamedTuple

from policies.eviction.checks.history import next_attempt
from policies.eviction.verdict.intents import ForecastGain
from policies.model.rules.stuck import FailedPods, PodConditionMatch, PodLifetime, TooManyRestarts
from policies.rules.base import Rule, RuleInput
from policies.values.evictions import Action, Candidate, Proposal
from policies.values.formatting import format_count, format_duration
from policies.values.health import HEALTHY, PodCondition, Role
from policies.values.indexer import select
from policies.values.pods import Phase, Pod


class _Finding(NamedTuple):
    """Why a pod matches. Higher `urgency` goes first. `faulty` is False for a pod that is merely old.

    `limit` names the setting that the pod has exceeded.
    """

    reason: str
    urgency: float
    faulty: bool = True
    limit: str = ""


_Test = Callable[[Pod, float], _Finding | None]
_Among = Callable[[Mapping[str, Pod]], Iterable[Pod]]
_MANY_RESTARTS = 5  # few pods have more, so these are indexed


def build_too_many_restarts(settings: TooManyRestarts) -> Rule:
    state = f", or is not in the state {' or '.join(settings.states)}" if settings.states else ""
    otherwise = f"the pod has fewer than {format_count(settings.threshold, 'restart')}{state}"
    return _rule(
        partial(_match_restarts, settings),
        trouble="too many restarts",
        otherwise=otherwise,
        among=partial(_often_restarted, settings.threshold),
    )


def build_failed_pods(settings: FailedPods) -> Rule:
    how = " in one of the listed ways" if settings.reasons or settings.exit_codes else ""
    otherwise = f"the pod has not failed{how}, or is younger than {format_duration(settings.older_than)}"
    return _rule(
        partial(_match_failed, settings),
        trouble="failed pods",
        otherwise=otherwise,
        among=lambda pods: select(pods, _has_failed),
    )


def build_pod_lifetime(settings: PodLifetime) -> Rule:
    filters = {"state": settings.states, "condition": settings.conditions, "exit code": settings.exit_codes}
    misses = [f"has no listed {name}" for name, listed in filters.items() if listed]
    misses += [] if settings.older_than is None else [f"is not older than {format_duration(settings.older_than)}"]
    otherwise = f"the pod {', or '.join(misses)}"
    return _rule(partial(_match_lifetime, settings), trouble="old or stuck pods", otherwise=otherwise)


def why_stuck(settings: object, pod: Pod, now: float) -> str:
    """Return what one of these rules finds wrong with a pod, without naming the rule's settings."""
    match settings:
        case TooManyRestarts():
            finding = _match_restarts(settings, pod, now)
        case FailedPods():
            finding = _match_failed(settings, pod, now)
        case PodLifetime():
            finding = _match_lifetime(settings, pod, now)
        case _:
            finding = None
    return "" if finding is None else finding.reason


def _often_restarted(least: int, pods: Mapping[str, Pod]) -> Iterable[Pod]:
    return select(pods, _has_many_restarts) if least >= _MANY_RESTARTS else pods.values()


def _has_many_restarts(pod: Pod) -> bool:
    if pod.health is None:
        return False
    restarts = sum(container.restarts for container in pod.health.of(_roles(init=True)))
    return restarts >= _MANY_RESTARTS


def _has_failed(pod: Pod) -> bool:
    return pod.phase is Phase.FAILED


def _rule(test: _Test, *, trouble: str, otherwise: str, among: _Among = lambda pods: pods.values()) -> Rule:
    propose = partial(_propose, test=test, trouble=trouble, among=among)
    return Rule(
        propose=propose,
        needs_signals=False,
        gain=ForecastGain(),
        action=Action.RESTART,
        otherwise=otherwise,
        is_local=True,
    )


def _propose(given: RuleInput, *, test: _Test, trouble: str, among: _Among) -> Iterator[Proposal]:
    now = given.cluster.now
    found = list[tuple[Pod, _Finding]]()
    for pod in among(given.cluster.pods):
        if (finding := test(pod, now)) and pod.node is not None and not pod.terminating and given.covers(pod):
            found.append((pod, finding))
    groups: dict[object, list[Candidate]] = {}
    for pod, finding in sorted(found, key=lambda pair: (-pair[1].urgency, pair[0].namespace, pair[0].name)):
        workload = given.cluster.workload_of.get(pod.uid)
        attempt = next_attempt(pod, given.context) if finding.faulty and not pod.ended else None
        candidate = given.candidate(pod, finding.reason + finding.limit).noting(attempt=attempt)
        groups.setdefault((workload or pod.uid, pod.ended), []).append(candidate)
    for candidates in groups.values():
        first = candidates[0]
        yield Proposal(
            rule="",
            trouble=f"{trouble} in {first.workload or first.pod}",
            workload=first.workload,
            candidates=tuple(candidates),
            max_victims=len(candidates) if first.pod.ended else 1,
        )


def _match_restarts(settings: TooManyRestarts, pod: Pod, _now: float) -> _Finding | None:
    if pod.health is None:
        return None
    roles = _roles(init=settings.include_init_containers)
    restarts = sum(container.restarts for container in pod.health.of(roles))
    if restarts < settings.threshold or (settings.states and _states(pod, roles).isdisjoint(settings.states)):
        return None
    return _Finding(format_count(restarts, "restart"), restarts, limit=f" (threshold is {settings.threshold})")


def _match_failed(settings: FailedPods, pod: Pod, now: float) -> _Finding | None:
    if pod.phase is not Phase.FAILED or (age := now - pod.created_at) < settings.older_than:
        return None
    roles = _roles(init=settings.include_init_containers)
    reasons = _states(pod, roles) - {Phase.FAILED.value}
    if settings.reasons and reasons.isdisjoint(settings.reasons):
        return None
    if settings.exit_codes and _exit_codes(pod, roles).isdisjoint(settings.exit_codes):
        return None
    why = f" ({', '.join(sorted(reasons))})" if reasons else ""
    return _Finding(f"failed{why}, and {format_duration(age)} old", age)


def _match_lifetime(settings: PodLifetime, pod: Pod, now: float) -> _Finding | None:
    age = now - pod.created_at
    if settings.older_than is not None and age <= settings.older_than:
        return None
    matched = []
    for text in _lifetime_matches(settings, pod, now):
        if not text:
            return None
        matched.append(text)
    limit = "" if settings.older_than is None else f" (olderThan is {format_duration(settings.older_than)})"
    return _Finding(", ".join([*matched, f"{format_duration(age)} old"]), age, faulty=not pod.ready, limit=limit)


def _lifetime_matches(settings: PodLifetime, pod: Pod, now: float) -> Iterator[str]:
    """Yield what matched each filter that is set, or an empty string if nothing did."""
    init = settings.include_init_containers
    if settings.states:
        states = _states(pod, _roles(init=init, ephemeral=settings.include_ephemeral_containers))
        yield " and ".join(state for state in settings.states if state in states)
    if settings.conditions:
        conditions = (condition for condition in _conditions(pod) if _matches_any(condition, settings.conditions, now))
        yield next((f"condition {condition.type} is {condition.status}" for condition in conditions), "")
    if settings.exit_codes:
        codes = _exit_codes(pod, _roles(init=init))
        yield next((f"exit code {code}" for code in settings.exit_codes if code in codes), "")


def _roles(*, init: bool, ephemeral: bool = False) -> Collection[Role]:
    wanted: dict[Role, bool] = {"main": True, "init": init, "ephemeral": ephemeral}
    return [role for role, included in wanted.items() if included]


def _states(pod: Pod, roles: Collection[Role]) -> set[str]:
    """Return a pod's phase, its reason, and the reasons why its containers are waiting or have terminated."""
    health = pod.health or HEALTHY
    return {pod.phase.value, health.state, *(container.state for container in health.of(roles))} - {""}


def _exit_codes(pod: Pod, roles: Collection[Role]) -> set[int | None]:
    return {container.exit_code for container in (pod.health or HEALTHY).of(roles)}


def _conditions(pod: Pod) -> Iterable[PodCondition]:
    if pod.ready:
        return (PodCondition(type="Ready", status="True", since=pod.ready_since),)
    return (pod.health or HEALTHY).conditions


def _matches_any(condition: PodCondition, wanted: Iterable[PodConditionMatch], now: float) -> bool:
    lasted = 0.0 if condition.since is None else max(0.0, now - condition.since)
    return any(
        match.type in {"", condition.type}
        and match.status in {"", condition.status}
        and match.reason in {"", condition.cause}
        and lasted >= match.lasting
        for match in wanted
    )
