"""Slack, which says how far a pod is from missing its objective.

    slack = (objective - measured) / objective    if lower is better, as for latency
    slack = (measured - objective) / objective    if higher is better, as for throughput

For example, a latency of 200 ms against an objective of 250 ms has a slack of 0.2. At 300 ms, it is -0.2. Slack is a
fraction of the objective, so one `evictBelow` suits any unit. It is capped at 1.

`evaluate_soft_limit` takes three steps:

1. It computes the slack of each sample.
2. It averages the last `max(1, round(window / step))` usable samples, none of them older than twice the window. With
   fewer samples, the average is unknown. So a small breach is tolerated for a while, and a large one shows at once.
3. It finds the rows whose average has been too low for long enough.

A sample is usable if it is fresh, finite and taken after the pod became Ready. So one bad sample after a restart cannot
cause an eviction. docs/design/load.md gives the origin of the idea.
"""

import math
from dataclasses import dataclass

import numpy as np

from policies.buoyancy.contention import Trigger, breaches_now, ends_trouble, in_trouble
from policies.buoyancy.saturation import TOLERANCE, Flags, below
from policies.model.signals import samples_wanted
from policies.values.signals import Floats


@dataclass(frozen=True, slots=True, kw_only=True)
class SoftLimit:
    """An objective that is evaluated on a moving average of its slack.

    `objective` is in the indicator's unit and `window` in seconds. `trigger` defines a sustained breach.
    """

    objective: float
    more_is_better: bool
    window: float
    trigger: Trigger


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class IndicatorSamples:
    """Indicator values, N x T, at evaluation times `step` apart (Unix seconds).

    In each row, samples before `since` are unusable because the pod was not Ready yet. Evaluations before `judged_from`
    are ignored because an eviction has changed the load since. `ranges` are the seconds that each value covers. If
    they are given, a breach is sustained only once it shows in two values that share no request.
    """

    values: Floats
    times: Floats
    step: float
    since: Floats
    judged_from: Floats
    ranges: Floats | float | None = None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class SoftLimitResults:
    """The result of evaluating a soft limit, with one element per row of samples.

    `average` is the newest average slack (NaN if unknown), `trouble` marks sustained breaches, and `breaching` marks
    current ones. `breaching` requires a usable newest sample: an average of older samples says nothing about the
    present.
    """

    average: Floats
    trouble: Flags
    breaching: Flags


def slacks_of(values: Floats, limit: SoftLimit) -> Floats:
    """Return the slack of every sample, capped at 1. A result that is not finite becomes NaN, meaning no sample.

    If the objective is not a positive number, every result is NaN.
    """
    objective = limit.objective
    if not (math.isfinite(objective) and objective > 0):
        return np.full(np.shape(values), np.nan)
    sign = 1.0 if limit.more_is_better else -1.0
    with np.errstate(over="ignore"):  # enormous values may overflow to infinity, which the next line blanks
        slack = sign * (values - objective) / objective
    return np.where(np.isfinite(slack), np.minimum(1.0, slack), np.nan)


def evaluate_soft_limit(samples: IndicatorSamples, limit: SoftLimit) -> SoftLimitResults:
    """Evaluate every row against a soft limit."""
    rows, columns = samples.values.shape
    if not columns:
        nothing = np.zeros(rows, dtype=np.bool_)
        return SoftLimitResults(average=np.full(rows, np.nan), trouble=nothing, breaching=nothing)
    was_ready = samples.times >= samples.since[:, None]
    slack = np.where(was_ready, slacks_of(samples.values, limit), np.nan)

    wanted = samples_wanted(limit.window, samples.step)
    kept = samples_kept(limit.window, samples.step)
    average = average_slack(slack, wanted=wanted, kept=kept)

    # An eviction changes the load. A breach from before it must not be the reason for another one.
    judged = np.where(samples.times >= samples.judged_from[:, None], average, np.nan)
    trouble = in_trouble(judged, limit.trigger)
    # A value covers a range of time, so one short spike shows in several values in a row. That would look like a
    # sustained breach. So the objective must also be missed in two values whose ranges do not overlap.
    if samples.ranges is not None and trouble.any():
        missed = _misses_in_this_breach(slack, judged, samples, limit.trigger, wanted=wanted)
        trouble &= _missed_twice(missed, np.broadcast_to(samples.ranges, missed.shape), step=samples.step)
    return SoftLimitResults(
        average=average[:, -1],
        trouble=trouble,
        breaching=breaches_now(judged, limit.trigger) & np.isfinite(slack[:, -1]),
    )


