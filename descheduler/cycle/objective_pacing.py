"""Paces the search for moves that cure missed objectives.

A busy cluster always has misses, and each search queries the pods of their nodes.
"""

import math
from typing import Final

from descheduler.cycle.state import CycleState
from policies.explain.service_names import objective_rules
from policies.model.loading import LoadedPolicy
from policies.rules.analysis import SignalAnalysis
from policies.rules.objectives.looks import is_look_due
from policies.rules.objectives.recent_latency import settled_misses
from policies.values.evictions import Outcome

_REMEMBERED_FOR: Final = 600.0  # seconds; a miss that comes and goes is not new each time


class ObjectiveSearchPace:
    """A new miss is examined at once, and those that remain once in a rate window. Other cycles repeat the refusals."""

    def __init__(self, *, for_unlisted: bool = False) -> None:
        self._for_unlisted = for_unlisted
        self._refused: tuple[Outcome, ...] = ()
        self._at = -math.inf
        self._policy_hash = ""
        self._missed_at: dict[str, float] = {}  # by pod's UID

    def are_due(self, seen: SignalAnalysis, loaded: LoadedPolicy) -> bool:
        """Return whether this cycle examines them."""
        has_new_miss = self._note_misses(seen)
        can_repeat = self._refused and loaded.hash == self._policy_hash and not has_new_miss
        return not can_repeat or is_look_due(loaded.policy.signals, elapsed=seen.cluster.now - self._at)

    def _note_misses(self, seen: SignalAnalysis) -> bool:
        """Remember the pods that miss, and return whether one of them is new."""
        policy = seen.policy
        now = seen.cluster.now
        missing = {
            uid
            for uid in (settled_misses(seen) if policy.protects_services else ())
            if self._for_unlisted == (policy.observes_others and not policy.acts_in(seen.cluster.pods[uid].namespace))
        }
        known = {uid: at for uid, at in self._missed_at.items() if abs(now - at) < _REMEMBERED_FOR}
        self._missed_at = known | dict.fromkeys(missing, now)
        return not missing <= known.keys()

    def add_to(self, outcomes: tuple[Outcome, ...], state: CycleState, loaded: LoadedPolicy) -> tuple[Outcome, ...]:
        """Return the outcomes for a cycle to report."""
        seen = state.analysis
        if seen is not None and not (seen.examines_unlisted_misses if state.for_unlisted else seen.examines_misses):
            return outcomes + self._refused
        rules = objective_rules(state.policy)
        own = (outcome for outcome in outcomes if outcome.proposal.rule in rules)
        self._refused = tuple(outcome for outcome in own if outcome.victim is None)
        # In step with learning, or a new limit or suspect would wait up to a window for its examination.
        self._at = state.load.tolerances.at
        self._policy_hash = loaded.hash
        return outcomes
