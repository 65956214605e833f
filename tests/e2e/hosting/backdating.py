"""Makes objects older than they are. The API server sets `creationTimestamp` itself, so this writes to etcd."""

import base64
import json

import requests

from controlplane.programs.kubernetes import etcd_endpoint
from controlplane.waiting import wait_until
from simulator.kube.objects import seconds, timestamp

API_SERVER_FLAGS = ("--storage-media-type=application/json",)
_PREFIXES = {"Pod": "pods", "Node": "minions"}
_TIMES = frozenset({"creationTimestamp", "lastTransitionTime", "startTime", "startedAt"})


def back_date(plane, kind, raw, *, by):
    """Move an object's creation, and the times in its status, `by` seconds into the past."""
    metadata = raw["metadata"]
    key = _encoded("/".join(filter(None, ("/registry", _PREFIXES[kind], metadata.get("namespace"), metadata["name"]))))
    with requests.Session() as session:
        session.trust_env = False

        def call(verb, body):
            response = session.post(f"{etcd_endpoint(plane.run)}/v3/kv/{verb}", json=body, timeout=30)
            response.raise_for_status()
            return response.json()

        def rewrite():
            (stored,) = call("range", {"key": key})["kvs"]
            older = json.dumps(_earlier(json.loads(base64.b64decode(stored["value"])), by))
            unchanged = {"key": key, "target": "MOD", "mod_revision": stored["mod_revision"]}
            put = {"request_put": {"key": key, "value": _encoded(older)}}
            return call("txn", {"compare": [unchanged], "success": [put]}).get("succeeded")

        wait_until(rewrite, f"{kind} {metadata['name']} to be back-dated")


def _earlier(value, by):
    if isinstance(value, list):
        return [_earlier(one, by) for one in value]
    if isinstance(value, dict):
        return {
            key: timestamp(seconds(one) - by) if key in _TIMES and isinstance(one, str) else _earlier(one, by)
            for key, one in value.items()
        }
    return value


def _encoded(text):
    return base64.b64encode(text.encode()).decode()
