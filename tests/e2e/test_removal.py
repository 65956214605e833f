"""No pod stays detached, however Bayplan is removed. A stopped drain and a rule have each detached one."""

import contextlib

import pytest
import yaml

from controlplane import objects
from controlplane.api import ApiRefusedError
from controlplane.waiting import wait_until
from policies.values.drains import PROBE_POD
from policies.values.workload_kinds import DEPLOYMENT
from tests.e2e.hosting.cluster import SHOP, TAINTED, WARM, hosted_cluster
from tests.e2e.hosting.installation import Installation
from tests.manifests import NAMESPACE
from tests.nodes.guide import REGISTRY, Checkout
from tests.upgrade_page import UNINSTALL, WITH_KUSTOMIZE, command

pytestmark = [pytest.mark.together, pytest.mark.timeout(300), pytest.mark.expects_blind("could not be read")]

PODS = f"/api/v1/namespaces/{SHOP}/pods"
WORKLOADS = {(SHOP, "drained"): ([WARM], objects.PodShape()), (SHOP, "misplaced"): ([TAINTED], objects.PodShape())}
INSTALL = (
    f"helm install bayplan deploy/chart -n {NAMESPACE} --create-namespace --set image.registry={REGISTRY}"
    f" --set 'layout=descheduler,enforce={{{SHOP}}},drains.replicas=1,descheduler.replicas=1,hooks.checkPolicy=false'"
    " --set policy.eviction.misplacedFor=0s,policy.signals.step=5s"
)
MANIFEST = f"helm get manifest bayplan -n {NAMESPACE}"
WAVE = "argocd.argoproj.io/sync-wave"
WITHIN = 20  # seconds; the surges' deadlines are minutes away


def nightly(name, *commands):
    return pytest.param(commands, id=name, marks=pytest.mark.long_installation)


@pytest.fixture(scope="module")
def cluster(binaries):
    with hosted_cluster(binaries) as started:
        yield started


@pytest.fixture
def installation(cluster, tmp_path):
    cluster.wait_until_bare()
    with cluster.shop(workloads=WORKLOADS):
        cluster.kubelets.slow_starts = True
        cluster.plane.kubectl("cordon", WARM)  # or the rule's replacement may land there
        yield Installation(cluster, Checkout(tmp_path, cluster.plane))
        cluster.kubelets.slow_starts = False
        cluster.plane.kubectl("uncordon", WARM)


@pytest.mark.parametrize(
    "commands",
    [
        pytest.param(["kubectl delete crd -l app.kubernetes.io/name=bayplan"], id="the CRDs"),
        pytest.param([f"kubectl delete namespace {NAMESPACE} --wait=false"], id="the namespace"),
        nightly("scaled to zero", f"kubectl -n {NAMESPACE} scale deployment bayplan-descheduler --replicas=0"),
        nightly("Helm", UNINSTALL),
        nightly(
            "the descheduler before the rest",
            command(WITH_KUSTOMIZE, "bayplan-descheduler"),
            f"{MANIFEST} | kubectl delete -f - --ignore-not-found",
        ),
    ],
)
def test_the_workloads_are_left_as_they_were(installation, commands):
    with removing_during_surges(installation):
        installation.checkout.run(*commands)


@pytest.mark.long_installation
def test_deleting_by_sync_waves_as_argo_cd_does_leaves_them_too(installation):
    checkout = installation.checkout

    with removing_during_surges(installation):
        installed = [raw for raw in yaml.safe_load_all(checkout.run(MANIFEST)) if raw]
        for wave in ("0", "-1"):
            due = (raw for raw in installed if raw["metadata"].get("annotations", {}).get(WAVE, "0") == wave)
            (checkout.folder / "wave.yaml").write_text(yaml.safe_dump_all(due))
            checkout.run("kubectl delete -f wave.yaml --cascade=foreground --ignore-not-found")


@contextlib.contextmanager
def removing_during_surges(installation):
    """Install Bayplan, and have both pods detached. They must be back soon after the block."""
    api, checkout = installation.api, installation.checkout
    before = owners(api)
    checkout.run(INSTALL)
    installation.wait(lambda: holds_evictions(api), "the webhook")
    installation.wait(lambda: api.items(PODS, labelSelector=DEPLOYMENT.mark), "the rule's surge")
    checkout.attempt(f"kubectl drain {WARM} --pod-selector=app=drained --timeout=1s")
    installation.wait(lambda: len(owners(api)) == 2 * len(before), "both replacements")

    yield

    wait_until(lambda: owners(api) == before, "the pods to be back", timeout=WITHIN, seen=installation.log_tails)


def owners(api):
    """Return the owners of each pod that is not being deleted."""
    pods = (pod["metadata"] for pod in api.items(PODS))
    return {pod["name"]: pod["ownerReferences"] for pod in pods if "deletionTimestamp" not in pod}


def holds_evictions(api):
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": PROBE_POD}}
    with pytest.raises(ApiRefusedError) as refusal:
        api.call("POST", f"{PODS}/{PROBE_POD}/eviction", eviction, dryRun="All")
    return "evictions are held" in refusal.value.body
