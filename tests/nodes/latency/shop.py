"""Three real nodes with web servers and hogs, a Prometheus that scrapes every 30 s, and the shipped chart.

The busy node has a CPU to itself. The two quiet ones share another, and also run Bayplan's pods. Pods get CPU time by
their requests, and ahead of the machine's other work. A node's load is that of its pods alone.
"""

import json
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from functools import partial

from controlplane import configs, objects
from controlplane.nodes.namespaced import NamespacedShape
from controlplane.nodes.weights import PodWeights
from controlplane.observer import Observer
from controlplane.processes import Command
from controlplane.waiting import wait_until
from policies.values.pods import LATENCY
from tests.e2e.scenes import is_ready, node_of
from tests.manifests import NAMESPACE
from tests.nodes import guide, prerequisites
from tests.nodes.latency.client import OBJECTIVE, read_log
from tests.nodes.workloads import PRE_STOP, answers, workload

BUSY, QUIET = "node-2", ("node-1", "node-3")  # the nodes take the CPUs in turn
SERVER = workload("-ready-after=3s", cpu="20m", lifecycle=PRE_STOP, terminationGracePeriodSeconds=10)
HOG = workload("-period=1s", cpu="300m")
_HOG_CORES = 0.58  # with a server, its node is at about 65%
_RATE = 12  # requests a second for each replica
_LEAST_WEIGHT = 2  # millicores; on nodes with more CPUs, Bayplan's cycles would not delay the servers either
_SHAPE = NamespacedShape(pinned=True, kubelet_flags=prerequisites.SHAPE.kubelet_flags)

wait = partial(wait_until, timeout=600, interval=2)


