"""Whatever ties data to a node keeps that node, with or without a running pod."""

from dataclasses import replace

import orjson
import pytest

from descheduler.consolidation.recheck import check_moves
from descheduler.plans.measurements import NOTHING_MEASURED
from policies.eviction.local_data import nodes_with_data
from policies.values.cluster import VOLUMES
from policies.values.volumes import Claim
from simulator.cluster import deployment
from sources.kube import listing
from sources.kube.decode.trimming import trimmed_list
from sources.kube.workloads import workloads_of
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot
from tests.descheduler.consolidation.clusters import ANY_POD, HOST, ZONE, cluster_of, context_of, find

LAYOUT = {"n1": "web", "n2": "web", "n3": "", "n4": ""}
NODES = {name: {"labels": {"topolvm.io/node": name}} for name in LAYOUT} | {"n4": {"labels": {ZONE: "b"}}}
WITH_DISKS = {name: {"labels": {"disk": "yes"}} for name in ("n3", "n4")}
CROWDED = {
    f"n{at}": {"labels": {"disk": "ssd" if at >= 3 else "hdd", "team": "a" if at in {1, 2, 3, 7} else "b"}}
    for at in range(1, 9)
}
CROWDED["n4"]["labels"] |= {"ozone-datanode": "true", ZONE: "b"}
EXISTS = {"key": "ozone-datanode", "operator": "Exists"}
BOUND = Claim(namespace="default", name="data", volume="pv")
LOCAL, CSI = {"local": {"path": "/data"}}, {"csi": {"driver": "d", "volumeHandle": "h"}}
HOST_PATH = {"volumes": [{"name": "data", "hostPath": {"path": "/data"}}]}


def terms(key, *values):
    return {"nodeSelectorTerms": [{"matchExpressions": [{"key": key, "operator": "In", "values": [*values]}]}]}


def on(key, *values):
    return {"nodeAffinity": {"required": terms(key, *values)}}


