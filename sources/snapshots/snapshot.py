"""The `Snapshot` type, its JSON document, and writing it to a file atomically.

JSON keys can only be strings, so the cluster's keyed collections of objects are lists in the document.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Final, Literal

from pydantic import ConfigDict, TypeAdapter

from policies.values.cluster import Cluster, Node, Pdb, Workload, WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.indexer import Indexer
from policies.values.pods import Constraints, Group, Pod
from policies.values.scale_ups import AutoscalerWait
from policies.values.services import Service
from policies.values.signals import NodeStanding
from policies.values.templates import PodTemplate
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from policies.values.volumes import Claim, CsiDriver, CsiNode, StorageClass, Volume, VolumeAttachment
from sources.output_files import write_whole

VERSION: Final = 1
Use = Mapping[str, Mapping[str, float]]


@dataclass(frozen=True, slots=True, kw_only=True)
class Snapshot:
    """A saved cluster state with its eviction records, node scores, pod usage and what services tolerate.

    `use` is keyed by resource, then by pod UID. Its values are in cores or base units. `deviations` is keyed alike,
    with one pod for each workload, and holds how the workload's past use per replica differed from the present.
    `lacks` says which kinds were missing from kubectl's output, and what was assumed instead. `partial` is None unless
    that output lacks pods; it then tells the user what was seen and how to save the rest. `missing_nodes` names the
    nodes that run its pods, but were left out beside others. `doubt` says briefly why it is partial, if not for
    missing pods. None of these four is saved.
    """

    cluster: Cluster
    records: tuple[EvictionRecord, ...] = ()
    standings: Mapping[str, NodeStanding] = field(default_factory=dict)
    use: Use = field(default_factory=dict)
    deviations: Mapping[str, Mapping[str, tuple[float, ...]]] = field(default_factory=dict)
    lacks: Mapping[str, str] = field(default_factory=dict)
    partial: str | None = None
    doubt: str | None = None
    missing_nodes: tuple[str, ...] = ()
    tolerances: Tolerances = NO_TOLERANCES
    autoscaler_waits: Mapping[str, AutoscalerWait] = field(default_factory=dict)  # by pod UID

    @property
    def is_measured(self) -> bool:
        """Whether any node has a score."""
        return any(standing.scores for standing in self.standings.values())

    def as_whole(self) -> Snapshot:
        """Return it for a user who says that no pod is missing, whatever the signs."""
        return replace(self, partial=None, doubt=None)


@dataclass(frozen=True, slots=True, kw_only=True)
class SnapshotDocument:
    """The schema of a snapshot file. `now` is the API server's time in Unix seconds."""

    __pydantic_config__ = ConfigDict(extra="forbid", allow_inf_nan=False)  # passed on to everything inside

    kind: Literal["Snapshot"]
    version: Literal[1]
    now: float
    nodes: tuple[Node, ...] = ()
    pods: tuple[Pod, ...] = ()
    workloads: tuple[Workload, ...] = ()
    workload_of: Mapping[str, WorkloadRef] = field(default_factory=dict)
    templates: tuple[PodTemplate, ...] = ()
    pdbs: tuple[Pdb, ...] = ()
    claims: tuple[Claim, ...] = ()
    volumes: tuple[Volume, ...] = ()
    storage_classes: tuple[StorageClass, ...] = ()
    csi_nodes: tuple[CsiNode, ...] = ()
    csi_drivers: tuple[CsiDriver, ...] = ()
    volume_attachments: tuple[VolumeAttachment, ...] = ()
    dra_resources: tuple[str, ...] = ()
    namespace_labels: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    enrolled: tuple[str, ...] = ()
    groups: tuple[Group, ...] = ()
    unreadable: Mapping[str, str] = field(default_factory=dict)
    records: tuple[EvictionRecord, ...] = ()
    standings: tuple[NodeStanding, ...] = ()
    use: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    deviations: Mapping[str, Mapping[str, tuple[float, ...]]] = field(default_factory=dict)
    tolerances: Tolerances | None = None
    autoscaler_waits: Mapping[str, AutoscalerWait] = field(default_factory=dict)
    service_objects: tuple[Service, ...] | None = None  # None if they were not saved
    namespace_annotations: Mapping[str, Mapping[str, str]] = field(default_factory=dict)


