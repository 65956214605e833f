"""Re-list the objects that an eviction depends on, and overlay the results on the watch caches.

A dead watch can go unnoticed for a minute, but whatever protects a pod must be current when the pod is evicted. That
means its controllers, the other pods of its workload, the PDBs in its namespace, the source and destination nodes, and
the pods on the destination. If the pod has volumes, it also means its PersistentVolumeClaims and the destination's
VolumeAttachments. If it has DRA devices, it means their templates and the destination's ResourceSlices.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, fields
from functools import partial
from itertools import chain
from typing import Any, Final

from policies.values import cluster
from policies.values.cluster import Node, Pdb, WorkloadRef
from policies.values.devices import ResourceSlice
from policies.values.index import ClusterIndex, occupied_node
from policies.values.indexer import as_indexer, index_by
from policies.values.pods import Pod
from policies.values.resources import LabelSelector, Operator, Requirement
from policies.values.surges import TEMPLATE_HASH
from policies.values.volumes import ATTACHMENTS, Claim, CsiNode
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
    WatchedKind,
    list_kind,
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


@dataclass(frozen=True, slots=True, kw_only=True)
class _PartialList:
    """A request for some of the objects of one kind.

    `covers` selects the cached objects that the response replaces. All of them are `among` those that an index finds.
    """

    kind: WatchedKind[Any]
    select: Mapping[str, str]
    covers: Callable[[Any], bool]
    namespace: str | None = None
    among: Callable[[Mapping[str, Any]], Mapping[str, Any]] = lambda objects: objects

    @property
    def path(self) -> str:
        if self.namespace is None:
            return self.kind.path
        group, _, plural = self.kind.path.rpartition("/")
        return f"{group}/namespaces/{self.namespace}/{plural}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Refreshed:
    """The refreshed objects by kind, and the malformed objects that were skipped."""

    stores: Stores
    skipped: Mapping[str, Mapping[str, str]]


def refresh(api: KubeApi, stores: Stores, focus: RefreshTarget) -> Refreshed:
    """List the objects that the eviction depends on, and return a copy of the caches (`stores`) updated with them.

    Raises:
        ApiError: one of the lists failed.
    """
    fresh: dict[str, Mapping[str, Any]] = dict(stores)
    skipped: dict[str, dict[str, str]] = {}
    read: dict[str, dict[str, Any]] = {}
    for part in _parts(fresh, focus):
        kind = part.kind.name
        listed = list_kind(api, part.kind, path=part.path, select=part.select)
        known = chain(part.among(stores.get(kind, {})).items(), read.setdefault(kind, {}).items())
        read[kind] |= {**dict.fromkeys(key for key, stored in known if stored and part.covers(stored)), **listed.values}
        if part.kind is not PODS:  # those are many to copy, and no later request depends on them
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
    for name in dict.fromkeys(filter(None, (pod.node, focus.destination))):
        yield _PartialList(
            kind=NODES, select={"fieldSelector": f"metadata.name={name}"}, covers=_named(name), among=_only(name)
        )
    yield from _controllers(focus)
    yield _PartialList(kind=PDBS, select={}, covers=_in_namespace(pod.namespace), namespace=pod.namespace)
    yield _siblings(stores, pod)
    for name in pod.claims:
        select = {"fieldSelector": f"metadata.name={name}"}
        yield _PartialList(kind=CLAIMS, select=select, covers=_claimed(pod.namespace, name), namespace=pod.namespace)
    if focus.destination is not None and (pod.claims or pod.disks):
        select = {"fieldSelector": f"metadata.name={focus.destination}"}
        yield _PartialList(kind=CSI_NODES, select=select, covers=_named(focus.destination))
        yield _PartialList(kind=CSI_DRIVERS, select={}, covers=_any)
        if _has_attach_limits(focus.destination, stores):
            # The API selects them by name only: those of one node cannot be asked for.
            yield _PartialList(kind=VOLUME_ATTACHMENTS, select={}, covers=_any)
    if pod.devices and CLAIM_TEMPLATES.name in stores and RESOURCE_SLICES.name in stores:
        yield from _devices(focus)
    if focus.destination is not None:
        select = {"fieldSelector": f"spec.nodeName={focus.destination}"}
        covers = _on(focus.destination)
        among = _group(_node, focus.destination)
        yield _PartialList(kind=PODS, select=select, covers=covers, among=among)


def _devices(focus: RefreshTarget) -> Iterator[_PartialList]:
    """The destination's claims cannot be asked for, but a new pod there is counted by its template."""
    namespace = focus.pod.namespace

    def among(templates: Mapping[str, Any]) -> Mapping[str, Any]:
        return {key: template for key, template in templates.items() if key.startswith(f"{namespace}/")}

    yield _PartialList(kind=CLAIM_TEMPLATES, select={}, covers=_any, namespace=namespace, among=among)
    if node := focus.destination:
        yield _PartialList(kind=RESOURCE_SLICES, select={"fieldSelector": f"spec.nodeName={node}"}, covers=_on(node))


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
            select = {"fieldSelector": f"metadata.name={ref.name}"}
            yield _PartialList(
                kind=_BY_KIND[ref.kind],
                select=select,
                covers=_is(ref),
                namespace=namespace,
                among=_only(f"{namespace}/{ref.name}"),
            )
        elif traits_of(owner) is REPLICA_SET:
            yield _PartialList(kind=REPLICA_SETS, select={}, covers=_made_in(namespace), namespace=namespace)


