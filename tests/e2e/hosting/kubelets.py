"""The kubelets of all nodes: they run Bayplan's pods, report all others as running, and serve `/stats/summary`."""

import contextlib
import json
import threading
import time
from http import HTTPStatus

import requests

from controlplane import objects
from controlplane.api import ApiRefusedError
from controlplane.keys import make_server_certificate
from simulator.kube.objects import seconds, timestamp
from sources.kube.decode.fields import rfc3339
from tests.e2e import isolated
from tests.e2e.hosting.backdating import back_date
from tests.e2e.hosting.containers import PodSandbox, is_runnable
from tests.e2e.hosting.network import NO_ADDRESS, add_address
from tests.e2e.hosting.usage import CORES, MEMORY

PORT = 10250
ADDRESS = "controlplane.test/address"  # the annotation with the address of a pod that is only reported as running
# The ages of the first summaries on a descheduler's connection. It keeps its history in memory, and would otherwise
# need three minutes to have one. Polled each 15 s, these are less than `staleAfter` apart.
_BACK_DATED = (160, 120, 80, 40)
_UNREADY = {"conditions": [{"type": "Ready", "status": "False"}]}


class Kubelets:
    """A context manager. `sandboxes` has every pod that was run, also those that have ended.

    `grace_seconds` overrides the pods' own grace periods, so that cleaning up takes no time. Pods with a container
    that `killed` names get none. `releases` has the folder of an image's tag. While `slow_starts` is set, new pods
    other than Bayplan's do not start. Pods find the kubelets' certificate among the cluster's authorities.
    A Ready pod is probed again only with `keeps_probing`, since a busy machine would make probes fail.
    """

    def __init__(self, plane, usage, *, hosts):
        self.plane, self.usage = plane, usage
        self.sandboxes = []
        self.callers = set()  # the accounts whose tokens have read statistics
        self.grace_seconds = None
        self.killed = set()
        self.releases = {}
        self.slow_starts = False
        self.keeps_probing = False
        self._syncs_volumes = True
        self._hosts = hosts
        self._certificate, key = make_server_certificate(usage.addresses.values())
        self._identity = plane.run.write("kubelets.pem", self._certificate + key)
        self._endings = {}  # by UID
        self._threads = []
        self._stopped = threading.Event()
        self._stack = contextlib.ExitStack()

    def __enter__(self):
        for loop in (self._watch_pods, self._renew_leases):
            self._spawn(loop)
        return self

    def __exit__(self, *_):
        self._stopped.set()
        for ending in list(self._endings.values()):
            ending.set()
        for thread in self._threads:
            thread.join()
        self._stack.close()

    @contextlib.contextmanager
    def between_syncs(self):
        """Keep changed ConfigMaps from running pods during the block, as a real kubelet does for up to a minute."""
        self._syncs_volumes = False
        try:
            yield
            time.sleep(2)  # the API server reloads admission policies once a second
        finally:
            self._syncs_volumes = True

    def add_node(self, name, labels):
        """Register a node that has been Ready since the boot, and serve its kubelet's port."""
        address = self.usage.addresses[name]
        add_address(address)
        node = objects.node(name, objects.NodeShape(cpu=str(CORES), memory=str(MEMORY), labels=labels, address=address))
        del node["metadata"]["annotations"]  # KWOK's mark, by which the chart knows that no hook can run
        node["status"] |= {
            "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": timestamp(time.time())}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": PORT}},
        }
        self.plane.admin.create("/api/v1/nodes", node)
        back_date(self.plane, "Node", node, by=time.time() - self.usage.boot)
        self.plane.admin.patch(f"/api/v1/nodes/{name}", {"spec": {"taints": None}})
        lease = {"metadata": {"name": name}, "spec": {"renewTime": rfc3339(time.time())}}
        self.plane.admin.create(isolated.NODE_LEASES, lease)
        handler = type("Handler", (_Server,), {"kubelets": self, "node": name})
        self._stack.enter_context(isolated.serving(handler, PORT, address, [self._identity]))

    def running(self, container):
        """Return the pods in which a container of this name runs now."""
        return [one for one in self.sandboxes if container in one.programs and one.programs[container].running]

    def _spawn(self, work, *arguments):
        def run():
            with self.plane.admin.clone() as api:
                work(api, *arguments)

        self._threads.append(threading.Thread(target=run, daemon=True))
        self._threads[-1].start()

    def _renew_leases(self, api):
        while not self._stopped.wait(10):
            for lease in api.items(isolated.NODE_LEASES):
                renewal = {"spec": {"renewTime": rfc3339(time.time())}}
                api.patch(f"{isolated.NODE_LEASES}/{lease['metadata']['name']}", renewal)

    def _watch_pods(self, api):
        version = api.get("/api/v1/pods")["metadata"]["resourceVersion"]
        while not self._stopped.is_set():
            for event in api.watch("/api/v1/pods", seconds=2, resourceVersion=version):
                pod, metadata = event["object"], event["object"]["metadata"]
                version = metadata["resourceVersion"]
                if not pod["spec"].get("nodeName") or self._stopped.is_set():
                    continue
                if metadata["uid"] not in self._endings:
                    self._endings[metadata["uid"]] = threading.Event()
                    self._spawn(self._run_pod, pod, self._endings[metadata["uid"]])
                if event["type"] == "DELETED" or "deletionTimestamp" in metadata:
                    self._endings[metadata["uid"]].set()

    def _run_pod(self, api, pod, ending):
        metadata, annotations = pod["metadata"], pod["metadata"].get("annotations", {})
        started = seconds(metadata["creationTimestamp"])  # which may be back-dated
        self.usage.start(pod, started)
        with _unless_gone():
            if is_runnable(pod):
                self._run_containers(api, pod, ending)
            else:
                while self.slow_starts and not ending.wait(0.1):
                    started = time.time()
                status = _status(pod, annotations.get(ADDRESS, NO_ADDRESS), since=started)
                api.patch(f"{_path(pod)}/status", {"status": status})
                ending.wait()
        self.usage.end(metadata["uid"], time.time())
        ending.wait()
        with _unless_gone():
            api.call("DELETE", _path(pod), {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}})

    def _run_containers(self, api, pod, ending):
        """Run a pod until it is deleted or a container exits. None is restarted, so that a crash is noticed."""
        address = self.usage.addresses[pod["spec"]["nodeName"]]
        sandbox = PodSandbox(self.plane, pod, node_address=address, hosts=self._hosts, releases=self.releases)
        sandbox.authorities = self._certificate
        self.sandboxes.append(sandbox)
        try:
            sandbox.start(api)
            ready = False
            while not ending.wait(0.25):
                codes = {name: program.exit_code for name, program in sandbox.programs.items()}
                if exited := {name: code for name, code in codes.items() if code is not None}:
                    api.patch(f"{_path(pod)}/status", {"status": _ended_status(exited)})
                    return
                was_ready = ready
                if self.keeps_probing or not ready:
                    ready = all(map(sandbox.is_ready, pod["spec"]["containers"]))
                if ready != was_ready:
                    status = _status(pod, sandbox.address, since=time.time()) if ready else _UNREADY
                    api.patch(f"{_path(pod)}/status", {"status": status})
                if ready and not ending.wait(0.5) and self._syncs_volumes:
                    sandbox.sync_volumes(api)
        finally:
            sandbox.stop(0 if self.killed & sandbox.programs.keys() else self.grace_seconds)


