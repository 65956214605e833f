"""Plans for pods with DRA devices, through the shipped services and commands."""

import json
import math
import sys
from contextlib import ExitStack, closing
from http import HTTPStatus

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from policies.feasibility.devices import selectors
from simulator.cluster import SimulatedCluster, deployment, node, service
from simulator.kube.faults import Fail
from simulator.kube.objects import KINDS, Failure
from sources.kube.listing import list_cluster
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.devices import (
    DRIVER,
    asking,
    claiming,
    raw_claim_template,
    raw_class,
    raw_slice,
    raw_taint_rule,
)

pytestmark = pytest.mark.slow
V2 = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\npreset: recommended-v2\nenforce: ['*']\n"
WEBHOOK = (
    "steering: {by: webhook, reserveDestination: true}\nscope: {schedulerNames: [default-scheduler], enrolment: off}\n"
)


def add(cluster, name, devices, *, on=None, **spec):
    spec = {"schedulerName": cluster.scheduler} | (claiming(name) if devices else {}) | spec
    raw = deployment(name, namespace="default", replicas=1, cores=1, spec=spec)
    raw["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 80}}
    cluster.server.put(raw_claim_template(name, devices), raw, service(name, namespace="default"))
    if on:
        cluster.server.bind(pods(cluster, name)[0]["metadata"]["name"], on, "default")


def pods(cluster, app):
    return [raw for raw in cluster.server.peek("pods") if raw["metadata"].get("labels", {}).get("app") == app]


def nodes_of(cluster, app):
    return [raw["spec"].get("nodeName") for raw in pods(cluster, app)]


def phases(cluster):
    return [raw["status"]["phase"] for raw in cluster.server.peek("placementplans")]


def first_step(cluster):
    return next(cluster.server.peek("placementplans"))["spec"]["entries"][0]


def no_plan(cluster):
    return " ".join(raw["message"] for raw in cluster.server.peek("events") if raw["reason"] == "NoPlan")


@pytest.fixture
def scattered():
    """Return a function that makes two nodes with two of four devices free, and a pod that wants four."""

    def make(policy=V2, *, wanted=None, before=lambda _: None):
        cluster = stack.enter_context(closing(SimulatedCluster()))
        cluster.scheduler = "default-scheduler" if WEBHOOK in policy else "bayplan-scheduler"
        cluster.server.put(node("n1"), node("n2"), raw_class(), raw_slice("n1"), raw_slice("n2"))
        add(cluster, "left", asking(2), on="n1")
        add(cluster, "right", asking(2), on="n2")
        before(cluster)
        cluster.clock.advance(900)
        cluster.install(policy)
        cluster.run(20)
        add(cluster, "large", wanted or asking(4))
        return cluster

    with ExitStack() as stack:
        yield make


@pytest.mark.parametrize(("layout", "count"), [("", 0), (WEBHOOK, 4)], ids=["all, held", "four, by the webhook"])
def test_a_pod_is_seated_by_a_surge(scattered, layout, count):
    cluster = scattered(V2 + layout, wanted=asking(count))

    cluster.run(120)

    assert phases(cluster) == ["Completed"], no_plan(cluster)
    assert nodes_of(cluster, "left") == nodes_of(cluster, "right") != nodes_of(cluster, "large") != [None]
    assert first_step(cluster)["surge"]


def test_the_extender_holds_the_devices_against_rivals_but_not_the_node(scattered):
    cluster = scattered()
    cluster.run(25)
    assert phases(cluster) == ["Evicting"]
    freed = first_step(cluster)["source"]

    add(cluster, "rival", asking(1, "device.driver != ''"))
    add(cluster, "plain", None, nodeSelector={"kubernetes.io/hostname": freed})
    cluster.run(5)
    assert (nodes_of(cluster, "rival"), nodes_of(cluster, "plain")) == ([None], [freed])

    cluster.run(90)
    assert (phases(cluster), nodes_of(cluster, "large")) == (["Completed"], [freed])


@pytest.mark.parametrize("layout", ["", WEBHOOK], ids=["held", "by the webhook"])
def test_a_plan_outlasts_a_pod_that_asks_for_the_same_devices_by_another_class(scattered, layout):
    cluster = scattered(V2 + layout)
    cluster.run(25)
    assert phases(cluster) == ["Evicting"]

    cluster.server.put(raw_class() | {"metadata": {"name": "any"}})
    add(cluster, "other", asking(1, driver="any"), nodeSelector={"pool": "none"})
    cluster.run(90)

    assert phases(cluster) == ["Completed"]


def test_no_pod_is_evicted_for_devices_that_have_failed_meanwhile(scattered):
    cluster = scattered()
    cluster.run(25)
    step = first_step(cluster)

    cluster.server.put(raw_taint_rule(pool=step["source"], device="gpu-3"))
    cluster.run(10)

    assert phases(cluster) == ["Aborted"]
    assert "deletionTimestamp" not in cluster.server.find("pods", step["pod"], "default")["metadata"]


@pytest.mark.parametrize(
    ("kind", "status"),
    [
        ("resourceslices", HTTPStatus.NOT_FOUND),
        ("resourceclaims", HTTPStatus.FORBIDDEN),
        ("devicetaintrules", HTTPStatus.BAD_GATEWAY),
    ],
)
def test_unreadable_devices_stop_nothing_else(scattered, kind, status):
    fault = Fail(Failure(status, status.phrase.replace(" ", ""), "no"))
    cluster = scattered(before=lambda it: it.server.faults.add(fault, path=f"*/{kind}", times=math.inf))

    cluster.run(25)

    assert phases(cluster) == []
    assert "no ResourceSlices and ResourceClaims were read" in no_plan(cluster)
    assert cluster.descheduler._parts.watch.snapshot().unreadable == list_cluster(cluster.server).unreadable == {}


def test_the_event_says_why_there_is_no_plan(scattered):
    cluster = scattered(wanted=asking(4) | {"constraints": [{"matchAttribute": "a.example.com/root"}]})

    cluster.run(25)

    assert phases(cluster) == []
    assert "uses matchAttribute" in no_plan(cluster)


def test_without_the_library_for_selectors_no_pod_moves_and_the_event_says_what_to_install(scattered, monkeypatch):
    def uninstall(_):
        monkeypatch.setitem(sys.modules, "cel_expr_python", None)
        for name in ("_environment", "_compile"):  # without their caches
            monkeypatch.setattr(selectors, name, getattr(selectors, name).__wrapped__)

    cluster = scattered(before=uninstall)

    cluster.run(25)

    assert phases(cluster) == []
    assert (nodes_of(cluster, "left"), nodes_of(cluster, "right")) == (["n1"], ["n2"])
    assert "pipx inject bayplan 'cel-expr-python>=0.1.4'" in no_plan(cluster)


@pytest.mark.parametrize("form", ["dump", "snapshot", "masked"])
def test_commands_plan_from_a_file(scattered, tmp_path, form):
    cluster, file, policy = scattered(V2.replace("['*']", "[]")), tmp_path / "saved.json", tmp_path / "v2.yaml"
    cluster.run(3)
    policy.write_text(V2)
    snapshot = Snapshot(cluster=list_cluster(cluster.server))
    write_snapshot(mask(snapshot, salt="salt") if form == "masked" else snapshot, file)
    if form == "dump":
        items = [raw for plural in sorted({one.plural for one in KINDS}) for raw in cluster.server.peek(plural)]
        file.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))

    result = CliRunner().invoke(main, ["plan", "solve", str(file), "--policy", str(policy), "--no-curve", "-o", "json"])

    assert [one["action"] for one in json.loads(result.stdout)["plan"]] == ["move", "place"], result.output
    assert (DRIVER in file.read_text()) == (form != "masked")


