"""The shipped layouts on a real API server: they apply, their pods are let in, their roles suffice, they go away."""

import contextlib
import itertools
import json
import re
import socket
import ssl
import subprocess
import urllib.error
import urllib.request
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import msgspec
import pytest
import requests
import yaml

from controlplane import configs, objects
from controlplane.api import ApiRefusedError
from controlplane.build import Binaries
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import SyntheticNodeMetrics
from controlplane.objects import PodShape
from controlplane.programs.prometheus import PrometheusProcess
from controlplane.waiting import never, wait_until
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord, Landing, RecordState, Verification
from sources.kube.client import connect
from sources.kube.custom_resources import decode_record, encode_record, encode_record_status, records_path
from sources.kube.listing import list_raw
from tests.e2e.descheduling import Descheduling
from tests.e2e.scenes import Scene
from tests.e2e.shipped import Layout
from tests.manifests import DEPLOY, NAMESPACE

COMPONENTS = {
    "base": {"scheduler": 2},
    "control-plane-host": {"extender": 1},
    "service": {"extender": 2},
    "webhook": {"steering": 2, "descheduler": 2, "webhook": 2, "page": 1},
}
CONTROL_PLANE_ROLE = {"node-role.kubernetes.io/control-plane": ""}
MERGE = "application/merge-patch+json"
_NUMBERS = itertools.count(1)

pytestmark = pytest.mark.together


@pytest.fixture(scope="module")
def cluster(binaries: Binaries) -> Iterator[ControlPlane]:
    """A control plane of its own: the layouts are cluster-wide and come and go."""
    with ControlPlane(binaries, ControlPlaneOptions(nodes=2, scheduler=configs.without_extender())) as plane:
        plane.add_nodes(1, prefix="host", shape=objects.NodeShape(labels=CONTROL_PLANE_ROLE))
        yield plane


@pytest.fixture(scope="module")
def base(cluster: ControlPlane) -> Iterator[Layout]:
    """The layout base, applied for all tests that ask for it; those of the layouts stand before them."""
    layout = Layout(cluster, "base")
    layout.apply()
    yield layout
    layout.remove()


@pytest.fixture
def looping(cluster: ControlPlane) -> Iterator[Layout]:
    """A layout whose descheduler is a loop."""
    layout = Layout(cluster, "webhook", values={"descheduler": {"kind": "Deployment"}, "enforce": ["*"]})
    layout.apply()
    yield layout
    layout.remove()


@pytest.mark.expects_blind("403 Forbidden")
def test_without_its_binding_a_running_loop_evicts_nobody_and_with_it_one(
    looping: Layout, prometheus: PrometheusProcess, node_figures: SyntheticNodeMetrics
) -> None:
    """The kill switch of docs/operate/troubleshoot.md; then the shipped rights are enough to evict, record and tell."""
    pod, *_ = looping.wait_running("descheduler", 2)
    with contextlib.closing(Scene(looping.plane)) as scene:
        made = Descheduling(scene, prometheus, node_figures)
        node = made.crowd()
        victim = made.pod_on("big", node)
        policy = yaml.safe_dump(made.policy(limits=[{"scope": "cluster", "max": 1, "window": "10m"}]))
        container = looping.container("bayplan-descheduler", "descheduler")
        with container.program("loop", pod, policy=policy) as loop:
            wait_until(made.leader, "the loop to lead", seen=loop.tail)
            looping.plane.kubectl("delete", "clusterrolebinding", "bayplan-descheduler")
            made.heat(node)
            wait_until(lambda: "403" in loop.tail(200), "the loop to be refused", seen=loop.tail)

            never(scene.evictions, "an eviction call", during=3)
            assert made.records() == {}

            looping.apply()
            wait_until(made.evicted, "an eviction after the right is back", seen=loop.tail)
            wait_until(lambda: made.states() == {victim: "Accepted"}, "the record", seen=made.states)
            wait_until(lambda: len(scene.events("Evicted")) == 2, "the events on the pod and its Deployment")
        account = f"system:serviceaccount:{NAMESPACE}:bayplan-descheduler"
        assert [(request.name, request.user, request.code) for request in scene.evictions()] == [(victim, account, 201)]


