"""The real kube-scheduler does all its work under the admission policies of the layout `base`."""

import pytest
import yaml

from controlplane import objects
from controlplane.waiting import wait_until
from sources.kube.leases import leases_path
from tests.e2e.rights.rows import CLAIMS, SHOP
from tests.e2e.rights.samples import named, pod
from tests.e2e.rights.server import rights_server
from tests.e2e.versions import DEVICES
from tests.manifests import FILES, NAMESPACE, rendered
from tests.rights_page import READS, explained, is_restricted

pytestmark = pytest.mark.together

SCHEDULER = "bayplan-scheduler"
ON_FULL = {"nodeSelector": {"room": "one"}}
AT, USE = "2026-01-01T00:00:00Z", {"cpu": "0", "memory": "0"}
CONTAINER = {"name": "app", "image": "app", "ready": True, "state": {"running": {"startedAt": AT}}, "lastState": {}}
# The admission policy compares all that a kubelet reports. The mark is left from an eviction that failed.
RUNNING = {
    "phase": "Running",
    "startTime": AT,
    "podIPs": [{"ip": "192.0.2.1"}, {"ip": "2001:db8::1"}],
    "containerStatuses": [CONTAINER | {"allocatedResources": USE, "resources": {"requests": USE}}],
    "conditions": [
        {"type": "DisruptionTarget", "status": "True", "reason": "EvictionByEvictionAPI"},
        {"type": "Ready", "status": "True", "lastTransitionTime": AT},
    ],
}


@pytest.fixture(scope="module")
def api(binaries):
    with rights_server(binaries) as server:
        plane = server.plane
        server.install(rendered("base"))
        plane.admin.delete(leases_path(NAMESPACE, SCHEDULER))
        plane.admin.create("/apis/scheduling.k8s.io/v1/priorityclasses", objects.priority_class("high", 1000))
        plane.admin.patch("/api/v1/nodes/calm/status", {"status": {"allocatable": {"pods": "100"}}})
        configuration = yaml.safe_load((FILES / "kube-scheduler.yaml").read_text())
        del configuration["extenders"]
        plane.start_scheduler(SCHEDULER, configuration, token=server.caller(SCHEDULER).token)
        yield plane.admin


def create(api, name, **spec):
    api.create(f"{SHOP}/pods", pod(name, schedulerName=SCHEDULER, **spec))


def wait_bound(api, name):
    path = f"{SHOP}/pods/{name}"
    return wait_until(
        lambda: api.get(path)["spec"].get("nodeName"), "the binding", seen=lambda: api.get(path)["status"]
    )


@pytest.mark.parametrize("role", ["system:kube-scheduler", "system:volume-scheduler"])
def test_every_write_of_this_versions_role_has_an_admission_policy_or_a_reason(api, role):
    shipped = rendered("base")

    open_writes = {
        (verb, resource)
        for rule in api.get(f"/apis/rbac.authorization.k8s.io/v1/clusterroles/{role}")["rules"]
        for resource in set(rule["resources"]) - explained(SCHEDULER)
        for verb in set(rule["verbs"]) - READS
        if not is_restricted(shipped, SCHEDULER, verb, resource)
    }

    assert open_writes == set()


def test_it_leads_preempts_binds_and_tells(api):
    node = {"metadata": {"name": "full", "labels": {"room": "one"}}, "status": {"allocatable": {"pods": "2"}}}
    api.create("/api/v1/nodes", node | {"spec": {"taints": [{"key": "kept", "effect": "NoSchedule"}]}})
    api.create(f"{SHOP}/pods", pod("theirs", nodeName="full", terminationGracePeriodSeconds=0))
    create(api, "ours", nodeName="full", terminationGracePeriodSeconds=0)
    for victim in ("theirs", "ours"):
        api.patch(f"{SHOP}/pods/{victim}/status", {"status": RUNNING})

    for name in ("first", "second"):
        create(api, name, priorityClassName="high", tolerations=[{"operator": "Exists"}], **ON_FULL)
        assert wait_bound(api, name) == "full"

    def reasons():
        return {one.get("reason") for one in api.items("/api/v1/events")}

    expected = {"LeaderElection", "FailedScheduling", "Preempted", "Scheduled"}
    wait_until(lambda: reasons() >= expected, "its Events", seen=reasons)


def test_it_tells_autoscalers_of_a_pod_that_fits_nowhere(api):
    create(api, "homeless", nodeSelector={"room": "none"})

    (condition,) = wait_until(lambda: api.get(f"{SHOP}/pods/homeless")["status"].get("conditions"), "the condition")

    assert condition["reason"] == "Unschedulable"


def test_it_binds_a_volume_and_has_another_provisioned(api):
    volume, claims = "/api/v1/persistentvolumes/free", f"{SHOP}/persistentvolumeclaims"
    spec, names = api.get(f"{claims}/free")["spec"], ("static", "dynamic")
    for name, provisioner in zip(names, ("kubernetes.io/no-provisioner", "example.org"), strict=True):
        late = named(name, provisioner=provisioner, volumeBindingMode="WaitForFirstConsumer")
        api.create("/apis/storage.k8s.io/v1/storageclasses", late)
        api.create(claims, named(name, spec=spec | {"storageClassName": name}))
    api.patch(volume, {"spec": {"storageClassName": "static"}})
    api.patch(f"{volume}/status", {"status": {"phase": "Available"}})

    create(api, "stateful", volumes=[{"name": one, "persistentVolumeClaim": {"claimName": one}} for one in names])

    chosen = wait_until(lambda: api.get(f"{claims}/dynamic")["metadata"].get("annotations"), "the claim's node")
    assert chosen == {"volume.kubernetes.io/selected-node": "calm"}
    assert api.get(volume)["spec"]["claimRef"]["name"] == "static"


@pytest.mark.needs(DEVICES)
def test_it_allocates_a_device(api):
    group, pool = "/apis/resource.k8s.io/v1", {"name": "calm", "generation": 1, "resourceSliceCount": 1}
    devices = {"driver": "example.org", "nodeName": "calm", "pool": pool, "devices": [{"name": "a"}, {"name": "b"}]}
    made = api.create(f"{group}/deviceclasses", named("gpu", spec={"extendedResourceName": "example.org/gpu"}))
    api.create(f"{group}/resourceslices", named("calm", spec=devices))
    request = {"name": "gpu", "exactly": {"deviceClassName": "gpu"}}
    api.create(CLAIMS, named("one", spec={"devices": {"requests": [request]}}))

    create(api, "claiming", resourceClaims=[{"name": "gpu", "resourceClaimName": "one"}])

    assert wait_bound(api, "claiming") == "calm"
    if "extendedResourceName" in made["spec"]:  # in these versions kube-scheduler makes the claim itself
        limits = {"limits": {"example.org/gpu": "1"}}
        create(api, "extended", containers=[{"name": "app", "image": "app", "resources": limits}])
        assert wait_bound(api, "extended") == "calm"
