"""Plans that are only observed. Their pods go on waiting, so every later search finds them again."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import filterfalse
from typing import Final

from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.values.evictions import EvictionRecord, RecordState
from policies.values.plans import RULE, Plan

_SHOWN_FOR: Final = 3600.0  # as long as the API server keeps an Event, by default


def without_observed_plans(records: Iterable[EvictionRecord]) -> tuple[EvictionRecord, ...]:
    """Leave out the steps of observed plans for pending pods, which would use up the limits of the same plan."""
    return tuple(record for record in records if record.rule != RULE or record.state is not RecordState.OBSERVED)


def repeats_observed(plan: Plan, earlier: Iterable[Plan]) -> bool:
    """Return whether every pod that a plan places was placed by one that was lately observed under its policy."""
    shown = {
        entry.uid
        for earlier_plan in earlier
        if earlier_plan.observing
        and earlier_plan.policy_hash == plan.policy_hash
        and abs(plan.started_at - earlier_plan.started_at) < _SHOWN_FOR
        for entry in earlier_plan.entries
    }
    return all(entry.disrupts or entry.uid in shown for entry in plan.entries)


def observes_beside(policy: Policy) -> bool:
    """Return whether plans are carried out in some namespaces, so that observing the rest takes searches of its own."""
    return policy.carries_out_plans and policy.observes_others


def unlisted_in(plan: Plan, policy: Policy) -> list[str]:
    """Return the namespaces that `enforce` lacks for a plan. A tied pod is not touched, so its own is not needed."""
    names = {entry.namespace for entry in plan.entries if not entry.tie}
    return sorted(filterfalse(policy.acts_in, names))


def describe_unlisted(names: Sequence[str], *, reader: str = "") -> str:
    """Say which namespaces to add. The team of the namespace `reader` learns no other's name."""
    shown = dict.fromkeys(name if reader in {"", name} else "another namespace" for name in names)
    return f"that needs {', '.join(shown)} in the list enforce"


def why_only_observed(plan: Plan, policy: Policy) -> str:
    names = unlisted_in(plan, policy)
    return "observed, not carried out" + (f": {describe_unlisted(names)}" if names else "")


def as_if_listed(context: EvictionContext) -> EvictionContext:
    """Return the context in which every namespace counts as listed, and no observed move uses up a limit."""
    records = tuple(record for record in context.records if record.state is not RecordState.OBSERVED)
    return replace(context, observing=True, records=records)


def for_consolidation(context: EvictionContext) -> EvictionContext:
    """Let unlisted pods pin their nodes, unless `enforce` is empty and all is observed."""
    return replace(context, observing=False) if context.policy.enforce else as_if_listed(context)
