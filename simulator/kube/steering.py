"""Simulates the MutatingWebhookConfiguration in the chart's `layouts/webhook`."""

from base64 import b64decode
from collections.abc import Callable

import orjson

from policies.values.enrolment import ENROLL
from policies.values.steering import PROBE_EVENT
from simulator.kube.objects import Raw, ServedKind
from simulator.kube.store import Store


def steer(kind: ServedKind, raw: Raw, store: Store, replicas: list[Callable[[Raw], Raw]], *, dry_run: bool) -> Raw:
    """Return a new object as the steering webhook has patched it. Its replicas are asked in turn."""
    metadata = raw["metadata"]
    if not replicas or (kind.plural != "pods" and (kind.plural, metadata.get("name")) != ("events", PROBE_EVENT)):
        return raw
    if not store.is_listed(metadata["namespace"]) or _enrolment_label(raw) == "false":
        return raw
    replicas.append(replicas.pop(0))
    named = {"kind": {"kind": kind.name}, "namespace": metadata["namespace"], "name": metadata["name"]}
    response = replicas[-1](named | {"object": raw, "dryRun": dry_run})
    if "patch" not in response:
        return raw
    for change in orjson.loads(b64decode(response["patch"])):
        _, part, field = change["path"].split("/")
        raw = raw | {part: raw[part] | {field: change["value"]}}
    return raw


def _enrolment_label(raw: Raw) -> object:
    return (raw["metadata"].get("labels") or {}).get(ENROLL)
