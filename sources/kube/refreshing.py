"""Re-list the objects that an eviction depends on, and overlay the results on the watch caches.

A dead watch can go unnoticed for a minute, but whatever protects a pod must be current when the pod is evicted. That
means its controllers, the other pods of its workload, the PDBs in its namespace, the source and destination nodes, and
the pods on the destination. If the pod has volumes, it also means its PersistentVolumeClaims and the destination's
VolumeAttachments. If it has DRA devices, it means their templates and the destination's ResourceSlices.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, fields
from functools import partial
from typing import Any, Final, NamedTuple

from policies.values import cluster
from policies.values.cluster import Node, WorkloadRef
from policies.values.devices import ResourceSlice
from policies.values.index import ClusterIndex, occupied_node
from policies.values.indexer import as_indexer, index_by
from policies.values.pods import Pod
from policies.values.resources import LabelSelector, Operator, Requirement
from policies.values.surges import TEMPLATE_HASH
from policies.values.volumes import ATTACHMENTS, CsiNode
from policies.values.workload_kinds import JOB, REPLICA_SET, traits_of
from sources.kube.api import KubeApi
from sources.kube.decode.controllers import PodController
from sources.kube.listing import (
    CLAIM_TEMPLATES,
    CLAIMS,
    CONTROLLERS,
    CSI_DRIVERS,
    CSI_NODES,
    NODES,
    PDBS,
    PODS,
    REPLICA_SETS,
    RESOURCE_SLICES,
    VOLUME_ATTACHMENTS,
    ObjectQuery,
    WatchedKind,
    named,
)
from sources.kube.workloads import Stores

_UNCOMPARED: Final[Mapping[type, list[str]]] = {
    kind: [field.name for field in fields(kind) if not field.compare] for kind in (Pod, cluster.Workload)
}
_BY_KIND: Final = {kind: CONTROLLERS[kind] for kind in (*cluster.LISTS_OF, JOB.name)}


@dataclass(frozen=True, slots=True, kw_only=True)
class RefreshTarget:
    """The pod to be evicted, its workload, and its expected destination."""

    pod: Pod
    workload: WorkloadRef | None
    destination: str | None = None


class _PartialList(NamedTuple):
    """A request for some objects of one kind. Of the known objects, `covers` returns those that its answer replaces."""

    query: ObjectQuery
    covers: Callable[[Mapping[str, Any]], Iterable[str]] = iter  # their keys; by default, all


@dataclass(frozen=True, slots=True, kw_only=True)
class Refreshed:
    """The refreshed objects by kind, and the malformed objects that were skipped."""

    stores: Stores
    skipped: Mapping[str, Mapping[str, str]]


def refresh(api: KubeApi, stores: Stores, focus: RefreshTarget) -> Refreshed:
    """List the objects that the eviction depends on, and return a copy of the caches (`stores`) updated with them."""
    fresh: dict[str, Mapping[str, Any]] = dict(stores)
    skipped: dict[str, dict[str, str]] = {}
    read: dict[str, dict[str, Any]] = {}
    for query, covers in _parts(fresh, focus):
        kind = query.kind.name
        listed = query.read(api)
        just_read = {key: found for key, found in read.setdefault(kind, {}).items() if found is not None}
        replaced = (*covers(stores.get(kind, {})), *covers(just_read))
        read[kind] |= dict.fromkeys(replaced) | listed.values
        if query.kind is not PODS:  # those are many to copy, and no later request depends on them
            fresh[kind] = with_changes(stores.get(kind, {}), read[kind])
        skipped.setdefault(kind, {}).update(listed.skipped)
    fresh[PODS.name] = with_changes(stores.get(PODS.name, {}), read[PODS.name])
    return Refreshed(stores=fresh, skipped=skipped)


def with_changes(objects: Mapping[str, Any], read: Mapping[str, Any]) -> Mapping[str, Any]:
    """Apply what was read again, in which None is an object that is gone. If nothing differs, all indexes stay."""
    indexer = as_indexer(objects)
    changes = {key: fresh for key, fresh in read.items() if not is_same(objects.get(key), fresh)}
    return indexer.updated(changes)


def is_same(before: object, after: object) -> bool:
    """Return whether two decoded objects are equal, even in the fields that `==` leaves out."""
    if before is after or before != after:
        return before is after
    if isinstance(before, PodController) and isinstance(after, PodController):
        before = before.workload
        after = after.workload
    return all(getattr(before, name) == getattr(after, name) for name in _UNCOMPARED.get(type(before), ()))


def _parts(stores: Stores, focus: RefreshTarget) -> Iterator[_PartialList]:
    """Yield the list requests to send, one at a time.

    Later requests depend on the results of earlier ones, which the caller adds to `stores`.
    """
    pod = focus.pod
    destination = focus.destination
    for name in dict.fromkeys(filter(None, (pod.node, destination))):
        yield _by_name(NODES, name)
    yield from _controllers(focus)
    yield _in_namespace(PDBS, pod.namespace)
    yield _siblings(stores, pod)
    for name in pod.claims:
        yield _by_name(CLAIMS, name, pod.namespace)
    if destination is not None and (pod.claims or pod.disks):
        yield _by_name(CSI_NODES, destination)
        yield _PartialList(ObjectQuery(CSI_DRIVERS))
        if _has_attach_limits(destination, stores):
            # The API selects them by name only: those of one node cannot be asked for.
            yield _PartialList(ObjectQuery(VOLUME_ATTACHMENTS))
    if pod.devices and CLAIM_TEMPLATES.name in stores and RESOURCE_SLICES.name in stores:
        # The destination's claims cannot be asked for, but a new pod there is counted by its template.
        yield _in_namespace(CLAIM_TEMPLATES, pod.namespace)
        if destination is not None:
            yield _on_node(RESOURCE_SLICES, destination)
    if destination is not None:
        yield _on_node(PODS, destination)


def _by_name(kind: WatchedKind[Any], name: str, namespace: str = "") -> _PartialList:
    key = f"{namespace}/{name}" if namespace else name
    return _PartialList(named(kind, name, namespace), lambda _: [key])


def _in_namespace(kind: WatchedKind[Any], namespace: str) -> _PartialList:
    prefix = f"{namespace}/"
    return _PartialList(ObjectQuery(kind, namespace), lambda known: (key for key in known if key.startswith(prefix)))


def _on_node(kind: WatchedKind[Any], node: str) -> _PartialList:
    query = ObjectQuery(kind, fields=f"spec.nodeName={node}")
    return _PartialList(query, lambda known: index_by(known, _node).get(node, {}))


def _node(placed: Pod | ResourceSlice) -> str | None:
    return placed.node


def _has_attach_limits(node: str, stores: Stores) -> bool:
    csi: CsiNode | None = stores.get(cluster.CSI_NODES, {}).get(node)
    itself: Node | None = stores.get(cluster.NODES, {}).get(node)
    amounts = () if itself is None else itself.allocatable.amounts
    return bool(csi is not None and csi.attachable) or any(name.startswith(ATTACHMENTS) for name in amounts)


def _controllers(focus: RefreshTarget) -> Iterator[_PartialList]:
    """Yield the list requests for the pod's controller and workload.

    If the workload is of a custom kind, all ReplicaSets in the namespace are requested.
    """
    owner = focus.pod.owner
    workload = focus.workload
    namespace = focus.pod.namespace
    known = [] if owner is None else [WorkloadRef(owner.kind, namespace, owner.name)]
    known += [] if workload is None or workload in known else [workload]
    for ref in known:
        if ref.kind in _BY_KIND:
            yield _by_name(_BY_KIND[ref.kind], ref.name, namespace)
        elif traits_of(owner) is REPLICA_SET:
            yield _in_namespace(REPLICA_SETS, namespace)


def _siblings(stores: Stores, pod: Pod) -> _PartialList:
    """Return the list request for the pods of the same controller, or for the whole namespace as a fallback.

    The pod's own labels cannot serve as the selector, which would then miss pending pods: binding, webhooks and
    controllers add labels later.
    """
    selector = sibling_selector(stores, pod)
    query = ObjectQuery(PODS, pod.namespace, labels=selector_query(selector))
    return _PartialList(query, partial(_selected, pod.namespace, selector))


def sibling_selector(stores: Stores, pod: Pod) -> LabelSelector:
    """Return the controller's selector without the template hash, so that it matches pods of other revisions too."""
    kind = "" if pod.owner is None else pod.owner.kind
    known = stores.get(_BY_KIND[kind].name, {}) if kind in _BY_KIND else {}
    controller: PodController | None = None if pod.owner is None else known.get(f"{pod.namespace}/{pod.owner.name}")
    if controller is None or controller.selector is None:
        return LabelSelector()
    # Controllers other than Deployments prefix the label.
    requirements = controller.selector.requirements
    without_hash = (requirement for requirement in requirements if not requirement.key.endswith(TEMPLATE_HASH))
    return LabelSelector(tuple(without_hash))


