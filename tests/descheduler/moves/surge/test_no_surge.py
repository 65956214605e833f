"""A single replica stays if its own manifests rule a surge out. An Event and `bayplan explain` say why."""

import json

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from simulator.kube.objects import merged
from tests.descheduler.surging import pods, single
from tests.raw import raw_pdb
from tests.sources.http_fake import serve
from tests.sources.kube.connections import kubeconfig
from tests.stored.running import Cluster

pytestmark = pytest.mark.slow
HASH = "pod-template-hash"
POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
signals: {source: none}
enforce: ["*"]
eviction: {surge: {enabled: true}}
"""


def annotated(annotations):
    return single(spec={"template": {"metadata": {"annotations": annotations}}})


def as_stateful_set():
    site = single(statefulSetsForLoad="always")
    deployment = site.server.find("deployments", "web")
    site.server.remove("deployments", "web")
    site.clock.advance(60)
    site.place = lambda _: "n1"
    head = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "web", "namespace": "default"}}
    site.server.put(head | {"spec": deployment["spec"]})
    site.clock.advance(3600)
    return site


def paused():
    site = single()
    site.edit("deployments", "web", {"spec": {"paused": True}})
    return site


def without_a_probe():
    container = {"name": "main", "resources": {"requests": {"cpu": "100m"}}}
    return single(spec={"template": {"spec": {"containers": [container]}}})


def with_a_budget_for_its_revision():
    site = single()
    (pod,) = pods(site)
    selector = {"matchLabels": {HASH: pod["metadata"]["labels"][HASH]}}
    budget = raw_pdb(allowed=None, spec={"selector": selector})
    site.server.put(merged(budget, {"spec": {"minAvailable": None, "maxUnavailable": 1}}))
    return site


# What depends on other objects or on a controller's status is in tests/e2e/surge_cases.py.
REFUSALS = {
    "stateful_set": (as_stateful_set, "is not a Deployment"),
    "recreate": (lambda: single(spec={"strategy": {"type": "Recreate"}}), "Recreate"),
    "no_surge": (
        lambda: single(spec={"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}}),
        "maxSurge",
    ),
    "paused": (paused, "paused"),
    "no_probe": (without_a_probe, "readiness"),
    "budget": (with_a_budget_for_its_revision, HASH),
    "pod_group": (lambda: annotated({"scheduling.k8s.io/group-name": "gang"}), "gang"),
    "opted_out": (lambda: annotated({"bayplan.dev/surge": "false"}), "bayplan.dev/surge"),
}


@pytest.mark.parametrize("case", REFUSALS)
def test_the_event_names_the_reason_and_nothing_is_written(case):
    new_site, reason = REFUSALS[case]
    site = new_site()
    (pod,) = pods(site)

    site.process("descheduler").run()

    assert reason in dict(site.events("EvictionRefused"))[f"Pod/{pod['metadata']['name']}"]
    writes = [call for call in site.server.calls if call.method != "GET" and "dryRun" not in call.query]
    assert {call.resource for call in writes} <= {"events", "leases", "deschedulerreports"}
    assert site.records() == {}


@pytest.mark.parametrize("case", REFUSALS)
def test_explain_names_the_reason(case, tmp_path):
    new_site, reason = REFUSALS[case]
    site = new_site()
    (pod,) = pods(site)
    policy = tmp_path / "policy.yaml"
    policy.write_text(POLICY)
    api = Cluster()
    api.server = site.server

    with serve(api):
        options = [f"--kubeconfig={kubeconfig(tmp_path, api.url)}", f"--policy={policy}", "--output=json"]
        result = CliRunner().invoke(main, ["explain", "pod", f"default/{pod['metadata']['name']}", *options])

    assert reason in json.loads(result.stdout)["eviction"]["surge"]["whyNot"]