@contextlib.contextmanager
def _unless_gone():
    try:
        yield
    except ApiRefusedError as error:
        if error.status not in {requests.codes.not_found, requests.codes.conflict}:
            raise


def _path(pod):
    return f"/api/v1/namespaces/{pod['metadata']['namespace']}/pods/{pod['metadata']['name']}"


def _status(pod, address, *, since):
    at, kinds = timestamp(since), ("PodScheduled", "Initialized", "ContainersReady", "Ready")
    running = {"ready": True, "started": True, "restartCount": 0, "state": {"running": {"startedAt": at}}}
    return {
        "phase": "Running",
        "startTime": at,
        "podIP": address,
        "podIPs": [{"ip": address}],
        "conditions": [{"type": kind, "status": "True", "lastTransitionTime": at} for kind in kinds],
        "containerStatuses": [{"name": one["name"], **running} for one in pod["spec"]["containers"]],
    }


def _ended_status(codes):
    return {
        "phase": "Failed" if any(codes.values()) else "Succeeded",
        "conditions": [{"type": "Ready", "status": "False"}],
        "containerStatuses": [
            {"name": name, "state": {"terminated": {"exitCode": code}}} for name, code in codes.items()
        ],
    }


class _Server(isolated.Kubelet):
    """One connection to a node's kubelet."""

    protocol_version = "HTTP/1.1"
    kubelets: Kubelets
    node: str
    _ages = None

    def do_GET(self):  # noqa: N802  # the base class's name
        if self.path.startswith("/portForward/"):
            super().do_GET()
            return
        if self.path.startswith("/containerLogs/"):
            pod, container = self.path.partition("?")[0].split("/")[-2:]
            self._send(self._sandbox(pod).programs[container].log.read_bytes())
            return
        if self._ages is None and (user := self._authorised_user()):
            self.kubelets.callers.add(user.rpartition(":")[2])
            deschedulers = {one.address for one in self.kubelets.running("descheduler")}
            self._ages = iter(_BACK_DATED if self.client_address[0] in deschedulers else ())
        if self._ages is None:
            self.send_error(HTTPStatus.FORBIDDEN)
            return
        body = json.dumps(self.kubelets.usage.summary(self.node, time.time() - next(self._ages, 0))).encode()
        self._send(body)

    def _send(self, body):
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def connect(self, port):
        return self._sandbox(self.path.partition("?")[0].rpartition("/")[2]).connect(port)

    def _sandbox(self, name):
        return next(one for one in reversed(self.kubelets.sandboxes) if one.name == name)

    def log_message(self, *_):
        pass

    def _authorised_user(self):
        """Ask the API server who calls, and whether they may read this node's statistics."""
        token = self.headers["Authorization"].partition(" ")[2]
        attributes = {"verb": "get", "resource": "nodes", "subresource": "stats", "name": self.node}
        with self.kubelets.plane.admin.clone() as api:
            review = api.create("/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}})
            user = review["status"]["user"]
            access = {"user": user.get("username", "-"), "groups": user.get("groups"), "resourceAttributes": attributes}
            answer = api.create("/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": access})
        return user["username"] if answer["status"]["allowed"] else None