class Shop:
    """The cluster. Each app has a namespace of the same name, so that `bayplan report` counts it separately."""

    def __init__(self, cluster, checkout, build):
        self.cluster, self.plane, self.checkout = cluster, cluster.plane, checkout
        self.targets = self.plane.run.folder / "targets.json"
        self.opened_at = None
        self._build = build
        self._apps = []
        self._cores = {}
        self._told = {}

    def deploy(self, app, nodes, shape, *, make=objects.deployment):
        """Start a workload with a pod on each of these nodes, before the shop opens."""
        api = self.plane.admin
        self._apps.append(app)
        api.create("/api/v1/namespaces", {"metadata": {"name": app}})
        service = {"metadata": {"name": app}, "spec": {"selector": {"app": app}, "ports": [{"port": 8080}]}}
        api.create(f"/api/v1/namespaces/{app}/services", service)
        body = make(app, len(nodes), shape)
        api.create(objects.collection(body, app), body)
        wait(lambda: len(self.pods(app)) == len(nodes), f"the pods of {app}", interval=0.2)
        for pod, node in zip(self.pods(app), nodes, strict=True):
            binding = {"metadata": {"name": pod["metadata"]["name"]}, "target": {"name": node}}
            api.create(f"/api/v1/namespaces/{app}/bindings", binding)

    def open(self):
        """Start kube-scheduler, and wait until all pods are Ready."""
        self.plane.start_scheduler("kube-scheduler", configs.without_extender())
        wait(lambda: all(is_ready(pod) for app in self._apps for pod in self.pods(app)), "the pods", interval=0.5)
        self.opened_at = time.time()

    def install(self):
        """Install the chart as the README says, with nothing but the registry and `enforce`, unless that is done."""
        if self.plane.admin.find(f"/api/v1/namespaces/{NAMESPACE}"):
            return
        assert self._build.wait() == 0
        prerequisites.import_images(self.plane, [self.cluster.nodes[node] for node in QUIET])
        values = {"image": {"registry": guide.REGISTRY}, "enforce": ["*"]}
        (self.checkout.folder / "values.yaml").write_text(json.dumps(values))
        self.plane.kubectl("cordon", BUSY)
        self.checkout.run(guide.readme_command("helm install"), guide.command("5.", "rollout status"))
        self.plane.kubectl("uncordon", BUSY)

    def pods(self, app):
        """Return an app's pods, including those that are ending."""
        return self.plane.admin.items(f"/api/v1/namespaces/{app}/pods")

    def nodes_of(self, app):
        """Return the nodes of those pods."""
        return sorted(map(node_of, self.pods(app)))

    def hog(self, app):
        """Make an app's pods use CPU from now on, and their replacements too."""
        self._cores = self._cores | {app: _HOG_CORES}

    def roll_out(self, app, command):
        """Change a Deployment with a command of kubectl, and wait until its old pods have gone."""
        old = {pod["metadata"]["uid"] for pod in self.pods(app)}
        self.checkout.run(*(f"kubectl -n {app} {words} deployment {app}" for words in (command, "rollout status")))
        wait(lambda: old.isdisjoint(pod["metadata"]["uid"] for pod in self.pods(app)), "the old pods to end")

    @contextmanager
    def serving(self, app):
        """Give an app its objective, and send requests during the block. Yield a function that reads their log.

        Afterwards the app is scaled to zero and the hogs rest, so that the next story finds quiet nodes.
        """
        self.checkout.run(f"kubectl -n {app} annotate deployment {app} '{LATENCY}=p99 <= {OBJECTIVE * 1000:.0f}ms'")
        address = self.plane.admin.get(f"/api/v1/namespaces/{app}/services/{app}")["spec"]["clusterIP"]
        wait(lambda: answers(address), f"the Service of {app}", interval=0.2)
        log = self.plane.run.subfolder("logs") / f"requests-{app}.jsonl"
        arguments = [sys.executable, "-m", "tests.nodes.latency.client", address, str(_RATE * len(self.pods(app)))]
        read = partial(read_log, log)
        environment = {"PYTHONPATH": str(guide.ROOT)}
        client = Command(name=f"client-{app}", arguments=arguments, environment=environment, output=log, ready=read)
        try:
            with self.plane.run.program(client):
                yield read
        finally:
            self.checkout.attempt("bayplan status; bayplan report")  # for the transcript
            self._cores = dict.fromkeys(self._cores, 0)
            self.plane.kubectl("-n", app, "scale", "deployment", app, "--replicas=0")

    def evictions(self):
        """Return the evictions that the API server has granted."""
        return [request for request in self.plane.audit.evictions() if request.granted and not request.dry_run]

    def record_of(self, pod):
        """Return the EvictionRecord of a pod."""
        records = self.plane.admin.items(f"/apis/bayplan.dev/v1alpha1/namespaces/{NAMESPACE}/evictionrecords")
        return next(record for record in records if record["spec"]["pod"]["name"] == pod)

    def ask(self, command):
        """Return what a command of Bayplan prints as JSON."""
        return json.loads(self.checkout.run(f"bayplan {command} --output=json"))

    @contextmanager
    def looking_after_pods(self):
        """During the block, give each new pod its weight and its load, and have Prometheus scrape it."""
        stop, weights = threading.Event(), PodWeights(self.cluster)

        def look():
            while not stop.wait(0.5):
                pods = [pod for pod in observer.newest().values() if _runs(pod)]
                self._list_targets([pod for pod in pods if not _is_bayplans(pod)])
                for pod in pods:
                    with suppress(OSError, StopIteration):  # it has just ended
                        weights.apply(pod, _LEAST_WEIGHT if _is_bayplans(pod) else None)
                    self._tell_load(pod)

        with Observer(self.plane.admin, "/api/v1/pods") as observer, ThreadPoolExecutor() as pool:
            looking = pool.submit(look)
            try:
                yield
            finally:
                stop.set()
                looking.result()

    def _list_targets(self, pods):
        """Do the work of Kubernetes service discovery, which Debian's Prometheus lacks."""
        text = json.dumps([_target(pod) for pod in pods])
        if not self.targets.exists() or self.targets.read_text() != text:
            self.plane.run.write("targets.new", text).replace(self.targets)

    def _tell_load(self, pod):
        uid, cores = pod["metadata"]["uid"], self._cores.get(pod["metadata"]["namespace"])
        if cores != self._told.get(uid) and answers(pod["status"]["podIP"], f"/load?cores={cores}"):
            self._told[uid] = cores


def _runs(pod):
    started = any("running" in status["state"] for status in pod["status"].get("containerStatuses", ()))
    return started and "podIP" in pod["status"]


def _is_bayplans(pod):
    return pod["metadata"]["namespace"] == NAMESPACE


def _target(pod):
    labels = {"namespace": pod["metadata"]["namespace"], "pod": pod["metadata"]["name"]}
    return {"targets": [f"{pod['status']['podIP']}:8080"], "labels": labels}


@contextmanager
def opened_shop(start_cluster, folder):
    """Yield a `Shop` without workloads. Bayplan's images are built meanwhile."""
    with ExitStack() as stack:
        # First, since nothing can be downloaded from the cluster's network.
        build = stack.enter_context(subprocess.Popen(["/usr/bin/env", "make", "images"], cwd=guide.ROOT))
        cluster = start_cluster(3, _SHAPE, scheduler=None)
        shop = Shop(cluster, guide.Checkout(folder, cluster.plane), build)
        job = {"job_name": "pods", "file_sd_configs": [{"files": [str(shop.targets)]}]}
        prometheus = stack.enter_context(cluster.prometheus(interval="30s", jobs=[job]))
        stack.enter_context(prerequisites.at_presets_address(cluster, prometheus))
        stack.enter_context(shop.looking_after_pods())
        yield shop