# CI installs the other layouts in test_as_shipped.py, or for the tests below.
@pytest.mark.parametrize(
    "name",
    [name if name == "service" else pytest.param(name, marks=pytest.mark.long_installation) for name in COMPONENTS],
)
def test_layout_applies_its_pods_are_let_in_and_it_goes_away(cluster: ControlPlane, name: str) -> None:
    """The layout webhook has the chart's defaults, and the nodes of its pods are drained."""
    layout = Layout(cluster, name, bare=name != "webhook")

    try:
        layout.apply()
        pods = [pod for component, count in COMPONENTS[name].items() for pod in layout.wait_running(component, count)]
        if layout.bare:
            cluster.kubectl("-n", NAMESPACE, "create", "job", "--from=cronjob/bayplan-descheduler", "once")
            layout.wait_running("descheduler", 1)
        else:
            for node in {pod["spec"]["nodeName"] for pod in pods}:
                drain(cluster, node)
    finally:
        layout.remove()

    with pytest.raises(ApiRefusedError, match="404"):
        cluster.admin.get(f"/api/v1/namespaces/{NAMESPACE}")


def drain(cluster: ControlPlane, node: str) -> None:
    """Drain a node, see that no pod of Bayplan is left there, and open it again."""
    try:
        cluster.kubectl("drain", node, "--ignore-daemonsets")
        assert cluster.admin.items(f"/api/v1/namespaces/{NAMESPACE}/pods", fieldSelector=f"spec.nodeName={node}") == []
    finally:
        cluster.kubectl("uncordon", node)


@pytest.mark.parametrize(
    ("account", "renewal", "otherwise"),
    [
        ("scheduler", "PUT", "workload-high"),
        ("extender", "PATCH", "workload-low"),
        ("descheduler", "PUT", "workload-low"),
    ],
)
def test_flow_schemas_give_leases_and_the_scheduler_their_priority(base, account, renewal, otherwise):
    admin = base.plane.admin
    levels = admin.items("/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations")
    names = {level["metadata"]["uid"]: level["metadata"]["name"] for level in levels}
    token = base.plane.service_account_token(NAMESPACE, f"bayplan-{account}")
    lease = f"/apis/coordination.k8s.io/v1/namespaces/{NAMESPACE}/leases/bayplan-{account}"

    def level_of(method, path):
        """A request is classified before its body is read, so an empty one shows the level and changes nothing."""
        with requests.Session() as session:
            session.trust_env = False
            headers = {"Authorization": f"Bearer {token}"}
            answer = session.request(method, admin.server + path, headers=headers, verify=admin.ca_file, timeout=30)
        return names[answer.headers["X-Kubernetes-PF-PriorityLevel-UID"]]

    wait_until(lambda: level_of(renewal, lease) == "leader-election", "the priority level of Leases")
    wait_until(lambda: level_of("GET", "/api/v1/nodes") == otherwise, "the priority level of other requests")
    assert level_of("GET", "/api/v1/namespaces/default/pods") == otherwise


