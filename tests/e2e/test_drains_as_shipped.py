"""Drains as the guide installs and removes them, with every container's own command, rights and certificate."""

import contextlib
import json

import pytest

from controlplane.api import ApiRefusedError
from controlplane.nodes.machine import execute
from controlplane.observer import is_active_pod
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from policies.values.drains import PROBE_POD
from policies.values.workload_kinds import DEPLOYMENT
from sources.kube.holds import holds_path
from tests.e2e.hosting.cluster import MEMORY_HOT, SHOP, hosted_cluster
from tests.e2e.hosting.installation import Installation
from tests.e2e.hosting.ways import write_values
from tests.e2e.scenes import is_ready
from tests.manifests import FILES, NAMESPACE
from tests.nodes.guide import DRAIN, REGISTRY, Checkout, apply_command, command, namespace_command, section
from tests.samples import sections_in, steps_in
from tests.upgrade_page import DRAINS_OFF, UNINSTALL, WITH_ARGO_CD, commands

pytestmark = [pytest.mark.together, pytest.mark.timeout(600)]

PODS = f"/api/v1/namespaces/{SHOP}/pods"
CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
CONFIGURATION = f"{CONFIGURATIONS}/bayplan-drains"
SECRET = f"/api/v1/namespaces/{NAMESPACE}/secrets/bayplan-webhook-tls"
WEBHOOKS = "app.kubernetes.io/component=webhook"
INSTALL = (
    f"helm upgrade --install bayplan deploy/chart -n {NAMESPACE} --create-namespace --set image.registry={REGISTRY}"
    " --set layout=descheduler"
)
ENFORCE = f"{INSTALL} --set 'enforce={{{SHOP}}}'"


@pytest.fixture(scope="module")
def cluster(binaries):
    with hosted_cluster(binaries) as started, started.shop():
        # Killed processes give nothing back, so the removal must.
        started.kubelets.grace_seconds = 0
        for words in (
            "serviceaccount kured",
            "role kured --verb=create --resource=pods/eviction",
            f"rolebinding kured --role=kured --serviceaccount={SHOP}:kured",
        ):
            started.plane.kubectl("-n", SHOP, "create", *words.split())
        yield started


@pytest.fixture
def installation(cluster, tmp_path):
    cluster.kubelets.sandboxes.clear()
    yield Installation(cluster, Checkout(tmp_path, cluster.plane))
    cluster.plane.kubectl("-n", NAMESPACE, "delete", "leases", "--all")  # or the next leader would wait


def test_helm_installs_a_drain_leaves_no_gap_and_uninstalling_ends_a_hold(installation, subtests):
    installation.checkout.run(INSTALL, command("5.", "rollout status"))
    wait_for_probe(installation, "enforce is empty")
    assert findings(installation, "error", "warning", "unchecked") == []

    with keeping_certificates(installation.api):
        installation.checkout.run(f"{ENFORCE} --server-side=true")
    assert len(installation.cluster.kubelets.running("webhook")) == 2
    installation.wait_for_policy()
    wait_for_probe(installation, "evictions are held")
    with subtests.test("the webhook may change only the caBundle and its path"):
        check_admission_policy(installation.cluster.plane)
    with subtests.test("the replicas are on different nodes, and one may leave at a time"):
        check_budget(installation.api)
    with subtests.test("the descheduler's evictions are not sent"), connect(installation, "descheduler") as api:
        assert "not found" in evict(api, PROBE_POD, dryRun="All")
    with subtests.test("kubectl drain causes no downtime, and the dashboard shows it"), scraping(installation.cluster):
        check_drain(installation)
    with subtests.test("neither doctor nor a log has anything to say"):
        wait_for_cycle(installation)
        assert findings(installation, "error", "warning", "unchecked", "note") == []
        assert installation.warnings() == []
    with subtests.test("doctor finds a firewall"), firewall():
        (found,) = findings(installation, "error")
        assert "probably at a firewall" in found

    with removing_during_hold(installation):
        installation.checkout.run(UNINSTALL)


@pytest.mark.parametrize(
    "surges",
    [pytest.param(True, marks=pytest.mark.long_installation), False],
    ids=["the descheduler gives back", "a hook gives back"],
)
def test_helm_turns_drains_off_during_a_hold(installation, surges):
    apply = f"{ENFORCE} --set drains.replicas=1,descheduler.replicas=1,policy.eviction.surge.enabled={surges}"
    installation.checkout.run(apply)
    turning_off = steps_in(sections_in(section(DRAIN))["Turn it off"])[0]
    (installation.checkout.folder / "off.yaml").write_text(turning_off.text)

    with removing_during_hold(installation):
        installation.checkout.run(f"{apply} -f off.yaml")
        if surges:  # the descheduler keeps its right to patch pods
            installation.wait(lambda: not installation.api.items(PODS, labelSelector=DEPLOYMENT.mark), "the rollback")

    installation.checkout.run(UNINSTALL)


