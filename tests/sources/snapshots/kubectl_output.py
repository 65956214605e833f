"""A small cluster as kubectl prints it, and a way to read that as a snapshot."""

from dataclasses import replace

from sources.snapshots.reading import read_snapshot
from tests.raw import raw_namespace, raw_node, raw_pdb, raw_service, raw_workload

NODES = [raw_node("n1"), raw_node("n2")]
WORKLOAD = raw_workload("web", nodes=("n1", "n1", "n2"))
PODS = [one for one in WORKLOAD if one["kind"] == "Pod"]
OBJECTS = [*NODES, raw_namespace("default"), raw_service("web"), *WORKLOAD, raw_pdb("web")]
LOGS = "==== START logs for container a of pod b/c ====\n{cut off\n==== END logs for container a of pod b/c ====\n"


def listed(objects):
    return {"apiVersion": "v1", "items": objects, "kind": "List"}


def typed_lists():
    """Return one list for each kind, whose items do not name their kind, as in a dump."""
    lists = {}
    for one in OBJECTS:
        head = {"kind": f"{one['kind']}List", "apiVersion": one["apiVersion"], "items": []}
        lists.setdefault(one["kind"], head)["items"].append(
            {key: one[key] for key in one.keys() - {"kind", "apiVersion"}}
        )
    return lists


def read(folder, content, name="saved"):
    (folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return read_snapshot(folder / name)


def timeless(snapshot):
    return replace(snapshot.cluster, now=0.0)
