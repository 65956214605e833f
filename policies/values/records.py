"""The eviction records, with indexes that one read passes on to the next.

The records are read in every cycle and before every eviction. There are up to 5,000, of which only a few change.
So a lookup should cost as much as has changed, however many records there are:

    records.where(is_surging)              # the few that pass a test
    records.after(now - 600)               # those of the last ten minutes
    records.grouped(_node).get("node-1")   # those of one node

Every lookup returns its records oldest first. A test or key must be a function of a module, and depend on nothing but
the record. It must not depend on the time or the policy, because its result is kept.
"""

from bisect import bisect_left, bisect_right, insort
from collections.abc import Callable, Container, Hashable, Iterable, Iterator, Mapping
from functools import cache, cached_property, wraps
from itertools import filterfalse
from operator import attrgetter
from typing import Any, Final

from policies.values.evictions import EvictionRecord, RecordState
from policies.values.indexer import Changes, Indexer, changed_keys, index_by

type _Test = Callable[[EvictionRecord], bool]
type _Ordered = tuple[EvictionRecord, ...]

_NAME: Final = attrgetter("name")
_TIME: Final = attrgetter("at")
_TIME_AND_NAME: Final = attrgetter("at", "name")


def _any_record(_record: EvictionRecord) -> bool:
    return True


def is_surging(record: EvictionRecord) -> bool:
    return record.surging


def is_observed(record: EvictionRecord) -> bool:
    return record.state is RecordState.OBSERVED


def lacks_outcome(record: EvictionRecord) -> bool:
    """Return whether a move is under way, or its eviction request has had no answer."""
    return record.state in {RecordState.INTENT, RecordState.UNKNOWN}


def may_count(record: EvictionRecord) -> bool:
    """Return False for a plain refusal. It moved no pod and started none, so no limit counts it."""
    return record.state is not RecordState.REFUSED or record.uses_limits


def evicted_uid(record: EvictionRecord) -> str:
    return record.pod_uid


def replacement_uid(record: EvictionRecord) -> str | None:
    """Return the UID of the pod that took its place, if that is known."""
    return record.verification.replacement_uid


class Records(tuple[EvictionRecord, ...]):  # noqa: SLOT001  # a tuple cannot have slots for its indexes
    """One version of the records: a tuple that also answers lookups. Threads may share one."""

    def __reduce__(self) -> tuple[Any, ...]:
        return Records, (tuple(self),)

    def where(self, test: _Test = _any_record) -> _Ordered:
        """Return the records that pass a test, or else all."""
        return self._indexer.follow(_keeping_order(test)) if self else ()

    def after(self, time: float, *, among: _Test = _any_record) -> _Ordered:
        """Return the records that are dated later than a time."""
        records = self.where(among)
        return records[bisect_right(records, time, key=_TIME) :]

    def until(self, time: float, *, among: _Test = _any_record) -> _Ordered:
        """Return the records that are not dated later than a time."""
        records = self.where(among)
        return records[: bisect_right(records, time, key=_TIME)]

    def recent(self, *, after: float, besides: _Test) -> _Ordered:
        """Return the records that are dated later than a time, and also the older ones that pass a test."""
        return self.until(after, among=besides) + self.after(after)

    def grouped[Key: Hashable](self, key: Callable[[EvictionRecord], Key]) -> Mapping[Key, _Ordered]:
        return self.derive(_grouped, key)

    def derive[Summary](self, compute: Callable[..., Summary], *arguments: Hashable) -> Summary:
        """Return `compute(self, *arguments)`, which is computed once for this version and must not be changed."""
        key = compute, arguments
        if key not in self._derived:
            self._derived[key] = compute(self, *arguments)
        summary: Summary = self._derived[key]
        return summary

    def replaced_by(self, records: Iterable[EvictionRecord]) -> Records:
        """Return the next version, which has exactly these records. It is this one if nothing has changed."""
        newer = Records(records)
        if newer == self:
            return self
        known = self._indexer
        present = _by_name(newer)
        changes: dict[str, EvictionRecord | None] = dict.fromkeys(filterfalse(present.__contains__, known))
        changes |= {name: present[name] for name in changed_keys(present, known)}
        newer._indexer = known.updated(changes)
        return newer

    def updated(self, changed: Iterable[EvictionRecord]) -> Records:
        """Return the next version. Each changed record replaces the one of its name, or else comes last."""
        newer = {record.name: record for record in changed}
        if not newer:
            return self
        kept = map(newer.get, map(_NAME, self), self, strict=False)
        added = [record for name, record in newer.items() if name not in self._indexer]
        return self.replaced_by((*kept, *added))

    def without(self, names: Container[str]) -> Records:
        """Return the next version, which lacks the records of these names."""
        return self.replaced_by([record for record in self if record.name not in names])

    @cached_property
    def _indexer(self) -> Indexer[EvictionRecord]:
        return Indexer(_by_name(self))

    @cached_property
    def _derived(self) -> dict[Hashable, Any]:
        return {}


