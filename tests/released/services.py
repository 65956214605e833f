"""Observes what the services answer on their ports, and the metrics that they expose."""

import asyncio
import functools
import json
import socket
import tempfile
from contextlib import closing
from http import HTTPStatus
from pathlib import Path

from sources.kube.client import connect
from sources.policy_file import PolicyFile
from tests.released import running
from webhook.routes import DRAINS, STEERING
from webhook.server import Listeners, serve
from webhook.service import WebhookService, WebhookSettings

VICTIMS = {"n2": {"Pods": [{"UID": "uid-api-1"}], "NumPDBViolations": 0}}
ASKED = {"Nodes": None, "NodeNames": ["n1", "n2"], "NodeNameToMetaVictims": VICTIMS}
CALLS = {
    "webhooks": ("POST /v1/filter", "POST /v1/prioritize", "POST /v1/preempt", "GET /v1/filter", "POST /v1/unknown"),
    "admin": (
        "GET /healthz",
        "GET /readyz",
        "GET /metrics",
        "GET /explain?pod=default/late-0",
        "GET /explain?pod=default/unknown",
        "GET /explain",
        "GET /nodes",
        "GET /page/",
        "GET /page/frame",
        "GET /page/pods?by=node&value=n1",
        "GET /page/pods",
        "GET /unknown",
    ),
    "descheduler": ("GET /healthz", "GET /readyz", "GET /metrics", "GET /unknown"),
}
TYPES = {str: "text", int: "number", float: "number", bool: "true or false", type(None): "null"}


def routes():
    """Return status and shape of each listener's answers."""
    return _services()[0]


def metrics():
    """Return type and labels of each metric that a service exposes."""
    return _services()[1]


@functools.cache
def _services():
    with tempfile.TemporaryDirectory() as folder, running.surroundings(Path(folder)) as cluster:
        with running.extender() as (apps, registries):
            asked = ASKED | {"Pod": cluster.server.find("pods", "late-0")}
            ask = {name: _asking(app.test_client(), asked) for name, app in apps.items()}
            running.until(lambda: ask["admin"]("GET /readyz")[0] == HTTPStatus.OK)
            running.until(lambda: '"fresh"' in ask["admin"]("GET /explain?pod=default/late-0")[1])
            found = {f"extender {name}": {call: _answer(*ask[name](call)) for call in CALLS[name]} for name in apps}
            known = {"extender": _metrics(registries, ask["admin"]("GET /metrics")[1])}
        with running.descheduler() as (address, registries):
            found["descheduler"] = {
                call: _answer(*running.fetch(address + call.removeprefix("GET "))) for call in CALLS["descheduler"]
            }
            known["descheduler"] = _metrics(registries, running.fetch(f"{address}/metrics")[1])
        for name, route in {"webhook serve": DRAINS, "webhook steer": STEERING}.items():
            with closing(connect(Path("kubeconfig.yaml"))) as api:
                found[name], known[name] = asyncio.run(_webhook(api, route))
    return found, known


async def _webhook(api, route):
    """Return the answers on a webhook's admin port, and its metrics. It has no certificate, so it is not ready."""
    settings = WebhookSettings(namespace="bayplan-system", pod_name="webhook-0", route=route, tls_dir=Path.cwd())
    service, stop = WebhookService(api, PolicyFile(Path("policy-7c76374b.yaml")), settings), asyncio.Event()
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]

    def ask():
        address = f"http://127.0.0.1:{port}"
        running.until(lambda: running.fetch(address))
        return {call: running.fetch(address + call.removeprefix("GET ")) for call in CALLS["descheduler"]}

    serving = asyncio.create_task(serve(service, Listeners(host="127.0.0.1", port=0, admin_port=port, linger=0), stop))
    try:
        answers = await asyncio.to_thread(ask)
    finally:
        stop.set()
        await serving
    exposed = _metrics([service.metrics.registry], answers["GET /metrics"][1])
    return {call: _answer(*one) for call, one in answers.items()}, exposed


def _asking(client, asked):
    def ask(call):
        method, path = call.split()
        answer = client.open(path, method=method, json=None if method == "GET" else asked)
        return answer.status_code, answer.text

    return ask


def _answer(status, body):
    return {"status": int(status)} | ({"json": shape(json.loads(body))} if body.startswith(("{", "[")) else {})


def shape(value):
    """Return the types of a JSON value by key; members that are all alike, such as those named by task, are one `*`."""
    if isinstance(value, list):
        return [shape(value[0])] if value and isinstance(value[0], dict) else "list"
    if not isinstance(value, dict):
        return TYPES[type(value)]
    found = {key: shape(one) for key, one in value.items()}
    first, *others = found.values() or [None]
    return {"*": first} if others and isinstance(first, dict) and all(one == first for one in others) else found


def _metrics(registries, exposed):
    collectors = [one for registry in registries for one in registry._collector_to_names]
    families = [(collector, family) for collector in collectors for family in collector.collect()]
    return {
        name: {"type": family.type, "labels": " ".join(sorted(_labels(collector, family))) or "none"}
        for collector, family in families
        for name in [family.name + ("_total" if family.type == "counter" else "")]
        if f"# TYPE {name} {family.type}" in exposed
    }


def _labels(collector, family):
    return getattr(family, "_labelnames", ()) or getattr(collector, "_labelnames", ())
