"""kubectl's output reads as the same snapshot however it was saved, and what is missing from it is named."""

import copy
import json
import threading

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from sources.snapshots.reading import SnapshotErrors, read_kubectl_files, read_snapshot
from tests.raw import raw_node, raw_pdb, raw_pod
from tests.sources.snapshots.kubectl_output import (
    LOGS,
    NODES,
    OBJECTS,
    PODS,
    listed,
    read,
    timeless,
    typed_lists,
)

WARNINGS = "Warning: v1 X is deprecated: use Y\nW0102 10:00:00.1  7 gcp.go:120] old plugin\nTo learn more, read on\n"
CLOSING = "Cluster info dumped to standard output\n"


@pytest.mark.parametrize(
    "content",
    [
        yaml.safe_dump(listed(OBJECTS)),
        yaml.safe_dump_all(OBJECTS),
        yaml.safe_dump(listed(NODES)) + yaml.safe_dump(listed(OBJECTS[2:])),
        json.dumps(listed(OBJECTS), indent=4).replace("\n", "\r\n").encode("utf-16"),
        json.dumps(listed([*OBJECTS, {"kind": "Secret", "apiVersion": "v1", "note": "é"}]), ensure_ascii=False).encode(
            "cp1252"
        ),
        json.dumps(listed(OBJECTS)) + "\n" + json.dumps(listed(PODS)),
        f"\n{LOGS}".join(json.dumps(one, indent=4) for one in typed_lists().values()),
        f"# prod\n{WARNINGS}{json.dumps(listed(NODES), indent=4)}\n{WARNINGS}{json.dumps(listed(OBJECTS))}\n{CLOSING}",
        f"$ kubectl get all\n{WARNINGS}{yaml.safe_dump(listed(NODES))}{WARNINGS}{yaml.safe_dump(listed(OBJECTS))}",
        LOGS.join(map(yaml.safe_dump, typed_lists().values())) + CLOSING,
        "".join(map(yaml.safe_dump, OBJECTS)),
    ],
    ids=[
        "YAML",
        "documents",
        "appended YAML",
        "PowerShell",
        "a code page",
        "appended JSON",
        "a dump with logs",
        "JSON among messages",
        "YAML among messages",
        "a dump as YAML",
        "appended objects",
    ],
)
def test_every_way_of_saving_gives_the_same_cluster(content, tmp_path):
    clean = read(tmp_path, json.dumps(listed(OBJECTS)))

    assert (len(clean.cluster.workload_of), len(clean.cluster.pdbs), clean.lacks) == (3, 1, {})
    assert timeless(read(tmp_path, content)) == timeless(clean)


def test_a_dumps_folder_and_several_files_give_the_same_cluster(tmp_path):
    clean, folder = read(tmp_path, json.dumps(listed(OBJECTS))), tmp_path / "dump"
    (folder / "default/web-0").mkdir(parents=True)
    (folder / "default/web-0/logs.txt").write_text(LOGS)
    for kind, one in typed_lists().items():
        (folder / f"default/{kind}.json").write_text(json.dumps(one))

    assert timeless(read_snapshot(folder)) == timeless(clean)
    assert timeless(read_kubectl_files([*folder.glob("default/*.json"), tmp_path / "saved"])[0]) == timeless(clean)


def test_a_table_beside_other_files_is_refused(tmp_path):
    (tmp_path / "pods").write_text(json.dumps(listed(OBJECTS)))
    (tmp_path / "budgets").write_text("NAME   MIN AVAILABLE\nweb    1\n")

    with pytest.raises(SnapshotErrors, match="budgets: expected Kubernetes objects, as from"):
        read_kubectl_files([*tmp_path.iterdir()])


def test_from_pods_alone_the_rest_is_inferred_and_named(tmp_path):
    pods = copy.deepcopy(PODS)
    for pod in pods:
        pod["metadata"]["labels"]["pod-template-hash"] = "rs"
    snapshot = read(tmp_path, json.dumps(listed(pods)))

    (ref,) = set(snapshot.cluster.workload_of.values())
    workload = snapshot.cluster.workloads[ref]
    assert (workload.ref.kind, workload.ref.name, workload.wanted, workload.rollout) == ("Deployment", "web", 3, None)
    assert [*snapshot.lacks] == ["nodes", "deployments, replicasets", "poddisruptionbudgets", "services"]


@pytest.mark.parametrize(
    "command",
    ["explain node n1 --snapshot", "plan solve", "replay --policy recommended-v2"],
    ids=lambda one: one.split()[0],
)
@pytest.mark.expects_blind("this query was not recorded")
def test_every_command_that_reads_a_snapshot_takes_it_and_says_what_it_lacks(command, tmp_path, monkeypatch):
    monkeypatch.setattr("sources.recordings.reading.SNAPSHOT_DURATION", 15.0)
    for module in ("trials.commands", "plan.solve"):
        monkeypatch.setattr(f"bayplan.{module}.stop_on_signals", threading.Event)
    (tmp_path / "pods.json").write_text(json.dumps(listed([*NODES, *PODS])))

    result = CliRunner().invoke(main, [*command.split(), str(tmp_path)], catch_exceptions=False)

    assert result.exit_code == 0
    assert "poddisruptionbudgets: none in the files" in result.output


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (json.dumps(listed(OBJECTS), indent=1)[:-900], r"saved: line \d+: the file ends in the middle of an object"),
        (json.dumps(listed([raw_pdb()])), "expected pods or nodes, got PodDisruptionBudget.policy; save them with"),
        (json.dumps(listed([])), "expected pods or nodes, got no objects"),
        ('{"kind": "Status", "apiVersion": "v1", "message": "forbidden"}', "error of the API server: forbidden"),
        (
            "apiVersion: v1\nkind: Pod\nmetadata: {name: a}",
            "Pod a: it has no status; expected the object as the API server",
        ),
        ("apiVersion: v1\nitems: 3", "expected a list in the items"),
        (f'{WARNINGS}{json.dumps(listed(NODES))}\n{LOGS}{{\n "a": ?\n}}', "line 9: invalid JSON"),
        ("apiVersion: v1\nitems: []\nkind: List\n" * 3 + f"{LOGS}a: b: c\n", "line 13: invalid YAML"),
        ("apiVersion: v1\nitems:\n- kind: Pod\n  metadata:\n    na", "line 5: the file ends in the middle of a list"),
        (f"{json.dumps(listed(NODES))}\n{LOGS[:60]}", "line 2: the file ends in the log"),
        (json.dumps(raw_pod(patch={"spec": {"containers": "***"}})), r"web-0: spec.containers: expected a list, got"),
        (
            json.dumps(raw_node(patch={"status": {"allocatable": {"cpu": "***"}}})),
            "Node n1: status.allocatable.cpu: invalid quantity",
        ),
        (json.dumps([raw_node("***", uid=uid) for uid in "ab"]), "several nodes are named"),
        (json.dumps(PODS[0]).replace('"web-rs"', "7"), r"ownerReferences\[0\].name: expected a string, got 7"),
    ],
    ids=[
        "cut off",
        "no pods",
        "empty",
        "an error",
        "a manifest",
        "no list",
        "after logs",
        "after lists",
        "cut YAML",
        "a cut log",
        "a type",
        "a value",
        "a name",
        "an owner",
    ],
)
def test_what_is_unusable_is_refused_with_its_cause(content, message, tmp_path):
    with pytest.raises(SnapshotErrors, match=message):
        read(tmp_path, content)
