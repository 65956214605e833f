"""A cluster in which Bayplan's pods really run, with a shop whose nodes need relief.

It has a network namespace of its own, with the nodes and the running pods on a bridge. NetworkPolicies are not
enforced, and a CronJob runs when a test makes its Job.
"""

import contextlib
import itertools
import os
import time
from dataclasses import replace

import pytest

from controlplane import configs, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import Exporter
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from tests.e2e.hosting import backdating, network
from tests.e2e.hosting.kubelets import ADDRESS, Kubelets
from tests.e2e.hosting.metrics_api import metrics_api
from tests.e2e.hosting.usage import GI, Usage, uses
from tests.e2e.versions import ENROLMENT
from tests.manifests import DEPLOY, NAMESPACE

CONTROL, CPU_HOT, MEMORY_HOT, WARM = "control-plane", "cpu-hot", "memory-hot", "warm"
TAINTED, ALSO_TAINTED = "tainted-1", "tainted-2"
COOL = tuple(f"cool-{number}" for number in range(1, 5))  # one for each move, since a node takes one at a time
NODES = (CONTROL, CPU_HOT, MEMORY_HOT, WARM, TAINTED, ALSO_TAINTED, *COOL)
SHOP, INTERNAL = "shop", "internal"
# The nodes of each Deployment's pods, and their shape. The cool nodes have the most requests, so that kube-scheduler
# alone would prefer `warm`.
WORKLOADS = {
    (SHOP, "encoder"): ([CPU_HOT], objects.PodShape(annotations=uses(cores=3))),
    (SHOP, "search"): ([CPU_HOT] * 4, objects.PodShape(annotations=uses(cores=1.2))),
    (SHOP, "thumbnails"): ([MEMORY_HOT], objects.PodShape(annotations=uses(memory=10 * GI))),
    (SHOP, "reports"): ([MEMORY_HOT] * 4, objects.PodShape(annotations=uses(memory=5.25 * GI))),
    (SHOP, "api"): ([WARM], objects.PodShape(annotations=uses(cores=5.4, memory=20 * GI))),
    (SHOP, "reserve"): (COOL, objects.PodShape(cpu="2", memory="8Gi")),
    (SHOP, "cart"): ([TAINTED, WARM, WARM], objects.PodShape()),
    (INTERNAL, "chat"): ([ALSO_TAINTED, WARM, WARM], objects.PodShape()),
}
_PROMETHEUS = network.address_of(50)
_CONTROL_ROLE = "node-role.kubernetes.io/control-plane"
_INSTALLED_KINDS = (
    "validatingwebhookconfigurations,mutatingwebhookconfigurations,"
    "validatingadmissionpolicybindings,validatingadmissionpolicies,"
    f"{'mutatingadmissionpolicybindings,mutatingadmissionpolicies,' * ENROLMENT.present}"
    "rolebindings,roles,clusterrolebindings,clusterroles,flowschemas,crds"
)
_NOT_MONITORING = "metadata.namespace!=monitoring"
_DAY = 86400
_CLIENT_CA = DEPLOY.parent / "tests/extender/tls/client-ca.pem"
_NUMBERS = itertools.count(1)


def without_piles(workloads):
    """Split each Deployment that runs on a single node into single replicas, or evenOut would spread it too."""
    found = {}
    for (namespace, app), (nodes, shape) in workloads.items():
        if len(nodes) > 1 and len(set(nodes)) == 1:
            found |= {(namespace, f"{app}{number}"): ([node], shape) for number, node in enumerate(nodes)}
        else:
            found[namespace, app] = nodes, shape
    return found


