"""A resource metrics API on the loopback interface, so that the real HorizontalPodAutoscaler has something to read."""

import json
import ssl
import subprocess
from contextlib import contextmanager
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

GROUP, VERSION = "metrics.k8s.io", "v1beta1"
_ROOT = f"/apis/{GROUP}/{VERSION}"


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        path, body = self.path.partition("?")[0], None
        if path == _ROOT:
            pods = {"name": "pods", "namespaced": True, "kind": "PodMetrics", "verbs": ["list"]}
            body = {"kind": "APIResourceList", "groupVersion": f"{GROUP}/{VERSION}", "resources": [pods]}
        elif path.startswith(f"{_ROOT}/namespaces/"):
            body = {"kind": "PodMetricsList", "apiVersion": f"{GROUP}/{VERSION}", "items": self._of(path.split("/")[5])}
        self.send_response(200 if body else 404)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(payload := json.dumps(body).encode())))
        self.end_headers()
        self.wfile.write(payload)

    def _of(self, namespace):
        return [
            {
                "metadata": {"namespace": namespace, "name": pod["metadata"]["name"]},
                "timestamp": datetime.now(UTC).isoformat(timespec="seconds"),
                "window": "15s",
                "containers": [{"name": "main", "usage": {"memory": self.server.memory}}],
            }
            for pod in self.server.pods.newest().values()
            if pod["metadata"]["namespace"] == namespace and pod["status"]["phase"] == "Running"
        ]

    def log_message(self, *_):
        pass


@contextmanager
def memory_metrics(plane, pods, memory):
    """Within the block, every running pod that the observer `pods` sees uses so much memory."""
    key, certificate = plane.run.folder / "metrics.key", plane.run.folder / "metrics.crt"
    command = ["openssl", "req", "-x509", "-nodes", "-subj", "/CN=localhost", "-keyout", key, "-out", certificate]
    subprocess.run(command, check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    with ThreadingHTTPServer(("127.0.0.1", 0), _Handler) as server:
        server.pods, server.memory = pods, memory
        server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        Thread(target=server.serve_forever, daemon=True).start()
        service = {"metadata": {"name": "metrics"}, "spec": {"type": "ExternalName", "externalName": "localhost"}}
        spec = {
            "group": GROUP,
            "version": VERSION,
            "service": {"namespace": "default", "name": "metrics", "port": server.server_port},
            "insecureSkipTLSVerify": True,
            "groupPriorityMinimum": 100,
            "versionPriority": 100,
        }
        try:
            plane.admin.create("/api/v1/namespaces/default/services", service)
            path = "/apis/apiregistration.k8s.io/v1/apiservices"
            plane.admin.create(path, {"metadata": {"name": f"{VERSION}.{GROUP}"}, "spec": spec})
            yield
        finally:
            server.shutdown()
