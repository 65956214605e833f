"""The safety checks right before a surge's old pod is evicted, and which refusals are worth waiting out."""

from dataclasses import replace
from typing import Final

from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.order import Trait, checks_for, checks_with
from policies.eviction.checks.pod import VETOES
from policies.eviction.checks.work import WORK_IN_PROGRESS
from policies.eviction.context import EvictionContext
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.eviction.verdict.intents import NO_HEADROOM
from policies.feasibility.pod_filters import SPREAD, filter_spread
from policies.feasibility.replacement import Replacements
from policies.surge.state import MoveState
from policies.surge.transitions import surge_of
from policies.values.evictions import Candidate, EvictionRecord, Refusal

EVICTION_API: Final = "eviction-api"
"""The Eviction API rejected the request.

What to do: Look in the message for the PDB, webhook or missing permission.
"""
PLAN_ACTIVE: Final = "plan-active"
"""A running plan has reserved the workload or the nodes.

What to do: Wait.
"""
_TEMPORARY: Final = checks_with(Trait.SURGE_WAITS) | {EVICTION_API, PLAN_ACTIVE, UNKNOWN_LOAD}


def last_refusal(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Return why a detached pod must not be evicted now, or None if it may be.

    `context` must be freshly read and must not contain the surge's own record.
    """
    pod = context.cluster.pods.get(candidate.pod.uid)
    if pod is None or pod.detached is None:
        return Refusal(READABLE, f"the cluster does not show {candidate.pod} as detached")
    if (why := context.samples.overloading.get(pod.uid)) is not None:
        return Refusal(NO_HEADROOM, why)
    candidate = replace(candidate, pod=pod, surge=False, needs_extender=False)
    for pdb in context.view.pdbs_of(pod):
        if pdb.never_allows:
            return Refusal(VETOES, f"PDB {pdb} never allows an eviction")
    for check in checks_for(candidate):
        if Trait.ONLY_AT_START not in check.traits and (refusal := check.run(candidate, context)):
            return refusal
    return _check_spread(candidate, context)


def _check_spread(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Refuse the eviction if removing the old pod would make the replacement violate its topology spread."""
    new = context.cluster.pods.get(candidate.replacement or "")
    placed = None if new is None else Replacements(context.cluster, context.policy.scheduler).of(new)
    if placed is None or not placed.constraints.spread:
        return None
    occupancy = context.new_occupancy()
    occupancy.leave(candidate.pod)
    there = occupancy.rows.named([placed.node or ""])
    if not any((rejected.rows & there).any() for rejected in filter_spread(placed, occupancy)):
        return None
    return Refusal(SPREAD.name, f"the replacement on {placed.node} would exceed maxSkew without {candidate.pod}")


def is_temporary(refusal: Refusal, record: EvictionRecord, state: MoveState) -> bool:
    """Return whether a surge should wait for a refusal to pass, instead of rolling back."""
    if refusal.check in _TEMPORARY:
        return True
    return refusal.check == WORK_IN_PROGRESS and _both_may_work(record, state)


def _both_may_work(record: EvictionRecord, state: MoveState) -> bool:
    """Return whether a busy worker's replacement may have a task too, so that the first to be idle should go."""
    new = state.context.cluster.pods.get(record.verification.replacement_uid or "")
    if new is None or state.is_idle is None or not record.is_worker or surge_of(record).plan:  # others wait for a plan
        return False
    return not state.is_idle(new, state.context.now)
