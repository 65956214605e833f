"""Define the kinds of object that Bayplan reads from the cluster, and list them page by page.

The RBAC rules in `deploy/` allow listing and watching exactly these kinds, which a test checks.
"""

import logging
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Final, NamedTuple

from policies.values import cluster
from policies.values.cluster import Cluster
from policies.values.workload_kinds import DAEMON_SET, DEPLOYMENT, JOB, REPLICA_SET, ROLLOUT, STATEFUL_SET
from sources.kube.api import (
    ApiError,
    Forbidden,
    Gone,
    KubeApi,
    Misconfigured,
    NotFound,
    ServerTime,
    TimedApi,
    Unauthorized,
    Undecodable,
    Unreachable,
)
from sources.kube.custom_resources import (
    SLOT_NAME,
    decode_plan,
    decode_record,
    decode_slot,
    plans_path,
    records_path,
    slots_path,
)
from sources.kube.decode.controllers import (
    decode_daemon_set,
    decode_deployment,
    decode_job,
    decode_replica_set,
    decode_rollout,
    decode_stateful_set,
)
from sources.kube.decode.devices import (
    decode_claim_template,
    decode_class,
    decode_resource_claim,
    decode_slice,
    decode_taint_rule,
)
from sources.kube.decode.fields import MalformedObject, decode_checked, name_of
from sources.kube.decode.objects import (
    decode_claim,
    decode_coscheduled,
    decode_csi_driver,
    decode_csi_node,
    decode_namespace,
    decode_node,
    decode_pdb,
    decode_pod_group,
    decode_service,
    decode_storage_class,
    decode_volume,
    decode_volume_attachment,
)
from sources.kube.decode.pods import decode_lean_pod, decode_pod
from sources.kube.workloads import assemble_cluster
from sources.runtime import COLLECTOR

_LOG = logging.getLogger(__name__)

# The Lease that the acting descheduler holds.
LEADER: Final = "bayplan-descheduler"
_Raw = Mapping[str, Any]

_LIST_ATTEMPTS: Final = 3  # a list restarts if its continue token expires, which takes minutes
_PAGE_WITHIN: Final = 30.0
_FATAL_ERRORS: Final = (Unreachable, Misconfigured, Unauthorized)  # the next kind would fail in the same way


@dataclass(frozen=True, slots=True, kw_only=True)
class WatchedKind[T]:
    """How to list and decode one kind. `page` is the page size; `key` identifies an object within the kind.

    `select` holds selectors (`fieldSelector`) for lists and watches. `older` are paths of older API versions, tried if
    `path` is not served. An `optional` kind that is not served or is forbidden appears empty, so callers must treat
    references to its objects as unknown.

    A kind that `needs` another is read only once that has an object. If it cannot be read in full, it is left out
    rather than empty or unreadable, so that only its own feature stops.
    """

    name: str
    path: str
    decode: Callable[[_Raw], T]
    key: Callable[[_Raw], str]
    page: int = 500
    select: Mapping[str, str] = field(default_factory=dict)
    older: tuple[str, ...] = ()
    optional: bool = False
    needs: str = ""


def by_uid(raw: _Raw) -> str:
    """Return an object's UID, which distinguishes a recreated pod from its predecessor of the same name."""
    return str(raw["metadata"]["uid"])


def by_name(raw: _Raw) -> str:
    """Return the name of an object without a namespace."""
    return str(raw["metadata"]["name"])


def by_path(raw: _Raw) -> str:
    """Return `namespace/name`."""
    metadata = raw["metadata"]
    return f"{metadata['namespace']}/{metadata['name']}"


