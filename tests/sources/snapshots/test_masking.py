"""Masked snapshots: no name is left, what fits together still does, and plans come out the same."""

from collections.abc import Mapping
from dataclasses import replace

import pytest
from hypothesis import given

from policies.feasibility.attachments import attached_volumes, attachments, node_attach_limit
from policies.scope import unmeasurable_kind
from policies.values.cluster import Cluster, Taint
from policies.values.pods import Pod
from policies.values.taints import belongs_to_drain, is_temporary
from policies.values.volumes import Attachment
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot, dump_snapshot
from tests import strategies
from tests.builders import make_cluster, make_node, make_pod
from tests.sources.snapshots.secretive import secretive

SECRETS = (
    "secretnode",
    "secretpod",
    "secretapp",
    "secretns",
    "secretlabel",
    "secretclass",
    "secretclaim",
    "secretvolume",
    "secretdriver",
    "secrettaint",
    "secretgpu",
    "secretreason",
    "secretaddress",
    "secretzone",
    "secretkind",
)


def only(pods: Mapping[str, Pod]) -> Pod:
    (pod,) = pods.values()
    return pod


@pytest.mark.parametrize("secret", SECRETS)
def test_no_name_is_left(secret: str) -> None:
    assert secret in dump_snapshot(secretive()).decode().lower()
    assert secret not in dump_snapshot(mask(secretive(), salt="s")).decode().lower()


def test_what_fits_together_still_does() -> None:
    cluster = mask(secretive(), salt="s").cluster
    pod, (node,), (claim,) = only(cluster.pods), cluster.nodes.values(), cluster.claims.values()
    (term,) = pod.constraints.node_terms or ()
    (avoided,) = pod.constraints.anti_affinity

    assert pod.node == node.name
    assert term.matches(node.labels, node.name)
    assert avoided.selector is not None
    assert avoided.selector.matches(pod.labels)
    assert avoided.namespaces == {pod.namespace}
    assert avoided.topology_key in node.labels
    assert (pod.constraints.tolerations[0].key, pod.constraints.tolerations[0].value) == (
        node.taints[0].key,
        node.taints[0].value,
    )
    assert (pod.claims, pod.namespace) == ((claim.name,), claim.namespace)
    assert f"attachable-volumes-csi-{cluster.volumes[claim.volume or ''].driver}" in node.allocatable.amounts
    assert cluster.storage_classes.keys() == {claim.storage_class}
    assert attachments(pod, cluster) == {
        Attachment(pod.disks[0].driver, cluster.volumes[claim.volume or ""].handle),
        *pod.disks,
    }
    assert list(attached_volumes(cluster)) == [
        (node.name, Attachment(pod.disks[0].driver, cluster.volumes[claim.volume or ""].handle))
    ]
    assert node_attach_limit(node, pod.disks[0].driver, cluster) == 5
    assert cluster.csi_nodes[node.name].attachable == {pod.disks[0].driver: 7}
    assert cluster.csi_nodes[node.name].drivers == cluster.csi_drivers.keys() == {pod.disks[0].driver}
    assert cluster.namespace_labels.keys() == {pod.namespace}
    assert mask(secretive(), salt="s").use["cpu"].keys() == {pod.uid}


def test_words_of_kubernetes_numbers_and_ordinals_stay() -> None:
    masked = mask(secretive(), salt="s")
    pod, (node,) = only(masked.cluster.pods), masked.cluster.nodes.values()

    assert pod.name.endswith("-0")
    assert "topology.kubernetes.io/zone" in node.labels
    assert "7" in node.labels.values()
    assert list(node.annotations) == ["karpenter.sh/do-not-disrupt"]
    assert (node.allocatable["cpu"], pod.requests, pod.scheduler_name) == (
        4000,
        make_pod().requests,
        "bayplan-scheduler",
    )


def test_another_salt_gives_other_names() -> None:
    first, second = (only(mask(secretive(), salt=salt).cluster.pods).name for salt in ("a", "b"))

    assert first != second
    assert first == only(mask(secretive(), salt="a").cluster.pods).name


@given(strategies.clusters())
def test_any_cluster_keeps_its_shape(cluster: Cluster) -> None:
    masked = mask(Snapshot(cluster=cluster), salt="s").cluster

    assert len(masked.pods) == len(cluster.pods)
    assert [pod.requests["cpu"] for pod in masked.pods.values()] == [
        pod.requests["cpu"] for pod in cluster.pods.values()
    ]
    assert sum(pod.node in masked.nodes for pod in masked.pods.values()) == sum(
        pod.node in cluster.nodes for pod in cluster.pods.values()
    )
    assert replace(masked, pods={}, nodes={}, workloads={}, workload_of={}).now == cluster.now


def test_pods_still_find_their_group() -> None:
    cluster = mask(secretive(), salt="salt").cluster

    (pod,) = cluster.pods.values()
    assert [str(group) in cluster.groups for group in pod.groups] == [True]


@pytest.mark.parametrize(
    ("marks", "kind"),
    [
        ({"labels": {"eks.amazonaws.com/compute-type": "fargate"}}, "Fargate"),
        ({"labels": {"type": "virtual-kubelet"}}, "virtual-kubelet"),
        ({"taints": (Taint("virtual-kubelet.io/provider", "secretapp", "NoSchedule"),)}, "virtual-kubelet"),
        ({"labels": {"kubernetes.io/os": "windows"}}, "Windows"),
    ],
)
def test_node_that_cannot_be_measured_keeps_its_kind(marks, kind) -> None:
    masked = mask(Snapshot(cluster=make_cluster([make_node(**marks)], [])), salt="s")

    assert [*map(unmeasurable_kind, masked.cluster.nodes.values())] == [kind]


def test_the_taints_of_autoscalers_and_agents_are_still_recognised() -> None:
    keys = "status-taint.cluster-autoscaler.kubernetes.io/secrettaint", "secretdriver/agent-not-ready"
    node = make_node(taints=tuple(Taint(key, "", "NoSchedule") for key in keys))

    (masked,) = mask(Snapshot(cluster=make_cluster([node])), salt="s").cluster.nodes.values()

    assert belongs_to_drain(masked.taints[0].key)
    assert is_temporary(masked.taints[1].key)
    assert "secret" not in repr(masked)
