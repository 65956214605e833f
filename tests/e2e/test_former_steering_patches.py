"""A Kustomize patch that worked for commit 7c76374b is never ignored in silence (docs/setup/platforms.md)."""

import subprocess

import pytest
import yaml

from bayplan.doctor.former_steering import check_former_configuration
from bayplan.doctor.steering import CONFIGURATIONS
from controlplane.api import ApiRefusedError
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from policies.values.steering import CONFIGURATION
from tests.manifests import DEPLOY

pytestmark = pytest.mark.together

KIND = "MutatingWebhookConfiguration"
FORMER = "bayplan-steering"
SPARE_A_NAMESPACE = "- {op: add, path: /webhooks/0/namespaceSelector/matchExpressions/0/values/-, value: payments}"
INJECT_A_CA = "- {op: add, path: /metadata/annotations/cert-manager.io~1inject-ca-from, value: bayplan-system/own}"
MERGE_A_TIMEOUT = f"""
apiVersion: admissionregistration.k8s.io/v1
kind: {KIND}
metadata: {{name: {FORMER}}}
webhooks: [{{name: pods.bayplan.dev, timeoutSeconds: 5}}]
"""


@pytest.fixture
def build(binaries, tmp_path):
    """Return a function that builds the overlay `webhook` with a patch, and gives its configurations by name."""
    (tmp_path / "deploy").symlink_to(DEPLOY)

    def build_with(patch, name):
        patches = [{"target": {"kind": KIND, "name": name}, "patch": patch}]
        overlay = {"resources": ["deploy/overlays/webhook"], "patches": patches}
        (tmp_path / "kustomization.yaml").write_text(yaml.safe_dump(overlay))
        command = [binaries.folder / "kubectl", "kustomize", tmp_path]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode:
            raise RuntimeError(done.stderr)
        return {raw["metadata"]["name"]: raw for raw in yaml.safe_load_all(done.stdout) if raw["kind"] == KIND}

    return build_with


def test_patch_of_the_selector_stops_the_build_until_it_has_the_new_name(build):
    with pytest.raises(RuntimeError, match="doc is missing path"):
        build(SPARE_A_NAMESPACE, FORMER)

    assert "payments" in str(build(SPARE_A_NAMESPACE, CONFIGURATION)[CONFIGURATION])


def test_doctor_reports_an_annotation_until_its_patch_has_the_new_name(build):
    (finding,) = check_former_configuration(build(INJECT_A_CA, FORMER).values())

    assert "a patch has no effect: it gives the annotation cert-manager.io/inject-ca-from" in finding.seen
    assert list(check_former_configuration(build(INJECT_A_CA, CONFIGURATION).values())) == []


def test_api_server_refuses_a_merged_patch(build, binaries):
    former = build(MERGE_A_TIMEOUT, FORMER)[FORMER]

    with (
        ControlPlane(binaries, ControlPlaneOptions(kwok=False)) as plane,
        pytest.raises(ApiRefusedError, match=rf"{FORMER}\S* is invalid"),
    ):
        plane.admin.create(CONFIGURATIONS, former)
