"""Resolve pods to their workloads, read other owners' Scale, and assemble decoded objects into a `Cluster`.

A ReplicaSet's pods belong to its Deployment, a Job's to its CronJob. Anyone who creates a pod can set its owner
reference, so a pod is a replica only if its controller would recreate it.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import filterfalse
from operator import is_
from typing import Any, Final
from urllib.parse import quote

from policies.feasibility.devices.counting import DeviceCounter
from policies.model.eviction import ScalableOwner
from policies.model.policy import Policy
from policies.values import cluster
from policies.values.cluster import SCALE, Cluster, Namespace, Workload, WorkloadRef
from policies.values.devices import DeviceObjects
from policies.values.indexer import Indexer, as_indexer, changed_keys, derive, index_by
from policies.values.pods import LATENCY, Owner, Pod
from policies.values.stray_objectives import STRAY_OBJECTIVE
from policies.values.templates import PodTemplate
from policies.values.workload_kinds import DEPLOYMENT, ROLLOUT, WATCHED, namesake_of, traits_of
from sources.kube import api
from sources.kube.api import KubeApi
from sources.kube.decode.controllers import REVISION_LABEL, PodController
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.rollouts import RolloutReader
from sources.runtime import Clock

_Raw = Mapping[str, Any]

_CONTROLLERS: Final = tuple(kind.resource for kind in (*WATCHED, ROLLOUT))
_GROUPS: Final = (cluster.POD_GROUPS, cluster.COSCHEDULED)
_FOR_DEVICES: Final = frozenset({cluster.RESOURCE_SLICES, cluster.RESOURCE_CLAIMS})
_NONE: Final[_Raw] = {}
Stores = Mapping[str, Mapping[str, Any]]
"""Decoded objects by kind and key."""
Find = Callable[[str, str], Any]
"""Looks up a decoded object by kind and key, returning None if it does not exist."""
_OwnerKey = tuple[str, str, str]  # namespace, kind and name

# A change in an owner's pods invalidates its cached Scale at once; this bounds the delay for other changes.
_CACHED_FOR: Final = 60.0
_RETRY_AFTER: Final = 1.0  # for an owner that was unreadable or being scaled
_FORGET_AFTER: Final = 600.0
_SCALE_TIMEOUT: Final = 5.0
_OUTAGES: Final = (api.Unreachable, api.Unanswered, api.TooManyRequests, api.Unauthorized)


def assemble_cluster(
    stores: Stores,
    *,
    now: float,
    unreadable: Mapping[str, str],
    skipped: Mapping[str, Mapping[str, str]],
    resolver: WorkloadResolver | None = None,
) -> Cluster:
    """Build a `Cluster` from `stores`, which holds the decoded objects by kind and key.

    If one PDB is malformed, all PDBs are marked unreadable, because that PDB might protect any pod. The same holds for
    CSIDrivers, VolumeAttachments and CSINodes (a node without its CSINode would appear to have no attach limits),
    and for Services.
    """
    pods: Mapping[str, Pod] = stores.get(cluster.PODS, {})
    for kind in (cluster.PDBS, cluster.SERVICES, cluster.CSI_NODES, cluster.CSI_DRIVERS, cluster.VOLUME_ATTACHMENTS):
        broken = skipped.get(kind)
        if broken:
            unreadable = {kind: f"malformed: {'; '.join(broken.values())}", **unreadable}
    if resolver is None:
        workloads = workloads_of(stores)
        refs = Indexer(_replicas(pods.values(), partial(_find, stores), workloads))
    else:
        workloads, refs = resolver.resolve(stores)
    classes = stores.get(cluster.DEVICE_CLASSES, {})
    assembled = Cluster(
        now=now,
        nodes=stores.get(cluster.NODES, {}),
        pods=as_indexer(pods),
        workloads=workloads,
        workload_of=refs,
        pdbs=tuple(stores.get(cluster.PDBS, {}).values()),
        claims=stores.get(cluster.CLAIMS, {}),
        volumes=stores.get(cluster.VOLUMES, {}),
        storage_classes=stores.get(cluster.STORAGE_CLASSES, {}),
        csi_nodes=stores.get(cluster.CSI_NODES, {}),
        csi_drivers=stores.get(cluster.CSI_DRIVERS, {}),
        volume_attachments=stores.get(cluster.VOLUME_ATTACHMENTS, {}),
        dra_resources=frozenset(name for device_class in classes.values() for name in device_class.resources),
        namespace_labels=derive(stores.get(cluster.NAMESPACES, {}), _labels_of_namespaces),
        namespace_annotations=derive(stores.get(cluster.NAMESPACES, {}), _annotations_of_namespaces),
        services=as_indexer(stores.get(cluster.SERVICES, {})),
        groups={str(group): group for kind in _GROUPS for group in stores.get(kind, {}).values()},
        unreadable=dict(unreadable),
        templates={
            **derive(stores.get(cluster.REPLICA_SETS, {}), _templates),
            **derive(stores.get(cluster.STATEFUL_SETS, {}), _templates),
            **derive(stores.get(cluster.JOBS, {}), _templates),
        },
    )
    if not stores.keys() >= _FOR_DEVICES or any(map(skipped.get, (*_FOR_DEVICES, cluster.DEVICE_TAINTS))):
        return assembled
    objects = DeviceObjects(
        classes=classes,
        slices=stores[cluster.RESOURCE_SLICES],
        taints=stores.get(cluster.DEVICE_TAINTS, _NONE),
        claims=stores[cluster.RESOURCE_CLAIMS],
        templates=stores.get(cluster.CLAIM_TEMPLATES, _NONE),
    )
    return (resolver or WorkloadResolver()).devices.add_to(assembled, objects)


def _labels_of_namespaces(namespaces: Mapping[str, Namespace]) -> dict[str, Mapping[str, str]]:
    return {name: namespace.labels for name, namespace in namespaces.items()}


def _annotations_of_namespaces(namespaces: Mapping[str, Namespace]) -> dict[str, Mapping[str, str]]:
    return {name: namespace.annotations for name, namespace in namespaces.items() if namespace.annotations}


def _templates(controllers: Mapping[str, PodController]) -> dict[str, PodTemplate]:
    return {
        controller.workload.uid: controller.template
        for controller in controllers.values()
        if controller.template is not None
    }


def workload_of(pod: Pod, find: Find) -> WorkloadRef | None:
    """Return the workload that a pod's owner references lead to, or None for a bare pod or an unknown owner."""
    owner = pod.owner
    if owner is None:
        return None
    kind = traits_of(owner)
    if not kind.delegate:
        return WorkloadRef(owner.kind, pod.namespace, owner.name)
    controller: PodController | None = find(kind.resource, f"{pod.namespace}/{owner.name}")
    if controller is not None:
        return _top(controller)
    return _by_template_hash(pod, owner.name)


