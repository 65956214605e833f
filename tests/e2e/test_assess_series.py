"""`bayplan assess` on a real Prometheus with the series that common charts keep, and the policy that it writes.

All clusters share one server, and the names and addresses of their nodes. Only their pods tell them apart.
"""

import json
import re
from contextlib import closing
from dataclasses import replace
from types import SimpleNamespace

import pytest
import yaml

from bayplan.assess.advice import write_policy_text
from bayplan.assess.assessment import assess_cluster
from bayplan.gathering.inputs import AssessInputs
from controlplane.processes import RunSandbox
from controlplane.programs.prometheus import PrometheusProcess
from policies.model.loading import load
from policies.model.signals import Prometheus
from policies.values.resources import Resources
from sources.signals.past_use import PrometheusUse
from sources.signals.probing import Targets, probe_prometheus
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.reader import Inventory
from tests.builders import make_cluster, make_node, make_pod
from tests.e2e.installations import GI, NOW, Direct, backfill
from tests.manifests import DEPLOY

pytestmark = pytest.mark.together

MACHINE, ALLOCATABLE = 8 * GI, 6 * GI
# The cores and bytes of each node's pod, and the bytes of its system.
USE = {"n1": (0.2, 0.98 * ALLOCATABLE, GI / 2), "n2": (1.9, GI, GI / 2), "n3": (0.2, GI, 6.6 * GI)}
NODES = [make_node(name, allocatable=Resources({"cpu": 2000, "memory": ALLOCATABLE, "pods": 110})) for name in USE]
_OF_NO_POD = r"^container_(?!.*pod=)"
# The series that each cluster's scrapes drop.
DROPPED = {
    "everything": "^$",
    "kube-prometheus-stack": _OF_NO_POD,
    "victoria-metrics": 'id="/kubepods"',  # without the label `id`, it collides with the root's row
    "no-pressure": "^node_pressure",
    "cadvisor": "^node_",
    "cadvisor-allow-list": f"^node_|^machine_|active_file|{_OF_NO_POD}",
    "azure": "^node_pressure|^node_memory_(?!Mem)|^machine_|active_file",
    "google-cadvisor": "^node_|^machine_|active_file",
    "sharded": "^$",
    "node-exporter": "^container_|^machine_",
}


def rows(cluster, node):
    """Yield each series' name and labels, with its value or, for a counter, its rate."""
    cores, used, system = USE[node]
    exporter, kubelet = {"instance": f"{node}:9100"}, {"instance": f"{node}:10250", "node": node}
    yield "node_cpu_seconds_total", exporter | {"cpu": "0", "mode": "idle"}, 1 - cores / 2
    yield from ((f"node_pressure_{one}_waiting_seconds_total", exporter, 0) for one in ("cpu", "io"))
    memory = {"MemTotal": MACHINE, "MemAvailable": MACHINE - used - system, "Active": used + system}
    for name, value in (memory | {"Inactive_anon": 0, "Unevictable": 0}).items():
        yield f"node_memory_{name}_bytes", exporter, value
    yield "machine_memory_bytes", kubelet, MACHINE
    pod = {"namespace": "default", "pod": f"{cluster}-{node[1]}"}
    for cgroup in ({"id": "/"}, {"id": "/kubepods"}, pod | {"id": "/p"}, pod | {"id": "/p/c", "container": "c"}):
        yield "container_cpu_usage_seconds_total", kubelet | cgroup, cores
        yield "container_memory_working_set_bytes", kubelet | cgroup, used + system * (cgroup["id"] == "/")
        yield "container_memory_total_active_file_bytes", kubelet | cgroup, 0


def lines():
    for cluster, dropped in DROPPED.items():
        for node in USE:
            origin = {"cluster": f"shard.{node}" if cluster == "sharded" else cluster}
            for name, labels, value in rows(cluster, node):
                head = name + "{" + ",".join(f"{key}={json.dumps(one)}" for key, one in (origin | labels).items()) + "}"
                kept = re.sub(r',id="[^"]*"', "", head) if cluster == "victoria-metrics" else head
                for at in () if re.search(dropped, head) else range(0, 2401, 30):
                    yield f"{kept} {value * at if name.endswith('_total') else value} {NOW - 2405 + at}\n"


