"""Plans that are only observed. Their pods go on waiting, so every later search finds them again."""

from collections.abc import Iterable
from typing import Final

from policies.values.evictions import EvictionRecord, RecordState
from policies.values.plans import RULE, Plan

_SHOWN_FOR: Final = 3600.0  # as long as the API server keeps an Event, by default


def without_observed_plans(records: Iterable[EvictionRecord]) -> tuple[EvictionRecord, ...]:
    """Leave out the steps of observed plans for pending pods, which would use up the limits of the same plan."""
    return tuple(one for one in records if one.rule != RULE or one.state is not RecordState.OBSERVED)


def repeats_observed(plan: Plan, earlier: Iterable[Plan]) -> bool:
    """Return whether every pod that a plan places was placed by one that was lately observed under its policy."""
    shown = {
        entry.uid
        for one in earlier
        if one.observing and one.policy_hash == plan.policy_hash and abs(plan.started_at - one.started_at) < _SHOWN_FOR
        for entry in one.entries
    }
    return all(entry.disrupts or entry.uid in shown for entry in plan.entries)
