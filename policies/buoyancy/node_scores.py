"""Node buoyancy and integer scores at the newest evaluation, and the ageing of readings between polls.

`score_nodes` computes all nodes as arrays, from which a `NodeStanding` is built on lookup. A bind changes only one
node, which `Standings.after` recomputes.
"""

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final, Literal, NamedTuple, TypeAlias, TypedDict

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.assumed_load import with_load
from policies.buoyancy.contention import headroom
from policies.buoyancy.saturation import TOLERANCE, Flags, Saturation, below
from policies.values.signals import Confidence, Floats, Freshness, Grid, NodeStanding, ResourceReadings, SignalHistory

IncludeSlack: TypeAlias = Literal["off", "score", "filter"]

# With the extender weight of 4 in existing configurations, kube-scheduler turns each point into 40. Users' soft
# preferences give 200 (spread, affinity) or 300 (taints) and must win, so use at most 4 of the 10 points (160).
HIGHEST_SCORE: Final = 4
EXTENDER_POINTS: Final = 40


def filter_buoyancy(headroom: Floats, slack: Floats, include: IncludeSlack) -> Floats:
    """Return the buoyancy that the filter uses.

    This is the headroom, capped by the SLO slack if `include` is `filter`.
    """
    return np.fmin(headroom, slack) if include == "filter" else headroom


def score_buoyancy(headroom: Floats, slack: Floats, include: IncludeSlack) -> Floats:
    """Return the buoyancy that nodes are scored by.

    This is the lower of headroom and SLO slack, ignoring unknown values. If `include` is `off`, it is the headroom.
    """
    return headroom if include == "off" else np.fmin(headroom, slack)


def node_score(buoyancy: float) -> int:
    """Convert a buoyancy to a node score from 0 to 4.

    The score is `min(4, max(1, ceil(4 * B - 1e-9)))` for a buoyancy `B` above 0, and 0 otherwise. An unknown buoyancy
    (NaN) gives 0; callers use the neutral score instead.
    """
    if not buoyancy > 0:
        return 0
    return min(HIGHEST_SCORE, max(1, math.ceil(min(1.0, buoyancy) * HIGHEST_SCORE - TOLERANCE)))


def node_scores(buoyancy: Floats) -> NDArray[np.int64]:
    """Return the scores of many nodes, as `node_score` does for one."""
    within = np.clip(np.nan_to_num(buoyancy, nan=0.0), 0.0, 1.0)
    steps = np.maximum(1.0, np.ceil(within * HIGHEST_SCORE - TOLERANCE))
    return np.where(within > 0, steps, 0).astype(np.int64)


