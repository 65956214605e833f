"""The objects at which the table's requests aim. They never change: no controller runs, and writes are dry runs."""

from descheduler.reporting.events import COMPONENT
from policies.values.steering import CONFIGURATION, GATE
from sources.kube.leases import PAUSE, leases_path
from tests.e2e.versions import DEVICES
from tests.manifests import NAMESPACE

ADMISSION = "/apis/admissionregistration.k8s.io/v1"
OURS = f"/apis/bayplan.dev/v1alpha1/namespaces/{NAMESPACE}"
OWNER = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-abc", "uid": "1", "controller": True}
PREEMPTED = {"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler"}
HOLD = {
    "apiVersion": "bayplan.dev/v1alpha1",
    "kind": "EvictionHold",
    "spec": {"pod": {"namespace": "shop", "name": "web"}, "node": "calm", "requestedAt": 1},
}


def named(name, **fields):
    return {"metadata": {"name": name}, **fields}


def pod(name, metadata=None, **spec):
    containers = [{"name": "app", "image": "app"}]
    return {"metadata": {"name": name, **(metadata or {})}, "spec": {"containers": containers, **spec}}


def event(name, author):
    return named(name, involvedObject={"namespace": "shop"}, source={"component": author}, reportingComponent=author)


def create_samples(api):
    for name in (NAMESPACE, "shop", "blog"):
        api.create("/api/v1/namespaces", named(name))
    taint = {"key": "status-taint.cluster-autoscaler.kubernetes.io/bayplan", "effect": "NoSchedule"}
    for name, taints in (("calm", []), ("closed", [taint])):
        api.create("/api/v1/nodes", named(name))
        api.patch(f"/api/v1/nodes/{name}", {"spec": {"taints": taints, "providerID": name}})
    _create_pods(api)
    _create_claims(api)
    for name in (PAUSE, "bayplan-descheduler", "bayplan-scheduler"):
        api.create(leases_path(NAMESPACE), named(name))
    api.create(leases_path("kube-system"), named("kube-scheduler"))
    for author in (COMPONENT, "kubelet"):
        api.create("/api/v1/namespaces/shop/events", event(author, author))
    for name in ("bayplan-webhook-tls", "bayplan-steering-tls"):
        api.create(f"/api/v1/namespaces/{NAMESPACE}/secrets", named(name))
    api.create(f"/api/v1/namespaces/{NAMESPACE}/configmaps", named("bayplan-policy"))
    api.create(f"{ADMISSION}/validatingwebhookconfigurations", named("bayplan-drains"))
    api.create(f"{ADMISSION}/mutatingwebhookconfigurations", named(CONFIGURATION))
    api.create(f"{OURS}/evictionholds", HOLD | named("held", status={"phase": "Surging", "replacement": {"name": "a"}}))


def _create_pods(api):
    web = pod("web", {"labels": {"pod-template-hash": "abc"}, "ownerReferences": [OWNER]}, nodeName="calm")
    detached = {"labels": {"bayplan.dev/detached": "abc"}, "ownerReferences": [OWNER | {"controller": False}]}
    enrolled = {"labels": {"bayplan.dev/enrolled": "true"}, "ownerReferences": [OWNER]}
    preempted = {"conditions": [PREEMPTED]}
    for namespace, body, status in (
        *((one, web, {}) for one in ("shop", "blog", "kube-system", NAMESPACE)),
        *((namespace, pod("pending"), {}) for namespace in ("blog", "kube-system")),
        ("shop", pod("detached", detached, nodeName="calm"), {}),
        ("shop", pod("waiting", enrolled, schedulerName="bayplan-scheduler"), {}),
        ("shop", pod("gated", schedulingGates=[{"name": GATE}]), {}),
        ("shop", pod("nominated"), {"nominatedNodeName": "calm"}),
        ("shop", pod("victim", nodeName="calm"), preempted),
        ("kube-system", pod("critical", nodeName="calm", priorityClassName="system-node-critical"), preempted),
        (NAMESPACE, pod("replica", serviceAccountName="bayplan-scheduler"), {}),
    ):
        pods = f"/api/v1/namespaces/{namespace}/pods"
        api.create(pods, body)
        api.patch(f"{pods}/{body['metadata']['name']}/status", {"status": status})


def _create_claims(api):
    size, access = {"storage": "1Gi"}, {"accessModes": ["ReadWriteOnce"]}
    volume = access | {"capacity": size, "csi": {"driver": "example.org", "volumeHandle": "a"}}
    claim = access | {"resources": {"requests": size}}
    for path, spec, bound in (
        ("/api/v1/persistentvolumes", volume, {"claimRef": {"namespace": "shop", "name": "bound", "uid": "1"}}),
        ("/api/v1/namespaces/shop/persistentvolumeclaims", claim, {"volumeName": "bound"}),
    ):
        api.create(path, named("free", spec=spec))
        api.create(path, named("bound", spec=spec | bound))
    if DEVICES.present:
        api.create("/apis/resource.k8s.io/v1/namespaces/shop/resourceclaims", named("gpu", spec={}))
