"""Means over seeds with 95 % confidence intervals (Student's t), and differences between paired runs."""

import math
import statistics
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from evaluation.experiments import ResultSet, Setting

_Z: Final = statistics.NormalDist().inv_cdf(0.975)
_FIRST_QUANTILES: Final = (12.706, 4.303, 3.182, 2.776, 2.571, 2.447)


@dataclass(frozen=True, slots=True)
class MeanInterval:
    """A mean and the half-width of its interval. The mean is NaN without values, the margin with fewer than two."""

    mean: float
    margin: float
    count: int

    @property
    def excludes_zero(self) -> bool:
        """Return whether the whole interval is on one side of zero."""
        return abs(self.mean) > self.margin

    def __format__(self, spec: str) -> str:
        """Format as `mean ± margin`: `f"{interval:+.1f}"`."""
        if not self.count:
            return "n/a"
        mean = format(self.mean if float(format(self.mean, spec).strip("%").replace(",", "")) else 0.0, spec)
        return mean if self.count == 1 else f"{mean} ± {self.margin:{spec.lstrip('+')}}"


def mean_interval(values: Sequence[float]) -> MeanInterval:
    """Return the mean of independent values with its interval."""
    count = len(values)
    if count <= 1:
        return MeanInterval(values[0] if values else math.nan, math.nan, count)
    margin = _t_quantile(count - 1) * statistics.stdev(values) / math.sqrt(count)
    return MeanInterval(statistics.fmean(values), margin, count)


def paired(treated: ResultSet, baseline: ResultSet, figure: str, *, by: Sequence[str] = ()) -> MeanInterval:
    """Return the mean of treated minus baseline over runs with the same seed and the same settings named in `by`."""
    ours, theirs = _by_pair(treated, figure, by), _by_pair(baseline, figure, by)
    return mean_interval([ours[pair] - theirs[pair] for pair in ours if pair in theirs])


def paired_ratio(treated: ResultSet, baseline: ResultSet, figure: str) -> MeanInterval:
    """Return the ratio of the two means over the seeds that both have, with its interval by the delta method."""
    ours, theirs = _by_pair(treated, figure, ()), _by_pair(baseline, figure, ())
    pairs = [(ours[seed], theirs[seed]) for seed in ours if seed in theirs]
    total = sum(other for _, other in pairs)
    if not total:
        return MeanInterval(math.nan, math.nan, 0)
    ratio = sum(mine for mine, _ in pairs) / total
    residuals = mean_interval([(mine - ratio * other) * len(pairs) / total for mine, other in pairs])
    return MeanInterval(ratio, residuals.margin, len(pairs))


def _by_pair(results: ResultSet, figure: str, by: Sequence[str]) -> dict[tuple[Setting, ...], float]:
    found = {(one.run.seed, *(one.run.settings[name] for name in by)): one.figures[figure] for one in results}
    if len(found) < len(results):
        raise ValueError(
            f"several runs have the same {', '.join(['seed', *by])}; add the columns that distinguish them to `by`"
        )
    return {pair: value for pair, value in found.items() if value is not None}


def _t_quantile(freedom: int) -> float:
    """Return the 97.5 % quantile of t: from a table, then by its series in 1 / freedom (error below 0.001)."""
    if freedom <= len(_FIRST_QUANTILES):
        return _FIRST_QUANTILES[freedom - 1]
    first, second = (_Z**3 + _Z) / 4, (5 * _Z**5 + 16 * _Z**3 + 3 * _Z) / 96
    third = (3 * _Z**7 + 19 * _Z**5 + 17 * _Z**3 - 15 * _Z) / 384
    return _Z + first / freedom + second / freedom**2 + third / freedom**3
