"""`kubectl bayplan explain`, `status` and `page` reach a real extender and Prometheus through a real API server.

The API server refuses to proxy to loopback, so all of it runs in a network namespace of its own.
"""

import json
import os
import re
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest
import yaml
from playwright.sync_api import expect

from controlplane import objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import Exporter
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from launching.browser import chromium
from launching.cluster_objects import OWN
from policies.model.loading import load_preset
from policies.model.presets import preset_names
from sources.signals.prometheus.narrowing import narrow
from sources.signals.queries import all_queries
from tests.e2e.browsing import button, panel, search, watched_page
from tests.e2e.isolated import POD_IP, Kubelet, Relay, own_network, serving
from tests.e2e.placing import patient_configuration, resource
from tests.e2e.serving_pods import add_pod
from tests.pages import forwarding


@pytest.fixture
def plane(binaries):
    with own_network(), ControlPlane(binaries, ControlPlaneOptions()) as started:
        yield started


@pytest.fixture
def stack(plane):  # noqa: ARG001  # what is entered must start inside the plane's network namespace
    with ExitStack() as entered:
        yield entered


@pytest.fixture
def exporter(stack):
    return stack.enter_context(Exporter())


@pytest.fixture
def prometheus(plane, exporter, stack):
    return stack.enter_context(PrometheusProcess(plane.run, [scrape("figures", exporter.address)]))


def viewer(plane):
    """Return the kubeconfig of a user who may read the cluster and use `pods/proxy`, but may not forward ports."""
    rules = [
        {"apiGroups": ["*"], "resources": ["*"], "verbs": ["list"]},
        {"apiGroups": [""], "resources": ["pods", "configmaps", "pods/proxy", "services/proxy"], "verbs": ["get"]},
    ]
    plane.admin.create("/apis/rbac.authorization.k8s.io/v1/clusterroles", {"metadata": {"name": "v"}, "rules": rules})
    plane.kubectl("-n", OWN, "create", "serviceaccount", "viewer")
    plane.kubectl("create", "clusterrolebinding", "viewer", "--clusterrole=v", f"--serviceaccount={OWN}:viewer")
    return plane.kubeconfig("viewer", plane.service_account_token(OWN, "viewer"))


def set_up(placing):
    """Put three replicas under a closed PDB on a saturated node, and start extender and scheduler."""
    scene, plane = placing.scene, placing.scene.plane
    (hot,) = scene.nodes(1)
    placing.measure(hot, cpu=1.2)
    cpu = resource("cpu", additive=True, pod="pod_cpu", podAge="time() - timestamp(pod_cpu)", podPer="allocatable")
    policy = placing.policy(signals={"resources": {"cpu": cpu}, "minCoverage": "50%"}, descheduleAfter="2s")
    policy["eviction"] = {"minPodAge": "0s", "minReadyReplicas": 3}
    policy["slos"] = [
        {"name": "p99", "selector": {}, "indicator": "max(p99) by (namespace, pod)", "atMost": "1s", "window": "2s"}
    ]
    options = ["--diagnostics-access=loopback", "--page"]
    extender = placing.extend(placing.services.extender(policy, kubeconfig=placing.rights(), options=options))
    placing.schedule(patient_configuration(extender.url))
    names = [pod["metadata"]["name"] for pod in scene.deployment("web", 3, placing.shape())]
    for name, cores in zip(names, (3, 2, 1), strict=True):
        for metric, value in (("pod_cpu", cores), ("p99", 0.6)):
            placing.figures.figures.gauge(metric, value, {"namespace": scene.namespace, "pod": name})
    scene.create(objects.pdb("web", app="web", minAvailable=3))
    (cool,) = scene.nodes(1)
    placing.measure(cool, cpu=0.1)
    placing.pod("large", cpu="1000")
    host = placing.host()
    ports = {"extender": plane.run.port(f"{extender.name}-admin"), "prometheus": plane.run.port("prometheus")}
    for name, port in ports.items():
        add_pod(plane.admin, name, host, port)
    plane.kubectl("-n", OWN, "expose", "pod", "prometheus", "--port=9090", "--target-port=admin")
    shipped = yaml.safe_dump(policy).replace(placing.prometheus.url, f"http://prometheus.{OWN}:9090")
    plane.kubectl("-n", OWN, "create", "configmap", "bayplan-policy", f"--from-literal=policy.yaml={shipped}")
    placing.wait_measured(extender, 2)
    return policy, f"{scene.namespace}/{names[0]}", (hot, cool, host), ports


def read_status(binaries, *options):
    printed = subprocess.check_output([binaries.folder / "kubectl", "bayplan", "status", *options], text=True)
    return " ".join(printed.split())


