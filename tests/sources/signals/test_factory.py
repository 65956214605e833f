"""The policy says which source is read, and at the start every query is tried once."""

import pytest

from policies.model.policy import Policy
from policies.model.scope import Selector
from policies.model.signals import ResourceSignal, Signals
from policies.model.slos import Slo
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.prometheus.responses import QueryRefused
from sources.signals.factory import open_signals
from sources.signals.metrics_server_history import KeptUsageReader
from sources.signals.probing import Probe, Targets, probe_prometheus
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.queries import all_queries
from sources.signals.reader import Inventory
from tests.builders import make_node
from tests.sources.signals.source_fake import AT, FakeSource, policy_of

METRICS_SERVER = Policy(
    api_version="bayplan.dev/v1alpha1",
    kind="Policy",
    signals=Signals(source="metrics-server", resources={"cpu": ResourceSignal(pod_per="allocatable")}),
)


def test_source_of_the_policy_is_opened() -> None:
    prometheus = open_signals(policy_of(cpu={"node": "use"}), Inventory)
    plain = open_signals(METRICS_SERVER, Inventory, api=ApiServer(ManualClock()))

    assert isinstance(prometheus, PrometheusReader)
    assert isinstance(plain, KeptUsageReader)
    prometheus.close()
    plain.close()


def test_metrics_server_needs_the_api() -> None:
    with pytest.raises(ValueError, match="requires a Kubernetes API client"):
        open_signals(METRICS_SERVER, Inventory)


def test_fc_057_every_query_is_probed_and_reported_by_name() -> None:
    policy = policy_of(
        cpu={"node": "use", "age": "age", "pod": "pod"},
        slos=[Slo(name="p99", selector=Selector(), indicator="slow", at_most=0.25)],
    )
    source = FakeSource(use=[({"node": "n1"}, 1.0), ({"node": "vm"}, 1.0)], age=QueryRefused(400, "parse error"))

    targets = Targets(at=AT, inventory=Inventory(nodes={"n1": make_node()}))

    found = {one.name: one for one in probe_prometheus(policy, source, targets).probes}

    assert found["cpu.node"] == Probe(name="cpu.node", query="use", series=2, matched=1)
    assert found["cpu.age"] == Probe(name="cpu.age", query="age", trouble="HTTP 400: parse error")
    assert found["cpu.pod"].trouble == found["slo/p99"].trouble == "gave 0 series"
    assert set(found) == set(all_queries(policy))


def test_resources_and_objectives_are_asked_for_the_series_of_this_cluster() -> None:
    slow = Slo(name="p99", selector=Selector(), indicator="slow{$selector}", age="old{$selector}", at_most=0.25)
    policy = policy_of(cpu={"node": "use{$selector}", "pod": "pod"}, slos=[slow])
    prometheus = policy.signals.prometheus.model_copy(update={"selector": 'cluster="eu"'})
    policy = policy.model_copy(update={"signals": policy.signals.model_copy(update={"prometheus": prometheus})})

    assert all_queries(policy) == {
        "cpu.node": 'use{cluster="eu"}',
        "cpu.pod": "pod",
        "slo/p99": 'slow{cluster="eu"}',
        "slo/p99.age": 'old{cluster="eu"}',
    }
