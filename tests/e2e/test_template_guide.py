"""The manual's `helm template` and `kubectl apply` on a real API server: what Bayplan may do follows values.yaml."""

import pytest

from bayplan.cluster.access import cluster_connection
from bayplan.doctor.permissions.reach import check_reach
from bayplan.installation.reader import InstallationReader
from controlplane.api import ApiRefusedError
from controlplane.waiting import wait_until
from policies.values.steering import CONFIGURATION
from tests.e2e.components import is_allowed
from tests.e2e.hosting.ways import write_values
from tests.e2e.rights.rows import ROWS
from tests.e2e.rights.samples import ADMISSION, OWNER, pod
from tests.e2e.rights.server import rights_server
from tests.manifests import NAMESPACE
from tests.nodes import guide
from tests.samples import samples_in, sections_in

pytestmark = pytest.mark.together

PRUNE = "Remove what the chart no longer renders"
MOVES = [name for name in ROWS if name.startswith(("evict", "detach"))]


@pytest.fixture(scope="module")
def server(binaries):
    with rights_server(binaries) as started:
        yield started


@pytest.fixture
def checkout(server, tmp_path):
    return guide.Checkout(tmp_path, server.plane)


def apply(checkout, *values):
    write_values(checkout, *values)
    checkout.render()
    checkout.run(guide.apply_command())
    checkout.run(f"kubectl delete services --all -n {NAMESPACE}")  # so that no address is dialled


def expect(server, expected):
    def admitted():
        return {name for name in (*MOVES, "give back") if not server.ask("bayplan-descheduler", ROWS[name])}

    wait_until(lambda: admitted() == {*expected, "give back"}, "the admission policy", seen=admitted)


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


def test_installation_observes_and_then_follows_its_values(server, checkout):
    drains = "validatingwebhookconfigurations/bayplan-drains", "/web/eviction", ROWS["evict"].body
    steering = f"mutatingwebhookconfigurations/{CONFIGURATION}", "", pod("new", {"ownerReferences": [OWNER]})
    apply(checkout)
    expect(server, ())
    expect_calls(server, *drains, {"shop", "blog"})
    assert findings(server) == []

    apply(checkout, "enforce: [shop]", "drains: {enforce: [blog, kube-system]}")
    places = ("", " out of scope", " in kube-system")
    expect(server, {verb + place for verb in ("evict", "detach") for place in places})
    expect_calls(server, *drains, {"shop", "blog", "kube-system"})
    expect_calls(server, *steering, {"shop"})
    assert findings(server) == []

    apply(checkout, "enforce: ['*']")
    expect(server, {"evict", "detach", "evict out of scope", "detach out of scope"})


def test_what_the_chart_no_longer_renders_is_restricted_and_then_removed(server, checkout):
    def has_role():
        eviction = {"verb": "create", "resource": "pods", "subresource": "eviction"}
        return is_allowed(server.plane, "bayplan-descheduler", namespace="blog", **eviction)

    keep, *removal = (one.command for one in samples_in(sections_in(guide.section(guide.TEMPLATE))[PRUNE]))
    apply(checkout, "enforce: [shop, blog]")
    expect(server, {"evict", "detach", "evict out of scope", "detach out of scope"})
    checkout.run(keep)

    apply(checkout, "enforce: [shop]", "page: {enabled: false}")
    expect(server, {"evict", "detach"})
    assert has_role()

    checkout.run(guide.apply_command(), *removal)  # the first brings the Services back
    wait_until(lambda: not has_role(), "the right to end")
    left = checkout.run("kubectl get -f previous.yaml --ignore-not-found -o name")
    assert sorted(left.split()) == sorted(checkout.run("kubectl get -f bayplan.yaml -o name").split())
    assert "bayplan-page" not in left
