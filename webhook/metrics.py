"""The metrics of the process. A reviewer adds its own to the same registry."""

from collections.abc import Callable, Iterator
from typing import Final

from prometheus_client import CollectorRegistry, Counter, Histogram, ProcessCollector
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric

from webhook.reviewer import Reviewer
from webhook.tls import ServerTls

_BUCKETS: Final = (0.0005, 0.001, 0.0025, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 2.0)


class WebhookMetrics:
    """What is counted as it happens."""

    def __init__(self) -> None:
        registry = self.registry = CollectorRegistry()
        ProcessCollector(registry=registry)
        self.seconds = Histogram(
            "bayplan_webhook_review_seconds", "Time to answer a review.", ("path",), buckets=_BUCKETS, registry=registry
        )
        self.failures = Counter(
            "bayplan_webhook_failed_reviews",
            "Requests that were allowed without a review, by cause: malformed or error.",
            ("path", "cause"),
            registry=registry,
        )


class StateCollector:
    """What is read at each scrape."""

    def __init__(self, tls: ServerTls, path: str, reviewer: Reviewer, is_ready: Callable[[], bool]) -> None:
        self._tls = tls
        self._path = path
        self._reviewer = reviewer
        self._is_ready = is_ready

    def collect(self) -> Iterator[Metric]:
        yield GaugeMetricFamily("bayplan_webhook_ready", "1 if the replica is ready.", value=self._is_ready())
        writes = CounterMetricFamily("bayplan_webhook_failed_writes", "Failed writes to the cluster.", labels=("path",))
        writes.add_metric((self._path,), self._reviewer.failed_writes)
        yield writes
        expiry = GaugeMetricFamily(
            "bayplan_webhook_certificate_expiry_timestamp_seconds", "When the served certificate expires."
        )
        if self._tls.identity is not None:
            expiry.add_metric((), self._tls.identity.expires_at)
        yield expiry
