"""Two clusters or two dates are never added up, and the pieces of one cluster are."""

import json

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from sources.kube.decode.fields import rfc3339
from sources.snapshots.reading import SnapshotErrors, read_kubectl_files, read_snapshot
from tests.builders import NOW
from tests.raw import raw_namespace, raw_node, raw_workload
from tests.sources.snapshots.kubectl_output import NODES, OBJECTS, PODS, WORKLOAD, listed, read

DAY = 86400
SYSTEM = raw_namespace("kube-system")
SPREAD = raw_workload("web", nodes=("n1", "n2") * 3)[2:]


def changed(objects, old, new):
    return json.loads(json.dumps(objects).replace(old, new))


def beating(name, at):
    ready = {"type": "Ready", "status": "True", "lastHeartbeatTime": rfc3339(at)}
    return raw_node(name, patch={"status": {"conditions": [ready]}})


def read_folder(folder, *files, whole=False):
    for at, one in enumerate(files):
        (folder / f"{at}.json").write_text(json.dumps(listed(one) if isinstance(one, list) else one))
    return read_snapshot(folder, whole=whole)


@pytest.mark.parametrize(
    ("first", "second", "found"),
    [
        ([*OBJECTS, SYSTEM], [*OBJECTS, changed(SYSTEM, "uid-", "x")], "clusters: Namespace kube-system has two UIDs"),
        (WORKLOAD, changed(WORKLOAD, "uid-", "x"), "clusters: .* has two UIDs"),
        ([beating("n1", NOW), *PODS], [beating("n3", NOW + DAY), beating("n4", NOW)], "dates: the nodes' heartbeats"),
        (OBJECTS, [raw_node("m1"), *raw_workload("api", nodes=("m1",))], ".* has the node m1"),
        (SPREAD[:3], SPREAD[3:], ".* different pods of default/web"),
    ],
    ids=["kube-system", "controllers", "heartbeats", "nodes", "pods"],
)
def test_a_mixture_is_refused_with_its_files(first, second, found, tmp_path):
    message = f"expected one cluster at one time, got two {found}"

    with pytest.raises(SnapshotErrors, match=rf"0\.json.*1\.json: {message}.*pass only the files of one"):
        read_folder(tmp_path, first, second)
    with pytest.raises(SnapshotErrors, match=f"saved: {message}.*a file of its own"):
        read(tmp_path, json.dumps(listed(first)) + json.dumps(listed(second)))
    (tmp_path / "1.json").write_text(yaml.safe_dump_all(second))
    with pytest.raises(SnapshotErrors, match=message):
        read_snapshot(tmp_path)


@pytest.mark.parametrize(
    "files",
    [
        ([*NODES, *SPREAD], [*NODES, *SPREAD]),
        (NODES[:1], NODES[1:], SPREAD),
        (NODES, SPREAD[::2], SPREAD[1::2]),
        (NODES, listed(SPREAD[:3]) | {"metadata": {"continue": "x"}}, SPREAD[3:]),
        (NODES, SPREAD[:5], SPREAD[1:]),
        (beating("n1", NOW - DAY), beating("n2", NOW), SPREAD, *SPREAD),
    ],
    ids=["a copy", "by pool", "by node", "by page", "a pod was replaced", "by object, with a wrong clock"],
)
def test_the_pieces_of_one_cluster_are_joined(files, tmp_path):
    snapshot = read_folder(tmp_path, *files)

    assert (len(snapshot.cluster.nodes), len(snapshot.cluster.pods), snapshot.missing_nodes) == (2, 6, ())


@pytest.mark.slow
@pytest.mark.parametrize("command", ["assess", "plan solve --no-curve", "explain node n1 --snapshot", "replay"])
def test_whole_joins_zones_that_look_like_two_clusters(command, tmp_path, tmp_path_factory):
    with pytest.raises(SnapshotErrors, match="--whole if they are pieces of one"):
        read_folder(tmp_path, [NODES[0], *SPREAD[::2]], [NODES[1], *SPREAD[1::2]])

    policy = tmp_path_factory.mktemp("policy") / "policy.yaml"
    policy.write_text("apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nsignals: {source: none}\n")

    result = CliRunner().invoke(main, [*command.split(), str(tmp_path), "--whole", f"--policy={policy}", "-ojson"])

    assert result.exit_code == 0, result.output
    assert "the files are added up" in result.output


def test_whole_never_joins_what_is_certainly_two_clusters(tmp_path):
    with pytest.raises(SnapshotErrors, match=r"pass only the files of one$"):
        read_folder(tmp_path, [*OBJECTS, SYSTEM], [changed(SYSTEM, "uid-", "x")], whole=True)


def test_savings_are_not_known_with_pods_of_a_later_day(tmp_path):
    nodes = [beating(name, NOW - 9 * DAY) for name in ("n1", "n2")]
    assert read_folder(tmp_path, nodes, PODS, whole=True).partial is None

    cost = json.loads(CliRunner().invoke(main, ["assess", str(tmp_path), "-ojson"]).stdout)["summary"]["cost"]

    assert cost.startswith("Savings are not known, because the pods seem to have been saved")


def test_use_of_another_day_is_left_out_although_one_clock_is_wrong(tmp_path):
    kind = {"apiVersion": "metrics.k8s.io/v1beta1", "kind": "NodeMetrics"}
    new, old = (kind | {"timestamp": rfc3339(at)} for at in (NOW, NOW - DAY))

    snapshot = read_folder(tmp_path, [beating("n1", NOW), beating("n2", NOW + DAY)], [new], [old])

    assert "left out 1 reading" in snapshot.lacks["two dates"]
    for whole, kept in ((False, [new]), (True, [new, old])):
        assert read_kubectl_files([tmp_path], whole=whole)[1]["NodeMetrics.metrics.k8s.io"] == kept


def test_nodes_that_were_left_out_are_named(tmp_path):
    assert read_folder(tmp_path, NODES[:1], PODS).missing_nodes == ("n2",)
