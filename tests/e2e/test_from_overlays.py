"""What `helm template` prints updates an installation from release 0.3.0's Kustomize overlays in place."""

import base64
import itertools
import json
import re
import shutil
import subprocess

import pytest

from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.waiting import wait_until
from launching.cluster_objects import RECORDS
from policies.values.evictions import EvictionRecord
from sources.kube.custom_resources import encode_record
from tests import upgrade_page
from tests.e2e.charts import NEW_READS, RELEASE, by_identity, installed_policy
from tests.e2e.components import is_allowed
from tests.manifests import NAMESPACE, identity
from tests.nodes import guide
from tests.samples import samples_in, sections_in

LEFT_OVER = "Remove what the chart no longer renders"
APPLY = (guide.namespace_command(), guide.apply_command())
OVERLAYS = {
    "webhook": "recommended-v2",
    "control-plane-host": "recommended-v2-control-plane-host",
    "service": "recommended-v2-service",
}
NAMESPACES = ("shop", "blog", "default", "kube-system", NAMESPACE)
CERTIFICATE = base64.b64encode(b"as a webhook has written it").decode()
RECORD = EvictionRecord(
    name="moved", pod_uid="moved", pod="web-0", namespace="shop", node="n1", rule="buoyancy", reason="overload", at=0
)
_YAML = re.compile(r"(?s)```yaml\n(.*?)```")
_OWN = f"/api/v1/namespaces/{NAMESPACE}"
_RULES_REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews"


@pytest.fixture
def plane(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(controllers=False, kwok=False)) as started:
        for name in ("shop", "blog"):
            started.admin.create("/api/v1/namespaces", {"metadata": {"name": name}})
        yield started


@pytest.mark.parametrize(
    ("layout", "tool"),
    [
        ("webhook", "kubectl"),
        pytest.param("control-plane-host", "kubectl", marks=pytest.mark.long_installation),
        pytest.param("service", "kubectl", marks=pytest.mark.long_installation),
        pytest.param("webhook", "kustomization", marks=pytest.mark.long_installation),
    ],
)
def test_rendered_chart_updates_the_overlay_in_place_and_narrows_its_rights(plane, tmp_path, layout, tool):
    checkout, released = guide.Checkout(tmp_path, plane), install_release(plane, tmp_path / "released", layout)
    shutil.copy(tmp_path / "released/policy.yaml", tmp_path)
    use_installation(plane, released)
    before, rights, record = live(plane, released), rights_by_account(plane), plane.admin.get(f"{RECORDS}/moved")
    assert may_evict_in(plane) == set(NAMESPACES)

    checkout.run(
        *(
            one.replace("layout: webhook", f"layout: {layout}")
            for one in upgrade_page.commands(upgrade_page.FROM_OVERLAYS)
        )
    )
    if layout == "control-plane-host":
        checkout.edit("deploy/recipes/namespace.yaml", ": restricted", ": privileged")
    checkout.render()
    printed = checkout.run(*APPLY) if tool == "kubectl" else apply_kustomization(checkout)

    after, rendered = live(plane, released), by_identity((tmp_path / "bayplan.yaml").read_text())
    assert "Warning" not in printed
    assert {key: uid_of(raw) for key, raw in after.items()} == {key: uid_of(raw) for key, raw in before.items()}
    assert certificates_in(after) == certificates_in(before) != []
    assert plane.admin.get(f"{RECORDS}/moved") == record
    assert installed_policy(after).policy == installed_policy(before).policy
    assert "emptyDir" not in json.dumps([raw.get("spec") for raw in after.values() if raw["apiVersion"] == "apps/v1"])
    assert all(is_inert(after[key]) for key in before.keys() - rendered.keys())
    wait_until(lambda: may_evict_in(plane) == {"shop"}, "the narrower right", seen=lambda: may_evict_in(plane))
    gained = {(key[0], *right) for key, now in rights_by_account(plane).items() for right in now - rights[key]}
    assert gained <= {(*read[:3], verb, "*") for read in NEW_READS for verb in ("list", "watch")}


