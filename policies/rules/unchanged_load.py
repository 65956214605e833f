"""Tells whether an old decision still holds, from the present load of the move's two nodes.

With a slow Prometheus, reading the whole cluster again would take so long that the other moves are outdated too.
This only confirms or refuses. After a refusal, the next cycle decides anew.
"""

import math
from dataclasses import dataclass
from typing import Final

from policies.buoyancy.contention import NOTABLE_SHARE
from policies.buoyancy.saturation import Saturation, above
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.model.rules.expected_overload import ExpectedOverloadRule
from policies.model.rules.load import BUOYANCY
from policies.model.rules.memory import MemoryRule
from policies.rules.analysis import SignalAnalysis
from policies.rules.base import Rule
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal, Scope, Victim
from policies.values.formatting import format_share
from policies.values.resources import MEMORY

NO_LONGER_PROPOSED: Final = "no-longer-proposed"
"""The problem had ended when Bayplan checked again, just before the eviction.

What to do: No action is needed.
"""
OLDEST_CONFIRMED: Final = 300.0  # seconds; the use of single pods is not read again, so it must not get too old


def can_confirm(rule: Rule) -> bool:
    """Return whether the load of two nodes is all that a rule's moves rest on. A missed objective rests on latency."""
    return _relieves_node(rule) or not rule.needs_signals


@dataclass(frozen=True, slots=True, kw_only=True)
class LoadSinceDecision:
    """What a decision was made on (`then`), beside the scores of its nodes and the cluster as they are now."""

    then: SignalAnalysis
    present: Saturation
    cluster: Cluster

    def check(self, victim: Victim, rule: Rule) -> Refusal | None:
        """Refuse a move unless its source still needs it, and its destination still has the room."""
        source = victim.candidate.node
        if _relieves_node(rule) and not victim.candidate.is_correction:
            resource = MEMORY if isinstance(rule.settings, MemoryRule) else self.then.contention.contested_on(source)
            if refusal := self._check_still_saturated(source, resource or ""):
                return refusal
        if victim.destination is None:
            return None
        allowed_rise = self._allowed_rise(victim)
        for resource in self.present.resources:
            if refusal := self._check_still_has_room(victim.destination, resource, allowed_rise=allowed_rise):
                return refusal
        return None

    def _check_still_saturated(self, node: str, resource: str) -> Refusal | None:
        """Refuse once half of a node's overload is gone: the pod that was chosen may be the one that calmed down."""
        before = _score(self.then.saturation, node, resource)
        now = _score(self.present, node, resource)
        if math.isnan(before) or math.isnan(now):
            return _unreadable(node, resource)
        limit = 1.0 - self.then.policy.buoyancy.deschedule_below
        overload = max(0.0, self.then.contention.scores_on(node)[resource] - limit)
        if above(before - now, overload / 2):
            return _outdated(f"{node} has fallen from {format_share(before)} to {format_share(now)} of {resource}")
        departed = self._departed_load(node, resource)
        if above(max(0.0, before - now) + departed, overload / 2):
            return _outdated(f"pods that used {format_share(departed)} of its {resource} have left {node}")
        return None

    def _departed_load(self, node: str, resource: str) -> float:
        """Return the measured load of the pods that have begun to leave a node. Its rate shows that only later."""
        scores = self.then.pod_scores.get(resource, {})
        departed = 0.0
        for earlier in self.then.bound_pods.on(node):
            pod = self.cluster.pods.get(earlier.uid)
            if pod is None or pod.ended or (pod.terminating and not earlier.terminating):
                departed += scores.get(str(earlier), 0.0)  # like the rules, which subtract only what they measured
        return departed

    def _allowed_rise(self, victim: Victim) -> float:
        """Return how much busier the destination may have become."""
        if victim.destination_headroom is None:
            return NOTABLE_SHARE
        spare = max(0.0, victim.destination_headroom - self.then.policy.buoyancy.filter_below)
        slight_rise = min(spare, NOTABLE_SHARE)
        if self.then.tolerances.services:  # a service may miss its objective long before its node is full
            return slight_rise
        return max(slight_rise, spare / 2)

    def _check_still_has_room(self, node: str, resource: str, *, allowed_rise: float) -> Refusal | None:
        if _is_measured(self.then.saturation, node, resource) and not _is_measured(self.present, node, resource):
            return _unreadable(node, resource)
        before = _score(self.then.saturation, node, resource)
        now = _score(self.present, node, resource)
        limit = 1.0 - self.then.policy.buoyancy.filter_below
        if math.isnan(before) and above(now, limit):
            return _outdated(f"{node} has been measured at {format_share(now)} of {resource}")
        if above(now - before, allowed_rise):
            return _outdated(f"{node} has risen from {format_share(before)} to {format_share(now)} of {resource}")
        return None


def _relieves_node(rule: Rule) -> bool:
    return rule.name == BUOYANCY or isinstance(rule.settings, ExpectedOverloadRule | MemoryRule)


def _outdated(change: str) -> Refusal:
    return Refusal(NO_LONGER_PROPOSED, f"since the decision, {change}; the next cycle will decide again", Scope.NODE)


def _unreadable(node: str, resource: str) -> Refusal:
    return Refusal(UNKNOWN_LOAD, f"the {resource} of {node} could not be read again before the move", Scope.NODE)


def _is_measured(saturation: Saturation, node: str, resource: str) -> bool:
    if node not in saturation.row or resource not in saturation.resources:
        return False
    return bool(saturation.whole[saturation.resources.index(resource), saturation.row[node], -1])


def _score(saturation: Saturation, node: str, resource: str) -> float:
    """Return a node's newest score, or NaN if it is missing or incomplete."""
    if not _is_measured(saturation, node, resource):
        return math.nan
    return saturation.scores.item(saturation.resources.index(resource), saturation.row[node], -1)
