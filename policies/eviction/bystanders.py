"""Checks that evicting a pod would relieve a saturated node enough to justify the disruption.

A pod that is too small by itself may still be evicted as the first of a set of pods that are large enough together. All
pods in a set must pass every check now, fit on other nodes together, and be evictable within `SET_WITHIN`. No capacity
is reserved for a set: each of its other pods is checked again in a later cycle.

A move therefore need not end the overload. If a pod that may not move causes the load, its small neighbours stay. A
node that many small pods overload together can stay overloaded too.
"""

import math
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from itertools import dropwhile
from typing import Final

from policies.buoyancy.headroom import spare_load
from policies.buoyancy.saturation import above, below
from policies.eviction.checks.limits import evictions_in_window, limit_key_of, sized_limit
from policies.eviction.checks.pod import is_evictable_kind
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast
from policies.eviction.overload_gain import OverloadGain
from policies.values.evictions import Candidate, Overload, Refusal, Scope, Victim
from policies.values.formatting import first_and_count, format_share

BYSTANDER: Final = "bystander"
"""The pod is too small to help, because other pods cause the load.

What to do: Resize the pods that the message names, or let them move.
"""
SET_WITHIN: Final = 3600.0  # seconds; arbitrary: a node's load is rarely the same an hour later
_NAMED: Final = 3
_REASON_LENGTH: Final = 140  # three reasons must fit into an event's 1,024 bytes

type CandidateCheck = Callable[[Candidate], Victim | Refusal]


@dataclass(slots=True)
class ReliefCheck:
    """Applies `check_relief` to one node's victims. Once a pod is refused, so are smaller ones, without a search."""

    overload: Overload | None
    forecast: ClusterForecast
    check: CandidateCheck
    _too_small: tuple[float, Refusal] | None = None

    def __call__(self, answer: Victim | Refusal) -> Victim | Refusal:
        """Return the answer for a candidate, unless it is a victim that would not relieve its node enough."""
        if self.overload is None or isinstance(answer, Refusal):
            return answer
        share = self.overload.share(answer.candidate)
        if self.overload.for_objective and not answer.candidate.sufferers:
            return answer  # the pod that misses needs no relief of its node
        if self._too_small is not None and not above(share, self._too_small[0]):
            return self._too_small[1]
        answer = check_relief(answer, self.overload, self.forecast.context, check=self.check, forecast=self.forecast)
        if isinstance(answer, Refusal):
            self._too_small = share, answer
        return answer


def check_relief(
    victim: Victim,
    overload: Overload,
    context: EvictionContext,
    *,
    check: CandidateCheck,
    forecast: ClusterForecast | None,
) -> Victim | Refusal:
    """Return the victim if evicting it removes enough of its node's excess load, otherwise a refusal.

    If the victim is too small by itself, the load of smaller pods that could be evicted after it counts too. `check`
    says whether such a pod could be evicted. Without a `forecast`, those pods are assumed to fit on other nodes.
    """
    candidate = victim.candidate
    gain = victim.candidate.gain
    shortfall = gain.shortfall(candidate, forecast) if forecast and isinstance(gain, OverloadGain) else None
    if shortfall is not None:  # the pods that wait take up the little that it frees, so pressure does not fall either
        overload = replace(overload, needed=max(overload.needed, shortfall), leverage=1.0)
    if overload.suffices(candidate):
        return victim
    if not overload.additive:
        return _refusal(_too_small(candidate, overload), overload, check)
    needed = _still_needed(candidate, overload, context)
    own = overload.relief(candidate)
    closed = 0.0
    count = 0
    for member in _members(victim, overload, context, check=check, forecast=forecast):
        closed += overload.relief(member)
        count += 1
        if not below(closed, needed):
            return _in_set(victim, count=count, outstanding=needed - own)
    who = f"the {count} pods that can be evicted within an hour" if count > 1 else f"evicting {candidate.pod}"
    if overload.for_objective:
        short = f"{who} would free {closed:.0%} of {candidate.node}, but the service there needs {needed:.0%}"
        return Refusal(BYSTANDER, short, Scope.NODE)
    wanted = format_share(context.policy.eviction.min_relief)
    text = f"remove {format_share(closed / overload.gap)} of the excess load, eviction.minRelief is {wanted}"
    if shortfall is not None:
        text = f"free {format_share(closed)} of the node, which stays overloaded unless {format_share(needed)} leaves"
    return _refusal(f"{who} would {text}", overload, check)


def _still_needed(candidate: Candidate, overload: Overload, context: EvictionContext) -> float:
    """Return how much load must still be removed from the node.

    If the first pods of a set have been evicted and the load has fallen, only the remainder is needed.
    """
    records = context.view.records_on.get(candidate.node, ())
    last = next(filter(context.counts, reversed(records)), None)
    if last is None or context.now - last.at > SET_WITHIN:
        return overload.needed
    lowered = below(overload.score, last.node_scores.get(overload.resource, -math.inf))
    return min(overload.needed, last.outstanding) if lowered and last.outstanding is not None else overload.needed


def _in_set(victim: Victim, *, count: int, outstanding: float) -> Victim:
    candidate = victim.candidate
    if candidate.for_services:  # its gain words the reason
        return replace(victim, candidate=candidate.noting(outstanding=outstanding if count > 1 else None))
    if count == 1:
        return replace(
            victim, candidate=replace(candidate, reason=f"{candidate.reason}; no more evictions should be needed")
        )
    reason = f"{candidate.reason}; {count - 1} more may follow"
    return replace(victim, candidate=replace(candidate, reason=reason).noting(outstanding=outstanding))


