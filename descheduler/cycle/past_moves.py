"""Follows up on the moves of earlier cycles: where each replacement landed, and whether the move helped.

Both answers are written to the move's EvictionRecord. Only the leader does this, also for the moves of other processes.
"""

from dataclasses import replace
from functools import partial

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.judging import judge
from descheduler.cycle.state import CycleState, Landed, measure_landed
from descheduler.records import verifying
from descheduler.records.store import deletable_records
from policies.eviction.checks.failed_starts import LandingTimes
from policies.model.loading import LoadedPolicy


def record_landings(deps: CycleDependencies, state: CycleState, *, expires_by: float) -> tuple[CycleState, Landed]:
    """Record what became of earlier evictions, and delete the records that are not needed after `expires_by`.

    Return the state with the updated records, and the moves whose outcome has just become known.
    """
    if not deps.leads():
        return state, ()
    verified = verifying.verify(state.record_list.records, state.cluster, LandingTimes.of(state.policy))
    news = (*verified, *measure_landed(state))
    written = [(record, verification) for record, verification in news if deps.record_store.land(record, verification)]
    state = state.with_verifications(written)

    # A record that was just written has a new resourceVersion, so deleting the version that we hold would fail.
    changed_names = {record.name for record, _ in written}
    deletable = deletable_records(state.record_list.records, replace(state.cluster, now=expires_by), state.policy)
    deps.record_store.forget(tuple(record for record in deletable if record.name not in changed_names))

    landed = tuple(
        (record, verification)
        for record, verification in written
        if record.awaits_replacement and verification.landing is not record.verification.landing
    )
    return state, landed


def record_benefits(deps: CycleDependencies, state: CycleState, loaded: LoadedPolicy) -> tuple[CycleState, Landed]:
    """Record how much overload earlier moves have removed.

    Return the state with the updated records, and the moves that were judged.
    """
    if not (state.record_list.records and deps.leads()):
        return state, ()
    # Judging a move measures what its replacement uses. The state keeps that, so that it is not queried twice.
    news, use = judge(state, partial(deps.signals, loaded))
    state = replace(state, replacements={**state.replacements, **use})
    written = tuple(
        (record, verification) for record, verification in news if deps.record_store.write_benefit(record, verification)
    )
    return state.with_verifications(written), written
