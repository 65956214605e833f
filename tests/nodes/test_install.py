"""The shipped images on real nodes, checked as in docs/install.md. A class is one installation.

Unlike in a user's cluster, the images have another base, and the upgrade changes only their tag. NetworkPolicies are
compared with tracked connections, the nodes' load is made up, DNS is dnsmasq, and kubeadm is 1.34.
"""

# ruff: noqa: D101, RUF012  # the classes only group tests

import functools
import os
import re
import signal
import socket
import ssl
import subprocess
import time
from contextlib import closing, contextmanager, suppress

import pytest
import requests

from controlplane import objects
from controlplane.waiting import http_ok
from tests.e2e.scenes import Scene, node_of
from tests.manifests import NAMESPACE
from tests.nodes import guide, prerequisites
from tests.nodes.deployments import GuidedInstallation, wait
from tests.nodes.prerequisites import HOST, TOLERATIONS, WORKERS
from tests.nodes.workloads import answers, workload

pytestmark = pytest.mark.timeout(1800)  # the first one may have to build the images

EVENTS = "kubectl get events -A --field-selector reason="
REPORT = f"kubectl -n {NAMESPACE} get deschedulerreport descheduler"


@pytest.fixture(scope="module")
def cluster(start_shared_cluster):
    # Not a prerequisite of `make e2e-nodes`, so that the other stories do not wait for images.
    subprocess.run(["/usr/bin/env", "make", "install-prerequisites"], cwd=guide.ROOT, check=True)
    with prerequisites.provided(start_shared_cluster(3, prerequisites.SHAPE, scheduler=None)) as provided:
        yield provided


@pytest.fixture(scope="module", autouse=True)
def shop(cluster):
    """Workloads on the overloaded host. They are made first, to be older than `minPodAge` when needed."""
    with closing(Scene(cluster.plane)) as scene:
        shape = workload(schedulerName="bayplan-scheduler", tolerations=TOLERATIONS)
        for app, replicas in (("encoder", 3), ("single", 1)):
            deploy(scene, app, [HOST] * replicas, shape, strategy="Recreate" if app == "single" else "RollingUpdate")
        yield scene


@pytest.fixture(scope="class")
def busy_shop(shop):
    """One pod of each workload takes over a tenth of the host, since a smaller one is not worth moving."""

    def load(app, cores):
        pod = next(
            pod for pod in shop.pods(app) if node_of(pod) == HOST and not pod["metadata"].get("deletionTimestamp")
        )
        assert answers(pod["status"]["podIP"], f"/load?cores={cores}")

    load("encoder", 0.2)
    load("single", 0.25)
    yield
    load("single", 0)


def deploy(scene, app, nodes, shape, *, strategy):
    body = objects.deployment(app, len(nodes), shape)
    body["spec"]["strategy"] = {"type": strategy}  # Recreate forbids a surge
    scene.expose(app)
    scene.create(body)
    wait(lambda: len(scene.pods(app)) == len(nodes), f"the pods of {app}")
    for pod, node in zip(scene.pods(app), nodes, strict=True):
        binding = {"metadata": {"name": pod["metadata"]["name"]}, "target": {"name": node}}
        scene.api.create(f"/api/v1/namespaces/{scene.namespace}/bindings", binding)
    scene.wait_ready(app, len(nodes), timeout=180)


@pytest.fixture(scope="class")
def site(request, cluster, tmp_path_factory):
    made = GuidedInstallation(cluster, tmp_path_factory.mktemp("checkout"), **request.cls.settings)
    try:
        made.install()
        yield made
    finally:
        made.remove()
    kinds = "namespaces,crds,clusterroles,clusterrolebindings,roles,rolebindings,flowschemas,leases,configmaps,pods"
    assert "bayplan" not in cluster.plane.kubectl("get", kinds, "--all-namespaces", "--output=name")
    assert "bayplan.dev" not in cluster.plane.kubectl("get", "nodes,deployments,pods", "-A", "--output=yaml")


class EveryInstallation:
    def test_verification_passes(self, site):
        printed = site.verify()

        assert re.search(rf"{HOST} +headroom", printed)
        site.wait_filtering()

    def test_network_policies_admit_every_connection_that_was_made(self, site):
        site.wait_rolled_out()
        made = site.connections()

        assert {("egress", "TCP", 6443), ("egress", "TCP", 9090)} <= made <= site.open_ports()

    def test_containers_run_unprivileged_on_a_read_only_root(self, site):
        site.wait_rolled_out()
        processes = list(site.processes())

        assert len(processes) >= 2
        for process in processes:
            status = dict(re.findall(r"(\w+):\t(\w+)", (process / "status").read_text()))
            assert [status[key] for key in ("Uid", "Gid", "NoNewPrivs", "Seccomp")] == ["65532", "65532", "1", "2"]
            assert int(status["CapBnd"], 16) == 0
            assert re.search(r"(?m)^\S+ / \S+ ro,", (process / "mounts").read_text())
        assert {one["restartCount"] for pod in site.extenders() for one in pod["status"]["containerStatuses"]} == {0}


