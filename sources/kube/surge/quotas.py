"""Checks whether a ResourceQuota has room for one more pod like a given one."""

from collections.abc import Mapping
from typing import Any, Final

from policies.values.resources import Resources
from sources.kube.decode.fields import resources
from sources.kube.decode.requests import handed_out, pod_requests

_Raw = Mapping[str, Any]
_PREFIXES: Final = {"requests.": "requests", "limits.": "limits", "count/": "requests"}


def quota_shortfall(quota: _Raw, pod: _Raw, *, copies: int = 1) -> str | None:
    """Return a message if more copies of a pod would exceed a ResourceQuota, or None if they fit."""
    spec = quota.get("spec") or {}
    status = quota.get("status") or {}
    needs = {side: _sum_of(pod["spec"], side, pod.get("status") or {}) for side in ("requests", "limits")}
    scopes = [{"scopeName": name, "operator": "Exists"} for name in spec.get("scopes") or ()]
    scopes += (spec.get("scopeSelector") or {}).get("matchExpressions") or ()
    if not all(_in_scope(scope, pod["spec"], _sum_of(pod["spec"], "requests", {})) for scope in scopes):
        return None
    for key, hard in (status.get("hard") or spec.get("hard") or {}).items():
        prefix = next((known for known in _PREFIXES if key.startswith(known)), "")
        name = key.removeprefix(prefix)
        used = (status.get("used") or {}).get(key, "0")
        needed = copies * needs[_PREFIXES.get(prefix, "requests")][name]
        if needed and resources({name: used})[name] + needed > resources({name: hard})[name]:
            return (
                f"ResourceQuota {quota['metadata']['name']} has no room for another pod: {key} is at {used} of {hard}"
            )
    return None


def _sum_of(spec: _Raw, side: str, status: _Raw) -> Resources:
    """Return a pod's total requests or limits, depending on `side`."""

    def as_requests(part: _Raw) -> _Raw:
        return {**part, "resources": {"requests": (part.get("resources") or {}).get(side)}}

    lists = {name: [*map(as_requests, spec.get(name) or ())] for name in ("containers", "initContainers")}
    of_devices = {"extraNodeAllocatableResources": [{"requests": handed_out(status, side)}]}
    return pod_requests({**as_requests(spec), **lists}, of_devices)


def _in_scope(scope: _Raw, spec: _Raw, requests: Resources) -> bool:
    """Return whether a quota's scope covers a pod. An unknown scope is assumed to cover it."""
    name: str = scope["scopeName"]
    if name == "PriorityClass":
        given = spec.get("priorityClassName") or ""
        found = given in (scope.get("values") or ()) if scope["operator"] in {"In", "NotIn"} else bool(given)
        return found == (scope["operator"] in {"In", "Exists"})
    if name in {"Terminating", "NotTerminating"}:
        return (spec.get("activeDeadlineSeconds") is not None) == (name == "Terminating")
    if name in {"BestEffort", "NotBestEffort"}:
        return (not requests["cpu"] and not requests["memory"]) == (name == "BestEffort")
    return name != "VolumeAttributesClass"  # which covers claims only
