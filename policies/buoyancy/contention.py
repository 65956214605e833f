"""Node contention: headroom, the contested resource, debouncing, and corrections for pods that have left.

A resource without a fresh value is left out of every maximum. If none remains, the result is NaN (unknown).
"""

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.saturation import TOLERANCE, Flags, Saturation, above, below
from policies.model.signals import Signals
from policies.values.signals import Floats

NOTABLE_SHARE: Final = 0.05  # of a node's capacity; smaller changes are ordinary churn


def largest_score(scores: Floats) -> Floats:
    """Return the largest fresh score over the first axis (resources)."""
    if scores.shape[0] == 0:
        return np.full(scores.shape[1:], np.nan)
    return np.asarray(np.fmax.reduce(scores, axis=0), dtype=np.float64)


def headroom(scores: Floats) -> Floats:
    """Return the headroom, which is 1 minus the largest score over the first axis (resources)."""
    return 1.0 - largest_score(scores)


def contested(scores: Floats) -> NDArray[np.intp]:
    """Return the index of the resource with the highest score over the first axis, -1 where nothing is known.

    The first resource wins a tie; callers keep resources in alphabetical order.
    """
    if scores.shape[0] == 0:
        return np.full(scores.shape[1:], -1, dtype=np.intp)
    peak = largest_score(scores)
    first = np.argmax(scores >= peak - TOLERANCE, axis=0)
    return np.where(np.isnan(peak), -1, first)


@dataclass(frozen=True, slots=True, kw_only=True)
class Trigger:
    """Debounce and hysteresis for a series of evaluations.

    A sustained breach begins after `needed` consecutive values under `below`, and ends at the first value over
    `clear_above`. NaN resets the count but does not end the breach.
    """

    below: float
    clear_above: float
    needed: int


def evaluations_over(duration: float, step: float) -> int:
    """Return how many consecutive evaluations are needed to span at least `duration`."""
    return max(0, math.ceil(duration / step - TOLERANCE)) + 1


def in_trouble(values: Floats, trigger: Trigger) -> Flags:
    """Return whether each row is in a sustained breach at the newest evaluation.

    `values` has one column per evaluation. Every row starts out without a breach.
    """
    breaches = below(values, trigger.below)
    found = np.zeros(values.shape[0], dtype=np.bool_)
    rows = np.flatnonzero(np.count_nonzero(breaches, axis=1) >= trigger.needed)  # as a rule, few
    if len(rows):
        columns = np.arange(values.shape[1])
        run = columns - np.maximum.accumulate(np.where(breaches[rows], -1, columns), axis=1)
        began = np.where(run >= trigger.needed, columns, -1).max(axis=1, initial=-1)
        found[rows] = began > np.where(ends_trouble(values[rows], trigger), columns, -1).max(axis=1, initial=-1)
    return found


def ends_trouble(values: Floats, trigger: Trigger) -> Flags:
    """Return which values are high enough to end a sustained breach, regardless of earlier values."""
    return above(values, max(trigger.clear_above, trigger.below))


def breaches_now(values: Floats, trigger: Trigger) -> Flags:
    """Return for each row whether its newest evaluation is below the threshold; False if there is none."""
    if values.shape[1] == 0:
        return np.zeros(values.shape[0], dtype=np.bool_)
    return below(values[:, -1], trigger.below)


@dataclass(frozen=True, slots=True, kw_only=True)
class Departure:
    """The load that an evicted pod takes off its node.

    `at` is when the pod left, in Unix seconds, or infinity while it is still terminating.
    """

    node: str
    at: float
    scores: Mapping[str, float] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class DepartedLoad:
    """The recent scores of a pod that has left a node. `evicted` means that a `Departure` stands for it too.

    The scores are measured, so they end when the pod's samples do. The first score is also used for all earlier
    evaluations.
    """

    node: str
    resource: str
    scores: Floats
    evicted: bool = False


