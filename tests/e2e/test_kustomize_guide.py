"""The example of "Install with Kustomize" in docs/setup/platforms.md on a real API server, and the usual mistakes."""

import re
import shutil
import subprocess

import pytest
import yaml

from bayplan.cluster.access import cluster_connection
from bayplan.doctor.installation import InstallationReader
from bayplan.doctor.reach import check_reach, names_in
from controlplane.api import ApiRefusedError
from controlplane.waiting import wait_until
from policies.model.loading import load
from policies.values.steering import CONFIGURATION
from tests.e2e.charts import by_identity, render
from tests.e2e.rights.rows import ROWS
from tests.e2e.rights.samples import ADMISSION, OWNER, pod
from tests.e2e.rights.server import rights_server
from tests.manifests import DEPLOY, FILES, NAMESPACE

pytestmark = pytest.mark.together

PAGE = (DEPLOY.parent / "docs/setup/platforms.md").read_text().partition("## Install with Kustomize\n")[2]
OVERLAY, ACTING, *_ = re.findall(r"(?s)```yaml\n(.*?)```", PAGE)
POLICY = (DEPLOY.parent / re.search(r"cp (\S+) \.", PAGE)[1]).read_text()
MOVES = [name for name in ROWS if name.startswith(("evict", "detach"))]


@pytest.fixture(scope="module")
def server(binaries):
    with rights_server(binaries) as started:
        yield started


@pytest.fixture
def write(tmp_path):
    (tmp_path / "deploy").symlink_to(DEPLOY)

    def run(lists=r"\g<0>", overlay=OVERLAY):
        (tmp_path / "policy.yaml").write_text(re.sub(r"(?m)^enforce:.*\ndrains:\n(  .*\n)+", lists, POLICY))
        (tmp_path / "kustomization.yaml").write_text(overlay)
        return str(tmp_path)

    return run


def expect(server, expected):
    def admitted():
        return {name for name in (*MOVES, "give back") if not server.ask("bayplan-descheduler", ROWS[name])}

    wait_until(lambda: admitted() == {*expected, "give back"}, "the fence", seen=admitted)


def findings(server):
    with cluster_connection(server.plane.admin_kubeconfig) as api:
        return [one.seen for one in check_reach(InstallationReader(api, NAMESPACE, get_page=None))]


def expect_calls(server, configuration, suffix, body, expected):
    """Have a webhook fail closed for a while: without its Service, it then refuses all that it would be asked about."""
    api, path = server.plane.admin, f"{ADMISSION}/{configuration}"
    (entry,) = api.get(path)["webhooks"]
    api.patch(path, {"webhooks": [entry | {"failurePolicy": "Fail"}]})

    def is_called(namespace):
        try:
            api.call("POST", f"/api/v1/namespaces/{namespace}/pods{suffix}", body, dryRun="All")
        except ApiRefusedError as error:
            if "failed calling webhook" in str(error):
                return True
            raise
        return False

    wait_until(lambda: {*filter(is_called, ("shop", "blog", "kube-system", NAMESPACE))} == expected, "the calls")
    api.patch(path, {"webhooks": [entry]})


def test_example_observes_and_then_follows_its_policy(server, write):
    def apply(*changes):
        server.plane.kubectl("apply", "-k", write(*changes))
        server.plane.kubectl("delete", "services", "--all", "-n", NAMESPACE)  # so that no address is dialled

    drains = "validatingwebhookconfigurations/bayplan-drains", "/web/eviction", ROWS["evict"].body
    steering = f"mutatingwebhookconfigurations/{CONFIGURATION}", "", pod("new", {"ownerReferences": [OWNER]})
    apply()
    expect(server, ())
    expect_calls(server, *drains, {"shop", "blog"})
    assert findings(server) == []

    apply(ACTING)
    server.plane.kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce-")  # for the sample pod
    expect(server, {"evict", "detach", "detach out of scope", "detach in kube-system"})
    expect_calls(server, *drains, {"shop", "blog", "kube-system"})
    expect_calls(server, *steering, {"shop"})
    assert findings(server) == []

    apply("enforce: ['*']\n")
    expect(server, {"evict", "detach", "evict out of scope", "detach out of scope"})

    apply(ACTING, re.sub(r"components:\n.*\n", "", OVERLAY))
    expect(server, ())
    assert findings(server)[0] == "the policy moves pods in shop, but the admission policy bayplan-reach refuses that"


@pytest.mark.parametrize("lists", ["", "enforce:  # [blog]\n- shop\n", "enforce: [shop,\n  blog]\n"])
def test_list_that_cannot_be_read_stops_the_build(server, write, lists):
    with pytest.raises(subprocess.CalledProcessError) as stopped:
        server.plane.kubectl("kustomize", write(lists))

    assert "expected enforce and drains.enforce in square brackets" in stopped.value.stderr


def test_comments_open_nothing_and_renaming_does_no_harm(server, write):
    lists = '# enforce: [a]\nenforce: {add: ["shop", b-2]}  # [c]\n#  enforce: [d]\n'

    found = by_identity(server.plane.kubectl("kustomize", write(lists, OVERLAY + "namePrefix: our-\n")))

    variables = found["ValidatingAdmissionPolicy", None, "our-bayplan-reach"]["spec"]["variables"]
    assert [names_in(one["expression"]) for one in variables[3:5]] == [{"shop", "b-2"}, set()]


def test_recipes_patches_and_quota_fit_an_overlay(server, write):
    overlay = yaml.safe_load(OVERLAY) | yaml.safe_load((DEPLOY / "recipes/kustomize-patches.yaml").read_text())
    overlay["resources"] = ["deploy/overlays/recommended-v2-service", "quota.yaml"]
    folder = write(overlay=yaml.safe_dump(overlay))
    shutil.copy(DEPLOY / "recipes/critical-pods-quota.yaml", f"{folder}/quota.yaml")

    built = server.plane.kubectl("kustomize", folder)

    found = by_identity(built)
    egress = found["NetworkPolicy", NAMESPACE, "bayplan-egress"]["spec"]["egress"]
    assert egress[0]["ports"][-1] == {"port": 8428, "protocol": "TCP"}
    assert ("ResourceQuota", NAMESPACE, "bayplan-critical") in found
    assert "runAsUser:" not in built


@pytest.mark.parametrize("layout", ["webhook", "control-plane-host", "service"])
def test_overlay_has_the_charts_objects_and_policy(server, layout):
    folder = FILES / f"layouts/recommended-v2-{layout}".removesuffix("-webhook")
    ours = by_identity(server.plane.kubectl("kustomize", str(folder)))
    charts = render(
        preset="recommended-v2", layout=layout, enforce=[], drains={"enforce": []}, hooks={"cleanUp": False}
    )

    texts = (one["ConfigMap", NAMESPACE, "bayplan-policy"]["data"]["policy.yaml"] for one in (ours, charts))
    first, second = (load(text, file="").policy for text in texts)
    assert first == second
    assert {kind for kind, *_ in ours.keys() ^ charts.keys()} <= {"Namespace", "ResourceQuota"}
