"""What the services' own readers find of the simulated load: noisy, late, with gaps and ages."""

import pytest

from policies.model.loading import load, load_preset
from policies.values.signals import Freshness
from simulator.cluster import SimulatedCluster, deployment, node, spread_over_nodes
from simulator.loads import DemandModel, NodeDemand, Profile
from simulator.prometheus import SimulatedPrometheus, simulated_reader
from sources.kube.decode.objects import decode_node
from sources.recordings.format import with_queries
from sources.signals.queries import all_queries
from sources.signals.reader import Inventory


@pytest.mark.parametrize("preset", ["paper", "recommended-v2"])
def test_a_presets_queries_tell_the_load_of_each_node_and_how_old_that_is(preset) -> None:
    cluster = SimulatedCluster(loads=DemandModel(profiles={"web": Profile(cores=4.0, sways=0.0)}))
    cluster.server.put(node("n1"), node("n2"))
    cluster.server.put(deployment("web", namespace="shop", replicas=2, cores=2, spec=spread_over_nodes("web")))
    cluster.run(300.0)
    cluster.scraper.silence("n2", 300.0)
    cluster.run(100.0)
    nodes = {raw["metadata"]["name"]: decode_node(raw) for raw in cluster.server.peek("nodes")}
    asked = simulated_reader(load_preset(preset).policy, cluster.scraper, lambda: Inventory(nodes=nodes), cluster.clock)
    cpu = asked.history(cluster.clock.now(), span=180.0).resources["cpu"].node
    rows = {name: at for at, name in enumerate(cpu.objects)}
    assert cpu.values[rows["n1"]].mean() == pytest.approx(0.25, rel=0.1)
    assert cpu.states[rows["n1"], -1] == Freshness.FRESH
    assert cpu.states[rows["n2"], 0] == Freshness.FRESH
    assert cpu.states[rows["n2"], -1] != Freshness.FRESH


def test_a_placeholder_for_metrics_server_has_a_value_just_before_the_next_scrape_shows() -> None:
    cluster = SimulatedCluster()
    policy = with_queries(load("preset: recommended-v2\nsignals: {source: metrics-server}", file="policy").policy)
    cluster.server.put(node("n1"))
    cluster.run(60.0)

    (series,) = SimulatedPrometheus(policy, cluster.scraper).instant(
        all_queries(policy)["cpu.node"], cluster.clock.now()
    )

    assert list(series.values) == [0.0]


def test_latency_has_a_knee() -> None:
    quiet, busy, full = (NodeDemand(cpu=share).latency(0.03) for share in (0.2, 0.6, 0.9))
    assert quiet < 0.045
    assert busy < 0.125
    assert full > 0.9


def test_the_working_set_of_a_deleted_pod_ends_after_the_presets_range() -> None:
    cluster, policy = SimulatedCluster(), load_preset("recommended-v2").policy
    cluster.server.put(node("n1"), deployment("web", namespace="shop", replicas=1, cores=1))
    cluster.run(60.0)
    cluster.server.remove("deployments", "web", "shop")
    cluster.run(120.0)
    prometheus, query = SimulatedPrometheus(policy, cluster.scraper), all_queries(policy)["memory.pod"]

    assert [len(prometheus.instant(query, cluster.clock.now() - ago)) for ago in (90, 0)] == [1, 0]