class TwoReplicas(EveryInstallation):
    def test_pods_are_filtered_during_an_upgrade(self, site, record_property):
        site.called_extender()

        with site.load(record_property) as placed:
            site.upgrade()

        assert [one for one in placed if not one.expected] == []
        site.wait_filtering()
        assert sorted(map(node_of, site.extenders())) == list(WORKERS)

    def test_other_replica_takes_over_from_a_node_that_is_cut_off(self, site, record_property):
        called = site.called_extender()

        with cut_off(site, node_of(called)):
            with site.load(record_property):
                wait(lambda: len(site.extenders()) == 1, "the node to be found unreachable")
            site.wait_filtering()
            code, printed = site.checkout.attempt(site.doctor)

        assert code == 9
        assert f"pod {called['metadata']['name']} is not Ready because its node {node_of(called)} is not" in printed

    def test_pods_are_filtered_during_a_drain(self, site, record_property):
        node = node_of(site.called_extender())

        try:
            with site.load(record_property) as placed:
                # --force is for the bare pods of the load.
                site.run(f"kubectl drain {node} --ignore-daemonsets --force")
                site.wait_rolled_out()
        finally:
            site.run(f"kubectl uncordon {node}")

        assert [one for one in placed if not one.expected] == []
        site.wait_filtering()
        assert [node_of(pod) == node for pod in site.extenders()] == [False, False]


@contextmanager
def cut_off(site, node):
    try:
        with site.cluster.cut_off(node):
            yield
    finally:
        site.cluster.wait_ready()
        wait(lambda: len(site.extenders()) == 2, "both extenders to be Ready again")


def enforce_until_moved(site, shop):
    """Step 7."""
    before, extenders = len(shop.evicted()), [one["metadata"]["uid"] for one in site.extenders()]
    site.configure(shop.namespace)
    site.apply()

    def moved():
        return [one for one in site.custom("evictionrecords") if one.get("status", {}).get("landing") == "Moved"]

    (record,) = wait(moved, "a pod to be moved", timeout=600, seen=lambda: site.custom("deschedulerreports"))
    wait(lambda: shop.events("EvictionMoved"), "its event")
    records = site.run(guide.command("7.", "get evictionrecords"))
    events = site.run(f"{EVENTS}EvictionMoved")
    assert re.search(r"encoder-.*Moved", records)
    assert "EvictionMoved" in events
    assert shop.evicted()[before:] == [record["spec"]["pod"]["name"]]
    assert record["status"]["node"] in WORKERS
    assert [one["metadata"]["uid"] for one in site.extenders()] == extenders


def assert_page_is_served(site):
    url = "http://127.0.0.1:8000/page/"
    with site.checkout.terminal("bayplan page --no-browser --port 8000", http_ok(url)), requests.Session() as session:
        session.trust_env = False
        assert "</html>" in session.get(url, timeout=30).text
        frame = session.get(f"{url}frame", timeout=30).text
    assert all(node in frame for node in site.cluster.nodes)


class TestService(TwoReplicas):
    settings = {"layout": "service"}

    def test_only_kube_schedulers_certificate_is_answered(self, site):
        def ask(context):
            name = f"bayplan-extender.{NAMESPACE}.svc"
            tls = context.wrap_socket(socket.create_connection(("10.96.99.99", 8443), 10), server_hostname=name)
            with tls, suppress(ssl.SSLError, ConnectionError):  # TLS 1.3 refuses a client after the handshake
                tls.sendall(b"POST /v1/filter HTTP/1.1\r\nHost: extender\r\nContent-Length: 2\r\n\r\n{}")
                return tls.recv(4)
            return b""

        context = ssl.create_default_context(cafile=site.host_files / "ca.crt")
        assert ask(context) == b""
        context.load_cert_chain(site.host_files / "client.crt", site.host_files / "client.key")
        assert ask(context) == b"HTTP"


class TestControlPlaneHost(EveryInstallation):
    settings = {"layout": "control-plane-host"}

    def test_page_is_served(self, site):
        assert_page_is_served(site)

    def test_extender_is_closed_on_the_hosts_address(self, site):
        for port in (8888, 8889):
            with pytest.raises(ConnectionRefusedError):
                socket.create_connection((site.cluster.nodes[HOST].address, port), 10)

    def test_scheduling_fails_open_during_an_upgrade(self, site, record_property):
        with site.load(record_property) as placed:
            site.upgrade()

        assert not all(one.filtered for one in placed)
        site.wait_filtering()

    def test_liveness_probe_restarts_an_extender_that_hangs(self, site):
        for process in site.processes("extender"):
            os.kill(int(process.name), signal.SIGSTOP)

        wait(lambda: not site.extenders(), "a probe to fail")
        assert site.place() == HOST
        (pod,) = wait(site.extenders, "the restart")
        assert pod["status"]["containerStatuses"][0]["restartCount"] == 1
        site.wait_filtering()


