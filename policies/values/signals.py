"""Signal readings with their freshness, and the headroom and buoyancy of a node derived from them.

A value is fresh if it is finite and at most `staleAfter` old. Stale, missing and non-finite values are not used, and
are never replaced by a number (docs/design/load.md says why). If an `age` query fails or omits an object, that object's
values are stale, because `rate()` outlives a dead exporter.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import IntEnum, StrEnum

import numpy as np
from numpy.typing import NDArray

type Floats = NDArray[np.float64]
type States = NDArray[np.uint8]


class Freshness(IntEnum):
    """Whether a value is usable. Only fresh values enter a formula, and a missing one is never 0."""

    FRESH = 0
    STALE = 1
    MISSING = 2
    NAN = 3


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Grid:
    """The result of one query, with one row per object and one column per evaluation time, oldest first.

    `objects` are node names, or the `namespace/name` of pods or workloads. `values` is in the query's own unit, with
    NaN wherever there is no finite number. `states` holds `Freshness` codes. `ages` holds each sample's age in seconds
    at evaluation time, or NaN if unknown.

    `verified` is False if the query has no accompanying `age` query. Its values may then be used to score nodes, but
    not to filter out a node or evict a pod.

    `carried` is for how many seconds each row's newest value has been kept because of `signals.calmStep`. They are part
    of its age, but do not count towards `staleAfter`.
    """

    objects: tuple[str, ...] = ()
    values: Floats
    states: States
    ages: Floats
    verified: bool = True
    row: Mapping[str, int] = field(default_factory=dict)
    carried: Floats | float = 0.0

    @staticmethod
    def of(objects: tuple[str, ...], *, values: Floats, states: States, ages: Floats, verified: bool) -> Grid:
        """Build a grid with its row index; values that are not fresh become NaN."""
        fresh_only = np.where(states == Freshness.FRESH, values, np.nan)
        row = dict(zip(objects, range(len(objects)), strict=True))
        return Grid(objects=objects, values=fresh_only, states=states, ages=ages, verified=verified, row=row)

    @staticmethod
    def empty(columns: int = 1, *, verified: bool = False) -> Grid:
        """Return the grid of a query with no results: every object is missing."""
        nothing = np.empty((0, columns))
        return Grid(values=nothing, states=np.empty((0, columns), np.uint8), ages=nothing, verified=verified)

    def newest(self, name: str) -> float | None:
        """Return an object's newest fresh value, or None if it has none."""
        at = self.row.get(name)
        if at is None or self.values.shape[1] == 0:
            return None
        value = float(self.values[at, -1])
        return None if np.isnan(value) else value

    def state(self, name: str) -> Freshness:
        """Return the freshness of an object's latest value, or MISSING if the object has no row."""
        at = self.row.get(name)
        return Freshness.MISSING if at is None else Freshness(int(self.states[at, -1]))


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class UseHistory:
    """The past use per replica of one resource, in cores or base units.

    `values` has a row for each workload (`namespace/name`) in `row`, and a column for each of `times` (Unix seconds,
    oldest first). It is NaN where nothing was measured or the moment could not be read.
    """

    times: Floats = field(default_factory=lambda: np.empty(0))
    row: Mapping[str, int] = field(default_factory=dict)
    values: Floats = field(default_factory=lambda: np.empty((0, 0)))

    def of(self, workloads: Sequence[str]) -> Floats:
        """Return the rows of some workloads, with NaN for those that have no history."""
        rows = np.array([self.row.get(name, -1) for name in workloads], np.intp)
        values = np.full((len(rows), len(self.times)), np.nan)
        values[rows >= 0] = self.values[rows[rows >= 0]]
        return values


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ResourceReadings:
    """The query results for one resource.

    `node` and `pressure` cover every evaluation time. `pod` and `workload` hold the usage per pod and per controller at
    the latest time only, so they have one column. `history` is the workloads' past usage. A field is None if the
    policy does not define its query.

    `cache` is the page cache in `node`, in the same unit. With `cache_is_bound`, it may also be shared memory.

    Some nodes cannot report pressure at all, which differs from a lost sample. They are in `by_use` if their use must
    stand in for it, and in `unsupported` if this resource is nothing but a pressure.

    Where `workload` may be minutes old, `replicas` says how many pods each of its sums is of.
    """

    node: Grid
    pressure: Grid | None = None
    cache: Grid | None = None
    cache_is_bound: bool = False
    pod: Grid | None = None
    workload: Grid | None = None
    history: UseHistory | None = None
    by_use: frozenset[str] = frozenset()
    unsupported: frozenset[str] = frozenset()
    replicas: Mapping[str, int] | None = None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class SignalHistory:
    """All signal readings over a period of time.

    `times` are the evaluation times in Unix seconds, `step` apart and oldest first.

    `resources` are keyed by the policy's resource names, `slos` by objective name (in the indicator's own unit).
    `failures` gives the cause for each query without a usable result. `lost` is set if all queries failed because the
    source is unreachable or denies access. `rate_windows` holds the range, in seconds, of each query whose rate window
    follows the scrape interval. The failures of the queries in `borne` cost only some nodes, the disks or the page
    cache.

    `slos` also has the indicators of objectives in one line. For those, `slo_ranges` holds the seconds that each value
    covers, ending with the newest column, and `unmeasured` says by workload why it has no value. `partly_measured` says
    why only some of its pods have one. `latency_bounds` has the bounds of each pod's buckets in seconds: its
    percentile is only an estimate between two of them.
    """

    times: Floats
    step: float
    resources: Mapping[str, ResourceReadings] = field(default_factory=dict)
    slos: Mapping[str, Grid] = field(default_factory=dict)
    failures: Mapping[str, str] = field(default_factory=dict)
    lost: str = ""
    rate_windows: Mapping[str, float] = field(default_factory=dict)
    slo_ranges: Mapping[str, Floats] = field(default_factory=dict)
    unmeasured: Mapping[str, str] = field(default_factory=dict)
    borne: frozenset[str] = frozenset()
    partly_measured: Mapping[str, str] = field(default_factory=dict)
    latency_bounds: Mapping[str, tuple[float, ...]] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Traces:
    """The usage history of one resource by pod (`namespace/name`), deleted pods included.

    `nodes` holds the nodes that each pod's series were reported from. Beside CPU pressure, `throttled` is the most
    of a pod's newest value that its CPU limit can have caused, where that was counted.
    """

    times: Floats = field(default_factory=lambda: np.empty(0))
    use: Grid = field(default_factory=Grid.empty)
    throttled: Mapping[str, float] = field(default_factory=dict)
    nodes: Mapping[str, frozenset[str]] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class Undecided:
    """The objects that cannot be judged from their latest values alone, so that their older history is needed.

    `resources` holds node names by resource, and `slos` holds pod or workload names by objective.
    """

    resources: Mapping[str, frozenset[str]]
    slos: Mapping[str, frozenset[str]]