def _top(controller: PodController) -> WorkloadRef:
    if controller.owner is None or not traits_of(controller.workload.ref).delegate:
        return controller.workload.ref
    return WorkloadRef(controller.owner.kind, controller.workload.ref.namespace, controller.owner.name)


def _by_template_hash(pod: Pod, controller: str) -> WorkloadRef | None:
    """Infer a pod's Deployment from its template hash, for when the pod is seen before its ReplicaSet."""
    name = DEPLOYMENT.name_from(controller, pod.labels)
    return None if name is None else WorkloadRef(DEPLOYMENT.name, pod.namespace, name)


def _find(stores: Stores, kind: str, key: str) -> Any:  # noqa: ANN401  # an object of that kind
    return stores.get(kind, {}).get(key)


@dataclass(frozen=True, slots=True)
class _Namespace:
    """The controllers of one namespace, in the order of `_CONTROLLERS`, and the workloads that follow from them."""

    controllers: Sequence[Mapping[str, PodController] | None]
    workloads: Mapping[WorkloadRef, Workload]


@dataclass(frozen=True, slots=True)
class _Resolved:
    """The namespaces and each owner's pods in one snapshot, and what they resolve to."""

    namespaces: Mapping[str, _Namespace]
    owned: Mapping[_OwnerKey, Mapping[str, Pod]]
    refs: Indexer[WorkloadRef]
    workloads: dict[WorkloadRef, Workload]


