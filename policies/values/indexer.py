"""Indexes that one snapshot passes on to the next, so that a lookup costs as much as has changed.

The cluster is read again before every eviction, and one pass over 150,000 pods takes a tenth of a second. The functions
accept any mapping, and scan it unless it is an `Indexer`.
"""

import weakref
from collections import defaultdict
from collections.abc import Callable, Collection, Container, Hashable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache, wraps
from itertools import compress
from operator import is_not
from typing import Any, cast

type _Groups[Value] = Mapping[Any, Mapping[str, Value]]
type Changes[Value] = Iterable[tuple[Value | None, Value | None]]
"""Objects before and after. None stands for one that is new, or gone."""


@dataclass(frozen=True, slots=True)
class _Index[Value]:
    """The groups under one key, and their summaries by function.

    All versions of an index share the summaries, which therefore keep the groups that they were made of.
    """

    groups: _Groups[Value]
    summaries: dict[Callable[..., Any], tuple[_Groups[Value], Mapping[Any, Any]]] = field(default_factory=dict)


class Indexer[Value](dict[str, Value]):
    """Immutable objects by name or UID, with every index that has been asked of them. It must not be changed.

    Threads may share one: at worst an index is built twice.
    """

    __slots__ = ("__weakref__", "_derived", "_followed", "_indexes", "_origin")

    def __init__(self, objects: Mapping[str, Value]) -> None:
        super().__init__(objects)
        self._indexes: dict[Callable[[Value], Any], _Index[Value]] = {}
        self._derived: dict[Hashable, Any] = {}
        # By function: its last result, and the objects that have changed since, as they were then.
        self._followed: dict[Callable[..., Any], tuple[Any, Mapping[str, Value | None]]] = {}
        self._origin: tuple[weakref.ref[Indexer[Value]], Mapping[str, Value | None]] | None = None

    def __reduce__(self) -> tuple[Any, ...]:
        return Indexer, (dict(self),)

    def updated(self, changes: Mapping[str, Value | None]) -> Indexer[Value]:
        """Return a copy with objects added, replaced or, for None, removed. Unchanged groups are shared."""
        if not changes:
            return self
        updated = Indexer(self)
        for name, value in changes.items():
            set_or_remove(updated, name, value)
        for key, index in [*self._indexes.items()]:
            updated._indexes[key] = _Index(_regroup(index.groups, key, self, changes), index.summaries)
        before = {name: self.get(name) for name in changes}
        updated._origin = weakref.ref(self), before
        for advance, (result, earlier) in [*self._followed.items()]:
            if len(earlier) <= len(self) // 2:  # or starting afresh is as quick, and old objects are let go
                updated._followed[advance] = result, {**before, **earlier}
        return updated

    def derive[Summary](self, compute: Callable[..., Summary], *arguments: Hashable) -> Summary:
        key = _lasting(compute), arguments
        if key not in self._derived:
            self._derived[key] = compute(self, *arguments)
        return cast("Summary", self._derived[key])

    def follow[Summary](self, advance: Callable[[Summary | None, Changes[Value]], Summary]) -> Summary:
        """Return a result that `advance` makes from an earlier one, which it must not change, or at first from None."""
        known = self._followed.get(advance)
        if (known is None or known[1]) and self._origin and (origin := self._origin[0]()) is not None:
            # Later versions may be made from that one instead of this, and should not repeat the work.
            self._followed[advance] = Indexer._catch_up(origin, advance), self._origin[1]
        return self._catch_up(advance)

    def _catch_up[Summary](self, advance: Callable[[Summary | None, Changes[Value]], Summary]) -> Summary:
        if (known := self._followed.get(advance)) is None:
            result = _lasting(advance)(None, ((None, value) for value in self.values()))
        else:
            result, before = known
            if before:
                result = advance(result, [(old, self.get(name)) for name, old in before.items()])
        self._followed[advance] = result, {}
        return result

    def index(self, key: Callable[[Value], Any]) -> _Index[Value]:
        """Return the index under a key, building it if there is none yet."""
        if key not in self._indexes and self._origin and (origin := self._origin[0]()) is not None:
            # Later versions may be made from that one instead of this, and should not repeat the work.
            index = Indexer._own_index(origin, key)
            changes = {name: self.get(name) for name in self._origin[1]}
            self._indexes[key] = _Index(_regroup(index.groups, key, origin, changes), index.summaries)
        return self._own_index(key)

    def _own_index(self, key: Callable[[Value], Any]) -> _Index[Value]:
        if key not in self._indexes:
            self._indexes[_lasting(key)] = _Index(_group(self, key))
        return self._indexes[key]


