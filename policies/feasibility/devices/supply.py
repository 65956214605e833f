"""Which devices each selection finds on each node, and the resources that stand for them.

Selections that share a device draw on one resource. A count of it is exact on a node where a selection takes any of
that resource's devices. A second resource, which only such nodes have, keeps the selection's pods off the others.
"""

import hashlib
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass

from policies.feasibility.devices.selectors import UncountableError, select_devices
from policies.values.devices import DeviceId, DeviceObjects, ResourceSlice, Selection
from policies.values.grouping import group_by
from policies.values.resources import COUNTED


@dataclass(frozen=True, slots=True, kw_only=True)
class DeviceOffer:
    """What a selection can get: `resource`, on the nodes in `sizes`, which has the number of its devices there.

    Those numbers include unusable devices. `narrow` means that other nodes have the resource too.
    """

    resource: str
    own_name: str
    sizes: Mapping[str, int]
    narrow: bool


class DeviceSupply:
    """The devices that some selections find, whether they are in use or not.

    `places` has the node and the resource of each usable device, and `unusable` what the others have. On the
    `unsettled` nodes a pool is incomplete, so kube-scheduler serves no request for all devices there.
    """

    def __init__(self, objects: DeviceObjects, selections: Collection[Selection]) -> None:
        self.unusable: dict[DeviceId, str] = {}
        self.places: dict[DeviceId, tuple[str, str]] = {}
        self.unsettled: set[str] = set()
        self._offers: dict[Selection, DeviceOffer | str] = {}
        slices = [*self._current_slices(objects)]
        found: dict[Selection, dict[DeviceId, str]] = {}
        for selection in sorted(selections):
            try:
                found[selection] = self._find(selection, slices, objects)
            except UncountableError as error:
                self._offers[selection] = str(error)
        groups = _overlapping(found)
        classes = Counter(min(members).device_class for members, _ in groups)
        for members, devices in groups:
            first = min(members)
            resource = COUNTED + first.device_class if classes[first.device_class] == 1 else _name(first, "set")
            usable = {device: node for device, node in devices.items() if device not in self.unusable}
            self.places |= {device: (node, resource) for device, node in usable.items()}
            self._offers |= {member: _offer(member, resource, found[member], usable) for member in members}
        self.capacity = Counter(self.places.values())

    def offer(self, selection: Selection) -> DeviceOffer:
        """Return what one of the selections can get.

        Raises:
            UncountableError: it can be counted on no node.
        """
        found = self._offers[selection]
        if isinstance(found, str):
            raise UncountableError(found)
        return found

    def _current_slices(self, objects: DeviceObjects) -> Iterator[ResourceSlice]:
        """Yield the newest generation of each pool, and note its unusable devices."""
        pools = group_by(objects.slices.values(), lambda part: part.pool)
        for (driver, pool), parts in sorted(pools.items()):
            generation = max(part.generation for part in parts)
            newest = [part for part in parts if part.generation == generation]
            devices = [device for part in newest for device in part.devices]
            whole = len(newest) == newest[0].parts and len({device.id for device in devices}) == len(devices)
            tainted = {
                pattern.name: f"a taint from the DeviceTaintRule {name}"
                for name, patterns in objects.taints.items()
                for pattern in patterns
                if pattern.driver in {"", driver} and pattern.pool in {"", pool}
            }
            self.unsettled.update(part.node for part in newest if not whole)
            of_all = tainted.get("") if whole else "an incomplete or invalid pool"
            for device in devices:
                if why := device.problem or of_all or tainted.get(device.id.name):
                    self.unusable[device.id] = why
            yield from newest

    def _find(
        self, selection: Selection, slices: Iterable[ResourceSlice], objects: DeviceObjects
    ) -> dict[DeviceId, str]:
        """Return the node of each device of a selection."""
        name = selection.device_class
        if name not in objects.classes:
            raise UncountableError(f"the DeviceClass {name} was not found")
        selectors = objects.classes[name].selectors + selection.selectors
        found = {device.id: part.node for part in slices for device in select_devices(part, selectors)}
        if not found:
            raise UncountableError(f"no device matches its request for {name}")
        if not all(found.values()):
            raise UncountableError(f"devices of {name} are in a ResourceSlice without nodeName")
        if found.keys() <= self.unusable.keys():
            raise UncountableError(f"the matching devices of {name} have {self.unusable[min(found)]}")
        return found


def _overlapping(
    found: Mapping[Selection, Mapping[DeviceId, str]],
) -> list[tuple[list[Selection], dict[DeviceId, str]]]:
    """Group the selections that share devices, directly or through others, with all their devices."""
    groups: list[tuple[list[Selection], dict[DeviceId, str]]] = []
    for selection, own in found.items():
        members = [selection]
        devices = dict(own)
        apart = []
        for others, theirs in groups:
            if theirs.keys().isdisjoint(own):
                apart.append((others, theirs))
            else:
                members += others
                devices |= theirs
        groups = [*apart, (members, devices)]
    return groups


def _offer(
    selection: Selection, resource: str, own: Mapping[DeviceId, str], usable: Mapping[DeviceId, str]
) -> DeviceOffer | str:
    inexact = {node for device, node in usable.items() if device not in own}
    if not (sizes := Counter(node for node in own.values() if node not in inexact)):
        return f"on every node, its selectors overlap in part with those of other claims for {selection.device_class}"
    return DeviceOffer(resource=resource, own_name=_name(selection, "selected"), sizes=sizes, narrow=bool(inexact))


def _name(selection: Selection, word: str) -> str:
    digest = hashlib.sha256(repr(selection.selectors).encode()).hexdigest()[:8]
    return f"{COUNTED}{selection.device_class}-{word}-{digest}"
