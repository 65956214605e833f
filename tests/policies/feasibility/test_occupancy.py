"""Volume attachments, attach limits and the pod index."""

from dataclasses import replace

import pytest

from policies.feasibility.attachments import (
    UNLIMITED,
    attached_volumes,
    attachments,
    attachments_unused_by,
    node_attach_limit,
    node_attach_limits,
    replica_attachments,
    why_attach_limits_unknown,
)
from policies.feasibility.occupancy import NodeRows, Occupancy, PodIndex
from policies.values import cluster
from policies.values.index import ClusterIndex
from policies.values.pods import Constraints, PodTerm
from policies.values.volumes import ATTACHMENTS, Attachment, Claim, CsiNode, StorageClass, Volume, VolumeAttachment
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.feasibility.places import HOST, labelled, occupied

FAST = "fast.example.invalid"
CLASSES = {
    "late": StorageClass(name="late", waits_for_first_consumer=True, driver=FAST),
    "by-hand": StorageClass(name="by-hand"),
}


def claim(name: str, volume: str | None = None, storage_class: str | None = None) -> Claim:
    return Claim(namespace="default", name=name, volume=volume, storage_class=storage_class)


CLAIMS = {
    f"default/{each.name}": each
    for each in (
        claim("a", "pv-a"),
        claim("same-disk", "pv-again"),
        claim("unnamed", "pv-unnamed"),
        claim("nfs", "pv-nfs"),
        claim("coming", None, "late"),
        claim("promised", "pv-not-there-yet", "late"),
        claim("classless"),
        claim("by-hand", None, "by-hand"),
    )
}
VOLUMES = {
    "pv-a": Volume(name="pv-a", driver=FAST, handle="vol-1"),
    "pv-again": Volume(name="pv-again", driver=FAST, handle="vol-1"),
    "pv-unnamed": Volume(name="pv-unnamed", driver=FAST),
    "pv-nfs": Volume(name="pv-nfs"),
}
CLUSTER = make_cluster(claims=CLAIMS, volumes=VOLUMES, storage_classes=CLASSES)


def needed(*claims: str) -> set[Attachment]:
    return set(attachments(make_pod(claims=claims), CLUSTER))


def test_a_bound_claim_needs_its_volume_attached() -> None:
    assert needed("a", "unnamed") == {Attachment(FAST, "vol-1"), Attachment(FAST, "volume pv-unnamed")}


def test_two_volumes_of_one_disk_are_one() -> None:
    assert needed("a", "same-disk") == {Attachment(FAST, "vol-1")}


def test_a_claim_without_its_volume_counts_by_its_class() -> None:
    assert needed("coming", "promised") == {
        Attachment(FAST, "claim default/coming"),
        Attachment(FAST, "claim default/promised"),
    }


def test_what_no_driver_attaches_and_what_nobody_knows_needs_nothing() -> None:
    assert needed() == needed("nfs", "classless", "by-hand", "never-made") == set()


def test_a_disk_that_the_pod_names_itself_counts_too() -> None:
    disk = Attachment("ebs.csi.aws.com", "vol-7")

    assert attachments(make_pod(claims=("a",), disks=(disk,)), CLUSTER) == {disk, Attachment(FAST, "vol-1")}


def test_somebody_alike_needs_as_many_of_his_own() -> None:
    pod = make_pod(claims=("a", "unnamed"))

    his, hers = (set(replica_attachments(pod, CLUSTER, of=name)) for name in ("his", "hers"))

    assert len(his | hers | needed("a", "unnamed")) == 6
    assert {each.driver for each in his | hers} == {FAST}


def standing(name: str, node: str, volume: str) -> VolumeAttachment:
    return VolumeAttachment(name=name, node=node, driver=FAST, volume=volume)


def test_what_stands_attached_is_named_as_pods_name_it() -> None:
    there = (standing("va-1", "n1", "pv-a"), standing("va-2", "n2", "pv-gone"), standing("va-3", "n1", ""))
    cluster = replace(CLUSTER, volume_attachments={each.name: each for each in there})

    assert list(attached_volumes(cluster)) == [("n1", Attachment(FAST, "vol-1"))]


