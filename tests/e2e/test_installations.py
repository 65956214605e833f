"""The shipped presets on a real Prometheus, however a cluster is scraped and whatever stands in front of it."""

from contextlib import closing
from types import SimpleNamespace

import numpy as np
import pytest
import yaml

from bayplan.policy.command import preset_text
from controlplane.processes import RunSandbox
from controlplane.programs.prometheus import PrometheusProcess
from policies.model.loading import load
from policies.model.presets import DEFAULT_PRESET
from policies.values.resources import Resources
from policies.values.signals import Undecided
from sources.signals.past_use import PrometheusUse
from sources.signals.probing import Targets, probe_prometheus
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.queries import with_matcher
from sources.signals.reader import HistoryScope, Inventory, TraceScope
from tests.builders import make_cluster, make_node
from tests.e2e.installations import (
    GI,
    NODE_USE,
    NODES,
    NOW,
    PODS,
    WITH_MEMORY,
    Direct,
    Installation,
    Thanos,
    VictoriaMetrics,
    backfill,
)
from tests.manifests import DEPLOY

pytestmark = pytest.mark.together

INSTALLATIONS = [
    *(
        Installation(every, every, **traits)
        for every in (15, 30, 60)
        for traits in ({}, {"container_labels": False}, {"scraped_twice": True})
    ),
    Installation(10, 30),  # kube-prometheus-stack
    Installation(30, 15, honor_timestamps=False),  # kube-prometheus
]
PRESETS = (DEFAULT_PRESET, "paper")
SHIPPED = preset_text(DEFAULT_PRESET)
SERVERS = (Direct, Thanos, VictoriaMetrics)
CORES = {f"default/{name}": cores for name, (_, cores) in PODS.items()}
INVENTORY = Inventory(nodes={name: make_node(name, addresses=(ip,)) for name, ip in NODES.items()}, pods=CORES)
TARGETS = Targets(at=NOW, inventory=INVENTORY, expected={"node": NODES, "pod": CORES, "workload": ["default/web"]})


@pytest.fixture(scope="module")
def url():
    with RunSandbox() as run:
        backfill(run, INSTALLATIONS)
        with PrometheusProcess(run, []) as server:
            yield server.url


def pointed(text, url, installation):
    """Return a policy that reads one installation, or all of them for None."""
    policy = load(text, file="policy.yaml").policy
    changes = {"url": url, "timeout": 30.0, "selector": installation and f'cluster="{installation}"'}
    prometheus = policy.signals.prometheus.model_copy(update=changes)
    return policy.model_copy(update={"signals": policy.signals.model_copy(update={"prometheus": prometheus})})


def measuring(policy, *names):
    """Return a policy with only these resources."""
    resources = {name: policy.signals.resources[name] for name in names}
    return policy.model_copy(update={"signals": policy.signals.model_copy(update={"resources": resources})})


def probed(policy, server=Direct):
    with closing(server(policy.signals.prometheus)) as source:
        return probe_prometheus(policy, source, TARGETS)


@pytest.mark.parametrize("installation", INSTALLATIONS, ids=str)
def test_presets_measure_every_pod_within_15_percent_and_every_node(url, installation, record_property):
    ratios = []
    for preset in PRESETS:
        policy = measuring(pointed(preset_text(preset), url, installation), "cpu")
        for server in SERVERS:
            with closing(PrometheusReader(policy, server(policy.signals.prometheus), lambda: INVENTORY)) as reader:
                pods, nodes = reader.pods("cpu", NOW), reader.history(NOW, span=780).resources["cpu"].node
            assert nodes.values == pytest.approx(np.full((len(NODES), 53), NODE_USE), rel=0.01), (preset, server)
            ratios += [(pods.newest(name) or 0) / cores for name, cores in CORES.items()]

    record_property("measured / true CPU", f"{min(ratios):.2f} to {max(ratios):.2f}")
    assert (min(ratios), max(ratios)) == pytest.approx((1, 1), abs=0.15)


@pytest.mark.parametrize("server", SERVERS)
@pytest.mark.parametrize("preset", PRESETS)
@pytest.mark.parametrize("spare", [50, 500])
def test_narrowed_reads_give_the_values_of_whole_ones(url, preset, server, spare):
    policy = pointed(preset_text(preset), url, Installation(15, 15, scraped_twice=True))
    inventory = Inventory(
        nodes={**INVENTORY.nodes, **{f"spare-{at}": make_node(f"spare-{at}") for at in range(spare)}},
        pods={"default/web-0", "default/web-1", "default/web-2"},
        history=HistoryScope(
            objective_evaluations=1, undecided=lambda _: Undecided(resources={"cpu": {"n1"}}, slos={})
        ),
        traces=TraceScope(nodes={"n1"}, pods={"default/web-1"}),
    )

    def read(kind):
        with closing(kind(policy, server(policy.signals.prometheus), lambda: inventory)) as reader:
            nodes = reader.history(NOW, span=780).resources["cpu"].node
            grids = nodes, reader.pods("cpu", NOW), reader.traces("cpu", NOW, span=180).use
            return [dict(zip(grid.objects, grid.values, strict=True)) for grid in grids]

    (nodes, pods, traces), (all_nodes, all_pods, all_traces) = read(NarrowingReader), read(PrometheusReader)

    assert nodes["n1"] == pytest.approx(all_nodes["n1"])
    assert nodes["n2"][-1] == pytest.approx(all_nodes["n2"][-1])
    assert np.isnan(nodes["n2"][:-1]).all() or server is VictoriaMetrics  # whose newest point depends on the range
    assert pods == {name: pytest.approx(all_pods[name]) for name in inventory.pods}
    assert traces == {name: pytest.approx(all_traces[name]) for name in ("default/web-0", "default/web-1")}