class WorkloadResolver:
    """Resolves the workloads of one snapshot after another, repeating the work only where objects have changed.

    Owner references stay within a namespace. Threads may share an instance: at worst some work is done twice.
    """

    def __init__(self) -> None:
        self._last = _Resolved({}, {}, Indexer({}), {})

    @cached_property
    def devices(self) -> DeviceCounter:
        """Does the same for DRA devices."""
        return DeviceCounter()

    def resolve(self, stores: Stores) -> tuple[dict[WorkloadRef, Workload], Indexer[WorkloadRef]]:
        """Return all workloads, and the workload of each pod that its controller would recreate."""
        last = self._last
        namespaces = self._by_namespace(stores)
        changed = {*changed_keys(namespaces, last.namespaces), *(last.namespaces.keys() - namespaces.keys())}
        owned = index_by(stores.get(cluster.PODS, {}), _owner_key)
        if owned is last.owned and not changed:
            return last.workloads, last.refs
        workloads: dict[WorkloadRef, Workload] = {}
        for namespace in namespaces.values():
            workloads |= namespace.workloads
        due = [*changed_keys(owned, last.owned), *filterfalse(owned.__contains__, last.owned)]
        if changed:
            due += [owner for owner in owned if owner[0] in changed]
        changes: dict[str, WorkloadRef | None] = {}
        pods: list[Pod] = []
        for owner in dict.fromkeys(due):
            now = owned.get(owner, {})
            before = last.owned.get(owner, {})
            uids = [*(now if owner[0] in changed else changed_keys(now, before))]
            changes |= dict.fromkeys((*(before.keys() - now.keys()), *uids))
            pods += map(now.__getitem__, uids)
        changes |= _replicas(pods, partial(_find, stores), workloads)
        refs = last.refs.updated({uid: ref for uid, ref in changes.items() if ref != last.refs.get(uid)})
        self._last = _Resolved(namespaces, owned, refs, workloads)
        return workloads, refs

    def _by_namespace(self, stores: Stores) -> Mapping[str, _Namespace]:
        kinds = [index_by(stores.get(kind, {}), _namespace_of) for kind in _CONTROLLERS]
        found: dict[str, _Namespace] = {}
        for name in dict.fromkeys(name for kind in kinds for name in kind):
            known = self._last.namespaces.get(name)
            controllers = [kind.get(name) for kind in kinds]
            if known is None or not all(map(is_, controllers, known.controllers, strict=False)):
                own = {kind: some for kind, some in zip(_CONTROLLERS, controllers, strict=True) if some}
                known = _Namespace(controllers, workloads_of(own))
            found[name] = known
        return found


def _namespace_of(controller: PodController) -> str:
    return controller.workload.ref.namespace


def _owner_key(pod: Pod) -> _OwnerKey | None:
    return None if pod.owner is None else (pod.namespace, pod.owner.kind, pod.owner.name)


def _replicas(pods: Iterable[Pod], find: Find, workloads: Container[WorkloadRef]) -> dict[str, WorkloadRef]:
    """Return the workload of each pod that its controller would recreate."""
    known: dict[int, tuple[WorkloadRef, Callable[[Pod], bool]]] = {}  # by owner, which its pods share as one object
    # By owner too: the labels and namespace of a pod that speaks for all pods like it. This spares most pods the test.
    proven: dict[int, tuple[object, str, WorkloadRef]] = {}
    found: dict[str, WorkloadRef] = {}
    for pod in pods:
        like = proven.get(id(pod.owner))
        if like is not None and like[0] is pod.labels and like[1] == pod.namespace:
            found[pod.uid] = like[2]
            continue
        entry = known.get(id(pod.owner))
        if entry is None or entry[0].namespace != pod.namespace:
            if pod.owner is None or (ref := workload_of(pod, find)) is None:
                continue
            if pod.owner.kind not in cluster.BUILT_IN and ref in workloads:
                continue  # the replicas of such a workload are the pods of its ReplicaSets
            entry = known[id(pod.owner)] = ref, replica_test(pod.owner, ref, find)
        if entry[1](pod):
            found[pod.uid] = entry[0]
            # A pod speaks for its siblings unless the test could depend on its name, or on its not being Ready.
            if pod.ready and not traits_of(pod.owner).ordered:
                proven[id(pod.owner)] = pod.labels, pod.namespace, entry[0]
    return found


