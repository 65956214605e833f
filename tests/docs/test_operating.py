"""The pages in docs/operate speak of metrics, labels, reasons, states and accounts that exist."""

import re
from collections.abc import Mapping
from pathlib import Path

import pytest
import yaml
from prometheus_client import CollectorRegistry
from prometheus_client.metrics_core import Metric

from descheduler.plans.dependencies import PlanMetrics
from descheduler.reporting.metrics import Metrics
from extender.gauges import Gauges
from extender.metrics import RequestMetrics
from policies.values.status import State
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.policy_file import PolicyFile
from sources.prometheus.health_metric import CrashCollector
from sources.runtime import Health
from tests.extender.scores.polled import make_memory
from tests.manifests import every_manifest
from webhook.service import WebhookService, WebhookSettings

DOCS = Path(__file__).parents[2] / "docs"
PAGE = (DOCS / "operate/watch-and-stop.md").read_text()
TROUBLES = (DOCS / "operate/troubleshoot.md").read_text()
ALERTS = (DOCS.parent / "deploy/chart/files/monitoring/prometheus-rule.yaml").read_text()
_SERIES = re.compile(r"\b(bayplan_\w+?)(?:_bucket)?(?:\{([^}]*)\})?(?![\w{])")


def labels_by_name(registry: CollectorRegistry) -> dict[str, set[str]]:
    """Return the labels of every metric of a registry by the name that a scraper sees."""
    found: dict[str, set[str]] = {}
    for collector in list(registry._collector_to_names):
        for family in collector.collect():
            labels: tuple[str, ...] = getattr(family, "_labelnames", ()) or getattr(collector, "_labelnames", ())
            found[_name(family)] = set(labels)
    return found


def _name(family: Metric) -> str:
    return family.name + ("_total" if family.type == "counter" else "")


def unknown(text: str, known: Mapping[str, set[str]]) -> list[str]:
    """Return the series of a text that have an unknown name or label."""
    return [
        f"{name}{{{selector}}}"
        for name, selector in _SERIES.findall(text)
        if name not in known or not _labels(selector) <= known[name]
    ]


def _labels(selector: str) -> set[str]:
    return set(re.findall(r"(\w+)\s*(?:=~|!=|!~|=)", selector))


@pytest.fixture
def known(tmp_path: Path) -> dict[str, set[str]]:
    """The metrics of all services with their labels."""
    policy = tmp_path / "policy.yaml"
    policy.write_text("apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n")
    registry = CollectorRegistry()
    memory = make_memory()
    registry.register(Gauges(memory, PolicyFile(policy), clock=ManualClock()))
    registry.register(CrashCollector("extender", Health()))
    webhook = WebhookService(
        ApiServer(ManualClock()).connect("webhook"), PolicyFile(policy), WebhookSettings(namespace="own")
    )
    registries = (registry, RequestMetrics().registry, _of_the_descheduler(), webhook.metrics.registry)
    return {name: labels for one in registries for name, labels in labels_by_name(one).items()}


def _of_the_descheduler() -> CollectorRegistry:
    metrics = Metrics()
    PlanMetrics(metrics.registry)
    return metrics.registry


@pytest.mark.parametrize("page", [PAGE, TROUBLES, ALERTS], ids=["operating", "troubleshooting", "alerts"])
def test_every_metric_and_label_on_the_page_exists(page: str, known: dict[str, set[str]]) -> None:
    assert unknown(page, known) == []


@pytest.mark.parametrize("text", ["bayplan_extender_gone_total", 'bayplan_extender_nodes{colour="red"}'])
def test_unknown_metric_or_label_is_found(text: str, known: dict[str, set[str]]) -> None:
    assert len(unknown(text, known)) == 1


def test_alerts_are_rules_with_an_expression_each() -> None:
    (group,) = yaml.safe_load(ALERTS)["spec"]["groups"]

    assert len({rule["alert"] for rule in group["rules"]}) == len(group["rules"])
    assert all("bayplan_" in rule["expr"] for rule in group["rules"])


def test_reasons_to_wait_have_their_place_in_the_reference() -> None:
    named = re.findall(r"`([a-z-]+)`", re.findall(r"If the reason is (.*?), you need only wait", TROUBLES)[0])
    reference = (DOCS / "reference/reasons.md").read_text()

    assert named
    assert [name for name in named if f"# `{name}`\n" not in reference] == []


def test_every_state_is_explained() -> None:
    reference = (DOCS / "reference/reasons.md").read_text().partition("## States of Bayplan")[2].partition("\n## ")[0]

    assert "reasons.md#states-of-bayplan" in PAGE
    assert [state for state in State if f"`{state}`" not in PAGE + reference] == []


def test_stolen_token_of_every_account_is_described() -> None:
    section = (DOCS / "operate/security.md").read_text().partition("## A stolen token")[2].partition("\n## ")[0]
    accounts = {raw["metadata"]["name"] for raw in every_manifest() if raw["kind"] == "ServiceAccount"}

    assert accounts
    assert [name for name in accounts if f"`{name}`" not in section] == []
