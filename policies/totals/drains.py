"""Counts what held evictions have prevented, and for how long they made drains wait.

* An outage was avoided if `assess` predicts downtime for a drained workload, and it had none. While observing, downtime
  counts if it ended within the hold's deadline.
* A drain was unblocked if a workload's PDB never allows an eviction, and its pod was replaced. While observing, such a
  workload counts if it can surge.
* The time added to drains is that for which any pod of a node was held, even if a PDB would have refused it too. While
  observing, it is the downtime.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Final

from policies.drains.deadlines import deadline_of
from policies.drains.summary import was_avoidable
from policies.model.policy import Policy
from policies.values.drains import NOTE_EVERY, EvictionHold, HoldPhase, PassCause, Stake
from policies.values.totals import Entry, Figure

_HOUR: Final = 3600
_GAINS: Final = {Stake.GAP: Figure.OUTAGES_AVOIDED, Stake.HANG: Figure.DRAINS_UNBLOCKED}


def count_holds(holds: Iterable[EvictionHold], policy: Policy) -> Iterator[Entry]:
    """Count the gains by workload, and the waits by node and hour, since a node's pods wait together."""
    waits = defaultdict[tuple[bool, str, int], list[tuple[float, float]]](list)
    for hold in holds:
        if (stake := _prevented(hold, policy)) is not None:
            # An observed drain that hangs is tried again and again.
            key = f"hang/{hold.workload}/{hold.node}" if hold.observed and stake is Stake.HANG else hold.pod_uid
            amounts = {_GAINS[stake]: 1}
            yield Entry(key=key, at=hold.changed_at, amounts=amounts, namespace=hold.namespace, observed=hold.observed)
        if hold.ended:
            start = hold.requested_at
            end = _waited_until(hold, policy)
            for hour in range(int(start // _HOUR), int(end // _HOUR) + 1):
                waits[hold.observed, hold.node, hour].append((max(start, hour * _HOUR), min(end, (hour + 1) * _HOUR)))
    for (observed, node, hour), spans in waits.items():
        at = max(start for start, _ in spans)
        amounts_waited = {Figure.DRAIN_SECONDS: _covered(spans)}
        yield Entry(key=f"wait/{node}/{hour}", at=at, amounts=amounts_waited, observed=observed, only_grows=True)


def _prevented(hold: EvictionHold, policy: Policy) -> Stake | None:
    if hold.observed:
        if hold.stake is Stake.HANG:
            return Stake.HANG
        return Stake.GAP if hold.gap and was_avoidable(hold, policy.drains) else None
    # Of several replicas, one may leave as soon as another's replacement serves.
    replaced = hold.cause is None or (hold.cause is PassCause.NOT_NEEDED and hold.started_at)
    return hold.stake if hold.phase is HoldPhase.DONE and replaced and hold.gap == 0 else None


def _waited_until(hold: EvictionHold, policy: Policy) -> float:
    if hold.phase is HoldPhase.CANCELLED:
        return hold.requested_at if hold.observed else hold.last_request_at
    if not hold.observed:
        return min(hold.changed_at - (hold.gap or 0.0), max(hold.last_request_at, hold.veto_until) + NOTE_EVERY)
    deadline = deadline_of(hold, policy.drains)
    return deadline if hold.gap is None else min(deadline, hold.requested_at + hold.gap)


def _covered(spans: Iterable[tuple[float, float]]) -> float:
    seconds = reached = 0.0
    for start, end in sorted(spans):
        seconds += max(0.0, end - max(start, reached))
        reached = max(reached, end)
    return seconds