NODES: Final = WatchedKind(name=cluster.NODES, path="/api/v1/nodes", decode=decode_node, key=by_name)
PODS: Final = WatchedKind(name=cluster.PODS, path="/api/v1/pods", decode=decode_pod, key=by_uid)
PDBS: Final = WatchedKind(
    name=cluster.PDBS, path="/apis/policy/v1/poddisruptionbudgets", decode=decode_pdb, key=by_path
)
SERVICES: Final = WatchedKind(name=cluster.SERVICES, path="/api/v1/services", decode=decode_service, key=by_path)
CLAIMS: Final = WatchedKind(
    name=cluster.CLAIMS, path="/api/v1/persistentvolumeclaims", decode=decode_claim, key=by_path
)
VOLUMES: Final = WatchedKind(name=cluster.VOLUMES, path="/api/v1/persistentvolumes", decode=decode_volume, key=by_name)
STORAGE_CLASSES: Final = WatchedKind(
    name=cluster.STORAGE_CLASSES,
    path="/apis/storage.k8s.io/v1/storageclasses",
    decode=decode_storage_class,
    key=by_name,
)
CSI_NODES: Final = WatchedKind(
    name=cluster.CSI_NODES, path="/apis/storage.k8s.io/v1/csinodes", decode=decode_csi_node, key=by_name
)
CSI_DRIVERS: Final = WatchedKind(
    name=cluster.CSI_DRIVERS, path="/apis/storage.k8s.io/v1/csidrivers", decode=decode_csi_driver, key=by_name
)
VOLUME_ATTACHMENTS: Final = WatchedKind(
    name=cluster.VOLUME_ATTACHMENTS,
    path="/apis/storage.k8s.io/v1/volumeattachments",
    decode=decode_volume_attachment,
    key=by_name,
)
# Without these kinds, pods with DRA devices are neither moved nor planned for.
DEVICE_CLASSES: Final = WatchedKind(
    name=cluster.DEVICE_CLASSES,
    path="/apis/resource.k8s.io/v1/deviceclasses",
    decode=decode_class,
    key=by_name,
    optional=True,
)
RESOURCE_SLICES: Final = WatchedKind(
    name=cluster.RESOURCE_SLICES,
    path="/apis/resource.k8s.io/v1/resourceslices",
    decode=decode_slice,
    key=by_name,
    optional=True,
    needs=cluster.DEVICE_CLASSES,
)
RESOURCE_CLAIMS: Final = WatchedKind(
    name=cluster.RESOURCE_CLAIMS,
    path="/apis/resource.k8s.io/v1/resourceclaims",
    decode=decode_resource_claim,
    key=by_path,
    optional=True,
    needs=cluster.RESOURCE_SLICES,
)
CLAIM_TEMPLATES: Final = WatchedKind(
    name=cluster.CLAIM_TEMPLATES,
    path="/apis/resource.k8s.io/v1/resourceclaimtemplates",
    decode=decode_claim_template,
    key=by_path,
    optional=True,
    needs=cluster.RESOURCE_SLICES,
)
DEVICE_TAINTS: Final = WatchedKind(
    name=cluster.DEVICE_TAINTS,
    path="/apis/resource.k8s.io/v1/devicetaintrules",
    older=("/apis/resource.k8s.io/v1beta2/devicetaintrules", "/apis/resource.k8s.io/v1alpha3/devicetaintrules"),
    decode=decode_taint_rule,
    key=by_name,
    optional=True,
    needs=cluster.RESOURCE_SLICES,
)
DEVICE_KINDS: Final[tuple[WatchedKind[Any], ...]] = (RESOURCE_SLICES, RESOURCE_CLAIMS, CLAIM_TEMPLATES, DEVICE_TAINTS)
NAMESPACES: Final = WatchedKind(
    name=cluster.NAMESPACES, path="/api/v1/namespaces", decode=decode_namespace, key=by_name
)
DEPLOYMENTS: Final = WatchedKind(
    name=DEPLOYMENT.resource, path=DEPLOYMENT.path(), decode=decode_deployment, key=by_path
)
REPLICA_SETS: Final = WatchedKind(
    name=REPLICA_SET.resource, path=REPLICA_SET.path(), decode=decode_replica_set, key=by_path
)
STATEFUL_SETS: Final = WatchedKind(
    name=STATEFUL_SET.resource, path=STATEFUL_SET.path(), decode=decode_stateful_set, key=by_path
)
DAEMON_SETS: Final = WatchedKind(
    name=DAEMON_SET.resource, path=DAEMON_SET.path(), decode=decode_daemon_set, key=by_path
)
JOBS: Final = WatchedKind(name=JOB.resource, path=JOB.path(), decode=decode_job, key=by_path)
# Not watched, and listed only for surges.
ROLLOUTS: Final = WatchedKind(name=ROLLOUT.resource, path=ROLLOUT.path(), decode=decode_rollout, key=by_path)
CONTROLLERS: Final = {
    DEPLOYMENT.name: DEPLOYMENTS,
    STATEFUL_SET.name: STATEFUL_SETS,
    DAEMON_SET.name: DAEMON_SETS,
    REPLICA_SET.name: REPLICA_SETS,
    JOB.name: JOBS,
}
# Served only with the feature GenericWorkload: v1beta1 and v1alpha3 in 1.37, v1alpha2 in 1.36.
POD_GROUPS: Final = WatchedKind(
    name=cluster.POD_GROUPS,
    path="/apis/scheduling.k8s.io/v1beta1/podgroups",
    older=("/apis/scheduling.k8s.io/v1alpha3/podgroups", "/apis/scheduling.k8s.io/v1alpha2/podgroups"),
    decode=decode_pod_group,
    key=by_path,
    optional=True,
)
COSCHEDULED: Final = WatchedKind(
    name=cluster.COSCHEDULED,
    path="/apis/scheduling.x-k8s.io/v1alpha1/podgroups",
    decode=decode_coscheduled,
    key=by_path,
    optional=True,
)

