"""What the last single runs asked of Prometheus, as an annotation of the report, which needs no newer CRD."""

from collections.abc import Mapping
from typing import Any, Final

from sources.prometheus.usage import QueryUsage

RUN_USAGE: Final = "bayplan.dev/prometheus-usage"
"""On the DeschedulerReport: what CronJob runs asked of Prometheus."""
_MOST_RUNS: Final = 16  # half an hour on the shipped schedule


def decode_run_usage(report: Mapping[str, Any]) -> dict[int, QueryUsage]:
    """Return each run's counts by its Unix time, oldest first. A malformed annotation has none."""
    text = ((report.get("metadata") or {}).get("annotations") or {}).get(RUN_USAGE) or ""
    try:
        rows = sorted([*map(int, run.split(","))] for run in text.split())
        return {row[0]: QueryUsage._make(row[1:]) for row in rows}
    except TypeError, ValueError:
        return {}


def encode_run_usage(runs: Mapping[int, QueryUsage]) -> str:
    return " ".join(",".join(map(str, (at, *usage))) for at, usage in [*runs.items()][-_MOST_RUNS:])