def without_departed(
    saturation: Saturation,
    departures: Iterable[Departure],
    *,
    signals: Signals,
    gone: Iterable[DepartedLoad] = (),
) -> Saturation:
    """Return the saturation without the load of pods that have left.

    For an additive resource, an evicted pod's score is subtracted from the evaluations before the eviction; for other
    resources, those evaluations are dropped. After the eviction, the correction fades over the rate window, as assumed
    load does. `gone` is the measured load of pods that have left. For evicted pods the larger amount counts, because
    a record's score is too low if the pod's rate was still rising.
    """
    if not len(saturation.times):
        return saturation
    since = _seen_before(saturation, signals)  # records are kept for a day
    evicted = [departure for departure in departures if departure.at >= since and departure.node in saturation.row]
    left = [departed for departed in gone if departed.node in saturation.row and len(departed.scores)]
    if not (evicted or left):
        return saturation
    recorded, measured, others, peak = np.zeros((4, *saturation.scores.shape))
    for departure in evicted:
        row = saturation.row[departure.node]
        for k, resource in enumerate(saturation.resources):
            signal = signals.resources[resource]
            share = _unseen(saturation, k, row, departure.at, window=signal.rate_window)
            part = departure.scores.get(resource) if signal.additive else None
            recorded[k, row] += _taken(share, part)
            peak[k, row] += _taken(np.ceil(share), part)
    for departed in left:
        at = (saturation.resources.index(departed.resource), saturation.row[departed.node])
        scores = _since_first(departed, saturation)
        (measured if departed.evicted else others)[at] += scores
        peak[at] += 0.0 if departed.evicted else np.where(scores > 0, np.maximum.accumulate(scores), 0.0)
    taken = np.maximum(recorded, measured) + others
    return _subtract_load(saturation, taken, peak=np.maximum(peak, taken))


def _subtract_load(saturation: Saturation, taken: Floats, *, peak: Floats) -> Saturation:
    """Subtract load from the saturation; NaN means an unknown amount and drops the evaluation.

    Pressure is not additive. It is discarded if the remaining usage is below the level at which pressure starts to
    count. It is also discarded if a load of at least `NOTABLE_SHARE` has left, since that load may have caused the
    stalls. That goes by the load's `peak`, as the stalls stay in the rate for as long as any of the load does.
    """
    use = saturation.scores - saturation.pressure
    left = np.where(taken != 0, np.maximum(use - taken, 0.0), use)
    eased = (taken != 0) & (below(left - saturation.gates[:, None, None], 0.0) | ~below(peak, NOTABLE_SHARE))
    pressure = np.where(eased, 0.0, saturation.pressure)
    scores = np.where(taken != 0, left + pressure, saturation.scores)  # avoid rounding errors on nodes that no pod left
    dropped = np.isfinite(saturation.scores) & ~np.isfinite(scores)
    fallen = np.fmax(0.0, saturation.pressure - pressure)[:, :, -1]
    doubt = np.maximum(0.0, saturation.doubt - fallen)
    return replace(saturation, scores=scores, pressure=pressure, doubt=doubt, whole=saturation.whole & ~dropped)


def _seen_before(saturation: Saturation, signals: Signals) -> float:
    """Return a time before which every eviction's effect shows in full in every evaluation."""
    newest = saturation.newest_sample[np.isfinite(saturation.newest_sample)]
    lag = saturation.now - newest.min(initial=saturation.now)
    window = max((signal.rate_window for signal in signals.resources.values()), default=0.0)
    return float(saturation.times[0] - lag - window - saturation.step)


def _unseen(saturation: Saturation, k: int, row: int, at: float, *, window: float) -> Floats:
    """Return, for each evaluation, the fraction of an eviction's effect that its sample does not show yet."""
    newest = saturation.newest_sample[k, row]
    lag = saturation.now - newest if np.isfinite(newest) else 0.0
    age = saturation.times - lag - at
    seen = np.clip(age / window, 0.0, 1.0) if window > 0 else np.ones_like(age)
    return np.where(age < 0, 1.0, 1.0 - seen)


def _taken(share: Floats, part: float | None) -> Floats:
    """Return how much of a departed pod's score each evaluation still includes; NaN if that is unknown."""
    known = np.nan if part is None or not np.isfinite(part) else part
    return np.where(share > 0, share * known, 0.0)