# In the order in which they are listed: what a pod depends on before the pods, so that an owner is seldom unknown.
DESCHEDULER_KINDS: Final[tuple[WatchedKind[Any], ...]] = (
    NODES, NAMESPACES, DEPLOYMENTS, REPLICA_SETS, STATEFUL_SETS, DAEMON_SETS, JOBS,
    CLAIMS, VOLUMES, STORAGE_CLASSES, CSI_NODES, CSI_DRIVERS, VOLUME_ATTACHMENTS, PDBS, SERVICES,
    DEVICE_CLASSES, *DEVICE_KINDS, POD_GROUPS, COSCHEDULED, PODS,
)  # fmt: skip

# Decoding a page of 200 full pods holds the GIL for about 5 ms, which bounds the delay to a filter call.
LEAN_PODS: Final = WatchedKind(name=cluster.PODS, path=PODS.path, decode=decode_lean_pod, key=by_uid, page=200)


def remembering[T](kind: WatchedKind[T]) -> WatchedKind[T]:
    """Wrap a kind so that each version of an object is decoded only once.

    The cache grows without limit, so use this only in short-lived commands.
    """
    known: dict[tuple[str | None, str | None], T] = {}

    def decode(raw: _Raw) -> T:
        key = raw["metadata"].get("uid"), raw["metadata"].get("resourceVersion")
        if key not in known or not all(key):
            known[key] = kind.decode(raw)
        return known[key]

    return replace(kind, decode=decode)


def records_of(namespace: str) -> WatchedKind[Any]:
    return WatchedKind(name=cluster.RECORDS, path=records_path(namespace), decode=decode_record, key=by_name)


def plans_of(namespace: str) -> WatchedKind[Any]:
    return WatchedKind(name=cluster.PLANS, path=plans_path(namespace), decode=decode_plan, key=by_name, page=5)


def slots_of(namespace: str) -> WatchedKind[Any]:
    select = {"fieldSelector": f"metadata.name={SLOT_NAME}"}
    return WatchedKind(name=cluster.SLOTS, path=slots_path(namespace), decode=decode_slot, key=by_name, select=select)


def leader_of(namespace: str) -> WatchedKind[Any]:
    """Return the `WatchedKind` for the descheduler's leader Lease.

    The Lease is decoded as its holder and its resource version, which changes with each renewal.
    """
    return WatchedKind(
        name=cluster.LEASES,
        path=f"/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases",
        decode=_decode_lease,
        key=by_name,
        select={"fieldSelector": f"metadata.name={LEADER}"},
    )


