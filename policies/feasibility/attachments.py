"""The volumes that pods need attached, and how many more each node can attach."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.values.cluster import CSI_DRIVERS, CSI_NODES, VOLUME_ATTACHMENTS, Cluster, Node
from policies.values.pods import Pod
from policies.values.volumes import ATTACHMENTS, Attachment, Volume, VolumeAttachment

UNLIMITED: Final = 2**31  # arbitrary: more volumes than all pods of a cluster have
_NO_ATTACHMENTS: Final = frozenset[Attachment]()


def attachments(pod: Pod, cluster: Cluster) -> frozenset[Attachment]:
    """Return the volumes that a pod needs attached on any node.

    Unknown PVCs are skipped, as are volumes without a driver; other filters deal with them. Inline `csi` volumes are
    mounted without being attached.
    """
    if not pod.claims and not pod.disks:
        return _NO_ATTACHMENTS
    claimed = (_claim_attachment(f"{pod.namespace}/{name}", cluster) for name in pod.claims)
    return frozenset({*pod.disks, *(attachment for attachment in claimed if attachment is not None)})


def replica_attachments(pod: Pod, cluster: Cluster, *, of: str) -> tuple[Attachment, ...]:
    """Return the attachments that another replica would need: separate volumes, with the same count and drivers."""
    return tuple(
        Attachment(attachment.driver, f"{attachment.volume} of {of}") for attachment in attachments(pod, cluster)
    )


def _claim_attachment(key: str, cluster: Cluster) -> Attachment | None:
    """Return the volume bound to a claim or, if there is none yet, a unique placeholder of its storage class."""
    claim = cluster.claims.get(key)
    if claim is None:
        return None
    volume = cluster.volumes.get(claim.volume or "")
    if volume is not None:
        return None if volume.driver is None else Attachment(volume.driver, _disk(volume))
    storage = cluster.storage_classes.get(claim.storage_class or "")
    return None if storage is None or storage.driver is None else Attachment(storage.driver, f"claim {key}")


def _disk(volume: Volume) -> str:
    return volume.handle or f"volume {volume.name}"


def attached_volumes(cluster: Cluster) -> Iterator[tuple[str, Attachment]]:
    """Yield the node and volume of each VolumeAttachment, whether or not a pod still uses it."""
    for attachment in cluster.volume_attachments.values():
        volume = _as_attachment(attachment, cluster)
        if volume is not None:
            yield attachment.node, volume


def attachments_unused_by(cluster: Cluster, pods: Iterable[Pod]) -> Mapping[str, VolumeAttachment]:
    """Return the VolumeAttachments that none of the given pods uses on its node."""
    if not cluster.volume_attachments:
        return cluster.volume_attachments
    used = {(pod.node, volume) for pod in pods for volume in attachments(pod, cluster)}
    standing = cluster.volume_attachments.items()
    return {
        name: attachment
        for name, attachment in standing
        if (attachment.node, _as_attachment(attachment, cluster)) not in used
    }


def _as_attachment(attachment: VolumeAttachment, cluster: Cluster) -> Attachment | None:
    volume = cluster.volumes.get(attachment.volume)
    return None if volume is None else Attachment(attachment.driver, _disk(volume))


def why_attach_limits_unknown(cluster: Cluster) -> str | None:
    for kind in (CSI_NODES, CSI_DRIVERS, VOLUME_ATTACHMENTS):
        if kind in cluster.unreadable:
            return f"{kind} could not be read, so attach limits are unknown: {cluster.unreadable[kind]}"
    return None


def node_attach_limit(node: Node, driver: str, cluster: Cluster) -> int | None:
    """Return how many volumes of a driver a node can attach, None where no limit is known.

    Older nodes declare a limit in their allocatable resources, which applies too.
    """
    csi = cluster.csi_nodes.get(node.name)
    said = (None if csi is None else csi.attachable.get(driver), node.allocatable.amounts.get(f"{ATTACHMENTS}{driver}"))
    return min((count for count in said if count is not None), default=None)


def node_attach_limits(nodes: Sequence[Node], driver: str, cluster: Cluster) -> NDArray[np.int64]:
    """Return how many volumes of a driver each node can attach, `UNLIMITED` where no limit is known."""
    known = (node_attach_limit(node, driver, cluster) for node in nodes)
    return np.array([UNLIMITED if count is None else count for count in known], np.int64)


class AttachedVolumes:
    """The volumes attached to each node, counted by CSI driver and once per node. Nothing is ever subtracted."""

    def __init__(self, nodes: Sequence[Node], cluster: Cluster) -> None:
        self._nodes = nodes
        self._cluster = cluster
        self._rows: dict[Attachment, set[int]] = {}
        self._used: dict[str, NDArray[np.int64]] = {}
        self._limits: dict[str, NDArray[np.int64]] = {}

    def add(self, row: int, pod: Pod) -> None:
        self._attach(row, attachments(pod, self._cluster))

    def add_alike(self, row: int, pod: Pod) -> None:
        """Attach the volumes of another replica of a pod: separate volumes, with the same count and drivers."""
        self._attach(row, replica_attachments(pod, self._cluster, of=pod.uid))

    def add_lingering(self, row: int, volume: Attachment) -> None:
        """Count an attached volume that no pod on the node uses. It takes a slot that a new pod cannot reuse."""
        if row not in self._rows.get(volume, ()):
            self._count(row, volume)

    def used(self, driver: str) -> NDArray[np.int64]:
        """Return how many volumes of a driver each node has."""
        return self._used.get(driver, np.zeros(len(self._nodes), np.int64))

    def left(self, driver: str) -> NDArray[np.int64]:
        """Return how many more volumes of a driver each node can attach; negative if it has too many."""
        if driver not in self._limits:
            self._limits[driver] = node_attach_limits(self._nodes, driver, self._cluster)
        return self._limits[driver] - self.used(driver)

    def full(self, driver: str, volumes: Collection[Attachment]) -> NDArray[np.bool_]:
        """Return a mask of the nodes where these volumes would exceed the driver's attach limit.

        Volumes that are already attached to a node do not count again.
        """
        new = np.full(len(self._nodes), len(volumes), np.int64)
        for volume in volumes:
            new[list(self._rows.get(volume, ()))] -= 1
        return np.asarray((new > 0) & (new > self.left(driver)))

    def _attach(self, row: int, volumes: Iterable[Attachment]) -> None:
        for volume in volumes:
            rows = self._rows.setdefault(volume, set())
            if row not in rows:
                rows.add(row)
                self._count(row, volume)

    def _count(self, row: int, volume: Attachment) -> None:
        self._used.setdefault(volume.driver, np.zeros(len(self._nodes), np.int64))[row] += 1
