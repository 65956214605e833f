"""A namespace on virtual nodes, and Bayplan with the preset `recommended-v2` under its shipped rights.

The services are processes of this machine, since an emulated processor is too slow for them.
"""

import json
import os
import subprocess
from contextlib import ExitStack, contextmanager
from functools import partial

import yaml

from controlplane import configs, objects
from controlplane.cluster import ControlPlaneOptions
from controlplane.nodes.cluster import real_cluster
from controlplane.nodes.virtual import VirtualShape
from controlplane.observer import condition
from controlplane.waiting import wait_until
from launching import cluster_objects
from launching.cluster_objects import FILES, OWN, RECORDS, REPORT
from launching.services import BAYPLAN, DIRECT, Launch, ServiceProcess, as_in_pod
from launching.webhook import drains_installed, serving
from tests.e2e.placing import SCHEDULER, granted, patient_configuration
from tests.e2e.scenes import Scene, is_ready, node_of, summary
from tests.nodes.workloads import answers, workload

FIRST, SECOND, THIRD = "node-1", "node-2", "node-3"
MINUTE = 60
wait = partial(wait_until, timeout=5 * MINUTE, interval=2)
_MANIFESTS = (
    "layouts/base/scheduler-rbac.yaml",
    "layouts/base/delegated-authentication.yaml",
    "components/kubelet-stats/rbac.yaml",
    *(f"components/{name}" for name in ("enrolment", "surge", "devices", "plan-autoscalers")),
)


