"""Gathers what a cycle adds to the daily totals, from what the process has read anyway."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from itertools import chain
from typing import Final

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.judging import node_use
from descheduler.cycle.state import CycleState, settling_time, slack_after_moves
from descheduler.records.expiry import ExpiryClock
from policies.eviction.benefit import MeasuredUse
from policies.rules.analysis import SignalAnalysis
from policies.totals.adding import add_entries, add_rows, counts_after, with_first_moves, without_expired
from policies.totals.drains import count_holds
from policies.totals.following import Readings, recent_moves
from policies.totals.gains import count_gains
from policies.totals.moves import count_aftermath, count_moves, count_plan
from policies.values.cluster import NODES, PODS, RECORDS
from policies.values.evictions import EvictionRecord
from policies.values.records import is_observed
from policies.values.totals import Account

# Seconds between samples while there are recent moves, and afterwards. Each one rewrites the stored account.
_OFTEN = 60.0
_SELDOM = 300.0
_NEEDED: Final = frozenset({NODES, PODS, RECORDS})


class TotalsCounter:
    """Offers all records, holds and plans, so that it makes up for a write that failed or a leader that was killed."""

    def __init__(self, deps: CycleDependencies, expiry: ExpiryClock) -> None:
        self._deps = deps
        self._expiry = expiry
        self._counted: tuple[object, ...] = ()

    def count(self, account: Account, *, state: CycleState, written: Iterable[EvictionRecord]) -> Account:
        """Return the account after a cycle, which has `written` records since it listed them."""
        records = state.record_list.records.updated(written)
        # Older moves have been counted for good. Observed ones are counted in groups, which must stay whole.
        offered = records.recent(after=counts_after(account), besides=is_observed)
        account = with_first_moves(account, (record.at for record in offered))
        holds = self._deps.holds()
        plans = self._deps.plans()
        entries = [*count_aftermath(records, state.cluster, state.policy)]
        if (offered, holds, plans, account.marks) != self._counted:
            entries += chain(count_moves(offered), count_holds(holds.values(), state.policy), *map(count_plan, plans))
        account = add_entries(account, entries, now=state.cluster.now)
        account = without_expired(account, now=self._expiry.readings.believed)
        self._counted = offered, holds, plans, account.marks
        return account if self._expiry.may_be_far_off else _add_gains(account, state, records)


def _add_gains(account: Account, state: CycleState, record_list: Iterable[EvictionRecord]) -> Account:
    """Return the account with one more sample, if that is due. `record_list` includes this cycle's records."""
    followed = account.followed
    seen = state.analysis
    now = state.cluster.now
    if seen is None or state.mixed or _NEEDED & state.cluster.unreadable.keys():
        return account
    records = recent_moves(record_list, state.policy, now=now)
    every = _OFTEN if records else _SELDOM
    has_news = state.replacements or any(record.name not in followed.moves for record in records)
    if not has_news and (not followed.moves or now // every == followed.at // every):
        return account
    additive = (name for name, signal in state.policy.signals.resources.items() if signal.additive)
    readings = Readings(
        cluster=state.cluster,
        policy=state.policy,
        records=records,
        pods_on=seen.bound_pods.by_node,
        use={name: _known_use(seen, name, state.replacements) for name in additive},
        slack=slack_after_moves(state),
        tolerances=seen.tolerances,
        settling_time=settling_time(state.policy),
    )
    followed, rows = count_gains(followed, readings)
    return replace(account, totals=add_rows(account.totals, rows), followed=followed)


def _known_use(seen: SignalAnalysis, resource: str, replacements: Mapping[str, MeasuredUse]) -> MeasuredUse:
    pods = {seen.bound_pods.by_name[name].uid: score for name, score in seen.pod_scores.get(resource, {}).items()}
    pods |= replacements[resource].pods if resource in replacements else {}
    return MeasuredUse(nodes=node_use(seen, resource), pods=pods)