def as_records(records: Iterable[EvictionRecord]) -> Records:
    return records if isinstance(records, Records) else Records(records)


def _by_name(records: Records) -> dict[str, EvictionRecord]:
    by_name = dict(zip(map(_NAME, records), records, strict=True))
    if len(by_name) == len(records):
        return by_name
    # A dump may hold the records of two namespaces, so a name can repeat. No record may be lost for that.
    by_name = {}
    for position, record in enumerate(records):
        key = f"{record.name}/{position}" if record.name in by_name else record.name
        by_name[key] = record
    return by_name


def _oldest_first(records: Iterable[EvictionRecord]) -> _Ordered:
    return tuple(sorted(records, key=_TIME_AND_NAME))


@cache
def _keeping_order(test: _Test) -> Callable[[_Ordered | None, Changes[EvictionRecord]], _Ordered]:
    """Return the function with which an `Indexer` keeps the records that pass a test in order."""

    @wraps(test)
    def advance(known: _Ordered | None, changes: Changes[EvictionRecord]) -> _Ordered:
        if known is None:
            return _oldest_first(new for _, new in changes if new is not None and test(new))
        ordered = list(known)
        for old, new in changes:
            if old is not None and test(old):
                first_like_it = bisect_left(ordered, _TIME_AND_NAME(old), key=_TIME_AND_NAME)
                del ordered[ordered.index(old, first_like_it)]
            if new is not None and test(new):
                insort(ordered, new, key=_TIME_AND_NAME)
        return tuple(ordered)

    return advance


class _Groups[Key: Hashable](Mapping[Key, _Ordered]):
    """Groups of records, each of which is sorted when it is first asked for."""

    def __init__(self, groups: Mapping[tuple[Key], Mapping[str, EvictionRecord]]) -> None:
        self._groups = groups
        self._sorted: dict[Key, _Ordered] = {}

    def __getitem__(self, key: Key) -> _Ordered:
        if key not in self._sorted:
            self._sorted[key] = _oldest_first(self._groups[(key,)].values())
        return self._sorted[key]

    def get(self, key: Key, default: Any = None) -> Any:  # noqa: ANN401  # `Mapping.get` has several signatures
        """Most pods have no record, and the inherited method would raise and catch a `KeyError` for each."""
        return self[key] if (key,) in self._groups else default

    def __iter__(self) -> Iterator[Key]:
        return (key for (key,) in self._groups)

    def __len__(self) -> int:
        return len(self._groups)


def _grouped[Key: Hashable](records: Records, key: Callable[[EvictionRecord], Key]) -> _Groups[Key]:
    return _Groups(index_by(records._indexer, _wrapped(key)))  # noqa: SLF001  # a part of `Records`


@cache
def _wrapped[Key: Hashable](key: Callable[[EvictionRecord], Key]) -> Callable[[EvictionRecord], tuple[Key]]:
    """Put a key into a tuple. An `Indexer` would leave out the group None, such as the records of bare pods."""
    return wraps(key)(lambda record: (key(record),))