@pytest.mark.expects_blind("this query was not recorded")  # a snapshot has no metrics
def test_a_replay_makes_the_same_room(scattered, tmp_path):
    cluster, file = scattered(), tmp_path / "saved.json"
    write_snapshot(Snapshot(cluster=list_cluster(cluster.server)), file)

    result = CliRunner().invoke(main, ["replay", str(file), "--policy", "recommended-v2", "--enforce", "-o", "json"])

    totals = json.loads(result.stdout)["runs"][0]["totals"]
    assert (totals["completedPlans"], totals["pendingAtEnd"]) == (1, 0), result.output


def test_explain_tells_that_a_pod_moves_only_for_another(scattered, tmp_path):
    cluster, file = scattered(), tmp_path / "saved.json"
    write_snapshot(Snapshot(cluster=list_cluster(cluster.server)), file)
    pod = f"default/{pods(cluster, 'left')[0]['metadata']['name']}"

    result = CliRunner().invoke(main, ["explain", "pod", pod, "--snapshot", str(file), "--policy", "recommended-v2"])

    assert "it moves only for a waiting pod" in " ".join(result.output.split())


@pytest.mark.expects_blind("only 0% of 0 Ready nodes")  # the cluster is empty
def test_a_cluster_without_classes_is_not_asked_for_devices():
    with closing(SimulatedCluster()) as cluster:
        cluster.install(V2)
        cluster.run(2)
        list_cluster(cluster.server)

        asked = {call.path.rpartition("/")[2] for call in cluster.server.calls if "resource.k8s.io" in call.path}
    assert asked == {"deviceclasses"}


def test_the_shipped_scenario_seats_its_pod():
    result = CliRunner().invoke(main, ["simulate", "scattered-gpus", "-o", "json"])

    runs = [one["totals"] for one in json.loads(result.stdout)["runs"]]
    assert [(one["completedPlans"], one["pendingAtEnd"]) for one in runs] == [(1, 0), (0, 1)]
