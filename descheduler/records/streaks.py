"""Finds the old records that a back-off still counts. Every other reader of the records looks back a limited time.

A *streak* is a run of records whose length sets a wait. It lives while its newest record is young, and only as many
records count as it takes to reach the longest wait.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from itertools import islice, takewhile

from policies.eviction.checks.history import FIRST_RETRY, helped, is_unhelpful
from policies.model.policy import Policy
from policies.values.evictions import Action, EvictionRecord, RecordState
from policies.values.plans import CONSOLIDATION
from policies.values.surges import FAILURES

type _Test = Callable[[EvictionRecord], bool]


def in_streaks(records: Sequence[EvictionRecord], policy: Policy, *, horizon: float, kept: set[str]) -> set[str]:
    """Return the names in `kept`, and those of the records older than `horizon` that a streak needs.

    `records` are of one workload, newest first.
    """
    plain = policy.eviction.cool_down
    planned = policy.plan.eviction.cool_down
    depth = max(_depth(cool_down.initial, cool_down.factor, cool_down.max) for cool_down in (plain, planned))
    retries = _depth(FIRST_RETRY, 2, max(plain.max, planned.max))
    needed = kept | {*_chains(records, horizon, depth)}
    ends = list[EvictionRecord]()
    for series, adds, resets, most in _series(records, depth=depth, retries=retries):
        old = [record for record in series if record.at < horizon]  # a young record's verdict may still change
        end = next(filter(resets, old), None)
        if series[0].at >= horizon:
            run = old if end is None else old[: old.index(end)]
            needed.update(record.name for record in islice(filter(adds, run), most))
        ends += [] if end is None else [end]
    # What ended a streak must outlast the records before it, or they would count again.
    oldest = min((record.at for record in records if record.name in needed), default=math.inf)
    return needed | {record.name for record in ends if record.at >= oldest}


def _depth(first: float, factor: float, longest: float) -> int:
    """Return the length of a streak beyond which its wait no longer grows."""
    return 1 + math.ceil(math.log(longest / first, factor)) if factor > 1 and 0 < first < longest else 1


def _series(
    records: Sequence[EvictionRecord], *, depth: int, retries: int
) -> Iterator[tuple[Sequence[EvictionRecord], _Test, _Test, int]]:
    """Yield the records that each back-off reads, what adds to its streak, what resets it, and how many count."""
    moves = defaultdict[object, list[EvictionRecord]](list)
    refused = defaultdict[str, list[EvictionRecord]](list)
    for record in records:
        if record.state is RecordState.REFUSED:
            refused[record.pod_uid].append(record)
        elif record.counts and record.action is Action.MOVE:
            moves[record.node].append(record)
            if record.rule != CONSOLIDATION:  # consolidation overlooks its own moves
                moves[record.node, CONSOLIDATION].append(record)
    yield from ((series, is_unhelpful, helped, depth) for series in moves.values())
    yield from ((series, lambda _: True, lambda _: False, retries) for series in refused.values())
    if any(map(_surge_failed, records)):
        surges = [record for record in records if record.counts or _surge_failed(record)]
        yield surges, _surge_failed, lambda record: not _surge_failed(record), depth


def _surge_failed(record: EvictionRecord) -> bool:
    return record.surge is not None and record.surge.cause in FAILURES


def _chains(records: Sequence[EvictionRecord], horizon: float, depth: int) -> Iterator[str]:
    """Yield the names of the moves in a row that led to each young move."""
    made = {record.verification.replacement_uid: record for record in reversed(records)}
    for young in takewhile(lambda record: record.at >= horizon, records):
        link: EvictionRecord | None = young
        for _ in range(min(depth, len(records))):
            if link is None or link.action is not Action.MOVE:
                break
            yield link.name
            link = made.get(link.pod_uid)
