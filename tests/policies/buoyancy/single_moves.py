"""The effect of one move in plain numbers, as a model for `move_effects`, which works on arrays."""

import math
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

import numpy as np

from policies.buoyancy.headroom import UNCOUNTABLE_MARGIN, BatchMoveEffects, BatchMoveScores, move_effects
from policies.buoyancy.saturation import below


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveScores:
    """The resource scores of a pod and of the two nodes that it would move between.

    `pod` holds the pod's scores relative to the source's capacity. `ratios` are the source's capacity divided by the
    destination's, 1 if absent. `contested` is the resource with the highest score on the source.
    """

    source: Mapping[str, float]
    destination: Mapping[str, float]
    pod: Mapping[str, float]
    additive: Collection[str]
    contested: str
    ratios: Mapping[str, float] = field(default_factory=dict)

    def countable(self, resource: str) -> bool:
        """Return whether the pod's usage of a resource can be subtracted from one node and added to another."""
        return resource in self.additive and resource in self.pod


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveEffect:
    """The predicted effect of a move on its source and destination nodes.

    `headroom` is the destination's headroom after the move. `fits` means that it is at least the required headroom, and
    `gains` means that the highest score on either node is lower after the move than before.
    """

    source: Mapping[str, float]
    destination: Mapping[str, float]
    headroom: float
    fits: bool
    gains: bool


def taken_off(score: float, pod: float) -> float:
    """Return a node's score without a pod: `R_n - R_i`, never below 0."""
    return max(0.0, score - pod)


def put_on(score: float, pod: float, *, ratio: float = 1.0) -> float:
    """Return a node's score with a pod added: `R_m + R_i * capacity of n / capacity of m`."""
    return score + pod * ratio


def modelled_effect(move: MoveScores, *, keep: float) -> MoveEffect:
    """Predict the effect of a move. The destination must be left with a headroom of at least `keep`.

    If the destination has no score for the contested resource, or no scores at all, `fits` and `gains` are False.
    """
    source = {name: _source_after(move, name) for name in move.source}
    destination = {name: _destination_after(move, name) for name in move.destination}
    known = move.contested in move.destination and move.contested in move.source
    return MoveEffect(
        source=source,
        destination=destination,
        headroom=1.0 - max(destination.values(), default=1.0),
        fits=known and all(_fits(move, name, score, keep=keep) for name, score in destination.items()),
        gains=known and _gains(move, source=source, destination=destination),
    )


def _source_after(move: MoveScores, name: str) -> float:
    return taken_off(move.source[name], move.pod[name]) if move.countable(name) else move.source[name]


def _destination_after(move: MoveScores, name: str) -> float:
    score = move.destination[name]
    return put_on(score, move.pod[name], ratio=move.ratios.get(name, 1.0)) if move.countable(name) else score


def _fits(move: MoveScores, name: str, score: float, *, keep: float) -> bool:
    wanted = keep if move.countable(name) else keep + UNCOUNTABLE_MARGIN
    return math.isfinite(score) and not below(1.0 - score, wanted)


def _gains(move: MoveScores, *, source: Mapping[str, float], destination: Mapping[str, float]) -> bool:
    """Return whether the highest score on either node is lower after the move than before.

    Only additive resources with a known score for the pod are compared. If the source's most contended resource is not
    among them, the destination must instead have a lower score for that resource than the source.
    """
    if not move.countable(move.contested):
        return below(move.destination[move.contested], move.source[move.contested])
    counted = [name for name in move.destination if move.countable(name) and name in move.source]
    before = max(max(move.source[name], move.destination[name]) for name in counted)
    after = max(max(source[name], destination[name]) for name in counted)
    return below(after, before)


def shipped_effects(move: MoveScores, *, keep: float) -> BatchMoveEffects:
    """Return what `move_effects` predicts for a single destination."""
    pod = {name: score for name, score in move.pod.items() if move.countable(name)}
    moves = BatchMoveScores(
        source=move.source,
        pod=pod,
        contested=move.contested,
        destinations={name: np.array([move.destination.get(name, np.nan)]) for name in {"cpu", *move.destination}},
        ratios={name: np.array([move.ratios.get(name, 1.0)]) for name in pod},
    )
    return move_effects(moves, keep=keep)