class HostedCluster:
    """The control plane and its kubelets; `hosted_cluster` makes one."""

    def __init__(self, plane, kubelets):
        self.plane, self.api, self.kubelets = plane, plane.admin, kubelets
        self._shops_scheduler = None

    def pods(self, namespace, app):
        """Return a Deployment's pods that are not being deleted."""
        found = self.api.items(f"/api/v1/namespaces/{namespace}/pods", labelSelector=f"app={app}")
        return [pod for pod in found if "deletionTimestamp" not in pod["metadata"]]

    def nodes_of(self, namespace, app):
        """Return the nodes of those pods."""
        return sorted(pod["spec"].get("nodeName", "") for pod in self.pods(namespace, app))

    def deploy(self, namespace, app, replicas, shape=None):
        """Create a Deployment with a readiness probe and a Service. Prometheus has its Service only while it runs."""
        shape = replace(shape or objects.PodShape(), probed=True)
        if namespace == SHOP and self._shops_scheduler:
            shape = replace(shape, scheduler=self._shops_scheduler)
        services = f"/api/v1/namespaces/{namespace}/services"
        if namespace != "monitoring" and not self.api.find(f"{services}/{app}"):
            self.api.create(services, objects.service(app))
        deployment = objects.deployment(app, replicas, shape)
        self.api.create(objects.collection(deployment, namespace), deployment)

    def start_scheduler(self, configuration=None):
        """Start the cluster's own kube-scheduler anew."""
        self.plane.start_scheduler("kube-scheduler", configuration or configs.without_extender())

    def add_mirror_pod_of_scheduler(self):
        """Add kube-scheduler's mirror pod on the control-plane host, as kubeadm leaves it."""
        marks = {"kubernetes.io/config.mirror": "1", "kubernetes.io/config.source": "file"}
        shape = objects.PodShape(annotations=marks, spec={"nodeName": CONTROL})
        self.api.create("/api/v1/namespaces/kube-system/pods", objects.pod(f"kube-scheduler-{CONTROL}", shape))

    @contextlib.contextmanager
    def shop(self, scheduler=None, workloads=WORKLOADS):
        """Put the `workloads` on their nodes, as if two days ago, and then start the cluster's scheduler.

        The shop's pod templates name the `scheduler`, if one is given.
        """
        self._shops_scheduler = scheduler
        self.kubelets.usage.forget(keep="monitoring")
        self.kubelets.sandboxes.clear()
        self.kubelets.grace_seconds = None
        self._place(workloads)
        self.start_scheduler()
        try:
            yield
        finally:
            self.plane.stop_scheduler("kube-scheduler")
            self.kubelets.grace_seconds = 0
            self._clean_up()

    def _clean_up(self):
        """Remove the workloads, and whatever is left of Bayplan."""
        kubectl = self.plane.kubectl
        for kinds in ("deployments,replicasets,daemonsets,cronjobs,jobs", "pods"):
            # kubectl would wait for one object at a time.
            kubectl("delete", kinds, "--all-namespaces", f"--field-selector={_NOT_MONITORING}", "--wait=false")
        wait_until(lambda: not self.api.items("/api/v1/pods", fieldSelector=_NOT_MONITORING), "the pods to be gone")
        self.plane.wait_established()
        # Wait for the CRDs: a namespace that is deleted at the same time can take a minute to go.
        kubectl("delete", _INSTALLED_KINDS, "--all-namespaces", "--selector=app.kubernetes.io/name=bayplan")
        self.api.delete(f"/api/v1/namespaces/{NAMESPACE}")

    def wait_until_bare(self):
        """Wait until the previous installation's namespace is gone."""
        wait_until(lambda: self.api.find(f"/api/v1/namespaces/{NAMESPACE}") is None, f"{NAMESPACE} to be gone")

    @contextlib.contextmanager
    def prometheus(self):
        """Run a Prometheus with a day of history, as the Service `prometheus.monitoring:9090`."""
        name, usage = f"prometheus-{next(_NUMBERS)}", self.kubelets.usage
        exposition = usage.backfill(self.plane.run.subfolder(name))
        service = {"metadata": {"name": "prometheus"}, "spec": {"selector": {"app": "prometheus"}}}
        service["metadata"]["labels"] = {"app.kubernetes.io/name": "prometheus"}
        service["spec"]["ports"] = [{"name": "web", "port": 9090}]
        services = "/api/v1/namespaces/monitoring/services"
        with Exporter() as exporter:
            exporter.put("usage", exposition)
            jobs = [scrape("usage", exporter.address)]
            with (
                PrometheusProcess(self.plane.run, jobs, interval="2s", name=name) as prometheus,
                network.forwarded((_PROMETHEUS, 9090), prometheus.url.removeprefix("http://")),
            ):
                self.api.create(services, service)
                try:
                    wait_until(lambda: prometheus.query("up == 1"), "the first scrape", interval=0.2)
                    yield prometheus
                finally:
                    self.api.delete(f"{services}/prometheus")

    def metrics_server(self):
        """Serve the Metrics API during a block, from the pod that otherwise stands for Prometheus."""
        return metrics_api(self.api, self.kubelets.usage, address=_PROMETHEUS, selector={"app": "prometheus"})

    def populate(self):
        """Add the nodes, and the pod behind Prometheus' Service."""
        for name in NODES:
            self.kubelets.add_node(name, {_CONTROL_ROLE: ""} if name == CONTROL else {})
        for name, key in ((CONTROL, _CONTROL_ROLE), (TAINTED, "example.com/gpu"), (ALSO_TAINTED, "example.com/gpu")):
            self.api.patch(f"/api/v1/nodes/{name}", {"spec": {"taints": [{"key": key, "effect": "NoSchedule"}]}})
        for namespace in (SHOP, INTERNAL):
            self.api.create("/api/v1/namespaces", {"metadata": {"name": namespace}})
        self.add_monitoring(WARM)

    def add_monitoring(self, node):
        """Add the pod behind Prometheus' Service, before a scheduler runs."""
        self.api.create("/api/v1/namespaces", {"metadata": {"name": "monitoring"}})
        network.add_address(_PROMETHEUS)
        self._place({("monitoring", "prometheus"): ([node], objects.PodShape(annotations={ADDRESS: _PROMETHEUS}))})

    def _place(self, workloads):
        """Bind the pods while no scheduler runs, so that their replacements are free to go anywhere."""
        for (namespace, app), (nodes, shape) in workloads.items():
            self.deploy(namespace, app, len(nodes), shape)
        for (namespace, app), (nodes, _) in workloads.items():
            wait_until(lambda: len(self.pods(namespace, app)) == len(nodes), f"the pods of {app}")  # noqa: B023
            for pod, node in zip(self.pods(namespace, app), nodes, strict=True):
                name = pod["metadata"]["name"]
                backdating.back_date(self.plane, "Pod", pod, by=2 * _DAY)
                binding = {"metadata": {"name": name}, "target": {"name": node}}
                self.api.create(f"/api/v1/namespaces/{namespace}/pods/{name}/binding", binding)
        wait_until(self._all_available, "the Deployments to be available")

    def _all_available(self):
        deployments = self.api.items("/apis/apps/v1/deployments")
        return all(one["status"].get("availableReplicas") == one["spec"]["replicas"] for one in deployments)


