"""Stores what services tolerate in an annotation of the DeschedulerReport, as compressed JSON.

An older CRD would silently drop a field of the status, and the extender would then place pods without it.
"""

import base64
import zlib
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

import orjson

from policies.values.tolerances import NO_TOLERANCES, CurvePoint, Service, Tolerances
from sources.kube.report.followed_moves import finite_number

TOLERANCES: Final = "bayplan.dev/tolerances"
"""On the DeschedulerReport: the load that each service tolerates."""
_MOST_BYTES: Final = 128 * 1024  # an object's annotations may have 256 KiB
_MOST_UNPACKED: Final = 16 * 2**20
_UNREADABLE: Final = (ValueError, TypeError, KeyError, AttributeError, zlib.error)


def encode_tolerances(known: Tolerances, use: Mapping[str, float] | None = None) -> str:
    """Return the annotation, with the nodes' CPU `use` at the last look.

    If it would be too long, that is left out, then the curves, and then the most tolerant services.
    """
    if not known.services:
        return ""
    if use and len(text := _packed(known, known.services, use)) <= _MOST_BYTES:
        return text
    text = _packed(known, known.services)
    if len(text) > _MOST_BYTES:
        names = sorted(known.services, key=known.own_limit)
        while len(text) > _MOST_BYTES and names:
            text = _packed(known, {name: replace(known.services[name], curve=()) for name in sorted(names)})
            names = names[: len(names) * 3 // 4]
    return text


def _packed(known: Tolerances, services: Mapping[str, Service], use: Mapping[str, float] | None = None) -> str:
    document = {
        "at": known.at,
        "services": {name: _encode_service(service) for name, service in services.items()},
        "leftOut": len(known.services) - len(services),
        "kinds": {name: kind for name, kind in known.kinds.items() if name in services},
        "suspects": known.suspects,
        "slowSince": known.slow_since,
        "slowForOne": known.slow_for_one,
        "cpuAnchors": known.cpu_anchors,
        "use": {node: round(share, 2) for node, share in (use or {}).items()},
    }
    return base64.b64encode(zlib.compress(orjson.dumps(document))).decode()


def _encode_service(service: Service) -> dict[str, Any]:
    return {
        "objective": service.objective,
        "worst": service.worst,
        "replicas": [service.measured, service.missing, service.crowded],
        "tolerates": service.tolerates,
        "problem": service.problem,
        "oddSince": service.odd_since,
        "curve": [[round(use, 3), round(ratio, 3), round(weight, 2)] for use, ratio, weight in service.curve],
    }


def decode_tolerances(report: Mapping[str, Any]) -> Tolerances:
    """Return what a report's annotation holds. If it cannot be parsed, nothing is known."""
    try:
        document = _unpacked(report)
        return Tolerances(
            at=finite_number(document["at"]),
            services={name: _decode_service(service) for name, service in document["services"].items()},
            kinds={name: str(kind) for name, kind in document.get("kinds", {}).items()},
            suspects={node: finite_number(until) for node, until in document["suspects"].items()},
            slow_since={node: finite_number(since) for node, since in document["slowSince"].items()},
            slow_for_one={node: finite_number(until) for node, until in document.get("slowForOne", {}).items()},
            cpu_anchors=_decode_anchors(document.get("cpuAnchors")),
        )
    except _UNREADABLE:
        return NO_TOLERANCES


def decode_last_use(report: Mapping[str, Any]) -> dict[str, float]:
    """Return the nodes' CPU use at the last look, if the annotation holds it."""
    try:
        return {node: finite_number(share) for node, share in _unpacked(report)["use"].items()}
    except _UNREADABLE:
        return {}


def describe_lack_of_room(report: Mapping[str, Any]) -> str | None:
    """Say that the annotation had no room for some services; None if it had."""
    try:
        left_out = int(_unpacked(report).get("leftOut", 0))
    except _UNREADABLE:
        return None
    if not left_out:
        return None
    return (
        f"the report has no room for the {left_out} most tolerant services, so new pods are placed without regard to "
        "them; remove the objectives that matter least"
    )


def _unpacked(report: Mapping[str, Any]) -> dict[str, Any]:
    packed = base64.b64decode(report["metadata"]["annotations"][TOLERANCES])
    return dict(orjson.loads(zlib.decompressobj().decompress(packed, _MOST_UNPACKED)))


def _decode_anchors(stored: list[float] | None) -> tuple[float, float] | None:
    if stored is None:
        return None
    zero, full = stored
    return finite_number(zero), finite_number(full)


def _decode_service(stored: Mapping[str, Any]) -> Service:
    measured, missing, crowded = map(int, stored["replicas"])
    return Service(
        objective=str(stored["objective"]),
        worst=str(stored["worst"]),
        measured=measured,
        missing=missing,
        crowded=crowded,
        tolerates=None if stored["tolerates"] is None else finite_number(stored["tolerates"]),
        problem=str(stored["problem"]),
        odd_since=None if stored.get("oddSince") is None else finite_number(stored["oddSince"]),
        curve=tuple(CurvePoint(*map(finite_number, point)) for point in stored["curve"]),
    )