def _misses_in_this_breach(
    slack: Floats, averages: Floats, samples: IndicatorSamples, trigger: Trigger, *, wanted: int
) -> Flags:
    """Return a mask of the samples whose slack was too low since the average was last healthy."""
    last_healthy_at = np.where(ends_trouble(averages, trigger), samples.times, -np.inf).max(axis=1)
    # The samples that the last healthy average still took in may be the first of this breach.
    since = np.maximum(samples.judged_from, last_healthy_at - (wanted - 1) * samples.step)
    missed: Flags = below(slack, trigger.below) & (samples.times >= since[:, None])
    return missed


def _missed_twice(missed: Flags, ranges: Floats, *, step: float) -> Flags:
    """Return for each row whether its newest miss follows another, whose window ended shortly before its own began."""
    columns = np.arange(missed.shape[1])
    newest = np.where(missed, columns, 0).max(axis=1, keepdims=True)
    range_in_steps = np.ceil(np.take_along_axis(ranges, newest, axis=1) / step - TOLERANCE)
    no_overlap = columns <= newest - range_in_steps
    shortly_before = columns >= newest - 2 * range_in_steps
    return np.asarray((missed & no_overlap & shortly_before).any(axis=1))


def samples_kept(window: float, step: float) -> int:
    """Return how many samples, including the current one, lie within twice the averaging window."""
    return max(samples_wanted(window, step), math.floor(2 * window / step + TOLERANCE) + 1)


def average_slack(slack: Floats, *, wanted: int, kept: int) -> Floats:
    """Return the average slack at each evaluation: the mean of the last `wanted` usable samples within `kept` columns.

    `slack` is N x T, with NaN for unusable samples. The result has the same shape, with NaN for unknown averages.
    """
    averages = np.full(slack.shape, np.nan)
    if slack.size == 0 or kept < wanted:
        return averages
    usable = np.isfinite(slack)
    # A row has a gap if an unusable sample follows a usable one. A row that merely begins late has none.
    gaps = (usable[:, :-1] & ~usable[:, 1:]).any(axis=1)
    # Most rows have no gap, and a plain moving average is several times as fast. The others are then redone.
    if slack.shape[1] >= wanted:
        averages[:, wanted - 1 :] = _means(slack, wanted)
    if gaps.any():
        averages[gaps] = _over_gaps(slack[gaps], usable[gaps], wanted=wanted, kept=kept)
    return np.where(np.isfinite(averages), averages, np.nan)


def _over_gaps(slack: Floats, usable: Flags, *, wanted: int, kept: int) -> Floats:
    """Return the moving averages of rows with gaps, using older samples in place of missing ones."""
    usable_so_far = np.cumsum(usable, axis=1)
    # Close the gaps: move each row's usable samples to its front, oldest first, and remember where they came from.
    original_columns = np.argsort(~usable, axis=1, kind="stable")
    packed = np.take_along_axis(np.where(usable, slack, 0.0), original_columns, axis=1)
    # For each evaluation, find the oldest sample of its average. That sample must not be too old.
    first_in_packed = np.maximum(usable_so_far - wanted, 0)
    oldest_column = np.take_along_axis(original_columns, first_in_packed, axis=1)
    in_reach = np.arange(slack.shape[1]) - oldest_column < kept
    means = _means(packed, wanted)
    averages = np.take_along_axis(means, np.minimum(first_in_packed, means.shape[1] - 1), axis=1)
    return np.where((usable_so_far >= wanted) & in_reach, averages, np.nan)


def _means(packed: Floats, wanted: int) -> Floats:
    """Return the mean of every `wanted` consecutive columns, or of all columns if there are fewer."""
    width = min(wanted, packed.shape[1])
    runs = packed.shape[1] - width + 1
    sums = packed[:, :runs].copy()
    with np.errstate(over="ignore", invalid="ignore"):
        for first in range(1, width):
            sums += packed[:, first : first + runs]
    return np.asarray(sums / width, dtype=np.float64)