@pytest.fixture(scope="module")
def source():
    with RunSandbox() as run:
        backfill(run, [SimpleNamespace(lines=lines)])
        with PrometheusProcess(run, []) as server, closing(Direct(Prometheus(url=server.url, timeout=30.0))) as opened:
            yield opened


def assess(source, name, selector=None):
    """Return the assessment of a cluster, and the policy for it."""
    cluster = make_cluster(nodes=NODES, pods=[make_pod(f"{name}-{node[1]}", node=node) for node in USE], now=NOW)
    use = PrometheusUse(source, cluster, selector=selector)
    inputs = AssessInputs(cluster=cluster, source=use, basis="prometheus", prometheus_url=source.url)
    assessment = assess_cluster(inputs, past=1800)
    return assessment, load(write_policy_text(assessment, None), file="policy.yaml")


@pytest.mark.parametrize("name", [one for one in DROPPED if one not in {"node-exporter", "azure"}])
def test_overload_is_found_and_the_written_policy_measures_it_too(source, name):
    assessment, loaded = assess(source, name)

    expected = {("n1", "memory"): 0.98, ("n2", "cpu"): 0.95} | ({} if "cadvisor" in name else {("n3", "memory"): 0.95})
    assert {(one.node, one.resource): one.peak for one in assessment.overloads} == pytest.approx(expected)
    assert [len(one.causes) for one in assessment.overloads] == [1] * len(expected)
    assert ("io" in check_measures(source, name, loaded)) == ("cadvisor" not in name and name != "no-pressure")


@pytest.mark.parametrize(("cloud", "name"), [("azure", "azure"), ("google", "google-cadvisor")])
def test_a_clouds_recipe_measures_overload_with_the_default_series(source, cloud, name):
    recipe = yaml.safe_load((DEPLOY / f"recipes/{cloud}-prometheus.yaml").read_text().replace("CLUSTER", name))
    series = yaml.safe_load((DEPLOY / f"recipes/{cloud}-default-series.yaml").read_text())
    recipe["policy"]["signals"] |= series["policy"]["signals"]

    loaded = load(yaml.safe_dump({"preset": "recommended-v2", **recipe["policy"]}), file="policy.yaml")

    assert check_measures(source, name, loaded) == {"cpu", "memory"}


def check_measures(source, name, loaded):
    """Check that a policy's queries work and show both overloads. Return the resources that it measures."""
    pods = {f"default/{name}-{node[1]}" for node in USE}
    inventory = Inventory(nodes={node.name: node for node in NODES}, pods=pods)
    targets = Targets(at=NOW, inventory=inventory, expected={"node": USE, "pod": pods, "workload": [f"default/{name}"]})
    report = probe_prometheus(loaded.policy, source, targets)
    assert (report.errors, report.warnings, [one for one in loaded.warnings if one.only_with is None]) == ([], [], [])
    with closing(PrometheusReader(loaded.policy, source, lambda: inventory)) as reader:
        grids = {resource: one.node for resource, one in reader.latest(NOW).resources.items()}
    for node, resource, share in (("n1", "memory", 0.98), ("n2", "cpu", 0.95)):
        assert grids[resource].values[grids[resource].row[node], -1] == pytest.approx(share)
    return grids.keys()


def test_without_the_pods_series_the_policy_reads_the_kubelets(source):
    assessment, loaded = assess(source, "node-exporter", selector='cluster="node-exporter"')

    assert [one.node for one in assessment.overloads if one.resource == "cpu"] == ["n2"]
    assert loaded.policy.signals.source == "kubelet"


def test_clusters_that_cannot_be_told_apart_are_mentioned(source):
    assessment, _ = assess(source, "unknown")

    assert any(one.startswith("whether this cluster is cluster=") for one in assessment.unknown)


def test_a_series_first_point_does_not_read_high(source):
    cluster = replace(make_cluster(nodes=NODES, pods=[]), now=NOW - 240)  # a step ends 65 s after the series begin

    use = PrometheusUse(source, cluster, selector='cluster="node-exporter"').of_nodes(2400, lambda _: None)

    assert use.shares["cpu"][:, 0].tolist() == pytest.approx([0.1] * 8)