class Confidence(StrEnum):
    """Whether all, some or none of a node's resources have fresh measurements. `FULL` may lack that of the disks."""

    FULL = "full"
    PARTIAL = "partial"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeStanding:
    """One node's scores at one moment, including the load assumed for newly placed pods.

    `scores` holds the fresh scores by resource, and `assumed` holds the part of each score that is estimated for newly
    placed pods rather than measured. `headroom` is 1 minus the highest score. `slack` is the lowest average slack of
    the node's pods. `filter_buoyancy` and `score_buoyancy` are the node's buoyancy as used for filtering and for
    scoring (see `includeSlack`). `refusable` is False if the result depends on a value of unknown age. Such a node may
    be scored but never filtered out. docs/design/load.md has the formulas.
    """

    node: str
    confidence: Confidence
    headroom: float | None = None
    slack: float | None = None
    filter_buoyancy: float | None = None
    score_buoyancy: float | None = None
    contested: str | None = None
    refusable: bool = True
    scores: Mapping[str, float] = field(default_factory=dict)
    assumed: Mapping[str, float] = field(default_factory=dict)
    absent: Mapping[str, str] = field(default_factory=dict)
    pressure: Mapping[str, float] = field(default_factory=dict)  # the part of each score that is waiting, not use
    doubt: Mapping[str, float] = field(default_factory=dict)  # the part that may be no shortage, such as page cache
    cpu_waits: float | None = None  # the CPU pressure, also where it is no part of the score
