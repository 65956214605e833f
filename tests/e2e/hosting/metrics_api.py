"""A stand-in for metrics-server behind the real API server, which checks the callers' rights."""

import contextlib
import json
import time
from http import HTTPStatus
from urllib.parse import unquote

from controlplane.waiting import wait_until
from simulator.kube.objects import timestamp
from tests.e2e import isolated

_GROUP, _VERSION = "metrics.k8s.io", "v1beta1"
_ROOT = f"/apis/{_GROUP}/{_VERSION}"
_SERVICES, _API_SERVICES = "/api/v1/namespaces/monitoring/services", "/apis/apiregistration.k8s.io/v1/apiservices"
_KINDS = {"nodes": "NodeMetrics", "pods": "PodMetrics"}
# The deschedulers' first samples are so old, and catch up within so many seconds. That spares most of a debounce.
_BACK_DATED, _CATCHING_UP = 160, 60


@contextlib.contextmanager
def metrics_api(api, usage, *, address, selector):
    """Serve the Metrics API at the address of the pod in `monitoring` that has these labels."""
    name = f"{_VERSION}.{_GROUP}"
    with isolated.serving(type("Handler", (_Server,), {"usage": usage, "first_calls": {}}), 0, address) as port:
        api.create(
            _SERVICES, {"metadata": {"name": "usage"}, "spec": {"selector": selector, "ports": [{"port": port}]}}
        )
        spec = {"group": _GROUP, "version": _VERSION, "groupPriorityMinimum": 100, "versionPriority": 100}
        spec |= {"service": {"namespace": "monitoring", "name": "usage", "port": port}, "insecureSkipTLSVerify": True}
        api.create(_API_SERVICES, {"metadata": {"name": name}, "spec": spec})

        def conditions():
            return api.get(f"{_API_SERVICES}/{name}")["status"].get("conditions", ())

        try:
            wait_until(lambda: any(one["status"] == "True" for one in conditions()), "the Metrics API", seen=conditions)
            yield
        finally:
            api.delete(f"{_API_SERVICES}/{name}")
            api.delete(f"{_SERVICES}/usage")


class _Server(isolated.Kubelet):  # for its TLS
    protocol_version = "HTTP/1.1"

    def do_GET(self):  # noqa: N802  # the base class's name
        path, _, query = unquote(self.path).partition("?")
        found = self._answer(path.removeprefix(_ROOT).split("/")[1:], query.partition("metadata.name=")[2])
        body = json.dumps(found or {}, separators=(",", ":")).encode()
        self.send_response(HTTPStatus.OK if found else HTTPStatus.NOT_FOUND)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass

    def _answer(self, steps, selected):
        match steps:
            case []:
                resources = [
                    {"name": name, "kind": kind, "namespaced": name == "pods", "verbs": ["get", "list"]}
                    for name, kind in _KINDS.items()
                ]
                return {"kind": "APIResourceList", "groupVersion": f"{_GROUP}/{_VERSION}", "resources": resources}
            case ["nodes"]:
                items = self._nodes()
            case ["pods"]:
                items = self._pods("", "")
            case ["namespaces", namespace, "pods"]:
                items = self._pods(namespace, selected)
            case ["namespaces", namespace, "pods", name]:
                return next(self._pods(namespace, name), None)
            case _:
                return None
        head = {"kind": f"{_KINDS[steps[-1]]}List", "apiVersion": f"{_GROUP}/{_VERSION}", "metadata": {}}
        return head | {"items": [*items]}

    def _nodes(self):
        at, user = time.time(), self.headers.get("X-Remote-User", "")
        if user.endswith(":bayplan-descheduler"):
            at -= _BACK_DATED * max(0, 1 - (at - self.first_calls.setdefault(user, at)) / _CATCHING_UP)
        for node in self.usage.addresses:
            yield _item(at, name=node) | _usage(self.usage.sample(node, at))

    def _pods(self, namespace, name):
        at = time.time()
        for pod in (pod for node in self.usage.addresses for pod in self.usage.sample(node, at).pods):
            if namespace in {"", pod.namespace} and name in {"", pod.name}:
                yield _item(at, name=pod.name, namespace=pod.namespace) | {
                    "containers": [{"name": "main"} | _usage(pod)]
                }


def _item(at, **metadata):
    return {"metadata": metadata, "timestamp": timestamp(at), "window": "15s"}


def _usage(of):
    return {"usage": {"cpu": f"{of.cores * 1e9:.0f}n", "memory": f"{of.memory / 1024:.0f}Ki"}}
