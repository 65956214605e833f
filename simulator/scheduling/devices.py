"""The plugin DynamicResources for whole, node-local devices from templates. It takes the first devices that match.

It also does the work of the ResourceClaim controller, but creates a pod's claims only when the pod is bound.
"""

from collections import defaultdict
from typing import Any, Final

from policies.feasibility.devices.selectors import UncountableError, select_devices
from policies.feasibility.occupancy import NodeRows
from policies.values.devices import DeviceId, ResourceSlice
from policies.values.pods import Pod
from policies.values.resources import has_devices
from simulator.kube.encoding import manifest
from simulator.kube.objects import Raw, kind_named
from simulator.kube.store import StoreChange
from simulator.kube.writes import PODS, Writer
from simulator.scheduling.filters import Diagnosis
from sources.kube.listing import CLAIM_TEMPLATES, DEVICE_CLASSES, RESOURCE_CLAIMS, RESOURCE_SLICES

_KINDS: Final = {kind.name: kind for kind in (DEVICE_CLASSES, RESOURCE_SLICES, RESOURCE_CLAIMS, CLAIM_TEMPLATES)}
_CLAIMS: Final = kind_named(RESOURCE_CLAIMS.name)


class DeviceAllocator:
    """Filters nodes by their free devices, and writes and deletes the claims of pods."""

    def __init__(self) -> None:
        self._objects: dict[str, dict[str, Any]] = {name: {} for name in _KINDS}

    def take(self, change: StoreChange) -> bool:
        """Note a change, and return whether it is one of DRA."""
        if (kind := _KINDS.get(change.kind.plural)) is None:
            return False
        if change.type == "DELETED":
            self._objects[kind.name].pop(kind.key(change.now), None)
        else:
            self._objects[kind.name][kind.key(change.now)] = kind.decode(change.now)
        return True

    def filter(self, pod: Pod, rows: NodeRows, found: Diagnosis) -> None:
        """Reject the nodes that lack the devices. kube-scheduler does not preempt for them."""
        if not self._allocates(pod):
            return
        slices, taken = self._state()
        for row, node in enumerate(rows.nodes):
            if not found.unresolvable[row] and self._choose(pod, slices[node.name], taken) is None:
                reasons = ["cannot allocate all claims"] if found.open[row] else []
                found.refuse(row, reasons, ["DynamicResources"], lasting=True)

    def allocate(self, pod: Pod, writer: Writer) -> None:
        """Give a bound pod its claims, unless it has them."""
        if not self._allocates(pod) or writer.store.owned(_CLAIMS, pod.uid):
            return
        slices, taken = self._state()
        chosen = self._choose(pod, slices[pod.node or ""], taken)
        if chosen is None or writer.store.get(PODS, (pod.namespace, pod.name)) is None:
            return
        statuses = []
        for entry, devices in zip(pod.device_claims, chosen, strict=True):
            name = f"{pod.name}-{entry.name}"
            template = writer.require(kind_named(CLAIM_TEMPLATES.name), (pod.namespace, entry.template))
            raw = writer.put(_claim(name, pod, devices) | {"spec": template["spec"]["spec"]}, _CLAIMS)
            self._objects[_CLAIMS.plural][RESOURCE_CLAIMS.key(raw)] = RESOURCE_CLAIMS.decode(raw)  # before its event
            statuses.append({"name": entry.name, "resourceClaimName": name})
        patch = {"status": {"resourceClaimStatuses": statuses}}
        writer.patch(PODS, (pod.namespace, pod.name), patch, subresource="status")

    def release(self, pod: Raw, writer: Writer) -> None:
        if not self._objects[_CLAIMS.plural]:
            return
        for raw in writer.store.owned(_CLAIMS, pod["metadata"]["uid"]):
            writer.store.remove(_CLAIMS, (raw["metadata"]["namespace"], raw["metadata"]["name"]))

    def _allocates(self, pod: Pod) -> bool:
        """A replay has no slices: its devices are among the requests already."""
        if not pod.device_claims or not self._objects[RESOURCE_SLICES.name] or has_devices(pod.requests):
            return False
        return all(claim.template for claim in pod.device_claims)

    def _state(self) -> tuple[dict[str, list[ResourceSlice]], set[DeviceId]]:
        slices = defaultdict(list)
        for part in self._objects[RESOURCE_SLICES.name].values():
            slices[part.node].append(part)
        return slices, {device for claim in self._objects[_CLAIMS.plural].values() for device in claim.devices}

    def _choose(self, pod: Pod, slices: list[ResourceSlice], taken: set[DeviceId]) -> list[list[DeviceId]] | None:
        """Return the devices for each of a pod's claims."""
        chosen: list[list[DeviceId]] = []
        for entry in pod.device_claims:
            spec = self._objects[CLAIM_TEMPLATES.name].get(f"{pod.namespace}/{entry.template}")
            if spec is None or spec.problem:
                return None
            chosen.append([])
            for selection, count in spec.requests:
                try:
                    selectors = self._objects[DEVICE_CLASSES.name][selection.device_class].selectors
                    required = selectors + selection.selectors
                    found = [device for part in slices for device in select_devices(part, required)]
                except KeyError, UncountableError:
                    return None
                own = {device for devices in chosen for device in devices}
                free = [device.id for device in found if not (device.problem or device.id in taken or device.id in own)]
                if len(free) < (count or len(found) or 1):
                    return None
                chosen[-1] += free[:count]
        return chosen


def _claim(name: str, pod: Pod, devices: list[DeviceId]) -> Raw:
    owner = {"apiVersion": "v1", "kind": "Pod", "name": pod.name, "uid": pod.uid, "controller": True}
    results = [{"driver": device.driver, "pool": device.pool, "device": device.name} for device in devices]
    status = {
        "allocation": {"devices": {"results": results}},
        "reservedFor": [{"resource": "pods", "name": pod.name, "uid": pod.uid}],
    }
    return manifest(_CLAIMS.plural, namespace=pod.namespace, name=name, ownerReferences=[owner]) | {"status": status}
