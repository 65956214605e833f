"""Exports the counts of `usage.py`. It is apart from them so that workers need not import the metrics library."""

from collections.abc import Iterator

from prometheus_client.metrics_core import CounterMetricFamily, Metric
from prometheus_client.registry import Collector

from sources.prometheus.usage import METER


class UsageCollector(Collector):
    """The counter `bayplan_<service>_prometheus_usage_total`."""

    _labelnames = ("what",)

    def __init__(self, service: str) -> None:
        self._name = f"bayplan_{service}_prometheus_usage"

    def collect(self) -> Iterator[Metric]:
        family = CounterMetricFamily(
            self._name,
            "Load on Prometheus: queries sent, series returned, samples read, and queries whose samples are uncounted.",
            labels=self._labelnames,
        )
        for what, count in METER.total._asdict().items():
            family.add_metric([what], count)
        yield family
