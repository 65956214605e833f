"""An upgrade from the configuration that was called first, and a rollback to it, on a real API server."""

import shutil

import pytest

from controlplane.cluster import ControlPlane, ControlPlaneOptions
from policies.values.steering import CONFIGURATION
from tests.e2e.charts import helm
from tests.manifests import DEPLOY

pytestmark = pytest.mark.together

CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
FORMER = "bayplan-steering"
SHIPPED = DEPLOY / "overlays/webhook"


@pytest.fixture(scope="module")
def cluster(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(kwok=False)) as plane:
        yield plane


@pytest.mark.parametrize("server_side", ["--server-side=false", "--server-side=true"])
@pytest.mark.parametrize("tool", ["kubectl", "helm"])
def test_upgrade_leaves_only_the_late_configuration_and_a_rollback_restores_the_former(
    cluster, tmp_path, tool, server_side
):
    old, new = tmp_path / "old/templates", tmp_path / "new/templates"
    for folder in (old, new):
        folder.mkdir(parents=True)
        (folder.parent / "Chart.yaml").write_text("{apiVersion: v2, name: order, version: 1.0.0}")
    (old / "one.yaml").write_text((SHIPPED / "webhook-configuration.yaml").read_text().replace(CONFIGURATION, FORMER))
    for file in SHIPPED.glob("*-configuration.yaml"):
        shutil.copy(file, new)

    def apply(folder):
        if tool == "helm":
            flags = ("--install", "--create-namespace", server_side)
            helm("upgrade", server_side.partition("=")[2], folder.parent, *flags, kubeconfig=cluster.admin_kubeconfig)
        else:
            cluster.kubectl("apply", f"--filename={folder}", server_side)
        called = {
            raw["metadata"]["name"]: raw["webhooks"] for raw in cluster.admin.items(CONFIGURATIONS) if "webhooks" in raw
        }
        for name, (entry,) in called.items():  # as the webhook or cert-manager does, who then owns a part of the entry
            entry["clientConfig"]["caBundle"] = "Y2E="
            cluster.admin.patch(f"{CONFIGURATIONS}/{name}", {"webhooks": [entry]})
        return [*called]

    cluster.admin.delete(CONFIGURATIONS)

    assert [apply(old), apply(new)] == [[FORMER], [CONFIGURATION]]
    assert apply(old) == ([FORMER] if tool == "helm" else [FORMER, CONFIGURATION])
