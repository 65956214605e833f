"""The README's quick start, on real nodes that have no Prometheus.

The kubelets check tokens and have self-signed certificates, as on kubeadm, so the reader accepts those by hand.
The load and its measurement are real.
The overloaded node has a kernel of its own, since a pod moves only if its memory is known, and this machine's cgroup v2
may lack that controller. Bayplan's pods run on the other node, which is not emulated.
"""

import subprocess
import time
from contextlib import closing

import pytest
import yaml

from controlplane import objects
from controlplane.nodes.namespaced import NamespacedShape
from controlplane.nodes.virtual import VirtualShape
from controlplane.waiting import http_ok
from launching.services import AdminClient
from tests.manifests import NAMESPACE
from tests.nodes import guide, prerequisites
from tests.nodes.deployments import wait
from tests.nodes.workloads import workload

pytestmark = pytest.mark.timeout(1800)  # it may have to build the images

HOT, OTHER = "node-1", "node-2"
AS_ON_KUBEADM = ("--anonymous-auth=false", "--authentication-token-webhook", "--authorization-mode=Webhook")
CORES = 0.2  # as in test_contention.py
SMALL = VirtualShape(kubelet_flags=(*AS_ON_KUBEADM, f"--system-reserved=cpu={1 - CORES:g}"))
LARGE = NamespacedShape(cores=2, kubelet_flags=AS_ON_KUBEADM)
SHOP_ONLY = {"key": "example.com/shop", "effect": "NoSchedule"}  # Bayplan's own pods would fill the small node


def open_shop(plane):
    """Fill the small node to 116%: a single encoder takes 50%, and three other pods 22% each."""
    plane.kubectl("create", "namespace", "shop")
    plane.admin.patch(f"/api/v1/nodes/{HOT}", {"spec": {"taints": [SHOP_ONLY]}})
    plane.kubectl("cordon", OTHER)
    for app, replicas, share in (("encoder", 1, 0.5), ("search", 3, 0.22)):
        shape = workload(f"-cores={share * CORES:g}", tolerations=[SHOP_ONLY])
        shape.spec["containers"][0]["readinessProbe"]["periodSeconds"] = 10  # the default, which costs less to emulate
        plane.admin.create("/api/v1/namespaces/shop/services", objects.service(app))
        plane.admin.create("/apis/apps/v1/namespaces/shop/deployments", objects.deployment(app, replicas, shape))
    plane.kubectl("-n=shop", "wait", "deployment", "--all", "--for=condition=Available", "--timeout=3m")
    plane.kubectl("uncordon", OTHER)


def usage(node):
    """Return the share of the small node that its pods use in the next five seconds, by the kernel's own count."""

    def counted():
        counters = dict(map(str.split, node.execute("cat", "/sys/fs/cgroup/kubepods/cpu.stat").splitlines()))
        return time.monotonic(), int(counters["usage_usec"]) / 1e6

    began, before = counted()
    time.sleep(5)
    ended, after = counted()
    return (after - before) / (ended - began) / CORES


def forwarded_readiness(checkout, plane):
    """Return the page's `/readyz` through its kubelet, which checks who forwards the port."""
    port = plane.run.port("forwarded")
    url = f"http://127.0.0.1:{port}/readyz"
    command = f"exec kubectl -n {NAMESPACE} port-forward deployment/bayplan-page {port}:8889"
    with checkout.terminal(command, http_ok(url)), closing(AdminClient(url.removesuffix("/readyz"))) as client:
        return client.readyz()


def test_quick_start_relieves_a_hot_node(start_cluster, tmp_path, record_property):
    subprocess.run(["/usr/bin/env", "make", "install-prerequisites", "build-virtual-nodes"], cwd=guide.ROOT, check=True)
    cluster = start_cluster(2, [SMALL, LARGE])
    plane, hot = cluster.plane, cluster.nodes[HOT]
    open_shop(plane)  # first, so that its pods reach `minPodAge` sooner
    prerequisites.import_images(plane, [cluster.nodes[OTHER]])
    wait(lambda: usage(hot) > 1, "the node to be hot")

    def custom(plural):
        return plane.admin.items(f"/apis/bayplan.dev/v1alpha1/namespaces/{NAMESPACE}/{plural}")

    def state():
        return [one.get("status") for one in custom("deschedulerreports")]

    def moved():
        return [one["spec"] for one in custom("evictionrecords") if one.get("status", {}).get("landing") == "Moved"]

    checkout = guide.Checkout(tmp_path, plane)
    guide.add_kubelet_config(plane)
    assess, install, _ = guide.quick_start()
    checkout.run(assess)
    written = yaml.safe_load((tmp_path / "values.yaml").read_text())
    assert (written["layout"], written.get("kubelets")) == ("descheduler", None)
    checkout.edit_values("{layout: webhook, kubelets: unverified}")
    checkout.run(install)
    checkout.enforce()

    wait(lambda: "not enough history" in str(state()), "the descheduler to say that it is blind", seen=state)
    (move,) = wait(moved, "a pod to be moved", timeout=600, seen=state)
    assert (move["node"], move["destination"], move["pod"]["namespace"]) == (HOT, OTHER, "shop")
    wait(lambda: usage(hot) < 1, "the node to be relieved", timeout=60)
    assert "acting" in checkout.run("bayplan status")
    assert "remarks" in forwarded_readiness(checkout, plane), "the details are given only to a forwarded port"
    may_evict = f"kubectl auth can-i create pods --subresource=eviction --as=system:serviceaccount:{NAMESPACE}:"
    assert [checkout.attempt(f"{may_evict}bayplan-descheduler -n {name}")[0] for name in ("shop", "default")] == [0, 1]
    record_property("move", f"{move['reason']}; then {usage(hot):.0%} in use")
