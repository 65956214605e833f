"""The commands that `bayplan assess` prints install Bayplan so that it observes, and `doctor` finds nothing.

NetworkPolicies are not enforced here, so the test reads the port from the installed one.
"""

import contextlib
import re
import socket
from dataclasses import dataclass

import pytest
import yaml

from controlplane.nodes.machine import execute
from launching.cluster_objects import OWN
from tests.e2e.hosting import kubelets
from tests.e2e.hosting.cluster import CPU_HOT, MEMORY_HOT, SHOP, hosted_cluster
from tests.e2e.hosting.installation import Installation
from tests.e2e.hosting.moves import observed, pod_on
from tests.e2e.hosting.ways import QuickStartWithExtender
from tests.e2e.printed_commands import printed_commands
from tests.e2e.versions import ENROLMENT
from tests.nodes.guide import Checkout, add_kubelet_config

pytestmark = [pytest.mark.alone, pytest.mark.together, pytest.mark.timeout(600)]

SERVICE = "/api/v1/namespaces/monitoring/services/prometheus"
POD_PORT = 10902
LONG = pytest.mark.long_installation


@dataclass(frozen=True)
class Variant:
    """A cluster's monitoring. With `firewall`, the API server's packets to a mapped port are dropped."""

    prometheus: bool = True
    node_exporter: bool = True
    firewall: bool = False
    options: str = ""


@pytest.fixture(scope="module")
def cluster(binaries):
    with hosted_cluster(binaries) as started:
        add_kubelet_config(started.plane, signed=True)
        yield started


def prometheus_address(cluster):
    return cluster.pods("monitoring", "prometheus")[0]["status"]["podIP"]


def keep_only_cadvisor(usage, monkeypatch):
    series = usage.series

    def of_cadvisor(at):
        yield from (one for one in series(at) if not one[0].startswith("node_"))
        for node, address in usage.addresses.items():
            labels = f'job="kubelet",instance="{address}:10250",node="{node}",id="/kubepods.slice"'
            yield f"container_cpu_usage_seconds_total{{{labels}}}", usage.sample(node, at).cpu_seconds

    monkeypatch.setattr(usage, "series", of_cadvisor)


@contextlib.contextmanager
def behind_firewall(cluster, monkeypatch):
    """Map the Service's port to another, which only the kubelet reaches. The rule is in the cluster's own network."""
    address, connect = prometheus_address(cluster), kubelets._Server.connect

    def to_pod(server, port):
        return socket.create_connection((address, 9090)) if port == POD_PORT else connect(server, port)

    monkeypatch.setattr(kubelets._Server, "connect", to_pod)
    cluster.api.patch(SERVICE, {"spec": {"ports": [{"name": "web", "port": 9090, "targetPort": POD_PORT}]}})
    rule = f"OUTPUT -p tcp -d {address} --dport {POD_PORT} -j DROP"
    execute(f"iptables -w -A {rule}".split())
    try:
        yield
    finally:
        execute(f"iptables -w -D {rule}".split())


@pytest.fixture(
    params=[
        pytest.param(Variant(node_exporter=False, firewall=True), id="cadvisor-behind-firewall-on-mapped-port"),
        pytest.param(Variant(prometheus=False), id="no-prometheus", marks=LONG),
        pytest.param(Variant(options=" --layout control-plane-host"), id="own-scheduler", marks=LONG),
        pytest.param(Variant(), id="all-series", marks=LONG),
        pytest.param(Variant(options=" --layout base"), id="base", marks=[LONG, pytest.mark.needs(ENROLMENT)]),
    ]
)
def variant(request, cluster, monkeypatch):
    with cluster.shop(), contextlib.ExitStack() as stack:
        if not request.param.node_exporter:
            keep_only_cadvisor(cluster.kubelets.usage, monkeypatch)
        if request.param.prometheus:
            stack.enter_context(cluster.prometheus())
        if request.param.firewall:
            stack.enter_context(behind_firewall(cluster, monkeypatch))
        cluster.wait_until_bare()
        yield request.param


def test_the_printed_commands_give_a_clean_installation_that_observes(variant, cluster, tmp_path):
    installation = Installation(cluster, checkout := Checkout(tmp_path, cluster.plane))
    causes = {pod_on(cluster, node) for node in (CPU_HOT, MEMORY_HOT)}
    before = cluster.api.items(f"/api/v1/namespaces/{SHOP}/pods")

    screen = checkout.run(f"bayplan assess --past 1h{variant.options}")
    checkout.run(*printed_commands(screen))
    installation.wait_ready()
    way = QuickStartWithExtender(cluster, checkout)
    if "let kube-scheduler call the extender" in screen:
        way.connect_scheduler()
    with installation.descheduling():
        installation.wait(lambda: observed(installation) >= causes, "the moves to be observed")
    code, result = installation.ask("doctor", *way.doctor_options)

    assert result["idle"] is None
    assert (code, [one for one in result["findings"] if one["severity"] != "note"]) == (0, [])
    assert ("kubelets:" not in (tmp_path / "values.yaml").read_text()) == variant.prometheus
    assert cluster.api.items(f"/api/v1/namespaces/{SHOP}/pods") == before
    assert {one["spec"]["mode"] for one in installation.records()} == {"observe"}
    egress = cluster.api.get(f"/apis/networking.k8s.io/v1/namespaces/{OWN}/networkpolicies/bayplan-egress")
    assert ({"port": POD_PORT, "protocol": "TCP"} in egress["spec"]["egress"][0]["ports"]) == variant.firewall
    if variant.firewall:
        checkout.run("bayplan policy check --live")
        assert "through the API server" not in checkout.run(f"bayplan explain node {CPU_HOT}")

    enforcing = screen.splitlines()[-1].lstrip(" #")  # a comment, so that a paste of all steps leaves it out
    assert "Bayplan only observes." in checkout.run(enforcing), "without an edit of the file, it must not enforce"
    suggested = re.search(r"such as `(enforce: \[.+\])`", screen)[1]
    namespaces = yaml.safe_load(suggested)["enforce"]
    assert SHOP in namespaces
    checkout.edit_values(suggested)
    checkout.run(enforcing)
    status = checkout.run("bayplan status -o wide")
    assert (f"What may act, in {', '.join(namespaces)};" in status, "permissions lacking" in status) == (True, False)
