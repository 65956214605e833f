"""Collects the metrics that each service registers, with their HELP texts."""

from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

from prometheus_client import CollectorRegistry

from descheduler.plans.dependencies import PlanMetrics
from descheduler.reporting.metrics import Metrics
from extender.caches import CompiledPolicy
from extender.gauges import Gauges
from extender.metrics import RequestMetrics
from extender.replica_state import ReplicaState
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.policy_file import PolicyFile
from sources.prometheus.health_metric import CrashCollector
from sources.runtime import Health
from webhook.routes import DRAINS, STEERING, Route
from webhook.service import WebhookService, WebhookSettings


@dataclass(frozen=True, slots=True)
class ExportedMetric:
    """A metric, by the name that a scraper sees."""

    name: str
    type: str
    labels: tuple[str, ...]
    help: str


def metrics_by_service() -> dict[str, list[ExportedMetric]]:
    """Return each service's metrics in alphabetical order. No service is started."""
    with TemporaryDirectory() as folder:
        path = Path(folder) / "policy.yaml"
        path.write_text("preset: recommended-v2\n", encoding="utf-8")
        policy_file = PolicyFile(path)
        return {
            "descheduler": _metrics_in(_descheduler()),
            "extender": _metrics_in(_extender(policy_file)),
            "webhooks": _metrics_in(_webhook(policy_file, DRAINS), _webhook(policy_file, STEERING)),
        }


def _descheduler() -> CollectorRegistry:
    registry = Metrics().registry
    PlanMetrics(registry)
    return registry


def _extender(policy_file: PolicyFile) -> CollectorRegistry:
    policy = CompiledPolicy.of(policy_file.current.policy, digest="", own_namespace="bayplan-system")
    registry = RequestMetrics().registry
    registry.register(Gauges(ReplicaState(policy), policy_file, clock=ManualClock()))
    registry.register(CrashCollector("extender", Health()))
    return registry


def _webhook(policy_file: PolicyFile, route: Route) -> CollectorRegistry:
    api = ApiServer(ManualClock()).connect("webhook")
    return WebhookService(api, policy_file, WebhookSettings(namespace="bayplan-system", route=route)).metrics.registry


def _metrics_in(*registries: CollectorRegistry) -> list[ExportedMetric]:
    found: dict[str, ExportedMetric] = {}
    for registry in registries:
        # The library has no public way to the labels of a metric that has no sample yet.
        for collector in registry._collector_to_names:  # noqa: SLF001
            for family in collector.collect():
                name = family.name + ("_total" if family.type == "counter" else "")
                labels = getattr(family, "_labelnames", ()) or getattr(collector, "_labelnames", ())
                found[name] = ExportedMetric(name, family.type, tuple(labels), family.documentation)
    return [found[name] for name in sorted(found) if name.startswith("bayplan_")]
