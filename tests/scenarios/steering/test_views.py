"""The commands and the page's process beside the real services, where only the descheduler can read the signals."""

import json
import threading
from contextlib import nullcontext
from http.client import HTTPConnection

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.cluster.schedulers import GKE_SCHEDULER
from descheduler.process.probes import ProbeCallbacks, ProbeServer
from policies.values.steering import GATE, STEERED_TO
from sources.kube.api import NotFound
from sources.kube.extender_proxy import AdminPage
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot
from tests.bayplan.explain.commands import Api
from tests.bayplan.status.installation import listed
from tests.builders import make_cluster, make_node, make_pod
from tests.pages import served
from tests.raw import raw_pod
from tests.scenarios.steering.page_process import service_pod, start_page
from tests.scenarios.steering.site import SteeredSite, policy_text

OBSERVING = {"enforce": []}


def connect(monkeypatch, site, **changes):
    """Let the commands reach a site. Its Prometheus is behind a Service that they may not use."""
    api, process = Api(), site.cluster.descheduler.process
    api.server = site.server
    api.server.put(service_pod("descheduler"), service_pod("steering"))
    api.answers |= {"/version": {}, "cronjobs": listed(), "metrics.k8s.io": NotFound(404)}
    api.answers["/services/"] = api.answers.pop("services")
    api.answers["configmaps"] = {"data": {"policy.yaml": policy_text(**changes)}}
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    monkeypatch.setattr("bayplan.status.reading.has_leader", lambda *_: True)
    monkeypatch.setattr("bayplan.status.reading.get_page", lambda *_: AdminPage(200, b"ok\n"))
    monkeypatch.setattr(
        "bayplan.cluster.signals.get_page",
        lambda *_, **__: AdminPage(200, json.dumps(process.describe_nodes()).encode()),
    )
    for module in ("status.command", "explain.command", "assess.command", "plan.solve", "cluster.access"):
        monkeypatch.setattr(f"bayplan.{module}.cluster_connection", lambda _: nullcontext(api))


def run(*words):
    result = CliRunner().invoke(main, [*map(str, words)], catch_exceptions=False)
    assert result.exit_code == 0, result.output
    return " ".join(result.output.split())


@pytest.fixture(scope="module")
def observed():
    site = SteeredSite().overload().start(**OBSERVING)
    site.run_until(site.records)
    yield site
    site.cluster.close()


@pytest.fixture
def hot(observed, monkeypatch):
    connect(monkeypatch, observed, **OBSERVING)
    return observed


@pytest.mark.usefixtures("hot")
@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("status", "Overloaded nodes: 1 of 3"),
        ("status -owide", "steering observe steering.by: a replacement gets a preferred node; enrolled now: none"),
        ("assess", "1 node is overloaded now"),
        ("explain node hot", "Bayplan moves no pod to it, but the scheduler may place new ones"),
        ("explain workload shop/web -owide", "not choose its replacement's node: out of scope: shop is not in enforce"),
        ("plan solve --live --consolidate", "using the load that Bayplan's services measured"),
    ],
)
def test_command_needs_and_claims_no_extender(command, expected):
    text = run(*command.split())

    assert expected in text
    assert not any(word in text for word in ("extender", "bayplan-scheduler", "Bayplan's filter", "Could not read"))


@pytest.mark.slow
def test_saved_snapshot_is_explained_without_verdicts(hot, tmp_path):
    (policy := tmp_path / "policy.yaml").write_text(policy_text(plan={"trigger": "off"}))
    run("snapshot", "save", saved := tmp_path / "saved.json")
    pod = f"shop/{hot.pods('web')[0]['metadata']['name']}"

    found = json.loads(run("explain", "pod", pod, "--snapshot", saved, "--policy", policy, "-ojson"))

    assert (found["placement"], found["steering"]["whyNot"], found["eviction"]["destination"]) == (None, None, "calm")
    assert "needs a plan.trigger other than off" in run("plan", "solve", saved, "--policy", policy, "--solver=repaired")


def test_masking_keeps_gkes_scheduler_and_where_a_pod_was_steered():
    pod = make_pod(node="n1", scheduler_name=GKE_SCHEDULER, annotations={STEERED_TO: "n1"})

    (masked,) = mask(Snapshot(cluster=make_cluster([make_node("n1")], [pod])), salt="s").cluster.pods.values()

    assert masked.scheduler_name == GKE_SCHEDULER
    assert masked.annotations[STEERED_TO] == masked.node != "n1"


@pytest.mark.slow
def test_explain_follows_a_move_and_says_what_keeps_the_next_from_being_steered(site, monkeypatch):
    site.overload().start().run_until(site.finished)
    connect(monkeypatch, site)
    explain = "explain", "pod", f"shop/{site.steered()[0]['metadata']['name']}"

    assert "Bayplan chose calm for it, and it was scheduled there if Bayplan moved it" in run(*explain, "-owide")
    assert "its replacement would prefer the checked node" in run(*explain, "-owide")
    site.kill_webhooks()
    site.run(10)
    assert "would not choose its replacement's node: no live replica" in run(*explain)
    gated = {"metadata": {"annotations": {STEERED_TO: "calm"}}, "spec": {"schedulingGates": [{"name": GATE}]}}
    site.server.put(raw_pod("new", node=None, patch=gated))
    assert "run `bayplan give-back`" in run("explain", "pod", "default/new")


def test_enrolment_points_to_the_pause(site, monkeypatch):
    site.server.put(service_pod("steering"))
    monkeypatch.setattr("bayplan.controls.enrolment._SETTLE_SECONDS", 0)
    monkeypatch.setattr("bayplan.controls.enrolment.cluster_connection", lambda _: nullcontext(site.server))

    assert "to stop its moves, run `bayplan pause`" in run("enrolment", "stop")


def test_policy_check_promises_no_refusals_and_no_enrolment(tmp_path):
    (policy := tmp_path / "policy.yaml").write_text(policy_text(steering={"gates": True}))

    text = run("policy", "check", policy)

    assert all(words in text for words in ("none: the webhook only adds", "What may act, in shop", "and a gate"))
    assert not any(words in text for words in ("enrol", "delete pods"))


def test_descheduler_gives_only_fresh_scores_and_only_on_loopback(observed):
    process, stop = observed.cluster.descheduler.process, threading.Event()
    pages = ProbeCallbacks(metrics=bytes, readiness=process.readiness, nodes=process.describe_nodes)
    server = ProbeServer(pages, host="127.0.0.1", port=0, private_diagnostics=True)

    def ask(host):
        connection = HTTPConnection("127.0.0.1", server.port)
        connection.request("GET", "/nodes", headers={"Host": host})
        with connection.getresponse() as response:
            return response.status, len(json.load(response).get("nodes", ()))

    (thread := threading.Thread(target=server.run, args=(stop,))).start()
    try:
        assert [ask("localhost"), ask("pod.invalid")] == [(200, 3), (403, 0)]
    finally:
        stop.set()
        thread.join()
    scored = process._cycle.scored
    assert scored.describe(now=scored.at + 600) == {"error": "its last cycle was 600 s ago"}


@pytest.mark.slow
def test_pages_process_is_ready_with_rights_to_read_alone(site):
    service = start_page(site.overload().start())

    with served(service.admin):
        assert [*service.readiness.lacking(), *service.readiness.remarks()] == []
    assert len(service.nodes()["nodes"]) == 3
