"""Signal readings with their freshness, and the headroom and buoyancy of a node derived from them.

Section 5 of docs/design/buoyancy.md defines the four freshness states.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import IntEnum, StrEnum
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Floats: TypeAlias = NDArray[np.float64]
States: TypeAlias = NDArray[np.uint8]


class Freshness(IntEnum):
    """Whether a value is usable. Only fresh values enter a formula, and a missing one is never 0."""

    FRESH = 0
    STALE = 1
    MISSING = 2
    NAN = 3


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Grid:
    """The result of one query: a row per object, a column per evaluation time, oldest first.

    `values` (N x T, the query's own unit) is NaN wherever there is no finite number. `states` (N x T) holds
    `Freshness` codes. `ages` (N x T, seconds at the evaluation time) is NaN where the age is not known.
    `verified` is False for a query without an `age` query beside it: its values may score, but neither refuse a
    node nor evict a pod. `objects` are node names, `namespace/name` of pods, or `namespace/name` of workloads.
    """

    objects: tuple[str, ...] = ()
    values: Floats
    states: States
    ages: Floats
    verified: bool = True
    row: Mapping[str, int] = field(default_factory=dict)

    @staticmethod
    def of(objects: tuple[str, ...], *, values: Floats, states: States, ages: Floats, verified: bool) -> "Grid":
        """Build a grid with its row index; values that are not fresh become NaN."""
        fresh_only = np.where(states == Freshness.FRESH, values, np.nan)
        row = dict(zip(objects, range(len(objects)), strict=True))
        return Grid(objects=objects, values=fresh_only, states=states, ages=ages, verified=verified, row=row)

    @staticmethod
    def empty(columns: int = 1, *, verified: bool = False) -> "Grid":
        """Return the grid of a query with no results: every object is missing."""
        nothing = np.empty((0, columns))
        return Grid(values=nothing, states=np.empty((0, columns), np.uint8), ages=nothing, verified=verified)

    def newest(self, name: str) -> float | None:
        """Return the newest fresh value of an object, None where there is none."""
        at = self.row.get(name)
        if at is None or self.values.shape[1] == 0:
            return None
        value = float(self.values[at, -1])
        return None if np.isnan(value) else value

    def state(self, name: str) -> Freshness:
        """Return the state of an object's newest value; an object without a row is missing."""
        at = self.row.get(name)
        return Freshness.MISSING if at is None else Freshness(int(self.states[at, -1]))


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ResourceReadings:
    """The grids of one contended resource.

    `node` and `pressure` cover every evaluation time; `pod` (what each pod takes) and `workload` (use by namespace
    and controller) only the newest, so they have one column. A query that the policy does not have is None.
    """

    node: Grid
    pressure: Grid | None = None
    pod: Grid | None = None
    workload: Grid | None = None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class SignalHistory:
    """All readings up to `times[-1]`: `times` are evaluation times in Unix seconds, `step` apart, oldest first.

    `resources` are keyed by the policy's resource names, `slos` by SLO name (in the indicator's own unit). `failures`
    gives the cause for each query without a usable result. `lost` is set if all queries failed because the source is
    unreachable or denies access. `rate_windows` holds the range, in seconds, of each query whose rate window follows
    the scrape interval.
    """

    times: Floats
    step: float
    resources: Mapping[str, ResourceReadings] = field(default_factory=dict)
    slos: Mapping[str, Grid] = field(default_factory=dict)
    failures: Mapping[str, str] = field(default_factory=dict)
    lost: str = ""
    rate_windows: Mapping[str, float] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Traces:
    """The usage history of one resource by pod (`namespace/name`), deleted pods included.

    `nodes` holds the nodes that each pod's series were reported from.
    """

    times: Floats = field(default_factory=lambda: np.empty(0))
    use: Grid = field(default_factory=Grid.empty)
    nodes: Mapping[str, frozenset[str]] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class Undecided:
    """The objects whose state depends on older evaluations: nodes by resource, and pods or workloads by SLO."""

    resources: Mapping[str, frozenset[str]]
    slos: Mapping[str, frozenset[str]]


class Confidence(StrEnum):
    """How much of a node's configured resources is measured and fresh."""

    FULL = "full"
    PARTIAL = "partial"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeStanding:
    """One node's scores at one moment, including assumed load. Symbols are those of docs/design/buoyancy.md.

    `scores` are `R_n` by resource, fresh values only, assumed load included; `headroom` is `O_n = 1 - max R`,
    `slack` the least `s_bar` of the node's pods. `filter_buoyancy` and `score_buoyancy` are `B_n` as the filter
    and the score take it (`includeSlack`). `refusable` is False where an unverified value decides: such a node may
    be scored but never refused. `assumed` is the part of `scores` that is not measured yet.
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