def test_record_comes_back_from_the_server_as_it_was_written(base: Layout) -> None:
    record = EvictionRecord(
        name="0d1c7c8e-0000-4000-8000-000000000001",
        pod_uid="0d1c7c8e-0000-4000-8000-000000000001",
        pod="web-0",
        namespace="shop",
        node="n1",
        rule="buoyancy",
        reason="headroom -0.2 below 0",
        at=0.0,
        workload=WorkloadRef("Deployment", "shop", "web"),
        controller=WorkloadRef("ReplicaSet", "shop", "web-1"),
        destination="n2",
        writer="a",
        policy_hash="abc",
        evidence={"headroom": -0.2, "node.cpu": 1.2},
    )
    api = base.plane.admin

    made = api.create(records_path(NAMESPACE), encode_record(record, NAMESPACE))
    seen = Verification(landing=Landing.MOVED, replacement="web-9", replacement_uid="u9", node="n2", ready_at=5.25)
    after = replace(record, state=RecordState.ACCEPTED, answer="201", verification=seen)
    patch = {"status": encode_record_status(after)}
    patched = api.call("PATCH", records_path(NAMESPACE, record.name), patch, content_type=MERGE)

    assert without_server_fields(decode_record(made)) == without_server_fields(record)
    assert without_server_fields(decode_record(patched)) == without_server_fields(after)
    table = base.plane.kubectl("-n", NAMESPACE, "get", "evrec")
    assert table.split()[:9] == ["NAME", "NAMESPACE", "POD", "NODE", "RULE", "STATE", "LANDING", "SURGE", "AGE"]
    assert "Moved" in table
    (listed,) = list_raw(connect(base.plane.admin_kubeconfig, trim=True), records_path(NAMESPACE)).items
    assert isinstance(listed["spec"], msgspec.Raw), "the services should parse only the records that have changed"
    assert decode_record(listed) == decode_record(patched)


def without_server_fields(record: EvictionRecord) -> EvictionRecord:
    """Return a record without what the server gives it."""
    return replace(record, at=0.0, resource_version="")


def test_nobody_of_ours_may_delete_a_pod_or_read_a_secret(base: Layout) -> None:
    plane = base.plane
    for account in ("bayplan-extender", "bayplan-descheduler"):
        with plane.connect(plane.service_account_token(NAMESPACE, account)) as api:
            for method, path in (
                ("DELETE", "/api/v1/namespaces/default/pods/web-0"),
                ("GET", f"/api/v1/namespaces/{NAMESPACE}/secrets"),
            ):
                with pytest.raises(ApiRefusedError) as refused:
                    api.call(method, path)
                assert refused.value.status == 403


@pytest.mark.expects_blind("cannot be reached")
def test_extender_and_descheduler_work_with_their_shipped_arguments_and_rights(base: Layout) -> None:
    plane = base.plane
    pod, _ = base.wait_running("scheduler", 2)
    policy = offline(base.config_map("bayplan-policy", "policy.yaml"))
    extender = base.container("bayplan-scheduler", "extender")
    descheduler = base.container("bayplan-descheduler", "descheduler")
    admin = f"http://127.0.0.1:{extender.port('--admin-port')}"

    with extender.program("extender", pod, policy=policy) as program:
        ready_page = f"{admin}/readyz"
        wait_until(lambda: fetch(ready_page)[0] == 200, "readiness", seen=program.tail)
        configuration = yaml.safe_load(base.config_map("bayplan-scheduler-configuration", "config.yaml"))
        configuration["extenders"][0]["urlPrefix"] = f"http://127.0.0.1:{extender.port('--port')}/v1"
        plane.start_scheduler("bayplan-scheduler", configuration)
        wait_until(lambda: asked(plane, "bayplan-scheduler", admin), "a filter call", seen=program.tail)
        plane.stop_scheduler("bayplan-scheduler")
        leases = [lease["metadata"]["name"] for lease in plane.admin.items(LEASES)]
        ready = json.loads(fetch(ready_page)[1])

    run = descheduler.program("descheduler", pod, policy=policy)
    run.start()
    code = run.wait_ended(60)

    assert f"bayplan-extender-{pod['metadata']['name']}" in leases
    assert not [remark for remark in ready["remarks"] if "forbidden" in remark.lower()]
    assert code == 7, run.tail()  # all that it lacks is Prometheus
    assert "orbidden" not in run.tail(200)
    report = plane.admin.get(f"/apis/bayplan.dev/v1alpha1/namespaces/{NAMESPACE}/deschedulerreports/descheduler")
    assert report["status"]["lastRun"]["mode"] == "observe"
    assert plane.admin.get(f"{LEASES}/bayplan-descheduler")["spec"]["holderIdentity"] == ""
    assert plane.audit.evictions(namespace="default") == []


