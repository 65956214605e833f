"""Clusters with DRA devices, and the nodes on which a pod fits there."""

from collections import defaultdict

from sources.snapshots.from_objects import snapshot_from_objects
from tests.builders import NOW
from tests.devices import raw_class
from tests.policies.feasibility.places import closed, occupied
from tests.raw import raw_node

GPU = "example.com/gpu"


def cluster_of(*objects):
    by_kind = defaultdict(list)
    for raw in (raw_node("n1"), raw_node("n2"), raw_class(extendedResourceName=GPU), *objects):
        by_kind[f"{raw['kind']}.{raw['apiVersion'].rpartition('/')[0]}".rstrip(".")].append(raw)
    return snapshot_from_objects(dict(by_kind), saved_at=NOW).cluster


def answer(*objects, about="new-0"):
    """Return the other nodes on which a pod fits, or why its devices are not counted."""
    cluster = cluster_of(*objects)
    (pod,) = (one for one in cluster.pods.values() if one.name == about)
    full = closed(pod, occupied(cluster.nodes.values(), cluster.pods.values()))
    return pod.device_problem or sorted(cluster.nodes.keys() - full.keys() - {pod.node})