def workloads_of(stores: Stores) -> dict[WorkloadRef, Workload]:
    """Return all workloads.

    A workload known only from owner references is derived from the controllers that it owns.
    """
    found: dict[WorkloadRef, Workload] = {}
    below: dict[WorkloadRef, list[Workload]] = {}
    for kind in _CONTROLLERS:
        for controller in stores.get(kind, {}).values():
            ref = _top(controller)
            if ref is controller.workload.ref or ref == controller.workload.ref:
                found[ref] = controller.workload
            else:
                below.setdefault(ref, []).append(controller.workload)
    for ref, controllers in below.items():
        if ref not in found and namesake_of(ref) is not DEPLOYMENT:
            found[ref] = _made_of(ref, controllers)
    return found


def _made_of(ref: WorkloadRef, controllers: list[Workload]) -> Workload:
    """Derive a workload of an unwatched kind (an Argo Rollout, a CronJob) from the controllers that it owns."""
    wanted = [controller.wanted for controller in controllers if controller.wanted is not None]
    rollouts = [controller.rollout for controller in controllers if controller.rollout is not None]
    wanting = sum(count > 0 for count in wanted)
    if wanting > 1:
        rollouts.insert(0, f"{wanting} of its ReplicaSets are scaled above zero")
    return Workload(
        ref=ref,
        wanted=sum(wanted) if wanted else None,
        rollout=rollouts[0] if rollouts else None,
        annotations=_objective_of_jobs(controllers),
        node_storage=tuple(
            sorted({storage for controller in controllers for storage in controller.node_storage}, key=str)
        ),
    )


def _objective_of_jobs(controllers: Iterable[Workload]) -> dict[str, str]:
    """Return the objective that the newest Job has from its template. A scheduled Job's name ends in its minute."""
    jobs = (controller for controller in controllers if traits_of(controller.ref).finishes)
    newest = max(jobs, key=lambda job: (job.ref.name.rpartition("-")[2].isdigit(), job.ref.name), default=None)
    annotations = newest.annotations if newest else {}
    return {key: annotations[key] for key in (LATENCY, STRAY_OBJECTIVE) if key in annotations}


@dataclass(frozen=True, slots=True, kw_only=True)
class _CachedScale:
    """The cached result of reading an owner's `scale` subresource.

    `found` is the workload or an error message. `at` is the monotonic time of the read, and `pods` has the UIDs of the
    owner's pods at that time.
    """

    at: float
    pods: frozenset[str]
    found: Workload | str

    def current(self, now: float, pods: frozenset[str]) -> bool:
        at_rest = isinstance(self.found, Workload) and self.found.rollout is None
        return pods == self.pods and now - self.at < (_CACHED_FOR if at_rest else _RETRY_AFTER)