def test_kube_scheduler_reaches_the_extender_over_tls_with_its_own_certificate(
    cluster: ControlPlane, base: Layout, tmp_path: Path
) -> None:
    subprocess.run([DEPLOY / "recipes/service/make-certificates", tmp_path], check=True, capture_output=True)
    layout = Layout(cluster, "service", certificates=tmp_path)
    extender = layout.container("bayplan-extender", "extender")
    pod, _ = base.wait_running("scheduler", 2)
    address = f"127.0.0.1:{extender.port('--port')}"
    configuration = yaml.safe_load((DEPLOY / "recipes/service/scheduler-configuration.yaml").read_text())
    webhook = configuration["extenders"][0]
    webhook["urlPrefix"] = re.sub(r"//[\d.:]+/", f"//{address}/", webhook["urlPrefix"])
    webhook["tlsConfig"] = {key: layout.here(value) for key, value in webhook["tlsConfig"].items()}
    configuration["profiles"][0]["schedulerName"] = "over-tls"
    policy = offline(base.config_map("bayplan-policy", "policy.yaml"), scope={"schedulerNames": ["over-tls"]})

    with extender.program("extender-tls", pod, policy=policy) as program:
        admin = f"http://127.0.0.1:{extender.port('--admin-port')}"
        wait_until(lambda: fetch(f"{admin}/readyz")[0] == 200, "readiness", seen=program.tail)
        cluster.start_scheduler("over-tls", configuration)
        wait_until(lambda: asked(cluster, "over-tls", admin), "a filter call", seen=program.tail)
        cluster.stop_scheduler("over-tls")
        with pytest.raises((ssl.SSLError, ConnectionError)):
            ask_without_certificate(extender.port("--port"), tmp_path / "ca.crt")


def asked(plane: ControlPlane, scheduler: str, admin: str) -> bool:
    """Let a scheduler bind one more pod, and tell whether the extender at `admin` was asked about any by now.

    On a busy machine the first call may take longer than `httpTimeout`; the pod is bound all the same.
    """
    name = f"asks-{next(_NUMBERS)}"
    plane.admin.create("/api/v1/namespaces/default/pods", objects.pod(name, PodShape(scheduler=scheduler)))
    path = f"/api/v1/namespaces/default/pods/{name}"
    wait_until(lambda: plane.admin.get(path)["spec"].get("nodeName"), f"{name} to be bound")
    shown = fetch(f"{admin}/metrics")[1]
    count = re.search(r'^bayplan_extender_request_seconds_count{verb="filter"} (\S+)$', shown, re.MULTILINE)
    return count is not None and float(count[1]) > 0


def ask_without_certificate(port: int, authority: Path) -> bytes:
    """Ask as somebody who trusts the extender and whom it does not know."""
    context = ssl.create_default_context(cafile=str(authority))
    name = "bayplan-extender.bayplan-system.svc"
    with (
        socket.create_connection(("127.0.0.1", port), timeout=5) as plain,
        context.wrap_socket(plain, server_hostname=name) as secure,
    ):
        secure.sendall(b"GET /v1/filter HTTP/1.0\r\n\r\n")
        return secure.recv(1)


def offline(policy: str, **sections: object) -> str:
    """Return the policy with a Prometheus that nobody is, so that no test waits for a name to be resolved."""
    patch = {"kind": "PolicyPatch", "signals": {"prometheus": {"url": "http://127.0.0.1:1"}}, **sections}
    return f"{policy}---\n{yaml.safe_dump(patch)}"


LEASES = f"/apis/coordination.k8s.io/v1/namespaces/{NAMESPACE}/leases"


def fetch(url: str) -> tuple[int, str]:
    """Return status and body of a page of ours, status 0 while nobody listens."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(url, timeout=5) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()
    except OSError:
        return 0, ""