def test_scrape_intervals_are_measured_in_a_large_cluster(url):
    policy = pointed(SHIPPED, url, Installation(60, 60))
    inventory = Inventory(nodes={**INVENTORY.nodes, **{f"spare-{at}": make_node(f"spare-{at}") for at in range(500)}})

    with closing(NarrowingReader(policy, Direct(policy.signals.prometheus), lambda: inventory)) as reader:
        windows = reader.latest(NOW).rate_windows

    assert (windows["cpu.node"], windows["cpu.pod"]) == (240, 240)


def test_pressure_of_pods_is_right_although_samples_are_unevenly_spaced(url):
    policy = pointed(SHIPPED, url, Installation(15, 15))

    with closing(PrometheusReader(policy, Direct(policy.signals.prometheus), lambda: INVENTORY)) as reader:
        assert list(reader.pods("io", NOW).values[:, 0]) == pytest.approx([0.05] * len(PODS), rel=0.15)


@pytest.mark.parametrize("server", SERVERS)
def test_the_live_check_finds_nothing_wrong_with_the_default_preset(url, server):
    for installation in INSTALLATIONS:
        text = SHIPPED
        if server is VictoriaMetrics and installation.kubelet == 15:  # as docs/setup/metrics-sources.md advises
            text = text.replace("staleAfter: 60s", "staleAfter: 90s")
        policy = pointed(text, url, installation)
        report = probed(policy if installation in WITH_MEMORY else measuring(policy, "cpu", "io"), server)

        assert report.errors + report.warnings == [], installation
        assert report.probes[0].interval == pytest.approx(installation.node_exporter, abs=0.1)


@pytest.mark.parametrize("installation", WITH_MEMORY, ids=str)
def test_the_default_preset_measures_the_working_set_of_pods_and_nodes(url, installation):
    policy = measuring(pointed(SHIPPED, url, installation), "memory")
    names = (*NODES, *(f"spare-{at}" for at in range(50)))  # enough for queries to be narrowed
    room = Resources({"memory": 8 * GI})
    inventory = Inventory(
        nodes={name: make_node(name, addresses=(NODES.get(name, name),), allocatable=room) for name in names},
        pods=set(CORES),
        history=HistoryScope(
            objective_evaluations=1, undecided=lambda _: Undecided(resources={"memory": {"n1"}}, slos={})
        ),
    )
    shares = {node: sum(cores for place, cores in PODS.values() if place == node) / 8 for node in NODES}

    with closing(NarrowingReader(policy, Direct(policy.signals.prometheus), lambda: inventory)) as reader:
        nodes, pods = reader.history(NOW, span=600).resources["memory"].node, reader.pods("memory", NOW)

        assert reader.failures() == {}
    assert {node: nodes.newest(node) for node in NODES} == pytest.approx(shares | {"n1": 7 / 8})
    assert nodes.values[nodes.row["n1"]] == pytest.approx(np.full(41, 7 / 8))
    assert {name: pods.newest(name) / GI for name in CORES} == pytest.approx(CORES)
    assert probed(policy).errors == []


def test_the_live_check_explains_a_fixed_window_on_slow_scrapes(url):
    report = probed(pointed(SHIPPED.replace("$rateWindow", "1m"), url, Installation(60, 60)))

    assert report.probes[0].trouble == "gave 0 series"
    assert "every 60 s, too rarely for a window of 1m; use 4m" in report.probes[0].warnings[0]


def test_the_live_check_names_missing_metrics_and_mixed_clusters(url):
    recipe = yaml.safe_load((DEPLOY / "recipes/hardware-counters.yaml").read_text())["policy"]

    errors = "\n".join(probed(pointed(yaml.safe_dump({"preset": DEFAULT_PRESET} | recipe), url, None)).errors)

    assert "gave 0 series: nothing matches container_perf_events_total" in errors
    assert "match the label cluster in signals.prometheus.selector" in errors


@pytest.mark.parametrize("installation", INSTALLATIONS, ids=str)
def test_assess_finds_every_node_and_pod(url, installation):
    only = f'cluster="{installation}"'
    with closing(Direct(pointed(SHIPPED, url, None).signals.prometheus)) as server:
        source = SimpleNamespace(
            instant=lambda query, at: server.instant(with_matcher(query, only), at),
            range=lambda query, span: server.range(with_matcher(query, only), span),
        )
        use = PrometheusUse(source, make_cluster(INVENTORY.nodes.values(), now=NOW))
        nodes = use.of_nodes(600, lambda _: None)
        pods, on_one = use.of_pods("cpu", nodes.times), use.of_pods("cpu", nodes.times, node="n1")

    assert nodes.shares["cpu"] == pytest.approx(np.full((2, len(NODES)), NODE_USE), rel=0.01)
    assert np.isfinite(nodes.shares.get("memory", np.nan)).all() == (installation in WITH_MEMORY)
    assert {one.pod: one.values[-1] for one in pods} == pytest.approx(CORES, rel=0.15)
    assert {one.pod for one in on_one} == {f"default/{name}" for name, (node, _) in PODS.items() if node == "n1"}
