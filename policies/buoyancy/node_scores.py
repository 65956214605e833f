"""A node's buoyancy, and the score that prioritize gives for it.

    headroom = 1 - the saturation of the node's busiest resource
    slack    = the lowest average objective slack among the node's pods
    buoyancy = headroom, or min(headroom, slack) if slack is included

For example, a node with CPU at 0.7 and memory at 0.4 has a headroom of 0.3. If one of its pods has a slack of only 0.1,
including it gives a buoyancy of 0.1. An unknown value is left out of the minimum, and never counts as zero.
`Policy.included_slack` says where slack is included. Under the shipped preset that is nowhere: see `objective_cost.py`.

A node has two buoyancies. The one for scoring uses every reading. The one for the filter can refuse a node, so it uses
only verified readings, which are those whose age is known, and leaves out their doubt (see `saturation.py`). Slack can
refuse a node only with `includeSlack: filter`.

"Score" has two meanings. A resource's score is its saturation, where high is bad: 1 means full. A node's score is its
priority for kube-scheduler, from 0 to 4, where high is good.

`score_nodes` computes all nodes at once, as arrays. Binding a pod changes only one node, which `Standings.after`
recomputes.
"""

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, Literal, NamedTuple, TypedDict

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.assumed_load import with_load
from policies.buoyancy.contention import headroom
from policies.buoyancy.saturation import TOLERANCE, Flags, Saturation, below
from policies.values.signals import Confidence, Floats, Freshness, NodeStanding

type IncludeSlack = Literal["off", "score", "filter"]

# Existing configurations give the extender a weight of 4, so kube-scheduler turns each of our points into 40. A user's
# soft preference gives 200 (spread, affinity) or 300 (taints), and must win. So we use only 4 of the 10 points, or 160.
HIGHEST_SCORE: Final = 4
EXTENDER_POINTS: Final = 40


def score_buoyancy(headroom: Floats, slack: Floats, include: IncludeSlack) -> Floats:
    """Return the buoyancy that nodes are scored by.

    This is the lower of headroom and objective slack, ignoring unknown values. If `include` is `off`, it is the
    headroom.
    """
    return headroom if include == "off" else np.fmin(headroom, slack)


def filter_buoyancy(headroom: Floats, slack: Floats, include: IncludeSlack) -> Floats:
    """Return the buoyancy that the filter uses.

    This is the headroom, capped by the objective slack if `include` is `filter`.
    """
    return np.fmin(headroom, slack) if include == "filter" else headroom


def node_score(buoyancy: float) -> int:
    """Convert a buoyancy to a node score from 0 to 4.

    The score is `min(4, max(1, ceil(4 * B - 1e-9)))` for a buoyancy `B` above 0, and 0 otherwise. An unknown buoyancy
    (NaN) gives 0; callers use the neutral score instead.
    """
    if not buoyancy > 0:
        return 0
    points = math.ceil(min(1.0, buoyancy) * HIGHEST_SCORE - TOLERANCE)
    return min(HIGHEST_SCORE, max(1, points))


def node_scores(buoyancy: Floats) -> NDArray[np.int64]:
    """Return the scores of many nodes, as `node_score` does for one."""
    within = np.clip(np.nan_to_num(buoyancy, nan=0.0), 0.0, 1.0)
    steps = np.maximum(1.0, np.ceil(within * HIGHEST_SCORE - TOLERANCE))
    return np.where(within > 0, steps, 0).astype(np.int64)


def median_of_counts(counts: list[int]) -> int:
    """Return the median score, or 0 if there are no nodes. `counts[score]` is the number of nodes with that score.

    Of two middle scores the lower is taken, so that an unmeasured node, which gets it, does not beat a measured one.
    """
    middle = (sum(counts) + 1) // 2
    passed = 0
    for score, count in enumerate(counts):
        passed += count
        if passed >= middle > 0:
            return score
    return 0


class ObjectiveCompliance(NamedTuple):
    """An objective's lowest average slack among its measured pods, and the share of pods that meet it."""

    slack: float
    compliance: float


