"""Each workload's row in an assessment says what really frees it and nothing that harms."""

import csv
import io
import json
import re
from dataclasses import replace
from pathlib import Path

import pytest

from bayplan.assess.export import as_csv
from policies.values.index import ClusterIndex
from policies.values.pods import MOVE_FOR_LOAD, NO_EVICT, SAFE_VOLUMES
from tests.bayplan.assess.clusters import Recorded, RolledOut, assessed
from tests.bayplan.assess.drawn_clusters import NODES, App, Site, assess
from tests.bayplan.assess.saved_workload import (
    CLAIM,
    MAIN,
    REDIS,
    WRITES,
    policy_with,
    row,
    run,
    save,
)
from tests.raw import raw_pdb

UNPROBED = {"name": "main", "image": "shop:1"}
RECREATE = {"type": "Recreate"}


@pytest.fixture(autouse=True)
def _in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def mounting(path, *, container=MAIN, more=()):
    mounts = {"volumeMounts": [{"name": "work", "mountPath": path}]}
    return {"containers": [container | mounts], "volumes": [{"name": "work", "emptyDir": {}}, *more]}


ROWS = {  # how it moves, what a drain does, part of the change, and why it is to be reviewed
    "a single replica": ({}, "surge", "gap", "its namespace in `enforce`", ""),
    "three without a probe": ({"spec": {"containers": [UNPROBED]}, "replicas": 3}, "surge", "no-gap", "", ""),
    "one without a probe": ({"spec": {"containers": [UNPROBED]}}, "surge", "gap", "in `enforce`", ""),
    "a pair with Recreate": ({"replicas": 2, "strategy": RECREATE}, "no", "no-gap", "run 3 or more replicas", ""),
    "scratch space": ({"spec": mounting("/work")}, "no", "gap", f'{SAFE_VOLUMES}: "work"', ""),
    "a cache": ({"spec": {"containers": [MAIN | REDIS]}}, "no", "gap", f"app {MOVE_FOR_LOAD}=true", "it runs redis"),
    "a writer": (
        {"spec": {"containers": [MAIN | WRITES], "volumes": [CLAIM]}},
        *("no", "gap", "if two copies may share it", "it can write to PVC data"),
    ),
    "claims not saved": (
        {"spec": {"volumes": [CLAIM]}, "kinds": "nodes pods deployments replicasets"},
        *("unknown", "gap", "", "it can write to PVC data"),
    ),
}


@pytest.mark.parametrize(("given", "moves", "drain", "change", "review"), ROWS.values(), ids=ROWS)
def test_a_row_says_how_it_moves_and_what_to_change(given, moves, drain, change, review):
    save(**given)

    found = row()

    assert (found["moves"], found["drain"], found["review"]) == (moves, drain, review)
    assert change in found["change"] if change else not found["change"]
    assert bool(found["why"]) == (moves != "surge")
    assert found["cpuMeanCores"] == ""  # not measured, which is not zero


