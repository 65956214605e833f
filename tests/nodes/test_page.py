"""`bayplan page` against the shipped image and chart, through a real API server, kubelet and container runtime."""

import re
import subprocess
import sys
from contextlib import closing
from http.client import HTTPConnection
from importlib.metadata import version
from pathlib import Path

import pytest
from playwright.sync_api import expect

from bayplan.exits import Exit
from controlplane.nodes.namespaced import NamespacedShape
from controlplane.nodes.node import from_pods
from launching.browser import chromium
from tests.e2e.charts import CHART, helm
from tests.manifests import DEPLOY, NAMESPACE
from tests.pages import forwarding

pytestmark = pytest.mark.timeout(1800)  # it may have to build the images
PATIENCE = 180_000  # milliseconds


@pytest.fixture
def plane(start_cluster):
    """One real node with the chart installed and the page switched on."""
    subprocess.run(["/usr/bin/env", "make", "images", "chart", "chromium"], cwd=DEPLOY.parent, check=True)
    cluster = start_cluster(1, NamespacedShape(cores=2))
    plane = cluster.plane
    for name in ("bayplan-extender", "bayplan-descheduler"):
        cluster.import_image(DEPLOY.parent / f"build/images/{name}.tar", f"{name}:{version('bayplan')}")
    cluster.import_program(plane.binaries.path("kube-scheduler"), "registry.invalid/kube-scheduler:built")
    with cluster.prometheus() as prometheus:
        values = {
            "layout": "base",
            "page": {"enabled": True},
            "scheduler": {"repository": "registry.invalid/kube-scheduler", "tag": "built"},
            "descheduler": {"replicas": 1},
            "policy": {"signals": {"prometheus": {"url": from_pods(prometheus.url)}}},
        }
        helm(
            "install",
            "bayplan",
            CHART,
            "--create-namespace",
            "--wait",
            "--timeout=10m",
            values=values,
            kubeconfig=plane.admin_kubeconfig,
        )
        yield plane


def test_a_viewer_with_the_shipped_role_sees_the_page_and_keeps_it_when_the_replica_ends(plane):
    plane.kubectl("create", "serviceaccount", "viewer")
    kubeconfig = plane.kubeconfig("viewer", plane.service_account_token("default", "viewer"))
    command = [Path(sys.executable).with_name("bayplan"), "page", "--no-browser", f"--kubeconfig={kubeconfig}"]
    refused = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (refused.returncode, "Role bayplan-page" in refused.stderr) == (Exit.UNREACHABLE, True), refused.stderr
    plane.kubectl(
        "-n", NAMESPACE, "create", "rolebinding", "page", "--role=bayplan-page", "--serviceaccount=default:viewer"
    )

    with forwarding(command) as (replica, url), chromium() as browser:
        page = browser.new_page()
        page.goto(url)
        expect(page.get_by_role("contentinfo")).to_contain_text("Last cycle at", timeout=PATIENCE)
        address = plane.admin.get(f"/api/v1/namespaces/{NAMESPACE}/pods/{replica}")["status"]["podIP"]
        for path in ("/page/", "/nodes", f"/explain?pod={NAMESPACE}/{replica}"):
            with closing(HTTPConnection(address, 8889, timeout=30)) as direct:
                direct.request("GET", path, headers={"Host": "localhost"})
                assert direct.getresponse().status == 403
        explained = subprocess.check_output(
            [command[0], "explain", "node", "node-1", f"--kubeconfig={plane.admin_kubeconfig}"], text=True
        )
        assert "which nodes accept pods:" not in explained

        plane.kubectl("-n", NAMESPACE, "delete", "pod", replica)
        page.get_by_role("button", name=re.compile(r"^node-1, \w+ [\d.]+%")).click(timeout=PATIENCE)
        expect(page.get_by_role("dialog")).to_contain_text("bayplan-descheduler", timeout=PATIENCE)
        expect(page.get_by_role("dialog")).not_to_contain_text(replica)