def test_the_move_of_a_timed_out_drain_completes_in_a_namespace_that_is_listed_only_for_drains(installation):
    api, cluster, checkout = installation.api, installation.cluster, installation.checkout
    (node,) = cluster.nodes_of(SHOP, "encoder")
    checkout.run(f"{INSTALL} --set 'drains.enforce={{{SHOP}}},drains.replicas=1,descheduler.replicas=1'")
    installation.wait_ready()
    wait_for_probe(installation, "evictions are held")

    with replacing_without_gap(api, "encoder"):
        with no_pod_starts(cluster):
            code, printed = checkout.attempt(f"kubectl drain {node} --pod-selector=app=encoder --timeout=1s")
        assert (code, "a replacement starts first" in printed) == (1, True)
        installation.wait(lambda: api.items(holds_path(NAMESPACE))[0]["status"]["phase"] == "Done", "the move to end")

    cluster.plane.kubectl("uncordon", node)
    checkout.run(UNINSTALL)


def test_the_last_replica_does_not_block_a_drain_of_every_node(installation):
    kubectl, every_node = installation.cluster.plane.kubectl, "--selector=kubernetes.io/hostname"
    installation.checkout.run(f"{ENFORCE} --set policy.eviction.readyFor=1s")
    installation.wait_ready()
    installation.cluster.kubelets.keeps_probing = True
    try:
        kubectl("drain", every_node, f"--pod-selector={WEBHOOKS}", "--timeout=60s")

        pods = installation.api.items(f"/api/v1/namespaces/{NAMESPACE}/pods", labelSelector=WEBHOOKS)
        assert {pod["spec"].get("nodeName") for pod in pods} == {None}
    finally:
        installation.cluster.kubelets.keeps_probing = False
        kubectl("uncordon", every_node)
        installation.checkout.run(UNINSTALL)


@pytest.mark.long_installation
def test_drains_are_turned_off_without_helm_during_a_hold(installation):
    checkout = installation.checkout
    write_values(checkout, "layout: descheduler", f"enforce: [{SHOP}]")
    checkout.render()
    checkout.run(namespace_command(), apply_command())
    installation.wait_ready()
    with keeping_certificates(installation.api):
        checkout.run(apply_command())

    with removing_during_hold(installation):
        checkout.run(*commands(DRAINS_OFF), "kubectl delete -f bayplan.yaml --ignore-not-found")


@pytest.mark.long_installation
def test_removal_without_hooks_as_under_argo_cd_ends_a_hold(installation):
    checkout = installation.checkout
    steps = commands(WITH_ARGO_CD)
    stand_ins = {steps[0]: "true", "argocd app delete bayplan": "kubectl delete -f app.yaml --ignore-not-found"}
    checkout.attempt(f"kubectl create namespace {NAMESPACE}")
    checkout.run(f"{ENFORCE.replace('upgrade --install', 'template')} --set hooks.cleanUp=false > app.yaml")
    checkout.run("kubectl apply -f app.yaml")

    with removing_during_hold(installation):
        checkout.run(*(stand_ins.get(one, one) for one in steps))


def connect(installation, service):
    plane = installation.cluster.plane
    return plane.connect(plane.service_account_token(NAMESPACE, f"bayplan-{service}"))


def findings(installation, *severities):
    return [one["seen"] for one in installation.ask("doctor")[1]["findings"] if one["severity"] in severities]


def refusal(api, *request, **options):
    try:
        api.call(*request, **options)
    except ApiRefusedError as error:
        return error.body
    return ""


def evict(api, name, **query):
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
    return refusal(api, "POST", f"{PODS}/{name}/eviction", eviction, **query)


def wait_for_cycle(installation):
    """A drain needs no cycle, so it can end before the first one under a new policy."""

    def has_run():
        found = findings(installation, "error", "warning", "note")
        return not any("last run used policy" in one or "policy has just changed" in one for one in found)

    wait_until(has_run, "a cycle under the new policy", timeout=180, interval=2)


def wait_for_probe(installation, state):
    def is_answered():
        return all(state in evict(installation.api, PROBE_POD, dryRun="All") for _ in range(10))

    installation.wait(is_answered, f"the probe to say {state!r}")


@contextlib.contextmanager
def keeping_certificates(api):
    """Check that the block leaves them alone. The generation would show a caBundle or path that was put back."""
    before = api.get(SECRET)["data"], api.get(CONFIGURATION)["metadata"]["generation"]
    yield
    assert (api.get(SECRET)["data"], api.get(CONFIGURATION)["metadata"]["generation"]) == before


@contextlib.contextmanager
def firewall():
    """Drop the API server's packets to the webhook, within the cluster's own network namespace."""
    rule = "OUTPUT -p tcp --dport 10250 -j DROP"
    execute(f"iptables -w -A {rule}".split())
    try:
        yield
    finally:
        execute(f"iptables -w -D {rule}".split())