ADAPTER: Final = TypeAdapter(SnapshotDocument)


def document(snapshot: Snapshot) -> SnapshotDocument:
    cluster = snapshot.cluster
    return SnapshotDocument(
        kind="Snapshot",
        version=VERSION,
        now=cluster.now,
        nodes=tuple(cluster.nodes.values()),
        pods=tuple(cluster.pods.values()),
        workloads=tuple(cluster.workloads.values()),
        workload_of=cluster.workload_of,
        templates=tuple(cluster.templates.values()),
        pdbs=cluster.pdbs,
        claims=tuple(cluster.claims.values()),
        volumes=tuple(cluster.volumes.values()),
        storage_classes=tuple(cluster.storage_classes.values()),
        csi_nodes=tuple(cluster.csi_nodes.values()),
        csi_drivers=tuple(cluster.csi_drivers.values()),
        volume_attachments=tuple(cluster.volume_attachments.values()),
        dra_resources=tuple(sorted(cluster.dra_resources)),
        service_objects=None if cluster.services is None else tuple(cluster.services.values()),
        namespace_labels=cluster.namespace_labels,
        namespace_annotations=cluster.namespace_annotations,
        enrolled=tuple(sorted(cluster.enrolled)),
        groups=tuple(cluster.groups.values()),
        unreadable=cluster.unreadable,
        records=snapshot.records,
        standings=tuple(snapshot.standings.values()),
        use=snapshot.use,
        autoscaler_waits=snapshot.autoscaler_waits,
        deviations=snapshot.deviations,
        tolerances=snapshot.tolerances if snapshot.tolerances.services else None,
    )


def snapshot_of(saved: SnapshotDocument) -> Snapshot:
    """Convert a parsed document to a `Snapshot`.

    Pods with equal constraints share one `Constraints` object, as they do when read from a live cluster.
    """
    shared: dict[Constraints, Constraints] = {}
    pods = (replace(pod, constraints=shared.setdefault(pod.constraints, pod.constraints)) for pod in saved.pods)
    services = saved.service_objects
    cluster = Cluster(
        now=saved.now,
        nodes={node.name: node for node in saved.nodes},
        pods={pod.uid: pod for pod in pods},
        workloads={workload.ref: workload for workload in saved.workloads},
        workload_of=saved.workload_of,
        templates={template.controller_uid: template for template in saved.templates},
        pdbs=saved.pdbs,
        claims={f"{claim.namespace}/{claim.name}": claim for claim in saved.claims},
        volumes={volume.name: volume for volume in saved.volumes},
        storage_classes={storage.name: storage for storage in saved.storage_classes},
        csi_nodes={node.name: node for node in saved.csi_nodes},
        csi_drivers={driver.name: driver for driver in saved.csi_drivers},
        volume_attachments={attachment.name: attachment for attachment in saved.volume_attachments},
        dra_resources=frozenset(saved.dra_resources),
        services=None if services is None else Indexer({str(service): service for service in services}),
        namespace_labels=saved.namespace_labels,
        namespace_annotations=saved.namespace_annotations,
        enrolled=frozenset(saved.enrolled),
        groups={str(group): group for group in saved.groups},
        unreadable=saved.unreadable,
    )
    standings = {standing.node: standing for standing in saved.standings}
    return Snapshot(
        cluster=cluster,
        records=saved.records,
        standings=standings,
        use=saved.use,
        autoscaler_waits=saved.autoscaler_waits,
        deviations=saved.deviations,
        tolerances=saved.tolerances or NO_TOLERANCES,
    )


def dump_snapshot(snapshot: Snapshot) -> bytes:
    return ADAPTER.dump_json(document(snapshot), indent=1) + b"\n"


def write_snapshot(snapshot: Snapshot, path: Path) -> None:
    """Write a snapshot, readable only by its owner because it names everything that runs in the cluster."""
    write_whole(dump_snapshot(snapshot), path, private=True)