def _siblings(stores: Stores, pod: Pod) -> _PartialList:
    """Return the list request for the pods of the same controller, or for the whole namespace as a fallback.

    The pod's own labels cannot serve as the selector, which would then miss pending pods: binding, webhooks and
    controllers add labels later.
    """
    selector = sibling_selector(stores, pod)
    select = {"labelSelector": selector_query(selector)} if selector.requirements else {}
    covers = _selected(pod.namespace, selector)
    among = partial(_labelled, pod.namespace, selector)
    return _PartialList(kind=PODS, select=select, covers=covers, namespace=pod.namespace, among=among)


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


def _group(key: Callable[[Pod], str | None], value: str) -> Callable[[Mapping[str, Pod]], Mapping[str, Pod]]:
    return lambda pods: index_by(pods, key).get(value, {})


def _node(pod: Pod) -> str | None:
    return pod.node


def _labelled(namespace: str, selector: LabelSelector, pods: Mapping[str, Pod]) -> Mapping[str, Pod]:
    """Return at least the pods that a selector matches."""
    groups = ClusterIndex(cluster.Cluster(now=0.0, pods=pods), ()).by_labels.tagged(selector.needed() or [namespace])
    others = index_by(pods, _namespace_if_on_no_node).get(namespace, {})
    in_namespace = {uid: pods[uid] for group in groups if group.example.namespace == namespace for uid in group.pods}
    return {**others, **in_namespace}


def _namespace_if_on_no_node(pod: Pod) -> str | None:
    return None if occupied_node(pod) else pod.namespace


def _only(key: str) -> Callable[[Mapping[str, Any]], Mapping[str, Any]]:
    return lambda objects: {key: objects[key]} if key in objects else {}


def _named(name: str) -> Callable[[Node | CsiNode], bool]:
    return lambda node: node.name == name


def _in_namespace(namespace: str) -> Callable[[Pdb], bool]:
    return lambda pdb: pdb.namespace == namespace


def _is(ref: WorkloadRef) -> Callable[[PodController], bool]:
    return lambda controller: controller.workload.ref.name == ref.name and controller.workload.ref == ref


def _made_in(namespace: str) -> Callable[[PodController], bool]:
    return lambda controller: controller.workload.ref.namespace == namespace


def _claimed(namespace: str, name: str) -> Callable[[Claim], bool]:
    return lambda claim: (claim.namespace, claim.name) == (namespace, name)


def _on(node: str) -> Callable[[Pod | ResourceSlice], bool]:
    return lambda placed: placed.node == node


def _any(_one: object) -> bool:
    return True


def _selected(namespace: str, selector: LabelSelector) -> Callable[[Pod], bool]:
    return lambda pod: pod.namespace == namespace and selector.matches(pod.labels)
