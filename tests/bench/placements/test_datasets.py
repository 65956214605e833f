"""Finding the public data sets, and reading ByteDance's format from a generated cluster."""

import json
import random

import pytest

from bench.placements import datasets, numa
from bench.placements.lab import Lab
from bench.placements.rows import real

FILE = "bytedance_vm_snapshots.json"
NUMA_CORES, MIB_PER_CORE = 44, 2048


def generate_cluster(hosts, *, first=0):
    """Return a cluster in ByteDance's format: hosts of two NUMA nodes, with VMs that run on one of them or on both."""
    rng, host_info, machines = random.Random(hosts), [], []
    for host in (f"pm_{number}" for number in range(first, first + hosts)):
        free = [NUMA_CORES, NUMA_CORES]
        for _ in range(4):
            cores, nodes = rng.choice([2, 4, 8]), rng.choice([[0], [1], [0, 1]])
            parts = [{"node": node, "cpu": cores, "mem_mb": float(cores * MIB_PER_CORE)} for node in nodes]
            machines.append({"instance_id": f"vm_{host}_{len(machines)}", "host_id": host, "numa": parts})
            for node in nodes:
                free[node] -= cores
        total = {"total_cpu": NUMA_CORES, "memory_huge_total_mb": float(NUMA_CORES * MIB_PER_CORE)}
        nodes = [
            {"node": node, "free_cpu": float(cores), "memory_huge_free_mb": float(cores * MIB_PER_CORE), **total}
            for node, cores in enumerate(free)
        ]
        host_info.append({"node_id": host, "numa": nodes})
    return {"host_info": host_info, "vm_instance": machines}


@pytest.fixture
def clusters(tmp_path, monkeypatch):
    clusters = [generate_cluster(5), generate_cluster(datasets.BYTEDANCE_SMALL, first=5)]
    (tmp_path / FILE).write_text(json.dumps({"cluster_list": clusters}))
    monkeypatch.setenv(datasets.VARIABLE, str(tmp_path))
    return clusters


def test_numa_benchmark_reads_all_clusters_of_a_file_as_one(clusters):
    hosts = [host for cluster in clusters for host in cluster["host_info"]]

    cluster = numa.load(datasets.file(FILE))

    assert (len(cluster.hosts), len(cluster.machines)) == (48, 4 * 48)
    assert cluster.free == {
        (host["node_id"], node["node"]): (node["free_cpu"], node["memory_huge_free_mb"])
        for host in hosts
        for node in host["numa"]
    }


@pytest.mark.usefixtures("clusters")
def test_cluster_is_chosen_by_its_size_and_filled_to_the_demand():
    cluster = datasets.load_bytedance(datasets.BYTEDANCE_SMALL)

    problem = datasets.bytedance_problem(cluster, demand=0.98, seed=1)

    assert [site.room for site in problem.sites] == [(88_000, 88 * MIB_PER_CORE * 2**20)] * 43
    assert sum(item.requests[0] for item in problem.items) / (43 * 88_000) == pytest.approx(0.98, abs=0.005)


def test_without_the_variable_no_folder_is_searched(monkeypatch):
    monkeypatch.delenv(datasets.VARIABLE, raising=False)

    with pytest.raises(datasets.Missing, match=r"BAYPLAN_DATA is not set.*github\.com/bytedance/.*_clear2\.json"):
        datasets.file(FILE)


def test_missing_file_is_reported_with_its_source(tmp_path, monkeypatch):
    monkeypatch.setenv(datasets.VARIABLE, str(tmp_path))

    with pytest.raises(datasets.Missing, match=r"openb_nodes\.csv not found in .*openb_node_list_all_node\.csv"):
        datasets.load_openb(whole=True)


def test_rows_of_real_clusters_are_skipped_without_data(monkeypatch):
    monkeypatch.delenv(datasets.VARIABLE, raising=False)
    lab = Lab()

    assert list(real.measure(lab)) == []
    assert "bytedance-43-98" in lab.skipped
