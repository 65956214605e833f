"""A layout whose extenders the API server can really reach, in a network namespace that has only loopback.

The pod proxy refuses 127.0.0.1, so each pod gets another address on that interface. The test plays the kubelets in
place of KWOK, which gives pods addresses that belong to nobody.
"""

import base64
import hashlib
import itertools
import socket
import ssl
import subprocess
import threading
import time
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from controlplane import objects
from controlplane.cluster import ControlPlaneOptions
from controlplane.nodes.machine import network_namespace
from controlplane.processes import Command
from controlplane.waiting import http_ok, wait_until
from launching.cluster_objects import OWN, PODS
from launching.services import BAYPLAN, DIRECT, AdminClient
from sources.kube.decode.fields import rfc3339
from tests.sources.http_fake import TLS

POD_IP = "10.244.0.1"
NODE_LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
# Nobody renews the nodes' Leases, and Jobs are made when a test wants one.
OPTIONS = ControlPlaneOptions(
    kwok=False, controller_flags=("--controllers=*,-node-lifecycle-controller,-cronjob-controller",)
)
_READY = [{"type": "Ready", "status": "True"}]
_HOSTS = itertools.count(1)


@contextmanager
def own_network():
    """Move this thread, and what it starts, into a new network namespace."""
    with ExitStack() as stack:
        try:
            stack.enter_context(network_namespace())
        except OSError as error:
            pytest.skip(f"a network namespace needs root: {error.strerror}")
        add_address("10.244.0.0/16")
        yield


def add_address(address):
    _ip(f"address add {address} dev lo")


def _ip(arguments):
    subprocess.run(f"ip {arguments}".split(), check=True)


def add_node(plane, name, labels=None):
    node = objects.node(name, objects.NodeShape(labels=labels or {}))
    node["status"] |= {"conditions": _READY, "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}]}
    plane.admin.create("/api/v1/nodes", node)
    plane.admin.patch(f"/api/v1/nodes/{name}", {"spec": {"taints": None}})
    plane.admin.create(NODE_LEASES, {"metadata": {"name": name}, "spec": {"renewTime": rfc3339(time.time())}})


def start_pods(plane, selector, count, *, path=PODS, status=None):
    """Wait for pods, bind them and report them running, or with another status."""
    wait_until(lambda: len(plane.admin.items(path, labelSelector=selector)) == count, f"{count} pods of {selector}")
    for pod in plane.admin.items(path, labelSelector=selector):
        name, address = pod["metadata"]["name"], f"10.244.0.{next(_HOSTS)}"
        plane.admin.create(f"{path}/{name}/binding", {"metadata": {"name": name}, "target": {"name": "node-1"}})
        running = {"phase": "Running", "conditions": _READY, "podIP": address, "podIPs": [{"ip": address}]}
        plane.admin.patch(f"{path}/{name}/status", {"status": status or running})
    return plane.admin.items(path, labelSelector=selector)


class PodExtender(AdminClient):
    """The extender of one pod, with that pod's address and ServiceAccount."""

    def __init__(self, plane, pod, policy):
        self.name = pod["metadata"]["name"]
        address = "127.0.0.1" if pod["spec"].get("hostNetwork") else pod["status"]["podIP"]
        super().__init__(f"http://{address}:8889")
        port = plane.run.port(self.name)
        self.url = f"http://127.0.0.1:{port}/v1"
        self._run = plane.run
        token = plane.service_account_token(OWN, pod["spec"]["serviceAccountName"])
        arguments = [
            *(BAYPLAN, "extender", "run", f"--port={port}", f"--admin-host={address}", f"--pod-name={self.name}"),
            *(f"--kubeconfig={plane.kubeconfig(self.name, token)}", f"--policy={self.use(policy)}"),
        ]
        ready = http_ok(f"{self.admin}/readyz")
        (container,) = (one for one in pod["spec"]["containers"] if one["name"] == "extender")
        variables = DIRECT | {one["name"]: one["value"] for one in container["env"] if "value" in one}
        command = Command(name=self.name, arguments=arguments, environment=variables, ready=ready)
        self.program = plane.run.program(command)

    def use(self, policy):
        """Replace its policy file, as the kubelet does."""
        return self._run.write(f"{self.name}.new", policy).replace(self._run.folder / f"{self.name}.yaml")

    def settle(self):
        """Wait until it has probed its queries and has nothing to remark."""
        self.program.wait_ready()
        wait_until(lambda: not self.readyz()["remarks"], f"{self.name} to settle", seen=self.readyz)


@contextmanager
def extenders(plane, pods, policy):
    with ExitStack() as stack:
        started = [PodExtender(plane, pod, policy) for pod in pods]
        for one in started:
            stack.callback(one.close)
            stack.callback(one.program.kill)
            one.program.start()
        for one in started:
            one.settle()
        yield started


class Relay(BaseHTTPRequestHandler):
    """Makes a loopback port answer on the pods' address too."""

    def do_GET(self):
        """Pass a request on, from an address that is not loopback."""
        with closing(HTTPConnection("127.0.0.1", self.server.server_port, source_address=(POD_IP, 0))) as connection:
            connection.request("GET", self.path)
            response = connection.getresponse()
            self.wfile.write(b"HTTP/1.0 %d -\r\n\r\n%b" % (response.status, response.read()))


class Kubelet(BaseHTTPRequestHandler):
    """Forwards one short request to a loopback port, by the kubelet's WebSocket protocol."""

    def do_GET(self):
        """Upgrade the connection, and pass on the first frame."""
        key = self.headers["Sec-WebSocket-Key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
        accept = base64.b64encode(hashlib.sha1(key.encode(), usedforsecurity=False).digest())
        head = b"HTTP/1.1 101 -\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %b\r\n"
        head += b"Sec-WebSocket-Protocol: v4.channel.k8s.io\r\n\r\n"
        port = int(self.path.rpartition("port=")[2])
        self.wfile.write(
            head % accept + b"".join(b"\x82\x03%c%b" % (one, port.to_bytes(2, "little")) for one in (0, 1))
        )
        self.close_connection = True
        if (length := self.rfile.read(2)[1] & 127) == 126:
            length = int.from_bytes(self.rfile.read(2))
        mask = self.rfile.read(4)
        with self.connect(port) as pod:
            pod.sendall(bytes(byte ^ mask[at % 4] for at, byte in enumerate(self.rfile.read(length)))[1:])
            while data := pod.recv(2**15):
                size = len(data) + 1
                self.wfile.write(b"\x82%b\x00%b" % (b"%c" % size if size < 126 else b"\x7e" + size.to_bytes(2), data))

    def connect(self, port):
        """Connect to a port on the pod's loopback."""
        return socket.create_connection(("127.0.0.1", port))


class _Ipv6Server(ThreadingHTTPServer):
    address_family = socket.AF_INET6
    request_queue_size = 128  # a service opens all its watches at once


@contextmanager
def serving(handler, port=0, address=POD_IP, identity=(TLS / "server.pem", TLS / "server-key.pem")):
    with (_Ipv6Server if ":" in address else ThreadingHTTPServer)((address, port), handler) as server:
        if issubclass(handler, Kubelet):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*identity)
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()
