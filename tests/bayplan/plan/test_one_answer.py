"""`plan solve --consolidate` and `assess` find the same nodes and moves, whatever they read."""

import gzip
import json
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from bayplan.fewer_nodes.search import consolidate_snapshot
from policies.buoyancy.expected_use import HISTORY_POINTS
from policies.values.signals import Confidence, NodeStanding
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.bayplan.cluster.quick_start import QUICK_START, answer, bayplan
from tests.bayplan.plan.opted_in import opted_in
from tests.builders import NOW
from tests.descheduler.consolidation.clusters import cluster_of
from tests.raw import raw_dump, raw_node, raw_object, raw_server
from tests.sources.http_fake import Reply

NODES = ("n1", "n2", "n3")
THREE = cluster_of(dict.fromkeys(NODES, "web"))
SCORED = {name: NodeStanding(node=name, confidence=Confidence.FULL, scores={"cpu": 0.1}) for name in NODES}


@pytest.fixture
def cluster(site):  # the fixture
    return site


@pytest.fixture
def agreed(cluster, monkeypatch):  # noqa: ARG001  # it fills the folder
    """Run both commands, and return the answer that they share."""
    found, search = [], consolidate_snapshot

    def noted(*arguments, **options):
        found.append(search(*arguments, **options))
        return found[-1]

    def run(file="", options=""):
        solved = answer(f"plan solve --consolidate {file or '--live'} {options}")["consolidation"]
        assessed = answer(f"assess {file} {options}")["consolidation"]
        for name in ("nodes", "movesByNode", "basis", "free"):
            assert solved[name] == assessed[name]
        assert [pin["rail"] for pin in solved["pins"]] == [pin["rail"] for pin in assessed["pins"]]
        assert found[-1].moves == found[-2].moves
        return solved

    monkeypatch.setattr("bayplan.fewer_nodes.search.consolidate_snapshot", noted)
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)
    return run


def node_metrics(cpu):
    usage = {"cpu": cpu, "memory": "1Gi"}
    return [raw_object("metrics.k8s.io/v1beta1", "NodeMetrics", name, namespace=None, usage=usage) for name in NODES]


def pod_metrics(cpu):
    containers = [{"usage": {"cpu": cpu, "memory": "1Gi"}}]
    return [raw_object("metrics.k8s.io/v1beta1", "PodMetrics", f"web-{at}", containers=containers) for at in range(3)]


def dump(path, *objects):
    listed = raw_dump(objects)
    content = (yaml.safe_dump(listed) if path.endswith("yaml") else json.dumps(listed)).encode()
    Path(path).parent.mkdir(exist_ok=True)
    Path(path).write_bytes(gzip.compress(content) if path.endswith("gz") else content)
    return path.partition("/")[0]


@pytest.mark.slow
@pytest.mark.parametrize("path", ["dump.json", "dump.yaml", "dump.json.gz", "folder/all.json"])
@pytest.mark.parametrize("metrics", [node_metrics, pod_metrics])
@pytest.mark.parametrize(("cpu", "emptied"), [("100m", 1), ("3", 0)])
def test_saved_metrics_count(agreed, path, metrics, cpu, emptied):
    found = agreed(dump(path, *map(raw_node, NODES), *raw_server(nodes=NODES), *metrics(cpu)))

    assert (found["basis"], len(found["nodes"])) == ("load", emptied)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("saved", "basis", "emptied"),
    [
        ({"cluster": cluster_of(pods={"web": {"scheduler_name": "default-scheduler"}})}, "requests", 1),
        ({"use": {"cpu": dict.fromkeys(THREE.pods, 1.7)}}, "load", 0),
        ({"standings": {name: replace(one, scores={"cpu": 0.85}) for name, one in SCORED.items()}}, "load", 0),
        (
            {
                "standings": SCORED,
                "deviations": {"cpu": {"uid-web-0": (1.8,) * HISTORY_POINTS}},
                "use": {"cpu": dict.fromkeys(THREE.pods, 0.2)},
            },
            "load",
            0,
        ),
    ],
    ids=["partly enrolled", "only use", "only scores", "history"],
)
def test_all_of_a_snapshot_counts(agreed, saved, basis, emptied):
    write_snapshot(Snapshot(**saved | {"cluster": opted_in(saved.get("cluster", THREE))}), Path("saved.json"))
    Path("listed.yaml").write_text('preset: recommended-v2\nenforce: ["*"]')

    found = agreed("saved.json", "--policy listed.yaml")

    assert (found["basis"], len(found["nodes"])) == (basis, emptied)


@pytest.mark.slow
def test_without_a_policy_both_go_by_the_shipped_preset(agreed):
    file = dump("dump.json", *map(raw_node, NODES), *raw_server(nodes=NODES, namespace="monitoring"))

    found = agreed(file)

    assert found["pins"] == agreed(file, "--policy recommended-v2")["pins"] != []
    assert "the preset recommended-v2" in found["notes"][0]


@pytest.mark.slow
def test_a_snapshot_whose_signals_failed_goes_by_requests(agreed, cluster):
    cluster.install(QUICK_START)
    bayplan("snapshot save saved.json")

    assert agreed("saved.json")["basis"] == "requests"


@pytest.mark.usefixtures("cluster")
def test_nodes_that_are_only_inferred_cannot_go():
    dump("pods.json", *raw_server(nodes=NODES), *raw_server("dns", namespace="kube-system"))

    assert "The input has no nodes" in bayplan("plan solve --consolidate pods.json").stdout
    assert answer("assess pods.json")["consolidation"] is None


@pytest.mark.slow
@pytest.mark.parametrize("options", ["", "--policy recommended-v2", "--policy policy.yaml"])
@pytest.mark.parametrize("installed", [False, True])
def test_a_live_cluster_goes_by_its_load(agreed, cluster, installed, options):
    if installed:
        cluster.run_services(QUICK_START)
    else:
        lists = {"nodes": node_metrics("1"), "pods": []}
        cluster.answers = {
            f"metrics.k8s.io/v1beta1/{name}": Reply(body={"metadata": {}, "items": items})
            for name, items in lists.items()
        }

    assert agreed(options=options)["basis"] == "load"


@pytest.mark.slow
def test_records_that_the_user_may_not_read_pin_nothing(agreed, cluster):
    cluster.run_services(QUICK_START)
    before = {pin["rail"] for pin in agreed()["pins"]}
    cluster.answers["evictionrecords"] = Reply(status=403)

    assert {pin["rail"] for pin in agreed()["pins"]} <= before
    assert "warning: recent moves: " in bayplan("plan solve --consolidate --live").stderr
