"""Gathers what a cycle adds to the daily totals, from what the process has read anyway."""

from collections.abc import Iterable
from itertools import chain

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.gains import add_gains
from descheduler.cycle.state import CycleState
from descheduler.records.expiry import ExpiryClock
from policies.totals.adding import add_entries, counts_after, with_first_moves, without_expired
from policies.totals.drains import count_holds
from policies.totals.moves import count_aftermath, count_moves, count_plan
from policies.values.evictions import EvictionRecord
from policies.values.records import is_observed
from policies.values.totals import Account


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
        return account if self._expiry.may_be_far_off else add_gains(account, state, records)
