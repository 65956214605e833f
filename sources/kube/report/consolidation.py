"""Encodes and decodes `status.consolidation` of the DeschedulerReport."""

from collections.abc import Mapping, Sequence
from itertools import islice
from typing import Any, Final

from policies.values.handover import ClosedNode, ConsolidationReport, StayingNode
from sources.kube.decode.fields import rfc3339, unix_seconds

MOST_NODES: Final = 100  # in each list
_LONGEST_TEXT: Final = 256


def encode_consolidation(report: ConsolidationReport) -> dict[str, Any]:
    """Return the report as it is stored, with its lists and texts cut to a bounded size."""
    return {
        "at": rfc3339(report.at),
        "mode": report.mode,
        "nodeCount": report.node_count,
        "moves": report.moves,
        "removable": [{"name": name, "moves": moves} for name, moves in islice(report.removable.items(), MOST_NODES)],
        "staying": [
            {"name": node.name, "reason": node.reason, "message": node.message[:_LONGEST_TEXT], "pod": node.pod}
            for node in report.staying[:MOST_NODES]
        ],
        "stayingByReason": dict(report.staying_by_reason),
        "closed": encode_closed(report.closed),
        "waiting": report.waiting[:_LONGEST_TEXT],
    } | ({} if report.bound is None else {"bound": report.bound})


def encode_closed(nodes: Sequence[ClosedNode]) -> list[dict[str, Any]]:
    return [{"name": node.name, "deadline": rfc3339(node.deadline), "pods": node.pods} for node in nodes[:MOST_NODES]]


def decode_consolidation(status: Mapping[str, Any]) -> ConsolidationReport | None:
    """Read the consolidation from a DeschedulerReport's status. Return None if it is absent or malformed."""
    if not (raw := status.get("consolidation")):
        return None
    try:
        return ConsolidationReport(
            at=unix_seconds(raw["at"]),
            mode=raw["mode"],
            node_count=int(raw.get("nodeCount", 0)),
            moves=int(raw.get("moves", 0)),
            bound=raw.get("bound"),
            removable={node["name"]: int(node["moves"]) for node in raw.get("removable") or ()},
            staying=tuple(
                StayingNode(
                    name=node["name"], reason=node["reason"], message=node.get("message", ""), pod=node.get("pod", "")
                )
                for node in raw.get("staying") or ()
            ),
            staying_by_reason=dict(raw.get("stayingByReason") or {}),
            closed=tuple(
                ClosedNode(name=node["name"], deadline=unix_seconds(node["deadline"]), pods=int(node["pods"]))
                for node in raw.get("closed") or ()
            ),
            waiting=raw.get("waiting", ""),
        )
    except KeyError, TypeError, ValueError, AttributeError:
        return None