class ScaleReader:
    """Reads workloads of the kinds in `eviction.scalableOwners` through their `scale` subresource, and Argo Rollouts.

    A Scale can be neither listed nor watched and costs one request per owner, so responses are cached. Threads may
    share an instance: at worst an owner is read twice.
    """

    def __init__(self, api: KubeApi, clock: Clock) -> None:
        self._api = api
        self._clock = clock
        self._rollouts = RolloutReader(api, clock)
        self._cache: Mapping[tuple[WorkloadRef, tuple[ScalableOwner, ...]], _CachedScale] = {}

    def add_to(
        self, cluster: Cluster, policy: Policy, *, only: Collection[WorkloadRef] | None = None, fresh: bool = False
    ) -> Cluster:
        """Return the cluster with a workload added for each pod owner of a kind in `eviction.scalableOwners`.

        If `only` is given, just those owners are read, even if they have no pods. `fresh` bypasses the cache.

        An owner that cannot be read is left out. The first such error for each kind is stored in the cluster's
        `unreadable`, under the key `<Kind>/scale`.
        """
        if policy.eviction.surge.covers(ROLLOUT):
            cluster = self._rollouts.add_to(cluster, policy, only=only, fresh=fresh)
        named = policy.eviction.scalable_owners
        if not named:
            return cluster
        now = self._clock.monotonic()
        cache = {key: cached for key, cached in self._cache.items() if now - cached.at < _FORGET_AFTER}
        workloads = dict(cluster.workloads)
        unreadable = dict(cluster.unreadable)
        requests = _ScaleRequests(self._api)
        for ref, pods in _owned(cluster, policy, only).items():
            kinds = tuple(owner for owner in named if owner.kind == ref.kind)
            reading = cache.get((ref, kinds))
            uids = frozenset(pod.uid for pod in pods if not pod.terminating)
            if reading is None or fresh or not reading.current(now, uids):
                before = None if reading is None or isinstance(reading.found, str) else reading.found
                found = requests.read(ref, kinds, pods=pods, before=before)
                reading = cache[ref, kinds] = _CachedScale(at=self._clock.monotonic(), pods=uids, found=found)
            if isinstance(reading.found, str):
                workloads.pop(ref, None)
                unreadable.setdefault(ref.kind + SCALE, reading.found)
            else:
                workloads[ref] = _with_revisions(reading.found, pods)
        self._cache = cache
        return replace(cluster, workloads=workloads, unreadable=unreadable)


class _ScaleRequests:
    """One round of requests for `scale` subresources.

    If the API for a kind is unavailable, the remaining owners of that kind are skipped.
    """

    def __init__(self, api: KubeApi) -> None:
        self._api = api
        self._outages: dict[str, str] = {}

    def read(
        self, ref: WorkloadRef, kinds: Sequence[ScalableOwner], *, pods: Sequence[Pod], before: Workload | None
    ) -> Workload | str:
        """Read an owner's `scale` subresource, returning the workload or an error message.

        If several API groups have a kind of this name, the owner's UID selects the right one.
        """
        if ref.kind in self._outages:
            return self._outages[ref.kind]
        uids = {pod.owner.uid for pod in pods if pod.owner is not None} or ({before.uid} if before else set())
        problem = None
        for kind in kinds:
            try:
                raw = self._api.request("GET", _scale_path(kind, ref), timeout=_SCALE_TIMEOUT).body
                found = decode_checked(lambda scale: _decode_scale(scale, ref), raw)
            except api.NotFound:
                continue
            except _OUTAGES as error:
                return self._outages.setdefault(ref.kind, str(error))
            except (api.ApiError, MalformedObject) as error:
                problem = f"{ref}: {error}"
                continue
            if uids <= {found.uid}:
                return found
            problem = f"{ref} of {kind.api_version} has a different UID from its pods' owner"
        # The API server answers 404 for a kind without the subresource too: only an owner seen before is surely gone.
        if problem is None and before is not None:
            return replace(before, wanted=0, rollout="it has been deleted")
        return problem or (
            f"{_scale_path(kinds[0], ref)} not found: the owner was deleted, its kind has no scale subresource, or "
            "eviction.scalableOwners has the wrong apiVersion or resource"
        )


