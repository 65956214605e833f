"""The commands of `bayplan assess` pass an API server that imitates a platform's obstacle, and plain ones do not.

Pod Security is `baseline` by default, as on Talos and AKS Automatic. No pod runs: each is created as a dry run.
"""

import contextlib
import json

import pytest
import yaml

from controlplane import objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.waiting import wait_until
from policies.model.loading import load
from tests.bayplan.assess.platforms import FARGATE, OPENSHIFT, aks_automatic
from tests.e2e.printed_commands import printed_commands
from tests.manifests import NAMESPACE
from tests.nodes.guide import Checkout
from tests.raw import raw_dump

pytestmark = [pytest.mark.together, pytest.mark.timeout(300)]

ADMISSION = """
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration:
    apiVersion: pod-security.admission.config.k8s.io/v1
    kind: PodSecurityConfiguration
    defaults: {enforce: baseline}
"""
OBSTACLE = """
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: obstacle}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: [v1], operations: [CREATE], resources: [KINDS]}]
  validations: [{expression: "EXPRESSION", message: "refused: KINDS"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: obstacle}
spec: {policyName: obstacle, validationActions: [Deny]}
"""
PROBED = "object.kind == 'Pod' && object.spec.containers.all(c, has(c.livenessProbe) && has(c.readinessProbe))"
PLATFORMS = {
    "AKS Automatic": (aks_automatic("v1.35.2"), "", "pods, mutatingwebhookconfigurations", PROBED),
    "OpenShift": (OPENSHIFT, "", "pods", "!has(object.spec.securityContext.runAsUser)"),
    "Fargate": (
        FARGATE,
        "--layout webhook",
        "pods",
        "object.spec.containers.all(c, c.?ports.orValue([]).all(p, p.containerPort != 10250))",
    ),
}


@pytest.fixture(scope="module")
def plane(binaries, tmp_path_factory):
    (file := tmp_path_factory.mktemp("admission") / "admission.yaml").write_text(ADMISSION)
    flags = (f"--admission-control-config-file={file}",)
    with ControlPlane(binaries, ControlPlaneOptions(controllers=False, kwok=False, apiserver_flags=flags)) as started:
        yield started


@pytest.fixture
def checkout(plane, tmp_path):
    yield (made := Checkout(tmp_path, plane))
    made.run(f"helm uninstall bayplan -n {NAMESPACE} --no-hooks --ignore-not-found --wait")
    made.attempt(f"kubectl label namespace {NAMESPACE} pod-security.kubernetes.io/enforce-")


@contextlib.contextmanager
def obstacle(plane, kinds, expression):
    text = OBSTACLE.replace("KINDS", kinds).replace("EXPRESSION", expression)
    plane.kubectl("create", "-f-", given=text)
    try:
        yield
    finally:
        plane.kubectl("delete", "-f-", given=text)


def refusals(checkout, manifest, namespace):
    """Return what the API server says against the pods and mutating webhooks of a manifest."""
    tried = []
    for raw in filter(None, yaml.load_all(manifest, yaml.CSafeLoader)):
        spec, named = raw.get("spec", {}), {"metadata": {"name": "tried"}}
        if template := spec.get("jobTemplate", {}).get("spec", spec).get("template"):
            tried.append({"apiVersion": "v1", "kind": "Pod", "spec": template["spec"]} | named)
        elif raw["kind"] == "MutatingWebhookConfiguration":
            tried.append(raw | named)
    (checkout.folder / "tried.yaml").write_text(yaml.safe_dump_all(tried))
    code, said = checkout.attempt(f"kubectl create --dry-run=server -n {namespace} -f tried.yaml")
    return said if code else ""


def plain(checkout, layout):
    return checkout.run(f"helm template deploy/chart -n {NAMESPACE} --kube-version 1.34.0 --set layout={layout}")


def install(plane, checkout, screen):
    """Run the printed commands, and return what is refused of the installation."""
    checkout.run(*printed_commands(screen))
    text = plane.admin.get(f"/api/v1/namespaces/{NAMESPACE}/configmaps/bayplan-policy")["data"]["policy.yaml"]
    assert not load(text, file="installed").policy.acts
    return refusals(checkout, checkout.run(f"helm get manifest bayplan -n {NAMESPACE}"), NAMESPACE)


@pytest.mark.parametrize("name", PLATFORMS)
def test_the_printed_commands_pass_the_obstacle(plane, checkout, name):
    saved, options, kinds, expression = PLATFORMS[name]
    (checkout.folder / "saved.json").write_text(json.dumps(raw_dump(saved)))

    with obstacle(plane, kinds, expression):
        screen, usual = checkout.run(f"bayplan assess saved.json {options}"), plain(checkout, "webhook")
        wait_until(lambda: f"refused: {kinds}" in refusals(checkout, usual, "default"), "the obstacle to hold")

        assert install(plane, checkout, screen) == ""


def test_on_talos_the_extender_may_use_the_hosts_network(plane, checkout):
    node = objects.node("talos", objects.NodeShape())
    node["metadata"]["labels"]["node-role.kubernetes.io/control-plane"] = ""
    node["status"]["nodeInfo"] = {"osImage": "Talos (v1.11.2)"}
    plane.admin.create("/api/v1/nodes", node)
    approver = objects.pod("kubelet-serving-cert-approver", objects.PodShape())  # so that load can be read
    plane.admin.create("/api/v1/namespaces/default/pods", approver)

    screen = checkout.run("bayplan assess --layout control-plane-host")

    assert "violates PodSecurity" in refusals(checkout, plain(checkout, "control-plane-host"), "default")
    assert install(plane, checkout, screen) == ""