LEFT_ALONE = {
    "Recreate": {"strategy": RECREATE},
    "no extra pod": {"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}},
    "a ReplicaSet of one": {"kind": "ReplicaSet", "replicas": 1},
    "a StatefulSet of one": {"kind": "StatefulSet", "replicas": 1, "opt_in": MOVE_FOR_LOAD},
    "a StatefulSet of two": {"kind": "StatefulSet", "replicas": 2},
    "a store on a claim": {"spec": {"containers": [MAIN | REDIS | WRITES], "volumes": [CLAIM]}},
    "data in an emptyDir": {"spec": mounting("/var/lib/app")},
    "opted out": {"labels": {"bayplan.dev/enroll": "false"}},
    "a veto": {"opt_in": NO_EVICT},
}


@pytest.mark.parametrize("given", LEFT_ALONE.values(), ids=LEFT_ALONE)
def test_nothing_is_advised_that_would_harm_or_not_suffice(given):
    save(**given)

    found = json.loads(printed := run("assess", "saved.json", "-ojson"))

    assert [one["moves"] for one in found["workloads"]] == ["no"]
    assert not re.search("To let it move|more replicas|two replicas|frees", printed)


@pytest.mark.parametrize(
    ("spec", "change"),
    [
        ({"containers": [MAIN | REDIS]}, "To let it move: if its data may be lost, run"),
        (mounting("/pg", container=MAIN | REDIS), "If its data matters, put it on a PersistentVolume"),
        (mounting("/srv/uploads"), "If its data matters, put it on a PersistentVolume"),
    ],
)
def test_a_drain_that_loses_data_is_not_called_prevented(spec, change):
    save(spec)

    found = json.loads(run("assess", "saved.json", "-ojson"))

    assert found["workloads"][0]["change"].startswith(change)
    assert found["workloads"][0]["drainWhy"].endswith("a new pod starts without its data")
    assert found["summary"]["upgrades"].endswith("Bayplan would not change that.")


@pytest.mark.parametrize(
    ("namespace", "spec", "helps"),
    [
        ("kube-system", {"priorityClassName": "system-cluster-critical"}, True),
        ("kube-system", {"tolerations": [{"operator": "Exists"}]}, False),
        ("kube-system", mounting("/srv/uploads"), False),
        ("bayplan-system", {}, False),
    ],
)
def test_the_list_of_drains_is_named_where_it_would_spare_an_add_on(namespace, spec, helps):
    save(spec)
    file = Path("saved.json")
    file.write_text(file.read_text().replace('"shop"', f'"{namespace}"'))

    found = json.loads(run("assess", "saved.json", "-ojson"))

    ending = "prevent that for 1 if drains.enforce names kube-system." if helps else "would not change that."
    assert found["summary"]["upgrades"].endswith(ending)
    assert ("`drains.enforce`" in found["workloads"][0]["change"]) == helps


def test_a_store_with_its_majority_on_one_node_is_not_called_safe():
    save({"containers": [MAIN | REDIS]}, kind="StatefulSet")
    assert row()["drain"] == "no-gap"

    file = Path("saved.json")
    file.write_text(file.read_text().replace('"nodeName": "n3"', '"nodeName": "n1"'))

    assert row()["drain"] == "unknown"


def test_a_policy_without_surges_is_told_to_enable_them():
    save()

    found = row(policy_with({"surge": {"enabled": False}}))

    assert found["change"] == "To let it move: set eviction.surge.enabled: true"


def test_an_owner_who_has_said_no_is_not_told_to_annotate():
    site = Site(NODES, [App("app", NODES, tag="latest", annotations={MOVE_FOR_LOAD: "false"})])

    (found,) = assess(site).workloads

    assert found.why == f'kept by floating image tags; its owner has chosen {MOVE_FOR_LOAD}: "false"'
    assert (found.change, found.otherwise) == ("", "Nothing to do: Bayplan leaves it in place")


def test_a_workload_that_only_its_node_accepts_says_so():
    save({"nodeSelector": {"kubernetes.io/hostname": "n1"}})

    assert row()["why"] == "no other node accepts it today"


@pytest.mark.parametrize("source", [Recorded, RolledOut])
def test_use_is_that_of_one_pod_over_the_past_with_the_pods_that_are_gone(source):
    batch, web = assessed(source()).workloads

    assert (batch.cpu.request, batch.cpu.peak, web.cpu.mean) == pytest.approx((0.1, 1.6, 0.2))
    assert batch.cpu.mean == pytest.approx(0.1 + 1.5 * 3 / 48, abs=0.01)
    assert web.memory.mean is None


def test_a_cell_stays_text():
    cells = {"=1+1": "'=1+1", " @x": "' @x", "a;-b": "a;'-b", "1e5": "'1e5", "dec-1": "'dec-1", "\t=x": r"\t=x"}
    cells |= {"1-mar": "'1-mar", "january-1": "'january-1", "1-market": "1-market"}
    cells |= {'a,"b"\n': r'a,"b"\n', "3scale": "3scale"}
    one, _ = assessed(Recorded()).workloads

    rows = csv.DictReader(io.StringIO(as_csv(replace(one, why=text) for text in cells)))

    assert [found["why"] for found in rows] == [*cells.values()]


def test_replicas_do_not_each_look_at_all_the_others(monkeypatch):
    calls, pods_in = [], ClusterIndex.pods_in
    monkeypatch.setattr(ClusterIndex, "pods_in", lambda *given: calls.append(1) or pods_in(*given))
    save(replicas=60)
    budget = {"currentHealthy": 60, "desiredHealthy": 60, "expectedPods": 60}
    pdb = raw_pdb(app="app", allowed=0, metadata={"namespace": "shop"}, status=budget)
    Path("pdb.json").write_text(json.dumps(pdb))

    found = row("pdb.json")

    assert (found["moves"], found["drain"], found["drainWithBayplan"]) == ("surge", "hangs", "surges")
    assert len(calls) < 30