@contextlib.contextmanager
def hosted_cluster(binaries):
    """Start the cluster with the `NODES`."""
    with empty_cluster(binaries, NODES) as cluster:
        cluster.populate()
        yield cluster


@contextlib.contextmanager
def empty_cluster(binaries, nodes):
    """Start a cluster to which these nodes can be added, and keep this thread in its network meanwhile."""
    if os.geteuid():
        pytest.skip("network and mount namespaces need root")
    options = ControlPlaneOptions(
        kwok=False,
        apiserver_flags=(
            f"--advertise-address={network.GATEWAY}",
            f"--service-cluster-ip-range={network.SERVICES}",
            "--endpoint-reconciler-type=lease",
            "--enable-aggregator-routing=true",  # a webhook is called at its pods, since no kube-proxy runs
            "--kubelet-preferred-address-types=InternalIP",
            # As in any cluster; kube-scheduler logs errors without them.
            *(f"--{kind}-ca-file={_CLIENT_CA}" for kind in ("client", "requestheader-client")),
            "--requestheader-allowed-names=front-proxy",
            *backdating.API_SERVER_FLAGS,
        ),
        controller_flags=("--controllers=*,-cronjob-controller",),
        keep=bool(os.environ.get("E2E_KEEP")),
    )
    usage = Usage({name: network.address_of(11 + at) for at, name in enumerate(nodes)}, boot=time.time() - 3 * _DAY)
    hosts = f"127.0.0.1 localhost\n{_PROMETHEUS} prometheus.monitoring prometheus.monitoring.svc\n"
    with (
        network.bridged(),
        ControlPlane(binaries, options) as plane,
        network.forwarded(network.API_SERVICE, plane.server.removeprefix("https://")),
        Kubelets(plane, usage, hosts=hosts) as kubelets,
    ):
        yield HostedCluster(plane, kubelets)
