"""Stores the nodes that services' new pods avoid in an annotation of the DeschedulerReport, for the webhook."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

import msgspec

from policies.values.steering import Avoidance
from sources.kube.custom_resources import reports_path
from sources.kube.listing import WatchedKind, by_name

AVOIDED_NODES: Final = "bayplan.dev/avoided-nodes"
"""On the DeschedulerReport: the nodes that the webhook tells a service's new pods to avoid, and for how many."""
_VALID_FOR: Final = 600.0  # seconds; outlasts a change of leader, but not a descheduler that is down
_MOST_BYTES: Final = 32 * 1024


class AvoidedNodes(msgspec.Struct, frozen=True):
    """The `services` are by `workload_key`. They hold `until` a time by the API server's clock."""

    until: float = 0.0
    services: Mapping[str, Avoidance] = {}


def encode_avoided_nodes(services: Mapping[str, Avoidance], *, now: float) -> str:
    """Return the annotation. If it would be too long, the longest lists lose their ends."""
    for most in range(max((len(found.nodes) for found in services.values()), default=0), 0, -1):
        cut = {key: replace(found, nodes=found.nodes[:most]) for key, found in services.items()}
        text = msgspec.json.encode(AvoidedNodes(now + _VALID_FOR, cut))
        if len(text) <= _MOST_BYTES:
            return text.decode()
    return ""


def avoided_nodes_of(namespace: str) -> WatchedKind[Any]:
    """Return the `WatchedKind` that reads this annotation from the reports in a namespace."""
    return WatchedKind(name="deschedulerreports", path=reports_path(namespace), decode=_decode, key=by_name)


def _decode(report: Mapping[str, Any]) -> AvoidedNodes:
    text = (report["metadata"].get("annotations") or {}).get(AVOIDED_NODES, "")
    try:
        return msgspec.json.decode(text, type=AvoidedNodes)
    except msgspec.DecodeError:
        return AvoidedNodes()