def test_only_pods_where_a_volume_stands_attached_are_its_users() -> None:
    there = {"va-1": standing("va-1", "n1", "pv-a"), "va-2": standing("va-2", "n2", "pv-a")}
    cluster = replace(CLUSTER, volume_attachments=there)
    pods = [make_pod(node="n1", claims=("a",)), make_pod("waits", node=None, claims=("a",))]

    assert attachments_unused_by(cluster, pods) == {"va-2": there["va-2"]}
    assert attachments_unused_by(cluster, []) == there
    assert attachments_unused_by(CLUSTER, pods) == {}


@pytest.mark.parametrize("kind", [cluster.CSI_NODES, cluster.CSI_DRIVERS, cluster.VOLUME_ATTACHMENTS])
def test_limits_are_unknown_while_either_list_is_not_read(kind: str) -> None:
    assert why_attach_limits_unknown(CLUSTER) is None
    assert why_attach_limits_unknown(replace(CLUSTER, unreadable={kind: "403"})) == (
        f"{kind} could not be read, so attach limits are unknown: 403"
    )


def test_a_driver_that_gives_no_number_has_no_limit() -> None:
    nodes = [make_node("n1"), make_node("n2"), make_node("n3")]
    csi_nodes = {"n1": CsiNode(name="n1", attachable={FAST: 0}), "n2": CsiNode(name="n2")}
    cluster = make_cluster(nodes, csi_nodes=csi_nodes)

    assert [node_attach_limit(node, FAST, cluster) for node in nodes] == [0, None, None]
    assert node_attach_limits(NodeRows(cluster.nodes).nodes, FAST, cluster).tolist() == [0, UNLIMITED, UNLIMITED]


def test_of_two_limits_the_smaller_one_holds() -> None:
    old, both = (
        make_node("n1", extended={f"{ATTACHMENTS}{FAST}": 3}),
        make_node("n2", extended={f"{ATTACHMENTS}{FAST}": 3}),
    )
    cluster = make_cluster([old, both], csi_nodes={"n2": CsiNode(name="n2", attachable={FAST: 2})})

    assert (node_attach_limit(old, FAST, cluster), node_attach_limit(both, FAST, cluster)) == (3, 2)


def test_namespace_with_unknown_labels_matches_only_when_assumed_to() -> None:
    ours, theirs, unknown = pods = [make_pod(name, namespace=name, labels={"app": "web"}) for name in "abc"]
    known = {ours.namespace: {"team": "shop"}, theirs.namespace: {"team": "ml"}}
    index = PodIndex(make_cluster([], pods, namespace_labels=known), pods)
    term = PodTerm(HOST, labelled(app="web"), namespace_selector=labelled(team="shop"))

    assert index.matching(term) == (ours,)
    assert index.matching(term, assume_unknown=True) == (ours, unknown)


@pytest.mark.parametrize("selector", [labelled(app="web"), labelled()], ids=["by label", "every pod"])
def test_removed_pod_no_longer_opposes_others(selector) -> None:
    constraints = Constraints(anti_affinity=(PodTerm(HOST, selector, frozenset({"default"})),))
    pods = [make_pod(name, constraints=constraints) for name in ("web-0", "web-1")]
    index = PodIndex(make_cluster([], pods), pods)

    index.remove(pods[0])

    assert [group.pods for group in index.opposing(make_pod("new"))] == [[pods[1]]]


def test_the_staying_pods_follow_every_change():
    first, second, third = pods = [make_pod(f"p{at}", node=f"n{at}", labels={"app": "web"}) for at in range(3)]
    occupancy = Occupancy(ClusterIndex(make_cluster([make_node(pod.node) for pod in pods], pods), ()))
    term = PodTerm(HOST, labelled(app="web"), frozenset({first.namespace}))

    def rows(view):
        return sorted(view.staying_rows(term, besides=first).tolist())

    assert [rows(occupancy), rows(occupancy.without([third.uid]))] == [[1, 2], [1]]
    occupancy.leave(second)
    assert rows(occupancy) == [2]
    occupancy.place(second, "n0")
    assert rows(occupancy) == [0, 2]


def test_values_remembered_for_the_nodes_do_not_pile_up() -> None:
    rows = occupied([make_node()]).rows

    values = [rows.memo(key, object) for key in range(1000)]

    assert rows.memo(999, object) is values[999]
    assert rows.memo(0, object) is not values[0]
