"""Paces the search for moves that cure missed SLOs.

A busy cluster always has misses, and each search queries the pods of their nodes.
"""

import math

from descheduler.cycle.slo_learning import is_look_due
from descheduler.cycle.state import CycleState
from policies.model.loading import LoadedPolicy
from policies.model.rules.objectives import ObjectivesRule
from policies.rules.slo import soft_slo
from policies.values.evictions import Outcome


class SloSearchPace:
    """While misses remain, they are examined once in a rate window. The cycles between repeat the refusals."""

    def __init__(self) -> None:
        self._refused: tuple[Outcome, ...] = ()
        self._at = -math.inf
        self._policy_hash = ""

    def are_due(self, loaded: LoadedPolicy, now: float) -> bool:
        """Return whether this cycle examines them."""
        can_repeat = self._refused and loaded.hash == self._policy_hash
        return not can_repeat or is_look_due(loaded.policy.signals, last=self._at, now=now)

    def add_to(self, outcomes: tuple[Outcome, ...], state: CycleState, loaded: LoadedPolicy) -> tuple[Outcome, ...]:
        """Return the outcomes for a cycle to report."""
        seen = state.analysis
        if seen is not None and not (seen.examines_unlisted_misses if state.for_unlisted else seen.examines_misses):
            return outcomes + self._refused
        rules = {
            soft_slo.NAME,
            *(name for name, settings in state.policy.rules.items() if isinstance(settings, ObjectivesRule)),
        }
        own = (outcome for outcome in outcomes if outcome.proposal.rule in rules)
        self._refused = tuple(outcome for outcome in own if outcome.victim is None)
        # In step with learning, or a new limit or suspect would wait up to a window for its examination.
        self._at = state.load.tolerances.at
        self._policy_hash = loaded.hash
        return outcomes
