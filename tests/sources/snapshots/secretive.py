"""A snapshot that is full of names which masking must hide."""

from policies.values.cluster import NodeCondition, Taint, WorkloadRef
from policies.values.pods import Constraints, Group, HostPort, PodTerm, Toleration
from policies.values.resources import LabelSelector, NodeSelectorTerm, Operator, Requirement
from policies.values.services import Service
from policies.values.volumes import Attachment, Claim, CsiDriver, CsiNode, StorageClass, Volume, VolumeAttachment
from sources.snapshots.snapshot import Snapshot
from tests.builders import make_cluster, make_node, make_pod, make_workload
from tests.descheduler.builders import make_record

EVIDENCE = {"pod.cpu": 1.0, "request.example.org/secretgpu": 1.0, "forRule.secretreason": 1.0}


def secretive() -> Snapshot:
    """Return a snapshot with a name of its own in every place that has one."""
    selector = LabelSelector((Requirement("example.org/secretlabel", Operator.IN, ("secretapp",)),))
    term = NodeSelectorTerm(
        (Requirement("topology.kubernetes.io/zone", Operator.IN, ("secretzone",)),),
        (Requirement("metadata.name", Operator.IN, ("secretnode-1",)),),
    )
    node = make_node(
        "secretnode-1",
        labels={"topology.kubernetes.io/zone": "secretzone", "example.org/secretlabel": "7"},
        taints=(Taint("secrettaint", "secretapp", "NoSchedule"),),
        addresses=("secretaddress",),
        conditions=(NodeCondition("secretreason", "True"),),
        annotations={"example.org/secretlabel": "secretapp", "karpenter.sh/do-not-disrupt": "secretreason"},
        extended={"example.org/secretgpu": 2, "attachable-volumes-csi-secretdriver": 5},
    )
    constraints = Constraints(
        node_terms=(term,),
        tolerations=(Toleration("secrettaint", "Equal", "secretapp", "NoSchedule"),),
        anti_affinity=(PodTerm("example.org/secretlabel", selector, frozenset({"secretns"})),),
        host_ports=(HostPort(80, address="secretaddress"),),
    )
    pod = make_pod(
        "secretpod-0",
        node="secretnode-1",
        workload="secretapp",
        namespace="secretns",
        labels={"example.org/secretlabel": "secretapp", "app": "secretapp"},
        constraints=constraints,
        claims=("secretclaim",),
        disks=(Attachment("secretdriver", "secretvolume"),),
        priority_class="secretclass",
        local_storage=("secretvolume",),
        devices=("secretdevice",),
        groups=(Group(kind="PodGroup", namespace="secretns", name="secretgroup"),),
    )
    ref = WorkloadRef("Secretkind", "secretns", "secretapp")
    claim = Claim(namespace="secretns", name="secretclaim", volume="secretvolume", storage_class="secretclass")
    volume = Volume(name="secretvolume", driver="secretdriver", handle="secretaddress/secretvolume", node_terms=(term,))
    there = VolumeAttachment(name="secretvolume", node="secretnode-1", driver="secretdriver", volume="secretvolume")
    service = Service(namespace="secretns", name="secretapp", selector=(("example.org/secretlabel", "secretapp"),))
    return Snapshot(
        cluster=make_cluster(
            [node],
            [pod],
            [make_workload("secretapp", namespace="secretns", rollout="secretreason")],
            workload_of={pod.uid: ref},
            claims={"secretns/secretclaim": claim},
            volumes={"secretvolume": volume},
            storage_classes={"secretclass": StorageClass(name="secretclass", driver="secretdriver")},
            csi_nodes={
                "secretnode-1": CsiNode(
                    name="secretnode-1", attachable={"secretdriver": 7}, drivers=frozenset({"secretdriver"})
                )
            },
            csi_drivers={"secretdriver": CsiDriver(name="secretdriver", needed=True)},
            volume_attachments={"secretvolume": there},
            namespace_labels={"secretns": {"secretlabel": "secretapp"}},
            namespace_annotations={"secretns": {"bayplan.dev/move-for-load": "secretreason"}},
            services={"secretns/secretapp": service},
            groups={"PodGroup secretns/secretgroup": Group(kind="PodGroup", namespace="secretns", name="secretgroup")},
            unreadable={"nodes": "secretreason"},
        ),
        records=(make_record(pod="secretpod-0", node="secretnode-1", reason="secretreason", evidence=EVIDENCE),),
        use={"cpu": {pod.uid: 0.5}},
    )
