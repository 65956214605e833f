"""The top users that the descheduler measures reach `status` and `explain node` through its report."""

from contextlib import closing, nullcontext

import pytest

from bayplan.cluster.live_sources import LiveSources
from descheduler.cycle.signals import CycleSignals
from descheduler.records.store import RecordList
from descheduler.reporting import reporter
from descheduler.reporting.reporter import MOST_NODES
from policies.model.loading import load
from sources.kube.api import NotFound
from sources.kube.decode.fields import rfc3339
from tests.bayplan.explain.commands import Api, explain
from tests.bayplan.status.installation import REPORT, listed, status
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.deploy.schemas import complaints, schema
from tests.descheduler.builders import result
from tests.raw import raw_node, raw_workload
from tests.sources.kubelet.fake import SHORT_POLICY, Cgroup, FakeKubelet, FakeKubelets


def last_run(**nodes):
    """Return the report's last run for kubelets with 4 cores, whose pods use the given cores."""
    pods = {node: {name: Cgroup(cores=cores) for name, cores in own.items()} for node, own in nodes.items()}
    kubelets = FakeKubelets(*(FakeKubelet(node, own) for node, own in pods.items()), now=NOW)
    cluster = make_cluster(map(make_node, nodes), [make_pod(name, node=node) for node in pods for name in pods[node]])
    asked = []
    with closing(kubelets.reader(lambda: asked[-1])) as reader:
        signals = CycleSignals(lambda _, some: asked.append(some) or reader, timed=lambda _: nullcontext())
        state = signals.evaluate(cluster, RecordList(records=(), now=NOW), load(SHORT_POLICY, file="policy.yaml"))
    assert kubelets.asked == dict.fromkeys(nodes, 1)
    return reporter.last_run(result(top_users=state.top_users))


@pytest.fixture
def api(monkeypatch):
    """Serve a cluster without metrics-server. Its node n1 is hot, but not saturated."""
    made, run = Api(), last_run(n1={"web-0": 0.5, "web-1": 2.5, "gone": 0.8})
    made.server.put(raw_node("n1"), *raw_workload("web", nodes=("n1", "n1")))
    made.answers |= {
        "/version": {},
        "cronjobs": listed(),
        "configmaps": {"data": {"policy.yaml": SHORT_POLICY}},
        "metrics.k8s.io": NotFound(404),
        "deschedulerreports": {"status": REPORT | {"updatedAt": rfc3339(NOW), "lastRun": run}},
    }
    row = {"node": "n1", "confidence": "full", "contested": "cpu", "congested": True, "unusable": None}
    row |= {"headroom": 0.05, "resources": {"cpu": {"score": 0.95, "assumed": 0}}}
    monkeypatch.setattr(LiveSources, "placement", lambda *_: {"nodes": [row]})
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    for command in ("status", "explain"):
        monkeypatch.setattr(f"bayplan.{command}.command.cluster_connection", lambda _: nullcontext(made))
    return made


def outputs():
    return status(), " ".join(explain("node", "n1").split())


def test_the_report_has_three_users_of_the_hottest_nodes_and_fits_its_schema():
    run = last_run(**{f"n{at}": {f"p{at}-{pod}": at / 100 + 0.8 + pod / 10 for pod in range(4)} for at in range(8)})

    expected = [(f"n{at}", f"default/p{at}-{pod}") for at in range(7, 7 - MOST_NODES, -1) for pod in (3, 2, 1)]
    assert [(one["node"], one["pod"]) for one in run["topUsers"]] == expected
    assert complaints({"status": {"lastRun": run}}, schema("deschedulerreports")) == []


def test_the_report_has_no_users_while_no_node_is_hot():
    assert "topUsers" not in last_run(n1={"web-0": 3.0})


@pytest.mark.usefixtures("api")
def test_a_bare_cluster_shows_the_reported_users_that_are_still_on_the_node():
    for text in outputs():
        assert "default/web-1 uses 2.5 CPU, requests 0.1" in text
        assert not any(words in text for words in ("default/gone", "as of", "metrics-server"))


def test_stale_users_are_shown_with_their_age(api):
    api.answers["deschedulerreports"]["status"]["lastRun"]["at"] = rfc3339(NOW - 600)

    assert all("uses 2.5 CPU, requests 0.1 (as of 10 min ago)" in text for text in outputs())


def test_usage_that_can_be_read_directly_comes_first(api):
    sample = {"metadata": {"namespace": "", "name": ""}, "timestamp": rfc3339(NOW)}
    api.answers["metrics.k8s.io"] = sample | {"containers": [{"usage": {"cpu": "1500m"}}]}

    assert all("default/web-1 uses 1.5 CPU" in text for text in outputs())


def test_a_crd_that_prunes_the_users_leaves_them_unknown(api):
    del api.answers["deschedulerreports"]["status"]["lastRun"]["topUsers"]

    assert all("metrics-server is not installed" in text for text in outputs())
