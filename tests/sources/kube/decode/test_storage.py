"""Claims, volumes, storage classes and what CSI drivers say of themselves and their nodes."""

from typing import Any

import pytest

from policies.values.resources import NodeSelectorTerm, Operator, Requirement
from policies.values.volumes import Volume
from sources.kube.decode.objects import (
    decode_claim,
    decode_csi_driver,
    decode_csi_node,
    decode_storage_class,
    decode_volume,
    decode_volume_attachment,
)


def test_claim() -> None:
    spec = {"volumeName": "pv1", "storageClassName": "fast", "accessModes": ["ReadWriteOnce"]}

    claim = decode_claim({"metadata": {"namespace": "shop", "name": "data"}, "spec": spec})
    unbound = decode_claim({"metadata": {"namespace": "shop", "name": "data"}})

    assert (claim.volume, claim.storage_class, claim.access_modes) == ("pv1", "fast", frozenset({"ReadWriteOnce"}))
    assert (unbound.volume, unbound.storage_class) == (None, None)
    assert (unbound.owners, unbound.terminating) == (frozenset(), False)


def test_claim_that_ends_with_a_pod() -> None:
    owners = [{"kind": "Pod", "uid": "uid-web-0"}, {"kind": "StatefulSet", "uid": "uid-web"}]
    metadata = {"namespace": "shop", "name": "data", "ownerReferences": owners, "deletionTimestamp": "2027-01-15"}

    claim = decode_claim({"metadata": metadata})

    assert (claim.owners, claim.terminating) == ({"uid-web-0"}, True)


def volume(spec: dict[str, Any]) -> Any:
    return decode_volume({"metadata": {"name": "pv1"}, "spec": spec})


def terms(key: str, *values: str, under: str = "matchExpressions") -> dict[str, Any]:
    return {"required": {"nodeSelectorTerms": [{under: [{"key": key, "operator": "In", "values": list(values)}]}]}}


@pytest.mark.parametrize(
    ("spec", "local"),
    [
        ({"csi": {"driver": "d"}}, False),
        ({"local": {"path": "/d"}}, True),
        ({"hostPath": {"path": "/d"}}, True),
        ({"csi": {"driver": "d"}, "nodeAffinity": terms("kubernetes.io/hostname", "n1")}, True),
        ({"csi": {"driver": "d"}, "nodeAffinity": terms("kubernetes.io/hostname", "n1", "n2")}, False),
        ({"csi": {"driver": "d"}, "nodeAffinity": terms("metadata.name", "n1", under="matchFields")}, True),
        ({"csi": {"driver": "d"}, "nodeAffinity": terms("topology.kubernetes.io/zone", "a")}, False),
    ],
)
def test_volume_that_one_node_alone_reaches_is_local(spec: dict[str, Any], *, local: bool) -> None:
    assert volume(spec).local is local


def test_volume_names_driver_and_zone() -> None:
    found = volume({"csi": {"driver": "d"}, "nodeAffinity": terms("zone", "a")})

    assert found.driver == "d"
    assert found.node_terms == (NodeSelectorTerm((Requirement("zone", Operator.IN, ("a",)),)),)
    assert volume({}).node_terms is None


