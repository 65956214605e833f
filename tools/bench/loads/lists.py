"""Writes lists as the API server does. Bayplan picks its parser by a list's first bytes, so their order matters."""

from collections.abc import Iterable, Mapping
from typing import Final

import orjson

from controlplane.objects import Object

# The resource version of every object that exists when a stand-in starts.
FIRST_VERSION: Final = 1
_KINDS: Final = {
    "pods": "Pod",
    "nodes": "Node",
    "namespaces": "Namespace",
    "services": "Service",
    "deployments": "Deployment",
    "replicasets": "ReplicaSet",
    "statefulsets": "StatefulSet",
    "daemonsets": "DaemonSet",
    "jobs": "Job",
    "poddisruptionbudgets": "PodDisruptionBudget",
    "leases": "Lease",
    "evictionrecords": "EvictionRecord",
    "evictionholds": "EvictionHold",
    "deschedulerreports": "DeschedulerReport",
    "placementplans": "PlacementPlan",
    "planslots": "PlanSlot",
}


def encoded(body: Object, *, version: int = FIRST_VERSION) -> bytes:
    """Return an object as JSON. It gets this resource version unless it has one."""
    body["metadata"].setdefault("resourceVersion", str(version))
    return orjson.dumps(body)


def list_body(path: str, items: Iterable[bytes], *, version: int = FIRST_VERSION, next_page: str = "") -> bytes:
    """Return one page of the list at `path`, such as `/api/v1/pods`. The items are JSON already."""
    parts = path.split("/")
    api_version = "v1" if parts[1] == "api" else f"{parts[2]}/{parts[3]}"
    fields: Mapping[str, object] = {
        "kind": _KINDS.get(parts[-1], "") + "List",
        "apiVersion": api_version,
        "metadata": {"resourceVersion": str(version), "continue": next_page},
        "items": orjson.Fragment(b"[" + b",".join(items) + b"]"),
    }
    is_custom_resource = api_version.startswith("bayplan.dev/")
    return orjson.dumps(fields, option=orjson.OPT_SORT_KEYS if is_custom_resource else None)