def _since_first(gone: DepartedLoad, saturation: Saturation) -> Floats:
    """Extend a departed pod's scores to all evaluations."""
    known = np.nan_to_num(gone.scores[-len(saturation.times) :], nan=0.0)
    return np.pad(known, (len(saturation.times) - len(known), 0), mode="edge")


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class NodeContention:
    """The contention on every node at the newest evaluation.

    `scores` and `is_recovering` are indexed by resource and node, and the other arrays by node. `contested` is the
    index of each node's busiest resource, or -1 if that is unknown. `remembers` is False while there are fewer
    evaluations than the debounce needs.
    """

    saturation: Saturation
    scores: Floats
    headroom: Floats
    contested: NDArray[np.intp]
    is_recovering: Flags
    is_saturated_now: Flags
    remembers: bool

    @property
    def recovering(self) -> frozenset[str]:
        """The nodes on which a resource has stayed saturated, and has not recovered yet. No pod moves to them."""
        return frozenset(self.saturation.nodes[at] for at in np.flatnonzero(self.is_recovering.any(axis=0)))

    def headroom_of(self, node: str) -> float | None:
        at = self.saturation.row.get(node)
        room = np.nan if at is None else self.headroom[at]
        return None if np.isnan(room) else float(room)

    def contested_on(self, node: str) -> str | None:
        """Return a node's most contended resource, or None if the node has no scores."""
        at = self.saturation.row.get(node)
        return None if at is None or self.contested[at] < 0 else self.saturation.resources[self.contested[at]]

    def scores_on(self, node: str) -> Mapping[str, float]:
        at = self.saturation.row.get(node)
        if at is None:
            return {}
        named = zip(self.saturation.resources, self.scores[:, at].tolist(), strict=True)
        return {resource: score for resource, score in named if not math.isnan(score)}

    def pressure_on(self, node: str, resource: str) -> tuple[float, float]:
        """Return how much of a node's newest score is pressure, and how far its usage is above the gate.

        The gate is the usage at which pressure starts to count.
        """
        layer = self.saturation.resources.index(resource)
        row = self.saturation.row[node]
        pressure = float(self.saturation.pressure[layer, row, -1])
        return pressure, float(self.scores[layer, row] - pressure - self.saturation.gates[layer])

    def sampled_at(self, node: str, resource: str) -> float | None:
        """Return the time of the newest sample of a node's resource, or None if unknown."""
        at = self.saturation.newest_sample[self.saturation.resources.index(resource), self.saturation.row[node]]
        return None if np.isnan(at) else float(at)

    @property
    def saturated_now(self) -> tuple[str, ...]:
        """The nodes that are saturated in the newest evaluation, however briefly."""
        return tuple(self.saturation.nodes[at] for at in np.flatnonzero(self.is_saturated_now))

    @property
    def newly_saturated(self) -> frozenset[str]:
        """The nodes that are saturated, but not yet for long enough that a rule relieves them."""
        return frozenset(self.saturated_now) - self.recovering if self.remembers else frozenset()

    @property
    def saturated(self) -> tuple[str, ...]:
        """The nodes that are saturated now, and whose busiest resource has stayed so. Pods may move off them."""
        if not len(self.saturation.resources):
            return ()
        over_contested = np.take_along_axis(self.is_recovering, np.maximum(self.contested, 0)[None, :], axis=0)[0]
        return tuple(self.saturation.nodes[at] for at in np.flatnonzero(over_contested & self.is_saturated_now))


def detect_contention(saturation: Saturation, trigger: Trigger) -> NodeContention:
    """Find the nodes whose headroom is below a threshold, using only complete scores of known age.

    Each resource is debounced separately: a node's most contended resource must itself have breached in every
    evaluation of the debounce.
    """
    usable = np.where(saturation.whole & saturation.verified[:, None, None], saturation.scores, np.nan)
    newest = usable[:, :, -1:]
    room = headroom(newest)
    return NodeContention(
        saturation=saturation,
        scores=newest[:, :, 0],
        headroom=room[:, 0],
        contested=contested(newest)[:, 0],
        is_recovering=np.stack([in_trouble(1.0 - layer, trigger) for layer in usable])
        if len(usable)
        else np.zeros((0, len(saturation.nodes)), dtype=np.bool_),
        is_saturated_now=breaches_now(room, trigger),
        remembers=len(saturation.times) >= trigger.needed,
    )