class WorkloadSlack(TypedDict):
    """A summary of how well one workload meets one objective.

    `slack` is the lowest average slack, or None if unknown, and `pods` gives the slack of the worst pods by name.
    `subjects` is the number of pods, or 1 if the objective measures the whole workload. Of these, `measured` have an
    average slack and `below` are under `evictBelow`.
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
    objectives: Mapping[str, ObjectiveCompliance] = field(default_factory=dict, compare=False)
    workloads: Sequence[WorkloadSlack] = field(default=(), compare=False)


NO_SLACKS: Final = NodeSlacks()


class _Newest:
    """The newest measured scores by resource and node, before assumed load is added."""

    def __init__(self, saturation: Saturation, slacks: NodeSlacks, include: IncludeSlack) -> None:
        if not saturation.scores.shape[2]:
            raise ValueError("expected at least 1 evaluation time, got 0")
        self.nodes = saturation.nodes
        self.resources = saturation.resources
        self.verified: tuple[bool, ...] = tuple(saturation.verified.tolist())
        self.needed: tuple[bool, ...] = tuple(saturation.needed.tolist())
        self.scores: Floats = saturation.scores[:, :, -1]
        self.pressure: Floats = saturation.pressure[:, :, -1]
        self.doubt = saturation.doubt
        self.cpu_waits = saturation.cpu_waits
        self.whole: Flags = saturation.whole[:, :, -1]
        self.states: NDArray[np.uint8] = saturation.states[:, :, -1]
        self.slack = _by_node(saturation.nodes, slacks.any)
        self.verified_slack = _by_node(saturation.nodes, slacks.verified)
        self.include: IncludeSlack = include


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
    newest = _Newest(saturation, slacks, include_slack)
    assumed = np.zeros(newest.scores.shape) if loads is None else loads
    # A pod that was just bound does not show in the measurements yet, so its expected load is added.
    saturations = with_load(newest.scores, assumed)  # high is bad
    all_headroom = headroom(saturations)
    verified_saturations = np.where(saturation.verified[:, None], with_load(saturations, -newest.doubt), np.nan)
    verified_headroom = headroom(verified_saturations)
    by_score = score_buoyancy(all_headroom, newest.slack, include_slack)
    priorities = node_scores(by_score)  # high is good
    return Standings(
        nodes=saturation.nodes,
        row=saturation.row,
        headroom=all_headroom,
        filter_buoyancy=filter_buoyancy(verified_headroom, newest.verified_slack, include_slack),
        score_buoyancy=by_score,
        scores=priorities,
        full=newest.whole[saturation.needed].all(axis=0) & np.isfinite(all_headroom),
        known=np.isfinite(by_score),
        loads=assumed,
        newest=newest,
    )


def _by_node(nodes: tuple[str, ...], slack: Mapping[str, float]) -> Floats:
    if not slack:
        return np.full(len(nodes), np.nan)
    return np.fromiter((slack.get(node, math.nan) for node in nodes), dtype=np.float64, count=len(nodes))


def _standing(newest: _Newest, row: int, loads: Sequence[float]) -> NodeStanding:
    """Compute one node's scores and buoyancy. This avoids numpy, which is ten times slower for a single node."""
    scores: dict[str, float] = {}
    verified_scores: list[float] = []
    absent: dict[str, str] = {}
    assumed: dict[str, float] = {}
    pressure: dict[str, float] = {}
    doubt: dict[str, float] = {}
    complete = True
    for layer, resource in enumerate(newest.resources):
        measured = newest.scores.item(layer, row)
        if not newest.whole.item(layer, row):
            absent[resource] = Freshness(newest.states.item(layer, row)).name.lower()
            complete = complete and not newest.needed[layer]
        if math.isnan(measured):
            continue
        scores[resource] = score = max(measured + loads[layer], 0.0)
        if loads[layer]:
            assumed[resource] = loads[layer]
        if (from_pressure := newest.pressure.item(layer, row)) > 0:
            pressure[resource] = from_pressure
        if (doubtful := newest.doubt.item(layer, row)) > 0:
            doubt[resource] = doubtful
        if newest.verified[layer]:
            verified_scores.append(max(score - doubtful, 0.0))
    # This is the formula of `score_buoyancy` and `filter_buoyancy` again, for plain numbers.
    room = 1.0 - max(scores.values()) if scores else None
    verified_room = 1.0 - max(verified_scores) if verified_scores else None
    slack = newest.slack.item(row)
    verified_slack = newest.verified_slack.item(row)
    by_filter = _lower_known(verified_room, verified_slack if newest.include == "filter" else math.nan)
    by_score = _lower_known(room, slack if newest.include != "off" else math.nan)
    return NodeStanding(
        node=newest.nodes[row],
        confidence=_confidence(by_score, room=room, complete=complete),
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
        doubt=doubt,
        cpu_waits=None if math.isnan(waits := newest.cpu_waits.item(row)) else waits,
    )


def _lower_known(room: float | None, slack: float) -> float | None:
    """Return the lower of headroom and slack. If one is unknown, return the other."""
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