@pytest.mark.parametrize("label", ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"])
@pytest.mark.parametrize("affinity", [{}, {"nodeAffinity": terms("rack", "r")}], ids=["label alone", "with affinity"])
def test_volume_stays_in_the_zones_of_its_label(label: str, affinity: dict[str, Any]) -> None:
    found = decode_volume({"metadata": {"name": "pv1", "labels": {label: "a__b"}}, "spec": affinity})

    assert reached(found) == ["a", "b", "unlabelled"]


def test_a_label_with_an_empty_part_says_nothing() -> None:
    metadata = {"name": "pv1", "labels": {"topology.kubernetes.io/zone": "a__"}}

    assert decode_volume({"metadata": metadata, "spec": {}}).node_terms is None


def reached(found: Volume) -> list[str]:
    """Return which nodes a volume reaches: one in each zone, and one that names none."""
    nodes = {zone: {"topology.kubernetes.io/zone": zone, "rack": "r"} for zone in "abc"} | {"unlabelled": {"rack": "r"}}
    terms = found.node_terms or ()
    return [name for name, labels in nodes.items() if any(term.matches(labels, name) for term in terms)]


def test_volume_that_no_node_reaches_is_not_opened_by_its_label() -> None:
    metadata = {"name": "pv1", "labels": {"topology.kubernetes.io/zone": "a"}}
    nowhere: dict[str, Any] = {"nodeAffinity": {"required": {"nodeSelectorTerms": [{}]}}}

    assert decode_volume({"metadata": metadata, "spec": nowhere}).node_terms == ()


def test_storage_class() -> None:
    zone = {"matchLabelExpressions": [{"key": "zone", "values": ["a", "b"]}]}
    raw = {"metadata": {"name": "fast"}, "volumeBindingMode": "WaitForFirstConsumer", "allowedTopologies": [zone]}

    found = decode_storage_class(raw)

    assert found.waits_for_first_consumer
    assert found.allowed_topologies == (NodeSelectorTerm((Requirement("zone", Operator.IN, ("a", "b")),)),)
    assert decode_storage_class({"metadata": {"name": "slow"}}).allowed_topologies is None


@pytest.mark.parametrize(("provisioner", "static"), [("kubernetes.io/no-provisioner", True), ("fast.csi", False)])
def test_storage_class_whose_volumes_are_made_by_hand(provisioner: str, *, static: bool) -> None:
    assert decode_storage_class({"metadata": {"name": "disks"}, "provisioner": provisioner}).static is static


def test_claim_knows_the_node_that_its_volume_is_made_for() -> None:
    metadata = {"namespace": "default", "name": "data"}
    begun = {**metadata, "annotations": {"volume.kubernetes.io/selected-node": "n1"}}

    assert decode_claim({"metadata": begun, "spec": {}}).node == "n1"
    assert decode_claim({"metadata": metadata, "spec": {}}).node is None


def csi_node(*drivers: dict[str, Any]) -> dict[str, Any]:
    return {"metadata": {"name": "n1"}, "spec": {"drivers": list(drivers)}}


def test_csi_node_says_how_many_volumes_each_driver_attaches() -> None:
    node = decode_csi_node(
        csi_node(
            {"name": "fast", "nodeID": "i-1", "allocatable": {"count": 25}},
            {"name": "full", "nodeID": "i-1", "allocatable": {"count": 0}},
        )
    )

    assert (node.name, node.attachable, node.drivers) == ("n1", {"fast": 25, "full": 0}, frozenset({"fast", "full"}))


@pytest.mark.parametrize("driver", [{}, {"allocatable": None}, {"allocatable": {}}, {"allocatable": {"count": None}}])
def test_csi_driver_without_a_number_says_nothing(driver: dict[str, Any]) -> None:
    node = decode_csi_node(csi_node({"name": "fast", "nodeID": "i-1", **driver}))

    assert (node.attachable, node.drivers) == ({}, frozenset({"fast"}))


def test_csi_node_without_drivers_says_nothing() -> None:
    assert decode_csi_node({"metadata": {"name": "n1"}}).attachable == {}
    assert decode_csi_node({"metadata": {"name": "n1"}, "spec": {"drivers": None}}).attachable == {}


@pytest.mark.parametrize(
    ("spec", "needed"),
    [
        ({"preventPodSchedulingIfMissing": True}, True),
        ({"preventPodSchedulingIfMissing": False}, False),
        ({"attachRequired": True}, False),
        (None, False),
    ],
)
def test_csi_driver_is_needed_where_it_says_so(spec: dict[str, Any] | None, needed: object) -> None:
    driver = decode_csi_driver({"metadata": {"name": "fast"}, "spec": spec})

    assert (driver.name, driver.needed) == ("fast", needed)


@pytest.mark.parametrize(("spec", "finite"), [({"storageCapacity": True}, True), ({"storageCapacity": None}, False)])
def test_csi_driver_says_whether_its_capacity_is_asked_for(spec: dict[str, Any], *, finite: bool) -> None:
    assert decode_csi_driver({"metadata": {"name": "fast"}, "spec": spec}).finite is finite


@pytest.mark.parametrize(
    ("spec", "attached"),
    [
        ({"csi": {"driver": "d", "volumeHandle": "v"}}, ("d", "v")),
        ({"csi": {"driver": "d"}}, ("d", "")),
        ({"awsElasticBlockStore": {"volumeID": "vol-1"}}, ("ebs.csi.aws.com", "vol-1")),
        ({"gcePersistentDisk": {"pdName": "disk"}}, ("pd.csi.storage.gke.io", "disk")),
        ({"azureDisk": {"diskName": "disk", "diskURI": "/disk"}}, ("disk.csi.azure.com", "/disk")),
        ({"cinder": {"volumeID": "v"}}, ("cinder.csi.openstack.org", "v")),
        ({"portworxVolume": {"volumeID": "v"}}, ("pxd.portworx.com", "v")),
        # Migrated too, but kube-scheduler does not limit their number.
        ({"vsphereVolume": {"volumePath": "p"}}, (None, "")),
        ({"nfs": {"server": "s", "path": "/"}}, (None, "")),
    ],
)
def test_volume_is_attached_by_its_driver_or_the_one_it_was_migrated_to(
    spec: dict[str, Any], attached: tuple[str | None, str]
) -> None:
    assert (volume(spec).driver, volume(spec).handle) == attached


@pytest.mark.parametrize(
    ("provisioner", "driver"),
    [("fast.example.invalid", "fast.example.invalid"), ("kubernetes.io/gce-pd", "pd.csi.storage.gke.io"), ("", None)],
)
def test_storage_class_names_its_driver(provisioner: str, driver: str | None) -> None:
    assert decode_storage_class({"metadata": {"name": "c"}, "provisioner": provisioner}).driver == driver


def test_volume_attachment_says_what_is_attached_where() -> None:
    source = {"persistentVolumeName": "pv1"}
    raw = {"metadata": {"name": "va"}, "spec": {"attacher": "fast", "nodeName": "n1", "source": source}}

    found = decode_volume_attachment(raw)

    assert (found.name, found.node, found.driver, found.volume) == ("va", "n1", "fast", "pv1")


def test_volume_attachment_of_a_pods_own_volume_names_none() -> None:
    raw = {"metadata": {"name": "va"}, "spec": {"attacher": "d", "nodeName": "n1", "source": {"inlineVolumeSpec": {}}}}

    assert decode_volume_attachment(raw).volume == ""
