"""Decode the objects of `resource.k8s.io/v1`, and name whatever in them a plain count of devices would get wrong."""

from collections.abc import Mapping
from sys import intern
from typing import Any, Final

from policies.values.devices import ClaimSpec, Device, DeviceClass, DeviceId, ResourceClaim, ResourceSlice, Selection
from sources.kube.decode.fields import DecodeCache, unix_seconds_or_none

_Raw = Mapping[str, Any]
# Any other field is refused, including those of later versions. Tolerations only widen the choice of devices.
_PLAIN_REQUEST: Final = frozenset({"deviceClassName", "selectors", "allocationMode", "count", "tolerations"})
_PLAIN_DEVICE: Final = frozenset({"name", "attributes", "capacity", "taints", "bindsToNode"})
_HARD_EFFECTS: Final = frozenset({"NoSchedule", "NoExecute"})
_ATTRIBUTES: Final[DecodeCache[_Raw]] = DecodeCache(dict)  # most are the same on every device


def decode_class(raw: _Raw) -> DeviceClass:
    """Decode a DeviceClass. Pods can request its devices by an implicit resource name, or by one that it declares."""
    spec = raw.get("spec") or {}
    implicit = f"deviceclass.resource.kubernetes.io/{raw['metadata']['name']}"
    declared = spec.get("extendedResourceName")
    return DeviceClass(selectors=_selectors(spec), resources=(implicit, intern(declared)) if declared else (implicit,))


def _selectors(raw: _Raw) -> tuple[str, ...]:
    return tuple(intern((selector.get("cel") or {}).get("expression") or "") for selector in raw.get("selectors") or ())


def decode_slice(raw: _Raw) -> ResourceSlice:
    spec = raw["spec"]
    pool = intern(spec["driver"]), intern(spec["pool"]["name"])
    return ResourceSlice(
        node=intern(spec.get("nodeName") or ""),
        pool=pool,
        generation=int(spec["pool"].get("generation") or 0),
        parts=int(spec["pool"]["resourceSliceCount"]),
        devices=tuple(_device(device, pool) for device in spec.get("devices") or ()),
    )


def _device(raw: _Raw, pool: tuple[str, str]) -> Device:
    taints = (f"the taint {taint['key']}" for taint in raw.get("taints") or () if taint.get("effect") in _HARD_EFFECTS)
    return Device(
        id=DeviceId(*pool, intern(raw["name"])),
        attributes={
            intern(name): _ATTRIBUTES.of(attribute) for name, attribute in (raw.get("attributes") or {}).items()
        },
        capacity={intern(name): str(capacity["value"]) for name, capacity in (raw.get("capacity") or {}).items()},
        problem=_other_field(raw, _PLAIN_DEVICE) or next(taints, ""),
    )


def _other_field(raw: _Raw, known: frozenset[str]) -> str:
    return min((name for name, value in raw.items() if value and name not in known), default="")


def decode_taint_rule(raw: _Raw) -> tuple[DeviceId, ...]:
    """Return the pattern of the devices that a DeviceTaintRule keeps from new pods, if it does."""
    selector = raw["spec"].get("deviceSelector")
    if selector is None or raw["spec"]["taint"].get("effect") not in _HARD_EFFECTS:
        return ()
    return (DeviceId(*(intern(selector.get(part) or "") for part in ("driver", "pool", "device"))),)


def decode_claim_template(raw: _Raw) -> ClaimSpec:
    return _SPECS.of(raw["spec"]["spec"].get("devices") or {})


def decode_resource_claim(raw: _Raw) -> ResourceClaim:
    """Decode a ResourceClaim. A device with `adminAccess` is still given to others, so it is left out."""
    status = raw.get("status") or {}
    results = ((status.get("allocation") or {}).get("devices") or {}).get("results") or ()
    taken = (
        (allocation["driver"], allocation["pool"], allocation["device"])
        for allocation in results
        if not allocation.get("adminAccess")
    )
    owners = (
        reference.get("uid") for reference in raw["metadata"].get("ownerReferences") or () if reference["kind"] == "Pod"
    )
    owner = intern(next(owners, "") or "")
    return ResourceClaim(
        spec=_SPECS.of(raw["spec"].get("devices") or {}),
        devices=tuple(DeviceId(*map(intern, parts)) for parts in taken),
        owner=owner if all(consumer.get("uid") == owner for consumer in status.get("reservedFor") or ()) else "",
        deleted_at=unix_seconds_or_none(raw["metadata"].get("deletionTimestamp")),
    )


def _spec(raw: _Raw) -> ClaimSpec:
    for constraint in raw.get("constraints") or ():
        return ClaimSpec(problem=_other_field(constraint, frozenset({"requests"})) or "constraints")
    requests: list[tuple[Selection, int | None]] = []
    for request in raw.get("requests") or ():
        if not (exactly := request.get("exactly")):
            return ClaimSpec(problem="firstAvailable" if "firstAvailable" in request else "an API version before v1")
        if other := _other_field(exactly, _PLAIN_REQUEST):
            return ClaimSpec(problem=other)
        if (mode := exactly.get("allocationMode") or "ExactCount") not in {"ExactCount", "All"}:
            return ClaimSpec(problem=f"allocationMode {mode}")
        selection = Selection(intern(exactly["deviceClassName"]), _selectors(exactly))
        requests.append((selection, None if mode == "All" else max(1, int(exactly.get("count") or 1))))
    return ClaimSpec(tuple(requests))


_SPECS: Final = DecodeCache(_spec)
