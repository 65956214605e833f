"""Exports the crashes of background tasks, and keeps `/metrics` answering while one of its collectors fails."""

import logging
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import Final

from prometheus_client.core import CounterMetricFamily
from prometheus_client.metrics_core import Metric
from prometheus_client.registry import Collector

from sources.runtime import Health

_LOG: Final = logging.getLogger("sources.supervising")


class CrashCollector(Collector):
    """Counts the crashes of each task. `service` is the metric's prefix, such as `extender`."""

    def __init__(self, service: str, health: Health) -> None:
        self._name = f"bayplan_{service}_task_crashes"
        self._health = health

    def collect(self) -> Iterator[Metric]:
        crashes = CounterMetricFamily(
            self._name, "Crashes of a background task by a fault of Bayplan.", labels=["task"]
        )
        for task, count in sorted(self._health.crash_counts().items()):
            crashes.add_metric([task], count)
        yield crashes


@contextmanager
def collecting(health: Health) -> Iterator[None]:
    """Turn an exception in the block into a crash of the task `metrics`."""
    try:
        yield
    except Exception as error:  # noqa: BLE001  # the other metrics raise the alert
        _LOG.exception("task metrics failed; the scrape lacks some metrics")
        health.crashed("metrics", error)


class GuardedCollector(Collector):
    """Collects several groups of metrics, and leaves out the rest of a group that fails."""

    def __init__(self, health: Health, *groups: Callable[[], Iterable[Metric]]) -> None:
        self._health = health
        self._groups = groups

    def collect(self) -> Iterator[Metric]:
        metrics: list[Metric] = []
        for group in self._groups:
            with collecting(self._health):
                metrics.extend(group())
        yield from metrics