class Shop:
    """Lays out pods and reads what became of them. `source` is that of Bayplan's signals, or None without Bayplan."""

    def __init__(self, cluster, prometheus, source):
        self.cluster, self.prometheus, self.source = cluster, prometheus, source
        self.plane, self.scene = cluster.plane, Scene(cluster.plane)
        self.policy_file = self.plane.run.folder / "policy.yaml"

    def deploy(self, app, node, *flags, replicas=1, **settings):
        """Create a Deployment whose pods are placed on a node, from which they are free to move; return them."""
        others = [name for name in self.cluster.nodes if name != node and not self._is_cordoned(name)]
        for name in others:
            self.plane.kubectl("cordon", name)
        self.create(app, *flags, replicas=replicas, **settings)
        wait(lambda: [*map(node_of, self.scene.pods(app))] == [node] * replicas, f"{app} to be bound", interval=0.2)
        for name in others:
            self.plane.kubectl("uncordon", name)
        return self.scene.pods(app)

    def create(self, app, *flags, replicas=1, **settings):
        """Create a Deployment with a Service, and leave its pods to the scheduler."""
        shape = workload(*flags, **settings)
        shape.spec["containers"][0]["readinessProbe"]["periodSeconds"] = 10  # the default, which costs less to emulate
        self.scene.expose(app)
        self.scene.create(objects.deployment(app, replicas, shape))

    def wait_ready(self):
        """Wait until all pods are Ready."""
        wait(lambda: all(map(is_ready, self.scene.pods())), "all pods to be Ready", seen=self.describe)

    def load(self, pod, query):
        """Change the load of a pod."""
        (fresh,) = (one for one in self.scene.pods() if one["metadata"]["uid"] == pod["metadata"]["uid"])
        assert answers(fresh["status"]["podIP"], f"/load?{query}", timeout=MINUTE)

    def lost(self):
        """Return, by name, each pod that the kubelet `Evicted` or the kernel `OOMKilled`, and each node that hangs."""
        found = {event["involvedObject"]["name"]: "Evicted" for event in self._kubelet_evictions()}
        for pod in self.scene.pods():
            if "OOMKilled" in json.dumps(pod["status"].get("containerStatuses")):
                found[pod["metadata"]["name"]] = "OOMKilled"
        nodes = self.plane.admin.items("/api/v1/nodes")
        return found | {
            one["metadata"]["name"]: "NotReady" for one in nodes if condition(one, "Ready")["status"] != "True"
        }

    def records(self):
        """Return the spec of every move that Bayplan has begun."""
        return [record["spec"] for record in self.plane.admin.items(RECORDS)]

    def decisions(self):
        """Return the moves and refusals of the descheduler's last cycle."""
        status = (self.plane.admin.find(REPORT) or {}).get("status", {})
        return status.get("lastRun", {}).get("decisions") or []

    def explain(self, pod):
        """Return what `bayplan explain pod` prints."""
        name = f"{self.scene.namespace}/{pod['metadata']['name']}"
        options = (f"--kubeconfig={self.plane.admin_kubeconfig}", f"--policy={self.policy_file}")
        command = [BAYPLAN, "explain", "pod", name, *options]
        return subprocess.run(command, env=os.environ | DIRECT, capture_output=True, text=True, check=True).stdout

    def score(self, node, resource):
        """Return a node's score as the extender sees it, or None."""
        pod = self.scene.pods()[0]["metadata"]["name"]
        row = self.extender.nodes(f"{self.scene.namespace}/{pod}").get(node, {})
        return row.get("resources", {}).get(resource, {}).get("score")

    def describe(self):
        """Return the pods and Bayplan's last decisions, for the message of a failure."""
        return [*map(summary, self.scene.pods()), *self.decisions()]

    @contextmanager
    def bayplan(self):
        """Run the services. The policy adds only where the signals are, and where it acts."""
        plane = self.plane
        authorities = plane.run.write("kubelets.crt", "".join(one.certificate.read_text() for one in self._nodes()))
        signals = {
            "prometheus": {"prometheus": {"url": self.prometheus.url}},
            "kubelet": {"source": "kubelet", "kubelet": {"caFile": str(authorities)}},
        }[self.source]
        policy = {"preset": "recommended-v2", "signals": signals, "enforce": [self.scene.namespace]}
        self.policy_file.write_text(yaml.safe_dump(policy))
        self._grant_rights()
        with ExitStack() as stack:
            stack.enter_context(drains_installed(plane))
            stack.enter_context(serving(plane, policy))
            self.extender = stack.enter_context(self._service("extender", policy))
            token = plane.service_account_token(OWN, SCHEDULER)
            plane.start_scheduler(SCHEDULER, patient_configuration(self.extender.url), token=token)
            stack.enter_context(self._service("descheduler", policy))
            wait(self._enrols, "the namespace to be enrolled")
            yield

    def _grant_rights(self):
        for service in ("extender", "descheduler"):
            granted(self.plane, service)
        self.plane.kubectl("create", "serviceaccount", SCHEDULER, f"--namespace={OWN}")
        self.plane.kubectl("apply", *(f"--filename={FILES / name}" for name in _MANIFESTS))
        self.plane.wait_established()

    def _service(self, kind, policy):
        launcher = as_in_pod(self.plane, f"bayplan-{kind}")
        launch = Launch(run=self.plane.run, kind=kind, name=kind, policy=policy, kubeconfig=None, launcher=launcher)
        return ServiceProcess(launch)

    def _enrols(self):
        body = objects.pod("trial")
        owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "trial", "uid": "trial", "controller": True}
        body["metadata"]["ownerReferences"] = [owner]
        admitted = self.plane.admin.call("POST", objects.collection(body, self.scene.namespace), body, dryRun="All")
        return admitted["spec"]["schedulerName"] == SCHEDULER

    def _nodes(self):
        return self.cluster.nodes.values()

    def _is_cordoned(self, node):
        return self.plane.admin.get(f"/api/v1/nodes/{node}")["spec"].get("unschedulable", False)

    def _kubelet_evictions(self):
        return (one for one in self.scene.events("Evicted") if one["source"].get("component") == "kubelet")


@contextmanager
def open_shop(count, source, **shape):
    """Start virtual nodes, by default of one CPU and 2 GiB, Prometheus and, with a `source`, Bayplan."""
    keep = bool(os.environ.get("E2E_KEEP"))
    options = ControlPlaneOptions(kwok=False, scheduler=configs.without_extender(), keep=keep)
    with (
        real_cluster(count, shape=VirtualShape(**shape), options=options) as cluster,
        cluster.prometheus(interval="15s") as prometheus,
        ExitStack() as stack,
    ):
        cluster_objects.install(cluster.plane)
        shop = Shop(cluster, prometheus, source)
        if source:
            stack.enter_context(shop.bayplan())
        yield shop
