"""Map series to nodes, pods and workloads by their labels, and arrange their samples in grids.

A grid has a row per object, a column per evaluation time, and a freshness state per value. A value counts as missing if
its series has no numeric samples, or if two series both have a sample for the same object and time.

To identify an object, the labels named by the policy are tried in order. The prefixed pod and namespace labels of
standalone cAdvisor are always tried last.
"""

from collections.abc import Collection, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import chain
from typing import Final, NamedTuple, cast

import numpy as np
from numpy.typing import NDArray

from policies.values.cluster import Node
from policies.values.grouping import group_by
from policies.values.messages import RemarkCause, with_cause
from policies.values.signals import Floats, Freshness, Grid, States
from sources.prometheus.columns import ColumnarSeries, Columns
from sources.prometheus.responses import Series

UNKNOWN_OBJECT: Final = ""
_CADVISOR: Final = "container_label_io_kubernetes_pod_"
_CADVISOR_POD: Final = f"{_CADVISOR}name"
CADVISOR_NAMESPACE: Final = f"{_CADVISOR}namespace"
Labels = Mapping[str, str]

type Flags = NDArray[np.bool_]
type Counts = NDArray[np.int64]
type _Parts = Sequence[Sequence[float] | Floats]


class NodeNameResolver:
    """Resolves nodes by name or address, with or without a port. An address shared by two nodes is ignored."""

    what = "node"

    def __init__(self, nodes: Mapping[str, Node], labels: Iterable[str]) -> None:
        self.labels = tuple(labels)
        self.nodes = nodes
        self._resolved: dict[str, str] = {}  # by label value, as every query of a batch has the same ones

    @cached_property
    def _by_address(self) -> dict[str, str]:
        return _by_address(self.nodes)

    def known(self, labels: Labels) -> str | None:
        """Return the node named by the first label that matches one."""
        found: str | None = None
        for label in self.labels:
            value = labels.get(label)
            if value is not None:
                found = self._resolved.get(value)
                if found is None:
                    node = self._by_address.get(value) or self._by_address.get(without_port(value))
                    found = self._resolved[value] = node or UNKNOWN_OBJECT
                if found:
                    break
        return found


class NamespacedResolver:
    """Resolves pods or workloads to `namespace/name`, taking each part from the first of its labels that is set.

    If `live` is None, they are not checked for existence.
    """

    def __init__(
        self, what: str, live: Container[str] | None, *, namespaces: Iterable[str], names: Iterable[str]
    ) -> None:
        self.what = what
        self._live = live
        self._namespaces = (*namespaces, CADVISOR_NAMESPACE)
        self._names = (*names, _CADVISOR_POD) if what == "pod" else tuple(names)
        self.labels = (*self._namespaces, *self._names)

    def known(self, labels: Labels) -> str | None:
        """Return the name, or `UNKNOWN_OBJECT` if it is gone: series outlive their pods by several minutes."""
        namespace = _first(labels, self._namespaces)
        name = _first(labels, self._names)
        if not namespace or not name:
            return None
        key = f"{namespace}/{name}"
        return key if self._live is None or key in self._live else UNKNOWN_OBJECT


type NameResolver = NodeNameResolver | NamespacedResolver
"""Finds the node, pod or workload (`what`) that a series measures, by its `labels` in order of precedence.

`known` returns `UNKNOWN_OBJECT` if that object does not exist, and None if the labels identify no object.
"""


def without_port(value: str) -> str:
    """Strip the port from `host:port` or `[address]:port`. A bare host or IPv6 address is unchanged.

    The port may be a name: Google's managed collection writes `node-1:metrics`.
    """
    if value.startswith("["):
        return value[1:].partition("]")[0]
    host, _, port = value.rpartition(":")
    return host if host and port and ":" not in host else value


def _first(labels: Labels, wanted: Iterable[str]) -> str | None:
    for label in wanted:  # a loop, as this runs 300,000 times a poll: a generator costs three times as much
        value = labels.get(label)
        if value:
            return value
    return None


