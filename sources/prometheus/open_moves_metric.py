"""Exports since when the oldest open move has had no outcome. The alert `BayplanEvictionUnknown` reads it."""

from collections.abc import Iterable

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.metrics_core import Metric

from policies.values.evictions import EvictionRecord
from policies.values.records import lacks_outcome
from policies.values.surges import SurgePhase


def oldest_open_move(records: Iterable[EvictionRecord]) -> Metric:
    """Return the gauge. Every extender and the leading descheduler export it, so queries take the `min`."""
    return GaugeMetricFamily(
        "bayplan_descheduler_oldest_open_move_timestamp_seconds",
        "When the oldest move or eviction request without an outcome began, if there is one. The time that a slow "
        "replacement may take to start is added.",
        value=min(map(_open_since, filter(lacks_outcome, records)), default=None),
    )


def _open_since(record: EvictionRecord) -> float:
    surge = record.surge
    if surge is None:
        return record.at
    if surge.phase is SurgePhase.GIVING_BACK:
        return surge.started_at
    if record.start_seconds and record.verification.ready_at:
        return record.verification.ready_at
    return surge.started_at + (record.start_seconds or 0.0)