def _owned(cluster: Cluster, policy: Policy, only: Collection[WorkloadRef] | None) -> dict[WorkloadRef, list[Pod]]:
    """Return the owners whose `scale` subresource must be read, each with the live pods that it controls directly."""
    kinds = {owner.kind for owner in policy.eviction.scalable_owners}
    owned: dict[WorkloadRef, list[Pod]] = defaultdict(list)
    for pod in cluster.pods.values():
        if pod.owner is not None and pod.owner.kind in kinds and not pod.ended:
            owned[WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name)].append(pod)
    refs = owned if only is None else only
    return {ref: owned[ref] for ref in refs if ref.kind in kinds and policy.scope.namespaces.cover(ref.namespace)}


def _scale_path(kind: ScalableOwner, ref: WorkloadRef) -> str:
    root = "apis" if "/" in kind.api_version else "api"
    # The name in an owner reference is free text to the API server.
    return f"/{root}/{kind.api_version}/namespaces/{ref.namespace}/{kind.resource}/{quote(ref.name, safe='')}/scale"


def _decode_scale(raw: Mapping[str, Any], ref: WorkloadRef) -> Workload:
    wanted = int(raw["spec"].get("replicas", 0))  # the spec omits a 0
    existing = int(raw["status"]["replicas"])
    rollout = None if wanted == existing else f"being scaled: {existing} of {wanted} pods exist"
    return Workload(ref=ref, uid=raw["metadata"]["uid"], wanted=wanted, rollout=rollout)


def _with_revisions(workload: Workload, pods: Sequence[Pod]) -> Workload:
    """Mark a workload as rolling out if its pods have several revisions or outnumber its replicas.

    The `scale` subresource shows neither condition.
    """
    revisions = {pod.labels.get(REVISION_LABEL) for pod in pods}
    owned = sum(not pod.terminating for pod in pods)
    if workload.rollout is None and workload.wanted is not None and owned > workload.wanted:
        return replace(workload, rollout=f"it owns {owned} pods but wants {workload.wanted} replicas")
    return (
        replace(workload, rollout=f"its pods belong to {len(revisions)} revisions") if len(revisions) > 1 else workload
    )


def controller_refs(pod: Pod) -> tuple[WorkloadRef, ...]:
    """Return a pod's controller for the `only` argument of `ScaleReader.add_to`; empty for a bare pod."""
    return () if pod.owner is None else (WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name),)


def replica_test(owner: Owner, ref: WorkloadRef, find: Callable[[str, str], Any]) -> Callable[[Pod], bool]:
    """Return a predicate that checks whether a pod owned by `owner` is a replica of the workload `ref`.

    `find` looks up a controller by kind and key.
    """
    if traits_of(owner).owns_no_replicas:
        return lambda _: False
    if owner.kind not in cluster.LISTS_OF:
        return lambda _: True
    controller: PodController | None = find(cluster.LISTS_OF[owner.kind], f"{ref.namespace}/{owner.name}")
    above: PodController | None = None
    if (kind := traits_of(ref)).through is not None:
        above = find(kind.resource, f"{ref.namespace}/{ref.name}")
    if controller is None:
        # The watch may not show a new ReplicaSet yet; by the time its pods are Ready, it has been deleted instead.
        return lambda pod: above is None or not pod.ready
    if not _is_live(controller, owner) or (above is not None and not _is_live(above, controller.owner)):
        return lambda _: False
    return _selected_by(controller)


def _is_live(controller: PodController, reference: Owner | None) -> bool:
    """Return whether a controller is the object that a reference points to, and still creates pods."""
    uids = {controller.workload.uid, reference.uid if reference else ""} - {""}
    return len(uids) <= 1 and not controller.terminating


def _selected_by(controller: PodController) -> Callable[[Pod], bool]:
    selector = controller.selector
    ref = controller.workload.ref
    numbered = traits_of(ref).ordered
    matched: object = None  # pods of one template share their labels as one object

    def test(pod: Pod) -> bool:
        nonlocal matched
        if pod.labels is not matched:
            if selector is not None and not selector.matches(pod.labels):
                return False
            matched = pod.labels
        if not numbered:
            return True
        name, _, ordinal = pod.name.rpartition("-")
        return name == ref.name and ordinal.isdecimal()

    return test