def _members(
    first: Victim,
    overload: Overload,
    context: EvictionContext,
    *,
    check: CandidateCheck,
    forecast: ClusterForecast | None,
) -> Iterator[Candidate]:
    """Yield a victim and the pods that could be evicted after it, largest first."""
    allowance = _Allowance(context)
    room = _SharedRoom(forecast, overload.resource)
    allowance.use(first.candidate)
    room.take(first)
    yield first.candidate
    _, *smaller = dropwhile(lambda neighbour: neighbour.pod.uid != first.candidate.pod.uid, overload.pods)
    for candidate in smaller:
        if not below(0.0, overload.relief(candidate)) or not allowance.covers(candidate):
            continue
        answer = check(candidate)
        if isinstance(answer, Victim) and room.take(answer):
            allowance.use(candidate)
            yield candidate
        elif context.policy.eviction.fall_back == "none" and is_evictable_kind(candidate.pod):
            return  # no later cycle would get past this pod


class _Allowance:
    """Tracks how many more pods may be evicted from a node within `SET_WITHIN`, given the limits and cool-downs."""

    def __init__(self, context: EvictionContext) -> None:
        self._context = context
        self._members: list[Candidate] = []

    def covers(self, candidate: Candidate) -> bool:
        context = self._context
        eviction = self._context.policy.eviction
        siblings = sum(context.ref(member) == context.ref(candidate) for member in self._members)
        if siblings * eviction.cool_down.initial >= SET_WITHIN:
            return False
        for limit in (sized_limit(written, candidate, context) for written in eviction.limits):
            key = limit_key_of(candidate, limit, context)
            used = sum(limit_key_of(member, limit, context) == key for member in self._members)
            # Evictions drop out of a short window long before the set is complete.
            earlier = len(evictions_in_window(candidate, limit, context)) if limit.window >= SET_WITHIN else 0
            if earlier + used >= limit.max * math.ceil(SET_WITHIN / limit.window):
                return False
        return True

    def use(self, candidate: Candidate) -> None:
        self._members.append(candidate)


class _SharedRoom:
    """Tracks the requests and load that a set of evicted pods would add to their destination nodes."""

    def __init__(self, forecast: ClusterForecast | None, resource: str) -> None:
        self._forecast = forecast
        self._resource = resource
        self._requests = Counter[tuple[int, str]]()
        self._load: dict[int, float] = {}

    def take(self, victim: Victim) -> bool:
        """Add a victim to its first destination that still has room for it; return False if none has."""
        forecast = self._forecast
        candidate = victim.candidate
        if forecast is None or forecast.context.policy.eviction.destination == "off":
            return True
        occupancy = forecast.occupancy if candidate.preempts_up_to is None else forecast.vacated
        requests = forecast.replacements.of(candidate.pod).requests.without(occupancy.ignored).amounts
        scores = forecast.scores[self._resource]
        ratios = forecast.moves(candidate).ratios[self._resource]
        for row in map(occupancy.rows.row.__getitem__, victim.alternatives):
            load = self._load.get(row, 0.0) + candidate.scores[self._resource] * float(ratios[row])
            wanted = (name for name, amount in requests.items() if amount > 0)
            fits = all(self._requests[row, name] + requests[name] <= occupancy.free(name)[row] for name in wanted)
            if fits and not below(spare_load(float(scores[row]), forecast.context.policy), load):
                self._load[row] = load
                self._requests.update({(row, name): amount for name, amount in requests.items()})
                return True
        return False


def _too_small(candidate: Candidate, overload: Overload) -> str:
    return (
        f"{candidate.pod} scores {overload.share(candidate):.0%} on {overload.resource} (a non-additive resource), "
        f"but eviction.minRelief requires {overload.needed:.0%}"
    )


def _refusal(text: str, overload: Overload, check: CandidateCheck) -> Refusal:
    """Build a refusal whose message also lists the sources of the node's load."""
    node = f"{overload.pods[0].node} is at {overload.score:.0%} of {overload.resource}"
    return Refusal(BYSTANDER, f"{text}. {node}: {'; '.join(_causes(overload, check))}", Scope.NODE)


def _causes(overload: Overload, check: CandidateCheck) -> Iterator[str]:
    """Yield a description of each source of a node's load.

    The largest pods come first, each with the reason why it is protected. Load that belongs to no measured pod follows.
    """
    for candidate in overload.pods[:_NAMED]:
        answer = check(candidate)
        why = str(answer) if isinstance(answer, Refusal) else "may move"
        why = why if len(why) <= _REASON_LENGTH else f"{why[: _REASON_LENGTH - 3]}..."
        yield f"{candidate.pod} uses {overload.share(candidate):.0%} ({why})"
    if rest := overload.pods[_NAMED:]:
        total = f" use {sum(map(overload.share, rest)):.0%}" if overload.additive else " use less"
        yield f"{len(rest)} more{total}"
    unexplained = overload.score - overload.pressure - sum(map(overload.share, overload.pods))
    if overload.additive and round(unexplained, 1) > 0:
        yield f"{unexplained:.0%} is not attributed to any pod"
    if round(overload.pressure, 2) > 0:
        yield f"pressure adds {overload.pressure:.0%}"
    if overload.unmeasured:
        yield f"not measured: {first_and_count(overload.unmeasured)}"