def _by_address(nodes: Mapping[str, Node]) -> dict[str, str]:
    found: dict[str, str] = {}
    shared: set[str] = set()
    for name, node in nodes.items():
        for address in node.addresses:
            if found.setdefault(address, name) != name:
                shared.add(address)
    for address in shared:
        del found[address]
    return found | {name: name for name in nodes}  # a node's name takes precedence over another node's address


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class SampleTable:
    """A table of one query's samples, with a row per object and a column per evaluation time.

    `present` marks the cells that have a sample, even if its value is NaN.

    `trouble` describes unusable series, or is None if there are none.
    """

    objects: tuple[str, ...]
    values: Floats
    present: Flags
    trouble: str | None = None

    def only(self, objects: Container[str]) -> SampleTable:
        """Return the rows of some objects."""
        rows = [row for row, name in enumerate(self.objects) if name in objects]
        names = tuple(self.objects[row] for row in rows)
        return replace(self, objects=names, values=self.values[rows], present=self.present[rows])

    def with_rows(self, other: SampleTable | None, objects: Collection[str]) -> SampleTable:
        """Return the table with the rows of `objects` from another, which has no other rows."""
        if other is None:
            return self
        rest = self.only(set(self.objects).difference(objects))
        return SampleTable(
            objects=rest.objects + other.objects,
            values=np.vstack([rest.values, other.values]),
            present=np.vstack([rest.present, other.present]),
            trouble=(self.trouble if rest.objects else None) or other.trouble,
        )

    def with_past(self, parts: Sequence[tuple[SampleTable, Floats]], times: Floats) -> SampleTable:
        """Return a table of one column as the last of `times`. The others come from tables with their own times."""
        names = tuple(dict.fromkeys(chain(self.objects, *(part.objects for part, _ in parts))))
        row = {name: at for at, name in enumerate(names)} if parts else {}
        values = np.full((len(names), len(times)), np.nan)
        present = np.zeros((len(names), len(times)), np.bool_)
        for part, moments in parts:
            columns = _time_columns(moments, times)
            inside = (columns >= 0) & (columns < len(times) - 1)
            cells = np.ix_(np.array([row[name] for name in part.objects], np.int64), columns[inside])
            values[cells] = part.values[:, inside]
            present[cells] = part.present[:, inside]
        values[: len(self.objects), -1:] = self.values
        present[: len(self.objects), -1:] = self.present
        return replace(self, objects=names, values=values, present=present)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Ages:
    """The sample ages for a query. `table` is None if the age query failed, so that no value counts as fresh."""

    table: SampleTable | None
    stale_after: float


class _Objects(NamedTuple):
    """The objects that a list of series refers to.

    `rows` has each series' index into `names`, or -1 if its object is unknown.
    """

    names: tuple[str, ...]
    rows: Counts


@dataclass(slots=True)
class ResolvedNames:
    """Caches which objects a list of series refers to, because most queries in a batch return the same label sets."""

    _known: list[tuple[NameResolver, Sequence[Labels], _Objects | None]] = field(default_factory=list)

    def distinct(self, labels: Sequence[Labels], resolver: NameResolver) -> _Objects | None:
        """Resolve each series to its object.

        Returns None if no object is known, if a series identifies no object, or if two series identify the same one.
        """
        for used, seen, found in self._known:
            if used is resolver and seen == labels:
                return found
        names = [*map(resolver.known, labels)]
        found = None
        known = tuple(filter(None, names))
        if known and None not in names and len(set(known)) == len(known):
            kept = np.fromiter(map(bool, names), np.bool_, len(names))
            found = _Objects(known, np.where(kept, kept.cumsum() - 1, -1))
        self._known.append((resolver, labels, found))
        return found


def tabulate(
    series: Iterable[Series],
    resolver: NameResolver,
    times: Floats,
    *,
    resolved: ResolvedNames | None = None,
    merge: bool = False,
) -> SampleTable:
    """Arrange series in a table with a row per object and a column per evaluation time.

    An object with several series is ambiguous and left out. With `merge`, they measure the same, and the last counts.
    """
    if isinstance(series, ColumnarSeries) and (columns := series.columns) is not None:
        listed: Sequence[Series] = series
        sound = True
    else:
        listed = list(series)
        columns = _columns_of(listed)
        sound = not any(single_series.fault for single_series in listed)
    objects = (resolved or ResolvedNames()).distinct(columns.labels, resolver) if sound else None
    if objects is not None:  # the usual case: one series for each object, and some of objects that are gone
        values, counts = _cells(objects.rows, columns, times=times)
        if counts.max(initial=0) <= 1:
            return SampleTable(objects=objects.names, values=values, present=counts == 1)
    return _tabulate_irregular(listed, resolver, times, merge=merge)


def _tabulate_irregular(answer: Sequence[Series], resolver: NameResolver, times: Floats, *, merge: bool) -> SampleTable:
    """Tabulate series when some have no object, share an object or have no numeric values."""
    groups = group_by(answer, lambda series: resolver.known(series.labels))
    by_object = {name: group for name, group in groups.items() if name}
    row_of = np.array([row for row, group in enumerate(by_object.values()) for _ in group], np.int64)
    values, counts = _cells(row_of, _columns_of([*chain.from_iterable(by_object.values())]), times=times)
    if merge:
        counts = np.minimum(counts, 1)
    faults = []
    for (name, group), most in zip(by_object.items(), counts.max(axis=1, initial=0).tolist(), strict=True):
        faults += [f"{series} of {resolver.what} {name} {series.fault}" for series in group if series.fault]
        if most > 1:
            faults.append(f"{group[0]} and {group[1]} both refer to {resolver.what} {name}")
    return SampleTable(
        objects=tuple(by_object),
        values=np.where(counts == 1, values, np.nan),
        present=counts == 1,
        trouble=_trouble(groups, faults, resolver, total=len(answer)),
    )