@pytest.mark.long_installation
def test_what_the_overlay_had_and_the_policy_does_not_need_is_removed(plane, tmp_path):
    checkout, released = guide.Checkout(tmp_path, plane), install_release(plane, tmp_path / "released", "webhook")
    policy = (tmp_path / "released/policy.yaml").read_text()
    (tmp_path / "policy.yaml").write_text(policy.replace("enabled: true", "enabled: false").rstrip())
    (tmp_path / "previous.yaml").write_text(released)
    _, *removal = (one.command for one in samples_in(sections_in(guide.section(guide.TEMPLATE))[LEFT_OVER]))

    checkout.run(*upgrade_page.commands(upgrade_page.FROM_OVERLAYS))
    checkout.render()
    checkout.run(*APPLY, *removal)

    left = {*checkout.run("kubectl get -f previous.yaml --ignore-not-found -o name").split()}
    assert left - {*checkout.run("kubectl get -f bayplan.yaml -o name").split()} == {f"namespace/{NAMESPACE}"}
    assert "deployment.apps/bayplan-webhook" not in left
    assert "deletionTimestamp" not in plane.admin.get(_OWN)["metadata"]


def install_release(plane, folder, layout):
    """Apply the kustomization of the release's manual, acting in the shop, and return its manifests."""
    folder.mkdir()
    archive = subprocess.check_output(["git", "archive", RELEASE, "deploy", "docs/setup"], cwd=guide.ROOT)  # noqa: S607
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)  # noqa: S607
    overlay = f"deploy/overlays/{OVERLAYS[layout]}"
    section = (folder / "docs/setup/platforms.md").read_text().partition("## Install with Kustomize\n")[2]
    example = _YAML.search(section)[1].replace("REGISTRY", guide.REGISTRY)
    (folder / "kustomization.yaml").write_text(example.replace("deploy/overlays/recommended-v2", overlay))
    policy = (folder / overlay / "policy.yaml").read_text()
    (folder / "policy.yaml").write_text(policy.replace("\nenforce: []", "\nenforce: [shop]"))
    manifests = plane.kubectl("kustomize", str(folder))
    plane.kubectl("apply", "-f", "-", given=manifests)
    plane.wait_established()
    return manifests


def use_installation(plane, manifests):
    """Write what the running services would have: a record, and the webhooks' certificates."""
    plane.admin.create(RECORDS, encode_record(RECORD, NAMESPACE))
    for (kind, _, name), raw in by_identity(manifests).items():
        hooks = [{"name": one["name"], "clientConfig": {"caBundle": CERTIFICATE}} for one in raw.get("webhooks", ())]
        if hooks or kind == "Secret":
            patch = {"webhooks": hooks} if hooks else {"data": {"tls.crt": CERTIFICATE}}
            plane.kubectl("-n", NAMESPACE, "patch", kind, name, f"--patch={json.dumps(patch)}")


def apply_kustomization(checkout):
    """Apply the manual's kustomization, which lists the Namespace and the rendered chart."""
    (checkout.folder / "kustomization.yaml").write_text(_YAML.search(guide.section(guide.TEMPLATE))[1])
    return checkout.run(guide.command(guide.TEMPLATE, "apply -k"))


def live(plane, manifests):
    """Return the cluster's objects for some manifests. All must exist."""
    found = json.loads(plane.kubectl("get", "-f", "-", "-o", "json", given=manifests))["items"]
    return {identity(raw): raw for raw in found}


def uid_of(raw):
    return raw["metadata"]["uid"]


def certificates_in(objects):
    bundles = [one["clientConfig"]["caBundle"] for raw in objects.values() for one in raw.get("webhooks", ())]
    return bundles + [raw["data"] for raw in objects.values() if raw["kind"] == "Secret"]


def is_inert(raw):
    """Return whether an object grants nothing and runs nothing."""
    return raw["kind"] == "Namespace" or (raw["kind"] == "MutatingWebhookConfiguration" and "webhooks" not in raw)


def may_evict_in(plane):
    eviction = {"verb": "create", "resource": "pods", "subresource": "eviction"}
    return {name for name in NAMESPACES if is_allowed(plane, "bayplan-descheduler", namespace=name, **eviction)}


def rights_by_account(plane):
    """Return what RBAC lets each of Bayplan's accounts do in each namespace, as the API server reports it."""
    found = {}
    for account in (one["metadata"]["name"] for one in plane.admin.items(f"{_OWN}/serviceaccounts")):
        with plane.connect(plane.service_account_token(NAMESPACE, account)) as api:
            for namespace in NAMESPACES:
                rules = api.create(_RULES_REVIEWS, {"spec": {"namespace": namespace}})["status"]["resourceRules"]
                found[account, namespace] = {right for rule in rules for right in single_rights(rule)}
    return found


def single_rights(rule):
    return itertools.product(rule["apiGroups"], rule["resources"], rule["verbs"], rule.get("resourceNames", ["*"]))
