"""Filters that depend on a node alone: state, node affinity, features, taints, resources and host ports.

They follow kube-scheduler 1.37, and so miss node features that later versions infer from a pod. While one container
grows and another shrinks, 1.36 counts more than these filters do. kube-scheduler 1.36 and 1.37 also count a running
pod's RuntimeClass overhead twice (kubernetes#139627). On a node with many Kata or gVisor pods, it may therefore reject
a pod that passes here.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from enum import Enum, auto
from functools import partial
from typing import Final

import numpy as np

from policies.feasibility.occupancy import Mask, Occupancy
from policies.model.scope import Scheduler
from policies.values.cluster import Cluster, Node, Taint
from policies.values.pods import Constraints, HostPort, Pod, Toleration
from policies.values.resources import COUNTED, PODS, has_devices, is_extended

_HARD_EFFECTS: Final = frozenset({"NoSchedule", "NoExecute"})
_DECIMAL: Final = re.compile(r"0|-?[1-9][0-9]{0,18}")  # no plus sign and no leading zeros, unlike in node affinity
_INT64: Final = range(-(2**63), 2**63)

# The API's wildcard addresses; no socket is bound here.
ALL_ADDRESSES: Final = frozenset({"", "0.0.0.0", "::"})  # noqa: S104


class FilterCause(Enum):
    """Tells apart those rejections of one filter that kube-scheduler treats or reports differently."""

    OTHER = auto()
    NO_TOPOLOGY_LABEL = auto()
    OWN_ANTI_AFFINITY = auto()
    VOLUME_AFFINITY = auto()
    CLAIM_UNBOUND = auto()
    NO_CLAIM = auto()
    NO_VOLUME = auto()
    USED_BY_POD = auto()
    USED_ON_NODE = auto()


@dataclass(frozen=True, slots=True)
class RejectedNodes:
    """The nodes that a filter rejects, and a short reason. Rejections are counted by reason."""

    reason: str
    rows: Mask
    cause: FilterCause = FilterCause.OTHER
    lacks: str = ""  # a resource


@dataclass(frozen=True, slots=True)
class Predicate:
    """One of kube-scheduler's filters.

    `closures` yields the rejected nodes of the whole cluster, or nothing if the filter does not apply to the pod. For a
    node that is rejected twice, the first reason counts.
    """

    name: str
    closures: Callable[[Pod, Occupancy], Iterable[RejectedNodes]]


def filter_node_usable(_pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that are cordoned, not Ready, terminating or about to be removed, regardless of tolerations."""
    unusable = occupancy.view.unusable
    for state in sorted(set(unusable.values())):
        yield RejectedNodes(state, occupancy.rows.named(name for name, why in unusable.items() if why == state))


USABLE = Predicate("node-state", filter_node_usable)
"""The node is not Ready, is cordoned, or is being removed."""