def ages_of(moments: SampleTable, times: Floats) -> SampleTable:
    """Convert a table of sample timestamps (Unix seconds) to ages at each evaluation time."""
    return replace(moments, values=times - moments.values)


def _columns_of(series: Sequence[Series]) -> Columns:
    labels, moments, numbers, *_ = zip(*series, strict=True) if series else ((), (), ())
    return Columns(labels, np.fromiter(map(len, numbers), np.int64, len(numbers)), _joined(moments), _joined(numbers))


def _cells(row_of: Counts, series: Columns, *, times: Floats) -> tuple[Floats, Counts]:
    """Return two matrices with the value and the number of samples in each cell.

    `row_of` gives the row of each series.
    """
    row = np.repeat(row_of, series.counts)
    column = _time_columns(series.times, times)
    inside = (row >= 0) & (column >= 0) & (column < len(times))
    cell = row[inside] * len(times) + column[inside]
    shape = (int(row_of.max(initial=-1)) + 1, len(times))
    values = np.full(shape[0] * shape[1], np.nan)
    values[cell] = series.values[inside]
    return values.reshape(shape), np.bincount(cell, minlength=values.size).reshape(shape)


def _joined(parts: _Parts) -> Floats:
    """Concatenate many short rows, with a fast path for arrays."""
    if set(map(type, parts)) == {np.ndarray}:
        return np.concatenate(cast("Sequence[Floats]", parts))
    return np.fromiter(chain.from_iterable(parts), np.float64)


def _time_columns(moments: Floats, times: Floats) -> Counts:
    """Return the table column for each sample. All samples of an instant query go in the first column."""
    if len(times) == 1:
        return np.zeros(len(moments), np.int64)
    return np.asarray(np.rint((moments - times[0]) / (times[1] - times[0])), np.int64)


def grid_of(table: SampleTable, ages: Ages | None) -> Grid:
    """Build a grid that marks each value as fresh, stale, NaN or missing.

    If the policy has no age query, `ages` is None and the grid is marked as unverified.
    """
    shape = table.values.shape
    states: States = np.full(shape, Freshness.MISSING, np.uint8)
    states[table.present] = Freshness.NAN
    finite = table.present & np.isfinite(table.values)
    age = np.full(shape, np.nan) if ages is None else _aligned(ages.table, table)
    old = np.zeros(shape, np.bool_) if ages is None else ~(np.abs(age) <= ages.stale_after)
    states[finite] = Freshness.FRESH
    states[finite & old] = Freshness.STALE
    return Grid.of(table.objects, values=table.values, states=states, ages=age, verified=ages is not None)


def _aligned(ages: SampleTable | None, table: SampleTable) -> Floats:
    """Return the ages in the row order of the values, with NaN for unknown ages."""
    if ages is None or not ages.objects:
        return np.full(table.values.shape, np.nan)
    found = ages.values
    if ages.objects != table.objects:
        found = rows_of(table.objects, {name: row for row, name in enumerate(ages.objects)}, found)
    return np.where(np.isfinite(found), found, np.nan)


def rows_of(objects: Iterable[str], row: Mapping[str, int], values: Floats) -> Floats:
    """Return the rows of some objects, with NaN for those that have none."""
    rows = np.array([row.get(name, -1) for name in objects], np.intp)
    found = np.full((len(rows), *values.shape[1:]), np.nan)
    found[rows >= 0] = values[rows[rows >= 0]]
    return found


def align_to_step(at: float, step: float) -> float:
    """Round a time down to a multiple of `step`, as query caches do with range queries."""
    pace = max(1, round(step * 1000))  # in milliseconds, as servers count
    return round(at * 1000) // pace * pace / 1000


def _trouble(
    groups: Mapping[str | None, Sequence[Series]], faults: Sequence[str], resolver: NameResolver, *, total: int
) -> str | None:
    """Describe unusable series. Series of unknown nodes are reported only if no series matches a known node."""
    checked = f"labels checked: {', '.join(resolver.labels)}"
    if resolver.what == "node" and groups.keys() == {UNKNOWN_OBJECT}:
        example = groups[UNKNOWN_OBJECT][0]
        why = f"none of {total} series matches a node of this cluster (example: {example}; {checked})"
        return with_cause(why, RemarkCause.FOREIGN_SERIES)
    problems = []
    if faults:
        problems.append(faults[0] + (f", and {len(faults) - 1} more" if faults[1:] else ""))
    if nameless := groups.get(None):
        problems.append(
            f"{len(nameless)} of {total} series do not identify their {resolver.what} "
            f"(example: {nameless[0]}; {checked})"
        )
    return "; ".join(problems) or None
