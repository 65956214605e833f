"""Tell whether saved objects come from two clusters, or from one at two times. Added up, they describe neither.

One cluster may well be saved in pieces that overlap: by kind, namespace, node or page. Those are no mixture.
Other pieces, such as zones, look like one, so most signs are guesses that the user can overrule.
"""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from operator import itemgetter
from typing import Final

from policies.values.formatting import format_duration
from policies.values.workload_kinds import DAEMON_SET, DEPLOYMENT, REPLICA_SET, STATEFUL_SET
from sources.kube.decode.fields import name_of
from sources.snapshots.kubectl import CONTROLLERS, LISTINGS, ObjectsByKind, Raw, field_at, mappings_at, text_at
from sources.snapshots.scrubbed import seconds_of

_LONGEST_SAVE: Final = 3600.0  # a large must-gather takes about half of that
_CHURN: Final = 0.02  # the share of pods that may be replaced between two lists
_METRICS: Final = frozenset({"NodeMetrics.metrics.k8s.io", "PodMetrics.metrics.k8s.io"})
_SYSTEM: Final = "Namespace kube-system"
_LASTING: Final = ("Namespace", "Node", "Service", *CONTROLLERS.values())


@dataclass(frozen=True, slots=True)
class _Mixture:
    """What was found in place of one cluster at one time, and the objects or listings that show it."""

    found: str
    witnesses: tuple[Raw, ...]
    is_certain: bool = False


def find_mixture(objects: ObjectsByKind) -> _Mixture | None:
    """Return the first sign of a mixture, or None. The objects may have any shape."""
    listings = [listing for listing in objects.get(LISTINGS, ()) if not listing["isPage"]]
    return _two_uids(objects) or _heartbeats_apart(listings) or _other_nodes(listings) or _other_pods(listings)


def describe_time_gap(objects: ObjectsByKind) -> str | None:
    """Say so if pods were saved long after the nodes. Nothing is then counted twice, but the nodes may have changed."""
    if (beat := _heartbeat(objects.get("Node", ()))) <= 0:
        return None
    pods = (raw for listing in objects.get(LISTINGS, ()) if not listing["nodes"] for raw in listing["pods"])
    if (later := _newest(text_at(raw, "metadata", "creationTimestamp") for raw in pods) - beat) > _LONGEST_SAVE:
        return f"the pods seem to have been saved {format_duration(later)} after the nodes"
    return None


def drop_use_of_other_times(objects: ObjectsByKind) -> int:
    """Remove and count the metrics that are far from all nodes' heartbeats. One node's clock may be wrong."""
    beats = [at for raw in objects.get("Node", ()) if (at := _heartbeat([raw])) > 0]
    if not beats:
        return 0
    start = min(beats) - _LONGEST_SAVE
    end = max(beats) + _LONGEST_SAVE
    dropped = 0
    for kind in _METRICS & objects.keys():
        dated = [(seconds_of(text_at(raw, "timestamp")), raw) for raw in objects[kind]]
        objects[kind] = [raw for at, raw in dated if at <= 0 or start <= at <= end]
        dropped += len(dated) - len(objects[kind])
    return dropped


def _two_uids(objects: ObjectsByKind) -> _Mixture | None:
    """Compare what was saved twice. A few objects may have been created again in between, but kube-system never is."""
    first: dict[str, Raw] = {}
    differing = {}
    repeated = set()
    for kind in _LASTING:
        for raw in objects.get(kind, ()):
            if uid := text_at(raw, "metadata", "uid"):
                name = f"{kind.partition('.')[0]} {name_of(raw)}"
                if (other := first.setdefault(name, raw)) is not raw:
                    repeated.add(name)
                    if other["metadata"]["uid"] != uid and "***" not in name:  # redacted names have their own error
                        differing[name] = other, raw
    if _SYSTEM not in differing and 2 * len(differing) <= len(repeated):
        return None
    name = _SYSTEM if _SYSTEM in differing else next(iter(differing))
    return _Mixture(f"two clusters: {name} has two UIDs", differing[name], is_certain=name == _SYSTEM)


def _heartbeats_apart(listings: list[Raw]) -> _Mixture | None:
    dated = sorted(
        ((at, listing) for listing in listings if (at := _heartbeat(listing["nodes"])) > 0), key=itemgetter(0)
    )
    if not dated or (apart := dated[-1][0] - dated[0][0]) <= _LONGEST_SAVE:
        return None
    found = f"two dates: the nodes' heartbeats are {format_duration(apart)} later in the second"
    return _Mixture(found, (dated[0][1], dated[-1][1]))


def _heartbeat(nodes: Iterable[Raw]) -> float:
    conditions = (condition for raw in nodes for condition in mappings_at(raw, "status", "conditions"))
    ready = (
        condition for condition in conditions if (condition.get("type"), condition.get("status")) == ("Ready", "True")
    )
    return _newest(text_at(condition, "lastHeartbeatTime") for condition in ready)


def _newest(times: Iterable[str]) -> float:
    return max(map(seconds_of, set(times)), default=-1.0)


def _other_nodes(listings: list[Raw]) -> _Mixture | None:
    """Compare the listings that have both nodes and pods, since each is a cluster by itself."""
    by_names = {
        frozenset(map(name_of, listing["nodes"])): listing
        for listing in listings
        if listing["nodes"] and listing["pods"]
    }
    if len(by_names) <= 1:
        return None
    first, second, *_ = by_names
    found = f"two clusters or dates: only one of them has the node {min(first ^ second)}"
    return _Mixture(found, (by_names[first], by_names[second]))


def _other_pods(listings: list[Raw]) -> _Mixture | None:
    """Count by how many pods workloads would grow if the listings were joined. Those of one node add up rightly."""
    wide = [listing for listing in listings if listing["pods"] and (listing["nodes"] or _spans_nodes(listing["pods"]))]
    if len(wide) <= 1:
        return None
    pods: dict[str, dict[int, set[str]]] = defaultdict(lambda: defaultdict(set))  # by workload and listing
    for at, listing in enumerate(wide):
        for raw in listing["pods"]:
            if workload := _running_workload(raw):
                pods[workload][at].add(name_of(raw))
    joined = {name: len(set().union(*found.values())) for name, found in pods.items()}
    excess = {name: joined[name] - max(map(len, found.values())) for name, found in pods.items()}
    if sum(excess.values()) <= max(1, _CHURN * sum(joined.values())):
        return None
    name = max(excess, key=excess.__getitem__)
    return _Mixture(f"two clusters or dates: they list different pods of {name}", tuple(wide[at] for at in pods[name]))


def _spans_nodes(pods: list[Raw]) -> bool:
    return len({text_at(raw, "spec", "nodeName") for raw in pods} - {""}) > 1


def _running_workload(pod: Raw) -> str | None:
    if text_at(pod, "status", "phase") != "Running" or field_at(pod, "metadata", "deletionTimestamp"):
        return None
    revision = text_at(pod, "metadata", "labels", DEPLOYMENT.hash_label)
    for owner in mappings_at(pod, "metadata", "ownerReferences"):
        if text_at(owner, "kind") in {REPLICA_SET.name, STATEFUL_SET.name, DAEMON_SET.name}:
            return f"{text_at(pod, 'metadata', 'namespace')}/{text_at(owner, 'name').removesuffix(f'-{revision}')}"
    return None
