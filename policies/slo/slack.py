"""SLO slack, its moving average, and soft limits on that average.

Slack is a sample's margin to its objective, as a fraction of the objective, so one `evictBelow` suits any unit. For the
origin of the idea and for Bayplan's formulas, see docs/design/buoyancy.md, section 1.

An average takes `w = max(1, round(window / step))` usable samples, none older than twice the window; with fewer it is
unknown. A small breach is therefore tolerated for a while, whereas a large one shows at once.
"""

import math
from dataclasses import dataclass

import numpy as np

from policies.buoyancy.contention import Trigger, breaches_now, ends_trouble, in_trouble
from policies.buoyancy.saturation import TOLERANCE, Flags, below
from policies.model.signals import samples_wanted
from policies.values.signals import Floats


def slack_at_most(measured: Floats, objective: float) -> Floats:
    """Return the slack for an indicator where lower is better: `(objective - measured) / objective`, at most 1."""
    return _slack(measured, objective, sign=-1.0)


def slack_at_least(measured: Floats, objective: float) -> Floats:
    """Return the slack for an indicator where higher is better: `(measured - objective) / objective`, at most 1."""
    return _slack(measured, objective, sign=1.0)


def _slack(measured: Floats, objective: float, *, sign: float) -> Floats:
    """Return the slack, capped at 1. A result that is not finite becomes NaN, meaning no sample.

    If the objective is not a positive number, every result is NaN.
    """
    if not (math.isfinite(objective) and objective > 0):
        return np.full(np.shape(measured), np.nan)
    with np.errstate(over="ignore"):  # enormous values may overflow to infinity, which the next line blanks
        slack = sign * (measured - objective) / objective
    return np.where(np.isfinite(slack), np.minimum(1.0, slack), np.nan)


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
    gaps = (usable[:, :-1] & ~usable[:, 1:]).any(axis=1)  # a row that merely begins late has none
    if slack.shape[1] >= wanted:  # the usual case, and several times as fast
        averages[:, wanted - 1 :] = _means(slack, wanted)
    if gaps.any():
        averages[gaps] = _over_gaps(slack[gaps], usable[gaps], wanted=wanted, kept=kept)
    return np.where(np.isfinite(averages), averages, np.nan)


def _over_gaps(slack: Floats, usable: Flags, *, wanted: int, kept: int) -> Floats:
    """Return the moving averages of rows with gaps, using older samples in place of missing ones."""
    rank = np.cumsum(usable, axis=1)  # how many usable samples there are up to each column
    order = np.argsort(~usable, axis=1, kind="stable")  # columns of the usable samples first, oldest first
    packed = np.take_along_axis(np.where(usable, slack, 0.0), order, axis=1)
    first = np.maximum(rank - wanted, 0)  # index in `packed` of the average's oldest sample
    oldest = np.take_along_axis(order, first, axis=1)
    in_reach = np.arange(slack.shape[1]) - oldest < kept
    means = _means(packed, wanted)
    mean = np.take_along_axis(means, np.minimum(first, means.shape[1] - 1), axis=1)
    return np.where((rank >= wanted) & in_reach, mean, np.nan)


def _means(packed: Floats, wanted: int) -> Floats:
    """Return the mean of every `wanted` consecutive columns, or of all columns if there are fewer."""
    width = min(wanted, packed.shape[1])
    runs = packed.shape[1] - width + 1
    sums = packed[:, :runs].copy()
    with np.errstate(over="ignore", invalid="ignore"):
        for first in range(1, width):
            sums += packed[:, first : first + runs]
    return np.asarray(sums / width, dtype=np.float64)


@dataclass(frozen=True, slots=True, kw_only=True)
class SoftLimit:
    """An SLO that is evaluated on a moving average of its slack.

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
    """Return the slack of every sample."""
    slack = slack_at_least if limit.more_is_better else slack_at_most
    return slack(values, limit.objective)


def evaluate_soft_limit(samples: IndicatorSamples, limit: SoftLimit) -> SoftLimitResults:
    """Evaluate every row against a soft limit."""
    rows, columns = samples.values.shape
    if not columns:
        nothing = np.zeros(rows, dtype=np.bool_)
        return SoftLimitResults(average=np.full(rows, np.nan), trouble=nothing, breaching=nothing)
    usable = samples.times >= samples.since[:, None]
    slack = np.where(usable, slacks_of(samples.values, limit), np.nan)
    wanted = samples_wanted(limit.window, samples.step)
    kept = samples_kept(limit.window, samples.step)
    average = average_slack(slack, wanted=wanted, kept=kept)
    judged = np.where(samples.times >= samples.judged_from[:, None], average, np.nan)
    trouble = in_trouble(judged, limit.trigger)
    if samples.ranges is not None and trouble.any():
        # The samples that the last healthy average still took in may be the first of this breach.
        cleared = np.where(ends_trouble(judged, limit.trigger), samples.times, -np.inf).max(axis=1)
        since = np.maximum(samples.judged_from, cleared - (wanted - 1) * samples.step)
        missed = below(slack, limit.trigger.below) & (samples.times >= since[:, None])
        trouble &= _missed_twice(missed, np.broadcast_to(samples.ranges, missed.shape), step=samples.step)
    return SoftLimitResults(
        average=average[:, -1],
        trouble=trouble,
        breaching=breaches_now(judged, limit.trigger) & np.isfinite(slack[:, -1]),
    )


def _missed_twice(missed: Flags, ranges: Floats, *, step: float) -> Flags:
    """Return for each row whether its newest miss follows another, whose window ended shortly before its own began."""
    columns = np.arange(missed.shape[1])
    newest = np.where(missed, columns, 0).max(axis=1, keepdims=True)
    apart = np.ceil(np.take_along_axis(ranges, newest, axis=1) / step - TOLERANCE)
    return np.asarray((missed & (columns <= newest - apart) & (columns >= newest - 2 * apart)).any(axis=1))
