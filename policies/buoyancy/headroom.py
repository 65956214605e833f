"""Whether a node keeps its headroom with a pod. Rules, plans, consolidation and the extender all ask here."""

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

import numpy as np

from policies.buoyancy.saturation import Flags, below, capacity_ratio
from policies.model.policy import Policy
from policies.values.cluster import Node
from policies.values.evictions import EvictionRecord
from policies.values.resources import MEMORY
from policies.values.signals import Floats

# The extra headroom that a destination needs in a resource whose use by the pod is unknown, or does not add up.
UNCOUNTABLE_MARGIN: Final = 0.1


def spare_load[Score: (float, Floats)](score: Score, policy: Policy) -> Score:
    """Return the share of a resource that a node can still take at this score. A solver packs by it."""
    return 1.0 - policy.buoyancy.filter_below - score


def lacks_headroom(
    scores: Mapping[str, Floats | float],
    added: Mapping[str, Floats | float],
    policy: Policy,
    *,
    freed: Mapping[str, float] | None = None,
    only_rising: bool = False,
) -> Flags:
    """Return whether a node, or each of many, would be left without its headroom. A score of NaN refuses nothing.

    `freed` is the load of pods that make way, but may still run when the new one starts: the node's memory must hold
    them all. With `only_rising`, a resource may stay above the limit if the exchange does not raise it.
    """
    lacking = np.asarray(a=False)
    for name, score in scores.items():
        more = added.get(name, 0.0)
        less = freed.get(name, 0.0) if freed else 0.0
        short = below(spare_load(np.asarray(score + more - less), policy), 0.0)
        lacking = lacking | (short & (more > less) if only_rising else short)
        if name == MEMORY and less:
            lacking = lacking | (score + more > 1.0)
    return lacking


def load_moved_to(target: Node, record: EvictionRecord, nodes: Mapping[str, Node]) -> dict[str, float]:
    """Return the measured load of an evicted pod as shares of another node."""
    source = nodes.get(record.node, target)
    shares = {}
    for name, score in record.pod_scores.items():
        shares[name] = score * capacity_ratio(source.allocatable, target.allocatable, name)
    return shares


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class BatchMoveScores:
    """The resource scores needed to evaluate moving one pod to each of many nodes.

    `source` holds the scores of the source node, and `contested` names its most contended resource. `pod` holds the
    pod's scores for the additive resources that are measured. `destinations` holds the scores of the other nodes (NaN
    if not measured), and `ratios` the source's capacity divided by each node's. Both have one array element per node.
    """

    source: Mapping[str, float]
    pod: Mapping[str, float]
    contested: str
    destinations: Mapping[str, Floats]
    ratios: Mapping[str, Floats]


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class BatchMoveEffects:
    """The predicted effect of moving a pod to each of many nodes.

    The arrays hold each node's headroom after the move, whether that is enough, and whether the move is a net gain.
    """

    headroom: Floats
    fits: Flags
    gains: Flags


def headroom_with(scores: Mapping[str, Floats], added: Mapping[str, Floats | float]) -> Floats:
    """Return each node's headroom in its most contended resource once load is added; NaN if it is not measured."""
    highest = np.full(len(next(iter(scores.values()), ())), np.nan)
    for name, column in scores.items():
        highest = np.fmax(highest, column + added.get(name, 0.0))
    return 1.0 - highest


def move_effects(moves: BatchMoveScores, *, keep: float) -> BatchMoveEffects:
    """Predict the effect of moving a pod to each node, where a destination must keep a headroom of `keep`.

    A move is judged by the busier of its two nodes. If only the source counted, two nodes could pass a pod back and
    forth for ever. The prediction leaves out pressure: both the part that ends on the source, and the rise on the
    destination. Where pressure is high well below 90% use, as on nodes of one CPU, a move can overload its destination.
    """
    after = {name: _after(moves, name) for name in moves.destinations}
    count = len(next(iter(after.values()), ()))
    uncountable = dict.fromkeys(after.keys() - moves.pod.keys(), UNCOUNTABLE_MARGIN)
    fits = ~below(headroom_with(after, uncountable), keep)
    known = _known(moves, count)
    headroom = np.nan_to_num(headroom_with(after, {}))
    return BatchMoveEffects(headroom=headroom, fits=fits & known, gains=known & _gains_by_node(moves, after, count))


def _after(moves: BatchMoveScores, name: str) -> Floats:
    scores = moves.destinations[name]
    return scores + moves.pod[name] * moves.ratios[name] if name in moves.pod else scores


def _known(moves: BatchMoveScores, count: int) -> Flags:
    contested = moves.destinations.get(moves.contested)
    if contested is None or moves.contested not in moves.source:
        return np.zeros(count, np.bool_)
    return np.isfinite(contested)


def _gains_by_node(moves: BatchMoveScores, after: Mapping[str, Floats], count: int) -> Flags:
    """Return, for each destination, whether the highest score on it and the source is lower after the move."""
    if moves.contested not in moves.pod:
        contested = moves.destinations.get(moves.contested)
        if contested is None:
            return np.zeros(count, np.bool_)
        return np.asarray(below(contested, moves.source.get(moves.contested, math.nan)))
    then = np.full(count, np.nan)
    now = np.full(count, np.nan)
    for name in moves.pod.keys() & moves.source.keys() & moves.destinations.keys():
        measured = np.isfinite(moves.destinations[name])
        source = moves.source[name]
        now = np.fmax(now, np.where(measured, np.maximum(source, moves.destinations[name]), np.nan))
        then = np.fmax(then, np.where(measured, np.maximum(max(0.0, source - moves.pod[name]), after[name]), np.nan))
    gains: Flags = then < now - 1e-9
    return gains