def _decode_lease(raw: _Raw) -> tuple[str, str]:
    return (raw.get("spec") or {}).get("holderIdentity") or "", raw["metadata"].get("resourceVersion") or ""


def extender_kinds(namespace: str) -> tuple[WatchedKind[Any], ...]:
    """Return the kinds that the extender watches.

    These are nodes and pods, plus the EvictionRecords, PlacementPlans, PlanSlot and leader Lease in `namespace`.
    """
    ours = (records_of(namespace), plans_of(namespace), slots_of(namespace), leader_of(namespace))
    return NODES, LEAN_PODS, *ours


class RawList(NamedTuple):
    """A list of undecoded objects at one resource version.

    `date` is the server's time when it sent the last page.
    """

    items: list[dict[str, Any]]
    date: float | None
    resource_version: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class DecodedList[T]:
    """A list of decoded objects, by key, at one resource version.

    `skipped` maps the names of malformed objects to their errors.
    """

    values: dict[str, T]
    resource_version: str
    skipped: Mapping[str, str] = field(default_factory=dict)


def raw_pages(
    api: KubeApi, path: str, *, limit: int = 500, select: Mapping[str, str] | None = None
) -> Iterator[RawList]:
    """Yield the pages of one list. No resourceVersion is sent, so the server returns current data.

    `select` holds the query's `labelSelector` and `fieldSelector`.

    Raises:
        Gone: the continue token expired between two pages; begin again.
        ApiError: a request failed for another reason.
    """
    asked = {**(select or {}), "limit": str(limit)}
    query = asked
    while True:
        answer = api.request("GET", path, query=query, timeout=_PAGE_WITHIN)
        metadata = answer.body.get("metadata")
        items = answer.body.get("items", False)
        if not isinstance(metadata, dict) or not (items is None or isinstance(items, list)):
            raise Undecodable(
                f"GET {path}: the response is not a list (fields: {', '.join(sorted(answer.body)) or 'none'})"
            )
        yield RawList(items or [], answer.date, str(metadata.get("resourceVersion") or ""))
        token = metadata.get("continue")
        if not token:
            return
        query = {**asked, "continue": str(token)}


def list_raw(api: KubeApi, path: str, *, select: Mapping[str, str] | None = None) -> RawList:
    """Return a whole list as raw objects, restarting if the continue token expires.

    Raises:
        ApiError: a request failed; `Gone` after three attempts.
    """
    pages = _retry_if_expired(lambda: list(raw_pages(api, path, select=select)))
    return RawList([raw for page in pages for raw in page.items], pages[-1].date, pages[-1].resource_version)


def path_of(api: KubeApi, kind: WatchedKind[Any]) -> str | None:
    """Return the path at which this cluster serves a kind, or None if an optional kind is unavailable.

    Raises:
        ApiError: the request failed for another reason.
    """
    if not kind.optional:
        return kind.path
    for path in (kind.path, *kind.older):
        try:
            api.request("GET", path, query={"limit": "1"}, timeout=_PAGE_WITHIN)
        except NotFound, Forbidden:
            continue
        return path
    return None


def list_kind[T](
    api: KubeApi, kind: WatchedKind[T], *, path: str | None = None, select: Mapping[str, str] | None = None
) -> DecodedList[T]:
    """Return every object of a kind, decoded page by page so that few raw objects are in memory at a time.

    Pass `path` to list a single namespace, and `select` to filter by label or field.

    Raises:
        ApiError: a request failed; `Gone` after three attempts.
    """
    where = path or path_of(api, kind)
    if where is None:
        return DecodedList(values={}, resource_version="")
    return _retry_if_expired(lambda: _collect(raw_pages(api, where, limit=kind.page, select=select), kind))


