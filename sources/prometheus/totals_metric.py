"""Exports the daily totals, summed as `bayplan report` sums them, so that they need no history in Prometheus."""

from collections.abc import Iterator
from itertools import product
from typing import Final

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.metrics_core import Metric
from prometheus_client.registry import Collector

from policies.totals.wording import USUAL_DAYS, known_figures
from policies.values.totals import DAY, KEPT_DAYS, Totals, day_of

_PERIODS: Final = {"today": 0} | {f"{days}d": days for days in (7, USUAL_DAYS, KEPT_DAYS)}


class TotalsCollector(Collector):
    """Every extender and the leading descheduler export the same values, so queries take their `max`."""

    def __init__(self) -> None:
        self._shown: tuple[Totals | None, int] | None = None
        self._metrics: tuple[Metric, ...] = ()
        self.show(None, now=0.0)

    def show(self, totals: Totals | None, *, now: float) -> None:
        """Export these totals from now on. They are summed only if they or the day have changed."""
        if (shown := (totals, day_of(now))) != self._shown:
            self._metrics = (*_metrics(totals, now),)
            self._shown = shown

    def collect(self) -> Iterator[Metric]:
        return iter(self._metrics)


def _metrics(totals: Totals | None, now: float) -> Iterator[Metric]:
    since = GaugeMetricFamily("bayplan_descheduler_counting_since_timestamp_seconds", "When the daily totals began.")
    figures = GaugeMetricFamily(
        "bayplan_descheduler_report",
        "A figure of `bayplan report`, left out if 0 and NaN if unknown. The mode is done or observed, and "
        "since is today or a number of days, such as 7d.",
        labels=["figure", "mode", "since"],
    )
    if totals is not None:
        since.add_metric([], totals.since)
        for (period, days), observed in product(_PERIODS.items(), (False, True)):
            sums = totals.in_all(observed=observed, start=totals.start_of(days * DAY, now=now))
            if not sums:
                continue
            for figure, amount in known_figures(sums, observed=observed).items():
                if amount != 0:
                    labels = [figure.value, "observed" if observed else "done", period]
                    figures.add_metric(labels, amount or float("nan"))
    yield from (since, figures)