def required(selector):
    return {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": selector}}}


def with_workload(cluster, kind, spec, **own):
    """Add a workload without pods, read as from the API server."""
    raw = deployment("db", namespace="default", replicas=0, cores=1, spec=spec)
    owner = {"apiVersion": "batch/v1", "kind": "CronJob", "name": "db", "uid": "c", "controller": True}
    raw["metadata"] |= {"uid": "u", "ownerReferences": [owner] if kind == "Job" else []}
    raw["spec"] |= own
    (trimmed,) = trimmed_list(orjson.dumps({"kind": f"{kind}List", "items": [raw]}))["items"]
    watched = listing.CONTROLLERS[kind]
    idle = workloads_of({watched.name: {"default/db": watched.decode(trimmed)}})
    return replace(cluster, workloads={**cluster.workloads, **idle})


def with_volume(spec, claim=BOUND):
    volume = listing.VOLUMES.decode({"metadata": {"name": "pv"}, "spec": spec})
    return cluster_of(LAYOUT, nodes=NODES, volumes={"pv": volume}, claims={"default/data": claim} if claim else {})


def kept(cluster, **settings):
    return [name for name, stay in find(cluster, **settings).stays.items() if stay.reason == "local-data"]


@pytest.mark.parametrize(
    ("spec", "claim", "nodes"),
    [
        pytest.param(LOCAL | on(HOST, "n3"), BOUND, ["n3"], id="local"),
        pytest.param(CSI | on("topolvm.io/node", "n3"), BOUND, ["n3"], id="a driver's own label"),
        pytest.param(CSI | on(HOST, "n3", "n4"), BOUND, ["n3", "n4"], id="replicated"),
        pytest.param({"hostPath": {}}, replace(BOUND, node="n3"), ["n3"], id="only the claim names the node"),
        pytest.param(LOCAL | on(HOST, "n3") | {"claimRef": {"name": "data"}}, None, ["n3"], id="retained"),
        pytest.param(LOCAL | on(HOST, "n3"), None, [], id="never claimed"),
        pytest.param(LOCAL | on(HOST, "gone"), BOUND, [], id="its node is gone"),
        pytest.param(CSI | on(ZONE, "b"), replace(BOUND, node="n4"), [], id="a zone's disk"),
    ],
)
def test_a_volume_keeps_the_nodes_that_hold_it(spec, claim, nodes):
    assert kept(with_volume(spec, claim)) == nodes


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet", "Job"])
@pytest.mark.parametrize(
    ("spec", "nodes"),
    [
        (HOST_PATH | {"nodeName": "n3"}, ["n3"]),
        (HOST_PATH | {"nodeSelector": {HOST: "n3"}}, ["n3"]),
        (HOST_PATH | required(terms(HOST, "n3")), ["n3"]),
        (HOST_PATH | {"nodeSelector": {"disk": "yes"}}, ["n3", "n4"]),
        (HOST_PATH, []),
        ({"nodeName": "n3"}, []),
    ],
)
def test_a_workload_without_pods_keeps_the_node_of_its_host_path(kind, spec, nodes):
    assert kept(with_workload(cluster_of(LAYOUT, nodes=WITH_DISKS), kind, spec)) == nodes


@pytest.mark.parametrize(
    ("spec", "nodes"),
    [
        ({"nodeSelector": {"disk": "ssd", "team": "a"}}, ["n3", "n7"]),
        ({"nodeSelector": {"disk": "ssd"}} | required(terms("team", "a")), ["n3", "n7"]),
        ({"nodeSelector": {"disk": "ssd", ZONE: "b"}}, ["n4"]),
        ({"nodeSelector": {"ozone-datanode": "true"}}, ["n4"]),
        (required({"nodeSelectorTerms": [{"matchExpressions": [EXISTS]}]}), ["n4"]),
        (required(terms(HOST, "n3", "n4", "n5", "n6")), ["n3", "n4", "n5", "n6"]),
        ({"nodeSelector": {"disk": "ssd"}}, []),
        ({"nodeSelector": {ZONE: "b"}}, []),
    ],
)
def test_a_selector_is_judged_by_the_nodes_that_it_matches_as_a_whole(spec, nodes):
    cluster = cluster_of(dict.fromkeys(CROWDED, ""), nodes=CROWDED)

    assert kept(with_workload(cluster, "Deployment", HOST_PATH | spec)) == nodes


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "claim", "spec", "own"),
    [
        ("Deployment", "data", {"volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]}, {}),
        ("StatefulSet", "data-db-0", {}, {"volumeClaimTemplates": [{"metadata": {"name": "data"}}]}),
    ],
)
@pytest.mark.parametrize(("volume", "nodes"), [({"hostPath": {}}, ["n3"]), (CSI, [])])
def test_a_host_path_volume_is_on_the_node_that_its_workload_selects(kind, claim, spec, own, volume, nodes):
    cluster = with_volume(volume, replace(BOUND, name=claim))
    cluster = with_workload(cluster, kind, spec | {"nodeSelector": {HOST: "n3"}}, **own)

    assert kept(cluster) == nodes
    assert not any("data" in note for note in find(cluster).notes)


def test_data_whose_node_cannot_be_told_is_named():
    cluster = with_volume({"hostPath": {}})

    assert "default/data has a hostPath volume, and nothing says on which node" in find(cluster).notes[0]
    assert "the volume of PVC default/data was not seen" in find(replace(cluster, volumes={})).notes[0]


def test_a_masked_zone_is_still_a_zone():
    key = "topology.ebs.csi.aws.com/zone"
    disk = with_volume(CSI | on(key, "b"))
    cluster = replace(disk, nodes=cluster_of(LAYOUT, nodes={"n4": {"labels": {key: "b"}}}).nodes)

    assert nodes_with_data(mask(Snapshot(cluster=cluster), salt="s").cluster) == {}


def test_a_volume_that_appears_on_a_closed_node_opens_it():
    refusal = check_moves(context_of(with_volume(LOCAL | on(HOST, "n3"))), (), ["n3"], measured=NOTHING_MEASURED)

    assert refusal.message == "n3 must stay: it holds the volume pv of PVC default/data"


def test_a_node_with_data_gives_up_no_pod_to_make_room():
    pods = {"big": {"cpu": 3000}, "small": {"cpu": 1000}, "bare": {"cpu": 2000, "owner": None}}
    plain, data = cluster_of({"n1": "big", "n2": "bare", "n3": "small"}, pods=pods), with_volume(LOCAL | on(HOST, "n3"))
    settings = {"ask": {"only": frozenset({"n1"})}, "plan": ANY_POD, "consolidation": {"margin": 0}}

    assert len(find(plain, **settings).moves) == 2
    assert not find(replace(plain, volumes=data.volumes, claims=data.claims), **settings).moves


def test_no_node_is_closed_while_the_volumes_are_unknown():
    assert kept(cluster_of(LAYOUT, unreadable={VOLUMES: "403"}), ask={"enforcing": True}) == [*LAYOUT]
