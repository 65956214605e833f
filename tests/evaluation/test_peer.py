"""The server and the checks around kubernetes-sigs/descheduler. tests/e2e/test_simulated_peer.py runs the program."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
import urllib3

from evaluation.peer.program import PeerSettings, check_cycle, node_usage, peer_policy, protected_apps
from evaluation.peer.server import QUERY_PATH, LoopbackCluster, PeerError
from evaluation.recorded.services import RecordedDemand
from simulator.cluster import SimulatedCluster, budget, deployment, node

PODS = "/api/v1/pods"
JUDGED = """\
I0109 17:00:00.000001 7 lownodeutilization.go:231] "Node has been classified" category="overutilized" node="n0"
I0109 17:00:00.000002 7 lownodeutilization.go:258] "Node is appropriately utilized" node="n1"
"""


@pytest.fixture
def cluster():
    """Two nodes of 16 cores. Each runs one pod of `w0`, which uses 4 cores and has a PDB."""
    loads = RecordedDemand()
    loads.play([4.0])
    with closing(SimulatedCluster(loads=loads)) as made:
        made.server.put(node("n0"), node("n1"))
        made.server.put(deployment("w0", namespace="shop", replicas=2, cores=1), budget("w0", namespace="shop"))
        made.run(90)
        yield made


class Client:
    """Stands in for the program. Its scripts run in other threads while the test runs a cycle."""

    def __init__(self, server, threads):
        self.server, self.start = server, threads.submit

    def call(self, path, body=None):
        with urllib3.PoolManager(retries=False, timeout=30) as pool:
            return pool.request("GET" if body is None else "POST", self.server.url + path, json=body)

    def evict(self, name):
        return self.call(f"/api/v1/namespaces/shop/pods/{name}/eviction", {"metadata": {"name": name}})

    def in_cycle(self, script, usage=None):
        """Return the response to a cycle's query, and what the script then returns."""

        def cycle():
            try:
                return self.call(QUERY_PATH), script()
            finally:
                self.start(self.call, QUERY_PATH)

        done = self.start(cycle)
        self.server.run_cycle(usage or {}, is_running=lambda: True)
        return done.result()


@pytest.fixture
def client(cluster):
    with ThreadPoolExecutor() as threads, closing(LoopbackCluster(cluster.server)) as server:
        yield Client(server, threads)


def pod_names(cluster):
    return [pod["metadata"]["name"] for pod in cluster.server.all("pods")]


def test_the_query_is_answered_with_each_nodes_usage(client):
    response, _ = client.in_cycle(lambda: None, usage={"n0": 0.25, "n1": 1.0})

    samples = response.json()["data"]["result"]
    assert {sample["metric"]["instance"]: sample["value"][1] for sample in samples} == {"n0": "0.25", "n1": "1.0"}


def test_a_pdb_refuses_the_second_eviction_and_only_the_first_counts(client, cluster):
    names = pod_names(cluster)

    _, (first, second) = client.in_cycle(lambda: [client.evict(name) for name in names])

    assert (first.status, second.status, client.server.evictions) == (201, 429, 1)
    assert "disruption budget" in second.json()["message"]
    leaving = [pod["metadata"]["name"] for pod in cluster.server.all("pods") if "deletionTimestamp" in pod["metadata"]]
    assert leaving == names[:1]


def test_the_next_cycle_begins_only_when_the_program_has_read_all_changes(client, cluster):
    _, listed = client.in_cycle(lambda: client.call(PODS).json())
    gone = pod_names(cluster)[0]
    cluster.server.remove("pods", gone, "shop")
    version = listed["metadata"]["resourceVersion"]
    watch = client.start(client.call, f"{PODS}?watch=true&resourceVersion={version}")

    with pytest.raises(PeerError, match="has ended"):  # instead of watching again
        client.server.run_cycle({}, is_running=lambda: not watch.done())

    events = [json.loads(line) for line in watch.result().data.splitlines()]
    assert ("DELETED", gone) in [(event["type"], event["object"]["metadata"].get("name")) for event in events]
    assert events[-1]["object"]["metadata"]["resourceVersion"] == str(cluster.server.version)


def test_events_do_not_change_the_cluster(client, cluster):
    version = cluster.server.version

    _, response = client.in_cycle(lambda: client.call("/api/v1/namespaces/shop/events", {"metadata": {"name": "a"}}))

    assert (response.status, cluster.server.version) == (201, version)


@pytest.mark.parametrize(("running", "message"), [(False, "has ended"), (True, "sent no request for 0.1 s")])
def test_a_program_that_never_asks_fails_the_cycle(cluster, running, message):
    with closing(LoopbackCluster(cluster.server, patience=0.1)) as server, pytest.raises(PeerError, match=message):
        server.run_cycle({"n0": 0.5}, is_running=lambda: running)


def test_usage_is_measured_and_a_silent_node_has_none(cluster):
    assert node_usage(cluster) == pytest.approx({"n0": 0.25, "n1": 0.25}, rel=0.1)

    cluster.lose_scrapes("n1", 120)
    cluster.run(90)

    assert [*node_usage(cluster)] == ["n0"]


@pytest.mark.parametrize(
    ("log", "nodes", "message"),
    [
        (JUDGED + 'E0109 17:00:00.000003 7 x.go:1] "eviction failed" err="not found"', 2, "got: E0109 .* failed"),
        (JUDGED, 3, "judge the usage of 3 nodes, got 2"),
        ("", 0, "got 0"),
    ],
    ids=["error", "node left out", "no usage at all"],
)
def test_a_cycle_with_an_error_or_without_usage_fails(log, nodes, message):
    with pytest.raises(PeerError, match=message):
        check_cycle(log, nodes=nodes)


def test_the_policy_spares_what_bayplan_may_not_evict(cluster):
    veto = {"bayplan.dev/no-evict": "true"}
    cluster.server.put(deployment("w1", namespace="shop", replicas=2, cores=1, annotations=veto))

    policy = peer_policy(PeerSettings(low=70, high=90), prometheus="", protected=protected_apps(cluster))

    spared = {"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["w1"]}]}
    assert policy["profiles"][0]["pluginConfig"][0]["args"] == {"nodeFit": True, "labelSelector": spared}