def neutral_score(known: Iterable[int]) -> int:
    """Return the score for unmeasured nodes: the median score of the fully measured nodes, or 0 if none.

    With an even count, the lower middle score is used, so that an unmeasured node does not beat a measured one.
    """
    ordered = sorted(known)
    return ordered[(len(ordered) - 1) // 2] if ordered else 0


def median_of_counts(counts: list[int]) -> int:
    """Return the lower median score, or 0 if there are no nodes.

    `counts[score]` is the number of nodes with that score.
    """
    middle = (sum(counts) + 1) // 2
    passed = 0
    for score, count in enumerate(counts):
        passed += count
        if passed >= middle > 0:
            return score
    return 0


class SloCompliance(NamedTuple):
    """An objective's lowest average slack among its measured pods, and the share of pods that meet it."""

    slack: float
    compliance: float


class WorkloadSlack(TypedDict):
    """A summary of how well one workload meets one SLO.

    `slack` is the lowest average slack, or None if unknown, and `pods` gives the slack of the worst pods by name.
    `subjects` is the number of pods, or 1 if the SLO measures the whole workload. Of these, `measured` have an average
    slack and `below` are under `evictBelow`.
    """

    name: str
    slo: str
    slack: float | None
    subjects: int
    measured: int
    below: int
    pods: dict[str, float]


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeSlacks:
    """The lowest average slack of each node's pods; `verified` leaves out indicators without an age query.

    `objectives` and `workloads` have the same averages by objective and by workload, for reporting only.
    """

    any: Mapping[str, float] = field(default_factory=dict)
    verified: Mapping[str, float] = field(default_factory=dict)
    objectives: Mapping[str, SloCompliance] = field(default_factory=dict, compare=False)
    workloads: Sequence[WorkloadSlack] = field(default=(), compare=False)


NO_SLACKS: Final = NodeSlacks()


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _Newest:
    """The newest measured scores by resource and node, before assumed load is added."""

    nodes: tuple[str, ...]
    row: Mapping[str, int]
    resources: tuple[str, ...]
    verified: tuple[bool, ...]
    scores: Floats
    pressure: Floats
    whole: Flags
    states: NDArray[np.uint8]
    slack: Floats
    verified_slack: Floats
    include: IncludeSlack


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Standings(Mapping[str, NodeStanding]):
    """The scores, headroom and buoyancy of every node, as a mapping from node name to `NodeStanding`.

    The arrays have one row per node and hold NaN for unknown values. Iteration follows row order. `headroom`,
    `filter_buoyancy` and `score_buoyancy` are as in `NodeStanding`, and `scores` holds the integer node scores (0 where
    unknown). `full` marks the nodes that are fully measured, and `known` the nodes that are at least partly measured.
    """

    nodes: tuple[str, ...]
    row: Mapping[str, int]
    headroom: Floats
    filter_buoyancy: Floats
    score_buoyancy: Floats
    scores: NDArray[np.int64]
    full: Flags
    known: Flags
    loads: Floats
    newest: _Newest

    def __getitem__(self, node: str) -> NodeStanding:
        at = self.row[node]
        return _standing(self.newest, at, self.loads[:, at].tolist())

    def __contains__(self, node: object) -> bool:
        return node in self.row

    def __iter__(self) -> Iterator[str]:
        return iter(self.nodes)

    def __len__(self) -> int:
        return len(self.nodes)

    def after(self, node: str, loads: Sequence[float]) -> NodeStanding:
        """Recompute a node's scores with a different assumed load, given in the order of `resources`."""
        return _standing(self.newest, self.row[node], loads)

    def marked(self, threshold: float) -> frozenset[str]:
        """Return the nodes whose filter buoyancy is below a threshold, using only values of known age."""
        return frozenset(self.nodes[at] for at in np.flatnonzero(below(self.filter_buoyancy, threshold)))

    @property
    def resources(self) -> tuple[str, ...]:
        """The resource names, in the order of `loads`."""
        return self.newest.resources


def score_nodes(
    saturation: Saturation,
    *,
    include_slack: IncludeSlack,
    slacks: NodeSlacks = NO_SLACKS,
    loads: Floats | None = None,
) -> Standings:
    """Score all nodes. `loads` is the assumed load `dR`, resources x nodes, ordered as in `Saturation`."""
    newest = _newest(saturation, slacks, include_slack)
    assumed = np.zeros(newest.scores.shape) if loads is None else loads
    scores = with_load(newest.scores, assumed)
    all_headroom = headroom(scores)
    verified_headroom = headroom(np.where(saturation.verified[:, None], scores, np.nan))
    by_score = score_buoyancy(all_headroom, newest.slack, include_slack)
    return Standings(
        nodes=newest.nodes,
        row=newest.row,
        headroom=all_headroom,
        filter_buoyancy=filter_buoyancy(verified_headroom, newest.verified_slack, include_slack),
        score_buoyancy=by_score,
        scores=node_scores(by_score),
        full=newest.whole.all(axis=0) & np.isfinite(all_headroom),
        known=np.isfinite(by_score),
        loads=assumed,
        newest=newest,
    )


def _newest(saturation: Saturation, slacks: NodeSlacks, include: IncludeSlack) -> _Newest:
    columns = saturation.scores.shape[2]
    if not columns:
        raise ValueError("expected at least 1 evaluation time, got 0")
    return _Newest(
        nodes=saturation.nodes,
        row=saturation.row,
        resources=saturation.resources,
        verified=tuple(saturation.verified.tolist()),
        scores=saturation.scores[:, :, -1],
        pressure=saturation.pressure[:, :, -1],
        whole=saturation.whole[:, :, -1],
        states=saturation.states[:, :, -1],
        slack=_by_node(saturation.nodes, slacks.any),
        verified_slack=_by_node(saturation.nodes, slacks.verified),
        include=include,
    )


def _by_node(nodes: tuple[str, ...], slack: Mapping[str, float]) -> Floats:
    if not slack:
        return np.full(len(nodes), np.nan)
    return np.fromiter((slack.get(node, math.nan) for node in nodes), dtype=np.float64, count=len(nodes))


def _standing(newest: _Newest, at: int, loads: Sequence[float]) -> NodeStanding:
    """Compute one node's scores and buoyancy. This avoids numpy, which is ten times slower for a single node."""
    scores: dict[str, float] = {}
    proven: list[float] = []
    absent: dict[str, str] = {}
    assumed: dict[str, float] = {}
    pressure: dict[str, float] = {}
    for k, resource in enumerate(newest.resources):
        measured = newest.scores.item(k, at)
        if not newest.whole.item(k, at):
            absent[resource] = Freshness(newest.states.item(k, at)).name.lower()
        if math.isnan(measured):
            continue
        scores[resource] = score = max(measured + loads[k], 0.0)
        if loads[k]:
            assumed[resource] = loads[k]
        if (waiting := newest.pressure.item(k, at)) > 0:
            pressure[resource] = waiting
        if newest.verified[k]:
            proven.append(score)
    room = 1.0 - max(scores.values()) if scores else None
    verified_room = 1.0 - max(proven) if proven else None
    slack = newest.slack.item(at)
    verified_slack = newest.verified_slack.item(at)
    by_filter = _least(verified_room, verified_slack if newest.include == "filter" else math.nan)
    by_score = _least(room, slack if newest.include != "off" else math.nan)
    return NodeStanding(
        node=newest.nodes[at],
        confidence=_confidence(by_score, room=room, complete=not absent),
        headroom=room,
        slack=None if math.isnan(slack) else slack,
        filter_buoyancy=by_filter,
        score_buoyancy=by_score,
        contested=_contested(scores),
        refusable=by_filter is not None,
        scores=scores,
        assumed=assumed,
        absent=absent,
        pressure=pressure,
    )


def _least(room: float | None, slack: float) -> float | None:
    if math.isnan(slack):
        return room
    return slack if room is None else min(room, slack)


def _contested(scores: Mapping[str, float]) -> str | None:
    """Return the resource with the largest score; ties go to the first, in alphabetical order."""
    if not scores:
        return None
    peak = max(scores.values())
    return next(resource for resource, score in scores.items() if score >= peak - TOLERANCE)


def _confidence(buoyancy: float | None, *, room: float | None, complete: bool) -> Confidence:
    if buoyancy is None:
        return Confidence.UNKNOWN
    return Confidence.FULL if complete and room is not None else Confidence.PARTIAL


def aged(history: SignalHistory, *, at: float, stale_after: float) -> SignalHistory:
    """Return the readings of one evaluation as of a later time (Unix seconds), with expired values marked stale.

    A value of unknown age counts as at least as old as the poll that read it.
    """
    elapsed = at - float(history.times[-1])
    if elapsed <= 0:
        return history
    resources = {
        name: replace(
            readings,
            node=_older(readings.node, elapsed, stale_after),
            pressure=readings.pressure and _older(readings.pressure, elapsed, stale_after),
            workload=readings.workload and _older(readings.workload, elapsed, stale_after),
        )
        for name, readings in history.resources.items()
    }
    return replace(history, times=history.times + elapsed, resources=resources)


def with_last_known(latest: SignalHistory, last: SignalHistory, *, stale_after: float) -> SignalHistory:
    """Fill in the resources whose queries failed with their last values, as long as those are fresh."""
    before = aged(last, at=float(latest.times[-1]), stale_after=stale_after).resources
    failures = {name for name in latest.failures if not name.endswith(".history")}  # the reader keeps what it has
    unasked = {name.partition(".")[0] for name in failures} | (before.keys() - latest.resources.keys())
    kept = {name: _kept(name, latest, before[name]) for name in unasked & before.keys()}
    windows = latest.rate_windows or last.rate_windows
    return replace(latest, resources={**latest.resources, **kept}, rate_windows=windows) if kept else latest


def _kept(name: str, latest: SignalHistory, before: ResourceReadings) -> ResourceReadings:
    """Return fallback readings for a resource whose queries failed.

    If only the workload query failed, only the workload values come from the previous readings.
    """
    now = latest.resources.get(name)
    failed = {query for query in latest.failures if query.partition(".")[0] == name} - {f"{name}.history"}
    if now is None or failed != {f"{name}.workload"}:
        return before
    return replace(now, workload=before.workload, history=before.history)


def next_expiry(history: SignalHistory, *, stale_after: float) -> float:
    """Return when (Unix seconds) the first fresh node value becomes stale, infinity where there is none."""
    oldest = -math.inf
    for readings in history.resources.values():
        for grid in (readings.node, readings.pressure):
            if grid is not None and (fresh := grid.states == Freshness.FRESH).any():
                oldest = max(oldest, float(np.nan_to_num((grid.ages - grid.carried)[fresh]).max()))
    return math.inf if math.isinf(oldest) else float(history.times[-1]) + max(0.0, stale_after - oldest)


def _older(grid: Grid, elapsed: float, stale_after: float) -> Grid:
    ages = grid.ages + elapsed
    known = np.where(np.isnan(ages), elapsed + grid.carried, ages)
    expired = (grid.states == Freshness.FRESH) & (known - grid.carried > stale_after + TOLERANCE)
    states = np.where(expired, np.uint8(Freshness.STALE), grid.states)
    values = np.where(expired, np.nan, grid.values)
    return replace(grid, values=values, states=states, ages=known)
