"""Nodes that cannot be measured or that the policy excludes, with the shipped services in the simulated cluster."""

import math
from contextlib import closing
from functools import reduce

import pytest
import yaml

from extender.page.frames import FrameReader
from simulator.cluster import SimulatedCluster, deployment, node
from simulator.kube.objects import merged
from simulator.loads import DemandModel, Machine, Profile
from tests.scenarios.settings import BY_BUOYANCY

WINDOWS = {"kubernetes.io/os": "windows"}
EXCLUDE = {"scope": {"excludeNodes": [{"matchLabels": WINDOWS}]}}
PLANS = {"plan": {"trigger": "stable-queue", "solver": "repaired"}}


def cluster_of(*names, measured=False):
    """Return a cluster in which the nodes `w…` run Windows. A pod of `hog` and one of `web` overload a node."""
    cores = {"hog": 6.5, "web": 2, "api": 1, "big": 1}
    profiles = {app: Profile(cores=use, cache=0, bandwidth=0, sways=0) for app, use in cores.items()}
    cluster = SimulatedCluster(machine=Machine(cores=8), loads=DemandModel(profiles=profiles))
    for name in names:
        raw = node(name, cores=8)
        if name.startswith("w"):
            raw["metadata"]["labels"] |= WINDOWS
            if not measured:
                cluster.lose_scrapes(name, math.inf)
        cluster.server.put(raw)
    return closing(cluster)


def deploy(cluster, name, *nodes, cores=0.5, **more):
    cluster.server.put(deployment(name, namespace="shop", replicas=len(nodes), cores=cores, **more))
    for pod, place in zip(pods(cluster, name), nodes, strict=True):
        if place:
            cluster.server.bind(pod["metadata"]["name"], place, "shop")


def pods(cluster, app):
    return [pod for pod in cluster.server.all("pods", "shop") if pod["metadata"]["labels"]["app"] == app]


def install(cluster, *changes, seconds=30):
    cluster.run(420)
    cluster.install(yaml.safe_dump(reduce(merged, changes, BY_BUOYANCY)))
    cluster.run(seconds)


def moves(cluster):
    return [(one["spec"]["node"], one["spec"].get("destination")) for one in cluster.server.peek("evictionrecords")]


def gauge(cluster, name, **labels):
    return cluster.extender.service.memory.metrics.registry.get_sample_value(f"bayplan_extender_{name}", labels)


@pytest.mark.slow
def test_unmeasured_nodes_do_not_stop_evictions_and_still_get_their_own_pods():
    with cluster_of("n1", "n2", "w1", "w2") as cluster:
        deploy(cluster, "hog", "n1")
        deploy(cluster, "web", "n1", "n2", "n2")
        install(cluster)
        deploy(cluster, "api", None, spec={"nodeSelector": WINDOWS})
        cluster.run(5)

        assert moves(cluster) == [("n1", "n2")]
        assert pods(cluster, "api")[0]["spec"]["nodeName"] in {"w1", "w2"}
        assert gauge(cluster, "left_out_nodes") == 2
        assert gauge(cluster, "nodes", confidence="unknown") == 0
        assert gauge(cluster, "signal_nodes", resource="cpu", state="missing") == 0
        service, why = cluster.extender.service, "Windows node without series"
        assert [row.get("leftOut") for row in service.nodes()["nodes"]] == [None, None, why, why]
        rows = FrameReader(service.memory).frame(now=cluster.clock.now())["nodes"]
        assert {row[0]: row[-2] for row in rows if row[2] == "left out"} == {"w1": why, "w2": why}


@pytest.mark.slow
@pytest.mark.parametrize(("source", "other"), [("n1", "w1"), ("w1", "n1")])
@pytest.mark.parametrize("excluded", [False, True])
def test_a_measured_node_gives_and_takes_pods_unless_it_is_excluded(source, other, excluded):
    with cluster_of("n1", "w1", measured=True) as cluster:
        deploy(cluster, "hog", source)
        deploy(cluster, "web", source, other, other)
        install(cluster, {"plan": {"relief": True, "solver": "repaired"}}, EXCLUDE if excluded else {})

        assert moves(cluster) == ([] if excluded else [(source, other)])


@pytest.mark.slow
@pytest.mark.parametrize("measured", [False, True])
def test_plans_use_a_node_of_a_known_kind_only_while_it_is_measured(measured):
    with cluster_of("n1", "w1", measured=measured) as cluster:
        deploy(cluster, "web", "n1", "w1", cores=3)
        install(cluster, PLANS)
        deploy(cluster, "big", None, cores=7)
        cluster.run(60)

        assert len(moves(cluster)) == measured
        assert ("nodeName" in pods(cluster, "big")[0]["spec"]) == measured


@pytest.mark.slow
@pytest.mark.parametrize("measured", [False, True])
def test_room_on_a_node_that_is_left_out_is_not_kept_room(measured):
    with cluster_of("n1", "w1", measured=measured) as cluster:
        deploy(cluster, "web", "n1", "n1", cores=3)
        install(cluster, {"plan": {"keepRoom": [{"requests": {"cpu": 7}}]}}, seconds=120)

        assert cluster.extender.service.memory.room.kept.places == ((("w1",) if measured else ()),)
        assert moves(cluster) == []


@pytest.mark.slow
@pytest.mark.parametrize("names", [("w1", "w2"), ("n1", "w1")])
@pytest.mark.expects_blind("only 0% of 2 Ready nodes", "cpu.node: gave no series")
def test_an_outage_is_blindness_and_leaves_no_node_out(names):
    with cluster_of(*names, measured=True) as cluster:
        install(cluster)
        for name in names:
            cluster.lose_scrapes(name, math.inf)
        cluster.run(320)

        assert (gauge(cluster, "left_out_nodes"), gauge(cluster, "nodes", confidence="unknown")) == (0, 2)
        assert gauge(cluster, "signal_nodes", resource="cpu", state="fresh") == 0


@pytest.mark.slow
def test_replacement_avoids_a_node_that_is_left_out_although_it_is_the_emptiest():
    with cluster_of("n1", "n2", "w1") as cluster:
        deploy(cluster, "hog", "n1")
        deploy(cluster, "web", "n1", "n2", "n2", cores=2)
        install(cluster, seconds=60)

        assert [pod["spec"].get("nodeName") for pod in pods(cluster, "web")] == ["n2"] * 3


@pytest.mark.slow
@pytest.mark.parametrize("change", [{}, EXCLUDE])
def test_a_windows_node_without_metrics_does_not_count_against_coverage(change):
    with cluster_of("n1", "n2", "w1") as cluster:
        deploy(cluster, "hog", "n1")
        deploy(cluster, "web", "n1", "n2", "n2")
        install(cluster, change)

        assert moves(cluster) == [("n1", "n2")]
