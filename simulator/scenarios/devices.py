"""A scenario's DRA devices: one class, a slice for each node, and a template for each workload that claims some."""

from dataclasses import dataclass
from typing import Final

from simulator.controllers.standard import NODES
from simulator.kube.encoding import manifest
from simulator.kube.objects import Raw, kind_named
from simulator.kube.store import StoreChange
from simulator.kube.writes import Writer

_DRIVER: Final = "gpu.example.com"
_SLICES: Final = kind_named("resourceslices")


@dataclass(frozen=True, slots=True)
class DeviceDriver:
    """Publishes `count` devices for every node."""

    count: int

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Add or remove the slice of a node."""
        if not self.count or change.kind is not NODES:
            return
        node = change.now["metadata"]["name"]
        if change.type == "DELETED":
            writer.store.remove(_SLICES, ("", node))
        elif change.type == "ADDED":
            pool = {"name": node, "generation": 1, "resourceSliceCount": 1}
            devices = [{"name": f"gpu-{at}"} for at in range(self.count)]
            spec = {"driver": _DRIVER, "nodeName": node, "pool": pool, "devices": devices}
            writer.put(manifest("deviceclasses", name=_DRIVER) | {"spec": {}}, kind_named("deviceclasses"))
            writer.put(manifest(_SLICES.plural, name=node) | {"spec": spec}, _SLICES)


def claim_template(name: str, *, namespace: str, count: int) -> Raw:
    """Return a ResourceClaimTemplate for some of the driver's devices."""
    devices = {"requests": [{"name": "gpu", "exactly": {"deviceClassName": _DRIVER, "count": count}}]}
    return manifest("resourceclaimtemplates", namespace=namespace, name=name) | {"spec": {"spec": {"devices": devices}}}