@contextlib.contextmanager
def scraping(cluster):
    """Check that the dashboard's panels of drains have data after the block."""
    ports = {"webhook": 8080, "descheduler": 8889}
    jobs = [
        scrape(pod.name, f"{pod.address}:{ports[name]}") for name in ports for pod in cluster.kubelets.running(name)
    ]
    panels = json.loads((FILES / "monitoring/dashboard.json").read_text())["panels"]
    queries = [one["targets"][0]["expr"] for one in panels if one["title"].startswith("Drains")]
    assert queries
    with PrometheusProcess(cluster.plane.run, jobs, interval="1s") as prometheus:
        yield
        wait_until(lambda: all(map(prometheus.query, queries)), "data in every panel")


def check_budget(api):
    pods = api.items(f"/api/v1/namespaces/{NAMESPACE}/pods", labelSelector=WEBHOOKS)
    budget = api.get(f"/apis/policy/v1/namespaces/{NAMESPACE}/poddisruptionbudgets/bayplan-webhook")
    assert (len({pod["spec"]["nodeName"] for pod in pods}), budget["status"]["disruptionsAllowed"]) == (2, 1)


def check_admission_policy(plane):
    (entry,) = plane.admin.get(CONFIGURATION)["webhooks"]
    client = entry["clientConfig"]
    changes = (
        {"failurePolicy": "Fail"},
        {"namespaceSelector": {}},
        {"matchConditions": None},
        {"rules": [entry["rules"][0] | {"resources": ["pods"]}]},
        {"clientConfig": client | {"service": client["service"] | {"name": "other"}}},
    )
    patches = (
        *({"webhooks": [entry | change]} for change in changes),
        {"webhooks": [entry, entry | {"name": "other.bayplan.dev"}]},
        {"webhooks": None},
        {"metadata": {"finalizers": ["example.org/keep"]}},
    )
    how = {"content_type": "application/merge-patch+json", "dryRun": "All"}
    with plane.connect(plane.service_account_token(NAMESPACE, "bayplan-webhook")) as api:
        for patch in patches:
            assert "may change only the caBundle" in refusal(api, "PATCH", CONFIGURATION, patch, **how), patch
        renewal = {"webhooks": [entry | {"clientConfig": client | {"caBundle": "Y2E="}}]}
        assert refusal(api, "PATCH", CONFIGURATION, renewal, **how) == ""


def check_drain(installation):
    # Bayplan's own pods may be there too, and are killed here; they would take their metrics with them.
    line = command(DRAIN, "kubectl drain node-3").replace("node-3", MEMORY_HOT) + " --pod-selector=app --timeout=2m"

    with replacing_without_gap(installation.api, "thumbnails"):
        assert "a replacement starts first" in installation.checkout.run(line)


@contextlib.contextmanager
def replacing_without_gap(api, app):
    """Check that the block replaces a single replica, and that one of the two pods serves at all times."""
    single = {"labelSelector": f"app={app}"}
    before = api.get(PODS, **single)

    yield

    (old,) = before["items"]
    serving = {old["metadata"]["name"]: True}
    for event in api.watch(PODS, seconds=1, resourceVersion=before["metadata"]["resourceVersion"], **single):
        serving[event["object"]["metadata"]["name"]] = is_active_pod(event["object"]) and is_ready(event["object"])
        assert any(serving.values())
    assert [*serving.values()] == [False, True]


@contextlib.contextmanager
def no_pod_starts(cluster):
    cluster.kubelets.slow_starts = True
    try:
        yield
    finally:
        cluster.kubelets.slow_starts = False


@contextlib.contextmanager
def removing_during_hold(installation):
    """Start a hold. The block must delete the configuration before the rest, and leave the pod as it was."""
    api, cluster = installation.api, installation.cluster
    ((old, node),) = ((pod["metadata"], pod["spec"]["nodeName"]) for pod in cluster.pods(SHOP, "encoder"))
    wait_for_probe(installation, "evictions are held")
    # As kured, whose hold outlasts 90 s without a retry. On an open node, Bayplan does not finish the move.
    with no_pod_starts(cluster), cluster.plane.connect(cluster.plane.service_account_token(SHOP, "kured")) as kured:
        cluster.plane.kubectl("cordon", node)
        assert "a replacement starts first" in evict(kured, old["name"])
        cluster.plane.kubectl("uncordon", node)
    installation.wait(lambda: sum(map(is_ready, cluster.pods(SHOP, "encoder"))) == 2, "the replacement")
    others = (f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments", "/apis/rbac.authorization.k8s.io/v1/clusterroles")
    versions = {path: api.get(path)["metadata"]["resourceVersion"] for path in (CONFIGURATIONS, *others)}

    yield

    def first_deletion(path):
        with contextlib.closing(api.watch(path, seconds=5, resourceVersion=versions[path])) as events:
            return next(int(one["object"]["metadata"]["resourceVersion"]) for one in events if one["type"] == "DELETED")

    assert min(versions, key=first_deletion) == CONFIGURATIONS
    assert (api.items(CONFIGURATIONS), api.items(PODS, labelSelector=DEPLOYMENT.mark)) == ([], [])
    installation.wait(lambda: len(cluster.pods(SHOP, "encoder")) == 1, "the replacement to go")
    (left,) = (pod["metadata"] for pod in cluster.pods(SHOP, "encoder"))
    assert (left["name"], left["ownerReferences"]) == (old["name"], old["ownerReferences"])
