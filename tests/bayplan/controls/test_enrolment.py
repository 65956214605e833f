"""`bayplan enrolment`, and what `doctor`, `explain` and snapshots make of enrolment."""

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.controls import enrolment as command
from bayplan.installation.reader import InstallationReader
from policies.values.enrolment import ENROLLED, NONE_LISTED
from simulator.kube.objects import merged
from sources.kube.decode.fields import rfc3339
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.bayplan.explain.commands import explain
from tests.bayplan.fake_installation import FakeInstallation
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.manifests import NAMESPACE, component
from tests.raw import raw_lease, raw_namespace, raw_object, raw_workload
from tests.sources.http_fake import serve
from tests.sources.kube.connections import kubeconfig
from tests.stored.running import Cluster

SWITCH = raw_object("bayplan.dev/v1alpha1", "Enrolment", "enrolment", namespace=NAMESPACE) | {
    "spec": {"enabled": True},
    "status": {"working": True},
}


class Enrolled(FakeInstallation):
    """An installation in which enrolment works, with pods of the default scheduler in a listed namespace."""

    def __init__(self):
        super().__init__(scope={"enrolment": True}, enforce=["default"])
        self.objects = [raw for raw in self.objects if not raw["metadata"]["name"].startswith("web")]
        self.objects += raw_workload(nodes=["n1"] * 3, scheduler_name="default-scheduler")
        del self.named("ReplicaSet", "web-rs")["spec"]["template"]["spec"]["schedulerName"]
        lease = raw_lease("bayplan-scheduler", namespace=NAMESPACE, renewTime=rfc3339(NOW), leaseDurationSeconds=15)
        self.objects = [lease, *self.objects, *component("enrolment"), merged(SWITCH, {})]
        self.objects.append(raw_namespace("default"))

    def drop(self, kind):
        """Remove all objects of a kind."""
        self.objects = [raw for raw in self.objects if raw["kind"] != kind]

    def request(self, method, path, **options):
        """Answer as the fake does, which forms every plural with an s."""
        return super().request(method, path.replace("policies", "policys"), **options)


def test_doctor_finds_nothing_where_enrolment_works():
    assert Enrolled().report("scope", "eviction").startswith("No problems found.")
    assert "enrolments" not in Enrolled().report("rights")


@pytest.mark.parametrize(
    ("fault", "expected"),
    [
        (lambda it: it.drop("MutatingAdmissionPolicyBinding"), "fix: write `enabled: true` under `enrolment`"),
        (lambda it: it.drop("Lease"), "bayplan-scheduler does not renew its Lease"),
        (lambda it: it.drop("Enrolment"), "note [scope] default is in enforce, but the desch"),
        (lambda it: it.named("Enrolment", "enrolment").update(status={"message": NONE_LISTED}), "note [scope]"),
        (lambda it: it.named("Enrolment", "enrolment").update(status={"message": "no effect"}), "error [scope]"),
        (lambda it: it.named("Enrolment", "enrolment").update(spec={"stopped": True}), "fix: bayplan enrolment start"),
        (lambda it: it.drop("Namespace"), "enforce: the namespace default does not exist"),
        (lambda it: it.drop("ClusterRoleBinding"), "delete pods"),
    ],
)
def test_doctor_says_what_keeps_enrolment_from_working(fault, expected):
    installation = Enrolled()
    fault(installation)

    assert expected in installation.report("scope", "eviction", "rights")


def test_doctor_says_what_to_do_without_the_api(monkeypatch):

    installation, real = Enrolled(), InstallationReader.find
    monkeypatch.setattr(
        InstallationReader, "find", lambda self, path: None if "mutatingadmission" in path else real(self, path)
    )

    assert "upgrade to Kubernetes 1.36; until then set `schedulerName" in installation.report("scope")


def test_a_masked_snapshot_keeps_enrolment_for_explain(tmp_path, monkeypatch):
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "none"))
    pod = make_pod(namespace="shop", scheduler_name="default-scheduler")
    cluster = make_cluster([make_node()], [pod], enrolled=frozenset({"shop"}))
    masked = mask(Snapshot(cluster=cluster), salt="s")
    write_snapshot(masked, tmp_path / "saved")
    (tmp_path / "policy").write_text("{preset: recommended-v2, enforce: ['*']}")
    (name,) = map(str, masked.cluster.pods.values())

    text = explain("pod", name, f"--snapshot={tmp_path / 'saved'}", f"--policy={tmp_path / 'policy'}")

    assert "is placed by bayplan-scheduler, now default-scheduler" in text
    assert "out of scope" not in text


def test_stop_recreates_waiting_pods_and_start_undoes_it(tmp_path, monkeypatch):
    monkeypatch.setattr(command, "_SETTLE_SECONDS", 0)
    with serve(Cluster()) as cluster:
        server, config = cluster.server, str(kubeconfig(tmp_path, cluster.url))
        objects = raw_workload("late", nodes=["n1", None], scheduler_name="bayplan-scheduler")
        marked = {"metadata": {"labels": {ENROLLED: "true"}}}
        server.put(SWITCH, *(merged(raw, marked) if raw["kind"] == "Pod" else raw for raw in objects))

        def run(verb):
            result = CliRunner().invoke(main, ["enrolment", verb, "--kubeconfig", config])
            assert result.exit_code == 0, result.output
            return result.output, server.find("enrolments", "enrolment", NAMESPACE)["spec"]["stopped"]

        output, stopped = run("stop")

        assert stopped
        assert output.splitlines()[1:] == [
            "default/late-1: deleted, to be recreated",
            "No enrolled pods are waiting for a node",
        ]
        assert run("start")[1] is False
