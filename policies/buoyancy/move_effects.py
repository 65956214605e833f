"""The effect of moving a pod on the scores of its source and destination.

The effect can be computed only for additive resources for which the pod's score (`R_i`) is known. For any other
resource, the destination's headroom before the move must be 0.1 more than the filter requires.

The verdict's `move_effects` is `move_effect` vectorised over destinations, because every candidate is tried against
every node. A property test checks that they agree.

A move is judged by the busier of its two nodes. If only the source counted, two nodes could pass a pod back and forth
for ever. The prediction leaves out pressure: both the part that ends on the source, and the rise on the destination.
Where pressure is high well below 90% use, as on nodes of one CPU, a move can overload its destination.
"""

import math
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Final

from policies.buoyancy.saturation import below

UNCOUNTABLE_MARGIN: Final = 0.1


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


def move_effect(move: MoveScores, *, keep: float) -> MoveEffect:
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
