"""Stores the nodes that services' new pods avoid in an annotation of the DeschedulerReport, for the webhook."""

from collections.abc import Mapping, Sequence
from typing import Any, Final

import msgspec

from sources.kube.custom_resources import reports_path
from sources.kube.listing import WatchedKind, by_name

AVOIDED_NODES: Final = "bayplan.dev/avoided-nodes"
"""On the DeschedulerReport in the layout `webhook`: the nodes that each service's new pods avoid, and until when."""
_VALID_FOR: Final = 600.0  # seconds; outlasts a change of leader, but not a descheduler that is down
_MOST_BYTES: Final = 32 * 1024


class AvoidedNodes(msgspec.Struct, frozen=True):
    """The nodes by `workload_key`. They hold `until` a time by the API server's clock."""

    until: float = 0.0
    nodes: Mapping[str, Sequence[str]] = {}


def encode_avoided_nodes(nodes: Mapping[str, Sequence[str]], *, now: float) -> str:
    """Return the annotation. If it would be too long, the longest lists lose their ends."""
    for most in range(max(map(len, nodes.values()), default=0), 0, -1):
        text = msgspec.json.encode(AvoidedNodes(now + _VALID_FOR, {key: nodes[key][:most] for key in nodes}))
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