def check_page(scene, *, hot, moved):
    """Open `bayplan page` while a node is overloaded, a pod is Pending, and a workload has no Ready pod."""
    scene.create(objects.deployment("down", 1, scene.here(objects.PodShape(annotations=objects.starts_after(3600)))))
    troubles = (f"{hot} is at 120% CPU", f"{scene.namespace}/large is Pending", f"{scene.namespace}/down has no Ready")
    command = ["bayplan", "page", "--no-browser"]
    with forwarding(command) as (_, url), chromium() as browser, watched_page(browser) as page:
        page.goto(url)
        for words in troubles:
            expect(panel(page, "Needs attention")).to_contain_text(words)
        expect(page.get_by_role("main")).not_to_contain_text(re.compile("Nothing needs attention|web has no Ready"))
        expect(panel(page, "Moves")).to_contain_text(moved)
        expect(button(search(page, "LARGE"), f"{scene.namespace}/large")).to_be_visible()


@pytest.mark.timeout(600)  # starts a control plane and a browser of its own
def test_explain_answers_through_the_api_server(placing, binaries, stack, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    monkeypatch.setenv("KUBECONFIG", str(placing.scene.plane.admin_kubeconfig))

    def text(*arguments):
        return subprocess.check_output([binaries.folder / "kubectl", "bayplan", "explain", *arguments], text=True)

    def explain(*arguments):
        return json.loads(text(*arguments, "-ojson"))

    policy, pod, (hot, cool, host), ports = set_up(placing)
    api, namespace = placing.scene.api, placing.scene.namespace
    stack.enter_context(serving(Relay, ports["prometheus"]))
    wait_until(lambda: placing.services.once(policy)["decisions"], "a cycle that sees the hot node")
    kubelet = {"kubeletEndpoint": {"Port": stack.enter_context(serving(Kubelet))}}
    status = {"addresses": [{"type": "InternalIP", "address": POD_IP}], "daemonEndpoints": kubelet}
    api.patch(f"/api/v1/nodes/{host}/status", {"status": status})
    with serving(Relay, ports["extender"]):
        as_viewer = f"--kubeconfig={viewer(placing.scene.plane)}"
        seen = read_status(binaries, as_viewer)  # from Prometheus, since the extender refuses
        assert f"{hot} cpu 120%" in seen
        assert f"{pod} uses 3 CPU" in seen
        assert "state: you may not get deschedulerreports" in seen
        refused = explain("pod", pod, as_viewer)["missing"]["node verdicts"]
        assert "the extender serves this only through a forwarded port" in refused
        assert refused.endswith(f"`get` and `create` on pods/portforward in namespace {OWN}")
        answer = explain("pod", pod)
        assert "Insufficient cpu" in text("pod", f"{namespace}/large")
        about_node = " ".join(text("node", hot).split())
        assert about_node.startswith(f"node {hot}: overloaded")
        assert f"Summary load cpu 120% top users {pod} uses 3 CPU" in about_node
        assert text("workload", f"{namespace}/web").count("wants it moved (rule buoyancy") == 3
    eviction, series = answer["eviction"], {one["name"].split(" of ")[0]: one["values"][-1] for one in answer["series"]}
    assert {row["node"]: row["reason"] for row in answer["placement"]["nodes"]} == {
        hot: "buoyancy",
        cool: None,
        host: None,
    }
    assert series == pytest.approx({"p99 slack": 0.4, f"cpu on {hot}": 1.2, "cpu": 3 / 8})
    assert [one["rail"] for one in eviction["rails"]] == ["ready-floor", "pdb"]
    (decided,) = answer["lastRun"]["decisions"]
    assert (decided["reason"], decided["message"]) == (eviction["rules"][0]["reason"], eviction["rails"][0]["message"])

    # The pod's address is closed now, as in the layout control-plane host.
    printed = text("pod", pod, "-owide")
    assert f"if buoyancy.filterBelow and descheduleBelow are -0.2: {hot}" in printed
    assert "if eviction.minReadyReplicas is 2: clears ready-floor; it still stays (pdb)" in printed

    # With the changes made, the descheduler does what was predicted.
    api.delete(f"/apis/policy/v1/namespaces/{namespace}/poddisruptionbudgets/web")
    placing.services.once(policy | {"eviction": {"minPodAge": "0s", "minReadyReplicas": 2}})
    assert f"{pod} from {hot}: evicted" in text("eviction", answer["placement"]["uid"])
    seen = read_status(binaries, "-owide")
    assert f"{hot} cpu 120%" in seen
    assert "Moves under way: 1" in seen
    assert f"{pod} {hot} -> {cool} buoyancy" in seen
    check_page(placing.scene, hot=hot, moved=pod)

    for name in preset_names():
        for query in all_queries(load_preset(name).policy).values():
            assert not placing.prometheus.query(narrow(query, ("instance", "pod"), "nothing"))
