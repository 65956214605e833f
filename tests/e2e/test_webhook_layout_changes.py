"""Helm switches to the layout `webhook` and away from it, and its hooks really run. No pod is left waiting."""

import contextlib

import pytest

from controlplane import objects
from policies.values.steering import GATE, STEERED_TO
from tests.e2e.hosting.cluster import CPU_HOT, SHOP, hosted_cluster
from tests.e2e.hosting.installation import Installation
from tests.e2e.hosting.moves import carry_out_moves, pod_on
from tests.e2e.hosting.steered import PODS, Shop, gates_of
from tests.e2e.versions import ENROLMENT
from tests.manifests import NAMESPACE
from tests.nodes.guide import REGISTRY, Checkout
from tests.upgrade_page import UNINSTALL

pytestmark = [pytest.mark.together, pytest.mark.timeout(600)]

RELEASE = f"bayplan deploy/chart -n {NAMESPACE}"
INSTALL = f"helm upgrade --install {RELEASE} --create-namespace --set image.registry={REGISTRY},kubelets=unverified"
SWITCH = f"helm upgrade {RELEASE} --reset-then-reuse-values --set layout=webhook"
GATES_ON = "--set steering.gates=true"
GATES_OFF = "--set steering.gates=false"
CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"


@pytest.fixture(scope="module")
def cluster(binaries):
    with hosted_cluster(binaries) as started, started.shop():
        started.kubelets.grace_seconds = 0
        yield started


@pytest.fixture
def installation(cluster, tmp_path):
    return Installation(cluster, Checkout(tmp_path, cluster.plane))


def replicas(count):
    return "--set " + ",".join(f"{name}.replicas={count}" for name in ("descheduler", "extender", "steering", "drains"))


def test_hooks_lift_the_gates_of_a_dead_installation(installation):
    for change in (f"{SWITCH} {GATES_OFF}", UNINSTALL):
        installation.checkout.run(f"{INSTALL} {GATES_ON} {replicas(0)}")
        with leaving_no_gate(installation.api):
            installation.checkout.run(change)


@pytest.mark.long_installation
@pytest.mark.needs(ENROLMENT)
def test_base_becomes_webhook_with_every_feature_and_base_again(installation):
    cluster, run = installation.cluster, installation.checkout.run

    def wait_for_scheduler(app, name):
        installation.wait(lambda: [one["spec"]["schedulerName"] for one in cluster.pods(SHOP, app)] == [name], name)

    def check_enrols(app):
        working = ["-n", "bayplan-system", "get", "enrolments", "-o", "jsonpath={..working}"]
        installation.wait(lambda: "true" in cluster.plane.kubectl(*working), "enrolment")
        cluster.deploy(SHOP, app, 1, objects.PodShape(node_selector={"pool": "none"}))
        wait_for_scheduler(app, "bayplan-scheduler")

    # Enrolment needs the list. The pause keeps the overloaded node's pod for the layout webhook to move.
    notes = run(f"{INSTALL} {replicas(1)} --set 'layout=base,enforce={{{SHOP}}},policy.eviction.paused=true'")
    assert "Two schedulers can give away the same room" in notes
    check_enrols("waiting")
    cluster.deploy(SHOP, "running", 1)
    installation.wait(lambda: any(cluster.nodes_of(SHOP, "running")), "the second scheduler to place a pod")

    more = "--set consolidation.enabled=true,policy.plan.consolidation.mode=observe"
    assert "bayplan-scheduler was removed" in run(f"{SWITCH} {GATES_ON} {more}")
    wait_for_scheduler("waiting", "default-scheduler")
    cluster.plane.kubectl("-n", SHOP, "delete", "deployment", "waiting")
    installation.wait_ready()
    before, leaving = Shop(cluster), {CPU_HOT: pod_on(cluster, CPU_HOT)}
    installation.upgrade(f"{SWITCH} --set policy.eviction.paused=false")
    carry_out_moves(installation, leaving)
    before.check_steered("encoder", gated=True)
    assert [one for one in installation.ask("doctor")[1]["findings"] if one["severity"] != "note"] == []
    (enrolled,) = cluster.pods(SHOP, "running")
    _, explained = installation.ask("explain", "pod", f"{SHOP}/{enrolled['metadata']['name']}")
    assert enrolled["spec"]["schedulerName"] == "bayplan-scheduler"
    assert "out of scope" not in str(explained["eviction"])

    run(f"{SWITCH} --set layout=base")
    assert installation.api.items(CONFIGURATIONS) == []
    check_enrols("again")


@contextlib.contextmanager
def leaving_no_gate(api):
    metadata = {"generateName": "gated-", "annotations": {STEERED_TO: CPU_HOT}}
    gates = [{"name": GATE}, {"name": "example.org/queue"}]
    spec = {"containers": [{"name": "app", "image": "app"}], "schedulingGates": gates}
    path = f"{PODS}/{api.create(PODS, {'metadata': metadata, 'spec': spec})['metadata']['name']}"
    yield
    assert gates_of(api.get(path)) == ["example.org/queue"]
    api.delete(path)