def as_indexer[Value](objects: Mapping[str, Value]) -> Indexer[Value]:
    """Return the objects as an `Indexer`, which they may already be."""
    return objects if isinstance(objects, Indexer) else Indexer(objects)


def derive[Value, Summary](
    objects: Mapping[str, Value], compute: Callable[..., Summary], *arguments: Hashable
) -> Summary:
    """Return `compute(objects, *arguments)`, which is kept until an object changes, and must not be changed."""
    return objects.derive(compute, *arguments) if isinstance(objects, Indexer) else compute(objects, *arguments)


def changed_keys[Key: Hashable](now: Mapping[Key, object], before: Mapping[Key, object]) -> Iterator[Key]:
    """Return the keys of `now` whose value is another object than `before`."""
    return compress(now, map(is_not, now.values(), map(before.get, now), strict=False))


def index_by[Value, Key: Hashable](
    objects: Mapping[str, Value], key: Callable[[Value], Key | None]
) -> Mapping[Key, Mapping[str, Value]]:
    """Return the objects in groups, without those whose key is None. `key` must depend on nothing but its argument."""
    return as_indexer(objects).index(key).groups


def summarise[Value, Key: Hashable, Summary](
    objects: Mapping[str, Value],
    key: Callable[[Value], Key | None],
    summary: Callable[[Collection[Value]], Summary],
    *,
    only: Container[Key] | None = None,
) -> Mapping[Key, Summary]:
    """Return a value for each group of `index_by`, or `only` for some. `summary` must depend on its argument alone."""
    index = as_indexer(objects).index(key)
    if only is not None:
        index = _Index({name: index.groups[name] for name in filter(only.__contains__, index.groups)}, index.summaries)
    groups, known = index.summaries.get(summary) or ({}, {})
    if groups is not index.groups:
        new = {name: summary(index.groups[name].values()) for name in changed_keys(index.groups, groups)}
        known = {**known, **new}
        if [*known] != [*index.groups]:
            known = {name: known[name] for name in index.groups}
        index.summaries[_lasting(summary)] = index.groups, known
    return known


def select[Value](objects: Mapping[str, Value], test: Callable[[Value], bool]) -> Collection[Value]:
    """Return the objects that pass a test, which should be few. `test` must depend on nothing but its argument."""
    return index_by(objects, _as_key(test)).get(True, {}).values()


@cache
def _as_key[Value](test: Callable[[Value], bool]) -> Callable[[Value], bool | None]:
    return wraps(_lasting(test))(lambda value: test(value) or None)


def _lasting[Summary](function: Callable[..., Summary]) -> Callable[..., Summary]:
    """Refuse a function that is made anew for each call: its indexes would be passed on for ever, and never found."""
    if "<" in getattr(function, "__qualname__", "<"):
        raise TypeError(f"expected a function of a module, got {function!r}")
    return function


def _group[Value](objects: Mapping[str, Value], key: Callable[[Value], Any]) -> _Groups[Value]:
    groups: dict[Any, dict[str, Value]] = defaultdict(dict)
    for name, value in objects.items():
        if (found := key(value)) is not None:
            groups[found][name] = value
    return dict(groups)


def _regroup[Value](
    groups: _Groups[Value],
    key: Callable[[Value], Any],
    before: Mapping[str, Value],
    changes: Mapping[str, Value | None],
) -> _Groups[Value]:
    changed: dict[Any, dict[str, Value]] = {}
    for name, value in changes.items():
        old = None if (known := before.get(name)) is None else key(known)
        new = None if value is None else key(value)
        for found in (new,) if old == new else (old, new):
            if found is not None:
                if found not in changed:
                    changed[found] = dict(groups.get(found, {}))
                set_or_remove(changed[found], name, value if found == new else None)
    if not changed:
        return groups
    regrouped = {**groups, **changed}
    for found in [found for found, group in changed.items() if not group]:
        del regrouped[found]
    return regrouped


def set_or_remove[Value](objects: dict[str, Value], name: str, value: Value | None) -> None:
    if value is None:
        objects.pop(name, None)
    else:
        objects[name] = value
