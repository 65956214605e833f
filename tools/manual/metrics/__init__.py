"""Renders docs/reference/metrics.md: metrics, alerts, Events, custom resources, annotations and labels."""

from collections.abc import Iterator
from typing import Final

from manual.descriptions import as_list, described_constants
from manual.heading import heading
from manual.markdown import page
from manual.metrics import keys, objects
from manual.metrics.alerts import described_alerts
from manual.metrics.exported import ExportedMetric, metrics_by_service

_INTRODUCTION: Final = """\
This page lists what Bayplan exports to Prometheus and writes into your cluster. \
[Reasons](reasons.md) explains the values of the labels `rail`, `reason`, `cause` and `state`. \
For the metrics that Bayplan reads, see [Metrics sources](../setup/metrics-sources.md).
"""
_SERVICES: Final = {
    "descheduler": """\
A CronJob run is too short to scrape. With a CronJob, use `bayplan_descheduler_total` from the extender.

This query shows what blocked moves in the last hour:

```text
sum by (rail) (increase(bayplan_descheduler_refusals_total[1h]))
```
""",
    "extender": """\
Every replica reports the same nodes and totals, so aggregate those with `max` or `min`. \
Metrics with the label `node` cover the 100 busiest nodes. An unknown value has no series.
""",
    "webhooks": "The label `path` is `/evictions` for drains, and `/pods` in the layout `webhook`.",
}
_ALERTS: Final = """\
## Alerts

The chart's value `monitoring.prometheusRule.enabled` installs these alerts. \
Whichever fires, run `bayplan doctor` first. \
In the layout `webhook`, those about metrics and the policy watch the descheduler in place of the extender.
"""
_EVENTS: Final = """\
## Events

Bayplan writes Events on the pod, its workload or its node. A repeat raises the count of the existing Event. \
[A message is cut short](../operate/security.md#what-a-team-learns-about-others) where it would name something in \
another namespace.
"""


def render() -> str:
    """Return the page."""
    return page(
        [
            heading("Metrics, Events and objects", "HELP texts, docstrings, CRDs and the alerts' comments"),
            _INTRODUCTION,
            *_metrics(),
            _ALERTS,
            as_list(described_alerts()),
            _EVENTS,
            as_list(described_constants("descheduler/reporting/event_reasons.py")),
            *objects.sections(),
            *keys.sections(),
        ]
    )


def _metrics() -> Iterator[str]:
    yield "## Prometheus metrics"
    yield "Labels are in parentheses. A name that ends in `_total` is a counter. The others are gauges, unless marked."
    listed: set[str] = set()
    for service, metrics in metrics_by_service().items():
        yield f"### Metrics of the {service}"
        yield _SERVICES[service]
        yield "\n".join(_item(metric) for metric in metrics if metric.name not in listed)
        if repeated := ", ".join(f"`{metric.name}`" for metric in metrics if metric.name in listed):
            yield f"It also exports {repeated}."
        listed |= {metric.name for metric in metrics}


def _item(metric: ExportedMetric) -> str:
    labels = ", ".join(f"`{label}`" for label in metric.labels)
    usual_type = "counter" if metric.name.endswith("_total") else "gauge"
    details = "; ".join(filter(None, ["" if metric.type == usual_type else metric.type, labels]))
    return f"* **`{metric.name}`**{f' ({details})' if details else ''}: {metric.help}"
