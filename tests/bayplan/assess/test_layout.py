"""`bayplan assess` chooses a layout, and its policy, commands and promises match that."""

import json

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.cluster.schedulers import GKE_SCHEDULER
from policies.model.loading import load
from tests.bayplan.assess.clusters import NODES, listed
from tests.bayplan.assess.objects import STATIC, WAITING, workload
from tests.builders import NOW
from tests.raw import raw_node
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig

WEB = workload(cpu=2000)
AKS = raw_node("n4", labels={"kubernetes.azure.com/kubelet-serving-ca": "cluster"})


@pytest.fixture
def assess(tmp_path):
    def run(version, objects, *options):
        with serve(HttpFake()) as server:
            server.script("/version", Reply(body={"gitVersion": version}))
            for group, kind in (("api", "Node"), ("api", "Pod"), ("apis/apps", "ReplicaSet")):
                items = [one for one in (*NODES, *objects) if one["kind"] == kind]
                server.script(f"/{group}/v1/{kind.lower()}s", Reply(body={"metadata": {}, "items": items}))
            words = ["assess", f"--kubeconfig={kubeconfig(tmp_path, server.url)}", *options]
            return CliRunner().invoke(main, words, catch_exceptions=False).stdout

    return run


@pytest.fixture
def assess_file(tmp_path, monkeypatch):
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)

    def run(objects, *options):
        (file := tmp_path / "saved.json").write_text(listed(objects))
        return json.loads(CliRunner().invoke(main, ["assess", str(file), "-ojson", *options]).stdout)

    return run


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "objects", "layout", "why"),
    [
        ("v1.36.1-eks-3abbec1", [*WEB, *WAITING], "webhook", "EKS manages the scheduler"),
        ("v1.33.4", [*WEB, AKS], "webhook", "AKS manages the scheduler"),
        ("v1.32.3-eks-1", [*WEB, *WAITING, STATIC], "control-plane-host", "static pod"),
        ("v1.36.0", [*workload(scheduler="packer"), STATIC], "webhook", "most pods use packer"),
        ("v1.36.0+k3s1", [*WEB, *WAITING], "webhook", "no kube-scheduler was found"),
        ("v1.36.0", workload(scheduler="bayplan-scheduler"), "base", "already use"),
        ("v1.36.0", [*WEB, *WAITING, *workload("other", "packer")], "webhook", "no kube-scheduler was found"),
    ],
)
def test_policy_and_commands_match_the_chosen_layout(assess, version, objects, layout, why):
    found = json.loads(assess(version, objects, "-ojson"))

    policy, commands = load(found["policy"], file="p").policy, "\n".join(found["next"])
    assert (found["layout"]["name"], found["layout"]["kubernetes"]) == (layout, version)
    assert why in found["layout"]["why"]
    assert yaml.safe_load(found["values"])["layout"] == layout
    assert ("call the extender" in commands) == bool(found["schedulerConfiguration"]) == ("host" in layout)
    assert policy.plan.makes_room
    assert ("looks for room for 1 pod" in found["policy"]) == (WAITING[0] in objects)
    written, has_packer = yaml.safe_load(found["policy"]), "packer" in str(found["schedulers"])
    assert "steering" not in written
    assert written.get("scope") == ({"schedulerNames": {"add": ["packer"]}} if has_packer else None)


def test_the_screen_names_gkes_scheduler_and_what_the_webhook_does_not_do(assess):
    text = assess("v1.35.1-gke.100", [*workload(scheduler=GKE_SCHEDULER, cpu=2000), *WAITING])

    assert f"Kubernetes v1.35.1-gke.100. Schedulers: {GKE_SCHEDULER} (3 pods), default-scheduler (1 pod)\n" in text
    assert "would also keep new pods off overloaded nodes, and reserve room for the pods that wait now" in text
    assert f"GKE gave 3 pods the scheduler {GKE_SCHEDULER}, which defeats enrolment in the layout base" in text


def test_no_label_is_advised_where_it_would_do_nothing(assess):
    text = assess("v1.34.2", WEB, "--layout=base")

    assert "label namespace" not in text
    assert all(one in text for one in ("needs Kubernetes 1.36", "the same room", "assess --layout base"))


@pytest.mark.parametrize(("nodes", "gates"), [(100, False), (101, True)])
def test_gates_are_only_mentioned_where_the_scheduler_samples_nodes(assess_file, nodes, gates):
    found = assess_file([raw_node(f"n{at}") for at in range(nodes)])

    assert "gates" not in found["policy"]
    assert "gates" not in found["values"]
    assert ("`steering: {gates: true}`" in " ".join(found["layout"]["warnings"])) == gates


@pytest.mark.parametrize(("layout", "said"), [("descheduler", "need another layout"), ("base", "version is unknown")])
def test_what_a_layout_may_not_do_is_said(assess_file, layout, said):
    assert said in assess_file(NODES, f"--layout={layout}")["layout"]["warnings"][0]


@pytest.mark.parametrize(("layout", "movable"), [("webhook", 3), ("base", 0)])
def test_only_pods_that_the_layout_serves_are_said_to_move(assess_file, layout, movable):
    found = assess_file([*NODES, *workload(scheduler=GKE_SCHEDULER)], f"--layout={layout}")

    assert found["mobility"]["movable"] == movable
