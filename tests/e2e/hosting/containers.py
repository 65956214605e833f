"""Runs a pod's containers as its spec says: their own commands, variables, volumes, token, address and probes.

The pod has a network namespace, and each container a read-only root folder. In place of the image, that folder has this
machine's programs and this checkout, or the one that `releases` has for the image's tag.
"""

import base64
import itertools
import shlex
import socket
import ssl
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path

from controlplane.nodes.machine import enter_network_of, execute
from controlplane.nodes.node import BRIDGE
from controlplane.processes import Command
from controlplane.waiting import wait_until
from tests.e2e.hosting.network import API_SERVICE, GATEWAY, ON_BRIDGE, address_of
from tests.manifests import DEPLOY

_SYSTEM = ("/usr", "/bin", "/sbin", "/lib", "/lib64", "/dev", "/proc", "/sys")
_HOSTS = itertools.cycle(range(100, 255))
_UNVERIFIED = ssl._create_unverified_context()  # noqa: S323  # as the kubelet probes


def is_runnable(pod):
    """Return whether a pod has Bayplan's images; all others are only reported as running."""
    return any("bayplan-" in container["image"] for container in pod["spec"]["containers"])


class PodSandbox:
    """One pod's network and containers. `hosts` is its /etc/hosts, which stands in for the cluster's DNS.

    `authorities` are certificates that it trusts besides the API server's.
    """

    def __init__(self, plane, pod, *, node_address, hosts, releases):
        self.pod, self.name = pod, pod["metadata"]["name"]
        self.address = node_address
        self.programs = {}
        self.authorities = ""
        self._plane, self._hosts, self._releases = plane, hosts, releases
        self._folder = plane.run.subfolder(pod["metadata"]["uid"])
        self._pause = None
        self._token = None

    def start(self, api):
        """Connect the pod to the bridge, fill its volumes and start its containers."""
        if not self.pod["spec"].get("hostNetwork"):
            self._connect()
        self.sync_volumes(api)
        for container in self.pod["spec"]["containers"]:
            name = f"{self.name}-{container['name']}"
            program = self._plane.run.program(Command(name=name, arguments=self._command(container)))
            self.programs[container["name"]] = program
            program.start()

    def stop(self, grace=None):
        """End the containers as the kubelet does, and with them the network."""
        for program in self.programs.values():
            program.stop(self.pod["spec"]["terminationGracePeriodSeconds"] if grace is None else grace)
        if self._pause is not None:
            self._pause.kill()

    def connect(self, port):
        """Return a connection to a port on the pod's loopback."""

        def inside():
            if self._pause is not None:
                enter_network_of(self._pause.pid)
            return socket.create_connection(("127.0.0.1", port))

        with ThreadPoolExecutor(1) as once:
            return once.submit(inside).result()

    def get(self, port, path):
        """Return a page of the pod's loopback, as `kubectl port-forward` would."""
        with closing(HTTPConnection("localhost")) as connection:
            connection.sock = self.connect(port)
            connection.request("GET", path)
            return connection.getresponse().read().decode()

    def is_ready(self, container):
        """Run a container's readiness probe."""
        if "readinessProbe" not in container:
            return True
        probe = container["readinessProbe"]["httpGet"]
        (port,) = (one["containerPort"] for one in container["ports"] if one["name"] == probe["port"])
        host = probe.get("host", self.address)
        connection = (
            HTTPSConnection(host, port, timeout=5, context=_UNVERIFIED)
            if probe["scheme"] == "HTTPS"
            else HTTPConnection(host, port, timeout=5)
        )
        with closing(connection):
            try:
                connection.request("GET", probe["path"])
                response = connection.getresponse()
                response.read()
            except OSError, HTTPException:
                return False
            return response.status == 200

    def sync_volumes(self, api):
        """Bring the files of ConfigMaps, Secrets and the ServiceAccount up to date."""
        for volume in self.pod["spec"]["volumes"]:
            folder = self._folder / "volumes" / volume["name"]
            folder.mkdir(parents=True, exist_ok=True)
            for source in volume.get("projected", {}).get("sources", [volume]):
                for name, content in self._files(api, source).items():
                    if not (folder / name).exists() or (folder / name).read_text() != content:
                        (folder / ".new").write_text(content)
                        (folder / ".new").replace(folder / name)

    def _files(self, api, source):
        metadata = self.pod["metadata"]
        namespace = f"/api/v1/namespaces/{metadata['namespace']}"
        match source:
            case {"configMap": {"name": "kube-root-ca.crt"}}:
                return {"ca.crt": Path(api.ca_file).read_text() + self.authorities}
            case {"configMap": {"name": name}}:
                return (api.find(f"{namespace}/configmaps/{name}") or {}).get("data", {})
            case {"secret": {"secretName": name}}:
                data = (api.find(f"{namespace}/secrets/{name}") or {}).get("data", {})
                return {key: base64.b64decode(value).decode() for key, value in data.items()}
            case {"downwardAPI": {"items": items}}:
                return {one["path"]: self._field(one["fieldRef"]) for one in items}
            case {"serviceAccountToken": {"path": path}}:
                if self._token is None:
                    bound = {"kind": "Pod", "apiVersion": "v1", "name": self.name, "uid": metadata["uid"]}
                    account = f"{namespace}/serviceaccounts/{self.pod['spec']['serviceAccountName']}"
                    self._token = api.create(f"{account}/token", {"spec": {"boundObjectRef": bound}})["status"]["token"]
                return {path: self._token}
            case {"emptyDir": _}:  # release 0.3.0 has them
                return {}
        raise AssertionError(f"expected a kind of volume that is supported here, got {source}")

    def _field(self, reference):
        section, key = reference["fieldPath"].split(".")
        return self.pod[section][key]

    def _connect(self):
        host = next(_HOSTS)
        self.address = address_of(host)
        pause = Command(name=f"{self.name}-pause", arguments=["unshare", "--net", "sleep", "infinity"])
        self._pause = self._plane.run.program(pause)
        self._pause.start()
        pid = self._pause.pid
        wait_until(lambda: Path(f"/proc/{pid}/comm").read_text() == "sleep\n", "the pod's network namespace")
        execute(f"ip link add pod{host} up master {BRIDGE} type veth peer name eth0 netns {pid}".split())
        steps = ("link set lo up", "link set eth0 up", f"address add {self.address}{ON_BRIDGE} dev eth0")
        script = "; ".join(f"ip {step}" for step in (*steps, f"route add default via {GATEWAY}"))
        execute([*self._in_network(), "sh", "-ec", script])

    def _in_network(self):
        return [] if self._pause is None else ["nsenter", f"--net=/proc/{self._pause.pid}/ns/net"]

    def _command(self, container):
        """Return a command line that builds the container's root folder in a mount namespace, and runs it there."""
        root, programs = self._folder / container["name"], self._plane.binaries.folder
        image = [*filter(Path.exists, map(Path, _SYSTEM)), sys.base_prefix, sys.prefix, DEPLOY.parent, programs]
        release = self._releases.get(container["image"].rpartition(":")[2])
        mounts = {str(path): path for path in (*image, release) if path}
        mounts |= {one["mountPath"]: self._folder / "volumes" / one["name"] for one in container["volumeMounts"]}
        (root / "etc").mkdir(parents=True)
        (root / "etc/hosts").write_text(self._hosts)
        (root / "etc/nsswitch.conf").write_text("hosts: files\n")
        steps = [["mount", "--bind", root, root]]
        for path in sorted(mounts):  # the checkout may be below the container's /tmp
            steps += [["mkdir", "-p", f"{root}{path}"], ["mount", "--rbind", mounts[path], f"{root}{path}"]]
        steps.append(["mount", "-t", "tmpfs", "-o", "size=64m", "shm", root / "dev/shm"])  # as a runtime makes it
        steps.append(["mount", "-o", "remount,bind,ro", root])
        variables = {
            "PATH": f"{Path(sys.executable).parent}:{programs}:/usr/bin",
            "KUBERNETES_SERVICE_HOST": API_SERVICE[0],
            "KUBERNETES_SERVICE_PORT": API_SERVICE[1],
            **({"PYTHONPATH": release} if release else {}),
        }
        for one in container.get("env", ()):
            variables[one["name"]] = one["value"] if "value" in one else self._field(one["valueFrom"]["fieldRef"])
        words = [*container.get("command", ["bayplan"]), *container.get("args", ())]  # the images' entry point
        steps.append(["exec", "chroot", root, "env", "-i", *(f"{k}={v}" for k, v in variables.items()), *words])
        script = "\n".join(shlex.join(map(str, step)) for step in steps)
        return [*self._in_network(), "unshare", "--mount", "sh", "-ec", script]