class ObjectQuery(NamedTuple):
    """A list of one kind, narrowed by namespace, field selector and label selector."""

    kind: WatchedKind[Any]
    namespace: str = ""
    fields: str = ""
    labels: str = ""

    @property
    def path(self) -> str | None:
        """The API path of the namespaced list, or None for a cluster-wide query."""
        group, _, plural = self.kind.path.rpartition("/")
        return f"{group}/namespaces/{self.namespace}/{plural}" if self.namespace else None

    def read(self, api: KubeApi) -> DecodedList[Any]:
        selectors = {"fieldSelector": self.fields, "labelSelector": self.labels}
        return list_kind(api, self.kind, path=self.path, select={key: text for key, text in selectors.items() if text})


def named(kind: WatchedKind[Any], name: str, namespace: str = "") -> ObjectQuery:
    return ObjectQuery(kind, namespace, f"metadata.name={name}")


def list_first_page[T](api: KubeApi, kind: WatchedKind[T], *, limit: int, select: Mapping[str, str]) -> DecodedList[T]:
    """Return up to `limit` of the selected objects, with a single request."""
    return _collect([next(raw_pages(api, kind.path, limit=limit, select=select))], kind)


def _retry_if_expired[R](list_once: Callable[[], R]) -> R:
    for _ in range(_LIST_ATTEMPTS - 1):
        try:
            return list_once()
        except Gone:
            continue
    return list_once()


def _collect[T](pages: Iterable[RawList], kind: WatchedKind[T]) -> DecodedList[T]:
    values: dict[str, T] = {}
    skipped: dict[str, str] = {}
    version = ""
    for page in pages:
        version = page.resource_version
        with COLLECTOR.paused():
            for raw in page.items:
                try:
                    values[decode_checked(kind.key, raw)] = decode_checked(kind.decode, raw)
                except MalformedObject as problem:
                    skipped[name_of(raw)] = str(problem)
    if skipped:
        _LOG.warning("%d malformed %s skipped: %s", len(skipped), kind.name, "; ".join(skipped.values()))
    return DecodedList(values=values, resource_version=version, skipped=skipped)


def list_cluster(
    api: KubeApi, *, kinds: Iterable[WatchedKind[Any]] = DESCHEDULER_KINDS, server_time: ServerTime | None = None
) -> Cluster:
    """List the cluster's objects. Kinds that cannot be listed are recorded in `unreadable`.

    Raises:
        Unreachable, Misconfigured, Unauthorized: nothing at all can be read.
    """
    return list_kinds(api, kinds, server_time=server_time).cluster()


@dataclass(frozen=True, slots=True, kw_only=True)
class ClusterLists:
    """The result of listing several kinds.

    `unreadable` has the error for each kind that failed. `now` is the server's time after the last list.
    """

    listed: Mapping[str, DecodedList[Any]]
    unreadable: Mapping[str, str]
    now: float

    def cluster(self) -> Cluster:
        values = {name: decoded.values for name, decoded in self.listed.items()}
        skipped = {name: decoded.skipped for name, decoded in self.listed.items()}
        return assemble_cluster(values, now=self.now, unreadable=self.unreadable, skipped=skipped)


def list_kinds(
    api: KubeApi, kinds: Iterable[WatchedKind[Any]], *, server_time: ServerTime | None = None
) -> ClusterLists:
    """List one kind after the other.

    Raises:
        Unreachable, Misconfigured, Unauthorized: nothing at all can be read.
    """
    server_time = server_time or ServerTime()
    timed = TimedApi(api, server_time)
    listed: dict[str, DecodedList[Any]] = {}
    unreadable: dict[str, str] = {}
    for kind in kinds:
        try:
            if not kind.needs:
                listed[kind.name] = list_kind(timed, kind)
            elif kind.needs in listed and listed[kind.needs].values and (path := path_of(timed, kind)):
                listed[kind.name] = list_kind(timed, kind, path=path)
        except _FATAL_ERRORS:
            raise
        except ApiError as problem:
            if kind.needs:
                _LOG.warning("%s: %s", kind.name, problem)
                listed.pop(RESOURCE_SLICES.name, None)  # no count is better than one without the taints
            else:
                unreadable[kind.name] = str(problem)
    return ClusterLists(listed=listed, unreadable=unreadable, now=server_time.now())
