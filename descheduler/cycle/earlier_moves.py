"""Writes into the ledger what has come of earlier moves."""

from dataclasses import replace
from functools import partial

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.signals import judge
from descheduler.cycle.state import (
    CycleState,
    Landed,
    measure_landed,
)
from descheduler.ledger import verifying
from descheduler.ledger.keeper import deletable_records, is_open
from policies.eviction.rails.failed_starts import LandingTimes
from policies.model.loading import LoadedPolicy


def record_landings(deps: CycleDependencies, state: CycleState) -> tuple[CycleState, Landed]:
    """Record the outcome of earlier evictions, including those of other processes. Only the leader does this."""
    if not deps.leads():
        return state, ()
    news = verifying.verify(state.ledger.records, state.cluster, LandingTimes.of(state.policy))
    written = [(record, seen) for record, seen in (*news, *measure_landed(state)) if deps.keeper.land(record, seen)]
    state = state.with_records(tuple(replace(record, verification=seen) for record, seen in written))
    changed = {record.name for record, _ in written}  # their versions are outdated, so deleting them would fail
    deletable = deletable_records(state.ledger.records, state.cluster, state.policy)
    deps.keeper.forget(tuple(record for record in deletable if record.name not in changed))
    closed = (pair for pair in written if is_open(pair[0]))
    return state, tuple((record, seen) for record, seen in closed if seen.landing is not record.verification.landing)


def record_benefits(deps: CycleDependencies, state: CycleState, loaded: LoadedPolicy) -> tuple[CycleState, Landed]:
    """Record how much overload earlier moves have removed. Only the leader does this."""
    if not (state.ledger.records and deps.leads() and deps.keeper.stores_benefits):
        return state, ()
    use = dict(state.replacements)
    news = judge(state, partial(deps.signals, loaded), share=use.update)
    state = replace(state, replacements=use)
    written = tuple((record, seen) for record, seen in news if deps.keeper.write_benefit(record, seen))
    changed = tuple(replace(record, verification=seen) for record, seen in written)
    return state.with_records(changed) if changed else state, written