def filter_node_affinity(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that do not match the pod's node selector, or its own or its scheduler's node affinity."""
    constraints = pod.constraints
    if constraints.node_selector or constraints.node_terms is not None:
        yield RejectedNodes("node selector or affinity", ~node_affinity_mask(constraints, occupancy))
    if constraints.added_node_terms is not None:
        added = Constraints(node_terms=constraints.added_node_terms)
        yield RejectedNodes("addedAffinity of the scheduler", ~node_affinity_mask(added, occupancy))


def node_affinity_mask(constraints: Constraints, occupancy: Occupancy) -> Mask:
    """Return the mask of the nodes that meet the selector and at least one of the terms."""
    key = ("wanted", constraints.node_selector, constraints.node_terms)
    return occupancy.rows.memo(key, lambda: occupancy.rows.where(lambda node: matches_node_affinity(constraints, node)))


def matches_node_affinity(constraints: Constraints, node: Node) -> bool:
    """Return whether a node meets the selector and at least one of the terms."""
    if any(node.labels.get(key) != value for key, value in constraints.node_selector):
        return False
    terms = constraints.node_terms
    return terms is None or any(term.matches(node.labels, node.name) for term in terms)


def _filter_node_features(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Yield the nodes that do not declare a feature that the pod needs (plugin NodeDeclaredFeatures)."""
    for feature in pod.constraints.node_features:
        rows = occupancy.mask(("undeclared", feature), partial(_without_feature, feature, occupancy))
        yield RejectedNodes(f"feature {feature} not declared", rows)


def _without_feature(feature: str, occupancy: Occupancy) -> Mask:
    return occupancy.rows.where(lambda node: feature not in node.declared_features)


NODE_FEATURES = Predicate("node-features", _filter_node_features)
"""The node does not declare a feature that the pod needs."""
NODE_AFFINITY = Predicate("node-affinity", filter_node_affinity)
"""The node does not match the pod's `nodeSelector` or required node affinity."""


def filter_taints(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes with a NoSchedule or NoExecute taint that the pod does not tolerate."""
    for taint, rows in occupancy.rows.tainted.items():
        if not tolerated((taint,), pod.constraints.tolerations):
            yield RejectedNodes(f"taint {taint.key}", rows)


def tolerated(taints: tuple[Taint, ...], tolerations: tuple[Toleration, ...]) -> bool:
    """Return whether the tolerations cover every NoSchedule and NoExecute taint."""
    hard = (taint for taint in taints if taint.effect in _HARD_EFFECTS)
    return all(any(_tolerates(toleration, taint) for toleration in tolerations) for taint in hard)


def _tolerates(toleration: Toleration, taint: Taint) -> bool:
    if toleration.effect not in {"", taint.effect} or toleration.key not in {"", taint.key}:
        return False
    if toleration.operator == "Exists":
        return True
    if toleration.key != taint.key:  # an empty key is only allowed with Exists
        return False
    if toleration.operator in {"Lt", "Gt"}:
        # The API server admits these only with TaintTolerationComparisonOperators, so the gate is taken to be on.
        value = _integer(taint.value)
        bound = _integer(toleration.value)
        if value is None or bound is None:
            return False
        return value < bound if toleration.operator == "Lt" else value > bound
    return toleration.operator in {"", "Equal"} and toleration.value == taint.value


def _integer(text: str) -> int | None:
    return int(text) if _DECIMAL.fullmatch(text) and int(text) in _INT64 else None


TAINTS = Predicate("taints", filter_taints)
"""The node has a taint that the pod does not tolerate."""


def filter_resources(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that cannot fit the pod's requests, pod slots and extended resources included.

    Requests count, not usage, so an idle node may be full. A node that is full only because of planned moves is
    rejected with that reason. For any other node, the reason names the first resource that it lacks, alphabetically.
    """
    requests = pod.requests.without(occupancy.ignored)
    wanted = {name: amount for name, amount in sorted(requests.amounts.items()) if amount > 0}
    lacking = {name: occupancy.free(name) < amount for name, amount in wanted.items()}
    if not any(rows.any() for rows in lacking.values()):
        return
    without = [occupancy.free(name) + occupancy.planned(name) < amount for name, amount in wanted.items()]
    planned = np.logical_or.reduce(list(lacking.values())) & ~np.logical_or.reduce(without)
    yield RejectedNodes("capacity used by planned moves", planned)
    for name, rows in lacking.items():
        yield RejectedNodes("no free pod slot" if name == PODS else f"not enough {name}", rows, lacks=name)


RESOURCES = Predicate("resources", filter_resources)
"""The node has too little free capacity for the pod's requests."""


def ignored_resources(cluster: Cluster, scheduler: Scheduler) -> frozenset[str]:
    """Return the requested resources that the fit check ignores.

    A resource still counts if a node advertises it or a DeviceClass serves it. The kubelet and the DynamicResources
    plugin enforce those even if NodeResourcesFit ignores them.
    """
    if not scheduler.ignored_resources and not scheduler.ignored_resource_groups:
        return frozenset()
    requested = {name for pod in cluster.pods.values() for name in pod.requests.amounts}
    advertised = {name for node in cluster.nodes.values() for name in node.allocatable.amounts}
    return frozenset(filter(scheduler.ignores, requested - advertised - cluster.dra_resources))


def filter_extended_resources(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that lack a resource which DRA serves or which no node advertises.

    This is separate from `filter_resources`, whose reason ("not enough") would be misleading here. Unless the pod's
    DRA devices are counted, a node passes only if it lists the resource as allocatable.
    """
    for name, amount in sorted(pod.requests.without(occupancy.ignored).amounts.items()):
        by_dra = name in occupancy.cluster.dra_resources
        if name.startswith(COUNTED) or (by_dra and has_devices(pod.requests)):
            continue
        if amount <= 0 or not (by_dra or is_extended(name)):
            continue
        rows = occupancy.mask(("unadvertised", name), partial(_without_resource, name, occupancy))
        if by_dra:
            yield RejectedNodes(f"{name} is served by DRA (device availability is unknown)", rows)
        elif rows.all():
            yield RejectedNodes(f"{name} is not advertised by any node or listed in scheduler.ignoredResources", rows)


def _without_resource(resource: str, occupancy: Occupancy) -> Mask:
    return occupancy.rows.where(lambda node: node.allocatable[resource] <= 0)


EXTENDED_RESOURCES = Predicate("resources", filter_extended_resources)


def filter_host_ports(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes on which one of the pod's host ports is in use."""
    wanted = pod.constraints.host_ports
    if wanted:
        yield RejectedNodes(
            "host port taken", occupancy.rows.where(lambda node: _port_taken(wanted, node.name, occupancy))
        )


def _port_taken(wanted: tuple[HostPort, ...], node: str, occupancy: Occupancy) -> bool:
    ports = (port for pod in occupancy.on(node) for port in pod.constraints.host_ports)
    return any(host_ports_conflict(mine, theirs) for theirs in ports for mine in wanted)


def host_ports_conflict(mine: HostPort, theirs: HostPort) -> bool:
    """Return whether two host ports conflict: same port and protocol, on the same address or a wildcard."""
    if (mine.port, mine.protocol) != (theirs.port, theirs.protocol):
        return False
    return mine.address == theirs.address or mine.address in ALL_ADDRESSES or theirs.address in ALL_ADDRESSES


HOST_PORTS = Predicate("host-ports", filter_host_ports)
"""A host port of the pod is in use."""