class TestBase(TwoReplicas):
    settings = {"layout": "base", "helm": {"descheduler": {"kind": "CronJob"}}}

    @pytest.mark.usefixtures("busy_shop")
    def test_observing_evicts_nobody(self, site, shop):
        wait(lambda: site.custom("evictionrecords") and shop.events("WouldEvict"), "an observed eviction", timeout=600)

        assert "encoder-" in site.run(*guide.commands("6."))
        assert "encoder-" in site.run(f"kubectl -n {NAMESPACE} get evictionrecords -o wide")
        assert "observe" in site.run(REPORT)
        assert "encoder-" in site.run(f"{EVENTS}WouldEvict")
        assert shop.evicted() == []

    @pytest.mark.usefixtures("busy_shop")
    def test_refusals_name_their_check(self, site, shop):
        single = f"{shop.namespace}/{shop.pods('single')[0]['metadata']['name']}"
        wait(lambda: "ready-floor" in str(site.custom("deschedulerreports")), "a refusal", timeout=600)

        explain = guide.command("6.", "explain").replace("NAMESPACE/NAME", single)
        for line in (explain, f"{EVENTS}EvictionRefused", f"{REPORT} -o jsonpath='{{.status.lastRun.refusals}}'"):
            # The run after an observed eviction reports only the node's limit.
            wait(lambda line=line: "ready-floor" in site.run(line), f"the check in `{line}`", timeout=300, interval=5)

    @pytest.mark.usefixtures("busy_shop")
    def test_cron_job_evicts_once_the_policy_enforces(self, site, shop):
        enforce_until_moved(site, shop)

    def test_cron_job_keeps_running_while_a_run_is_stranded_on_a_lost_node(self, site):
        lost, other = WORKERS

        def runs(node, phase):
            pods = [pod for pod in site.pods("descheduler") if (node_of(pod), pod["status"]["phase"]) == (node, phase)]
            return {pod["metadata"]["name"] for pod in pods}

        # The run must be bound before the node is found unreachable.
        wait(lambda: 105 < time.time() % 120 < 115, "the next run to be near")
        site.run(f"kubectl cordon {other}")
        with cut_off(site, lost):
            try:
                wait(lambda: runs(lost, "Pending"), "a run on the lost node")
            finally:
                site.run(f"kubectl uncordon {other}")
            earlier = runs(other, "Succeeded")

            wait(lambda: runs(other, "Succeeded") - earlier, "the next run to succeed")


class TestHelm(EveryInstallation):
    settings = {"layout": "base", "helm": {"page": {"enabled": True}}}

    def test_page_is_served(self, site):
        assert_page_is_served(site)

    @pytest.mark.usefixtures("busy_shop")
    def test_loop_evicts_once_the_policy_enforces(self, site, shop):
        enforce_until_moved(site, shop)

    def test_verification_passes_after_an_upgrade(self, site):
        site.upgrade()

        assert re.search(rf"{HOST} +headroom", site.verify())

    def test_solver_in_the_image_makes_room_for_a_pending_pod(self, site):
        slot = "example.com/slot"

        def offer(node, count):
            path = f"/api/v1/nodes/{node}"
            site.api.patch(f"{path}/status", {"status": {"capacity": {slot: count}}})
            wait(lambda: site.api.get(path)["status"]["allocatable"].get(slot) == count, "the kubelet to offer slots")

        with closing(Scene(site.cluster.plane)) as scene:
            site.configure(scene.namespace, plan={"trigger": "stable-queue", "eviction": {"minPodAge": "0s"}})
            site.apply()
            for node in WORKERS:
                offer(node, "1")
            scene.create(objects.deployment("small", 2, workload(limits={slot: 1}, schedulerName=site.scheduler)))
            scene.expose("small")
            scene.wait_ready("small", 2, timeout=180)
            for node in WORKERS:
                offer(node, "2")

            scene.create(objects.pod("large", workload(limits={slot: 2}, schedulerName=site.scheduler)))

            plans = functools.partial(site.custom, "placementplans")
            wait(
                lambda: any(one.get("status", {}).get("phase") == "Completed" for one in plans()), "a plan", seen=plans
            )
            scene.wait_ready("large", 1)
            scene.wait_ready("small", 2)
            assert len(scene.evicted()) == 1
