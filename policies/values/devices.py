"""The objects of Dynamic Resource Allocation (DRA), trimmed to what is needed to count whole devices.

They are not part of a `Cluster`, which has only the result: resources whose names begin with `COUNTED`.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple


class DeviceId(NamedTuple):
    """Identifies a device. In a DeviceTaintRule, an empty part matches any."""

    driver: str
    pool: str
    name: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Device:
    """A device, with its attributes and capacity as the API has them. `problem` says why it is not counted."""

    id: DeviceId
    attributes: Mapping[str, Mapping[str, Any]]
    capacity: Mapping[str, str]
    problem: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ResourceSlice:
    """One of the `parts` of a pool's generation. `node` is empty unless its devices belong to one node."""

    node: str
    pool: tuple[str, str]  # the driver and the pool's name
    generation: int
    parts: int
    devices: tuple[Device, ...]
    selected: dict[tuple[str, ...], tuple[Device, ...]] = field(default_factory=dict, compare=False, repr=False)


@dataclass(frozen=True, slots=True, kw_only=True)
class DeviceClass:
    """A class's CEL selectors, and the extended resources by which pods may ask for its devices."""

    selectors: tuple[str, ...]
    resources: tuple[str, ...]


class Selection(NamedTuple):
    """The devices of a class that pass further CEL selectors."""

    device_class: str
    selectors: tuple[str, ...] = ()


class ClaimSpec(NamedTuple):
    """How many devices of each selection are asked for; None is all of a node. `problem` says why a count won't do."""

    requests: tuple[tuple[Selection, int | None], ...] = ()
    problem: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ResourceClaim:
    """A claim. `owner` is the UID of the pod that it ends with, if nothing else uses it."""

    spec: ClaimSpec
    devices: tuple[DeviceId, ...]
    owner: str
    deleted_at: float | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class DeviceObjects:
    """A cluster's DRA objects, by name or `namespace/name`. `taints` has what each DeviceTaintRule keeps from pods."""

    classes: Mapping[str, DeviceClass]
    slices: Mapping[str, ResourceSlice]
    taints: Mapping[str, tuple[DeviceId, ...]]
    claims: Mapping[str, ResourceClaim]
    templates: Mapping[str, ClaimSpec]