def selector_query(selector: LabelSelector) -> str:
    return ",".join(map(_requirement_query, selector.requirements))


def _requirement_query(requirement: Requirement) -> str:
    """Write a requirement as the API server reads it in a query."""
    key = requirement.key
    values = ",".join(requirement.values)
    match requirement.operator:
        case Operator.IN:
            return f"{key}={values}" if len(requirement.values) == 1 else f"{key} in ({values})"
        case Operator.NOT_IN:
            return f"{key} notin ({values})"
        case Operator.DOES_NOT_EXIST:
            return f"!{key}"
        case _:
            return key


def _selected(namespace: str, selector: LabelSelector, pods: Mapping[str, Pod]) -> list[str]:
    """Return the UIDs of the pods that a selector matches. The indexes spare a look at all others."""
    groups = ClusterIndex(cluster.Cluster(now=0.0, pods=pods), ()).by_labels.tagged(selector.needed() or [namespace])
    others = index_by(pods, _namespace_if_on_no_node).get(namespace, {})
    on_nodes = (uid for group in groups if group.example.namespace == namespace for uid in group.pods)
    return [uid for uid in (*others, *on_nodes) if selector.matches(pods[uid].labels)]


def _namespace_if_on_no_node(pod: Pod) -> str | None:
    return None if occupied_node(pod) else pod.namespace
